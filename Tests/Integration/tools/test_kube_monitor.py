"""What `tern dashboard` shows of a cluster that it knows only by a kubeconfig."""

import json
import re
import urllib.request

import pytest

from cluster import tern_binary
from control_plane import SCHEDULER, ControlPlane
from polling import eventually
from scenarios import Namespace, template, workload

pytestmark = [pytest.mark.tern, pytest.mark.slow]


@pytest.fixture(scope="module")
def plane():
    with ControlPlane(components=None, nodes=0) as plane:
        plane.start_controller_manager("tern", "--instance-lease", "--instance-name=only")
        for name in ("one", "two"):
            plane.start_scheduler("tern", "--instance-lease", f"--instance-name={name}")
        yield plane


def dashboard(plane, user):
    """Starts a dashboard. Returns a function that waits for a view which meets a condition."""
    process = plane.run("dashboard", tern_binary(), "dashboard", f"--kubeconfig={plane.kubeconfigs[user]}")
    url, token = eventually(
        lambda: re.search(r"(http://\S+)#token=(\w+)", process.log_tail()), 90, "its address"
    ).groups()
    request = urllib.request.Request(f"{url}api/state", headers={"Authorization": f"Bearer {token}"})

    def read():
        with urllib.request.urlopen(request, timeout=10) as response:
            return json.load(response)["kubernetes"]

    return lambda condition: eventually(lambda: condition(view := read()) and view, 90, read)


@pytest.fixture(scope="module")
def view_when(plane):
    return dashboard(plane, "admin")


def instances(view, role="scheduler"):
    component = next(c for c in view["components"] if c["role"] == role)
    return {instance["name"]: instance["state"] for instance in component["instances"]}


def test_a_pod_is_seen_to_move_off_a_dead_node(plane, view_when):
    doomed = plane.start_nodes(1, "--name-prefix=doomed-", "--lease-duration=4s")
    plane.wait_for_nodes(1)
    impatient = [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 0}]
    Namespace(plane, "shop").create(
        workload("Deployment", "web", template("web", tolerations=impatient), replicas=1)
    )
    (old,) = view_when(lambda view: view["totals"]["readyPods"] == 1)["nodes"][0]["pods"]
    plane.start_nodes(1, "--lease-duration=40s")
    plane.wait_for_nodes(2)

    doomed.kill()

    view = view_when(lambda view: view["moves"] and any(e["reason"] == "Scheduled" for e in view["events"]))
    (move,) = view["moves"]
    assert (move["fromPod"], move["fromNode"], move["toNode"]) == (old["name"], "doomed-1", "node-1")
    assert [(node["name"], node["ready"]) for node in view["nodes"]] == [
        ("doomed-1", False),
        ("node-1", True),
    ]
    assert [(pod["name"], pod["movedFrom"]) for pod in view["nodes"][1]["pods"]] == [
        (move["toPod"], "doomed-1")
    ]


def test_a_standby_is_seen_and_takes_over(plane, view_when):
    before = instances(view_when(lambda view: sorted(instances(view).values()) == ["active", "standby"]))
    view_when(lambda view: instances(view, "controller-manager") == {"only": "active"})

    plane.active(SCHEDULER).kill()

    after = {name: "stopped" if state == "active" else "active" for name, state in before.items()}
    view_when(lambda view: instances(view) == after)


def test_it_says_what_its_user_may_not_read(plane):
    view = dashboard(plane, SCHEDULER)(lambda view: view["state"] == "partial")

    assert [(problem["resource"], problem["reason"]) for problem in view["problems"]] == [
        ("events", "forbidden")
    ]


def test_it_keeps_the_last_view_while_the_api_server_is_down(plane, view_when):
    server = plane.kube.replicas[0]
    before = view_when(lambda view: view["state"] == "live")

    server.kill()
    down = view_when(
        lambda view: view["state"] == "stale" and view["apiServers"][0]["state"] == "unreachable"
    )
    assert down["totals"]["nodes"] == before["totals"]["nodes"]

    server.start()
    view_when(lambda view: view["state"] == "live" and view["apiServers"][0]["state"] == "ready")
