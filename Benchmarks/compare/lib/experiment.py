"""What the smaller comparisons with etcd share: their options, alternating rounds on new clusters, the table
of medians, and the file of results. A script supplies one function, which measures one side once."""

import argparse
import contextlib
import dataclasses
import datetime
import os
import pathlib
import statistics
import sys
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import clusters
import executables
import load
from clusters import Cluster, Failure
from compare import BUSY_CORES, busy_cores, say, settle, summary
from report import number, of_rounds
from result_files import save_json

SIDES = ("tern", "etcd")
DATA = executables.BENCHMARKS / ".build"

# The JSON output of `tern bench`.
Report = dict[str, Any]
# Values by the names of their rows, which include the unit.
Figures = dict[str, float]
# Yields the name and the value of each row as soon as it is measured.
Rows = Iterator[tuple[str, float]]


def positive(text: str) -> int:
    if (value := int(text)) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return value


def parser(description: str | None, seconds: float, rounds: int = 3) -> argparse.ArgumentParser:
    result = argparse.ArgumentParser(
        description=description, epilog="TERN, ETCD and ETCDCTL in the environment name the programs' files."
    )
    add = result.add_argument
    add(
        "--rounds",
        type=positive,
        default=rounds,
        help="how often each side is measured (default %(default)s)",
    )
    add("--seconds", type=float, default=seconds, help="length of each load (default %(default)s)")
    add("--only", choices=SIDES, help="measure one side alone")
    add("--quick", action="store_true", help="one short round at a small size, to see that it works")
    add("--keep", action="store_true", help="keep the members' data and logs")
    return result


def arguments(options: argparse.ArgumentParser, **quick: object) -> argparse.Namespace:
    """`quick` has the defaults under --quick. An option that is given still wins."""
    if options.parse_args().quick:
        options.set_defaults(**{"rounds": 1, "seconds": 1, **quick})
    return options.parse_args()


@dataclasses.dataclass
class Side:
    """Tern or etcd, in one round."""

    name: str
    given: argparse.Namespace
    # The load generator, and Tern's members.
    tern: str
    etcd: tuple[str, str] | None
    # Counts the requests that failed in any load.
    errors: int = 0
    round: int = 0

    @contextlib.contextmanager
    def cluster(
        self, count: int = 3, relay: Callable[[int], int] | None = None, wrapper: Sequence[str] = ()
    ) -> Iterator[Cluster]:
        """A new, healthy cluster, which is deleted afterwards. `wrapper` goes before each command."""
        with clusters.scratch(DATA, self.given.keep) as directory:
            cluster: Cluster = (
                clusters.etcd(*self.etcd, directory, count=count, relay=relay)
                if self.etcd
                else clusters.tern(self.tern, directory, count=count, relay=relay)
            )
            for member in cluster.members:
                member.command[:0] = wrapper
            kill = clusters.end_with(cluster)
            try:
                cluster.start()
                yield cluster
            finally:
                kill()

    def load(self, cluster: Cluster, workload: str, endpoints: str = "", **options: object) -> Report:
        """Runs `tern bench` once the members are idle, by default against all of them."""
        settle([cluster])
        return self.load_at_once(cluster, workload, endpoints, **options)

    def load_at_once(self, cluster: Cluster, workload: str, endpoints: str = "", **options: object) -> Report:
        if "total" not in options:
            options.setdefault("duration", self.given.seconds)
        options.setdefault("warmup", 0.5)
        report: Report = load.measure(
            self.tern, cluster, workload, endpoints or cluster.endpoints(), timeout=3600, **options
        )
        for member in cluster.members:
            member.check()
        if not report["operations"]:
            raise Failure(f"no request to {self.name} succeeded: {report['errors']}")
        self.errors += sum(report["errors"].values())
        say(f"  {workload:<5} {report['clients']:>5} clients {summary(report)}")
        return report


def milliseconds(report: Report, percentile: str, operation: str | None = None) -> float:
    """The latency of the named operation, or of the report's first."""
    for entry in report["latencies"]:
        if operation in (None, entry["operation"]):
            return float(entry[percentile]) / 1000
    raise Failure(f"the load completed no {operation}; its errors: {report['errors']}")


def alternate(
    name: str,
    given: argparse.Namespace,
    measure: Callable[[Side], Rows],
    layout: Callable[[dict[str, Figures]], str] | None = None,
) -> dict[str, Figures]:
    """Measures the sides in turn, the other one first in each round. Saves all figures, and returns each
    side's medians. `layout` replaces the usual table."""
    started, busy = datetime.datetime.now(), busy_cores()
    sides = [
        Side(side, given, executables.tern(), executables.etcd() if side == "etcd" else None)
        for side in SIDES
        if given.only in (None, side)
    ]
    rounds: dict[str, dict[str, list[float]]] = {side.name: {} for side in sides}
    for index in range(given.rounds):
        for side in sides if index % 2 == 0 else sides[::-1]:
            say(f"{name}, round {index + 1}/{given.rounds}: {side.name}")
            side.round = index
            for row, value in measure(side):
                rounds[side.name].setdefault(row, []).append(value)
    medians = {
        side: {row: statistics.median(values) for row, values in rows.items()}
        for side, rows in rounds.items()
    }
    versions = " beside ".join(f"etcd {side.etcd[1]}" if side.etcd else "tern" for side in sides)
    title = f"{name}: {versions}; {of_rounds(vars(given))} of {given.seconds:g} s; {os.cpu_count()} cores"
    print(f"\n{title}\n\n{(layout or table)(medians)}")
    if busy > BUSY_CORES:
        print(f"! other programs took {busy:.1f} cores before the start, so the figures are only a hint")
    for side in sides:
        if side.errors:
            print(
                f"! {side.errors} requests to {side.name} failed; the progress lines above say in which load"
            )
    document = {
        "title": title,
        "options": vars(given),
        "busyCores": busy,
        "rounds": rounds,
        "median": medians,
    }
    document["errors"] = {side.name: side.errors for side in sides}
    save_json(name, started, document)
    return medians


def table(medians: dict[str, Figures]) -> str:
    names = list(dict.fromkeys(row for figures in medians.values() for row in figures))
    width = max(map(len, names))
    lines = [f"{'':{width}}{'tern':>11}{'etcd':>11}{'tern/etcd':>11}", "─" * (width + 33)]
    for name in names:
        ours, theirs = (medians.get(side, {}).get(name) for side in SIDES)
        ratio = f"{ours / theirs:.2f}×" if ours is not None and theirs else "–"
        lines.append(f"{name:{width}}{number(ours):>11}{number(theirs):>11}{ratio:>11}")
    return "\n".join(lines)


def run(main: Callable[[], None]) -> None:
    """Ends a script that fails with a message instead of a traceback."""
    try:
        main()
    except Failure as failure:
        sys.exit(f"{pathlib.Path(sys.argv[0]).stem}: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)
