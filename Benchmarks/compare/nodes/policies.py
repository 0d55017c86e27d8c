"""NetworkPolicies on one node of a large cluster: how soon a label counts, and what a connection costs.

Prints one table; docs/benchmarks/nodes.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. TERN in the environment names the program's file.
"""

import argparse
import concurrent.futures
import os
import socket
import statistics
import struct
import time
from collections.abc import Callable
from typing import Any

import policy_node
from proxy_node import PORT, Server
from upstream_report import Report, Row
from workloads import resident_mebibytes

APPS, REPLICAS, CLIENTS = 10, 10, 8
TCP_PORT = 8081


def policy(app: int) -> dict[str, Any]:
    """Each app may call the next one, and nothing else."""

    def pods(number: int) -> dict[str, Any]:
        return {"podSelector": {"matchLabels": {"app": f"app-{number % APPS}"}}}

    ports = [{"protocol": "UDP", "port": PORT}, {"protocol": "TCP", "port": TCP_PORT}]
    ingress, egress = [{"from": [pods(app - 1)], "ports": ports}], [{"to": [pods(app + 1)], "ports": ports}]
    return {"metadata": {"name": f"app-{app}"}, "spec": {**pods(app), "ingress": ingress, "egress": egress}}


def populate(net: Any, namespaces: int) -> None:
    """One pod of each namespace is on this node. Only its record exists, and not its sandbox."""

    def create(numbers: range) -> None:
        api = net.client()
        for number in numbers:
            namespace = f"team-{number}"
            api.create("/api/v1/namespaces", namespace)
            for app in range(APPS):
                api.done("POST", policy_node.policies_path(namespace), policy(app))
            for index in range(APPS * REPLICAS):
                remote = (f"10.244.{10 + number}.{index}",) if index else ()
                pod = policy_node.create_pod(
                    api, namespace, f"pod-{index}", {"app": f"app-{index % APPS}"}, remote
                )
                if not remote:
                    addresses = policy_node.local_addresses(10 + number)
                    net.record(policy_node.Sandbox(None, f"vethx{number}", addresses), pod)

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(create, [range(first, namespaces, CLIENTS) for first in range(CLIENTS)]))


def label_times(net: Any, pod: str, app: str, is_open: Callable[[float], bool], rounds: int) -> list[float]:
    """The milliseconds from sending the label that allows a connection until a new one gets its response."""

    def label(value: str) -> None:
        net.api.done(
            "PATCH", f"{policy_node.pods_path('team-0')}/{pod}", {"metadata": {"labels": {"app": value}}}
        )

    times = []
    for _ in range(rounds):
        label("app-7")
        net.until(lambda: not is_open(0.02), "the connection is dropped")
        started = time.monotonic()
        label(app)
        while not is_open(0.001):
            assert time.monotonic() - started < 30, net.agent.log_tail()
        times.append((time.monotonic() - started) * 1000)
    return times


def connection_microseconds(client: Any, listener: socket.socket, count: int) -> float:
    """One thread opens, accepts and resets each connection, so the kernel's work is all in its time."""
    address, reset = listener.getsockname(), struct.pack("ii", 1, 0)
    with client.network.entered():
        started = time.perf_counter()
        for _ in range(count):
            with socket.socket() as connection:
                connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, reset)
                connection.connect(address)
                accepted = listener.accept()[0]
            accepted.close()
        return (time.perf_counter() - started) / count * 1e6


def connection_costs(net: Any, client: Any, server: Any, pairs: int) -> tuple[float, float]:
    """The microseconds with the tables, and their ratio to those with the tables dormant.

    The machine's speed drifts by more than the difference, so only short runs in a row are compared.
    """

    def run(is_dormant: bool) -> float:
        flags = "flags dormant;" if is_dormant else ""
        script = "".join(f"add table {family} tern-policy {{ {flags} }}\n" for family in ("inet", "bridge"))
        net.node.run("nft", "-f", "-", input=script)
        return connection_microseconds(client, listener, 200)

    with server.network.socket(server.addresses[0]) as listener:
        listener.bind((server.addresses[0], TCP_PORT))
        listener.listen()
        for is_dormant in (True, False):
            run(is_dormant)
            assert ("dormant" in net.node.run("nft", "list", "table", "bridge", "tern-policy")) == is_dormant
        orders = [(True, False), (False, True)] * (pairs // 2)
        times = [{is_dormant: run(is_dormant) for is_dormant in order} for order in orders]
    ratios = [pair[False] / pair[True] for pair in times]
    return statistics.median(pair[False] for pair in times), statistics.median(ratios)


def measure(report: Report, namespaces: int, rounds: int) -> None:
    with policy_node.PolicyNode() as net:
        populate(net, namespaces)
        net.api = net.client()
        client, server = net.plug(2), net.plug(3)
        for sandbox, name, app in ((client, "client", "app-2"), (server, "server", "app-3")):
            net.record(sandbox, policy_node.create_pod(net.api, "team-0", name, {"app": app}))
        policy_node.create_pod(net.api, "team-0", "remote", {"app": "app-2"}, policy_node.REMOTE)
        net.closing.callback(Server(server.network, "server", server.addresses[0]).close)

        def is_open(timeout: float) -> bool:
            name: str = net.remote.ask(server.addresses[0], PORT, "UDP", policy_node.REMOTE[0], timeout)[0]
            return name == "server"

        started = time.monotonic()
        net.start(net.agent)
        net.until((net.results.parent / "tern-network-policies").exists, "the tables are loaded", 300)
        start_seconds = time.monotonic() - started
        remote = label_times(net, "remote", "app-2", is_open, rounds)
        local = label_times(net, "server", "app-3", is_open, rounds)
        with_policies, ratio = connection_costs(net, client, server, 3 * rounds)
        rows = [
            ("from start until they are in force, s", start_seconds, ""),
            ("a peer's label is in force, median ms", statistics.median(remote), "≤ 100"),
            ("a peer's label is in force, longest ms", max(remote), ""),
            ("a local pod's label is in force, median ms", statistics.median(local), "≤ 100"),
            ("a local pod's label is in force, longest ms", max(local), ""),
            ("a new connection, µs", with_policies, ""),
            ("a new connection, against none", ratio, "≤ 1.1"),
            ("memory of tern node-network, MiB", resident_mebibytes(net.agent), ""),
        ]
    for name, value, target in rows:
        report.add(Row(f"{namespaces * APPS:,} policies: {name}", value, None, target))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--quick", action="store_true", help="50 policies and 500 pods, to see that it works")
    given = parser.parse_args()
    if os.geteuid() != 0:
        print("policies: skipped: network namespaces and nftables need root")
        return
    report = Report()
    measure(report, *((5, 3) if given.quick else (100, 15)))
    print(f"one master, one API server and one node on {os.cpu_count()} cores\n\n{report.table()}")
    report.save("policies")


if __name__ == "__main__":
    main()
