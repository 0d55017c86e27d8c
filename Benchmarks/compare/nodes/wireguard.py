"""TCP between pods of two nodes, through Tern's WireGuard and through a tunnel that is made by hand.

Prints one table; docs/benchmarks/nodes.md has the method. It needs root, and all its traffic stays in network
namespaces of its own. Both tunnels use the kernel's WireGuard, or wireguard-go where that is missing. TERN in
the environment names the program's file.
"""

import argparse
import os
import statistics
from typing import Any

import proxy_node
import routed_cluster
from overlay import gigabits
from upstream_report import Report, Row

ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.1.21", "plain-0": "10.0.0.30", "plain-1": "10.0.1.31"}
MTU = 1440
DEVICE = """
ip link add tunnel type wireguard 2>/dev/null || wireguard-go tunnel >/dev/null 2>&1
wg genkey | wg set tunnel listen-port 51820 private-key /dev/stdin
wg show tunnel public-key
"""


def pod_by_hand(cluster: routed_cluster.RoutedCluster, number: int, peer_key: str) -> Any:
    """A namespace at 10.9.NUMBER.2 behind a bridge and the tunnel, on a host without any firewall rule."""
    name, other, pod = f"plain-{number}", 1 - number, proxy_node.Namespace()
    peer = f"peer {peer_key} endpoint {ADDRESSES[f'plain-{other}']}:51820 allowed-ips 10.9.{other}.0/24"
    cluster.hosts.run([name], f"wg set tunnel {peer}")
    host = cluster.networks[name]
    host.set("ipv4/ip_forward", 1)
    host.ip(
        f"link set tunnel mtu {MTU} up",
        f"route add 10.9.{other}.0/24 dev tunnel",
        "link add pods type bridge",
        f"address add 10.9.{number}.1/24 dev pods",
        "link set pods up",
        f"link add pod mtu {MTU} type veth peer eth0 mtu {MTU} netns {pod.path}",
        "link set pod master pods up",
    )
    pod.ip(
        f"address add 10.9.{number}.2/24 dev eth0",
        "link set eth0 up",
        f"route add default via 10.9.{number}.1",
    )
    return pod


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=21, help="of a second on each path; default: 21")
    parser.add_argument("--quick", action="store_true", help="three rounds, to see that it works")
    given = parser.parse_args()
    if os.geteuid() != 0:
        print("wireguard: skipped: network namespaces need root")
        return
    report = Report()
    with routed_cluster.RoutedCluster(ADDRESSES, "--pod-encryption on") as cluster:
        pods = cluster.start_pods()
        keys = [cluster.hosts.run([f"plain-{number}"], DEVICE).strip() for number in range(2)]
        by_hand = [pod_by_hand(cluster, number, keys[1 - number]) for number in range(2)]
        link = cluster.networks["node-1"].run("ip", "-details", "link", "show", "tern-wg")
        paths = [
            (pods["master-1"].network, pods["node-1"].network, pods["node-1"].addresses[0]),
            (by_hand[0], by_hand[1], "10.9.1.2"),
        ]
        os.sched_setaffinity(0, sorted(os.sched_getaffinity(0))[-1:])
        rounds = [[gigabits(*path, 1) for path in paths] for _ in range(3 if given.quick else given.rounds)]
    tern, plain = (statistics.median(column) for column in zip(*rounds, strict=True))
    report.add(Row("TCP through WireGuard, median Gbit/s", tern, plain, "≥ 0.85"))
    kind = "the kernel's WireGuard" if "wireguard" in link else "wireguard-go"
    print(f"{kind} on {os.cpu_count()} cores\n\n{report.table().replace('upstream', ' by hand')}")
    report.save("wireguard")


if __name__ == "__main__":
    main()
