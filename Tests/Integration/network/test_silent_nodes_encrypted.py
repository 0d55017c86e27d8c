"""The loss of a node has the effects of test_silent_nodes.py also while pod traffic is encrypted."""

import pytest

from echo_application import FLAGS, Application
from encrypted_traffic import Capture
from routed_cluster import RoutedCluster
from silent_nodes import ADDRESSES, check_loss, lengthen_leases

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]


def test_traffic_leaves_a_silent_node_and_no_reset_is_sent_in_clear():
    with RoutedCluster(ADDRESSES, FLAGS + " --pod-encryption on") as cluster:
        lengthen_leases(cluster)
        app = Application(cluster)
        app.wait_until_calm()

        with Capture(cluster) as capture:
            check_loss(app, "node-2")

        assert capture.clear == [] and capture.encrypted
