"""Field selectors, continue tokens, Table watches, `kubectl explain`, and non-resource paths."""

import gzip
import json
import re

import pytest

from etcdctl import Etcdctl
from kube import Kube
from polling import eventually
from upstream import TABLE, Client

pytestmark = pytest.mark.tern

DEFAULT = "/api/v1/namespaces/default"
INITIAL_EVENTS = "watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"


@pytest.fixture(scope="module")
def kube():
    with Kube(options=["--enable-resource-metrics"]) as kube:
        colour = {"type": "string", "nullable": True, "description": "The colour of the box."}
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "properties": {"colour": colour}}},
            "selectableFields": [{"jsonPath": ".colour"}],
        }
        names = {"plural": "boxes", "kind": "Box"}
        spec = {"group": "example.com", "scope": "Cluster", "names": names, "versions": [version]}
        api = Client(kube.replicas[0])
        api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "boxes.example.com", spec=spec)
        api.wait_until_served("boxes.example.com", "/apis/example.com/v1")
        yield kube


@pytest.fixture
def api(kube):
    return Client(kube.replicas[0])


def selected(api, path, selector):
    return [item["metadata"]["name"] for item in api.done("GET", f"{path}?fieldSelector={selector}")["items"]]


def initial_bookmark(server, path, query=""):
    connection = Client(server).connection
    connection.request("GET", f"{path}?{INITIAL_EVENTS}{query}", headers={"Accept": TABLE})
    events = map(json.loads, connection.getresponse())
    bookmark = next(event["object"] for event in events if event["type"] == "BOOKMARK")
    connection.close()
    return bookmark


def test_the_source_of_an_event_falls_back_to_its_reporter(api):
    common = {"involvedObject": {"namespace": "default"}, "reportingComponent": "reporter"}
    api.create(f"{DEFAULT}/events", "with-source", source={"component": "origin"}, **common)
    api.create(f"{DEFAULT}/events", "without-source", **common)

    assert selected(api, f"{DEFAULT}/events", "source=origin") == ["with-source"]
    assert selected(api, f"{DEFAULT}/events", "source=reporter") == ["without-source"]


def test_pods_are_selected_by_their_older_field_names(api):
    eventually(lambda: api.send("GET", f"{DEFAULT}/serviceaccounts/default")["code"] == 200)
    for node in "ab":
        spec = {"nodeName": node, "containers": [{"name": "c", "image": "i"}]}
        api.create(f"{DEFAULT}/pods", f"on-{node}", spec=spec)

    assert selected(api, f"{DEFAULT}/pods", "spec.host=a") == ["on-a"]
    assert selected(api, f"{DEFAULT}/pods", "status.podIPs=10.0.0.1") == []


def test_a_null_field_of_a_custom_resource_is_selected_as_empty(api):
    boxes = "/apis/example.com/v1/boxes"
    for name, colour in [("plain", None), ("red", "red")]:
        api.create(boxes, name, apiVersion="example.com/v1", kind="Box", colour=colour)

    assert selected(api, boxes, "colour=") == ["plain"]
    refusal = api.read(f"{boxes}?fieldSelector=metadata.namespace=a")
    assert refusal["message"] == "field label not supported: metadata.namespace"


def test_a_continue_token_of_a_quiet_resource_expires_with_compaction(kube, api):
    secrets = f"{DEFAULT}/secrets"
    for name in "abc":
        api.create(secrets, name)
    token = api.read(f"{secrets}?limit=1")["metadata"]["continue"]
    assert api.send("GET", f"{secrets}?limit=1&continue={token}")["code"] == 200

    revision = api.create(f"{DEFAULT}/configmaps", "later")["metadata"]["resourceVersion"]
    Etcdctl(kube.masters.endpoints)("compact", revision)

    expired = api.read(f"{secrets}?limit=1&continue={token}")
    assert (expired["code"], expired["reason"]) == (410, "Expired")
    rest = api.read(f"{secrets}?continue={expired['metadata']['continue']}")
    assert [item["metadata"]["name"] for item in rest["items"]] == ["b", "c"]


@pytest.mark.parametrize(
    ("included", "kind"),
    [("Metadata", "PartialObjectMetadata"), ("None", "PartialObjectMetadata"), ("Object", "Namespace")],
)
def test_the_bookmark_of_a_table_watch_has_its_annotation_in_a_row(kube, included, kind):
    table = initial_bookmark(kube.replicas[0], "/api/v1/namespaces", f"&includeObject={included}")

    [row] = table["rows"]
    assert row["object"]["kind"] == kind
    assert row["object"]["metadata"]["annotations"] == {"k8s.io/initial-events-end": "true"}
    assert table["metadata"] == {"resourceVersion": row["object"]["metadata"]["resourceVersion"]}


