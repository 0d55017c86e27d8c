"""Dynamic resource allocation on real nodes, with the driver of dra_driver.py."""

import contextlib
import json
import os
import signal
import subprocess
import sys

import pytest

import dra_driver
from real_nodes import wait_for
from real_pods import container, create, delete_pod, main, status

pytestmark = pytest.mark.real_nodes

GROUP = "/apis/resource.k8s.io/v1"


def add(cluster, collection, name, spec):
    code, body = cluster.api("POST", collection, {"metadata": {"name": name}, "spec": spec})
    assert code == 201, body


def publish(cluster, name):
    pool = {"name": "node-1", "resourceSliceCount": 1}
    spec = {"driver": name, "nodeName": "node-1", "pool": pool, "devices": [{"name": "a"}]}
    add(cluster, f"{GROUP}/resourceslices", name, spec)


def is_published(cluster, name):
    return cluster.api("GET", f"{GROUP}/resourceslices/{name}")[0] != 404


def wait_scheduled(cluster, pod, name):
    """Publishes the slice whenever it is missing, as a driver does: a new kubelet deletes it once."""

    def is_scheduled():
        if not is_published(cluster, name):
            publish(cluster, name)
        return cluster.get(f"pods/{pod}")["spec"].get("nodeName")

    wait_for(is_scheduled)


@contextlib.contextmanager
def driver(cluster, name, version, **class_spec):
    """Runs a driver with one device, a class of its name, and the template `gpu`."""
    add(
        cluster,
        f"{GROUP}/deviceclasses",
        name,
        {"selectors": [{"cel": {"expression": f"device.driver == '{name}'"}}], **class_spec},
    )
    claim = {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": name}}]}}
    add(cluster, f"{GROUP}/namespaces/{cluster.namespace}/resourceclaimtemplates", "gpu", {"spec": claim})
    with cluster.running(
        sys.executable, dra_driver.__file__, name, version, node="node-1", stdin=subprocess.PIPE
    ) as process:
        yield process
        process.communicate(timeout=60)


def create_pod(cluster, name):
    claims = [{"name": "gpu", "resourceClaimTemplateName": "gpu"}]
    create(
        cluster,
        name,
        container(resources={"claims": [{"name": "gpu"}]}),
        resourceClaims=claims,
        nodeName=None,
    )


def claim_of(cluster, pod):
    return status(cluster, pod)["resourceClaimStatuses"][0]["resourceClaimName"]


def prepared(cluster, name):
    return cluster.output("ls", f"/run/{name}", node="node-1").split()


def test_pods_take_turns_with_a_device_within_a_quota(real_namespace):
    cluster, name = real_namespace, "turns.example.com"
    hard = {f"{name}.deviceclass.resource.k8s.io/devices": "2"}
    add(cluster, f"/api/v1/namespaces/{cluster.namespace}/resourcequotas", "devices", {"hard": hard})
    with driver(cluster, name, "v1"):
        create_pod(cluster, "first")
        wait_scheduled(cluster, "first", name)
        cluster.wait_ready("first")
        create_pod(cluster, "cdi")
        wait_for(lambda: "cannot allocate all claims" in json.dumps(status(cluster, "cdi")))
        create_pod(cluster, "third")
        wait_for(lambda: "exceeded quota" in json.dumps(cluster.get("events")))
        delete_pod(cluster, "third")
        assert prepared(cluster, name) == [claim_of(cluster, "first")]
        assert cluster.output(sys.executable, dra_driver.__file__, node="node-1").split() == [
            f"{name}/node-1/a"
        ]

        delete_pod(cluster, "first")

        wait_scheduled(cluster, "cdi", name)
        if "://1.6." in cluster.get("/api/v1/nodes/node-1")["status"]["nodeInfo"]["containerRuntimeVersion"]:
            wait_for(lambda: "ignores the container's CDI devices" in json.dumps(main(cluster, "cdi")))
        else:
            cluster.wait_ready("cdi")
            assert cluster.kubectl("exec", "cdi", "--", "sh", "-c", "echo $CLAIM").strip() == claim_of(
                cluster, "cdi"
            )
        assert prepared(cluster, name) == [claim_of(cluster, "cdi")]
        delete_pod(cluster, "cdi")
        assert prepared(cluster, name) == []


def test_a_class_stands_for_an_extended_resource(real_namespace):
    cluster, name = real_namespace, "extended.example.com"
    hard = {"requests.example.com/accelerator": "1"}
    add(cluster, f"/api/v1/namespaces/{cluster.namespace}/resourcequotas", "devices", {"hard": hard})
    wait_for(lambda: cluster.get("resourcequotas/devices").get("status", {}).get("used"))
    with driver(cluster, name, "v1", extendedResourceName="example.com/accelerator"):
        create(
            cluster, "first", container(resources={"limits": {"example.com/accelerator": "1"}}), nodeName=None
        )

        wait_scheduled(cluster, "first", name)

        claim = status(cluster, "first")["extendedResourceClaimStatus"]["resourceClaimName"]
        wait_for(lambda: prepared(cluster, name) == [claim])
        delete_pod(cluster, "first")
        assert prepared(cluster, name) == []
        wait_for(
            lambda: (
                not cluster.api("GET", f"{GROUP}/namespaces/{cluster.namespace}/resourceclaims")[1]["items"]
            )
        )


@pytest.mark.slow
def test_a_new_kubelet_unprepares_claims_and_a_lost_driver_loses_its_slices(real_namespace):
    cluster, name = real_namespace, "restarts.example.com"
    with driver(cluster, name, "v1beta1") as process:
        create_pod(cluster, "first")
        wait_scheduled(cluster, "first", name)
        cluster.wait_ready("first")

        cluster.kill_in("node-1", "kubelet")
        cluster.api("DELETE", f"/api/v1/namespaces/{cluster.namespace}/pods/first?gracePeriodSeconds=0")

        wait_for(lambda: prepared(cluster, name) == [] and not is_published(cluster, name))
        publish(cluster, name)
        os.killpg(process.pid, signal.SIGKILL)
    assert is_published(cluster, name)
    wait_for(lambda: not is_published(cluster, name), timeout=120)
