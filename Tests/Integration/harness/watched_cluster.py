"""A control plane without kubelets, and every state that watches show of its objects.

The test plays the kubelets, so an object changes only by a step of the test or by a component's answer to it.
"""

import collections
import contextlib
import functools
import itertools
import json
import socket
import threading
from collections.abc import Callable, Iterator
from typing import Any

from control_plane import ControlPlane
from polling import eventually
from scenarios import PREFIXES, normal
from upstream import STRATEGIC, Client

Object = dict[str, Any]

GROUPS = PREFIXES | {
    "events": "/api/v1",
    "nodes": "/api/v1",
    "persistentvolumes": "/api/v1",
    "horizontalpodautoscalers": "/apis/autoscaling/v2",
    "resourceclaims": "/apis/resource.k8s.io/v1",
}
UNWATCHED = {
    "resourceclaimtemplates": "/apis/resource.k8s.io/v1",
    "resourceslices": "/apis/resource.k8s.io/v1",
    "deviceclasses": "/apis/resource.k8s.io/v1",
    "storageclasses": "/apis/storage.k8s.io/v1",
    "priorityclasses": "/apis/scheduling.k8s.io/v1",
}
CLUSTER_SCOPED = {"nodes", "persistentvolumes", *UNWATCHED} - {"resourceclaimtemplates"}
LONG_AGO = "2001-01-01T00:00:00Z"
TIMEOUT = 120


def at(value: Any, path: str) -> Any:
    """The field at a path with dots, or None."""
    for name in path.split("."):
        value = (value or {}).get(name)
    return value


def condition(item: Object, type: str) -> Object:
    return next((each for each in at(item, "status.conditions") or [] if each["type"] == type), {})


def without_nulls(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: without_nulls(field) for name, field in value.items() if field is not None}
    return [without_nulls(item) for item in value] if isinstance(value, list) else value


class Watches:
    """`states` has each state by resource and namespace, in order. A deletion's has the field `gone`."""

    def __init__(self, plane: ControlPlane) -> None:
        self.plane = plane
        self.states: dict[tuple[str, str], list[Object]] = collections.defaultdict(list)

    @contextlib.contextmanager
    def running(self) -> Iterator["Watches"]:
        with contextlib.ExitStack() as stack:
            for resource, prefix in GROUPS.items():
                connection = Client(self.plane.kube.replicas[0]).connection
                connection.timeout = None
                connection.request("GET", f"{prefix}/{resource}?watch=true")
                response = connection.getresponse()
                assert response.status == 200, resource
                reader = threading.Thread(target=self._read, args=(resource, response), daemon=True)
                reader.start()
                stack.callback(connection.close)
                stack.callback(reader.join)
                stack.callback(socket.socket.shutdown, connection.sock, socket.SHUT_RDWR)
            yield self

    def _read(self, resource: str, lines: Any) -> None:
        with contextlib.suppress(OSError):
            for line in lines:
                event = json.loads(line)
                state = without_nulls(event["object"]) | (
                    {"gone": True} if event["type"] == "DELETED" else {}
                )
                self.states[resource, state["metadata"].get("namespace", "")].append(state)


