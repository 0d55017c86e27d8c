"""`tern snapshot status` and `restore` with the files of a real etcd."""

import contextlib
import hashlib
import itertools
import pathlib
import random
import shutil
import struct
import subprocess
import sys

import grpc
import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

from backups import run_snapshot, snapshot
from cluster import Cluster, tern_binary
from etcdctl import Etcdctl
from kube import Kube
from load import OPTIONS
from polling import eventually
from upstream import OBJECTS, Client, binary, real_apiserver

pytestmark = pytest.mark.tern

PROGRAMS = pathlib.Path(sys.executable).parent
# Debian's 3.4, and the 3.5 of requirements.txt.
ETCD_34, ETCD_35 = "etcd", str(PROGRAMS / "etcd")
SMALL_LOG = '[limits]\nlog-segment-bytes = "8MiB"'
PAGE = 4096
EVERYTHING = {"key": b"\0", "range_end": b"\0"}


def real_etcd(program):
    cluster = Cluster(size=1, system="etcd")
    cluster.binary = program
    return cluster


@contextlib.contextmanager
def restored(file, size=1):
    with contextlib.closing(Cluster(size=size, config=SMALL_LOG)) as cluster:
        snapshot(cluster, "restore", file)
        yield cluster.start()


def save(etcd, *credentials):
    file = etcd.directory / "etcd.db"
    Etcdctl(etcd.endpoints)(*credentials, "snapshot", "save", str(file), timeout=120)
    return file


class Store:
    """Reads and writes one member of either system, as root if `password` is given."""

    def __init__(self, member, password=None):
        self.channel = grpc.insecure_channel(
            member.endpoint, [*OPTIONS, ("grpc.max_receive_message_length", -1)]
        )
        self.kv, self.leases = rpc_pb2_grpc.KVStub(self.channel), rpc_pb2_grpc.LeaseStub(self.channel)
        self.options = {"timeout": 120}
        if password:
            login = rpc_pb2.AuthenticateRequest(name="root", password=password)
            token = rpc_pb2_grpc.AuthStub(self.channel).Authenticate(login, **self.options).token
            self.options["metadata"] = [("token", token)]

    def write(self, *requests):
        operations = [
            rpc_pb2.RequestOp(
                **{"request_put" if isinstance(r, rpc_pb2.PutRequest) else "request_delete_range": r}
            )
            for r in requests
        ]
        return self.kv.Txn(rpc_pb2.TxnRequest(success=operations), **self.options).header.revision

    def grant(self, lease, ttl=3600):
        self.leases.LeaseGrant(rpc_pb2.LeaseGrantRequest(ID=lease, TTL=ttl), **self.options)

    def compact(self, revision):
        self.kv.Compact(rpc_pb2.CompactionRequest(revision=revision, physical=True), **self.options)

    def read(self, revision=0):
        """Returns the store's revision and all keys at `revision`, or the reason why they cannot be read."""
        try:
            response = self.kv.Range(rpc_pb2.RangeRequest(**EVERYTHING, revision=revision), **self.options)
        except grpc.RpcError as error:
            assert error.code() == grpc.StatusCode.OUT_OF_RANGE, error
            return error.details()
        return response.header.revision, list(response.kvs)

    def digest(self, revision):
        """For `read` of many keys, which Python decodes slowly. Both systems encode a response alike."""
        request = rpc_pb2.RangeRequest(**EVERYTHING, revision=revision).SerializeToString()
        response = self.channel.unary_unary("/etcdserverpb.KV/Range")(request, **self.options)
        keys = response[2 + response[1] :]  # They follow the header.
        return len(keys), hashlib.sha256(keys).hexdigest()

    def events(self, first, last):
        create = rpc_pb2.WatchCreateRequest(**EVERYTHING, start_revision=first, prev_kv=True)
        requests = iter([rpc_pb2.WatchRequest(create_request=create)])
        stream = rpc_pb2_grpc.WatchStub(self.channel).Watch(requests, **self.options)
        events = []
        while not events or events[-1].kv.mod_revision < last:
            events += next(stream).events
        stream.cancel()
        return events

    def lease(self, lease):
        response = self.leases.LeaseTimeToLive(
            rpc_pb2.LeaseTimeToLiveRequest(ID=lease, keys=True), **self.options
        )
        return response.grantedTTL, sorted(response.keys)


