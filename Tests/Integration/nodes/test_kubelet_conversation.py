"""Tern's kubelet and upstream's live through the same pods and a restart, and must say the same.

Each recording is reduced to what upstream's kubelet does in every run.
"""

import json
import math
import re
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

import pytest

import pod_scenarios
from accepted_differences import on
from conversations import assert_same_conversation
from polling import eventually
from real_nodes import KUBERNETES_BIN, is_ready
from recorded_nodes import recorded_nodes
from watched_cluster import condition

pytestmark = [
    pytest.mark.real_nodes,
    pytest.mark.timeout(600),
    pytest.mark.skipif(not (KUBERNETES_BIN / "kubelet").exists(), reason="needs upstream's kubelet"),
]

# docs/internals/container-runtime.md lists these for users.
ACCEPTED_CALLS = {
    "A container is replaced if the image that it was made for has changed, so there is no hash": on(
        "pod-*",
        "*.config.annotations.io.kubernetes.container.hash: real '*', tern nothing",
        "*.config.annotations.tern.dev/image: real nothing, tern '*'",
    ),
    "The time at which one process first saw the pod is chance, and Tern does not keep it": on(
        "pod-*", "*.annotations.kubernetes.io/config.seen: real '*', tern nothing"
    ),
    "The termination log is named after the attempt, where upstream draws a name": on(
        "pod-*", "*./dev/termination-log.host_path: real '*/containers/*', tern '*/containers/*'"
    ),
    "A subPath of a ConfigMap is a copy (docs/reference/volumes.md)": on(
        "pod-succeeds", "*.mounts./a.host_path: real '*/volume-subpaths/*', tern '*/subpath-copies/*'"
    ),
}
ACCEPTED_EVENTS = {
    "The words are those of 1.36": on(
        "pod-*",
        ".Created *.message: real 'Created container: *', tern 'Container created'",
        ".Started *.message: real 'Started container *', tern 'Container started'",
        ".Pulled *.message: real '* on machine', tern '* on machine and can be accessed by the pod'",
    ),
}
ACCEPTED_STATES = {
    "The image is the one that the pod named (docs/reference/nodes.md)": on(
        "pod-*", "*].image: real 'localhost/tern-demo:latest', tern 'localhost/tern-demo'"
    ),
    "1.36 has InPlacePodLevelResourcesVerticalScaling on": [
        pattern
        for pod, end in [("pod-succeeds", "Succeeded"), ("pod-plugins", "Failed")]
        for phase in ("Running", end)
        for field in ("resources", "allocatedResources")
        for pattern in on(pod, f".{phase}.{field}: real nothing, tern {{*}}")
    ],
    "1.36 has ResourceHealthStatus on": on(
        "pod-plugins", "*].allocatedResourcesStatus: real nothing, tern [*'Healthy'*]"
    ),
    "Upstream fails a pod that never started without working out the rest of its status again": on(
        "pod-broken",
        ".Failed.conditions[*].reason: real 'ContainersNotReady', tern 'PodFailed'",
        ".Failed.conditions[*].message: real 'containers with unready status: [main]', tern nothing",
        ".Failed.containerStatuses[0].resources: real nothing, tern {'claims': *}",
    ),
}


def wait_for_pod_cidrs(node, since):
    eventually(lambda: any(call["method"] == "UpdateRuntimeConfig" for call in node.calls()[since:]), 60)


@pytest.fixture(scope="module")
def recordings():
    """Upstream's and Tern's."""

    def record(node):
        with node.serving():
            wait_for_pod_cidrs(node, since=0)
            pod_scenarios.play(node)
            wait_for_pod_cidrs(node, since=node.restart_index)
            calls = node.calls()
        return {
            "calls": calls,
            "restart": node.restart_index,
            "pods": node.watched("pods"),
            "events": node.watched("events"),
        }

    with recorded_nodes() as nodes, ThreadPoolExecutor(2) as threads:
        pod_scenarios.prepare(nodes[0])
        return list(threads.map(record, nodes))


def pod_of(value):
    found = re.search(r"pod-[a-z]+", json.dumps(value))
    return found and found[0]


