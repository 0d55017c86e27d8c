"""`tern snapshot`, scheduled snapshots and defragmentation."""

import hashlib
import lzma
import os
import pathlib
import re
import resource
import subprocess
import sys
import threading
import time

import grpc
import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

from backups import destroy, run_snapshot, snapshot
from cluster import DATA, Cluster
from etcdctl import Etcdctl
from load import OPTIONS, Load, wait_for_progress
from polling import WaitTimeoutError, eventually

pytestmark = pytest.mark.tern

# Saved with etcdctl from commit 17090a3, after these writes: put gone=1, put kept=old, del gone,
# put kept=new, put leased=yes with a lease of a year, compaction at revision 3, and a restart.
RELEASED = DATA / "snapshot-17090a3.db.xz"
MIB = 1 << 20
# The lease that a member holds while it defragments itself.
TURN = int.from_bytes(b"terndfrg", "big")


@pytest.fixture
def single():
    """A cluster of one that has not been started, with the released snapshot in `backup.db`."""
    cluster = Cluster(size=1, config='[limits]\nlog-segment-bytes = "8MiB"')
    (cluster.directory / "backup.db").write_bytes(lzma.decompress(RELEASED.read_bytes()))
    yield cluster
    cluster.close()


def fill(member, mebibytes):
    with grpc.insecure_channel(member.endpoint, OPTIONS) as channel:
        for number in range(mebibytes):
            request = rpc_pb2.PutRequest(key=b"big/%d" % number, value=os.urandom(MIB))
            rpc_pb2_grpc.KVStub(channel).Put(request, timeout=60)


def status(member):
    return Etcdctl(member.endpoint).json("endpoint", "status")[0]["Status"]


def test_a_snapshot_from_any_member_holds_every_acknowledged_write(cluster, tmp_path):
    leader = Etcdctl(cluster.leader().endpoint)
    for member in cluster.members:
        revision = leader.json("put", "mark", f"before-{member.name}")["header"]["revision"]
        file = tmp_path / f"{member.name}.db"
        Etcdctl(member.endpoint)("snapshot", "save", str(file), timeout=60)

        report = snapshot(cluster, "status", file)

        assert report["revision"] == revision
        assert report["sha256"] == hashlib.sha256(file.read_bytes()[:-32]).hexdigest()
        assert f"before-{member.name}".encode() in file.read_bytes()


@pytest.mark.slow
def test_defrag_returns_the_space_under_load_and_snapshots_hold_only_live_pages(cluster, tmp_path):
    member = cluster.leader()
    ctl = Etcdctl(member.endpoint)
    file = member.data / "keyspace/data.mdb"
    fill(member, 8)
    assert status(member)["dbSizeInUse"] > 8 * MIB
    assert snapshot(cluster, "save", tmp_path / "s.db", "--endpoints", member.endpoint)["sizeBytes"] > 8 * MIB
    ctl("del", "--prefix", "big/")
    ctl("compaction", "--physical", str(ctl.revision()))
    assert status(member)["dbSizeInUse"] < MIB
    assert snapshot(cluster, "save", tmp_path / "s.db", "--endpoints", member.endpoint)["sizeBytes"] < MIB
    assert file.stat().st_size > 8 * MIB

    with Load(cluster, clients=2, watchers=1) as load:
        wait_for_progress(load)
        ctl("defrag", "--command-timeout=60s", timeout=60)
        assert file.stat().st_size < 4 * MIB and status(member)["dbSize"] < 4 * MIB
        wait_for_progress(load)
    member.kill()
    member.start()
    cluster.wait_healthy()
    load.check()


