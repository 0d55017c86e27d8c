"""Tern and etcd with their members a round trip of 2 ms apart, and the clients next to them.

A relay in front of each peer port adds the delay. It shares the cores with the members, so the rates are
lower than those of a real network."""

import experiment
import hardware
import tcp_relay
from clusters import Failure
from compare import endpoints
from experiment import Rows, Side, milliseconds

LONE = {
    "a put at the leader": ("put", "leader"),
    "a put at a follower": ("put", "follower"),
    "a linearizable read at the leader": ("range", "leader"),
    "a linearizable read at a follower": ("range", "follower"),
}


def measure(side: Side) -> Rows:
    with tcp_relay.relays(side.given.milliseconds / 2000) as start:
        yield "round trip through a relay, ms", hardware.round_trip_seconds(0.3, start) * 1000
        with side.cluster(relay=start) as cluster:
            for name, (workload, target) in LONE.items():
                latency = milliseconds(
                    side.load(cluster, workload, endpoints(cluster, target), keys=100), "p50"
                )
                if latency < side.given.milliseconds:
                    raise Failure(f"{name} took {latency:.2f} ms, so {side.name}'s members bypass the relays")
                yield f"{name}: p50 ms", latency
            for clients in (64, 1000):
                report = side.load(cluster, "put", clients=clients, connections=min(clients, 100))
                yield f"puts, {clients:,} clients: /s", report["operationsPerSecond"]
                yield f"puts, {clients:,} clients: p99 ms", milliseconds(report, "p99")


def main() -> None:
    parser = experiment.parser(__doc__, seconds=2)
    parser.add_argument("--milliseconds", type=float, default=2, help="the round trip (default %(default)s)")
    experiment.alternate("distance", experiment.arguments(parser), measure)


if __name__ == "__main__":
    experiment.run(main)
