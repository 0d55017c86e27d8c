"""A cluster of `tern up` with two API servers, what its processes use, and clients that time it."""

import dataclasses
import http.client
import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any, Self

import process_usage
import scenarios
from api_clients import FAILURES, Server, call
from cluster import Cluster, free_ports
from kube import administrator
from polling import eventually
from steady_clients import Client, RequestError
from up_cluster import UpCluster


def percentile(values: list[float], fraction: float) -> float:
    return sorted(values)[min(int(len(values) * fraction), len(values) - 1)]


class API:
    """One kept connection, for one thread."""

    def __init__(self, server: Server) -> None:
        self.server, self.connection = server, server.connection()

    def request(self, method: str, path: str, body: Any = None) -> tuple[int, bytes]:
        try:
            return call(self.connection, method, path, body)
        except FAILURES:
            # The server closes a connection that was idle for long.
            self.connection.close()
            return call(self.connection, method, path, body)

    def send(self, method: str, path: str, body: Any = None) -> Any:
        status, data = self.request(method, path, body)
        if status >= http.HTTPStatus.MULTIPLE_CHOICES:
            raise RequestError(f"{method} {path}: {status} {data[:500]!r}")
        return json.loads(data)

    def watch(self, path: str, query: str = "") -> Iterator[bytes]:
        """The objects as they are, and then their changes, on a connection of its own."""
        connection = self.server.connection()
        connection.timeout = None
        try:
            connection.request("GET", f"{path}?watch=true&{query}")
            yield from connection.getresponse()
        except FAILURES:
            return
        finally:
            connection.close()

    def add_namespace(self, name: str) -> None:
        self.send("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
        account = f"/api/v1/namespaces/{name}/serviceaccounts/default"
        eventually(
            lambda: self.request("GET", account)[0] == http.HTTPStatus.OK, 60, f"{name} has its account"
        )


class TimedClient(Client):
    """Repeats a measurement in the namespace `probe`, and keeps how long each took."""

    def __init__(self, server: Server) -> None:
        super().__init__((server.host, server.port))
        self.api = API(server)
        self.seconds: list[float] = []

    def step(self) -> None:
        self.seconds.append(self.measure())

    def measure(self) -> float:
        raise NotImplementedError

    def recover(self) -> None:
        print(f"! {self.failures[-1]}", file=sys.stderr)

    def finish(self) -> list[float]:
        eventually(lambda: self.seconds or self.failures or not self.is_alive(), 600, "a first measurement")
        has_crashed = not self.is_alive()
        self.stopping.set()
        self.join()
        if has_crashed or not self.seconds:
            raise RuntimeError(f"the {type(self).__name__.lower()} has failed; see above")
        return self.seconds


class Writer(TimedClient):
    pause = 0.05

    def measure(self) -> float:
        body = {"metadata": {"name": "written"}, "data": {"at": str(time.time())}}
        started = time.monotonic()
        self.api.send("PUT", "/api/v1/namespaces/probe/configmaps/written", body)
        return time.monotonic() - started


class Probe(TimedClient):
    """Creates a Deployment of one replica, and waits until it is available."""

    pause = 1
    PATH = "/apis/apps/v1/namespaces/probe/deployments"

    def measure(self) -> float:
        name, started = f"probe{time.monotonic_ns()}", time.monotonic()
        self.api.send("POST", self.PATH, scenarios.workload("Deployment", name, replicas=1))
        only = f"fieldSelector=metadata.name%3D{name}"
        while not any(b'"availableReplicas":1' in line for line in self.api.watch(self.PATH, only)):
            time.sleep(0.1)
        seconds = time.monotonic() - started
        self.api.send("DELETE", f"{self.PATH}/{name}")
        return seconds


@dataclasses.dataclass
class Usage:
    cpu_seconds: float = 0
    resident_mebibytes: float = 0
    anonymous_mebibytes: float = 0
    # Those that it has served, if it is an API server.
    requests: float = 0

    def add(self, process: int) -> None:
        memory = process_usage.mebibytes(process)
        self.cpu_seconds += process_usage.cpu_seconds(process)
        self.resident_mebibytes += memory["VmRSS"]
        self.anonymous_mebibytes += memory["RssAnon"]


def total(metrics: bytes, name: str) -> float:
    return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (\S+)$", metrics.decode(), re.MULTILINE)))


class ObservedCluster:
    """With the processes and the timeouts of cluster.conf.example."""

    # Nodes that register at once. Kubernetes' own scale tests also add them gradually.
    BATCH = 2500

    def __init__(self, binary: str, nodes: int) -> None:
        self.balancer, *self.replicas = free_ports(3)
        replicas = json.dumps([f"127.0.0.1:{port}" for port in self.replicas])
        config = f"""
            kubernetes = {{ address = "127.0.0.1:{self.balancer}", replicas = {replicas} }}
            nodes = {{ count = {nodes}, runtime = "simulated" }}
            """
        self.nodes, self.up = nodes, UpCluster(Cluster(config=config, failover=True))
        self.up.masters.binary = os.path.abspath(binary)

    def __enter__(self) -> Self:
        try:
            self.start()
            self.server = Server("127.0.0.1", self.balancer, administrator(self.up.kubeconfig.parent))
            api = API(self.server)
            api.add_namespace("probe")
            api.send("POST", "/api/v1/namespaces/probe/configmaps", {"metadata": {"name": "written"}})
            self.settle()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        for process in self.up.processes:
            process.kill()
            process.wait()
        self.up.run(self.up.masters.binary, "down")
        self.up.masters.close()

    def start(self) -> None:
        done = self.up.run(self.up.masters.binary, "up", "--detach", "--dashboard=off")
        if done.returncode != 0:
            raise RuntimeError(f"`tern up` has failed:\n{done.stdout}{done.stderr}")

    def grow(self, nodes: int) -> None:
        """Adds nodes that renew their Leases every 10 s, as upstream's kubelet does."""
        api = API(self.server)
        while self.nodes < nodes:
            first, self.nodes = self.nodes + 1, min(self.nodes + self.BATCH, nodes)
            command = [self.up.masters.binary, "node", f"--kubeconfig={self.up.kubeconfig}"]
            command += ["--lease-duration=40s", "--no-normal-events", "--no-volume-provisioner"]
            command += [f"--simulated={self.nodes - first + 1}", f"--first-index={first}"]
            with open(self.up.data / "added-nodes.log", "ab") as log:
                self.up.processes.append(subprocess.Popen(command, stdout=log, stderr=log))
            path = f"/api/v1/nodes/node-{self.nodes}"
            eventually(
                lambda: b"podCIDR" in api.request("GET", path)[1],  # noqa: B023
                300,
                f"{self.nodes:,} nodes have registered",
                interval=0.25,
            )
        self.settle()

    def settle(self) -> None:
        """Waits until no node has been written for a second."""
        counts = [-1.0]

        def is_settled() -> bool:
            counts.append(self.requests('resource="nodes"'))
            return counts[-1] == counts[-2]

        eventually(is_settled, 300, "the nodes come to rest", interval=1)

    def metrics(self, port: int) -> bytes:
        return API(dataclasses.replace(self.server, port=port)).request("GET", "/metrics")[1]

    def requests(self, label: str) -> float:
        lines = (line for port in self.replicas for line in self.metrics(port).splitlines())
        return total(b"\n".join(line for line in lines if label.encode() in line), "apiserver_request_total")

    def elections(self) -> int:
        """Of the store's leader, the scheduler and the controller manager."""
        pages = (member.get("/metrics", timeout=30) for member in self.up.masters.members)
        changes = max(total(str(page).encode(), "etcd_server_leader_changes_seen_total") for page in pages)
        api, path = API(self.server), "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/"
        leases = (api.send("GET", path + name) for name in ("kube-scheduler", "kube-controller-manager"))
        return int(changes + sum(lease["spec"].get("leaseTransitions", 0) for lease in leases))

    def usage(self) -> dict[str, Usage]:
        """By process, with the simulated nodes added up."""
        masters = {member.name for member in self.up.masters.members}
        files = sorted(self.up.masters.directory.rglob("tern.pid"))
        processes = [(file.parent.name, int(file.read_text())) for file in files]
        processes += [("nodes", process.pid) for process in self.up.processes]
        usage: dict[str, Usage] = {}
        for name, process in [*processes, ("this script", os.getpid())]:
            title = "nodes" if name.startswith("node") else f"master-{name}" if name in masters else name
            usage.setdefault(title, Usage()).add(process)
        for number, port in enumerate(self.replicas, 1):
            usage[f"apiserver-{number}"].requests = total(self.metrics(port), "apiserver_request_total")
        return usage
