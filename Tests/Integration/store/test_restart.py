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
