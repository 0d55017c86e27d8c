"""API Priority and Fairness on a server with few seats."""

import concurrent.futures
import contextlib
import gzip
import http.client
import json
import re
import socket
import time
from pathlib import Path

import pytest
import yaml

from kube import Kube, administrator
from polling import eventually
from upstream import CRDS, Client, named

API = "/apis/flowcontrol.apiserver.k8s.io/v1"
LEVELS, SCHEMAS = f"{API}/prioritylevelconfigurations", f"{API}/flowschemas"
MAPS = "/api/v1/namespaces/default/configmaps"
LARGE = "/api/v1/namespaces/large/secrets"
REJECT = {"type": "Reject"}
# How long a response keeps its seats while it waits for its reader.
SLOW_READER_SECONDS = 2


@pytest.fixture(scope="module")
def kube():
    options = ["--no-controllers", "--max-requests-inflight=100", "--max-mutating-requests-inflight=100"]
    with Kube(options=options) as kube:
        client = Client(kube.replicas[0])
        client.create(
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
            "testers",
            roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
            subjects=[{"kind": "Group", "name": "testers"}],
        )
        client.create("/api/v1/namespaces", "large")
        for index in range(12):
            client.create(LARGE, f"s{index:02}", data={"value": "AAAA" * 250_000})
        # The cost of a list comes from the watch cache, which starts with the first read.
        client.read(LARGE + "?labelSelector=none")
        kube.barrier()
        yield kube


@pytest.fixture
def client(kube):
    return Client(kube.replicas[0])


def as_user(user):
    return {"Impersonate-User": user, "Impersonate-Group": "testers"}


def begin(kube, user, method, path, headers=None):
    """Sends the head of a request. The small receive buffer makes a response wait for its reader."""
    connection = http.client.HTTPSConnection("127.0.0.1", kube.replicas[0].port, timeout=60)
    plain = socket.socket()
    plain.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 128 << 10)
    plain.settimeout(60)
    plain.connect((connection.host, connection.port))
    connection.sock = administrator(kube.credentials).wrap_socket(plain, server_hostname=connection.host)
    connection.request(method, path, headers=as_user(user) | (headers or {}))
    return connection


def get(kube, user, path=MAPS, headers=None):
    with contextlib.closing(begin(kube, user, "GET", path, headers)) as connection:
        response = connection.getresponse()
        response.content = response.read()
        return response


def metric(client, name, level):
    pattern = rf'^apiserver_flowcontrol_{name}{{.*priority_level="{level}".*}} (\S+)$'
    return sum(map(float, re.findall(pattern, client.read("/metrics").decode(), re.MULTILINE)))


@contextlib.contextmanager
def holding_a_seat(kube, client, user, level):
    """A create whose body never arrives."""
    with contextlib.closing(begin(kube, user, "POST", MAPS, {"Content-Length": "10"})):
        eventually(lambda: metric(client, "current_executing_requests", level) == 1)
        yield


def create_schema(client, name, users):
    rule = {"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"], "namespaces": ["*"], "clusterScope": True}
    return client.create(
        SCHEMAS,
        name,
        spec={
            "priorityLevelConfiguration": {"name": name},
            "distinguisherMethod": {"type": "ByUser"},
            "rules": [
                {
                    "subjects": [{"kind": "User", "user": {"name": it}} for it in users],
                    "resourceRules": [rule],
                }
            ],
        },
    )


def create_level(client, name, response):
    """A level with one seat."""
    limited = {"nominalConcurrencyShares": 1, "borrowingLimitPercent": 0, "limitResponse": response}
    return client.create(LEVELS, name, spec={"type": "Limited", "limited": limited})


def configure(kube, client, name, response, users):
    level = create_level(client, name, response)
    create_schema(client, name, users)
    kube.barrier()
    assert get(kube, users[0]).headers["X-Kubernetes-PF-PriorityLevel-UID"] == level["metadata"]["uid"]


