"""`tern node-network`, `tern dns` and `tern cloud-controller-manager`, with real packets.

The tests have a network namespace without a way out. Its bridge joins two nodes, each with one pod. The
tests stand in for the kubelets, and there is no proxy.
"""

import contextlib
import json
import os
import shutil
import socket
import struct
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from cluster import ROOT, tern_binary
from control_plane import ControlPlane, has_condition
from isolation import own
from polling import eventually
from proxy_node import Namespace, reaches_loopback

UNPACKED_CNI = ROOT / ".build-tools/usr/lib/cni"
CNI = UNPACKED_CNI if UNPACKED_CNI.exists() else Path("/usr/lib/cni")
HUB = "192.0.2.1"
PATH = f"{os.environ['PATH']}:/usr/sbin:/sbin"
IS_POSSIBLE = (
    os.geteuid() == 0 and CNI.exists() and all(shutil.which(p, path=PATH) for p in ("ip", "nft", "dig"))
)

pytestmark = pytest.mark.tern
needs_root = pytest.mark.skipif(not IS_POSSIBLE, reason="needs root, ip, nft, dig and the CNI plugins")

# Tells each client the address that it came from.
ECHO = """
import socket
server = socket.create_server(("::", 80), family=socket.AF_INET6, dualstack_ipv6=True)
other = socket.create_server(("::", 22), family=socket.AF_INET6, dualstack_ipv6=True)
print(flush=True)
while True:
    connection, peer = server.accept()
    connection.sendall(f"{NAME} {peer[0].removeprefix('::ffff:')}".encode())
    connection.close()
"""
# Sends back what it gets, on connections that stay open.
REPEAT = """
import socket, threading
def repeat(connection):
    while data := connection.recv(99):
        connection.sendall(data)
server = socket.create_server(("::", 81), family=socket.AF_INET6, dualstack_ipv6=True)
print(flush=True)
while True:
    threading.Thread(target=repeat, args=[server.accept()[0]]).start()
"""
# What a proxy makes of a Service with that server as its endpoint.
PROXY_RULES = """table inet proxy {
    chain in {
        type nat hook prerouting priority -100
        ip daddr 192.0.2.200 tcp dport 81 dnat ip to %s
        ip6 daddr 2001:db8::200 tcp dport 81 dnat ip6 to %s
    }
    chain out { type nat hook postrouting priority 100; ct status dnat masquerade; }
}
"""
ASK = "import socket, sys; print(socket.create_connection((sys.argv[1], 80), 5).recv(99).decode())"


def run(*command, **options):
    environment = {**os.environ, "PATH": PATH, **options.pop("env", {})}
    result = subprocess.run(command, capture_output=True, text=True, timeout=60, env=environment, **options)
    assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
    return result.stdout.strip()


def directories(node):
    """The defaults are those of this machine, which may be a node itself."""
    return f"--cni-conf-dir={node.cni}", f"--wireguard-dir={node.cni}-wireguard"


class Host:
    """An echo server, by default in a network namespace of its own."""

    def __init__(self, stack, name, prefix=("unshare", "--net")):
        self.name = name
        script = f"NAME = {name!r}{ECHO}"
        self.process = subprocess.Popen([*prefix, sys.executable, "-c", script], stdout=subprocess.PIPE)
        stack.enter_context(self.process)
        stack.callback(self.process.kill)
        assert self.process.stdout.readline()
        self.namespace = f"/proc/{self.process.pid}/ns/net"
        self.prefix = ["nsenter", f"--net={self.namespace}"]

    def run(self, *command, **options):
        return run(*self.prefix, *command, **options)

    def ip(self, *lines):
        return self.run("ip", "-batch", "-", input="\n".join(lines))

    def ask(self, address):
        return self.run(sys.executable, "-c", ASK, address)

    def dig(self, server, *arguments):
        return self.run("dig", f"@{server}", "-p", "1053", "+tries=1", "+time=5", *arguments)


