"""What users do with workloads. Each scenario runs in its own namespace, and records how it ends."""

import json
import os
import re
import subprocess
import time

import yaml

from control_plane import has_condition
from pending_work import pending_work
from polling import eventually
from upstream import binary

RESOURCES = {
    "/api/v1": "pods services endpoints replicationcontrollers persistentvolumeclaims resourcequotas",
    "/apis/apps/v1": "deployments replicasets statefulsets daemonsets controllerrevisions",
    "/apis/batch/v1": "jobs cronjobs",
    "/apis/policy/v1": "poddisruptionbudgets",
    "/apis/discovery.k8s.io/v1": "endpointslices",
}
PREFIXES = {resource: prefix for prefix, resources in RESOURCES.items() for resource in resources.split()}

# Names, times and ties. Generated suffixes and hashes have no vowels.
CHANCE = re.compile(
    r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z|\b(10|198)(\.\d+){3}|\bnode-\d+|zone-\w"
    r"|(?<=-)[bcdfghjklmnpqrstvwxz2456789]{5,10}\b|^[bcdfghjklmnpqrstvwxz2456789]{6,10}$|(?<=-)\d{8}\b"
)
# How often an object was written on the way depends on timing.
UNSTEADY = {"managedFields", "resourceVersion", "generation", "observedGeneration"}
UNSTEADY |= {"endpoints.kubernetes.io/last-change-trigger-time"}
UNORDERED = {"endpoints", "addresses", "notReadyAddresses", "conditions"}


def normal(value, key=None):
    if isinstance(value, dict):
        fields = {name: normal(field, name) for name, field in value.items() if name not in UNSTEADY}
        return {name: field for name, field in fields.items() if (name, field) != ("annotations", {})}
    if isinstance(value, list):
        items = [normal(item) for item in value]
        return sorted(items, key=lambda item: json.dumps(item, sort_keys=True)) if key in UNORDERED else items
    return CHANCE.sub("*", value) if isinstance(value, str) else value


def template(name, image="app:1", labels=None, container=None, **spec):
    containers = [{"name": "app", "image": image, **(container or {})}]
    return {
        "metadata": {"labels": {"app": name, **(labels or {})}},
        "spec": {"containers": containers, "terminationGracePeriodSeconds": 1, **spec},
    }


def manifest(version, kind, name, spec):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def workload(kind, name, pod=None, **spec):
    selector = {"matchLabels": {"app": name}}
    return manifest("apps/v1", kind, name, {"selector": selector, "template": pod or template(name), **spec})


def job(name, script, **spec):
    pod = template(name, container={"command": ["sh", "-c", script]}, restartPolicy="Never")
    return manifest("batch/v1", "Job", name, {"template": pod, **spec})


def pod(name, **spec):
    body = template(name, **spec)
    return {"apiVersion": "v1", "kind": "Pod", **body, "metadata": {"name": name, **body["metadata"]}}


def budget(name, **spec):
    selector = {"matchLabels": {"app": name}}
    return manifest("policy/v1", "PodDisruptionBudget", name, {"selector": selector, **spec})


