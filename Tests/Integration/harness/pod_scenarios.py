"""Lives of pods on a `RecordedNode`. A container ends only when the scenario has seen the state before."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from node_recorder import CSI_DRIVER, DRA_DRIVER, RESOURCE
from real_nodes import is_ready, wait_for
from real_pods import SERVE, container, delete_pod
from recorded_nodes import REGISTRY, RecordedNode

RESOURCES, STORAGE = "/apis/resource.k8s.io/v1", "/apis/storage.k8s.io/v1"
GATES = {"name": "gates", "mountPath": "/gates"}


def gated(gate: str, then: str = "", **fields: Any) -> Any:
    """A container that waits for `open_gate`."""
    fields["volumeMounts"] = [GATES, *fields.get("volumeMounts", [])]
    return container(f"until [ -e /gates/{gate} ]; do sleep 0.3; done; {then}", **fields)


def gates(node: RecordedNode) -> Any:
    return {"name": "gates", "hostPath": {"path": str(node.directory)}}


def open_gate(node: RecordedNode, gate: str) -> None:
    (node.directory / gate).touch()


def succeeds(node: RecordedNode) -> None:
    node.add("configmaps", "settings", data={"a": "b"})
    work = gated(
        "succeeds",
        args=["$(GREETING)"],
        workingDir="/gates",
        env=[{"name": "GREETING", "value": "hello"}],
        ports=[{"name": "web", "containerPort": 80}, {"containerPort": 53, "protocol": "UDP"}],
        resources={"requests": {"cpu": "10m", "memory": "16Mi"}, "limits": {"cpu": "1", "memory": "64Mi"}},
        securityContext={"allowPrivilegeEscalation": False, "capabilities": {"drop": ["NET_RAW"]}},
        volumeMounts=[
            {"name": "scratch", "mountPath": "/scratch"},
            {"name": "settings", "mountPath": "/settings"},
            {"name": "settings", "mountPath": "/a", "subPath": "a"},
        ],
    )
    node.start(
        "pod-succeeds",
        work,
        metadata={"labels": {"app": "shop"}, "annotations": {"example.com/note": "kept"}},
        restartPolicy="Never",
        securityContext={"runAsUser": 1000, "runAsGroup": 2000, "fsGroup": 3000, "supplementalGroups": [4]},
        volumes=[
            gates(node),
            {"name": "scratch", "emptyDir": {}},
            {"name": "settings", "configMap": {"name": "settings"}},
        ],
    )
    node.wait_ready("pod-succeeds")
    open_gate(node, "succeeds")
    node.wait_phase("pod-succeeds", "Succeeded")


def fails(node: RecordedNode) -> None:
    work = gated("fails", "echo -n sorry >/dev/termination-log; exit 3")
    node.start("pod-fails", work, restartPolicy="Never", hostNetwork=True, volumes=[gates(node)])
    node.wait_ready("pod-fails")
    open_gate(node, "fails")
    node.wait_phase("pod-fails", "Failed")


def has_sidecars(node: RecordedNode) -> None:
    sidecars = [container(name=name, restartPolicy="Always") for name in ("first", "second")]
    node.start(
        "pod-sidecars",
        gated("sidecars"),
        initContainers=[sidecars[0], gated("init", name="init"), sidecars[1]],
        restartPolicy="Never",
        volumes=[gates(node)],
    )
    node.wait_status("pod-sidecars", lambda status: status["initContainerStatuses"][1]["state"]["running"])
    open_gate(node, "init")
    node.wait_ready("pod-sidecars")
    open_gate(node, "sidecars")
    node.wait_phase("pod-sidecars", "Succeeded")


def restarts(node: RecordedNode) -> None:
    work = gated("restarts", f"[ -e /gates/again ] || {{ touch /gates/again; exit 1; }}; {SERVE}")
    node.start("pod-restarts", work, volumes=[gates(node)])
    node.wait_ready("pod-restarts")
    open_gate(node, "restarts")
    node.wait_status("pod-restarts", lambda status: status["containerStatuses"][0]["restartCount"])
    node.wait_ready("pod-restarts")
    delete_pod(node.cluster, "pod-restarts")


def has_hooks(node: RecordedNode) -> None:
    hooks = {"postStart": {"exec": {"command": ["sleep", "1"]}}, "preStop": {"exec": {"command": ["true"]}}}
    node.start("pod-hooks", container(lifecycle=hooks))
    node.wait_ready("pod-hooks")
    delete_pod(node.cluster, "pod-hooks")


def passes_deadline(node: RecordedNode) -> None:
    """It turns unready while its container still runs."""
    hook = {"preStop": {"exec": {"command": gated("deadline")["command"]}}}
    node.start("pod-deadline", container(lifecycle=hook, volumeMounts=[GATES]), volumes=[gates(node)])
    node.wait_ready("pod-deadline")
    path = f"/api/v1/namespaces/{node.name}/pods/pod-deadline"
    node.cluster.api("PATCH", path, {"spec": {"activeDeadlineSeconds": 1}})
    node.wait_status("pod-deadline", lambda status: not is_ready({"status": status}))
    open_gate(node, "deadline")
    node.wait_phase("pod-deadline", "Failed")


def pulls(node: RecordedNode) -> None:
    """The second image needs no run of the provider."""
    first = container("true", name="first", image=f"{REGISTRY}/pod-pulls-first:1")
    node.start("pod-pulls", container(image=f"{REGISTRY}/pod-pulls-second:1"), initContainers=[first])
    node.wait_ready("pod-pulls")


def start_with_claim(node: RecordedNode, pod: str, devices: int, work: Any, **spec: Any) -> None:
    requests = [{"name": "gpu", "exactly": {"deviceClassName": "any"}}] * devices
    node.add(RESOURCES + "/{}/resourceclaims", f"{pod}-gpu", spec={"devices": {"requests": requests}})
    work.setdefault("resources", {})["claims"] = [{"name": "gpu"}]
    claims = [{"name": "gpu", "resourceClaimName": f"{pod}-gpu"}]
    node.start(pod, work, resourceClaims=claims, nodeName=None, **spec)
    pool = {"name": node.name, "resourceSliceCount": 1}
    offer = {
        "driver": DRA_DRIVER,
        "nodeName": node.name,
        "pool": pool,
        "devices": [{"name": n} for n in "ab"],
    }

    def is_scheduled() -> object:
        # A kubelet deletes the node's slices once, soon after its start.
        node.cluster.api(
            "POST", f"{RESOURCES}/resourceslices", {"metadata": {"name": node.name}, "spec": offer}
        )
        return node.cluster.get(f"pods/{pod}")["spec"].get("nodeName")

    wait_for(is_scheduled, interval=0.5)


def has_empty_claim(node: RecordedNode) -> None:
    start_with_claim(node, "pod-empty", 0, container())
    node.wait_ready("pod-empty")
    delete_pod(node.cluster, "pod-empty")


def has_broken_claim(node: RecordedNode) -> None:
    start_with_claim(node, "pod-broken", 1, container())
    node.wait_event("pod-broken", "as the test asked")
    delete_pod(node.cluster, "pod-broken")
    node.wait_call("NodeUnprepareResources", "pod-broken")


def uses_plugins(node: RecordedNode) -> None:
    cluster, volume = node.cluster, f"pod-plugins-{node.name}"
    source: dict[str, Any] = {"driver": CSI_DRIVER, "volumeHandle": volume, "fsType": "ext4"}
    for step in ("Stage", "Publish"):
        node.add("secrets", step.lower(), stringData={"for": step})
        source[f"node{step}SecretRef"] = {"name": step.lower(), "namespace": node.name}
    shared = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
    own = {"csi": {**source, "volumeAttributes": {"tier": "gold"}}, "mountOptions": ["noatime"]}
    node.add("/api/v1/persistentvolumes", volume, spec={**shared, **own, "capacity": {"storage": "1Mi"}})
    claim = {**shared, "volumeName": volume, "resources": {"requests": {"storage": "1Mi"}}}
    node.add("persistentvolumeclaims", "data", spec=claim)
    wait_for(lambda: cluster.get("persistentvolumeclaims/data")["status"]["phase"] == "Bound")
    work = container(
        resources={"limits": {RESOURCE: 1}}, volumeMounts=[{"name": "data", "mountPath": "/data"}]
    )
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
    start_with_claim(node, "pod-plugins", 1, work, volumes=volumes)

    def attach() -> bool:
        for each in cluster.get(f"{STORAGE}/volumeattachments")["items"]:
            if each["spec"]["nodeName"] == node.name:
                answer = {"status": {"attached": True, "attachmentMetadata": {"slot": "7"}}}
                path = f"{STORAGE}/volumeattachments/{each['metadata']['name']}/status"
                return cluster.api("PATCH", path, answer)[0] == 200
        return False

    wait_for(attach)
    node.wait_ready("pod-plugins")


def wait_registered(node: RecordedNode) -> None:
    for party in ("csi", "dra"):
        node.wait_call("NotifyRegistrationStatus", party)
    node.wait_call("GetDevicePluginOptions")


def flush_events(node: RecordedNode, pod: str) -> None:
    """Waits for the kubelet's queue of Events, by way of a pod that it rejects."""
    node.start(pod, container(), nodeSelector={"no": "node"})
    node.wait_event(pod, "NodeAffinity")


def restart_kubelet(node: RecordedNode) -> None:
    """pod-plugins and pod-pulls run through it. Then the former is deleted."""
    flush_events(node, "flush-first")
    node.restart_index = len(node.calls())
    node.cluster.kill_in(node.name, "kubelet")
    wait_registered(node)
    node.wait_call("NodePublishVolume")
    delete_pod(node.cluster, "pod-plugins")
    node.wait_call("NodeUnstageVolume")
    flush_events(node, "flush-second")


def prepare(node: RecordedNode) -> None:
    """Once for the cluster."""
    node.add(f"{RESOURCES}/deviceclasses", "any", spec={})
    node.add(f"{STORAGE}/csidrivers", CSI_DRIVER, spec={"podInfoOnMount": True})


def play(node: RecordedNode) -> None:
    wait_registered(node)
    scenarios = [succeeds, fails, has_sidecars, restarts, has_hooks, passes_deadline, pulls]
    scenarios += [has_empty_claim, has_broken_claim, uses_plugins]
    with ThreadPoolExecutor(len(scenarios)) as threads:
        list(threads.map(lambda scenario: scenario(node), scenarios))
    restart_kubelet(node)
