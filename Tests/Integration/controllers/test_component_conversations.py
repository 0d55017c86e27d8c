"""Tern's scheduler and controllers show the Events, states and requests for metrics that upstream's do."""

import concurrent.futures
import functools

import pytest

from accepted_differences import Pattern
from control_plane import ControlPlane
from conversations import assert_same_conversation
from metrics_adapter import METRICS, MetricsAdapter, autoscaling
from stepped_scenarios import COLLECTED, CONTROLLERS, NODES, SCHEDULING, node
from upstream import binary
from watched_cluster import Stage, Watches

pytestmark = [
    pytest.mark.tern,
    pytest.mark.timeout(600),
    pytest.mark.skipif(not binary("kube-scheduler"), reason="no kube-scheduler in KUBERNETES_BIN or PATH"),
]
# The nodes send no heartbeats.
FLAGS = ["--node-monitor-grace-period=1h", "--node-monitor-period=1s", "--node-eviction-rate=10"]
FLAGS += ["--horizontal-pod-autoscaler-sync-period=1s"]


def by_namespace(scenarios):
    return {scenario.__name__.replace("_", "-"): scenario for scenario in scenarios}


def play(system, groups):
    """Runs one group after the other, and returns for each the futures with its scenarios' records."""
    with (
        MetricsAdapter() as adapter,
        ControlPlane(None, nodes=0) as plane,
        Watches(plane).running() as watches,
        concurrent.futures.ThreadPoolExecutor(6) as pool,
    ):
        adapter.register(plane)
        for name in NODES:
            plane.api.done("POST", "/api/v1/nodes", node(name))
            # Else the scheduler might still see the taint of a new node.
            plane.api.done("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": None}})
        plane.barrier()
        plane.start_controller_manager(system, *FLAGS)
        plane.start_scheduler(system)

        def run(name, scenario):
            scenario(stage := Stage(watches, name))
            return {f"{name}: {label}": value for label, value in stage.records.items()}

        scenarios = {
            "scheduler": by_namespace(SCHEDULING),
            "controllers": by_namespace(CONTROLLERS),
            "collector": by_namespace(COLLECTED),
            "autoscaler": dict.fromkeys(METRICS, functools.partial(autoscaling, adapter=adapter)),
        }
        results = {}
        for group in groups:
            results[group] = [pool.submit(run, *pair) for pair in scenarios[group].items()]
            concurrent.futures.wait(results[group])
            if any(result.exception() for result in results[group]):
                print(plane.logs())
        plane.check()
        return results


def compare(runs, group, accepted=None):
    real, tern = ({step: it for each in run[group] for step, it in each.result().items()} for run in runs)
    assert_same_conversation(real, tern, accepted)


@pytest.fixture(scope="module")
def runs():
    return [play(system, ["scheduler", "controllers", "autoscaler"]) for system in ("upstream", "tern")]


def test_the_scheduler_shows_what_upstreams_does(runs):
    fields = ("source.component", "count", "firstTimestamp", "lastTimestamp")
    accepted = {
        "Tern's Events have the fields of both Event APIs": [
            Pattern("*: Event *", f".{field}: real nothing, tern *") for field in fields
        ]
    }
    compare(runs, "scheduler", accepted)


def test_the_controllers_show_what_upstreams_do(runs):
    accepted = {
        "1.36 begins these messages with a capital": [
            Pattern("* of StatefulSet *", f".message: real '{verb} *', tern '{verb.title()} *'")
            for verb in ("create", "delete")
        ],
        "1.36 does not block the pod's deletion, and has the time of the allocation": [
            Pattern("resource-claim: *", "*.blockOwnerDeletion: real True, tern nothing"),
            Pattern("resource-claim: *", "*.allocationTimestamp: real nothing, tern *"),
        ],
        "kubectl describe finds a pod's Events by its UID": [
            Pattern("* TaintManagerEviction of Pod *", ".involvedObject.uid: real nothing, tern *")
        ],
    }
    compare(runs, "controllers", accepted)


def test_the_autoscaler_asks_and_reports_as_upstreams_does(runs):
    accepted = {
        "up to 1.36, this message has its arguments in the wrong places, and Tern has that of 1.37": [
            Pattern(
                "*object-*",
                "*: real '*unable to get metric *: * on *', tern '*unable to get metric * on */*'",
            )
        ]
    }
    compare(runs, "autoscaler", accepted)


@pytest.mark.slow
def test_collected_pods_pass_through_upstreams_states():
    compare([play(system, ["collector"]) for system in ("upstream", "tern")], "collector")
