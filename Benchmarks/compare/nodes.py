#!/usr/bin/env python3
"""Tern's kubelet and proxy beside upstream's, as two nodes of one cluster with the same containerd.

Prints one table; docs/benchmarks.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. TERN in the environment names the program's file, and KUBERNETES_BIN a folder with
kubelet and kube-proxy.
"""

import argparse
import contextlib
import dataclasses
import datetime
import json
import os
import pathlib
import re
import statistics
import sys
import time
from http.client import HTTPSConnection
from typing import Any

from workloads import ROOT, Report, Row

# isort: split
# Importing `workloads` has put Tests/Integration on the path.
import real_nodes  # type: ignore[import-not-found]

# Tern's, then upstream's.
NODES = ("node-1", "node-2")
SERVICES = ("kubelet", "proxy")
PODS = "/api/v1/namespaces/default/pods"


def start_pod(cluster: Any, name: str, node: str) -> float:
    """The milliseconds from sending a bound pod until a watch shows it as ready."""
    container = {"name": "web", "image": real_nodes.DEMO, "imagePullPolicy": "IfNotPresent"}
    pod = {"metadata": {"name": name}, "spec": {"nodeName": node, "containers": [container]}}
    context = real_nodes.administrator(cluster.credentials)
    with (
        cluster.network(),
        contextlib.closing(HTTPSConnection("127.0.0.1", 6443, timeout=60, context=context)) as watch,
    ):
        watch.request("GET", f"{PODS}?watch=true&fieldSelector=metadata.name={name}")
        events = watch.getresponse()
        started = time.monotonic()
        status, body = cluster.api("POST", PODS, pod)
        assert status == 201, body
        next(line for line in events if real_nodes.is_ready(json.loads(line)["object"]))
        return (time.monotonic() - started) * 1000


def process_file(cluster: Any, node: str, service: str, name: str) -> str:
    root = pathlib.Path(f"/proc/{cluster.host.pid}/root/proc/{cluster.init_process(node)}/root")
    process = (root / f"run/tern/{service}.pid").read_text().strip()
    return (root / "proc" / process / name).read_text()


def mebibytes(cluster: Any, node: str, service: str, kind: str) -> float:
    rollup = process_file(cluster, node, service, "smaps_rollup")
    return int(re.findall(rf"^{kind}:\s+(\d+)", rollup, re.MULTILINE)[0]) / 1024


def cpu_seconds(cluster: Any, node: str) -> float:
    times = [process_file(cluster, node, each, "stat").rpartition(")")[2].split()[11:13] for each in SERVICES]
    return sum(int(ticks) for pair in times for ticks in pair) / os.sysconf("SC_CLK_TCK")


def compare(report: Report, pods: int, rest: float) -> None:
    with real_nodes.RealCluster(nodes=2, commands={NODES[1]: real_nodes.UPSTREAM_NODE}) as cluster:
        real_nodes.wait_for(lambda: cluster.get("serviceaccounts/default"))
        times: dict[str, list[float]] = {node: [] for node in NODES}
        for index in range(pods):
            for node in NODES:
                times[node].append(start_pod(cluster, f"{node}-{index}", node))
                time.sleep(0.5)
        before = {node: cpu_seconds(cluster, node) for node in NODES}
        time.sleep(rest)

        def add(name: str, values: list[float], target: str = "") -> None:
            report.add(Row(name, values[0], values[1], target))

        add("create to Ready, median ms", [statistics.median(times[node]) for node in NODES], "≤ 0.6")
        add("create to Ready, longest ms", [max(times[node]) for node in NODES])
        used = [(cpu_seconds(cluster, node) - before[node]) / rest * 1000 for node in NODES]
        add(f"{pods} pods at rest: kubelet and proxy, millicores", used)
        for service in SERVICES:
            add(f"{pods} pods: {service}, PSS MiB", [mebibytes(cluster, n, service, "Pss") for n in NODES])
            add(
                f"{pods} pods: {service}, resident MiB",
                [mebibytes(cluster, n, service, "Rss") for n in NODES],
            )
        kinds = [("Pss", "PSS", "≤ 0.33"), ("Rss", "resident", ""), ("Anonymous", "anonymous", "")]
        for kind, name, target in kinds:
            totals = [sum(mebibytes(cluster, node, each, kind) for each in SERVICES) for node in NODES]
            add(f"{pods} pods: both, {name} MiB", totals, target)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true", help="3 pods, to see that it works")
    given = parser.parse_args()
    if obstacle := real_nodes.obstacle():
        print(f"nodes: skipped: {obstacle}")
        return
    if not (real_nodes.KUBERNETES_BIN / "kubelet").exists():
        sys.exit("nodes: no kubelet in KUBERNETES_BIN. Run `scripts/setup test`.")
    started, report = datetime.datetime.now(), Report()
    compare(report, 3 if given.quick else 20, 3 if given.quick else 30)
    print(f"one master, one API server and two nodes on {os.cpu_count()} cores\n\n{report.table()}")
    file = ROOT / f"Benchmarks/results/nodes-{started:%Y%m%d-%H%M%S}.json"
    file.parent.mkdir(exist_ok=True)
    file.write_text(json.dumps([dataclasses.asdict(row) for row in report.rows], indent=1))
    print(f"\nwritten: {os.path.relpath(file)}")


if __name__ == "__main__":
    main()
