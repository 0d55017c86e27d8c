"""Definitions as operators ship them, and the objects that people make by them, with the real kubectl. Texts are
kube-apiserver's. There are two replicas: what one was told, the other serves."""

import concurrent.futures
import json
import re
import subprocess

import pytest

from brokers import BROKER, DEFINITION
from kube import KUBECTL, Kube
from polling import eventually
from upstream import APPLY, Client

pytestmark = pytest.mark.tern

NAME = "brokers.mq.example.com"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"


@pytest.fixture(scope="module")
def kube():
    with Kube(replicas=2) as kube:
        assert kube.apply(DEFINITION) == f"customresourcedefinition.apiextensions.k8s.io/{NAME} created\n"
        kube.wait_until_served(NAME)
        yield kube
        assert all(replica.is_running for replica in kube.replicas), kube.replicas[0].log_tail()


@pytest.fixture
def n(kube, request):
    name = "t-" + re.sub("[^a-z0-9]+", "-", request.node.name.lower())[-50:].strip("-")
    kube.kubectl("create", "namespace", name)
    return ["-n", name]


def moved(group):
    """The definition in another group, for tests that change it."""
    # kubectl remembers for a while what is in a category, and fails when some of it is gone.
    return DEFINITION.replace("mq.example.com", group).replace("- messaging\n", "- elsewhere\n")


def changed(**changes):
    """The broker with other members of its spec; None takes one away."""
    import yaml

    broker = yaml.safe_load(BROKER)
    for name, value in changes.items():
        if value is None:
            del broker["spec"][name]
        else:
            broker["spec"][name] = value
    return json.dumps(broker)


# The definition


def test_a_second_apply_changes_nothing(kube):
    def version():
        return kube.get("crd", NAME)["metadata"]["resourceVersion"]

    before = version()
    assert kube.apply(DEFINITION).endswith(f"{NAME} unchanged\n")
    assert version() == before
    assert kube.apply(DEFINITION, "--server-side", "--force-conflicts").endswith(f"{NAME} serverside-applied\n")
    before = version()
    assert kube.apply(DEFINITION, "--server-side").endswith(f"{NAME} serverside-applied\n")
    assert version() == before


def test_it_is_served_at_once_at_both_replicas(kube, n):
    # On open connections: kubectl's start would give the replicas time.
    first, second = clients = [Client(replica) for replica in kube.replicas]
    path = "/apis/second.example.com/v1/brokers"
    assert [client.send("GET", path)["code"] for client in clients] == [404, 404]
    url = f"{DEFINITIONS}/brokers.second.example.com?fieldManager=a"
    assert first.send("PATCH", url, moved("second.example.com").encode(), APPLY)["code"] == 201
    assert [client.read(path)["kind"] for client in (second, first)] == ["BrokerList"] * 2
    assert second.send("GET", path.replace("v1", "v9"))["code"] == 404
    kube.wait_until_served("brokers.second.example.com")
    kube.kubectl("create", "-f", "-", *n, input=BROKER.replace("mq.example", "second.example"), replica=1)
    assert "orders" in kube.kubectl("get", "brokers.second.example.com", *n)
    kube.kubectl("delete", "crd", "brokers.second.example.com")
    kube.barrier()


def test_a_metadata_watch_omits_managed_fields_only_for_whoever_asks(kube, n):
    api, path = Client(kube.replicas[0]), f"/apis/mq.example.com/v1/namespaces/{n[1]}/brokers"
    start = api.read(path)["metadata"]["resourceVersion"]
    created = api.done("POST", path, changed().encode())
    labelled = api.done("PATCH", f"{path}/orders", {"metadata": {"labels": {"team": "shop"}}})
    api.done("DELETE", f"{path}/orders")
    api.barrier()

    watch = f"{path}?watch=1&timeoutSeconds=1&resourceVersion={start}"
    accept = "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"
    lean = api.read(f"{watch}&tern.dev/noManagedFields=true", accept=accept)
    full = api.read(watch, accept=accept)

    assert [event["type"] for event in full] == ["ADDED", "MODIFIED", "DELETED"]
    assert [event["object"] for event in full[:2]] == [
        {"apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadata", "metadata": each["metadata"]}
        for each in (created, labelled)
    ]
    assert all(event["object"]["metadata"].pop("managedFields") for event in full)
    assert lean == full


