"""Helpers for the tests of snapshots and recovery."""

import json
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from cluster import Cluster, Member
from etcdctl import Etcdctl
from polling import eventually


def run_snapshot(cluster: Cluster, *arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Runs `tern snapshot` beside the cluster's cluster.conf."""
    return subprocess.run(
        [cluster.binary, "snapshot", *arguments],
        cwd=cluster.directory,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def snapshot(cluster: Cluster, *arguments: str | Path) -> Any:
    """Returns the JSON report of a `tern snapshot` command that must succeed."""
    done = run_snapshot(cluster, *arguments, "--output", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def destroy(members: Iterable[Member]) -> None:
    """Kills the members, and then deletes their data."""
    members = list(members)
    for member in members:
        member.kill()
    for member in members:
        shutil.rmtree(member.data)


def cluster_id(member: Member) -> int:
    return int(Etcdctl(member.endpoint).json("endpoint", "status")[0]["Status"]["header"]["cluster_id"])


def voters(member: Member) -> list[str]:
    listed = Etcdctl(member.endpoint).json("member", "list")["members"]
    return sorted(entry["name"] for entry in listed if not entry.get("isLearner"))


def wait_until_all_vote(cluster: Cluster) -> None:
    names = [member.name for member in cluster.members]
    for member in cluster.members:
        eventually(member.is_healthy)
        eventually(lambda member=member: voters(member) == names)
