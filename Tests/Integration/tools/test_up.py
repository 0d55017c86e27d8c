"""`tern up` when its cluster, or another one, is running already."""

import os
import re
import signal
import socket
import subprocess

import pytest

from cluster import ROOT, Cluster
from polling import eventually

pytestmark = pytest.mark.tern


def tern(cluster, *arguments):
    command = [cluster.binary, *arguments]
    return subprocess.run(command, cwd=cluster.directory, capture_output=True, text=True, timeout=90)


def process(member):
    """The ID in the member's lock file. A member that has stopped gracefully has none."""
    text = (member.data / "tern.pid").read_text().strip()
    return int(text) if text else None


def kill(member):
    os.kill(process(member), signal.SIGKILL)

    def is_closed():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", member.client)) != 0

    eventually(is_closed)


@pytest.fixture
def running():
    cluster = Cluster(config='limits.log-segment-bytes = "4MiB"')
    try:
        done = tern(cluster, "up", "--detach")
        assert done.returncode == 0, done.stdout + done.stderr
        yield cluster
    finally:
        tern(cluster, "down")
        cluster.close()


def test_another_data_directory_starts_nothing_even_where_a_port_is_free(running):
    kill(running.members[0])

    done = tern(running, "up", "--detach", "--data-dir", "other")

    assert done.returncode == 1 and "ready" not in done.stdout
    assert f"b cannot listen on {running.members[1].endpoint}" in done.stderr
    assert not (running.directory / "other").exists()


def test_only_what_is_missing_is_started_and_a_failure_spares_the_rest(running):
    a, b, c = running.members
    before = [process(a), process(c)]
    kill(b)

    (b.data / "tern.log").unlink()
    (b.data / "tern.log").mkdir()
    failed = tern(running, "up", "--detach")
    assert failed.returncode == 1 and "still running: a, c" in failed.stdout

    (b.data / "tern.log").rmdir()
    done = tern(running, "up", "--detach")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "2 of 3 servers are already running; starting b" in done.stdout
    running.wait_healthy()
    assert [process(a), process(c)] == before
    assert "stopped 3 servers" in tern(running, "down").stdout


def test_restart_keeps_starting_servers_until_down(running):
    done = tern(running, "up", "--detach", "--restart")
    assert done.returncode == 0, done.stdout + done.stderr
    b = running.members[1]

    # The first process was adopted, and the second is a child.
    for _ in range(2):
        killed = process(b)
        os.kill(killed, signal.SIGKILL)
        eventually(lambda killed=killed: process(b) not in (killed, None) and b.is_healthy())

    assert "b restarted" in (running.directory / "data" / "up.log").read_text()
    assert tern(running, "down").returncode == 0
    assert [process(member) for member in running.members] == [None, None, None]


def test_down_reports_a_state_file_that_it_cannot_use(running):
    file = running.directory / "data" / "tern.up"
    state = file.read_text()

    file.write_text("up 0\n")
    done = tern(running, "down")
    file.write_text(state)

    assert done.returncode == 1 and "tern.up is corrupt" in done.stderr


def test_masters_export_every_metric_that_the_live_view_reads(running):
    source = ROOT / "Sources/Tools/StoreMonitor/Metrics/MetricsSource.swift"
    read = set(re.findall(r'metrics\.count\("(\w+)"\)', source.read_text()))

    page = running.members[0].get("/metrics")

    assert "etcd_debugging_mvcc_current_revision" in read
    assert read <= set(re.findall(r"^\w+", page, re.MULTILINE))


def test_down_fails_in_another_directory_and_status_names_the_cause_of_a_failure(running, tmp_path):
    elsewhere = subprocess.run([running.binary, "down"], cwd=tmp_path, capture_output=True, text=True)
    mistyped = tern(running, "down", "--data-dir", "dat")
    kill(running.members[2])

    assert elsewhere.returncode == 1 and f"there is no cluster in {tmp_path}/" in elsewhere.stderr
    assert mistyped.returncode == 1 and f"listens on {running.members[0].endpoint}" in mistyped.stderr
    status = tern(running, "status").stdout
    assert f"cannot connect to {running.members[2].endpoint}: Connection refused" in status


def test_a_second_up_starts_a_killed_server_for_one_in_the_foreground():
    cluster = Cluster(config='limits.log-segment-bytes = "4MiB"')
    command = [cluster.binary, "up"]
    first = subprocess.Popen(command, cwd=cluster.directory, stdout=subprocess.PIPE, text=True)
    try:
        assert any("the cluster is ready" in line for line in first.stdout)
        dashboard = (cluster.directory / "data/dashboard/tern.pid").read_text()
        kill(cluster.members[1])

        done = tern(cluster, "up", "--detach", "--dashboard", "off")

        assert done.returncode == 0, done.stdout + done.stderr
        assert any("b was started by another process" in line for line in first.stdout)
        assert (cluster.directory / "data/dashboard/tern.pid").read_text() == dashboard
        assert tern(cluster, "up", "--detach").returncode == 75
        assert "stopped `tern up`" in tern(cluster, "down").stdout
        assert [process(member) for member in cluster.members] == [None, None, None]
    finally:
        first.terminate()
        first.communicate()
        cluster.close()


@pytest.mark.skipif(os.geteuid() != 0, reason="hiding CPUs needs root")
def test_up_works_on_one_cpu():
    cluster = Cluster(size=1, config='limits.log-segment-bytes = "4MiB"')
    (cluster.directory / "first-cpu").write_text("0\n")
    # The C library counts the CPUs in these files, whatever the affinity mask says.
    mounts = [f"mount --bind first-cpu /sys/devices/system/cpu/{name}" for name in ("online", "possible")]
    script = " && ".join([*mounts, 'getconf _NPROCESSORS_ONLN && "$0" up --detach && "$0" status'])
    try:
        command = ["unshare", "--mount", "sh", "-c", script, cluster.binary]
        output = subprocess.check_output(command, cwd=cluster.directory, text=True, timeout=90)

        assert output.startswith("1\n") and "quorum: 1 of 1" in output
    finally:
        tern(cluster, "down")
        cluster.close()
