"""`tern drain`, `tern undrain` and the eviction delay. The tests share a cluster, and run in their order."""

import json
import time

import pytest

from machine_cluster import API_ADDRESS, MachineCluster
from polling import eventually
from steady_clients import ServiceClient
from steady_requests import deploy_service, steady_requests, without_failure

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

# The founder begins with the API's address and all leaderships, and its node knows no other API server.
FIRST, OTHER, NODE = "master-1", "master-2", "node-1"
BALANCED = ("10.0.0.200", 80)


@pytest.fixture(scope="module")
def cluster():
    flags = f"--pods-on-masters always --load-balancer-pool {BALANCED[0]}"
    with MachineCluster(masters=3, nodes=1, init_flags=flags) as cluster:
        # Both pods and the Service's address begin on the first master.
        cluster.kubectl(f"cordon {OTHER} master-3 {NODE}")
        cluster.service = deploy_service(cluster.hosts, FIRST, replicas=0)
        container = {
            "name": "tern-demo",
            "lifecycle": {"preStop": {"exec": {"command": ["sleep", "3"]}}},
            "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 1},
        }
        pod = {"containers": [container], "terminationGracePeriodSeconds": 5}
        patch(cluster, "deployment/steady", template={"spec": pod})
        patch(cluster, "deployment/steady", replicas=2)
        patch(cluster, "service/steady", type="LoadBalancer")
        cluster.kubectl("create poddisruptionbudget steady --selector app=steady --min-available 2")
        cluster.kubectl("rollout status deployment/steady --timeout=3m")
        until(lambda: f"Held by node {FIRST}" in cluster.kubectl("get service steady --output json"))
        cluster.kubectl(f"uncordon {OTHER} master-3 {NODE}")
        yield cluster


def until(condition):
    return eventually(condition, 90, interval=0.5, ignoring=(AssertionError, OSError))


def patch(cluster, name, **spec):
    cluster.kubectl(f"patch {name} --patch '{json.dumps({'spec': spec})}'")


def get(cluster, name):
    return json.loads(cluster.kubectl(f"get {name} --output json", on=OTHER))


def tern(cluster, host, arguments):
    return json.loads(cluster.hosts.run([host], f"tern {arguments} --output json 2>log || ! cat log"))


def roles(cluster, host):
    files = cluster.hosts.path(host, "/run/tern-machine").glob("*.pid")
    # tern.pid is the supervisor's own.
    return sorted({file.stem for file in files} - {"tern"})


def delays(pod):
    return {toleration["tolerationSeconds"] for toleration in pod["spec"]["tolerations"]}


def test_a_budget_blocks_the_drain_and_is_named(cluster):
    output = cluster.refusal(FIRST, "tern drain --timeout 5s")

    assert "the time is up" in output and "disruption budget steady" in output, output
    assert [pod["spec"]["nodeName"] for pod in get(cluster, "pods")["items"]] == [FIRST] * 2
    assert "apiserver" in roles(cluster, FIRST)


def test_no_request_fails_while_a_master_is_drained_cut_off_and_brought_back(cluster):
    hosts, all_roles = cluster.hosts, roles(cluster, FIRST)
    patch(cluster, "poddisruptionbudget/steady", minAvailable=1)

    with (
        steady_requests(hosts, [OTHER], node=NODE, service=cluster.service),
        without_failure([(hosts.switch.pid, ServiceClient(BALANCED))]),
    ):
        report = tern(cluster, FIRST, "drain")

        assert (len(report["evictedPods"]), report["warnings"]) == (2, [])
        assert f"{API_ADDRESS[0]}/" not in hosts.run([FIRST], "ip address")
        with hosts.cut_off(FIRST):
            # Its connections would be reset after 2 s.
            time.sleep(5)
        assert f"down or drained: {FIRST}" in cluster.refusal(OTHER, "tern drain")

        hosts.run([FIRST], "systemctl restart tern")
        findings = until(lambda: tern(cluster, FIRST, "doctor"))["findings"]
        assert f"{FIRST} is drained" in [each["problem"] for each in findings]
        assert roles(cluster, FIRST) == ["master", "node"]
        assert tern(cluster, OTHER, f"drain {FIRST}")["evictedPods"] == []

        tern(cluster, OTHER, f"undrain {FIRST}")

    assert roles(cluster, FIRST) == all_roles
    assert not get(cluster, f"node/{FIRST}")["spec"].get("unschedulable")


