"""An application that is to outlast a round of `tern reboot`, and the progress of that round."""

import json
from contextlib import AbstractContextManager
from typing import Any

from machine_cluster import ETCDCTL
from maintenance import deploy_application, until, wait_until_whole
from powered_cluster import PoweredCluster
from steady_clients import ServiceClient
from steady_requests import without_failure

# The drains have to move this address.
BALANCED = ("10.0.0.200", 80)
POOL = f"--load-balancer-pool {BALANCED[0]}"


def deploy_balanced_application(cluster: PoweredCluster) -> None:
    deploy_application(cluster)
    cluster.kubectl(f"patch service/steady --patch '{json.dumps({'spec': {'type': 'LoadBalancer'}})}'")
    cluster.kubectl("wait service/steady --for=condition=tern.dev/AddressHeld --timeout=2m")


def serving(cluster: PoweredCluster) -> AbstractContextManager[Any]:
    """Fails if a request to the application fails during the block."""
    return without_failure([(cluster.hosts.switch.pid, ServiceClient(BALANCED))])


def stored_round(cluster: PoweredCluster) -> dict[str, str]:
    """The state of each machine, or nothing if no round is unfinished."""
    command = f"{ETCDCTL} get /tern/cluster/reboot --print-value-only"
    text = cluster.hosts.standard_output(cluster.masters[0], command)
    return {entry["name"]: entry["state"] for entry in json.loads(text)["entries"]} if text.strip() else {}


def wait_until_finished(cluster: PoweredCluster) -> None:
    until(lambda: stored_round(cluster) == {})
    wait_until_whole(cluster)


def problems(report: Any) -> list[tuple[str, str]]:
    return [(problem["machine"], problem["kind"]) for problem in report["problems"]]
