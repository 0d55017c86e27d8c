"""Creates the workloads of upgrade_workloads.yaml, and observes what an upgrade must leave alone.

A `cluster` is anything with a method `kubectl(*arguments)` that returns the output.
"""

import json
from typing import Any

from cluster import DATA
from polling import eventually

MANIFEST = DATA / "upgrade_workloads.yaml"
ROLLING = ["deployment/web", "statefulset/db", "daemonset/agent"]
OWNED_KINDS = "pods,replicasets,controllerrevisions,jobs,persistentvolumeclaims,services,endpointslices"
# In seconds. Each poll starts kubectl, which takes CPU time from the cluster.
INTERVAL = 0.3


def items(cluster: Any, *arguments: str) -> list[Any]:
    return list(json.loads(cluster.kubectl("get", *arguments, "--output=json"))["items"])


def is_ready(pod: Any) -> bool:
    conditions = pod["status"].get("conditions", [])
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)


def has_ended(pod: Any) -> bool:
    return pod["status"]["phase"] in ("Succeeded", "Failed")


def is_rolled_out(workload: Any, nodes: int) -> bool:
    status = workload["status"]
    if workload["kind"] == "DaemonSet":
        # Not the desired number, which leaves out a node for as long as that is tainted as not ready.
        wanted = nodes
        counts = ["currentNumberScheduled", "updatedNumberScheduled", "numberAvailable"]
    else:
        wanted = workload["spec"]["replicas"]
        counts = ["replicas", "updatedReplicas", "availableReplicas"]
    is_observed = status.get("observedGeneration") == workload["metadata"]["generation"]
    return is_observed and all(status.get(count) == wanted for count in counts)


def settle(cluster: Any) -> None:
    """Waits until the controllers have seen the workloads' specs, and every pod is ready or has ended."""

    def is_settled() -> bool:
        nodes = len(items(cluster, "nodes"))
        if not all(is_rolled_out(workload, nodes) for workload in items(cluster, *ROLLING)):
            return False
        pods = items(cluster, "pods")
        return all(
            (is_ready(pod) or has_ended(pod)) and "deletionTimestamp" not in pod["metadata"] for pod in pods
        )

    eventually(is_settled, timeout=180, interval=INTERVAL)


def create(cluster: Any) -> None:
    """The workloads are rolled out twice, so that each has an old revision that must not come back."""
    eventually(lambda: items(cluster, "serviceaccounts"))
    cluster.kubectl("create", f"--filename={MANIFEST}")
    settle(cluster)
    cluster.kubectl("set", "env", *ROLLING, "--containers=main", "REVISION=2")
    cluster.kubectl("wait", "job/finished", "--for=condition=Complete", "--timeout=100s")
    cluster.kubectl("wait", "pod/failed", "--for=jsonpath={.status.phase}=Failed", "--timeout=100s")
    settle(cluster)


def reconcile(cluster: Any) -> None:
    """Waits until the running controllers have reconciled the workloads after a harmless change."""
    limit = items(cluster, *ROLLING)[0]["spec"]["revisionHistoryLimit"] + 1
    cluster.kubectl("patch", *ROLLING, "--patch", json.dumps({"spec": {"revisionHistoryLimit": limit}}))
    settle(cluster)


def sync_simulated_pods(cluster: Any) -> None:
    """Waits until the running kubelets have reported each active pod as unready and as ready again."""

    def readiness() -> set[bool]:
        return {is_ready(pod) for pod in items(cluster, "pods") if not has_ended(pod)}

    cluster.kubectl("annotate", "pods", "--all", "simulated.tern.dev/ready=false")
    eventually(lambda: readiness() == {False}, interval=INTERVAL)
    cluster.kubectl("annotate", "pods", "--all", "simulated.tern.dev/ready-")
    eventually(lambda: readiness() == {True}, interval=INTERVAL)


def pod_summary(pod: Any) -> dict[str, Any]:
    status = pod["status"]
    containers = status.get("initContainerStatuses", []) + status.get("containerStatuses", [])
    return {
        "node": pod["spec"].get("nodeName"),
        **{key: status.get(key) for key in ("phase", "podIP", "startTime")},
        "containers": {
            each["name"]: {key: each.get(key) for key in ("containerID", "restartCount", "state")}
            for each in containers
        },
    }


def observe(cluster: Any) -> dict[str, Any]:
    """The identity of each object that controllers create, and the containers of each pod."""
    observed = {}
    for item in items(cluster, OWNED_KINDS):
        metadata = item["metadata"]
        summary = {"uid": metadata["uid"], "isDeleted": "deletionTimestamp" in metadata}
        if item["kind"] == "Pod":
            summary |= pod_summary(item)
        observed[f"{item['kind']}/{metadata['name']}"] = summary
    return observed
