"""CRDs whose versions a webhook converts. The slow tests expect the same of a real kube-apiserver."""

import contextlib
import itertools
import json

import pytest

from kube import Kube
from polling import eventually
from upstream import APPLY, JSON_PATCH, TABLE, Client, binary, real_apiserver
from webhook_server import WebhookServer

CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io"
# The name of each field in v1 and in v2.
FIELDS = [("colour", "color"), ("size", "replicas"), ("note", "comment")]
NUMBERS = itertools.count()


def converted(item, api_version):
    names = dict(FIELDS if api_version.endswith("v2") else map(reversed, FIELDS))
    item = {**item, "apiVersion": api_version}
    for part in {"spec", "status"} & set(item):
        item[part] = {names.get(name, name): value for name, value in item[part].items()}
    return item


def convert(call):
    request = call.body["request"]
    items = [converted(item, request["desiredAPIVersion"]) for item in request["objects"]]
    response = {"uid": request["uid"], "result": {"status": "Success"}, "convertedObjects": items}
    # An object can ask for a bad response.
    for item in items:
        fault = json.loads(item["metadata"].get("annotations", {}).get("fault", "{}"))
        item["metadata"] = {**item["metadata"], **fault.pop("metadata", {})}
        item.update(fault.pop("object", {}))
        response.update(fault)
    return {"apiVersion": call.body["apiVersion"], "kind": "ConversionReview", "response": response}


def version(index, storage):
    color, size, note = (names[index] for names in FIELDS)
    types = {color: "string", size: "integer", note: "string"}
    part = {"type": "object", "properties": {name: {"type": kind} for name, kind in types.items()}}
    spec = {**part, "x-kubernetes-validations": [{"rule": f"self.?{size}.orValue(0) < 100"}]}
    scale = {"specReplicasPath": f".spec.{size}", "statusReplicasPath": f".status.{size}"}
    return {
        "name": f"v{index + 1}",
        "served": True,
        "storage": storage == index,
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec, "status": part}}},
        "subresources": {"status": {}, "scale": scale},
        "additionalPrinterColumns": [{"name": "Color", "type": "string", "jsonPath": f".spec.{color}"}],
        "selectableFields": [{"jsonPath": f".spec.{color}"}],
    }


class Things:
    """A new CRD that stores v1."""

    def __init__(self, server, webhook):
        self.server, self.api, self.webhook = server, Client(server), webhook
        self.group = f"g{next(NUMBERS)}.example.com"
        self.v1, self.v2 = (f"/apis/{self.group}/{name}/namespaces/default/things" for name in ("v1", "v2"))
        client = {"clientConfig": webhook.client_config(f"/{self.group}"), "conversionReviewVersions": ["v1"]}
        spec = {
            "group": self.group,
            "scope": "Namespaced",
            "names": {"plural": "things", "kind": "Thing"},
            "versions": [version(0, 0), version(1, 0)],
            "conversion": {"strategy": "Webhook", "webhook": client},
        }
        self.crd = f"{CRDS}/things.{self.group}"
        self.api.done("POST", CRDS, {"metadata": {"name": f"things.{self.group}"}, "spec": spec})
        self.api.wait_until_served(f"things.{self.group}", self.v1, self.v2, timeout=60)

    def body(self, version, name, spec, **metadata):
        kind = {"apiVersion": f"{self.group}/{version}", "kind": "Thing"}
        return {**kind, "metadata": {"name": name, **metadata}, "spec": spec}

    def create(self, name, colour="red", **metadata):
        return self.api.done("POST", self.v1, self.body("v1", name, {"colour": colour}, **metadata))

    def apply(self, version, manager, spec, query=""):
        path = f"{getattr(self, version)}/a?fieldManager={manager}{query}"
        return self.api.send("PATCH", path, self.body(version, "a", spec), APPLY)

    def reviews(self):
        """The names of the objects in each review so far."""
        calls = self.webhook.calls(f"/{self.group}")
        return [[item["metadata"]["name"] for item in call.body["request"]["objects"]] for call in calls]

    @contextlib.contextmanager
    def watch(self, path):
        with contextlib.closing(Client(self.server).connection) as connection:
            connection.request("GET", path)
            yield map(json.loads, connection.getresponse())


@pytest.fixture(scope="module")
def webhook():
    with WebhookServer({"*": convert}) as server:
        yield server


@pytest.fixture(scope="module")
def kube():
    with Kube() as kube:
        yield kube


@pytest.fixture(scope="module", params=["tern", pytest.param("real", marks=pytest.mark.slow)])
def server(request, kube):
    if request.param == "tern":
        yield kube.replicas[0]
        return
    if not binary("kube-apiserver"):
        pytest.skip("no kube-apiserver in KUBERNETES_BIN or PATH")
    with real_apiserver(kube, "/real") as real:
        kube.wait_ready(real, timeout=150)
        yield real


@pytest.fixture
def things(server, webhook):
    return Things(server, webhook)


@pytest.fixture
def tern_things(kube, webhook):
    return Things(kube.replicas[0], webhook)


