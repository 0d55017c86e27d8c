"""A node that enforces NetworkPolicies, in network namespaces that nothing else can reach. It needs root.

    remote ---- node ---- cni0 ---- pods
    10.244.2.2            10.244.1.1

`remote` stands for another node's pod. The caller stands in for the kubelet and the runtime. The API server
listens on the node's loopback interface, and `tern node-network` has a node's own credentials.
"""

import contextlib
import dataclasses
import json
import os
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any, Self

from cluster import tern_binary
from control_plane import Process
from kube import Kube, trusting
from polling import eventually
from proxy_node import Namespace
from upstream import Client

GATEWAYS = ("10.244.1.1", "fd00:244:1::1")
REMOTE = ("10.244.2.2", "fd00:244:2::2")


def pods_path(namespace: str) -> str:
    return f"/api/v1/namespaces/{namespace}/pods"


def policies_path(namespace: str) -> str:
    return f"/apis/networking.k8s.io/v1/namespaces/{namespace}/networkpolicies"


def local_addresses(number: int) -> tuple[str, str]:
    return f"10.244.1.{number}", f"fd00:244:1::{number}"


def create_pod(
    api: Any, namespace: str, name: str, labels: dict[str, str], remote: tuple[str, ...] = ()
) -> dict[str, Any]:
    """A pod of this node, or of another with the addresses `remote`. Its port 8080/UDP is named web."""
    container = {
        "name": "main",
        "image": "none",
        "env": [{"name": "PASSWORD", "value": "secret"}],
        "ports": [{"name": "web", "containerPort": 8080, "protocol": "UDP"}],
    }
    spec = {"nodeName": "other" if remote else "node", "containers": [container]}
    pod = api.done("POST", pods_path(namespace), {"metadata": {"name": name, "labels": labels}, "spec": spec})
    if remote:
        pod["status"] = {"phase": "Running", "podIP": remote[0], "podIPs": [{"ip": ip} for ip in remote]}
        api.done("PUT", f"{pods_path(namespace)}/{name}/status", pod)
    return dict(pod)


@dataclasses.dataclass
class Sandbox:
    network: Any
    port: str
    addresses: tuple[str, str]


