"""Outages that Kubernetes leaves alone cost no pod and no request, with Tern's default times."""

import json
import time
from datetime import datetime

import pytest

import outages
from echo_application import FLAGS, Application
from polling import eventually
from routed_cluster import RoutedCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.0.21", "node-2": "10.0.0.22"}


@pytest.fixture(scope="module")
def app():
    """Its node-1 also has a pod that could move, one that cannot, and one without a controller."""
    with RoutedCluster(ADDRESSES, FLAGS) as cluster:
        application = Application(cluster)
        cluster.kubectl("cordon master-1 node-2")
        for name, selector in ("movable", {}), ("pinned", {"kubernetes.io/hostname": "node-1"}):
            cluster.kubectl(f"create deployment {name} --image=localhost/tern-demo --replicas=0")
            patch = {"spec": {"replicas": 1, "template": {"spec": {"nodeSelector": selector}}}}
            cluster.kubectl(f"patch deployment {name} --patch '{json.dumps(patch)}'")
            cluster.kubectl(f"rollout status deployment/{name} --timeout=2m")
        cluster.kubectl("run bare --image=localhost/tern-demo")
        cluster.kubectl("wait pod/bare --for=condition=Ready --timeout=2m")
        cluster.kubectl("uncordon master-1 node-2")
        application.wait_until_calm()
        yield application


def residents(app, machine):
    """The names of the machine's pods that are not being deleted, without their suffixes."""
    pods = [
        pod["metadata"] for pod in app.cluster.get(f"pods --field-selector spec.nodeName={machine}")["items"]
    ]
    return {pod["name"].partition("-")[0] for pod in pods if "deletionTimestamp" not in pod}


def taint_age(app, machine):
    """The seconds since the Node got the taint from which its pods' tolerations count, or else 0."""
    for taint in app.cluster.get(f"node {machine}")["spec"].get("taints", []):
        if (taint["key"], taint["effect"]) == ("node.kubernetes.io/unreachable", "NoExecute"):
            return time.time() - datetime.fromisoformat(taint["timeAdded"]).timestamp()
    return 0


def test_nodes_that_lose_the_api_for_half_a_minute_serve_on(app):
    outages.assert_nodes_serve_without_the_api(app, seconds=30)


def test_a_lost_node_keeps_the_pods_that_have_nowhere_to_go(app):
    with app.hosts.cut_off("node-1"):
        eventually(
            lambda: "movable" in residents(app, "master-1") | residents(app, "node-2"),
            90,
            "a pod moves",
            interval=2,
        )
        eventually(lambda: "node-1" not in app.cluster.ready_nodes(), 90, "the Lease expires", interval=2)
        eventually(
            lambda: taint_age(app, "node-1") > 35, 120, "the taint outlasts the eviction delay", interval=2
        )

        assert residents(app, "node-1") == {"web", "pinned", "bare"}
    app.wait_until_calm()


def test_pods_run_again_after_a_shutdown_without_admission(app):
    outages.assert_pods_outlast_a_shutdown(app.cluster, "node-1", "app!=movable", count=3)
