"""Definitions of custom resources that are odd, at odds, or changed under their objects. None costs anybody data."""

import time

import pytest

from cluster import Cluster
from etcdctl import Etcdctl
from kube import Kube
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
MAPS = "/api/v1/namespaces/default/configmaps"


@pytest.fixture(scope="module")
def kube():
    with Cluster(size=1) as masters, Kube(replicas=2, masters=masters) as kube:
        yield kube


@pytest.fixture
def api(kube):
    return Client(kube.replicas[0])


def versions(**served):
    return [{"name": name, "served": is_served, "storage": at == 0, "schema": {"openAPIV3Schema": {"type": "object"}}}
            for at, (name, is_served) in enumerate(served.items())]


def define(api, name, kind, **served):
    """The path of its objects in v1."""
    plural, group = name.split(".", 1)
    answer = api.send("POST", DEFINITIONS, {
        "metadata": {"name": name, "annotations": {"api-approved.kubernetes.io": "unapproved"}},
        "spec": {"group": group, "scope": "Cluster", "names": {"plural": plural, "kind": kind},
                 "versions": versions(**served or {"v1": True})}})
    assert answer["code"] == 201, answer
    return f"/apis/{group}/v1/{plural}"


def make(api, path, kind, name="a"):
    body = {"apiVersion": "/".join(path.split("/")[2:4]), "kind": kind, "metadata": {"name": name}}
    answer = api.send("POST", path, body)
    assert answer["code"] == 201, answer
    return answer["body"]


def make_dependent(api, name, owner):
    reference = {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"],
                 "uid": owner["metadata"]["uid"]}
    assert api.send("POST", MAPS, {"metadata": {"name": name, "ownerReferences": [reference]}})["code"] == 201
    api.barrier()


def is_gone(api, path):
    return api.send("GET", path)["code"] == 404


def established(api, name):
    """The condition's status, once that is settled."""
    conditions = eventually(lambda: api.read(f"{DEFINITIONS}/{name}")["status"].get("conditions"))
    api.barrier()
    return next(condition["status"] for condition in conditions if condition["type"] == "Established")


def end(api, name):
    api.send("DELETE", f"{DEFINITIONS}/{name}")
    eventually(lambda: is_gone(api, f"{DEFINITIONS}/{name}"))
    api.barrier()


def stored(kube, prefix):
    return Etcdctl(kube.masters.endpoints).json("get", prefix, "--prefix").get("kvs", [])


@pytest.mark.parametrize("version", ["v1", "v2"])
def test_one_with_a_built_in_name_gets_no_hold_of_those_objects(api, version):
    name = "clusterrolebindings.rbac.authorization.k8s.io"
    path = define(api, name, "Other", **{version: True})
    established(api, name)
    assert is_gone(api, path.replace("v1", "v2"))
    end(api, name)
    assert not is_gone(api, f"{path}/cluster-admin")


@pytest.mark.parametrize("kind", ["Event", "CustomResourceDefinition"])
def test_a_kind_with_a_built_in_name_is_as_any_other(kube, api, kind):
    path = define(api, f"{kind.lower()}s.namesakes.io", kind)
    make_dependent(api, kind.lower(), make(api, path, kind))
    assert [key.get("lease") for key in stored(kube, f"/registry/namesakes.io/{kind.lower()}s/")] == [None]
    deleted = api.send("DELETE", f"{path}/a", {"propagationPolicy": "Orphan"})["body"]
    assert deleted["metadata"]["finalizers"] == ["orphan"]
    eventually(lambda: is_gone(api, f"{path}/a"))
    assert "ownerReferences" not in api.read(f"{MAPS}/{kind.lower()}")["metadata"]


def test_a_disputed_name_is_the_first_one_s_and_then_the_other_s(api):
    define(api, "zebras.dispute.io", "Same")
    path = define(api, "apes.dispute.io", "Same")
    assert [established(api, f"{name}.dispute.io") for name in ("zebras", "apes")] == ["True", "False"]
    assert is_gone(api, path)
    end(api, "zebras.dispute.io")
    eventually(lambda: not is_gone(api, path))


def test_objects_go_with_their_definition_though_no_version_is_served(kube, api):
    path = define(api, "things.unserved.io", "Thing")
    # More than a page.
    for number in range(510):
        make(api, path, "Thing", f"thing-{number}")
    api.send("PATCH", f"{DEFINITIONS}/things.unserved.io", {"spec": {"versions": versions(v1=False)}})
    api.barrier()
    assert is_gone(api, path)
    end(api, "things.unserved.io")
    assert stored(kube, "/registry/unserved.io/") == []


def test_a_replica_that_is_late_leaves_a_successor_s_objects_alone(api):
    name = "things.again.io"
    path = define(api, name, "Thing")
    make(api, path, "Thing")
    # Given that the replicas wait for an object's finalizer,
    api.send("PATCH", f"{path}/a", {"metadata": {"finalizers": ["a.io/wait"]}})
    api.send("DELETE", f"{DEFINITIONS}/{name}")
    eventually(lambda: "deletionTimestamp" in api.read(f"{path}/a")["metadata"])
    time.sleep(1.5)
    # when the definition is ended for them and made again before they look,
    api.send("PATCH", f"{DEFINITIONS}/{name}", {"metadata": {"finalizers": None}})
    api.barrier()
    assert is_gone(api, path)
    make(api, define(api, name, "Thing"), "Thing", "new")
    time.sleep(2.5)
    assert not is_gone(api, f"{path}/new")


def test_dependents_outlive_the_version_that_their_owner_is_named_in(kube, api):
    path = define(api, "things.moving.io", "Thing")
    owner = make(api, path, "Thing")
    # Given that the collector knows the resource,
    make_dependent(api, "of-nobody", owner | {"metadata": {"name": "none", "uid": "none"}})
    eventually(lambda: is_gone(api, f"{MAPS}/of-nobody"))
    # when an owner that it has not heard of can't be asked for in the version that it knows,
    api.send("PATCH", f"{DEFINITIONS}/things.moving.io", {"spec": {"versions": versions(v1=False)}})
    kube.barrier()
    assert all(is_gone(Client(replica), path) for replica in kube.replicas)
    make_dependent(api, "of-somebody", owner | {"metadata": {"name": "unheard", "uid": "unheard"}})
    time.sleep(2)
    assert not is_gone(api, f"{MAPS}/of-somebody")
