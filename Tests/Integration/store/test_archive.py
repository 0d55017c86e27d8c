"""`tern snapshot archive`, `list` and `fetch`, with a folder, a bucket in memory and SeaweedFS."""

import contextlib
import datetime
import http.server
import os
import re
import shutil
import signal
import ssl
import subprocess
import threading
import time
from pathlib import Path

import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

from archive_segments import synthetic_segments
from backups import destroy, run_snapshot, snapshot
from cluster import ROOT, Cluster
from load import OPTIONS, Load, everything, key_values, revision, wait_for_progress
from memory_bucket import MemoryBucket
from object_store import SECRET_KEY, WEED, SeaweedFS
from polling import eventually

pytestmark = pytest.mark.tern

CONFIG = '[limits]\nlog-segment-bytes = "8MiB"'
PASSPHRASE = "--passphrase-file=passphrase"
FAST = "--flush-interval=100ms"


class Archive(contextlib.ExitStack):
    def __init__(self, cluster, *location):
        super().__init__()
        self.cluster, self.location, self.archivers = cluster, location, {}
        (cluster.directory / "passphrase").write_text("correct horse\n")

    def start(self, name, *flags):
        command = [
            self.cluster.binary,
            "snapshot",
            "archive",
            *self.location,
            PASSPHRASE,
            f"--work-dir={name}",
        ]
        with open(self.cluster.directory / f"{name}.log", "w") as log:
            self.archivers[name] = subprocess.Popen(
                [*command, *flags], cwd=self.cluster.directory, stderr=log
            )
        self.callback(self.kill, name)

    def kill(self, name):
        self.archivers[name].kill()
        self.archivers[name].wait()

    def logs(self):
        return "".join((self.cluster.directory / f"{name}.log").read_text() for name in self.archivers)

    def wait(self, condition):
        return eventually(condition, 120, self.logs, interval=0.2)

    def periods(self):
        return snapshot(self.cluster, "list", *self.location)["periods"]

    def catch_up(self):
        wanted = revision(self.cluster)
        self.wait(lambda: any(period["lastRevision"] >= wanted for period in self.periods()[-1:]))

    def verified(self):
        """The name of the last full backup that an archiver has reported as intact, or an empty text."""
        lines = self.cluster.etcdctl()("get", "/tern/archive/status")
        return "".join(line.split()[1] for line in lines if line.startswith("verified "))

    def back_up(self):
        """Causes a further full backup, and returns the name of the one before it and its own."""
        last = self.wait(self.verified)
        self.cluster.etcdctl()("role", "add", last)
        self.wait(lambda: self.verified() != last)
        return last, self.verified()

    def depose(self, name):
        """Kills the active archiver, and spares the next one the wait for its lease."""
        self.kill(name)
        self.cluster.etcdctl()("del", "/tern/archive/holder")

    def metric(self, name):
        page = self.cluster.members[0].get("/metrics", timeout=30)
        return int(re.search(rf"^tern_archive_{name} (\d+)", page, re.MULTILINE)[1])

    def moment(self):
        """One that has all earlier writes, in another time zone than the archive's."""
        now = time.time()
        self.wait(lambda: self.metric("restorable_timestamp_seconds") > now)
        return datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=5.5))).isoformat()

    def fetch(self, *flags):
        return snapshot(self.cluster, "fetch", *self.location, "fetched.db", PASSPHRASE, *flags)

    def refusal(self, *flags):
        done = run_snapshot(self.cluster, "fetch", *self.location, "refused.db", PASSPHRASE, *flags)
        assert done.returncode != 0 and not list(self.cluster.directory.glob("refused.db*"))
        return done.stderr

    def destroy(self):
        for name in self.archivers:
            self.kill(name)
        destroy(member for member in self.cluster.members if member.data.exists())

    def restore(self, *flags):
        self.destroy()
        report = self.fetch(*flags)
        snapshot(self.cluster, "restore", "fetched.db")
        self.cluster.start()
        return report

    def content(self):
        """With revisions, versions and leases."""
        return [pair for pair in key_values(self.cluster.members[0]) if not pair.key.startswith(b"/tern/")]


@pytest.fixture
def archive(tmp_path):
    with Cluster(size=1, config=CONFIG) as cluster, Archive(cluster, f"file://{tmp_path}") as archive:
        yield archive