def put(key, value=b"", lease=0):
    return rpc_pb2.PutRequest(key=key, value=value, lease=lease)


def delete(key, end=b""):
    return rpc_pb2.DeleteRangeRequest(key=key, range_end=end)


def enable_auth(etcd):
    ctl = Etcdctl(etcd.endpoints)
    for command in [
        "user add root:secret",
        "user add alice:wonder",
        "user add robot --no-password",
        "role add root",
        "role add app",
        "role grant-permission app readwrite app/ --prefix",
        "role grant-permission app read big",
        "user grant-role root root",
        "user grant-role alice app",
        "auth enable",
    ]:
        ctl(*command.split())


def assert_same_auth(etcd, member):
    real, tern = Etcdctl(etcd.endpoints), Etcdctl(member.endpoint)
    for command in ["user list", "role list", "user get alice", "user get robot", "role get app"]:
        assert tern("--user=root:secret", *command.split()) == real("--user=root:secret", *command.split())
    assert "user name is empty" in tern.fails("get", "big")
    assert "permission denied" in tern.fails("--user=alice:wonder", "put", "big", "small")
    assert tern("--user=alice:wonder", "put", "app/new", "value") == ["OK"]


@pytest.fixture(scope="module")
def etcd():
    """A running etcd with a compacted history, leases and users, and its snapshot in `file`."""
    with real_etcd(ETCD_35) as etcd:
        store = Store(etcd.members[0])
        for lease in (7, -8, 9):
            store.grant(lease)
        store.write(*(put(b"app/%03d" % n, b"v" * n) for n in range(120)))
        store.write(put(b"app/001", b"new"), delete(b"app/002"), put(b"moved", lease=7))
        store.compact(store.write(put(b"big", bytes(300_000)), put(b"k" * 2000, b"long key", lease=7)))
        store.write(put(b"moved", b"on", lease=-8), put(b"app/002", b"again"), put(b"\0\xff", b"\0"))
        store.write(delete(b"app/010", b"app/020"))
        enable_auth(etcd)
        etcd.file = save(etcd, "--user=root:secret")
        yield etcd


def test_a_restored_cluster_reads_like_etcd(etcd):
    real = Store(etcd.members[0], "secret")
    with restored(etcd.file, size=3) as cluster:
        for member in cluster.members:
            tern = Store(member, "secret")
            for revision in range(8):
                assert tern.read(revision) == real.read(revision), revision
        assert tern.events(5, 6) == real.events(5, 6)
        for lease in (7, -8, 9):
            assert tern.lease(lease) == real.lease(lease)
        revisions = [
            subprocess.run(
                [PROGRAMS / "etcdctl", "--endpoints", endpoint, "--user=root:secret", "auth", "status"],
                capture_output=True,
                check=True,
                timeout=30,
            ).stdout
            for endpoint in (etcd.endpoints, member.endpoint)
        ]
        assert revisions[0] == revisions[1]
        assert_same_auth(etcd, member)
        Etcdctl(member.endpoint)("--user=root:secret", "lease", "revoke", "7")
        assert {kv.key for kv in real.read()[1]} - {kv.key for kv in tern.read()[1]} == {b"k" * 2000}


@pytest.fixture
def empty():
    with contextlib.closing(Cluster(size=1, config=SMALL_LOG)) as cluster:
        yield cluster


def test_status_describes_the_file(etcd, empty):
    status = snapshot(empty, "status", etcd.file)
    assert [status[key] for key in ("revision", "compactRevision", "keys", "leases")] == [6, 4, 114, 3]
    assert status["etcd"] == {
        "version": "3.5",
        "hasChecksum": True,
        "authEnabled": True,
        "users": 3,
        "roles": 2,
    }


