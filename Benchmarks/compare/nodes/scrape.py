"""The CPU time that a scrape costs Tern's kubelet and upstream's, as two full nodes of one cluster.

A scrape asks for every page of metrics with gzip, on a connection that stays open, as Prometheus does.
Upstream's cAdvisor measures in the background and a scrape only renders, while Tern measures for the scrape.
So the table has both the scrape alone, less what the process uses at rest, and the whole process at one
scrape each 30 s. The runtime has rows of its own, since a kubelet can leave work to it.

It needs root, and all its traffic stays in network namespaces of its own. TERN in the environment names the
program's file, and KUBERNETES_BIN a folder with kubelet and kube-proxy.
"""

import argparse
import contextlib
import functools
import gzip
import os
import ssl
import time
from collections.abc import Callable
from http.client import HTTPSConnection
from typing import Any

import process_usage
import real_nodes
from kubelet import NODES, PODS, can_run, process_directory
from upstream_report import Report, Row

PAGES = ("/metrics", "/metrics/cadvisor", "/metrics/probes", "/metrics/resource", "/metrics/slis")
SERVICES = ("kubelet", "containerd")
# This many pods start at once on each node.
BATCH = 10
# CPU seconds by node and service.
Usage = dict[tuple[str, str], float]


def start_pods(cluster: Any, count: int) -> None:
    """Each has limits and a probe, so that all pages have series for it."""
    container = {
        "name": "web",
        "image": real_nodes.DEMO,
        "imagePullPolicy": "IfNotPresent",
        "resources": {"requests": {"cpu": "1m", "memory": "4Mi"}, "limits": {"cpu": "1", "memory": "64Mi"}},
        "livenessProbe": {"httpGet": {"port": 8080}, "periodSeconds": 30, "failureThreshold": 100},
    }

    def is_ready(name: str) -> bool:
        return bool(real_nodes.is_ready(cluster.get(f"pods/{name}")))

    real_nodes.wait_for(lambda: cluster.get("serviceaccounts/default"))
    for first in range(0, count, BATCH):
        indices = range(first, min(first + BATCH, count))
        pods = {f"{node}-{index}": node for index in indices for node in NODES}
        for name, node in pods.items():
            spec = {"nodeName": node, "containers": [container]}
            status, body = cluster.api("POST", PODS, {"metadata": {"name": name}, "spec": spec})
            assert status == 201, body
        for name in pods:
            real_nodes.wait_for(functools.partial(is_ready, name), timeout=300, what=name, interval=1)


def monitoring_token(cluster: Any) -> str:
    cluster.kubectl("create", "clusterrole", "scrape", "--verb=get", "--resource=nodes/metrics")
    cluster.kubectl(
        "create", "clusterrolebinding", "scrape", "--clusterrole=scrape", "--serviceaccount=default:default"
    )
    cluster.barrier()
    return str(cluster.kubectl("create", "token", "default").strip())


class Scraper:
    def __init__(self, cluster: Any, node: str, token: str) -> None:
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        self.cluster = cluster
        self.connection = HTTPSConnection(cluster.address(node), 10250, timeout=60, context=context)
        self.headers = {"Authorization": f"Bearer {token}", "Accept-Encoding": "gzip"}

    def close(self) -> None:
        self.connection.close()

    def page(self, path: str) -> bytes:
        with self.cluster.network():
            self.connection.request("GET", path, headers=self.headers)
        response = self.connection.getresponse()
        body = response.read()
        assert response.status == 200, f"{path}: {response.status} {body[:200]!r}"
        return gzip.decompress(body) if response.getheader("Content-Encoding") == "gzip" else body

    def series(self) -> int:
        """Scrapes all pages."""
        return sum(not line.startswith(b"#") for path in PAGES for line in self.page(path).splitlines())

    def containers(self) -> int:
        lines = self.page("/metrics/cadvisor").splitlines()
        return sum(each.startswith(b"container_memory_rss{") and b'container="web"' in each for each in lines)


def measure(cluster: Any, work: Callable[[], object]) -> tuple[Usage, float]:
    """What each process has used during the work, and the seconds that it took."""

    def usage() -> Usage:
        return {
            (node, service): process_usage.ticked_cpu_seconds(process_directory(cluster, node, service))
            for node in NODES
            for service in SERVICES
        }

    before, started = usage(), time.monotonic()
    work()
    return {key: value - before[key] for key, value in usage().items()}, time.monotonic() - started


def compare(
    report: Report, cluster: Any, scrapers: list[Scraper], pods: int, rounds: int, gap: float
) -> None:
    def add(name: str, values: list[float], target: str = "") -> None:
        report.add(Row(f"{pods} pods: {name}", values[0], values[1], target))

    def scrape(times: int, pause: float) -> None:
        for _ in range(times):
            due = time.monotonic() + pause
            for scraper in scrapers:
                scraper.series()
            time.sleep(max(0, due - time.monotonic()))

    real_nodes.wait_for(lambda: all(each.containers() == pods for each in scrapers), timeout=300, interval=2)
    add("series in a scrape", [each.series() for each in scrapers])
    # cAdvisor measures a new container more often than one that it has found to rest.
    scrape(2, gap)
    periodic, periodic_seconds = measure(cluster, lambda: scrape(rounds, gap))
    rest, rest_seconds = measure(cluster, lambda: time.sleep(2 * gap))
    # A server may have closed a connection that was idle for so long.
    for scraper in scrapers:
        scraper.close()
    scrape(1, 0)
    # cAdvisor reads limits again only after 5 s, so these scrapes cost it less than Prometheus' do.
    burst, burst_seconds = measure(cluster, lambda: scrape(10 * rounds, 0))
    for service in SERVICES:
        keys = [(node, service) for node in NODES]
        alone = [(burst[key] - rest[key] * burst_seconds / rest_seconds) / (10 * rounds) for key in keys]
        target = "≤ 0.33" if service == "kubelet" else ""
        add(f"{service}, one scrape, CPU ms", [max(0, each) * 1000 for each in alone], target)
        add(f"{service}, no scrapes, millicores", [rest[key] / rest_seconds * 1000 for key in keys])
        used = [periodic[key] / periodic_seconds * 1000 for key in keys]
        add(f"{service}, a scrape each {gap:g} s, millicores", used)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true", help="3 pods and short pauses, to see that it works")
    given = parser.parse_args()
    if not can_run("scrape"):
        return
    pods, rounds, gap = (3, 2, 2) if given.quick else (110, 4, 30)
    report = Report()
    with contextlib.ExitStack() as stack:
        commands = {NODES[1]: real_nodes.UPSTREAM_NODE}
        cluster = stack.enter_context(real_nodes.RealCluster(nodes=2, commands=commands))
        start_pods(cluster, pods)
        token = monitoring_token(cluster)
        scrapers = [stack.enter_context(contextlib.closing(Scraper(cluster, node, token))) for node in NODES]
        compare(report, cluster, scrapers, pods, rounds, gap)
        print(f"one master, one API server and two nodes on {os.cpu_count()} cores\n\n{report.table()}")
        report.save("scrape")


if __name__ == "__main__":
    main()
