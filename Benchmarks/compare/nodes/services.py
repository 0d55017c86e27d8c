"""Tern's proxy beside upstream's kube-proxy in its nftables mode, on the same node with the same Services.

Prints one table; docs/benchmarks/nodes.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. TERN in the environment names the program's file, and KUBERNETES_BIN a folder with
kube-proxy.
"""

import argparse
import concurrent.futures
import dataclasses
import os
import statistics
import sys
import time
from typing import Any

import proxy_node
from process_usage import ticked_cpu_seconds
from upstream_report import Report, Row
from workloads import resident_mebibytes, wait_until_quiet

SYSTEMS = ("nftables", "upstream")
CLIENTS = 4
# Upstream's proxy takes minutes to load thousands of Services on a busy machine.
PATIENCE = 900


@dataclasses.dataclass
class Result:
    start_seconds: float
    change_milliseconds: list[float]
    cpu_milliseconds: float
    mebibytes: float


def create_services(net: Any, count: int) -> None:
    """Each has one port and three endpoints of its own on another node."""

    def create(indexes: range) -> None:
        api = net.client()
        for index in indexes:
            name = f"service-{index}"
            addresses = [f"10.244.{16 + n // 250}.{1 + n % 250}" for n in range(3 * index, 3 * index + 3)]
            endpoints = [{"addresses": [address], "nodeName": "other"} for address in addresses]
            api.done("POST", proxy_node.SERVICES, proxy_node.service(name, protocols=["TCP"]))
            api.done("POST", proxy_node.SLICES, proxy_node.endpoint_slice(name, endpoints))

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(create, [range(first, count, CLIENTS) for first in range(CLIENTS)]))


def cpu_seconds(process: Any) -> float:
    """Of the process and of the programs that it has waited for, such as nft."""
    return ticked_cpu_seconds(process.process.pid, with_children=True)


def change(net: Any, address: str, names: list[str]) -> float:
    """The milliseconds from sending a change of endpoints until a new connection reaches a new one."""
    started = time.monotonic()
    net.set_endpoints("measured", *names)
    while net.a.ask(address, timeout=1)[0] not in names:
        assert time.monotonic() - started < PATIENCE, net.proxy.log_tail()
        time.sleep(0.001)
    return (time.monotonic() - started) * 1000


def measure(net: Any, system: str, address: str, rounds: int) -> Result:
    net.set_endpoints("measured", "b")
    started = time.monotonic()
    net.start_proxy(system, wait=False)
    net.until(lambda: net.a.ask(address, timeout=0.05)[0] == "b", "the rules are loaded", PATIENCE)
    start_seconds = time.monotonic() - started
    wait_until_quiet([net.proxy, *net.kube.replicas], cores=0.1)
    cpu, times = cpu_seconds(net.proxy), []
    for index in range(rounds):
        # The number of endpoints changes too, as it does when a pod comes or goes.
        times.append(change(net, address, ["b"] if index % 2 else ["remote", "host"]))
        time.sleep(0.1)
    cpu = (cpu_seconds(net.proxy) - cpu) / rounds * 1000
    result = Result(start_seconds, sorted(times), cpu, resident_mebibytes(net.proxy))
    net.kill_proxy()
    net.node.run("nft", "flush", "ruleset")
    return result


def compare(report: Report, count: int, rounds: int, systems: tuple[str, ...]) -> None:
    with proxy_node.ProxyNode() as net:
        create_services(net, count - 1)
        net.api = net.client()
        address = net.create("measured", ["b"], protocols=["TCP"])["clusterIP"]
        results = [measure(net, system, address, rounds) for system in systems]

    def add(name: str, values: list[float], target: str = "") -> None:
        report.add(Row(f"{count:,} Services: {name}", values[0], values[1] if values[1:] else None, target))

    times = [result.change_milliseconds for result in results]
    add("from start to the first connection, s", [result.start_seconds for result in results])
    add("an endpoint change is in force, median ms", [statistics.median(t) for t in times], "≤ 50")
    add("an endpoint change is in force, longest ms", [t[-1] for t in times])
    add("CPU for a change, ms", [result.cpu_milliseconds for result in results])
    add("memory, MiB", [result.mebibytes for result in results])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--services", type=int, nargs="+", default=[20, 5000], help="default: 20 5000")
    parser.add_argument("--quick", action="store_true", help="100 Services, to see that it works")
    parser.add_argument("--only-tern", action="store_true", help="leave upstream's proxy out")
    given = parser.parse_args()
    if os.geteuid() != 0:
        print("services: skipped: network namespaces and nftables need root")
        return
    if not given.only_tern and not proxy_node.binary("kube-proxy"):
        sys.exit("services: no kube-proxy in KUBERNETES_BIN or on the PATH. Run `scripts/setup test`.")
    report = Report()
    for count in [100] if given.quick else given.services:
        compare(report, count, 10 if given.quick else 50, SYSTEMS[:1] if given.only_tern else SYSTEMS)
    print(f"one master, one API server and one node on {os.cpu_count()} cores\n\n{report.table()}")
    report.save("services")


if __name__ == "__main__":
    main()