def test_a_snapshot_of_the_restored_cluster_keeps_users_and_drops_alarms(etcd):
    with restored(etcd.file) as first:
        store = Store(first.members[0], "secret")
        alarm = rpc_pb2.AlarmRequest(action=rpc_pb2.AlarmRequest.ACTIVATE, memberID=1, alarm=rpc_pb2.NOSPACE)
        rpc_pb2_grpc.MaintenanceStub(store.channel).Alarm(alarm, **store.options)
        with restored(save(first, "--user=root:secret")) as second:
            assert_same_auth(etcd, second.members[0])
            stale = Store(second.members[0])
            with pytest.raises(grpc.RpcError, match="invalid auth token"):
                stale.kv.Range(rpc_pb2.RangeRequest(key=b"big"), **store.options)


def test_the_database_of_a_stopped_etcd_is_restored(empty):
    with real_etcd(ETCD_34) as etcd:
        store = Store(etcd.members[0])
        store.write(put(b"kept", b"value"), put(b"gone"))
        # etcd 3.4 now removes the only record of its newest revision.
        store.compact(store.write(delete(b"gone")))
        expected = store.read()
        database = etcd.members[0].data / "member/snap/db"
        assert "etcd is using it" in run_snapshot(empty, "restore", database).stderr
        etcd.members[0].stop()
        done = run_snapshot(empty, "restore", database)
    assert done.returncode == 0 and "has no checksum" in done.stderr, done.stderr
    assert Store(empty.start().members[0]).read() == expected


def test_members_are_restored_one_by_one_with_the_flags_of_etcdutl(etcd):
    with contextlib.closing(Cluster(system="etcd")) as cluster:
        cluster.binary = tern_binary()
        lines = {member: cluster.command(member)[1:] for member in cluster.members}
        cluster.command = lambda member: [cluster.binary, "etcd", *lines[member]]
        for line in lines.values():
            flags = [
                f"{f}={v}"
                for f, v in zip(line[::2], line[1::2], strict=True)
                if f.startswith(("--initial", "--name", "--data"))
            ]
            snapshot(cluster, "restore", etcd.file, "--bump-revision=1000", "--mark-compacted", *flags)
        tern = Store(cluster.start().members[2], "secret")
        assert tern.read() == (1006, Store(etcd.members[0], "secret").read()[1])
        assert "compacted" in tern.read(6)


def test_a_member_that_is_restored_again_is_rejected_by_a_peer_that_has_never_run(etcd):
    with contextlib.closing(Cluster(config=SMALL_LOG)) as cluster:
        again, late, _ = cluster.members
        snapshot(cluster, "restore", etcd.file)
        shutil.rmtree(again.data)
        snapshot(cluster, "restore", etcd.file, "--name", again.name)
        again.start()
        late.start()
        assert again.process.wait(60) == 1
        assert "is not the one that member" in again.log_tail()


def with_checksum(content):
    return content + hashlib.sha256(content).digest()


def flipped(content, offset):
    return content[:offset] + bytes([content[offset] ^ 1]) + content[offset + 1 :]


