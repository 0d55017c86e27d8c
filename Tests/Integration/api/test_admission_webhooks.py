"""Admission webhooks. The deep tests run the same cases against a real kube-apiserver, which shows that
they expect the right things."""

import base64
import concurrent.futures
import copy
import itertools
import json
import os
import subprocess
import sys
import time

import pytest
import yaml

from cluster import HARNESS, free_ports, tern_binary
from kube import Kube, Replica
from polling import eventually
from upstream import APPLY, Client, binary, named, real_apiserver
from webhook_server import WebhookServer

CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/{}webhookconfigurations"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
POD = {"spec": {"containers": [{"name": "app", "image": "app:1"}]}}
DENY = {"allowed": False, "status": {"message": "no"}}
COUNTER = itertools.count()


def respond(call):
    """Responds as the file with the name of the path says."""
    script = json.loads((respond.directory / call.path.partition("?")[0].lstrip("/")).read_text())
    while script.get("until") and not (respond.directory / script["until"]).exists():
        time.sleep(0.01)
    if "http" in script:
        return script["http"][0], script["http"][1].encode()
    response = {"uid": call.body["request"]["uid"], "allowed": True, **script["response"]}
    return {"apiVersion": call.body["apiVersion"], "kind": "AdmissionReview", "response": response}


def patch(*operations):
    """A response whose patch adds each value at its path."""
    text = json.dumps([{"op": "add", "path": path, "value": value} for path, value in operations])
    return {"patchType": "JSONPatch", "patch": base64.b64encode(text.encode()).decode()}


def rule(resources, operations="*", group="*", version="*"):
    return {
        "apiGroups": [group],
        "apiVersions": [version],
        "operations": operations.split(),
        "resources": resources.split(),
    }


@pytest.fixture(scope="module")
def backend():
    server = WebhookServer({"*": respond}, names=["hooks.default.svc"])
    respond.directory = server.directory
    with server:
        yield server


@pytest.fixture(scope="module")
def flags(backend):
    """Validating webhooks get a token, and one plugin is off."""
    users = [{"name": f"127.0.0.1:{backend.port}", "user": {"token": "secret"}}]
    (backend.directory / "users").write_text(
        json.dumps({"apiVersion": "v1", "kind": "Config", "users": users})
    )
    version = {"apiVersion": "apiserver.config.k8s.io/v1"}
    section = {
        **version,
        "kind": "WebhookAdmissionConfiguration",
        "kubeConfigFile": str(backend.directory / "users"),
    }
    (backend.directory / "section").write_text(json.dumps(section))
    plugins = [{"name": "ValidatingAdmissionWebhook", "path": "section"}]
    file = backend.directory / "admission"
    file.write_text(json.dumps({**version, "kind": "AdmissionConfiguration", "plugins": plugins}))
    return [f"--admission-control-config-file={file}", "--disable-admission-plugins=ServiceAccount"]


@pytest.fixture(scope="module")
def kube(flags):
    with Kube(options=[*flags, "--enable-admission-plugins=NodeRestriction", "--no-controllers"]) as kube:
        yield kube


@pytest.fixture(scope="module", params=["tern", pytest.param("kube-apiserver", marks=pytest.mark.slow)])
def server(request, kube, flags):
    if request.param == "tern":
        yield kube.replicas[0]
        return
    if not binary("kube-apiserver"):
        pytest.skip("no kube-apiserver in KUBERNETES_BIN or PATH")
    with real_apiserver(kube, "/real", flags=flags) as real:
        eventually(real.is_ready, timeout=120)
        yield real


