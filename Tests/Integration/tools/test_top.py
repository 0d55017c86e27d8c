"""`tern top` on real members with TLS: its reports, its live view, and members that are down."""

import contextlib
import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import subprocess
import termios
import threading

import pytest

from cluster import Cluster
from etcd_rpc import Client
from polling import eventually

pytestmark = pytest.mark.tern

# It would set the window's title and clear the screen.
CONTROL_KEY = b"/\x1b]0;title\x07\x1b[2J\xc2\x9b/key"


@pytest.fixture
def cluster():
    """One for each test, because a report shows the whole cluster."""
    with Cluster(tls=True) as cluster:
        yield cluster


def top(cluster, *arguments):
    return subprocess.run(
        [cluster.binary, "top", *arguments],
        cwd=cluster.directory,
        capture_output=True,
        text=True,
        timeout=60,
        stdin=subprocess.DEVNULL,
    )


@contextlib.contextmanager
def writing(member, *keys):
    """Puts these keys in turn, while a watcher is open on /busy/."""
    stop = threading.Event()

    def write():
        while not stop.wait(0.01):
            for key in keys:
                client.call("Put", {"key": key, "value": b"private value"})

    with member.channel() as channel:
        client = Client(channel)
        with client.stream("Watch", timeout=120) as watch:
            watch.send({"create_request": {"key": b"/busy/", "range_end": b"/busy0"}})
            assert watch.receive()["created"]
            writer = threading.Thread(target=write)
            writer.start()
            try:
                yield
            finally:
                stop.set()
                writer.join()


class LiveView:
    """`tern top` on a terminal of 100 columns and 30 rows."""

    def __init__(self, cluster):
        self.keyboard, self.device = pty.openpty()
        self.resize(100, 30)
        self.settings = termios.tcgetattr(self.device)
        self.output = b""
        self.process = subprocess.Popen(
            [cluster.binary, "top"],
            cwd=cluster.directory,
            stdin=self.device,
            stdout=self.device,
            stderr=self.device,
        )

    def resize(self, columns, rows):
        fcntl.ioctl(self.device, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    def read(self):
        while select.select([self.keyboard], [], [], 0.05)[0]:
            self.output += os.read(self.keyboard, 65536)

    def wait(self, condition, timeout=40):
        """Returns the newest complete frame once it meets the condition."""

        def newest():
            self.read()
            frames = re.findall(r"\x1b\[H(.*?)\x1b\[J", self.output.decode(errors="replace"), re.DOTALL)
            return frames[-1].replace("\x1b[K", "").replace("\r", "") if frames else ""

        def matching():
            frame = newest()
            return frame and condition(frame) and frame

        return eventually(matching, timeout, lambda: newest() or self.output, interval=0)

    def assert_exits_and_restores_the_terminal(self):
        assert self.process.wait(30) == 0
        self.read()
        assert self.output.endswith(b"\x1b[?25h\x1b[?1049l")
        assert termios.tcgetattr(self.device) == self.settings

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.keyboard)
        os.close(self.device)


def test_a_pipe_gets_one_report_without_control_characters_or_values(cluster):
    leader = cluster.leader()

    def observed():
        # The report is that of the last round. It has no write if the leader or its disk is slow.
        done = top(cluster)
        return all(text in done.stdout for text in ("title", "latency p50")) and done

    with writing(leader, b"/busy/key", CONTROL_KEY):
        report = eventually(observed)

    assert report.returncode == 0, report.stderr
    assert f"3 of 3 masters reachable · leader {leader.name}" in report.stdout
    assert re.search(r"^[\d,.]+ writes/s · latency p50 .*, p99 ", report.stdout, re.MULTILINE), report.stdout
    assert re.search(r"%  /busy/", report.stdout), report.stdout
    assert re.search(rf"\d+  {leader.name} +127\.0\.0\.1:\d+ +/busy/", report.stdout), report.stdout
    assert not re.search(r"[\x00-\x09\x0b-\x1f\x7f-\x9f]", report.stdout)
    assert "private value" not in report.stdout


def test_json_from_one_endpoint_and_explicit_certificates_has_all_masters(cluster):
    leader = cluster.leader()

    def observed():
        done = top(cluster, "--endpoints", cluster.members[0].url, *cluster.tls_flags(), "--output", "json")
        assert done.returncode == 0, done.stdout + done.stderr
        report = json.loads(done.stdout)
        # A slow disk may let no write complete in the last round. The rate and the latency come from two
        # calls, so a single write can count in different rounds.
        last = report["series"][-1]
        return last.get("writesPerSecond") and "p50Milliseconds" in last and report

    with writing(leader, b"/busy/key"):
        report = eventually(observed)

    assert report["leader"] == leader.name
    assert [master["name"] for master in report["masters"]] == ["a", "b", "c"]
    assert report["series"][-1]["writesPerSecond"] > 0
    assert report["watcherCount"] >= 1


def test_a_report_waits_for_a_slow_master():
    with Cluster(size=1) as cluster:
        master = cluster.members[0]
        master.signal(signal.SIGSTOP)
        resume = threading.Timer(2.5, master.signal, [signal.SIGCONT])
        resume.start()

        done = top(cluster, "--once")
        resume.join()

    assert done.returncode == 0, done.stdout


def test_a_signal_restores_the_terminal(cluster):
    with LiveView(cluster) as view:
        view.wait(lambda frame: "masters reachable" in frame)

        view.process.send_signal(signal.SIGINT)

        view.assert_exits_and_restores_the_terminal()


def test_the_live_view_shows_a_failover_and_follows_the_size_of_the_terminal(cluster):
    old = cluster.leader()
    survivor = next(member for member in cluster.members if member is not old)
    with writing(survivor, CONTROL_KEY), LiveView(cluster) as view:
        view.wait(lambda frame: "3 of 3 masters reachable" in frame and "title" in frame)

        old.kill()
        # Until a survivor reports this failover, the view shows any earlier one.
        timeline = re.compile(rf"^Failover {old.name} → .*first write", re.MULTILINE)
        frame = view.wait(lambda frame: "2 of 3 masters reachable" in frame and timeline.search(frame))
        view.resize(40, 8)
        small = view.wait(lambda frame: len(frame.split("\n")) <= 8)
        os.write(view.keyboard, b"q")

        view.assert_exits_and_restores_the_terminal()
    assert f"Failover {old.name} → {cluster.leader().name}" in frame
    assert re.search(rf"^{old.name} +unreachable", frame, re.MULTILINE), frame
    assert max(len(line) for line in small.split("\n")) <= 40
    assert b"\x1b]" not in view.output and b"\x1b[2J" not in view.output and b"\xc2\x9b" not in view.output


def test_without_any_master_the_report_says_why_and_the_exit_code_is_1():
    stopped = Cluster()
    try:
        done = top(stopped, "--once")
    finally:
        stopped.close()

    assert done.returncode == 1
    assert "0 of 3 masters reachable · NO LEADER" in done.stdout
    assert "refused" in done.stdout
