"""TCP between pods in two subnets, through Tern's VXLAN and through a tunnel that is made by hand.

Prints one table; docs/benchmarks/nodes.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. TERN in the environment names the program's file.
"""

import argparse
import os
import socket
import statistics
import threading
import time
from typing import Any

import proxy_node
import routed_cluster
from upstream_report import Report, Row

ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.1.21"}
ADDRESSES |= {f"plain-{number}": f"10.0.{number % 2}.3{number}" for number in range(4)}
# Every pod network has such a rule, which turns connection tracking on.
MASQUERADE = """table ip nat { chain postrouting {
  type nat hook postrouting priority 100; ip saddr 10.9.0.0/16 ip daddr != 10.9.0.0/16 masquerade
}; }"""
CHUNK = 1 << 20
# Sender and receiver get one each. Whether they happen to share a core would decide more than the path does.
CORES = sorted(os.sched_getaffinity(0))


def pod_by_hand(host: Any, number: int) -> Any:
    """A namespace at 10.9.NUMBER.2 behind a bridge and a tunnel, on a host without Tern."""
    other, pod = number ^ 1, proxy_node.Namespace()
    local, remote = ADDRESSES[f"plain-{number}"], ADDRESSES[f"plain-{other}"]
    host.set("ipv4/ip_forward", 1)
    host.ip(
        f"link add tunnel mtu 1450 type vxlan id 1 local {local} remote {remote} dstport 4789",
        f"address add 10.8.0.{number + 1}/24 dev tunnel",
        "link set tunnel up",
        f"route add 10.9.{other}.0/24 via 10.8.0.{other + 1}",
        "link add pods type bridge",
        f"address add 10.9.{number}.1/24 dev pods",
        "link set pods up",
        f"link add pod mtu 1450 type veth peer eth0 mtu 1450 netns {pod.path}",
        "link set pod master pods up",
    )
    pod.ip(
        f"address add 10.9.{number}.2/24 dev eth0",
        "link set eth0 up",
        f"route add default via 10.9.{number}.1",
    )
    return pod


def gigabits(client: Any, server: Any, address: str, seconds: float) -> float:
    """Of one connection, as its receiver counts them."""

    def send() -> None:
        os.sched_setaffinity(0, CORES[:1])
        with sender:
            chunk = bytes(CHUNK)
            while time.monotonic() < started + seconds:
                sender.sendall(chunk)

    with server.entered():
        listener = socket.create_server((address, 0))
    with client.entered():
        sender = socket.create_connection(listener.getsockname(), 30)
    sender.settimeout(None)
    with listener, listener.accept()[0] as receiver:
        started, total, buffer = time.monotonic(), 0, bytearray(CHUNK)
        threading.Thread(target=send, daemon=True).start()
        while count := receiver.recv_into(buffer):
            total += count
    return total * 8 / (time.monotonic() - started) / 1e9


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=11, help="of half a second on each path; default: 11")
    parser.add_argument("--quick", action="store_true", help="three rounds, to see that it works")
    given = parser.parse_args()
    if os.geteuid() != 0:
        print("overlay: skipped: network namespaces need root")
        return
    report = Report()
    with routed_cluster.RoutedCluster(ADDRESSES) as cluster:
        pods = cluster.start_pods()
        by_hand = [pod_by_hand(cluster.networks[f"plain-{number}"], number) for number in range(4)]
        for host in ("plain-2", "plain-3"):
            cluster.networks[host].run("nft", MASQUERADE)
        paths = [
            (pods["master-1"].network, pods["node-1"].network, pods["node-1"].addresses[0]),
            (by_hand[0], by_hand[1], "10.9.1.2"),
            (by_hand[2], by_hand[3], "10.9.3.2"),
        ]
        os.sched_setaffinity(0, CORES[-1:])
        rounds = [[gigabits(*path, 0.5) for path in paths] for _ in range(3 if given.quick else given.rounds)]
    tern, plain, tracked = (statistics.median(column) for column in zip(*rounds, strict=True))
    report.add(Row("TCP through VXLAN, median Gbit/s", tern, plain, "≥ 0.9"))
    report.add(Row("the same, with masquerading on both sides", tern, tracked))
    print(f"two subnets on {os.cpu_count()} cores\n\n{report.table().replace('upstream', ' by hand')}")
    report.save("overlay")


if __name__ == "__main__":
    main()
