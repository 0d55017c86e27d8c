"""The same requests to a real kube-apiserver and to Tern's, whose answers have to be the same; and upstream's
controllers and scheduler on Tern.

Upstream's programs are looked for in KUBERNETES_BIN, else on PATH; conda-forge has them as kubernetes-server.
"""

import concurrent.futures
import functools
import json
import re
import traceback

import pytest

from accepted_differences import Difference, Ledger, comparable
from cluster import Cluster
from kube import Kube
from polling import eventually
from upstream import (
    APPLY, CRDS, JSON_PATCH, MERGE, OBJECTS, PROTOBUF, STRATEGIC, TABLE, Client, Component, binary, differences,
    mutated, mutations, named, real_apiserver)

pytestmark = pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver in KUBERNETES_BIN or PATH")

CORE, APPS = "/api/v1/namespaces/test", "/apis/apps/v1/namespaces/test"
MAPS, PODS, DEPLOYMENTS = f"{CORE}/configmaps", f"{CORE}/pods", f"{APPS}/deployments"
REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
THINGS = "/apis/a.io/v1/namespaces/test/things"


def sample(resource, name, **metadata):
    return named(name, next(body for path, body in OBJECTS if path.endswith("/" + resource)), **metadata)


def each_object():
    return [(path, f"{path}/{body['metadata']['name']}", body) for path, body in OBJECTS]


def creation(api):
    api("POST", "/api/v1/namespaces", named("test"))
    api("POST", f"{CORE}/serviceaccounts", named("default"))
    for path, _, body in each_object():
        api.after_barrier(lambda: api.send("GET", path)["code"] == 200)
        api("POST", path, body, why=body["metadata"]["name"])
        if path == CRDS:
            api.wait_until_served(body["metadata"]["name"])


def every_kind(api):
    for path, url, body in each_object():
        stored = api("GET", url)
        kind = {"apiVersion": stored["apiVersion"], "kind": stored["kind"]}
        api("GET", url + "?includeObject=None", accept=TABLE)
        api.note(f"{url} is kept by a PUT of itself", api.send("PUT", url, stored)["body"] == stored)
        api("PUT", url + "?dryRun=All", body, why="as it was sent")
        api("PUT", url + "-new?dryRun=All", named(body["metadata"]["name"] + "-new", body), why="")
        api("PATCH", url + "?dryRun=All&fieldManager=a", kind | body, APPLY, why="")
        api("PATCH", f"{path}/new?dryRun=All&fieldManager=a", named("new", kind | body), APPLY, why="")
        api("POST", path + "?dryRun=All", named("bare", kind), why="bare")
        api("DELETE", url + "?dryRun=All")
        if "status" in body:
            api("PATCH", url + "/status", {"metadata": {"labels": {"by": "status"}}, "status": body["status"]}, why="")
            api("PUT", url + "?dryRun=All", body | {"status": {}}, why="without its status")
            api("GET", url + "?includeObject=None", accept=TABLE)


def mutated_fields(api):
    every = [(*entry, mutation) for entry in each_object() for mutation in mutations(entry[2])]
    for path, url, body, mutation in every:
        why = f"{body['metadata']['name']} {mutation['op']} {mutation['path']} {json.dumps(mutation.get('value'))}"
        if why.startswith("full remove /spec/completions"):
            continue  # kube-apiserver 1.34 panics.
        if mutation["path"].startswith("/status"):
            api("PATCH", url + "/status?dryRun=All", [mutation], JSON_PATCH, why=why)
            continue
        new = json.loads(json.dumps(named("things.a.io" if "things.a.io" in url else "new", body))
                         .replace("30010", "30011"))
        if api("POST", path + "?dryRun=All", mutated(new, mutation), why=why).get("code", 409) == 409:
            api("PATCH", url + "?dryRun=All", [mutation], JSON_PATCH, why=why)