@pytest.fixture
def bucket(tmp_path):
    if not WEED.exists() or os.geteuid() != 0:
        pytest.skip("needs SeaweedFS, which scripts/setup installs, and root for a network namespace")
    with SeaweedFS(tmp_path / "seaweedfs") as server:
        yield server


@pytest.fixture
def in_memory(tmp_path):
    with (
        MemoryBucket(tmp_path) as bucket,
        Cluster(size=1, config=CONFIG) as cluster,
        Archive(cluster, "s3://bucket", *bucket.flags) as archive,
    ):
        yield archive, bucket


@pytest.fixture
def small_folder(tmp_path):
    """A file system of 6 MiB, in a mount namespace that ends with the test."""
    command = [
        "unshare",
        "--mount",
        "sh",
        "-c",
        'mount -t tmpfs -o size=6m tmpfs "$0" && echo && cat',
        tmp_path,
    ]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        if not holder.stdout.readline():
            pytest.skip("needs root for a mount")
        yield f"/proc/{holder.pid}/root{tmp_path}"


def put_mebibytes(cluster, count):
    """Returns the last revision."""
    with cluster.members[0].channel(OPTIONS) as channel:
        for number in range(count):
            request = rpc_pb2.PutRequest(key=b"big/%d" % number, value=os.urandom(1 << 20))
            response = rpc_pb2_grpc.KVStub(channel).Put(request, timeout=60)
    return response.header.revision


def test_a_deletion_is_undone_from_a_folder_and_a_broken_archive_names_its_last_moment(archive, tmp_path):
    ctl = archive.cluster.etcdctl()
    ctl("put", "team/old", "swordfish")
    archive.start("first", FAST)
    archive.catch_up()
    lease = ctl("lease", "grant", "5000")[0].split()[1]
    ctl("put", "team/leased", "swordfish", f"--lease={lease}")
    ctl("txn", stdin="\nput team/old changed\nput team/new 1\n\n\n")
    before, moment = archive.content(), archive.moment()
    deleted = ctl.json("del", "--prefix", "team/")["header"]["revision"]
    archive.catch_up()
    ctl("put", "later", "1")
    archive.catch_up()

    archive.restore(f"--to={moment}")

    assert archive.content() == before and len(before) == 3
    assert "TTL(5000s)" in ctl("lease", "timetolive", lease)[0]
    assert not any(b"swordfish" in file.read_bytes() for file in tmp_path.iterdir())
    segment = min(file for file in tmp_path.glob("*.changes") if int(file.stem.split("-")[3]) >= deleted)
    segment.write_bytes(segment.read_bytes()[:-40] + bytes(40))
    assert f"{segment.name} is damaged" in archive.refusal()
    segment.unlink()
    advice = re.search(r"has a gap.*\n.*(--to \S+ --revision \d+)", archive.refusal())[1].split()
    assert archive.fetch(*advice)["snapshot"]["revision"] == int(segment.stem.split("-")[2]) - 1


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_standby_replaces_an_archiver_that_alone_cannot_upload(archive, tmp_path):
    mount = archive.cluster.directory / "mount"
    mount.symlink_to(tmp_path)
    with Archive(archive.cluster, f"file://{mount}") as mounted:
        mounted.start("first", FAST)
        mounted.wait(lambda: "full backup verified" in mounted.logs())
        archive.start("second", FAST)

        mount.unlink()
        archive.cluster.etcdctl()("put", "key", "1")
        written = revision(archive.cluster)

        archive.catch_up()
        archive.wait(lambda: not archive.metric("failing"))
        assert len(archive.periods()) == 1 and archive.fetch()["snapshot"]["revision"] >= written


def test_a_standby_takes_over_and_verifies_the_last_backup_and_no_failed_read_repeats_an_upload(in_memory):
    archive, bucket = in_memory
    bucket.refuses = lambda method, name: (
        method == "GET" and (".backup" in name or (".changes" in name and bucket.requests[method, name] == 1))
    )
    archive.start("first", FAST)
    (backup,) = archive.wait(bucket.backups)
    archive.start("second", FAST)
    archive.wait(lambda: bucket.requests["GET", backup] >= 2)

    archive.kill("first")
    bucket.refuses = lambda *_: False
    written = archive.cluster.etcdctl().json("put", "key", "1")["header"]["revision"]

    archive.wait(lambda: re.search(f"full backup verified.*{backup}", archive.logs()))
    archive.wait(lambda: archive.periods()[0]["lastRevision"] >= written)
    assert archive.fetch()["snapshot"]["revision"] >= written
    assert {bucket.requests["PUT", name] for name in list(bucket.objects) if name != "identity"} == {1}


