"""What the example cluster of `tern up` takes with real nodes: time to a first pod, memory and CPU at rest.

Prints two tables; docs/benchmarks/footprint.md has the method. It needs root, and all its traffic stays in
network namespaces of its own. TERN in the environment names the program's file.
"""

import argparse
import contextlib
import dataclasses
import json
import os
import pathlib
import statistics
import time
from http.client import HTTPSConnection
from typing import Any

import real_nodes
from process_usage import cpu_seconds, mebibytes
from upstream_report import Report, Row

PODS = "/api/v1/namespaces/default/pods"
# The processes of containerd and of the pod, which are the same under any Kubernetes.
RUNTIME = "not Tern"


@dataclasses.dataclass
class Usage:
    """Of all processes of one role."""

    processes: int = 0
    proportional_mebibytes: float = 0
    anonymous_mebibytes: float = 0
    millicores: float = 0


class ExampleCluster(real_nodes.RealCluster):
    """Without a cluster.conf, `tern up` runs the example. Entering it only creates the host."""

    def write_configuration(self) -> None:
        pass

    def up(self) -> str:
        return ""


def start(cluster: Any) -> tuple[float, float]:
    """The seconds until `tern up --detach` returns, and until a pod that is created then is ready."""
    container = {"name": "web", "image": real_nodes.DEMO, "imagePullPolicy": "IfNotPresent"}
    pod = {"metadata": {"name": "first"}, "spec": {"containers": [container]}}
    started = time.monotonic()
    output = cluster.tern("up", "--detach")
    returned = time.monotonic()
    assert "3 nodes are ready" in output, output
    # The API refuses pods until the namespace has its service account.
    real_nodes.wait_for(lambda: cluster.api("POST", PODS, pod)[0] == 201, interval=0.02)
    context = real_nodes.administrator(cluster.credentials)
    with (
        cluster.network(),
        contextlib.closing(HTTPSConnection("127.0.0.1", 6443, timeout=60, context=context)) as watch,
    ):
        watch.request("GET", f"{PODS}?watch=true")
        next(line for line in watch.getresponse() if real_nodes.is_ready(json.loads(line)["object"]))
    return returned - started, time.monotonic() - started


def roles(cluster: Any) -> dict[int, str]:
    """The subcommand of each process below the host's process 1."""

    def children(process: int) -> list[int]:
        files = pathlib.Path(f"/proc/{process}/task").glob("*/children")
        return [int(child) for file in files for child in file.read_text().split()]

    result = {}
    pending = children(children(cluster.host.pid)[0])
    while pending:
        process = pending.pop()
        # A program that has only done one job may be gone by now.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            pending += children(process)
            is_tern = os.path.samefile(f"/proc/{process}/exe", cluster.binary)
            arguments = pathlib.Path(f"/proc/{process}/cmdline").read_text().split("\0")
            result[process] = arguments[1] if is_tern else RUNTIME
    return result


def at_rest(cluster: Any, seconds: float) -> dict[str, Usage]:
    processes = roles(cluster)

    def sample() -> dict[int, tuple[float, dict[str, float]]]:
        samples = {}
        for process, role in processes.items():
            # A node runs short programs at rest too, such as iptables. Only Tern's own have to last.
            with contextlib.suppress(*([OSError] if role == RUNTIME else [])):
                samples[process] = cpu_seconds(process), mebibytes(process, "smaps_rollup")
        return samples

    before = sample()
    time.sleep(seconds)
    result: dict[str, Usage] = {}
    for process, (cpu, memory) in sorted(sample().items()):
        usage = result.setdefault(processes[process], Usage())
        usage.processes += 1
        usage.proportional_mebibytes += memory["Pss"]
        usage.anonymous_mebibytes += memory["Anonymous"]
        usage.millicores += (cpu - before[process][0]) / seconds * 1000
    return result


def table(usages: dict[str, Usage]) -> str:
    lines = [f"{'':26}processes  PSS MiB  anonymous  millicores"]
    for role, usage in sorted(usages.items(), key=lambda item: item[0] == RUNTIME):
        lines.append("{:26}{:9}{:9.1f}{:11.1f}{:12.1f}".format(role, *dataclasses.astuple(usage)))
    return "\n".join(lines)


def measure(starts: int, settle: float, rest: float) -> tuple[Report, dict[str, Usage]]:
    report, times = Report(), []
    for index in range(starts):
        with ExampleCluster() as cluster:
            times.append(start(cluster))
            if index == starts - 1:
                time.sleep(settle)
                usages = at_rest(cluster, rest)
    own = [usage for role, usage in usages.items() if role != RUNTIME]
    report.add(Row("tern up --detach returns, s", statistics.median(up for up, _ in times)))
    report.add(Row("a first pod is ready, s", statistics.median(pod for _, pod in times), target="≤ 3"))
    report.add(Row("Tern's processes", sum(usage.processes for usage in own)))
    report.add(Row("their PSS, MiB", sum(usage.proportional_mebibytes for usage in own), target="≤ 250"))
    report.add(Row("their CPU at rest, millicores", sum(usage.millicores for usage in own), target="≤ 50"))
    return report, usages


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true", help="one start, and 3 s at rest")
    given = parser.parse_args()
    if obstacle := real_nodes.obstacle():
        print(f"footprint: skipped: {obstacle}")
        return
    report, usages = measure(1, 1, 3) if given.quick else measure(3, 15, 20)
    print(f"the example cluster on {os.cpu_count()} cores\n\n{table(usages)}\n\n{report.table()}")
    report.save("footprint", roles={role: dataclasses.asdict(usage) for role, usage in usages.items()})


if __name__ == "__main__":
    main()
