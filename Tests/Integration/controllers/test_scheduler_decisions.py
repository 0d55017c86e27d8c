"""Tern's scheduler and kube-scheduler decide about the same random pods in one cluster.

Tern's must choose a node to which upstream's gives its highest score, or fail with the same summary.
Both must allocate the same devices to a random ResourceClaim.
"""

import json
import random
import re

import pytest

from control_plane import ControlPlane
from polling import eventually
from upstream import binary

pytestmark = [
    pytest.mark.tern,
    pytest.mark.timeout(600),
    pytest.mark.skipif(not binary("kube-scheduler"), reason="no kube-scheduler in KUBERNETES_BIN or PATH"),
]

HOST, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
KEYS = [HOST, ZONE, "rack"]
PODS = "/api/v1/namespaces/default/pods"
DEVICES = "/apis/resource.k8s.io/v1"
CLAIMS = f"{DEVICES}/namespaces/default/resourceclaims"
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
STRATEGIES = {
    "LeastAllocated": {},
    "MostAllocated": {"resources": [{"name": "cpu", "weight": 3}, {"name": "memory", "weight": 1}]},
    "RequestedToCapacityRatio": {
        "requestedToCapacityRatio": {
            "shape": [{"utilization": 0, "score": 2}, {"utilization": 60, "score": 10}]
        }
    },
}


def start_scheduler(plane, system, *arguments):
    profiles = [
        {
            "schedulerName": f"{system}-{strategy.lower()}",
            # Its formula has changed since the release that runs here.
            "plugins": {"score": {"disabled": [{"name": "NodeResourcesBalancedAllocation"}]}},
            "pluginConfig": [
                {"name": "NodeResourcesFit", "args": {"scoringStrategy": {"type": strategy, **more}}}
            ],
        }
        for strategy, more in STRATEGIES.items()
    ]
    config = {
        "apiVersion": "kubescheduler.config.k8s.io/v1",
        "kind": "KubeSchedulerConfiguration",
        "clientConnection": {"kubeconfig": str(plane.kubeconfigs["kube-scheduler"])},
        "leaderElection": {"leaderElect": False},
        "profiles": profiles,
    }
    file = plane.directory / f"{system}.json"
    file.write_text(json.dumps(config))
    return plane.start_scheduler(system, f"--config={file}", *arguments)


def add_node(plane, rng, name):
    labels = dict(zip(KEYS, [name, rng.choice("abc"), rng.choice(["r1", "r2"])], strict=True))
    labels = {key: value for key, value in labels.items() if rng.random() < 0.9}
    resources = {"cpu": str(rng.randint(2, 9)), "memory": f"{rng.randint(4, 16)}Gi", "pods": "9"}
    images = [{"names": ["app:1"], "sizeBytes": 900_000_000}] if rng.random() < 0.4 else []
    status = {"capacity": resources, "allocatable": resources, "images": images}
    plane.api.done("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "status": status})
    effect = rng.choice([None, None, None, "NoSchedule", "PreferNoSchedule"])
    taints = [{"key": "special", "effect": effect}] if effect else []
    plane.api.done("PATCH", f"/api/v1/nodes/{name}", {"spec": {"taints": taints}})


def random_pod(rng):
    def term():
        return {
            "topologyKey": rng.choice(KEYS),
            "labelSelector": {"matchLabels": {"app": rng.choice("abcd")}},
        }

    requests = {"cpu": rng.choice(["0", "250m", "1", "3"]), "memory": rng.choice(["100Mi", "2Gi"])}
    container = {"name": "app", "image": rng.choice(["app:1", "app:2"])}
    if rng.random() < 0.8:
        container["resources"] = {"requests": requests}
    if rng.random() < 0.15:
        container["ports"] = [{"containerPort": 80, "hostPort": 80}]
    spec = {"containers": [container], "affinity": {}}
    if rng.random() < 0.5:
        spec["tolerations"] = [{"key": "special", "operator": "Exists"}]
    if rng.random() < 0.2:
        spec["nodeSelector"] = {"rack": "r1"}
    if rng.random() < 0.2:
        zone = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["a"]}]}
        spec["affinity"]["nodeAffinity"] = {PREFERRED: [{"weight": 10, "preference": zone}]}
    for kind in ("podAffinity", "podAntiAffinity"):
        spec["affinity"][kind] = {
            REQUIRED: [term()] if rng.random() < 0.15 else [],
            PREFERRED: [{"weight": rng.randint(1, 50), "podAffinityTerm": term()}]
            if rng.random() < 0.3
            else [],
        }
    if rng.random() < 0.5:
        action = rng.choice(["DoNotSchedule", "ScheduleAnyway"])
        policy = rng.choice(["Honor", "Ignore"])
        spec["topologySpreadConstraints"] = [
            {**term(), "maxSkew": rng.randint(1, 2), "whenUnsatisfiable": action, "nodeTaintsPolicy": policy}
        ]
    return {"app": rng.choice("abcd")}, spec


