"""Writes that must lose nothing, and writers that must be kept to what is theirs. The answers expected are
those of a real kube-apiserver."""

import subprocess

import pytest

from cluster import Cluster
from kube import Kube, trusting
from polling import eventually
from upstream import APPLY, JSON_PATCH, Client, named

pytestmark = pytest.mark.tern

CORE, NODES = "/api/v1/namespaces/default", "/api/v1/nodes"
RBAC = "rbac.authorization.k8s.io"
MIRROR = "kubernetes.io/config.mirror"
BIG = 2**53 + 1  # No double holds it.


@pytest.fixture(scope="module")
def kube():
    with Cluster(size=1) as masters, Kube(masters=masters) as kube:
        yield kube


@pytest.fixture(scope="module")
def api(kube):
    return Client(kube.replicas[0])


def code(client, *request, **options):
    return client.send(*request, **options)["code"]


# Custom resources


def fields(**properties):
    return {"type": "object", "properties": properties}


def version(name, **own):
    number, free = {"type": "integer"}, {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    ports = {
        "type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["port", "protocol"],
        "items": fields(port=number, protocol={"type": "string", "default": "TCP"}) | {"required": ["port"]}}
    spec = fields(
        replicas=number, big=number, ports=ports, free=free,
        inner=free | {"x-kubernetes-embedded-resource": True}, **own)
    scale = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
    return {
        "name": name, "served": True, "storage": name == "v1", "subresources": {"status": {}, "scale": scale},
        "schema": {"openAPIV3Schema": fields(spec=spec, status=fields(replicas=number))}}


def url(version, name):
    return f"/apis/b.io/{version}/namespaces/default/wares/{name}"


@pytest.fixture(scope="module")
def apply(api):
    default = {"type": "string", "default": "d"}
    api.done("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", named("wares.b.io") | {
        "spec": {
            "group": "b.io", "scope": "Namespaced", "names": {"plural": "wares", "kind": "Ware"},
            "versions": [version("v1", older=default), version("v2", newer=default)]}})
    api.wait_until_served("wares.b.io", "/apis/b.io/v2/wares")

    def apply(version, name, manager, spec, **metadata):
        body = {"apiVersion": f"b.io/{version}", "kind": "Ware", **named(name, **metadata), "spec": spec}
        return api.done("PATCH", f"{url(version, name)}?fieldManager={manager}", body, APPLY)
    return apply


def test_managers_in_two_versions_keep_and_take_away_only_their_own(api, apply):
    inner = {"apiVersion": "v1", "kind": "Any", **named("inner"), "unknown": [None]}
    own = {"big": BIG, "ports": [{"port": 1}], "free": {"a": {"b": 2**63 - 1}}, "inner": inner}
    apply("v1", "shared", "one", own)
    added = {"ports": [{"port": 1, "protocol": "UDP"}], "free": {"a": {"c": 1}}}
    both = apply("v2", "shared", "other", added)
    assert [port["protocol"] for port in both["spec"]["ports"]] == ["TCP", "UDP"]
    assert both["spec"]["free"] == {"a": {"b": 2**63 - 1, "c": 1}}
    near = {"apiVersion": "b.io/v2", "kind": "Ware", **named("shared"), "spec": {"big": BIG - 1}}
    assert code(api, "PATCH", url("v2", "shared") + "?fieldManager=other", near, APPLY) == 409
    test = [{"op": "test", "path": "/spec/big", "value": BIG - 1}]
    assert code(api, "PATCH", url("v2", "shared"), test, JSON_PATCH) == 422
    # The default of v1 does not fit v2, in which the fields of "other" are recorded.
    nothing = near | {"apiVersion": "b.io/v1", "spec": {}}
    assert code(api, "PATCH", url("v1", "shared") + "?fieldManager=other", nothing, APPLY) == 500
    apply("v2", "shared", "other", {})
    left = api.read(url("v1", "shared"))["spec"]
    assert left == own | {"older": "d", "ports": [{"port": 1, "protocol": "TCP"}]}


def test_applying_again_changes_nothing_though_the_versions_differ_in_defaults(apply):
    answers = [apply("v2", "same", "one", {"replicas": 1})["metadata"] for _ in range(3)]
    assert [answer["generation"] for answer in answers] == [1, 1, 1]
    assert answers[1] == answers[2]


def test_a_patch_of_a_scale_that_names_no_replicas_does_not_scale_to_none(api, apply):
    apply("v1", "unscaled", "one", {})
    assert code(api, "PATCH", url("v1", "unscaled/scale"), {"metadata": {"labels": {"a": "b"}}}) == 400
    assert "replicas" not in api.read(url("v1", "unscaled"))["spec"]
    api.done("PATCH", url("v1", "unscaled/scale"), {"spec": {"replicas": 0}})
    assert api.read(url("v1", "unscaled"))["spec"]["replicas"] == 0


def test_only_the_removal_of_its_finalizer_lets_an_object_go(api, apply):
    apply("v1", "held", "one", {"big": BIG}, finalizers=["b.io/hold"])
    held, freed = url("v2", "held"), {"metadata": {"finalizers": None}}
    api.done("DELETE", held)
    assert code(api, "PATCH", held, {"metadata": {"finalizers": ["b.io/hold", "b.io/more"]}}) == 422
    api.done("PATCH", held, {"metadata": {"deletionTimestamp": None}})
    api.done("PATCH", held + "/status", freed | {"spec": None, "status": {"replicas": 1}})
    api.done("PATCH", held + "?dryRun=All", freed)
    there = api.read(held)
    assert there["metadata"]["deletionTimestamp"] and there["spec"]["big"] == BIG
    api.done("PATCH", held, freed)
    assert code(api, "GET", held) == 404


# Nodes


@pytest.fixture(scope="module")
def node(kube, api):
    """The kubelet of "here", by its certificate. Both nodes have a pod and a secret of their name."""
    keys, own = kube.credentials, kube.directory
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
         "-subj", "/O=system:nodes/CN=system:node:here", "-CA", keys / "ca.crt", "-CAkey", keys / "ca.key",
         "-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=clientAuth",
         "-keyout", own / "node.key", "-out", own / "node.crt"], check=True, capture_output=True)
    node = Client(kube.replicas[0], trusting(keys, own / "node.crt", own / "node.key"))
    api.done("POST", NODES, named("there"))
    node.done("POST", NODES, named("here"))
    api.done("POST", f"{CORE}/serviceaccounts", named("runner"))
    for name in ["there", "here"]:
        api.done("POST", f"{CORE}/secrets", named(name))
        container = {"name": "c", "image": "i", "envFrom": [{"secretRef": {"name": name}}]}
        api.done("POST", f"{CORE}/pods", named(name) | {
            "spec": {"nodeName": name, "serviceAccountName": "runner", "containers": [container]}})
    kube.barrier()
    assert code(node, "GET", f"{CORE}/secrets/here") == 200
    return node


