"""Failed requests and elections while machines, links and disks are slow, beside etcd and kubeadm.

docs/benchmarks/slow-and-sick.md has the method. It needs root. TERN and ETCD in the environment name the
programs' files.
"""

import argparse
import itertools
import os
import sys

import slow_masters
import slow_store
from slow_store import Outcome

SYSTEMS = {"tern": "Tern", "peer": "etcd or kubeadm"}


def cells(outcome: Outcome) -> str:
    return f"{outcome.failures:,} of {outcome.requests:,} | {outcome.elections} | {outcome.remark}"


def parse_arguments() -> argparse.Namespace:
    conditions = [*slow_store.CONDITIONS, *slow_masters.CONDITIONS]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--only", nargs="+", choices=conditions, default=conditions)
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    parser.add_argument("--pauses", type=int, default=30, help="bursts and kills take a fifth as many rounds")
    parser.add_argument("--seconds", type=float, default=30, help="how long a link, disk or webhook is slow")
    parser.add_argument("--busy-loops", type=int, default=50)
    parser.add_argument("--busy-seconds", type=float, default=600)
    parser.add_argument("--quick", action="store_true", help="three pauses, and 12 s for each duration")
    if parser.parse_args().quick:
        parser.set_defaults(pauses=3, seconds=12, busy_seconds=12)
    return parser.parse_args()


def main() -> None:
    arguments = parse_arguments()
    if os.geteuid() != 0:
        print("slowness.py: skipped, because namespaces need root", file=sys.stderr)
        return
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    of_store = [name for name in slow_store.CONDITIONS if name in arguments.only]
    of_masters = [name for name in slow_masters.CONDITIONS if name in arguments.only]
    rows: dict[str, list[Outcome]] = {}
    for system in arguments.systems:
        for title, outcome in itertools.chain(
            slow_store.measure(system == "tern", of_store, arguments.seconds),
            slow_masters.measure(system == "tern", of_masters, arguments) if of_masters else (),
        ):
            print(f"{SYSTEMS[system]}: {title}: {cells(outcome)}", file=sys.stderr)
            rows.setdefault(title, []).append(outcome)
    print(
        "| Condition |", *(f"{SYSTEMS[system]}: failed | Elections | Also |" for system in arguments.systems)
    )
    print("|---|" + "--:|--:|---|" * len(arguments.systems))
    for title, outcomes in rows.items():
        print(f"| {title} |", *(f"{cells(outcome)} |" for outcome in outcomes))


if __name__ == "__main__":
    main()
