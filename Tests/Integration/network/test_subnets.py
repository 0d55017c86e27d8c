"""A dual-stack cluster with masters in three subnets, behind a load balancer that has a DNS name.

The router knows no route to pods. The tests share the cluster, and the last two take it apart.
"""

import contextlib
import ipaddress
import itertools
import json
import socket
import struct
import threading

import pytest

from namespace_hosts import ipv6_of
from real_nodes import wait_for
from routed_cluster import RoutedCluster, fetch

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

ADDRESSES = {
    "master-1": "10.0.0.11",
    "master-2": "10.0.1.12",
    "master-3": "10.0.2.13",
    "node-1": "10.0.0.21",
    "outsider": "10.0.3.5",
}
FLAGS = (
    "--endpoint api.example:6443 --pod-network 10.244.0.0/16,fd00:10:244::/56 "
    "--load-balancer-pool 10.0.1.200,fd00:0:0:1::200"
)
VXLAN_PORT = 8472


class BalancedCluster(RoutedCluster):
    def build(self):
        self.hosts.run(self.masters + self.nodes, f"echo {ADDRESSES['outsider']} api.example >>/etc/hosts")
        servers = ",".join(f"{ADDRESSES[name]}:6443" for name in self.masters)
        command = f"tern balance --listen 0.0.0.0:6443 --servers {servers}"
        self.hosts.run(["outsider"], f"{command} >/var/log/balancer.log 2>&1 &")
        super().build()


@pytest.fixture(scope="module")
def cluster():
    with BalancedCluster(ADDRESSES, FLAGS, families=(4, 6)) as cluster:
        cluster.pods = cluster.start_pods()
        wait_for(lambda: all_pods_connect(cluster))
        yield cluster


def all_pods_connect(cluster, machines=None):
    pods = [cluster.pods[name] for name in machines or cluster.pods]
    for client, server in itertools.permutations(pods, 2):
        assert [fetch(client.network, address, 8080) for address in server.addresses] == [server.name] * 2
    return True


def listen(network, address, kind=socket.SOCK_STREAM):
    with network.entered():
        server = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
    server.settimeout(30)
    server.bind((address, 0))
    if kind == socket.SOCK_STREAM:
        server.listen()
    return server


def test_only_nodes_on_other_links_are_tunneled(cluster):
    def device(address):
        return json.loads(cluster.networks["master-1"].run("ip", "-json", "route", "get", address))[0]["dev"]

    assert [device(address) for address in cluster.pods["node-1"].addresses] == ["eth0", "eth0"]
    assert [device(address) for address in cluster.pods["master-2"].addresses] == [
        "tern-vxlan4",
        "tern-vxlan6",
    ]


@pytest.mark.parametrize("family", [0, 1], ids=["ipv4", "ipv6"])
def test_full_packets_cross_the_tunnel_with_their_source_address(cluster, family):
    # The first master began without a tunnel, so its pods have the link's MTU.
    client, pod = cluster.pods["master-1"], cluster.pods["master-2"]
    data = bytes(range(256)) * 4096

    with contextlib.ExitStack() as stack:
        server = stack.enter_context(listen(pod.network, pod.addresses[family]))
        with client.network.entered():
            connection = stack.enter_context(socket.create_connection(server.getsockname()[:2], 30))
        accepted, source = server.accept()
        stack.enter_context(accepted).settimeout(30)
        threading.Thread(target=connection.sendall, args=[data], daemon=True).start()

        assert accepted.makefile("rb").read(len(data)) == data
        assert source[0] == client.addresses[family]
        assert connection.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) <= 1410


