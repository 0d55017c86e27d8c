"""Clients of the Kubernetes API that record what they see, and give it to `tern check history`.

Sources/Simulation/Checkers/API/APIHistoryReader.swift describes the lines.
`TERN_HISTORY=directory` keeps them.
"""

import collections
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import random
import socket
import ssl
import subprocess
import tempfile
import threading
import time
import uuid
from collections.abc import Callable
from typing import Any, Self
from urllib.parse import urlencode

from cluster import tern_binary
from polling import eventually

Json = dict[str, Any]
Address = tuple[str, int]

WRITERS = 3
NAMES = [f"object-{number}" for number in range(2 * WRITERS)]
# In seconds. After it a request has an unknown outcome, and its client avoids that server for as long.
TIMEOUT = 2
LONGEST_WATCH = 3
NETWORK_ERRORS = (OSError, http.client.HTTPException)


def version(item: Json) -> Json:
    metadata, data = item["metadata"], item.get("data", {})
    return {
        "name": metadata.get("name", ""),
        "uid": metadata.get("uid", ""),
        "rev": int(metadata["resourceVersion"]),
        "value": data.get("value", ""),
        "previous": data.get("previous", ""),
    }


def is_own(item: Json) -> bool:
    """A controller puts one ConfigMap into every namespace."""
    return bool(item["metadata"].get("name") != "kube-root-ca.crt")


def failure(code: int, status: Json) -> Json:
    """Returns the outcome of a request that has not succeeded. Code 0 stands for no response."""
    if code in (404, 409) and status.get("details", {}).get("kind") == "configmaps":
        return {"failed": status["reason"]}
    assert code not in (400, 405, 415, 422), f"the workload sent an invalid request: {status}"
    # A 503 promises that nothing was written, and the checker holds the server to that.
    return {"failed": "Other"} if 400 <= code < 500 or code == 503 else {}


class Connections:
    """The kept connections of one thread, one to each server."""

    def __init__(self, addresses: list[Address], context: ssl.SSLContext, timeout: float) -> None:
        self.all = [
            http.client.HTTPSConnection(*address, context=context, timeout=timeout) for address in addresses
        ]
        self.avoided_until = dict.fromkeys(self.all, 0.0)

    def pick(self) -> http.client.HTTPSConnection:
        now = time.monotonic()
        return random.choice([c for c in self.all if self.avoided_until[c] <= now] or self.all)

    def drop(self, connection: http.client.HTTPSConnection) -> None:
        connection.close()
        self.avoided_until[connection] = time.monotonic() + TIMEOUT

    def call(self, method: str, path: str, body: object = None) -> tuple[int, Json]:
        """Returns code 0 if there was no response, and 503 if the request was never sent."""
        connection, is_sent = self.pick(), False
        media_type = "application/json-patch+json" if method == "PATCH" else "application/json"
        try:
            if connection.sock is None:
                connection.connect()
            is_sent = True
            content = None if body is None else json.dumps(body).encode()
            connection.request(method, path, content, {"Content-Type": media_type})
            response = connection.getresponse()
            text = response.read()
        except NETWORK_ERRORS:
            self.drop(connection)
            return (0 if is_sent else 503), {}
        return response.status, json.loads(text) if text.startswith(b"{") else {}

    def interrupt(self) -> None:
        """Ends a read of the owning thread."""
        for connection in self.all:
            if (open_socket := connection.sock) is not None:
                with contextlib.suppress(OSError):
                    socket.socket.shutdown(open_socket, socket.SHUT_RDWR)

    def close(self) -> None:
        for connection in self.all:
            connection.close()