def upstream_server(stack):
    """Answers every query for an A record with 203.0.113.7, over UDP and TCP."""

    def answer(query):
        question = query[12 : query.index(0, 12) + 5]
        record = b"\xc0\x0c" + struct.pack("!HHIH4B", 1, 1, 60, 4, 203, 0, 113, 7)
        return query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + question + record

    def serve_datagrams():
        query, peer = datagrams.recvfrom(2048)
        datagrams.sendto(answer(query), peer)

    def serve_connections():
        with connections.accept()[0] as connection:
            response = answer(connection.recv(2048)[2:])
            connection.sendall(struct.pack("!H", len(response)) + response)

    def repeat(step):
        with contextlib.suppress(OSError):
            while True:
                step()

    datagrams = stack.enter_context(socket.socket(type=socket.SOCK_DGRAM))
    datagrams.bind((HUB, 5300))
    connections = stack.enter_context(socket.create_server((HUB, 5300)))
    for step in (serve_datagrams, serve_connections):
        threading.Thread(target=repeat, args=[step], daemon=True).start()


class Network:
    def __init__(self, stack):
        self.stack = stack
        namespace = Namespace()
        stack.callback(os.close, namespace.descriptor)
        stack.enter_context(namespace.entered())
        self.hub = Host(stack, "hub", prefix=())
        self.hub.ip("link set lo up", "link add hub type bridge", "link set hub up")
        self.hub.ip(f"address add {HUB}/24 dev hub", "address add 2001:db8::1/64 dev hub nodad")
        upstream_server(stack)
        self.plane = ControlPlane(components=None, nodes=0)
        self.kube = self.plane.kube
        self.kube.options.append("--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112")
        stack.enter_context(self.plane)
        servers = f"--servers=127.0.0.1:{self.kube.replicas[0].port}"
        self.balancer = self.plane.run("balancer", tern_binary(), "balance", f"--listen={HUB}:6443", servers)
        self.plane.run(
            "cloud",
            *[tern_binary(), "cloud-controller-manager", "--secure-port=0"],
            f"--kubeconfig={self.plane.kubeconfig('cloud-controller-manager')}",
            "--load-balancer-pool=192.0.2.200,2001:db8::200",
        )
        config = json.loads(self.plane.kubeconfigs["admin"].read_text())
        config["clusters"][0]["cluster"] = {"server": f"https://{HUB}:6443", "insecure-skip-tls-verify": True}
        self.kubeconfig = self.plane.directory / "node.kubeconfig"
        self.kubeconfig.write_text(json.dumps(config))
        self.nodes = [self.add_node(number) for number in (1, 2)]
        self.pods = [self.add_pod(node) for node in self.nodes]

    def add_node(self, number):
        node = Host(self.stack, f"node-{number}")
        node.address, node.address6 = f"192.0.2.1{number}", f"2001:db8::1{number}"
        node.cni = self.plane.directory / node.name
        peer = f"peer name eth0 netns {node.process.pid}"
        self.hub.ip(f"link add {node.name} type veth {peer}", f"link set {node.name} master hub up")
        # Duplicate address detection would only make the tests wait.
        node.run("sh", "-c", "for i in default eth0; do echo 0 > /proc/sys/net/ipv6/conf/$i/accept_dad; done")
        node.ip("link set lo up", "link set eth0 up", f"address add {node.address}/24 dev eth0")
        node.ip(f"address add {node.address6}/64 dev eth0 nodad")
        provided = {"alpha.kubernetes.io/provided-node-ip": f"{node.address},{node.address6}"}
        spec = {
            "podCIDRs": [f"10.244.{number}.0/24", f"fd00:{number}::/64"],
            "podCIDR": f"10.244.{number}.0/24",
            "taints": [{"key": "node.cloudprovider.kubernetes.io/uninitialized", "effect": "NoSchedule"}],
        }
        metadata = {"name": node.name, "annotations": provided}
        self.plane.api.done("POST", "/api/v1/nodes", {"metadata": metadata, "spec": spec})
        self.set_ready(node.name, "True")
        node.agent = self.start(node, "node-network", *directories(node))
        # Nothing listens at the first upstream server.
        node.dns = self.start(node, "dns", f"--upstream={HUB}:5301,{HUB}:5300")
        return node

    def start(self, node, command, *arguments):
        common = [f"--kubeconfig={self.kubeconfig}", f"--hostname-override={node.name}"]
        return self.plane.run(command, *node.prefix, tern_binary(), command, *common, *arguments)

    def set_ready(self, name, status):
        patch = json.dumps({"status": {"conditions": [{"type": "Ready", "status": status}]}})
        self.kube.kubectl("patch", "node", name, "--subresource=status", "-p", patch)

    def add_pod(self, node):
        path = f"/api/v1/nodes?fieldSelector=metadata.name={node.name}"
        eventually(
            lambda: has_condition(self.plane.items(path)[0], "NetworkUnavailable", "False"),
            90,
            "it has a network",
        )
        pod = Host(self.stack, f"pod-{node.name[-1]}")
        network = json.loads((node.cni / "10-tern.conflist").read_text())
        bridge = {**network["plugins"][0], "name": network["name"], "cniVersion": network["cniVersion"]}
        bridge["ipam"]["dataDir"] = str(node.cni / "addresses")
        variables = {
            "COMMAND": "ADD",
            "CONTAINERID": "pod",
            "NETNS": pod.namespace,
            "IFNAME": "eth0",
            "PATH": CNI,
        }
        environment = {f"CNI_{name}": str(value) for name, value in variables.items()}
        result = json.loads(node.run(CNI / "bridge", input=json.dumps(bridge), env=environment))
        pod.address, pod.address6 = (entry["address"].split("/")[0] for entry in result["ips"])
        return pod

    def create_service(self, name, **spec):
        spec.setdefault("ports", [{"name": "http", "port": 80}])
        service = {"metadata": {"name": name}, "spec": spec}
        self.plane.api.done("POST", "/api/v1/namespaces/default/services", service)
        return self.kube.get("service", name)


