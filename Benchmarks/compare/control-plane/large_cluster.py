"""A large cluster of `tern up`: a burst of Deployments, and the most nodes within the latency objectives.

docs/benchmarks/kubernetes.md has the method. TERN in the environment names the program's file.
"""

import argparse
import dataclasses
import datetime
import os
import re
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

import scenarios
from api_clients import FAILURES, Server
from observed_cluster import API, ObservedCluster, Probe, Usage, Writer, percentile
from polling import WaitTimeoutError, eventually
from result_files import save_json
from workloads import REQUESTS

PARTS = ("burst", "nodes")
DEPLOYMENTS = "/apis/apps/v1/namespaces/burst/deployments"
# The pods of so many Deployments are read afterwards, for the lag of their status.
SAMPLES = 50
# Kubernetes' objectives for the 99th percentile, in seconds.
WRITE_OBJECTIVE, START_OBJECTIVE = 1.0, 5.0


class Progress(threading.Thread):
    """Watches the Deployments. It searches each event, because parsing it would take the servers' CPU."""

    NAME = re.compile(rb'"name":"web(\d+)"')
    AVAILABLE = re.compile(rb'"availableReplicas":(\d+)')

    def __init__(self, server: Server, count: int, replicas: int) -> None:
        super().__init__(daemon=True)
        self.api, self.replicas = API(server), replicas
        # For each Deployment, when each number of available replicas was first seen.
        self.steps: list[list[tuple[float, int]]] = [[] for _ in range(count)]
        self.finished: dict[int, float] = {}
        self.started = time.time()

    def run(self) -> None:
        while len(self.finished) < len(self.steps):
            for line in self.api.watch(DEPLOYMENTS):
                if (available := self.AVAILABLE.search(line)) and (name := self.NAME.search(line)):
                    self.record(int(name[1]), int(available[1]))

    def record(self, number: int, available: int) -> None:
        steps = self.steps[number]
        if not steps or steps[-1][1] < available:
            steps.append((time.time(), available))
        if available == self.replicas and number not in self.finished:
            self.finished[number] = time.time()
            if (count := len(self.finished)) % 100 == 0 or count == len(self.steps):
                print(f"{count:,} Deployments after {time.time() - self.started:.0f} s", file=sys.stderr)

    def longest_overtaking(self) -> float:
        """The longest that a Deployment still took after a later one had finished."""
        longest, latest = 0.0, 0.0
        for _, finished in sorted(self.finished.items()):
            longest, latest = max(longest, latest - finished), max(latest, finished)
        return longest


def status_lags(api: API, progress: Progress) -> list[float]:
    """For each sampled pod, the time from its start until its Deployment counted as many as had started."""
    starts: dict[int, list[float]] = {}
    for pod in api.send("GET", "/api/v1/namespaces/burst/pods?labelSelector=sampled")["items"]:
        # A pod that was evicted, or the spare of one, may still be there.
        if pod["status"]["phase"] != "Running" or "deletionTimestamp" in pod["metadata"]:
            continue
        started = pod["status"]["containerStatuses"][0]["state"]["running"]["startedAt"]
        number = int(pod["metadata"]["labels"]["app"].removeprefix("web"))
        starts.setdefault(number, []).append(datetime.datetime.fromisoformat(started).timestamp())
    return [
        next(at for at, available in progress.steps[number] if available > index) - started
        for number, times in starts.items()
        for index, started in enumerate(sorted(times)[: progress.replicas])
    ]


def create_deployment(api: API, number: int, replicas: int, is_sampled: bool) -> None:
    """A server under this load may refuse a request, or lose its response."""
    pod = scenarios.template(
        f"web{number}", labels={"sampled": "true"} if is_sampled else {}, container=REQUESTS
    )
    body = scenarios.workload("Deployment", f"web{number}", pod, replicas=replicas)
    eventually(
        lambda: api.request("POST", DEPLOYMENTS, body)[0] in (201, 409),
        120,
        f"web{number} is created",
        ignoring=FAILURES,
    )