@pytest.mark.parametrize("enabled", ["true", pytest.param("false", marks=pytest.mark.slow)])
def test_members_start_small_and_defragment_themselves_in_their_turn(enabled):
    config = f'[defragmentation]\nenabled = {enabled}\nmin-free-bytes = "1MiB"\ndelay = "1s"'
    with Cluster(config=config) as cluster, cluster.leader().channel() as channel:
        member, leases = cluster.leader(), rpc_pb2_grpc.LeaseStub(channel)
        ctl = Etcdctl(member.endpoint)

        def sizes():
            return [(each.data / "keyspace/data.mdb").stat().st_size for each in cluster.members]

        assert [file.stat().st_size for file in member.data.glob("log/*.log")] == [4 * MIB]
        leases.LeaseGrant(rpc_pb2.LeaseGrantRequest(ID=TURN, TTL=600), timeout=30)
        fill(member, 3)
        for each in cluster.members:
            # This makes a checkpoint, as does the compaction below.
            Etcdctl(each.endpoint)("snapshot", "save", str(cluster.directory / "s.db"), timeout=60)
        ctl("del", "--prefix", "big/")
        for each in cluster.members:
            revision = ctl.json("put", "kept", "yes")["header"]["revision"]
            Etcdctl(each.endpoint)("compaction", "--physical", str(revision))
        index = status(member)["raftIndex"]
        if enabled == "true":
            eventually(lambda: status(member)["raftIndex"] >= index + 6, what="requests for the turn")
        assert min(sizes()) > 3 * MIB

        leases.LeaseRevoke(rpc_pb2.LeaseRevokeRequest(ID=TURN), timeout=30)

        if enabled == "true":
            eventually(lambda: max(sizes()) < MIB, what=sizes)
        else:
            with pytest.raises(WaitTimeoutError):
                eventually(lambda: min(sizes()) < MIB, 4)
        assert ctl.json("get", "kept")["kvs"][0]["mod_revision"] == revision == ctl.revision()


def test_save_goes_on_to_the_next_endpoint_and_keeps_the_old_file_if_all_fail(cluster, single):
    file = single.directory / "backup.db"
    old = file.read_bytes()

    failed = run_snapshot(single, "save", file)
    assert failed.returncode == 1 and single.endpoints in failed.stderr
    assert file.read_bytes() == old and not list(single.directory.glob("*.part"))

    report = snapshot(single, "save", file, "--endpoints", f"{single.endpoints},{cluster.endpoints}")
    assert report == snapshot(single, "status", file) and file.read_bytes() != old
    assert file.stat().st_mode & 0o777 == 0o600


def test_a_snapshot_of_the_released_version_is_restored_with_history_and_leases(single):
    before = (single.directory / "backup.db").read_bytes()
    report = snapshot(single, "restore", "backup.db")["snapshot"]
    assert [report[key] for key in ("revision", "compactRevision", "keys", "leases")] == [6, 3, 2, 1]
    assert (single.directory / "backup.db").read_bytes() == before

    ctl = Etcdctl(single.start().endpoints)

    assert ctl("get", "", "--prefix") == ["kept", "new", "leased", "yes"]
    assert ctl("get", "", "--prefix", "--rev=3") == ["gone", "1", "kept", "old"]
    assert "compacted" in ctl.fails("get", "kept", "--rev=2")
    ctl("lease", "revoke", ctl("lease", "list")[1])
    assert ctl("get", "leased") == []


def test_a_bump_raises_the_revision_and_compacts_the_history(single):
    report = snapshot(single, "restore", "backup.db", "--bump-revision", "1000000000", "--mark-compacted")
    ctl = Etcdctl(single.start().endpoints)

    assert report["revision"] == ctl.revision() == 1_000_000_006
    assert ctl.json("get", "kept")["kvs"][0]["mod_revision"] == 5
    assert "compacted" in ctl.fails("get", "kept", "--rev=1000000005")
    assert "compacted" in ctl.fails("watch", "kept", "--rev=6")
    assert ctl.json("put", "kept", "newer")["header"]["revision"] == 1_000_000_007
    with ctl.background("watch", "kept", "--rev=1000000006") as watch:
        watch.expect("PUT", "kept", "newer")


@pytest.mark.parametrize(
    "options",
    [
        ["--bump-revision", "5"],
        ["--mark-compacted"],
        ["--bump-revision=-1", "--mark-compacted"],
        ["--bump-revision", str(2**63 - 1), "--mark-compacted"],
    ],
)
def test_an_invalid_bump_is_a_usage_error(single, options):
    assert run_snapshot(single, "restore", "backup.db", *options).returncode == 64
    assert not (single.directory / "data").exists()


def flipped(content, offset):
    return content[:offset] + bytes([content[offset] ^ 1]) + content[offset:][1:]


def with_checksum(pages):
    return pages + hashlib.sha256(pages).digest()


