"""A newcomer's first steps: `tern-masters`, then `tern up` on its data, and the hints that they print."""

import json
import pathlib
import re

import pytest

from cluster import Cluster, free_ports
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


def test_the_masters_go_on_under_tern_up(up, masters):
    welcome = up.output(masters, "up", "--detach")
    assert f"stop it with: {masters} down" in welcome
    assert "`tern-masters down`" in up.run(masters, "up", "--detach").stderr
    assert sorted(path.parent.name for path in up.data.glob("*/tern.pid")) == ["a", "b", "c", "dashboard"]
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
    (bench,) = re.findall(r"^try: (.* --sweep.*)", welcome, re.MULTILINE)

    shown = up.output("sh", "-c", f"TMPDIR={tmp_path} {bench} --peer-etcd --total=50 --warmup=0")

    _, table, chart = (part.splitlines()[1:] for part in shown.split("\n\n"))
    assert [(row[9:13], row.split()[-1]) for row in table] == [("tern", "0"), ("etcd", "0")] * 6
    assert len(chart) == 12 and any("█" * 24 in row for row in chart)
    assert not list(tmp_path.iterdir())
