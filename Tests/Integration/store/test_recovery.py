"""Recovery from the loss of all members, or of all but one."""

import shutil

import pytest

from backups import cluster_id, destroy, run_snapshot, snapshot, voters, wait_until_all_vote
from cluster import Cluster
from etcdctl import Etcdctl
from kube import Kube
from load import Load, check_hashes, everything, wait_for_progress
from polling import eventually

pytestmark = pytest.mark.tern

SMALL_LOG = '[limits]\nlog-segment-bytes = "8MiB"'


class Contents:
    """A Kubernetes object, a key with history and a key with a lease."""

    def __init__(self, kube):
        self.kube = kube
        ctl = Etcdctl(kube.masters.endpoints)
        kube.kubectl("create", "configmap", "precious", "--from-literal=key=value")
        self.revision = ctl.json("put", "history", "first")["header"]["revision"]
        ctl("put", "history", "second")
        self.lease = ctl("lease", "grant", "3600")[0].split()[1]
        ctl("put", "leased", "yes", f"--lease={self.lease}")
        self.uid = kube.get("configmap", "precious")["metadata"]["uid"]
        kube.replicas[0].kill()

    def check(self):
        ctl = Etcdctl(self.kube.masters.endpoints)
        assert ctl("get", "history", f"--rev={self.revision}") == ["history", "first"]
        assert "attached keys([leased])" in ctl("lease", "timetolive", self.lease, "--keys")[0]
        self.kube.start()
        assert self.kube.get("configmap", "precious")["metadata"]["uid"] == self.uid
        self.kube.kubectl("create", "configmap", "later")


def acknowledged(load):
    with load.lock:
        return {call.key: call.value for call in load.calls if call.wrote and call.key.startswith("own/")}


def check_writes(members, writes):
    for member in members:
        assert writes.items() <= everything(member).items()


def force(cluster, survivor):
    """From now on, the member starts with the flag."""
    plain = cluster.command
    cluster.command = lambda member: plain(member) + ["--force-new-cluster"] * (member is survivor)


def check_rejected(old, current):
    """A member with data of the old cluster gets no connection, and changes nothing."""
    start = old.log.stat().st_size
    old.start()
    eventually(lambda: b"cluster ID mismatch" in old.log.read_bytes()[start:])
    assert cluster_id(old) != cluster_id(current)
    assert current.is_healthy()
    old.kill()


def test_a_snapshot_taken_under_load_restores_a_destroyed_cluster():
    with Cluster(config=SMALL_LOG) as cluster, Kube(masters=cluster) as kube:
        a, b, c = cluster.members
        contents = Contents(kube)
        old_id = cluster_id(a)
        with Load(cluster, clients=3) as load:
            wait_for_progress(load)
            writes = acknowledged(load)
            snapshot(cluster, "save", "backup.db")
            wait_for_progress(load)
        destroy([a, b])
        c.kill()

        # As on separate machines.
        reports = [snapshot(cluster, "restore", "backup.db", "--name", name) for name in "ab"]
        a.start()
        b.start()
        cluster.wait_healthy([a, b])
        check_rejected(c, a)
        shutil.rmtree(c.data)
        reports.append(snapshot(cluster, "restore", "backup.db", "--name", "c"))
        c.start()
        cluster.wait_healthy()

        [new_id] = {int(report["clusterID"], 16) for report in reports}
        assert {cluster_id(member) for member in cluster.members} == {new_id} != {old_id}
        check_writes(cluster.members, writes)
        check_hashes(cluster.members)
        contents.check()