def test_lists_succeed_while_the_schema_changes(kube):
    # The group sorts after mq.example.com, so kubectl never takes it for a plain `brokers`.
    name = "brokers.updated.example.com"
    kube.apply(moved("updated.example.com"))
    kube.wait_until_served(name)
    writer, reader = Client(kube.replicas[0]), Client(kube.replicas[0])

    def change_schema():
        path = "/spec/versions/0/schema/openAPIV3Schema/description"
        for number in range(10):
            patch = [{"op": "replace", "path": path, "value": f"Revision {number}."}]
            writer.done("PATCH", f"{DEFINITIONS}/{name}", patch, "application/json-patch+json")

    with concurrent.futures.ThreadPoolExecutor() as pool:
        changes = pool.submit(change_schema)
        codes = set()
        while not (codes and changes.done()):
            codes.add(reader.send("GET", "/apis/updated.example.com/v1/brokers")["code"])
        changes.result()

    assert codes == {200}
    kube.kubectl("delete", "crd", name)
    kube.barrier()


def test_discovery_and_explain(kube):
    resources = kube.kubectl("api-resources", "--api-group=mq.example.com")
    assert re.search(r"^brokers +brk +mq.example.com/v1 +true +Broker$", resources, re.M)
    assert "brokers.mq.example.com" in kube.kubectl("api-resources", "--categories=messaging", "-o", "name")
    said = kube.kubectl("explain", "brokers.spec.listeners")
    assert "VERSION:    v1\n" in said and "FIELD: listeners <[]Object>" in said
    assert re.search(r"^ +port\t<integer> -required-$", said, re.M)
    assert re.search(r"^ +protocol\t<string>\n +enum: AMQP, MQTT, STOMP", said, re.M)
    assert "minVersion" in kube.kubectl("explain", "brk", "--recursive")


def test_mistakes_in_a_definition_are_named(kube):
    said = kube.refused("apply", "-f", "-", input=moved("a.example.com").replace("name: brokers.a", "name: other.a"))
    assert 'metadata.name: Invalid value: "other.a.example.com": must be spec.names.plural+"."+spec.group' in said
    said = kube.refused("apply", "-f", "-", input=moved("b.example.com").replace("default: 3", "default: 12"))
    assert ("properties[spec].properties[replicas].default: Invalid value: 12:  in body should be less than or "
            "equal to 9") in said


# Its objects


def test_create_complete_and_print(kube, n):
    assert kube.apply(BROKER, *n) == "broker.mq.example.com/orders created\n"
    made = kube.get("brk", "orders", *n)
    # kubectl sends lists again that the server has completed, and says "configured" against any server.
    kube.apply(BROKER, *n)
    assert kube.get("brk", "orders", *n) == made
    spec = made["spec"]
    assert spec["replicas"] == 3 and spec["issuerRef"] == {"name": "internal", "kind": "Issuer"}
    assert spec["listeners"][0] == {
        "name": "plain", "port": 5672, "protocol": "AMQP", "tls": {"minVersion": "1.2"}}
    assert spec["listeners"][1]["tls"] == {"minVersion": "1.2", "secretName": "things"}
    assert spec["config"] == {"channel_max": 2047, "log.level": "info"}
    assert spec["template"] == {"spec": {"anything": ["at", {"all": True}]}}
    header, row = [line.split() for line in kube.kubectl("get", "brokers", *n).splitlines()]
    assert header == ["NAME", "REPLICAS", "READY", "AGE"]
    assert row[:2] == ["orders", "3"] and len(row) == 3
    assert "ISSUER" in kube.kubectl("get", "messaging", "-o", "wide", *n)
    assert re.search(r"^ +Listeners:$", kube.kubectl("describe", "broker", "orders", *n), re.M)


def test_both_versions_show_the_same_object(kube, n):
    kube.apply(BROKER, *n)
    done = kube.run("get", "brokers.v1beta1.mq.example.com", "orders", "-o", "json", *n)
    assert "Warning: mq.example.com/v1beta1 Broker is deprecated; use mq.example.com/v1 Broker" in done.stderr
    older = json.loads(done.stdout)
    newer = kube.get("brokers.v1.mq.example.com", "orders", *n)
    assert older["apiVersion"] == "mq.example.com/v1beta1" and older["spec"] == newer["spec"]
    assert older["metadata"]["uid"] == newer["metadata"]["uid"]


