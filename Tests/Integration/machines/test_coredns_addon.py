"""`tern addon coredns`, and the way back. test_machine_addons.py has the short form."""

import pytest

from coredns_addon import add_coredns, assert_coredns_serves, await_output
from machine_cluster import MachineCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]


def test_coredns_takes_over_from_the_nodes_and_gives_back():
    with MachineCluster() as cluster:

        def run(script):
            return cluster.hosts.run(["master-1"], script)

        cluster.kubectl("-n kube-system create configmap kube-dns --from-literal=hosts='10.0.0.99 nas.test'")
        cluster.kubectl("run client --image=localhost/tern-demo")
        cluster.kubectl("wait pod/client --for=condition=Ready --timeout=90s")
        await_output(cluster, "client", "nslookup -type=a nas.test.", "10.0.0.99")

        assert "does not read the ConfigMap kube-dns" in add_coredns(cluster)
        assert_coredns_serves(cluster, "client")
        assert "there already" in run("tern addon coredns")

        run("rm /etc/tern/addons/coredns.yaml")
        await_output(cluster, "client", "nslookup -type=a nas.test.", "10.0.0.99")
