"""NetworkPolicies with real packets: on a node of network namespaces, and on the real nodes of `tern up`.

The compiler's unit tests cover what policies mean. These cover what the kernel makes of the rules.
"""

import contextlib
import itertools
import json
import os
import signal
import socket
import struct

import pytest

from cluster import tern_binary
from control_plane import Process
from policy_node import GATEWAYS, REMOTE, PolicyNode, create_pod, pods_path, policies_path
from real_nodes import DEMO, wait_for

PORT = 8080
PROTOBUF = "application/vnd.kubernetes.protobuf"
FAMILIES = pytest.mark.parametrize("family", [0, 1], ids=["IPv4", "IPv6"])
NUMBERS = itertools.count(10)


def selector(app):
    return {"podSelector": {"matchLabels": {"app": app}}}


def receives(network, send, port=PORT):
    """Whether the datagram that `send` makes of a token gets to a socket in the namespace."""
    token = os.urandom(8)
    with network.socket("::", "UDP") as inbox:
        inbox.bind(("::", port))
        inbox.settimeout(0.1)
        send(token)
        with contextlib.suppress(TimeoutError):
            while inbox.recv(100) != token:
                pass
            return True
    return False


def passes(source, target, address, port=PORT, forged=None):
    """Whether a new flow's first datagram arrives. `source` and `target` are network namespaces."""

    def send(token):
        with source.socket(address, "UDP") as client, source.entered():
            # IP_TRANSPARENT lets a socket use any address.
            client.setsockopt(socket.SOL_IP, 19, 1)
            client.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
            client.bind((forged or "", 0))
            client.sendto(token, socket.getaddrinfo(address, port, type=socket.SOCK_DGRAM)[0][4])

    return receives(target, send, port)


def frame(sender, target, source, token, tags=b""):
    """An Ethernet frame with a UDP datagram, between two sandboxes."""
    ends = socket.inet_aton(source) + socket.inet_aton(target.addresses[0])
    header = struct.pack("!BBHHHBBH", 0x45, 0, 28 + len(token), 0, 0, 64, 17, 0) + ends
    checksum = -sum(struct.unpack("!10H", header)) % 0xFFFF
    packet = header[:10] + struct.pack("!H", checksum) + header[12:]
    packet += struct.pack("!4H", 999, PORT, 8 + len(token), 0) + token
    macs = [bytes([2, 0, 0, 0, 1, int(each.addresses[0].split(".")[3])]) for each in (target, sender)]
    return b"".join(macs) + tags + b"\x08\x00" + packet


class Shop:
    """`web` admits `client` on its named port, `client` may reach only that, and `other` is not isolated."""

    def __init__(self, net):
        self.net = net
        self.edits = 0
        net.api.create("/api/v1/namespaces", "shop")
        self.web, self.client, self.other = (self.start(app) for app in ("web", "client", "other"))
        create_pod(net.api, "shop", "remote", {}, REMOTE)
        self.create_policies()

    def create_policies(self):
        ports = [{"port": "web", "protocol": "UDP"}]
        self.create("web", ingress=[{"from": [selector("client")], "ports": ports}])
        self.create("client", policyTypes=["Egress"], egress=[{"to": [selector("web")], "ports": ports}])

    def create(self, app, **spec):
        self.net.api.create(policies_path("shop"), app, spec={**selector(app), **spec})

    def start(self, app, number=None):
        sandbox = self.net.plug(number or next(NUMBERS))
        self.net.record(sandbox, create_pod(self.net.api, "shop", sandbox.port, {"app": app}))
        return sandbox

    def reaches(self, source, target, family=0, **options):
        return passes(source.network, target.network, target.addresses[family], **options)

    def warnings(self):
        """What the creator of a policy is told."""
        policy = {"metadata": {"name": "tried"}, "spec": {}}
        return " ".join(self.net.api.send("POST", policies_path("shop") + "?dryRun=All", policy)["warnings"])

    def is_in_force(self):
        return all(
            self.reaches(self.client, self.web, family) and not self.reaches(self.other, self.web, family)
            for family in (0, 1)
        )