def test_apply_on_the_server_merges_by_keys(kube, n):
    assert kube.apply(BROKER, "--server-side", *n) == "broker.mq.example.com/orders serverside-applied\n"
    before = kube.get("broker", "orders", *n)["metadata"]["resourceVersion"]
    kube.apply(BROKER, "--server-side", *n)
    assert kube.get("broker", "orders", *n)["metadata"]["resourceVersion"] == before
    mine = """\
apiVersion: mq.example.com/v1
kind: Broker
metadata: {name: orders}
spec:
  listeners: [{name: mine, port: 7000}]
  config: {mine: 1}
"""
    kube.apply(mine, "--server-side", "--field-manager=me", *n)
    spec = kube.get("broker", "orders", *n)["spec"]
    assert [it["name"] for it in spec["listeners"]] == ["plain", "things", "mine"]
    assert spec["config"] == {"channel_max": 2047, "log.level": "info", "mine": 1}
    conflict = kube.refused(
        "apply", "--server-side", "--field-manager=me", "-f", "-", *n, input=mine.replace("mine, port", "plain, port"))
    assert 'conflict with "kubectl": .spec.listeners[name="plain"].port' in conflict


def test_patch_scale_and_status(kube, n):
    kube.apply(BROKER, *n)
    said = kube.kubectl("patch", "broker", "orders", "--type=merge", "-p", '{"spec":{"plugins":["shovel"]}}', *n)
    assert said == "broker.mq.example.com/orders patched\n"
    assert "accepted media types include: application/json-patch+json, application/merge-patch+json" in (
        kube.refused("patch", "broker", "orders", "-p", '{"spec":{"replicas":1}}', *n))
    assert kube.kubectl("scale", "broker/orders", "--replicas=5", *n) == "broker.mq.example.com/orders scaled\n"
    ready = {
        "type": "Ready", "status": "True", "reason": "Up", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}
    status = {"replicas": 2, "selector": "app=orders", "conditions": [ready]}
    # A status by the way of the whole object is passed over.
    kube.kubectl("patch", "broker", "orders", "--type=merge", "-p", json.dumps({"status": status}), *n)
    broker = kube.get("broker", "orders", *n)
    assert "status" not in broker and broker["spec"]["replicas"] == 5 and broker["metadata"]["generation"] == 3
    kube.kubectl(
        "patch", "broker", "orders", "--subresource=status", "--type=merge", "-p", json.dumps({"status": status}), *n)
    assert "condition met" in kube.kubectl("wait", "broker/orders", "--for=condition=Ready", "--timeout=40s", *n)
    scale = kube.get("broker", "orders", "--subresource=scale", *n)
    assert scale["kind"] == "Scale" and scale["spec"] == {"replicas": 5}
    assert scale["status"] == {"replicas": 2, "selector": "app=orders"}
    assert kube.get("broker", "orders", *n)["metadata"]["generation"] == 3


def test_field_selectors(kube, n):
    kube.apply(BROKER, *n)
    kube.apply(BROKER.replace("orders", "mail").replace("internal", "public"), *n)

    def names(selector):
        return kube.kubectl("get", "brokers", "--field-selector", selector, "-o", "name", *n).split()

    assert names("spec.issuerRef.name=public") == ["broker.mq.example.com/mail"]
    assert names("spec.version=4.1,metadata.name!=mail") == ["broker.mq.example.com/orders"]
    said = kube.refused("get", "brokers", "--field-selector", "spec.replicas=3", *n)
    assert "field label not supported: spec.replicas" in said


def test_watch(kube, n):
    kube.apply(BROKER, *n)
    # Watched at one replica, changed at the other.
    watch = subprocess.Popen(
        [KUBECTL, f"--server={kube.replicas[1].url}", f"--kubeconfig={kube.kubeconfig}", "get", "brokers", "--watch",
         "--output-watch-events", "-o", "jsonpath={.type} {.object.spec.replicas}{\"\\n\"}", *n],
        stdout=subprocess.PIPE, text=True)
    try:
        assert watch.stdout.readline() == "ADDED 3\n"
        kube.kubectl("scale", "broker/orders", "--replicas=7", *n)
        kube.kubectl("delete", "broker", "orders", *n)
        assert [watch.stdout.readline() for _ in range(2)] == ["MODIFIED 7\n", "DELETED 7\n"]
    finally:
        watch.kill()


