"""Outages that Kubernetes leaves alone cost no pod and no request, with Tern's default times."""

import contextlib
import json
import time

import pytest

import node_faults
from echo_application import FLAGS, Application
from echo_service import ask, connect
from polling import eventually
from routed_cluster import RoutedCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.0.21", "node-2": "10.0.0.22"}
# Its Service does not exist, so no pod can be created.
WEBHOOK = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: down}
webhooks:
- name: down.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: default, name: down}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
"""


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


def test_nodes_that_lose_the_api_for_half_a_minute_serve_on(app):
    holder, responders = app.holder(), []

    with contextlib.ExitStack() as faults:
        for node in app.cluster.nodes:
            faults.enter_context(node_faults.dropping(app.hosts, node, "tcp dport 6443"))
        end = time.monotonic() + 30
        while time.monotonic() < end:
            with connect(app.outside, app.public_ip) as client:
                responders.append(ask(client))
            time.sleep(0.1)

        assert app.cluster.ready_nodes() == list(ADDRESSES) and app.holder() == holder
    assert set(responders[-50:]) == set(ADDRESSES)


def test_a_lost_node_keeps_the_pods_that_have_nowhere_to_go(app):
    with app.hosts.cut_off("node-1"):
        eventually(
            lambda: "movable" in residents(app, "master-1") | residents(app, "node-2"),
            90,
            "a pod moves",
            interval=2,
        )
        eventually(lambda: "node-1" not in app.cluster.ready_nodes(), 90, "the Lease expires", interval=2)
        time.sleep(35)

        assert residents(app, "node-1") == {"web", "pinned", "bare"}
    app.wait_until_calm()


def test_pods_run_again_after_a_shutdown_without_admission(app):
    app.cluster.kubectl("create --validate=false -f -", stdin=WEBHOOK)
    selection = "pods --field-selector spec.nodeName=node-1 --selector app!=movable"

    def containers():
        return [pod["status"]["containerStatuses"][0] for pod in app.cluster.get(selection)["items"]]

    app.hosts.run(["node-1"], "cd /run/tern-shutdown; touch requested; flock lock rm requested")
    assert [list(each["state"]) for each in containers()] == [["terminated"]] * 3
    app.hosts.run(["node-1"], "systemctl restart tern")

    app.cluster.kubectl(f"wait {selection} --for=condition=Ready --timeout=2m")
    assert [each["restartCount"] for each in containers()] == [1] * 3
