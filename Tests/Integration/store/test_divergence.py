"""Members compare their hashes. One that differs from a majority stops and is rebuilt, and no other does."""

import hashlib
import shutil
import time

import pytest

from backups import snapshot, wait_until_all_vote
from cluster import Cluster
from load import Load, check_hashes, wait_for_progress
from polling import eventually

pytestmark = pytest.mark.tern

OFTEN = 'hash-check-interval = "100ms"\n'


@pytest.fixture(scope="module")
def etcd_snapshot(tmp_path_factory):
    file = tmp_path_factory.mktemp("divergence") / "etcd.db"
    with Cluster(size=1, system="etcd") as etcd:
        etcd.etcdctl()("put", "key", "value number 0")
        etcd.etcdctl()("snapshot", "save", str(file))
    return file.read_bytes()


@pytest.fixture
def restored(etcd_snapshot):
    """Returns a stopped cluster whose members have the given numbers in the value of one key."""
    clusters = []

    def restore(cluster, number, *arguments):
        content = etcd_snapshot[:-32].replace(b"value number 0", b"value number %d" % number)
        file = cluster.directory / "etcd.db"
        file.write_bytes(content + hashlib.sha256(content).digest())
        snapshot(cluster, "restore", file, *arguments)

    def make(numbers, config="", bump=()):
        cluster = Cluster(config=OFTEN + config)
        clusters.append(cluster)
        restore(cluster, 0)
        for member, number in zip(cluster.members, numbers, strict=True):
            if number:
                twin = cluster.directory / "twin"
                restore(cluster, number, "--name", member.name, "--data-dir", twin, *bump)
                shutil.rmtree(member.data / "keyspace")
                (twin / member.name / "keyspace").rename(member.data / "keyspace")
        for member in cluster.members:
            member.start()
        return cluster

    yield make
    for cluster in clusters:
        cluster.close()


def alarms(cluster, *members):
    return [line.strip() for line in cluster.etcdctl(*members)("alarm", "list")]


def test_a_member_with_another_value_is_fenced_and_rebuilt(restored):
    cluster = restored([0, 0, 1])
    *healthy, bad = cluster.members
    ctl = cluster.etcdctl(*healthy)

    assert bad.process.wait(60) == 1
    assert "differs from that of a majority of the members at revision 2" in bad.log_tail()
    cluster.wait_healthy(healthy)
    old = next(member["ID"] for member in ctl.json("member", "list")["members"] if member["name"] == "c")
    eventually(lambda: alarms(cluster, *healthy) == [f"memberID:{old} alarm:CORRUPT"])
    ctl("put", "the majority", "still serves")
    assert all(member.is_healthy() and member.get("/readyz") for member in healthy)

    bad.start()
    wait_until_all_vote(cluster)
    eventually(lambda: alarms(cluster) == [])
    assert cluster.etcdctl(bad)("get", "key", "--print-value-only") == ["value number 0"]
    assert [len(list(member.data.glob("damaged-*"))) for member in cluster.members] == [0, 0, 1]
    check_hashes(cluster.members)


@pytest.mark.slow
def test_with_manual_repair_a_member_at_another_revision_stays_down_with_its_data(restored):
    cluster = restored([1, 0, 0], 'repair = "manual"', bump=["--bump-revision", "5", "--mark-compacted"])
    bad = cluster.members[0]

    assert bad.process.wait(60) == 1
    assert "at log index" in bad.log_tail()
    bad.start()

    assert bad.process.wait(60) != 0
    assert 'repair = "manual"' in bad.log_tail(3) and not list(bad.data.glob("damaged-*"))


@pytest.mark.slow
def test_without_a_majority_writes_are_refused_and_nothing_is_moved(restored):
    cluster = restored([0, 1, 2])
    cluster.leader()

    eventually(lambda: alarms(cluster) == ["alarm:CORRUPT"])

    assert "corrupt cluster" in cluster.etcdctl(cluster.members[0]).fails("put", "key", "v")
    assert all(member.is_running and not list(member.data.glob("damaged-*")) for member in cluster.members)


def test_compaction_failover_and_snapshots_cause_no_alarm():
    config = OFTEN + '[compaction]\nkeep = "1s"\n[limits]\nlog-keep-entries = 20'
    with Cluster(config=config) as cluster, Load(cluster, clients=2) as load:
        ctl = cluster.etcdctl()

        def wait_for_compaction():
            revision = ctl.revision()
            eventually(lambda: "has been compacted" in ctl.run("get", "key", f"--rev={revision}").err)

        leader = cluster.leader()
        leader.kill()
        ctl.endpoints = ",".join(member.url for member in cluster.members if member is not leader)
        wait_for_progress(load, timeout=40, writes=100)
        wait_for_compaction()
        leader.start()
        cluster.wait_healthy()
        wait_for_compaction()
        load.stop()
        # Several rounds of comparison, which have no effect to wait for.
        time.sleep(0.5)

        assert alarms(cluster) == []
        assert all(
            member.is_running and "differs" not in member.log.read_text() for member in cluster.members
        )
