"""Pods of the demo image on real nodes, and their status."""

from real_nodes import DEMO, wait_for

SERVE = "trap exit TERM; sleep 3600 & wait"
PROBE = {"exec": {"command": ["true"]}}


def container(script=SERVE, name="main", **fields):
    return {
        "name": name,
        "image": DEMO,
        "imagePullPolicy": "IfNotPresent",
        "command": ["sh", "-c", script],
        **fields,
    }


def manifest(name, *containers, **spec):
    spec = {"nodeName": "node-1", "containers": containers, **spec}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec}


def create(cluster, name, *containers, **spec):
    path = f"/api/v1/namespaces/{cluster.namespace}/pods"
    status, body = cluster.api("POST", path, manifest(name, *containers, **spec))
    assert status == 201, body


def status(cluster, name):
    return cluster.get(f"pods/{name}")["status"]


def main(cluster, name):
    return status(cluster, name).get(
        "containerStatuses", [{"state": {}, "lastState": {}, "restartCount": 0}]
    )[0]


def waiting(cluster, name):
    return main(cluster, name)["state"].get("waiting", {}).get("reason")


def delete_pod(cluster, name):
    path = f"/api/v1/namespaces/{cluster.namespace}/pods/{name}"
    cluster.api("DELETE", path)
    wait_for(lambda: cluster.api("GET", path)[0] == 404)
