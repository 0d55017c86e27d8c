"""Encrypted pod traffic in a dual-stack cluster: its refusals, its faults, and what must work as before.

The tests share a cluster and build on each other. The router has routes to the pods of node-1, as an owner
might add, so nothing but Tern keeps a packet in clear from arriving.
"""

import base64
import contextlib
import json
import os
import socket
import subprocess

import pytest

from encrypted_traffic import (
    KEY,
    KEY_FILE,
    MARKER,
    PORT,
    Capture,
    Chatter,
    check_node_loss,
    configure_switch,
    findings,
    key_of,
)
from namespace_hosts import ipv6_of
from real_nodes import wait_for
from released_binaries import install, released
from routed_cluster import RoutedCluster, fetch

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

MACHINES = ["master-1", "node-1", "node-2"]
ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.0.21", "node-2": "10.0.1.22", "outsider": "10.0.2.5"}
TURN_ON = "tern settings --pod-encryption on"
PROOF = "tern.dev/wireguard-proof"
# For a script: the IDs of the host's processes that have this name.
PROCESSES = "$(grep -lx {} /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3)"
FORWARDING = "for file in ipv4/ip_forward ipv6/conf/all/forwarding; do echo {} >/proc/sys/net/$file; done\n"


def kernel_has_wireguard():
    probe = ["unshare", "--net", "ip", "link", "add", "probe", "type", "wireguard"]
    environment = {"PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"}
    return subprocess.run(probe, capture_output=True, env=environment).returncode == 0


@pytest.fixture(scope="module")
def cluster():
    with RoutedCluster(ADDRESSES, "--pod-network 10.244.0.0/16,fd00:10:244::/56", families=(4, 6)) as cluster:
        cluster.pods = cluster.start_pods()
        ranges = cluster.get("node node-1")["spec"]["podCIDRs"]
        hops = [ADDRESSES["node-1"], ipv6_of(ADDRESSES["node-1"])]
        routes = [f"route add {each} via {hop}" for each, hop in zip(ranges, hops, strict=True)]
        cluster.hosts.configure(cluster.hosts.switch.pid, *routes)
        with Chatter(cluster.pods) as cluster.chatter:
            cluster.chatter.await_all()
            yield cluster


@pytest.fixture
def encrypted(cluster):
    """Fails the test if anything of the pods crosses the switch in clear meanwhile."""
    cluster.hosts.run(["master-1"], TURN_ON)
    cluster.chatter.await_all()
    with Capture(cluster) as capture:
        yield cluster
        cluster.chatter.await_all()
    assert capture.clear == [] and capture.encrypted


@contextlib.contextmanager
def without(cluster, host, program):
    path = cluster.hosts.run([host], f"command -v {program}").strip()
    cluster.hosts.run([host], f"mount --bind /etc/passwd {path}")
    try:
        yield
    finally:
        cluster.hosts.run([host], f"umount {path}")


def refuse(cluster):
    """Returns the output of a command that has changed nothing."""
    output = cluster.refusal("master-1", TURN_ON)
    assert "podEncryption" not in cluster.hosts.run(["master-1"], "tern settings")
    assert cluster.chatter.working_paths() == cluster.chatter.paths(MACHINES)
    assert "tern-wg" not in cluster.hosts.run(MACHINES, "ip link")
    return output


def test_it_is_refused_with_another_network_plugin(cluster):
    cluster.hosts.run(["outsider"], "apt install ./tern.deb")

    output = cluster.refusal("outsider", "tern init --network-mode external --pod-encryption on")

    assert "the network mode is external" in output


@pytest.mark.parametrize("program, package", [("wg", "wireguard-tools"), ("wireguard-go", "wireguard-go")])
def test_it_is_refused_while_a_machine_lacks_a_program(cluster, program, package):
    if program == "wireguard-go" and kernel_has_wireguard():
        pytest.skip("this kernel needs no wireguard-go")
    with without(cluster, "node-1", program):
        output = refuse(cluster)

    (line,) = [line for line in output.splitlines() if "node-" in line and "Still waiting" not in line]
    assert line.startswith("  node-1 cannot set up WireGuard") and f"Install the package {package}" in line


