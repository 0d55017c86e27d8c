"""The fixture of a cluster that `tern up` ran with workloads on simulated nodes."""

import os
import tempfile
from pathlib import Path

import archives
import upgrade_workloads
from cluster import RELAXED_TIMING, tern_binary
from local_cluster import LocalCluster

# The nodes' Leases outlast any pause of a busy machine.
CONFIGURATION = f"""
cluster = "fixture"
data-dir = "data"
{RELAXED_TIMING}
repair = "manual"
limits.log-segment-bytes = "4MiB"
nodes = {{ count = 2, lease-duration = "5m" }}
kubernetes = {{ address = "127.0.0.1:6443", replicas = ["127.0.0.1:16443"] }}
members = [{{ name = "a", client = "127.0.0.1:2379", peer = "127.0.0.1:2380", metrics = "127.0.0.1:2381" }}]
"""


def record(fixture: Path) -> None:
    with tempfile.TemporaryDirectory() as directory:
        cluster = LocalCluster(os.path.abspath(tern_binary()), Path(directory))
        with cluster.running(CONFIGURATION):
            upgrade_workloads.create(cluster)
            expected = upgrade_workloads.observe(cluster)
        archives.save(fixture, cluster.directory / "data", expected)
