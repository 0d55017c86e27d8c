"""What `tern snapshot archive` costs: the write rate without and with it, its CPU time, and its memory for
two sizes of the store. The archive is a folder in /dev/shm, because a bucket has its own disk and CPUs.
With --seaweedfs it is a real bucket on loopback, whose server shares the CPUs with the store."""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from typing import TypeAlias

import clusters
import experiment
import object_store
from clusters import Cluster
from compare import settle
from experiment import Rows, Side

VALUE_BYTES = 8192
# The archiver's lease must outlast two turns.
TURN_SECONDS = 0.75

Bucket: TypeAlias = object_store.SeaweedFS | None


@contextlib.contextmanager
def location(bucket: Bucket) -> Iterator[list[str]]:
    """Yields the URL and the flags of an empty archive."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        yield [f"s3://bucket/{os.path.basename(folder)}", *bucket.flags] if bucket else [f"file://{folder}"]


@contextlib.contextmanager
def archiver(side: Side, cluster: Cluster, bucket: Bucket) -> Iterator[pathlib.Path]:
    """Yields its directory in /proc once it has a full backup. It must then keep up without a gap."""
    with clusters.scratch(experiment.DATA) as scratch, location(bucket) as archive:
        pathlib.Path(scratch, "passphrase").write_text("benchmark")
        log = pathlib.Path(scratch, "log")
        command = [side.tern, "snapshot", "archive", *archive, f"--endpoints={cluster.endpoints()}"]
        command += [f"--passphrase-file={scratch}/passphrase", f"--work-dir={scratch}"]
        with log.open("w") as output, subprocess.Popen(command, stderr=output) as process:
            try:
                clusters.wait_until(lambda: "full backup verified" in log.read_text(), 600, "a full backup")
                yield pathlib.Path(f"/proc/{process.pid}")
                if process.poll() is not None or re.search(
                    "cannot|no longer has|standing by", log.read_text()
                ):
                    raise clusters.Failure(f"the archiver has not kept up:\n{log.read_text()}")
            finally:
                process.kill()


def mebibytes(process: pathlib.Path, field: str) -> float:
    return int(re.findall(rf"{field}:\s+(\d+)", (process / "status").read_text())[0]) / 1024


def cpu_microseconds(process: pathlib.Path) -> int:
    return 10_000 * sum(map(int, (process / "stat").read_text().split()[13:15]))


def write_rates(side: Side, clients: int, bucket: Bucket) -> Rows:
    """A machine's speed drifts by more than archiving costs, so two clusters take short turns. The archiver
    runs only in its cluster's turns, or its work would also slow the other cluster."""
    turns = max(1, round(side.given.seconds / TURN_SECONDS))
    with side.cluster() as plain, side.cluster() as archived, archiver(side, archived, bucket) as process:
        processes = {"archiver": process}
        if bucket:
            processes["SeaweedFS"] = pathlib.Path(f"/proc/{bucket.process.pid}")
        options = {"clients": clients, "connections": min(clients, 100), "duration": TURN_SECONDS}
        leaders = {cluster: cluster.leader().endpoint for cluster in (plain, archived)}
        puts = {plain: 0, archived: 0}
        settle([plain, archived])
        before = {name: cpu_microseconds(path) for name, path in processes.items()}
        for turn in range(turns):
            for cluster in (plain, archived) if (turn + side.round) % 2 else (archived, plain):
                os.kill(int(process.name), signal.SIGCONT if cluster is archived else signal.SIGSTOP)
                report = side.load_at_once(cluster, "put", leaders[cluster], warmup=0, **options)
                puts[cluster] += report["operations"]
        for name, path in processes.items():
            used = cpu_microseconds(path) - before[name]
            yield f"{clients} clients: {name}'s CPU, µs a put", used / puts[archived]
        yield f"{clients} clients: archiver's memory, MiB", mebibytes(process, "VmRSS")
    yield f"{clients} clients: puts/s without archiving", puts[plain] / (turns * TURN_SECONDS)
    yield f"{clients} clients: with archiving, % of that", 100 * puts[archived] / puts[plain]


def measure(side: Side, bucket: Bucket) -> Rows:
    for clients in (1, 100, 1000):
        yield from write_rates(side, clients, bucket)
    for size in (8, 32) if side.given.quick else (32, 512):
        keys = (size << 20) // VALUE_BYTES
        with side.cluster(count=1) as cluster:
            side.load(
                cluster,
                "put",
                clients=50,
                total=keys,
                keys=keys,
                key_distribution="sequential",
                value_size=VALUE_BYTES,
                warmup=0,
            )
            with archiver(side, cluster, bucket) as process:
                yield (
                    f"backup of {size} MiB of values: archiver's peak memory, MiB",
                    mebibytes(process, "VmHWM"),
                )


def main() -> None:
    parser = experiment.parser(__doc__, seconds=10)
    parser.add_argument("--seaweedfs", action="store_true", help="archive to SeaweedFS, not to a folder")
    given = experiment.arguments(parser)
    given.only = "tern"
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        server = object_store.SeaweedFS(pathlib.Path(folder, "server"))
        with server if given.seaweedfs else contextlib.nullcontext() as bucket:
            experiment.alternate("archiving", given, lambda side: measure(side, bucket))


if __name__ == "__main__":
    experiment.run(main)
