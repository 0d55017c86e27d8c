"""Runs docs/operate/pod-encryption.md as written, while the switch captures what the pods send.

node-2 is behind NAT. Tests/Integration/network/test_pod_encryption.py has the faults and the refusals.
"""

import json
import socket

import pytest

from encrypted_traffic import NAT, PORT, Capture, Chatter, check_node_loss, configure_switch, findings, key_of
from procedures import scripts
from real_nodes import wait_for
from routed_cluster import RoutedCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(600)]

PAGE = "pod-encryption.md"
PUBLIC = ["master-1", "node-1"]
ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.0.21", "node-2": "10.0.1.22"}


class ClusterWithNAT(RoutedCluster):
    def build(self):
        configure_switch(self, NAT)
        super().build()


def connect(client, server):
    with server.network.entered():
        listener = socket.create_server((server.addresses[0], 0))
    with listener:
        with client.network.entered():
            near = socket.create_connection(listener.getsockname(), 60)
        far = listener.accept()[0]
    far.settimeout(60)
    return near, far


def carries_full_packets(near, far):
    data = bytes(range(256)) * 64
    near.sendall(data)
    return far.makefile("rb").read(len(data)) == data


def containers(cluster):
    return [pod["status"]["containerStatuses"][0]["containerID"] for pod in cluster.get("pods")["items"]]


def test_pod_traffic_is_encrypted_as_the_manual_says():
    install, turn_on = scripts(PAGE, "Turning it on")
    (check,), (change_key,) = scripts(PAGE, "Checking it"), scripts(PAGE, "Changing a node's key")
    (name_port,), (turn_off,) = scripts(PAGE, "Nodes behind NAT"), scripts(PAGE, "Turning it off")
    with ClusterWithNAT(ADDRESSES) as cluster:
        hosts, pods = cluster.hosts, cluster.start_pods()
        first_containers = containers(cluster)
        with Chatter(pods) as chatter:
            with Capture(cluster) as before:
                chatter.await_all(PUBLIC)
            assert before.clear and not before.encrypted
            near, far = connect(pods["master-1"], pods["node-1"])

            hosts.run(list(ADDRESSES), install)
            assert "warning" not in hosts.run(["master-1"], turn_on)

            with near, far:
                with Capture(cluster) as capture:
                    chatter.await_all()
                    assert carries_full_packets(near, far)
                    assert "goes through WireGuard" in hosts.run(["node-2"], check)
                    check_node_loss(cluster, "node-1")

                    for node in ("node-1", "node-2"):
                        old = key_of(cluster, node)
                        hosts.run([node], change_key)
                        wait_for(lambda node=node, old=old: key_of(cluster, node) not in (old, None))
                        chatter.await_all()

                    hosts.run(["node-1"], "systemctl stop tern")
                    chatter.await_all()
                    hosts.run(["node-1"], "ip link delete tern-wg")
                    assert chatter.working_paths() == chatter.paths(["master-1", "node-2"])
                    hosts.run(["node-1"], "systemctl start tern")
                    chatter.await_all()
                assert capture.clear == [] and capture.encrypted

                hosts.run(["master-1"], name_port)
                saved = hosts.path("node-1", "/var/lib/tern-node/wireguard/tunnel.json")
                wait_for(lambda: "203.0.113.7:40002" in saved.read_text())

                assert "warning" not in hosts.run(["master-1"], turn_off)

                chatter.await_all(PUBLIC)
                assert carries_full_packets(near, far)
        assert containers(cluster) == first_containers
        remains = "ip link; ip route; ip rule; nft list tables; ls /var/lib/tern-node\n"
        remains = hosts.run(list(ADDRESSES), remains + "cat /proc/*/comm 2>&1 || true")
        assert not [
            word for word in ("tern-wg", "blackhole", "tern-encryption", "wireguard") if word in remains
        ]


class ClusterOfTwoHomes(RoutedCluster):
    def build(self):
        configure_switch(self, NAT + "\n" + NAT.replace("home", "other").replace("br1", "br2"))
        super().build()


class ClusterOfTwoEqualHomes(ClusterOfTwoHomes):
    """Each router has given its node the same address."""

    def build(self):
        nodes, self.nodes = self.nodes, []
        super().build()
        join = f"{self.report['joinNode']['command']} --node-ip 192.168.1.10"
        self.hosts.run(nodes, f"ip address add 192.168.1.10/32 dev eth0\n{join}", timeout=900)
        self.nodes = nodes


@pytest.mark.slow
@pytest.mark.parametrize("homes", [ClusterOfTwoHomes, ClusterOfTwoEqualHomes])
def test_two_sites_behind_nat_need_a_forwarded_port(homes):
    addresses = {"master-1": "10.0.0.11", "node-1": "10.0.1.21", "node-2": "10.0.2.22"}
    with homes(addresses, "--pod-encryption on") as cluster, Capture(cluster) as capture:
        pods = cluster.start_pods()
        assert all("mtu 1440" in pod.network.run("ip", "link", "show", "eth0") for pod in pods.values())
        with Chatter(pods) as chatter:
            for node in cluster.nodes:
                chatter.await_all(["master-1", node])
            assert "If both are behind NAT, forward a port" in "".join(findings(cluster, "node-1"))

            rule = f"type nat hook prerouting priority -100; udp dport 40002 dnat to 10.0.2.22:{PORT};"
            configure_switch(cluster, f"table ip forwarded {{ chain port {{ {rule} }}; }}")
            cluster.kubectl("annotate node node-2 tern.dev/wireguard-endpoint=10.0.2.1:40002")
            chatter.await_all()

            # Only its record tells the master where the two are. They would try again after 15 s.
            saved = cluster.hosts.path("master-1", "/var/lib/tern-node/wireguard/tunnel.json")
            wait_for(
                lambda: json.loads(saved.read_text())["peers"][0]["lastEndpoint"].startswith("10.0.0.1:")
            )
            cluster.hosts.run(["master-1"], "ip link delete tern-wg")
            chatter.await_all()
    assert capture.clear == []


@pytest.mark.slow
def test_a_restore_says_that_it_does_not_encrypt_unless_it_is_told_to():
    with RoutedCluster({"master-1": "10.0.0.11"}) as cluster:
        hosts, note = cluster.hosts, "Pod traffic is not encrypted"
        hosts.run(["master-1"], "tern backup save clear.backup")

        restore = "tern reset --force --yes; tern init --restore clear.backup"
        assert note in hosts.run(["master-1"], restore, timeout=600)
        assert note not in hosts.run(["master-1"], restore + " --pod-encryption on", timeout=600)

        wait_for(lambda: "goes through WireGuard" in "".join(findings(cluster, "master-1")))
