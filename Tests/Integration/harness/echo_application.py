"""The echo Service on three machines, and what the machines say of each other."""

import itertools
import socket
from pathlib import Path
from typing import Any

import echo_service
from echo_service import ask, connect
from polling import eventually
from routed_cluster import RoutedCluster

# For `tern init`.
FLAGS = "--pods-on-masters always --load-balancer-pool 10.0.0.192/27"


class Application:
    def __init__(self, cluster: RoutedCluster) -> None:
        self.cluster, self.hosts, self.pods = cluster, cluster.hosts, cluster.start_pods()
        cluster.stack.enter_context(echo_service.serving(self.pods))
        self.outside = cluster.enter(f"/proc/{cluster.hosts.switch.pid}/ns/net")
        services = echo_service.manifest("echo", "app: web", "type: LoadBalancer")
        services += echo_service.manifest("headless", "app: web", "clusterIP: None")
        cluster.kubectl("apply --validate=false -f -", stdin=services)
        cluster.kubectl("wait service/echo --for=condition=tern.dev/AddressHeld --timeout=2m")
        service = cluster.get("service echo")
        self.cluster_ip = service["spec"]["clusterIP"]
        self.public_ip = service["status"]["loadBalancer"]["ingress"][0]["ip"]

    def reach(self, network: Any, address: str, machine: str, kind: int = socket.SOCK_STREAM) -> Any:
        """A connection that has ended up at that machine's pod."""

        def attempt() -> socket.socket | None:
            client = self.cluster.stack.enter_context(connect(network, address, kind))
            if ask(client, 2) == machine:
                return client
            client.close()
            return None

        return eventually(attempt, 60, f"{address} leads to {machine}", ignoring=(OSError,))

    def silent(self) -> dict[str, str]:
        nodes = self.cluster.get("nodes -l tern.dev/silent")["items"]
        return {node["metadata"]["name"]: node["metadata"]["labels"]["tern.dev/silent"] for node in nodes}

    def reports(self) -> dict[str, str | None]:
        nodes = [node["metadata"] for node in self.cluster.get("nodes")["items"]]
        return {node["name"]: node["annotations"].get("tern.dev/neighbors") for node in nodes}

    def holder(self) -> Any:
        return self.cluster.get("service echo")["status"]["conditions"][0]["message"].split()[-1]

    def is_pinging(self, machine: str) -> bool:
        """It has a raw socket for each other machine, below the table's heading."""
        sockets = Path(f"/proc/{self.hosts.processes[machine]}/net/raw").read_text()
        return len(sockets.splitlines()) >= len(self.pods)

    def wait_until_calm(self) -> None:
        def is_calm() -> bool:
            return set(self.reports().values()) == {""} and not self.silent()

        eventually(is_calm, 120, "no node is reported", ignoring=(AssertionError,))
        eventually(lambda: all(map(self.is_pinging, self.pods)), 60, "all machines ping each other")
        for pod, machine in itertools.product(self.pods.values(), self.pods):
            self.reach(pod.network, self.cluster_ip, machine).close()