def test_a_master_whose_member_is_not_ready_can_be_drained_and_no_other(cluster):
    sick = "master-3"
    rules = "type filter hook input priority 0; tcp dport 2380 drop; tcp sport 2380 drop;"
    cluster.hosts.run([sick], f"nft 'table inet test {{ chain input {{ {rules} }}; }}'")
    try:
        named = f"{sick} is not ready: no leader"
        until(lambda: any(each["problem"].startswith(named) for each in cluster.errors(OTHER)))

        assert named in cluster.refusal(OTHER, f"tern drain {FIRST}")
        warnings = tern(cluster, OTHER, f"drain {sick}")["warnings"]

        assert "its servers have not stopped, because its member is not ready: no leader" in warnings
    finally:
        cluster.hosts.run([sick], "nft delete table inet test")
    tern(cluster, OTHER, f"undrain {sick}")


def test_a_node_drains_itself_and_no_other(cluster):
    spec = json.dumps({"spec": {"nodeName": NODE, "terminationGracePeriodSeconds": 1}})
    cluster.kubectl(f"run bare --image=localhost/tern-demo --overrides='{spec}'")
    assert "on a master" in cluster.refusal(NODE, f"tern drain {FIRST}")
    assert "has no node absent" in cluster.refusal(FIRST, "tern drain absent")
    assert "has no node absent" in cluster.refusal(FIRST, "tern undrain absent")
    assert "default/bare has no controller" in cluster.refusal(NODE, "tern drain")

    assert "default/bare" in tern(cluster, NODE, "drain --force")["evictedPods"]

    assert get(cluster, f"pods --field-selector spec.nodeName={NODE}")["items"] == []
    assert "on a master" in cluster.refusal(NODE, "tern undrain")
    tern(cluster, FIRST, f"undrain {NODE}")
    assert not get(cluster, f"node/{NODE}")["spec"].get("unschedulable")


def test_the_drain_of_a_lost_node_ends_before_it_is_not_ready(cluster):
    spec = json.dumps({"spec": {"nodeName": NODE, "terminationGracePeriodSeconds": 1}})
    cluster.kubectl(f"run stranded --image=localhost/tern-demo --overrides='{spec}'")
    cluster.kubectl("wait pod/stranded --for=condition=Ready --timeout=3m")

    with cluster.hosts.cut_off(NODE):
        report = tern(cluster, FIRST, f"drain {NODE} --force")
        assert NODE in cluster.ready_nodes()

    assert "its pods may not have stopped" in report["warnings"][-1]
    tern(cluster, FIRST, f"undrain {NODE}")


def test_the_eviction_delay_reaches_the_controllers_and_new_pods_and_no_request_fails(cluster):
    assert "whole seconds" in cluster.refusal(FIRST, "tern settings --eviction-delay 1.5s")

    with steady_requests(cluster.hosts, [FIRST]):
        cluster.hosts.run([FIRST], "tern settings --eviction-delay 10m")

    assert [delays(pod) for pod in get(cluster, "pods --selector app=steady")["items"]] == [{300}] * 2
    cluster.kubectl("run new --image=localhost/tern-demo")
    assert delays(get(cluster, "pod/new")) == {600}
    arguments = cluster.hosts.run(
        [OTHER], "cat /proc/$(cat /run/tern-machine/controller-manager.pid)/cmdline"
    )
    assert "--lost-node-eviction-delay=600s" in arguments