class Space(Client):
    """A client with a namespace of its own, and webhooks that see only that."""

    def __init__(self, server, backend):
        super().__init__(server)
        self.backend = backend
        self.name = f"test-{next(COUNTER)}"
        self.core = f"/api/v1/namespaces/{self.name}"
        self.maps, self.pods = f"{self.core}/configmaps", f"{self.core}/pods"
        self.installed = []
        self.create("/api/v1/namespaces", self.name)

    def webhook(self, name, rules=None, response=None, script=None, **fields):
        path = f"{self.name}-{name}"
        (self.backend.directory / path).write_text(json.dumps({"response": response or {}, **(script or {})}))
        return {
            "name": f"{name}.example.com",
            "clientConfig": self.backend.client_config(f"/{path}"),
            "rules": rules or [rule("configmaps")],
            "sideEffects": "None",
            "admissionReviewVersions": ["v1"],
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": self.name}},
            "timeoutSeconds": 30,
            **fields,
        }

    def install(self, phase, *webhooks):
        """Returns once the webhooks are in force, which a marker among them shows."""
        name = f"{self.name}-{len(self.installed)}"
        marker = self.webhook(
            "marker", [rule("secrets")], DENY, objectSelector={"matchLabels": {"marker": name}}
        )
        self.create(CONFIGURATIONS.format(phase), name, webhooks=[*webhooks, marker])
        self.installed.append(f"{CONFIGURATIONS.format(phase)}/{name}")
        probe = named("marker", labels={"marker": name})
        self.after_barrier(lambda: self.send("POST", f"{self.core}/secrets?dryRun=All", probe)["code"] == 400)

    def calls(self, name):
        return self.backend.calls(f"/{self.name}-{name}")

    def reviews(self, name):
        return [call.body["request"] for call in self.calls(name)]

    def refusal(self, *request):
        response = self.send(*request)
        assert response["code"] >= 400, response
        return f"{response['code']} {response['body']['message']}"

    def define(self, plural, schema, versions=("v1",)):
        """Returns the path of the new resource, with a place for the version."""
        listed = [
            {"name": name, "served": True, "storage": name == "v1", "schema": {"openAPIV3Schema": schema}}
            for name in versions
        ]
        names = {"plural": plural, "kind": plural[:-1].title()}
        spec = {"group": "example.com", "scope": "Namespaced", "names": names, "versions": listed}
        self.create(CRDS, f"{plural}.example.com", spec=spec)
        path = f"/apis/example.com/{{}}/namespaces/{self.name}/{plural}"
        self.wait_until_served(f"{plural}.example.com", path.format("v1"))
        return path


@pytest.fixture
def api(server, backend):
    api = Space(server, backend)
    yield api
    for configuration in api.installed:
        api.send("DELETE", configuration)


@pytest.fixture
def tern(kube, backend):
    return Space(kube.replicas[0], backend)


def test_a_review_describes_the_request(api):
    api.install("validating", api.webhook("a", response={"warnings": ["careful"]}))

    created = api.send("POST", f"{api.maps}?fieldManager=me&fieldValidation=Strict", named("m"))
    api.done("PATCH", f"{api.maps}/m?dryRun=All", {"data": {"a": "b"}})
    api.done("DELETE", f"{api.maps}/m", {"propagationPolicy": "Background"})

    assert created["warnings"] == ['299 - "careful"']
    call = api.calls("a")[0]
    assert call.path.endswith("?timeout=30s") and call.headers["authorization"] == "Bearer secret"
    create, update, delete = api.reviews("a")
    kind = {"group": "", "version": "v1", "kind": "ConfigMap"}
    resource = {"group": "", "version": "v1", "resource": "configmaps"}
    options = {"apiVersion": "meta.k8s.io/v1"}
    assert create.pop("uid") != update["uid"] and "system:masters" in create.pop("userInfo")["groups"]
    assert create.pop("object")["metadata"]["uid"] == created["body"]["metadata"]["uid"]
    assert create == {
        "kind": kind,
        "requestKind": kind,
        "resource": resource,
        "requestResource": resource,
        "name": "m",
        "namespace": api.name,
        "operation": "CREATE",
        "dryRun": False,
        "oldObject": None,
        "options": {**options, "kind": "CreateOptions", "fieldManager": "me", "fieldValidation": "Strict"},
    }
    assert update["dryRun"] and update["options"] == {**options, "kind": "UpdateOptions", "dryRun": ["All"]}
    assert update["object"]["data"] == {"a": "b"} and update["oldObject"] == created["body"]
    assert delete["object"] is None and delete["oldObject"] == created["body"]
    assert delete["options"] == {**options, "kind": "DeleteOptions", "propagationPolicy": "Background"}


