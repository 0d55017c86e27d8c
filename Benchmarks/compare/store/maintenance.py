"""The latency of puts while Tern or etcd checkpoints, compacts, streams a snapshot and defragments.

Puts arrive at a fixed rate at all three members, for the same time on both sides. The leader is asked for
the operation shortly after they begin. Checkpoints need no request: their load only lasts long enough to
include one of Tern's."""

import concurrent.futures
import time
from collections.abc import Callable

import dataset
import experiment
import rpc
from clusters import Cluster, wait_until
from compare import say, settle
from experiment import Rows, Side, milliseconds

VALUE_BYTES = 2048
# The load's warm-up, and a little more.
DELAY_SECONDS = 0.7
OPERATIONS: dict[str, Callable[[rpc.Client], None] | None] = {
    "checkpoints": None,
    "compaction": rpc.Client.compact,
    "snapshot": rpc.Client.snapshot,
    "defragmentation": rpc.Client.defragment,
}


def during(side: Side, cluster: Cluster, keys: int, name: str) -> Rows:
    def checkpoints() -> float:
        return leader.metric("etcd_disk_backend_commit_duration_seconds_count") or 0

    say(f"  {name}")
    settle([cluster], 60)
    leader, seconds = cluster.leader(), 0.0
    options = {"clients": 1000, "connections": 30, "rate": side.given.rate, "value_size": VALUE_BYTES}
    with rpc.Client(leader) as client, concurrent.futures.ThreadPoolExecutor(1) as pool:
        duration = side.given.seconds if OPERATIONS[name] else side.given.checkpoint_seconds
        revision, before = client.revision(), checkpoints()
        puts = pool.submit(side.load_at_once, cluster, "put", "", keys=keys, duration=duration, **options)
        wait_until(lambda: puts.done() or client.revision() > revision, 60, "the puts have not begun")
        time.sleep(DELAY_SECONDS)
        if operation := OPERATIONS[name]:
            began = time.monotonic()
            operation(client)
            seconds = time.monotonic() - began
            if puts.done():
                say(f"! the {name} outlasted the puts, which saw only its beginning: raise --seconds")
        report = puts.result()
    yield (f"{name}: takes, s", seconds) if operation else (f"{name}: how many", checkpoints() - before)
    yield f"{name}: put p99.9, ms", milliseconds(report, "p999")
    yield f"{name}: slowest put, ms", milliseconds(report, "max")


def measure(side: Side) -> Rows:
    keys = side.given.megabytes * 1_000_000 // VALUE_BYTES
    with side.cluster() as cluster:
        # The first version of each key is what the compaction removes.
        for _ in range(2):
            dataset.fill(side, cluster, keys, VALUE_BYTES)
        for name in OPERATIONS:
            yield from during(side, cluster, keys, name)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=15)
    add = parser.add_argument
    add(
        "--megabytes",
        type=experiment.positive,
        default=100,
        help="size of the live data (default %(default)s)",
    )
    add("--rate", type=experiment.positive, default=1000, help="puts a second (default %(default)s)")
    add("--checkpoint-seconds", type=float, default=32, help="length of the first load (default %(default)s)")
    given = experiment.arguments(parser, megabytes=10, rate=500, seconds=2, checkpoint_seconds=2)
    # Two versions of each key, the copy that a defragmentation makes, and the puts.
    written = (given.checkpoint_seconds + 3 * given.seconds) * given.rate * VALUE_BYTES
    dataset.require_space(3 * given.megabytes * 1e6 + written, 3)
    experiment.alternate("maintenance", given, measure)


if __name__ == "__main__":
    experiment.run(main)
