"""What a restarted member serves before it has caught up with its cluster."""

import pytest

from cluster import Cluster
from polling import eventually

pytestmark = pytest.mark.tern


def test_a_restarted_member_serves_its_status_but_no_old_keys():
    with Cluster() as cluster:
        a, b, c = cluster.members
        alone = cluster.etcdctl(a)
        alone("put", "key", "old")
        a.kill()
        eventually(lambda: cluster.etcdctl(b).run("put", "key", "new").lines == ["OK"])
        b.kill()
        c.kill()

        a.start()

        eventually(lambda: alone.run("endpoint", "status").lines)
        assert "etcd_server_has_leader 0" in a.get("/metrics")
        alone.fails("get", "key", "--consistency=s", "--command-timeout=1s")
        b.start()
        assert eventually(lambda: alone.run("get", "key", "--consistency=s").lines) == ["key", "new"]


def test_a_member_that_starts_without_a_quorum_withdraws_and_names_the_cause():
    with Cluster() as cluster:
        a = cluster.members[0]
        for member in cluster.members:
            member.kill()
        a.start()
        eventually(lambda: "starting" in cluster.etcdctl(a).run("endpoint", "status").out)
        with a.channel() as channel:
            watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter([b""]), timeout=60)

            assert watch.code().name == "UNAVAILABLE"
            assert "etcdserver: starting; this member is out of service" in watch.details()


def test_a_member_without_a_quorum_sends_renewals_elsewhere_and_lets_watches_reconnect():
    with Cluster(config="withdraw-if-not-ready = false\n") as cluster:
        a = cluster.members[0]
        for member in cluster.members:
            member.kill()
        a.start()
        eventually(lambda: cluster.etcdctl(a).run("endpoint", "status").lines)
        with a.channel() as channel:
            watch = channel.stream_stream("/etcdserverpb.Watch/Watch")(iter([b""]), timeout=60)
            renewal = channel.stream_stream("/etcdserverpb.Lease/LeaseKeepAlive")(iter([b""]), timeout=60)

            assert renewal.details() == "etcdserver: request timed out"
            assert watch.is_active()
            assert watch.details() == "etcdserver: request timed out"