def writes(api):
    url = f"{MAPS}/written"
    api("POST", MAPS, named("written", {"data": {"a": "b"}}))
    for body in [
            named("written"), {"metadata": {"generateName": "generated-"}}, named("w1", namespace="other"),
            named("w2", resourceVersion="1"), named("w3", {"kind": "Secret", "apiVersion": "v1"}),
            named("w4", {"apiVersion": "v2"}), named("w5", {"data": {"a": 1}}), named("w6", {"odd": 1}),
            named("w7", uid="u", generation=3, deletionTimestamp="2001-01-01T00:00:00Z"),
            named("w8", {"data": {"a": None}}, managedFields=[]), b"", b"{", b"[]"]:
        api("POST", MAPS, body)
    for query in ["fieldValidation=Strict", "fieldValidation=odd", "dryRun=odd", "timeout=odd", "timeout=9s"]:
        api("POST", f"{MAPS}?{query}", named("w9", {"odd": 1}))
    api("POST", MAPS, b"metadata: {name: yaml}\ndata: {a: b}\nimmutable: no", "application/yaml")
    api("POST", MAPS, b"{}", "text/plain")
    for name, version, query in [("No Good", "7", ""), ("v1", "7", "?dryRun=All"), ("v2", "0", ""), ("v3", "x", "")]:
        api("POST", MAPS + query, named(name, resourceVersion=version))
    api("POST", "/api/v1/namespaces/none/configmaps", named("a"))
    api("POST", "/api/v1/nodes?dryRun=All", named("a", namespace="test"))
    api("POST", f"{CORE}/secrets", named("lines", {"data": {"a": "YWJj\nYWJj\n"}}))
    api("POST", THINGS, named("kindless"))
    request = sample("certificatesigningrequests", "forged")
    forged = api.send("POST", REQUESTS, request | {"spec": request["spec"] | {"groups": ["a"], "uid": "a"}})
    api.note("who asks for a certificate", forged["body"]["spec"])
    for metadata in [
            {"resourceVersion": "1"}, {"uid": "u"}, {"name": "other"}, {"name": None}, {"generation": 7},
            {"creationTimestamp": "2001-01-01T00:00:00Z"}, {"deletionTimestamp": "2001-01-01T00:00:00Z"},
            {"managedFields": []}, {"managedFields": [{}]}, {"managedFields": [{"manager": "m"}]},
            {"finalizers": ["a/b/c"]}, {"labels": {"a": 1}}]:
        for method in ["PUT", "PATCH"]:
            api(method, url + "?dryRun=All", {"metadata": {"name": "written", **metadata}, "data": {"a": "b"}})
    for method, path in [("POST", url), ("PUT", MAPS), ("PATCH", MAPS), ("POST", "/api/v1/configmaps")]:
        api(method, path, named("a"))


def patches(api):
    url = f"{DEPLOYMENTS}/least?dryRun=All"
    for pod in [
            {"containers": [{"name": "d", "image": "j"}]}, {"containers": [{"image": "j"}]},
            {"containers": [{"name": "c", "$patch": "delete"}, {"name": "d", "image": "j"}]},
            {"containers": [{"$patch": "replace"}, {"name": "d", "image": "j"}]},
            {"$setElementOrder/containers": [{"name": "c"}, {"name": "d"}], "containers": [{"name": "d", "image": "j"}]},
            {"containers": [{"name": "c", "env": [], "resources": None, "tty": False}]}, {"odd": 1},
            {"volumes": [{"name": "v", "$retainKeys": ["name", "emptyDir"], "emptyDir": {}}]}]:
        api("PATCH", url, {"spec": {"template": {"spec": pod}}}, STRATEGIC)
    api("PATCH", url, {"spec": {"strategy": {"$retainKeys": ["type"], "type": "Recreate"}}}, STRATEGIC)
    for step in [{"op": "test", "path": "/kind", "value": "a"}, {"op": "remove", "path": "/a"}, {"op": "odd"},
                 {"op": "copy", "from": "/spec/selector/matchLabels", "path": "/metadata/labels"},
                 {"op": "replace", "path": "/spec/paused", "value": True}]:
        api("PATCH", url, [step], JSON_PATCH)
    for type in [MERGE, STRATEGIC, JSON_PATCH, APPLY, "application/json"]:
        for body in [b"{", b"[]", b'{"odd": 1}']:
            api("PATCH", url + "&fieldValidation=Strict", body, type)
    api("PATCH", f"{THINGS}/full", {}, STRATEGIC)
    for body in [{"apiVersion": "a.io/v9"}, {"apiVersion": "apps/v9"}, {"kind": "Odd"}]:
        for where, type in [(url, MERGE), (url, STRATEGIC), (f"{THINGS}/full?dryRun=All", MERGE)]:
            api.note(f"{where} {type} {body}", api.send("PATCH", where, body, type)["code"])
    api("PATCH", url, {"spec": {"template": {"spec": {"containers": [
        {"name": "c", "image": "i", "resources": {"limits": {"cpu": None, "memory": "1Gi"}}}]}}}})
    api("PATCH", f"{CORE}/services/none", {})
    for type in ["ClusterIP", "NodePort", "ExternalName"]:
        api("PATCH", f"{CORE}/services/full?dryRun=All",
            {"spec": {"type": type, "loadBalancerSourceRanges": None, "externalName": "a.io"}})


