"""Pod Security and admission policies, mostly beside a real kube-apiserver that must respond alike."""

import pytest
import yaml

from cluster import DATA
from kube import Kube, trusting
from polling import eventually
from upstream import Client, binary, differences, named, real_apiserver

CASES = yaml.safe_load((DATA / "admission_policies.yaml").read_text())
NAMESPACES, RBAC = "/api/v1/namespaces", "/apis/rbac.authorization.k8s.io/v1"
MAPS, PODS = f"{NAMESPACES}/test/configmaps", f"{NAMESPACES}/test/pods"
DRY = "?dryRun=All"
LABEL = "pod-security.kubernetes.io/"
POD = {"containers": [{"name": "c", "image": "i"}]}
TEMPLATE = {"metadata": {"labels": {"a": "b"}}, "spec": POD}
DEPLOYMENT = {"spec": {"selector": {"matchLabels": {"a": "b"}}, "template": TEMPLATE}}


def connect(server, mutating_version):
    api = Client(server)

    def path(resource):
        version = mutating_version if resource.startswith("mutating") else "v1"
        return f"/apis/admissionregistration.k8s.io/{version}/{resource}"

    api.path = path
    make_namespace(api, "test", {"team": "blue"})
    for letter in "xy":
        api.create(MAPS, f"forbids-{letter}", {"forbids": ""}, data={"a": letter})
    return api


def make_namespace(api, name, labels):
    api.create(NAMESPACES, name, labels)
    api.done("POST", f"{NAMESPACES}/{name}/serviceaccounts", named("default"), codes=(201, 409))
    api.barrier()


@pytest.fixture(scope="module")
def kube():
    with Kube() as kube:
        yield kube


@pytest.fixture(scope="module")
def api(kube):
    return connect(kube.replicas[0], "v1")


@pytest.fixture(scope="module")
def real(kube):
    if not binary("kube-apiserver"):
        pytest.skip("no kube-apiserver in KUBERNETES_BIN or PATH")
    flags = [
        "--feature-gates=MutatingAdmissionPolicy=true",
        "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
    ]
    with real_apiserver(kube, "/real", flags=flags) as server:
        kube.wait_ready(server, timeout=180)
        yield connect(server, "v1beta1")


def policy_and_binding(kind, name, case):
    """The specs for one case of the YAML file."""
    spec = dict(case)
    group, version, resource = spec.pop(
        "resource", ["", "v1", "configmaps" if kind == "validating" else "pods"]
    )
    binding = {"policyName": name, **spec.pop("binding", {})}
    rule = {"apiGroups": [group], "apiVersions": [version], "resources": [resource], "operations": ["*"]}
    selector = {} if "/" in resource else {"matchLabels": {"case": name}}
    spec["matchConstraints"] = {"resourceRules": [rule], "objectSelector": selector}
    if kind == "validating":
        return spec, {"validationActions": ["Deny"], **binding}
    if "apply" in spec:
        mutation = {
            "patchType": "ApplyConfiguration",
            "applyConfiguration": {"expression": spec.pop("apply")},
        }
    else:
        mutation = {"patchType": "JSONPatch", "jsonPatch": {"expression": spec.pop("patch")}}
    return {"reinvocationPolicy": "Never", "mutations": [mutation], **spec}, binding


def install(api, kind, cases):
    for name, case in cases.items():
        policy, binding = policy_and_binding(kind, name, case)
        api.create(api.path(f"{kind}admissionpolicies"), name, spec=policy)
        api.create(api.path(f"{kind}admissionpolicybindings"), name, spec=binding)
    api.barrier()


def selected(case, name="a", **fields):
    return named(name, fields, labels={"case": case})


