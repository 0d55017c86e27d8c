#!/usr/bin/env python3
"""What `tern snapshot archive` costs: the write rate without and with it, its CPU time, and its memory for
two sizes of the store. The archive is a folder in /dev/shm, because a bucket has its own disk and CPUs.
With --seaweedfs it is a real bucket on loopback, whose server shares the CPUs with the store."""

# clusters.py has no annotations.
# mypy: allow-untyped-calls

import contextlib
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator

import clusters
import experiment
from clusters import Cluster
from experiment import Rows, Side

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "Tests/Integration/harness"))

import object_store  # type: ignore[import-not-found]

VALUE_BYTES = 8192


@contextlib.contextmanager
def location(side: Side) -> Iterator[list[str]]:
    """Yields the URL and the flags of an empty archive."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        if side.given.seaweedfs:
            with object_store.SeaweedFS(pathlib.Path(folder, "server")) as bucket:
                yield ["s3://bucket/archive", *bucket.flags]
        else:
            yield [f"file://{folder}"]


@contextlib.contextmanager
def archiver(side: Side, cluster: Cluster) -> Iterator[pathlib.Path]:
    """Yields its directory in /proc once it has a full backup. It must then keep up without a gap."""
    with clusters.scratch(experiment.DATA) as scratch, location(side) as archive:
        pathlib.Path(scratch, "passphrase").write_text("benchmark")
        log = pathlib.Path(scratch, "log")
        command = [side.tern, "snapshot", "archive", *archive, f"--endpoints={cluster.endpoints()}"]
        command += [f"--passphrase-file={scratch}/passphrase", f"--work-dir={scratch}"]
        with log.open("w") as output, subprocess.Popen(command, stderr=output) as process:
            try:
                clusters.wait_until(lambda: "full backup verified" in log.read_text(), 600, "a full backup")
                yield pathlib.Path(f"/proc/{process.pid}")
                if process.poll() is not None or re.search("cannot|no longer has", log.read_text()):
                    raise clusters.Failure(f"the archiver has not kept up:\n{log.read_text()}")
            finally:
                process.kill()


def mebibytes(process: pathlib.Path, field: str) -> float:
    return int(re.findall(rf"{field}:\s+(\d+)", (process / "status").read_text())[0]) / 1024


def cpu_microseconds(process: pathlib.Path) -> int:
    return 10_000 * sum(map(int, (process / "stat").read_text().split()[13:15]))


def write_rates(side: Side, clients: int) -> Rows:
    rates = {}
    for archives in (False, True) if side.round % 2 else (True, False):
        with (
            side.cluster() as cluster,
            archiver(side, cluster) if archives else contextlib.nullcontext() as process,
        ):
            before = cpu_microseconds(process) if process else 0
            report = side.load(
                cluster,
                "put",
                cluster.leader().endpoint,
                clients=clients,
                connections=min(clients, 100),
                warmup=0,
            )
            rates[archives] = report["operations"] / side.given.seconds
            if process:
                yield (
                    f"{clients} clients: archiver's CPU, µs a put",
                    (cpu_microseconds(process) - before) / report["operations"],
                )
                yield f"{clients} clients: archiver's memory, MiB", mebibytes(process, "VmRSS")
    yield f"{clients} clients: puts/s without archiving", rates[False]
    yield f"{clients} clients: with archiving, % of that", 100 * rates[True] / rates[False]


def measure(side: Side) -> Rows:
    for clients in (1, 100, 1000):
        yield from write_rates(side, clients)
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
            with archiver(side, cluster) as process:
                yield (
                    f"backup of {size} MiB of values: archiver's peak memory, MiB",
                    mebibytes(process, "VmHWM"),
                )


def main() -> None:
    parser = experiment.parser(__doc__, seconds=10)
    parser.add_argument("--seaweedfs", action="store_true", help="archive to SeaweedFS, not to a folder")
    given = experiment.arguments(parser)
    given.only = "tern"
    experiment.alternate("archiving", given, measure)


if __name__ == "__main__":
    experiment.run(main)