def server_side_apply(api):
    def deployment(name, container={}, **spec):
        body = json.loads(json.dumps(sample("deployments", name))) | {"apiVersion": "apps/v1", "kind": "Deployment"}
        body["spec"]["template"]["spec"]["containers"][0] |= container
        body["spec"] |= spec
        return body

    def apply(manager, container={}, name="applied", **spec):
        return api("PATCH", f"{DEPLOYMENTS}/{name}?fieldManager={manager}", deployment(name, container, **spec),
                   APPLY, why=f"{container} {spec}")

    rich = {"ports": [{"containerPort": 80}], "livenessProbe": {"httpGet": {"port": 80}}, "tty": False, "env": [],
            "resources": {"limits": {"cpu": 0.5}}, "securityContext": {"runAsUser": 1}}
    api.note("twice is once", apply("a", rich, replicas=2) == apply("a", rich, replicas=2))
    apply("b", replicas=3)
    apply("b&force=true", replicas=3)
    api("PATCH", f"{DEPLOYMENTS}/applied",
        [{"op": "add", "path": "/spec/template/spec/containers/0/ports/0/name", "value": "a"}], JSON_PATCH)
    apply("a")
    for container in [{"odd": 1}, {"env": [{"name": "A"}, {"name": "A"}]}, {"resources": None, "args": None}]:
        apply("a&dryRun=All", container)
    scale = named("applied", {"apiVersion": "autoscaling/v1", "kind": "Scale", "spec": {"replicas": 4}})
    for query in ["", "&force=true"]:
        api("PATCH", f"{DEPLOYMENTS}/applied/scale?fieldManager=c{query}", scale, APPLY)
    api("PATCH", f"{DEPLOYMENTS}/applied/status?fieldManager=d", deployment("applied") | {"status": {"replicas": 1}}, APPLY)
    api("PATCH", f"{DEPLOYMENTS}/applied/status?fieldManager=e", deployment("applied", replicas=9), APPLY)
    api("PATCH", f"{DEPLOYMENTS}/applied", {"metadata": {"managedFields": [{}]}})
    api("PATCH", f"{DEPLOYMENTS}/applied", {"spec": {"replicas": 5}})
    apply("a", replicas=6)
    api("PATCH", "/api/v1/namespaces/none/configmaps/a?fieldManager=a",
        named("a", {"apiVersion": "v1", "kind": "ConfigMap"}), APPLY)
    # What kubectl applied on its side becomes its own on the server's, but for what others changed since.
    first = deployment("moved", replicas=2)
    last = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(first)}
    api("POST", DEPLOYMENTS + "?fieldManager=kubectl-client-side-apply", named("moved", first, annotations=last))
    apply("kubectl", {"image": "j"}, "moved", replicas=2)
    api("PATCH", f"{DEPLOYMENTS}/moved/scale", {"spec": {"replicas": 5}})
    apply("kubectl", {"image": "k"}, "moved", replicas=3)
    for spec in [{"mode": "a", "tags": {"a": "b"}, "parts": [{"name": "a"}]}, {"mode": "a"}]:
        api("PATCH", f"{THINGS}/applied?fieldManager=a", sample("things", "applied") | {"spec": spec}, APPLY)
    api("PATCH", f"{THINGS}/applied/status?fieldManager=e", sample("things", "applied") | {"spec": {"mode": "b"}}, APPLY)


def subresources(api):
    for url in [f"{APPS}/replicasets/least", f"{APPS}/statefulsets/least", f"{CORE}/replicationcontrollers/least",
                f"{THINGS}/full"]:
        scale = api("GET", url + "/scale")
        api("GET", url + "/scale", accept=TABLE)
        for replicas in [-1, 0, 3]:
            api("PUT", url + "/scale", scale | {"spec": {"replicas": replicas}}, why=str(replicas))
        api("GET", url)
    url = f"{PODS}/sub"
    api("POST", PODS, sample("pods", "sub"))
    api("GET", url + "/log")
    for target in [{}, {"name": "none"}, {"name": "other"}]:
        api("POST", url + "/binding", named("sub", {"target": target}, annotations={"a": "b"}))
    api("PATCH", url + "/ephemeralcontainers", {"spec": {"ephemeralContainers": [{"name": "e", "image": "i"}]}})
    api("PATCH", url + "/ephemeralcontainers", {"spec": {"ephemeralContainers": None}})
    for pod in [url, f"{PODS}/container"]:
        api("PATCH", pod + "/resize?dryRun=All",
            {"spec": {"containers": [{"name": "c", "resources": {"requests": {"cpu": "1"}}}]}}, STRATEGIC)
    api("POST", url + "/eviction", named("sub", {"apiVersion": "policy/v1", "kind": "Eviction"}))
    api("GET", url)
    for spec in [{}, {"expirationSeconds": 1}, {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "least"}}]:
        api("POST", f"{CORE}/serviceaccounts/default/token", {"spec": spec})
    for type in ["Approved", "Denied"]:
        api("PATCH", f"{REQUESTS}/full/approval", {"status": {"conditions": [{"type": type, "status": "True"}]}})


