"""Records all that an API server says besides its responses: calls to webhooks and to an aggregated server,
audit events, and the states of objects in watches."""

import base64
import concurrent.futures
import contextlib
import json
import pathlib
from collections.abc import Iterator
from typing import Any

from kube import Replica, trusting
from polling import eventually
from upstream import Client
from webhook_server import Call, WebhookServer

USER = {"username": "ann", "uid": "7", "groups": ["testers"], "extra": {"example.com/team": ["a", "b"]}}
WARDLE = "/apis/wardle.example.com/v1"
# The name of the object that ends a recorded watch.
LAST = "last"
AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "rules": [
        {"level": "Metadata", "userGroups": ["testers"], "resources": [{"resources": ["secrets"]}]},
        {"level": "Request", "userGroups": ["testers"], "resources": [{"resources": ["podtemplates"]}]},
        {"level": "RequestResponse", "userGroups": ["testers"]},
    ],
}


def admit(call: Call) -> dict[str, Any]:
    """Adds a label if the object's label `patch` names this webhook, and likewise for `deny` and `fail`."""
    name, request = call.path.partition("?")[0][1:], call.body["request"]
    labels = (request["object"] or request["oldObject"] or {}).get("metadata", {}).get("labels", {})
    response = {"uid": request["uid"], "allowed": True, "auditAnnotations": {"seen": name}}
    if labels.get("patch") == name and request["object"]:
        patch = json.dumps([{"op": "add", "path": "/metadata/labels/patched", "value": name}])
        response |= {"patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}
    if labels.get("deny") == name:
        response |= {"allowed": False, "status": {"message": "no"}, "warnings": ["denied"]}
    if labels.get("fail") == name:
        response |= {"patchType": "JSONPatch"}
    return {"apiVersion": call.body["apiVersion"], "kind": "AdmissionReview", "response": response}


def convert(call: Call) -> dict[str, Any]:
    request = call.body["request"]
    items = [item | {"apiVersion": request["desiredAPIVersion"]} for item in request["objects"]]
    response = {"uid": request["uid"], "result": {"status": "Success"}, "convertedObjects": items}
    return {"apiVersion": call.body["apiVersion"], "kind": "ConversionReview", "response": response}


def aggregate(call: Call) -> Any:
    path = call.path.partition("?")[0]
    if path == WARDLE:
        resource = {"name": "flunders", "namespaced": True, "kind": "Flunder", "verbs": ["get"]}
        return {"kind": "APIResourceList", "apiVersion": "v1", "resources": [resource]}
    if path == "/openapi/v3":
        return {"paths": {WARDLE[1:]: {"serverRelativeURL": f"/openapi/v3{WARDLE}?hash=AB"}}}
    return {"kind": "Flunder"} if WARDLE in path else (404, b"{}")


def backend(client_ca: pathlib.Path) -> WebhookServer:
    """One server for all parts, so that its log has the order of all calls."""
    handlers = {
        "/first": admit,
        "/second": admit,
        "/validate": admit,
        "/convert": convert,
        "/authenticate": lambda call: call.body | {"status": {"authenticated": True, "user": USER}},
        "/authorize": lambda call: call.body | {"status": {"allowed": True, "reason": "a tester"}},
        "*": aggregate,
    }
    return WebhookServer(handlers, names=["wardle.default.svc"], client_ca=client_ca)


class Recorder:
    """Sends requests as `USER`. `admin` is for what should not be recorded."""

    def __init__(self, server: Replica, peer: WebhookServer, audit_log: pathlib.Path) -> None:
        self.server, self.peer, self.audit_log = server, peer, audit_log
        self.admin = Client(server)
        self.user = Client(server, trusting(server.cluster.credentials))
        self.steps: dict[str, Any] = {}
        self.first_call = len(peer.calls())

    def __call__(self, step: str, method: str, path: str, *body: Any, **options: Any) -> Any:
        """Records a request's status, calls and audit events, and returns the body of its response."""
        assert step not in self.steps, step
        before = len(self.peer.calls())
        options["headers"] = {"Authorization": "Bearer token", "Audit-ID": step, **options.get("headers", {})}
        response = self.user.send(method, path, *body, **options)
        events = eventually(lambda: self._complete_trail(step), what=f"{step} is in the audit log")
        calls: dict[str, list[Any]] = {}
        order = []
        for call in self.peer.calls()[before:]:
            name = call.path.partition("?")[0][1:]
            name = "proxy" if call.headers.get("x-remote-user") == USER["username"] else name
            # Tokens are cached for a time, and probes come at any time.
            if name in ("first", "second", "validate", "convert", "authorize", "proxy"):
                calls.setdefault(name, []).append(call.body if name != "proxy" else self.described(call))
                order.append(name)
        self.steps[step] = {"status": response["code"], "order": " ".join(order), **calls, "audit": events}
        return response["body"]

    def described(self, call: Call) -> dict[str, Any]:
        """A call with its headers, except for the length of its body."""
        headers = {name: value for name, value in call.headers.items() if name != "content-length"}
        return {
            "request": f"{call.method} {call.path}",
            "client": call.client,
            "headers": headers,
            "body": call.body,
        }

    def first_calls(self) -> dict[str, Any]:
        """The head of the server's own first call to each path. Of a TokenReview, it also has the body."""
        found = {}
        for call in reversed(self.peer.calls()[self.first_call :]):
            path = call.path.partition("?")[0]
            if call.headers.get("x-remote-user") != USER["username"]:
                found[path] = self.described(call) | ({} if path == "/authenticate" else {"body": None})
        return found

    def _complete_trail(self, step: str) -> list[Any]:
        lines = self.audit_log.read_text().split("\n")[:-1]
        events = [json.loads(line) for line in lines if f'"auditID":"{step}"' in line]
        for event in events:
            del event["requestReceivedTimestamp"], event["stageTimestamp"]
            # These appear if a request happens to be slow.
            for key in [it for it in event.get("annotations", {}) if it.startswith("apiserver.latency")]:
                del event["annotations"][key]
        return events if events and events[-1]["stage"] == "ResponseComplete" else []

    @contextlib.contextmanager
    def watching(self, path: str, last: Any, query: str = "") -> Iterator[None]:
        """Records each object's events in a collection, until it has created and seen the object `last`."""
        version = self.admin.read(path)["metadata"]["resourceVersion"]
        with (
            concurrent.futures.ThreadPoolExecutor(1) as reader,
            contextlib.closing(Client(self.server).connection) as connection,
        ):
            connection.timeout = 120
            connection.request("GET", f"{path}?watch=true&resourceVersion={version}{query}")
            response = connection.getresponse()
            assert response.status == 200

            def read() -> None:
                for event in map(json.loads, response):
                    name = event["object"]["metadata"]["name"]
                    if name.startswith(LAST):
                        return
                    step = f"watch {path.rpartition('/')[2]}{query} {name}"
                    self.steps.setdefault(step, []).append(event)
                raise AssertionError(f"the watch of {path} ended")

            events = reader.submit(read)
            try:
                yield
            finally:
                self.admin.done("POST", path, last)
            events.result()
