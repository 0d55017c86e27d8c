"""Pods that keep sending a marker to each other, and a capture on the switch between their machines.

with Chatter(pods) as chatter, Capture(cluster) as capture:
    chatter.await_all()
assert capture.clear == []
"""

import contextlib
import ipaddress
import itertools
import json
import select
import socket
import subprocess
import threading
from collections.abc import Collection, Mapping
from typing import Self

from namespace_hosts import network_of
from polling import eventually
from routed_cluster import Pod, RoutedCluster

PING_RECORD = """table ip pings {
    set neighbors { type ipv4_addr; flags dynamic; }
    chain output { type filter hook output priority 0; icmp type echo-reply add @neighbors { ip daddr }; }
}"""
NEIGHBOR_REPORT = "tern.dev/neighbors"
MARKER = b"a secret of the pods"
PORT = 8473
POD_NETWORKS = [ipaddress.ip_network("10.244.0.0/16"), ipaddress.ip_network("fd00:10:244::/56")]
KEY = "tern.dev/wireguard-key"
KEY_FILE = "/var/lib/tern-node/wireguard/key"
# Hosts of 10.0.1.0/24 can begin connections, and others see the router's address and a random port.
NAT = """table ip home {
  chain out { type nat hook postrouting priority 100; iifname br1 oifname != br1 masquerade fully-random; }
  chain in {
    type filter hook forward priority 0
    iifname != br1 oifname br1 ct state new ct status & dnat == 0 drop
  }
}"""


def configure_switch(cluster: RoutedCluster, rules: str) -> None:
    with network_of(cluster.hosts.switch.pid):
        subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True, env=cluster.hosts.environment)


def key_of(cluster: RoutedCluster, node: str) -> str | None:
    key: str | None = cluster.get(f"node {node}")["metadata"]["annotations"].get(KEY)
    return key


def findings(cluster: RoutedCluster, host: str) -> list[str]:
    """What the doctor says of encryption."""
    report = json.loads(cluster.hosts.run([host], "tern doctor --output json 2>/dev/null || true"))
    return [
        f"{each['severity']}: {each['problem']}. {each['remedy']}"
        for each in report["findings"]
        if each["check"] == "encryption"
    ]


def await_pings(cluster: RoutedCluster, node: str) -> None:
    """Until the node has responded to both neighbors.

    A process that has just started judges no node that it has never heard, and asks it only once a second.
    """
    cluster.hosts.run([node], f"nft '{PING_RECORD}'")

    def neighbors() -> int:
        listing = json.loads(cluster.hosts.run([node], "nft --json list set ip pings neighbors"))
        return len(listing["nftables"][-1]["set"].get("elem", []))

    eventually(lambda: neighbors() >= 2, 60, f"{node} responds to its neighbors")
    cluster.hosts.run([node], "nft delete table ip pings")


def check_node_loss(cluster: RoutedCluster, node: str) -> None:
    """The others' pings through the tunnel notice that the node is cut off, and that it is back."""

    def await_silence(expected: str | None) -> None:
        def silence() -> object:
            return cluster.get(f"node {node}")["metadata"]["labels"].get("tern.dev/silent")

        def describe() -> str:
            nodes = [each["metadata"] for each in cluster.get("nodes")["items"]]
            reports = {each["name"]: each["annotations"].get(NEIGHBOR_REPORT) for each in nodes}
            return f"the silence of {node} is {expected}, and not {silence()}. The reports are {reports}"

        eventually(lambda: silence() == expected, 60, describe)

    await_silence(None)
    await_pings(cluster, node)
    with cluster.hosts.cut_off(node):
        await_silence("lost")
    await_silence(None)


class Background:
    """Calls `step` in a thread for as long as the block lasts."""

    def __init__(self) -> None:
        self.stack, self.stopping = contextlib.ExitStack(), threading.Event()
        self.thread = threading.Thread(target=self.run)

    def step(self) -> None:
        raise NotImplementedError

    def run(self) -> None:
        while not self.stopping.is_set():
            self.step()

    def __enter__(self) -> Self:
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        has_lasted = self.thread.is_alive()
        self.stopping.set()
        self.thread.join()
        self.stack.close()
        assert has_lasted, f"the thread of {type(self).__name__} has failed"