@pytest.fixture(scope="module")
def network():
    with contextlib.ExitStack() as stack:
        network = Network(stack)
        eventually(
            lambda: all(routes(node).count("via") == 2 for node in network.nodes), 90, "the nodes have routes"
        )
        eventually(
            lambda: all("serving DNS" in node.dns.log.read_text() for node in network.nodes),
            90,
            "DNS listens",
        )
        yield network
        print(network.plane.logs())


def routes(node):
    return node.run("ip", "route", "show", "table", "all", "protocol", "116")


def who_answers(address, port=80):
    try:
        with socket.create_connection((address, port), 5) as connection:
            return connection.recv(99).decode().split()[0]
    except OSError as error:
        return type(error)


def is_announced(network, node, addresses):
    hardware = json.loads(node.run("ip", "-json", "link", "show", "eth0"))[0]["address"]
    return all(hardware in network.hub.run("ip", "neighbor", "show", address) for address in addresses)


@needs_root
def test_pods_keep_their_addresses_inside_the_cluster_and_are_masqueraded_outside(network):
    one, two = network.pods

    assert one.ask(two.address) == f"pod-2 {one.address}"
    assert two.ask(one.address6) == f"pod-1 {two.address6}"
    assert one.ask(HUB) == f"hub {network.nodes[0].address}"
    assert one.ask("2001:db8::1") == f"hub {network.nodes[0].address6}"


@needs_root
def test_a_deleted_route_returns_and_a_stale_one_goes(network):
    node = network.nodes[0]
    node.ip(f"route add 10.9.0.0/24 via {HUB}", f"route add 10.8.0.0/24 via {HUB} protocol 116 metric 1116")

    node.ip("route delete 10.244.2.0/24")

    eventually(
        lambda: "10.244.2.0/24" in routes(node) and "10.8.0.0" not in routes(node), 20, "it is repaired"
    )
    assert "10.9.0.0/24" in node.run("ip", "route")


@needs_root
def test_ip_forwarding_is_turned_on_again(network):
    node, file = network.nodes[0], "/proc/sys/net/ipv4/ip_forward"

    node.run("sh", "-c", f"echo 0 >{file}")

    eventually(lambda: node.run("cat", file).strip() == "1", 20, "it is repaired")


def namespace_of(network, host):
    namespace = Namespace(existing=host.namespace)
    network.stack.callback(os.close, namespace.descriptor)
    return namespace


@needs_root
@pytest.mark.parametrize(
    "what", ["ruleset", "table inet tern-network", "chain inet tern-network postrouting"]
)
def test_flushed_rules_return(network, what):
    node = network.nodes[0]

    node.run("nft", f"flush {what}")

    eventually(lambda: "masquerade" in node.run("nft", "list ruleset"), 30, "the table is repaired")
    assert network.pods[0].ask(HUB) == f"hub {node.address}"
    assert not reaches_loopback(namespace_of(network, node))


