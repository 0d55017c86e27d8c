"""A newcomer's first steps: `tern-masters`, then `tern up` on its data, and the hints of their live views."""

import contextlib
import fcntl
import json
import os
import pathlib
import pty
import re
import select
import struct
import subprocess
import termios

import pytest

from cluster import ROOT, Cluster, free_ports
from polling import eventually
from up_cluster import UpCluster

pytestmark = pytest.mark.tern


@pytest.fixture
def up():
    balancer, *replicas = (f"127.0.0.1:{port}" for port in free_ports(3))
    cluster = Cluster(
        config=f"""
        limits.log-segment-bytes = "4MiB"
        kubernetes = {{ address = "{balancer}", replicas = {json.dumps(replicas)} }}
        nodes = {{ count = 3, runtime = "simulated", lease-duration = "40s" }}
        """
    )
    up = UpCluster(cluster)
    yield up
    up.run(cluster.binary, "down")
    cluster.close()


@pytest.fixture
def masters(up):
    binary = pathlib.Path(up.masters.binary).with_name("tern-masters")
    if not binary.exists():
        pytest.skip(f"{binary} is not built")
    return str(binary)


@contextlib.contextmanager
def live_view(up, binary):
    """Yields the keyboard, and a function that returns the first frame of a size that has a text."""
    keyboard, device = pty.openpty()
    process = subprocess.Popen([binary, "up"], cwd=up.masters.directory, stdin=device, stdout=device)
    output = b""

    def read():
        nonlocal output
        while select.select([keyboard], [], [], 0.05)[0]:
            output += os.read(keyboard, 65536)
        return re.findall(r"\x1b\[H(.*?)\x1b\[J", output.decode(errors="replace"), re.DOTALL)

    def frame(text, columns=80, rows=24):
        nonlocal output
        fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))
        read()
        output = b""

        def matching():
            # The first frame may have been begun before the change of size.
            frames = [re.sub(r"\x1b\[[0-9]*[mK]|\r", "", each) for each in read()[1:]]
            return next((each for each in frames if text in each), None)

        return eventually(matching, 120, lambda: output[-3000:].decode(errors="replace"))

    try:
        yield keyboard, frame
    finally:
        process.terminate()
        eventually(lambda: read() is not None and process.poll() is not None, 60)
        os.close(keyboard)
        os.close(device)


def test_the_masters_go_on_under_tern_up(up, masters):
    welcome = up.output(masters, "up", "--detach")
    assert f"stop it with: {masters} down" in welcome
    assert "`tern-masters down`" in up.run(masters, "up", "--detach").stderr
    assert sorted(path.parent.name for path in up.data.glob("*/tern.pid")) == ["a", "b", "c"]
    assert json.loads(up.output(masters, "status", "--timeout=30", "--output=json"))["hasQuorum"]
    hints = [line.removeprefix("try: ") for line in welcome.splitlines() if line.startswith("try: ")]
    failover, bench, etcdctl = hints
    up.output("sh", "-c", etcdctl)
    steps = json.loads(up.output("sh", "-c", f"{bench} --total=200 --warmup=0 --output=json"))["steps"]
    assert [(step["result"]["clients"], step["result"]["operations"]) for step in steps] == [
        (clients, 200) for clients in (1, 4, 16, 64, 256, 1000)
    ]
    (report,) = json.loads(up.output("sh", "-c", f"{failover} --rounds=1 --mode=kill --output=json"))
    assert report["acknowledged"] > 0 and report["lost"] == []
    assert report["rounds"][0]["elected"] <= report["rounds"][0]["firstWrite"]
    up.output(masters, "down")
    up.output(masters, "check", "data")

    assert "3 simulated nodes are ready" in up.tern("up", "--detach")

    assert up.masters.etcdctl()("get", "hello", "--print-value-only") == ["world"]
    refused = up.run(masters, "up", "--detach")
    assert refused.returncode == 1 and "`tern up`" in refused.stderr and "--data-dir" in refused.stderr
    assert "stopped 13 servers" in up.tern("down")


def test_a_sweep_shows_etcd_beside_tern_and_removes_it(up, masters, tmp_path):
    welcome = up.output(masters, "up", "--detach")
    (bench,) = re.findall(r"^try: (.* --sweep .*)", welcome, re.MULTILINE)

    shown = up.output("sh", "-c", f"TMPDIR={tmp_path} {bench} --peer-etcd --total=50 --warmup=0")

    _, table, chart = (part.splitlines()[1:] for part in shown.split("\n\n"))
    assert [(row[9:13], row.split()[-1]) for row in table] == [("tern", "0"), ("etcd", "0")] * 6
    assert len(chart) == 12 and any("█" * 24 in row for row in chart)
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
@pytest.mark.failover
@pytest.mark.timeout(600)
@pytest.mark.skipif(os.geteuid() != 0, reason="only root's tests have a network for the default ports")
def test_the_readmes_failover_and_benchmark_work_as_written(masters, tmp_path):
    (tmp_path / ".build").mkdir()
    (tmp_path / ".build/release").symlink_to(pathlib.Path(masters).resolve().parent)
    examples = re.findall(r"^\$ (\.build/.*)\n(.*)", (ROOT / "README.md").read_text(), re.MULTILINE)
    subprocess.run([masters, "up", "--detach"], cwd=tmp_path, check=True)

    try:
        shown = [subprocess.check_output(command.split(), cwd=tmp_path, text=True) for command, _ in examples]
    finally:
        subprocess.run([masters, "down"], cwd=tmp_path, check=True)

    assert len(shown) == 2 and [text.splitlines()[0] for text in shown] == [line for _, line in examples]


def test_the_live_view_of_the_masters_names_their_program(up, masters):
    with live_view(up, masters) as (_, frame):
        shown = frame("try:")

    assert shown.split()[0] == "tern-masters" and "tern-masters failover" in shown
    assert "kubectl" not in shown and "dashboard" not in shown


def test_the_live_view_keeps_the_kubeconfig_at_any_size(up):
    with live_view(up, up.masters.binary) as (keyboard, frame):
        assert "node-3" in frame("simulated nodes are ready")
        os.write(keyboard, b"3k")
        frame("c was killed")

        for columns, rows in [(80, 24), (60, 15), (40, 10), (132, 50)]:
            lines = frame("q quit", columns, rows).split("\n")
            assert f"KUBECONFIG={up.kubeconfig.resolve()};" in "".join(line.strip() for line in lines)
            assert len(lines) <= rows and max(map(len, lines)) < columns

        os.write(keyboard, b"h")
        assert "put hello world" in " ".join(frame("h back").split())