def test_a_corrupt_backup_that_a_crash_has_left_unverified_is_replaced(in_memory):
    archive, bucket = in_memory
    bucket.refuses = lambda method, name: method == "GET" and name in bucket.backups()[1:]
    archive.start("first", FAST, "--every=1s")
    (backup,) = archive.wait(lambda: bucket.backups()[1:])
    archive.depose("first")
    bucket.objects[backup] = bucket.objects[backup][:-40] + bytes(40)
    bucket.refuses = lambda *_: False

    archive.start("second", FAST)

    archive.wait(lambda: backup not in bucket.objects)
    assert len(bucket.backups()) == 2 and f"{backup} is damaged" in archive.logs()


def test_retention_passes_over_an_inherited_bad_backup_and_partial_files_go(archive, tmp_path):
    archive.start("first", FAST)
    oldest, good = archive.back_up()
    _, bad = archive.back_up()
    archive.depose("first")
    (tmp_path / bad).write_bytes(bytes(100))
    for name in ["1-2-3-3.backup.part", "1-2-3-4.changes.part", "notes.part"]:
        (tmp_path / name).touch()
    archive.cluster.etcdctl()("role", "add", "causes-a-backup")

    archive.start("second", FAST, "--keep=1s")

    archive.wait(lambda: not (tmp_path / oldest).exists())
    assert (tmp_path / good).exists() and f"{bad} cannot be restored" in archive.logs()
    assert not list(tmp_path.glob("1-2-*")) and (tmp_path / "notes.part").exists()


def test_the_last_backup_but_one_expires_only_while_uploads_are_refused(in_memory):
    archive, bucket = in_memory
    archive.start("first", FAST, "--keep=1s")
    first, second = archive.back_up()

    bucket.refuses = lambda method, name: method == "GET" and name.endswith(".changes")
    # The pauses between so many reads outlast --keep and a round of retention.
    archive.wait(
        lambda: any(bucket.requests["GET", name] >= 7 for name in list(bucket.objects) if ".changes" in name)
    )
    assert bucket.backups() == [first, second]
    bucket.refuses = lambda method, _: method == "PUT"

    archive.wait(lambda: bucket.backups() == [second])


def test_a_full_file_system_is_freed_and_archiving_goes_on(small_folder):
    with Cluster(size=1, config=CONFIG) as cluster, Archive(cluster, f"file://{small_folder}") as archive:
        put_mebibytes(cluster, 2)
        archive.start("first", FAST, "--keep=1s")
        _, second = archive.back_up()

        written = put_mebibytes(cluster, 2)

        archive.catch_up()
        assert "No space left on device" in archive.logs()
        assert [period["backups"] for period in archive.periods()] == [[second]]
        assert archive.fetch()["snapshot"]["revision"] >= written


@pytest.mark.slow
def test_a_full_bucket_is_freed_when_its_oldest_backup_expires(in_memory):
    archive, bucket = in_memory
    bucket.refuses = lambda method, _: method == "PUT" and len(bucket.backups()) >= 2
    archive.start("first", FAST, "--every=2s", "--keep=10s")
    (second,) = archive.wait(lambda: bucket.backups()[1:])
    archive.wait(lambda: "cannot upload changes" in archive.logs())

    archive.wait(lambda: bucket.backups()[-1] > second)

    archive.kill("first")
    assert bucket.backups()[0] >= second


def test_a_standby_watches_and_does_not_poll(archive):
    def calls(method):
        page = archive.cluster.members[0].get("/metrics")
        return sum(map(float, re.findall(rf'grpc_server_started_total.*"{method}".* (\S+)', page)))

    ctl = archive.cluster.etcdctl()
    ctl("put", "/tern/archive/holder", "another")

    archive.start("standby")

    # That of the status begins 5 s after that of the holder.
    archive.wait(lambda: calls("Watch") >= 2)
    assert calls("Range") < 12
    ctl("del", "/tern/archive/holder")
    eventually(lambda: "archiving" in archive.logs(), 30)


