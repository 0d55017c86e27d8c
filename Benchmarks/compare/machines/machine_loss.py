"""How long the Kubernetes API is away when a machine falls silent, beside kubeadm's control plane.

docs/benchmarks/failover.md has the method. It fails if Tern loses a write, a node or a request to a Service,
restarts a container, or breaks the API's guarantees. All but `up` need root. TERN and ETCD in the environment
name the programs' files.
"""

import argparse
import contextlib
import functools
import json
import os
import statistics
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import api_history
import machine_clusters
import namespace_hosts
import polling
from api_clients import (
    CONFIG_MAPS,
    FAILURES,
    SELECTOR,
    Client,
    ConnectingWriter,
    Server,
    Visitor,
    Watcher,
    Writer,
    call,
)
from machine_clusters import Cluster, KubectlProxy

SYSTEMS: dict[str, tuple[str, Callable[[], contextlib.AbstractContextManager[Cluster]]]] = {
    "up": ("Tern, `tern up`", machine_clusters.local),
    "init": ("Tern, `tern init`", machine_clusters.initialized),
    "tern": ("Tern, separate units", machine_clusters.deployed),
    "subnets": ("Tern, three subnets", machine_clusters.routed),
    "subnets-node": (
        "Tern, three subnets, a node",
        functools.partial(machine_clusters.routed, loses_node=True),
    ),
    "kubeadm": ("kubeadm, haproxy, keepalived", machine_clusters.upstream),
}
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
PODS = "/api/v1/namespaces/default/pods"
SCHEDULING = "A new Deployment has a bound pod"
# In seconds. Each outage outlasts the components' Leases, and each master's first outlasts the nodes' too.
OUTAGE, LONG_OUTAGE = 3, 15
TIMEOUT = 180
Gaps = dict[str, list[float]]


def request(server: Server, method: str, path: str, body: Any = None, accepting: int = 200) -> Any:
    """Repeats it, on a new connection each time, until it succeeds or has the status `accepting`."""

    def attempt() -> bytes | None:
        with contextlib.closing(server.connection()) as connection:
            connection.timeout = 5
            status, content = call(connection, method, path, body)
            return content if status < 300 or status == accepting else None

    return json.loads(polling.eventually(attempt, TIMEOUT, f"{method} {path}", ignoring=FAILURES))


def schedule(api: Server, name: str) -> float:
    """When a new Deployment had a pod on a node, which takes two controllers and the scheduler."""
    container = {"name": "app", "image": "localhost/tern-demo"}
    pod = {
        "containers": [container],
        "tolerations": [{"operator": "Exists"}],
        "terminationGracePeriodSeconds": 0,
    }
    labels = {"app": name}
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    request(api, "POST", DEPLOYMENTS, {"metadata": {"name": name}, "spec": spec}, accepting=409)
    bound = f"{PODS}?labelSelector=app%3D{name}&fieldSelector=spec.nodeName!%3D"
    polling.eventually(lambda: request(api, "GET", bound)["items"], TIMEOUT, f"{name} has a bound pod")
    return time.monotonic()


class Clients:
    """The clients of each row of the table."""

    def __init__(self, cluster: Cluster) -> None:
        self.rows: dict[str, list[Client]] = {}
        self.proxies = [KubectlProxy(cluster.kubeconfig) for _ in cluster.servers]
        service = Server(machine_clusters.SERVICE_IP, 443, cluster.api.context)
        for kind, title in (Writer, "Writes on kept connections"), (Watcher, "Watches"):
            self.start(f"{title}, HTTP/1.1", kind, [cluster.api] * 6)
            self.start(f"{title}, client-go", kind, [proxy.server for proxy in self.proxies])
            if cluster.pod:
                with namespace_hosts.network_of(cluster.pod):
                    self.start(f"{title} from a pod", kind, [service] * 3)
        self.start("Writes on new connections", ConnectingWriter, [cluster.api])
        if cluster.pod:
            with namespace_hosts.network_of(cluster.pod):
                self.start("Writes on new connections from a pod", ConnectingWriter, [service])
        self.all = [client for clients in self.rows.values() for client in clients]

    def start(self, row: str, kind: type[Client], servers: list[Server]) -> None:
        self.rows[row] = [kind(server) for server in servers]
        for client in self.rows[row]:
            client.start()

    def reconnect(self) -> None:
        """Clients stay where they are, so only new connections give the last victim its share again."""
        for proxy in self.proxies:
            proxy.stop()
            proxy.start()
        for client in self.all:
            client.reconnect()
        slowest(self.all, time.monotonic() + 0.5)

    def close(self) -> None:
        for client in self.all:
            client.stopping.set()
            client.reconnect()
        for proxy in self.proxies:
            proxy.stop()


def slowest(clients: list[Client], fault: float) -> float:
    polling.eventually(lambda: all(client.gap(fault) for client in clients), TIMEOUT, "clients resume")
    return max(client.gap(fault) or 0 for client in clients)


