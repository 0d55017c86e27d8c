"""A cluster with TLS and authentication grows, shrinks, has a killed member replaced and all its
certificates rotated, while clients that know all endpoints see no failed request, and watchers miss no
event."""

import shutil
import socket
import ssl
import time

import pytest

from cluster import Cluster
from load import BalancedClient, Load, rpc_pb2, rpc_pb2_grpc, wait_for_progress
from membership import forget, join, new_member, remove, roles, tern_member
from polling import eventually

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(900)]


class UserClient(BalancedClient):
    """Knows every member that the cluster will ever have, and logs in with a password. Python's gRPC cannot
    reload certificates, so it reconnects between two requests when `cluster.rotations` has changed."""

    def __init__(self, cluster, number):
        super().__init__(cluster, number)
        self.rotations = None

    def call(self, method, request, timeout=20):
        if self.rotations != self.cluster.rotations:
            self.rotations = self.cluster.rotations
            self.close()
            self.connect(self.cluster.all_members)
        if not self.metadata:
            login = rpc_pb2.AuthenticateRequest(name="app", password="secret")
            response = rpc_pb2_grpc.AuthStub(self.channel).Authenticate(
                login, timeout=20, wait_for_ready=True
            )
            self.metadata = [("token", response.token)]
        return super().call(method, request, timeout)


def use_endpoints(load, members):
    """Returns when every client has ended its request and reconnected."""
    cluster = load.cluster
    cluster.all_members = members
    cluster.rotations += 1
    eventually(lambda: all(client.rotations == cluster.rotations for client in load.clients))


def enable_authentication(ctl):
    ctl("role", "add", "app")
    for prefix in ("own/", "register/"):
        ctl("role", "grant-permission", "app", "readwrite", prefix, "--prefix")
    ctl("user", "add", "app:secret")
    ctl("user", "grant-role", "app", "app")
    ctl("user", "add", "root", "--no-password")
    ctl("auth", "enable")


def served_certificate(member):
    with socket.create_connection((member.address, member.client), timeout=20) as plain:
        with member.cluster.ssl_context().wrap_socket(plain, server_hostname="localhost") as connection:
            return connection.getpeercert(binary_form=True)


def rotate_all_certificates(cluster):
    old_ca = (cluster.certs / "ca.crt").read_text()
    for step in ("trust", "issue", "finish"):
        cluster.make_certs("--rotate-ca", step)
        # Members look at their files once a second, and trusting a CA has no effect to wait for.
        time.sleep(3)
        cluster.rotations += 1
    assert old_ca not in (cluster.certs / "ca.crt").read_text()
    for member in cluster.members:
        issued = (cluster.certs / f"{member.name}.crt").read_text()
        assert served_certificate(member) == ssl.PEM_cert_to_DER_cert(issued)


def test_routine_operations_fail_no_request():
    with Cluster(tls=True, config='[auth]\nbcrypt-cost = 4\ntoken-ttl = "1h"') as cluster:
        a, b, c = cluster.members
        d, e, f = (new_member(cluster, name) for name in "def")
        cluster.all_members, cluster.rotations = [a, b, c, d, e, f], 0
        enable_authentication(cluster.etcdctl())

        with Load(cluster, clients=3, watchers=2, client=UserClient) as load:

            def go_on():
                wait_for_progress(load, timeout=60)
                load.next_registers()

            go_on()
            for member in (d, e):
                join(member)
                go_on()
            assert roles(cluster, e) == dict.fromkeys("abcde", "voter")

            remove(cluster.leader())
            go_on()
            remove(next(member for member in cluster.members if not member.is_leader()))
            go_on()

            rotate_all_certificates(cluster)
            go_on()

            # A write that a crash cuts off has an unknown outcome at any client. So the clients write through
            # the other members at the moment of the kill, and then have the dead endpoint again.
            dead = next(member for member in cluster.members if not member.is_leader())
            everyone = cluster.all_members
            use_endpoints(load, [member for member in everyone if member is not dead])
            dead.kill()
            use_endpoints(load, everyone)
            go_on()
            shutil.rmtree(dead.data)
            tern_member(cluster, "remove", dead.name)
            forget(dead)
            join(f)
            go_on()
            eventually(lambda: roles(cluster, f) == {member.name: "voter" for member in cluster.members})
            load.stop()

        assert len(cluster.members) == 3
        assert [failure for client in load.clients for failure in client.failures] == []
        load.check()
        assert cluster.etcdctl()("alarm", "list") == []