def test_a_patched_pod_is_pruned_defaulted_and_admitted_again(api):
    # The first path exists only because Go's types write their empty structs.
    added = patch(
        ("/spec/containers/0/resources/limits", {"cpu": "1000m"}),
        ("/spec/unknown", 1),
        ("/spec/tolerations", []),
        ("/spec/initContainers", [{"name": "init", "image": "init"}]),
        ("/metadata/managedFields/0/operation", ""),
    )
    api.install("mutating", api.webhook("a", [rule("pods")], added))

    response = api.send("POST", api.pods, named("p", POD))

    spec = response["body"]["spec"]
    assert spec["containers"][0]["resources"] == {"limits": {"cpu": "1"}, "requests": {"cpu": "1"}}
    assert spec["initContainers"][0]["terminationMessagePolicy"] == "File"
    assert "unknown" not in spec and len(spec["tolerations"]) == 2
    (owner,) = response["body"]["metadata"]["managedFields"]
    assert owner["operation"] == "Update" and "f:initContainers" not in owner["fieldsV1"]["f:spec"]
    assert "managedFields was in an invalid state" in response["warnings"][0]
    assert "authorization" not in api.calls("a")[0].headers


def test_mutators_run_in_order_and_again_if_they_ask_for_it(api):
    api.install(
        "mutating",
        api.webhook("again", reinvocationPolicy="IfNeeded"),
        api.webhook("once"),
        api.webhook("first", response=patch(("/data", {"a": "1"}))),
    )
    api.install(
        "mutating", api.webhook("last", response=patch(("/data/b", "2")), reinvocationPolicy="IfNeeded")
    )

    assert api.create(api.maps, "m")["data"] == {"a": "1", "b": "2"}

    assert [review["object"].get("data") for review in api.reviews("again")] == [None, {"a": "1", "b": "2"}]
    assert [len(api.calls(name)) for name in ("once", "first", "last")] == [1, 1, 1]


def test_a_name_is_generated_after_mutation(api):
    api.install("mutating", api.webhook("m", response=patch(("/metadata/generateName", "other-"))))
    api.install("validating", api.webhook("v"))

    name = api.done("POST", api.maps, {"metadata": {"generateName": "mine-"}})["metadata"]["name"]

    assert name.startswith("other-") and api.reviews("v")[0]["name"] == name
    assert "name" not in api.reviews("m")[0] and "name" not in api.reviews("m")[0]["object"]["metadata"]


@pytest.mark.parametrize("field", ["name", "namespace"])
def test_a_patch_cannot_move_an_object(api, field):
    api.create(api.maps, "m")
    api.install("mutating", api.webhook("a", response=patch((f"/metadata/{field}", "default"))))

    assert api.send("PATCH", f"{api.maps}/m", {"data": {"a": "b"}})["code"] in (400, 422)
    if field == "namespace":
        assert api.refusal("POST", api.maps, named("n")).startswith(
            "400 the namespace of the provided object"
        )


def test_custom_resources_are_converted_pruned_and_defaulted(api):
    properties = {"size": {"type": "integer", "default": 3}, "color": {"type": "string"}}
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": properties}}}
    things = api.define("things", schema, ["v1", "v2"])
    in_v2 = [rule("things", version="v2")]
    api.install(
        "mutating",
        api.webhook("exact", in_v2, DENY, matchPolicy="Exact"),
        api.webhook("a", in_v2, patch(("/spec", {"color": "red", "unknown": 1}))),
    )

    thing = api.create(things.format("v1"), "t", apiVersion="example.com/v1", kind="Thing")

    assert (thing["apiVersion"], thing["spec"]) == ("example.com/v1", {"color": "red", "size": 3})
    (review,) = api.reviews("a")
    assert review["object"]["apiVersion"] == "example.com/v2"
    assert (review["resource"]["version"], review["requestResource"]["version"]) == ("v2", "v1")


