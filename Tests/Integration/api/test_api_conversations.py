"""The same requests must make Tern's API server and kube-apiserver say the same to everyone else."""

import contextlib
import json

import pytest

from api_recorder import AUDIT_POLICY, LAST, WARDLE, Recorder, backend
from conversation_differences import ACCEPTED
from conversations import assert_same_conversation
from kube import Kube
from polling import eventually
from upstream import APPLY, CRDS, JSON_PATCH, STRATEGIC, TABLE, binary, named, real_apiserver

pytestmark = pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver")

SPACES = "/api/v1/namespaces"
CORE = f"{SPACES}/test"
MAPS, PODS, SERVICES = (f"{CORE}/{resource}" for resource in ("configmaps", "pods", "services"))
DEPLOYMENTS = "/apis/apps/v1/namespaces/test/deployments"
BUDGETS = "/apis/policy/v1/namespaces/test/poddisruptionbudgets"
RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/test"
REGISTRATION = "/apis/admissionregistration.k8s.io/v1"
RECORDED = {"recorded": "yes"}
POD = {"spec": {"containers": [{"name": "c", "image": "i:1"}], "automountServiceAccountToken": False}}
BOUND = {"spec": POD["spec"] | {"nodeName": "n"}}
SERVICE = {"spec": {"ports": [{"port": 80}]}}
HELD = ["example.com/held"]
RELEASE = {"metadata": {"finalizers": None}}


def labelled(**labels):
    return {"metadata": {"labels": labels}}


def definition(plural, **spec):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    scale = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
    shared = {"served": True, "schema": schema, "subresources": {"status": {}, "scale": scale}}
    spec |= {
        "group": "a.io",
        "scope": "Namespaced",
        "names": {"plural": plural, "kind": plural[:-1].title()},
        "versions": [{"name": name, "storage": name == "v1", **shared} for name in ("v1", "v2")],
    }
    return named(f"{plural}.a.io", {"spec": spec})


def register_webhooks(record):
    """The webhooks ask for v1 of everything, so they get a request for v2 as its equivalent."""
    rule = {"apiGroups": ["*"], "apiVersions": ["v1"], "operations": ["*"], "resources": ["*/*"]}

    def webhook(name, **fields):
        return {
            "name": f"{name}.example.com",
            "clientConfig": record.peer.client_config(f"/{name}"),
            "rules": [rule],
            "matchConditions": [{"name": "user", "expression": "'testers' in request.userInfo.groups"}],
            "sideEffects": "None",
            "admissionReviewVersions": ["v1"],
            "timeoutSeconds": 30,
            **fields,
        }

    mutating = [webhook("first", reinvocationPolicy="IfNeeded"), webhook("second", failurePolicy="Ignore")]
    record.admin.create(f"{REGISTRATION}/mutatingwebhookconfigurations", "m", webhooks=mutating)
    record.admin.create(
        f"{REGISTRATION}/validatingwebhookconfigurations", "v", webhooks=[webhook("validate")]
    )

    def denies(name):
        probe = named("probe", labels={"deny": name})
        headers = {"Authorization": "Bearer token"}
        return record.user.send("POST", f"{MAPS}?dryRun=All", probe, headers=headers)["code"] == 400

    record.admin.after_barrier(lambda: denies("first") and denies("validate"))