class ApiHistory:
    """Writes, gets, lists and watches ConfigMaps in a new namespace, with each request at any of the servers.

    The API must work when the block begins and when it ends. `pause` is a client's mean time between two
    requests, in seconds. The default gives about 80 requests a second.
    """

    def __init__(self, addresses: list[Address], context: ssl.SSLContext, pause: float = 0.05) -> None:
        self.addresses, self.context, self.pause = addresses, context, pause
        self.namespace = f"history-{uuid.uuid4().hex[:8]}"
        self.path = f"/api/v1/namespaces/{self.namespace}/configmaps"
        self.operations: list[Json] = []
        self.watches: list[Json] = []
        self.acknowledged_writes = 0
        self.ids = itertools.count(1)
        # The revision at which any client has last seen each object.
        self.known: dict[str, int] = {}
        self.start_revision = self.listed_revision = 0
        self.watched_revisions = [0] * max(len(addresses), 2)
        self.errors: list[Exception] = []
        self.clients: list[threading.Thread] = []
        self.watchers: list[tuple[threading.Thread, Connections]] = []
        self.clients_stop, self.watchers_stop = threading.Event(), threading.Event()

    def __enter__(self) -> Self:
        with contextlib.closing(self.connect()) as api:
            namespace = {"metadata": {"name": self.namespace}}
            eventually(lambda: api.call("POST", "/api/v1/namespaces", namespace)[0] in (201, 409))
            listed = eventually(lambda: api.call("GET", self.path)[1].get("metadata"))
        self.start_revision = self.listed_revision = int(listed["resourceVersion"])
        for number in range(len(self.watched_revisions)):
            api = self.connect(LONGEST_WATCH + TIMEOUT)
            self.watchers.append((self.spawn(self.run_watcher, api, number), api))
        for number in range(WRITERS + 2):
            self.clients.append(self.spawn(self.run_client, self.connect(), number))
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self.stop(waits_for_watchers=kind is None)

    def wait_for_progress(self, writes: int = 20) -> None:
        target = self.acknowledged_writes + writes
        eventually(lambda: self.errors or self.acknowledged_writes >= target, what=f"{writes} more writes")

    def stop(self, waits_for_watchers: bool = True) -> None:
        """Stops the clients, and then the watchers once each has seen a last write."""
        if self.watchers_stop.is_set():
            return
        self.clients_stop.set()
        try:
            for thread in self.clients:
                thread.join()
            if waits_for_watchers:
                with contextlib.closing(self.connect()) as api:
                    end = eventually(lambda: self.write(api, "create", f"end-{next(self.ids)}").get("object"))
                eventually(
                    lambda: self.errors or min(self.watched_revisions) >= end["rev"],
                    what=lambda: f"the watchers at {self.watched_revisions} reach {end['rev']}",
                )
                self.replay(end["rev"])
        finally:
            self.watchers_stop.set()
            for thread, api in self.watchers:
                api.interrupt()
                thread.join()

    def check(self) -> str:
        """Stops the workload and returns the checker's summary. Raises AssertionError for a violation."""
        self.stop()
        if self.errors:
            raise self.errors[0]
        kept = os.environ.get("TERN_HISTORY")
        path = pathlib.Path(kept or tempfile.gettempdir()) / f"{self.namespace}.jsonl"
        lines = [{"t": "api", "rev": self.start_revision}, *self.operations, *self.watches]
        with path.open("w") as file:
            file.writelines(json.dumps(line) + "\n" for line in lines)
        command = [tern_binary(), "check", "history", str(path)]
        result = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
        if result.returncode != 0:
            raise AssertionError(f"{result.stdout}{result.stderr}The history is in {path}")
        if not kept:
            path.unlink()
        return result.stdout.strip()

    def connect(self, timeout: float = TIMEOUT) -> Connections:
        return Connections(self.addresses, self.context, timeout)

    def spawn(
        self, body: Callable[[Connections, int], None], api: Connections, number: int
    ) -> threading.Thread:
        def run() -> None:
            try:
                body(api, number)
            except Exception as error:
                self.errors.append(error)
            finally:
                api.close()

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    def begin(self, verb: str, **fields: object) -> Json:
        return {"t": "op", "id": next(self.ids), "verb": verb, "invoked": time.monotonic_ns(), **fields}

    def end(self, operation: Json, outcome: Json) -> Json:
        self.operations.append(operation | outcome | {"returned": time.monotonic_ns()})
        if "object" in outcome:
            self.known[operation["name"]] = outcome["object"]["rev"]
        return outcome

    def run_client(self, api: Connections, number: int) -> None:
        while not self.clients_stop.wait(random.uniform(0, 2 * self.pause)):
            if number == WRITERS:
                self.get(api, random.choice(NAMES), is_stale=random.random() < 0.2)
            elif number > WRITERS:
                self.read_list(api, random.choice([0, 2, 3]), is_stale=random.random() < 0.2)
            elif random.random() < 0.15:
                self.write(api, "delete", self.contended_name())
            elif random.random() < 0.3:
                self.write(api, "update", self.contended_name())
            else:
                self.write(api, random.choice(["create", "update", "patch"]), random.choice(NAMES))

    def contended_name(self) -> str:
        """All writers choose the same for a while, so that equal writes race."""
        return NAMES[self.acknowledged_writes // 4 % len(NAMES)]

    def write(self, api: Connections, verb: str, name: str) -> Json:
        operation = self.begin(verb, name=name)
        revision = self.known.get(name, 1)
        # Like increments of a counter, all updates of one version have the same bytes.
        value = f"after-{revision}" if verb == "update" else f"v{operation['id']}"
        item: Json = {"metadata": {"name": name}, "data": {"value": value}}
        if verb != "delete":
            operation["value"] = value
        if verb == "create":
            code, body = api.call("POST", self.path, item)
        elif verb == "update":
            operation["if"], item["metadata"]["resourceVersion"] = revision, str(revision)
            code, body = api.call("PUT", f"{self.path}/{name}", item)
        elif verb == "patch":
            steps = [
                {"op": "copy", "from": "/data/value", "path": "/data/previous"},
                {"op": "replace", "path": "/data/value", "value": value},
            ]
            code, body = api.call("PATCH", f"{self.path}/{name}", steps)
        else:
            options: Json = {"kind": "DeleteOptions", "apiVersion": "v1"}
            if random.random() < 0.5:
                operation["if"], options["preconditions"] = revision, {"resourceVersion": str(revision)}
            code, body = api.call("DELETE", f"{self.path}/{name}", options)
        if code not in (200, 201):
            return self.end(operation, failure(code, body))
        self.acknowledged_writes += 1
        outcome = {"deleted": body["details"]["uid"]} if verb == "delete" else {"object": version(body)}
        return self.end(operation, outcome)

    def get(self, api: Connections, name: str, is_stale: bool) -> None:
        operation = self.begin("get", name=name, stale=is_stale)
        code, body = api.call("GET", f"{self.path}/{name}" + ("?resourceVersion=0" if is_stale else ""))
        self.end(operation, {"object": version(body)} if code == 200 else failure(code, body))

    def read_list(self, api: Connections, limit: int, is_stale: bool) -> None:
        operation = self.begin("list", stale=is_stale)
        query: Json = {"limit": limit, "resourceVersion": "0" if is_stale else ""}
        pages: list[Json] = []
        while True:
            code, body = api.call("GET", f"{self.path}?{urlencode(query)}")
            if code != 200:
                self.end(operation, {"pages": pages} if pages else failure(code, body))
                return
            self.listed_revision = revision = int(body["metadata"]["resourceVersion"])
            pages.append({"rev": revision, "items": [version(i) for i in body["items"] or [] if is_own(i)]})
            if not body["metadata"].get("continue"):
                self.end(operation, {"pages": pages, "complete": True})
                return
            query = {"limit": limit, "continue": body["metadata"]["continue"]}

    def run_watcher(self, api: Connections, number: int) -> None:
        recent = collections.deque([self.start_revision], maxlen=50)

        def goes_on(revision: int) -> bool:
            self.watched_revisions[number] = max(self.watched_revisions[number], revision)
            return True

        while not self.watchers_stop.wait(0.02):
            # Going back makes a server deliver from its window of past events too.
            after = random.choice(recent) if random.random() < 0.5 else max(recent)
            watch: Json = {"t": "watch", "id": next(self.ids), "after": after, "events": []}
            connection = api.pick()
            try:
                if self.follow(connection, watch, goes_on) == 410:
                    recent.clear()
                    recent.append(self.listed_revision)
            except NETWORK_ERRORS:
                api.drop(connection)
            if watch["events"]:
                self.watches.append(watch)
                newest = max(recent)
                recent.extend(e["object"]["rev"] for e in watch["events"] if e["object"]["rev"] > newest)

    def replay(self, end: int) -> None:
        """Watches each server from the start, which shows its whole window of past events in a short run."""
        with contextlib.closing(self.connect()) as api:
            for connection in api.all:
                watch: Json = {"t": "watch", "id": next(self.ids), "after": self.start_revision, "events": []}
                self.watches.append(watch)
                with contextlib.suppress(*NETWORK_ERRORS):
                    self.follow(connection, watch, lambda revision: revision < end)

    def follow(
        self, connection: http.client.HTTPSConnection, watch: Json, goes_on: Callable[[int], bool]
    ) -> int:
        """Adds events to the watch until it ends or `goes_on` is false of a revision. Returns its code."""
        query = f"resourceVersion={watch['after']}&timeoutSeconds={random.randint(1, LONGEST_WATCH)}"
        connection.request("GET", f"{self.path}?watch=true&allowWatchBookmarks=true&{query}")
        response = connection.getresponse()
        code = response.status
        # A broken connection can cut a line short.
        while code == 200 and (line := response.readline()).endswith(b"\n"):
            event = json.loads(line)
            if event["type"] == "ERROR":
                code = event["object"]["code"]
            elif is_own(event["object"]):
                seen = version(event["object"])
                watch["events"].append({"at": time.monotonic_ns(), "type": event["type"], "object": seen})
                if not goes_on(seen["rev"]):
                    return code
        response.read()
        return code