class Stage:
    """One scenario's namespace, its steps, and in `records` what it has chosen to compare."""

    def __init__(self, watches: Watches, name: str) -> None:
        self.watches, self.plane, self.name = watches, watches.plane, name
        self.records: Object = {}
        self.plane.api.create("/api/v1/namespaces", name)
        account = f"/api/v1/namespaces/{name}/serviceaccounts/default"
        eventually(lambda: self.plane.api.send("GET", account)["code"] == 200, TIMEOUT, account, interval=0.2)

    def path(self, resource: str) -> str:
        scope = "" if resource in CLUSTER_SCOPED else f"/namespaces/{self.name}"
        return f"{(GROUPS | UNWATCHED)[resource]}{scope}/{resource}"

    def create(self, resource: str, body: Object) -> None:
        self.plane.api.done("POST", self.path(resource), body)

    def patch(self, resource: str, name: str, body: Object) -> None:
        self.plane.api.done("PATCH", f"{self.path(resource)}/{name}", body, STRATEGIC)

    def delete(self, resource: str, name: str) -> None:
        self.plane.api.done("DELETE", f"{self.path(resource)}/{name}")

    def states(self, resource: str, name: str = "") -> list[Object]:
        found = list(self.watches.states[resource, "" if resource in CLUSTER_SCOPED else self.name])
        return [state for state in found if name in ("", state["metadata"]["name"])]

    def wait(self, resource: str, name: str, holds: Callable[[Object], object]) -> Object:
        """Returns the first state of which this holds, however briefly the object had it."""
        return eventually(
            lambda: next(filter(holds, self.states(resource, name)), None),
            TIMEOUT,
            lambda: f"a state of {resource} {name} in {self.name} after {self.states(resource, name)[-1:]}",
        )

    def wait_for(self, resource: str, name: str, path: str, value: object = ...) -> Object:
        """Waits for a field to have this value, or else any."""
        return self.wait(resource, name, lambda it: at(it, path) if value is ... else at(it, path) == value)

    def pod(self, number: int) -> str:
        """Waits for the namespace's pod with this number, counted from 1, and returns its name."""

        def find() -> list[str]:
            names = {state["metadata"]["uid"]: state["metadata"]["name"] for state in self.states("pods")}
            return list(names.values())[number - 1 :]

        return eventually(find, TIMEOUT, f"pod {number} in {self.name}")[0]

    def run(self, pod: str) -> str:
        """Reports the pod as running and ready, as its kubelet would."""
        self.wait_for("pods", pod, "spec.nodeName")
        ready = {"type": "Ready", "status": "True", "lastTransitionTime": LONG_AGO}
        status = {"phase": "Running", "startTime": LONG_AGO, "podIP": "10.1.0.1", "conditions": [ready]}
        self.patch("pods", f"{pod}/status", {"status": status})
        return pod

    def end(self, pod: str, code: int) -> None:
        """Reports that the pod's container has exited."""
        state = {"terminated": {"exitCode": code, "finishedAt": LONG_AGO}}
        status = {
            "phase": "Failed" if code else "Succeeded",
            "conditions": [{"type": "Ready", "status": "False"}],
            "containerStatuses": [{"name": "app", "state": state}],
        }
        self.patch("pods", f"{pod}/status", {"status": status})

    def remove(self, pod: str) -> None:
        """Waits for the pod's deletion, and completes it."""
        self.wait_for("pods", pod, "metadata.deletionTimestamp")
        self.end(pod, 137)
        # A component that repeats its deletion removes a pod that has ended.
        self.plane.api.send("DELETE", f"{self.path('pods')}/{pod}?gracePeriodSeconds=0")
        self.wait_for("pods", pod, "gone")

    def note(self, label: str, value: object) -> None:
        assert label not in self.records, label
        self.records[label] = normal(value)

    def note_states(self, label: str, resource: str, name: str, *paths: str) -> None:
        """Records the values that these fields have had together, in order, without repeats."""
        values = [
            {path: at(state, path) for path in (*paths, "gone")} for state in self.states(resource, name)
        ]
        self.note(label, [value for value, _ in itertools.groupby(map(without_nulls, values))])

    def note_conditions(self, label: str, resource: str, name: str) -> None:
        """Records the conditions in the order in which they appeared, be it in one write or in several."""
        seen: list[Object] = []
        for state in self.states(resource, name):
            seen += [each for each in map(normal, at(state, "status.conditions") or []) if each not in seen]
        self.note(label, seen)

    def note_events(self, kind: str, name: str, **counts: int) -> None:
        """Waits for the object's first Events of each reason, and records them.

        Later ones and their `count` depend on how often a component looks at the object.
        """

        def find(reason: str) -> list[Object]:
            first: dict[str, Object] = {}
            namespace = "default" if kind in ("Node", "PersistentVolume") else self.name
            for event in list(self.watches.states["events", namespace]):
                subject = event["involvedObject"]
                if (subject["kind"], subject["name"], event["reason"]) == (kind, name, reason):
                    first.setdefault(event["message"], event)
            # A name ends with the time in hexadecimal.
            events = sorted(first.values(), key=lambda event: event["metadata"]["name"])
            return events[: counts[reason]] if len(events) >= counts[reason] else []

        for reason in counts:
            what = f"{counts[reason]} Events {reason} about {kind} {name} in {self.name}"
            for number, event in enumerate(eventually(functools.partial(find, reason), TIMEOUT, what), 1):
                fields = event | {"metadata": event["metadata"].get("annotations")}
                fields["count"] = "count" in event or None
                self.note(f"Event {number} {reason} of {kind} {normal(name)}", without_nulls(fields))