def writes(record):
    whole = {"apiVersion": "v1", "kind": "ConfigMap", "data": {"a": "1"}}
    record("create", "POST", f"{MAPS}?fieldManager=m&fieldValidation=Strict", named("a", whole))
    record("create again", "POST", MAPS, named("a"))
    record("create invalid", "POST", MAPS, named("No Good"))
    record("create dry", "POST", f"{MAPS}?dryRun=All", {"metadata": {"generateName": "generated-"}})
    for label in ("patch", "deny", "fail"):
        for hook in ("first", "second", "validate"):
            body = named("b", labels={label: hook})
            record(f"create {label} {hook}", "POST", f"{MAPS}?dryRun=All", body)
    record("update", "PUT", f"{MAPS}/a?fieldManager=n", named("a", labels={"in": "yes"}))
    record("update nothing", "PUT", f"{MAPS}/a", named("a", labels={"in": "yes"}))
    record("update stale", "PUT", f"{MAPS}/a", named("a", resourceVersion="1"))
    record("update missing", "PUT", f"{MAPS}/missing", named("missing"))
    record("update creates", "PUT", f"{CORE}/endpoints/a?fieldManager=m", named("a"))
    record("patch merge", "PATCH", f"{MAPS}/a?fieldValidation=Ignore", labelled(patch="second"))
    record("patch nothing", "PATCH", f"{MAPS}/a", {})
    record("patch dry", "PATCH", f"{MAPS}/a?dryRun=All", {"data": {"b": "2"}}, STRATEGIC)
    record("patch json", "PATCH", f"{MAPS}/a", [{"op": "remove", "path": "/metadata/labels"}], JSON_PATCH)
    record("patch missing", "PATCH", f"{MAPS}/missing", {})
    for step in ("apply creates", "apply nothing"):
        record(step, "PATCH", f"{MAPS}/applied?fieldManager=m", named("applied", whole), APPLY)
    changed = named("applied", whole | {"data": {"a": "2"}}, labels={"patch": "first"})
    record("apply conflict", "PATCH", f"{MAPS}/applied?fieldManager=n", changed, APPLY)
    record("apply force", "PATCH", f"{MAPS}/applied?fieldManager=n&force=true", changed, APPLY)
    for resource, body in [("secrets", {}), ("podtemplates", {"template": POD})]:
        record(
            f"create {resource}", "POST", f"{CORE}/{resource}", named("a", body, labels={"patch": "first"})
        )
        record(f"delete {resource}", "DELETE", f"{CORE}/{resource}/a")
    record("get", "GET", f"{MAPS}/a")
    record("get missing", "GET", f"{MAPS}/missing")
    record("get table", "GET", f"{MAPS}/a", accept=TABLE)
    record("list", "GET", f"{MAPS}?labelSelector=none,a!=b&fieldSelector=metadata.name=a")
    record("watch", "GET", f"{MAPS}?watch=true&timeoutSeconds=1&labelSelector=none")
    record("discovery", "GET", "/apis/apps")
    acting = {"Impersonate-User": "bob", "Impersonate-Group": "testers", "Impersonate-Extra-Team": "c"}
    record("impersonate", "POST", f"{MAPS}?dryRun=All", named("c"), headers=acting | {"Impersonate-Uid": "8"})


def deletions(record):
    for name in ("plain", "orphan", "foreground", "legacy", "many-1", "many-2"):
        record.admin.create(MAPS, name, {"in": "yes", "set": name.partition("-")[0]})
    record.admin.done("POST", MAPS, named("held", finalizers=HELD, labels={"in": "yes"}))
    record("delete dry", "DELETE", f"{MAPS}/plain?dryRun=All")
    record("delete precondition", "DELETE", f"{MAPS}/plain", {"preconditions": {"uid": "other"}})
    record("delete", "DELETE", f"{MAPS}/plain?gracePeriodSeconds=5")
    record("delete missing", "DELETE", f"{MAPS}/plain")
    record("delete orphan", "DELETE", f"{MAPS}/orphan", {"propagationPolicy": "Orphan"})
    record("delete orphan in the background", "DELETE", f"{MAPS}/orphan?propagationPolicy=Background")
    record("delete foreground", "DELETE", f"{MAPS}/foreground?propagationPolicy=Foreground")
    record("delete legacy", "DELETE", f"{MAPS}/legacy", {"orphanDependents": True})
    record("delete held", "DELETE", f"{MAPS}/held")
    record("delete held again", "DELETE", f"{MAPS}/held")
    record("release held", "PATCH", f"{MAPS}/held", {"data": {"last": "words"}, **RELEASE})
    record("delete collection dry", "DELETE", f"{MAPS}?labelSelector=set=many&dryRun=All")
    record("delete collection", "DELETE", f"{MAPS}?labelSelector=set=many", {"gracePeriodSeconds": 0})
    record("delete empty collection", "DELETE", f"{MAPS}?labelSelector=set=many")