@pytest.fixture(scope="module")
def shop():
    if os.geteuid() != 0:
        pytest.skip("network namespaces and nftables need root")
    with PolicyNode() as net:
        shop = Shop(net)
        net.start(net.agent)
        net.until(shop.is_in_force, "the policies are in force")
        yield shop
        print(net.agent.log_tail())


@FAMILIES
def test_both_directions_hold_and_the_node_reaches_every_pod(shop, family):
    node = shop.net.node

    assert not shop.reaches(shop.client, shop.web, family, port=8081)
    assert not shop.reaches(shop.client, shop.other, family)
    assert not passes(shop.client.network, shop.net.remote, REMOTE[family])
    assert not passes(shop.client.network, node, GATEWAYS[family])
    assert shop.reaches(shop.web, shop.client, family)
    assert passes(shop.web.network, shop.net.remote, REMOTE[family])
    assert passes(node, shop.web.network, shop.web.addresses[family], port=8081)


@FAMILIES
def test_a_remote_peer_follows_its_labels(shop, family):
    def is_admitted():
        return passes(shop.net.remote, shop.web.network, shop.web.addresses[family], forged=REMOTE[family])

    for app, expected in (("client", True), ("none", False)):
        shop.net.api.done("PATCH", f"{pods_path('shop')}/remote", {"metadata": {"labels": {"app": app}}})

        shop.net.until(lambda: is_admitted() == expected, f"the label {app} is in force")  # noqa: B023


@FAMILIES
def test_blocks_and_port_ranges_hold(shop, family):
    target = shop.start(f"ranged{family}")
    blocks = [
        {"ipBlock": {"cidr": cidr, "except": [f"{address}/{bits}"]}}
        for cidr, address, bits in zip(("0.0.0.0/0", "::/0"), shop.other.addresses, (32, 128), strict=True)
    ]
    ports = [{"protocol": "UDP", "port": 8000, "endPort": PORT}, {"protocol": "SCTP"}, {"port": 8081}]

    shop.create(f"ranged{family}", ingress=[{"from": blocks, "ports": ports}])

    shop.net.until(
        lambda: shop.reaches(shop.web, target, family) and not shop.reaches(shop.other, target, family),
        "the policy is in force",
    )
    assert not shop.reaches(shop.web, target, family, port=8081)


@FAMILIES
def test_a_forged_address_gets_nowhere(shop, family):
    admitted, free = shop.client.addresses[family], shop.other.addresses[family]

    assert shop.reaches(shop.other, shop.client, family, forged=free)
    assert not shop.reaches(shop.other, shop.web, family, forged=admitted)
    assert not shop.reaches(shop.client, shop.other, family, forged=shop.web.addresses[family])
    assert not passes(shop.client.network, shop.net.remote, REMOTE[family], forged=free)
    assert not shop.reaches(shop.client, shop.other, family, forged=REMOTE[family])


def test_link_local_broadcast_and_tagged_frames_are_no_way_in(shop):
    def arrives(target, tags=b""):
        with shop.other.network.entered(), socket.socket(socket.AF_PACKET, socket.SOCK_RAW) as raw:
            source = shop.other.addresses[0]
            return receives(
                target.network,
                lambda token: raw.sendto(frame(shop.other, target, source, token, tags), ("eth0", 0)),
            )

    link_local = "fe80::" + shop.web.addresses[1].rpartition(":")[2]

    for address in (f"{link_local}%eth0", "ff02::1%eth0", "10.244.1.255", "255.255.255.255"):
        assert not passes(shop.other.network, shop.web.network, address), address
    assert passes(shop.other.network, shop.client.network, "10.244.1.255")
    assert arrives(shop.client)
    assert not arrives(shop.web, tags=b"\x81\x00\x00\x00")
    assert not arrives(shop.web, tags=b"\x81\x00\x00\x00" * 2)