def test_every_verb_works_in_the_version_that_is_not_stored(things):
    api, path = things.api, things.v2 + "/a"
    body = things.body("v2", "a", {"color": "red", "replicas": 1}, finalizers=["example.com/hold"])

    assert api.done("POST", things.v2 + "?dryRun=All", body)["spec"] == body["spec"]
    created = api.done("POST", things.v2, body)
    assert created["spec"] == body["spec"]
    assert api.read(path) == created
    assert api.done("PUT", path, created) == created
    assert api.read(things.v1 + "/a")["spec"] == {"colour": "red", "size": 1}

    patch = [{"op": "replace", "path": "/spec/color", "value": "blue"}]
    assert api.done("PATCH", path, patch, JSON_PATCH)["metadata"]["generation"] == 2
    assert api.done("PATCH", path + "/status", {"status": {"replicas": 2}})["metadata"]["generation"] == 2
    assert api.done("PATCH", path + "/scale", {"spec": {"replicas": 3}})["spec"] == {"replicas": 3}
    assert api.read(path + "/scale")["status"] == {"replicas": 2}
    assert "self.?replicas" in api.send("PATCH", path, {"spec": {"replicas": 100}})["body"]["message"]
    stored = api.read(things.v1 + "/a")
    assert (stored["spec"], stored["status"]) == ({"colour": "blue", "size": 3}, {"size": 2})
    assert api.read(path, accept=TABLE)["rows"][0]["cells"] == ["a", "blue"]

    assert api.done("DELETE", path)["spec"] == {"color": "blue", "replicas": 3}
    assert api.done("PATCH", path, {"metadata": {"finalizers": None}})["apiVersion"].endswith("/v2")
    assert api.send("GET", path)["code"] == 404


def test_selectors_tables_and_pages_see_converted_objects(things):
    for name, colour in [("a", "red"), ("b", "blue"), ("c", "red")]:
        things.create(name, colour)
    api, red = things.api, things.v2 + "?fieldSelector=spec.color=red"

    assert [item["metadata"]["name"] for item in api.read(red)["items"]] == ["a", "c"]
    assert [row["cells"][1] for row in api.read(things.v2, accept=TABLE)["rows"]] == ["red", "blue", "red"]
    page = api.read(things.v2 + "?limit=2")
    rest = api.read(f"{things.v2}?continue={page['metadata']['continue']}")
    assert [item["spec"]["color"] for item in page["items"] + rest["items"]] == ["red", "blue", "red"]
    assert api.send("GET", things.v2 + "?fieldSelector=spec.colour=red")["code"] == 400

    assert [item["spec"] for item in api.done("DELETE", red)["items"]] == [{"color": "red"}] * 2
    assert [item["metadata"]["name"] for item in api.read(things.v1)["items"]] == ["b"]


def test_a_watch_follows_objects_into_and_out_of_its_selector(things):
    start = things.create("a")["metadata"]["resourceVersion"]
    with things.watch(f"{things.v2}?watch=1&resourceVersion={start}&fieldSelector=spec.color=red") as events:
        changes = [{"size": 1}, {"colour": "blue"}, {"size": 2}, {"colour": "red"}]
        written = [things.api.done("PATCH", things.v1 + "/a", {"spec": spec}) for spec in changes]
        things.api.done("DELETE", things.v1 + "/a")
        seen = [(event["type"], event["object"]) for event in itertools.islice(events, 4)]

    summary = [(kind, item["spec"]["replicas"]) for kind, item in seen]
    assert summary == [("MODIFIED", 1), ("DELETED", 1), ("ADDED", 2), ("DELETED", 2)]
    assert seen[1][1]["metadata"]["resourceVersion"] == written[1]["metadata"]["resourceVersion"]


def test_apply_knows_a_field_by_its_name_in_either_version(things):
    assert things.apply("v1", "old", {"colour": "red", "size": 1, "note": "x"})["code"] == 201

    conflict = things.apply("v2", "new", {"color": "blue"})
    assert conflict["code"] == 409 and conflict["body"]["details"]["causes"][0]["field"] == ".spec.colour"
    assert things.apply("v2", "new", {"color": "blue", "replicas": 1}, "&force=true")["code"] == 200
    # A manager that moves to v2 drops what it had alone, and leaves what it shared.
    assert things.apply("v2", "old", {})["body"]["spec"] == {"color": "blue", "replicas": 1}

    updated = things.api.done("PATCH", things.v1 + "/a", {"spec": {"size": 5}})
    (entry,) = [entry for entry in updated["metadata"]["managedFields"] if entry["manager"] == "new"]
    assert entry["fieldsV1"] == {"f:spec": {"f:color": {}}}


