"""The audit log and its webhook."""

import gzip
import json

import pytest
import yaml

from isolation import own
from kube import Kube, trusting
from polling import eventually
from upstream import APPLY, JSON_PATCH, PROTOBUF, Client, binary, differences, named, normal, real_apiserver
from webhook_server import WebhookServer

SPACE = "/api/v1/namespaces/audited"
POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitManagedFields": True,
    "rules": [
        {"level": "None", "nonResourceURLs": ["/readyz*", "/metrics"]},
        {"level": "Metadata", "resources": [{"resources": ["secrets"]}], "namespaces": ["audited"]},
        {"level": "Request", "verbs": ["delete"], "omitStages": ["RequestReceived"]},
        {"level": "RequestResponse", "namespaces": ["audited"], "omitStages": ["RequestReceived"]},
        {"level": "Metadata", "nonResourceURLs": ["/version"]},
    ],
}


def events(path, audit_id=None):
    found = map(json.loads, path.read_text().split("\n")[:-1])
    return [it for it in found if audit_id in (None, it["auditID"])]


@pytest.fixture(scope="module")
def collector():
    with WebhookServer({"/events": lambda call: (200, b"ok")}) as server:
        yield server


@pytest.fixture(scope="module")
def kube(collector):
    kube = Kube()
    kube.policy, kube.log = kube.directory / "policy.yaml", kube.directory / "logs/audit.log"
    kube.policy.write_text(yaml.dump(POLICY))
    kube.options = [
        "--no-controllers",
        f"--audit-policy-file={kube.policy}",
        f"--audit-log-path={kube.log}",
        "--audit-log-maxsize=1",
        "--audit-log-maxbackup=2",
        "--audit-log-compress",
        f"--audit-webhook-config-file={collector.kubeconfig('/events')}",
        "--audit-webhook-batch-max-wait=1h",
        "--audit-webhook-batch-max-size=5",
        "--audit-webhook-truncate-enabled=true",
    ]
    with kube:
        Client(kube.replicas[0]).create("/api/v1/namespaces", "audited")
        yield kube


def exercise(server, log):
    """Makes requests of every kind, and returns the events of each by its name."""
    admin, stranger = Client(server), Client(server, trusting(server.cluster.credentials))
    maps = f"{SPACE}/configmaps"
    account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "a"}}
    requests = {
        "create": (admin, "POST", maps, named("c", {"data": {"a": "b"}})),
        "conflict": (admin, "POST", maps, named("c")),
        "update": (admin, "PUT", f"{maps}/c", named("c", {"data": {"a": "c"}})),
        "patch": (admin, "PATCH", f"{maps}/c", [{"op": "remove", "path": "/data"}], JSON_PATCH),
        "apply": (
            admin,
            "PATCH",
            f"{SPACE}/serviceaccounts/a?fieldManager=m",
            yaml.dump(account).encode(),
            APPLY,
        ),
        "protobuf": (admin, "GET", f"{maps}/c", None, None, PROTOBUF),
        "list": (admin, "GET", f"{maps}?labelSelector=none"),
        "watch": (admin, "GET", f"{maps}?watch=true&timeoutSeconds=1"),
        "delete": (admin, "DELETE", f"{maps}/c", {"propagationPolicy": "Background"}),
        "secret": (admin, "POST", f"{SPACE}/secrets", named("s", {"stringData": {"password": "hunter2"}})),
        "version": (admin, "GET", "/version"),
        "anonymous": (stranger, "GET", maps),
        "impersonated": (admin, "GET", maps),
        "unauthenticated": (stranger, "GET", maps),
    }
    extra = {
        "impersonated": {"Impersonate-User": "bob", "X-Forwarded-For": "192.0.2.7, junk"},
        "unauthenticated": {"Authorization": "Bearer hunter2"},
    }
    for name, (client, *request) in requests.items():
        client.send(*request, headers={"Audit-ID": name, **extra.get(name, {})})
    eventually(lambda: events(log, "unauthenticated") and len(events(log, "watch")) == 2)
    return {name: events(log, name) for name in requests}


@pytest.fixture(scope="module")
def recorded(kube):
    return exercise(kube.replicas[0], kube.log)


def test_events_have_the_stages_and_objects_of_their_level(kube, recorded):
    def summary(event):
        return (
            event["stage"],
            event.get("responseStatus", {}).get("code"),
            *(it for it in event if "Object" in it),
        )

    assert {name: list(map(summary, recorded[name])) for name in ("create", "delete", "secret", "watch")} == {
        "create": [("ResponseComplete", 201, "requestObject", "responseObject")],
        "delete": [("ResponseComplete", 200, "requestObject")],
        "secret": [("RequestReceived", None), ("ResponseComplete", 201)],
        "watch": [("ResponseStarted", 200), ("ResponseComplete", 200)],
    }
    assert recorded["apply"][0]["requestObject"]["kind"] == "ServiceAccount"
    assert recorded["secret"][1]["objectRef"]["name"] == "s"
    assert recorded["protobuf"][0]["responseObject"]["metadata"].keys() == {
        "name",
        "namespace",
        "uid",
        "resourceVersion",
        "creationTimestamp",
    }
    assert "hunter2" not in kube.log.read_text()
    assert kube.log.stat().st_mode & 0o777 == 0o600