def test_it_is_refused_while_a_firewall_drops_its_port(cluster):
    rule = f"type filter hook forward priority 0; iifname != br1 oifname br1 udp dport {PORT} drop;"
    configure_switch(cluster, f"table inet closed {{ chain closed {{ {rule} }}; }}")
    try:
        output = refuse(cluster)
    finally:
        configure_switch(cluster, "delete table inet closed")

    assert f"master-1 gets no WireGuard handshake with node-2. Allow UDP port {PORT}" in output


def test_it_is_refused_while_a_machine_runs_an_earlier_release(cluster):
    install(cluster.hosts, ["node-1"], released("0.5.0"))
    cluster.hosts.run(["node-1"], "systemctl restart tern")
    try:
        output = refuse(cluster)
    finally:
        install(cluster.hosts, ["node-1"], os.path.realpath(cluster.hosts.directory / "tern"))
        cluster.hosts.run(["node-1"], "systemctl restart tern")

    assert "node-1 has not followed the setting, so it runs an earlier release" in output


def test_a_connection_of_a_machine_itself_is_reset_and_does_not_hang(cluster):
    pod = cluster.pods["node-1"]
    with pod.network.entered():
        listener = socket.create_server((pod.addresses[0], 0))
    with listener, cluster.networks["master-1"].entered():
        connection = socket.create_connection(listener.getsockname(), 30)

        cluster.hosts.run(["master-1"], TURN_ON)

        with connection, pytest.raises(ConnectionResetError):
            connection.sendall(MARKER)
            connection.recv(1)


def test_services_and_machines_reach_pods_through_the_tunnel(encrypted):
    pod = encrypted.pods["node-2"]
    encrypted.kubectl(f"label pod {pod.name} chosen=yes")
    ports = [{"port": 80, "targetPort": 8080, "nodePort": 30080}]
    spec = {
        "type": "NodePort",
        "ipFamilyPolicy": "RequireDualStack",
        "selector": {"chosen": "yes"},
        "ports": ports,
    }
    service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web"}, "spec": spec}
    encrypted.kubectl("create --validate=false -f -", stdin=json.dumps(service))

    cluster_ips = encrypted.get("service web")["spec"]["clusterIPs"]
    clients = [encrypted.pods["node-1"].network, encrypted.networks["node-1"], pod.network]
    paths = [(client, address, 80) for client in clients for address in cluster_ips]
    paths += [(encrypted.networks["node-1"], address, 8080) for address in pod.addresses]
    entrances = (ADDRESSES["node-1"], ipv6_of(ADDRESSES["node-1"]))
    paths += [(encrypted.networks["outsider"], address, 30080) for address in entrances]
    for path in paths:
        wait_for(lambda path=path: fetch(*path) == pod.name)
    assert cluster_ips[0] in encrypted.kubectl(f"exec {pod.name} -- nslookup web.default.svc.cluster.local")
    assert encrypted.errors("master-1") == []
    assert findings(encrypted, "node-1") == ["ok: pod traffic between the nodes goes through WireGuard. "]


@pytest.mark.parametrize("family", [0, 1], ids=["ipv4", "ipv6"])
def test_pods_with_the_links_mtu_send_full_packets_and_keep_their_address(encrypted, family):
    client, server = encrypted.pods["master-1"], encrypted.pods["node-1"]
    assert "mtu 1500" in client.network.run("ip", "link", "show", "eth0")
    kind = (socket.AF_INET, socket.AF_INET6)[family]
    with server.network.entered():
        listener, receiver = socket.socket(kind), socket.socket(kind, socket.SOCK_DGRAM)
    with client.network.entered():
        near, sender = socket.socket(kind), socket.socket(kind, socket.SOCK_DGRAM)
    with listener, receiver, near, sender:
        for each in (listener, receiver):
            each.bind((server.addresses[family], 7001))
        listener.listen()
        near.connect((server.addresses[family], 7001))
        far, source = listener.accept()
        with far:
            far.settimeout(30)
            near.sendall(MARKER * 1000)
            assert far.makefile("rb").read(len(MARKER) * 1000) == MARKER * 1000
        assert source[0] == client.addresses[family]
        assert near.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG) <= 1380

        receiver.settimeout(1)
        datagram = MARKER * 150
        wait_for(lambda: sender.sendto(datagram, receiver.getsockname()) and receiver.recv(9000) == datagram)


