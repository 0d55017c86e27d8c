"""`tern failover --machine` and the dashboard's button for a whole master."""

import contextlib
import json
import os
import pathlib
import signal
import socket
import subprocess

import pytest

import isolation
import real_nodes
from cluster import Cluster, free_ports
from dashboard_client import Dashboard
from local_commands import process_id, state
from polling import eventually
from up_cluster import UpCluster

pytestmark = pytest.mark.tern

PROBES = {"storeWrites", "apiWrites", "newConnections", "watchEvents", "scheduling"}
MACHINES = {
    "a": ["a", "apiserver-1", "scheduler-1", "controllers-1"],
    "b": ["b", "apiserver-2", "scheduler-2", "controllers-2"],
    "c": ["c"],
}


@contextlib.contextmanager
def started(*arguments, timing=""):
    balancer, *replicas = (f"127.0.0.1:{port}" for port in free_ports(3))
    config = f"""
        {timing}
        limits.log-segment-bytes = "4MiB"
        kubernetes = {{ address = "{balancer}", replicas = {json.dumps(replicas)} }}
        nodes = {{ count = 1, runtime = "simulated" }}
        """
    up = UpCluster(Cluster(config=config, failover=not timing))
    try:
        up.welcome = up.tern("up", "--detach", *arguments)
        yield up
    finally:
        up.run(up.masters.binary, "down")
        up.masters.close()


@pytest.fixture(scope="module")
def up():
    with started() as up:
        yield up


@pytest.fixture
def own_network(pytestconfig):
    if not pytestconfig.stash[isolation.HAS_NAMESPACE]:
        pytest.skip("a partition needs root, and a network namespace of the test's own")


def failover(up, *arguments):
    return json.loads(up.tern("failover", "--machine", "--output=json", *arguments))


@contextlib.contextmanager
def in_first_round(up, mode):
    """The command, and the name of the master that it has just taken away."""
    command = [up.masters.binary, "failover", "--machine", f"--mode={mode}", "--rounds=100"]
    with subprocess.Popen(command, cwd=up.masters.directory, stdout=subprocess.PIPE, text=True) as process:
        try:
            line = next(line for line in process.stdout if line.startswith("round 1 of 100"))
            yield process, line.split(" of ")[2].split()[0]
        finally:
            process.kill()


def process_file(up, name, file):
    return pathlib.Path("/proc", (up.data / name / "tern.pid").read_text().strip(), file).read_text()


def assert_restored(up):
    for name in (name for names in MACHINES.values() for name in names):
        assert process_file(up, name, "stat").rpartition(")")[2].split()[0] not in "TZ", name
        assert "partition" not in process_file(up, name, "cgroup")
    assert "tern-failover" not in up.kubectl("get", "namespaces")
    assert not any(up.masters.etcdctl()("get", "--prefix", "--keys-only", "failover/"))


def assert_passed(report, probes):
    for each in report["rounds"]:
        assert {name for name, probe in each["probes"].items() if probe["gap"] > 0} == probes
    for writes in (report["storeWrites"], report["apiWrites"]):
        assert writes["acknowledged"] > 0 and writes["lost"] == []


@pytest.mark.failover
@pytest.mark.slow
def test_a_silent_master_is_measured_and_restored(up):
    report = failover(up, "--mode=stop", "--rounds=1", "--victim=each")

    assert_passed(report, PROBES)
    (only,) = report["rounds"]
    assert only["processes"] == MACHINES["a"]
    # The clients were on the silent API server, so the balancer had to close their connections.
    assert only["probes"]["apiWrites"]["failures"] > 0
    assert {summary["probe"] for summary in report["summaries"]} == PROBES
    assert "simulated" in report["notMeasured"]["serviceTraffic"]
    assert_restored(up)


@pytest.mark.failover
@pytest.mark.slow
def test_the_dashboard_takes_a_machine_away_and_shows_when_api_writes_resumed(up):
    dashboard = Dashboard(up.welcome)
    path = "/api/machines/b"
    assert dashboard.request("POST", f"{path}/take-away", Authorization="Bearer wrong")[0] == 401
    assert dashboard.request("POST", "/api/machines/balancer/take-away")[0] == 404

    dashboard.json("POST", f"{path}/take-away")

    (outage,) = eventually(lambda: [o for o in dashboard.state()["control"]["outages"] if "apiWrites" in o])
    assert outage["machine"] == "b" and outage["apiWrites"] > outage["takenAway"]
    assert [name for name, state in dashboard.processes().items() if state == "paused"] == MACHINES["b"]
    assert dashboard.request("POST", f"{path}/take-away")[0] == 409

    dashboard.act("scheduler-2", "kill")
    eventually(lambda: dashboard.processes()["scheduler-2"] == "stopped")
    dashboard.json("POST", f"{path}/bring-back")

    eventually(lambda: set(dashboard.processes().values()) == {"running"})
    eventually(lambda: "tern-failover" not in up.kubectl("get", "namespaces"))


@pytest.mark.failover
@pytest.mark.slow
def test_servers_that_are_down_or_paused_are_brought_back_first(up):
    os.kill(process_id(up.masters, "apiserver-2"), signal.SIGKILL)
    os.kill(process_id(up.masters, "c"), signal.SIGSTOP)
    eventually(lambda: [state(up.masters, name) for name in ("apiserver-2", "c")] == ["down", "paused"])

    lines = up.tern("failover", "--machine", "--mode=stop").splitlines()

    assert lines[:2] == ["c is paused; resuming it", "apiserver-2 is down; starting it"]
    assert lines[2].startswith("round 1 of 1: ") and max(map(len, lines)) <= 80
    assert_restored(up)


