"""`tern doctor`, and the commands that need no flags on a master, on machines that are namespaces."""

import contextlib
import json

import pytest

from dashboard_client import Dashboard
from machine_cluster import MachineCluster
from namespace_hosts import network_of
from node_images import Image
from polling import eventually

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

# They depend on the machine that runs the tests.
AMBIENT = {"disk-latency", "disk-space", "swap", "kernel", "cgroups"}

# Holds the port of an API server, and has a clock that is an hour ahead.
IMPOSTOR = """
import http.server, ssl, time
class Handler(http.server.BaseHTTPRequestHandler):
    def date_time_string(self):
        return super().date_time_string(time.time() + 3600)
server = http.server.HTTPServer(("", 6443), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("impostor.pem")
server.socket = context.wrap_socket(server.socket, server_side=True)
print("ready", flush=True)
server.serve_forever()
"""


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(masters=2, nodes=1) as cluster:
        yield cluster


def faults(cluster, host, flags=""):
    """The problems of each "SEVERITY CHECK". It also checks the exit code."""
    process = cluster.hosts.start(host, f"tern doctor --output json {flags}")
    report = json.loads(process.communicate(timeout=120)[0])
    assert process.returncode == (1 if report["errors"] else 0)
    found = {}
    for finding in report["findings"]:
        if finding["severity"] != "ok" and finding["check"] not in AMBIENT:
            key = f"{finding['severity']} {finding['check']}"
            found[key] = found.get(key, "") + finding["problem"] + "\n"
    return found


def wait_until_well(cluster, host):
    def is_well():
        found = faults(cluster, host)
        assert set(found) == ({"warning quorum", "warning backup"} if host in cluster.masters else set()), (
            found
        )
        return True

    eventually(is_well, 120, f"{host} is well", ignoring=(AssertionError,))


@contextlib.contextmanager
def fault(cluster, host, cause, cure):
    cluster.hosts.run([host], cause)
    try:
        yield
    finally:
        cluster.hosts.run([host], cure)


def blocked(cluster, host, match):
    table = f"table inet test {{ chain input {{ type filter hook input priority 0; {match} drop; }}; }}"
    return fault(cluster, host, f"nft '{table}'", "nft delete table inet test")


def test_a_master_needs_no_flags_but_root(cluster):
    def status():
        report = json.loads(cluster.hosts.run(["master-2"], "tern status --output json"))
        states = [each["state"] for each in report["components"] if each["role"] == "scheduler"]
        assert sorted(states) == ["active", "standby"]
        return report

    report = eventually(status, 60, "both schedulers are seen", ignoring=(AssertionError, KeyError))

    assert [server["state"] for server in report["apiServers"]] == ["ready", "ready"]
    assert [node["name"] for node in report["nodes"]] == ["node-1", "master-1", "master-2"]
    for command in ("member list", "top --once"):
        assert "master-1" in cluster.hosts.run(["master-2"], f"tern {command}")
    cluster.hosts.run(["master-2"], "tern snapshot save a.db; test -s a.db")
    assert "Use sudo" in cluster.refusal(
        "master-2", "setpriv --reuid=65534 --regid=65534 --clear-groups tern status"
    )
    assert "not a master" in cluster.refusal("node-1", "tern status")
    assert "cluster.conf" in cluster.refusal(
        "master-2", "mkdir own; cd own; echo x >cluster.conf; tern status"
    )
    cluster.refusal("master-2", "tern down")

    script = "tern dashboard 2>/dev/null & echo $! >dashboard.pid; wait"
    with cluster.hosts.start("master-2", script) as process, network_of(cluster.hosts.processes["master-2"]):
        try:
            dashboard = Dashboard(process.stdout.readline())
            eventually(lambda: "node-1" in json.dumps(dashboard.state()), 60, "it shows the nodes")
            assert "control" not in dashboard.state()
        finally:
            cluster.hosts.run(["master-2"], "kill $(cat dashboard.pid)")


