"""The clusters of machine_loss.py and stability.py, and how each loses a machine."""

import contextlib
import dataclasses
import functools
import http
import json
import os
import re
import signal
import ssl
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any

import cluster
import deploying_guide as guide
import kube
import kubeadm_masters
import machine_cluster
import namespace_hosts
import polling
import routed_cluster
import up_cluster
from api_clients import FAILURES, Server, call

SERVICE_IP = "10.96.0.1"
POOL_FLAG = "--load-balancer-pool 10.0.0.192/27"
# Each master has a subnet of its own. node-1 holds the Service's address, because the pool is on its link.
SUBNETS = {
    "master-1": "10.0.0.11",
    "master-2": "10.0.1.12",
    "master-3": "10.0.2.13",
    "node-1": "10.0.0.21",
    "node-2": "10.0.1.22",
    "balancer": "10.0.3.5",
}
ENDPOINT = (SUBNETS["balancer"], 6443)


@dataclasses.dataclass
class Cluster:
    # The one address of the API, and the API servers behind it.
    api: Server
    servers: list[Server]
    kubeconfig: Path
    # Takes away the machine of a round, given the round's number, and yields an API server that survives.
    lose_machine: Callable[[int], contextlib.AbstractContextManager[Server]]
    # Only where machines are namespaces.
    hosts: Any = None
    # Only with real nodes: a Service's load balancer, and a process in one of its pods.
    service: Server | None = None
    pod: int | None = None

    def kubectl(self, *arguments: str) -> str:
        return subprocess.check_output([kube.KUBECTL, "--kubeconfig", self.kubeconfig, *arguments], text=True)


class KubectlProxy:
    """A way to the API through the kept HTTP/2 connection of client-go."""

    def __init__(self, kubeconfig: Path) -> None:
        self.kubeconfig = kubeconfig
        self.server = Server("127.0.0.1", 0)
        self.start()

    def start(self) -> None:
        command = [
            str(kube.KUBECTL),
            f"--kubeconfig={self.kubeconfig}",
            "proxy",
            f"--port={self.server.port}",
        ]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
        assert self.process.stdout
        self.server = Server("127.0.0.1", int(self.process.stdout.readline().rpartition(":")[2]))

    def stop(self) -> None:
        self.process.kill()
        self.process.communicate()


def metric(text: str, *words: str) -> float:
    """The sum of the samples whose lines have all these words."""
    lines = (line for line in text.splitlines() if not line.startswith("#"))
    return sum(float(line.split()[-1]) for line in lines if all(word in line for word in words))


@contextlib.contextmanager
def local() -> Iterator[Cluster]:
    """`tern up`. A round freezes the store's leader, the busiest API server and the active components."""
    port, *replicas = cluster.free_ports(4)
    addresses = json.dumps([f"127.0.0.1:{replica}" for replica in replicas])
    config = f"""
        kubernetes = {{ address = "127.0.0.1:{port}", replicas = {addresses} }}
        nodes = {{ count = 2, runtime = "simulated" }}
        """
    up = up_cluster.UpCluster(cluster.Cluster(size=3, config=config, failover=True))

    def creations(replica: int) -> float:
        text = up.kubectl(f"--server=https://127.0.0.1:{replica}", "get", "--raw=/metrics")
        return metric(text, "apiserver_request_total{", '"configmaps"', '"POST"')

    def active(component: str) -> str:
        holder = up.kubectl("-n=kube-system", "get", "lease", component, "-o=jsonpath={.spec.holderIdentity}")
        return str(holder.partition("_")[0])

    @contextlib.contextmanager
    def freeze(_: int) -> Iterator[Server]:
        before = [creations(replica) for replica in replicas]
        time.sleep(1)
        shares = [creations(replica) - count for replica, count in zip(replicas, before, strict=True)]
        leader = next(member for member in up.masters.members if member.is_leader())
        busiest = shares.index(max(shares))
        names = f"apiserver-{busiest + 1}", active("kube-scheduler"), active("kube-controller-manager")
        directories = leader.data, *(up.data / name for name in names)
        with contextlib.ExitStack() as stack:
            for victim in [int((directory / "tern.pid").read_text()) for directory in directories]:
                stack.callback(os.kill, victim, signal.SIGCONT)
                os.kill(victim, signal.SIGSTOP)
            yield servers[busiest - 1]

    try:
        up.tern("up", "--detach")
        context = kube.administrator(up.kubeconfig.parent)
        api, *servers = (Server("127.0.0.1", each, context) for each in (port, *replicas))
        yield Cluster(api, servers, up.kubeconfig, freeze)
    finally:
        up.run(up.masters.binary, "down")
        up.masters.close()


def on_hosts(
    hosts: Any,
    context: ssl.SSLContext,
    kubeconfig: str,
    api: tuple[str, int] = guide.API_ADDRESS,
    victims: Sequence[str] = tuple(guide.MASTERS),
) -> Cluster:
    """A round cuts off one of the victims, each in turn."""
    copy = hosts.directory / "admin.conf"
    copy.write_text(hosts.run(["master-1"], f"cat {kubeconfig}"))
    servers = [Server(hosts.addresses[master], 6443, context) for master in guide.MASTERS]

    @contextlib.contextmanager
    def cut_off(number: int) -> Iterator[Server]:
        with hosts.cut_off(victims[number % len(victims)]):
            yield servers[(number + 1) % len(servers)]

    return Cluster(Server(*api, context), servers, copy, cut_off, hosts)


