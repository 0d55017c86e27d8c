"""A real node starts from the files that a release left, with its identity, its pods and their data."""

import pytest

import archives
import certificates
import interface
import node_data
import upgrade_workloads
from local_cluster import releases_with
from node_data import NODE
from polling import eventually
from real_nodes import obstacle

pytestmark = pytest.mark.skipif(obstacle() is not None, reason=str(obstacle()))


def contents(directory, *patterns):
    files = [file for pattern in patterns for file in directory.glob(pattern)]
    assert len(files) >= len(patterns)
    return {file: file.read_text() for file in files}


def restart_counts(cluster):
    """Those of the pods that are ready or have ended."""
    return {
        pod["metadata"]["labels"].get("app", "job"): pod["status"]["containerStatuses"][0]["restartCount"]
        for pod in cluster.get("pods")["items"]
        if upgrade_workloads.is_ready(pod) or upgrade_workloads.has_ended(pod)
    }


@pytest.mark.parametrize("release", releases_with("node"), ids=lambda release: release.name)
def test_released_node_keeps_its_credentials_pods_and_volumes(release):
    expected = archives.expectation(release / "node")
    cluster = node_data.new_cluster()
    archives.extract(release / "node", cluster.directory)
    certificates.renew(cluster.data)
    # With another boot ID, the kubelet would trust none of its volumes.
    node_data.replace_boot_id(cluster.data, node_data.NO_BOOT_ID, node_data.BOOT_ID)
    kept = ["lib/tern-node/*-current.pem", "lib/tern-node/node.*", "log/pods/default_db-0_*/main/0.log"]
    files = contents(cluster.data / NODE, *kept)

    with cluster:
        eventually(lambda: restart_counts(cluster) == {"db": 1, "static": 1, "job": 0}, timeout=120)

        assert node_data.identities(cluster) == expected["identities"]
        assert node_data.volume_contents(cluster) == expected["volumes"]
        assert contents(cluster.data / NODE, *kept) == files
        assert interface.incompatibilities(set(expected["interface"]), set(node_data.describe(cluster))) == []
