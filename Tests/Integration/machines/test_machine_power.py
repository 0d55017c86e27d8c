"""A reboot and a shutdown of a small cluster.

test_machine_reboot.py, test_small_cluster_reboots.py and test_machine_shutdown.py go deeper.
"""

import pytest

from maintenance import cordoned, deploy_application, follow_manual, pods, wait_until_whole
from powered_cluster import PoweredCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(600)]


def test_a_node_is_rebooted_and_the_cluster_goes_off_and_returns_with_the_same_pods():
    with PoweredCluster(masters=1, nodes=1, init_flags="--pods-on-masters always") as cluster:
        deploy_application(cluster)
        assert "it is the only master" in cluster.refusal("master-1", "tern reboot --all")
        assert "Run the command on a master" in cluster.refusal("node-1", "tern shutdown --yes")

        follow_manual(cluster, "reboot.md", "Some machines")

        assert (cluster.asked("reboot"), cordoned(cluster)) == (["node-1"], [])
        cluster.kubectl("scale deployment/steady --replicas=3")
        cluster.kubectl("rollout status deployment/steady --timeout=2m")
        before = pods(cluster)

        follow_manual(cluster, "shutdown.md", "The command")
        cluster.wait_until_off(cluster.machines)
        for host in ("node-1", "master-1"):
            cluster.power_on(host)

        wait_until_whole(cluster)
        assert cluster.asked("poweroff") == ["node-1", "master-1"]
        assert pods(cluster) == before