def processes_of(hosts: Any, host: str) -> list[int]:
    """Those of its containers too."""
    found = []
    for cgroups in Path("/proc").glob("[0-9]*/cgroup"):
        with contextlib.suppress(OSError):
            if f"/tern-host-{os.getpid()}-{host}" in cgroups.read_text():
                found.append(int(cgroups.parent.name))
    return found


def process_in_pod(hosts: Any, address: str) -> int:
    for process in (process for node in guide.NODES for process in processes_of(hosts, node)):
        with contextlib.suppress(OSError):
            if re.search(
                rf"{re.escape(address)}\s+/32 host LOCAL", Path(f"/proc/{process}/net/fib_trie").read_text()
            ):
                return process
    raise LookupError(f"no pod has the address {address}")


@contextlib.contextmanager
def serving(hosts: Any, kubeconfig: str, **layout: Any) -> Iterator[Cluster]:
    """Tern on hosts that serve the Service `web`. The caller runs on their switch."""
    context = kube.administrator(hosts.directory / "master-1/lib/tern/kubernetes")
    tern = on_hosts(hosts, context, kubeconfig, **layout)
    with namespace_hosts.network_of(hosts.switch.pid):
        address = tern.kubectl("get", "service/web", "-o=jsonpath={.status.loadBalancer.ingress[0].ip}")
        tern.service = Server(address, 80)
        address = tern.kubectl("get", "pods", "-l=app=web", "-o=jsonpath={.items[0].status.podIP}")
        tern.pod = process_in_pod(hosts, address)
        yield tern


def start_service(machines: Any) -> None:
    # The masters take pods until they have noticed the first node.
    tainted = "jsonpath={.spec.taints[0].key}=node-role.kubernetes.io/control-plane"
    machines.kubectl(f"wait node {' '.join(machines.masters)} --for='{tainted}' --timeout=2m")
    machines.kubectl("create deployment web --image=localhost/tern-demo --replicas=2")
    machines.kubectl("expose deployment web --port=80 --target-port=8080 --type=LoadBalancer")
    machines.kubectl("rollout status deployment/web --timeout=2m")
    machines.kubectl("wait service/web --for=condition=tern.dev/AddressHeld --timeout=2m")


@contextlib.contextmanager
def initialized() -> Iterator[Cluster]:
    """The cluster of `tern init` and `tern join`."""
    with machine_cluster.MachineCluster(len(guide.MASTERS), len(guide.NODES), POOL_FLAG) as machines:
        start_service(machines)
        with serving(machines.hosts, machine_cluster.ADMIN_KUBECONFIG) as tern:
            yield tern


class BalancedCluster(routed_cluster.RoutedCluster):
    def build(self) -> None:
        servers = ",".join(f"{SUBNETS[master]}:6443" for master in self.masters)
        command = f"tern balance --listen 0.0.0.0:{ENDPOINT[1]} --servers {servers}"
        self.hosts.run(["balancer"], f"{command} >/var/log/balancer.log 2>&1 &")
        super().build()


@contextlib.contextmanager
def routed(loses_node: bool = False) -> Iterator[Cluster]:
    """`tern init --endpoint`, with masters in three subnets and a load balancer in a fourth.

    With `loses_node` each round cuts off a third node. It is cordoned, so the Service has no pod there.
    """
    spare = {"node-3": "10.0.2.23"} if loses_node else {}
    with BalancedCluster(SUBNETS | spare, f"--endpoint {ENDPOINT[0]}:{ENDPOINT[1]} {POOL_FLAG}") as machines:
        for node in spare:
            machines.kubectl(f"cordon {node}")
        start_service(machines)
        victims = list(spare) or machines.masters
        with serving(machines.hosts, machine_cluster.ADMIN_KUBECONFIG, api=ENDPOINT, victims=victims) as tern:
            assert tern.service
            # The tunnels can come after the pods. A few requests in a row reach each of them.
            for _ in range(20):
                polling.eventually(
                    functools.partial(is_served, tern.service), 60, "the Service responds", ignoring=FAILURES
                )
            yield tern


def is_served(service: Server) -> bool:
    with contextlib.closing(service.connection()) as connection:
        connection.timeout = 1
        return call(connection, "GET", "/")[0] == http.HTTPStatus.OK


@contextlib.contextmanager
def deployed() -> Iterator[Cluster]:
    """The cluster of separate units."""
    with namespace_hosts.Hosts(guide.MASTERS | guide.NODES) as hosts:
        guide.deploy(hosts)
        with serving(hosts, "~/.kube/config") as tern:
            yield tern


@contextlib.contextmanager
def upstream() -> Iterator[Cluster]:
    """kubeadm's control plane behind haproxy and keepalived. The caller runs on its link."""
    with namespace_hosts.Hosts(guide.MASTERS) as hosts:
        context = kubeadm_masters.deploy(hosts, guide.API_ADDRESS)
        peer = on_hosts(hosts, context, "/etc/kubernetes/super-admin.conf")
        with namespace_hosts.network_of(hosts.switch.pid):
            kubeadm_masters.add_node(peer.api)
            yield peer