def test_the_active_archiver_leaves_a_timeline_that_another_has_abandoned(archive):
    ctl = archive.cluster.etcdctl()
    archive.start("first", FAST)
    archive.wait(archive.verified)
    origin, cluster_id, timeline = ctl("get", "/tern/archive/lineage")[1].split()

    ctl("put", "/tern/archive/lineage", f"{origin} {cluster_id} {int(timeline) + 1}")

    archive.wait(lambda: int(archive.periods()[-1]["timeline"]) == int(timeline) + 1)


def test_the_wait_for_a_key_outlasts_a_restore_to_a_lower_revision(archive):
    cluster = archive.cluster
    archive.start("first", FAST)
    archive.wait(archive.verified)
    archive.depose("first")
    snapshot(cluster, "save", "vacant.db")
    for value in "123":
        cluster.etcdctl()("put", "/tern/archive/holder", value)
    archive.start("standby", FAST)
    archive.wait(lambda: re.search(r"mvcc_watcher_total 2\b", cluster.members[0].get("/metrics")))

    destroy(cluster.members)
    snapshot(cluster, "restore", "vacant.db")
    cluster.start()

    archive.wait(lambda: len({period["timeline"] for period in archive.periods()}) == 2)


def test_a_rollback_of_the_disk_begins_a_timeline_although_the_revision_is_higher_again(archive):
    cluster, ctl = archive.cluster, archive.cluster.etcdctl()
    member, image = cluster.members[0], cluster.directory / "image"
    archive.start("first", FAST)
    archive.wait(archive.verified)
    member.kill()
    shutil.copytree(member.data, image)
    cluster.start()
    ctl("put", "undone", "1")
    archive.catch_up()
    archive.depose("first")
    old, reached = archive.fetch(), revision(cluster)

    member.kill()
    shutil.rmtree(member.data)
    image.rename(member.data)
    cluster.start()
    while revision(cluster) <= reached:
        ctl("put", "kept", "1")
    archive.start("second", FAST)

    archive.wait(lambda: archive.periods()[-1]["timeline"] != old["timeline"])
    before = archive.content()
    assert archive.restore()["timeline"] != old["timeline"] and archive.content() == before
    assert archive.fetch(f"--timeline={old['timeline']}")["moment"] == old["moment"]


def test_the_restored_data_has_the_stores_hash_after_deletions_and_a_compaction(archive):
    ctl = archive.cluster.etcdctl()
    ctl("put", "a", "1")
    archive.start("first", FAST)
    archive.wait(archive.verified)

    ctl("txn", stdin="\nput b 1\nput c 1\ndel a\n\n\n")
    compacted = ctl.json("del", "b")["header"]["revision"]
    ctl("put", "c", "2")
    archive.catch_up()
    ctl("compaction", str(compacted))
    written = ctl.json("put", "a", "2")["header"]["revision"]
    archive.catch_up()

    archive.wait(lambda: archive.fetch()["verifiedRevision"] >= written)


def test_a_full_backup_takes_less_memory_than_the_store_has_data(archive):
    put_mebibytes(archive.cluster, 48)
    archive.start("first", FAST)
    archive.wait(archive.verified)
    process = Path(f"/proc/{archive.archivers['first'].pid}")

    def peak_mebibytes():
        return int(re.search(r"VmHWM:\s+(\d+)", (process / "status").read_text())[1]) >> 10

    # This resets the peak, which the derivation of the key has raised.
    (process / "clear_refs").write_text("5")
    before = peak_mebibytes()

    archive.back_up()

    assert peak_mebibytes() - before < 40


@contextlib.contextmanager
def filled_bucket(directory, segments):
    """A full backup of revision 6, and segments of one revision each."""
    (backup,) = (ROOT / "Tests/Compatibility/formats/archive-1").glob("*.backup")
    with MemoryBucket(directory) as bucket, contextlib.closing(Cluster(size=1)) as cluster:
        bucket.objects[backup.name] = backup.read_bytes()
        bucket.objects.update(synthetic_segments(backup.name, segments, "correct horse"))
        yield Archive(cluster, "s3://bucket", *bucket.flags), bucket


