"""The official python client: every group, watches, informers' way of listing, the dynamic client, leader election."""

import base64
import concurrent.futures
import json
import queue
import subprocess
import threading
import uuid

import kubernetes
import pytest
from google.protobuf.internal.decoder import _DecodeVarint
from kubernetes.client.rest import ApiException
from kubernetes.informer import ADDED, DELETED, ERROR, MODIFIED, SharedInformer
from kubernetes.leaderelection import electionconfig, leaderelection
from kubernetes.leaderelection.resourcelock.configmaplock import ConfigMapLock

from kube import Kube
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture(scope="module")
def kube():
    with Kube() as kube:
        yield kube


@pytest.fixture(scope="module")
def client(kube):
    return kubernetes.config.new_client_from_config(str(kube.kubeconfig))


def test_every_stored_resource_can_be_listed_in_every_version(client):
    dynamic = kubernetes.dynamic.DynamicClient(client)
    seen = 0
    for resource in dynamic.resources.search():
        verbs = getattr(resource, "verbs", None) or []
        if "list" in verbs and "/" not in resource.name and not resource.kind.endswith("List"):
            listed = resource.get()
            assert listed.kind.endswith("List"), resource
            seen += 1
    assert seen > 60


def test_create_read_patch_replace_delete(client):
    core = kubernetes.client.CoreV1Api(client)
    body = kubernetes.client.V1ConfigMap(
        metadata=kubernetes.client.V1ObjectMeta(generate_name="c-", labels={"a": "b"}), data={"x": "1"})
    made = core.create_namespaced_config_map("default", body)
    name = made.metadata.name
    assert name.startswith("c-") and len(name) == 7
    assert core.patch_namespaced_config_map(name, "default", {"data": {"y": "2"}}).data == {"x": "1", "y": "2"}
    read = core.read_namespaced_config_map(name, "default")
    read.data = {"z": "3"}
    assert core.replace_namespaced_config_map(name, "default", read).data == {"z": "3"}
    with pytest.raises(ApiException) as refused:
        core.replace_namespaced_config_map(name, "default", read)
    assert refused.value.status == 409
    assert core.delete_namespaced_config_map(name, "default").status == "Success"
    with pytest.raises(ApiException) as gone:
        core.read_namespaced_config_map(name, "default")
    assert gone.value.status == 404


def test_a_list_in_pages_is_of_one_moment(client):
    core = kubernetes.client.CoreV1Api(client)
    space = "pages-" + uuid.uuid4().hex[:6]
    core.create_namespace({"metadata": {"name": space}})
    for at in range(25):
        core.create_namespaced_secret(space, {"metadata": {"name": f"s{at:02}"}})
    names, token, revisions = [], None, set()
    while True:
        page = core.list_namespaced_secret(space, limit=10, _continue=token)
        names += [item.metadata.name for item in page.items]
        revisions.add(page.metadata.resource_version)
        token = page.metadata._continue
        if not token:
            break
        # Comes too late for this list.
        core.create_namespaced_secret(space, {"metadata": {"generateName": "t"}})
    assert names == [f"s{at:02}" for at in range(25)]
    assert len(revisions) == 1


def fields(message, number):
    """Of a protobuf message that has only texts and messages."""
    at = 0
    while at < len(message):
        tag = message[at]
        length, at = _DecodeVarint(message, at + 1)
        assert tag & 7 == 2 and at + length <= len(message)
        if tag >> 3 == number:
            yield message[at:at + length]
        at += length