def test_a_built_in_kind_is_converted(api):
    in_v1 = [rule("horizontalpodautoscalers", version="v1")]
    api.install("mutating", api.webhook("a", in_v1, patch(("/spec/targetCPUUtilizationPercentage", 7))))
    spec = {"maxReplicas": 2, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"}}

    created = api.create(
        f"/apis/autoscaling/v2/namespaces/{api.name}/horizontalpodautoscalers", "h", spec=spec
    )

    assert created["spec"]["metrics"][0]["resource"]["target"]["averageUtilization"] == 7


def test_selectors_and_conditions_choose_the_requests(api):
    conditions = [
        {"name": "name", "expression": "object.metadata.name != 'skipped' && request.operation == 'CREATE'"},
        {"name": "admin", "expression": "authorizer.group('').resource('pods').check('get').allowed()"},
    ]
    broken = [{"name": "broken", "expression": "object.data.missing == 'x'"}]
    api.install(
        "validating",
        api.webhook("labels", objectSelector={"matchLabels": {"a": "b"}}),
        api.webhook("elsewhere", response=DENY, namespaceSelector={"matchLabels": {"no": "such"}}),
        api.webhook("cluster", [{**rule("configmaps"), "scope": "Cluster"}], DENY),
        api.webhook("conditions", matchConditions=conditions),
        api.webhook("ignored", response=DENY, matchConditions=broken, failurePolicy="Ignore"),
        api.webhook("broken", [rule("pods")], matchConditions=broken),
    )

    api.create(api.maps, "skipped", {"a": "b"})
    api.create(api.maps, "plain")
    api.done("PATCH", f"{api.maps}/skipped", {"metadata": {"labels": None}})

    assert [review["operation"] for review in api.reviews("labels")] == ["CREATE", "UPDATE"]
    assert [review["name"] for review in api.reviews("conditions")] == ["plain"]
    assert api.refusal("POST", api.pods, named("p", POD)).startswith('403 pods "p" is forbidden: expression')


def test_subresources_show_their_own_kinds(api):
    api.create(api.pods, "p", **POD)
    api.create(api.pods, "q", **POD)
    api.create(f"{api.core}/serviceaccounts", "s")
    template = {"metadata": {"labels": {"a": "b"}}, **POD}
    api.create(f"{api.core}/replicationcontrollers", "r", spec={"template": template})
    api.install("mutating", api.webhook("m", [rule("*/scale")], patch(("/spec/replicas", 9))))
    api.install(
        "validating",
        api.webhook(
            "v",
            [rule("*/*")],
            objectSelector={"matchExpressions": [{"key": "marker", "operator": "DoesNotExist"}]},
        ),
    )

    scale = api.done("PATCH", f"{api.core}/replicationcontrollers/r/scale", {"spec": {"replicas": 2}})
    api.done("PATCH", f"{api.pods}/p/status", {"status": {"message": "hello"}})
    api.create(f"{api.pods}/p/binding", "p", target={"name": "node"})
    api.create(f"{api.core}/bindings", "q", target={"name": "node"})
    api.create(f"{api.pods}/p/eviction", "p", apiVersion="policy/v1", kind="Eviction")
    api.create(f"{api.core}/serviceaccounts/s/token", "s", spec={})
    api.create(
        f"/apis/authorization.k8s.io/v1/namespaces/{api.name}/localsubjectaccessreviews",
        "",
        spec={"user": "ann", "resourceAttributes": {"namespace": api.name}},
    )

    assert scale["spec"]["replicas"] == 9
    reviews = [review for review in api.reviews("v") if review.get("namespace") == api.name]
    assert [
        f"{r['operation']} {r['resource']['resource']}/{r.get('subResource', '')} {r['object']['kind']}"
        for r in reviews
    ] == [
        "UPDATE replicationcontrollers/scale Scale",
        "UPDATE pods/status Pod",
        "CREATE pods/binding Binding",
        "CREATE bindings/ Binding",
        "CREATE pods/eviction Eviction",
        "CREATE serviceaccounts/token TokenRequest",
        "CREATE localsubjectaccessreviews/ LocalSubjectAccessReview",
    ]
    assert all(review["kind"]["kind"] == review["object"]["kind"] for review in reviews)
    assert [reviews[0][name]["spec"]["replicas"] for name in ("oldObject", "object")] == [1, 9]


def test_connections_and_deletions_are_admitted(api):
    api.create(api.pods, "p", **POD)
    api.install("mutating", api.webhook("m", [rule("pods/attach")], patch(("/container", "other"))))
    api.install("validating", api.webhook("v", [rule("pods pods/exec pods/proxy", "CONNECT DELETE")], DENY))

    denial = '400 admission webhook "v.example.com" denied the request: no'
    assert api.refusal("POST", f"{api.pods}/p/exec?command=ls&command=-l&stdout=true") == denial
    assert api.refusal("GET", f"{api.pods}/p/proxy/a%20b") == denial
    assert api.refusal("DELETE", api.pods) == denial
    assert "container other is not valid" in api.refusal("POST", f"{api.pods}/p/attach?stdin=true")

    execution, proxy, _ = api.reviews("v")
    assert execution["object"] == {
        "apiVersion": "v1",
        "kind": "PodExecOptions",
        "command": ["ls", "-l"],
        "stdout": True,
    }
    assert (execution["operation"], execution["options"], proxy["object"]["path"]) == (
        "CONNECT",
        None,
        "/a b",
    )


def test_a_denial_with_any_reason_ends_an_apply(api):
    denial = {"allowed": False, "status": {"code": 409, "reason": "AlreadyExists"}}
    api.install("validating", api.webhook("a", response=denial, admissionReviewVersions=["v9", "v1beta1"]))
    body = named("m", {"apiVersion": "v1", "kind": "ConfigMap"})

    assert api.refusal("PATCH", f"{api.maps}/m?fieldManager=me", body, APPLY) == (
        '409 admission webhook "a.example.com" denied the request: AlreadyExists'
    )
    assert api.calls("a")[0].body["apiVersion"] == "admission.k8s.io/v1beta1"


def test_failures_follow_the_failure_policy(api):
    failures = {
        "status": ({"script": {"http": [500, "oops"]}}, "failed to call webhook"),
        "text": ({"script": {"http": [200, "oops"]}}, "failed to call webhook"),
        "uid": ({"response": {"uid": "other"}}, "received invalid webhook response: expected response.uid"),
        "untrusted": ({"clientConfig": {"url": api.backend.url}}, "certificate"),
        "service": (
            {"clientConfig": {"service": {"namespace": api.name, "name": "a"}}},
            'service "a" not found',
        ),
    }
    api.install(
        "mutating",
        *[
            api.webhook(
                f"{name}-{policy.lower()}",
                failurePolicy=policy,
                objectSelector={"matchLabels": {name: policy}},
                **fields,
            )
            for name, (fields, _) in failures.items()
            for policy in ("Fail", "Ignore")
        ],
    )

    for name, (_, message) in failures.items():
        refusal = api.refusal("POST", api.maps, named(name, labels={name: "Fail"}))
        assert refusal.startswith(
            f'500 Internal error occurred: failed calling webhook "{name}-fail.example.com"'
        )
        assert message in refusal
        api.create(api.maps, name, {name: "Ignore"})


def test_a_patch_that_does_not_fit_is_never_ignored(api):
    api.create(api.maps, "m")
    api.install(
        "mutating",
        api.webhook("a", response=patch(("/data", 1)), failurePolicy="Ignore"),
        api.webhook("b", [rule("pods")], patch(("/no/such", 1)), failurePolicy="Ignore"),
    )

    assert api.refusal("POST", api.maps, named("n")).startswith("500")
    assert api.refusal("POST", api.pods, named("p", POD)).startswith("500")
    assert "attempted to modify the object" in api.refusal("DELETE", f"{api.maps}/m")


def test_a_webhook_that_hangs_costs_its_timeout_and_nothing_else(api):
    hanging = {"script": {"until": api.name}}
    api.install(
        "validating",
        api.webhook("a", **hanging),
        api.webhook("b", **hanging),
        api.webhook("short", [rule("pods")], timeoutSeconds=1, **hanging),
        api.webhook("other", [rule("serviceaccounts")]),
    )

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        waiting = [pool.submit(Client(api.server).create, api.maps, f"m{index}") for index in range(8)]
        # Both webhooks have every request before either has responded to one.
        eventually(lambda: len(api.calls("a")) == len(api.calls("b")) == 8)
        api.create(f"{api.core}/serviceaccounts", "s")
        refusal = api.refusal("POST", api.pods, named("p", POD))
        (api.backend.directory / api.name).touch()

    assert '-short?timeout=1s": context deadline exceeded' in refusal
    assert [future.result()["metadata"]["name"] for future in waiting] == [f"m{index}" for index in range(8)]


def test_invalid_configurations_are_refused(api):
    service = {"namespace": "a", "name": "b", "path": "/a//b"}
    cases = [
        ({"clientConfig": {"url": "https://me@host/a?b"}}, "user information is not permitted"),
        ({"clientConfig": {"url": "https://host/a?b"}}, "query parameters are not permitted"),
        ({"clientConfig": {"url": "https:///a"}}, "host must be specified"),
        ({"clientConfig": {"service": service}}, "segment[1] may not be empty"),
        ({"rules": [rule("* pods")]}, "must not specify other resources without subresources"),
        ({"matchConditions": [{"name": "a", "expression": "... ["}]}, "compilation failed"),
        ({"matchConditions": [{"name": "a", "expression": "1"}]}, "must evaluate to bool"),
    ]
    for fields, message in cases:
        body = named("invalid", {"webhooks": [api.webhook("a", **fields)]})
        refusal = api.refusal("POST", CONFIGURATIONS.format("mutating"), body)
        assert refusal.startswith("422") and message in refusal


def test_a_service_is_reached_by_its_name(tern):
    # EndpointSlices may not have loopback addresses.
    spec = {"type": "ExternalName", "externalName": "localhost"}
    services = "/api/v1/namespaces/default/services"
    for name in ("hooks", "other"):
        tern.create(services, name, spec=spec)
    # A webhook's Service is looked up in the watch cache alone.
    tern.barrier()
    assert tern.send("GET", f"{services}/other?resourceVersion=0")["code"] == 200

    def through(name, resource):
        service = {
            "namespace": "default",
            "name": name,
            "port": tern.backend.port,
            "path": f"/{tern.name}-{name}",
        }
        config = {"service": service, "caBundle": tern.backend.ca_bundle}
        return tern.webhook(name, [rule(resource)], clientConfig=config)

    tern.install("validating", through("hooks", "configmaps"), through("other", "pods"))

    tern.create(tern.maps, "m")
    assert tern.calls("hooks")[0].headers["host"] == f"hooks.default.svc:{tern.backend.port}"
    assert "tls: " in tern.refusal("POST", tern.pods, named("p", POD))
    metrics = tern.read("/metrics").decode()
    labels = 'code="200",name="hooks.example.com",type="validating",operation="CREATE",rejected="false"'
    assert f"apiserver_admission_webhook_request_total{{{labels}}} 1" in metrics


def test_a_webhook_that_denies_everything_stops_neither_a_start_nor_its_removal(kube, tern):
    # The controllers may take their own Lease.
    expression = "request.resource.resource != 'leases' || request.name.startsWith('apiserver-')"
    conditions = [{"name": "leases", "expression": expression}]
    webhook = tern.webhook("all", [rule("*/*")], DENY, namespaceSelector={}, matchConditions=conditions)
    tern.install("validating", webhook)
    with_controllers = copy.copy(kube)
    with_controllers.options = []
    server = Replica(with_controllers, "second", free_ports(1)[0])

    def reviewed():
        return {review["resource"]["resource"] for review in tern.reviews("all")}

    server.start()
    try:
        kube.wait_ready(server)
        assert Client(server).send("POST", tern.maps, named("m"))["code"] == 400
        eventually(lambda: "serviceaccounts" in reviewed())
    finally:
        server.kill()
        tern.done("DELETE", tern.installed[0])

    tern.create(tern.maps, "m")
    assert not reviewed() & {"leases", "endpoints", "endpointslices"}


def test_an_operator_written_with_kopf_works(kube, tern):
    widgets = tern.define("widgets", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}).format(
        "v1"
    )
    assert "widgets" in json.dumps(tern.read("/apis/example.com/v1"))
    # admin.conf names the server that started last.
    config = yaml.safe_load(kube.kubeconfig.read_text())
    config["clusters"][0]["cluster"]["server"] = tern.server.url
    kubeconfig = kube.credentials / "kopf.conf"
    kubeconfig.write_text(json.dumps(config))
    environment = {
        **os.environ,
        "KUBECONFIG": str(kubeconfig),
        "WEBHOOK_CERTIFICATE": str(tern.backend.ca_file),
        "WEBHOOK_KEY": str(tern.backend.key_file),
    }
    source = HARNESS / "kopf_operator.py"

    def widget(size):
        return named("w", {"apiVersion": "example.com/v1", "kind": "Widget", "spec": {"size": size}})

    def is_registered(phase):
        return tern.read(f"{CONFIGURATIONS.format(phase)}/widgets.example.com").get("webhooks")

    command = [sys.executable, "-m", "kopf", "run", "--standalone", "--all-namespaces", source]
    with subprocess.Popen(command, env=environment) as operator:
        try:
            eventually(lambda: is_registered("mutating") and is_registered("validating"), timeout=90)
            tern.barrier()
            eventually(lambda: tern.send("POST", f"{widgets}?dryRun=All", widget(11))["code"] == 422)
            assert tern.refusal("POST", widgets, widget(11)).endswith("the widget is too large")
            created = tern.send("POST", widgets, widget(6))
            assert created["body"]["spec"]["color"] == "blue"
            assert created["warnings"] == ['299 - "the widget is large"']
            eventually(lambda: tern.read(f"{widgets}/w").get("status", {}).get("build") == {"color": "blue"})
            assert tern.done("DELETE", f"{widgets}/w")["metadata"]["finalizers"]
            eventually(lambda: tern.send("GET", f"{widgets}/w")["code"] == 404)
        finally:
            operator.kill()