def test_a_schema_is_in_force_once_its_level_exists(kube, client):
    def dangling():
        return [it["status"] for it in client.read(f"{SCHEMAS}/late").get("status", {}).get("conditions", [])]

    def classified():
        headers = get(kube, "late").headers
        return [headers[f"X-Kubernetes-PF-{kind}-UID"] for kind in ("FlowSchema", "PriorityLevel")]

    schema = create_schema(client, "late", ["late"])
    eventually(lambda: dangling() == ["True"])
    assert classified() == [
        client.read(f"{it}/global-default")["metadata"]["uid"] for it in (SCHEMAS, LEVELS)
    ]

    level = create_level(client, "late", REJECT)

    eventually(lambda: dangling() == ["False"])
    kube.barrier()
    assert classified() == [it["metadata"]["uid"] for it in (schema, level)]
    assert metric(client, "nominal_limit_seats", "late") == 1


def test_a_full_level_rejects_only_its_own_requests(kube, client):
    configure(kube, client, "strict", REJECT, ["strict"])

    with holding_a_seat(kube, client, "strict", "strict"):
        refused = get(kube, "strict")
        assert (refused.status, refused.headers["Retry-After"]) == (429, "1")
        assert refused.headers["X-Kubernetes-PF-FlowSchema-UID"]
        assert get(kube, "other").status == 200

    eventually(lambda: metric(client, "current_executing_seats", "strict") == 0)
    assert get(kube, "strict").status == 200
    assert metric(client, "rejected_requests_total", "strict") == 1
    terminations = (
        r'apiserver_request_terminations_total{verb="LIST",.*resource="configmaps",.*code="429"} [1-9]'
    )
    assert re.search(terminations, client.read("/metrics").decode())


def test_a_stalled_upload_loses_its_seat_at_its_timeout(kube, client):
    configure(kube, client, "stalled", REJECT, ["stalled"])
    with contextlib.closing(
        begin(kube, "stalled", "POST", f"{MAPS}?timeout=1s", {"Content-Length": "10"})
    ) as upload:
        assert upload.getresponse().status == 504
        eventually(lambda: get(kube, "stalled").status == 200)


