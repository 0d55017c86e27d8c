"""Which local users can use a cluster with real nodes, and through it become root."""

import contextlib
import os
import socket

import pytest

from real_nodes import INVOKING_USER, LIBC, RealCluster, wait_for

pytestmark = pytest.mark.real_nodes

STRANGER = INVOKING_USER + 1
CLIENT, PEER = 12379, 12380


@contextlib.contextmanager
def socket_of(cluster, user, family=socket.AF_INET):
    # A socket belongs to the file system user of the thread that creates it.
    with cluster.network():
        LIBC.setfsuid(user)
        try:
            created = socket.socket(family)
        finally:
            LIBC.setfsuid(0)
    with created:
        yield created


def connects(cluster, user, port, host="127.0.0.1", timeout=30):
    with socket_of(cluster, user, socket.AF_INET6 if ":" in host else socket.AF_INET) as client:
        client.settimeout(timeout)
        return client.connect_ex((host, port)) == 0


@pytest.mark.parametrize("host", ["127.0.0.1", "0.0.0.0", "::ffff:127.0.0.1"])
@pytest.mark.parametrize("port", [CLIENT, PEER])
def test_only_root_and_the_invoking_user_reach_the_store(real_cluster, host, port):
    admitted = [user for user in (0, INVOKING_USER, STRANGER) if connects(real_cluster, user, port, host)]

    assert admitted == [0, INVOKING_USER]


@pytest.mark.parametrize(
    "command", ["status", "top --once", "member list", "snapshot save no.db", "bench put"]
)
def test_a_stranger_is_told_that_the_store_is_closed_and_not_that_it_is_down(real_cluster, command):
    # By a descriptor, since the user may have no way to the binary's directory.
    identity = f"setpriv --reuid={STRANGER} --regid={STRANGER} --clear-groups"
    script = f'exec {identity} /proc/self/fd/9 {command} --endpoints=127.0.0.1:{CLIENT} 9<"$0"'

    done = real_cluster.run("sh", "-c", script, real_cluster.binary)

    assert (done.returncode, done.stdout) == (74, "")
    assert f"user {STRANGER} may not connect" in done.stderr


def test_only_the_invoking_user_reads_the_kubeconfig(real_cluster):
    real_cluster.directory.chmod(0o711)

    def reads(user, file):
        identity = ["setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups"]
        return real_cluster.run(*identity, "cat", f"data/kubernetes/{file}").returncode == 0

    assert reads(INVOKING_USER, "admin.conf")
    assert not reads(INVOKING_USER, "ca.key")
    assert not reads(STRANGER, "admin.conf")


def test_a_firewall_reload_never_opens_the_store_and_the_tables_return(real_cluster):
    def ruleset():
        return sorted(real_cluster.output("nft", "list", "ruleset").splitlines())

    before = ruleset()
    # The processes that would restore the tables are paused. The nodes themselves run on.
    real_cluster.kill(*real_cluster.nodes, signal="STOP")
    try:
        real_cluster.output("nft", "flush", "ruleset")
        assert ruleset() != before
        assert not connects(real_cluster, STRANGER, CLIENT)
    finally:
        real_cluster.kill(*real_cluster.nodes, signal="CONT")

    wait_for(lambda: ruleset() == before)


@pytest.mark.parametrize(("family", "suffix", "chain"), [("ip", "", "input"), ("inet", "-store", "owners")])
def test_a_flushed_chain_returns(real_cluster, family, suffix, chain):
    bridge = next(word for word in real_cluster.output("nft", "list tables ip").split() if "tern-" in word)
    name = f"{family} {bridge}{suffix}"
    before = real_cluster.output("nft", f"list chain {name} {chain}")

    real_cluster.output("nft", f"flush chain {name} {chain}")

    wait_for(lambda: real_cluster.output("nft", f"list chain {name} {chain}") == before)


def admitted_users(cluster):
    return [user for user in (INVOKING_USER, STRANGER) if connects(cluster, user, CLIENT)]


def up_as(cluster, user):
    return cluster.run("env", f"SUDO_UID={user}", cluster.binary, "up", "--detach")


def test_a_running_cluster_stays_with_its_user(real_cluster):
    result = up_as(real_cluster, STRANGER)

    assert f"stays with user {INVOKING_USER}" in result.stderr
    assert admitted_users(real_cluster) == [INVOKING_USER]
    assert real_cluster.kubeconfig.stat().st_uid == INVOKING_USER


def test_the_first_user_of_a_running_cluster_is_admitted(real_cluster):
    try:
        # As if it had been started in root's own shell.
        os.chown(real_cluster.kubeconfig, 0, -1)

        up_as(real_cluster, STRANGER)

        wait_for(lambda: admitted_users(real_cluster) == [STRANGER])
    finally:
        os.chown(real_cluster.kubeconfig, 0, -1)
        up_as(real_cluster, INVOKING_USER)
        wait_for(lambda: admitted_users(real_cluster) == [INVOKING_USER])


@pytest.mark.slow
def test_a_stranger_cannot_stand_in_for_a_killed_master():
    with RealCluster(nodes=1) as cluster, socket_of(cluster, STRANGER) as impostor:
        cluster.kill("a")
        impostor.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        wait_for(lambda: impostor.bind(("127.0.0.1", CLIENT)) is None)
        impostor.listen()

        assert not connects(cluster, 0, CLIENT, timeout=2)
