"""How new and restored members under etcd's flags form a cluster, and that they never mix two histories."""

import contextlib
import lzma
import shutil

import pytest

from backups import snapshot
from cluster import DATA, Cluster, tern_binary
from polling import eventually

pytestmark = pytest.mark.tern


class Members(Cluster):
    """Three stopped members. `flags` has further flags for each, which override the usual ones."""

    def __init__(self):
        super().__init__(system="etcd")
        self.binary = tern_binary()
        self.flags = {}

    def command(self, member):
        usual = super().command(member)[1:]
        return [self.binary, "etcd", *usual, "--election-timeout=1000", *self.flags.get(member, [])]

    def restore(self, *members):
        packed = DATA / "snapshot-17090a3.db.xz"
        (self.directory / "backup.db").write_bytes(lzma.decompress(packed.read_bytes()))
        for member in members:
            flags = [f"--name={member.name}", f"--data-dir={member.data}", listing(*self.members)]
            snapshot(self, "restore", "backup.db", *flags)

    def serve(self, *members):
        for member in members:
            member.start()
        self.wait_healthy(members)

    def voters(self, member):
        listed = self.etcdctl(member).json("member", "list")["members"]
        return {m["name"]: m["ID"] for m in listed if not m.get("isLearner")}


def listing(*members):
    return "--initial-cluster=" + ",".join(f"{m.name}=http://{m.address}:{m.peer}" for m in members)


@pytest.fixture
def three():
    with contextlib.closing(Members()) as cluster:
        yield cluster


def test_two_of_three_new_members_serve_and_the_third_keeps_its_id(three):
    a, b, c = three.members
    three.serve(a, b)
    three.etcdctl(a)("role", "add", "new-format")
    before = three.voters(a)

    three.serve(c)

    assert three.etcdctl(c)("role", "list") == ["new-format"]
    assert three.etcdctl(c).json("get", "key")["header"]["member_id"] == before["c"]


def test_restored_members_meet_whatever_their_flags_list(three):
    a, b, c = three.members
    three.restore(a, b, c)
    three.flags = {a: [listing(a)], b: [listing(a, b), "--initial-cluster-state=existing"], c: [listing(c)]}
    a.start()
    eventually(lambda: "serving" in a.log_tail())
    a.kill()

    three.serve(a, c)
    three.etcdctl(a)("role", "add", "new-format")
    three.serve(b)

    assert three.etcdctl(b)("role", "list") == ["new-format"]
    assert sorted(three.voters(b)) == ["a", "b", "c"]


@pytest.mark.parametrize("origin", ["restored", pytest.param("new", marks=pytest.mark.slow)])
def test_a_cluster_that_started_twice_stops_serving_and_keeps_both_histories(three, origin):
    a, b, c = three.members
    if origin == "restored":
        three.restore(a, b, c)
    three.serve(a, b)
    three.etcdctl(a)("put", "owner", "first")
    assert a.stop() == 0
    b.kill()
    shutil.rmtree(b.data)
    if origin == "restored":
        three.restore(b)
    three.serve(b, c)
    three.etcdctl(c)("put", "owner", "second")

    a.start()

    assert b.process.wait(60) == 1
    eventually(lambda: all("started twice" in member.log.read_text() for member in (a, c)))
    three.etcdctl(a, c).fails("get", "owner", "--command-timeout=3s")
    assert three.etcdctl(c)("get", "owner", "--consistency=s") == ["owner", "second"]
    assert a.stop() == 0
    three.flags[a] = ["--force-new-cluster"]
    three.serve(a)
    assert three.etcdctl(a)("get", "owner") == ["owner", "first"]


@pytest.mark.slow
def test_a_late_member_does_not_vote_while_a_peer_that_may_know_it_is_down(three):
    a, b, c = three.members
    three.serve(a, b)
    three.etcdctl(a)("put", "key", "value")
    a.kill()

    c.start()

    eventually(lambda: "cannot vote yet" in c.log.read_text())
    three.serve(a)
    three.wait_healthy()
    assert three.etcdctl(c)("get", "key") == ["key", "value"]


@pytest.mark.slow
def test_a_late_member_with_another_list_joins_under_a_new_id(three):
    a, b, c = three.members
    three.serve(a, b)
    three.etcdctl(a)("role", "add", "new-format")
    first = three.voters(a)["c"]
    three.flags[c] = [listing(a, c)]

    c.start()

    eventually(lambda: three.voters(a).get("c", first) != first)


@pytest.mark.slow
def test_two_members_that_lost_their_data_start_no_cluster_beside_the_survivor(three):
    a, b, c = three.start().members
    three.etcdctl(a)("put", "key", "value")
    for member in (b, c):
        member.kill()
        shutil.rmtree(member.data)

    b.start()
    c.start()

    eventually(lambda: all("none can be elected" in member.log.read_text() for member in (b, c)))
    assert three.etcdctl(a)("get", "key", "--consistency=s") == ["key", "value"]