def pod_security(api):
    for level in ("baseline", "restricted"):
        for version in ("v1.0", "v1.19", "v1.22", "v1.25", "v1.31", "v1.34"):
            name = f"{level}-{version[3:]}"
            make_namespace(api, name, {LABEL + "enforce": level, LABEL + "enforce-version": version})
            for index, spec in enumerate(CASES["pods"]):
                api(
                    "POST", f"{NAMESPACES}/{name}/pods{DRY}", named(f"p{index}", {"spec": POD | spec}), why=""
                )
    annotations = {
        "seccomp.security.alpha.kubernetes.io/pod": "unconfined",
        "container.apparmor.security.beta.kubernetes.io/c": "unconfined",
    }
    template = {"metadata": {"annotations": annotations}, "spec": POD}
    response = api.send("POST", f"{NAMESPACES}/baseline-0/podtemplates", named("a", {"template": template}))
    api.note("annotations", [warning for warning in response["warnings"] if "PodSecurity" in warning])
    for profile in ("unconfined", "localhost/a", "runtime/default"):
        spec = POD | {"securityContext": {"appArmorProfile": {"type": "RuntimeDefault"}}}
        metadata = {"name": "a", "annotations": {"container.apparmor.security.beta.kubernetes.io/c": profile}}
        pod = api.done("POST", PODS + DRY, {"metadata": metadata, "spec": spec})
        api.note(profile, {"context": pod["spec"]["containers"][0].get("securityContext")})
    # A refusal has the warnings of decoding and of the strategy.
    spec = POD | {"misspelt": 1, "nodeSelector": {"beta.kubernetes.io/os": "linux"}}
    api("POST", f"{NAMESPACES}/restricted-34/pods", named("a", {"spec": spec}))
    api("POST", f"/apis/apps/v1/namespaces/restricted-34/deployments{DRY}", named("a", DEPLOYMENT))
    api("POST", NAMESPACES, named("a", labels={LABEL + "enforce": "strict", LABEL + "warn-version": "v1.05"}))

    make_namespace(api, "late", {})
    late = f"{NAMESPACES}/late"
    for name, spec in [("a", {}), ("b", {}), ("c", {"hostPID": True})]:
        api.create(f"{late}/pods", name, spec=POD | spec)
    # Tern's warnings are about the pods in its watch cache.
    api.after_barrier(lambda: len(api.read(f"{late}/pods?resourceVersion=0").get("items", [])) == 3)
    api(
        "PATCH",
        late,
        {"metadata": {"labels": {LABEL + "enforce": "restricted", LABEL + "enforce-version": "v1.34"}}},
    )
    api.after_barrier(lambda: api.send("POST", f"{late}/pods{DRY}", named("d", {"spec": POD}))["code"] == 403)
    api("PATCH", f"{late}/pods/c", {"metadata": {"labels": {"still": "allowed"}}})
    api(
        "PATCH",
        f"{late}/pods/c",
        [{"op": "add", "path": "/spec/containers/0/image", "value": "j"}],
        "application/json-patch+json",
    )
    api(
        "PATCH",
        f"{late}/pods/c/ephemeralcontainers",
        {"spec": {"ephemeralContainers": [{"name": "e", "image": "i"}]}},
    )


def validating_policies(api):
    install(api, "validating", CASES["validating"] | {"last": {"validations": [{"expression": "false"}]}})
    api.after_barrier(lambda: api.send("POST", MAPS + DRY, selected("last"))["code"] == 422)
    for name, case in CASES["validating"].items():
        for value in ("ok", "x", "y", "z") if "resource" not in case else ():
            api("POST", MAPS + DRY, selected(name, value, data={"a": value}), why=f"{name} {value}")
    server = {"Impersonate-User": "system:apiserver", "Impersonate-Group": "system:masters"}
    api("POST", MAPS + DRY, selected("last"), headers=server)
    api("POST", MAPS, selected("kept"))
    api("PATCH", f"{MAPS}/a", {"data": {"a": "b"}})
    api("DELETE", f"{MAPS}/a")
    deployments = "/apis/apps/v1/namespaces/test/deployments"
    api.create(deployments, "a", **DEPLOYMENT)
    api("PATCH", f"{deployments}/a/scale", {"spec": {"replicas": 5}})
    scaler = {
        "maxReplicas": 2,
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"},
    }
    api(
        "POST",
        "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers",
        selected("equivalent", spec=scaler),
    )


def mutating_policies(api):
    install(api, "mutating", CASES["mutating"] | {"last": {"apply": "Object{spec: object.missing}"}})
    api.after_barrier(lambda: api.send("POST", PODS + DRY, selected("last", spec=POD))["code"] == 403)
    for name in CASES["mutating"]:
        api("POST", PODS + DRY, selected(name, spec=POD), why=name)


def invalid_policies(api):
    valid = {"validating": {"validations": [{"expression": "true"}]}, "mutating": {"apply": "Object{}"}}
    for resource, specs in CASES["invalid"].items():
        kind = resource.partition("admission")[0]
        base = policy_and_binding(kind, "a", valid[kind])[resource.endswith("bindings")]
        for index, spec in enumerate(specs):
            response = api.send("POST", api.path(resource), named("a", {"spec": base | spec}))
            assert response["code"] == 422, response
            api.note(f"{resource} {index}", response["body"]["details"])


@pytest.mark.parametrize("scenario", [pod_security, validating_policies, mutating_policies, invalid_policies])
def test_responds_as_kube_apiserver_does(api, real, scenario):
    for client in (real, api):
        client.answers = {}
        scenario(client)
    found = [
        f"{name}: {difference}"
        for name, expected in real.answers.items()
        for difference in differences(expected, api.answers[name])
    ]
    assert not found, "\n".join(found)


