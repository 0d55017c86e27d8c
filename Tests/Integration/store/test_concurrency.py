"""The Lock and Election services, RangeStream and reflection."""

import contextlib

import pytest

from etcd_rpc import Client, Failure
from isolation import own
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture(scope="module")
def clients(cluster):
    """One for each member."""
    with contextlib.ExitStack() as stack:
        yield [Client(stack.enter_context(member.channel())) for member in cluster.members]


@pytest.fixture
def client(clients):
    return clients[0]


def lease(client, ttl=600):
    return client.call("LeaseGrant", {"TTL": ttl})["ID"]


def queue(client, name):
    request = {"key": name + b"/", "range_end": name + b"0", "sort_target": "CREATE", "sort_order": "ASCEND"}
    response = client.call("Range", request)
    return None if isinstance(response, Failure) else [kv["key"] for kv in response.get("kvs", [])]


@contextlib.contextmanager
def waiting(client, method, name, lease_id, **fields):
    """A call that has taken its place in the queue."""
    with client.stream(method, timeout=120) as call:
        call.send({"name": name, "lease": lease_id, **fields})
        call.end()
        eventually(lambda: b"%s/%x" % (name, lease_id) in (queue(client, name) or []))
        yield call


def test_a_lock_passes_in_order_and_skips_a_caller_that_cancelled(clients):
    first, second, third = clients
    held = first.call("Lock", {"name": b"order"})
    leases = [lease(first) for _ in range(3)]
    with contextlib.ExitStack() as stack:
        calls = [
            stack.enter_context(waiting(c, "Lock", b"order", i)) for c, i in zip(clients, leases, strict=True)
        ]
        calls[1].responses.cancel()
        eventually(lambda: len(queue(second, b"order")) == 3)

        for call in (calls[0], calls[2]):
            released = third.call("Unlock", {"key": held["key"]})
            held = call.receive()
            assert held["header"]["revision"] >= released["header"]["revision"]
            assert held["key"] == queue(first, b"order")[0]

    assert first.call("Lock", {"name": b"order", "lease": leases[2]})["key"] == held["key"]


@pytest.mark.parametrize("method", ["Lock", "Campaign"])
def test_a_cancelled_call_leaves_the_key_to_its_retry(clients, method):
    client, other, _ = clients
    name, holder, waiter = f"retry-{method}".encode(), lease(client), lease(client)
    key = b"%s/%x" % (name, waiter)
    client.call(method, {"name": name, "lease": holder})
    with waiting(client, method, name, waiter) as first, waiting(other, method, name, waiter) as retry:
        eventually(lambda: client.call("Range", {"key": key})["kvs"][0]["version"] == 2)

        first.responses.cancel()
        client.call("LeaseRevoke", {"ID": holder})

        assert not isinstance(retry.receive(), Failure)
    assert queue(client, name) == [key]


def test_two_calls_with_one_lease_both_get_the_lock(client):
    held, waiter = client.call("Lock", {"name": b"twice"}), lease(client)
    key = b"twice/%x" % waiter
    with waiting(client, "Lock", b"twice", waiter) as one, waiting(client, "Lock", b"twice", waiter) as other:
        eventually(lambda: client.call("Range", {"key": key})["kvs"][0]["version"] == 2)

        client.call("Unlock", {"key": held["key"]})

        assert [one.receive()["key"], other.receive()["key"]] == [key, key]


def test_the_service_and_the_go_library_exclude_each_other(cluster, client):
    held = client.call("Lock", {"name": b"shared", "lease": lease(client)})
    with cluster.etcdctl().background("lock", "shared") as library:
        eventually(lambda: len(queue(client, b"shared")) == 2)
        with waiting(client, "Lock", b"shared", lease(client)) as call:
            assert not library.lines
            client.call("Unlock", {"key": held["key"]})
            library.wait(1)
            assert queue(client, b"shared")[0].decode() == library.lines[0]

            library.process.terminate()

            assert [call.receive()["key"]] == queue(client, b"shared")


def test_a_waiter_whose_lease_ends_fails_and_a_holder_whose_lease_ends_releases(client):
    holder, doomed = lease(client), lease(client)
    client.call("Lock", {"name": b"leases", "lease": holder})
    with (
        waiting(client, "Lock", b"leases", doomed) as lost,
        waiting(client, "Lock", b"leases", lease(client)) as last,
    ):
        client.call("LeaseRevoke", {"ID": doomed})
        assert lost.receive() == Failure("UNKNOWN", "mutex: session is expired")
        revoked = client.call("LeaseRevoke", {"ID": holder})
        assert last.receive()["header"]["revision"] >= revoked["header"]["revision"]

    expected = Failure("UNKNOWN", "etcdserver: requested lease not found")
    assert client.call("Lock", {"name": b"leases", "lease": doomed}) == expected


