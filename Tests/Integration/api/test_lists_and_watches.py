"""Lists, watches and allocations that begin at one replica and go on at another, or under another schema."""

import base64
import contextlib
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import Cluster, tern_binary
from etcdctl import Etcdctl
from kube import Kube
from upstream import CRDS, TABLE, Client

pytestmark = pytest.mark.tern

WATCH_LIST = "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"


@pytest.fixture(scope="module")
def kube():
    options = ["--service-cluster-ip-range=10.96.0.0/29", "--service-node-port-range=20000-20002"]
    with Cluster(size=1) as masters, Kube(replicas=2, masters=masters, options=options) as kube:
        yield kube


@pytest.fixture
def one(kube):
    return Client(kube.replicas[0])


@pytest.fixture
def other(kube):
    return Client(kube.replicas[1])


@pytest.fixture
def secrets(one):
    """The path of a, b, c and d, in a namespace of their own."""
    space = one("POST", "/api/v1/namespaces", {"metadata": {"generateName": "n"}})["metadata"]["name"]
    path = f"/api/v1/namespaces/{space}/secrets"
    for name in "abcd":
        add(one, path, name)
    return path


def add(api, path, name, **rest):
    return version(api.create(path, name, **rest))


def version(found):
    return found["metadata"]["resourceVersion"]


def names(found):
    return "".join(item["metadata"]["name"] for item in found["items"])


@contextlib.contextmanager
def watch(kube, path, query, accept="application/json"):
    """Events from the second replica, as they come. A watch that stays silent fails the test."""
    with contextlib.closing(Client(kube.replicas[1]).connection) as connection:
        connection.timeout = 5
        connection.request("GET", f"{path}?watch=1&{query}", headers={"Accept": accept})
        response = connection.getresponse()
        assert response.status == 200, response.read()
        yield map(json.loads, response)


def test_a_list_goes_on_at_another_replica_as_it_was(one, other, secrets):
    first = one.read(f"{secrets}?limit=1")
    one("DELETE", f"{secrets}/b")
    second = other.read(f"{secrets}?limit=1&continue={first['metadata']['continue']}")
    assert (names(second), version(second)) == ("b", version(first))
    assert second["metadata"]["remainingItemCount"] == 2
    at = f"{secrets}?resourceVersion={version(first)}"
    assert names(other.read(f"{at}&resourceVersionMatch=Exact")) == "abcd"
    assert names(other.read(f"{at}&limit=9")) == "abcd"
    assert names(other.read(secrets)) == "acd"


def test_a_list_goes_on_with_a_token_as_kube_apiserver_writes_it(one, secrets):
    token = {"v": "meta.k8s.io/v1", "rv": int(version(one.read(secrets))), "start": "/b\0"}
    text = base64.urlsafe_b64encode(json.dumps(token).encode()).decode().rstrip("=")
    assert names(one.read(f"{secrets}?continue={text}")) == "cd"


def test_a_version_of_the_future_is_waited_for_and_then_called_too_large(one, secrets):
    status = one.read(f"{secrets}?resourceVersion={2**63 - 1}")
    assert (status["code"], status["details"]["causes"][0]["reason"]) == (504, "ResourceVersionTooLarge")


def test_what_is_compacted_has_expired_and_the_rest_of_a_list_can_still_be_had(kube, one, secrets):
    first = one.read(f"{secrets}?limit=2")
    add(one, secrets, "e")
    Etcdctl(kube.masters.endpoints).run("compact", add(one, secrets, "f"))
    # One that was there all along would still know.
    kube.replicas[1].kill()
    kube.replicas[1].start()
    kube.wait_ready(kube.replicas[1])
    late = Client(kube.replicas[1])

    status = late.read(f"{secrets}?continue={first['metadata']['continue']}")
    assert (status["code"], status["reason"]) == (410, "Expired")
    assert names(late.read(f"{secrets}?continue={status['metadata']['continue']}")) == "cdef"
    at = f"resourceVersion={version(first)}"
    assert late.read(f"{secrets}?{at}&resourceVersionMatch=Exact")["code"] == 410
    assert names(late.read(f"{secrets}?{at}&resourceVersionMatch=NotOlderThan")) == "abcdef"
    with watch(kube, secrets, at) as events:
        assert [(event["type"], event["object"]["code"]) for event in events] == [("ERROR", 410)]


def test_initial_events_end_with_a_bookmark_and_changes_follow(kube, one, secrets):
    with watch(kube, secrets, WATCH_LIST) as events:
        assert [next(events)["object"]["metadata"]["name"] for _ in range(4)] == list("abcd")
        assert next(events)["object"]["metadata"]["annotations"] == {"k8s.io/initial-events-end": "true"}
        assert add(one, secrets, "e") == version(next(events)["object"])


def test_a_bookmark_before_the_end_carries_a_watch_past_what_it_does_not_select(kube, one, secrets):
    start, last = add(one, secrets, "e"), add(one, secrets, "f")
    query = f"resourceVersion={start}&labelSelector=none&allowWatchBookmarks=true&timeoutSeconds=4"
    with watch(kube, secrets, query) as events:
        event = next(events)
    assert event["type"] == "BOOKMARK" and int(version(event["object"])) >= int(last)


def test_a_watch_of_tables_names_its_columns_once(kube, secrets):
    with watch(kube, secrets, "", accept=TABLE) as events:
        tables = [next(events)["object"] for _ in range(2)]
    assert [table["rows"][0]["cells"][0] for table in tables] == ["a", "b"]
    assert [bool(table.get("columnDefinitions")) for table in tables] == [True, False]


