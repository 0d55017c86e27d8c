"""Whether a master and a node work within limits of CPU and memory, and what they take at rest.

It fails if a step fails, or if the kernel kills a process for lack of memory. It needs root. TERN in the
environment names the program's file.
"""

import argparse
import contextlib
import sys
import time
from collections.abc import Callable

from host_limits import has_oom_kills, limit
from machine_cluster import MachineCluster
from machine_clusters import processes_of
from process_usage import cpu_seconds, mebibytes

MASTER, NODE = "master-1", "node-1"
REST_SECONDS = 20
BACKUP = """
umask 077
openssl rand -base64 24 >passphrase
tern backup save cluster.backup --passphrase-file passphrase
"""


def by_process(cluster: MachineCluster, host: str, measure: Callable[[int], float]) -> dict[int, float]:
    values = {}
    for process in processes_of(cluster.hosts, host):
        with contextlib.suppress(OSError):
            values[process] = measure(process)
    return values


def start_pods(cluster: MachineCluster, count: int) -> None:
    cluster.kubectl(f"create deployment web --image=localhost/tern-demo --replicas={count}")
    cluster.kubectl("rollout status deployment/web --timeout=3m")


def usage_at_rest(cluster: MachineCluster, hosts: list[str]) -> dict[str, tuple[float, float]]:
    """By host, its millicores and its MiB of anonymous memory."""
    before = {host: by_process(cluster, host, cpu_seconds) for host in hosts}
    time.sleep(REST_SECONDS)
    after = {host: by_process(cluster, host, cpu_seconds) for host in hosts}
    usage = {}
    for host in hosts:
        used = sum(seconds - before[host].get(process, 0) for process, seconds in after[host].items())
        memory = sum(by_process(cluster, host, lambda each: mebibytes(each).get("RssAnon", 0)).values())
        usage[host] = used / REST_SECONDS * 1000, memory
    return usage


def print_usage_at_rest(cluster: MachineCluster) -> None:
    print("\n| At rest | Pods | Millicores | Anonymous memory (MiB) |\n|---|--:|--:|--:|")
    for host, (millicores, memory) in usage_at_rest(cluster, [MASTER, NODE]).items():
        pods = len(cluster.get(f"pods --field-selector spec.nodeName={host}")["items"])
        print(f"| {host} | {pods} | {millicores:.0f} | {memory:.0f} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--millicores", type=int, default=250, help="of each machine")
    parser.add_argument("--master-memory", type=int, default=512, metavar="MIB")
    parser.add_argument("--node-memory", type=int, default=256, metavar="MIB")
    parser.add_argument("--pods", type=int, default=10, help="in the cluster")
    arguments = parser.parse_args()
    with MachineCluster(masters=0, floating=False) as cluster:
        for host, memory in (MASTER, arguments.master_memory), (NODE, arguments.node_memory):
            cluster.add_host(host)
            limit(host, arguments.millicores, memory)
        cluster.masters.append(MASTER)
        steps: dict[str, Callable[[], object]] = {
            "`tern init`": cluster.build,
            "`tern join`": lambda: cluster.add_node(NODE),
            f"{arguments.pods} pods become ready": lambda: start_pods(cluster, arguments.pods),
            "`tern backup save`": lambda: cluster.hosts.run([MASTER], BACKUP),
            "`tern doctor`": lambda: cluster.hosts.run([MASTER, NODE], "tern doctor"),
        }
        print("| Step | Seconds |\n|---|--:|")
        try:
            for name, step in steps.items():
                began = time.monotonic()
                step()
                print(f"| {name} | {time.monotonic() - began:.0f} |", flush=True)
            print_usage_at_rest(cluster)
        finally:
            # A kill is the likely cause of a step that has failed.
            for host in filter(has_oom_kills, (MASTER, NODE)):
                sys.exit(f"the kernel has killed a process of {host} for lack of memory")


if __name__ == "__main__":
    main()