def test_policies_hold_across_the_tunnel(encrypted):
    encrypted.kubectl(f"label pod {encrypted.pods['node-2'].name} role=server")
    encrypted.kubectl(f"label pod {encrypted.pods['node-1'].name} role=friend")
    server, friend = ({"podSelector": {"matchLabels": {"role": role}}} for role in ("server", "friend"))
    policy = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "server"}}

    def reaches(machine, address):
        with encrypted.pods[machine].network.entered(), contextlib.suppress(TimeoutError):
            socket.create_connection((address, 8080), timeout=2).close()
            return True
        return False

    def outcomes(machine):
        return {reaches(machine, address) for address in encrypted.pods["node-2"].addresses}

    policy["spec"] = {**server, "ingress": [{"from": [friend]}]}
    encrypted.kubectl("create --validate=false -f -", stdin=json.dumps(policy))

    wait_for(lambda: outcomes("master-1") == {False} and outcomes("node-1") == {True})
    encrypted.kubectl("delete networkpolicy server")


def test_a_packet_in_clear_reaches_no_pod(cluster):
    cluster.hosts.run(["master-1"], TURN_ON)
    pod = cluster.pods["node-1"]

    for address in pod.addresses:
        with Capture(cluster) as capture, pytest.raises(TimeoutError):
            fetch(cluster.networks["outsider"], address, 8080)
        assert {line.split()[-1] for line in capture.clear} >= {address}

    rules = cluster.hosts.run(["node-1"], "nft list chain inet tern-encryption arriving")
    assert not [line for line in rules.splitlines() if "daddr" in line and "packets 0 " in line]


def test_wireguard_go_outlives_a_restart_and_is_started_again(encrypted):
    if kernel_has_wireguard():
        pytest.skip("this kernel needs no wireguard-go")
    find = f"echo {PROCESSES.format('wireguard-go')}"
    process = encrypted.hosts.run(["node-1"], find).strip()

    encrypted.hosts.run(["node-1"], "systemctl kill --signal=KILL tern")
    encrypted.chatter.await_all()
    encrypted.hosts.run(["node-1"], "systemctl restart tern")
    wait_for(lambda: not [each for each in findings(encrypted, "node-1") if not each.startswith("ok")])
    assert encrypted.hosts.run(["node-1"], find).strip() == process

    for signal in ("KILL", "STOP"):
        encrypted.hosts.run(["node-1"], f"kill -{signal} {process}")

        def successor(process=process):
            return (found := encrypted.hosts.run(["node-1"], find).strip()) != process and found

        process = wait_for(successor, timeout=180)
        encrypted.chatter.await_all()


def test_nothing_leaves_in_clear_without_the_device_and_the_rules(encrypted):
    encrypted.hosts.run(["node-1"], "systemctl stop tern; nft flush ruleset; ip link delete tern-wg")

    assert encrypted.chatter.working_paths() == encrypted.chatter.paths(["master-1", "node-2"])

    encrypted.hosts.run(["node-1"], "systemctl start tern")


def test_nothing_for_a_service_leaves_in_clear_without_the_proxys_rules(encrypted):
    encrypted.hosts.run(["node-1"], "systemctl stop tern; nft flush ruleset")

    for kind, address in ((socket.AF_INET, "10.96.0.10"), (socket.AF_INET6, "fd00:10:96::a")):
        with encrypted.pods["node-1"].network.entered(), socket.socket(kind, socket.SOCK_DGRAM) as sender:
            sender.sendto(MARKER, (address, 53))
    encrypted.chatter.await_all()

    encrypted.hosts.run(["node-1"], "systemctl start tern")


