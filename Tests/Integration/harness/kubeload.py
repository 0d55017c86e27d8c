"""Clients that write objects, read what they wrote at another replica, and watch; they go on elsewhere when a replica
breaks off. And the judge of what they saw: the store's own history."""

import base64
import http.client
import json
import os
import random
import select
import subprocess
import threading
import time

from kube import administrator
from polling import eventually


class Gone(Exception):
    """410: the version is no longer kept."""


class Api:
    """One client's way to the replicas: the next one when a connection breaks or is refused."""

    def __init__(self, kube, first, unanswered):
        """`unanswered` is told of requests that got no answer, though there was a connection for them."""
        self.ports = [replica.port for replica in kube.replicas]
        self.at = first
        self.unanswered = unanswered
        self.headers = {}
        self.context = administrator(kube.credentials)
        self.connection = None
        self.last_used = 0

    @property
    def port(self):
        return self.ports[self.at % len(self.ports)]

    def request(self, method, path, body=None, kind="application/json", timeout=15):
        is_connected = False
        try:
            if self.connection and self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
                # Closed while nothing was asked; http.client doesn't look.
                self.connection.close()
            if self.connection and time.monotonic() - self.last_used > 0.2:
                # A replica that stops closes those that are idle for 700 ms, and in HTTP/1.1 it can't say so first.
                self.connection.close()
            self.last_used = time.monotonic()
            if self.connection is None:
                self.connection = http.client.HTTPSConnection(
                    "127.0.0.1", self.port, context=self.context, timeout=timeout)
            if self.connection.sock is None:
                self.connection.connect()
            is_connected = True
            data = None if body is None else json.dumps(body)
            self.connection.request(method, path, data, {"Content-Type": kind, **self.headers})
            return self.connection.getresponse()
        except (OSError, http.client.HTTPException) as error:
            if is_connected:
                self.unanswered.append(f"{method} {path}: {error!r}")
            self.elsewhere()
            raise

    def read(self, path):
        """The answer's status and content."""
        answer = self.request("GET", path)
        return answer.status, json.loads(answer.read())

    def elsewhere(self):
        if self.connection is not None:
            self.connection.close()
        self.connection = None
        self.at += 1