def test_what_the_schema_forbids(kube, n):
    def said(**changes):
        return kube.refused("create", "-f", "-", *n, input=changed(**changes))

    assert said(version="four") == (
        'The Broker "orders" is invalid: spec.version: Invalid value: "four": '
        "spec.version in body should match '^\\d+\\.\\d+(\\.\\d+)?$'\n")
    assert "spec.version: Required value" in said(version=None)
    wrong = said(listeners=[{"name": "a", "port": 0, "protocol": "HTTP"}], replicas=12)
    assert ("* spec.listeners[0].port: Invalid value: 0: "
            "spec.listeners[0].port in body should be greater than or equal to 1") in wrong
    assert '* spec.listeners[0].protocol: Unsupported value: "HTTP": supported values: "AMQP", "MQTT", "STOMP"' in wrong
    assert "* spec.replicas: Invalid value: 12: spec.replicas in body should be less than or equal to 9" in wrong
    assert 'spec.listeners[1]: Duplicate value: {"name":"a"}' in said(
        listeners=[{"name": "a", "port": 1}, {"name": "a", "port": 2}])
    assert 'spec.plugins[1]: Duplicate value: "x"' in said(plugins=["x", "x"])
    assert "spec.listeners: Too many: 9: must have at most 8 items" in said(
        listeners=[{"name": f"a{at}", "port": 1} for at in range(9)])
    assert 'must be of type integer: "string"' in said(replicas="3")
    assert "must validate one and only one schema (oneOf)" in said(policy={"all": True, "matching": "x"})
    assert "spec.service.kind: Required value" in said(service={"apiVersion": "v1"})
    kube.kubectl("create", "-f", "-", *n, input=changed(maintenance={"day": "Sunday"}, policy={"all": True}))


def test_what_the_schema_does_not_know_is_dropped(kube, n):
    body = changed(colour="red")
    said = kube.refused("create", "-f", "-", *n, input=body)
    assert 'strict decoding error: unknown field "spec.colour"' in said
    done = kube.run("create", "--validate=warn", "-f", "-", *n, input=body)
    assert done.returncode == 0 and 'Warning: unknown field "spec.colour"' in done.stderr
    assert "colour" not in kube.get("broker", "orders", *n)["spec"]


# The end


def test_deleting_the_definition_takes_its_objects_and_its_api(kube, n):
    # It stays, and sorts after mq.example.com so that other tests do not get it for a plain `brokers`.
    group = "removed.example.com"
    broker = BROKER.replace("mq.example.com", group)
    kube.apply(moved(group))
    kube.kubectl("get", "--raw", f"/apis/{group}/v1/brokers")
    kube.wait_until_served(f"brokers.{group}")
    kube.apply(broker, *n)
    held = broker.replace("name: orders\n", "name: held\n  finalizers: [example.com/wait]\n")
    kube.apply(held, *n)
    kube.kubectl("delete", "crd", f"brokers.{group}", "--wait=false")
    eventually(lambda: '"create"' not in kube.kubectl("get", "--raw", f"/apis/{group}/v1"))
    refused = (
        f'Error from server (Forbidden): error when creating "STDIN": brokers.{group} "late" is forbidden: '
        "create not allowed while custom resource definition is terminating\n")
    late = broker.replace("name: orders", "name: late")
    assert kube.refused("create", "-f", "-", *n, input=late) == refused
    eventually(lambda: "orders" not in kube.kubectl("get", f"brokers.{group}", *n))
    # The last one goes when its owner lets it, and with it the definition.
    assert kube.get(f"brokers.{group}", "held", *n)["metadata"]["deletionTimestamp"]
    kube.kubectl("patch", f"brokers.{group}", "held", "--type=merge", "-p", '{"metadata":{"finalizers":null}}', *n)
    kube.kubectl("wait", f"crd/brokers.{group}", "--for=delete", "--timeout=40s")
    kube.barrier()
    for replica in (0, 1):
        assert "(NotFound)" in kube.run("get", "--raw", f"/apis/{group}/v1/brokers", replica=replica).stderr
    # The same again begins with nothing.
    kube.apply(moved(group))
    kube.wait_until_served(f"brokers.{group}")
    assert "No resources found" in kube.run("get", f"brokers.{group}", "-A").stderr