def test_a_flushed_table_returns(encrypted):
    encrypted.hosts.run(["node-1"], "nft flush table inet tern-encryption")

    wait_for(lambda: "drop" in encrypted.hosts.run(["node-1"], "nft list table inet tern-encryption"))


def stop_as_for_a_boot(cluster, host):
    """The pods stay."""
    script = "systemctl stop tern; rm -f /run/tern/kubelet.pid\n" + FORWARDING.format(0)
    script += "nft flush ruleset; ip link delete tern-wg || true\n"
    script += "ip -4 rule flush priority 1116; ip -6 rule flush priority 1116\n"
    script += "ip -4 route flush protocol 116; ip -6 route flush protocol 116"
    cluster.hosts.run([host], script)


def start_as_after_a_boot(cluster, host):
    """Returns once the kubelet runs."""
    stop_as_for_a_boot(cluster, host)
    cluster.hosts.run([host], "systemctl start tern")
    wait_for(lambda: cluster.hosts.path(host, "/run/tern/kubelet.pid").exists())
    # The first pod that the kubelet starts would do this.
    cluster.hosts.run([host], FORWARDING.format(1))


def test_the_guards_are_there_before_the_kubelet_although_the_node_network_does_not_start(encrypted):
    setting = "arguments: {node: [--node-network-arg=--kubeconfig=/missing]}"
    encrypted.hosts.run(["node-1"], f"echo '{setting}' >>/etc/tern/machine.yaml")

    start_as_after_a_boot(encrypted, "node-1")

    assert encrypted.chatter.working_paths() == encrypted.chatter.paths(["master-1", "node-2"])
    assert "drop" in encrypted.hosts.run(["node-1"], "nft list table inet tern-encryption")
    assert "10.96.0.0/12 iif cni0" in encrypted.hosts.run(["node-1"], "ip rule")
    encrypted.hosts.run(["node-1"], "sed -i '$d' /etc/tern/machine.yaml; systemctl restart tern")


def test_a_machine_sends_nothing_in_clear_between_its_boot_and_the_start_of_tern(encrypted):
    stop_as_for_a_boot(encrypted, "node-1")

    # What tern-guards.service runs.
    encrypted.hosts.run(["node-1"], "tern node-network --restore-guards")

    assert "blackhole" in encrypted.hosts.run(["node-1"], "ip route")
    # systemd-networkd removes the routes of others.
    encrypted.hosts.run(["node-1"], "ip -4 route flush protocol 116")
    address = encrypted.pods["node-2"].addresses[0]
    send = f"bash -c 'echo {MARKER.decode()} >/dev/udp/{address}/9' 2>&1 || true"
    assert "Operation not permitted" in encrypted.hosts.run(["node-1"], send)

    encrypted.hosts.run(["node-1"], FORWARDING.format(1) + "systemctl start tern")


def test_a_node_that_boots_without_an_api_server_has_its_tunnel(encrypted):
    encrypted.hosts.run(["master-1"], "systemctl stop tern")

    start_as_after_a_boot(encrypted, "node-1")

    encrypted.chatter.await_all()
    encrypted.hosts.run(["master-1"], "systemctl start tern")
    wait_for(lambda: encrypted.ready_nodes() == MACHINES)


def test_a_copied_key_gets_no_traffic_and_takes_none_from_its_owner(encrypted):
    # The older node copies, and its own node network would restore the annotations.
    owner = encrypted.get("node node-2")["metadata"]["annotations"]
    encrypted.hosts.run(["node-1"], "systemctl stop tern")

    encrypted.kubectl(f"annotate --overwrite node node-1 {KEY}={owner[KEY]} {PROOF}={owner[PROOF]}")

    wait_for(lambda: encrypted.chatter.working_paths() == encrypted.chatter.paths(["master-1", "node-2"]))
    (finding,) = findings(encrypted, "master-1")
    assert finding.startswith("error: node-1 exchanges no pod traffic") and "no key that is proven" in finding
    encrypted.hosts.run(["node-1"], "systemctl start tern")


