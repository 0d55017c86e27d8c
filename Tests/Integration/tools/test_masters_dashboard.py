"""The dashboard and `top` of `tern-masters`, without a browser."""

import json
import subprocess

import pytest

import up_cluster
from dashboard_client import Dashboard
from polling import eventually

pytestmark = [
    pytest.mark.tern,
    pytest.mark.skipif(not up_cluster.masters_binary().exists(), reason="tern-masters is not built"),
]


@pytest.fixture(scope="module")
def up():
    with up_cluster.masters_up() as up:
        yield up


@pytest.fixture
def dashboard(up):
    dashboard = Dashboard(f"dashboard: {up.dashboard}")
    dashboard.wait_healthy()
    return dashboard


def test_up_serves_the_stores_half_and_status_shows_the_address_again(up, dashboard):
    assert "<title>Tern dashboard</title>" in dashboard.request("GET", "/")[1]
    assert set(dashboard.state()) == {"now", "store", "control"}
    assert dashboard.processes() == {"a": "running", "b": "running", "c": "running"}
    assert f"dashboard: {up.dashboard}" in up.tern("status", "--timeout=30")


def test_refusals_name_the_cause_and_the_running_program(dashboard):
    status, body = dashboard.request("GET", "/api/state", Authorization="Bearer wrong")
    assert status == 401 and "`tern-masters status`" in body

    status, body = dashboard.request("POST", "/api/nodes/lose")
    assert status == 409 and "needs real nodes" in body


def test_no_acknowledged_write_is_lost_when_the_leader_is_killed(dashboard):
    def load():
        return dashboard.state()["control"]["load"]

    dashboard.json("POST", "/api/load/start")
    eventually(lambda: load()["checked"] > 0)
    leader = eventually(lambda: dashboard.state()["store"].get("leader"))

    dashboard.act(leader, "kill")

    def has_timeline():
        failovers = dashboard.state()["store"]["failovers"]
        return any(each.get("oldLeader") == leader and "firstWrite" in each for each in failovers)

    eventually(has_timeline)
    acknowledged = load()["writes"]
    eventually(lambda: load()["checked"] > acknowledged)
    assert load()["lost"] == 0
    dashboard.json("POST", "/api/load/stop")
    dashboard.act(leader, "restart")
    dashboard.wait_healthy()


def test_top_and_a_dashboard_of_its_own_show_the_configured_members(up, dashboard):
    report = json.loads(up.tern("top", "--output=json"))
    assert [master["name"] for master in report["masters"]] == ["a", "b", "c"]

    command = [up.masters.binary, "dashboard"]
    with subprocess.Popen(command, cwd=up.masters.directory, stdout=subprocess.PIPE, text=True) as server:
        try:
            own = Dashboard(next((line for line in server.stdout if "dashboard: " in line), ""))
            own.wait_healthy()
            status, body = own.request("POST", "/api/load/start")
        finally:
            server.terminate()
    assert status == 404 and "`tern-masters up`" in body
    assert server.returncode == 0