class KubeLoad:
    """In a `with`, so that its threads end with the test, however that ends."""

    def __init__(self, kube, space, writers=8, watchers=8, seed=1):
        """`space` is a namespace that isn't there yet."""
        self.kube = kube
        self.space = space
        self.path = f"/api/v1/namespaces/{space}/configmaps"
        self.stopping = threading.Event()
        self.is_abandoned = False
        # (key, resource version, value) of each write that was answered with success.
        self.acknowledged = []
        self.seen = [[] for _ in range(watchers)]
        self.faults = []
        # Answers that ask the client to try again, and requests that got none.
        self.refused = []
        self.unanswered = []
        # Writes that were then read at another replica.
        self.read_back = 0
        kube.kubectl("create", "namespace", space)
        # A controller writes it; from then on all changes are the writers'.
        eventually(lambda: "kube-root-ca.crt" in kube.kubectl("get", "--raw", self.path))
        listed = json.loads(kube.kubectl("get", "--raw", self.path))
        self.start = int(listed["metadata"]["resourceVersion"])
        self.writers = [
            threading.Thread(target=self.guard, args=(self.write, at, random.Random(seed * 1000 + at)), daemon=True)
            for at in range(writers)]
        self.watchers = [
            threading.Thread(target=self.guard, args=(self.watch, at), daemon=True) for at in range(watchers)]
        for thread in self.writers + self.watchers:
            thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.is_abandoned = True
        self.stopping.set()

    def guard(self, body, *arguments):
        try:
            body(*arguments)
        except Exception as error:  # noqa: BLE001: told by the test
            self.faults.append(f"{body.__name__}{arguments}: {error!r}")

    # Writing

    def write(self, at, rng):
        api, other = Api(self.kube, at, self.unanswered), Api(self.kube, at + 1, self.unanswered)
        # The values of creations with an unknown outcome.
        doubts = set()
        count = 0
        while not self.stopping.is_set():
            name, count = f"w{at}-{rng.randrange(20)}", count + 1
            value = f"{at}.{count}"
            body = {"metadata": {"name": name}, "data": {"v": value}}
            act = rng.choice(["create", "update", "update", "update", "delete"])
            try:
                if act == "create":
                    answer = api.request("POST", self.path, body)
                elif act == "update":
                    answer = api.request("PUT", f"{self.path}/{name}", body)
                else:
                    answer = api.request("DELETE", f"{self.path}/{name}")
                content = json.loads(answer.read())
            except (OSError, http.client.HTTPException, ValueError):
                # Nobody knows whether it was done; the history will say.
                if act == "create":
                    doubts.add(value)
                api.elsewhere()
                time.sleep(0.05)
                continue
            if answer.status >= 500 or answer.status == 429:
                self.refused.append((act, answer.status, content.get("message")))
                # With Retry-After, the server says that it has done nothing.
                if act == "create" and not answer.getheader("Retry-After"):
                    doubts.add(value)
                api.elsewhere()
                time.sleep(0.05)
                continue
            assert answer.status in (200, 201, 404, 409), (act, answer.status, content)
            if answer.status >= 300:
                continue
            version = None
            if act != "delete":
                version = content["metadata"]["resourceVersion"]
                self.acknowledged.append((name, int(version), value))
            if rng.random() < 0.1:
                if other.port == api.port:
                    other.elsewhere()
                self.read_elsewhere(other, name, version, doubts)

    def read_elsewhere(self, api, name, version, doubts):
        """This writer alone writes `name`, so what it wrote last (None: it deleted it) is what others have to see.

        An earlier write with an unknown outcome cannot follow that, because it compares the revision. The exception
        is a creation after a deletion: its value is in `doubts`."""
        def version_of(item):
            is_late = version is None and item["data"]["v"] in doubts
            return None if is_late else item["metadata"]["resourceVersion"]

        try:
            status, found = api.read(f"{self.path}/{name}")
            if status < 500 and status != 429:
                seen = version_of(found) if status == 200 else None
                assert seen == version, f"GET of {name} gives {seen} after {version} was acknowledged: {found}"
            status, found = api.read(self.path)
            if status == 200:
                seen = {name: version_of(item) for item in found["items"] if item["metadata"]["name"] == name}
                assert seen.get(name) == version, (
                    f"LIST at {found['metadata']} gives {seen.get(name)} of {name} after {version} was acknowledged")
                self.read_back += 1
        except (OSError, http.client.HTTPException, ValueError):
            # That one is being killed.
            api.elsewhere()

    # Watching

    def watch(self, at):
        api = Api(self.kube, at, self.unanswered)
        version, seen = self.start, self.seen[at]
        while not self.is_abandoned and (self.end is None or version < self.end):
            try:
                query = f"?watch=1&allowWatchBookmarks=true&timeoutSeconds=5&resourceVersion={version}"
                answer = api.request("GET", self.path + query, timeout=20)
                if answer.status != 200:
                    content = json.loads(answer.read())
                    if answer.status == 410:
                        raise Gone(version)
                    self.refused.append(("watch", answer.status, content.get("message")))
                    api.elsewhere()
                    time.sleep(0.05)
                    continue
                for line in answer:
                    event = json.loads(line)
                    if event["type"] == "ERROR":
                        raise Gone(event)
                    version = int(event["object"]["metadata"]["resourceVersion"])
                    if event["type"] != "BOOKMARK":
                        item = event["object"]
                        seen.append((event["type"], version, item["metadata"]["name"], item["data"]["v"]))
                    if version == self.end:
                        return
            except (OSError, http.client.HTTPException, ValueError):
                api.elsewhere()
                time.sleep(0.05)

    # The end

    end = None

    def stop(self):
        """Ends the writers, and then the watchers when they have seen all."""
        assert not self.faults, self.faults
        self.stopping.set()
        for thread in self.writers:
            thread.join()
        # A last change, which every watcher has to come to.
        last = json.loads(self.kube.kubectl(
            "create", "configmap", "last", "--from-literal=v=end", "-n", self.space, "-o", "json"))
        self.end = int(last["metadata"]["resourceVersion"])
        deadline = time.monotonic() + 30
        for at, thread in enumerate(self.watchers):
            thread.join(timeout=max(deadline - time.monotonic(), 0))
            assert not thread.is_alive(), f"watcher {at} saw {self.seen[at][-1:]} last, and never the end at {self.end}"

    def history(self):
        """All changes as the store has them: (type, revision, name, value)."""
        prefix = f"/registry/configmaps/{self.space}/"
        watch = subprocess.Popen(
            ["etcdctl", "--endpoints", self.kube.masters.endpoints, "watch", "--prefix", prefix, "--prev-kv",
             f"--rev={self.start + 1}", "-w", "json"],
            stdout=subprocess.PIPE, text=True, env={"ETCDCTL_API": "3", **os.environ})
        events = []
        try:
            for line in watch.stdout:
                for event in json.loads(line).get("Events") or []:
                    item = event["kv"]
                    name = base64.b64decode(item["key"]).decode().removeprefix(prefix)
                    revision = item["mod_revision"]
                    if event.get("type") == 1:
                        events.append(("DELETED", revision, name))
                    else:
                        new = item["create_revision"] == revision
                        events.append(("ADDED" if new else "MODIFIED", revision, name))
                if events and events[-1][1] >= self.end:
                    return events
        finally:
            watch.kill()
        raise AssertionError("the store's history ended early")

    def check(self):
        assert not self.faults, self.faults
        assert self.read_back > 0, "nothing was read back"
        history = self.history()
        assert len(history) > 100, "hardly anything was written"
        for at, seen in enumerate(self.seen):
            told = [event[:3] for event in seen]
            if told != history:
                first = next(
                    (i for i, (a, b) in enumerate(zip(told, history)) if a != b), min(len(told), len(history)))
                raise AssertionError(
                    f"watcher {at} saw {len(told)} of {len(history)} changes; the first difference is at {first}: "
                    f"{told[max(0, first - 2):first + 3]} instead of {history[max(0, first - 2):first + 3]}")
        values = {(name, revision): value for _, revision, name, value in self.seen[0]} if self.seen else {}
        for name, revision, value in self.acknowledged:
            assert values.get((name, revision)) == value, f"{name} at {revision} was acknowledged and is lost"
        return len(history)