DAMAGE = {
    "empty": lambda content: b"",
    "truncated": lambda content: content[:10_000],
    "truncated by a page": lambda content: content[:-4096],
    "without its checksum": lambda content: content[:-32],
    "extended": lambda content: content + bytes(512),
    "altered": lambda content: flipped(content, len(content) // 2),
    "altered in its checksum": lambda content: flipped(content, len(content) - 1),
    "not LMDB": lambda content: with_checksum(b"x" * 16384),
    "altered before it was saved": lambda content: with_checksum(content[:-32].replace(b"leased", b"leaked")),
    "truncated before it was saved": lambda content: with_checksum(content[:8192]),
}


@pytest.mark.parametrize("damage", DAMAGE)
def test_a_damaged_snapshot_is_refused_and_nothing_is_written(single, damage):
    file = single.directory / "backup.db"
    content = DAMAGE[damage](file.read_bytes())
    file.write_bytes(content)

    for command in ("status", "restore"):
        done = run_snapshot(single, command, "backup.db")
        assert done.returncode == 1 and "backup.db is not a valid snapshot" in done.stderr, done.stderr

    assert not (single.directory / "data").exists() and file.read_bytes() == content


def test_an_unreadable_snapshot_has_its_own_exit_code(single):
    for path, cause in (("missing.db", "No such file"), (".", "not a regular file")):
        done = run_snapshot(single, "status", path)
        assert done.returncode == 74 and cause in done.stderr


def test_restore_writes_no_member_if_one_has_data(single):
    three = Cluster()
    try:
        three.members[2].data.mkdir(parents=True)
        (three.members[2].data / "identity").write_text("precious")

        done = run_snapshot(three, "restore", single.directory / "backup.db")

        assert done.returncode == 1 and f"{three.members[2].data} is not empty" in done.stderr
        assert [path.name for path in (three.directory / "data").rglob("*")] == ["c", "identity"]
    finally:
        three.close()


def test_restore_refuses_a_running_member(cluster, single):
    assert run_snapshot(cluster, "restore", single.directory / "backup.db").returncode == 75


def test_a_restore_that_cannot_write_removes_what_it_wrote(single):
    # The keyspace fits within this limit, and the first segment of the log does not.
    failed = subprocess.run(
        [single.binary, "snapshot", "restore", "backup.db"],
        cwd=single.directory,
        capture_output=True,
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (MIB, MIB)),
        check=False,
    )

    assert failed.returncode == 1 and b"File too large" in failed.stderr
    assert [path.name for path in single.members[0].data.iterdir()] == ["tern.pid"]


def test_an_interrupted_restore_cannot_be_started_and_can_be_repeated(single):
    member = single.members[0]
    snapshot(single, "restore", "backup.db")
    (member.data / "identity").unlink()
    (member.data / "restoring").touch()

    member.start()
    assert member.process.wait(30) == 1 and "incomplete restore" in member.log_tail()

    snapshot(single, "restore", "backup.db")
    assert Etcdctl(single.start().endpoints)("get", "kept") == ["kept", "new"]


def test_the_cluster_id_follows_from_the_file_and_the_options(single):
    def restore(directory, *options):
        return snapshot(single, "restore", "backup.db", "--data-dir", directory, *options)["clusterID"]

    first = restore("1")
    assert restore("2", "--name", "a") == first
    assert restore("3", "--initial-cluster-token", "again") != first
    assert restore("4", "--bump-revision", "1", "--mark-compacted") != first


def test_scheduled_snapshots_are_current_and_old_ones_are_deleted():
    with Cluster(size=1, config='[snapshots]\ndirectory = "backups"\ninterval = "1s"\nkeep = 2') as cluster:
        directory = cluster.directory / "backups"
        first = eventually(lambda: list(directory.glob("a-*.db")))[0]
        (directory / "a-manual.db").write_text("not scheduled")
        revision = Etcdctl(cluster.endpoints).json("put", "key", "value")["header"]["revision"]

        eventually(lambda: not first.exists() and list(directory.glob(f"*-r{revision}.db")))

        metrics = cluster.members[0].get("/metrics")
        assert re.search(r"^tern_snapshot_last_success_timestamp_seconds [1-9]", metrics, re.MULTILINE)
        assert cluster.members[0].stop() == 0
        _, newest, manual = sorted(directory.iterdir())
        assert manual.name == "a-manual.db"
        assert snapshot(cluster, "status", newest)["keys"] == 1


