"""`tern failover --node` and the dashboard's button for it."""

import json
import signal
import subprocess
from datetime import UTC, datetime

import pytest

import real_nodes
from dashboard_client import Dashboard
from real_nodes import wait_for

pytestmark = [
    pytest.mark.tern,
    pytest.mark.real_nodes,
    pytest.mark.skipif(real_nodes.obstacle() is not None, reason="real nodes need root"),
    pytest.mark.timeout(600),
]


@pytest.fixture(scope="module")
def three_nodes():
    with real_nodes.RealCluster(nodes=3) as cluster:
        yield cluster


def silent_nodes(cluster):
    nodes = cluster.get("/api/v1/nodes?labelSelector=tern.dev/silent")["items"]
    return [node["metadata"]["name"] for node in nodes]


def wait_restored(cluster):
    wait_for(lambda: "lost-node" not in cluster.output("nft", "list", "tables"))
    wait_for(lambda: not silent_nodes(cluster))


def has_no_probes(cluster):
    return "tern-failover" not in cluster.kubectl("get", "namespaces")


def assert_moved(probes):
    # The node's Lease of 12 s would take at least 9 s to expire.
    assert max(probes["traffic"]["gap"], probes["address"]["gap"]) < 8000 < probes["pods"]["gap"], probes
    assert 0 < probes["address"]["failures"] < probes["address"]["requests"]


def set_lease(cluster, node, seconds):
    now = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
    patch = json.dumps({"spec": {"leaseDurationSeconds": seconds, "renewTime": now}})
    cluster.in_namespace("kube-node-lease").kubectl("patch", "lease", node, "--type=merge", "--patch", patch)


@pytest.mark.slow
def test_a_configured_short_lease_is_stated_and_runs_out():
    with real_nodes.RealCluster(nodes=1, settings='lease-duration = "4s"') as cluster:
        lease = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-1"
        wait_for(lambda: cluster.get(lease)["spec"]["leaseDurationSeconds"] == 4)

        cluster.kill("node-1")

        # The controller's own grace period is 50 s.
        cluster.kubectl("wait", "node/node-1", "--for=condition=Ready=Unknown", "--timeout=40s")


def test_one_round_with_a_short_lease():
    """Only the victim's is short. A live node that missed its Lease would lose its pod or the address."""
    with real_nodes.RealCluster(nodes=3, settings='lease-duration = "1h"\neviction-delay = "1s"') as cluster:
        command = [cluster.binary, "failover", "--node", "--output=json", "--rounds=1"]

        with cluster.running(*command, stderr=subprocess.PIPE) as process:
            progress = ""
            while "cut off" not in (line := process.stderr.readline()):
                assert line, progress
                progress += line
            victim = line.split()[2].rstrip(",")
            set_lease(cluster, victim, 4)
            output, progress = process.communicate(timeout=300)
        set_lease(cluster, victim, 3600)

        assert process.returncode == 0, progress
        report = json.loads(output)
        summaries = {each["probe"]: each for each in report["summaries"]}
        assert [(each["rounds"], each["unrecovered"]) for each in summaries.values()] == [(1, 0)] * 3
        assert 0 < summaries["address"]["failures"] < summaries["address"]["requests"]
        assert has_no_probes(cluster)
        wait_restored(cluster)


@pytest.mark.slow
def test_traffic_address_and_pods_move_in_each_round(three_nodes):
    command = [three_nodes.binary, "failover", "--node", "--output=json", "--rounds=2"]

    report = json.loads(three_nodes.output(*command, timeout=400))

    assert len(report["rounds"]) == 2
    for each in report["rounds"]:
        assert_moved(each["probes"])
    assert [each["probe"] for each in report["summaries"]] == ["traffic", "address", "pods"]
    assert has_no_probes(three_nodes)
    wait_restored(three_nodes)


@pytest.mark.slow
def test_the_dashboard_loses_a_node_and_shows_its_silence(three_nodes):
    dashboard = Dashboard(three_nodes.output(three_nodes.binary, "status"))

    def lost():
        nodes = dashboard.state()["kubernetes"]["nodes"]
        return [node["name"] for node in nodes if node.get("silence") == "lost"]

    with three_nodes.network():
        dashboard.json("POST", "/api/nodes/lose")

        assert dashboard.request("POST", "/api/nodes/lose")[0] == 409
        (victim,) = wait_for(lost, timeout=120)
        wait_for(lambda: not dashboard.state()["control"]["nodeLoss"]["isRunning"], timeout=200, interval=1)
        result = dashboard.state()["control"]["nodeLoss"]["round"]
    assert result["node"] == victim
    assert_moved(result["probes"])
    wait_restored(three_nodes)


@pytest.mark.slow
@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGKILL])
def test_the_node_comes_back_however_the_command_ends(three_nodes, ending):
    script = 'echo $$; exec "$0" failover --node'
    with three_nodes.running("sh", "-c", script, three_nodes.binary) as process:
        pid = int(process.stdout.readline())
        victim = next(line for line in process.stdout if "cut off" in line).split()[2].rstrip(",")
        wait_for(lambda: silent_nodes(three_nodes) == [victim])
        route = three_nodes.output("ip", "route", "get", three_nodes.range("service-network")[1])
        assert three_nodes.address(victim) not in route.split()

        three_nodes.output("sh", "-c", f"kill -{ending.value} {pid}")

        wait_restored(three_nodes)
        if ending == signal.SIGINT:
            assert process.wait(timeout=30) == 0
        else:
            names = three_nodes.kubectl("get", "namespaces", "--output=name").split()
            three_nodes.kubectl("delete", *(name for name in names if "tern-failover" in name))
    wait_for(lambda: has_no_probes(three_nodes))


@pytest.mark.slow
def test_a_node_that_is_down_is_started_first(three_nodes):
    three_nodes.kill("node-3")
    try:
        three_nodes.output("flock", "--shared", three_nodes.data / "node-3/tern.pid", "true")

        shown = three_nodes.output(three_nodes.binary, "failover", "--node", "--rounds=1", timeout=400)

        assert shown.startswith("node-3 is down; starting it\n") and max(map(len, shown.splitlines())) <= 80
    finally:
        three_nodes.run(three_nodes.binary, "up", "--detach")
    wait_restored(three_nodes)