@needs_root
def test_host_ports_work_without_the_rules_of_the_plugin(network):
    node, pod, api = network.nodes[0], network.pods[0], network.plane.api
    pods = "/api/v1/namespaces/default/pods"
    ports = [
        {"hostPort": 8001},
        {"hostPort": 8002, "hostIP": "127.0.0.1"},
        {"hostPort": 8001, "protocol": "UDP"},
    ]
    container = {"name": "c", "image": "c", "ports": [{"containerPort": 80, **port} for port in ports]}
    # This is all that a flush leaves of the plugin's work.
    namespace_of(network, node).set("ipv4/conf/cni0/route_localnet", 1)
    api.done("POST", "/api/v1/namespaces/default/serviceaccounts", {"metadata": {"name": "web"}})
    network.kube.barrier()

    api.done(
        "POST",
        pods,
        {
            "metadata": {"name": "p"},
            "spec": {"nodeName": node.name, "serviceAccountName": "web", "containers": [container]},
        },
    )
    api.done("PATCH", f"{pods}/p/status", {"status": {"podIPs": [{"ip": pod.address}, {"ip": pod.address6}]}})

    eventually(lambda: who_answers(node.address, 8001) == pod.name, 30, "the port is served")
    assert who_answers(node.address6, 8001) == pod.name
    assert who_answers(node.address, 8002) is ConnectionRefusedError
    for client, address, port in [(pod, node.address, 8001), (node, "127.0.0.1", 8002)]:
        with namespace_of(network, client).entered():
            assert who_answers(address, port) == pod.name
    api.done("DELETE", f"{pods}/p?gracePeriodSeconds=0")
    eventually(lambda: who_answers(node.address, 8001) is ConnectionRefusedError, 30, "the port is closed")


@needs_root
@pytest.mark.parametrize("transport", ["+notcp", "+tcp"])
def test_dns_answers_for_services_and_forwards_only_for_the_cluster(network, transport):
    name = transport[1:]
    address = network.create_service(name)["spec"]["clusterIP"]
    network.create_service(f"{name}-alias", type="ExternalName", externalName="www.example.com")
    server = network.nodes[0].address

    def dig(*arguments, client=network.pods[0]):
        return client.dig(server, transport, *arguments)

    alias = f"{name}-alias.default.svc.cluster.local"
    eventually(lambda: dig("+short", alias) == "www.example.com.\n203.0.113.7", 20, "the alias is followed")
    assert dig("+short", f"{name}.default.svc.cluster.local") == address
    assert dig("+short", "-x", address) == f"{name}.default.svc.cluster.local."
    assert dig("+short", f"_http._tcp.{name}.default.svc.cluster.local", "SRV").startswith("0 100 80 ")
    assert "NXDOMAIN" in dig("missing.default.svc.cluster.local")
    assert dig("+short", "example.com") == "203.0.113.7"
    assert "REFUSED" in dig("example.com", client=network.hub)


@needs_root
def test_a_client_gets_a_large_answer_over_tcp(network):
    network.create_service("many", clusterIP="None")
    labels = {"kubernetes.io/service-name": "many"}
    endpoints = [{"addresses": [f"10.244.7.{host}"]} for host in range(1, 201)]
    body = {"metadata": {"name": "many", "labels": labels}, "addressType": "IPv4", "endpoints": endpoints}
    network.plane.api.done("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", body)

    def addresses():
        return (
            network.pods[1].dig(network.nodes[1].address6, "+short", "many.default.svc.cluster.local").split()
        )

    eventually(lambda: len(addresses()) == 200, 20, "all addresses arrive")


@needs_root
@own("network")
def test_load_balancer_addresses_move_when_their_node_is_not_ready(network):
    addresses = ["192.0.2.200", "2001:db8::200"]
    network.create_service("balanced", type="LoadBalancer", ipFamilyPolicy="RequireDualStack")

    def holders():
        return [node for node in network.nodes if addresses[1] in node.run("ip", "address")]

    (first,) = eventually(holders, 20, "a node holds them")
    (second,) = (node for node in network.nodes if node is not first)
    assert [who_answers(address) for address in addresses] == [first.name] * 2
    assert [who_answers(address, port=22) for address in addresses] == [ConnectionRefusedError] * 2

    network.set_ready(first.name, "Unknown")

    # Until the first node has released them, it may repeat its own announcements after the second's.
    eventually(lambda: holders() == [second], 20, "the first node releases them")

    # Only the announcements can update the hub's neighbor table, because it sends nothing in the meantime.
    eventually(lambda: is_announced(network, second, addresses), 20, "the neighbors are told")
    assert [who_answers(address) for address in addresses] == [second.name] * 2

    # A node that the API's packets no longer reach hears that another has taken over.
    second.run(
        "nft", "table inet cut { chain input { type filter hook input priority 0; tcp sport 6443 drop; }; }"
    )
    network.set_ready(first.name, "True")
    network.set_ready(second.name, "Unknown")
    eventually(lambda: not lifetimes(second), 60, "the node that is cut off yields")
    assert len(lifetimes(first)) == 2


