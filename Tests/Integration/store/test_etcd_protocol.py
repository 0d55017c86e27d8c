"""What etcd does on the wire, where etcdctl does not show it."""

import itertools
import queue
import urllib.error

import pytest

from cluster import Cluster
from etcdctl import Etcdctl
from polling import eventually

grpc = pytest.importorskip("grpc", reason="needs `pip install -r requirements.txt`")
rpc = pytest.importorskip("etcd3.etcdrpc", reason="needs `pip install -r requirements.txt`")

# TERN_SUT=etcd runs Debian's etcd 3.4, which predates these behaviours.
since_etcd_3_6 = pytest.mark.tern

TIMEOUT = 60
REQUIRE_LEADER = [("hasleader", "true")]
MAX_REQUEST = 3 << 19
MAX_MESSAGE = MAX_REQUEST + (512 << 10)


@pytest.fixture(scope="module")
def channel(cluster):
    follower = next(m for m in cluster.members if m is not cluster.leader())
    with grpc.insecure_channel(follower.endpoint) as channel:
        yield channel


@pytest.fixture
def kv(channel):
    return rpc.KVStub(channel)


@pytest.fixture
def requests():
    """Makes request streams that stay open until the test ends."""
    queues = []

    def make(*messages):
        queues.append(queue.Queue())
        return itertools.chain(messages, iter(queues[-1].get, None))

    yield make
    for waiting in queues:
        waiting.put(None)


def create(**fields):
    return rpc.WatchRequest(create_request=rpc.WatchCreateRequest(**fields))


def put(key):
    return rpc.RequestOp(request_put=rpc.PutRequest(key=key, value=b"v"))


def get(key):
    return rpc.RequestOp(request_range=rpc.RangeRequest(key=key))


def delete(key):
    return rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(key=key))


def failure(call):
    with pytest.raises(grpc.RpcError) as caught:
        call()
    return caught.value.code(), caught.value.details()


def status(member, path):
    try:
        return 200, member.get(path, timeout=TIMEOUT)
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def test_a_watch_outlives_the_half_close(channel, kv):
    stream = rpc.WatchStub(channel).Watch(iter([create(key=b"half")]), timeout=TIMEOUT)
    assert next(stream).created

    for value in (b"1", b"2"):
        kv.Put(rpc.PutRequest(key=b"half", value=value))
        assert next(stream).events[0].kv.value == value
    stream.cancel()


@since_etcd_3_6
def test_invalid_watch_requests_leave_the_stream_open(channel, requests):
    stream = rpc.WatchStub(channel).Watch(
        requests(
            create(key=b"k", start_revision=-1),
            create(key=b"b", range_end=b"a"),
            rpc.WatchRequest(),
            rpc.WatchRequest(cancel_request=rpc.WatchCancelRequest(watch_id=42)),
            create(key=b"k"),
        ),
        timeout=TIMEOUT,
    )

    responses = [(r.watch_id, r.created, r.canceled, r.cancel_reason) for r in itertools.islice(stream, 3)]

    assert responses == [
        (-1, True, True, "etcdserver: mvcc: required revision has been compacted"),
        (-1, True, True, "mvcc: watcher range is empty"),
        (0, True, False, ""),
    ]
    stream.cancel()


def test_an_oversized_watch_request_frees_the_watches_of_its_stream(requests):
    with Cluster(size=1) as cluster, grpc.insecure_channel(cluster.endpoints) as channel:
        sent = requests(create(key=b"k"), create(key=b"k" * (MAX_MESSAGE + 1)))

        code, _ = failure(lambda: list(rpc.WatchStub(channel).Watch(sent, timeout=TIMEOUT)))

        assert code == grpc.StatusCode.RESOURCE_EXHAUSTED
        eventually(lambda: "\netcd_debugging_mvcc_watcher_total 0" in cluster.members[0].get("/metrics"))


def test_every_renewal_gets_a_response(channel):
    leases = rpc.LeaseStub(channel)
    ttls = {leases.LeaseGrant(rpc.LeaseGrantRequest(TTL=ttl)).ID: ttl for ttl in (100, 200)} | {12345: 0}
    ids = [lease for lease in ttls for _ in range(3)] * 70

    responses = leases.LeaseKeepAlive((rpc.LeaseKeepAliveRequest(ID=i) for i in ids), timeout=TIMEOUT)

    assert [(r.ID, r.TTL) for r in responses] == [(i, ttls[i]) for i in ids]


@since_etcd_3_6
def test_gzip_for_calls_and_streams(channel, kv):
    gzip = grpc.Compression.Gzip
    key, value = b"gzip" * 100, b"v" * 1_000_000
    stream = rpc.WatchStub(channel).Watch(iter([create(key=key)]), compression=gzip, timeout=TIMEOUT)
    assert next(stream).created

    kv.Put(rpc.PutRequest(key=key, value=value), compression=gzip)

    assert kv.Range(rpc.RangeRequest(key=key), compression=gzip).kvs[0].value == value
    assert next(stream).events[0].kv.value == value
    stream.cancel()