def test_an_observer_sees_each_leader_and_its_values(clients):
    client, other, observer = clients
    assert client.call("Leader", {"name": b"vote"}) == Failure("UNKNOWN", "election: no leader")
    with observer.stream("Observe") as values:
        values.send({"name": b"vote"})
        leader = client.call("Campaign", {"name": b"vote", "lease": lease(client), "value": b"a"})["leader"]
        assert values.receive()["kv"]["value"] == b"a"
        with waiting(other, "Campaign", b"vote", lease(client), value=b"c") as successor:
            client.call("Proclaim", {"leader": leader, "value": b"b"})
            assert values.receive()["kv"]["value"] == b"b"
            client.call("Resign", {"leader": leader})
            assert values.receive()["kv"]["key"] == successor.receive()["leader"]["key"]

    assert client.call("Leader", {"name": b"vote"})["kv"]["value"] == b"c"
    assert client.call("Proclaim", {"leader": leader}) == Failure("UNKNOWN", "election: not leader")


RANGE = {"key": b"range/", "range_end": b"range0"}


@pytest.fixture(scope="module")
def revisions(clients):
    """Writes 1,200 keys of 10 kB, a hundred in each revision."""
    txns = [
        [
            {"request_put": {"key": b"range/%02d/%02d" % (batch, index), "value": bytes(10_000)}}
            for index in range(100)
        ]
        for batch in range(12)
    ]
    return [clients[0].call("Txn", {"success": puts})["header"]["revision"] for puts in txns]


def merged(stream, first=None):
    response = first or {}
    while isinstance(message := stream.receive(), dict):
        assert "header" not in response
        part = message["range_response"]
        assert len(part.get("kvs", [])) <= 512
        response = {**part, "kvs": response.get("kvs", []) + part.get("kvs", [])}
    return message or response


@pytest.mark.parametrize(
    "fields",
    [
        {},
        {"limit": 150},
        {"limit": 1200, "keys_only": True},
        {"count_only": True, "limit": 1},
        {"range_end": b""},
    ],
    ids=str,
)
def test_a_range_stream_merges_into_the_response_of_range(client, revisions, fields):
    for request in ({**RANGE, **fields}, {**RANGE, **fields, "revision": revisions[1]}):
        with client.stream("RangeStream") as stream:
            stream.send(request)
            response = merged(stream)
        # With its values, the response would be too large for one message.
        expected = {"kvs": [], **client.call("Range", {**request, "keys_only": True})}
        values = {kv.pop("value", None) for kv in response["kvs"]}
        assert {**response, "header": None} == {**expected, "header": None}
        assert response["header"]["revision"] >= revisions[-1]
        assert values <= {None if fields.get("keys_only") else bytes(10_000)}


@own("cluster")
def test_a_range_stream_waits_for_its_client_at_one_revision(cluster, client, revisions):
    # Without probing, the client's window stays small.
    with cluster.members[0].channel([("grpc.http2.bdp_probe", 0)]) as channel:
        slow = Client(channel, client.methods)
        with slow.stream("RangeStream") as whole, slow.stream("RangeStream") as overtaken:
            for stream in (whole, overtaken):
                stream.send(RANGE)
            first = whole.receive()["range_response"]
            overtaken.receive()
            written = client.call("Put", {"key": b"range/99"})["header"]["revision"]

            response = merged(whole, first)
            assert (len(response["kvs"]), response["count"]) == (1200, 1200)
            assert revisions[-1] <= response["header"]["revision"] < written

            client.call("Compact", {"revision": written})
            assert merged(overtaken).code == "OUT_OF_RANGE"


@pytest.mark.parametrize("fields", [{"sort_order": "DESCEND"}, {"min_mod_revision": 1}], ids=str)
def test_a_range_stream_neither_sorts_nor_filters(client, fields):
    with client.stream("RangeStream") as stream:
        stream.send({**RANGE, **fields})
        assert stream.receive().code == "UNIMPLEMENTED"


def test_both_versions_of_reflection_list_the_services(client):
    for version in ("v1", "v1alpha"):
        call = client.channel.stream_stream(
            f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo"
        )
        listed, unknown = call(iter([b"\x3a\x00", b"\x22\x04none"]), timeout=60)
        assert b"v3lockpb.Lock" in listed
        assert unknown.endswith(b"not found")


@own("cluster")
def test_a_waiter_outlasts_a_compaction_and_the_leader(cluster, clients):
    leader = cluster.leader()
    client = next(c for c, member in zip(clients, cluster.members, strict=True) if member is not leader)
    held = client.call("Lock", {"name": b"failover", "lease": lease(client)})
    with waiting(client, "Lock", b"failover", lease(client)) as call:
        client.call("Compact", {"revision": client.call("Put", {"key": b"other"})["header"]["revision"]})
        leader.kill()

        eventually(lambda: isinstance(client.call("Unlock", {"key": held["key"]}), dict))

        assert [call.receive()["key"]] == queue(client, b"failover")
    leader.start()
