"""Roles that hang or keep exiting, lost Nodes, and a new port for the tunnel. The tests share a cluster."""

import json
import re

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

MASTER, NODE = "master-1", "node-1"


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(masters=1) as cluster:
        cluster.hosts.run([MASTER], "tern backup cluster.backup")
        cluster.add_node(NODE)
        yield cluster


def until(condition):
    """Commands fail, and files are missing, while a role restarts."""
    return eventually(condition, 150, interval=0.5, ignoring=(AssertionError, OSError, KeyError))


def get(cluster, name):
    return json.loads(cluster.kubectl(f"get {name} --output json"))


def overlay_severities(cluster):
    report = json.loads(cluster.hosts.run([MASTER], "tern doctor --output json || true"))
    return [each["severity"] for each in report["findings"] if each["check"] == "overlay"]


def test_roles_that_hang_are_replaced_and_no_other(cluster):
    files = {
        MASTER: ["/run/tern-machine/scheduler.pid", "/run/tern-machine/node.pid"],
        NODE: ["/run/tern/node-network.pid", "/run/tern/kubelet.pid"],
    }

    def processes():
        return {cluster.hosts.path(host, file).read_text() + host for host in files for file in files[host]}

    before = until(processes)

    for host, paths in files.items():
        cluster.hosts.run([host], f"kill -STOP $(cat {' '.join(paths)})")

    until(lambda: processes().isdisjoint(before))
    logs = "".join(cluster.hosts.path(host, "/var/log/tern.log").read_text() for host in files)
    assert sorted(re.findall(r"(\S+) hangs, so", logs)) == ["kubelet", "node", "node-network", "scheduler"]
    until(lambda: get(cluster, f"node/{NODE}")["metadata"]["annotations"]["tern.dev/network-policies"])


def test_a_node_does_not_claim_policies_while_their_process_keeps_exiting(cluster):
    def claims():
        return "tern.dev/network-policies" in get(cluster, f"node/{NODE}")["metadata"]["annotations"]

    def kill_and_ask():
        cluster.hosts.run([NODE], "kill -KILL $(cat /run/tern/node-network.pid) || true")
        return claims()

    until(claims)

    until(lambda: not kill_and_ask())

    until(claims)


def test_pods_can_be_reached_after_their_node_was_deleted_and_got_another_range(cluster):
    spec = json.dumps({"spec": {"nodeName": NODE, "terminationGracePeriodSeconds": 1}})
    until(lambda: cluster.kubectl(f"run web --image=localhost/tern-demo --overrides='{spec}'"))

    def reached():
        address = get(cluster, "pod/web")["status"]["podIP"]
        cluster.hosts.run([MASTER], f"curl -sf -m2 http://{address}:8080")
        return address

    old = until(reached)

    cluster.kubectl(f"delete node {NODE}")
    cluster.hosts.run([NODE], "systemctl restart tern")

    until(lambda: reached() != old)


def test_a_node_that_is_newer_than_the_backup_returns_after_a_restore(cluster):
    cluster.hosts.run([MASTER], "tern reset --yes")

    cluster.hosts.run([MASTER], "tern init --restore cluster.backup")

    until(lambda: NODE in cluster.ready_nodes())


def test_the_tunnel_works_on_another_port(cluster):
    arguments = "arguments: {node: [--network-mode=vxlan, --vxlan-port=4789]}"

    cluster.hosts.run([MASTER, NODE], f"echo '{arguments}' >>/etc/tern/machine.yaml; systemctl restart tern")

    until(lambda: "dstport 4789" in cluster.hosts.run([MASTER], "ip -details link show tern-vxlan4"))
    until(lambda: overlay_severities(cluster) == ["ok"])
