"""`tern proxy` with real packets. The slow tests put upstream's kube-proxy through the same cases."""

import contextlib
import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import threading

import pytest

from cluster import tern_binary
from polling import eventually
from proxy_node import (
    ADDRESSES,
    GATEWAY,
    NODE,
    NODE_V6,
    OUTSIDE,
    PORT,
    REFUSED,
    SERVICES,
    SILENT,
    SLICES,
    ProxyNode,
    endpoint,
    endpoint_slice,
    exchange,
    reaches_loopback,
)
from upstream import binary

pytestmark = pytest.mark.skipif(
    os.geteuid() != 0 or not (shutil.which("nft") and shutil.which("ip")), reason="needs root, nft and ip"
)

A = ADDRESSES["IPv4"]["a"]
PROTOCOLS = ("TCP", "UDP")
# How long a client waits where no answer is the right one, and while it polls.
BRIEFLY = 0.2
DRAINING = {"ready": False, "serving": True, "terminating": True}
UPSTREAM = pytest.param(
    "upstream", marks=[pytest.mark.slow, pytest.mark.skipif(not binary("kube-proxy"), reason="no kube-proxy")]
)


def systems(*names):
    return pytest.mark.parametrize("net", names, indirect=True)


everywhere, in_kernel, in_nftables = (
    systems("nftables", "userspace", UPSTREAM),
    systems("nftables", UPSTREAM),
    systems("nftables"),
)


@pytest.fixture(scope="module")
def nodes():
    """One node for each system, made when a test first asks for it."""
    made = {}
    yield made
    for node in made.values():
        node.__exit__()


@pytest.fixture
def net(request, nodes):
    if request.param not in nodes:
        nodes[request.param] = node = ProxyNode().__enter__()
        node.system = request.param
        node.start_proxy(request.param)
    # The server closes a connection that was idle during the tests of other systems.
    nodes[request.param].api.connection.close()
    return nodes[request.param]


def reaches(net, client, address, *names, port=80, protocol="TCP", source=None):
    """Waits until new connections go to these endpoints and no other. Returns the clients that they saw."""
    answers = []

    def is_reached():
        answers.clear()
        while len(answers) < 10 or {name for name, _ in answers} != set(names):
            answers.append(client.ask(address, port, protocol, source, timeout=BRIEFLY))
            if answers[-1][0] not in names or len(answers) > 200:
                return False
            if names == (SILENT,):
                break
        return True

    net.until(is_reached, f"{address}:{port}/{protocol} reaches {names}")
    return {seen for _, seen in answers}


def node_port(spec, protocol="TCP"):
    return next(port["nodePort"] for port in spec["ports"] if port["protocol"] == protocol)


def table(net):
    return net.node.run("nft", "list", "table", "inet", "tern-proxy")


def metric(net, name):
    lines = net.node.get("127.0.0.1", 10249, "/metrics")[1].splitlines()
    return sum(float(line.split()[-1]) for line in lines if line.startswith("kubeproxy_" + name))


@everywhere
def test_a_cluster_ip_spreads_connections_and_follows_its_endpoints(net):
    address = net.create("spread", ["a", "b", "remote", endpoint("host", ready=False)])["clusterIP"]
    for protocol in PROTOCOLS:
        for client in (net.a, net.node, net.outside):
            reaches(net, client, address, "a", "b", "remote", protocol=protocol)
    net.set_endpoints("spread", "b", "host")
    for protocol in PROTOCOLS:
        reaches(net, net.a, address, "b", "host", protocol=protocol)


@everywhere
def test_both_families_are_served(net):
    spec = net.create("dual", ["b", "remote"], type="NodePort", ipFamilyPolicy="RequireDualStack")
    for protocol in PROTOCOLS:
        for address, node in zip(spec["clusterIPs"], (NODE, NODE_V6), strict=True):
            reaches(net, net.a, address, "b", "remote", protocol=protocol)
            reaches(net, net.outside, node, "b", "remote", port=node_port(spec, protocol), protocol=protocol)


@in_kernel
def test_only_outsiders_and_hairpins_are_masqueraded(net):
    spec = net.create("source", ["b"], type="NodePort")
    assert reaches(net, net.a, spec["clusterIP"], "b") == {A}
    assert reaches(net, net.b, spec["clusterIP"], "b") == {GATEWAY}
    assert reaches(net, net.outside, spec["clusterIP"], "b") == {GATEWAY}
    assert reaches(net, net.outside, NODE, "b", port=node_port(spec)) == {GATEWAY}


