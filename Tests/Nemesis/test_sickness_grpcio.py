"""gRPC's C core, whose balancers differ from those of etcd's Go client, also leaves a sick member."""

import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

import sick_store
from polling import eventually
from sickness_clients import TIMEOUT, Clients, Writer
from sickness_trial import play
from sicknesses import SICKNESSES
from world import need

pytestmark = pytest.mark.tern
slow = pytest.mark.slow


class GrpcioTestbed(sick_store.StoreTestbed):
    """The sick member is the first address of the target, which pick_first prefers."""

    def choose(self, role):
        self.give_role(self.hosts[0], role)
        return self.hosts[0]

    def channel(self, policy):
        # Otherwise all channels of the process would share their connections.
        options = [("grpc.lb_policy_name", policy), ("grpc.use_local_subchannel_pool", 1)]
        return self.world.channel(f"ipv4:{self.world.endpoints}", options)

    def start_clients(self, stack):
        first, served = int(self.member_id(self.hosts[0]), 16), set()

        def writer(policy, is_kept):
            kept = stack.enter_context(self.channel(policy))

            def put(key, channel):
                response = rpc_pb2_grpc.KVStub(channel).Put(rpc_pb2.PutRequest(key=key.encode()), TIMEOUT)
                if response.header.member_id == first:
                    served.add((policy, is_kept))

            def put_on_new_channel(key):
                with self.channel(policy) as channel:
                    put(key, channel)

            if is_kept:
                return Writer(f"{policy} on one channel", 10, lambda key: put(key, kept), ("keys",))
            return Writer(f"{policy} on a new channel", 3, put_on_new_channel, ("keys",))

        kinds = [(policy, is_kept) for policy in ("pick_first", "round_robin") for is_kept in (True, False)]
        writers = [stack.enter_context(writer(*kind).running()) for kind in kinds]
        eventually(lambda: served == set(kinds), 30, "each client has used the member that will be sick")
        return Clients(writers)


@pytest.mark.parametrize(
    ("name", "role"),
    [
        ("stalled-applier", "leader"),
        pytest.param("deaf", "follower", marks=slow),
        pytest.param("catching-up", "follower", marks=slow),
        pytest.param("frozen-disk", "leader", marks=slow),
    ],
)
def test_grpcio_leaves_a_sick_member(filters, tell, name, role):
    need(sick_store.missing())
    with sick_store.SecureWorld() as world:
        outcome = play(GrpcioTestbed(world), SICKNESSES[name], role)

    tell(f"{len(outcome.failures)} of {outcome.calls} calls failed")
    assert outcome.calls
    assert not outcome.violations, outcome.report()
