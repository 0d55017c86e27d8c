"""A master and a node behind the firewalls of Docker, ufw and firewalld, each in its own host's namespaces.

The last two need TERN_FIREWALLS: a directory into which `dpkg-deb -x` has unpacked ufw, firewalld and
those of their dependencies that this machine lacks. Installing them would put this machine behind a firewall.
"""

import json
import os
import socket
import urllib.request

import pytest

from machine_cluster import MachineCluster
from namespace_hosts import network_of
from real_nodes import DEMO, wait_for

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

UNPACKED = os.environ.get("TERN_FIREWALLS")
needs_packages = pytest.mark.skipif(not UNPACKED, reason="TERN_FIREWALLS is not set")

INSTALL = f"""
    cp -r {UNPACKED}/etc/ufw {UNPACKED}/etc/firewalld /etc/
    cp {UNPACKED}/etc/default/ufw /etc/default/
    cp -r {UNPACKED}/lib /run/firewall-lib
    for directory in bin sbin share; do
      mount -t overlay -o lowerdir={UNPACKED}/usr/$directory:/usr/$directory overlay /usr/$directory
    done
    mount -t overlay -o lowerdir=/run/firewall-lib:{UNPACKED}/usr/lib:/usr/lib overlay /usr/lib
"""
UFW = "cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw/; ufw --force enable"
FIREWALLD = """
    # The package's postinst chooses this policy.
    mkdir /run/actions
    cp /usr/share/polkit-1/actions/*FirewallD1.server.* /run/actions/org.fedoraproject.FirewallD1.policy
    mount --bind /run/actions /usr/share/polkit-1/actions
    mkdir /run/dbus && dbus-daemon --system >/dev/null 2>&1
    firewalld --nofork --nopid --log-target console >/var/log/firewalld.log 2>&1 &
    for _ in $(seq 60); do firewall-cmd --state && exit; sleep 0.2; done; exit 1
"""


def open_ports(cluster, host, flags=""):
    """Runs the commands that `tern doctor` prints, and returns them."""
    report = json.loads(cluster.hosts.run([host], f"tern doctor --output json {flags}"))
    remedies = [finding["remedy"] for finding in report["findings"] if finding["check"] == "firewall"]
    commands = [line for remedy in remedies for line in remedy.splitlines()[1:]]
    cluster.hosts.run([host], "\n".join(commands))
    return commands


@pytest.mark.parametrize(
    "start, disturb, rules",
    [
        pytest.param("iptables -P FORWARD DROP", "iptables -F; iptables -X", "iptables -S", id="docker"),
        pytest.param(INSTALL + UFW, "ufw reload", "iptables -S", id="ufw", marks=needs_packages),
        pytest.param(
            INSTALL + FIREWALLD,
            "firewall-cmd --permanent --delete-policy tern-pods; firewall-cmd --reload",
            "firewall-cmd --get-policies",
            id="firewalld",
            marks=needs_packages,
        ),
    ],
)
def test_pods_and_services_work_behind_a_firewall(start, disturb, rules):
    closes_ports = start.startswith(INSTALL)
    with MachineCluster(masters=0) as cluster:
        for host, flags in [("master-1", ""), ("node-1", "--node")]:
            cluster.add_host(host)
            cluster.hosts.run([host], start)
            assert bool(open_ports(cluster, host, flags)) == closes_ports
            assert open_ports(cluster, host, flags) == []
        cluster.masters, cluster.nodes = ["master-1"], ["node-1"]
        cluster.build()
        for pod, node in [("one", "master-1"), ("two", "node-1"), ("three", "node-1")]:
            overrides = json.dumps({"spec": {"nodeName": node}})
            cluster.kubectl(f"run {pod} --image={DEMO} --overrides='{overrides}'")
            cluster.kubectl(f"expose pod {pod} --port=80 --target-port=8080 --type=NodePort")
        cluster.kubectl("wait --for=condition=Ready pods --all --timeout=3m")
        port = cluster.kubectl("get service two -o jsonpath='{.spec.ports[0].nodePort}'")

        def all_paths_work():
            for client, server in [("one", "two"), ("two", "one"), ("two", "three")]:
                assert (
                    cluster.kubectl(f"exec {client} -- timeout 5 wget -qO- http://{server}").strip() == server
                )
            # The master passes it on to the other node.
            with network_of(cluster.hosts.switch.pid):
                opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
                return opener.open(f"http://10.0.0.11:{port}", timeout=5).read().strip() == b"two"

        wait_for(all_paths_work)
        cluster.hosts.run(["master-1", "node-1"], disturb)
        wait_for(all_paths_work)
        if closes_ports:
            with network_of(cluster.hosts.processes["node-1"]), pytest.raises(OSError):
                socket.create_connection(("10.0.0.11", 2379), timeout=1)

        assert "tern-" in cluster.hosts.run(["node-1"], rules).lower()
        cluster.hosts.run(["node-1"], "systemctl stop tern; tern node-network --cleanup")
        assert "tern-" not in cluster.hosts.run(["node-1"], rules).lower()
