"""What the loss of a machine costs two masters and a small arbiter, beside three masters.

docs/benchmarks/failover.md has the method. It fails if a write is lost, if the arbiter runs out of memory, or
if a request fails while only the arbiter is lost. It needs root. TERN in the environment names the program.
"""

import argparse
import contextlib
import sys
import time
from collections.abc import Iterator

import machine_loss
from api_clients import Server, Visitor
from host_limits import has_oom_kills, limit
from kube import administrator
from machine_cluster import ADMIN_KUBECONFIG, API_ADDRESS, MachineCluster
from machine_clusters import POOL_FLAG, Cluster
from namespace_hosts import network_of
from polling import eventually
from small_machines import usage_at_rest
from web_service import MANIFEST

ARBITER = "arbiter-1"
SERVICE = "Requests to a Service's node port"
# In seconds. Requests to a Service that begin later than this after a fault have not failed because of it.
OUTAGE = 8


def start_service(machines: MachineCluster) -> int:
    """A pod on each of two masters. Returns the node port."""
    manifest = MANIFEST.replace("REPLICAS", "2").replace("IMAGE", "localhost/tern-demo")
    if "master-3" in machines.masters:
        machines.kubectl("cordon master-3")
    machines.kubectl("apply --filename -", manifest)
    machines.kubectl("rollout status deployment/web --timeout=2m")
    return int(machines.get("service web")["spec"]["ports"][0]["nodePort"])


class OpenVisitor(Visitor):
    """Notes when each request that has failed began."""

    def __init__(self, server: Server) -> None:
        super().__init__(server)
        self.began, self.failed = 0.0, list[float]()

    def step(self) -> None:
        self.began = time.monotonic()
        super().step()

    def recover(self) -> None:
        self.failed.append(self.began)
        super().recover()


def as_cluster(machines: MachineCluster, victims: list[str], port: int, costs: list[float]) -> Cluster:
    """Each round cuts off a victim, and adds to `costs` for how long requests to the Service failed."""
    hosts = machines.hosts
    context = administrator(hosts.directory / "master-1/lib/tern/kubernetes")
    kubeconfig = hosts.directory / "admin.conf"
    kubeconfig.write_bytes(hosts.path("master-1", ADMIN_KUBECONFIG).read_bytes())
    servers = {name: Server(hosts.addresses[name], 6443, context) for name in machines.masters}

    def is_calm() -> bool:
        silent = machines.get("nodes --selector tern.dev/silent")["items"]
        return not silent and machines.get("deployment web")["status"].get("readyReplicas") == 2

    @contextlib.contextmanager
    def cut_off(number: int) -> Iterator[Server]:
        victim = victims[number % len(victims)]
        survivor = "master-2" if victim == "master-1" else "master-1"
        eventually(is_calm, 180, "no node is avoided", interval=0.5)
        visitor = OpenVisitor(Server(hosts.addresses[survivor], port))
        visitor.start()
        eventually(lambda: len(visitor.seen) > 10, 60, "the Service responds")
        with hosts.cut_off(victim):
            fault = time.monotonic()
            yield servers[survivor]
            time.sleep(max(0, fault + OUTAGE - time.monotonic()))
            visitor.stopping.set()
            visitor.join()
        costs.append(max([0, *(began - fault for began in visitor.failed)]))
        if victim == ARBITER and any(began > fault for began in visitor.failed):
            sys.exit("a request to the Service has failed without the arbiter")

    return Cluster(Server(*API_ADDRESS, context), list(servers.values()), kubeconfig, cut_off, hosts)


def measure(machines: MachineCluster, victims: list[str], port: int, rounds: int) -> machine_loss.Gaps:
    costs: list[float] = []
    with network_of(machines.hosts.switch.pid):
        gaps = machine_loss.measure(as_cluster(machines, victims, port, costs), rounds)
    return gaps | {SERVICE: costs}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--quick", action="store_const", const=4, dest="rounds", help="four rounds")
    parser.add_argument("--millicores", type=int, default=100, help="of the arbiter")
    parser.add_argument("--memory", type=int, default=128, metavar="MIB", help="of the arbiter")
    arguments = parser.parse_args()
    masters, rounds, columns = ["master-1", "master-2"], arguments.rounds, {}
    with MachineCluster(masters=2, init_flags=POOL_FLAG) as machines:
        machines.add_host(ARBITER)
        limit(ARBITER, arguments.millicores, arguments.memory)
        machines.add_arbiter(ARBITER)
        port = start_service(machines)
        millicores, memory = usage_at_rest(machines, [ARBITER])[ARBITER]
        print(
            f"At rest, the arbiter has {millicores:.0f} millicores and {memory:.0f} MiB of anonymous memory."
        )
        columns["An arbiter, a master is lost"] = measure(machines, masters, port, rounds)
        columns["The arbiter is lost"] = measure(machines, [ARBITER], port, (rounds + 1) // 2)
        if has_oom_kills(ARBITER):
            sys.exit("the kernel has killed a process of the arbiter for lack of memory")
    with MachineCluster(masters=3, init_flags=POOL_FLAG) as machines:
        columns["Three masters"] = measure(machines, masters, start_service(machines), rounds)
    machine_loss.print_table(columns)


if __name__ == "__main__":
    main()
