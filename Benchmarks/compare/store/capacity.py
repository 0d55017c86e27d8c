"""The start and the throughput of Tern and etcd with much data, in values of 8 KiB. Only one side's data is
on the disk at a time. For 10 GiB on a small disk: --gibibytes 10 --members 1 --rounds 1."""

import concurrent.futures
import os
import signal
import time

import dataset
import experiment
from clusters import Cluster
from compare import say, settle
from dataset import GIBIBYTE
from experiment import Rows, Side, milliseconds
from large import directory_bytes

VALUE_BYTES = 8192
START_TIMEOUT_SECONDS = 1800
LATER_SECONDS = 10


def evict(cluster: Cluster) -> None:
    """Drops the stopped members' files from the page cache, as a reboot does."""
    for member in cluster.members:
        for path in member.directory.rglob("*"):
            if path.is_file():
                with path.open("rb") as file:
                    os.fdatasync(file.fileno())
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def restart(cluster: Cluster, how: signal.Signals, is_cold: bool) -> float:
    """Stops all members. Returns the seconds from their start until all are healthy, which takes a leader."""
    say(f"  restarting after {how.name}")
    for member in cluster.members:
        member.stop(how)
    if is_cold:
        evict(cluster)
    began = time.monotonic()
    for member in cluster.members:
        member.start()
    cluster.wait_until_healthy(START_TIMEOUT_SECONDS)
    return time.monotonic() - began


def cold_start(side: Side, cluster: Cluster, name: str, options: dict[str, int]) -> Rows:
    """Reads begin as soon as the members are healthy, beside a client that reads one key again and again."""
    seconds = restart(cluster, signal.SIGKILL, is_cold=True)
    later = time.monotonic() - seconds + LATER_SECONDS
    yield f"{name}: cold start after SIGKILL, s", seconds
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        one_key = pool.submit(
            side.load_at_once, cluster, "range", clients=100, keys=1, rate=200, preload=False
        )
        report = side.load_at_once(cluster, "range", "", preload=False, **options)
    yield f"{name}: then reads/s", report["operationsPerSecond"]
    yield f"{name}: beside them one key, p99 ms", milliseconds(one_key.result(), "p99")
    time.sleep(0 if side.given.quick else max(later - time.monotonic(), 0))
    report = side.load_at_once(cluster, "range", "", preload=False, **options)
    yield f"{name}: reads/s, {LATER_SECONDS} s or more after the start", report["operationsPerSecond"]


def measure_size(side: Side, gibibytes: float) -> Rows:
    name, keys = f"{gibibytes:g} GiB", max(int(gibibytes * GIBIBYTE / VALUE_BYTES), 1)
    with side.cluster(count=side.given.members) as cluster:
        yield (
            f"{name}: filled at, MB/s",
            keys * VALUE_BYTES / 1e6 / dataset.fill(side, cluster, keys, VALUE_BYTES),
        )
        settle([cluster], 60)
        yield f"{name}: a member's disk, MiB", directory_bytes(cluster.members[0].directory) / 2**20
        yield f"{name}: start after SIGTERM, s", restart(cluster, signal.SIGTERM, is_cold=False)
        options = {"clients": 200, "connections": 100, "keys": keys, "value_size": VALUE_BYTES}
        for label, workload in (("reads", "range"), ("puts", "put")):
            report = side.load(cluster, workload, "", preload=False, **options)
            yield f"{name}: {label}/s", report["operationsPerSecond"]
            yield f"{name}: {label}, p99 ms", milliseconds(report, "p99")
        memory = cluster.memory()
        yield f"{name}: a member's resident MiB", memory["VmRSS"]
        yield f"{name}: of them anonymous", memory["RssAnon"]
        yield from cold_start(side, cluster, name, options)


def measure(side: Side) -> Rows:
    for gibibytes in side.given.gibibytes:
        yield from measure_size(side, gibibytes)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=3)
    add = parser.add_argument
    add(
        "--gibibytes", type=float, nargs="+", default=[0.1, 1], help="sizes of the data (default %(default)s)"
    )
    add("--members", type=int, choices=[1, 3], default=3, help="of each cluster (default %(default)s)")
    given = experiment.arguments(parser, gibibytes=[0.02])
    if min(given.gibibytes) <= 0:
        parser.error("--gibibytes must be greater than 0")
    dataset.require_space(max(given.gibibytes) * GIBIBYTE, given.members)
    experiment.alternate("capacity", given, measure)


if __name__ == "__main__":
    experiment.run(main)
