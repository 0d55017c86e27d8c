"""The dashboard's HTTP server, as `tern up` and `tern dashboard` start it."""

import base64
import contextlib
import datetime
import fcntl
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import time

import pytest

from cluster import Cluster, free_ports
from dashboard_client import Dashboard
from isolation import own
from kube import KUBECTL
from polling import eventually

pytestmark = pytest.mark.tern

SMALL_LOG = 'limits.log-segment-bytes = "4MiB"\n'


def tern(cluster, *arguments):
    command = [cluster.binary, *arguments]
    done = subprocess.run(command, cwd=cluster.directory, capture_output=True, text=True, timeout=90)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def process_of(cluster, name):
    text = (cluster.directory / "data" / name / "tern.pid").read_text().strip()
    return int(text) if text else None


def kill(cluster, name):
    """Returns when the server has released its directory, which it does only after any pending disk write."""
    os.kill(process_of(cluster, name), signal.SIGKILL)
    with (cluster.directory / "data" / name / "tern.pid").open() as lock:
        fcntl.flock(lock, fcntl.LOCK_SH)


@contextlib.contextmanager
def described(**settings):
    cluster = Cluster(**settings)
    try:
        yield cluster
    finally:
        tern(cluster, "down")
        cluster.close()


@contextlib.contextmanager
def started(cluster, *arguments):
    """Runs a command in the foreground until it has printed the dashboard's address."""
    command = [cluster.binary, *arguments]
    with subprocess.Popen(command, cwd=cluster.directory, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Dashboard(next((line for line in process.stdout if "dashboard: " in line), "")), process
        finally:
            process.terminate()
            process.communicate(timeout=30)
    assert process.returncode == 0


@pytest.fixture(scope="module")
def cluster():
    """It has TLS, and a supervisor that restarts servers."""
    balancer, server = free_ports(2)
    config = f"""{SMALL_LOG}
        tls.directory = "certs"
        auth.bcrypt-cost = 4
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = 1, runtime = "simulated" }}
        """
    with described(config=config) as cluster:
        cluster.tls = True
        cluster.dashboard = Dashboard(tern(cluster, "up", "--detach", "--restart"))
        cluster.kubeconfig = cluster.directory / "data/kubernetes/admin.conf"
        # From here on the supervisor treats an exit as one of a running cluster.
        eventually(lambda: "the cluster is ready" in (cluster.directory / "data/up.log").read_text())
        yield cluster


@pytest.fixture
def dashboard(cluster):
    cluster.dashboard.wait_healthy()
    return cluster.dashboard


@pytest.mark.slow
def test_status_shows_the_address_and_no_log_or_command_line_has_the_token(cluster, dashboard):
    data = cluster.directory / "data"

    assert f"dashboard: {dashboard.url}" in tern(cluster, "status")
    assert json.loads(tern(cluster, "status", "--output", "json"))["dashboard"] == dashboard.url
    assert (data / "dashboard/address").stat().st_mode & 0o777 == 0o600
    command_line = pathlib.Path(f"/proc/{process_of(cluster, 'dashboard')}/cmdline")
    for file in [command_line, data / "up.log", *data.glob("*/tern.log")]:
        assert dashboard.token not in file.read_text(), file


@pytest.mark.parametrize(
    ("headers", "status"),
    [
        ({"Authorization": ""}, 401),
        ({"Authorization": "Bearer " + "0" * 32}, 401),
        ({"Host": "other.example"}, 403),
        ({"Origin": "http://other.example"}, 403),
    ],
)
def test_a_wrong_token_host_or_origin_neither_reads_nor_acts(dashboard, headers, status):
    assert dashboard.request("GET", "/api/state", **headers)[0] == status
    assert dashboard.request("POST", "/api/processes/a/pause", **headers)[0] == status
    assert dashboard.processes()["a"] == "running"


def test_no_value_of_a_key_or_secret_is_shown(cluster, dashboard):
    value = "never-to-be-shown"
    kubectl = [KUBECTL, "--kubeconfig", cluster.kubeconfig]
    subprocess.run([*kubectl, "create", "secret", "generic", "s", f"--from-literal=a={value}"], check=True)
    # A pod is refused until the default ServiceAccount exists.
    run = [*kubectl, "run", "web", "--image=nginx", f"--env=PASSWORD={value}"]
    eventually(lambda: subprocess.run(run).returncode == 0)

    def shows_pod_and_key():
        cluster.etcdctl()("put", "private/key", value)
        body = dashboard.request("GET", "/api/state")[1]
        assert value not in body and base64.b64encode(value.encode()).decode()[:20] not in body
        return '"web"' in body and "private/" in body

    eventually(shows_pod_and_key)


def test_a_killed_leader_is_replaced_under_load_and_stays_down_until_it_is_restarted(cluster, dashboard):
    def writes():
        return dashboard.state()["control"]["load"]["writes"]

    dashboard.json("POST", "/api/load/start")
    eventually(lambda: writes() > 0)
    # The view has no leader while that takes more than a second to respond.
    leader = eventually(lambda: dashboard.state()["store"].get("leader"))

    dashboard.act(leader, "kill")

    def has_timeline():
        failovers = dashboard.state()["store"]["failovers"]
        return any(each.get("oldLeader") == leader and "firstWrite" in each for each in failovers)

    eventually(has_timeline)
    before = writes()
    eventually(lambda: writes() > before + 100)
    log = cluster.directory / "data/up.log"
    eventually(lambda: f"{leader} will be restarted in 30.0 s" in log.read_text())
    assert (dashboard.roles()[leader], dashboard.processes()[leader]) == ("unreachable", "stopped")
    assert dashboard.request("POST", f"/api/processes/{leader}/pause")[0] == 409

    dashboard.act(leader, "restart")
    dashboard.wait_healthy()
    # A follower may still lack a leader or entries, and the load tries only briefly to delete its keys.
    eventually(lambda: all(member.is_healthy() for member in cluster.members))
    lease = cluster.etcdctl().json("get", "--prefix", "--limit=1", "dashboard-load/")["kvs"][0]["lease"]
    assert not dashboard.json("POST", "/api/load/stop")["load"]["isRunning"]
    eventually(lambda: not any(cluster.etcdctl()("get", "--prefix", "--keys-only", "dashboard-load/")))
    # A put that arrives late leaves no key.
    assert "lease not found" in cluster.etcdctl().fails("put", f"--lease={lease:x}", "dashboard-load/0", "v")


def test_it_responds_without_a_quorum(dashboard):
    for name in "ab":
        dashboard.act(name, "pause")
    try:
        eventually(lambda: [dashboard.roles()[name] for name in "ab"] == ["unreachable"] * 2)
        assert [dashboard.processes()[name] for name in "abc"] == ["paused", "paused", "running"]
    finally:
        for name in "ab":
            dashboard.act(name, "resume")
    dashboard.wait_healthy()


def test_on_its_own_it_shows_either_half_and_has_no_actions(cluster):
    with started(cluster, "dashboard", "--kubeconfig", cluster.kubeconfig) as (dashboard, _):
        eventually(lambda: dashboard.state()["kubernetes"]["totals"]["nodes"] == 1)
        assert set(dashboard.state()) == {"now", "kubernetes"}

    with started(cluster, "dashboard") as (dashboard, _):
        assert set(dashboard.state()) == {"now", "store", "kubernetes"}
        assert dashboard.request("POST", "/api/processes/a/kill")[0] == 404
        assert dashboard.request("POST", "/api/load/start")[0] == 404


@own("cluster")
def test_it_reads_a_store_with_tls_and_authentication(cluster):
    for step in ("user add root:secret", "user grant-role root root", "auth enable"):
        cluster.etcdctl()(*step.split())
    cluster.barrier()
    endpoints = ",".join(f"https://{member.endpoint}" for member in cluster.members)
    flags = ["--endpoints", endpoints, *cluster.tls_flags(None), "--user", "root:secret"]

    with started(cluster, "dashboard", *flags) as (shown, _):
        shown.wait_healthy()
        eventually(lambda: all(each["links"] for each in shown.state()["store"]["masters"]))
        assert set(shown.state()) == {"now", "store"}


@own("cluster")
@pytest.mark.slow
def test_quitting_up_stops_the_masters_last(cluster):
    """The cluster's supervisor is a `tern up` that `down` quits."""

    def last_logged(name, text):
        lines = (cluster.directory / "data" / name / "tern.log").read_text().splitlines()
        stamp = [line for line in lines if text in line][-1].split()[0]
        return datetime.datetime.strptime(stamp, "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()

    began = time.time()

    assert "stopped `tern up`" in tern(cluster, "down")

    # The masters wait until the API server has stopped, or for 5 s.
    first = min(last_logged(name, f"{name}: stopping") for name in "abc")
    assert first >= began + 5 or first >= last_logged("apiserver-1", "apiserver: stopped")


def test_a_foreground_up_avoids_a_taken_port_and_stops_a_member_that_another_process_restarted():
    with described(config=SMALL_LOG) as cluster, socket.create_server(("127.0.0.1", 0)) as taken:
        address = f"127.0.0.1:{taken.getsockname()[1]}"
        with started(cluster, "up", "--dashboard", address) as (dashboard, up):
            assert address not in dashboard.url
            dashboard.wait_healthy()
            os.kill(process_of(cluster, "b"), signal.SIGKILL)
            eventually(lambda: dashboard.processes()["b"] == "stopped")
            # Otherwise a view from before the kill could pass for the restarted member.
            eventually(lambda: dashboard.roles()["b"] == "unreachable")

            dashboard.act("b", "restart")

            assert any("b was started by another process" in line for line in up.stdout)
            dashboard.wait_healthy()
        assert [process_of(cluster, name) for name in ("a", "b", "c", "dashboard")] == [None] * 4


@pytest.mark.slow
def test_a_foreground_up_has_a_dashboard_before_it_is_ready():
    with described(size=2, config=SMALL_LOG) as cluster:
        # The member b seems to be running, so a never gets a quorum.
        (cluster.directory / "data/b").mkdir(parents=True)
        hold = "import fcntl, os, sys; f = open('data/b/tern.pid', 'w'); fcntl.flock(f, fcntl.LOCK_EX); "
        hold += "print(os.getpid(), file=f, flush=True); print(flush=True); sys.stdin.read()"
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        with subprocess.Popen([sys.executable, "-c", hold], cwd=cluster.directory, **pipes) as stand_in:
            stand_in.stdout.readline()
            with started(cluster, "up") as (dashboard, up):
                dashboard.act("a", "kill")
                assert any("a was killed" in line for line in up.stdout)
                assert list(cluster.directory.glob("data/dashboard/*.stop")) == []


def test_a_foreground_up_outlives_a_kill_of_its_only_member_by_the_button():
    with described(size=1, config=SMALL_LOG) as cluster, started(cluster, "up") as (dashboard, up):
        eventually(lambda: dashboard.roles() == {"a": "leader"})

        dashboard.act("a", "kill")

        assert any("a was killed" in line for line in up.stdout)
        eventually(lambda: dashboard.processes() == {"a": "stopped"})
        dashboard.act("a", "restart")
        assert any("a was started by another process" in line for line in up.stdout)


def test_a_later_up_follows_its_own_option_and_keeps_the_token_out_of_a_file():
    with described(size=1, config=SMALL_LOG) as cluster:
        log = cluster.directory / "output"
        with log.open("w") as file:
            subprocess.run([cluster.binary, "up", "--detach"], cwd=cluster.directory, stdout=file, check=True)
        assert "`tern status` shows its address" in log.read_text() and "token" not in log.read_text()

        kill(cluster, "a")
        tern(cluster, "up", "--detach", "--dashboard", "off")

        assert process_of(cluster, "dashboard") is None
        again = subprocess.run([cluster.binary, "up", "--detach"], cwd=cluster.directory, capture_output=True)
        assert again.returncode == 75 and b"add --restart" in again.stderr


def test_down_stops_the_dashboard_and_a_member_that_it_restarted():
    with described(size=1, config=SMALL_LOG) as cluster:
        dashboard = Dashboard(tern(cluster, "up", "--detach"))
        before = process_of(cluster, "a")
        dashboard.act("a", "restart")
        eventually(lambda: process_of(cluster, "a") not in (before, None))

        tern(cluster, "down")

        assert [process_of(cluster, name) for name in ("a", "dashboard")] == [None, None]