def pods(record):
    def evict(step, name, query="", **fields):
        eviction = named(name, {"apiVersion": "policy/v1", "kind": "Eviction", **fields})
        record(step, "POST", f"{PODS}/{name}/eviction{query}", eviction)

    running = {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
    patient = {"spec": POD["spec"] | {"terminationGracePeriodSeconds": 600}}
    record("pod create patched", "POST", f"{PODS}?dryRun=All", named("a", POD, labels={"patch": "second"}))
    record("pod create", "POST", PODS, named("a", patient))
    record("pod bind", "POST", f"{PODS}/a/binding", named("a", {"target": {"name": "n"}}))
    record("pod status", "PATCH", f"{PODS}/a/status", running, STRATEGIC)
    debugger = {"spec": {"ephemeralContainers": [{"name": "d", "image": "i:1"}]}}
    record("pod debug", "PATCH", f"{PODS}/a/ephemeralcontainers", debugger, STRATEGIC)
    record("pod resize", "PATCH", f"{PODS}/a/resize", {}, STRATEGIC)
    record("pod delete", "DELETE", f"{PODS}/a")
    record("pod delete later", "DELETE", f"{PODS}/a?gracePeriodSeconds=900")
    record("pod delete sooner", "DELETE", f"{PODS}/a?gracePeriodSeconds=300")
    record("pod delete now", "DELETE", f"{PODS}/a?gracePeriodSeconds=0")

    record.admin.create(PODS, "unbound", **POD)
    # The pod has no node, so nothing is dialed.
    for path in (
        "exec?command=a&command=b&stdout=1",
        "attach?stdin=1",
        "portforward?ports=80",
        "proxy/a?b=c",
    ):
        record(f"pod {path[:4]}", "POST", f"{PODS}/unbound/{path}")
    record("pod exec by get", "GET", f"{PODS}/unbound/exec?command=a&stdout=1")
    record("pod log", "GET", f"{PODS}/unbound/log")
    record("pod delete unbound", "DELETE", f"{PODS}/unbound")
    record.admin.create(PODS, "older", **POD)
    record("pod bindings", "POST", f"{CORE}/bindings", named("older", {"target": {"name": "n"}}))
    record("pod delete at once", "DELETE", f"{PODS}/older?gracePeriodSeconds=0")

    for name in ("evicted", "guarded", "ended"):
        record.admin.create(PODS, name, {"app": name}, **BOUND)
        status = {"status": {"phase": "Succeeded"}} if name == "ended" else running
        record.admin.done("PATCH", f"{PODS}/{name}/status", status)
    record.admin.create(BUDGETS, "b", spec={"selector": {"matchLabels": {"app": "guarded"}}})
    record.admin.done("PATCH", f"{BUDGETS}/b/status", {"status": {"observedGeneration": 1}})
    record.admin.barrier()
    evict("evict dry", "evicted", "?dryRun=All")
    evict("evict", "evicted", deleteOptions={"gracePeriodSeconds": 7})
    evict("evict again", "evicted")
    earlier = {"type": "DisruptionTarget", "lastTransitionTime": "2001-01-01T00:00:00Z"}
    record.admin.done("PATCH", f"{PODS}/evicted/status", {"status": {"conditions": [earlier]}}, STRATEGIC)
    evict("evict much later", "evicted")
    evict("evict ended", "ended")
    evict("evict guarded", "guarded")
    record.admin.done("PATCH", f"{BUDGETS}/b/status", {"status": {"disruptionsAllowed": 1}})
    record.admin.barrier()
    evict("evict allowed", "guarded", deleteOptions={"gracePeriodSeconds": 0})

    levels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("audit", "warn")}
    record.admin.create(SPACES, "strict", levels | {"pod-security.kubernetes.io/enforce": "baseline"})
    limits = [{"type": "Container", "default": {"cpu": "1"}}]
    record.admin.create(f"{SPACES}/strict/limitranges", "l", spec={"limits": limits})
    record.admin.create(f"{SPACES}/strict/serviceaccounts", "default")
    record.admin.barrier()
    record("pod audited", "POST", f"{SPACES}/strict/pods", named("a", POD))
    record(
        "pod forbidden",
        "POST",
        f"{SPACES}/strict/pods",
        named("b", {"spec": POD["spec"] | {"hostPID": True}}),
    )


