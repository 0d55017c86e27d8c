"""Scenarios that take one step at a time, and record the Events and the states on the way.

Each records only what cannot race in upstream's components.
"""

import time
from typing import Any

from scenarios import budget, job, pod, template, workload
from watched_cluster import Object, Stage, at, condition

# With the CPUs of each. Only `roomy` is shared.
NODES = {"roomy": 1000, "small": 1, "tainted": 1, "failing": 1, "removed": 1, "retired": 1}
POD = ("status.phase", "metadata.deletionGracePeriodSeconds", "metadata.finalizers")
HOLD = {"metadata": {"finalizers": ["example.com/hold"]}}
STORAGE = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}


def node(name: str) -> Object:
    room = {"cpu": str(NODES[name]), "memory": "1Ti", "pods": "1000"}
    status = {"capacity": room, "allocatable": room, "conditions": [{"type": "Ready", "status": "True"}]}
    return {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}}, "status": status}


def named(name: str, **fields: object) -> Object:
    return {"metadata": {"name": name}, **fields}


def on(name: str) -> Any:
    return {"nodeSelector": {"kubernetes.io/hostname": name}}


def note_disruption(stage: Stage, name: str) -> None:
    stage.note_states("states", "pods", name, *POD)
    deleted = stage.wait("pods", name, lambda it: "gone" in it or at(it, "metadata.deletionTimestamp"))
    mark = condition(deleted, "DisruptionTarget")
    stage.note("mark at the deletion", mark | {"for generation": mark.get("observedGeneration")})


# The scheduler


def failed_scheduling(stage: Stage) -> None:
    stage.create("pods", pod("large", container={"resources": {"requests": {"cpu": "2000"}}}))
    stage.create("pods", pod("choosy", **on("none")))
    for name in ("large", "choosy"):
        stage.note_events("Pod", name, FailedScheduling=1)
        stage.wait_for("pods", name, "status.conditions")
        stage.delete("pods", name)
        stage.wait_for("pods", name, "gone")
        stage.note_states(name, "pods", name, *POD, "status.conditions")


def gated_pod(stage: Stage) -> None:
    stage.create("pods", pod("gated", schedulingGates=[{"name": "example.com/gate"}], **on("roomy")))
    stage.patch("pods", "gated", {"spec": {"schedulingGates": None}})
    stage.wait_for("pods", "gated", "spec.nodeName")
    stage.note_states("states", "pods", "gated", *POD, "status.conditions", "spec.nodeName")
    stage.note_events("Pod", "gated", Scheduled=1)


def preemption(stage: Stage) -> None:
    whole = {"container": {"resources": {"requests": {"cpu": "1"}}}, **on("small")}
    stage.create("priorityclasses", named("urgent", value=1000))
    stage.create("pods", pod("victim", **whole))
    stage.run("victim")
    stage.plane.barrier()
    stage.create("pods", pod("urgent", priorityClassName="urgent", **whole))
    stage.wait_for("pods", "urgent", "status.nominatedNodeName")
    stage.remove("victim")
    stage.wait_for("pods", "urgent", "spec.nodeName")
    note_disruption(stage, "victim")
    stage.note_states("preemptor", "pods", "urgent", "status.nominatedNodeName", "spec.nodeName")
    stage.note_events("Pod", "victim", Preempted=1)
    stage.note_events("Pod", "urgent", FailedScheduling=1, Scheduled=1)


# Workloads


def rollout(stage: Stage) -> None:
    def note(label: str, generation: int, reason: str, **counts: int) -> None:
        def is_reached(it: Object) -> bool:
            wanted = {"observedGeneration": generation, **counts}
            has_counts = all(it["status"].get(name, 0) == count for name, count in wanted.items())
            return has_counts and condition(it, "Progressing").get("reason") == reason

        stage.note(label, stage.wait("deployments", "web", is_reached)["status"]["conditions"])

    stage.create("deployments", workload("Deployment", "web", template("web", nodeName="roomy")))
    note("created", 1, "ReplicaSetUpdated", replicas=1)
    old = stage.run(stage.pod(1))
    note("available", 1, "NewReplicaSetAvailable", availableReplicas=1)
    stage.patch("deployments", "web", {"spec": {"template": template("web", image="app:2")}})
    note("updating", 2, "ReplicaSetUpdated", replicas=2, updatedReplicas=1)
    stage.patch("deployments", "web", {"spec": {"progressDeadlineSeconds": 1}})
    note("stuck", 3, "ProgressDeadlineExceeded")
    stage.patch("deployments", "web", {"spec": {"progressDeadlineSeconds": 600}})
    stage.run(stage.pod(2))
    stage.remove(old)
    note("updated", 4, "NewReplicaSetAvailable", replicas=1, availableReplicas=1)
    stage.patch("deployments", "web", {"spec": {"paused": True}})
    note("paused", 5, "DeploymentPaused")
    stage.note_events("Deployment", "web", ScalingReplicaSet=3)
    stage.note_events("ReplicaSet", old.rpartition("-")[0], SuccessfulCreate=1, SuccessfulDelete=1)


