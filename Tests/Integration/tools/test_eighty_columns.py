"""What the commands print fits a terminal of 80 columns."""

import os
import re
import signal

import pytest

from cluster import Cluster
from local_commands import detached, on_terminal, process_id, tern

pytestmark = pytest.mark.tern


@pytest.fixture(scope="module")
def running():
    with detached(Cluster(tls=True)) as cluster:
        yield cluster


def assert_fits(lines):
    assert any(lines) and [line for line in lines if len(line) > 80] == []


@pytest.mark.parametrize(
    "command",
    [
        "failover --rounds=1 --mode=kill",
        "bench mixed --keys=10 --duration=0.2 --warmup=0",
        "bench put --sweep --total=5 --warmup=0",
        "member list",
        "member remove nobody",
        "snapshot save saved.db",
        "up --detach",
        "down --data-dir=elsewhere",
    ],
)
def test_reports_and_errors_fit(running, command):
    assert_fits(on_terminal(running, *command.split()))


def test_the_status_of_a_cluster_without_a_quorum_fits(running):
    paused = [process_id(running, name) for name in "ab"]
    for process in paused:
        os.kill(process, signal.SIGSTOP)
    try:
        assert_fits(on_terminal(running, "status"))
    finally:
        for process in paused:
            os.kill(process, signal.SIGCONT)


def test_the_help_fits(running):
    overview = on_terminal(running, "--help")
    names = re.findall(r"^  ([a-z][a-z-]+)  ", "\n".join(overview), re.MULTILINE)

    assert "failover" in names
    assert_fits(overview + [line for name in names for line in on_terminal(running, name, "--help")])


def test_in_a_pipe_a_message_stays_one_line(running):
    (line,) = tern(running, "up", "--detach").stderr.splitlines()

    assert len(line) > 80