def faulty_subresources(api):
    """Bodies with a field that nobody knows, or that mean another object of the same name."""
    pod = f"{PODS}/faulty"
    api("POST", PODS, sample("pods", "faulty"))
    for query in [f"?dryRun=All&fieldValidation={mode}" for mode in ["Ignore", "Warn", "Strict"]]:
        for method, url, body in [
                ("PUT", f"{DEPLOYMENTS}/least/scale", named("least", {"spec": {"replicas": 2}})),
                ("PATCH", f"{DEPLOYMENTS}/least/scale", {}),
                ("POST", f"{pod}/binding", named("faulty", {"target": {"name": "none"}})),
                ("POST", f"{pod}/eviction", named("faulty", {"apiVersion": "policy/v1", "kind": "Eviction"})),
                ("POST", f"{CORE}/serviceaccounts/default/token", {"spec": {}}),
                ("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {})]:
            answer = api.send(method, url + query, body | {"odd": 1})
            api.note(f"{method} {url}{query}", [answer["code"], *answer["warnings"]])
    api("PATCH", f"{DEPLOYMENTS}/least/scale", {"spec": {"replicas": "many"}})
    for url in [f"{THINGS}/full/status", f"{THINGS}/full/scale", f"{DEPLOYMENTS}/least/scale", f"{pod}/status",
                f"{pod}/resize", f"{pod}/ephemeralcontainers", f"{REQUESTS}/full/approval"]:
        other = api.read(url)
        other["metadata"]["uid"] = "other"
        for method in ["PUT", "PATCH"]:
            api.note(f"{method} {url} with another uid", api.send(method, url + "?dryRun=All", other)["code"])


def finished_jobs(api):
    path = "/apis/batch/v1/namespaces/test/jobs"
    api("POST", path, sample("jobs", "done"))
    conditions = [{"type": type, "status": "True"} for type in ["SuccessCriteriaMet", "Complete"]]
    early, late = "2001-01-01T00:00:00Z", "2001-01-02T00:00:00Z"
    for status in [
            {"startTime": early, "completionTime": late, "succeeded": 1, "failed": 1, "conditions": conditions},
            {"succeeded": 0}, {"failed": 0}, {"completionTime": early}, {"startTime": late},
            {"conditions": conditions[:1]}, {"conditions": conditions[1:]}, {"failed": 2}]:
        api.note(str(status), api.send("PATCH", f"{path}/done/status", {"status": status})["code"])


def service_changes(api):
    """From each shape of a Service to each other, as `helm rollback` and `kubectl replace` take it."""
    def ports(*names):
        return [{"name": name, "port": 53, "protocol": name.upper()} for name in names]

    shapes = [
        {"ports": ports("tcp")}, {"clusterIP": "None", "selector": {"a": "b"}},
        {"type": "ExternalName", "externalName": "a.io"}, {"type": "NodePort", "ports": ports("tcp", "udp")},
        {"type": "LoadBalancer", "ports": ports("udp", "sctp"), "externalTrafficPolicy": "Local"},
        {"type": "LoadBalancer", "ports": ports("tcp"), "allocateLoadBalancerNodePorts": False},
        {"ports": ports("udp"), "ipFamilyPolicy": "PreferDualStack"}]
    for at, old in enumerate(shapes):
        url = f"{CORE}/services/shape-{at}"
        stored = api.done("POST", f"{CORE}/services", named(f"shape-{at}", {"spec": old}))["spec"]
        held = {port.get("nodePort") for port in stored.get("ports", [])} - {None}
        for new in shapes:
            for method, type in [("PUT", None), ("PATCH", MERGE), ("PATCH", STRATEGIC)]:
                body = named(f"shape-{at}", {"spec": {"type": "ClusterIP"} | new})
                answer = api.send(method, url + "?dryRun=All", body, type)
                spec = answer["body"].get("spec", {})
                kept = [port.get("nodePort") in held for port in spec.get("ports", [])]
                api.note(f"{old} to {new} by {method} {type}", [answer["code"], answer["warnings"], spec, kept])
        api.done("DELETE", url)


def respelt_quantities(api):
    for _, url, _ in each_object():
        stored = api.read(url)
        text = re.sub(r'"(\d+)([MG])i"', lambda m: f'"{int(m[1]) << (20 if m[2] == "M" else 30)}"', json.dumps(stored))
        if text != json.dumps(stored):
            answer = api.send("PUT", url + "?dryRun=All", json.loads(text))
            api.note(f"{url} respelt", [answer["code"], answer["body"]["metadata"].get("generation")])


def resizes(api):
    def container(name, **requests):
        return {"name": name, "image": "i", "resources": {"requests": {"cpu": "1", "memory": "1Gi"} | requests}}

    a, b = container("a"), container("b")
    api.done("POST", PODS, named("resized", {"spec": {"automountServiceAccountToken": False, "containers": [a, b]}}))
    for containers in [
            [b, a], [a], [a, b, container("c")], [container("c"), b], [container("a", cpu="2") | {"image": "j"}, b],
            [container("a", memory="1073741824"), b], [container("a", memory=None), b],
            [container("a", **{"ephemeral-storage": "1"}), b], [a | {"resources": {}}, b | {"resources": {}}],
            [a | {"resizePolicy": [{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]}, b]]:
        answer = api.send("PATCH", f"{PODS}/resized/resize?dryRun=All", {"spec": {"containers": containers}})["body"]
        api.note(f"resize to {containers}", [
            answer.get("message"), answer.get("spec", {}).get("containers"), answer["metadata"].get("generation")])


def deletions(api):
    for at, options in enumerate([
            None, {"propagationPolicy": "Foreground"}, {"propagationPolicy": "Orphan"}, {"propagationPolicy": "odd"},
            {"orphanDependents": False}, {"preconditions": {"uid": "u"}}, {"gracePeriodSeconds": 0},
            {"gracePeriodSeconds": 5}, {"dryRun": ["All"]}]):
        for path in [DEPLOYMENTS, PODS, THINGS]:
            body = sample(path.split("/")[-1], f"gone-{at}", labels={"gone": "soon"})
            api.send("POST", path, body | {"spec": body["spec"] | {"nodeName": "none"}})
            api("DELETE", f"{path}/gone-{at}", options)
            api("PATCH", f"{path}/gone-{at}", {"metadata": {"finalizers": None}})
    for path in [DEPLOYMENTS, THINGS]:
        api("DELETE", path + "?labelSelector=gone")
    url = "/api/v1/namespaces/gone"
    api("POST", "/api/v1/namespaces", named("gone"))
    api("DELETE", url)
    api("DELETE", url)
    api("PUT", url + "/finalize", api.read(url) | {"spec": {}}, why="")
    api("GET", url)
    api("DELETE", "/api/v1/namespaces/default")


def lists_and_watches(api):
    path = "/api/v1/namespaces/full/configmaps"
    start = api("GET", path)["metadata"]["resourceVersion"]
    for name in "abc":
        api.send("POST", path, named(name, labels={"is": name}))
    page = api("GET", path + "?limit=2")
    api.send("PATCH", path + "/a", named("a", labels={"is": "d"}))
    api.send("DELETE", path + "/c")
    for query in [
            "limit=2&continue=" + page["metadata"]["continue"],
            *(f"fieldSelector=metadata.name={name}&continue=" + page["metadata"]["continue"] for name in "ac"),
            "continue=odd", "limit=odd", "limit=-1",
            "labelSelector=is+in+(a,b)", "labelSelector=!is", "labelSelector=((", "labelSelector=is&limit=1",
            "fieldSelector=metadata.name!=a", "fieldSelector=odd=1", "resourceVersion=0&limit=1", "resourceVersion=x",
            f"resourceVersion={start}&resourceVersionMatch=Exact", "resourceVersionMatch=Exact",
            "sendInitialEvents=true", "watch=1&sendInitialEvents=true",
            f"watch=1&timeoutSeconds=1&resourceVersion={start}&labelSelector=is+in+(a,c)",
            "watch=1&timeoutSeconds=1&fieldSelector=metadata.name=a"]:
        api("GET", f"{path}?{query}")
    events = api.read(f"{path}?watch=1&timeoutSeconds=1&sendInitialEvents=true&allowWatchBookmarks=true"
                      "&resourceVersionMatch=NotOlderThan&fieldSelector=metadata.name=a")
    api.note("a watch's initial events and their end", events[:2])
    for url, _, _ in each_object():
        for field in ["type", "reason", "status.phase", "spec.clusterIP", "involvedObject.uid", "regarding.name",
                      "spec.signerName", "spec.unschedulable", "status.successful", "status.replicas"]:
            api.note(f"{url} by {field}", api.send("GET", f"{url}?fieldSelector={field}=a")["code"])
    partial = "application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadata"
    for accept in ["*/*", "application/yaml", "text/html", PROTOBUF, TABLE, partial, partial + "List"]:
        for url in [path, path + "/a", path + "/none", THINGS + "?fieldSelector=metadata.name=full"]:
            api("GET", url, accept=accept)
    for url in [
            "/api/v1/odd", "/apis/odd/v1", path + "/a/odd", "/api/v1/configmaps/a", f"{CORE}/nodes", "/apis/apps",
            "/apis/a.io/v1", "/apis/apps/v1", "/api/v1", f"{PODS}?fieldSelector=spec.nodeName=full,status.phase!=Failed",
            f"{CORE}/events/new", "/apis/events.k8s.io/v1/namespaces/test/events/old",
            "/apis/autoscaling/v1/namespaces/test/horizontalpodautoscalers/full",
            "/apis/autoscaling/v2/namespaces/test/horizontalpodautoscalers/old",
            "/api/v1/namespaces/default/services/kubernetes"]:
        api("GET", url)


def reviews(api):
    jo, may, who = {"Impersonate-User": "jo"}, "/apis/authorization.k8s.io/v1", "/apis/authentication.k8s.io/v1"
    for verb in ["get", "delete"]:
        spec = {"resourceAttributes": {"verb": verb, "resource": "pods", "namespace": "test"}}
        api("POST", f"{may}/selfsubjectaccessreviews", {"spec": spec}, headers=jo)
        api("POST", f"{may}/subjectaccessreviews", {"spec": spec})
        api("POST", f"{may}/namespaces/test/localsubjectaccessreviews", {"spec": spec | {"user": "jo"}})
    token = api.send("POST", f"{CORE}/serviceaccounts/default/token", {})["body"]["status"]["token"]
    for text in [token, "odd", ""]:
        api("POST", f"{who}/tokenreviews", {"spec": {"token": text}})
    for headers in [{}, jo, {"Impersonate-User": "system:node:full", "Impersonate-Group": "system:nodes"}]:
        api("POST", f"{who}/selfsubjectreviews", {}, headers=headers)
        api("GET", f"{CORE}/secrets/none", headers=headers)


def access_and_admission(api):
    node = {"Impersonate-User": "system:node:full", "Impersonate-Group": "system:nodes"}
    for method, url, body in [
            ("GET", f"{CORE}/secrets/s", None), ("GET", PODS, None), ("PATCH", f"{PODS}/least/status", {}),
            ("PATCH", f"{PODS}/volumes/status", {"status": {"phase": "Running"}}), ("POST", PODS, sample("pods", "a")),
            ("PATCH", "/api/v1/nodes/full", {"metadata": {"labels": {"node-role.kubernetes.io/a": ""}}}),
            ("PATCH", "/api/v1/nodes/full/status", {"status": {"phase": "Running"}}),
            ("POST", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases", named("full")),
            ("POST", REQUESTS, sample("certificatesigningrequests", "node-csr-A_b"))]:
        api(method, url, body, headers=node)
    rbac, admin = "/apis/rbac.authorization.k8s.io/v1/namespaces/test", {"Impersonate-User": "admin"}
    api("POST", f"{rbac}/rolebindings", named("admin", {
        "roleRef": {"kind": "ClusterRole", "name": "system:aggregate-to-admin"},
        "subjects": [{"kind": "User", "name": "admin"}]}))
    api.after_barrier(lambda: api.send("GET", f"{rbac}/roles", headers=admin)["code"] == 200)
    for resource in ["roles", "rolebindings"]:
        api("POST", f"{rbac}/{resource}", sample(resource, "more"), headers=admin)
    # Names in a rule hold for the request's path, and a POST's has none.
    api.create(f"{rbac}/roles", "raiser", rules=[{
        "verbs": ["escalate"], "apiGroups": ["*"], "resources": ["roles"], "resourceNames": ["raised"]}])
    api.create(f"{rbac}/rolebindings", "raiser", roleRef={"kind": "Role", "name": "raiser"},
               subjects=[{"kind": "User", "name": "admin"}])
    raised = sample("roles", "raised") | {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role"}
    applied = f"{rbac}/roles/raised?dryRun=All&fieldManager=a"
    api.after_barrier(lambda: api.send("PATCH", applied, raised, APPLY, headers=admin)["code"] == 201)
    api("POST", f"{rbac}/roles", raised, headers=admin)
    for spec in [{"serviceAccountName": "none"}, {"serviceAccountName": "full"}, {"priorityClassName": "full"},
                 {"runtimeClassName": "full"}, {"resources": {"limits": {"cpu": 1}}}, {"priority": 1}]:
        pod = sample("pods", "admitted")
        api("POST", PODS + "?dryRun=All", pod | {"spec": pod["spec"] | spec}, why=str(spec))
    api("PATCH", f"{PODS}/least", {"metadata": {"labels": {"a": "b"}}})
    api("POST", f"{PODS}/least/eviction", named("least", {"apiVersion": "policy/v1", "kind": "Eviction"}))
    api("DELETE", "/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical?dryRun=All")


def ways_around_access(api):
    def code(method, url, *arguments, **options):
        api.note(f"{method} {url}", api.send(method, url, *arguments, **options)["code"])

    roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/test/roles"
    for name in ["\u0600/full", "a/\u0301", "\u0301a"]:
        code("POST", roles, named(name))
    api("GET", roles + "?fieldSelector=metadata.namespace=test,metadata.name=%CC%81a")
    code("POST", "/api/v1/persistentvolumes?dryRun=All", named("up", {"spec": {
        "capacity": {"storage": 1}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/a\u0600/.."}}}))
    nameless = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role", "metadata": {"generateName": "other-"}}
    api.send("PATCH", f"{roles}/allowed?fieldManager=a", nameless, APPLY)
    api.note("only the path's name is made", "other-" in str([r["metadata"]["name"] for r in api.read(roles)["items"]]))
    pod = sample("pods", "ending")
    api.send("POST", PODS, pod | {"spec": pod["spec"] | {"nodeName": "none"}})
    for subresource in ["log", "exec", "attach", "portforward"]:
        code("DELETE", f"{PODS}/ending/{subresource}")
    for seconds in [30, -1]:
        api("DELETE", f"{PODS}/ending", {"gracePeriodSeconds": seconds})
    node = {"Impersonate-User": "system:node:a", "Impersonate-Group": "system:nodes"}
    for name in "ab":
        code("GET", f"/apis/resource.k8s.io/v1/resourceslices?fieldSelector=spec.nodeName={name}", headers=node)


def limits_and_quotas(api):
    core = "/api/v1/namespaces/limited"
    api.create("/api/v1/namespaces", "limited")
    api.create(f"{core}/serviceaccounts", "default")
    api.create(f"{core}/limitranges", "range", spec={"limits": [
        {"type": "Container", "min": {"cpu": "100m"}, "default": {"cpu": "500m"}, "maxLimitRequestRatio": {"cpu": 4}},
        {"type": "Pod", "max": {"cpu": 2}}, {"type": "PersistentVolumeClaim", "max": {"storage": "4Gi"}}]})
    hard = {"pods": 2, "requests.cpu": 1, "limits.memory": "1Gi", "requests.storage": "2Gi", "secrets": 1}
    api.create(f"{core}/resourcequotas", "quota", spec={"hard": hard})
    used = {name: 0 for name in hard if name != "secrets"}
    api.done("PATCH", f"{core}/resourcequotas/quota/status", {"status": {"hard": hard, "used": used}})
    api.after_barrier(lambda: api.send("POST", f"{core}/secrets?dryRun=All", named("a"))["code"] == 403)
    api("POST", f"{core}/secrets", named("a"))
    for number, (request, limit) in enumerate([
            ({}, {}), ({}, {"memory": "512Mi"}), ({"cpu": "50m"}, {"cpu": "50m"}), ({"cpu": "100m"}, {"cpu": "450m"}),
            ({}, {"cpu": 3}), ({}, {"cpu": 1, "memory": "1Gi"})]):
        container = {"name": "c", "image": "i", "resources": {"requests": request, "limits": limit}}
        api("POST", f"{core}/pods", named(f"p{number}", {"spec": {"containers": [container]}}))
    for size in ["1Gi", "3Gi", "5Gi"]:
        spec = {"accessModes": ["ReadWriteOnce"], "storageClassName": "", "resources": {"requests": {"storage": size}}}
        api("POST", f"{core}/persistentvolumeclaims", named(size.lower(), {"spec": spec}))
    api.note("the usage", api.read(f"{core}/resourcequotas/quota")["status"])


SCENARIOS = [
    every_kind, mutated_fields, writes, patches, server_side_apply, subresources, faulty_subresources, finished_jobs,
    service_changes, respelt_quantities, resizes, deletions, lists_and_watches, reviews, access_and_admission,
    ways_around_access, limits_and_quotas]


MODES = ["RBAC", "Node", "AlwaysAllow"]


def play(scenario, servers, ledger):
    """The differences that aren't accepted."""
    real, tern = clients = [Client(server) for server in servers]
    tern.barrier()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(scenario, clients))
    # A request that only one was asked follows from an answer that differs.
    return ledger.unexpected([
        Difference(name, line, is_refusal=isinstance(answer, dict) and answer.get("code", 0) >= 400)
        for name, answer in real.answers.items() if name in tern.answers
        for line in differences(*comparable(answer, tern.answers[name]))])


@pytest.fixture(scope="module")
def ledger():
    return Ledger()


@pytest.fixture(scope="module")
def kube():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        yield kube


@pytest.fixture(scope="module")
def servers(kube):
    with real_apiserver(kube, "/real") as real:
        kube.wait_ready(real, timeout=90)
        yield real, kube.replicas[0]


def protobuf_as_go_writes_it(servers, ledger):
    bodies = [(path, url, Client(servers[0]).send("GET", url, accept=PROTOBUF)) for path, url, _ in each_object()]

    def scenario(api):
        for path, url, answer in bodies:
            if answer["code"] == 200:
                # Another name of the same length, and the resource version as a field that nobody knows.
                name = url.split("/")[-1].encode()
                body = answer["body"].replace(bytes([10, len(name)]) + name, bytes([10, len(name)]) + b"x" + name[1:], 1)
                api("POST", path + "?dryRun=All", re.sub(rb"(\*\$[-0-9a-f]{36})2", rb"\1z", body, 1), PROTOBUF, why=url)

    return play(scenario, servers, ledger)


def what_the_other_stored(kube, servers, ledger):
    options = ["--no-controllers", "--etcd-prefix=/real"]
    with Kube(masters=kube.masters, options=options) as beside:
        real, tern = Client(servers[0]), Client(beside.replicas[0])
        report = []
        for _, url, _ in each_object():
            stored = real.read(url)
            # An update that changes nothing keeps the resource version.
            report += [
                Difference(f"stored {url}", line)
                for line in differences(stored, tern.send("PUT", url, tern.read(url))["body"])]
            written = tern.send("PATCH", url, {"metadata": {"labels": {"by": "tern"}}})["body"]
            report += [Difference(f"written {url}", line) for line in differences(real.read(url), written)]
        return ledger.unexpected(report)


def authorization(kube, ledger, modes):
    def scenario(api):
        reviews = "/apis/authorization.k8s.io/v1/selfsubject"
        for user, group in [("somebody", "some"), ("system:node:a", "system:nodes"), ("system:kube-proxy", "some")]:
            headers = {"Impersonate-User": user, "Impersonate-Group": group}
            api.note(f"{user} lists", api.send("GET", "/api/v1/services", headers=headers)["code"])
            question = {"spec": {"resourceAttributes": {"verb": "list", "resource": "services"}}}
            api("POST", reviews + "accessreviews", question, headers=headers)
            role = named(user, {"rules": [{"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]})
            api("POST", "/apis/rbac.authorization.k8s.io/v1/clusterroles", role, headers=headers)
            if modes == "AlwaysAllow":
                api("POST", reviews + "rulesreviews", {"spec": {"namespace": "default"}}, headers=headers)

    options = ["--no-controllers", f"--etcd-prefix=/tern-{modes}", f"--authorization-mode={modes}"]
    with Kube(masters=kube.masters, options=options) as tern, real_apiserver(kube, f"/real-{modes}", modes) as real:
        kube.wait_ready(real, timeout=90)
        return play(scenario, (real, tern.replicas[0]), ledger)


# They run in this order whichever test asks first, because later ones find the objects that earlier ones leave.
COMPARISONS = [scenario.__name__ for scenario in [creation, *SCENARIOS]] + ["protobuf", "stored", *MODES]


@pytest.fixture(scope="module")
def compare(kube, servers, ledger):
    """Returns the unexpected differences of a comparison. Each runs once, after all that come before it."""
    steps = {it.__name__: functools.partial(play, it, servers, ledger) for it in [creation, *SCENARIOS]}
    steps["protobuf"] = functools.partial(protobuf_as_go_writes_it, servers, ledger)
    steps["stored"] = functools.partial(what_the_other_stored, kube, servers, ledger)
    steps |= {modes: functools.partial(authorization, kube, ledger, modes) for modes in MODES}
    results = {}

    def compare(name):
        for step in COMPARISONS[len(results):COMPARISONS.index(name) + 1]:
            try:
                results[step] = steps[step]()
            except Exception:
                results[step] = traceback.format_exc()
        return results[name]

    return compare


@pytest.mark.timeout(600)
@pytest.mark.parametrize("name", COMPARISONS)
@pytest.mark.slow
def test_answers_are_alike(compare, name):
    report = compare(name)
    assert not report, report


@pytest.mark.timeout(600)
@pytest.mark.slow
def test_every_accepted_difference_still_occurs(compare, ledger):
    compare(COMPARISONS[-1])
    assert not ledger.unused(), f"remove these from accepted_differences.py:\n{ledger.unused()}"


@pytest.mark.slow
def test_upstream_controllers_and_scheduler_make_pods_on_a_node():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        api, config = Client(kube.replicas[0]), f"--kubeconfig={kube.kubeconfig}"
        api("POST", "/api/v1/namespaces", named("test"))
        api("POST", "/api/v1/nodes", named("node", {"status": {
            "capacity": {"cpu": 4, "memory": "4Gi", "pods": 99}, "conditions": [{"type": "Ready", "status": "True"}]}}))
        for path in [DEPLOYMENTS, f"{APPS}/statefulsets", f"{APPS}/daemonsets", "/apis/batch/v1/namespaces/test/jobs"]:
            api("POST", path, sample(path.split("/")[-1], path.split("/")[-1]))
        api("POST", f"{CORE}/services", named("service", {"spec": {"selector": {"a": "b"}, "ports": [{"port": 80}]}}))
        kube.barrier()
        controllers = Component(
            kube, "kube-controller-manager", config, "--use-service-account-credentials", "--kube-api-qps=500",
            f"--service-account-private-key-file={kube.credentials}/sa.key")
        with controllers, Component(kube, "kube-scheduler", config) as scheduler:
            eventually(lambda: len(api.read(PODS + "?fieldSelector=spec.nodeName=node")["items"]) == 4)
            # As a kubelet would.
            for at, pod in enumerate(api.read(PODS)["items"]):
                name = pod["metadata"]["name"]
                api("PATCH", f"{PODS}/{name}/status", {"status": {
                    "phase": "Succeeded" if name.startswith("jobs") else "Running", "podIP": f"10.1.0.{at + 1}",
                    "conditions": [{"type": "Ready", "status": "True"}]}}, STRATEGIC)
            eventually(lambda: api.read(f"{DEPLOYMENTS}/deployments")["status"].get("availableReplicas"))
            eventually(lambda: api.read("/apis/batch/v1/namespaces/test/jobs/jobs")["status"].get("completionTime"))
            slices = "/apis/discovery.k8s.io/v1/namespaces/test/endpointslices"
            eventually(lambda: sum(len(s["endpoints"] or []) for s in api.read(slices)["items"]) == 3)
        # Controllers race with each other on any server; and Tern doesn't track the use of legacy tokens.
        races = r'the object has been modified|legacy-service-account-token-tracking|serviceaccount \\*"default\\*" not found'
        # The StatefulSet controller creates its pod again if it syncs before its cache has that pod.
        races += r'|requeuing: pods \\*"statefulsets-0\\*" already exists'
        errors = re.findall(r"^E\d{4} .*", controllers.log.read_text() + scheduler.log.read_text(), re.M)
        assert [line for line in errors if not re.search(races, line)] == []
