"""Device plugins and the pod resources API on real nodes, with the plugin of device_plugin.py."""

import contextlib
import json
import subprocess
import sys

import pytest

import device_plugin
from real_nodes import wait_for
from real_pods import container, create, main, status

pytestmark = pytest.mark.real_nodes

NODE = "/api/v1/nodes/node-1"


@contextlib.contextmanager
def plugin(cluster, resource, devices, way="socket"):
    """Yields a function that changes its list."""
    line = [sys.executable, device_plugin.__file__, way, resource]
    with cluster.running(*line, node="node-1", stdin=subprocess.PIPE) as process:

        def offer(devices):
            print(devices, file=process.stdin, flush=True)

        offer(devices)
        yield offer


def amounts(cluster, resource):
    node = cluster.get(NODE)["status"]
    return node["capacity"].get(resource), node["allocatable"].get(resource)


def wanting(resource, count, **fields):
    return container(resources={"limits": {resource: count}}, **fields)


def health(cluster, pod):
    (resource,) = main(cluster, pod)["allocatedResourcesStatus"]
    return {device["resourceID"]: device["health"] for device in resource["resources"]}


def run(cluster, pod, script):
    return cluster.kubectl("exec", pod, "-c", "main", "--", "sh", "-c", script).split()


def pod_resources(cluster, *arguments):
    return json.loads(cluster.output(sys.executable, device_plugin.__file__, *arguments, node="node-1"))


def test_a_container_gets_its_devices_and_their_health(real_namespace):
    cluster, gpu = real_namespace, "example.com/gpu"
    with plugin(cluster, gpu, "a b c !d") as offer:
        wait_for(lambda: amounts(cluster, gpu) == ("4", "3"))
        script = "echo $(GPU) >/dev/termination-log"
        initializers = [wanting(gpu, 2, name="init", script=script)]
        create(cluster, "one", wanting(gpu, 1), initContainers=initializers, nodeName=None)
        pod = cluster.wait_ready("one")
        create(cluster, "greedy", wanting(gpu, 2))

        assert pod["status"]["initContainerStatuses"][0]["state"]["terminated"]["message"] == "b,c\n"
        script = "echo $GPU; head -c 3 /dev/gpu | wc -c; cat /gpu/b; touch /gpu/x || echo ' read-only'"
        assert run(cluster, "one", script) == ["b", "3", "prepared", "read-only"]
        has_cdi = "://1.6." not in cluster.get(NODE)["status"]["nodeInfo"]["containerRuntimeVersion"]
        assert run(cluster, "one", "echo $GPU_CDI") == (["yes"] if has_cdi else [])
        identifier = main(cluster, "one")["containerID"].split("/")[-1]
        wait_for(lambda: status(cluster, "greedy").get("reason") == "UnexpectedAdmissionError")
        assert "Requested: 2, Available: 1" in status(cluster, "greedy")["message"]
        listed = {f"{cluster.namespace}/one": {"main": [f"{gpu}=b@1"]}}
        assert pod_resources(cluster, "Get", "one", cluster.namespace) == listed
        assert listed.items() <= pod_resources(cluster, "List").items()
        assert pod_resources(cluster, "v1alpha1/List")[f"{cluster.namespace}/one"] == {"main": [f"{gpu}=b"]}
        assert health(cluster, "one") == {"b": "Healthy"}

        offer("a !b c d")

        wait_for(lambda: health(cluster, "one") == {"b": "Unhealthy"})
        assert pod_resources(cluster, "GetAllocatableResources") == [f"{gpu}={id}@1" for id in "acd"]
        assert main(cluster, "one")["containerID"].endswith(identifier)
        metrics = cluster.get(f"{NODE}/proxy/metrics")
        assert f'kubelet_device_plugin_alloc_duration_seconds_count{{resource_name="{gpu}"}} 2' in metrics
        assert 'kubelet_pod_resources_endpoint_requests_get{server_api_version="v1"} 1' in metrics
    wait_for(lambda: amounts(cluster, gpu) == ("4", "0") and health(cluster, "one") == {"b": "Unknown"})


@pytest.mark.slow
@pytest.mark.parametrize("way", ["socket", "watcher"])
def test_restarts_of_the_plugin_and_the_kubelet_give_no_device_twice(real_namespace, way):
    cluster, resource = real_namespace, f"example.com/{way}"
    variable = f"echo ${way.upper()}"
    cluster.api("PATCH", f"{NODE}/status", {"status": {"capacity": {"example.com/licence": "7"}}})
    with plugin(cluster, resource, "a b c", way):
        wait_for(lambda: amounts(cluster, resource) == ("3", "3"))
        create(cluster, "one", wanting(resource, 1))
        first = cluster.wait_ready("one")["status"]["containerStatuses"][0]["containerID"]
    wait_for(lambda: amounts(cluster, resource) == ("3", "0"))

    create(cluster, "two", wanting(resource, 1))
    wait_for(lambda: "waiting for the device plugin" in json.dumps(cluster.get("events")))
    with plugin(cluster, resource, "a b c", way):
        cluster.wait_ready("two")
        cluster.kill_in("node-1", "kubelet")
        create(cluster, "three", wanting(resource, 1))
        cluster.wait_ready("three")

        assert [run(cluster, name, variable) for name in ("one", "two", "three")] == [["c"], ["b"], ["a"]]
        assert main(cluster, "one")["containerID"] == first
        wait_for(lambda: amounts(cluster, resource) == ("3", "3"))
        assert amounts(cluster, "example.com/licence") == ("7", "7")