def refused_pods(stage: Stage) -> None:
    pods = template("web", serviceAccountName="none", **on("roomy"))
    for kind in ("ReplicaSet", "StatefulSet", "DaemonSet"):
        stage.create(f"{kind.lower()}s", workload(kind, "web", pods))
        stage.note_events(kind, "web", FailedCreate=1)
    stage.note("failure", stage.wait_for("replicasets", "web", "status.conditions")["status"]["conditions"])
    for resource in ("replicasets", "statefulsets", "daemonsets"):
        stage.delete(resource, "web")


def stateful_set(stage: Stage) -> None:
    pods, claims = template("db", nodeName="roomy"), [named("data", spec=STORAGE)]
    stage.create("statefulsets", workload("StatefulSet", "db", pods, volumeClaimTemplates=claims))
    stage.run("db-0")
    stage.patch("statefulsets", "db", {"spec": {"replicas": 0}})
    stage.remove("db-0")
    stage.note_events("StatefulSet", "db", SuccessfulCreate=2, SuccessfulDelete=1)
    stage.note_events("PersistentVolumeClaim", "data-db-0", FailedBinding=1)


def daemon_set(stage: Stage) -> None:
    stage.create("daemonsets", workload("DaemonSet", "agent", template("agent", **on("roomy"))))
    stage.end(stage.run(stage.pod(1)), 1)
    stage.pod(2)
    stage.note_events("DaemonSet", "agent", SuccessfulCreate=2, FailedDaemonPod=1, SuccessfulDelete=1)


def disruption_budget(stage: Stage) -> None:
    stage.create("poddisruptionbudgets", budget("web", maxUnavailable=1))
    stage.note_events("PodDisruptionBudget", "web", NoPods=1)
    stage.note("empty", stage.wait_for("poddisruptionbudgets", "web", "status.conditions")["status"])
    stage.create("pods", pod("web", nodeName="roomy"))
    stage.note_events("PodDisruptionBudget", "web", UnmanagedPods=1)


def terminating_endpoint(stage: Stage) -> None:
    def wait(**conditions: bool) -> None:
        def holds(it: Object) -> bool:
            return any(conditions.items() <= each["conditions"].items() for each in it.get("endpoints", []))

        stage.wait("endpointslices", "", holds)

    stage.create("services", named("web", spec={"selector": {"app": "web"}, "ports": [{"port": 80}]}))
    stage.wait_for("endpointslices", "", "metadata")
    stage.create("pods", pod("web", nodeName="roomy"))
    stage.run("web")
    wait(ready=True)
    stage.delete("pods", "web")
    wait(terminating=True)
    stage.patch("pods", "web/status", {"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
    wait(serving=False)
    # With a stale cache, upstream may make a second slice, so this follows the endpoint and not a slice.
    seen: list[Object] = []
    for state in stage.states("endpointslices"):
        seen += [each for each in state.get("endpoints", []) if each not in seen]
    stage.note("endpoint", seen)


# Jobs


def has_finalizers(item: Object) -> bool:
    return bool(at(item, "metadata.finalizers"))


def start_job(stage: Stage, **spec: object) -> str:
    body = job("work", "true", **spec)
    body["spec"]["template"]["spec"]["nodeName"] = "roomy"
    stage.create("jobs", body)
    name = stage.run(stage.pod(1))
    stage.wait_for("jobs", "work", "status.ready", 1)
    return name


def note_job(stage: Stage, name: str, end: str, **events: int) -> None:
    stage.note("status at the end", stage.wait("jobs", "work", lambda it: condition(it, end))["status"])
    stage.note_conditions("conditions", "jobs", "work")
    stage.wait("pods", name, lambda it: "gone" in it or not has_finalizers(it))
    stage.note_states("pod", "pods", name, *POD)
    stage.note_events("Job", "work", SuccessfulCreate=1, **events)


def job_success(stage: Stage) -> None:
    stage.end(name := start_job(stage), 0)
    note_job(stage, name, "Complete", Completed=1)


def job_failure(stage: Stage) -> None:
    stage.end(name := start_job(stage, backoffLimit=0), 1)
    note_job(stage, name, "Failed", BackoffLimitExceeded=1)


def job_failure_policy(stage: Stage) -> None:
    rule = {"action": "FailJob", "onExitCodes": {"operator": "In", "values": [42]}}
    stage.end(name := start_job(stage, podFailurePolicy={"rules": [rule]}), 42)
    note_job(stage, name, "Failed", PodFailurePolicy=1)


def release_job_pod(stage: Stage, name: str) -> None:
    """The Job's controller removes the finalizer and deletes the pod, and the pod stops only after both."""
    stage.wait("pods", name, lambda it: at(it, "metadata.deletionTimestamp") and not has_finalizers(it))
    stage.remove(name)


def job_deadline(stage: Stage) -> None:
    name = start_job(stage)
    stage.patch("jobs", "work", {"spec": {"activeDeadlineSeconds": 1}})
    stage.wait("jobs", "work", lambda it: condition(it, "FailureTarget"))
    release_job_pod(stage, name)
    note_job(stage, name, "Failed", SuccessfulDelete=1, DeadlineExceeded=1)


def job_suspension(stage: Stage) -> None:
    name = start_job(stage)
    stage.patch("jobs", "work", {"spec": {"suspend": True}})
    stage.wait("jobs", "work", lambda it: condition(it, "Suspended"))
    release_job_pod(stage, name)
    stage.patch("jobs", "work", {"spec": {"suspend": False}})
    stage.wait("jobs", "work", lambda it: condition(it, "Suspended").get("status") == "False")
    stage.end(stage.run(stage.pod(2)), 0)
    note_job(stage, name, "Complete", SuccessfulDelete=1, Suspended=1, Resumed=1, Completed=1)


def cron_job(stage: Stage) -> None:
    """The run that it has missed starts at once."""
    body = job("work", "true")["spec"]
    body["template"]["spec"]["nodeName"] = "roomy"
    # Half a year from now, so that no further run is due during the test.
    schedule = f"0 0 1 {(time.gmtime().tm_mon + 5) % 12 + 1} *"
    spec = {"schedule": schedule, "suspend": True, "jobTemplate": {"spec": body}}
    stage.create("cronjobs", named("yearly", spec=spec))
    last = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 370 * 86400))
    stage.patch("cronjobs", "yearly/status", {"status": {"lastScheduleTime": last}})
    stage.patch("cronjobs", "yearly", {"spec": {"suspend": False}})
    stage.wait_for("cronjobs", "yearly", "status.active")
    stage.end(stage.run(stage.pod(1)), 0)
    stage.wait_for("cronjobs", "yearly", "status.lastSuccessfulTime")
    stage.patch("cronjobs", "yearly", {"spec": {"successfulJobsHistoryLimit": 0}})
    stage.note_events("CronJob", "yearly", SuccessfulCreate=1, SawCompletedJob=1, SuccessfulDelete=1)