def test_every_kind_prints_the_empty_object_of_a_bookmark(kube, api):
    groups = [f"/apis/{group['preferredVersion']['groupVersion']}" for group in api.read("/apis")["groups"]]
    for prefix in ["/api/v1", *groups]:
        for resource in api.read(prefix)["resources"]:
            if "watch" in resource["verbs"]:
                path = f"{prefix}/{resource['name']}"
                table = initial_bookmark(kube.replicas[0], path, "&fieldSelector=metadata.name=none")
                assert len(table["rows"][0]["cells"]) == len(table["columnDefinitions"]), path


def test_watch_events_are_counted(kube, api):
    sample = r'apiserver_watch_events_total{group="",resource="podtemplates",version="v1"} (\d+)'
    template = {"spec": {"containers": [{"name": "c", "image": "i"}]}}
    for name in "ab":
        api.create(f"{DEFAULT}/podtemplates", name, template=template)

    def count():
        return sum(map(int, re.findall(sample, api.read("/metrics").decode())))

    before = count()
    initial_bookmark(kube.replicas[0], f"{DEFAULT}/podtemplates")
    # The garbage collector watches too.
    assert count() >= before + 3


@pytest.mark.parametrize("output", ["plaintext", "plaintext-openapiv2"])
def test_explain_describes_the_common_fields_of_a_custom_resource(kube, output):
    def explain(field):
        return " ".join(kube.kubectl("explain", field, f"--output={output}").split())

    assert re.search("apiVersion <string> APIVersion defines.*The colour of the box", explain("boxes"))
    assert re.search(
        "Standard object's metadata.*creationTimestamp <string> CreationTimestamp is a timestamp",
        explain("boxes.metadata"),
    )


def test_every_served_kind_has_a_description(api):
    def described(schemas):
        return {
            (f"{kind['group']}/{kind['version']}".lstrip("/"), kind["kind"])
            for schema in schemas.values()
            for kind in schema.get("x-kubernetes-group-version-kind", [])
            if schema.get("description")
        }

    groups = [group for group in api.read("/apis")["groups"] if group["name"] != "example.com"]
    paths = [f"/apis/{version['groupVersion']}" for group in groups for version in group["versions"]]
    in_v2 = described(api.read("/openapi/v2")["definitions"])

    assert "/apis/metrics.k8s.io/v1beta1" in paths
    for path in ["/api/v1", *paths]:
        served = api.read(path)
        kinds = {
            (served["groupVersion"], each["kind"]) for each in served["resources"] if "/" not in each["name"]
        }
        assert kinds <= in_v2 & described(api.read(f"/openapi/v3{path}")["components"]["schemas"])


def test_every_listed_path_is_served(api):
    paths = api.read("/")["paths"]
    assert {
        "/apis/example.com/v1",
        "/livez/etcd",
        "/metrics/slis",
        "/readyz/etcd-readiness",
        "/readyz/informer-sync",
        "/readyz/poststarthook/rbac/bootstrap-roles",
        "/readyz/shutdown",
    } <= set(paths)
    for path in [*paths, "/openid/v1/jwks/"]:
        if path != "/openapi/v2":
            assert api.send("GET", path, accept="*/*")["code"] == 200, path


def test_health_checks_can_be_excluded_and_are_measured(api):
    page = api.read("/readyz?verbose&exclude=etcd&exclude=odd").decode()

    assert "[+]etcd excluded: ok\n" in page
    assert 'warn: some health checks cannot be excluded: no matches for "odd"\n' in page
    assert 'kubernetes_healthcheck{name="ping",type="readyz"} 1\n' in api.read("/metrics/slis").decode()


def test_statusz_and_flagz_are_text_or_objects(kube, api):
    def structured(kind):
        return api.read(f"/{kind.lower()}", accept=f"application/json;v=v1beta1;g=config.k8s.io;as={kind}")

    assert structured("Statusz")["emulationVersion"] == "1.36"
    assert structured("Flagz")["flags"]["secure-port"] == str(kube.replicas[0].port)
    assert b"bind-address=127.0.0.1\n" in api.read("/flagz", accept="text/plain")
    assert api.send("GET", "/statusz", accept="application/json")["code"] == 406


def test_clients_of_beta_aggregated_discovery_are_still_served(api):
    accept = "application/json;g=apidiscovery.k8s.io;v=v2beta1;as=APIGroupDiscoveryList,application/json"
    assert api.read("/apis", accept=accept)["apiVersion"] == "apidiscovery.k8s.io/v2beta1"


def test_a_large_object_is_compressed(api):
    data = {"text": "x" * 200_000}
    api.create(f"{DEFAULT}/configmaps", "large", data=data)

    api.connection.request("GET", f"{DEFAULT}/configmaps/large", headers={"Accept-Encoding": "gzip"})

    assert json.loads(gzip.decompress(api.connection.getresponse().read()))["data"] == data
