"""Which members `tern status`, `tern member` and `tern top` believe, and what they count for a quorum."""

import json
import subprocess

import pytest
from etcd3.etcdrpc import rpc_pb2, rpc_pb2_grpc

from cluster import Cluster
from polling import eventually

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


def test_status_fails_while_an_alarm_stops_writes():
    with Cluster(size=1) as cluster, cluster.members[0].channel() as channel:
        assert tern(cluster, "status").returncode == 0
        alarm = rpc_pb2.AlarmRequest(action=rpc_pb2.AlarmRequest.ACTIVATE, memberID=1, alarm=rpc_pb2.NOSPACE)

        rpc_pb2_grpc.MaintenanceStub(channel).Alarm(alarm, timeout=30)

        done = tern(cluster, "status")
        assert done.returncode == 1 and "NO WRITES: the alarm NOSPACE is raised" in done.stdout
        assert report(cluster, "status")["hasQuorum"]
