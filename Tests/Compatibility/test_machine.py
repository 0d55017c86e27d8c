"""A master starts from the files that a release's `tern init` left, with all of its roles."""

import pytest

import archives
import interface
import machine_data
from local_cluster import releases_with
from machine_cluster import MachineCluster
from machine_data import MASTER
from polling import eventually
from real_nodes import obstacle

pytestmark = pytest.mark.skipif(obstacle() is not None, reason=str(obstacle()))


def wait_for_success(action):
    return eventually(action, 120, interval=0.5, ignoring=(AssertionError,))


@pytest.mark.parametrize("release", releases_with("machine"), ids=lambda release: release.name)
def test_released_master_keeps_its_keys_objects_and_volumes_and_runs_a_new_pod(release):
    expected = archives.expectation(release / "machine")
    with MachineCluster(masters=0) as cluster:
        machine_data.install(release / "machine", cluster)

        cluster.hosts.run([MASTER], "systemctl enable --now tern")

        # This passes the floating address, the API server, the kubelet, DNS and the proxy.
        page = wait_for_success(lambda: cluster.kubectl("exec db-0 -- timeout 2 wget -qO- http://db"))
        assert page.strip() == "db-0"
        state = machine_data.observe(cluster)
        assert {key: state.get(key) for key in expected["state"]} == expected["state"]
        facts = set(machine_data.describe(cluster))
        assert interface.incompatibilities(set(expected["interface"]), facts) == []

        cluster.kubectl("create deployment new --image=localhost/tern-demo")
        cluster.kubectl("rollout status deployment/new --timeout=2m")