@pytest.mark.parametrize(
    "compression", [grpc.Compression.NoCompression, pytest.param(grpc.Compression.Gzip, marks=since_etcd_3_6)]
)
def test_writes_have_a_lower_size_limit_than_reads(kv, compression):
    large, huge = b"k" * (MAX_REQUEST + 1000), b"k" * (MAX_MESSAGE + 1000)
    too_large = (grpc.StatusCode.INVALID_ARGUMENT, "etcdserver: request is too large")

    def refusal(method, request):
        return failure(lambda: method(request, compression=compression))

    assert kv.Range(rpc.RangeRequest(key=large), compression=compression).count == 0
    assert kv.Txn(rpc.TxnRequest(success=[get(large)]), compression=compression).succeeded
    assert refusal(kv.Put, rpc.PutRequest(key=large)) == too_large
    assert refusal(kv.DeleteRange, rpc.DeleteRangeRequest(key=large)) == too_large
    assert refusal(kv.Txn, rpc.TxnRequest(success=[get(large)], failure=[put(b"k")])) == too_large
    assert refusal(kv.Put, rpc.PutRequest(value=large))[1] == "etcdserver: key is not provided"
    assert refusal(kv.Range, rpc.RangeRequest(key=huge))[0] == grpc.StatusCode.RESOURCE_EXHAUSTED


def test_headers_in_a_txn_follow_its_first_change(kv):
    def revisions(txn):
        parts = [getattr(r, r.WhichOneof("response")) for r in txn.responses]
        return [
            [p.header.revision, revisions(p)] if hasattr(p, "responses") else p.header.revision for p in parts
        ]

    old = kv.Put(rpc.PutRequest(key=b"txn")).header.revision
    new = old + 1
    nested = rpc.RequestOp(request_txn=rpc.TxnRequest(success=[get(b"txn"), delete(b"txn"), get(b"txn")]))

    changing = kv.Txn(
        rpc.TxnRequest(success=[get(b"txn"), delete(b"none"), nested, delete(b"none"), put(b"t")])
    )
    unchanging = kv.Txn(rpc.TxnRequest(success=[get(b"txn"), delete(b"none")]))

    assert revisions(changing) == [old, old, [0, [old, new, new]], new, new]
    assert revisions(unchanging) == [new, new]


def test_a_user_name_is_ignored_while_authentication_is_off(cluster):
    assert Etcdctl(cluster.endpoints)("--user", "someone:anything", "put", "user", "v") == ["OK"]


@pytest.mark.tern
def test_the_least_ttl_follows_the_election_timeout():
    cluster = Cluster(size=1, config='heartbeat-interval = "100ms"\nelection-timeout = "2s"')
    with cluster, grpc.insecure_channel(cluster.endpoints) as channel:
        granted = [rpc.LeaseStub(channel).LeaseGrant(rpc.LeaseGrantRequest(TTL=t)).TTL for t in (-5, 0, 1, 4)]

    assert granted == [3, 3, 3, 4]


@since_etcd_3_6
def test_a_member_without_a_quorum_is_alive_but_ends_streams_that_require_a_leader(requests):
    with Cluster() as cluster, grpc.insecure_channel(cluster.members[0].endpoint) as channel:
        member = cluster.members[0]
        leases, watches = rpc.LeaseStub(channel), rpc.WatchStub(channel)
        renewal = rpc.LeaseKeepAliveRequest(ID=leases.LeaseGrant(rpc.LeaseGrantRequest(TTL=100)).ID)
        options = {"metadata": REQUIRE_LEADER, "timeout": TIMEOUT}
        unused = watches.Watch(requests(), **options)
        streams = [
            leases.LeaseKeepAlive(requests(renewal), **options),
            watches.Watch(iter([create(key=b"k")]), **options),
        ]
        for stream in streams:
            next(stream)
        assert status(member, "/readyz") == (200, '{"health":"true","reason":""}')

        for other in cluster.members[1:]:
            other.kill()

        for stream in [*streams, unused]:
            assert failure(stream.__next__) == (grpc.StatusCode.UNAVAILABLE, "etcdserver: no leader")
        assert status(member, "/livez?verbose") == (200, "[+]serializable_read ok\nok\n")
        assert status(member, "/health?serializable=true") == (200, '{"health":"true","reason":""}')
        assert status(member, "/readyz?exclude=linearizable_read") == (200, "ok\n")
        assert status(member, "/health")[0] == 503
        assert status(member, "/readyz/linearizable_read")[0] == 503
        assert channel.unary_unary("/grpc.health.v1.Health/Check")(b"") == b"\x08\x01"


def test_a_watch_that_accepts_batches_gets_every_event_in_order(channel, kv, requests):
    stream = rpc.WatchStub(channel).Watch(
        requests(create(key=b"batched")), metadata=[("tern-batch", "true")], timeout=TIMEOUT
    )
    assert next(stream).created
    # The large value fills a batch, and only the timer can send the last one.
    values = [b"first", b"second", bytes(200_000), b"last"]

    for value in values:
        kv.Put(rpc.PutRequest(key=b"batched", value=value), timeout=TIMEOUT)

    received = (event.kv.value for response in stream for event in response.events)
    assert list(itertools.islice(received, len(values))) == values
    stream.cancel()
