"""`make masters` and `make up` of an ordinary user, with and without the real sudo."""

from pathlib import Path

import pytest

from cluster import RELAXED_TIMING, free_ports, tern_binary
from sudo_user import ID, sudo_user

pytestmark = pytest.mark.tern

MASTERS = ".build/release/tern-masters"
DETACH = "ARGS='--detach --dashboard=off'"


def configure(user, size=1, more=""):
    """Returns the balancer's port."""
    balancer, server, *ports = free_ports(2 + 3 * size)
    text = f"""cluster = "test"
        data-dir = "data"
        {RELAXED_TIMING}
        limits.log-segment-bytes = "4MiB"
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = 1, runtime = "simulated", lease-duration = "40s" }}
        {more}
        """
    for name in "abc"[:size]:
        text += f'[[members]]\nname = "{name}"\n'
        text += "".join(f'{kind} = "127.0.0.1:{ports.pop()}"\n' for kind in ("client", "peer", "metrics"))
    (user.checkout / "cluster.conf").write_text(text)
    return balancer


@pytest.fixture
def user():
    if not Path(tern_binary()).with_name("tern-masters").exists():
        pytest.skip("tern-masters is not built")
    with sudo_user(tern_binary()) as user:
        configure(user)
        yield user


def owners(directory):
    return {path.lstat().st_uid for path in (directory, *directory.rglob("*"))}


@pytest.mark.failover
def test_masters_that_sudo_starts_are_the_users(user):
    configure(user, size=3, more='tls.directory = "certs"')

    user.output(f"sudo make masters {DETACH}")

    user.output(f"{MASTERS} status")
    user.output(f"sudo {MASTERS} failover --mode=kill --rounds=1")
    user.output(f"{MASTERS} failover --mode=kill --rounds=1")
    assert "stopped 3 servers" in user.output(f"{MASTERS} down")
    user.output(f"sudo make masters {DETACH}")
    assert "stopped 3 servers" in user.output(f"sudo {MASTERS} down")
    assert owners(user.checkout / "data") == owners(user.checkout / "certs") == {ID}


def test_roots_masters_stay_roots(user):
    user.output(f"sudo env -u SUDO_UID make masters {DETACH} && sudo {MASTERS} down")

    user.output(f"sudo make masters {DETACH}")

    assert owners(user.checkout / "data") == {0}


def test_masters_run_as_root_where_the_user_cannot_write(user):
    data = user.home.parent / "data"

    started = user.run(
        f"sudo {MASTERS} up --detach --data-dir={data} && sudo {MASTERS} down --data-dir={data}"
    )

    assert started.returncode == 0 and f"cannot use {data.parent}" in started.stderr, started
    assert owners(data) == {0}


def test_sudo_make_up_goes_on_with_the_users_masters(user):
    user.output(f"make masters {DETACH}")
    data = user.checkout / "data"
    keyspace = (data / "a/keyspace").stat().st_ino
    refused = user.run(f"sudo make up {DETACH}")
    assert refused.returncode != 0 and "are running" in refused.stderr and owners(data) == {ID}
    assert "stopped 1 server" in user.output(f"{MASTERS} down")

    started = user.run(f"sudo make up {DETACH}")

    assert started.returncode == 0 and "passes from user newcomer to root" in started.stderr, started
    assert owners(data / "a") == {0} and (data / "a/keyspace").stat().st_ino == keyspace
    assert (data / "kubernetes/admin.conf").stat().st_uid == ID
    user.output("sudo .build/release/tern status")