def test_a_machine_that_has_joined_takes_images(cluster):
    (cluster.hosts.directory / "node-1/home/app.tar").write_bytes(Image().oci_archive("localhost/app:1"))

    assert cluster.hosts.run(["node-1"], "cat app.tar | tern image import -") == "imported localhost/app:1\n"
    assert "\nlocalhost/app:1 " in cluster.hosts.run(["node-1"], "tern image list")
    assert cluster.hosts.run(["node-1"], "tern image remove localhost/app:1") == "removed localhost/app:1\n"


def test_a_machine_is_checked_before_it_joins(cluster):
    cluster.add_host("node-2")
    assert faults(cluster, "node-2") == {}
    assert faults(cluster, "node-2", "--node --servers https://10.0.0.11:6443") == {}

    with blocked(cluster, "master-1", "ip saddr 10.0.0.22 tcp dport 2380"):
        found = faults(cluster, "node-2", "--servers https://10.0.0.10:8443,https://10.0.0.11:6443")
    assert found == {"error reachability": "a firewall blocks TCP port 2380 of 10.0.0.11\n"}

    cluster.add_host("node-3")
    script = f"""
        systemctl stop containerd
        openssl req -x509 -newkey ed25519 -nodes -subj /CN=x -keyout - >impostor.pem 2>/dev/null
        $PYTHON -c '{IMPOSTOR}' 2>/dev/null
    """
    with cluster.hosts.start("node-3", script) as impostor:
        try:
            assert impostor.stdout.readline() == "ready\n"
            own = faults(cluster, "node-3")
            joining = faults(cluster, "node-2", "--node --servers https://10.0.0.23:6443")
        finally:
            cluster.destroy("node-3")

    assert set(own) == {"error runtime", "error ports"} and "listens on port 6443" in own["error ports"]
    assert "minutes behind that of 10.0.0.23" in joining["error clock"]
    assert (
        "none of"
        in faults(cluster, "node-2", "--node --servers https://10.0.0.23:6443")["error reachability"]
    )


def test_faults_of_a_cluster_are_named(cluster):
    for host in ("master-1", "node-1"):
        wait_until_well(cluster, host)

    with (
        blocked(cluster, "node-1", "tcp dport 10250"),
        blocked(cluster, "master-2", "ip saddr 10.0.0.11 udp dport 2379"),
        fault(cluster, "master-1", "ip route add 10.96.5.0/24 via 10.0.0.1", "ip route del 10.96.5.0/24"),
    ):
        found = faults(cluster, "master-1")
    assert "blocks TCP port 10250 of node-1" in found["error reachability"]
    assert "blocks UDP port 2379 of master-2" in found["warning reachability"]
    assert "10.96.5.0/24" in found["warning ranges"]

    with blocked(cluster, "master-2", "ip saddr 10.0.0.21 tcp dport 6443 ct state new"):
        assert "blocks TCP port 6443 of master-2" in faults(cluster, "node-1")["error reachability"]

    cluster.hosts.configure(cluster.hosts.switch.pid, "link set node-1 mtu 1400")
    found = faults(cluster, "master-1")
    cluster.hosts.configure(cluster.hosts.switch.pid, "link set node-1 mtu 1500")
    assert found["warning mtu"].startswith("packets of 1500 bytes do not reach node-1")

    with fault(
        cluster, "node-1", "ip address add 10.0.0.10/32 dev eth0", "ip address del 10.0.0.10/32 dev eth0"
    ):
        assert "10.0.0.10 is in use by" in faults(cluster, "master-1")["error floating-address"]

    with fault(cluster, "master-2", "systemctl stop tern", "systemctl start tern"):
        survivor, stopped = faults(cluster, "master-1"), faults(cluster, "master-2")
        text = cluster.refusal("master-2", "tern doctor")
    assert "no response from master-2" in survivor["error quorum"]
    assert "nothing listens on port 6443, 2379, 2380 of master-2" in survivor["error reachability"]
    assert stopped["error service"] == "tern.service is not running\n"
    assert "  systemctl enable --now tern\n" in text
    wait_until_well(cluster, "master-2")
