"""The floor that this machine's disk and network set for a put, and how far Tern and etcd are from it.

A lone put needs a round trip to the leader, one to a follower, and an fdatasync there. A put of 8 KiB is
written at least twice by each of three members, to the log and to the database, here all on one disk. The
floor is measured anew in each round, because a shared disk's speed drifts."""

import functools
import os
import pathlib
import re

import clusters
import experiment
import hardware
from clusters import Cluster
from compare import say
from experiment import Rows, Side, milliseconds

VALUE_BYTES = 8192
COPIES = 3 * 2


def written_bytes(cluster: Cluster) -> int:
    """What the members have written to the disk, or to the page cache for it. The kernel counts a whole
    folio, which can be hundreds of pages, when one of them changes."""
    pages = "".join(pathlib.Path(f"/proc/{member.process.pid}/io").read_text() for member in cluster.members)
    return sum(map(int, re.findall(r"^write_bytes: (\d+)", pages, re.MULTILINE)))


def device_bytes() -> int:
    """What all programs have written to the members' disk, or 0 if their file system has no block device."""
    device = experiment.DATA.stat().st_dev
    counters = pathlib.Path(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/stat")
    return int(counters.read_text().split()[6]) * 512 if counters.exists() else 0


@functools.cache
def floor(_round: int, seconds: float) -> tuple[float, float, float]:
    """Milliseconds of a sync and of a round trip, and bytes a second. Both sides of a round share them."""
    say("  the disk and the loopback interface")
    with clusters.scratch(experiment.DATA) as directory:
        sync = hardware.sync_seconds(directory, seconds) * 1000
        sequential = hardware.sequential_bytes_per_second(directory, seconds)
    return sync, hardware.round_trip_seconds(seconds / 2) * 1000, sequential


def measure(side: Side) -> Rows:
    sync, round_trip, sequential = floor(side.round, side.given.seconds / 2)
    yield "machine: write of 4 KiB and fdatasync, µs", sync * 1000
    yield "machine: loopback round trip, µs", round_trip * 1000
    yield "machine: sequential writes, MB/s", sequential / 1e6

    with side.cluster() as cluster:
        lone = milliseconds(side.load(cluster, "put", cluster.leader().endpoint), "p50")
        options = {"clients": 200, "connections": 100, "value_size": VALUE_BYTES, "warmup": 0}
        # So that about as much waits for a checkpoint at the start of the measured load as at its end.
        side.load(cluster, "put", "", duration=1, **options)
        before, device_before = written_bytes(cluster), device_bytes()
        large = side.load_at_once(cluster, "put", "", **options)
        written, on_device = written_bytes(cluster) - before, device_bytes() - device_before
    least = sync + 2 * round_trip
    yield "lone put: floor, ms", least
    yield "lone put: p50, ms", lone
    yield "lone put: times the floor", lone / least
    most = sequential / (COPIES * VALUE_BYTES)
    yield "puts of 8 KiB: the disk's limit, /s", most
    yield "puts of 8 KiB: /s", large["operationsPerSecond"]
    yield "puts of 8 KiB: % of the limit", 100 * large["operationsPerSecond"] / most
    yield "puts of 8 KiB: a member writes, KiB each", written / 3 / large["operations"] / 1024
    if on_device:
        yield "puts of 8 KiB: by the disk's count, KiB each", on_device / 3 / large["operations"] / 1024


def main() -> None:
    experiment.alternate(
        "hardware_limits", experiment.arguments(experiment.parser(__doc__, seconds=4)), measure
    )


if __name__ == "__main__":
    experiment.run(main)