def test_custom_resources_as_parameters_and_objects(api):
    # Given a policy whose parameters are of a kind that does not exist yet.
    install(
        api,
        "validating",
        {
            "limit": {
                "paramKind": {"apiVersion": "a.io/v1", "kind": "Limit"},
                "binding": {"paramRef": {"name": "a", "parameterNotFoundAction": "Deny"}},
                "validations": [{"expression": "size(object.data) <= params.spec.keys"}],
            }
        },
    )
    install(
        api,
        "mutating",
        {"raised": {"resource": ["a.io", "v1", "limits"], "apply": "Object{spec: Object.spec{keys: 1}}"}},
    )

    def create():
        return api.send("POST", MAPS + DRY, selected("limit", "b", data={"a": ""}))

    api.after_barrier(
        lambda: "failed to find resource referenced by paramKind" in create()["body"].get("message", "")
    )

    # When its CRD comes, and a parameter that a mutating policy completes.
    spec = {"type": "object", "properties": {"keys": {"type": "integer"}}}
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}
    api.create(
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
        "limits.a.io",
        spec={
            "group": "a.io",
            "scope": "Cluster",
            "names": {"plural": "limits", "kind": "Limit"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        },
    )
    api.done("POST", "/apis/a.io/v1/limits", selected("raised", apiVersion="a.io/v1", kind="Limit"))
    api.wait_until_served("limits.a.io")

    # Then the policy follows the parameter.
    api.after_barrier(lambda: create()["code"] == 201)
    api.done("PATCH", "/apis/a.io/v1/limits/a", {"metadata": {"labels": None}})
    api.done("PATCH", "/apis/a.io/v1/limits/a", {"spec": {"keys": 0}})
    api.after_barrier(lambda: "failed expression" in create()["body"].get("message", ""))
    assert (
        'apiserver_validating_admission_policy_check_total{enforcement_action="deny",error_type="invalid_error",'
        'policy="limit",policy_binding="limit"}'
    ) in api.read("/metrics").decode()

    # And the status of a policy has the type errors against each kind's schema.
    for name, resource, warning in [
        ("custom", ["a.io", "v1", "limits"], "undefined field 'replicas'"),
        (
            "built-in",
            ["apps", "v1", "deployments"],
            "found no matching overload for '_>_' applied to '(int, string)'",
        ),
    ]:
        expressions = ["has(object.metadata.labels) && object.kind != ''", "object.spec.replicas > '1'"]
        install(
            api,
            "validating",
            {name: {"resource": resource, "validations": [{"expression": e} for e in expressions]}},
        )
        url = f"{api.path('validatingadmissionpolicies')}/{name}"
        eventually(lambda url=url: api.read(url)["status"].get("observedGeneration") == 1)
        [found] = api.read(url)["status"]["typeChecking"]["expressionWarnings"]
        assert found["fieldRef"] == "spec.validations[1].expression" and warning in found["warning"]


def test_a_policy_without_type_errors_is_marked_as_checked(api):
    install(api, "validating", {"sound": {"validations": [{"expression": "object.data.a == ''"}]}})
    url = f"{api.path('validatingadmissionpolicies')}/sound"
    eventually(lambda: api.read(url)["status"] == {"observedGeneration": 1, "typeChecking": {}})


def test_naming_parameters_takes_permission_to_read_them(api):
    rules = [
        {"apiGroups": ["admissionregistration.k8s.io"], "resources": ["*"], "verbs": ["create"]},
        {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get"]},
    ]
    api.create(f"{RBAC}/clusterroles", "author", rules=rules)
    api.create(
        f"{RBAC}/clusterrolebindings",
        "author",
        subjects=[{"kind": "User", "name": "author"}],
        roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "author"},
    )

    def create(resource, spec):
        response = api.send(
            "POST",
            api.path(f"validatingadmission{resource}"),
            named("own", {"spec": spec}),
            headers={"Impersonate-User": "author"},
        )
        return response["body"].get("message", "created")

    def policy(kind):
        case = {"paramKind": {"apiVersion": "v1", "kind": kind}, "validations": [{"expression": "true"}]}
        return policy_and_binding("validating", "own", case)[0]

    def binding(**reference):
        return {
            "policyName": "own",
            "validationActions": ["Deny"],
            "paramRef": {"parameterNotFoundAction": "Deny", **reference},
        }

    api.after_barrier(
        lambda: 'must have "get" permission on all objects' in create("policies", policy("Secret"))
    )
    assert "unable to get policy own" in create("policybindings", binding(name="a"))
    assert create("policies", policy("ConfigMap")) == "created"
    assert 'does not have "list" permission' in create("policybindings", binding(selector={}))
    assert create("policybindings", binding(name="a")) == "created"


def test_a_claim_is_kept_while_it_is_used_also_without_a_controller_manager(api):
    claims = f"{NAMESPACES}/test/persistentvolumeclaims"
    for name in ("a-used", "b-free"):
        claim = api.create(
            claims, name, spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}
        )
        assert claim["metadata"]["finalizers"] == ["kubernetes.io/pvc-protection"]
    volumes = [{"name": "v", "persistentVolumeClaim": {"claimName": "a-used"}}]
    api.create(PODS, "user", spec=POD | {"nodeName": "n", "volumes": volumes})
    api.barrier()

    def remaining():
        return [claim["metadata"]["name"] for claim in api.read(claims)["items"]]

    api.done("DELETE", claims)
    eventually(lambda: remaining() == ["a-used"])
    api.done("DELETE", f"{PODS}/user?gracePeriodSeconds=0")
    # Any change has the claim checked before its next turn.
    api.send("PATCH", f"{claims}/a-used", {"metadata": {"labels": {"a": "b"}}})
    eventually(lambda: not remaining())