@needs_root
@own("network")
def test_connections_outlast_the_move_of_an_address_from_a_cordoned_node(network):
    addresses, pod = ["192.0.2.200", "2001:db8::200"], network.pods[0]
    server = network.stack.enter_context(
        subprocess.Popen([*pod.prefix, sys.executable, "-c", REPEAT], stdout=subprocess.PIPE)
    )
    network.stack.callback(server.kill)
    assert server.stdout.readline()
    for node in network.nodes:
        node.run("nft", "-f", "-", input=PROXY_RULES % (pod.address, pod.address6))
    network.create_service("balanced", type="LoadBalancer", ipFamilyPolicy="RequireDualStack")
    (first,) = eventually(
        lambda: [n for n in network.nodes if len(lifetimes(n)) == 2], 20, "a node holds them"
    )
    (second,) = (node for node in network.nodes if node is not first)

    def repeats(connection):
        connection.sendall(b"?")
        return connection.recv(1) == b"?"

    def connect():
        return [network.stack.enter_context(socket.create_connection((a, 81), 5)) for a in addresses]

    before = connect()
    assert all(map(repeats, before))

    network.kube.kubectl("cordon", first.name)

    eventually(lambda: is_announced(network, second, addresses), 20, "the neighbors are told")
    assert all(map(repeats, before))
    after = connect()
    assert all(map(repeats, after))
    eventually(lambda: "tern-handover" not in second.run("nft", "list", "tables"), 30, "the handover ends")
    assert all(map(repeats, after))


def lifetimes(node):
    """The seconds that each of the node's LoadBalancer addresses has left."""
    (link,) = json.loads(node.run("ip", "-json", "address", "show", "eth0"))
    return [entry["valid_life_time"] for entry in link["addr_info"] if entry.get("metric") == 1116]


@needs_root
@own("network")
@pytest.mark.slow
def test_the_loss_of_the_control_plane_removes_nothing_but_cleanup_does(network):
    node, (one, two) = network.nodes[0], network.pods
    network.set_ready("node-2", "Unknown")
    network.create_service("balanced", type="LoadBalancer")
    eventually(
        lambda: "192.0.2.200" in node.run("ip", "address"), 90, "the node holds the load balancer's address"
    )
    network.balancer.kill()
    node.agent.process.terminate()
    assert node.agent.process.wait(30) == 0
    assert lifetimes(node)[0] <= 65
    node.ip("address replace 192.0.2.200/32 dev eth0 metric 1116 valid_lft 40 preferred_lft 40")
    agent = network.start(node, "node-network", *directories(node))
    eventually(lambda: "cannot watch" in agent.log_tail(), 90, "it has started again")
    eventually(lambda: lifetimes(node)[0] > 40, 30, "the address is renewed")

    assert one.ask(two.address) == f"pod-2 {one.address}"
    assert one.dig(node.address, "+short", "kubernetes.default.svc.cluster.local")

    node.run(tern_binary(), "node-network", "--cleanup", *directories(node))
    assert routes(node) == "" and node.run("nft", "list", "tables") == ""
    assert "192.0.2.200" not in node.run("ip", "address") and not list(node.cni.glob("*.conflist"))


@pytest.mark.parametrize(
    "arguments, message",
    [
        (
            "cloud-controller-manager --load-balancer-pool=192.0.2.9-192.0.2.1",
            "--load-balancer-pool: expected",
        ),
        ("node-network --cluster-cidr=10.244.0.0", "--cluster-cidr: expected"),
        ("dns --upstream=example.com", "--upstream: expected"),
        ("dns --cluster-domain=a..b", "--cluster-domain: expected"),
        ("controller-manager --cluster-dns=ten", "--cluster-dns: expected"),
    ],
)
def test_a_mistake_in_the_flags_is_named(arguments, message):
    command = [tern_binary(), *arguments.split(), "--kubeconfig=/none"]

    result = subprocess.run(command, capture_output=True, text=True, timeout=60)

    assert result.returncode != 0 and message in result.stderr
