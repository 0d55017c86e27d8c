"""Tern beside etcd under etcd's own `benchmark` tool, whose client is grpc-go, as kube-apiserver's is. Each
load is then repeated with `tern bench`, and the table has both."""

import dataclasses
import os
import re
import subprocess

import experiment
from clusters import Cluster, Failure, die_with_parent
from compare import WORKLOADS, say, settle
from experiment import Figures, Rows, Side, milliseconds
from report import mark, number

CLIENTS = ("benchmark", "tern bench")
RATE, CPU, P50, P99 = FIGURES = ("a second", "server CPU (µs)", "p50 (ms)", "p99 (ms)")


@dataclasses.dataclass
class Load:
    title: str
    arguments: str
    # `benchmark` has no time limit. Both sides get so many requests for each of `--seconds`.
    requests_per_second: int
    # The bounds of the ratios: a rate must reach its own, and CPU time must not exceed it.
    targets: Figures


# By the name of the load of compare.py that is most like it.
LOADS = {
    "put": Load(
        "puts, 1,000 clients",
        "--conns=100 --clients=1000 put --key-size=8 --sequential-keys --val-size=256",
        15_000,
        {CPU: 0.17},
    ),
    "put-64": Load(
        "puts, 64 clients",
        "--conns=8 --clients=64 put --key-size=32 --key-space-size=100000 --val-size=256",
        8_000,
        {RATE: 3.5, CPU: 0.2},
    ),
    "put-large": Load(
        "puts of 8 KiB, 200 clients",
        "--conns=20 --clients=200 put --key-size=32 --key-space-size=10000 --val-size=8192",
        3_000,
        {RATE: 2.5, CPU: 0.3},
    ),
    "linearizable": Load(
        "linearizable reads, 1,000 clients",
        "--conns=100 --clients=1000 range foo --consistency=l",
        20_000,
        {CPU: 0.2},
    ),
}


def row(client: str, load: Load, figure: str) -> str:
    return f"{client}: {load.title}: {figure}"


def parse(output: str) -> Figures:
    """The rate and the latencies in a report of `benchmark --precise`."""
    if "Error distribution" in output:
        raise Failure(f"requests failed:{output.partition('Error distribution:')[2]}")
    patterns = {RATE: r"Requests/sec:\s+(\S+)", P50: r" 50% in (\S+) secs", P99: r" 99% in (\S+) secs"}
    figures = {}
    for figure, pattern in patterns.items():
        if not (found := re.search(pattern, output)):
            raise Failure(f"this is not a report of etcd's `benchmark`:\n{output[-500:]}")
        figures[figure] = float(found.group(1)) * (1 if figure == RATE else 1000)
    return figures


def run_benchmark(side: Side, cluster: Cluster, load: Load) -> Figures:
    total = max(1000, int(load.requests_per_second * side.given.seconds))
    command = [side.given.benchmark, "--precise", f"--endpoints={cluster.endpoints()}"]
    command += [*load.arguments.split(), f"--total={total}"]
    settle([cluster])
    before = cluster.processor_seconds()
    done = subprocess.run(command, capture_output=True, text=True, preexec_fn=die_with_parent)
    seconds = cluster.processor_seconds() - before
    for member in cluster.members:
        member.check()
    if done.returncode != 0:
        raise Failure(f"`{' '.join(command)}` failed: {done.stderr[-500:]}")
    figures = parse(done.stdout) | {CPU: seconds / total * 1e6}
    say(f"  benchmark, {load.title}: " + ", ".join(f"{number(figures[each])} {each}" for each in FIGURES))
    return figures


def run_own(side: Side, cluster: Cluster, name: str) -> Figures:
    report = side.load(cluster, WORKLOADS[name].kind, **WORKLOADS[name].options)
    return {
        RATE: report["operationsPerSecond"],
        CPU: report["serverSeconds"] / report["operations"] * 1e6,
        P50: milliseconds(report, "p50"),
        P99: milliseconds(report, "p99"),
    }


def measure(side: Side) -> Rows:
    """Each client has a new cluster, so that neither finds the other's data."""
    for client in side.given.clients:
        with side.cluster() as cluster:
            for name in side.given.loads:
                if client == "benchmark":
                    figures = run_benchmark(side, cluster, LOADS[name])
                else:
                    figures = run_own(side, cluster, name)
                for figure in FIGURES:
                    yield row(client, LOADS[name], figure), figures[figure]


def table(loads: list[Load], medians: dict[str, Figures]) -> str:
    """One line for each figure, with the columns of both clients. Targets are for `benchmark`."""

    def columns(name: str) -> tuple[str, float | None]:
        ours, theirs = (medians.get(side, {}).get(name) for side in experiment.SIDES)
        ratio = ours / theirs if ours is not None and theirs else None
        return f"{number(ours):>9}{number(theirs):>9}{'–' if ratio is None else f'{ratio:.2f}×':>9}", ratio

    sides = f"{'tern':>9}{'etcd':>9}{'ratio':>9}"
    lines = [f"{'':20}{CLIENTS[0]:>27}{'':10}{CLIENTS[1]:>27}", f"{'':20}{sides}  target  {sides}", "─" * 84]
    for load in loads:
        lines.append(load.title)
        for figure in FIGURES:
            (first, ratio), (second, _) = (columns(row(client, load, figure)) for client in CLIENTS)
            target = ""
            if bound := load.targets.get(figure):
                is_met = None if ratio is None else ratio >= bound if figure == RATE else ratio <= bound
                target = f"{'≥' if figure == RATE else '≤'} {bound:g} {mark(is_met)}"
            lines.append(f"  {figure:18}{first}  {target:8}{second}")
    return "\n".join(lines)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=3)
    parser.add_argument("benchmark", help="the file of the tool, built from etcd's tools/benchmark")
    parser.add_argument("--loads", nargs="+", choices=LOADS, default=list(LOADS), help="(default all)")
    parser.add_argument("--clients", nargs="+", choices=CLIENTS, default=list(CLIENTS), help="(default both)")
    given = experiment.arguments(parser)
    if not os.path.isfile(given.benchmark) or not os.access(given.benchmark, os.X_OK):
        raise Failure(
            f"no program at {given.benchmark}. Build it in etcd's sources: go build ./tools/benchmark"
        )
    given.benchmark = os.path.abspath(given.benchmark)
    loads = [LOADS[name] for name in given.loads]
    experiment.alternate("grpc-go", given, measure, lambda medians: table(loads, medians))


if __name__ == "__main__":
    experiment.run(main)
