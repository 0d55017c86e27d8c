"""The garbage collector and owner references that cross scopes and namespaces."""

import pytest

from kube import Kube
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

ROLES = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
HERE, THERE = "/api/v1/namespaces/default/configmaps", "/api/v1/namespaces/kube-public/configmaps"


@pytest.fixture(scope="module")
def server():
    with Kube() as kube:
        yield kube.replicas[0]


@pytest.fixture
def api(server):
    return Client(server)


def reference(owner, **changes):
    metadata = owner["metadata"]
    names = {"name": metadata["name"], "uid": metadata["uid"]}
    return {"apiVersion": owner["apiVersion"], "kind": owner["kind"], **names, **changes}


def create(api, path, name, *owners):
    return api.done("POST", path, {"metadata": {"name": name, "ownerReferences": list(owners)}})


def exists(api, path, name):
    return api.send("GET", f"{path}/{name}")["code"] == 200


def warning(api, name):
    path = f"/api/v1/events?fieldSelector=reason=OwnerRefInvalidNamespace,involvedObject.name={name}"
    eventually(lambda: api.read(path)["items"])
    return api.read(path)["items"][0]


def delete_and_collect(api, path, owner):
    """Deletes the owner, and waits until the collector has acted on that and on a later deletion."""
    later = create(api, HERE, "later")
    create(api, HERE, "valid", reference(owner))
    create(api, HERE, "valid-later", reference(later))
    api.done("DELETE", f"{path}/{owner['metadata']['name']}")
    eventually(lambda: not exists(api, HERE, "valid"))
    api.done("DELETE", f"{HERE}/later")
    eventually(lambda: not exists(api, HERE, "valid-later"))


def test_a_cluster_scoped_object_outlives_a_namespaced_owner(api):
    owner, other = create(api, HERE, "keeper"), create(api, ROLES, "other-keeper")
    create(api, ROLES, "tern:kept", reference(owner))
    create(api, ROLES, "untouched", reference(owner), reference(other))
    event = warning(api, "tern:kept")

    delete_and_collect(api, HERE, owner)
    delete_and_collect(api, ROLES, other)

    assert exists(api, ROLES, "tern:kept")
    assert len(api.read(f"{ROLES}/untouched")["metadata"]["ownerReferences"]) == 2
    assert (event["type"], event["metadata"]["namespace"]) == ("Warning", "default")
    assert event["involvedObject"]["kind"] == "ClusterRole"
    assert event["message"] == (
        f"ownerRef [v1/ConfigMap, namespace: , name: keeper, uid: {owner['metadata']['uid']}] "
        'does not exist in namespace ""'
    )


def test_an_owner_in_another_namespace_is_absent(api):
    owner = create(api, HERE, "far")
    create(api, HERE, "near", reference(owner))
    # The collector has seen the owner once it has acted on a later object of the same resource.
    create(api, HERE, "ownerless", reference(owner, name="nobody", uid="none"))
    eventually(lambda: not exists(api, HERE, "ownerless"))

    create(api, THERE, "stray", reference(owner))

    eventually(lambda: not exists(api, THERE, "stray"))
    assert warning(api, "stray")["metadata"]["namespace"] == "kube-public"
    assert exists(api, HERE, "near")


@pytest.mark.parametrize("change", [{"name": "another"}, {"kind": "Secret"}], ids=["name", "kind"])
def test_the_right_uid_under_other_coordinates_is_absent(api, change):
    [name] = change
    owner = create(api, HERE, f"owner-{name}")
    create(api, HERE, f"right-{name}", reference(owner))
    create(api, HERE, f"wrong-{name}", reference(owner, **change))

    eventually(lambda: not exists(api, HERE, f"wrong-{name}"))
    assert exists(api, HERE, f"right-{name}")


def test_a_cluster_scoped_owner_owns_objects_anywhere(api):
    owner = create(api, ROLES, "global")
    for path in (ROLES, THERE):
        create(api, path, "owned", reference(owner))

    api.done("DELETE", f"{ROLES}/global")

    eventually(lambda: not exists(api, ROLES, "owned") and not exists(api, THERE, "owned"))


def test_the_deletion_of_an_owner_that_is_not_watched_is_noticed(api):
    events = "/apis/events.k8s.io/v1/namespaces/default/events"
    api.create("/api/v1/namespaces/default/events", "owner", involvedObject={"namespace": "default"})
    event = api.read(f"{events}/owner")
    create(api, HERE, "of-event", reference(event), reference(event, name="nobody", uid="none"))
    eventually(lambda: len(api.read(f"{HERE}/of-event")["metadata"]["ownerReferences"]) == 1)

    api.done("DELETE", f"{events}/owner")

    eventually(lambda: not exists(api, HERE, "of-event"))