class Namespace:
    def __init__(self, plane, name):
        self.plane, self.name, self.records = plane, name, {}
        plane.api.create("/api/v1/namespaces", name)
        account = f"/api/v1/namespaces/{name}/serviceaccounts/default"
        eventually(lambda: plane.api.send("GET", account)["code"] == 200, 90, "the default service account")

    def kubectl(self, command, *arguments, input=None):
        words = [f"--namespace={self.name}", *command.split(), *arguments]
        return self.plane.kube.kubectl(*words, input=input, timeout=120)

    def create(self, *objects):
        self.kubectl("create -f -", input=yaml.safe_dump_all(objects))

    def items(self, resource, query=""):
        return self.plane.items(f"{PREFIXES[resource]}/namespaces/{self.name}/{resource}?{query}")

    def wait(self, resource, condition):
        """Waits until the condition holds of the list of these objects."""

        def describe():
            states = {item["metadata"]["name"]: item.get("status") for item in self.items(resource)}
            return f"{resource} of {self.name}: {states}"

        eventually(lambda: condition(self.items(resource)), 90, describe, interval=0.25)

    def wait_for_pods(self, ready, pending=0):
        def are_there(pods):
            counts = [
                sum(has_condition(pod, "Ready") for pod in pods),
                sum(has_condition(pod, "PodScheduled", "False") for pod in pods),
            ]
            is_deleting = any("deletionTimestamp" in pod["metadata"] for pod in pods)
            return counts == [ready, pending] and len(pods) == ready + pending and not is_deleting

        self.wait("pods", are_there)

    def record(self, name, resources):
        """Records the objects once they agree with each other, and then stay the same for longer than the
        controllers batch their writes. Silence alone could be a controller that is slow."""

        def read():
            return {resource: self.items(resource) for resource in PREFIXES}

        def at_rest():
            before = read()
            if pending_work(before):
                return None
            time.sleep(1.5)
            return before if read() == before else None

        state = eventually(
            at_rest, 90, lambda: f"{self.name} comes to rest; out of date: {pending_work(read())}"
        )
        self.records[name] = {
            resource: sorted(map(normal, state[resource]), key=lambda item: json.dumps(item, sort_keys=True))
            for resource in resources.split()
        }


def deployment(space):
    space.kubectl("create deployment web --image=app:1 --replicas=4")
    space.kubectl("rollout status deployment/web")
    space.kubectl("set image deployment/web app=app:2")
    space.kubectl("rollout status deployment/web")
    space.wait_for_pods(4)
    space.record("updated", "deployments replicasets pods")
    space.kubectl("rollout undo deployment/web")
    space.kubectl("rollout status deployment/web")
    space.kubectl("scale deployment/web --replicas=2")
    space.kubectl("expose deployment/web --port=80 --target-port=8080")
    space.wait_for_pods(2)
    space.wait("endpointslices", lambda slices: [len(s["endpoints"] or []) for s in slices] == [2])
    space.record("rolled back", "deployments replicasets pods endpoints endpointslices")
    space.kubectl("delete deployment/web --cascade=foreground")
    space.record("deleted", "deployments replicasets pods endpoints endpointslices")


def stuck_rollout(space):
    strategy = {"rollingUpdate": {"maxSurge": 3, "maxUnavailable": 2}}
    space.create(workload("Deployment", "web", replicas=10, strategy=strategy))
    space.kubectl("rollout status deployment/web")
    never = {"spec": {"template": {"metadata": {"annotations": {"simulated.tern.dev/ready": "false"}}}}}
    space.kubectl("patch deployment/web -p", json.dumps(never))
    space.wait("replicasets", lambda sets: sorted(s["status"]["replicas"] for s in sets) == [5, 8])
    space.kubectl("scale deployment/web --replicas=15")
    space.wait("replicasets", lambda sets: sorted(s["status"]["replicas"] for s in sets) == [7, 11])
    space.kubectl("rollout pause deployment/web")
    space.wait("deployments", lambda found: found[0]["status"].get("availableReplicas") == 11)
    space.wait("deployments", lambda found: has_condition(found[0], "Progressing", "Unknown"))
    space.record("scaled in proportion", "deployments replicasets")


def adoption(space):
    space.create(pod("web"))
    space.plane.barrier()
    spec = {"replicas": 2, "selector": {"app": "web"}, "template": template("web")}
    space.create(manifest("v1", "ReplicationController", "web", spec))
    space.wait_for_pods(2)
    space.record("adopted", "replicationcontrollers pods")
    space.kubectl("label pod/web app=other --overwrite")
    space.wait_for_pods(3)
    space.kubectl("delete replicationcontroller/web --cascade=orphan")
    space.record("orphaned", "replicationcontrollers pods")