@everywhere
def test_a_service_without_endpoints_refuses(net):
    spec = net.create("empty", ["b"], type="NodePort")
    reaches(net, net.a, spec["clusterIP"], "b")
    net.set_endpoints("empty")
    for client in (net.a, net.node, net.outside):
        reaches(net, client, spec["clusterIP"], REFUSED)
    reaches(net, net.outside, NODE, REFUSED, port=node_port(spec))
    # In user space the listeners close one by one, and UDP's drops what it has queued.
    reaches(net, net.a, spec["clusterIP"], REFUSED, protocol="UDP")
    assert net.a.ask(spec["clusterIP"], port=81)[0] == REFUSED


@everywhere
def test_terminating_endpoints_serve_when_none_is_ready_and_keep_their_connections(net):
    address = net.create("drain", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    with net.a.connect(address, 80) as old:
        assert exchange(old)[0] == "b"
        net.set_endpoints("drain", endpoint("b", **DRAINING), "remote")
        reaches(net, net.a, address, "remote")
        net.set_endpoints("drain", endpoint("b", **DRAINING), endpoint("remote", ready=False, serving=False))
        reaches(net, net.a, address, "b")
        net.set_endpoints("drain")
        reaches(net, net.a, address, REFUSED)
        assert exchange(old)[0] == "b"


@systems("nftables", "userspace")
def test_idle_connections_to_a_failed_api_server_are_reset_and_those_to_a_draining_one_stay(net):
    def publish(name, failed=""):
        wanted = endpoint_slice("kubernetes", [name])
        wanted["metadata"] |= {"name": "kubernetes", "annotations": {"tern.dev/failed-endpoints": failed}}
        wanted["ports"] = [{"name": "https", "port": PORT}]
        if net.api.send("POST", SLICES, wanted)["code"] == 409:
            net.api.done("PATCH", f"{SLICES}/kubernetes", wanted)
        reaches(net, net.a, "10.96.0.1", name, port=443)

    def connect(client, name):
        connection = stack.enter_context(client.connect("10.96.0.1", 443, timeout=30))
        assert exchange(connection)[0] == name
        return connection

    with contextlib.ExitStack() as stack:
        publish("host")
        draining = connect(net.a, "host")
        publish("b")
        lost = [connect(client, "b") for client in (net.a, net.node, net.outside)]

        publish("remote", failed=f"{ADDRESSES['IPv4']['b']}:{PORT}")

        for connection in lost:
            with contextlib.suppress(ConnectionResetError):
                assert connection.recv(1) == b""
        assert exchange(draining)[0] == "host"


@everywhere
def test_a_udp_flow_leaves_an_endpoint_that_is_gone(net):
    spec = net.create("flow", ["b"], type="NodePort")
    reaches(net, net.a, spec["clusterIP"], "b", protocol="UDP")
    with (
        net.a.connect(spec["clusterIP"], 80, "UDP") as inner,
        net.outside.connect(NODE, node_port(spec, "UDP"), "UDP") as outer,
    ):
        assert [exchange(flow)[0] for flow in (inner, outer)] == ["b", "b"]
        net.set_endpoints("flow", "host")
        for flow in (inner, outer):
            flow.settimeout(BRIEFLY)
            net.until(lambda flow=flow: exchange(flow)[0] == "host", "the flow moves")


@systems("nftables", "userspace")
def test_a_udp_flow_stays_on_an_avoided_node_until_it_is_lost(net, request):
    address = net.create("silent-node", ["remote"])["clusterIP"]
    reaches(net, net.a, address, "remote", protocol="UDP")
    avoided = endpoint_slice("silent-node", ["b", endpoint("remote", ready=False, serving=False)])
    avoided["metadata"]["annotations"] = {"tern.dev/avoided-endpoints": ADDRESSES["IPv4"]["remote"]}
    lost = {
        "metadata": {"name": "other", "labels": {"tern.dev/silent": "lost"}},
        "spec": {"podCIDR": "10.244.2.0/24", "podCIDRs": ["10.244.2.0/24"]},
    }
    with net.a.connect(address, 80, "UDP") as flow:
        assert exchange(flow)[0] == "remote"

        net.api.done("PATCH", f"{SLICES}/silent-node-ipv4", avoided)
        reaches(net, net.a, address, "b")
        assert exchange(flow)[0] == "remote"

        net.api.done("POST", "/api/v1/nodes", lost)
        request.addfinalizer(lambda: net.api.done("DELETE", "/api/v1/nodes/other"))
        flow.settimeout(BRIEFLY)
        net.until(lambda: exchange(flow)[0] == "b", "the flow moves")


@systems("nftables")
def test_a_port_that_a_dead_endpoint_never_answered_reaches_the_next_endpoint(net):
    address = net.create("dead", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")

    def ask_from_one_port():
        with net.a.socket(address, "TCP") as connection:
            connection.settimeout(BRIEFLY)
            # A reset frees the port at once.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            connection.bind(("", 20_000))
            error = connection.connect_ex((address, 80))
            return SILENT if error else exchange(connection)[0]

    with net.a.connect(address, 80, "TCP") as established:
        # A link takes its packets, so that the kernel keeps the flow, and nothing answers.
        net.set_endpoints("dead", {"addresses": ["10.244.2.99"], "nodeName": "other"})
        net.until(lambda: ask_from_one_port() == SILENT, "the port reaches the dead endpoint")

        net.set_endpoints("dead", "host")

        net.until(lambda: ask_from_one_port() == "host", "the port reaches the new endpoint", 20)
        assert exchange(established)[0] == "b"


@everywhere
def test_a_udp_flow_that_began_before_its_service_is_served(net):
    with net.outside.connect(NODE, 30053, "UDP", timeout=BRIEFLY) as flow:
        assert exchange(flow)[0] in (REFUSED, SILENT)
        net.create(
            "early",
            ["b"],
            type="NodePort",
            ports=[{"name": "udp", "protocol": "UDP", "port": 80, "nodePort": 30053}],
        )
        net.until(lambda: exchange(flow)[0] == "b", "the flow is served")


@everywhere
def test_hints_prefer_the_node_and_then_the_zone(net):
    def hinted(name, node, zone):
        return endpoint(name, hints={"forNodes": [{"name": node}], "forZones": [{"name": zone}]})

    address = net.create("hints", [hinted("host", "node", "here"), hinted("b", "other", "here")])["clusterIP"]
    reaches(net, net.a, address, "host", protocol="UDP")
    net.set_endpoints("hints", hinted("remote", "other", "there"), hinted("b", "other", "here"))
    reaches(net, net.a, address, "b", protocol="UDP")


@in_kernel
def test_the_internal_policy_local_stays_on_the_node(net):
    address = net.create("internal", ["b", "remote"], internalTrafficPolicy="Local")["clusterIP"]
    reaches(net, net.a, address, "b")
    net.set_endpoints("internal", "remote")
    reaches(net, net.a, address, SILENT)


@in_kernel
def test_the_external_policy_local_keeps_the_source_and_answers_health_checks(net):
    spec = net.create("external", ["b", "remote"], type="LoadBalancer", externalTrafficPolicy="Local")
    net.set_ingress("external", {"ip": "172.31.0.1"})

    def has_health(code, count):
        status, body = net.outside.get(NODE, spec["healthCheckNodePort"], "/healthz")
        return status == code and json.loads(body)["localEndpoints"] == count

    assert reaches(net, net.outside, "172.31.0.1", "b") == {OUTSIDE}
    assert reaches(net, net.outside, NODE, "b", port=node_port(spec)) == {OUTSIDE}
    net.until(lambda: has_health(200, 1), "the node is healthy")
    net.set_endpoints("external", "remote")
    net.until(lambda: has_health(503, 0), "the node is unhealthy")
    reaches(net, net.outside, "172.31.0.1", SILENT)
    for client in (net.a, net.node):
        reaches(net, client, "172.31.0.1", "remote")
    net.api.done("DELETE", f"{SERVICES}/external")
    net.until(lambda: net.outside.get(NODE, spec["healthCheckNodePort"], "/")[0] == 0, "the port is closed")


@in_kernel
def test_source_ranges_guard_only_the_load_balancer_address(net):
    net.create(
        "guarded",
        ["b"],
        type="LoadBalancer",
        loadBalancerSourceRanges=["172.30.0.3/32"],
        externalIPs=["172.31.0.4"],
    )
    net.set_ingress("guarded", {"ip": "172.31.0.2"}, {"ip": "172.31.0.3", "ipMode": "Proxy"})
    reaches(net, net.outside, "172.31.0.2", "b", source="172.30.0.3")
    reaches(net, net.outside, "172.31.0.4", "b")
    assert net.outside.ask("172.31.0.2", timeout=BRIEFLY)[0] == SILENT
    assert net.outside.ask("172.31.0.3", source="172.30.0.3", timeout=BRIEFLY)[0] == SILENT
    net.api.done("PATCH", f"{SERVICES}/guarded", {"spec": {"loadBalancerSourceRanges": None}})
    reaches(net, net.outside, "172.31.0.2", "b")


@systems("nftables", "userspace")
def test_a_node_port_on_the_load_balancer_address_is_guarded_too(net):
    address = "172.31.1.1"
    net.node.ip(f"address add {address}/32 dev uplink")
    port = node_port(net.create("held", ["b"], type="LoadBalancer"))
    net.set_ingress("held", {"ip": address})
    reaches(net, net.outside, address, "b", port=port)
    net.api.done("PATCH", f"{SERVICES}/held", {"spec": {"loadBalancerSourceRanges": ["172.30.0.3/32"]}})
    # Services are watched in order. Silence alone could be a slow response under the old rules.
    reaches(net, net.a, net.create("after-held", ["b"])["clusterIP"], "b")
    reaches(net, net.outside, address, "b", port=port, source="172.30.0.3")
    assert net.outside.ask(address, port, timeout=BRIEFLY)[0] != "b"
    net.node.ip(f"address delete {address}/32 dev uplink")


@everywhere
def test_session_affinity_binds_a_client_while_its_endpoint_lasts(net):
    names = {"b", "remote", "host"}
    address = net.create("sticky", sorted(names), sessionAffinity="ClientIP")["clusterIP"]
    for _ in range(2):
        first = net.until(
            lambda: {net.a.ask(address, timeout=BRIEFLY)[0]} & names, "an endpoint answers"
        ).pop()
        assert {net.a.ask(address)[0] for _ in range(20)} == {first}
        names.remove(first)
        net.set_endpoints("sticky", *names)
    net.set_endpoints("sticky", "b", "remote")
    net.api.done("PATCH", f"{SERVICES}/sticky", {"spec": {"sessionAffinity": "None"}})
    reaches(net, net.a, address, "b", "remote")


@in_kernel
def test_a_service_of_another_proxy_is_left_alone(net):
    address = net.create("foreign", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    label = "service.kubernetes.io/service-proxy-name"
    net.api.done("PATCH", f"{SERVICES}/foreign", {"metadata": {"labels": {label: "other"}}})
    reaches(net, net.a, address, SILENT)
    net.api.done("PATCH", f"{SERVICES}/foreign", {"metadata": {"labels": {label: None}}})
    reaches(net, net.a, address, "b")


@everywhere
def test_health_follows_the_node(net):
    def taint(*taints):
        net.api.done("PATCH", "/api/v1/nodes/node", {"spec": {"taints": taints}})

    taint({"key": "ToBeDeletedByClusterAutoscaler", "effect": "NoSchedule"})
    net.until(lambda: net.outside.get(NODE, 10256, "/healthz")[0] == 503, "the node is not eligible")
    assert net.outside.get(NODE, 10256, "/livez")[0] == 200
    taint()
    net.until(lambda: net.outside.get(NODE, 10256, "/healthz")[0] == 200, "the node is eligible")
    assert net.node.get("127.0.0.1", 10249, "/proxyMode")[1] == net.system.replace("upstream", "nftables")
    assert metric(net, "sync_proxy_rules_duration_seconds_count") > 0


@in_nftables
def test_changes_of_every_kind_need_no_replacement_and_leave_nothing(net):
    replacements = net.proxy.log.read_text().count("loaded")
    spec = net.create(
        "all",
        ["a", "b"],
        type="LoadBalancer",
        protocols=["TCP", "UDP", "SCTP"],
        ipFamilyPolicy="RequireDualStack",
        externalTrafficPolicy="Local",
        sessionAffinity="ClientIP",
        loadBalancerSourceRanges=["172.30.0.0/24", "fd00::/8"],
    )
    net.set_ingress("all", {"ip": "172.31.0.9"}, {"ip": "fd00:31::9"})
    net.set_endpoints("all", "b")
    reaches(net, net.outside, "172.31.0.9", "b")
    net.api.done("DELETE", f"{SERVICES}/all")
    traces = [
        *(address + " " for address in spec["clusterIPs"]),
        "172.31.0.9",
        "fd00:31::9",
        "fd00::/8",
        OUTSIDE + " .",
    ]
    net.until(lambda: not any(trace in table(net) for trace in traces), "the Service is gone")
    assert net.proxy.log.read_text().count("loaded") == replacements
    assert metric(net, "sync_proxy_rules_nftables_sync_failures_total") == 0


@in_nftables
def test_a_session_expires(net):
    address = net.create(
        "brief",
        ["remote"],
        sessionAffinity="ClientIP",
        sessionAffinityConfig={"clientIP": {"timeoutSeconds": 1}},
    )["clusterIP"]
    reaches(net, net.b, address, "remote")

    def is_bound():
        return ADDRESSES["IPv4"]["b"] in net.node.run(
            "nft", "list", "set", "inet", "tern-proxy", "affinity-ipv4"
        )

    net.until(lambda: net.b.ask(address) and is_bound(), "the client is bound")
    net.until(lambda: not is_bound(), "the session expires")


@in_nftables
def test_a_service_with_many_endpoints_changes_without_a_replacement(net):
    replacements = net.proxy.log.read_text().count("loaded")
    many = [{"addresses": [f"10.244.{9 + n // 250}.{1 + n % 250}"], "nodeName": "other"} for n in range(600)]
    for name, affinity in (("large", "None"), ("large-sticky", "ClientIP")):
        address = net.create(name, many, protocols=["TCP"], sessionAffinity=affinity)["clusterIP"]
        net.until(lambda: "10.244.11.100" in table(net), "the last endpoint is in force")
        net.set_endpoints(name, "b")
        reaches(net, net.a, address, "b")
    assert net.proxy.log.read_text().count("loaded") == replacements


@in_nftables
def test_options_limit_node_ports_and_masquerade_all(net):
    spec = net.create("options", ["b"], type="NodePort")
    checked = net.create("options-checked", ["b"], type="LoadBalancer", externalTrafficPolicy="Local")
    reaches(net, net.a, GATEWAY, "b", port=node_port(spec))
    assert net.proxy.stop() == 0
    try:
        net.start_proxy(
            "nftables", "--nodeport-addresses=primary", "--masquerade-all", "--iptables-masquerade-bit=31"
        )
        assert reaches(net, net.a, spec["clusterIP"], "b") == {GATEWAY}
        reaches(net, net.a, NODE, "b", port=node_port(spec))
        assert net.a.ask(GATEWAY, node_port(spec))[0] == REFUSED
        port = checked["healthCheckNodePort"]
        net.until(lambda: net.a.get(NODE, port, "/")[0] == 200, "the health check is served")
        assert net.a.get(GATEWAY, port, "/")[0] == 0
    finally:
        net.kill_proxy()
        net.start_proxy("nftables")


@in_nftables
def test_connection_tracking_gets_upstreams_defaults_and_the_flags(net):
    names = "tcp_timeout_established tcp_timeout_close_wait tcp_be_liberal udp_timeout udp_timeout_stream"
    paths = [f"/proc/sys/net/netfilter/nf_conntrack_{name}" for name in names.split()]
    assert net.node.run("cat", *paths[:2]).split() == ["86400", "3600"]
    flags = "tcp-timeout-established=0 tcp-timeout-close-wait=2h tcp-be-liberal udp-timeout=31s"
    net.kill_proxy()
    try:
        net.start_proxy("nftables", *(f"--conntrack-{f}" for f in [*flags.split(), "udp-timeout-stream=3m"]))
        assert net.node.run("cat", *paths).split() == ["86400", "7200", "1", "31", "180"]
    finally:
        net.kill_proxy()
        net.node.set("netfilter/nf_conntrack_tcp_be_liberal", 0)
        net.start_proxy("nftables")


@pytest.mark.parametrize(
    "flag",
    ["--conntrack-min=-1", "--conntrack-udp-timeout=999h", "--max-service-entries=0", "--config=/none"],
)
def test_a_setting_that_cannot_be_honored_is_refused(flag):
    command = [tern_binary(), "proxy", flag, "--kubeconfig=/none"]
    result = subprocess.run(command, capture_output=True, text=True, timeout=60)
    assert result.returncode == 64 and flag.split("=")[0] in result.stderr.splitlines()[0]


@in_nftables
def test_the_loopback_addresses_are_guarded(net):
    assert reaches_loopback(net.namespace()) and not reaches_loopback(net.node)
    # WSL2's mirrored mode carries the machine's own loopback traffic over a link of this name.
    assert reaches_loopback(net.node, link="loopback0")


@in_nftables
def test_a_service_goes_before_a_host_port(net):
    net.create("before-host-port", ["b"], externalIPs=["172.31.0.77"])
    chain = f"type nat hook prerouting priority dstnat; tcp dport 80 dnat to {A}:8080;"
    net.node.run("nft", f"table ip portmap {{ chain host-ports {{ {chain} }}; }}")
    try:
        reaches(net, net.outside, "172.31.0.77", "b")
    finally:
        net.node.run("nft", "delete table ip portmap")


@in_nftables
def test_no_unusual_value_makes_nft_refuse_the_table(net):
    odd = ["255.255.255.255", "0.0.0.1", "239.0.0.1", "1::", "::2", "::1:2", "add::", "1d::1d", "ffff::"]
    ranges = ["10.0.0.0/8", "10.0.0.0/8", "10.1.0.0/16", "128.0.0.0/1", "::/1", "add::/16", "::2/128"]
    address = net.create(
        "unusual",
        ["b", "b"],
        type="LoadBalancer",
        ipFamilyPolicy="RequireDualStack",
        externalIPs=odd * 2,
        loadBalancerSourceRanges=ranges,
        sessionAffinity="ClientIP",
        sessionAffinityConfig={"clientIP": {"timeoutSeconds": 86400}},
    )["clusterIP"]
    net.set_ingress("unusual", *({"ip": each} for each in odd))
    endpoints = [{"addresses": [each]} for each in odd if ":" in each]
    net.api.done("PATCH", f"{SLICES}/unusual-ipv6", {"endpoints": endpoints})
    net.until(lambda: all(text in table(net) for text in ("add::/16", "[add::]")), "all of it is in force")
    reaches(net, net.a, address, "b")

    # A replacement passes the elements and the session through nft too.
    net.node.run("nft", "flush chain inet tern-proxy prerouting")

    reaches(net, net.a, address, "b")
    assert metric(net, "sync_proxy_rules_nftables_sync_failures_total") == 0
    net.api.done("DELETE", f"{SERVICES}/unusual")
    net.until(lambda: "add::" not in table(net), "the Service is gone")


@in_nftables
def test_a_service_that_nft_refuses_is_left_out_alone(net, tmp_path):
    nft = tmp_path / "nft"
    nft.write_text(f'#!/bin/sh\nsed s,172.31.0.13,@@, | {shutil.which("nft")} "$@"\n')
    nft.chmod(0o755)
    net.kill_proxy()
    net.create("refused", ["b"], externalIPs=["172.31.0.13"])
    address = net.create("beside-refused", ["b"])["clusterIP"]
    try:
        net.start_proxy("nftables", wrapper=["env", f"PATH={tmp_path}:{os.environ['PATH']}"])

        reaches(net, net.a, address, "b")
        path = "/api/v1/namespaces/default/events?fieldSelector=reason=ServiceRefused"
        events = net.until(lambda: net.api.done("GET", path)["items"], "the owner is told")
        assert [event["involvedObject"]["name"] for event in events] == ["refused"]
    finally:
        net.api.done("DELETE", f"{SERVICES}/refused")
        net.kill_proxy()
        net.start_proxy("nftables")


@pytest.mark.slow
@in_nftables
@pytest.mark.parametrize("affinity", ["None", "ClientIP"])
@pytest.mark.parametrize("factor", ["addresses", "endpoints", "ranges"])
def test_a_huge_service_is_served_in_part_beside_others(net, factor, affinity):
    name = f"huge-{factor}-{affinity.lower()}"
    many = [f"198.18.{n // 250}.{1 + n % 250}" for n in range(1000)]
    ports = [{"name": f"p{n}", "port": 80 + n} for n in range(1000)]
    spec = {"type": "LoadBalancer", "allocateLoadBalancerNodePorts": False, "internalTrafficPolicy": "Local"}
    spec["externalIPs"] = many if factor == "addresses" else []
    spec["loadBalancerSourceRanges"] = [f"{each}/32" for each in many] if factor == "ranges" else []
    others = [{"addresses": [each], "nodeName": "other"} for each in many[1:] if factor == "endpoints"]
    address = net.create(name, [*others, "b"], ports=ports, sessionAffinity=affinity, **spec)["clusterIP"]
    try:
        net.api.done("PATCH", f"{SLICES}/{name}-ipv4", {"ports": [{**port, "port": 8080} for port in ports]})
        net.set_ingress(name, {"ip": "172.31.0.78"})

        reaches(net, net.a, net.create(f"beside-{name}", ["b"])["clusterIP"], "b")

        reaches(net, net.a, address, "b")
        path = f"/api/v1/namespaces/default/events?fieldSelector=involvedObject.name={name}"
        events = net.until(lambda: net.api.done("GET", path)["items"], "the owner is told")
        assert events[0]["reason"] == "ServiceTooLarge"
        assert metric(net, "sync_proxy_rules_nftables_sync_failures_total") == 0
    finally:
        net.api.done("DELETE", f"{SERVICES}/{name}")
        reaches(net, net.a, address, SILENT)


@in_nftables
def test_a_restart_fails_no_request_and_keeps_sessions(net):
    address = net.create("steady", ["b", "remote"])["clusterIP"]
    sticky = net.create("session", ["b"], sessionAffinity="ClientIP")["clusterIP"]
    reaches(net, net.a, sticky, "b")
    answers, done = [], threading.Event()

    def request():
        while not done.wait(0.002):
            answers.append(net.a.ask(address)[0])

    client = threading.Thread(target=request)
    with net.a.connect(address, 80) as old:
        first = exchange(old)
        client.start()
        try:
            net.kill_proxy()
            net.set_endpoints("session", "a", "b", "remote", "host")
            net.kube.replicas[0].signal(signal.SIGSTOP)
            try:
                net.start_proxy("nftables", wait=False)
                net.until(lambda: net.node.get("127.0.0.1", 10256, "/healthz")[0] == 503, "the proxy waits")
                assert address in table(net)
            finally:
                net.kube.replicas[0].signal(signal.SIGCONT)
            net.until(lambda: net.node.get("127.0.0.1", 10256, "/healthz")[0] == 200, "the proxy is synced")
        finally:
            done.set()
            client.join()
        assert exchange(old) == first
    assert answers and set(answers) <= {"b", "remote"}
    assert net.a.ask(sticky)[0] == "b"


@in_nftables
def test_a_damaged_table_is_repaired_and_other_tables_are_left_alone(net):
    address = net.create("repaired", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    net.node.run("nft", "add table inet other; add chain inet other kept")
    for damage in (
        "flush table inet tern-proxy",
        "delete table inet tern-proxy",
        "flush map inet tern-proxy services-ipv4",
    ):
        net.node.run("nft", damage)
        reaches(net, net.a, address, "b")
    assert "kept" in net.node.run("nft", "list", "table", "inet", "other")


@contextlib.contextmanager
def proxy_with_a_rival(net, directory, command):
    """Restarts the proxy with an nft that runs `command` between the first load and the proxy's next step."""
    nft, done = shutil.which("nft"), directory / "done"
    (directory / "nft").write_text(
        f'#!/bin/sh\n{nft} "$@" || exit\n'
        f'if [ "$1" = -f ] && [ ! -e {done} ]; then {nft} "{command}" && : > {done}; fi\n'
    )
    (directory / "nft").chmod(0o755)
    net.kill_proxy()
    try:
        net.start_proxy("nftables", wrapper=["env", f"PATH={directory}"])
        net.until(done.exists, "the rival has run")
        yield
    finally:
        net.kill_proxy()
        net.start_proxy("nftables")


@in_nftables
@pytest.mark.parametrize(("kind", "name"), [("map", "services-ipv4"), ("chain", "prerouting")])
def test_damage_right_after_a_load_is_repaired(net, tmp_path, kind, name):
    address = net.create(f"early-{kind}", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    with proxy_with_a_rival(net, tmp_path, f"flush {kind} inet tern-proxy {name}"):
        reaches(net, net.a, address, "b")


@in_nftables
def test_a_change_of_another_table_during_a_load_causes_no_second_load(net, tmp_path):
    net.create("undisturbed", ["b", "remote"], type="NodePort", ipFamilyPolicy="RequireDualStack")
    net.create("undisturbed-sticky", ["b"], sessionAffinity="ClientIP")
    with proxy_with_a_rival(net, tmp_path, "add table inet rival"):
        # A change is made only after the load and any repair that it has found necessary.
        reaches(net, net.a, net.create("afterwards", ["b"])["clusterIP"], "b")
        since_start = net.proxy.log.read_text().rpartition("forwarding for the node")[2]
        assert "loaded" in since_start and "replace" not in since_start


@systems("userspace")
def test_user_space_relays_the_response_to_a_client_that_has_finished_sending(net):
    address = net.create("half", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    with net.a.connect(address, 80) as connection, connection.makefile("rb") as stream:
        connection.sendall(b"?" * 5000)
        connection.shutdown(socket.SHUT_WR)
        assert stream.read() == f"b {GATEWAY}".encode() * 5000


@systems("userspace")
def test_user_space_keeps_a_request_that_ended_before_the_endpoint_was_connected(net):
    address = net.create("ended-early", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    # The endpoint misses the first attempt to connect.
    chain = "type filter hook input priority 0; tcp flags == syn numgen inc mod 1000 0 drop;"
    net.b.run("nft", f"table ip lossy {{ chain input {{ {chain} }}; }}")
    try:
        with net.a.connect(address, 80, timeout=30) as connection, connection.makefile("rb") as stream:
            connection.sendall(b"??")
            connection.shutdown(socket.SHUT_WR)
            assert stream.read() == f"b {GATEWAY}".encode() * 2
    finally:
        net.b.run("nft", "delete table ip lossy")


@systems("nftables", "userspace")
def test_cleanup_removes_what_a_killed_proxy_left(net):
    address = net.create("left", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    net.kill_proxy()

    def leftovers():
        return net.node.run("nft", "list", "ruleset") + net.node.run("ip", "address")

    assert address in leftovers()
    for _ in range(2):
        net.node.run(tern_binary(), "proxy", "--cleanup")
    assert address not in leftovers() and "tern-proxy" not in leftovers()
    net.start_proxy(net.system)


@in_nftables
def test_a_failure_of_nft_at_a_restart_leaves_the_table_in_force(net, tmp_path):
    address = net.create("kept", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b")
    net.kill_proxy()
    (tmp_path / "nft").write_text("#!/bin/sh\nexit 1\n")
    (tmp_path / "nft").chmod(0o755)
    try:
        net.start_proxy("auto", wait=False, wrapper=["env", f"PATH={tmp_path}"])
        eventually(lambda: not net.proxy.is_running, 30, lambda: "the proxy gives up")
        assert "stays in force" in net.proxy.log.read_text()
        assert net.a.ask(address)[0] == "b"
    finally:
        net.kill_proxy()
        net.start_proxy("nftables")


def share_port(net, name, port):
    """Gives a Service a port of the node's own address, as the cloud controller manager would."""
    ports = [{"protocol": "TCP", "port": port}]
    spec = net.create(name, ["b"], type="LoadBalancer", ports=[{"name": "tcp", **ports[0]}])
    condition = {"type": "tern.dev/AddressHeld", "status": "True", "reason": "NodeAddresses"}
    status = {
        "conditions": [{**condition, "message": "", "lastTransitionTime": "2020-01-01T00:00:00Z"}],
        "loadBalancer": {"ingress": [{"ip": NODE, "ipMode": "Proxy", "ports": ports}]},
    }
    net.api.done("PATCH", f"{SERVICES}/{name}/status", {"status": status})
    return spec


@in_nftables
def test_a_later_program_gets_its_port_from_the_kernel_and_keeps_it_while_stopped(net, tmp_path):
    file = tmp_path / "program-ports"
    spec = share_port(net, "shared", 2222)
    reaches(net, net.outside, NODE, "b", port=2222)
    net.kill_proxy()
    try:
        with net.node.entered():
            program = socket.create_server(("", 2222))
        program.settimeout(10)
        with program, net.outside.connect(NODE, 2222) as client, program.accept()[0] as accepted:
            assert accepted.getpeername() == client.getsockname()
            net.start_proxy("nftables", f"--program-ports-file={file}")
            net.kill_proxy()
        assert "2222 tcp 0.0.0.0 168h" in file.read_text().splitlines()
        file.write_text("2222 tcp 0.0.0.0 5h\n")

        # As after a boot, the proxy starts without a table and before the program.
        net.node.run("nft", "delete", "table", "inet", "tern-proxy")
        net.start_proxy("nftables", f"--program-ports-file={file}")
        reaches(net, net.a, spec["clusterIP"], "b", port=2222)
        assert net.outside.ask(NODE, 2222)[0] == REFUSED
        assert "2222 tcp 0.0.0.0 5h" in file.read_text().splitlines()

        file.write_text("nonsense\n")
        reaches(net, net.outside, NODE, "b", port=2222)
        net.until(lambda: "ignoring 'nonsense'" in net.proxy.log.read_text(), "the line is named")
    finally:
        net.api.done("DELETE", f"{SERVICES}/shared")
        net.kill_proxy()
        net.start_proxy("nftables")


@systems("userspace")
def test_a_udp_flow_that_found_no_route_is_tried_again(net):
    unreachable = f"unreachable {ADDRESSES['IPv4']['b']}/32"
    address = net.create("unrouted", ["b"])["clusterIP"]
    reaches(net, net.a, address, "b", protocol="UDP")
    with net.a.connect(address, 80, "UDP", timeout=BRIEFLY) as flow:
        net.node.ip(f"route add {unreachable}")
        try:
            assert exchange(flow)[0] == SILENT
        finally:
            net.node.ip(f"route delete {unreachable}")
        net.until(lambda: exchange(flow)[0] == "b", "the flow is served")


@systems("userspace")
def test_without_the_right_to_filter_it_says_so_and_serves_node_ports(net):
    assert net.proxy.stop() == 0
    try:
        net.start_proxy("auto", wrapper=["setpriv", "--bounding-set=-net_admin"])
        spec = net.create("unprivileged", ["b"], type="NodePort")
        reaches(net, net.outside, NODE, "b", port=node_port(spec))
        assert "forwarded in user space" in net.proxy.log.read_text()
    finally:
        net.kill_proxy()
        net.start_proxy("userspace")
