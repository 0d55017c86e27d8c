"""Which members `tern status`, `tern member` and `tern top` believe, and what they count for a quorum."""

import json
import re
import signal
import subprocess
import time

import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

from cluster import Cluster
from polling import eventually
from stopped_thread import stopped_thread

pytestmark = pytest.mark.tern


def tern(cluster, *arguments):
    return subprocess.run(
        [cluster.binary, *arguments], cwd=cluster.directory, capture_output=True, text=True, timeout=60
    )


def report(cluster, *arguments):
    return json.loads(tern(cluster, *arguments, "--output", "json").stdout)


def names(members):
    return sorted(member["name"] for member in members)


def test_processes_that_were_never_added_are_no_members():
    cluster = Cluster(size=5)
    try:
        # Given a cluster of three, whose file then gets two more members without `member add`.
        five, file = cluster.members, cluster.directory / "cluster.conf"
        text = file.read_text()
        cluster.members = five[:3]
        file.write_text(cluster.configuration(""))
        cluster.start()
        cluster.members = five
        file.write_text(text)
        for stranger in five[3:]:
            stranger.start()
        five[2].kill()
        cluster.wait_healthy(five[:2])

        # When the strangers are the first endpoints.
        endpoints = ["--endpoints", ",".join(member.endpoint for member in reversed(five))]
        eventually(lambda: len(report(cluster, "status", *endpoints).get("nonMembers", [])) == 2)
        status = report(cluster, "status", *endpoints)

        # Then two of the three are a quorum.
        assert status["acceptsWrites"] and names(status["members"]) == ["a", "b", "c"]
        assert f"{five[3].endpoint} is not a member" in tern(cluster, "status", *endpoints).stdout
        assert names(report(cluster, "member", "list", *endpoints)["members"]) == ["a", "b", "c"]
        assert names(report(cluster, "top", "--once", *endpoints)["masters"]) == ["a", "b", "c"]
    finally:
        cluster.close()


def test_member_list_does_not_wait_for_a_frozen_member():
    def seconds_to_list():
        start = time.monotonic()
        assert names(report(cluster, "member", "list")["members"]) == ["a", "b", "c"]
        return time.monotonic() - start

    with Cluster() as cluster:
        leader = cluster.leader()
        frozen = next(member for member in cluster.members if member is not leader)
        frozen.signal(signal.SIGSTOP)
        try:
            # The wait for a member is 2 s. A busy machine may take as long once.
            eventually(lambda: seconds_to_list() < 2)
        finally:
            frozen.signal(signal.SIGCONT)


def test_status_and_top_fail_while_an_alarm_stops_writes():
    with Cluster(size=1) as cluster, cluster.members[0].channel() as channel:
        assert tern(cluster, "status").returncode == 0
        alarm = rpc_pb2.AlarmRequest(action=rpc_pb2.AlarmRequest.ACTIVATE, memberID=1, alarm=rpc_pb2.NOSPACE)

        rpc_pb2_grpc.MaintenanceStub(channel).Alarm(alarm, timeout=30)

        done = tern(cluster, "status")
        assert done.returncode == 1 and "NO WRITES: the alarm NOSPACE is raised" in done.stdout
        assert report(cluster, "status")["hasQuorum"]
        done = tern(cluster, "top", "--once")
        assert done.returncode == 1 and "alarm NOSPACE" in done.stdout


@pytest.fixture
def sick():
    """A cluster in which the applier of `c` has stalled."""
    with Cluster() as cluster, stopped_thread(cluster.members[2].process.pid, "apply"):

        def has_stalled():
            cluster.etcdctl(*cluster.members[:2]).run("put", "key", "value")
            members = report(cluster, "status")["members"]
            return sorted(str(each.get("readiness")) for each in members) == [
                "applier-stalled",
                "ready",
                "ready",
            ]

        eventually(has_stalled)
        yield cluster


def test_a_member_that_is_not_ready_is_named_and_counts_for_no_quorum(sick):
    for command in (["status"], ["top", "--once"]):
        done = tern(sick, *command)
        assert done.returncode == 0 and re.search(r"c(:| is) not ready: applier stalled\. Check", done.stdout)

    sick.members[1].kill()

    done = tern(sick, "status")
    assert done.returncode == 1 and "NO QUORUM: 2 of 3 members reachable" in done.stdout


def test_a_member_that_is_not_ready_can_be_removed_and_one_that_the_quorum_needs_cannot(sick):
    refused = tern(sick, "member", "remove", "b")
    assert refused.returncode != 0 and "unhealthy cluster" in refused.stderr
    refused = tern(sick, "member", "add", "d", "--peer-urls", "http://127.0.0.1:9")
    assert refused.returncode != 0 and "unhealthy cluster" in refused.stderr

    assert names(report(sick, "member", "remove", "c")["members"]) == ["a", "b"]


def test_a_snapshot_comes_from_a_ready_member_and_a_sick_one_is_tried_last(sick):
    a, _, c = (member.endpoint for member in sick.members)

    done = tern(sick, "snapshot", "save", "saved.db", "--endpoints", f"{c},{a}")
    assert done.returncode == 0 and c not in done.stderr

    done = tern(sick, "snapshot", "save", "saved.db", "--endpoints", c)
    assert f"trying {c}, although it is not ready: applier stalled" in done.stderr