@pytest.mark.failover
@pytest.mark.slow
def test_a_simulated_node_cannot_be_lost(up):
    done = up.run(up.masters.binary, "failover", "--node")
    status, body = Dashboard(up.welcome).request("POST", "/api/nodes/lose")

    assert done.returncode == 78 and "needs real nodes" in done.stderr
    assert status == 409 and "needs real nodes" in body


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--mode=partition"], "requires `tern failover --machine`"),
        (["--victim=each"], "requires --machine"),
        (["--machine", "--mode=term"], "do not apply to --machine"),
        (["--machine"], "needs a cluster that outlives a master"),
        (["--node", "--machine"], "do not apply to --node"),
        (["--node"], "no cluster of `tern up` is running"),
    ],
)
def test_what_cannot_be_done_is_refused(arguments, message):
    with contextlib.closing(Cluster()) as masters:
        done = UpCluster(masters).run(masters.binary, "failover", *arguments)

    assert done.returncode != 0 and message in done.stderr


@pytest.mark.slow
@pytest.mark.failover
@pytest.mark.parametrize("mode", ["kill", "partition"])
def test_each_master_is_taken_away_in_turn(mode, request):
    if mode == "partition":
        request.getfixturevalue("own_network")
    with started("--dashboard=off", "--restart") as up:
        report = failover(up, f"--mode={mode}", "--rounds=4", "--victim=each")

        assert_passed(report, PROBES)
        assert [each["processes"] for each in report["rounds"]] == [MACHINES[name] for name in "abca"]
        assert_restored(up)


@pytest.mark.slow
@pytest.mark.failover
@pytest.mark.parametrize("mode", ["kill", "stop"])
def test_ctrl_c_restores_the_master(mode):
    with started() as up, in_first_round(up, mode) as (process, _):
        process.send_signal(signal.SIGINT)

        assert "API writes acknowledged, 0 lost" in process.stdout.read()
        assert process.wait() == 0
        assert_restored(up)


@pytest.mark.slow
def test_a_frozen_master_is_resumed_if_the_command_is_killed():
    timing = 'heartbeat-interval = "100ms"\nelection-timeout = "3s"'
    with started("--dashboard=off", timing=timing) as up, in_first_round(up, "stop") as (process, victim):
        assert state(up.masters, victim) == "paused"

        process.kill()

        eventually(lambda: {state(up.masters, name) for name in MACHINES[victim]} == {"running"})


@pytest.mark.slow
@pytest.mark.usefixtures("own_network")
def test_a_partition_is_silent_in_both_directions_and_ends_with_a_crash_of_the_command():
    def tables():
        return subprocess.check_output(["nft", "list", "tables"], text=True)

    def connects(name):
        host, port = next(each for each in up.masters.members if each.name == name).endpoint.split(":")
        with contextlib.suppress(TimeoutError), socket.create_connection((host, int(port)), timeout=1):
            return True
        return False

    # No round ends before an election, which leaves the time to freeze the command in the middle of one.
    timing = 'heartbeat-interval = "100ms"\nelection-timeout = "3s"'
    with started(timing=timing) as up, in_first_round(up, "partition") as (process, victim):
        process.send_signal(signal.SIGSTOP)
        dashboard = Dashboard(up.welcome)
        (cgroup,) = pathlib.Path("/sys/fs/cgroup").glob(f"**/{tables().split()[-1]}")

        assert not connects(victim)
        assert set(dashboard.processes().values()) == {"running"}
        eventually(lambda: dashboard.state()["store"].get("leader") not in (None, victim))
        # A socket that the master opens during the partition is cut off as well.
        with socket.create_server(("127.0.0.1", 0)) as server:
            connect = f"exec 3<>/dev/tcp/127.0.0.1/{server.getsockname()[1]}"
            inside = f"echo $$ > {cgroup}/cgroup.procs && {connect}"
            assert subprocess.run(["timeout", "2", "bash", "-c", inside]).returncode == 124
            assert subprocess.run(["timeout", "20", "bash", "-c", connect]).returncode == 0

        process.kill()

        eventually(lambda: tables() == "")
        assert connects(victim)
        dashboard.wait_healthy()
    os.rmdir(cgroup)


@pytest.mark.slow
@pytest.mark.real_nodes
@pytest.mark.skipif(real_nodes.obstacle() is not None, reason="real nodes need root")
@pytest.mark.timeout(600)
def test_no_request_to_a_service_on_real_nodes_fails():
    with real_nodes.RealCluster(nodes=2, masters=3, api_servers=2) as cluster:
        command = [cluster.binary, "failover", "--machine", "--output=json", "--rounds=1", "--victim=each"]
        report = json.loads(cluster.output(*command, timeout=400))

    assert_passed(report, PROBES | {"serviceTraffic"})
    assert [each["fault"] for each in report["rounds"]] == ["kill", "stop", "partition"]
    assert [each["probes"]["serviceTraffic"]["failures"] for each in report["rounds"]] == [0, 0, 0]