def test_a_snapshot_that_is_dated_ahead_neither_postpones_nor_displaces_the_next():
    with Cluster(size=1, config='[snapshots]\ndirectory = "backups"\ninterval = "1h"\nkeep = 1') as cluster:
        directory, member = cluster.directory / "backups", cluster.members[0]
        (first,) = eventually(lambda: list(directory.glob("a-*.db")))
        revision = Etcdctl(cluster.endpoints).json("put", "key", "value")["header"]["revision"]
        assert member.stop() == 0
        ahead = first.rename(directory / "a-20990101T000000.000Z-r1.db")
        os.utime(ahead, (time.time() + 365 * 86400,) * 2)

        member.start()

        eventually(lambda: not ahead.exists() and list(directory.glob(f"*-r{revision}.db")))


def test_a_restore_without_a_bump_supersedes_the_snapshots_and_gets_one_at_once():
    with Cluster(size=1, config='[snapshots]\ndirectory = "backups"\ninterval = "1h"') as cluster:
        directory, member = cluster.directory / "backups", cluster.members[0]
        (first,) = eventually(lambda: list(directory.glob("a-*.db")))
        # So many writes make the next snapshot due.
        for number in range(110):
            Etcdctl(member.endpoint)("put", f"key-{number}", "")
        (later,) = eventually(lambda: set(directory.glob("a-*.db")) - {first})
        destroy(cluster.members)

        cluster_id = snapshot(cluster, "restore", first)["clusterID"]
        member.start()

        eventually(lambda: len(list(directory.glob("a-*.db"))) == 3)
        assert (directory / ".a.history").read_text().split() == [cluster_id, later.name]


def test_a_scheduled_snapshot_that_fails_is_reported_and_the_member_serves():
    with Cluster(size=1, config='[snapshots]\ndirectory = "cluster.conf/backups"') as cluster:
        member = cluster.members[0]
        eventually(lambda: "scheduled snapshot failed" in member.log_tail())
        assert "Not a directory" in member.log_tail()
        assert "\ntern_snapshot_failures_total 1" in member.get("/metrics")
        assert member.is_healthy()


def peak_memory(cluster, *arguments):
    """Returns the largest resident size, in bytes, of a `tern snapshot` command or its children."""
    # A child's peak begins at the size of its parent, so a small process must start the command.
    script = (
        "import resource, subprocess, sys; subprocess.run(sys.argv[1:], check=True, stdout=sys.stderr);"
        " print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)"
    )
    command = [sys.executable, "-c", script, cluster.binary, "snapshot", *arguments]
    return int(subprocess.check_output(command, cwd=cluster.directory)) * 1024


def heap_size(member):
    text = pathlib.Path(f"/proc/{member.process.pid}/status").read_text()
    return int(re.search(r"RssAnon:\s+(\d+) kB", text)[1]) * 1024


@pytest.mark.slow
@pytest.mark.timeout(1800)
def test_a_large_store_is_saved_and_restored_in_bounded_memory():
    mebibytes = int(os.environ.get("TERN_LARGE_STORE_MIB", "2048"))
    with Cluster(size=1) as cluster:
        member = cluster.members[0]
        ctl = Etcdctl(member.endpoint)
        fill(member, mebibytes)
        expected = ctl.json("endpoint", "hashkv")[0]["HashKV"]["hash"]
        heap = [heap_size(member)]
        saved = threading.Event()

        def sample():
            while not saved.wait(0.05):
                heap.append(heap_size(member))

        threading.Thread(target=sample, daemon=True).start()
        saving = peak_memory(cluster, "save", "backup.db")
        saved.set()
        destroy([member])
        restoring = peak_memory(cluster, "restore", "backup.db")
        cluster.start()

        assert (cluster.directory / "backup.db").stat().st_size > mebibytes * MIB
        assert ctl.json("endpoint", "hashkv")[0]["HashKV"]["hash"] == expected
        assert max(saving, restoring) < 200 * MIB
        assert max(heap) - heap[0] < 64 * MIB


@pytest.mark.slow
def test_a_member_whose_map_cannot_grow_exits_with_the_cause_and_loses_nothing():
    cluster = Cluster(size=1, config='[limits]\ndelta-bytes = "4MiB"')
    member = cluster.members[0]
    member.wrapper = ["prlimit", f"--as={900 * MIB}"]
    with cluster:
        with pytest.raises(grpc.RpcError):
            fill(member, 900)
        assert member.process.wait(30) == 1
        assert "growing the memory map" in member.log_tail() and "ulimit -v" in member.log_tail()

        member.wrapper = []
        cluster.start()
        assert status(member)["dbSizeInUse"] > 256 * MIB