def with_cycles(content):
    """Makes each branch page its own first child."""
    content = bytearray(content)
    for start in range(2 * PAGE, len(content), PAGE):
        if struct.unpack_from("<QH", content, start) == (start // PAGE, 1):
            struct.pack_into("<Q", content, start + 24, start // PAGE)
    return bytes(content)


@pytest.mark.parametrize(
    "change, reason",
    [
        (lambda content: with_checksum(content)[:-100], "may be truncated"),
        (lambda content: content[:-PAGE], "truncated to"),
        (lambda content: flipped(with_checksum(content), len(content) // 2), "SHA-256 checksum mismatch"),
        (lambda content: flipped(content, PAGE + 40), "checksum mismatch in a meta page"),
        (lambda content: with_checksum(with_cycles(content)), "referenced twice"),
        (lambda content: content.replace(b"authUsers", b"authUserz"), "no bucket authUsers"),
    ],
)
def test_a_corrupt_file_is_refused_and_nothing_is_written(etcd, empty, change, reason):
    (empty.directory / "bad.db").write_bytes(change(etcd.file.read_bytes()[:-32]))
    for command in ("status", "restore"):
        done = run_snapshot(empty, command, "bad.db")
        assert done.returncode == 1 and "bad.db is not a valid snapshot" in done.stderr, done.stderr
        assert reason in done.stderr
    assert not (empty.directory / "data").exists()


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.parametrize("program", [ETCD_34, ETCD_35], ids=["3.4", "3.5"])
def test_100000_keys_read_the_same_at_present_and_past_revisions(program):
    chance = random.Random(1)
    leases = range(1, 51)
    with real_etcd(program) as etcd:
        real = Store(etcd.members[0])
        for lease in leases:
            real.grant(lease, ttl=3600 + lease)

        def change(number):
            return put(
                b"app/%06d" % number,
                chance.randbytes(chance.randrange(300)),
                chance.choice([0] * 500 + [*leases]),
            )

        def rewrite():
            numbers = chance.sample(range(110_000), 100)
            return real.write(
                *map(change, numbers[5:]), *(delete(b"app/%06d" % number) for number in numbers[:5])
            )

        for first in range(0, 110_000, 100):
            real.write(*map(change, range(first, first + 100)))
        history = [rewrite() for _ in range(600)]
        compacted, last = history[300], history[-1]
        real.compact(compacted)
        enable_auth(etcd)
        real = Store(etcd.members[0], "secret")
        with restored(save(etcd, "--user=root:secret"), size=3) as cluster:
            members = itertools.cycle([Store(member, "secret") for member in cluster.members])
            count = rpc_pb2.RangeRequest(**EVERYTHING, count_only=True)
            assert real.kv.Range(count, **real.options).count > 100_000
            for revision in (0, compacted, compacted + 1, history[450], last):
                assert next(members).digest(revision) == real.digest(revision), revision
            for revision in (compacted - 1, last + 1):
                assert next(members).read(revision) == real.read(revision)
            is_same = next(members).events(history[-30], last) == real.events(history[-30], last)
            assert is_same
            for lease in leases:
                assert next(members).lease(lease) == real.lease(lease)
            assert_same_auth(etcd, cluster.members[0])


@pytest.mark.slow
@pytest.mark.timeout(600)
@pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH")
def test_a_kubernetes_cluster_reads_the_same():
    def lists(server, revision):
        client = Client(server)
        paths = {path for path, _ in OBJECTS}
        exactly = f"?resourceVersion={revision}&resourceVersionMatch=Exact"
        for path in paths:
            # The first request for a custom resource only starts its cache.
            eventually(lambda path=path: client.send("GET", path + exactly)["code"] != 429)
        return {path: client.done("GET", path + exactly) for path in paths}

    with real_etcd(ETCD_35) as etcd:
        # Tern's API server only writes the credentials, under a prefix of its own.
        with Kube(masters=etcd, options=["--no-controllers", "--etcd-prefix=/unused"]) as kube:
            pass
        with real_apiserver(kube, "/registry") as server:
            kube.wait_ready(server, timeout=120)
            client = Client(server)
            client.create("/api/v1/namespaces", "test")
            client.create("/api/v1/namespaces/test/serviceaccounts", "default")
            past = Etcdctl(etcd.endpoints).revision()
            created = [client.send("POST", path, body)["code"] for path, body in OBJECTS]
            assert created.count(201) > len(OBJECTS) // 2
            revisions = [past, Etcdctl(etcd.endpoints).revision()]
            expected = [lists(server, revision) for revision in revisions]
        real = Store(etcd.members[0])
        with restored(save(etcd), size=3) as kube.masters:
            tern = Store(kube.masters.members[0])
            for revision in revisions:
                assert tern.read(revision)[1] == real.read(revision)[1]
            with real_apiserver(kube, "/registry") as server:
                kube.wait_ready(server, timeout=120)
                assert [lists(server, revision) for revision in revisions] == expected
                Client(server).create("/api/v1/namespaces", "moved")