@FAMILIES
def test_a_sandbox_is_silent_until_it_is_known(shop, family):
    net, sandbox = shop.net, shop.net.plug(next(NUMBERS))
    address = sandbox.addresses[family]

    assert not shop.reaches(sandbox, shop.other, family)
    assert not shop.reaches(sandbox, shop.other, family, forged=REMOTE[family])
    assert not shop.reaches(shop.other, sandbox, family)
    assert not passes(net.remote, sandbox.network, address)
    assert not passes(sandbox.network, net.remote, REMOTE[family])
    net.record(sandbox, create_pod(net.api, "shop", sandbox.port, {"app": "client"}))

    net.until(lambda: shop.reaches(sandbox, shop.web, family), "the pod is a client, without a status")


def test_the_next_holder_of_an_address_inherits_no_flow(shop):
    net, number = shop.net, next(NUMBERS)
    old = shop.start("old", number)
    net.until(lambda: shop.reaches(shop.other, old), "the first holder is reached")
    with (
        shop.other.network.connect(old.addresses[0], PORT, "UDP") as flow,
        old.network.socket("", "UDP") as server,
    ):
        server.bind(("", PORT))
        flow.send(b"?")
        server.sendto(b"!", server.recvfrom(10)[1])
        assert flow.recv(10) == b"!"

        net.unplug(old)
        new = shop.start("web", number)
        net.until(lambda: shop.reaches(shop.client, new), "the next holder is reached")

        assert not receives(new.network, flow.send)


def test_an_event_names_the_policy_that_dropped_a_connection(shop):
    target = shop.start("quiet")
    shop.create("quiet")
    expected = (
        f"Dropped a connection from {shop.other.addresses[0]} to UDP port 8080: "
        "the pod is isolated for ingress by NetworkPolicy quiet, and no rule allows it"
    )

    def is_reported():
        shop.reaches(shop.other, target)
        path = f"/api/v1/namespaces/shop/events?fieldSelector=involvedObject.name={target.port}"
        return expected in [event["message"] for event in shop.net.api.read(path)["items"]]

    shop.net.until(is_reported, "the drop is reported")


def test_a_node_reads_only_the_addresses_of_other_pods(shop):
    api, path = shop.net.client(as_node=True), "/api/v1/pods?tern.dev/onlyAddresses=true"
    table = "application/json;as=Table;g=meta.k8s.io;v=v1"

    remote = api.read(f"{path}&fieldSelector=metadata.name=remote")["items"][0]

    assert remote["status"]["podIPs"] == [{"ip": address} for address in REMOTE]
    assert remote["spec"]["containers"][0]["ports"][0]["name"] == "web"
    for query in ("", "&includeObject=Object&pretty=true", "&watch=true&timeoutSeconds=1"):
        for accept in (PROTOBUF, table) if "watch" in query else (PROTOBUF, table, "application/yaml"):
            body = str(api.read(path + query, accept=accept))
            assert "remote" in body and "secret" not in body, (query, accept)
    assert api.send("GET", "/api/v1/pods")["code"] == 403
    assert api.send("GET", f"{pods_path('shop')}/remote?tern.dev/onlyAddresses=true")["code"] == 403


def test_creating_a_policy_warns_of_nodes_that_ignore_it(shop):
    shop.net.until(lambda: not shop.warnings(), "the node says that it enforces policies")

    shop.net.api.create("/api/v1/nodes", "plain")

    shop.net.until(lambda: "on 1 of 2 nodes, such as plain" in shop.warnings(), "the other node is named")
    shop.net.api.done("DELETE", "/api/v1/nodes/plain")


