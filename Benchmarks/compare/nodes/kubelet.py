"""Tern's kubelet and proxy beside upstream's, as two nodes of one cluster with the same containerd.

Prints one table; docs/benchmarks/nodes.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. TERN in the environment names the program's file, and KUBERNETES_BIN a folder with
kubelet and kube-proxy.
"""

import argparse
import contextlib
import json
import os
import pathlib
import statistics
import sys
import time
from http.client import HTTPSConnection
from typing import Any

import process_usage
import real_nodes
from upstream_report import Report, Row

# Tern's, then upstream's.
NODES = ("node-1", "node-2")
SERVICES = ("kubelet", "proxy")
PODS = "/api/v1/namespaces/default/pods"


def can_run(script: str) -> bool:
    """Says why the script is skipped on this machine, and exits if it only lacks upstream's kubelet."""
    if obstacle := real_nodes.obstacle():
        print(f"{script}: skipped: {obstacle}")
        return False
    if not (real_nodes.KUBERNETES_BIN / "kubelet").exists():
        sys.exit(f"{script}: no kubelet in KUBERNETES_BIN. Run `scripts/setup test`.")
    return True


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


def process_directory(cluster: Any, node: str, service: str) -> pathlib.Path:
    root = pathlib.Path(f"/proc/{cluster.host.pid}/root/proc/{cluster.init_process(node)}/root")
    return root / "proc" / (root / f"run/tern/{service}.pid").read_text().strip()


def mebibytes(cluster: Any, node: str, service: str, kind: str) -> float:
    return process_usage.mebibytes(process_directory(cluster, node, service), "smaps_rollup")[kind]


def cpu_seconds(cluster: Any, node: str) -> float:
    return sum(process_usage.ticked_cpu_seconds(process_directory(cluster, node, each)) for each in SERVICES)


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
    if not can_run("kubelet"):
        return
    report = Report()
    compare(report, 3 if given.quick else 20, 3 if given.quick else 30)
    print(f"one master, one API server and two nodes on {os.cpu_count()} cores\n\n{report.table()}")
    report.save("kubelet")


if __name__ == "__main__":
    main()
