"""The clusters of machine_loss.py and stability.py, and how each loses a master."""

import contextlib
import dataclasses
import json
import os
import re
import signal
import ssl
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import workloads  # noqa: F401

# isort: split
# Importing `workloads` has put Tests/Integration on the path.
import cluster  # type: ignore[import-not-found]
import deploying_guide as guide  # type: ignore[import-not-found]
import kube  # type: ignore[import-not-found]
import kubeadm_masters
import machine_cluster  # type: ignore[import-not-found]
import namespace_hosts  # type: ignore[import-not-found]
import up_cluster  # type: ignore[import-not-found]
from api_clients import Server

SERVICE_IP = "10.96.0.1"


@dataclasses.dataclass
class Cluster:
    # The one address of the API, and the API servers behind it.
    api: Server
    servers: list[Server]
    kubeconfig: Path
    # Takes away the master of a round, given the round's number, and yields an API server that survives.
    lose_master: Callable[[int], contextlib.AbstractContextManager[Server]]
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
        command = [kube.KUBECTL, "--kubeconfig", self.kubeconfig, "proxy", f"--port={self.server.port}"]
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


def on_hosts(hosts: Any, context: ssl.SSLContext, kubeconfig: str) -> Cluster:
    """A round cuts off one master, each in turn."""
    masters = list(guide.MASTERS)
    copy = hosts.directory / "admin.conf"
    copy.write_text(hosts.run(["master-1"], f"cat {kubeconfig}"))
    servers = [Server(address, 6443, context) for address in guide.MASTERS.values()]
    api = Server(guide.API_ADDRESS[0], guide.API_ADDRESS[1], context)

    @contextlib.contextmanager
    def cut_off(number: int) -> Iterator[Server]:
        with hosts.cut_off(masters[number % len(masters)]):
            yield servers[(number + 1) % len(masters)]

    return Cluster(api, servers, copy, cut_off, hosts)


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
def serving(hosts: Any, kubeconfig: str) -> Iterator[Cluster]:
    """Tern on hosts that serve the Service `web`. The caller runs on their link."""
    context = kube.administrator(hosts.directory / "master-1/lib/tern/kubernetes")
    tern = on_hosts(hosts, context, kubeconfig)
    with namespace_hosts.network_of(hosts.switch.pid):
        address = tern.kubectl("get", "service/web", "-o=jsonpath={.status.loadBalancer.ingress[0].ip}")
        tern.service = Server(address, 80)
        address = tern.kubectl("get", "pods", "-l=app=web", "-o=jsonpath={.items[0].status.podIP}")
        tern.pod = process_in_pod(hosts, address)
        yield tern


@contextlib.contextmanager
def initialized() -> Iterator[Cluster]:
    """The cluster of `tern init` and `tern join`."""
    flags = "--load-balancer-pool 10.0.0.192/27"
    with machine_cluster.MachineCluster(len(guide.MASTERS), len(guide.NODES), flags) as machines:
        # The masters take pods until they have noticed the first node.
        tainted = "jsonpath={.spec.taints[0].key}=node-role.kubernetes.io/control-plane"
        machines.kubectl(f"wait node {' '.join(machines.masters)} --for='{tainted}' --timeout=2m")
        machines.kubectl("create deployment web --image=localhost/tern-demo --replicas=2")
        machines.kubectl("expose deployment web --port=80 --target-port=8080 --type=LoadBalancer")
        machines.kubectl("rollout status deployment/web --timeout=2m")
        machines.kubectl("wait service/web --for=condition=tern.dev/AddressHeld --timeout=2m")
        with serving(machines.hosts, machine_cluster.ADMIN_KUBECONFIG) as tern:
            yield tern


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