# Volumes and devices


def volume_binding(stage: Stage) -> None:
    spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "static"}
    stage.create("persistentvolumes", named("disk", spec=spec | {"hostPath": {"path": "/disk"}}))
    stage.wait_for("persistentvolumes", "disk", "status.phase", "Available")
    stage.create("persistentvolumeclaims", named("data", spec=STORAGE | {"storageClassName": "static"}))
    stage.wait_for("persistentvolumeclaims", "data", "status.phase", "Bound")
    stage.delete("persistentvolumeclaims", "data")
    stage.wait_for("persistentvolumes", "disk", "status.phase", "Released")
    stage.delete("persistentvolumes", "disk")
    fields = ("status.phase", "metadata.annotations", "metadata.finalizers", "metadata.deletionTimestamp")
    for resource, name, link in [
        ("persistentvolumes", "disk", "spec.claimRef"),
        ("persistentvolumeclaims", "data", "spec.volumeName"),
    ]:
        stage.wait_for(resource, name, "gone")
        stage.note_states(name, resource, name, *fields, link)


def provisioning(stage: Stage) -> None:
    late = {"provisioner": "example.com/disks", "volumeBindingMode": "WaitForFirstConsumer"}
    stage.create("storageclasses", named("late", **late))
    stage.create("persistentvolumeclaims", named("lost", spec=STORAGE | {"storageClassName": "none"}))
    stage.note_events("PersistentVolumeClaim", "lost", ProvisioningFailed=1)
    stage.create("persistentvolumeclaims", named("data", spec=STORAGE | {"storageClassName": "late"}))
    stage.note_events("PersistentVolumeClaim", "data", WaitForFirstConsumer=1)
    volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
    stage.create("pods", pod("user", volumes=volumes, **on("roomy")))
    stage.note_events("PersistentVolumeClaim", "data", ExternalProvisioning=1)
    claim = {"namespace": stage.name, "name": "data"}
    claim["uid"] = stage.states("persistentvolumeclaims", "data")[0]["metadata"]["uid"]
    spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "late"}
    stage.create(
        "persistentvolumes", named("new", spec=spec | {"hostPath": {"path": "/new"}, "claimRef": claim})
    )
    stage.wait_for("persistentvolumeclaims", "data", "status.phase", "Bound")
    stage.wait_for("pods", "user", "spec.nodeName")
    stage.note_states("claim", "persistentvolumeclaims", "data", "status.phase", "metadata.annotations")