@pytest.mark.parametrize("shape", ["", ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"])
def test_a_long_list_is_streamed_in_json_and_in_protobuf(client, shape):
    core = kubernetes.client.CoreV1Api(client)
    space, names = "long-" + uuid.uuid4().hex[:6], [f"s{at}" for at in range(8)]
    core.create_namespace({"metadata": {"name": space}})
    for name in names:
        core.create_namespaced_secret(space, {"metadata": {"name": name}, "stringData": {"a": "x" * 50_000}})

    def listed(encoding):
        answer = client.rest_client.pool_manager.request(
            "GET", f"{client.configuration.host}/api/v1/namespaces/{space}/secrets",
            headers={"Accept": f"application/{encoding}{shape}"})
        assert "content-length" not in answer.headers
        assert (len(answer.data) < 50_000) == bool(shape)
        return answer.data

    assert [item["metadata"]["name"] for item in json.loads(listed("json"))["items"]] == names
    [message] = fields(listed("vnd.kubernetes.protobuf").removeprefix(b"k8s\0"), 2)
    assert [next(fields(next(fields(item, 1)), 1)).decode() for item in fields(message, 2)] == names


def test_a_watch_goes_on_where_it_ended(client):
    core = kubernetes.client.CoreV1Api(client)
    space = "watch-" + uuid.uuid4().hex[:6]
    core.create_namespace({"metadata": {"name": space}})
    start = core.list_namespaced_secret(space).metadata.resource_version
    for at in range(10):
        core.create_namespaced_secret(space, {"metadata": {"name": f"s{at}"}})
    seen = []
    watch = kubernetes.watch.Watch()
    for event in watch.stream(core.list_namespaced_secret, space, resource_version=start, timeout_seconds=10):
        seen.append((event["type"], event["object"].metadata.name))
        if len(seen) == 4:
            break
    version = watch.resource_version
    for event in kubernetes.watch.Watch().stream(
            core.list_namespaced_secret, space, resource_version=version, timeout_seconds=10):
        seen.append((event["type"], event["object"].metadata.name))
        if len(seen) == 10:
            break
    assert seen == [("ADDED", f"s{at}") for at in range(10)]


def test_a_watch_has_one_line_for_each_event_whoever_asks(client):
    answer = client.rest_client.pool_manager.request(
        "GET", client.configuration.host + "/api/v1/namespaces?watch=1&timeoutSeconds=1&pretty=true",
        headers={"User-Agent": "curl/8.0"})
    events = [json.loads(line) for line in answer.data.splitlines()]
    assert {event["object"]["metadata"]["name"] for event in events} >= {"default", "kube-system"}


# One object of each group that keeps any, as small as may be. Webhooks and policies are refused as yet.
POD_SPEC = {"containers": [{"name": "c", "image": "i"}]}
POD_TEMPLATE = {"metadata": {"labels": {"a": "b"}}, "spec": POD_SPEC}
SIGNING_REQUEST = subprocess.run(
    "openssl req -new -newkey rsa:2048 -nodes -subj /CN=jane -keyout /dev/null".split(), capture_output=True).stdout
OF_EACH_GROUP = {
    ("apiextensions.k8s.io/v1", "CustomResourceDefinition"): {
        "metadata": {"name": "informed.example.com"},
        "spec": {"group": "example.com", "scope": "Cluster", "names": {"plural": "informed", "kind": "Informed"},
                 "versions": [{"name": "v1", "served": True, "storage": True,
                               "schema": {"openAPIV3Schema": {"type": "object"}}}]}},
    ("apiregistration.k8s.io/v1", "APIService"): {
        "metadata": {"name": "v1.informed.example"},
        "spec": {"group": "informed.example", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1}},
    ("certificates.k8s.io/v1", "CertificateSigningRequest"): {
        "spec": {"request": base64.b64encode(SIGNING_REQUEST).decode(), "signerName": "example.com/signer",
                 "usages": ["client auth"]}},
    ("v1", "ConfigMap"): {"data": {"k": "v"}},
    ("apps/v1", "Deployment"): {"spec": {"selector": {"matchLabels": {"a": "b"}}, "template": POD_TEMPLATE}},
    ("autoscaling/v2", "HorizontalPodAutoscaler"): {
        "spec": {"maxReplicas": 3, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"}}},
    ("batch/v1", "CronJob"): {
        "spec": {"schedule": "@daily", "jobTemplate": {
            "spec": {"template": {"spec": {**POD_SPEC, "restartPolicy": "Never"}}}}}},
    ("coordination.k8s.io/v1", "Lease"): {"spec": {"holderIdentity": "me", "leaseDurationSeconds": 10}},
    ("discovery.k8s.io/v1", "EndpointSlice"): {"addressType": "IPv4", "endpoints": [{"addresses": ["10.1.2.3"]}]},
    ("events.k8s.io/v1", "Event"): {
        "eventTime": "2026-01-01T00:00:00.000000Z", "reportingController": "example.com/test",
        "reportingInstance": "one", "action": "Test", "reason": "Tested", "type": "Normal",
        "regarding": {"kind": "Pod", "namespace": "default", "name": "p"}},
    ("flowcontrol.apiserver.k8s.io/v1", "FlowSchema"): {
        "spec": {"matchingPrecedence": 900, "priorityLevelConfiguration": {"name": "catch-all"}}},
    ("networking.k8s.io/v1", "NetworkPolicy"): {"spec": {"podSelector": {}, "policyTypes": ["Ingress"]}},
    ("node.k8s.io/v1", "RuntimeClass"): {"handler": "h"},
    ("policy/v1", "PodDisruptionBudget"): {
        "spec": {"minAvailable": "50%", "selector": {"matchLabels": {"a": "b"}}}},
    ("rbac.authorization.k8s.io/v1", "Role"): {
        "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]},
    ("resource.k8s.io/v1", "DeviceClass"): {"spec": {}},
    ("scheduling.k8s.io/v1", "PriorityClass"): {"value": 7},
    ("storage.k8s.io/v1", "StorageClass"): {"provisioner": "example.com/disk"},
}


def typed_lists(client):
    """For each kind that has a stable version: the client's function that lists all there are."""
    for name in dir(kubernetes.client):
        if name.endswith("V1Api") or name == "AutoscalingV2Api":
            api = getattr(kubernetes.client, name)(client)
            for method in dir(api):
                everywhere = method.endswith("_for_all_namespaces") or "_namespaced_" not in method
                # Component statuses can't be watched, at any server.
                if method.startswith("list_") and everywhere and not method.endswith(("_info", "_component_status")):
                    yield getattr(api, method)


def test_informers_of_every_kind_follow_what_is_done(kube, client):
    """They check what they get by the client's models: a required member that is missing is an error."""
    seen, faults = {ADDED: set(), MODIFIED: set(), DELETED: set()}, []

    def note(event):
        return lambda it: seen[event].add(type(it).__name__) if "informed" in it.metadata.name else None

    informers = []
    for function in typed_lists(client):
        # The server ends each watch after this time, and the informer lists anew: only so it can be stopped.
        informer = SharedInformer(function, resync_period=3)
        for event in seen:
            informer.add_event_handler(event, note(event))
        informer.add_event_handler(ERROR, lambda error, name=function.__name__: faults.append((name, repr(error))))
        informer.start()
        informers.append(informer)
    assert len(informers) > 40
    dynamic = kubernetes.dynamic.DynamicClient(client)

    def name(body):
        return body["metadata"]["name"]

    def each(act, event):
        for (version, kind), content in OF_EACH_GROUP.items():
            resource = dynamic.resources.get(api_version=version, kind=kind)
            act(resource, {"apiVersion": version, "kind": kind, "metadata": {"name": "informed"}, **content},
                {"namespace": "default"} if resource.namespaced else {})

        def missing():
            return [kind for _, kind in OF_EACH_GROUP if not any(it.endswith(kind) for it in set(seen[event]))]

        eventually(lambda: not missing(), what=lambda: (event, missing(), faults))

    try:
        each(lambda resource, body, space: resource.create(body=body, **space), ADDED)
        patch = {"metadata": {"labels": {"changed": "yes"}}}
        each(lambda resource, body, space: resource.patch(
            name=name(body), body=patch, content_type="application/merge-patch+json", **space), MODIFIED)
        each(lambda resource, body, space: resource.replace(body=resource.get(name=name(body), **space)), MODIFIED)
        each(lambda resource, body, space: resource.delete(name=name(body), **space), DELETED)
        # The next test must not discover the deleted CRD and APIService.
        kube.barrier()
        assert not faults
    finally:
        with concurrent.futures.ThreadPoolExecutor(len(informers)) as pool:
            list(pool.map(SharedInformer.stop, informers))


def test_the_dynamic_client_applies_on_the_server(client):
    dynamic = kubernetes.dynamic.DynamicClient(client)
    deployments = dynamic.resources.get(api_version="apps/v1", kind="Deployment")
    body = {
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "applied"},
        "spec": {
            "selector": {"matchLabels": {"a": "b"}},
            "template": {
                "metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "i"}]}}}}
    made = deployments.server_side_apply(body=body, name="applied", namespace="default", field_manager="test")
    assert made.spec.replicas == 1
    assert [m.manager for m in made.metadata.managedFields] == ["test"]


class MortalLock(ConfigMapLock):
    """Its candidate can be made to end as if its process were killed: it renews no more, and says nothing."""

    is_dead = False

    def get(self, name, namespace):
        if self.is_dead:
            raise SystemExit
        return super().get(name, namespace)


def test_leader_election_has_one_leader_at_a_time_and_then_the_next(kube):
    kubernetes.config.load_kube_config(str(kube.kubeconfig))
    leaders = queue.Queue()
    locks = {name: MortalLock("elected", "default", name) for name in ("one", "two")}
    for name, lock in locks.items():
        config = electionconfig.Config(
            lock, lease_duration=3, renew_deadline=2, retry_period=1,
            onstarted_leading=lambda name=name: leaders.put(name), onstopped_leading=None)
        threading.Thread(target=leaderelection.LeaderElection(config).run, daemon=True).start()
    first = leaders.get(timeout=10)
    # Longer than the lease, which it has to renew meanwhile.
    with pytest.raises(queue.Empty):
        leaders.get(timeout=4)
    locks[first].is_dead = True
    assert {first, leaders.get(timeout=10)} == {"one", "two"}
    for lock in locks.values():
        lock.is_dead = True