def test_a_malformed_secret_is_not_quoted(kube, recorded):
    patch = [{"op": "replace", "path": "/data/password", "value": "hunter2!"}]
    headers = {"Audit-ID": "malformed"}
    Client(kube.replicas[0]).send("PATCH", f"{SPACE}/secrets/s", patch, JSON_PATCH, headers=headers)

    assert events(kube.log, "malformed")[-1]["responseStatus"]["reason"] == "Invalid"
    assert "hunter2" not in kube.log.read_text()


def test_the_use_of_a_deprecated_resource_is_annotated(kube):
    for resource in ("endpoints", "services"):
        Client(kube.replicas[0]).send("GET", f"{SPACE}/{resource}/none", headers={"Audit-ID": resource})

    assert events(kube.log, "endpoints")[-1]["annotations"]["k8s.io/deprecated"] == "true"
    assert "k8s.io/deprecated" not in events(kube.log, "services")[-1]["annotations"]


def test_aliases_do_not_inflate_an_event(kube):
    lines = ["a0: &a0 " + "x" * 1000, *(f"a{n + 1}: &a{n + 1} [{f'*a{n}, ' * 10}]" for n in range(4))]
    path, headers = f"{SPACE}/configmaps/c?fieldManager=m", {"Audit-ID": "aliases"}
    Client(kube.replicas[0]).send("PATCH", path, "\n".join(lines).encode(), APPLY, headers=headers)

    [event] = events(kube.log, "aliases")
    assert event["responseStatus"]["code"] == 400 and "requestObject" not in event


def test_events_say_who_was_refused(recorded):
    [impersonated], [unauthenticated] = recorded["impersonated"], recorded["unauthenticated"]

    assert "system:masters" in impersonated["user"]["groups"]
    assert impersonated["impersonatedUser"]["username"] == "bob"
    assert impersonated["annotations"]["authorization.k8s.io/decision"] == "forbid"
    assert impersonated["sourceIPs"] == ["192.0.2.7", "127.0.0.1"]
    assert (unauthenticated["user"], unauthenticated["responseStatus"]["code"]) == ({}, 401)


@pytest.mark.slow
@pytest.mark.skipif(not binary("kube-apiserver"), reason="no kube-apiserver")
def test_events_equal_those_of_kube_apiserver(kube, recorded):
    log = kube.directory / "real.log"
    with real_apiserver(
        kube, "/real", flags=[f"--audit-policy-file={kube.policy}", f"--audit-log-path={log}"]
    ) as real:
        kube.wait_ready(real, 120)
        Client(real).create("/api/v1/namespaces", "audited")
        expected = exercise(real, log)

    def comparable(found):
        for event in (event for each in found.values() for event in each):
            # Tern doesn't measure the layers of a slow request.
            for key in [it for it in event.get("annotations", {}) if it.startswith("apiserver.latency")]:
                del event["annotations"][key]
            if event["verb"] == "delete":
                # kube-apiserver logs DeleteOptions with the name of its internal version.
                event["requestObject"] = event["requestObject"]["propagationPolicy"]
            del event["requestReceivedTimestamp"], event["stageTimestamp"]
        # kube-apiserver loses the event of a patch in YAML.
        return normal({**found, "apply": None})

    assert list(differences(comparable(expected), comparable(json.loads(json.dumps(recorded))))) == []


@own("collector")
def test_the_log_rotates_and_the_webhook_gets_everything_by_shutdown(kube, collector, recorded):
    client = Client(kube.replicas[0])
    for index in range(5):
        client.create(f"{SPACE}/configmaps", f"large-{index}", data={"value": "x" * 300_000})
    client.send("GET", f"{SPACE}/configmaps", headers={"Audit-ID": "streamed"})
    client.connection.request("GET", "/version")
    last = client.connection.getresponse().headers["Audit-Id"]

    def backups():
        return sorted(kube.log.parent.glob("audit-*"))

    eventually(lambda: [it.suffix for it in backups()] == [".gz", ".gz"])
    kube.replicas[0].process.terminate()
    assert kube.replicas[0].process.wait(60) == 0

    [streamed] = map(json.loads, gzip.decompress(backups()[-1].read_bytes()).splitlines())
    assert len(streamed["responseObject"]["items"]) == 5
    assert len(events(kube.log, last)) == 2
    posted = [event for call in collector.calls() for event in call.body["items"]]
    assert [it["auditID"] for it in posted[-3:]] == ["streamed", last, last]
    assert (
        "responseObject" not in posted[-3] and posted[-3]["annotations"]["audit.k8s.io/truncated"] == "true"
    )
    assert max(len(call.body["items"]) for call in collector.calls()) == 5


@pytest.mark.slow
def test_a_strict_log_that_cannot_be_written_refuses_requests():
    kube = Kube()
    policy = kube.directory / "policy.yaml"
    policy.write_text(yaml.dump(POLICY))
    kube.options = [
        "--no-controllers",
        f"--audit-policy-file={policy}",
        "--audit-log-path=/dev/full",
        "--audit-log-mode=blocking-strict",
    ]
    with kube:
        client = Client(kube.replicas[0])
        assert client.send("GET", "/version")["code"] == 500
        assert b"apiserver_audit_requests_rejected_total 1" in client.read("/metrics")
        assert "cannot write /dev/full: No space left on device" in kube.replicas[0].log_tail()