def test_a_restore_outlasts_an_overloaded_bucket_and_reads_nothing_else_twice(tmp_path):
    with filled_bucket(tmp_path, 10) as (archive, bucket):
        *others, last = sorted(bucket.objects)
        bucket.refusal_status = 503
        bucket.refuses = lambda method, name: name in ("", last) and bucket.requests[method, name] <= 5

        assert archive.fetch()["snapshot"]["revision"] == 16
        assert {bucket.requests["GET", name] for name in others} == {1}


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_six_hours_of_changes_at_50_ms_a_request_are_restored_within_a_minute(tmp_path):
    with filled_bucket(tmp_path, 7200) as (archive, bucket):
        bucket.refuses = lambda *_: time.sleep(0.05)
        started = time.monotonic()

        done = run_snapshot(archive.cluster, "fetch", *archive.location, "fetched.db", PASSPHRASE)

        print(f"{time.monotonic() - started:.1f} s")
        assert re.search(r"revision +7206", done.stdout) and re.search(r"applying changes: \d+%", done.stderr)
        assert time.monotonic() - started < 60


def test_a_bucket_over_https_needs_a_trusted_certificate(tmp_path):
    class Listing(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_GET(self):
            body = b"<ListBucketResult><Key>1-2-3-3.backup</Key><Size>9</Size></ListBucketResult>"
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    request = "openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -subj /CN=bucket"
    subprocess.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1"], cwd=tmp_path, check=True)
    (tmp_path / "credentials").write_text("AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "crt", tmp_path / "key")
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(contextlib.closing(Cluster(size=1)))
        server = stack.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Listing))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        stack.callback(server.shutdown)
        command = ["list", "s3://bucket", f"--s3-endpoint=https://127.0.0.1:{server.server_port}"]
        command.append(f"--s3-credentials-file={tmp_path}/credentials")

        assert snapshot(cluster, *command, f"--s3-ca-file={tmp_path}/crt")["periods"][0]["lastRevision"] == 3
        assert run_snapshot(cluster, *command).returncode != 0


def test_an_archive_with_links_hashes_and_a_branch_opens():
    with contextlib.closing(Cluster(size=1)) as cluster:
        report = Archive(cluster, f"file://{ROOT}/Tests/Compatibility/formats/archive-1-linked").fetch()

        assert (report["timeline"], report["verifiedRevision"]) == (1798860453400, 14)