def decide(plane, name, labels, spec):
    """Returns the pod's node, or else why it has none."""
    plane.api.done("POST", PODS, {"metadata": {"name": name, "labels": labels}, "spec": spec})

    def outcome():
        pod = plane.api.read(f"{PODS}/{name}")
        return pod["spec"].get("nodeName") or next(
            (c["message"] for c in pod["status"].get("conditions", [])), None
        )

    return eventually(outcome, 90, f"a decision about {name}", interval=0.01)


def wait_for_cache(plane, upstream, name):
    """Upstream caches bound pods and queues new ones in two goroutines, so a new pod can overtake a change.

    The first logs each event before it handles it. A pod on a node that does not exist affects no decision,
    and its line shows that the earlier events are handled.
    """
    spec = {"nodeName": "none", "containers": [{"name": "app", "image": "app:1"}]}
    plane.api.done("POST", PODS, {"metadata": {"name": name}, "spec": spec})
    line = f'"Add event for scheduled pod" pod="default/{name}"'.encode()
    eventually(
        lambda: line in upstream.log.read_bytes(), 90, f"kube-scheduler has seen {name}", interval=0.01
    )


def best_nodes(log, pod):
    pattern = rf'final score for pod".* pod="default/{pod}" node="([^"]+)" score=(\d+)'
    scores = {node: int(score) for node, score in re.findall(pattern, log.read_text(errors="replace"))}
    return {node for node, score in scores.items() if score == max(scores.values())}


@pytest.mark.parametrize("api_server", ["tern", "upstream"])
@pytest.mark.slow
def test_both_schedulers_decide_alike(api_server):
    rng = random.Random(api_server)
    with ControlPlane(components=None, api_server=api_server, nodes=0) as plane:
        namespace = "/api/v1/namespaces/default"
        eventually(lambda: plane.api.send("GET", namespace)["code"] == 200, 90, "the default namespace")
        plane.api.done("POST", f"{namespace}/serviceaccounts", {"metadata": {"name": "default"}})
        for app in "ab":
            service = {"metadata": {"name": app}, "spec": {"clusterIP": "None", "selector": {"app": app}}}
            plane.api.done("POST", f"{namespace}/services", service)
        for number in range(8):
            add_node(plane, rng, f"n{number}")
        plane.barrier()
        upstream = start_scheduler(plane, "upstream", "--vmodule=schedule_one=10,eventhandlers=3")
        start_scheduler(plane, "tern")

        placed, failures = [], 0
        for number in range(80):
            labels, spec = random_pod(rng)
            profile = rng.choice(list(STRATEGIES)).lower()
            wait_for_cache(plane, upstream, f"m{number}")
            expected = decide(plane, f"u{number}", labels, {**spec, "schedulerName": f"upstream-{profile}"})
            plane.api.done("DELETE", f"{PODS}/u{number}?gracePeriodSeconds=0")
            actual = decide(plane, f"t{number}", labels, {**spec, "schedulerName": f"tern-{profile}"})
            if expected.startswith("0/"):
                failures += 1
                assert actual == expected.replace("taint {special: }", "taint(s)"), (labels, spec)
                plane.api.done("DELETE", f"{PODS}/t{number}")
                continue
            assert actual in (best_nodes(upstream.log, f"u{number}") or {expected}), (profile, labels, spec)
            placed.append(f"t{number}")
            if len(placed) > 30:
                plane.api.done("DELETE", f"{PODS}/{placed.pop(rng.randrange(30))}?gracePeriodSeconds=0")
        assert 5 < failures < 60, "the pods should test both outcomes"


