"""Filling a cluster with a data set of a given size."""

import concurrent.futures
import shutil
import time

import experiment
import load
from clusters import Cluster, Failure
from compare import say
from experiment import Side

GIBIBYTE = 1 << 30
# A database's pages are partly empty, and the log comes on top.
DISK_FACTOR, LOG_BYTES = 1.6, GIBIBYTE
# `tern bench` preloads so many keys in each transaction.
KEYS_PER_REVISION = 64
PROGRESS_SECONDS = 5


def require_space(size: float, members: int) -> None:
    """Fails unless the disk has room for so many bytes of values on each member."""
    experiment.DATA.mkdir(exist_ok=True)
    needed, free = members * (size * DISK_FACTOR + LOG_BYTES), shutil.disk_usage(experiment.DATA).free
    if needed > free:
        raise Failure(
            f"this needs about {needed / GIBIBYTE:.1f} GiB in {experiment.DATA}, and {free / GIBIBYTE:.1f} "
            "are free. Make room, or choose a smaller size (see --help)."
        )


def fill(side: Side, cluster: Cluster, keys: int, value_size: int) -> float:
    """Writes each key once, and returns the seconds that it took."""

    def revision() -> float:
        return cluster.members[0].metric("etcd_debugging_mvcc_current_revision") or 0

    say(f"  writing {keys:,} keys of {value_size:,} bytes")
    first, began = revision(), time.monotonic()
    process = load.start(
        side.tern,
        "range",
        cluster.endpoints(),
        keys=keys,
        value_size=value_size,
        total=1,
        warmup=0,
        timeout=120,
    )
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        report = pool.submit(load.finish, process, 4 * 3600)
        try:
            while concurrent.futures.wait([report], PROGRESS_SECONDS).not_done:
                say(f"  {min(max(revision() - first, 0) * KEYS_PER_REVISION / keys, 1):.0%} written")
        finally:
            process.kill()
        report.result()
    return time.monotonic() - began