def measure_burst(binary: str, given: argparse.Namespace) -> dict[str, float]:
    count, pods = given.deployments, given.deployments * given.replicas
    with ObservedCluster(binary, given.nodes) as cluster:
        api = API(cluster.server)
        api.add_namespace("burst")
        writer, probe = Writer(cluster.server), Probe(cluster.server)
        before, elections = cluster.usage(), cluster.elections()
        progress = Progress(cluster.server, count, given.replicas)
        print(f"{binary}: starting {pods:,} pods on {given.nodes:,} nodes", file=sys.stderr, flush=True)
        for thread in progress, writer, probe:
            thread.start()
        for number in range(count):
            create_deployment(api, number, given.replicas, number % max(count // SAMPLES, 1) == 0)
        eventually(
            lambda: len(progress.finished) == count, 3600, "all Deployments are available", interval=0.1
        )
        after, writes, starts = cluster.usage(), writer.finish(), probe.finish()
        finished = sorted(at - progress.started for at in progress.finished.values())
        lags = status_lags(api, progress)
        rows = {
            "all Deployments are available, s": finished[-1],
            "the first, s": finished[0],
            "half of them, s": finished[count // 2],
            "longest wait after a later one had finished, s": progress.longest_overtaking(),
            "status lag, median s": percentile(lags, 0.5),
            "status lag, longest s": max(lags),
            "probe available, median s": percentile(starts, 0.5),
            "probe available, longest s": max(starts),
            "write p99, s": percentile(writes, 0.99),
            "failed writes and probes": len(writer.failures + probe.failures),
            "elections": cluster.elections() - elections,
            "requests a pod": sum(u.requests for u in after.values()) / pods,
        }
        rows["requests a pod"] -= sum(u.requests for u in before.values()) / pods
    return rows | usage_rows(before, after, pods)


def usage_rows(before: dict[str, Usage], after: dict[str, Usage], pods: int) -> dict[str, float]:
    costs: dict[str, Callable[[Usage, Usage], float]] = {
        "CPU a pod, µs": lambda old, new: (new.cpu_seconds - old.cpu_seconds) / pods * 1e6,
        "resident MiB": lambda _, new: new.resident_mebibytes,
        "anonymous bytes a pod": lambda old, new: (
            (new.anonymous_mebibytes - old.anonymous_mebibytes) * 2**20 / pods
        ),
    }
    rows: dict[str, float] = {}
    for title, cost in costs.items():
        values = {f"{title}: {name}": cost(before[name], usage) for name, usage in after.items()}
        rows |= values | {f"{title}: all": sum(values.values())}
    return rows


@dataclasses.dataclass
class Step:
    """What a number of idle nodes costs."""

    nodes: int
    write_p99: float
    longest_start: float
    failures: int
    lost_nodes: int
    elections: int
    millicores: dict[str, float]
    resident_mebibytes: dict[str, float]

    @property
    def holds(self) -> bool:
        is_quick = self.write_p99 <= WRITE_OBJECTIVE and self.longest_start <= START_OBJECTIVE
        return is_quick and not self.failures and not self.lost_nodes and not self.elections

    def rows(self) -> dict[str, float]:
        rows = {
            "within the objectives": float(self.holds),
            "write p99, s": self.write_p99,
            "probe available, longest s": self.longest_start,
            "failed writes and probes": self.failures,
            "nodes that became unready": self.lost_nodes,
            "elections": self.elections,
        }
        for title, values in ("millicores", self.millicores), ("resident MiB", self.resident_mebibytes):
            rows |= {f"{title}: {name}": value for name, value in values.items()}
            rows[f"{title}: all"] = sum(values.values())
        return rows


def measure_step(cluster: ObservedCluster, nodes: int, seconds: float) -> Step:
    writer, probe = Writer(cluster.server), Probe(cluster.server)
    before, elections, started = cluster.usage(), cluster.elections(), time.monotonic()
    writer.start()
    probe.start()
    time.sleep(seconds)
    after, elapsed = cluster.usage(), time.monotonic() - started
    writes, starts = writer.finish(), probe.finish()
    lost = API(cluster.server).send("GET", "/api/v1/events?fieldSelector=reason%3DNodeNotReady")["items"]
    return Step(
        nodes,
        percentile(writes, 0.99),
        max(starts),
        len(writer.failures + probe.failures),
        sum(event["involvedObject"]["kind"] == "Node" for event in lost),
        cluster.elections() - elections,
        {name: (u.cpu_seconds - before[name].cpu_seconds) / elapsed * 1000 for name, u in after.items()},
        {name: usage.resident_mebibytes for name, usage in after.items()},
    )


def measure_nodes(binary: str, given: argparse.Namespace) -> dict[str, dict[str, float]]:
    """Adds nodes until a step misses an objective."""
    columns = {}
    with ObservedCluster(binary, 0) as cluster:
        for nodes in given.steps:
            try:
                cluster.grow(nodes)
            except (WaitTimeoutError, TimeoutError) as error:
                print(error, file=sys.stderr)
                break
            step = measure_step(cluster, nodes, given.seconds)
            print(step, file=sys.stderr, flush=True)
            columns[f"{nodes:,} nodes"] = step.rows()
            if not step.holds:
                break
    return columns


def table(columns: dict[str, dict[str, float]]) -> str:
    def text(value: float | None) -> str:
        if value is None:
            return ""
        return f"{value:,.0f}" if abs(value) >= 100 or value == int(value) else f"{value:.3g}"

    names = dict.fromkeys(name for column in columns.values() for name in column)
    cells = [["", *columns], *([name, *(text(c.get(name)) for c in columns.values())] for name in names)]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    return "\n".join(
        "  ".join([name.ljust(widths[0]), *map(str.rjust, rest, widths[1:])]).rstrip()
        for name, *rest in cells
    )


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"of {', '.join(PARTS)} (default: both)")
    parser.add_argument("--nodes", type=int, default=5000, help="of the burst (default: 5000)")
    parser.add_argument("--deployments", type=int, default=1500, help="default: 1500")
    parser.add_argument("--replicas", type=int, default=100, help="of each Deployment (default: 100)")
    parser.add_argument("--baseline", metavar="FILE", help="an optimized build that runs the burst too")
    parser.add_argument(
        "--steps",
        type=int,
        nargs="+",
        default=list(range(5000, 30_001, 5000)),
        metavar="NODES",
        help="the rising numbers of idle nodes to try (default: 5000 10000 … 30000)",
    )
    parser.add_argument("--seconds", type=float, default=60, help="of measuring at each step (default: 60)")
    parser.add_argument("--quick", action="store_true", help="200 nodes and few pods, to see that it works")
    given = parser.parse_args()
    if unknown := set(given.parts) - set(PARTS):
        parser.error(f"no such part: {', '.join(sorted(unknown))}")
    if given.quick:
        given.nodes, given.deployments, given.steps, given.seconds = 200, 10, [100, 200], 2
    if min(given.nodes, given.deployments, given.replicas, given.seconds, *given.steps) <= 0:
        parser.error("sizes and times must be positive")
    if given.steps != sorted(set(given.steps)):
        parser.error("--steps must rise")
    # A simulated node runs 110 pods.
    if given.deployments * given.replicas >= given.nodes * 110:
        parser.error("the pods do not fit on the nodes; raise --nodes")
    if given.baseline and not os.access(given.baseline, os.X_OK):
        parser.error(f"no program at {given.baseline}")
    return given


def main() -> None:
    given, binary = arguments(), os.environ["TERN"]
    started = datetime.datetime.now()
    results: dict[str, Any] = {}
    if "burst" in (given.parts or PARTS):
        columns = {"Tern": measure_burst(binary, given)}
        if given.baseline:
            # So that a baseline that fails does not take these figures with it.
            print(table(columns), file=sys.stderr, flush=True)
            columns["baseline"] = old = measure_burst(given.baseline, given)
            columns["ratio"] = {
                name: new / old[name] for name, new in columns["Tern"].items() if old.get(name)
            }
        results["burst"] = columns
        print(f"{given.deployments:,} Deployments of {given.replicas} on {given.nodes:,} nodes")
        print(table(columns), end="\n\n", flush=True)
    if "nodes" in (given.parts or PARTS):
        results["nodes"] = measure_nodes(binary, given)
        print(table(results["nodes"]), end="\n\n")
    save_json("large-cluster", started, results)


if __name__ == "__main__":
    main()