@pytest.mark.parametrize("loss", ["directory", "identity"])
def test_a_restored_cluster_replaces_a_member_that_lost_its_data(loss):
    with Cluster(size=1, config=SMALL_LOG) as source:
        Etcdctl(source.endpoints)("put", "key", "value")
        cluster = Cluster(config=SMALL_LOG)
        snapshot(source, "save", cluster.directory / "backup.db")
    snapshot(cluster, "restore", "backup.db", "--bump-revision", "100", "--mark-compacted")
    with cluster:
        a, _, c = cluster.members
        c.kill()
        if loss == "directory":
            shutil.rmtree(c.data)
        else:
            (c.data / "identity").write_bytes(b"corrupt")

        c.start()

        wait_until_all_vote(cluster)
        assert cluster_id(c) == cluster_id(a)
        assert Etcdctl(c.endpoint)("get", "key") == ["key", "value"]
        assert Etcdctl(c.endpoint).revision() == 102


def test_one_survivor_of_a_crash_under_load_becomes_a_new_cluster():
    with Cluster(config=SMALL_LOG) as cluster, Kube(masters=cluster) as kube:
        contents = Contents(kube)
        survivor = cluster.leader()
        others = [member for member in cluster.members if member is not survivor]
        old_id = cluster_id(survivor)
        with Load(cluster, clients=3) as load:
            wait_for_progress(load)
            # With one member down, every later write is acknowledged only once the survivor has it on disk.
            others[0].kill()
            wait_for_progress(load)
            survivor.kill()
            others[1].kill()
        writes = acknowledged(load)

        force(cluster, survivor)
        survivor.start()
        cluster.wait_healthy([survivor])

        new_id = cluster_id(survivor)
        assert new_id != old_id
        assert len(Etcdctl(survivor.endpoint)("member", "list")) == 1
        check_writes([survivor], writes)
        check_rejected(others[0], survivor)

        destroy(others)
        for member in others:
            member.start()
        wait_until_all_vote(cluster)
        check_writes(cluster.members, writes)
        check_hashes(cluster.members)

        # The flag is still on when the survivor restarts after missing a write.
        survivor.kill()
        eventually(lambda: Etcdctl(others[0].endpoint).run("put", "missed", "yes").code == 0)
        survivor.start()
        cluster.wait_healthy()
        assert cluster_id(survivor) == new_id and voters(survivor) == ["a", "b", "c"]
        assert Etcdctl(survivor.endpoint)("get", "missed") == ["missed", "yes"]
        contents.check()


@pytest.mark.slow
def test_a_follower_without_quorum_saves_no_snapshot_and_can_be_forced_more_than_once():
    with Cluster(config=SMALL_LOG) as cluster:
        survivor = next(member for member in cluster.members if member is not cluster.leader())
        ctl = Etcdctl(survivor.endpoint)
        ctl("put", "key", "value")
        ids = {cluster_id(survivor)}
        destroy(member for member in cluster.members if member is not survivor)

        done = run_snapshot(cluster, "save", "backup.db")
        assert done.returncode == 1 and "--force-new-cluster" in done.stderr
        assert not list(cluster.directory.glob("backup.db*"))

        for is_forced in (True, False, True):
            survivor.stop()
            vars(cluster).pop("command", None)
            if is_forced:
                force(cluster, survivor)
            survivor.start()
            cluster.wait_healthy([survivor])
            assert ctl("get", "key") == ["key", "value"]
            ids.add(cluster_id(survivor))
        assert len(ids) == 3


def test_a_force_flag_that_was_left_on_does_not_split_a_restored_cluster():
    with Cluster(config=SMALL_LOG) as cluster:
        snapshot(cluster, "save", "backup.db")
        destroy(cluster.members)
        snapshot(cluster, "restore", "backup.db")

        force(cluster, cluster.members[0])
        cluster.start()

        assert len({cluster_id(member) for member in cluster.members}) == 1
        assert "ignoring --force-new-cluster" in cluster.members[0].log.read_text()


def test_a_member_without_data_cannot_be_forced():
    cluster = Cluster()
    try:
        member = cluster.members[0]
        force(cluster, member)
        member.start()
        assert member.process.wait(30) == 1 and "contains no data" in member.log_tail()
    finally:
        cluster.close()
