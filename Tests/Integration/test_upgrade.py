"""A cluster of the previous release is upgraded and downgraded member by member, under load.

scripts/build-released builds that release. TERN_RELEASED names another binary of it.
"""

import os
import shutil
import time

import pytest

from cluster import ROOT, Cluster, eventually
from etcd_rpc import Client, Failure
from load import BalancedClient, Load, wait_for_progress

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(600)]

RELEASED = os.environ.get("TERN_RELEASED", str(ROOT / ".build/released/tern"))


class MixedCluster(Cluster):
    def __init__(self):
        super().__init__()
        self.upgraded = set()

    def command(self, member):
        current, *arguments = super().command(member)
        return [current if member.name in self.upgraded else RELEASED, *arguments]

    def restart(self, member, load, upgraded):
        assert member.stop() == 0, member.log_tail()
        wait_for_progress(load)
        self.upgraded = self.upgraded | {member.name} if upgraded else self.upgraded - {member.name}
        member.start()
        self.wait_healthy()
        wait_for_progress(load)
        load.next_registers()


def wait_for_storage_version(cluster, version):
    for member in cluster.members:
        client = Client(member.channel())
        eventually(lambda client=client: client.call("Status")["storageVersion"] == version)


def check(load):
    load.stop()
    assert [failure for client in load.clients for failure in client.failures] == []
    load.check()


def test_upgrade_and_downgrade_under_load():
    assert os.path.exists(RELEASED), "run scripts/build-released"
    with MixedCluster() as cluster:
        a, b, c = cluster.members
        ctl = cluster.etcdctl()
        lease = ctl("lease", "grant", "3600")[0].split()[1]
        ctl("put", "leased", "by the previous release", "--lease", lease)

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            wait_for_progress(load)
            cluster.restart(a, load, upgraded=True)
            cluster.restart(b, load, upgraded=True)
            # What the previous release cannot read waits for the last member.
            client = Client(a.channel())
            assert client.call("Status")["storageVersion"] == "3.6.0"
            assert isinstance(client.call("RoleAdd", {"name": "early"}), Failure)
            assert "previous release: c" in client.call("Downgrade", {"action": 1, "version": "3.6"}).message
            cluster.restart(b, load, upgraded=False)
            cluster.restart(c, load, upgraded=True)
            cluster.restart(b, load, upgraded=True)
            wait_for_storage_version(cluster, "3.7.0")
            check(load)

        c.stop()
        cluster.upgraded.remove("c")
        c.start()
        assert c.process.wait(60) != 0 and "format" in c.log_tail(3)
        cluster.upgraded.add("c")
        c.start()
        cluster.wait_healthy()

        root = cluster.etcdctl(flags=["--user", "root:secret"])
        ctl("user", "add", "root:secret")
        ctl("auth", "enable")
        assert "user name is empty" in ctl.fails("get", "leased")
        assert root("get", "leased", "--print-value-only") == ["by the previous release"]
        root("auth", "disable")
        ctl("user", "delete", "root")
        ctl("role", "delete", "root")

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            client = Client(a.channel())
            assert client.call("Downgrade", {"action": 1, "version": "3.6"})["version"] == "3.7"
            wait_for_storage_version(cluster, "3.6.0")
            cluster.restart(a, load, upgraded=False)
            assert "previous release: a" in Client(b.channel()).call("Downgrade", {"action": 2}).message
            for member in (b, c):
                cluster.restart(member, load, upgraded=False)
            check(load)

        # A new directory must get a snapshot, since it could not apply the entries up to the downgrade.
        lost = next(line for line in ctl("member", "list") if ", c, " in line)
        c.stop()
        shutil.rmtree(c.data)
        c.start()
        cluster.wait_healthy()
        eventually(lambda: lost not in cluster.etcdctl(a)("member", "list"))

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            for member in (a, b, c):
                cluster.restart(member, load, upgraded=True)
            wait_for_storage_version(cluster, "3.7.0")
            # Members compare hashes every second, which the previous release has partly computed.
            time.sleep(3)
            check(load)

        assert ctl("alarm", "list") == []
        assert "leased" in ctl("lease", "timetolive", lease, "--keys")[0]
