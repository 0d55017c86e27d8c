"""What three idle masters cost in CPU time, wake-ups and disk writes, beside kubeadm's control plane.

Each side is a new cluster, measured for several periods in a row. kubeadm's masters have no kubelet here, so
the roles of a node are summed separately. It needs root. TERN in the environment names the program's file.
"""

import argparse
import collections
import contextlib
import os
import re
import statistics
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import machine_clusters
import process_usage
from machine_cluster import MachineCluster

# A role's CPU seconds, wake-ups and bytes written to disk, by role and the index of the column.
Usage = collections.Counter[tuple[str, int]]

CONTROL_PLANE = {
    "Store": ("master", "etcd"),
    "API servers": ("apiserver", "kube-apiserver"),
    "Schedulers": ("scheduler", "kube-scheduler"),
    "Controller managers": ("controller-manager", "cloud-controller-manager", "kube-controller-manager"),
    "Balancers": ("balance", "haproxy", "keepalived"),
}
NODE = {
    "Kubelets": ("kubelet",),
    "Proxies, DNS and node networks": ("proxy", "dns", "node-network"),
    "Supervisors": ("machine",),
    "containerd": ("containerd",),
}
OTHER = "Other roles"
COLUMNS = {"Millicores": 1000, "Wake-ups/s": 1, "kB/s to disk": 1e-3}


def role_of(process: int) -> str | None:
    """None for the programs that stand in for a machine."""
    program, subcommand, *_ = [*process_usage.read(process, "cmdline").split("\0"), ""]
    is_tern = Path(program).name == "tern"
    name = subcommand if is_tern else Path(program).name
    roles = (role for role, names in (CONTROL_PLANE | NODE).items() if name in names)
    return next(roles, OTHER if is_tern else None)


def counters(process: int) -> tuple[float, float, float]:
    # keepalived does its checks in short-lived children.
    children = process_usage.ticked_cpu_seconds(process, True) - process_usage.ticked_cpu_seconds(process)
    threads = "".join(process_usage.read(each, "status") for each in Path(f"/proc/{process}/task").iterdir())
    sleeps = sum(map(int, re.findall(r"^voluntary_ctxt_switches:\s+(\d+)", threads, re.MULTILINE)))
    written = re.findall(r"^write_bytes: (\d+)", process_usage.read(process, "io"), re.MULTILINE)[0]
    return process_usage.cpu_seconds(process) + children, sleeps, int(written)


def sample(hosts: Any) -> dict[tuple[int, str], tuple[float, float, float]]:
    values = {}
    for host in hosts.addresses:
        for process in machine_clusters.processes_of(hosts, host):
            with contextlib.suppress(OSError):
                if role := role_of(process):
                    values[process, role] = counters(process)
    return values


def usage_per_second(hosts: Any, seconds: float) -> Usage:
    began, before = time.monotonic(), sample(hosts)
    time.sleep(seconds)
    elapsed, after = time.monotonic() - began, sample(hosts)
    usage: Usage = collections.Counter()
    for process, role in before.keys() & after.keys():
        for column, (old, new) in enumerate(zip(before[process, role], after[process, role], strict=True)):
            for row in (role, "All", *(["Control plane"] if role in CONTROL_PLANE else [])):
                usage[row, column] += (new - old) / elapsed  # type: ignore[assignment]
    return usage


@contextlib.contextmanager
def masters_of_tern(program: str | None) -> Iterator[Any]:
    with mock.patch.dict(os.environ, {"TERN": program} if program else {}), MachineCluster(3) as cluster:
        yield cluster.hosts


@contextlib.contextmanager
def masters_of_kubeadm() -> Iterator[Any]:
    with machine_clusters.upstream() as cluster:
        yield cluster.hosts


def print_table(periods: dict[str, list[Usage]]) -> None:
    headings = [f"{column}: {side}" for column in COLUMNS for side in periods]
    print(f"| Three masters | {' | '.join(headings)} |\n|---|{'--:|' * len(headings)}")
    for row in (*CONTROL_PLANE, "Control plane", *NODE, OTHER, "All"):
        cells = [
            f"{statistics.median(usage[row, column] for usage in usages) * scale:,.1f}"
            for column, scale in enumerate(COLUMNS.values())
            for usages in periods.values()
        ]
        print(f"| {row} | {' | '.join(cells)} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=30, help="length of a period (default 30)")
    parser.add_argument("--periods", type=int, default=3, help="the table has their medians (default 3)")
    parser.add_argument("--settle", type=float, default=45, help="seconds before the first (default 45)")
    parser.add_argument("--baseline", metavar="FILE", help="also measure this optimized build of Tern")
    parser.add_argument("--no-kubeadm", action="store_true", help="measure only Tern")
    parser.add_argument("--quick", action="store_true", help="one period of 10 s, to see that it works")
    given = parser.parse_args()
    if given.quick:
        given.seconds, given.periods, given.settle = 10, 1, 10
    sides = {"Tern": masters_of_tern(None)}
    if given.baseline:
        sides["baseline"] = masters_of_tern(given.baseline)
    if not given.no_kubeadm:
        sides["kubeadm"] = masters_of_kubeadm()
    periods = {}
    for side, masters in sides.items():
        print(f"{side}: starting three masters, and measuring them", file=sys.stderr)
        with masters as hosts:
            time.sleep(given.settle)
            periods[side] = [usage_per_second(hosts, given.seconds) for _ in range(given.periods)]
    print_table(periods)


if __name__ == "__main__":
    main()
