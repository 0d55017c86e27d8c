"""Throughput and latency against the number of clients, for Tern and etcd with three members each. Writes one
plot for each load to Benchmarks/results."""

import experiment
import plot
from experiment import Figures, Rows, Side, milliseconds
from result_files import save_text

MAX_CONNECTIONS = 100
# By the name of the plot: the title, the workload and the size of a value.
LOADS = {
    "puts": ("Puts of 256 bytes", "put", 256),
    "large-puts": ("Puts of 8 KiB", "put", 8192),
    "reads": ("Linearizable reads", "range", 256),
}
LABELS = {"tern": "Tern", "etcd": "etcd"}


def row(name: str, clients: int, figure: str) -> str:
    return f"{name}, {clients:,} at a time: {figure}"


def measure(side: Side) -> Rows:
    for name in side.given.loads:
        _, workload, size = LOADS[name]
        with side.cluster() as cluster:
            # The first connection goes to the leader, so that one client measures the same in every round.
            leader = cluster.leader()
            members = sorted(cluster.members, key=lambda member: member is not leader)
            for clients in side.given.clients:
                report = side.load(
                    cluster,
                    workload,
                    ",".join(member.endpoint for member in members),
                    clients=clients,
                    connections=min(clients, MAX_CONNECTIONS),
                    value_size=size,
                    preload=None if clients == side.given.clients[0] else False,
                )
                # The report's rate includes the wait for the last responses, which weighs on a short load.
                yield row(name, clients, "/s"), report["operations"] / side.given.seconds
                for percentile in ("p50", "p99"):
                    yield row(name, clients, f"{percentile} ms"), milliseconds(report, percentile)


def chart(name: str, counts: list[int], medians: dict[str, Figures]) -> str:
    def values(side: str, figure: str) -> list[float]:
        return [medians[side][row(name, clients, figure)] for clients in counts]

    rates = [plot.Series(side, LABELS[side], values(side, "/s")) for side in medians]
    latencies = [
        plot.Series(
            side, f"{LABELS[side]} {percentile}", values(side, f"{percentile} ms"), percentile == "p99"
        )
        for side in medians
        for percentile in ("p50", "p99")
    ]
    panels = [
        plot.Panel("Requests a second", rates),
        plot.Panel("Latency (ms)", latencies, is_logarithmic=True),
    ]
    return plot.svg(LOADS[name][0], counts, "Clients", panels)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=2)
    parser.add_argument(
        "--clients",
        type=experiment.positive,
        nargs="+",
        default=[1, 4, 16, 64, 256, 1000],
        help="the numbers of clients (default %(default)s)",
    )
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS), help="(default all)")
    given = experiment.arguments(parser, clients=[1, 64, 1000])
    given.clients = sorted(set(given.clients))
    medians = experiment.alternate("scaling", given, measure)
    for name in given.loads:
        save_text(f"scaling-{name}.svg", chart(name, given.clients, medians))


if __name__ == "__main__":
    experiment.run(main)