def random_slice(rng):
    devices = [
        {
            "name": f"d{number}",
            "attributes": {"x.io/numa": {"int": rng.randrange(3)}} if rng.random() < 0.9 else {},
            "capacity": {"x.io/memory": {"value": f"{rng.randint(1, 4)}Gi"}},
        }
        for number in range(rng.randint(4, 8))
    ]
    term = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": ["a"]}]}
    reach = rng.choice(
        [{"nodeName": "n0"}, {"allNodes": True}, {"nodeSelector": {"nodeSelectorTerms": [term]}}]
    )
    return {"pool": {"name": "pool", "resourceSliceCount": 1}, "devices": devices, **reach}


def random_claim(rng):
    def devices():
        expression = rng.choice(
            [
                "true",
                f"device.attributes['x.io'].?numa.orValue(0) != {rng.randrange(3)}",
                f"device.capacity['x.io'].memory.isGreaterThan(quantity('{rng.randint(1, 2)}Gi'))",
            ]
        )
        return {
            "deviceClassName": "CLASS",
            "selectors": [{"cel": {"expression": expression}}],
            "count": rng.choice([1, 1, 2, 3]),
        }

    names = list("abc"[: rng.randint(1, 3)])
    requests = [
        {"name": name, "exactly": devices() | {"adminAccess": rng.random() < 0.2}}
        if rng.random() < 0.6
        else {"name": name, "firstAvailable": [devices() | {"name": each} for each in "xy"]}
        for name in names
    ]
    constraint = {"matchAttribute": "x.io/numa", "requests": names[rng.randrange(3) :]}
    constraints = [constraint] if rng.random() < 0.5 else []
    if not constraints and rng.random() < 0.3:
        requests[0] = {"name": "a", "exactly": devices() | {"allocationMode": "All", "count": 0}}
    config = {"requests": [rng.choice(names)], "opaque": {"driver": "x.io", "parameters": {"a": [1]}}}
    return {"devices": {"requests": requests, "constraints": constraints, "config": [config]}}


@pytest.mark.slow
def test_both_schedulers_allocate_alike():
    """Each round has one pool for each scheduler, since kube-scheduler 1.34 takes pools in any order."""
    rng, systems, rounds = random.Random(1), ("upstream", "tern"), range(30)
    with ControlPlane(components=None, nodes=0) as plane:

        def create(collection, name, **fields):
            plane.api.done("POST", collection, {"metadata": {"name": name}, **fields})

        def allocate(system, driver, name, claim):
            create(CLAIMS, name, spec=json.loads(json.dumps(claim).replace("CLASS", driver)))
            spec = {
                "schedulerName": f"{system}-leastallocated",
                "containers": [{"name": "app", "image": "app:1"}],
                "resourceClaims": [{"name": "c", "resourceClaimName": name}],
            }
            outcome = decide(plane, name, {}, spec)
            allocation = plane.api.read(f"{CLAIMS}/{name}")["status"].get("allocation")
            if allocation:
                allocation.pop("allocationTimestamp", None)
            plane.api.done("DELETE", f"{PODS}/{name}?gracePeriodSeconds=0")
            return outcome, json.loads(json.dumps(allocation).replace(driver, "DRIVER"))

        namespace = "/api/v1/namespaces/default"
        eventually(lambda: plane.api.send("GET", namespace)["code"] == 200, 90, "the default namespace")
        plane.api.done(
            "PATCH", namespace, {"metadata": {"labels": {"resource.kubernetes.io/admin-access": "true"}}}
        )
        create(f"{namespace}/serviceaccounts", "default")
        create("/api/v1/nodes", "n0", status={"capacity": {"pods": "500"}})
        plane.api.done(
            "PATCH", "/api/v1/nodes/n0", {"metadata": {"labels": {ZONE: "a"}}, "spec": {"taints": []}}
        )
        for number in rounds:
            published = random_slice(rng)
            for driver in (f"{system}{number}.io" for system in systems):
                selector = {"cel": {"expression": f"device.driver == '{driver}'"}}
                create(f"{DEVICES}/deviceclasses", driver, spec={"selectors": [selector]})
                create(f"{DEVICES}/resourceslices", driver, spec=published | {"driver": driver})
        for system in systems:
            start_scheduler(plane, system)

        allocated = 0
        for number in range(2 * len(rounds)):
            claim = random_claim(rng)
            expected, actual = (
                allocate(each, f"{each}{number // 2}.io", f"{each}-{number}", claim) for each in systems
            )
            assert actual == expected, claim
            allocated += actual[0] == "n0"
        assert 15 < allocated < 50, "the claims should test both outcomes"
