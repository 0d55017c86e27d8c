"""One machine's whole life under real systemd, from the .deb to its purge. The steps build on each other."""

import json
import os

import pytest

from guest import IMAGES, new_guest
from guest_cluster import SYSTEMD_DRIVER, create, init, instance, pods, ready_pod, wait_for

# Each pod records how it was stopped. After SIGTERM it takes a moment, which a kill would cut short.
DEPLOYMENT = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: APP}
spec:
  selector: {matchLabels: {app: APP}}
  template:
    metadata: {labels: {app: APP}}
    spec:
      volumes: [{name: record, hostPath: {path: /srv}}]
      containers:
      - name: main
        image: localhost/tern-demo:latest
        command: [sh, -c]
        args: ["trap 'sleep 3; echo stopped >>/srv/$HOSTNAME; exit' TERM; httpd -fp 8080 -h /www & wait"]
        lifecycle: {preStop: {exec: {command: [sh, -c, "echo hook >>/srv/$HOSTNAME"]}}}
        resources: {requests: {cpu: 200m, memory: 32Mi}, limits: {cpu: 500m, memory: 64Mi}}
        volumeMounts: [{name: record, mountPath: /srv}]
"""
# By the name of the disk: the start of what the node reports as its runtime.
RUNTIMES = {"containerd-1": "containerd://1", "containerd-2": "containerd://2", "crio": "cri-o://"}
SCOPE_PREFIXES = {"containerd": "cri-containerd", "cri-o": "crio"}
BURSTABLE = "/sys/fs/cgroup/kubepods.slice/kubepods-burstable.slice"
RESIZED_LIMITS = ["12", "70000 100000", str(96 << 20)]


def deploy(guest, app):
    create(guest, DEPLOYMENT.replace("APP", app))
    return ready_pod(guest, app)


def slice_of(pod):
    return f"{BURSTABLE}/kubepods-burstable-pod{pod['metadata']['uid'].replace('-', '_')}.slice"


def limits(guest, cgroup):
    return guest.run(f"cd {cgroup}; cat cpu.weight cpu.max memory.max").splitlines()


def change_driver(guest):
    """A pod of the packaged configuration runs on, and the next one gets a slice."""
    old = deploy(guest, "old")
    cgroup = f"/sys/fs/cgroup/kubepods/burstable/pod{old['metadata']['uid']}"
    assert limits(guest, cgroup) == ["8", "50000 100000", str(64 << 20)]

    guest.run(SYSTEMD_DRIVER)
    wait_for(lambda: guest.run(f"ls -d {BURSTABLE}"), "the kubelet has seen the driver")
    pod = deploy(guest, "web")

    assert instance(ready_pod(guest, "old")) == instance(old)
    guest.kubectl("delete", "deployment", "old")
    wait_for(lambda: not pods(guest, "old"), "the old pod is gone")
    guest.run(f"test ! -e {cgroup}")
    return pod


def check_limits(guest, pod):
    cgroup, name = slice_of(pod), pod["metadata"]["name"]
    runtime, identifier = instance(pod).split("://")
    scope = f"{cgroup}/{SCOPE_PREFIXES[runtime]}-{identifier}.scope"
    assert limits(guest, cgroup) == ["8", "50000 100000", str(64 << 20)]
    assert limits(guest, scope)[1:] == ["50000 100000", str(64 << 20)]

    resources = {"requests": {"cpu": "300m"}, "limits": {"cpu": "700m", "memory": "96Mi"}}
    patch = json.dumps({"spec": {"containers": [{"name": "main", "resources": resources}]}})
    guest.kubectl("patch", "pod", name, "--subresource=resize", "--patch", patch)
    wait_for(lambda: limits(guest, scope)[1:] == ["70000 100000", str(96 << 20)], "the container is resized")
    guest.run("systemctl daemon-reload")

    assert limits(guest, cgroup) == RESIZED_LIMITS
    assert limits(guest, BURSTABLE) == ["12", "max 100000", "max"]
    assert limits(guest, "/sys/fs/cgroup/kubepods.slice")[2] != "max"
    summary = guest.get("/api/v1/nodes/guest/proxy/stats/summary")
    (usage,) = (each for each in summary["pods"] if each["podRef"]["name"] == name)
    for part in (summary["node"], usage, usage["containers"][0]):
        assert part["memory"]["workingSetBytes"] > 0 and part["cpu"]["usageCoreNanoSeconds"] > 0


def check_oom_scores(guest):
    for name in ("kube-apiserver", "kube-scheduler", "kube-controller-manager"):
        assert guest.run(f"cat /proc/$(pgrep -of ^{name})/oom_score_adj").strip() == "-997"


def restart_service(guest, pod):
    guest.run("systemctl restart tern tern-shutdown")

    wait_for(lambda: guest.get("/api/v1/nodes/guest/proxy/pods")["items"], "the new kubelet has its pods")
    assert (
        instance(ready_pod(guest, "web")) == instance(pod) and guest.run("ls /srv | grep web || true") == ""
    )


def reboot(guest, pod):
    guest.reboot()

    name = pod["metadata"]["name"]
    assert guest.run(f"cat /srv/{name}").split() == ["hook", "stopped"]
    new = ready_pod(guest, "web", replacing=pod)
    assert new["metadata"]["uid"] == pod["metadata"]["uid"] and len(pods(guest, "web")) == 1
    return new


def lose_power(guest, pod):
    guest.lose_power()
    guest.power_on()

    same = ready_pod(guest, "web", replacing=pod)
    assert same["metadata"]["uid"] == pod["metadata"]["uid"]
    assert limits(guest, slice_of(pod)) == RESIZED_LIMITS


def remove(guest, image):
    pod = deploy(guest, "brief")
    guest.kubectl("delete", "deployment", "brief")
    wait_for(lambda: not pods(guest, "brief"), "the pod is gone")
    unit = os.path.basename(slice_of(pod))
    guest.run(f"test ! -e {slice_of(pod)}; test ! -e /run/systemd/transient/{unit}")

    guest.run("tern reset --yes; dpkg --purge tern")

    containers = "crun --root /run/crun list" if image == "crio" else "ctr --namespace k8s.io containers list"
    assert guest.run(f"{containers} --quiet; pgrep -a 'tern|kube|conmon|busybox|httpd' || true") == ""
    assert guest.run("systemctl list-units --plain --no-legend 'tern*' 'kubepods*'") == ""
    assert guest.run("ls -d /sys/fs/cgroup/kubepods* /etc/tern /var/lib/tern* 2>/dev/null || true") == ""
    assert "tern" not in guest.run("nft list tables") and "cni0" not in guest.run("ip link")


needs_crio = pytest.mark.skipif(
    not (IMAGES / "crio.img").exists(),
    reason=f"Debian has no package of CRI-O. docs/testing.md says how to make {IMAGES}/crio.img",
)


@pytest.mark.parametrize("image", ["containerd-1", "containerd-2", pytest.param("crio", marks=needs_crio)])
def test_a_machine_from_installation_to_purge(image, deb, tmp_path):
    with new_guest(image, tmp_path) as guest:
        guest.power_on()
        init(guest, deb)
        node = guest.get("/api/v1/nodes/guest")["status"]["nodeInfo"]
        assert node["containerRuntimeVersion"].startswith(RUNTIMES[image])
        # CRI-O's default is the systemd driver.
        pod = deploy(guest, "web") if image == "crio" else change_driver(guest)
        check_limits(guest, pod)
        check_oom_scores(guest)
        restart_service(guest, pod)
        lose_power(guest, reboot(guest, pod))
        remove(guest, image)