def test_creating_a_policy_warns_while_a_proxy_forwards_in_user_space(shop):
    net = shop.net
    net.until(lambda: not shop.warnings(), "the node says that it enforces policies")
    # Without that capability it leaves no trace on the node's interfaces.
    command = ["setpriv", "--bounding-set=-net_admin", tern_binary(), "proxy", "--proxy-mode=userspace"]
    command += [f"--kubeconfig={net.kube.kubeconfig}", "--hostname-override=node"]
    proxy = Process(net.kube.directory, "proxy", command)

    net.start(proxy)
    try:
        net.until(shop.warnings, "the node has found the proxy")
    finally:
        proxy.kill()

    assert "forwards in user space" in net.agent.log.read_text()
    net.until(lambda: not shop.warnings(), "the proxy is gone")


def test_policies_outlast_a_reset_of_the_bridge_sysctls_even_without_the_process(shop):
    net = shop.net
    files = [f"/proc/sys/net/bridge/bridge-nf-call-{name}" for name in ("iptables", "ip6tables")]

    net.agent.process.send_signal(signal.SIGSTOP)
    try:
        for name in ("iptables", "ip6tables"):
            net.node.set(f"bridge/bridge-nf-call-{name}", 0)
        assert shop.is_in_force()
    finally:
        net.agent.process.send_signal(signal.SIGCONT)

    net.until(lambda: net.node.run("cat", *files).split() == ["1", "1"], "the sysctls are set again")


def test_no_datagram_is_lost_while_a_selector_that_admits_its_sender_changes(shop):
    net, target = shop.net, shop.start("edited")

    def spec(number):
        expression = {"key": "name", "operator": "NotIn", "values": [f"other-{number}"]}
        return {"ingress": [{"from": [{"podSelector": {"matchExpressions": [expression]}}]}]}

    def rules():
        return net.node.run("nft", "list", "map", "inet", "tern-policy", "ingress-ipv4")

    def arrives():
        return passes(net.remote, target.network, target.addresses[0], forged=REMOTE[0])

    shop.create("edited", **spec(0))
    net.until(lambda: f"{target.addresses[0]} :" in rules() and arrives(), "the policy is in force")
    with net.remote.socket(REMOTE[0], "UDP") as client, target.network.socket("", "UDP") as inbox:
        client.bind((REMOTE[0], 0))
        inbox.bind(("", PORT))
        inbox.settimeout(10)

        def send_some():
            for _ in range(200):
                client.sendto(b"x", (target.addresses[0], PORT))
                assert inbox.recv(10) == b"x"
            return True

        for number in range(1, 4):
            before = rules()
            net.api.done("PATCH", f"{policies_path('shop')}/edited", {"spec": spec(number)})
            net.until(lambda before=before: send_some() and rules() != before, "the change is in force")
            send_some()


@pytest.mark.parametrize(
    "edit",
    [
        "flush map inet tern-policy ingress-ipv4",
        "insert rule inet tern-policy entry accept",
        "add table inet tern-policy { flags dormant; }",
        'add element bridge tern-policy open-ports { "veth1" }',
    ],
)
def test_an_edit_of_the_tables_is_undone_and_nothing_else_replaces_them(shop, edit):
    net, message = shop.net, "another program has changed the tables"
    before = net.agent.log.read_text().count(message)
    assert before == shop.edits

    net.node.run("nft", edit)

    shop.edits += 1
    net.until(lambda: net.agent.log.read_text().count(message) > before, "the edit is noticed")
    net.until(shop.is_in_force, "the tables are restored")
    net.until(
        lambda: '"veth1"' not in net.node.run("nft", "list set bridge tern-policy open-ports"), "both are"
    )


def test_policies_outlast_the_process_the_api_a_flush_and_a_boot(shop):
    net, server = shop.net, shop.net.kube.replicas[0]

    def restart_agent():
        net.agent.kill()
        starts = net.agent.log.read_text().count("cannot watch")
        net.start(net.agent)
        net.until(lambda: net.agent.log.read_text().count("cannot watch") > starts, "it has started")

    net.node.run("nft", "flush", "ruleset")
    net.until(shop.is_in_force, "the tables are restored")
    server.kill()
    restart_agent()
    assert shop.is_in_force()

    net.node.run("nft", "flush", "ruleset")
    net.until(lambda: not shop.reaches(shop.other, shop.web), "pods are cut off after a flush")

    net.agent.kill()
    net.node.run("nft", "flush", "ruleset")
    restart_agent()
    net.until(lambda: not shop.reaches(shop.other, shop.web), "pods are cut off after a boot")

    net.start(server)
    net.until(shop.is_in_force, "the policies are known again")
    net.api = net.client()


