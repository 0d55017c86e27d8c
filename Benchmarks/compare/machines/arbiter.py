"""What the loss of a machine costs two masters and a small arbiter, beside three masters.

docs/benchmarks/failover.md has the method. It fails if a write is lost, if the arbiter runs out of memory, or
if a request fails while only the arbiter is lost. It needs root. TERN in the environment names the program.
"""

import argparse
import contextlib
import functools
import sys
import time
from collections.abc import Iterator

import machine_loss
from api_clients import Server
from application_paths import Prober
from host_limits import has_oom_kills, limit
from kube import administrator
from machine_cluster import ADMIN_KUBECONFIG, API_ADDRESS, MachineCluster
from machine_clusters import POOL_FLAG, Cluster
from namespace_hosts import network_of
from node_loss import active_master, lead_store, wait_until_quiet
from polling import eventually
from small_machines import usage_at_rest
from web_service import MANIFEST

ARBITER = "arbiter-1"
# The controller manager and the scheduler are ready when their caches are filled.
READY = "for port in 10257 10259; do curl --fail --silent --insecure https://127.0.0.1:$port/readyz; done"
SERVICE = "Requests to a Service's node port"


def start_service(machines: MachineCluster) -> int:
    """A pod on each master. Returns the node port."""
    manifest = MANIFEST.replace("REPLICAS", str(len(machines.masters))).replace(
        "IMAGE", "localhost/tern-demo"
    )
    machines.kubectl("apply --filename -", manifest)
    machines.kubectl("rollout status deployment/web --timeout=2m")
    return int(machines.get("service web")["spec"]["ports"][0]["nodePort"])


def busiest_master(machines: MachineCluster) -> str:
    """Gives the master that has the API's address the Leases and the store's leadership too.

    Of two masters, the one that has outlived a round has them all. Of three, they would be spread by chance.
    """
    hosts = machines.hosts
    (master,) = (name for name in machines.masters if f"{API_ADDRESS[0]}/" in hosts.run([name], "ip address"))

    def is_active(role: str) -> bool:
        holder = active_master(machines, role)
        if holder not in ("", master):
            hosts.run([holder], f"kill $(cat /run/tern-machine/{role}.pid)")
        return holder == master

    for role in "controller-manager", "scheduler":
        eventually(functools.partial(is_active, role), 180, f"{master} has the {role}", interval=2)
    lead_store(machines, master)
    eventually(lambda: not machines.errors(master), 60, "all roles run")
    eventually(lambda: hosts.run(machines.masters, READY), 60, "all stand by", ignoring=(AssertionError,))
    return master


def as_cluster(machines: MachineCluster, loses_arbiter: bool, port: int, costs: list[float]) -> Cluster:
    """Each round cuts off a machine, and adds to `costs` for how long requests to the Service failed."""
    hosts = machines.hosts
    context = administrator(hosts.directory / "master-1/lib/tern/kubernetes")
    kubeconfig = hosts.directory / "admin.conf"
    kubeconfig.write_bytes(hosts.path("master-1", ADMIN_KUBECONFIG).read_bytes())
    servers = {name: Server(hosts.addresses[name], 6443, context) for name in machines.masters}

    def is_calm() -> bool:
        silent = machines.get("nodes --selector tern.dev/silent")["items"]
        return not silent and machines.get("deployment web")["status"].get("readyReplicas") == len(servers)

    @contextlib.contextmanager
    def cut_off(_: int) -> Iterator[Server]:
        eventually(is_calm, 180, "no node is avoided", interval=0.5)
        victim = ARBITER if loses_arbiter else busiest_master(machines)
        survivor = "master-2" if victim == "master-1" else "master-1"
        prober = Prober(Server(hosts.addresses[survivor], port))
        prober.start()
        wait_until_quiet({SERVICE: prober})
        with hosts.cut_off(victim):
            fault = time.monotonic()
            yield servers[survivor]
            wait_until_quiet({SERVICE: prober})
            prober.stopping.set()
        costs.append(max([fault, *prober.failures]) - fault)
        print(f"{victim} was lost, and the Service failed for {costs[-1]:.3f} s", file=sys.stderr)
        if loses_arbiter and costs[-1] > 0:
            sys.exit("a request to the Service has failed without the arbiter")

    return Cluster(Server(*API_ADDRESS, context), list(servers.values()), kubeconfig, cut_off, hosts)


def measure(
    machines: MachineCluster, port: int, rounds: int, loses_arbiter: bool = False
) -> machine_loss.Gaps:
    costs: list[float] = []
    with network_of(machines.hosts.switch.pid):
        gaps = machine_loss.measure(as_cluster(machines, loses_arbiter, port, costs), rounds)
    return gaps | {SERVICE: costs}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--quick", action="store_const", const=4, dest="rounds", help="four rounds")
    parser.add_argument("--millicores", type=int, default=100, help="of the arbiter")
    parser.add_argument("--memory", type=int, default=128, metavar="MIB", help="of the arbiter")
    arguments = parser.parse_args()
    rounds, columns = arguments.rounds, {}
    with MachineCluster(masters=2, init_flags=POOL_FLAG) as machines:
        machines.add_host(ARBITER)
        limit(ARBITER, arguments.millicores, arguments.memory)
        machines.add_arbiter(ARBITER)
        port = start_service(machines)
        millicores, memory = usage_at_rest(machines, [ARBITER])[ARBITER]
        print(
            f"At rest, the arbiter has {millicores:.0f} millicores and {memory:.0f} MiB of anonymous memory."
        )
        columns["An arbiter, a master is lost"] = measure(machines, port, rounds)
        columns["The arbiter is lost"] = measure(machines, port, (rounds + 1) // 2, loses_arbiter=True)
        if has_oom_kills(ARBITER):
            sys.exit("the kernel has killed a process of the arbiter for lack of memory")
    with MachineCluster(masters=3, init_flags=POOL_FLAG) as machines:
        columns["Three masters"] = measure(machines, start_service(machines), rounds)
    machine_loss.print_table(columns)


if __name__ == "__main__":
    main()
