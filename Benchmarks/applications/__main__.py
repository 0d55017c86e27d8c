"""Plays the same faults against real applications on Tern and on upstream's components, and compares them.

It needs root, and resumes where it has stopped. The variables TERN and KUBERNETES_BIN name the programs. The
exit status is 1 if Tern is worse. docs/testing.md has the method.
"""

import argparse
import contextlib
import hashlib
import os
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import machine_cluster  # type: ignore[import-not-found]
import node_loss  # type: ignore[import-not-found]
import routed_cluster  # type: ignore[import-not-found]

from .installation import Installation
from .journal import Journal
from .outcome import TITLES
from .report import report, summary
from .schedule import parse_fault, schedule
from .testbed import FOLDER, TRAEFIK, Testbed
from .trial import play
from .verdict import findings

SYSTEMS = ("tern", "upstream")
# For each size of cluster, the machines that run the applications and suffer the faults, and the others.
VICTIMS = {5: ("master-1", "node-1", "node-2"), 3: ("node-1", "node-2")}
BYSTANDERS = {5: ("master-2", "master-3"), 3: ("master-1",)}


@contextlib.contextmanager
def cluster_of(system: str, size: int) -> Iterator[Testbed]:
    flags = f"--address {machine_cluster.API_ADDRESS[0]} --pods-on-masters always"
    if system == "upstream":
        # The API server is Tern's on both sides, and must give pods upstream's default tolerations.
        flags += " --eviction-delay 300s"
    addresses = {name: machine_cluster.address_of(name) for name in sorted(VICTIMS[size] + BYSTANDERS[size])}
    with routed_cluster.RoutedCluster(addresses, flags) as machines:
        if system == "upstream":
            node_loss.use_upstream(machines)
            # No controller is left that would remove a label from the time of the setup.
            machines.kubectl("label nodes --all tern.dev/silent-")
        yield Testbed(machines, VICTIMS[size])


def install(testbed: Testbed, name: str) -> Installation:
    """The victims get the primaries in turn, so that each fault hits one."""
    first = (list(TITLES).index(name) + 1) % len(testbed.victims)
    return Installation(testbed, name, [*testbed.victims[first:], *testbed.victims[:first]])


def measure(system: str, journal: Journal, settings: dict[str, object], options: argparse.Namespace) -> None:
    """One cluster serves for all faults, unless a node does not recover."""
    while remaining := journal.remaining(system, settings):
        print(f"{system}: setting up for {len(remaining)} faults", file=sys.stderr)
        with cluster_of(system, options.machines) as testbed:
            installations = [install(testbed, name) for name in options.applications]
            for index in remaining:
                began, fault = time.monotonic(), journal.faults[index]
                for position, each in enumerate(installations):
                    if not each.is_pristine:
                        each.remove()
                        installations[position] = install(testbed, each.name)
                outcomes = play(testbed, installations, fault, options.recovery_timeout)
                journal.save(system, index, settings, outcomes)
                print(
                    f"{system}: {index + 1}, {fault}, took {time.monotonic() - began:.0f} s", file=sys.stderr
                )
                for name, outcome in outcomes.items():
                    print(f"  {TITLES[name]}: {summary(outcome)}", file=sys.stderr)
                if all(each.problem for each in outcomes.values()) and testbed.unfit_nodes():
                    break


def argument_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="application-faults", description=__doc__)
    add = parser.add_argument
    add("faults", nargs="*", metavar="KIND:SECONDS:MACHINE", help="faults to play instead of a seed's")
    add("--seed", type=int, default=1, help="default: %(default)s")
    add("--count", type=int, default=30, help="the number of faults; default: %(default)s")
    add("--list", action="store_true", help="only print the faults")
    add("--only", choices=SYSTEMS, help="play one side, and take the other from the saved results")
    add(
        "--machines",
        type=int,
        choices=VICTIMS,
        default=5,
        help="default: 5; 3 is cheaper, but leaves no majority for failovers",
    )
    add("--applications", nargs="+", choices=TITLES, default=list(TITLES), help="default: all")
    add(
        "--recovery-timeout",
        type=int,
        default=120,
        metavar="SECONDS",
        help="how long after a fault an application counts as needing a person; default: %(default)s",
    )
    add(
        "--results",
        type=Path,
        default=FOLDER.parent / "results/applications",
        metavar="FOLDER",
        help="default: Benchmarks/results/applications",
    )
    return parser


def checked_settings(options: argparse.Namespace, journal: Journal) -> dict[str, object]:
    """Raises ValueError for whatever would otherwise stop the run after minutes."""
    if os.geteuid() != 0:
        raise ValueError("the machines are namespaces. Run this as root")
    tern, conda = Path(os.environ["TERN"]), "Put micromamba on the PATH, and run this again"
    for program, is_needed, advice in (
        (tern, True, "Run `make build`, or set TERN"),
        (TRAEFIK / "bin/traefik", "web" in options.applications, conda),
        (Path(node_loss.PROGRAMS, "kubelet"), options.only != "tern", conda),
    ):
        if is_needed and not program.is_file():
            raise ValueError(f"{program} is missing. {advice}")
    shared = {
        "--machines": options.machines,
        "--applications": options.applications,
        "--recovery-timeout": options.recovery_timeout,
    }
    settings = shared | {"TERN": hashlib.sha256(tern.read_bytes()).hexdigest()}
    for system in SYSTEMS:
        # The side that is not played may be from another build.
        journal.remaining(system, settings if options.only in (None, system) else shared)
    return settings


def main() -> int:
    parser = argument_parser()
    options = parser.parse_args()
    options.applications = sorted(set(options.applications))
    if min(options.count, options.recovery_timeout) < 1:
        parser.error("--count and --recovery-timeout must be at least 1")
    try:
        victims = VICTIMS[options.machines]
        faults = [parse_fault(text, victims) for text in options.faults]
        faults = faults or schedule(options.seed, options.count, victims)
        if options.list:
            print(*faults, sep="\n")
            return 0
        journal = Journal(options.results, faults)
        settings = checked_settings(options, journal)
    except ValueError as error:
        parser.error(str(error))
    for system in [options.only] if options.only else SYSTEMS:
        measure(system, journal, settings, options)
    for system in SYSTEMS:
        if journal.remaining(system, {}):
            print(f"There is no verdict yet. Run this again with --only {system}.", file=sys.stderr)
            return 0
    pairs = journal.pairs()
    print(report(pairs))
    return 1 if findings(pairs) else 0


if __name__ == "__main__":
    sys.exit(main())