def test_objects_stored_in_an_older_version_are_converted_until_they_are_written(things):
    api, old = things.api, things.create("a")
    api.done("PATCH", things.crd, {"spec": {"versions": [version(0, 1), version(1, 1)]}})

    def specs(path):
        # kube-apiserver responds with 503 while it replaces the watch cache for the changed CRD, and then
        # with 429 until the new one is synced (KEP-4568). Tern gets one attempt.
        response = api.after_barrier(
            lambda: (sent := api.send("GET", path))["code"] not in (429, 503) and sent
        )
        assert response["code"] == 200, response
        return [item["spec"] for item in response["body"]["items"]]

    api.done("POST", things.v2, things.body("v2", "c", {"color": "blue"}))
    assert api.read(things.v1 + "/a") == old
    assert specs(things.v1) == [{"colour": "red"}, {"colour": "blue"}]
    assert specs(things.v2) == [{"color": "red"}, {"color": "blue"}]
    # An update that changes nothing migrates the object, as soon as the server has seen the CRD.
    api.after_barrier(lambda: api.done("PATCH", things.v2 + "/a", {})["metadata"] != old["metadata"], 60)
    assert api.read(things.v2 + "/a")["metadata"]["generation"] == 1


def test_an_object_in_a_version_that_was_removed_keeps_its_fields(tern_things):
    things, api = tern_things, tern_things.api
    things.create("a")
    api.done("PATCH", things.crd, {"spec": {"versions": [version(0, 1), version(1, 1)]}})
    api.done("PATCH", things.crd + "/status", {"status": {"storedVersions": ["v2"]}})
    api.done("PATCH", things.crd, {"spec": {"versions": [version(1, 1)]}})
    api.after_barrier(lambda: api.send("GET", things.v1)["code"] == 404, 60)

    assert api.done("PATCH", things.v2 + "/a", {})["spec"] == {"color": "red"}


@pytest.mark.parametrize(
    ("fault", "message"),
    [
        ({"uid": "other"}, "failed: expected response.uid="),
        ({"result": {"status": "Failure", "message": "no way"}}, "Kind=Thing failed: no way"),
        ({"result": {}}, "failed: response.result.status was '', not 'Success'"),
        ({"convertedObjects": []}, "returned 0 objects, expected 1"),
        ({"object": {"apiVersion": "a/v2"}}, "invalid groupVersion"),
        ({"object": {"kind": "Other"}}, "invalid kind (expected Thing, received Other)"),
        ({"metadata": {"name": "b"}}, "must have the same name: a != b"),
        ({"metadata": {"uid": "1"}}, "must have the same UID"),
        (
            {"metadata": {"labels": {"a": "No Good!"}}},
            "returned invalid metadata: metadata.labels: Invalid value",
        ),
        ({"metadata": {"labels": {"a": 1}}}, "metadata.labels[a] must be a string"),
    ],
)
def test_a_bad_response_is_refused(things, fault, message):
    body = things.body("v2", "a", {}, annotations={"fault": json.dumps(fault)})

    response = things.api.send("POST", things.v2, body)

    assert response["code"] == 500 and message in response["body"]["message"]


def test_of_the_metadata_a_webhook_changes_only_labels_and_annotations(things):
    fault = {"metadata": {"labels": {"a": "b"}, "finalizers": ["example.com/x"], "generation": 9}}
    fault["object"] = {"unknown": 1}
    stored = things.create("a", annotations={"fault": json.dumps(fault)})

    read = things.api.read(things.v2 + "/a")

    assert read["metadata"] == {**stored["metadata"], "labels": {"a": "b"}} and "unknown" not in read


def test_a_list_takes_one_review_and_watchers_share_theirs(tern_things):
    things = tern_things
    for name in "abc":
        things.create(name)
    things.api.done("PATCH", things.v1 + "/a", {"spec": {"size": 1}})
    assert len(things.api.read(things.v1)["items"]) == 3 and things.reviews() == []

    start = things.api.read(things.v2)["metadata"]["resourceVersion"]
    with contextlib.ExitStack() as stack:
        path = f"{things.v2}?watch=1&resourceVersion={start}"
        watches = [stack.enter_context(things.watch(path)) for _ in range(3)]
        things.create("d")
        assert [next(events)["object"]["spec"] for events in watches] == [{"color": "red"}] * 3

    assert things.reviews() == [["a", "b", "c"], ["d"]]


def test_a_dead_webhook_stops_only_what_needs_it(kube):
    with WebhookServer({"*": convert}) as webhook:
        things = Things(kube.replicas[0], webhook)
    api = things.api

    with things.watch(things.v1 + "?watch=1") as stored, things.watch(things.v2 + "?watch=1") as other:
        for name in "abc":
            things.create(name)
        assert [next(stored)["type"] for _ in range(3)] == ["ADDED"] * 3
        assert [(event["type"], event["object"]["code"]) for event in other] == [("ERROR", 500)]
    assert "conversion webhook for" in api.read(things.v2)["message"]
    assert api.send("GET", things.v2 + "/a")["code"] == 500
    # The garbage collector and the namespace controller ask for metadata.
    assert len(api.read(things.v2, accept=METADATA)["items"]) == 3
    api.done("DELETE", things.v2 + "/a")
    assert api.send("DELETE", things.v2 + "?fieldSelector=metadata.name=b", accept=METADATA)["code"] == 200
    assert len(api.read(things.v1)["items"]) == 1
    api.done("DELETE", things.crd)
    eventually(lambda: api.send("GET", things.crd)["code"] == 404, 60)