def play_rounds(cluster: Cluster, clients: Clients, rounds: int) -> Gaps:
    gaps: Gaps = {}
    schedule(cluster.api, "first")
    for number in range(rounds):
        for server in cluster.servers:
            request(server, "GET", "/api/v1/namespaces/default")
        # haproxy needs two checks, 2 s apart, to use a server again.
        time.sleep(5)
        clients.reconnect()
        with cluster.lose_machine(number) as survivor:
            fault = time.monotonic()
            bound = schedule(survivor, f"round-{number}") - fault
            found = {row: slowest(each, fault) for row, each in clients.rows.items()} | {SCHEDULING: bound}
            outage = LONG_OUTAGE if number < len(cluster.servers) else OUTAGE
            time.sleep(max(0, fault + outage - time.monotonic()))
        request(survivor, "DELETE", f"{DEPLOYMENTS}/round-{number}", accepting=404)
        print(f"round {number + 1}:", *(f"{gap:.3f}" for gap in found.values()), file=sys.stderr)
        for row, gap in found.items():
            gaps.setdefault(row, []).append(gap)
    return gaps


def measure(cluster: Cluster, rounds: int) -> Gaps:
    with contextlib.closing(Clients(cluster)) as clients:
        gaps = play_rounds(cluster, clients, rounds)
    acknowledged = {name for client in clients.all for _, _, name in list(client.seen)}
    stored = {
        item["metadata"]["name"] for item in request(cluster.api, "GET", f"{CONFIG_MAPS}?{SELECTOR}")["items"]
    }
    if lost := acknowledged - stored:
        sys.exit(f"{len(lost)} acknowledged writes were lost, such as {min(lost)}")
    print(f"None of {len(acknowledged):,} acknowledged writes was lost.", file=sys.stderr)
    return gaps


def workload_state(api: Server) -> list[Any]:
    """What changes if a node becomes unready, or a container of the Service is restarted or replaced."""
    # A machine that is cut off takes its own Node with it. That is a master, or a cordoned node.
    nodes = request(api, "GET", "/api/v1/nodes?labelSelector=!node-role.kubernetes.io/control-plane")["items"]
    nodes = [node for node in nodes if not node["spec"].get("unschedulable")]
    pods = request(api, "GET", f"{PODS}?labelSelector=app%3Dweb")["items"]
    conditions = [each for node in nodes for each in node["status"]["conditions"] if each["type"] == "Ready"]
    return [
        *((condition["status"], condition["lastTransitionTime"]) for condition in conditions),
        *(status["containerID"] for pod in pods for status in pod["status"]["containerStatuses"]),
    ]


@contextlib.contextmanager
def unharmed(cluster: Cluster) -> Iterator[None]:
    """Exits unless the nodes, the pods, the Service and the API's guarantees outlast the block."""
    before = workload_state(cluster.api)
    visitor = cluster.service and Visitor(cluster.service)
    if visitor:
        visitor.start()
    addresses = [(server.host, server.port) for server in (cluster.api, *cluster.servers)]
    assert cluster.api.context
    with api_history.ApiHistory(addresses, cluster.api.context) as history:
        yield
    if visitor:
        visitor.stopping.set()
        if visitor.failures:
            sys.exit(f"{len(visitor.failures)} requests to the Service failed")
        print(f"None of {len(visitor.seen):,} requests to the Service failed.", file=sys.stderr)
    if (after := workload_state(cluster.api)) != before:
        sys.exit(f"nodes or containers have changed from {before} to {after}")
    history.check()
    print(f"None of {len(after)} nodes and containers changed. The checker found nothing.", file=sys.stderr)


def print_table(columns: dict[str, Gaps]) -> None:
    def cell(gaps: list[float] | None) -> str:
        return f"{statistics.median(gaps):.2f}, {max(gaps):.2f}" if gaps else ""

    print("| Median, maximum (s) |", " | ".join(columns), "|\n|---|" + "--:|" * len(columns))
    for row in dict.fromkeys(row for gaps in sorted(columns.values(), key=len, reverse=True) for row in gaps):
        print(f"| {row} |", " | ".join(cell(gaps.get(row)) for gaps in columns.values()), "|")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--quick", action="store_const", const=3, dest="rounds", help="three rounds")
    parser.add_argument("--only", nargs="+", choices=SYSTEMS, default=list(SYSTEMS))
    arguments = parser.parse_args()
    columns = {}
    for system in arguments.only:
        title, running = SYSTEMS[system]
        if system != "up" and os.geteuid() != 0:
            print(f"{title}: skipped, because namespaces need root", file=sys.stderr)
            continue
        print(title, file=sys.stderr)
        with running() as cluster, contextlib.nullcontext() if system == "kubeadm" else unharmed(cluster):
            columns[title] = measure(cluster, arguments.rounds)
    print_table(columns)


if __name__ == "__main__":
    main()
