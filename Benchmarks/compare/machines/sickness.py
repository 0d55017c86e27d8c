"""Failed calls and stale watches while one member of three runs but cannot serve, beside etcd.

docs/benchmarks/slow-and-sick.md has the method. It needs root. TERN and ETCD in the environment name the
programs' files. It exits with 1 if Tern breaks the rule of Tests/Nemesis/sickness_trial.py, or is worse than
etcd.
"""

import argparse
import contextlib
import itertools
import os
import sys
from collections.abc import Callable, Iterator

import executables
import network
import sick_masters
import sick_store
from sickness_trial import GRACE, Outcome, play
from sicknesses import ROLES, SICKNESSES, Sickness

SYSTEMS = {"tern": "Tern", "etcd": "etcd", "masters": "`tern init`"}
QUICK = ["cut-off", "full-disk"]


@contextlib.contextmanager
def trials_of(system: str) -> Iterator[Callable[[Sickness, str], Outcome]]:
    if system == "masters":
        with sick_masters.started() as testbed:
            yield lambda sickness, role: play(testbed, sickness, role)
        return
    etcd = None
    if system == "etcd":
        etcd, version = executables.etcd()
        print(f"etcd {version}", file=sys.stderr)
    yield lambda sickness, role: sick_store.measure(sickness, role, etcd)


def cells(outcome: Outcome) -> str:
    counts = outcome.calls, len(outcome.failures), len(outcome.late_failures), len(outcome.behind)
    return " | ".join(map(str, counts))


def complaints(sickness: Sickness, outcomes: dict[str, Outcome]) -> Iterator[str]:
    for system, outcome in outcomes.items():
        if system != "etcd" and outcome.violations:
            yield f"{SYSTEMS[system]} breaks the rule: {outcome.violations[0]}"
    if {"tern", "etcd"} <= outcomes.keys() and outcomes["tern"].is_worse_than(outcomes["etcd"], sickness):
        yield "Tern is worse than etcd"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=SICKNESSES, default=list(SICKNESSES))
    parser.add_argument("--roles", nargs="+", choices=ROLES, default=ROLES)
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    parser.add_argument("--quick", action="store_true", help=f"only {' and '.join(QUICK)}, on a follower")
    if parser.parse_args().quick:
        parser.set_defaults(only=QUICK, roles=["follower"])
    return parser.parse_args()


def main() -> int:
    arguments = parse_arguments()
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    if not (obstacle := network.missing()):
        network.Network()
    if obstacle := obstacle or sick_store.missing():
        print(f"sickness.py: skipped: {obstacle}", file=sys.stderr)
        return 0
    rows: dict[tuple[str, str], dict[str, Outcome]] = {}
    for system in arguments.systems:
        with trials_of(system) as measure:
            for name, role in itertools.product(arguments.only, arguments.roles):
                outcome = rows.setdefault((name, role), {})[system] = measure(SICKNESSES[name], role)
                print(f"{SYSTEMS[system]}: {name}, {role}: {cells(outcome)}", file=sys.stderr)
                if system != "etcd" and outcome.violations:
                    print(outcome.report(), file=sys.stderr)
    columns = f"calls | Failed | Failed after {GRACE} s | Watches behind"
    print("| Sickness | Member |", *(f"{SYSTEMS[system]}: {columns} |" for system in arguments.systems))
    print("|---|---|" + "--:|" * 4 * len(arguments.systems))
    for (name, role), outcomes in rows.items():
        print(f"| `{name}` | {role} |", *(f"{cells(outcome)} |" for outcome in outcomes.values()))
    found = [
        f"✗ {name}, {role}: {each}"
        for (name, role), row in rows.items()
        for each in complaints(SICKNESSES[name], row)
    ]
    print(*found, sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