def test_the_doctor_says_why_a_node_has_no_tunnel(encrypted):
    with without(encrypted, "node-1", "wg"):
        encrypted.hosts.run(["node-1"], "ip link delete tern-wg")

        wait_for(lambda: "Install the package wireguard-tools" in "".join(findings(encrypted, "master-1")))
        assert encrypted.chatter.working_paths() == encrypted.chatter.paths(["master-1", "node-2"])


def test_a_lost_node_is_noticed_through_the_tunnel(encrypted):
    check_node_loss(encrypted, "node-2")


def test_going_back_to_a_backup_from_before_keeps_it_on(cluster):
    cluster.hosts.run(["master-1"], "tern settings --pod-encryption off; tern backup save clear.backup")
    cluster.hosts.run(["master-1"], TURN_ON)
    keys = [cluster.hosts.path(machine, KEY_FILE).read_bytes() for machine in MACHINES]

    with Capture(cluster) as capture:
        script = "systemctl stop tern; tern recover --yes --snapshot clear.backup"
        cluster.hosts.run(["master-1"], script, timeout=600)
        wait_for(lambda: all(key_of(cluster, machine) for machine in MACHINES), timeout=180)
        cluster.chatter.await_all()

    assert capture.clear == []
    assert keys == [cluster.hosts.path(machine, KEY_FILE).read_bytes() for machine in MACHINES]


def test_the_private_key_is_in_no_backup_bundle_log_or_command_line(encrypted):
    secret = encrypted.hosts.path("master-1", KEY_FILE)
    private = encrypted.hosts.run(["master-1"], "wg show tern-wg private-key").strip()
    script = "tern backup save all.backup; tern doctor --bundle || true\n"
    script += "cat all.backup tern-bundle.txt /var/log/tern.log /var/lib/tern-node/*/tunnel.json >/run/all\n"
    encrypted.hosts.run(
        ["master-1"], script + "cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ >>/run/all || true"
    )

    everything = encrypted.hosts.path("master-1", "/run/all").read_bytes()

    assert key_of(encrypted, "master-1").encode() in everything
    for key in (secret.read_bytes(), base64.b64decode(private)):
        assert not [form for form in (key, base64.b64encode(key), key.hex().encode()) if form in everything]
    assert secret.stat().st_mode & 0o777 == 0o600


def test_a_machine_joins_only_with_wireguard_and_a_reset_leaves_nothing(encrypted):
    encrypted.add_host("node-3", "10.0.0.23")
    with without(encrypted, "node-3", "wg"):
        for is_master in (False, True):
            output = encrypted.refusal("node-3", encrypted.join_command(master=is_master))
            assert "the cluster encrypts pod traffic, but on this machine `wg` is not installed" in output

    encrypted.add_node("node-3")

    assert '"mtu": 1420' in encrypted.hosts.run(["node-3"], "cat /etc/cni/net.d/10-tern.conflist")
    pod = encrypted.pods["node-2"]
    network = encrypted.enter(f"/proc/{encrypted.hosts.processes['node-3']}/ns/net")
    wait_for(lambda: fetch(network, pod.addresses[1], 8080) == pod.name)

    encrypted.hosts.run(["node-3"], "tern reset --yes")

    script = "ip link; ip route; ip -6 route; ip rule; ip -6 rule; nft list tables\n"
    script += "find /var/lib/tern* /run/wireguard/* 2>/dev/null || true"
    remains = encrypted.hosts.run(["node-3"], script)
    assert not [word for word in ("tern-wg", "blackhole", "tern-encryption", "wireguard") if word in remains]
    wait_for(lambda: not encrypted.hosts.run(["node-3"], f"echo {PROCESSES.format('wireguard-go')}").strip())
