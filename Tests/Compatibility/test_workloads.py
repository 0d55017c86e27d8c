"""A cluster that a release ran with simulated nodes starts again, and no pod is replaced or restarted."""

import json
import os

import pytest

import archives
import certificates
import upgrade_workloads
from cluster import tern_binary
from local_cluster import LocalCluster, releases_with
from polling import eventually
from simulated_data import CONFIGURATION


def private_keys(cluster):
    return {file.name: file.read_text() for file in cluster.credentials.glob("*.key")}


def revision_names(cluster, namespace):
    """The names contain the hashes of the workloads' templates."""
    kinds = "replicasets,controllerrevisions"
    return set(cluster.kubectl("get", kinds, f"--namespace={namespace}", "--output=name").split())


def copy_workloads(cluster, namespace):
    copies = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}}]
    for item in upgrade_workloads.items(cluster, *upgrade_workloads.ROLLING):
        copies.append(item | {"metadata": {"name": item["metadata"]["name"], "namespace": namespace}})
    cluster.kubectl("create", "--validate=false", "--filename=-", input="".join(map(json.dumps, copies)))


@pytest.mark.parametrize("release", releases_with("simulated"), ids=lambda release: release.name)
def test_released_workloads_keep_their_pods_containers_and_hashes(release, tmp_path):
    cluster = LocalCluster(os.path.abspath(tern_binary()), tmp_path)
    archives.extract(release / "simulated", tmp_path)
    certificates.renew(tmp_path / "data")
    keys = private_keys(cluster)

    with cluster.running(CONFIGURATION):
        upgrade_workloads.sync_simulated_pods(cluster)
        upgrade_workloads.reconcile(cluster)
        assert upgrade_workloads.observe(cluster) == archives.expectation(release / "simulated")

        copy_workloads(cluster, "copies")
        eventually(lambda: len(revision_names(cluster, "copies")) == len(upgrade_workloads.ROLLING))
        assert revision_names(cluster, "copies") <= revision_names(cluster, "default")

    assert keys and keys.items() <= private_keys(cluster).items()
