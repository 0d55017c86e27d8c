"""Tern's controller manager and upstream's take over each other's workloads, and no pod restarts."""

import json
import time

import pytest
import yaml

from control_plane import ControlPlane
from polling import eventually
from upstream import binary

pytestmark = pytest.mark.skipif(
    not binary("kube-controller-manager"), reason="no kube-controller-manager in KUBERNETES_BIN or PATH"
)

APPS = "/apis/apps/v1/namespaces/default"
PODS = "/api/v1/namespaces/default/pods"

# What could change the bytes of a revision: escapes, quantities, empty objects, ports by name and by number.
POD_SPEC = yaml.safe_load("""
containers:
- name: main
  image: registry.k8s.io/pause:1
  env:
  - {name: TEXT, value: "<a href=\\"x\\">&\\u00e9\\u2028\\U0001F600\\t\\x01</a>"}
  - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
  ports: [{name: http, containerPort: 80}]
  resources: {requests: {cpu: "0.1", memory: 1024Ki}}
  readinessProbe: {httpGet: {port: http}}
  livenessProbe: {tcpSocket: {port: 80}}
  securityContext: {runAsUser: 0, privileged: false}
initContainers: [{name: sidecar, image: "registry.k8s.io/pause:1", restartPolicy: Always}]
volumes: [{name: scratch, emptyDir: {}}]
tolerations: [{operator: Exists}]
terminationGracePeriodSeconds: 0
""")

# The last three stay in the middle of an update.
WORKLOADS = {
    "deployment/web": ("Deployment", {"replicas": 2}),
    "statefulset/db": ("StatefulSet", {"replicas": 2}),
    "daemonset/agent": ("DaemonSet", {}),
    "statefulset/canary": (
        "StatefulSet",
        {"replicas": 2, "updateStrategy": {"rollingUpdate": {"partition": 1}}},
    ),
    "statefulset/manual": ("StatefulSet", {"replicas": 1, "updateStrategy": {"type": "OnDelete"}}),
    "daemonset/lazy": ("DaemonSet", {"updateStrategy": {"type": "OnDelete"}}),
}
ROLLING = list(WORKLOADS)[:3]


def manifest(workload):
    kind, spec = WORKLOADS[workload]
    labels = {"app": workload.split("/")[1]}
    template = {"metadata": {"labels": labels, "annotations": {"z": "1", "A": "2"}}, "spec": POD_SPEC}
    spec = {"selector": {"matchLabels": labels}, "template": template, **spec}
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": labels["app"]}, "spec": spec}


def path(workload):
    return f"{APPS}/{workload.replace('/', 's/')}"


def settle(plane):
    """Waits until every workload has observed its spec, updated the pods that it should, and is ready."""

    def is_settled(workload):
        item = plane.api.read(path(workload))
        status = item["status"]
        if item["kind"] == "DaemonSet":
            counts = [status.get("numberAvailable"), status.get("desiredNumberScheduled")]
            wanted, updated = plane.node_count, status.get("updatedNumberScheduled")
        else:
            counts = [status.get("availableReplicas"), status.get("replicas")]
            wanted, updated = item["spec"]["replicas"], status.get("updatedReplicas")
        is_updated = updated == wanted if workload in ROLLING else updated or workload != "statefulset/canary"
        is_observed = status.get("observedGeneration") == item["metadata"]["generation"]
        return is_observed and is_updated and counts == [wanted, wanted]

    def are_settled():
        plane.check()
        return all(map(is_settled, WORKLOADS)) and len(plane.items(PODS)) == 11

    eventually(are_settled, 90, lambda: f"settled workloads:\n{plane.kube.kubectl('get', 'all')}")


def identities(plane, *paths):
    return {i["metadata"]["uid"]: i["metadata"]["name"] for each in paths for i in plane.items(each)}


def hand_over(plane, system, history_limit):
    """Replaces the controller manager, and waits until the new one has reconciled every workload."""
    plane.controller_managers[-1].stop()
    plane.barrier()
    plane.start_controller_manager(system, "--leader-elect=false")
    for workload in WORKLOADS:
        plane.api.done("PATCH", path(workload), {"spec": {"revisionHistoryLimit": history_limit}})
    settle(plane)


def recreate_latest_revision(plane, workload):
    """Deletes the revision, and returns it with its replacement."""

    def latest():
        revisions = plane.items(f"{APPS}/controllerrevisions?labelSelector=app={workload.split('/')[1]}")
        return max(revisions, key=lambda revision: revision["revision"])

    def is_back():
        # Upstream's StatefulSet controller does not watch revisions.
        plane.api.done("PATCH", path(workload), {"metadata": {"labels": {"touched": str(time.monotonic())}}})
        return latest()["revision"] == old["revision"]

    old = latest()
    plane.api.done("DELETE", f"{APPS}/controllerrevisions/{old['metadata']['name']}")
    eventually(is_back, 90, f"a new revision of {workload}")
    return old, latest()


@pytest.mark.parametrize(
    "first, second, api_server",
    [pytest.param("upstream", "tern", "upstream", marks=pytest.mark.slow), ("tern", "upstream", "tern")],
)
def test_a_takeover_restarts_no_pod(first, second, api_server):
    with ControlPlane(components=None, api_server=api_server, nodes=2) as plane:
        plane.start_controller_manager(first, "--leader-elect=false")
        plane.start_scheduler("tern")
        plane.wait_for_nodes(2)
        for workload in WORKLOADS:
            plane.kube.kubectl("create", "-f", "-", input=json.dumps(manifest(workload)))
        settle(plane)
        plane.kube.kubectl("set", "image", *WORKLOADS, "main=registry.k8s.io/pause:2")
        settle(plane)
        history = (f"{APPS}/replicasets", f"{APPS}/controllerrevisions")
        pods, revisions = identities(plane, PODS), identities(plane, *history)

        hand_over(plane, second, history_limit=11)
        assert identities(plane, PODS) == pods
        assert identities(plane, *history) == revisions

        # A rollback finds the other's first revision.
        for workload in ROLLING:
            plane.kube.kubectl("rollout", "undo", workload)
        settle(plane)
        assert identities(plane, *history) == revisions
        rolled = plane.items(f"{PODS}?labelSelector=app%20in%20(web,db,agent)")
        assert {pod["spec"]["containers"][0]["image"] for pod in rolled} == {"registry.k8s.io/pause:1"}
        pods = identities(plane, PODS)

        # A deleted revision comes back with the same data, and for a StatefulSet with the same name.
        for workload in ("statefulset/db", "daemonset/agent"):
            old, new = recreate_latest_revision(plane, workload)
            assert json.dumps(new["data"]) == json.dumps(old["data"])
            assert workload == "daemonset/agent" or new["metadata"]["name"] == old["metadata"]["name"]
        revisions = identities(plane, *history)

        hand_over(plane, first, history_limit=12)
        assert identities(plane, PODS) == pods
        assert identities(plane, *history) == revisions
