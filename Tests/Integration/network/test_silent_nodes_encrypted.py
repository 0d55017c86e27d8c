"""The loss of a node has the effects of test_silent_nodes.py also while pod traffic is encrypted."""

import pytest
import test_silent_nodes as unencrypted

from echo_application import FLAGS, Application
from encrypted_traffic import Capture
from routed_cluster import RoutedCluster

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]


def test_traffic_leaves_a_silent_node_and_no_reset_is_sent_in_clear():
    with RoutedCluster(unencrypted.ADDRESSES, FLAGS + " --pod-encryption on") as cluster:
        setting = "arguments: {node: [--kubelet-arg=--node-lease-duration=300s]}"
        cluster.hosts.run(cluster.nodes, f"echo '{setting}' >>/etc/tern/machine.yaml; systemctl restart tern")
        app = Application(cluster)
        app.wait_until_calm()

        with Capture(cluster) as capture:
            unencrypted.test_traffic_leaves_a_silent_node_and_only_connections_through_services_are_reset(
                app, "node-2"
            )

        assert capture.clear == [] and capture.encrypted