def stateful_set(space):
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    space.create(
        manifest("v1", "Service", "db", {"clusterIP": "None", "selector": {"app": "db"}}),
        workload(
            "StatefulSet",
            "db",
            template("db", container={"volumeMounts": [{"name": "data", "mountPath": "/data"}]}),
            replicas=3,
            serviceName="db",
            volumeClaimTemplates=[{"metadata": {"name": "data"}, "spec": claim}],
            persistentVolumeClaimRetentionPolicy={"whenScaled": "Delete"},
            updateStrategy={"rollingUpdate": {"partition": 1}},
        ),
    )
    space.wait_for_pods(3)
    space.kubectl("set image statefulset/db app=app:2")
    space.kubectl("rollout status statefulset/db")
    space.wait_for_pods(3)
    space.record("partitioned", "statefulsets controllerrevisions pods persistentvolumeclaims endpointslices")
    space.kubectl("scale statefulset/db --replicas=1")
    space.wait("persistentvolumeclaims", lambda claims: len(claims) == 1)
    space.record("scaled down", "statefulsets controllerrevisions pods persistentvolumeclaims")


def daemon_set(space):
    space.create(workload("DaemonSet", "agent"))
    space.kubectl("rollout status daemonset/agent")
    space.kubectl("set image daemonset/agent app=app:2")
    space.kubectl("rollout status daemonset/agent")
    space.kubectl("rollout undo daemonset/agent")
    space.kubectl("rollout status daemonset/agent")
    space.wait_for_pods(3)
    space.record("rolled back", "daemonsets controllerrevisions pods")


def jobs(space):
    rule = {"action": "FailJob", "onExitCodes": {"operator": "In", "values": [42]}}
    space.create(
        job("plain", "exit 0", completions=4, parallelism=2),
        job("indexed", "exit 0", completions=3, parallelism=3, completionMode="Indexed"),
        job("failing", "exit 1", backoffLimit=0),
        job("policy", "exit 42", podFailurePolicy={"rules": [rule]}),
        job("later", "exit 0", suspend=True),
        job("expiring", "exit 0", ttlSecondsAfterFinished=0),
    )

    def have_ended(found):
        ends = [any(has_condition(job, end) for end in ("Complete", "Failed", "Suspended")) for job in found]
        return ends == [True] * 5

    space.wait("jobs", have_ended)
    space.wait("pods", lambda pods: len(pods) == 9)
    space.record("finished", "jobs pods")


def cron_job(space):
    """A run that was missed while the CronJob was suspended starts at once, so no test waits for a minute."""
    body = {"spec": job("nightly", "exit 0")["spec"]}
    spec = {"schedule": "0 0 1 1 *", "timeZone": "Asia/Tokyo", "suspend": True, "jobTemplate": body}
    space.create(manifest("batch/v1", "CronJob", "yearly", spec))
    last = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 370 * 86400))
    space.kubectl(
        "patch cronjob/yearly --subresource=status -p", json.dumps({"status": {"lastScheduleTime": last}})
    )
    space.kubectl("patch cronjob/yearly -p", json.dumps({"spec": {"suspend": False}}))
    space.wait("cronjobs", lambda found: "lastSuccessfulTime" in found[0]["status"])
    space.record("run", "cronjobs jobs")
    space.records["name"] = [job["metadata"]["name"] for job in space.items("jobs")]


def quota(space):
    hard = {"pods": "5", "requests.cpu": "2", "count/deployments.apps": "2", "services": "1"}
    requests = {"resources": {"requests": {"cpu": "250m"}}}
    space.create(workload("Deployment", "web", template("web", container=requests), replicas=2))
    space.wait_for_pods(2)
    space.create(manifest("v1", "ResourceQuota", "limits", {"hard": hard}))
    space.wait("resourcequotas", lambda found: len(found[0]["status"].get("used", {})) == len(hard))
    space.record("counted", "resourcequotas")


