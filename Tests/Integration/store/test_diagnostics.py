"""`/tern.Diagnostics/Report` on real members, and the store monitor on members without it."""

import collections
import functools
import itertools
import json
import signal
import subprocess
import time

import pytest

from cluster import Cluster, tern_binary
from etcd_rpc import Client, Failure, grpc, reflect
from isolation import own
from polling import eventually

pytestmark = pytest.mark.tern

# The field numbers of MemberDiagnostics+Wire.swift.
REPORT = (
    "role term commit applied start revision peers changes latency window writes prefixes watchers count"
    " readiness"
)
REPEATED = {
    "peers": "id connected match unready",
    "changes": "old old_term new term lost suspected elected first_write",
    "latency": "bound count",
    "prefixes": "key writes",
    "watchers": "key range_end client behind",
}
LEADER = 2
VALUE = b"private value"


def decode(message, names):
    """Returns a protobuf message's fields by name, with None for those that it lacks."""
    rest = iter(message)

    def varint():
        value = 0
        for index, byte in enumerate(rest):
            value |= (byte & 0x7F) << 7 * index
            if byte < 0x80:
                return value

    fields = collections.defaultdict(lambda: None, {name: [] for name in names.split() if name in REPEATED})
    while tag := varint():
        name, value = names.split()[(tag >> 3) - 1], varint()
        if tag & 7 == 2:
            value = bytes(itertools.islice(rest, value))
        if name in REPEATED:
            fields[name].append(decode(value, REPEATED[name]))
        else:
            fields[name] = value
    return fields


def connect(member, *options):
    # A shared connection would go on backing off after a member has restarted.
    return member.channel([("grpc.use_local_subchannel_pool", 1), *options])


@functools.cache
def methods(cluster):
    with connect(cluster.leader()) as channel:
        return reflect(channel)


def report(member, token=None):
    with connect(member) as channel:
        call = channel.unary_unary("/tern.Diagnostics/Report")
        try:
            message = call(b"", metadata=[("token", token)] if token else [], timeout=30)
        except grpc.RpcError as error:
            return Failure(error.code().name, error.details())
    assert VALUE not in message
    return decode(message, REPORT)


def call(member, method, token=None, **request):
    with connect(member) as channel:
        response = Client(channel, methods(member.cluster)).call(method, request, token)
    assert not isinstance(response, Failure), response
    return response


def member_id(member):
    return call(member, "Status")["header"]["member_id"]


def top(member, *flags):
    command = [tern_binary(), "top", "--once", "--output", "json", "--endpoints", member.url, *flags]
    done = subprocess.run(command, capture_output=True, text=True, timeout=60, stdin=subprocess.DEVNULL)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


@pytest.fixture(scope="module")
def cluster():
    with Cluster(config="[auth]\nbcrypt-cost = 4") as cluster:
        yield cluster


@own("cluster")
def test_the_leader_reports_its_peers_and_its_writes(cluster):
    leader = cluster.leader()
    before = report(leader)

    revision = call(leader, "Put", key=b"key", value=VALUE)["header"]["revision"]

    def replicated():
        found = report(leader)
        return (
            found["revision"] == revision
            and {p["match"] for p in found["peers"]} == {found["commit"]}
            and found
        )

    after = eventually(replicated)
    assert after["role"] == LEADER
    assert {p["id"]: p["connected"] for p in after["peers"]} == {
        member_id(member): 1 for member in cluster.members if member is not leader
    }
    assert after["latency"][-1]["count"] == before["latency"][-1]["count"] + 1
    assert 0 < time.time_ns() - after["start"] < 600e9


def test_the_busiest_prefix_comes_first(cluster):
    leader = cluster.leader()
    keys = [b"/registry/pods/default/%d" % n for n in range(4)] + [b"/registry/leases/node"]

    def prefixes():
        for key in keys:
            client.call("Put", {"key": key, "value": VALUE})
        found = [prefix["key"] for prefix in report(leader)["prefixes"] if b"registry" in prefix["key"]]
        return len(found) == 2 and found

    with connect(leader) as channel:
        client = Client(channel, methods(cluster))
        assert eventually(prefixes) == [b"/registry/pods/", b"/registry/leases/"]


