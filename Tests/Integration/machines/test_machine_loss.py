"""The API goes on when a member and an API server fall silent together, as in a power loss."""

import http.client
import itertools
import json
import signal
from urllib.parse import urlsplit

import pytest

from control_plane import ControlPlane
from kube import administrator
from polling import eventually
from scenarios import Namespace, workload
from steady_clients import Client

pytestmark = pytest.mark.tern

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


class Writer(Client):
    """Creates ConfigMaps on one kept connection, which it opens again only when it breaks."""

    pause = 0

    def __init__(self, plane, name, port):
        super().__init__(("127.0.0.1", port))
        context = administrator(plane.credentials)
        self.connection = http.client.HTTPSConnection(*self.address, context=context, timeout=600)
        self.names = (f"{name}-{number}" for number in itertools.count())
        self.created, self.refusals = [], []
        self.start()

    def step(self):
        name = next(self.names)
        body = json.dumps({"metadata": {"name": name}})
        self.connection.request("POST", CONFIG_MAPS, body, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        content = response.read()
        if response.status == 201:
            self.created.append(name)
        else:
            self.refusals.append((response.status, content))

    def recover(self):
        self.connection.close()


def wait_for_progress(writers):
    before = [len(writer.created) for writer in writers]
    eventually(lambda: all(len(w.created) > count + 5 for w, count in zip(writers, before, strict=True)))


def monitored_members(plane, replica):
    metrics = plane.kube.kubectl("get", "--raw=/metrics", replica=replica)
    return metrics.count("tern_store_failure_timeout_seconds{")


@pytest.mark.failover
def test_writes_and_workloads_go_on_while_the_leader_and_an_api_server_are_frozen(request):
    with ControlPlane(nodes=2, masters=3, api_servers=2) as plane:
        survivor, victim = plane.kube.replicas
        space = Namespace(plane, "shop")
        eventually(lambda: monitored_members(plane, 0) == 3)
        direct = [Writer(plane, f"direct-{i}", survivor.port) for i in range(2)]
        balanced = [Writer(plane, f"balanced-{i}", urlsplit(plane.url).port) for i in range(4)]
        writers = direct + balanced
        for writer in writers:
            request.addfinalizer(writer.stopping.set)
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
            writer.stopping.set()
            writer.join()

        # The server resolves a write that the frozen member took. Only a closed connection leaves one open.
        assert [failure for writer in direct for failure in writer.failures] == []
        assert [refusal for writer in writers for refusal in writer.refusals] == []
        stored = {item["metadata"]["name"] for item in plane.items(CONFIG_MAPS)}
        assert {name for writer in writers for name in writer.created} <= stored
        plane.check()
