"""Root and another user in one data directory."""

import os
import shutil

import pytest

from cluster import Cluster, free_ports
from up_cluster import UpCluster

pytestmark = [pytest.mark.tern, pytest.mark.skipif(os.geteuid() != 0, reason="needs root")]

USER = 23456


class Up(UpCluster):
    def as_user(self, *arguments):
        # By a descriptor, since the user may have no way to the binary's directory.
        script = f'exec setpriv --reuid={USER} --regid={USER} --clear-groups /proc/self/fd/9 "$@" 9<"$0"'
        return self.run("sh", "-c", script, self.masters.binary, *arguments)

    def with_sudo(self, *arguments):
        return self.run("env", f"SUDO_UID={USER}", self.masters.binary, *arguments)

    def owners(self):
        return {path.lstat().st_uid for path in self.masters.directory.rglob("*")}


@pytest.fixture
def up():
    balancer, server = free_ports(2)
    cluster = Cluster(
        size=1,
        config=f"""
        limits.log-segment-bytes = "4MiB"
        tls.directory = "certs"
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = 1, runtime = "auto", lease-duration = "40s" }}
        """,
    )
    for path in (cluster.directory, *cluster.directory.iterdir()):
        shutil.chown(path, USER, USER)
    up = Up(cluster)
    yield up
    up.run(cluster.binary, "down")
    cluster.close()


def test_root_leaves_a_users_cluster_to_that_user(up):
    started = up.as_user("up", "--detach", "--dashboard=off")
    assert "because real nodes need root; for those, stop this cluster and run: sudo" in started.stdout, (
        started
    )
    assert up.as_user("snapshot", "save", "backup.db").returncode == 0
    refusals = [up.run(up.masters.binary, "failover"), up.run(up.masters.binary, "failover", "--machine")]
    assert up.with_sudo("down").returncode == 0

    refusals += [up.with_sudo("up", "--detach"), up.run(up.masters.binary, "up", "--detach")]
    assert up.with_sudo("check", "data").returncode == 0
    renewal = up.with_sudo("certs", "--renew", "--user=alice")

    assert renewal.returncode == 0 and f"running as user {USER}" in renewal.stderr, renewal
    for refusal in refusals:
        assert refusal.returncode == 1 and f"belongs to user {USER}" in refusal.stderr, refusal
    assert up.owners() == {USER}
    assert up.as_user("up", "--detach", "--dashboard=off").returncode == 0


def test_a_user_is_told_how_to_take_over_roots_cluster(up):
    configuration = up.masters.directory / "cluster.conf"
    lines = configuration.read_text().splitlines(keepends=True)
    layers = ("tls", "kubernetes", "nodes")
    configuration.write_text("".join(line for line in lines if not line.strip().startswith(layers)))
    up.tern("up", "--detach", "--dashboard=off")
    up.tern("down")

    refusal = up.as_user("up", "--detach", "--dashboard=off")

    assert refusal.returncode == 1 and f"`sudo chown -R {USER} data`" in refusal.stderr
    up.output("chown", "-R", str(USER), "data")
    assert up.as_user("up", "--detach", "--dashboard=off").returncode == 0
