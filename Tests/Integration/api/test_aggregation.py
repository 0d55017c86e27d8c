"""APIServices: the local ones, and a server behind two API servers."""

import json

import pytest

from aggregated_server import API_VERSION, ROOT, AggregatedServer
from isolation import own
from kube import Kube
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CORE = "/api/v1/namespaces/default"
FLUNDERS = f"{ROOT}/namespaces/default/flunders"
WARDLE = "v1.wardle.example.com"
AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"


@pytest.fixture(scope="module")
def kube():
    with Kube(replicas=2, options=["--enable-resource-metrics", "--enable-aggregator-routing"]) as kube:
        yield kube


@pytest.fixture
def api(kube):
    # Earlier tests end by deleting their APIServices.
    kube.barrier()
    return Client(kube.replicas[0])


@pytest.fixture(scope="module")
def wardle(kube):
    api = Client(kube.replicas[0])
    with AggregatedServer(kube.credentials / "front-proxy-ca.crt") as server:
        api.create(f"{CORE}/services", "wardle", spec={"type": "ExternalName", "externalName": "localhost"})
        kube.barrier()
        register(api, WARDLE, "wardle", server.port, caBundle=server.ca_bundle)
        wait_for(kube, "Passed", "Current")
        yield server


def register(api, name, service, port, **more):
    version, _, group = name.partition(".")
    spec = {"group": group, "version": version, "groupPriorityMinimum": 17900, "versionPriority": 10}
    api.create(
        SERVICES,
        name,
        spec={**spec, **more, "service": {"namespace": "default", "name": service, "port": port}},
    )


def condition(api, name):
    return (api.read(f"{SERVICES}/{name}").get("status", {}).get("conditions") or [{}])[0]


def condition_naming(api, name, cause):
    found = condition(api, name)
    return found if cause in found.get("message", "") else None


def discovered(api, group="wardle.example.com", version=None):
    groups = {item["metadata"]["name"]: item for item in api.read("/apis", accept=AGGREGATED)["items"]}
    versions = groups[group]["versions"] if group in groups else []
    return next((item for item in versions if version in (None, item["version"])), {})


def wait_for(kube, reason, freshness):
    for api in map(Client, kube.replicas):
        eventually(lambda api=api: discovered(api).get("freshness") == freshness)
        eventually(lambda api=api: condition(api, WARDLE).get("reason") == reason)
    kube.barrier()


def code(api, path):
    return api.send("GET", path)["code"]


@own("kube")
def test_built_in_groups_and_crds_have_local_apiservices(api):
    served = {
        f"{v['version']}.{group['name']}" for group in api.read("/apis")["groups"] for v in group["versions"]
    }
    listed = {item["metadata"]["name"] for item in api.read(SERVICES)["items"]}
    metrics = {"v1.metrics.k8s.io", "v1beta1.metrics.k8s.io"}
    assert served ^ listed == {"v1.", "v1.apiregistration.k8s.io", *metrics}
    assert condition(api, "v1.apps").items() >= {"status": "True", "reason": "Local"}.items()

    version = {
        "name": "v2",
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": {"type": "object"}},
    }
    names = {"plural": "wares", "kind": "Ware"}
    api.create(
        CRDS, "wares.b.io", spec={"group": "b.io", "scope": "Cluster", "names": names, "versions": [version]}
    )
    eventually(lambda: code(api, f"{SERVICES}/v2.b.io") == 200)
    api.done("DELETE", f"{CRDS}/wares.b.io")
    eventually(lambda: code(api, f"{SERVICES}/v2.b.io") == 404)


def test_aggregated_servers_are_told_whom_to_trust(kube, api):
    data = api.read("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")["data"]

    assert data["requestheader-client-ca-file"] == (kube.credentials / "front-proxy-ca.crt").read_text()
    assert data["client-ca-file"] == (kube.credentials / "ca.crt").read_text()
    assert data["requestheader-allowed-names"] == '["front-proxy-client"]'
    assert data["requestheader-username-headers"] == '["X-Remote-User"]'


def test_kubectl_finds_explains_and_watches_aggregated_resources(kube, api, wardle):
    assert [group["name"] for group in api.read("/apis")["groups"]][1:3] == ["wardle.example.com", "apps"]
    assert api.read("/apis/wardle.example.com")["preferredVersion"]["groupVersion"] == API_VERSION
    eventually(lambda: ROOT[1:] in api.read("/openapi/v3")["paths"])
    assert "A flat fish." in kube.newest.kubectl("explain", "flunders")
    assert "A flat fish." in kube.newest.kubectl("explain", "flunders", "--output=plaintext-openapiv2")

    watcher = Client(kube.replicas[1]).connection
    watcher.request("GET", f"{FLUNDERS}?watch=true")
    events = watcher.getresponse()
    api.create(FLUNDERS, "one")

    assert json.loads(events.readline())["object"]["metadata"]["name"] == "one"
    assert kube.kubectl("get", "flunders", "-o", "name") == "flunder.wardle.example.com/one\n"


