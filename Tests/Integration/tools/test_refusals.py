"""A command that is refused says why, and leaves nothing behind."""

import contextlib
import os
import signal
import socket

import pytest

from cluster import Cluster, free_ports
from local_commands import detached, process_id, state, tern
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture
def cluster():
    """It has TLS, Kubernetes and nodes, and nothing but its file exists."""
    api, replica = free_ports(2)
    config = f"""
        tls.directory = "keys/store"
        kubernetes = {{ address = "127.0.0.1:{api}", replicas = ["127.0.0.1:{replica}"] }}
        nodes = {{ count = 1, runtime = "simulated" }}
        """
    with contextlib.closing(Cluster(config=config)) as cluster:
        cluster.ports = {"api": api, "replica": replica, "member": cluster.members[2].peer}
        yield cluster
        tern(cluster, "down")


def files(cluster):
    return {str(path.relative_to(cluster.directory)) for path in cluster.directory.rglob("*")}


@pytest.mark.parametrize("taken", ["api", "replica", "member"])
def test_up_with_a_port_in_use(cluster, taken):
    with socket.create_server(("127.0.0.1", cluster.ports[taken])):
        done = tern(cluster, "up", "--detach")

    assert done.returncode == 1 and "already in use" in done.stderr and "created" not in done.stdout
    assert files(cluster) == {"cluster.conf"}


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("count = 1", 'count = 1, registry-mirrors = ["nonsense"]'),
        ('tls.directory = "keys/store"', 'tls.directory = "keys/store"\ntls.tools.ca-file = "absent.crt"'),
    ],
)
def test_up_with_an_invalid_setting(cluster, before, after):
    file = cluster.directory / "cluster.conf"
    file.write_text(file.read_text().replace(before, after))

    assert tern(cluster, "up", "--detach").returncode != 0
    assert files(cluster) == {"cluster.conf"}


def test_up_keeps_what_was_there(cluster):
    assert tern(cluster, "certs", "create").returncode == 0
    for directory in ("data/a", "data/kubernetes"):
        (cluster.directory / directory).mkdir(parents=True)
    before = files(cluster)

    with socket.create_server(("127.0.0.1", cluster.ports["member"])):
        assert tern(cluster, "up", "--detach").returncode == 1

    assert before <= files(cluster) and not {"data/b", "data/tern.up"} & files(cluster)


@pytest.mark.parametrize(
    "command",
    [
        "master --name=a",
        "master --name=z",
        "snapshot restore cluster.conf",
        "snapshot restore absent.db",
        "certs create --user=../root",
    ],
)
def test_other_commands(cluster, command):
    assert tern(cluster, *command.split()).returncode != 0
    assert files(cluster) == {"cluster.conf"}


def test_mistakes_beside_a_running_cluster_name_the_way_out():
    with detached(Cluster()) as cluster:
        file = cluster.directory / "cluster.conf"
        text = moved = file.read_text()
        for member, port in zip(cluster.members, free_ports(3), strict=True):
            moved = moved.replace(member.endpoint, f"127.0.0.1:{port}")
        try:
            file.write_text(moved)
            assert "not at the addresses of" in tern(cluster, "failover").stderr
            file.write_text(text.replace("client", "clinet"))
            assert "Nothing was stopped" in tern(cluster, "down").stderr
        finally:
            file.write_text(text)

        assert (
            tern(cluster, "member", "add", "d", "--learner", "--peer-urls=http://127.0.0.1:9").returncode == 0
        )
        cluster.barrier()
        assert "only its ID until it has started" in tern(cluster, "member", "remove", "d").stderr
        assert "has not started yet" in tern(cluster, "failover").stderr

        os.kill(process_id(cluster, "b"), signal.SIGSTOP)
        eventually(lambda: state(cluster, "b") == "paused")
        assert f"`kill -CONT {process_id(cluster, 'b')}`" in tern(cluster, "up", "--detach").stderr