class PolicyNode:
    def __init__(self) -> None:
        self.closing = contextlib.ExitStack()
        self.node, self.remote = self.namespace(), self.namespace()
        self.ports = 0

    def namespace(self) -> Any:
        namespace = Namespace()
        self.closing.callback(os.close, namespace.descriptor)
        return namespace

    def __enter__(self) -> Self:
        with self.closing as closing:
            self.link()
            options = ["--authorize-node-components", "--no-controllers"]
            with self.node.entered():
                self.kube = closing.enter_context(
                    Kube(options=[*options, "--disable-admission-plugins=ServiceAccount"])
                )
            self.api = self.client()
            self.results = self.kube.directory / "cni/results"
            self.results.mkdir(parents=True)
            addresses = [{"type": "InternalIP", "address": ip} for ip in ("172.30.0.1", "fd00:30::1")]
            spec = {"podCIDR": "10.244.1.0/24", "podCIDRs": ["10.244.1.0/24", "fd00:244:1::/64"]}
            node = {"metadata": {"name": "node"}, "spec": spec, "status": {"addresses": addresses}}
            self.api.done("POST", "/api/v1/nodes", node)
            command = [tern_binary(), "node-network", f"--kubeconfig={self.write_kubeconfig()}"]
            command += ["--hostname-override=node", "--cluster-cidr=10.244.0.0/16,fd00:244::/32"]
            command += [
                f"--cni-cache-dir={self.results.parent}",
                f"--cni-conf-dir={self.results.parent}/net.d",
                f"--wireguard-dir={self.results.parent}/wireguard",
            ]
            self.agent = Process(self.kube.directory, "node-network", command)
            closing.callback(lambda: self.agent.process and self.agent.kill())
            self.closing = closing.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self.closing.close()

    def link(self) -> None:
        self.node.set("ipv4/ip_forward", 1)
        self.node.set("ipv6/conf/all/forwarding", 1)
        self.node.ip(
            "link add cni0 address 02:00:00:00:00:01 type bridge mcast_snooping 0",
            f"address add {GATEWAYS[0]}/24 dev cni0",
            f"address add {GATEWAYS[1]}/64 dev cni0 nodad",
            "link set cni0 up",
            f"link add uplink type veth peer name eth0 netns {self.remote.path}",
            "address add 172.30.0.1/24 dev uplink",
            "address add fd00:30::1/64 dev uplink nodad",
            "link set uplink up",
            "route add default via 172.30.0.2",
            "route add ::/0 via fd00:30::2",
        )
        self.remote.ip(
            "address add 172.30.0.2/24 dev eth0",
            "address add fd00:30::2/64 dev eth0 nodad",
            "link set eth0 up",
            *(f"address add {address} dev lo" for address in REMOTE),
            "route add default via 172.30.0.1",
            "route add ::/0 via fd00:30::1",
        )

    def write_kubeconfig(self) -> Path:
        keys, base = self.kube.credentials, self.kube.directory / "node"
        command = [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
        ]
        command += ["-subj", "/O=system:nodes/CN=system:node:node", "-CA", f"{keys}/ca.crt"]
        command += ["-CAkey", f"{keys}/ca.key", "-keyout", f"{base}.key", "-out", f"{base}.crt"]
        command += ["-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=clientAuth"]
        subprocess.run(command, check=True, capture_output=True)
        cluster = {"server": self.kube.replicas[0].url, "certificate-authority": f"{keys}/ca.crt"}
        user = {"client-certificate": f"{base}.crt", "client-key": f"{base}.key"}
        config = {
            "current-context": "node",
            "clusters": [{"name": "node", "cluster": cluster}],
            "users": [{"name": "node", "user": user}],
            "contexts": [{"name": "node", "context": {"cluster": "node", "user": "node"}}],
        }
        path = Path(f"{base}.kubeconfig")
        path.write_text(json.dumps({"apiVersion": "v1", "kind": "Config", **config}))
        return path

    def client(self, as_node: bool = False) -> Any:
        """A client of the API server that also reconnects inside the node."""
        base = self.kube.directory / "node"
        context = trusting(self.kube.credentials, f"{base}.crt", f"{base}.key") if as_node else None
        client = Client(self.kube.replicas[0], context)
        connect = client.connection.connect

        def connect_inside() -> None:
            with self.node.entered():
                connect()

        client.connection.connect = connect_inside
        return client

    def start(self, process: Any) -> None:
        with self.node.entered():
            process.start()

    def until(self, condition: Callable[[], Any], what: str, timeout: float = 30) -> Any:
        return eventually(condition, timeout, lambda: f"{what}\n{self.agent.log_tail()}", interval=0.01)

    def plug(self, number: int) -> Sandbox:
        """Does what the bridge plugin does. The node knows nothing of the sandbox until `record`."""
        self.ports += 1
        sandbox = Sandbox(self.namespace(), f"veth{self.ports}", local_addresses(number))
        self.node.ip(
            f"link add {sandbox.port} type veth peer name eth0 netns {sandbox.network.path}",
            f"link set {sandbox.port} master cni0 up",
            f"link set {sandbox.port} type bridge_slave hairpin on",
        )
        sandbox.network.set("ipv4/conf/eth0/arp_notify", 1)
        sandbox.network.set("ipv6/conf/eth0/ndisc_notify", 1)
        sandbox.network.ip(
            f"link set eth0 address 02:00:00:00:01:{number:02x}",
            f"address add {sandbox.addresses[0]}/24 dev eth0",
            f"address add {sandbox.addresses[1]}/64 dev eth0 nodad",
            f"address add fe80::{number}/64 dev eth0 nodad",
            "link set eth0 up",
            f"route add default via {GATEWAYS[0]}",
            f"route add ::/0 via {GATEWAYS[1]}",
        )
        return sandbox

    def record(self, sandbox: Sandbox, pod: dict[str, Any]) -> None:
        """Writes the runtime's record of the sandbox."""
        arguments = [[f"K8S_POD_{key.upper()}", pod["metadata"][key]] for key in ("namespace", "name", "uid")]
        result = {
            "interfaces": [{"name": "cni0"}, {"name": sandbox.port}, {"name": "eth0", "sandbox": "/pod"}],
            "ips": [{"address": f"{address}/24"} for address in sandbox.addresses],
        }
        content = {"kind": "cniCacheV1", "cniArgs": arguments, "result": result}
        (self.results / f"tern-{sandbox.port}-eth0").write_text(json.dumps(content))

    def unplug(self, sandbox: Sandbox) -> None:
        self.node.ip(f"link delete {sandbox.port}")
        (self.results / f"tern-{sandbox.port}-eth0").unlink(missing_ok=True)