def test_a_node_reads_and_gets_tokens_for_its_own_pods_alone(api, node):
    paths = {
        "secrets?fieldSelector=metadata.name=here": 200, "pods?fieldSelector=spec.nodeName=here": 200,
        "secrets": 403, "secrets/there": 403, "secrets?fieldSelector=metadata.name!=here": 403,
        "pods": 403, "pods/there": 403, "pods?fieldSelector=spec.nodeName!=here": 403}
    assert {path: code(node, "GET", f"{CORE}/{path}") for path in paths} == paths

    def token(pod, **spec):
        uid = api.read(f"{CORE}/pods/{pod}")["metadata"]["uid"]
        spec = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": pod, "uid": uid}, **spec}
        return code(node, "POST", f"{CORE}/serviceaccounts/runner/token", {"spec": spec})
    assert [token("here"), token("there")] == [201, 403]
    assert [token("here", audiences=["vault"]), token("here", boundObjectRef=None)] == [403, 403]


def test_a_node_draws_no_work_and_no_secret_to_itself(api, node):
    label = {"metadata": {"labels": {"node-restriction.kubernetes.io/trusted": "yes"}}}
    for request in [
            ("PATCH", f"{NODES}/here", label), ("PATCH", f"{NODES}/here/status", label),
            ("PATCH", f"{NODES}/here", {"spec": {"taints": None}}), ("DELETE", f"{NODES}/here"),
            ("PATCH", f"{NODES}/there/status", {}), ("PATCH", f"{CORE}/pods/here/status", label),
            ("PATCH", f"{CORE}/pods/there/status", {"spec": {"nodeName": "here"}}),
            ("DELETE", f"{CORE}/pods/there"), ("POST", f"{CORE}/pods/there/eviction", named("there"))]:
        assert code(node, *request) == 403, request
    uid = api.read(f"{NODES}/here")["metadata"]["uid"]
    owner = {"apiVersion": "v1", "kind": "Node", "name": "here", "uid": uid, "controller": True}
    for more, expected in [
            ({"serviceAccount": "runner"}, 403), ({"imagePullSecrets": [{"name": "there"}]}, 403),
            ({"volumes": [{"name": "v", "projected": {"sources": [{"secret": {"name": "there"}}]}}]}, 403),
            ({}, 201)]:
        pod = named("mirror", annotations={MIRROR: "a"}, ownerReferences=[owner]) | {
            "spec": {"nodeName": "here", "containers": [{"name": "c", "image": "i"}], **more}}
        assert code(node, "POST", f"{CORE}/pods", pod) == expected, more


