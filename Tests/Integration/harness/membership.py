"""Helpers for the tests that add and remove members."""

import json
import re
import subprocess
from typing import Any

from cluster import Cluster, Member, free_ports
from polling import eventually


def run_member(cluster: Cluster, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs `tern member` beside the cluster's cluster.conf."""
    command = [cluster.binary, "member", *arguments]
    return subprocess.run(
        command, cwd=cluster.directory, capture_output=True, text=True, timeout=60, check=False
    )


def tern_member(cluster: Cluster, *arguments: str) -> Any:
    """Returns the JSON report of a `tern member` command that must succeed."""
    done = run_member(cluster, *arguments, "--output", "json")
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def roles(cluster: Cluster, asking: Member) -> dict[str, str]:
    """The role of each member by name, as one member knows it. An unstarted member has the name ""."""
    listed = tern_member(cluster, "list", "--endpoints", asking.url, *cluster.tls_flags())["members"]
    return {member["name"]: "learner" if member["isLearner"] else "voter" for member in listed}


def new_member(cluster: Cluster, name: str) -> Member:
    return Member(cluster, name, *free_ports(3))


def peer_url(member: Member) -> str:
    return f"{member.cluster.scheme}://{member.address}:{member.peer}"


def configure(member: Member) -> None:
    """Adds a member that joins a running cluster to cluster.conf."""
    cluster = member.cluster
    with (cluster.directory / "cluster.conf").open("a") as file:
        file.write(
            f'[[members]]\nname = "{member.name}"\nclient = "{member.endpoint}"\n'
            f'peer = "{member.address}:{member.peer}"\nmetrics = "{member.address}:{member.metrics}"\n'
            f'data-dir = "{member.data}"\ninitial-cluster-state = "existing"\n'
        )
    cluster.members.append(member)
    if cluster.tls:
        cluster.make_certs()


def forget(member: Member) -> None:
    """Takes a removed member out of cluster.conf."""
    cluster = member.cluster
    file = cluster.directory / "cluster.conf"
    file.write_text(re.sub(rf'\[\[members\]\]\nname = "{member.name}"\n(?:[^\[].*\n)*', "", file.read_text()))
    cluster.members = [other for other in cluster.members if other is not member]


def promote(member: Member) -> None:
    """Waits until a learner has started and caught up, and promotes it."""
    cluster = member.cluster

    def is_promoted() -> bool:
        assert member.is_running, member.log_tail()
        done = run_member(cluster, "promote", member.name)
        is_early = "in sync with leader" in done.stderr or "no member has the name" in done.stderr
        assert done.returncode == 0 or is_early, done.stderr
        return done.returncode == 0

    eventually(is_promoted)
    cluster.wait_healthy([member])
    cluster.barrier()


def join(member: Member) -> None:
    """The documented way to add a member: as a learner, which is then promoted."""
    tern_member(member.cluster, "add", member.name, "--peer-urls", peer_url(member), "--learner")
    member.cluster.barrier()
    configure(member)
    member.start()
    promote(member)


def remove(member: Member) -> None:
    tern_member(member.cluster, "remove", member.name)
    member.process.wait(40)
    forget(member)
    member.cluster.barrier()


def restart_all(cluster: Cluster) -> None:
    """Kills the running members at once, and starts them again."""
    running = [member for member in cluster.members if member.is_running]
    for member in running:
        member.kill()
    for member in running:
        member.start()
    cluster.wait_healthy(running)