def resource_claim(stage: Stage) -> None:
    pool = {"name": "roomy", "resourceSliceCount": 1}
    devices = {"driver": "example.com", "nodeName": "roomy", "pool": pool, "devices": [{"name": "gpu"}]}
    stage.create("deviceclasses", named("gpu", spec={}))
    stage.create("resourceslices", named("gpus", spec=devices))
    spec = {"devices": {"requests": [{"name": "gpu", "exactly": {"deviceClassName": "gpu"}}]}}
    claims = [{"name": "gpu", "resourceClaimTemplateName": "gpu"}]
    stage.create("pods", pod("user", resourceClaims=claims))
    stage.note_events("Pod", "user", FailedResourceClaimCreation=1)
    stage.create("resourceclaimtemplates", named("gpu", spec={"spec": spec}))
    stage.run("user")
    # Once the controller has deleted this later claim, its cache has the allocation of the first.
    stage.create("pods", pod("unscheduled", resourceClaims=claims, schedulerName="none"))
    fields = ("metadata.finalizers", "metadata.annotations", "metadata.ownerReferences", "status")
    for name in ("unscheduled", "user"):
        status = stage.wait_for("pods", name, "status.resourceClaimStatuses")["status"]
        claim = status["resourceClaimStatuses"][0]["resourceClaimName"]
        stage.end(name, 1)
        stage.wait_for("resourceclaims", claim, "gone")
        stage.note_states(name, "resourceclaims", claim, *fields)


# Nodes


def start_pod(stage: Stage, node_name: str, **spec: Any) -> None:
    """Returns once the controllers' cache has the running pod."""
    stage.create("poddisruptionbudgets", budget("web", minAvailable=0))
    stage.create("pods", pod("web", nodeName=node_name, **spec))
    stage.run("web")
    stage.wait_for("poddisruptionbudgets", "web", "status.currentHealthy", 1)


def taint_eviction(stage: Stage) -> None:
    start_pod(stage, "tainted")
    stage.patch("nodes", "tainted", {"spec": {"taints": [{"key": "broken", "effect": "NoExecute"}]}})
    stage.remove("web")
    note_disruption(stage, "web")
    stage.note_events("Pod", "web", TaintManagerEviction=1)


def node_failure(stage: Stage) -> None:
    def report(status: str) -> None:
        stage.patch(
            "nodes", "failing/status", {"status": {"conditions": [{"type": "Ready", "status": status}]}}
        )

    stage.note_events("Node", "failing", RegisteredNode=1)
    start_pod(stage, "failing")
    report("False")
    tainted = stage.wait("nodes", "failing", lambda it: len(at(it, "spec.taints") or []) == 2)
    stage.note("taints", sorted(tainted["spec"]["taints"], key=lambda taint: taint["effect"]))
    stage.note("pod", condition(stage.plane.api.read(f"{stage.path('pods')}/web"), "Ready"))
    stage.delete("nodes", "failing")
    stage.note_events("Node", "failing", RemovingNode=1)


def orphan(stage: Stage) -> None:
    start_pod(stage, "removed")
    stage.delete("nodes", "removed")
    stage.wait_for("pods", "web", "gone")
    note_disruption(stage, "web")


def out_of_service(stage: Stage) -> None:
    start_pod(stage, "retired")
    stage.patch("nodes", "retired/status", {"status": {"conditions": [{"type": "Ready", "status": "False"}]}})
    taint = {"key": "node.kubernetes.io/out-of-service", "effect": "NoExecute"}
    stage.patch("nodes", "retired", {"spec": {"taints": [taint]}})
    stage.wait_for("pods", "web", "gone")
    note_disruption(stage, "web")


def held_unscheduled_pod(stage: Stage) -> None:
    stage.create("pods", pod("held", schedulerName="none"))
    stage.patch("pods", "held", HOLD)
    stage.delete("pods", "held")
    stage.wait_for("pods", "held", "status.phase", "Failed")
    stage.note_states("states", "pods", "held", *POD, "status.conditions")


# The scheduler's messages count nodes, so these run before any node changes.
SCHEDULING = [failed_scheduling, gated_pod, preemption]
# The first waits for the pod garbage collector's next pass, while the others run.
CONTROLLERS = [held_unscheduled_pod]
CONTROLLERS += [provisioning, rollout, refused_pods, stateful_set, daemon_set, disruption_budget]
CONTROLLERS += [job_success, job_failure, job_failure_policy, job_deadline, job_suspension, cron_job]
CONTROLLERS += [terminating_endpoint, volume_binding, resource_claim, taint_eviction, node_failure]
# These wait for the pod garbage collector, which takes up to 80 s.
COLLECTED = [orphan, out_of_service]