def test_the_tables_go_with_the_last_policy(shop):
    net = shop.net

    net.api.done("DELETE", policies_path("shop"))

    net.until(lambda: "tern-policy" not in net.node.run("nft", "list", "tables"), "the tables are gone")
    assert shop.reaches(shop.other, shop.web)
    assert not (net.results.parent / "tern-network-policies").exists()
    shop.create_policies()
    net.until(shop.is_in_force, "the tables are back with the next")


def real_pod(name, node, app, **spec):
    containers = [{"name": "main", "image": DEMO}]
    spec = {"nodeName": node, "terminationGracePeriodSeconds": 1, "containers": containers, **spec}
    return {"metadata": {"name": name, "labels": {"app": app}}, "spec": spec}


@pytest.mark.real_nodes
@pytest.mark.slow
def test_real_pods_are_isolated_behind_services_from_their_first_packet(real_namespace):
    cluster = real_namespace
    pods, policies = pods_path(cluster.namespace), policies_path(cluster.namespace)

    def create(path, body):
        status, created = cluster.api("POST", path, body)
        assert status == 201, created
        return created

    def fetches(pod, target):
        script = f"timeout 1 wget -qO- {target}"
        return cluster.run(*cluster.kubectl_line("exec", pod, "--", "sh", "-c", script)).returncode == 0

    for name, node, app in (
        ("web", "node-1", "web"),
        ("near", "node-1", "other"),
        ("far", "node-2", "client"),
    ):
        create(pods, real_pod(name, node, app))
    service = {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": PORT}]}
    created = create(pods.replace("/pods", "/services"), {"metadata": {"name": "web"}, "spec": service})
    web = created["spec"]["clusterIP"]
    near = cluster.wait_ready("near")["status"]["podIP"]
    wait_for(lambda: fetches("near", web) and fetches("far", "web"))
    system = {"matchLabels": {"kubernetes.io/metadata.name": "kube-system"}}
    names = {
        "to": [{"namespaceSelector": system, "podSelector": {"matchLabels": {"k8s-app": "kube-dns"}}}],
        "ports": [{"protocol": "UDP", "port": 53}],
    }
    for app, spec in {
        "web": {"ingress": [{"from": [selector("client")], "ports": [{"port": PORT}]}]},
        "client": {"policyTypes": ["Egress"], "egress": [{"to": [selector("web")]}, names]},
    }.items():
        create(policies, {"metadata": {"name": app}, "spec": {**selector(app), **spec}})

    wait_for(lambda: not fetches("near", web) and not fetches("far", f"{near}:{PORT}"))
    assert fetches("far", "web")
    assert fetches("web", web)
    wait_for(lambda: "by NetworkPolicy web," in json.dumps(cluster.get("events")))

    # Each attempt ends before TCP would send its first packet again.
    script = f"timeout 0.9 wget -qO- {near}:{PORT} & timeout 0.9 wget -qO- {web}; wait; echo done"
    initial = [{"name": "first", "image": DEMO, "command": ["sh", "-c", script]}]
    create(pods, real_pod("new", "node-1", "client", initContainers=initial))
    cluster.wait_ready("new")
    assert cluster.kubectl("logs", "new", "--container=first").split() == ["web", "done"]

    cluster.kill_in("node-1", "node-network")
    assert not fetches("near", web)
    assert fetches("far", "web")
    assert cluster.api("DELETE", policies)[0] == 200
    wait_for(lambda: fetches("near", web))
