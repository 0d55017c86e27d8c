"""The state in which `tern failover` finds the store's members, and that in which it leaves them."""

import contextlib
import json
import os
import signal
import subprocess

import pytest

from cluster import Cluster
from local_commands import detached, process_id, state, tern
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture(scope="module")
def running():
    """Its election timeout of a second keeps a leader frozen while the test signals the command."""
    with detached(Cluster()) as cluster:
        yield cluster


def states(cluster):
    return [state(cluster, member.name) for member in cluster.members]


def test_it_starts_and_resumes_members_first(running):
    os.kill(process_id(running, "a"), signal.SIGKILL)
    os.kill(process_id(running, "b"), signal.SIGSTOP)
    eventually(lambda: states(running) == ["down", "paused", "running"])

    done = tern(running, "failover", "--mode=kill", "--rounds=1")

    assert done.returncode == 0, done.stdout + done.stderr
    assert done.stdout.startswith("a is down; starting it\nb is paused; resuming it\n")
    assert states(running) == ["running"] * 3


@pytest.mark.parametrize(
    ("signals", "exit_code"),
    [
        ("HUP", 0),
        ("KILL", -signal.SIGKILL),
        ("TSTP", 0),
        ("INT TERM", 128 + signal.SIGTERM),
        pytest.param("QUIT", 0, marks=pytest.mark.slow),
        pytest.param("PIPE TERM HUP", 0, marks=pytest.mark.slow),
    ],
)
def test_no_signal_leaves_a_member_frozen(running, signals, exit_code):
    command = [running.binary, "failover", "--mode=stop", "--rounds=1000"]
    with subprocess.Popen(command, cwd=running.directory, stdout=subprocess.PIPE, text=True) as process:
        try:
            eventually(lambda: "paused" in states(running), 60, interval=0.01)
            # Nobody reads the output of a command whose terminal has been closed.
            process.stdout.close()

            for name in signals.split():
                process.send_signal(signal.Signals["SIG" + name])
                # Signals that are pending together arrive in any order.
                eventually(lambda: process.poll() is not None or not has_pending_signal(process.pid))

            assert process.wait(90) == exit_code
        finally:
            process.kill()
    eventually(lambda: states(running) == ["running"] * 3)


def has_pending_signal(process):
    with open(f"/proc/{process}/status") as status:
        return any(line.startswith("ShdPnd:") and int(line.split()[1], 16) for line in status)


def test_with_members_elsewhere_it_freezes_its_own_and_refuses_the_rest(running):
    # Given a file by which only a follower has its directory here.
    running.wait_healthy()
    own = next(member for member in running.members if not member.is_leader())
    text = (running.directory / "cluster.conf").read_text()
    for other in (member for member in running.members if member is not own):
        text = text.replace(f'"{other.data}"', f'"{other.data}-elsewhere"')
    (running.directory / "host.conf").write_text(text)

    refused = tern(running, "failover", "--config=host.conf")
    frozen = tern(running, "failover", "--config=host.conf", "--mode=stop", "--rounds=1", "--output=json")

    assert refused.returncode == 1 and "`--mode stop`" in refused.stderr
    (report,) = json.loads(frozen.stdout)
    assert [each["leader"] for each in report["rounds"]] == [own.name] and report["lost"] == []
    assert not list(running.directory.glob("data/*-elsewhere"))


def test_it_does_not_start_a_cluster():
    with contextlib.closing(Cluster()) as cluster:
        done = tern(cluster, "failover", "--save-logs=logs")

        assert done.returncode == 1 and "`tern up --detach`" in done.stderr
        assert [path.name for path in cluster.directory.iterdir()] == ["cluster.conf"]


def test_a_member_that_was_removed_is_not_started():
    with detached(Cluster(size=4)) as cluster:
        assert tern(cluster, "member", "remove", "d").returncode == 0
        eventually(lambda: state(cluster, "d") == "down")

        done = tern(cluster, "failover")

        assert done.returncode == 1 and "has the members a, b, c, but" in done.stderr, done
        assert "starting" not in done.stdout


def test_a_forced_exit_removes_the_peer(running, tmp_path):
    command = [running.binary, "failover", "--only-etcd", "--mode=stop"]
    with subprocess.Popen(
        command, env=os.environ | {"TMPDIR": str(tmp_path)}, stdout=subprocess.PIPE
    ) as process:
        assert process.stdout.readline().startswith(b"etcd: ")

        for _ in range(2):
            process.terminate()
            eventually(lambda: process.poll() is not None or not has_pending_signal(process.pid))

    assert not list(tmp_path.iterdir())
    assert subprocess.run(["pgrep", "-f", str(tmp_path)], check=False).returncode == 1
