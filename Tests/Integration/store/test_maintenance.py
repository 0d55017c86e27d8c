"""Alarms, the quota, automatic compaction and Downgrade."""

import urllib.error

import pytest

from cluster import Cluster
from etcd_rpc import Client, Failure
from polling import eventually

pytestmark = pytest.mark.tern

QUOTA = 4 << 20
NO_SPACE = Failure("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded")


@pytest.fixture
def cluster():
    with Cluster(config='[limits]\nquota-bytes = "4MiB"') as cluster:
        yield cluster


@pytest.fixture
def client(cluster):
    with cluster.members[0].channel() as channel:
        client = Client(channel)
        # Alarms and downgrades need the feature level that a new cluster reaches soon after its start.
        eventually(lambda: client.call("Status").get("storageVersion") == "3.7.0")
        yield client


def page(member, path):
    try:
        return 200, member.get(path, timeout=20)
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def test_the_quota_raises_nospace_until_space_is_freed_and_the_alarm_disarmed(cluster, client):
    ctl, member, other = cluster.etcdctl(), cluster.members[0], cluster.members[1]
    put = {"key": b"large", "value": bytes(256 << 10)}
    assert any(client.call("Put", put) == NO_SPACE for _ in range(40))

    cluster.barrier()
    status = client.call("Status")
    alarm = f"memberID:{status['header']['member_id']} alarm:NOSPACE"
    assert (status["errors"], status["dbSizeQuota"]) == ([alarm], QUOTA)
    assert [line.strip() for line in ctl("alarm", "list")] == [alarm]
    assert NO_SPACE.message in cluster.etcdctl(other).fails("put", "small", "v")
    # Each member measures its own file, so that put raises a second alarm if the other's is full too.
    with other.channel() as channel:
        second = f"memberID:{Client(channel).call('Status')['header']['member_id']} alarm:NOSPACE"
    cluster.barrier()
    raised = {line.strip() for line in ctl("alarm", "list")}
    assert raised - {second} == {alarm}
    assert client.call("LeaseGrant", {"TTL": 60}) == NO_SPACE
    assert page(member, "/health") == (503, '{"health":"false","reason":"ALARM NOSPACE"}')
    assert page(member, "/health?exclude=NOSPACE")[0] == page(member, "/readyz")[0] == 200

    assert ctl("del", "large") == ["1"]
    ctl("compaction", "--physical", str(ctl.revision()))
    # A member frees only what it has applied.
    cluster.barrier()
    ctl("defrag")
    assert NO_SPACE.message in ctl.fails("put", "small", "v")
    assert {line.strip() for line in ctl("alarm", "disarm")} == raised

    cluster.barrier()
    assert "header" in client.call("Put", put)
    assert client.call("Status")["dbSize"] < QUOTA / 2 and ctl("alarm", "list") == []


def test_a_corrupt_alarm_from_a_client_refuses_writes_and_survives_a_crash(cluster, client):
    member, alarm = cluster.members[1], {"memberID": 7, "alarm": 2}
    assert client.call("Alarm", {"action": 1, **alarm})["alarms"] == [alarm]
    member.kill()
    member.start()

    eventually(lambda: "corrupt cluster" in cluster.etcdctl(member).fails("put", "key", "v"))
    assert "alarms" not in client.call("Alarm", {"alarm": 1})
    assert page(member, "/readyz/data_corruption")[0] == 503
    assert page(member, "/readyz?exclude=data_corruption")[0] == page(member, "/livez")[0] == 200
    assert "has no alarms" in client.call("Downgrade", {"version": "3.6"}).message

    assert client.call("Alarm", {"action": 2, **alarm})["alarms"] == [alarm]
    assert "alarms" not in client.call("Alarm", {"action": 2, **alarm})
    cluster.barrier()
    cluster.etcdctl(member)("put", "key", "v")


def test_a_downgrade_lowers_the_storage_version_until_it_is_cancelled(cluster, client):
    validate, enable, cancel = ({"action": action, "version": "3.6"} for action in range(3))
    for version, message in [
        ("3", "wrong downgrade target version format"),
        ("3.5", "invalid downgrade target"),
    ]:
        assert message in client.call("Downgrade", {"version": version}).message
    client.call("RoleAdd", {"name": "reader"})
    assert "delete all users and roles" in client.call("Downgrade", enable).message
    client.call("RoleDelete", {"role": "reader"})

    assert (
        client.call("Downgrade", validate)["version"] == client.call("Downgrade", enable)["version"] == "3.7"
    )

    eventually(lambda: client.call("Status")["storageVersion"] == "3.6.0")
    assert client.call("Status")["downgradeInfo"] == {"enabled": True, "targetVersion": "3.6.0"}
    assert "downgrade job in progress" in client.call("Downgrade", enable).message
    assert "header" in client.call("Put", {"key": b"key"})

    eventually(lambda: not isinstance(client.call("Downgrade", cancel), Failure))
    eventually(lambda: client.call("Status")["storageVersion"] == "3.7.0")
    assert "header" in client.call("RoleAdd", {"name": "reader"})


def test_a_downgrade_is_refused_if_the_previous_release_could_not_run_the_cluster():
    with Cluster(size=1, tls=True) as cluster:
        member, command = cluster.members[0], cluster.command

        def refusal():
            with member.channel() as channel:
                return Client(channel).call("Downgrade", {"version": "3.6"}).message

        assert "has no TLS" in refusal()

        member.stop()
        cluster.command = lambda member: [*command(member), "--force-new-cluster"]
        member.start()
        cluster.wait_healthy()
        assert "recovered with --force-new-cluster" in refusal()


def test_compaction_by_revision_keeps_that_many():
    with Cluster(size=1, config="[compaction]\nkeep-revisions = 3") as cluster:
        client = Client(cluster.members[0].channel())
        for _ in range(4):
            client.call("Put", {"key": b"key"})

        eventually(lambda: isinstance(client.call("Range", {"key": b"key", "revision": 1}), Failure))
        assert client.call("HashKV")["compact_revision"] == 2
