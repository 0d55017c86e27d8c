"""A `MachineCluster` whose machines are in several subnets, with one pod on each.

with RoutedCluster({"master-1": "10.0.0.11", "node-1": "10.0.1.21"}) as cluster:
    pods = cluster.start_pods()
    with pods["node-1"].network.entered(): ...
"""

import dataclasses
import functools
import http.client
import os
from collections.abc import Mapping, Sequence
from typing import Any

from machine_cluster import MachineCluster
from namespace_hosts import Hosts
from proxy_node import Namespace

PODS = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      terminationGracePeriodSeconds: 1
      containers: [{name: web, image: localhost/tern-demo, imagePullPolicy: IfNotPresent}]
"""


@dataclasses.dataclass
class Pod:
    name: str
    addresses: list[str]
    network: Any


def fetch(network: Any, address: str, port: int) -> str:
    """The name of the pod that responds."""
    connection = http.client.HTTPConnection(address, port, timeout=5)
    try:
        with network.entered():
            connection.request("GET", "/")
        return connection.getresponse().read().decode().strip()
    finally:
        connection.close()


class RoutedCluster(MachineCluster):
    """Hosts that are named neither master-N nor node-N stay outside the cluster."""

    def __init__(
        self, addresses: Mapping[str, str], init_flags: str = "", families: Sequence[int] = (4,)
    ) -> None:
        self.masters = [name for name in addresses if name.startswith("master-")]
        self.nodes = [name for name in addresses if name.startswith("node-")]
        self.arbiters = [name for name in addresses if name.startswith("arbiter-")]
        self.init_flags, self.report = init_flags, {}
        self.hosts = Hosts(addresses, families)

    def enter(self, path: str) -> Any:
        namespace = Namespace(existing=path)  # type: ignore[no-untyped-call]
        self.stack.callback(os.close, namespace.descriptor)
        return namespace

    @functools.cached_property
    def networks(self) -> dict[str, Any]:
        """The network namespace of each host."""
        return {name: self.enter(f"/proc/{process}/ns/net") for name, process in self.hosts.processes.items()}

    def start_pods(self) -> dict[str, Pod]:
        """By the names of their machines."""
        count = len(self.masters + self.nodes)
        self.kubectl("apply --validate=false -f -", stdin=PODS)
        self.kubectl(f"wait daemonset/web --for=jsonpath={{.status.numberReady}}={count} --timeout=3m")
        pods = {}
        for pod in self.get("pods")["items"]:
            machine = pod["spec"]["nodeName"]
            (file,) = self.hosts.path(machine, "/run/netns").iterdir()
            addresses = [entry["ip"] for entry in pod["status"]["podIPs"]]
            pods[machine] = Pod(pod["metadata"]["name"], addresses, self.enter(str(file)))
        return pods