def test_a_namespace_with_a_claim_goes_without_a_controller_manager(api):
    api.create(NAMESPACES, "going")
    spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}
    api.create(f"{NAMESPACES}/going/persistentvolumeclaims", "a", spec=spec)
    api.done("DELETE", f"{NAMESPACES}/going")
    eventually(lambda: api.send("GET", f"{NAMESPACES}/going")["code"] == 404)


def test_a_policy_confines_a_pods_token_to_the_objects_of_its_node(api):
    make_namespace(api, "by-node", {})
    core, user = f"{NAMESPACES}/by-node", "system:serviceaccount:by-node:default"
    maps = f"{core}/configmaps"
    variables = {
        "node": "request.userInfo.extra[?'authentication.kubernetes.io/node-name'][0].orValue('')",
        "target": "(request.operation == 'DELETE' ? oldObject : object).?metadata.name.orValue('')",
    }
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["*"]}
    policy = {
        "matchConstraints": {"resourceRules": [rule]},
        "matchConditions": [{"name": "user", "expression": f"request.userInfo.username == '{user}'"}],
        "variables": [{"name": name, "expression": text} for name, text in variables.items()],
        "validations": [
            {"expression": "variables.node != ''", "message": "on no node"},
            {
                "expression": "variables.node == variables.target",
                "messageExpression": "variables.target + ' is not ' + variables.node",
            },
        ],
    }
    api.create(api.path("validatingadmissionpolicies"), "by-node", spec=policy)
    binding = {"policyName": "by-node", "validationActions": ["Deny"]}
    api.create(api.path("validatingadmissionpolicybindings"), "by-node", spec=binding)
    account = {"kind": "ServiceAccount", "namespace": "by-node", "name": "default"}
    role = {"kind": "ClusterRole", "name": "cluster-admin"}
    api.create(f"{RBAC}/namespaces/by-node/rolebindings", "all", subjects=[account], roleRef=role)
    api.create("/api/v1/nodes", "n1")
    api.create(f"{core}/pods", "p", spec={**POD, "nodeName": "n1"})
    api.create(maps, "n2")
    api.barrier()
    client = Client(api.server, trusting(api.server.cluster.credentials))

    def outcome(spec, method, path, body=None):
        token = api.done("POST", f"{core}/serviceaccounts/default/token", {"spec": spec})["status"]["token"]
        response = client.send(method, path, body, headers={"Authorization": f"Bearer {token}"})
        return "allowed" if response["code"] < 300 else response["body"]["message"].rpartition(": ")[2]

    bound = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "p"}}
    assert outcome(bound, "POST", maps, named("n1")) == "allowed"
    assert outcome(bound, "POST", maps, named("n3")) == "n3 is not n1"
    assert outcome(bound, "PUT", f"{maps}/n2", api.read(f"{maps}/n2")) == "n2 is not n1"
    assert outcome(bound, "DELETE", f"{maps}/n1") == "allowed"
    assert outcome(bound, "DELETE", f"{maps}/n2") == "n2 is not n1"
    assert outcome(bound, "DELETE", maps).endswith(" is not n1")
    assert outcome({}, "POST", maps, named("n1")) == "on no node"
    # Admission comes before the complaint about a resource version.
    assert outcome({}, "POST", maps, api.read(f"{maps}/n2")) == "on no node"
    assert outcome({}, "DELETE", f"{maps}/n2") == "on no node"