def test_repeated_lists_are_the_same_in_each_form_and_show_each_write(one, secrets):
    metadata = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"
    for name in "efg":
        add(one, secrets, name, data={"long": "A" * 400_000})
    for label in "xy":
        one.done("PATCH", f"{secrets}/b", {"metadata": {"labels": {"label": label}}})
        for accept in ("application/json", metadata):
            first, *later = (one.read(secrets, accept=accept)["items"] for _ in range(3))
            assert later == [first, first]
            assert (first[1]["metadata"]["labels"], "data" in first[4]) == ({"label": label}, accept != metadata)


@pytest.mark.parametrize("load", [
    "watch --watchers=50", "list --objects=300", "list --objects=300 --encoding=protobuf", "list --objects=300 --gzip",
    "watch-list --objects=300", "watch-list --objects=300 --encoding=protobuf", "lease --encoding=protobuf", "status",
    "apply", "start --encoding=protobuf",
])
def test_the_load_generator_has_no_failed_request_and_finds_events_alike_and_lists_whole(kube, load):
    options = f"{load} --clients=2 --connections=2 --duration=0.3 --output=json".split()
    output = subprocess.check_output([tern_binary(), "bench-api", *options, "--kubeconfig", kube.kubeconfig])
    assert json.loads(output)["errors"] == 0


def test_a_collection_is_deleted_page_by_page(one, other, secrets):
    first = one("DELETE", f"{secrets}?limit=2&dryRun=All")
    assert names(first) == "ab"
    add(one, secrets, "e")
    assert names(other("DELETE", f"{secrets}?continue={first['metadata']['continue']}")) == "cd"
    assert names(one.read(secrets)) == "abe"


def test_a_collection_is_not_deleted_beyond_what_was_asked_for(one, secrets):
    for query in ["continue=odd", "resourceVersion=odd"]:
        assert one.send("DELETE", f"{secrets}?{query}")["code"] == 400
    seen = version(one.read(secrets))
    add(one, secrets, "e")
    one("DELETE", f"{secrets}?resourceVersion={seen}&resourceVersionMatch=Exact")
    assert names(one.read(secrets)) == "e"


def define(kube, group, **fields):
    """Makes or changes the definition of things with these fields; their path, once both replicas know."""
    schema = {"type": "object", "properties": {"colour": {"type": "string"}, **fields}}
    # It shows which definition a replica goes by.
    column = {"name": "-".join(["has", *fields]), "type": "string", "jsonPath": ".colour"}
    spec = {"group": group, "scope": "Cluster", "names": {"plural": "things", "kind": "Thing"}, "versions": [{
        "name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema},
        "selectableFields": [{"jsonPath": ".colour"}], "additionalPrinterColumns": [column]}]}
    api, name, path = Client(kube.replicas[0]), f"things.{group}", f"/apis/{group}/v1/things"
    if api.send("PATCH", f"{CRDS}/{name}", {"spec": spec})["code"] != 200:
        add(api, CRDS, name, spec=spec)
    api.wait_until_served(name)
    for api in map(Client, kube.replicas):
        assert repr(column["name"]) in str(api.read(path, accept=TABLE))
    return path


def test_a_field_that_a_definition_gains_reaches_those_who_watch(kube, one):
    path = define(kube, "gains.io")
    start = version(one.read(path))
    with watch(kube, path, f"resourceVersion={start}") as old:
        define(kube, "gains.io", size={"type": "integer"})
        add(one, path, "a", apiVersion="gains.io/v1", kind="Thing", size=3)
        # It may end instead: its client comes again.
        event = next(old, None)
    with watch(kube, path, f"resourceVersion={start}") as new:
        assert next(new)["object"].get("size") == 3
    assert event is None or event["object"].get("size") == 3


def test_a_default_that_a_definition_gains_can_be_selected_by(kube, one):
    path = define(kube, "defaults.io")
    add(one, path, "a", apiVersion="defaults.io/v1", kind="Thing")
    assert names(one.read(f"{path}?fieldSelector=colour=red")) == ""
    assert [one.read(path)["items"][0].get("colour") for _ in range(3)] == [None] * 3
    define(kube, "defaults.io", colour={"type": "string", "default": "red"})
    assert one.read(f"{path}/a")["colour"] == one.read(path)["items"][0]["colour"] == "red"
    assert names(one.read(f"{path}?fieldSelector=colour=red")) == "a"


def test_a_watch_ends_with_its_definition(kube, one):
    path = define(kube, "goes.io")
    start = add(one, path, "a", apiVersion="goes.io/v1", kind="Thing")
    with watch(kube, path, f"resourceVersion={start}") as events:
        one("DELETE", f"{CRDS}/things.goes.io")
        assert [event["type"] for event in events] in (["DELETED"], [])


def test_replicas_give_out_each_address_and_port_once_and_again_when_it_is_free(kube, one):
    path = "/api/v1/namespaces/default/services"

    def ask(count, type):
        body = {"metadata": {"generateName": "s", "labels": {"a": "b"}},
                "spec": {"type": type, "ports": [{"port": 80}]}}
        with ThreadPoolExecutor(count) as pool:
            answers = pool.map(lambda at: Client(kube.replicas[at % 2])("POST", path, body), range(count))
            return [answer["spec"] for answer in answers if "range is full" not in answer.get("message", "")]

    for _ in range(2):
        with_ports, without = ask(4, "NodePort"), ask(4, "ClusterIP")
        assert sorted(spec["ports"][0]["nodePort"] for spec in with_ports) == [20000, 20001, 20002]
        addresses = sorted(spec["clusterIP"] for spec in with_ports + without)
        assert addresses == [f"10.96.0.{last}" for last in range(2, 7)]
        one("DELETE", f"{path}?labelSelector=a")
        kube.barrier()
