"""Masters that are silent in one channel and alive in another. The tests share a cluster."""

import pytest

from machine_cluster import MachineCluster
from node_faults import dropping
from polling import eventually

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

FIRST, SECOND, THIRD, NODE = "master-1", "master-2", "master-3", "node-1"


def kubelets(cluster):
    return [cluster.hosts.path(host, "/run/tern/kubelet.pid").read_text() for host in (FIRST, NODE)]


@pytest.fixture(scope="module")
def cluster():
    """The first master's node and the other node start when there is only one API server."""
    with MachineCluster(masters=1, nodes=1, init_flags="--pods-on-masters always", floating=False) as cluster:
        cluster.first_kubelets = kubelets(cluster)
        for name in SECOND, THIRD:
            cluster.add_master(name)
        yield cluster


def test_nodes_leave_a_hung_api_server_for_those_that_joined_later_without_a_restart(cluster):
    hosts = cluster.hosts
    # The supervisor is stopped too, or it would replace the server after 45 s.
    hung = " ".join(f"$(cat /run/tern-machine/{name}.pid)" for name in ("tern", "apiserver"))
    kubeconfig = hosts.path(NODE, "/var/lib/tern-node/node.conf")
    eventually(lambda: hosts.addresses[THIRD] in kubeconfig.read_text(), 60)

    hosts.run([FIRST], f"kill -STOP {hung}")

    try:
        for host in FIRST, NODE:
            spec = f'{{"spec": {{"nodeSelector": {{"kubernetes.io/hostname": "{host}"}}}}}}'
            cluster.kubectl(f"run {host} --image=localhost/tern-demo --overrides='{spec}'", on=SECOND)
        cluster.kubectl("wait pods --all --for=condition=Ready --timeout=2m", on=SECOND)
    finally:
        hosts.run([FIRST], f"kill -CONT {hung}")
    assert kubelets(cluster) == cluster.first_kubelets


@pytest.mark.parametrize(
    ("blocked", "flags", "reason"),
    [
        ("tcp dport { 2379, 2380 }", "--force", "has a quorum, as the API server"),
        ("tcp dport { 2379, 2380, 6443 }", "", "its kubelet responds"),
        ("meta l4proto tcp", "", "respond to pings"),
    ],
)
def test_a_master_behind_a_firewall_does_not_recover_beside_the_others(cluster, blocked, flags, reason):
    with dropping(cluster.hosts, THIRD, f"iifname eth0 {blocked} drop; oifname eth0 {blocked}"):
        eventually(lambda: cluster.kubectl("get namespace default"), 60, ignoring=(AssertionError,))

        refusal = cluster.refusal(THIRD, f"tern recover --yes {flags}")
        (finding,) = (each for each in cluster.errors(THIRD) if each["check"] == "quorum")

    assert reason in refusal
    assert "ifLost" not in finding and "command" not in finding
