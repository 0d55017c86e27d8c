"""What the kubelet makes of pods on a real container runtime."""

import json

import pytest

from real_nodes import RealCluster, is_ready, wait_for
from real_pods import PROBE, SERVE, container, create, main, manifest, status, waiting

pytestmark = pytest.mark.real_nodes

MANIFEST = "/etc/kubernetes/manifests/static.json"


def test_the_status_says_why_a_pod_does_not_run(real_namespace):
    cluster = real_namespace
    variable = {"name": "A", "valueFrom": {"configMapKeyRef": {"name": "late", "key": "a"}}}

    create(cluster, "crash", container("echo -n why >/dev/termination-log; exit 3"))
    create(cluster, "config", container(env=[variable]))
    create(cluster, "image", container(image="localhost/missing", imagePullPolicy="Never"))
    create(cluster, "users", container(), hostUsers=False)
    mounting = container(volumeMounts=[{"name": "v", "mountPath": "/v"}])
    create(cluster, "volume", mounting, volumes=[{"name": "v", "csi": {"driver": "d.example"}}])

    def events():
        items = cluster.get("events")["items"]
        return {(event["involvedObject"]["name"], event["reason"]) for event in items}

    wait_for(lambda: {("users", "FailedCreatePodSandBox"), ("volume", "FailedMount")} <= events())
    assert [status(cluster, name)["phase"] for name in ("users", "volume")] == ["Pending"] * 2
    wait_for(lambda: waiting(cluster, "image") == "ErrImageNeverPull")
    wait_for(lambda: waiting(cluster, "config") == "CreateContainerConfigError")
    configuration = {"metadata": {"name": "late"}, "data": {"a": "1"}}
    cluster.api("POST", f"/api/v1/namespaces/{cluster.namespace}/configmaps", configuration)
    wait_for(lambda: waiting(cluster, "crash") == "CrashLoopBackOff")
    last = main(cluster, "crash")["lastState"]["terminated"]
    assert (last["exitCode"], last["message"]) == (3, "why")
    cluster.wait_ready("config")


def test_a_pod_is_resized_with_and_without_a_restart(real_namespace):
    cluster = real_namespace
    before, after = ({"limits": {"cpu": f"{n}00m", "memory": f"{n}0Mi"}} for n in (3, 5))
    after["requests"] = after["limits"]
    policy = [{"resourceName": "memory", "restartPolicy": "RestartContainer"}]
    create(
        cluster,
        "web",
        container(resources=before),
        container(name="other", resources=before, resizePolicy=policy),
    )
    cluster.wait_ready("web")

    patch = {"spec": {"containers": [{"name": name, "resources": after} for name in ("main", "other")]}}
    cluster.kubectl("patch", "pod", "web", "--subresource=resize", "-p", json.dumps(patch))

    def resized():
        pod = cluster.get("pods/web")
        statuses = [(each["resources"], each["restartCount"]) for each in pod["status"]["containerStatuses"]]
        assert statuses == [(after, 0), (after, 1)] and is_ready(pod)
        return not any(each["type"].startswith("PodResize") for each in pod["status"]["conditions"])

    wait_for(resized)
    script = "cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes"
    assert int(cluster.kubectl("exec", "web", "-c", "main", "--", "sh", "-c", script)) == 50 << 20


@pytest.mark.slow
def test_restarts_of_the_kubelet_and_of_the_machine_keep_what_they_should():
    with RealCluster(nodes=1) as cluster:
        static = json.dumps(manifest("static", container(readinessProbe=PROBE)))
        cluster.output(
            "sh", "-c", f"mkdir -p $(dirname {MANIFEST}); cat >{MANIFEST}", node="node-1", input=static
        )
        wait_for(
            lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt")
        )
        create(
            cluster,
            "web",
            container(readinessProbe=PROBE, startupProbe=PROBE),
            initContainers=[container(":", "i")],
        )
        create(cluster, "orphan", container())
        names = ["static-node-1", "web"]
        before = [cluster.wait_ready(name) for name in names]
        orphan = cluster.wait_ready("orphan")["metadata"]["uid"]

        cluster.kill_in("node-1", "kubelet", "STOP")
        cluster.api("DELETE", "/api/v1/namespaces/default/pods/orphan?gracePeriodSeconds=0")
        # The same pod, as a stricter version sees it: invalid, and with an unknown field.
        invalid = json.loads(static)
        invalid["metadata"] |= {"finalizers": ["not a name"], "lables": {}}
        cluster.output("sh", "-c", f"cat >{MANIFEST}", node="node-1", input=json.dumps(invalid))
        cluster.kill_in("node-1", "kubelet")

        wait_for(lambda: orphan not in cluster.output("ls", "/var/lib/kubelet/pods", node="node-1"))
        assert [cluster.get(f"pods/{name}") for name in names] == before

        cluster.kill("node-1")
        wait_for(lambda: cluster.run("true", node="node-1").returncode != 0)
        cluster.up()

        for name in names:
            wait_for(lambda name=name: main(cluster, name)["restartCount"] == 1)
            cluster.wait_ready(name)

        cluster.output("rm", MANIFEST, node="node-1")
        wait_for(lambda: cluster.api("GET", "/api/v1/namespaces/default/pods/static-node-1")[0] == 404)


@pytest.mark.slow
def test_every_file_that_a_pod_can_write_counts_towards_its_limit(real_namespace):
    cluster = real_namespace
    files = ["/dev/null", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf", "/dev/termination-log"]
    resources = {"limits": {"ephemeral-storage": "20Mi"}}

    for index, file in enumerate(files):
        script = f"yes | head -c 30000000 >>{file}; {SERVE}"
        create(cluster, f"p{index}", container(script, resources=resources))

    def reasons():
        return [status(cluster, f"p{index}").get("reason") for index in range(len(files))]

    wait_for(lambda: reasons() == [None] + ["Evicted"] * 4, timeout=120)


@pytest.mark.slow
def test_a_pod_that_fills_its_volume_is_evicted(real_namespace):
    cluster = real_namespace
    script = f"head -c 3000000 /dev/zero >/v/file; {SERVE}"
    mounts = [{"name": "v", "mountPath": "/v"}]

    create(
        cluster,
        "web",
        container(script, volumeMounts=mounts),
        volumes=[{"name": "v", "emptyDir": {"sizeLimit": "1Mi"}}],
    )

    wait_for(lambda: status(cluster, "web").get("reason") == "Evicted", timeout=120)
    assert "exceeds the limit" in status(cluster, "web")["message"]


def test_a_pod_is_pending_until_its_post_start_hook_returns_and_can_be_entered_meanwhile(real_namespace):
    cluster = real_namespace
    hook = {"exec": {"command": ["sh", "-c", "until [ -e /go ]; do sleep 0.2; done"]}}
    create(cluster, "hooked", container(lifecycle={"postStart": hook}))
    wait_for(lambda: main(cluster, "hooked").get("containerID"))
    assert (status(cluster, "hooked")["phase"], waiting(cluster, "hooked")) == (
        "Pending",
        "ContainerCreating",
    )

    cluster.kubectl("exec", "hooked", "--", "touch", "/go")

    cluster.wait_ready("hooked")