@pytest.mark.parametrize("key", [MIRROR, "container.apparmor.security.beta.kubernetes.io/c"])
def test_a_pod_becomes_neither_a_mirror_nor_unconfined(api, node, key):
    patch = {"metadata": {"annotations": {key: "unconfined"}}}
    assert code(node, "PATCH", f"{CORE}/pods/here/status?dryRun=All", patch) == 422
    assert code(api, "PATCH", f"{CORE}/pods/here?dryRun=All", patch) == 422


# Roles


def rule(verbs, resources, group="", **more):
    return {"verbs": verbs.split(), "resources": resources.split(), "apiGroups": [group], **more}


def test_who_writes_roles_gains_nothing_by_any_verb_or_by_aggregation(api):
    roles, bindings = f"/apis/{RBAC}/v1/clusterroles", f"/apis/{RBAC}/v1/clusterrolebindings"
    eve = {"Impersonate-User": "eve"}

    def binding(name, role):
        return named(name) | {
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": role},
            "subjects": [{"kind": "User", "name": "eve"}]}
    # She has her rights by aggregation.
    gathering = {"aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {"for": "eve"}}]}}
    one = rule("get", "secrets", resourceNames=["one"])
    api.done("POST", roles, named("eve") | gathering)
    api.done("POST", bindings, binding("eve", "eve"))
    api.done("POST", roles, named("part", labels={"for": "eve"}) | {
        "rules": [one, rule("create update patch", "clusterroles clusterrolebindings", RBAC)]})
    eventually(lambda: code(api, "POST", roles, named("held") | {"rules": [one]}, headers=eve) == 201)
    more = {"apiVersion": f"{RBAC}/v1", "kind": "ClusterRole", **named("more")}
    more["rules"] = [rule("get", "secrets")]
    for request in [
            ("POST", roles, more), ("PUT", f"{roles}/more", more),
            ("PATCH", f"{roles}/more?fieldManager=eve", more, APPLY),
            ("PATCH", f"{roles}/part", {"rules": more["rules"]}), ("PATCH", f"{roles}/held", gathering),
            ("PATCH", f"{roles}/eve", {"aggregationRule": {"clusterRoleSelectors": [{}]}}),
            ("PATCH", f"{roles}/cluster-admin", {"metadata": {"labels": {"for": "eve"}}}),
            ("PUT", f"{bindings}/more", binding("more", "cluster-admin")),
            ("PATCH", f"{bindings}/cluster-admin", {"subjects": [{"kind": "User", "name": "eve"}]})]:
        assert code(api, *request, headers=eve) == 403, request
    api.done("DELETE", f"{roles}/part")
    eventually(lambda: code(api, "GET", f"{CORE}/secrets/one", headers=eve) == 403)