def test_services_work_across_subnets_in_both_families(cluster):
    pod = cluster.pods["master-3"]
    cluster.kubectl(f"label pod {pod.name} chosen=yes")
    spec = {
        "type": "LoadBalancer",
        "ipFamilyPolicy": "RequireDualStack",
        "selector": {"chosen": "yes"},
        "ports": [{"port": 80, "targetPort": 8080, "nodePort": 30080}],
    }

    service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": spec}
    cluster.kubectl("create --validate=false -f -", stdin=json.dumps(service))

    cluster_ips = cluster.get("service web")["spec"]["clusterIPs"]
    clients = [cluster.pods["node-1"].network, cluster.networks["node-1"]]
    paths = [(client, address, 80) for client in clients for address in cluster_ips]
    paths += [(cluster.networks["node-1"], address, 8080) for address in pod.addresses]
    for address, port in [(ADDRESSES["node-1"], 30080), ("10.0.1.200", 80)]:
        paths += [(cluster.networks["outsider"], each, port) for each in (address, ipv6_of(address))]
    for path in paths:
        wait_for(lambda path=path: fetch(*path) == pod.name)
    assert "Held by node master-2" in json.dumps(cluster.get("service web")["status"])
    names = cluster.kubectl(f"exec {pod.name} -- nslookup web.default.svc.cluster.local")
    assert all(address in names for address in cluster_ips)


def test_policies_hold_across_the_tunnel_and_behind_services(cluster):
    server, friend, stranger = (cluster.pods[name] for name in ("master-2", "node-1", "master-3"))

    def create(version, kind, name, spec):
        document = {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}
        cluster.kubectl("create --validate=false -f -", stdin=json.dumps(document))

    def role(name):
        return {"podSelector": {"matchLabels": {"role": name}}}

    def reaches(client, address):
        with client.network.entered(), contextlib.suppress(TimeoutError):
            socket.create_connection((address, 8080), timeout=1).close()
            return True
        return False

    def outcomes(client):
        return {reaches(client, address) for address in server.addresses + cluster_ips}

    cluster.kubectl(f"label pod {server.name} role=server")
    cluster.kubectl(f"label pod {friend.name} role=friend")
    service = {"ipFamilyPolicy": "RequireDualStack", "selector": {"role": "server"}}
    create("v1", "Service", "guarded", {**service, "ports": [{"port": 8080}]})
    cluster_ips = cluster.get("service guarded")["spec"]["clusterIPs"]
    wait_for(lambda: outcomes(friend) == outcomes(stranger) == {True})
    policies = {
        "server": {"ingress": [{"from": [role("friend")]}]},
        "friend": {"policyTypes": ["Egress"], "egress": [{"to": [role("server")]}]},
    }

    try:
        for name, spec in policies.items():
            create("networking.k8s.io/v1", "NetworkPolicy", name, {**role(name), **spec})

        wait_for(lambda: outcomes(stranger) == {False})
        wait_for(lambda: not any(reaches(friend, address) for address in stranger.addresses))
        wait_for(lambda: outcomes(friend) == {True})
        # Another node has no exemption, unlike the pod's own.
        for address in server.addresses:
            with pytest.raises(TimeoutError):
                fetch(cluster.networks["node-1"], address, 8080)
    finally:
        cluster.kubectl("delete networkpolicies --all")
    wait_for(lambda: all_pods_connect(cluster))


def tunneled(device, source, destination, payload):
    """A VXLAN packet for the device, with a UDP datagram in IPv4 inside."""
    datagram = struct.pack("!4H", 9, destination[1], 8 + len(payload), 0) + payload
    addresses = socket.inet_aton(source) + socket.inet_aton(destination[0])
    header = struct.pack("!BBHIBB", 0x45, 0, 20 + len(datagram), 0, 64, socket.IPPROTO_UDP)
    checksum = -int.from_bytes(header + addresses) % 0xFFFF
    frame = bytes.fromhex(device["address"].replace(":", "") + "020000000099" + "0800")
    return (
        struct.pack("!II", 8 << 24, 116 << 8) + frame + header + checksum.to_bytes(2) + addresses + datagram
    )


