"""Tern and etcd with the disks, links and requests of real masters: the rate and p99 of each.

Syncs are delayed by slow_syncs.py. Relays delay the members' connections, or limit each one's bandwidth. Both
share the cores with the members. The clients' connections are not slowed."""

import dataclasses
import math
import sys

import experiment
import slow_syncs
import tcp_relay
from clusters import Failure
from compare import endpoints
from experiment import Rows, Side, milliseconds


@dataclasses.dataclass
class Load:
    title: str
    workload: str
    clients: int
    value_size: int
    keys: int = 10_000
    target: str = "all"


LONE = Load("one client's puts", "put", 1, 256, target="leader")
# kube-apiserver's update: one comparison, then a put or else a read, with an object of a pod's size.
TRANSACTIONS = Load("transactions, 64 clients", "txn", 64, 3000)
READS = Load("linearizable reads, 64 clients", "range", 64, 256, keys=100)
LARGE = Load("puts of 100 kB, 16 clients", "put", 16, 100_000, keys=100)
LARGEST = Load("puts of 1 MB, 4 clients", "put", 4, 1_000_000, keys=100)


@dataclasses.dataclass
class Condition:
    title: str
    loads: tuple[Load, ...] = (LONE, TRANSACTIONS)
    sync_ms: float = 0
    round_trip_ms: float = 0
    megabits: float = math.inf


CONDITIONS = {
    "loopback": Condition("loopback", (TRANSACTIONS, LARGE, LARGEST)),
    "sync-2": Condition("syncs of 2 ms", sync_ms=2),
    "sync-10": Condition("syncs of 10 ms", (LONE, TRANSACTIONS, LARGE), sync_ms=10),
    "trip-1": Condition("round trips of 1 ms", round_trip_ms=1),
    "trip-30": Condition("round trips of 30 ms", (LONE, TRANSACTIONS, READS), round_trip_ms=30),
    "link-100": Condition("100 Mbit/s", (TRANSACTIONS, LARGE), megabits=100),
}


def measure_under(condition: Condition, side: Side) -> Rows:
    is_relayed = condition.round_trip_ms or condition.megabits < math.inf
    wrapper = [sys.executable, slow_syncs.__file__, str(condition.sync_ms)] if condition.sync_ms else []
    with (
        tcp_relay.relays(condition.round_trip_ms / 2000, condition.megabits * 1e6 / 8) as start,
        side.cluster(relay=start if is_relayed else None, wrapper=wrapper) as cluster,
    ):
        for load in condition.loads:
            name = f"{condition.title}: {load.title}"
            report = side.load(
                cluster,
                load.workload,
                endpoints(cluster, load.target),
                clients=load.clients,
                connections=min(load.clients, 3),
                value_size=load.value_size,
                keys=load.keys,
            )
            if milliseconds(report, "p50") < condition.sync_ms + condition.round_trip_ms:
                raise Failure(f"{name}: {side.name} responded in less than the delay, so it had no effect")
            yield f"{name}: /s", report["operationsPerSecond"]
            yield f"{name}: p99 ms", milliseconds(report, "p99")


def measure(side: Side) -> Rows:
    for name in side.given.conditions:
        yield from measure_under(CONDITIONS[name], side)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=3)
    parser.add_argument(
        "--conditions", nargs="+", choices=CONDITIONS, default=list(CONDITIONS), help="(default all)"
    )
    experiment.alternate("conditions", experiment.arguments(parser), measure)


if __name__ == "__main__":
    experiment.run(main)