@pytest.mark.slow
def test_an_upload_that_is_dropped_to_make_room_gets_429_and_loses_its_seat(kube, client):
    configure(kube, client, "hoarder", REJECT, ["hoarder"])
    size, budget = 3 << 20, 512 << 20

    def stall(uploads, group):
        headers = {"Content-Length": str(size), "Impersonate-Group": group}
        upload = uploads.enter_context(contextlib.closing(begin(kube, "hoarder", "POST", MAPS, headers)))
        upload.send(bytes(size - 1))
        return upload

    with contextlib.ExitStack() as uploads:
        oldest = stall(uploads, "testers")
        eventually(lambda: metric(client, "current_executing_requests", "hoarder") == 1)
        assert get(kube, "hoarder").status == 429
        # These are the same user's, but exempt from flow control.
        for _ in range(budget // size + 8):
            stall(uploads, "system:masters")

        response = oldest.getresponse()
        assert (response.status, response.headers["Retry-After"]) == (429, "1")
        assert "Too many uploads" in json.load(response)["message"]
        eventually(lambda: get(kube, "hoarder").status == 200)


def test_queued_requests_run_time_out_or_leave(kube, client):
    queue = {"type": "Queue", "queuing": {"queues": 1, "handSize": 1, "queueLengthLimit": 1}}
    configure(kube, client, "queued", queue, ["queued"])

    def wait_for_queue(length):
        eventually(lambda: metric(client, "current_inqueue_requests", "queued") == length)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        with holding_a_seat(kube, client, "queued", "queued"):
            # It waits for a quarter of its timeout.
            assert get(kube, "queued", MAPS + "?timeout=2s").status == 429
            with contextlib.closing(begin(kube, "queued", "GET", MAPS)):
                wait_for_queue(1)
            wait_for_queue(0)
            waiting = pool.submit(get, kube, "queued")
            wait_for_queue(1)
            assert get(kube, "queued").status == 429
            requests = client.read("/debug/api_priority_and_fairness/dump_requests?includeRequestDetails=1")
            assert re.search(
                rf"^queued, +queued, +0, +0, +queued, .* list, +{MAPS},", requests.decode(), re.MULTILINE
            )
        assert waiting.result().status == 200

    levels = client.read("/debug/api_priority_and_fairness/dump_priority_levels").decode()
    assert re.search(r"^queued, +0, +true, +false, +0, +0, +3, +1, +1, +1$", levels, re.MULTILINE), levels


def test_a_list_holds_its_seats_but_a_slow_reader_loses_them(kube, client):
    configure(kube, client, "slow", REJECT, ["slow"])
    began = time.monotonic()

    with contextlib.closing(begin(kube, "slow", "GET", LARGE)) as connection:
        response = connection.getresponse()
        seats = metric(client, "current_executing_seats", "slow")
        assert seats == 10 or (seats == 0 and time.monotonic() - began >= SLOW_READER_SECONDS)
        eventually(lambda: metric(client, "current_executing_seats", "slow") == 0)
        assert time.monotonic() - began >= SLOW_READER_SECONDS
        assert len(json.load(response)["items"]) == 12


@pytest.mark.parametrize("query", ["", "&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"])
def test_a_watch_gives_up_its_seats_after_its_initial_events(kube, client, query):
    bookmarks = "&allowWatchBookmarks=true" if query else ""
    path = f"/api/v1/namespaces/default/secrets?watch=true{query}{bookmarks}"
    name = f"watched-{len(query)}"
    client.create("/api/v1/namespaces/default/secrets", name)

    with contextlib.closing(begin(kube, "watcher", "GET", path)) as connection:
        events = map(json.loads, connection.getresponse())
        assert next(events)["type"] == "ADDED"
        eventually(lambda: metric(client, "current_executing_seats", "global-default") == 0)
        client.done("DELETE", f"/api/v1/namespaces/default/secrets/{name}")
        assert [next(events)["type"] for _ in range(2 if query else 1)] == ["BOOKMARK", "DELETED"][
            -2 if query else -1 :
        ]


def test_a_list_that_is_built_whole_is_sent_in_pieces(kube, client):
    response = get(
        kube, "reader", LARGE + "?limit=1", {"Accept": "application/yaml", "Accept-Encoding": "gzip"}
    )
    with contextlib.closing(begin(kube, "reader", "HEAD", LARGE)) as connection:
        assert connection.getresponse().status == 200

    assert len(yaml.load(gzip.decompress(response.content), yaml.CSafeLoader)["items"]) == 1
    eventually(lambda: metric(client, "current_executing_seats", "global-default") == 0)


def cpu_time(server, threads):
    """Returns the nanoseconds that the server's threads whose names begin with `threads` have run."""
    total = 0
    for task in Path(f"/proc/{server.process.pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if (task / "comm").read_text().startswith(threads):
                total += int((task / "schedstat").read_text().split()[0])
    return total


@contextlib.contextmanager
def mostly_on_workers(kube, client):
    """The loops also do the client's handshake and apply earlier writes, so those come first."""
    client.read("/livez")
    kube.barrier()
    server = kube.replicas[0]
    loops, workers = cpu_time(server, "NIO-ELT"), cpu_time(server, "TP-")
    yield
    assert cpu_time(server, "TP-") - workers > cpu_time(server, "NIO-ELT") - loops > 0


def test_openapi_documents_are_built_off_the_event_loops(kube, client):
    """On a loop, the documents for one `kubectl create` would keep all other clients waiting."""

    def read(path, headers):
        client.connection.request("GET", path, headers=as_user("reader") | headers)
        response = client.connection.getresponse()
        response.content = response.read()
        return response

    with mostly_on_workers(kube, client):
        index, document = read("/openapi/v3", {}), read("/openapi/v2", {"Accept-Encoding": "gzip"})

    assert "api/v1" in json.loads(index.content)["paths"]
    assert "io.k8s.api.core.v1.Pod" in json.loads(gzip.decompress(document.content))["definitions"]
    # A stream would escape the limit on responses that wait for their clients.
    assert document.headers["Content-Length"] == str(len(document.content))
    assert get(kube, "reader", "/openapi/v2", {"If-None-Match": document.headers["ETag"]}).status == 304
    eventually(lambda: metric(client, "current_executing_seats", "global-default") == 0)


def test_a_large_object_is_handled_off_the_event_loops(kube, client):
    policies = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies"
    blocks = [{"ipBlock": {"cidr": f"10.0.{n >> 8}.{n & 255}/32"}} for n in range(20_000)]

    with mostly_on_workers(kube, client):
        client.create(policies, "large", spec={"podSelector": {}, "ingress": [{"from": blocks}]})
    with mostly_on_workers(kube, client):
        client.done("PATCH", f"{policies}/large", {"metadata": {"labels": {"seen": "yes"}}})
    with mostly_on_workers(kube, client):
        client.connection.request("GET", f"{policies}/large?pretty=true", headers={"Accept-Encoding": "gzip"})
        content = client.connection.getresponse().read()

    assert json.loads(gzip.decompress(content))["spec"]["ingress"] == [{"from": blocks}]


def test_patterns_are_compiled_off_the_event_loops(kube, client):
    # Checking a default that is not ASCII takes the whole program of a pattern that folds case.
    text = {"type": "string", "pattern": r"(?i)^\p{L}{1,300}$", "default": "größe"}
    schema = {"type": "object", "properties": {"text": text}}
    spec = {
        "group": "example.com",
        "scope": "Cluster",
        "names": {"plural": "notes", "kind": "Note"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}],
    }

    with mostly_on_workers(kube, client):
        client.create(f"{CRDS}?dryRun=All", "notes.example.com", spec=spec)


def test_large_updates_expire_no_recent_resource_version(kube, client):
    busy = "/api/v1/namespaces/large/configmaps"
    client.create(busy, "release", data={"value": "x" * 900_000})
    version = client.read(MAPS)["metadata"]["resourceVersion"]

    def watch(path):
        return contextlib.closing(begin(kube, "reader", "GET", f"{path}?watch=1&resourceVersion={version}"))

    def steps(response, count):
        return [json.loads(next(response))["object"]["metadata"]["labels"]["step"] for _ in range(count)]

    client.create(MAPS, "quiet", {"step": "quiet"})
    with watch(busy) as live:
        response = live.getresponse()
        for step in map(str, range(16)):
            client.done("PATCH", f"{busy}/release", {"metadata": {"labels": {"step": step}}})
            assert steps(response, 1) == [step]

    with watch(MAPS) as own, watch("/api/v1/configmaps") as everything:
        assert steps(own.getresponse(), 1) == ["quiet"]
        assert steps(everything.getresponse(), 17) == ["quiet", *map(str, range(16))]


def test_built_in_objects_are_protected(client):
    edit = {"spec": {"matchingPrecedence": 700}}
    taken_over = named("kube-scheduler", edit, annotations={"apf.kubernetes.io/autoupdate-spec": "false"})

    refused = client.send("PATCH", f"{SCHEMAS}/catch-all", edit)
    client.done("PATCH", f"{SCHEMAS}/kube-scheduler", taken_over)
    client.done("PATCH", f"{SCHEMAS}/system-nodes", edit)

    assert "spec of 'catch-all' must equal the fixed value" in refused["body"]["message"]
    eventually(lambda: client.read(f"{SCHEMAS}/system-nodes")["spec"]["matchingPrecedence"] == 500)
    assert client.read(f"{SCHEMAS}/kube-scheduler")["spec"]["matchingPrecedence"] == 700


def test_objects_that_could_not_work_are_refused(client):
    def fields(path, spec):
        causes = client.send("POST", path, named("bad", {"spec": spec}))["body"]["details"]["causes"]
        return [cause["field"].rpartition(".")[2] for cause in causes]

    rule = {
        "subjects": [{"kind": "ServiceAccount", "serviceAccount": {"name": "*"}}],
        "nonResourceRules": [{"verbs": ["*", "get"], "nonResourceURLs": ["/a*"]}],
    }
    schema = {"priorityLevelConfiguration": {"name": "a"}, "rules": [rule]}
    assert fields(SCHEMAS, schema) == ["namespace", "verbs", "nonResourceURLs[0]"]
    assert fields(LEVELS, {"type": "Exempt"}) == ["type"]


@pytest.mark.slow
def test_without_priority_and_fairness_two_plain_limits_apply():
    options = [
        "--no-controllers",
        "--enable-priority-and-fairness=false",
        "--max-mutating-requests-inflight=1",
    ]
    with Kube(options=options) as kube:
        client = Client(kube.replicas[0])
        master = {"Impersonate-Group": "system:masters"}
        with contextlib.closing(begin(kube, "one", "POST", MAPS, {"Content-Length": "10", **master})):
            eventually(lambda: b'inflight_requests{request_kind="mutating"} 1' in client.read("/metrics"))
            assert client.send("POST", MAPS, named("refused"))["code"] == 429
            response = get(kube, "one", headers=master)
            assert (response.status, response.headers["X-Kubernetes-PF-FlowSchema-UID"]) == (200, None)
