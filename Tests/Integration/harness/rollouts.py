"""Follows the pods of a namespace through every change, across the deaths of API servers."""

import contextlib
import http.client
import json
import threading
import time

from control_plane import has_condition
from upstream import Client


class PodHistory(threading.Thread):
    """The extremes of the counts that a rolling update bounds, from the moment at which this is made."""

    def __init__(self, plane, namespace):
        super().__init__(daemon=True)
        self.replicas, self.path = plane.kube.replicas, f"/api/v1/namespaces/{namespace}/pods"
        listed = plane.api.done("GET", self.path)
        self.version = listed["metadata"]["resourceVersion"]
        self.active, self.ready, self.is_stopped = {}, set(), False
        for pod in listed["items"]:
            self.note("ADDED", pod)
        self.most_active, self.fewest_ready, self.changes = len(self.active), len(self.ready), 0
        self.start()

    def note(self, type, pod):
        uid = pod["metadata"]["uid"]
        self.active.pop(uid, None)
        self.ready.discard(uid)
        if type != "DELETED" and "deletionTimestamp" not in pod["metadata"]:
            self.active[uid] = pod["spec"]["containers"][0]["image"]
            if has_condition(pod, "Ready"):
                self.ready.add(uid)

    def run(self):
        while not self.is_stopped:
            for replica in self.replicas:
                with contextlib.suppress(OSError, http.client.HTTPException, json.JSONDecodeError):
                    self.follow(replica)
            time.sleep(0.05)

    def follow(self, replica):
        connection = Client(replica).connection
        connection.request("GET", f"{self.path}?watch=1&timeoutSeconds=5&resourceVersion={self.version}")
        response = connection.getresponse()
        for line in response if response.status == 200 else []:
            event = json.loads(line)
            if event["type"] == "ERROR":
                # A server that has just started lacks the history, but then the other one has it.
                return
            self.version = event["object"]["metadata"]["resourceVersion"]
            self.note(event["type"], event["object"])
            self.changes += 1
            self.most_active = max(self.most_active, len(self.active))
            self.fewest_ready = min(self.fewest_ready, len(self.ready))

    def has_only(self, count, image):
        images = list(self.active.values())
        return images == [image] * count and len(self.ready) == count