def test_an_archive_of_version_1_opens():
    with contextlib.closing(Cluster(size=1)) as cluster:
        archive = Archive(cluster, f"file://{ROOT}/Tests/Compatibility/formats/archive-1")

        for flags, expected in [([], (8, 2, 2)), (["--to=2027-01-15T09:00:01.5+01:00"], (7, 3, 2))]:
            found = archive.fetch(*flags)["snapshot"]
            assert (found["revision"], found["keys"], found["leases"]) == expected
        assert "time zone" in archive.refusal("--to=2027-01-15T08:00:01")
        assert "The first moment" in archive.refusal("--to=2027-01-15T07:00Z")
        assert "ends before" in archive.refusal("--to=2027-01-15T09:00Z")
        (cluster.directory / "passphrase").write_text("wrong horse")
        assert "the passphrase is wrong" in archive.refusal()


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_new_users_lost_history_and_a_restore_each_bring_a_backup_and_another_cluster_is_refused(
    archive, tmp_path
):
    ctl = archive.cluster.etcdctl()
    archive.start("first", FAST)
    archive.catch_up()
    ctl("user", "add", "alice:password")
    archive.wait(lambda: len(archive.periods()[0]["backups"]) == 2)
    archive.kill("first")
    for value in "123":
        ctl("put", "key", value)
    ctl("compaction", str(ctl.revision()))
    archive.start("first", FAST)
    archive.wait(lambda: len(archive.periods()) == 2)

    old = archive.restore()["timeline"]
    assert ctl("user", "list") == ["alice"] and ctl("get", "key") == ["key", "3"]
    archive.start("second", FAST)
    archive.wait(lambda: len(archive.periods()) == 3)
    assert archive.fetch()["timeline"] > old == archive.fetch(f"--timeline={old}")["timeline"]

    archive.destroy()
    names = set(tmp_path.iterdir())
    archive.cluster.start()
    archive.start("stranger", FAST, "--keep=1s")
    archive.wait(lambda: "backups of another cluster" in archive.logs() and archive.metric("failing"))
    assert set(tmp_path.iterdir()) == names


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_backup_in_many_parts_replaces_the_old_ones_and_wrong_credentials_are_named(bucket):
    with Cluster(size=1) as cluster, Archive(cluster, "s3://bucket/a b+c", *bucket.flags) as archive:
        archive.start("first", FAST, "--every=5s", "--keep=1s")
        filled = put_mebibytes(cluster, 20)

        archive.wait(
            lambda: any(int(each["backups"][0].split("-")[2]) >= filled for each in archive.periods()[:1])
        )
        archive.kill("first")

        assert archive.fetch()["snapshot"]["sizeBytes"] > 20 << 20
        bucket.credentials.write_text(bucket.credentials.read_text().replace(SECRET_KEY, "wrong"))
        assert "SignatureDoesNotMatch" in archive.refusal()


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_the_archivers_memory_does_not_grow_with_the_store(bucket):
    def peak(size):
        with Cluster(size=1) as cluster, Archive(cluster, f"s3://bucket/{size}", *bucket.flags) as archive:
            put_mebibytes(cluster, size)
            archive.start("first")
            eventually(lambda: "full backup verified" in archive.logs(), 600, archive.logs)
            status = Path(f"/proc/{archive.archivers['first'].pid}/status").read_text()
            return int(re.search(r"VmHWM:\s+(\d+)", status)[1]) >> 10

    small, large = peak(32), peak(288)

    print(f"peak memory: {small} MiB, and {large} MiB with 256 MiB more in the store")
    assert large < small + 64


@pytest.mark.slow
@pytest.mark.timeout(900)
def test_no_gap_through_failovers_and_an_outage_and_at_most_10_s_are_lost_with_all_members(bucket):
    # These fill the first page of each listing.
    for number in range(1100):
        bucket.put(f"tern/0-{number}", b"x")
    with Cluster(config=CONFIG) as cluster, Archive(cluster, "s3://bucket/tern", *bucket.flags) as archive:
        archive.start("first")
        archive.catch_up()
        archive.start("second")

        def is_spooled(wanted):
            files = cluster.directory.glob("second/spool-*/*.changes")
            return any(int(file.stem.split("-")[3]) >= wanted for file in files)

        with Load(cluster, clients=1) as load:
            for _ in range(2):
                leader = cluster.leader()
                leader.kill()
                wait_for_progress(load, timeout=60)
                leader.start()
                cluster.wait_healthy()
            # When it wakes, it overlaps with its successor.
            archive.archivers["first"].send_signal(signal.SIGSTOP)
            archive.catch_up()
            archive.archivers["first"].send_signal(signal.SIGCONT)
            archive.wait(lambda: "standing by" in archive.logs())
            archive.kill("first")

            bucket.kill()
            archive.wait(lambda: archive.metric("failing"))
            wait_for_progress(load)
            moment, then = datetime.datetime.now(datetime.UTC).isoformat(), time.monotonic_ns()
            wait_for_progress(load)
            compacted = revision(cluster)
            archive.wait(lambda: is_spooled(compacted))
            cluster.etcdctl()("compaction", str(compacted))
            archive.kill("second")
            archive.start("second")
            bucket.start()
            for _ in range(4):
                archive.catch_up()
            archive.wait(lambda: not archive.metric("failing"))
            end = time.monotonic_ns()
            archive.destroy()

        assert len(archive.periods()) == 1
        assert SECRET_KEY not in archive.logs() and "correct horse" not in archive.logs()
        writes = [call for call in load.calls if call.wrote and call.key.startswith("own/")]
        for flags, limit, loss in [([], end, 10e9), ([f"--to={moment}"], then, 3e9)]:
            reached = archive.restore(*flags)["snapshot"]["revision"]
            found = everything(cluster.members[0])
            for call in writes:
                assert found.get(call.key) == (call.value if call.answer.header.revision <= reached else None)
                assert call.key in found or call.end > limit - loss
        assert not [call.key for call in writes if call.start > then and call.key in found]