def pending_pods(space):
    apart = {"labelSelector": {"matchLabels": {"app": "apart"}}, "topologyKey": "kubernetes.io/hostname"}
    affinity = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [apart]}}
    space.create(workload("ReplicaSet", "apart", template("apart", affinity=affinity), replicas=3))
    space.wait_for_pods(3)
    space.kubectl("scale replicaset/apart --replicas=4")
    space.create(
        pod("large", container={"resources": {"requests": {"cpu": "1000", "memory": "1Pi"}}}),
        pod("choosy", nodeSelector={"disk": "none"}),
        pod("gated", schedulingGates=[{"name": "example.com/gate"}]),
        pod("claimless", volumes=[{"name": "v", "persistentVolumeClaim": {"claimName": "none"}}]),
    )
    space.wait_for_pods(3, pending=5)
    space.record("pending", "pods")


def helm_release(space):
    def helm(*arguments):
        environment = {**os.environ, "KUBECONFIG": str(space.plane.kubeconfigs["admin"])}
        done = subprocess.run(
            [binary("helm"), *arguments, f"--namespace={space.name}"],
            cwd=space.plane.directory,
            env={**environment, "HOME": str(space.plane.directory)},
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, done.stderr

    helm("create", "shop")
    helm("install", "shop", "./shop", "--wait", "--timeout=90s")
    space.record("installed", "deployments replicasets pods endpointslices")


def drain(space):
    spread = {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule"}
    spread |= {"labelSelector": {"matchLabels": {"app": "web"}}, "nodeTaintsPolicy": "Honor"}
    pods = template("web", labels={"drained": "yes"}, topologySpreadConstraints=[spread])
    web = workload("Deployment", "web", pods, replicas=3)
    space.create(web, budget("web", minAvailable=3))
    space.wait("poddisruptionbudgets", lambda found: found[0]["status"]["currentHealthy"] == 3)
    drain = ["drain", "node-1", "--pod-selector=app=web,drained", "--ignore-daemonsets"]
    assert "would violate the pod's disruption budget" in space.plane.kube.refused(*drain, "--timeout=2s")
    space.record("refused", "poddisruptionbudgets")
    space.kubectl("patch pdb/web --type=merge -p", json.dumps({"spec": {"minAvailable": 2}}))
    space.wait("poddisruptionbudgets", lambda found: found[0]["status"]["disruptionsAllowed"] == 1)
    space.plane.kube.kubectl(*drain)
    space.wait_for_pods(3)
    assert space.items("pods", "fieldSelector=spec.nodeName=node-1") == []
    space.record("drained", "poddisruptionbudgets deployments")
    space.kubectl("uncordon node-1")


def preemption(space):
    def needing(name, **spec):
        resources = {"resources": {"limits": {"example.com/widget": "1"}}}
        return pod(name, container=resources, **spec)

    for node in ("node-2", "node-3"):
        widgets = {key: {"example.com/widget": "1"} for key in ("capacity", "allocatable")}
        space.plane.api.done("PATCH", f"/api/v1/nodes/{node}/status", {"status": widgets})
    space.kubectl("create priorityclass urgent --value=1000")
    space.create(needing("guarded"), needing("spare"), budget("guarded", minAvailable=1))
    space.wait_for_pods(2)
    space.wait("poddisruptionbudgets", lambda found: found[0]["status"]["currentHealthy"] == 1)
    space.create(needing("urgent", priorityClassName="urgent"))
    space.wait_for_pods(2)
    assert [pod["metadata"]["name"] for pod in space.items("pods")] == ["guarded", "urgent"]
    space.record("preempted", "poddisruptionbudgets")


CONCURRENT = [deployment, stuck_rollout, adoption, stateful_set, daemon_set, jobs, cron_job, quota]
CONCURRENT += [pending_pods, helm_release]
# These change nodes, which the others would see.
SERIAL = [drain, preemption]