class Capture(Background):
    """Sees every frame on every port of the switch."""

    def __init__(self, cluster: RoutedCluster) -> None:
        super().__init__()
        # A line for each frame with the marker, or with a pod's address in its IP header.
        self.clear: list[str] = []
        self.encrypted = 0
        with network_of(cluster.hosts.switch.pid):
            every_protocol = socket.htons(3)
            self.socket = self.stack.enter_context(
                socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, every_protocol)
            )
        force_receive_buffer = 33
        self.socket.setsockopt(socket.SOL_SOCKET, force_receive_buffer, 256 << 20)

    def step(self) -> None:
        select.select([self.socket], [], [], 0.1)
        with contextlib.suppress(BlockingIOError):
            while True:
                packet, (link, protocol, *_) = self.socket.recvfrom(1 << 16, socket.MSG_DONTWAIT)
                self.inspect(packet, link, protocol)

    def inspect(self, packet: bytes, link: str, protocol: int) -> None:
        if protocol not in (0x0800, 0x86DD):
            return
        start, size = (12, 4) if protocol == 0x0800 else (8, 16)
        ends = [ipaddress.ip_address(packet[at : at + size]) for at in (start, start + size)]
        ports = packet[start + 2 * size :][:4]
        if MARKER in packet or any(end in network for end in ends for network in POD_NETWORKS):
            self.clear.append(f"{link}: {ends[0]} > {ends[1]}")
        self.encrypted += PORT.to_bytes(2) in (ports[:2], ports[2:])

    def __exit__(self, *details: object) -> None:
        packet_level, statistics = 263, 6
        dropped = self.socket.getsockopt(packet_level, statistics, 8)[4:]
        super().__exit__(*details)
        assert dropped == bytes(4), "the capture has missed frames"


class Chatter(Background):
    """Each pod sends a datagram to each address of each other pod, 50 times a second."""

    PORT = 7000

    def __init__(self, pods: Mapping[str, Pod]) -> None:
        super().__init__()
        self.pods, self.round = pods, 0
        self.sockets: dict[tuple[str, int], socket.socket] = {}
        # By the machines of sender and receiver and the index of the family, the last round that has arrived.
        self.heard: dict[tuple[str, str, int], int] = {}
        for machine, pod in pods.items():
            for family, address in enumerate(pod.addresses):
                with pod.network.entered():
                    new = socket.socket(
                        socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM
                    )
                self.sockets[machine, family] = self.stack.enter_context(new)
                new.setblocking(False)
                new.bind((address, self.PORT))

    def step(self) -> None:
        self.round += 1
        for (machine, family), own in self.sockets.items():
            for other in self.pods.keys() - {machine}:
                # A router may have said that there is no route.
                with contextlib.suppress(OSError):
                    text = b"%s,%s,%d" % (MARKER, machine.encode(), self.round)
                    own.sendto(text, (self.pods[other].addresses[family], self.PORT))
            with contextlib.suppress(OSError):
                while True:
                    _, sender, number = own.recv(100).decode().split(",")
                    self.heard[sender, machine, family] = int(number)
        self.stopping.wait(0.02)

    def paths(self, machines: Collection[str]) -> set[tuple[str, str, int]]:
        pairs = itertools.permutations(machines, 2)
        return {
            (one, other, family) for one, other in pairs for family in range(len(self.pods[one].addresses))
        }

    def await_all(self, machines: Collection[str] = (), timeout: float = 60) -> None:
        """Returns when datagrams sent from now on have arrived on all paths between these machines."""
        start, paths = self.round, self.paths(machines or self.pods)

        def silent() -> list[tuple[str, str, int]]:
            return sorted(path for path in paths if self.heard.get(path, 0) <= start)

        eventually(lambda: not silent(), timeout, lambda: f"nothing arrives on {silent()}")

    def working_paths(self, rounds: int = 50) -> set[tuple[str, str, int]]:
        """Those on which something of the next rounds arrives."""
        start = self.round
        eventually(lambda: self.round > start + rounds, 60, "the pods send")
        return {path for path, number in list(self.heard.items()) if number > start}
