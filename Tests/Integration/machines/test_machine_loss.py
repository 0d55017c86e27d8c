"""The API goes on when a member and an API server fall silent together, as in a power loss."""

import http.client
import itertools
import json
import signal
import threading
from urllib.parse import urlsplit

import pytest

from control_plane import ControlPlane
from kube import administrator
from polling import eventually
from scenarios import Namespace, workload

pytestmark = pytest.mark.tern

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


class Writer(threading.Thread):
    """Creates ConfigMaps on one kept connection, which it opens again only when it breaks."""

    def __init__(self, plane, name, port):
        super().__init__(name=name, daemon=True)
        context = administrator(plane.credentials)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=600)
        self.created, self.failures, self.is_stopped = [], [], False
        self.start()

    def run(self):
        for number in itertools.takewhile(lambda _: not self.is_stopped, range(100_000)):
            name = f"{self.name}-{number}"
            body = json.dumps({"metadata": {"name": name}})
            try:
                self.connection.request("POST", CONFIG_MAPS, body, {"Content-Type": "application/json"})
                response = self.connection.getresponse()
                outcome = (response.status, response.read())
            except (OSError, http.client.HTTPException) as error:
                self.connection.close()
                outcome = (0, error)
            if outcome[0] == 201:
                self.created.append(name)
            else:
                self.failures.append(outcome)


def wait_for_progress(writers):
    before = [len(writer.created) for writer in writers]
    eventually(lambda: all(len(w.created) > count + 5 for w, count in zip(writers, before, strict=True)))


def monitored_members(plane, replica):
    metrics = plane.kube.kubectl("get", "--raw=/metrics", replica=replica)
    return metrics.count("tern_store_failure_timeout_seconds{")


@pytest.mark.failover
def test_writes_and_workloads_go_on_while_the_leader_and_an_api_server_are_frozen():
    with ControlPlane(nodes=2, masters=3, api_servers=2) as plane:
        survivor, victim = plane.kube.replicas
        space = Namespace(plane, "shop")
        eventually(lambda: monitored_members(plane, 0) == 3)
        direct = [Writer(plane, f"direct-{i}", survivor.port) for i in range(2)]
        balanced = [Writer(plane, f"balanced-{i}", urlsplit(plane.url).port) for i in range(4)]
        writers = direct + balanced
        wait_for_progress(writers)
        leader = plane.masters.leader()

        for process in (leader, victim):
            process.signal(signal.SIGSTOP)
        wait_for_progress(writers)
        space.create(workload("Deployment", "web", replicas=2))
        space.wait_for_pods(2)
        eventually(lambda: f"endpoint={leader.endpoint}" in survivor.log_tail(1000))
        for process in (leader, victim):
            process.signal(signal.SIGCONT)
        wait_for_progress(writers)
        for writer in writers:
            writer.is_stopped = True
            writer.join()

        # The server resolves a write that the frozen member took. Only a closed connection leaves one open.
        assert [failure for writer in direct for failure in writer.failures] == []
        assert {status for writer in balanced for status, _ in writer.failures} <= {0}
        stored = {item["metadata"]["name"] for item in plane.items(CONFIG_MAPS)}
        assert {name for writer in writers for name in writer.created} <= stored
        plane.check()