def other_kinds(record):
    template = {"metadata": {"labels": {"a": "b"}}, **POD}
    deployment = {"spec": {"selector": {"matchLabels": {"a": "b"}}, "template": template}}
    record("deployment create", "POST", DEPLOYMENTS, named("a", deployment))
    record("deployment status", "PATCH", f"{DEPLOYMENTS}/a/status", {"status": {"replicas": 1}})
    record("scale update", "PUT", f"{DEPLOYMENTS}/a/scale", named("a", {"spec": {"replicas": 2}}))
    record("scale patch", "PATCH", f"{DEPLOYMENTS}/a/scale", {"spec": {"replicas": 3}})
    record("deployment delete", "DELETE", f"{DEPLOYMENTS}/a?propagationPolicy=Foreground")
    target = {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"},
        "maxReplicas": 2,
    }
    scalers = "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers"
    record("equivalent create", "POST", scalers, named("a", {"spec": target}, labels={"patch": "second"}))
    record("equivalent delete", "DELETE", f"{scalers}/a")

    record("service create", "POST", SERVICES, named("a", SERVICE))
    record("service node port", "PATCH", f"{SERVICES}/a", {"spec": {"type": "NodePort"}})
    record("service update", "PUT", f"{SERVICES}/a", named("a", SERVICE))
    record("service delete", "DELETE", f"{SERVICES}/a")

    record("token", "POST", f"{CORE}/serviceaccounts/default/token", {"spec": {"audiences": ["a"]}})
    access = {"spec": {"resourceAttributes": {"verb": "get", "resource": "pods"}}}
    record("access review", "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", access)
    record("self review", "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {})
    rules = [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]
    record("role", "POST", f"{RBAC}/roles", named("a", {"rules": rules}))
    binding = {"roleRef": {"kind": "Role", "name": "a"}, "subjects": [{"kind": "User", "name": "bob"}]}
    record("role binding", "POST", f"{RBAC}/rolebindings", named("a", binding))

    record("namespace create", "POST", SPACES, named("doomed", labels=RECORDED))
    record("namespace delete", "DELETE", f"{SPACES}/doomed")
    record("namespace delete again", "DELETE", f"{SPACES}/doomed")
    doomed = record.admin.read(f"{SPACES}/doomed")
    record("namespace finalize", "PUT", f"{SPACES}/doomed/finalize", doomed | {"spec": {}})


def custom_resources(record):
    webhook = {"clientConfig": record.peer.client_config("/convert"), "conversionReviewVersions": ["v1"]}
    v1, v2 = (f"/apis/a.io/{version}/namespaces/test/things" for version in ("v1", "v2"))
    record.admin.done(
        "POST", CRDS, definition("things", conversion={"strategy": "Webhook", "webhook": webhook})
    )
    record.admin.wait_until_served("things.a.io", v1, v2)
    for version, path in [("v1", v1), ("v2", v2)]:
        thing = {"apiVersion": f"a.io/{version}", "kind": "Thing", "spec": {"replicas": 1}}
        created = record(f"{version} create", "POST", path, named("a", thing, labels={"patch": "second"}))
        record(f"{version} update", "PUT", f"{path}/a", created | {"spec": {"replicas": 2}})
        record(f"{version} status", "PATCH", f"{path}/a/status", {"status": {"replicas": 1}})
        record(f"{version} scale", "PATCH", f"{path}/a/scale", {"spec": {"replicas": 3}})
        record(f"{version} apply", "PATCH", f"{path}/b?fieldManager=m", named("b", thing), APPLY)
        record(f"{version} get", "GET", f"{path}/a")
        record(f"{version} list", "GET", path)
        record(f"{version} delete", "DELETE", f"{path}/a")
        record(f"{version} delete collection", "DELETE", path)


def definitions(record):
    record("definition create", "POST", CRDS, definition("wares"))
    record.admin.wait_until_served("wares.a.io", "/apis/a.io/v1/wares")
    record("definition delete", "DELETE", f"{CRDS}/wares.a.io")
    eventually(lambda: record.admin.send("GET", f"{CRDS}/wares.a.io")["code"] == 404)


def aggregation(record):
    external = {"type": "ExternalName", "externalName": "localhost"}
    record.admin.create(f"{SPACES}/default/services", "wardle", spec=external)
    spec = {
        "group": "wardle.example.com",
        "version": "v1",
        "groupPriorityMinimum": 100,
        "versionPriority": 10,
        "caBundle": record.peer.ca_bundle,
        "service": {"namespace": "default", "name": "wardle", "port": record.peer.port},
    }
    record.admin.create("/apis/apiregistration.k8s.io/v1/apiservices", "v1.wardle.example.com", spec=spec)
    for path in (WARDLE, f"/openapi/v3{WARDLE}"):
        eventually(lambda path=path: record.admin.send("GET", path)["code"] == 200, 60)
    probes = {"/openapi/v2", *([] if record.server.is_tern else ["/apis"])}
    eventually(lambda: probes <= record.first_calls().keys(), 60)
    flunders = f"{WARDLE}/namespaces/test/flunders"
    record("proxy discovery", "GET", WARDLE)
    record("proxy list", "GET", f"{flunders}?labelSelector=a%3Db,c+in+(d)&limit=5&timeout=20s", accept=TABLE)
    record("proxy escaped", "GET", f"{flunders}/*/a%7Cb/", headers={"X-Forwarded-For": "192.0.2.7"})
    record("proxy create", "POST", f"{flunders}?dryRun=All", named("a"), headers={"X-Remote-Group": "forged"})
    record("proxy delete", "DELETE", f"{flunders}/a", {"gracePeriodSeconds": 0})


def stage(event):
    """Names a state of a CRD, which upstream's controllers may write more than once."""
    conditions = event["object"]["status"].get("conditions")
    return conditions[-1]["reason"] if event["type"] == "MODIFIED" else event["type"]


def converse(server, peer, log):
    record = Recorder(server, peer, log)
    record.admin.create(SPACES, "test")
    record.admin.create(f"{CORE}/serviceaccounts", "default")
    register_webhooks(record)
    with contextlib.ExitStack() as watches:
        for watch in [
            (MAPS, named(LAST)),
            (MAPS, named(f"{LAST}-selected", labels={"in": "yes"}), "&labelSelector=in"),
            (PODS, named(LAST, POD)),
            (BUDGETS, named(LAST)),
            (SERVICES, named(LAST, SERVICE)),
            (SPACES, named(LAST, labels=RECORDED), "&labelSelector=recorded"),
            (CRDS, definition(f"{LAST}s")),
        ]:
            watches.enter_context(record.watching(*watch))
        for scenario in (writes, deletions, pods, other_kinds, custom_resources, definitions, aggregation):
            scenario(record)
    for name in ("things", "wares"):
        step = f"watch customresourcedefinitions {name}.a.io"
        record.steps[step] = {stage(event): event for event in record.steps[step]}
    return record.steps | {f"first call to {path}": call for path, call in record.first_calls().items()}


@pytest.mark.timeout(400)
def test_webhooks_aggregated_servers_audit_logs_and_watches_hear_the_same():
    with Kube(options=["--no-controllers"]) as kube, backend(kube.credentials / "front-proxy-ca.crt") as peer:
        keys, policy = kube.credentials, kube.directory / "policy.json"
        policy.write_text(json.dumps(AUDIT_POLICY))
        flags = [
            f"--audit-policy-file={policy}",
            f"--authentication-token-webhook-config-file={peer.kubeconfig('/authenticate')}",
            "--authentication-token-webhook-version=v1",
            f"--authorization-webhook-config-file={peer.kubeconfig('/authorize')}",
            "--authorization-webhook-version=v1",
            "--authorization-webhook-cache-authorized-ttl=0s",
        ]
        real_flags = [
            # With its cache, kube-apiserver repeats admission whenever the cached object happens to be stale.
            "--watch-cache=false",
            f"--proxy-client-cert-file={keys}/front-proxy-client.crt",
            f"--proxy-client-key-file={keys}/front-proxy-client.key",
        ]
        modes, tern = "Node,RBAC,Webhook", kube.replicas[0]
        logs = [kube.directory / f"{name}.audit" for name in ("real", "tern")]
        with real_apiserver(
            kube, "/real", modes, [*flags, *real_flags, f"--audit-log-path={logs[0]}"]
        ) as real:
            kube.wait_ready(real, 120)
            expected = converse(real, peer, logs[0])
        # The backend needs the CA that the first start has made.
        tern.kill()
        kube.options += [*flags, f"--authorization-mode={modes}", f"--audit-log-path={logs[1]}"]
        tern.start()
        kube.wait_ready(tern)
        found = converse(tern, peer, logs[1])
    assert_same_conversation(expected, found, ACCEPTED)