def test_a_watcher_that_does_not_read_is_the_slowest(cluster):
    member = cluster.members[0]

    def stuck():
        client.call("Put", {"key": b"/large/key", "value": VALUE * 30_000})
        found = report(member)
        return found["watchers"] and found["watchers"][0]["behind"] >= 3 and found

    with connect(member) as channel, connect(member, ("grpc.http2.bdp_probe", 0)) as narrow:
        client = Client(channel, methods(cluster))
        with client.stream("Watch") as idle, Client(narrow, client.methods).stream("Watch") as unread:
            idle.send({"create_request": {"key": b"/quiet"}})
            unread.send({"create_request": {"key": b"/large/", "range_end": b"/large0"}})
            assert idle.receive()["created"] and unread.receive()["created"]
            found = eventually(stuck)

    slow, synced = found["watchers"]
    assert (slow["key"], slow["range_end"]) == (b"/large/", b"/large0")
    assert slow["client"].startswith(b"127.0.0.1:") and slow["client"] != synced["client"]
    assert (synced["key"], synced["behind"], found["count"]) == (b"/quiet", 0, 2)


@pytest.mark.parametrize("fault", [signal.SIGKILL, signal.SIGSTOP], ids=["killed", "paused"])
def test_a_failover_has_a_timeline(cluster, fault):
    old = cluster.leader()
    old_id = member_id(old)
    survivors = [member for member in cluster.members if member is not old]
    eventually(lambda: all(call(member, "Status").get("leader") == old_id for member in survivors))

    before = time.time_ns()
    old.signal(fault)
    try:
        new = eventually(lambda: next((member for member in survivors if member.is_leader()), None))
        elected = time.time_ns()
        call(new, "Put", key=b"key", value=VALUE)
        found = eventually(lambda: (r := report(new))["changes"] and r["changes"][-1]["first_write"] and r)
    finally:
        old.kill()
        old.start()
        cluster.wait_healthy()

    change = found["changes"][-1]
    assert (change["old"], change["new"], change["term"]) == (old_id, member_id(new), found["term"])
    assert change["lost"] < change["suspected"] < change["elected"] < elected < change["first_write"]
    assert before < change["suspected"]
    if fault == signal.SIGKILL:
        assert [peer["connected"] for peer in found["peers"] if peer["id"] == old_id] == [0]
    else:
        assert change["suspected"] - change["lost"] >= 1e9, "the election timeout"


def test_only_the_root_role_gets_the_report(cluster):
    member = cluster.leader()
    for name in ("root", "other"):
        call(member, "UserAdd", name=name, password="password")
    call(member, "UserGrantRole", user="root", role="root")
    call(member, "AuthEnable")
    cluster.barrier()
    root, other = (
        call(member, "Authenticate", name=n, password="password")["token"] for n in ("root", "other")
    )

    # The first call leaves a cached response, which the others must not get.
    allowed, anonymous, denied = report(member, root), report(member), report(member, other)
    view = top(member, "--user", "root:password")
    call(member, "AuthDisable", root)
    cluster.barrier()

    assert allowed["role"] == LEADER
    assert anonymous == Failure("INVALID_ARGUMENT", "etcdserver: user name is empty")
    assert denied == Failure("PERMISSION_DENIED", "etcdserver: permission denied")
    assert [len(master["links"]) for master in view["masters"]] == [2, 2, 2]


def test_top_finds_the_members_of_etcd_and_says_what_is_missing():
    with Cluster(system="etcd") as etcd:
        # A member is healthy and listed as started before it has published its client URL, which `top` needs.
        listing = etcd.etcdctl(etcd.members[0])
        eventually(lambda: all(member.url in listing.run("member", "list").out for member in etcd.members))
        view = top(etcd.members[0])
        leader = etcd.leader()

    assert view["leader"] == leader.name
    assert {master["name"]: master["role"] for master in view["masters"]} == {
        member.name: "leader" if member is leader else "follower" for member in etcd.members
    }
    assert view["notes"][0].startswith("a, b, c: no diagnostics (etcd, or an older Tern)")


@pytest.mark.parametrize(("system", "has_users"), [("etcd", False), ("tern", True)])
def test_another_cluster_at_an_advertised_url_is_not_shown_and_gets_no_password(cluster, system, has_users):
    other = Cluster(size=1, system=system)
    gone = next(member for member in cluster.members if member is not cluster.leader())
    other.members[0].client = gone.client
    (other.directory / "cluster.conf").write_text(other.configuration("[auth]\nbcrypt-cost = 4"))

    gone.kill()
    try:
        with other:
            if has_users:
                for step in ("user add root:other", "user grant-role root root", "auth enable"):
                    other.etcdctl()(*step.split())
            view = top(cluster.leader(), "--user", "root:password")
            metrics = other.members[0].get("/metrics").splitlines()
    finally:
        gone.start()
        cluster.wait_healthy()

    def calls(method):
        started = (line for line in metrics if line.startswith("grpc_server_started_total"))
        return sum(float(line.split()[-1]) for line in started if f'grpc_method="{method}"' in line)

    (master,) = (master for master in view["masters"] if master["role"] == "unreachable")
    assert master["name"] == gone.name and master["problem"].startswith("another cluster responds there")
    assert calls("Status") > 0 and calls("Authenticate") == 0
