"""A master of `tern init` that is only slow fails no client, and one that is lost keeps none waiting.

The settings are the defaults, and the clients repeat nothing. TERN_ROUNDS is the number of pauses, and five
times that of bursts and of losses. TERN_BUSY_LOOPS loops run for TERN_SECONDS.
"""

import math
import os
import time

import pytest

import disturbances
from machine_cluster import ADMIN_KUBECONFIG, API_ADDRESS, MachineCluster
from namespace_hosts import network_of
from steady_clients import KubectlStream
from steady_requests import (
    KUBERNETES_SERVICE,
    deploy_service,
    running,
    strict_clients,
    wait_until_served,
    without_failure,
)

PAUSES = int(os.environ.get("TERN_ROUNDS", "30"))
ROUNDS = math.ceil(PAUSES / 5)
SECONDS = float(os.environ.get("TERN_SECONDS", "60"))
BUSY_LOOPS = int(os.environ.get("TERN_BUSY_LOOPS", "50"))

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900 + 30 * PAUSES + SECONDS)]


@pytest.fixture(scope="module")
def cluster():
    """The tests run on its switch."""
    with MachineCluster(masters=3, nodes=1, init_flags="--pods-on-masters never") as cluster:
        deploy_service(cluster.hosts, "master-1")
        cluster.kubeconfig = cluster.hosts.directory / "admin.conf"
        cluster.kubeconfig.write_bytes(cluster.hosts.path("master-1", ADMIN_KUBECONFIG).read_bytes())
        with network_of(cluster.hosts.switch.pid):
            cluster.token = disturbances.Tenant(API_ADDRESS, cluster.kubeconfig, "default").token
            yield cluster


def new_clients(cluster):
    """Writers, watchers and `kubectl exec`, at the floating address and at the Service `kubernetes`."""
    hosts, placed = cluster.hosts, []
    paths = [(hosts.switch.pid, API_ADDRESS, 3), (hosts.processes["node-1"], KUBERNETES_SERVICE, 1)]
    for process, address, count in paths:
        clients = strict_clients(address, cluster.kubeconfig, cluster.token, count)
        clients.append(KubectlStream(address, cluster.kubeconfig, "exec --stdin deployment/steady -- cat"))
        placed += [(process, client) for client in clients]
    return placed


def test_pauses_of_a_master_fail_no_write_and_break_no_stream(cluster):
    with without_failure(new_clients(cluster)) as clients:
        disturbances.pause_in_turn(cluster.hosts, cluster.masters, PAUSES, clients)


def test_busy_loops_beside_the_servers_fail_no_write_and_break_no_stream(cluster):
    with without_failure(new_clients(cluster)):
        disturbances.run_busy_loops(cluster.hosts, cluster.masters, BUSY_LOOPS, SECONDS)


def test_a_tenants_bursts_fail_no_write_and_break_no_stream_of_another(cluster):
    tenant = disturbances.Tenant(API_ADDRESS, cluster.kubeconfig, "bursts")

    with without_failure(new_clients(cluster)):
        outcomes = set(tenant.write_in_bursts(ROUNDS))
        disturbances.validate_costly_patterns(API_ADDRESS, cluster.kubeconfig, ROUNDS)

    assert outcomes - {"429"} == {"200"}


def test_without_a_master_kept_connections_are_cut_and_new_ones_and_the_components_are_served(cluster):
    for number in range(ROUNDS):
        lost, survivor = cluster.masters[number % 3], cluster.masters[number % 3 - 1]
        with running(new_clients(cluster)) as kept, cluster.hosts.cut_off(lost):
            began = time.monotonic()
            # The first success may be from before the loss.
            wait_until_served(kept)
            wait_until_served(kept)
            print(f"without {lost}, all clients were served twice after {time.monotonic() - began:.2f} s")

            with without_failure(new_clients(cluster)):
                cluster.kubectl(f"create deployment new-{number} --image=localhost/tern-demo", on=survivor)
                cluster.kubectl(f"rollout status deployment/new-{number} --timeout=2m", on=survivor)

        # Requests at the lost master fail, but no client is left to find that out by its own timeout.
        assert [failure for client in kept for failure in client.failures if "TimeoutError" in failure] == []
        kubectl = f"kubectl --kubeconfig {ADMIN_KUBECONFIG} -s https://{cluster.hosts.addresses[lost]}:6443"
        cluster.hosts.run([lost], f"until {kubectl} get --raw /readyz; do sleep 1; done")