def steady_arguments(method, request):
    request = json.loads(json.dumps(request))
    if "timeout" in request:
        # What is left of the grace period.
        request["timeout"] = math.ceil(int(request["timeout"]) / 150) * 150
    if method == "CreateContainer":
        config = request["config"]
        # Upstream takes the variables of Services from a map, and runtimes sort mounts.
        config["envs"] = {each["key"]: each["value"] for each in config["envs"]}
        config["mounts"] = {each.pop("container_path"): each for each in config["mounts"]}
        # Tern leaves out limits of no pages on a machine that has no hugetlb controller to enforce them.
        pages = config["linux"]["resources"].pop("hugepage_limits", [])
        config["linux"]["resources"]["hugepage_limits"] = [size for size in pages if "limit" in size]
    if method == "GetPreferredAllocation":
        request["container_requests"][0]["available_deviceIDs"].sort()
    return request


def conversations(recording):
    """The calls about each pod to all parties in one order, and each party's other calls."""
    steps = defaultdict(list)
    for index, call in enumerate(recording["calls"]):
        method, pod = call["method"], pod_of(call)
        # A garbage collector makes these, at times of its own.
        if method in ("RemoveContainer", "RemovePodSandbox"):
            continue
        era = "restarted" if index >= recording["restart"] else "first"
        said = {method: steady_arguments(method, call["request"])}
        earlier = steps[pod or call["party"]]
        # Retries, and stops of what has stopped. Other calls count again after the restart.
        is_stop = method.startswith("Stop")
        if not any(said == other and (is_stop or era == then) for then, other in earlier):
            earlier.append((era, said))
    return {step: [said for _, said in calls] for step, calls in steps.items()}


def events(recording):
    """Upstream stops a pod's containers side by side, so the order of Events is left to the calls."""
    steps = defaultdict(dict)
    for event in recording["events"]:
        subject, message = event["involvedObject"], event["message"]
        # The node authorizer may learn of a pod after its kubelet, which then retries.
        is_early = event["reason"] == "FailedMount" or "no relationship found" in message
        if event["reportingComponent"] == "kubelet" and not is_early:
            steps[subject["name"]][f"{event['reason']} {subject.get('fieldPath', '')}".strip()] = {
                "type": event["type"],
                "message": re.sub(r"\b(\d+m)?[\d.]+m?s\b", "TIME", message),
                "annotations": event["metadata"].get("annotations"),
                "source": [event["source"], event["reportingInstance"]],
                "subject": [subject["apiVersion"], subject["kind"], subject["uid"]],
            }
    return steps


def states(recording, is_upstream):
    """The first state of each phase and restart count. Those between depend on when the runtime is polled."""
    steps = defaultdict(dict)
    for pod in recording["pods"]:
        status, seen = pod["status"], steps[pod["metadata"]["name"]]
        phases = seen.setdefault("phases", [])
        if status["phase"] not in phases[-1:]:
            phases.append(status["phase"])
        if status["phase"] == "Pending":
            continue
        if status["phase"] != "Running":
            # Upstream loses these if it has read the stopped sandbox, or removed an older container, by then.
            status = {key: value for key, value in status.items() if key not in ("podIP", "podIPs")}
            for container in status.get("containerStatuses", []):
                container["lastState"] = {}
        # On a busy machine, upstream reports a pod's end with what it has read before the stop.
        has_sandbox = condition(pod, "PodReadyToStartContainers").get("status") == "True"
        if status["phase"] == "Running" or not (is_upstream and has_sandbox):
            seen.setdefault(status["phase"], status)
        if is_ready(pod) and status["containerStatuses"][0]["restartCount"]:
            seen.setdefault("restarted", status)
        if "activeDeadlineSeconds" in pod["spec"] and not is_ready(pod):
            seen.setdefault("past its deadline", status)
    return steps


def test_the_runtime_and_the_plugins_get_the_same_calls(recordings):
    assert_same_conversation(*map(conversations, recordings), ACCEPTED_CALLS)


def test_pods_get_the_same_events(recordings):
    assert_same_conversation(*map(events, recordings), ACCEPTED_EVENTS)


def test_a_watch_shows_the_same_states_of_pods(recordings):
    assert_same_conversation(*map(states, recordings, (True, False)), ACCEPTED_STATES)
