"""A node that is only slow loses nothing. HARMLESS_MINUTES=30 repeats the faults for that long."""

import itertools
import os
import time

import pytest

import node_faults
from echo_application import FLAGS, Application
from echo_service import ask
from polling import eventually
from routed_cluster import RoutedCluster

MINUTES = float(os.environ.get("HARMLESS_MINUTES", "0"))
pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900 + 60 * MINUTES)]


def test_a_slow_restart_keeps_the_node_and_its_address():
    with RoutedCluster({"master-1": "10.0.0.11", "node-1": "10.0.0.21"}, FLAGS) as cluster:
        app = Application(cluster)
        cluster.kubectl("cordon master-1")
        eventually(lambda: app.holder() == "node-1", 30, "node-1 holds the address")
        cluster.kubectl("uncordon master-1")
        client = app.reach(app.outside, app.public_ip, "node-1")

        cluster.hosts.run(["node-1"], "systemctl stop tern; sleep 15")

        assert "node-1" in cluster.ready_nodes()
        assert (app.holder(), ask(client)) == ("node-1", "node-1")


def test_harmless_faults_cost_no_pod_and_no_connection():
    masters = {f"master-{number}": f"10.0.0.1{number}" for number in (1, 2, 3)}
    with RoutedCluster(masters, f"{FLAGS} --address 10.0.0.10") as cluster:
        app = Application(cluster)
        # Unlike a DaemonSet's, these pods can be evicted.
        cluster.kubectl("create deployment other --image=localhost/tern-demo --replicas=3")
        cluster.kubectl("rollout status deployment/other --timeout=3m")
        containers = "get pods -o jsonpath={..metadata.deletionTimestamp}{..containerID}"
        before = cluster.kubectl(containers)
        paths = [(app.outside, app.public_ip), *((pod.network, app.cluster_ip) for pod in app.pods.values())]
        clients = [(app.reach(*path, machine), machine) for path in paths for machine in masters]
        faults, end = list(itertools.product(masters, node_faults.HARMLESS)), time.monotonic() + 60 * MINUTES

        for number, (machine, fault) in enumerate(itertools.cycle(faults)):
            if number >= len(faults) and time.monotonic() > end:
                break
            print(time.strftime("%X"), machine, fault.__name__, flush=True)
            fault(cluster.hosts, machine)
            app.wait_until_calm()
            cluster.kubectl("wait nodes --all --for=condition=Ready --timeout=2m")

            assert [ask(client) for client, _ in clients] == [machine for _, machine in clients]
            assert cluster.kubectl(containers) == before
