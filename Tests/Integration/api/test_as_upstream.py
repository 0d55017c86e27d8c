"""The gravest of what test_upstream.py has found, for machines without a kube-apiserver to compare with."""

import pytest

from cluster import Cluster
from kube import Kube
from upstream import APPLY, STRATEGIC, Client

CORE, APPS = "/api/v1/namespaces/default", "/apis/apps/v1/namespaces/default"


@pytest.fixture(scope="module")
def api():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        yield Client(kube.replicas[0])


def workload(name, **container):
    return {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": name}, "spec": {
        "selector": {"matchLabels": {"a": "b"}},
        "template": {
            "metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i", **container}]}}}}


def containers(workload):
    return workload["spec"]["template"]["spec"]["containers"]


def test_a_pod_is_bound_once(api):
    api("POST", f"{CORE}/serviceaccounts", {"metadata": {"name": "default"}})
    api("POST", f"{CORE}/pods", {"metadata": {"name": "p"}, "spec": {"containers": containers(workload(""))}})
    noted = {"metadata": {"annotations": {"k": "v"}}}
    first, second = (api("POST", f"{CORE}/pods/p/binding", noted | {"target": {"name": node}}) for node in "ab")
    assert (first["code"], second["code"]) == (201, 409)
    assert 'pod p is already assigned to node "a"' in second["message"]
    pod = api.read(f"{CORE}/pods/p")
    assert (pod["spec"]["nodeName"], pod["status"]["conditions"][0]["type"]) == ("a", "PodScheduled")
    assert (pod["status"]["conditions"][0]["status"], pod["metadata"]["annotations"]["k"]) == ("True", "v")


def test_a_binding_by_the_older_path_names_its_pod(api):
    api("POST", f"{CORE}/serviceaccounts", {"metadata": {"name": "default"}})
    api("POST", f"{CORE}/pods", {"metadata": {"name": "q"}, "spec": {"containers": containers(workload(""))}})
    assert api("POST", f"{CORE}/bindings", {"metadata": {"name": "q"}, "target": {"name": "a"}})["code"] == 201
    assert api.read(f"{CORE}/pods/q")["spec"]["nodeName"] == "a"


def test_an_update_that_is_refused_keeps_no_node_port(api):
    for name in ["refused", "taker"]:
        api("POST", f"{CORE}/services", {"metadata": {"name": name}, "spec": {"ports": [{"port": 80}]}})
    spec = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30007}]}
    assert api("PATCH", f"{CORE}/services/refused", {"spec": spec | {"sessionAffinity": "odd"}})["code"] == 422
    assert api("PATCH", f"{CORE}/services/taker", {"spec": spec})["spec"]["ports"][0]["nodePort"] == 30007


def test_zeros_and_empty_lists_are_no_change(api):
    created = api("POST", f"{APPS}/statefulsets", workload("zeros"))
    assert api("PUT", f"{APPS}/statefulsets/zeros", workload("zeros", tty=False, env=[])) == created


def test_what_is_no_longer_applied_goes_with_its_defaults(api):
    url = f"{APPS}/statefulsets/applied?fieldManager=a"
    probed = api("PATCH", url, workload("applied", livenessProbe={"httpGet": {"port": 80}}), APPLY)
    assert containers(probed)[0]["livenessProbe"]["periodSeconds"] == 10
    assert "livenessProbe" not in containers(api("PATCH", url, workload("applied"), APPLY))[0]


def test_what_a_strategic_patch_adds_comes_first(api):
    api("POST", f"{APPS}/statefulsets", workload("patched"))
    patch = {"spec": {"template": {"spec": {"containers": [{"name": "d", "image": "i"}]}}}}
    assert [c["name"] for c in containers(api("PATCH", f"{APPS}/statefulsets/patched", patch, STRATEGIC))] == ["d", "c"]


def test_admin_access_to_devices_needs_a_label_on_the_namespace(api):
    claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims"
    claim = {"metadata": {"name": "c"}, "spec": {"devices": {
        "requests": [{"name": "r", "exactly": {"deviceClassName": "d", "adminAccess": True}}]}}}
    assert api.send("POST", claims, claim)["code"] == 422
    api("PATCH", CORE, {"metadata": {"labels": {"resource.kubernetes.io/admin-access": "true"}}})
    assert api.send("POST", claims, claim)["code"] == 201


def test_applying_a_scale_leaves_what_kubectl_applied_last(api):
    scaled = workload("scaled")
    noted = scaled["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": "{}"}
    api("POST", f"{APPS}/statefulsets", scaled)
    scale = {"apiVersion": "autoscaling/v1", "kind": "Scale", "metadata": {"name": "scaled"}, "spec": {"replicas": 2}}
    api("PATCH", f"{APPS}/statefulsets/scaled/scale?fieldManager=kubectl&force=true", scale, APPLY)
    scaled = api.read(f"{APPS}/statefulsets/scaled")
    assert (scaled["spec"]["replicas"], scaled["metadata"]["annotations"]) == (2, noted)