def test_the_server_gets_the_user_and_none_of_the_clients_credentials(api, wardle):
    headers = {
        "Impersonate-User": "eve",
        "Impersonate-Group": "system:masters",
        "Impersonate-Extra-a.io%2fb": "c",
        "X-Remote-User": "other",
        "X-Remote-Group": "others",
        "Authorization": "Basic c2VjcmV0",
    }

    echo = api.read(f"{FLUNDERS}/echo?a=b;c", headers=headers)

    assert (echo["client"], echo["query"]) == ("front-proxy-client", "a=b%3Bc")
    assert [pair for pair in echo["headers"] if pair[0].startswith(("x-remote", "imperso", "authoriz"))] == [
        ["x-remote-user", "eve"],
        ["x-remote-group", "system:masters"],
        ["x-remote-group", "system:authenticated"],
        ["x-remote-extra-a.io%2fb", "c"],
    ]
    assert api.send("GET", f"{FLUNDERS}/echo", headers={"Impersonate-User": "eve"})["code"] == 403
    assert code(api, f"{ROOT}%2Fflunders") == 404
    assert code(api, f"{FLUNDERS}/moved") == 502


def test_an_upgraded_connection_carries_bytes_both_ways(api, wardle):
    api.connection.request("GET", f"{FLUNDERS}/tunnel", headers={"Connection": "Upgrade", "Upgrade": "echo"})
    stream = api.connection.sock.makefile("rb")
    assert b" 101 " in stream.readline()
    while stream.readline().strip():
        pass

    api.connection.sock.sendall(b"hello\n")

    assert stream.readline() == b"kubernetes-admin: hello\n"


def test_an_apiservice_takes_the_place_of_the_built_in_metrics(api, wardle):
    name, echo = "v1beta1.metrics.k8s.io", "/apis/metrics.k8s.io/v1beta1/nodes/echo"

    register(api, name, "wardle", wardle.port, insecureSkipTLSVerify=True)
    eventually(lambda: code(api, echo) == 200)
    api.barrier()
    assert not discovered(api, "metrics.k8s.io", "v1beta1").get("resources")
    assert len(discovered(api, "metrics.k8s.io", "v1")["resources"]) == 2

    api.done("DELETE", f"{SERVICES}/{name}")
    api.barrier()
    assert code(api, echo) == 404
    assert len(discovered(api, "metrics.k8s.io", "v1beta1")["resources"]) == 2


def test_a_list_of_resources_may_be_larger_than_a_request(api, wardle):
    name = "v1.large.example.com"

    register(api, name, "wardle", wardle.port, caBundle=wardle.ca_bundle)

    eventually(lambda: discovered(api, "large.example.com").get("freshness") == "Current")
    api.done("DELETE", f"{SERVICES}/{name}")


def test_a_server_that_cannot_be_found_or_verified_is_unavailable(api, wardle):
    api.create(f"{CORE}/services", "other", spec={"type": "ExternalName", "externalName": "localhost"})
    api.barrier()
    register(api, "v1.missing.example.com", "missing", 443)
    register(api, "v1.misnamed.example.com", "other", wardle.port, caBundle=wardle.ca_bundle)

    for group, reason, cause in [
        ("missing.example.com", "ServiceNotFound", 'service/missing in "default" is not present'),
        ("misnamed.example.com", "FailedDiscoveryCheck", "tls: "),
    ]:
        # Either server may replace the other's result, so the condition is read only once.
        found = eventually(lambda group=group, cause=cause: condition_naming(api, f"v1.{group}", cause))
        eventually(lambda group=group: discovered(api, group))
        api.barrier()
        assert (found["status"], found["reason"]) == ("False", reason)
        assert code(api, f"/apis/{group}/v1") == 503
        api.done("DELETE", f"{SERVICES}/v1.{group}")


def test_the_garbage_collector_follows_aggregated_objects(api, wardle):
    owner = api.create(FLUNDERS, "owner")["metadata"]
    reference = {"apiVersion": API_VERSION, "kind": "Flunder", "name": "owner", "uid": owner["uid"]}
    middle = api.done(
        "POST", f"{CORE}/configmaps", {"metadata": {"name": "m", "ownerReferences": [reference]}}
    )
    reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "m", "uid": middle["metadata"]["uid"]}
    api.done("POST", FLUNDERS, {"metadata": {"name": "dependent", "ownerReferences": [reference]}})

    api.done("DELETE", f"{FLUNDERS}/owner")

    eventually(lambda: not wardle.has("default", "dependent"))


def test_a_dead_server_holds_up_only_the_deletion_of_namespaces(kube, api, wardle):
    namespace = "/api/v1/namespaces/doomed"
    api.create("/api/v1/namespaces", "doomed")
    api.create(f"{ROOT}/namespaces/doomed/flunders", "last")

    wardle.stop()
    assert [code(Client(server), FLUNDERS) for server in kube.replicas] == [503, 503]
    wait_for(kube, "FailedDiscoveryCheck", "Stale")
    api.done("DELETE", namespace)

    assert [code(api, path) for path in ["/readyz", "/apis", "/openapi/v2", f"{CORE}/pods"]] == [200] * 4
    assert f'aggregator_unavailable_apiservice{{name="{WARDLE}"}} 1'.encode() in api.read("/metrics")
    eventually(lambda: "DiscoveryFailed" in str(api.read(namespace)["status"]))

    wardle.start()
    eventually(lambda: code(api, namespace) == 404)
    assert not wardle.has("doomed", "last")
    wait_for(kube, "Passed", "Current")