@pytest.mark.parametrize(
    "flag, message",
    [
        ("--enable-admission-plugins=EventRateLimit", '"EventRateLimit" is not supported'),
        ("--disable-admission-plugins=Priority,Typo", '"Typo" is unknown'),
        ("--admission-control-config-file=/dev/null", "the file is empty"),
    ],
)
def test_a_setting_that_would_have_no_effect_is_refused(flag, message, tmp_path):
    command = [
        tern_binary(),
        "apiserver",
        "--etcd-servers=http://127.0.0.1:1",
        f"--cert-dir={tmp_path}",
        flag,
    ]

    done = subprocess.run(command, capture_output=True, text=True, timeout=60)

    assert done.returncode != 0 and message in done.stderr


@pytest.mark.parametrize("phase", ["mutating", "validating"])
def test_the_time_in_a_webhook_is_not_in_the_sli(tern, phase):
    def seconds(metric):
        page = tern.read("/metrics").decode().splitlines()
        prefix = (
            f'apiserver_request_{metric}_seconds_sum{{verb="POST",group="",version="v1",resource="configmaps"'
        )
        return sum(float(line.split()[-1]) for line in page if line.startswith(prefix) and "All" not in line)

    slow = tern.webhook("slow", script={"until": tern.name}, timeoutSeconds=1, failurePolicy="Ignore")
    tern.install(phase, slow)
    before = seconds("duration") - seconds("sli_duration")

    tern.create(tern.maps, "a")
    (tern.backend.directory / tern.name).touch()

    assert seconds("duration") - seconds("sli_duration") - before > 0.9
    tern.send("DELETE", tern.installed[0])