def test_the_tunnel_takes_packets_only_from_nodes(cluster):
    target, pod = ADDRESSES["master-2"], cluster.pods["master-2"]
    port = {"port": VXLAN_PORT, "protocol": "UDP"}
    objects = [
        {"kind": "Service", "spec": {"type": "NodePort", "ports": [{**port, "nodePort": 30472}]}},
        {"kind": "Endpoints", "subsets": [{"addresses": [{"ip": target}], "ports": [port]}]},
    ]
    for item in objects:
        document = json.dumps({"apiVersion": "v1", "metadata": {"name": "relay"}, **item})
        cluster.kubectl("create --validate=false -f -", stdin=document)
    relay = cluster.get("service relay")["spec"]["clusterIP"]
    for host in ("node-1", "master-2"):
        wait_for(
            lambda host=host: f"{target} . {VXLAN_PORT}" in cluster.networks[host].run("nft", "list ruleset")
        )
    (device,) = json.loads(cluster.networks["master-2"].run("ip", "-json", "link", "show", "tern-vxlan4"))
    other, outsider = cluster.pods["node-1"], cluster.networks["outsider"]
    senders = {
        "an outsider": (outsider, target, VXLAN_PORT),
        "an outsider, through a peer's node port": (outsider, ADDRESSES["node-1"], 30472),
        "a pod of the node": (pod.network, target, VXLAN_PORT),
        "a masqueraded pod": (other.network, target, VXLAN_PORT),
        "a pod, through a cluster IP": (other.network, relay, VXLAN_PORT),
        "a pod, through the node's own node port": (other.network, target, 30472),
        "a node": (cluster.networks["node-1"], target, VXLAN_PORT),
    }

    with listen(pod.network, pod.addresses[0], socket.SOCK_DGRAM) as server:
        for name, (network, *destination) in senders.items():
            with listen(network, "0.0.0.0", socket.SOCK_DGRAM) as sender:
                packet = tunneled(device, other.addresses[0], server.getsockname(), name.encode())
                sender.sendto(packet, tuple(destination))

        assert server.recv(99) == b"a node"


def test_a_deleted_tunnel_returns(cluster):
    cluster.networks["master-2"].ip("link delete tern-vxlan4", "link set tern-vxlan6 down")

    wait_for(lambda: all_pods_connect(cluster))


def test_the_doctor_finds_a_firewall_that_blocks_the_tunnel(cluster):
    def findings():
        report = json.loads(cluster.hosts.run(["node-1"], "tern doctor --output json || true"))
        return [each for each in report["findings"] if each["check"] == "overlay"]

    assert [each["severity"] for each in findings()] == ["ok"]
    rule = f"type filter hook input priority -1; udp dport {VXLAN_PORT} drop;"
    cluster.networks["master-3"].run("nft", f"table ip closed {{ chain input {{ {rule} }}; }}")

    found = findings()

    cluster.networks["master-3"].run("nft", "delete table ip closed")
    assert len(found) == 1 and "master-3" in found[0]["problem"] and "UDP port 8472" in found[0]["remedy"]


def test_reset_removes_the_tunnels_and_the_others_forget_the_node(cluster):
    network = ipaddress.ip_interface(cluster.pods["node-1"].addresses[0] + "/24").network

    cluster.hosts.run(["node-1"], "tern reset --yes")
    cluster.kubectl("delete node node-1")

    assert "tern-vxlan" not in cluster.networks["node-1"].run("ip", "link")
    for command, word in [
        ("ip route", network),
        ("bridge fdb", "10.0.0.21"),
        ("nft list ruleset", "{ 10.0.0.11, 10.0.0.21"),
    ]:
        wait_for(
            lambda command=command, word=word: (
                str(word) not in cluster.networks["master-2"].run(*command.split())
            )
        )


def test_the_api_outlasts_one_subnet_and_the_tunnels_outlast_the_api(cluster):
    log = cluster.hosts.path("master-2", "/var/log/tern.log")

    with cluster.hosts.cut_off("master-3"):
        wait_for(lambda: cluster.kubectl("label node master-1 --overwrite --request-timeout=10s lost=one"))
        cluster.hosts.run(["master-1", "master-2"], "systemctl stop tern")
        start = len(log.read_text())
        cluster.hosts.run(["master-2"], "systemctl start tern")
        wait_for(
            lambda: any(
                "node-network" in line and "cannot watch" in line
                for line in log.read_text()[start:].splitlines()
            ),
            timeout=120,
        )

        assert all_pods_connect(cluster, ["master-1", "master-2"])
