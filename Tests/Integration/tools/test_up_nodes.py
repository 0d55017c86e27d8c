"""`tern up` with a [nodes] section: schedulers, controller managers and simulated nodes."""

import datetime
import json
import os
import signal

import pytest

from cluster import Cluster, free_ports
from kube import KUBECTL
from polling import eventually
from up_cluster import UpCluster

pytestmark = pytest.mark.tern

PROCESSES = ["scheduler-1", "scheduler-2", "controllers-1", "controllers-2", "node-1", "node-2", "node-3"]


class Up(UpCluster):
    command_timeout = 90

    def status(self, part):
        report = json.loads(self.tern("status", "--timeout=30", "--output", "json"))
        return {entry["name"]: entry for entry in report.get(part, [])}

    def active(self):
        return [name for name, entry in self.status("components").items() if entry["state"] == "active"]

    def kill(self, name):
        os.kill(int((self.data / name / "tern.pid").read_text()), signal.SIGKILL)

    def logged_at(self, name, text):
        line = next(line for line in (self.data / name / "tern.log").read_text().splitlines() if text in line)
        return datetime.datetime.strptime(line.split()[0], "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()

    def nodes_of_ready_pods(self):
        pods = json.loads(self.kubectl("get", "pods", "-o", "json"))["items"]
        return [
            pod["spec"]["nodeName"]
            for pod in pods
            if any(
                each["type"] == "Ready" and each["status"] == "True"
                for each in pod["status"].get("conditions", [])
            )
        ]


@pytest.fixture
def up():
    balancer, server = free_ports(2)
    cluster = Cluster(
        size=1,
        config=f"""
        limits.log-segment-bytes = "4MiB"
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = 3, eviction-delay = "1s" }}
        """,
    )
    up = Up(cluster)
    try:
        assert "3 simulated nodes are ready" in up.tern("up", "--detach")
        yield up
    finally:
        up.run(cluster.binary, "down")
        cluster.close()


@pytest.mark.slow
def test_pods_run_and_outlive_a_scheduler_a_controller_manager_and_a_node(up):
    up.kubectl("create", "deployment", "web", "--image=nginx", "--replicas=3")
    up.kubectl("rollout", "status", "deployment/web")
    up.barrier()
    eventually(lambda: sum(node["pods"] for node in up.status("nodes").values()) == 3)
    logs = up.run(KUBECTL, "--kubeconfig", up.kubeconfig, "logs", "deployment/web")
    assert "is simulated" in logs.stderr

    eventually(lambda: len(up.active()) == 2)
    killed = [*up.active(), up.nodes_of_ready_pods()[0]]
    for name in killed:
        up.kill(name)

    eventually(lambda: len(nodes := up.nodes_of_ready_pods()) == 3 and killed[-1] not in nodes, timeout=60)
    assert not up.status("nodes")[killed[-1]]["ready"]
    assert [up.status("components")[name]["state"] for name in killed[:-1]] == ["stopped"] * (len(killed) - 1)

    assert "servers are already running; starting" in up.tern("up", "--detach")
    assert "stopped 10 servers" in up.tern("down")
    assert [(up.data / name / "tern.pid").read_text().strip() for name in PROCESSES] == [""] * len(PROCESSES)

    # The master was left running for the API server, until that had stopped or for 5 s.
    waited_until = min(
        up.logged_at("apiserver-1", "apiserver: stopped"),
        up.logged_at("apiserver-1", "apiserver: stopping") + 4,
    )
    assert up.logged_at("a", "a: stopping") >= waited_until
