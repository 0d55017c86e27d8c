"""Pods with volumes on a machine that loses its link, reboots and loses power. The steps build on each other.

Each kind of volume has a pod of its own, so that a pod that waits for one cannot hide a fault of another.
"""

import json
import re
import subprocess
import time

import pytest

from guest import ADDRESS, new_guest
from guest_clocks import PATIENCE
from guest_cluster import SYSTEMD_DRIVER, container, create, init, instance, pods, ready_pod, wait_for
from metric_series import parse_series
from polling import eventually

FLOATING = "10.0.0.10"
# In seconds, as `InterfaceAddresses.Address.floatingLifetime`.
FLOATING_LIFETIME = 3
MIB = 1 << 20
DEVICE = "/dev/disk/by-id/virtio-device"
# By the name of the app, which is also that of its claim and its volume.
SOURCES = {
    "device": f"local: {{path: {DEVICE}}}",
    "directory": "local: {path: /mnt}",
    # By default, mount.nfs reports a missing server only after two minutes.
    "export": f"nfs: {{server: {ADDRESS}, path: /export}}\n  mountOptions: [retry=0]",
}
APPS = [*SOURCES, "provisioned"]
DISKS = ["device", "directory"]

VOLUME = """
apiVersion: v1
kind: PersistentVolume
metadata: {name: APP}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 64Mi}
  storageClassName: APP
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
  SOURCE
"""
# Each container records on the machine what it found in its volume. It still writes a moment after SIGTERM.
WORKLOAD = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: APP}
spec: {accessModes: [ReadWriteOnce], storageClassName: CLASS, resources: {requests: {storage: 64Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: APP}
spec:
  selector: {matchLabels: {app: APP}}
  template:
    metadata: {labels: {app: APP}}
    spec:
      volumes:
      - {name: record, hostPath: {path: /srv}}
      - {name: data, persistentVolumeClaim: {claimName: APP}}
      containers:
      - name: main
        image: localhost/tern-demo:latest
        command: [sh, -c]
        args:
        - |
          echo `cat /data/log` >>/srv/APP; sync /srv/APP
          trap 'sleep 3; echo stopped >>/data/log; exit' TERM
          httpd -fp 8080 -h /www & wait
        resources: {requests: {cpu: 100m}, limits: {cpu: 500m, memory: 64Mi}}
        volumeMounts: [{name: record, mountPath: /srv}, {name: data, mountPath: /data}]
"""
# The witness stands for a service that volumes need, such as a tunnel. It stops before systemd itself
# unmounts what the kubelet has left.
STORAGE = f"""
mkfs.ext4 -q /dev/disk/by-id/virtio-directory
echo '/dev/disk/by-id/virtio-directory /mnt ext4 nofail 0 0' >>/etc/fstab
mkdir -p /export /etc/nfs.conf.d
echo '/export {ADDRESS}(rw,no_root_squash,no_subtree_check)' >/etc/exports
printf '[nfsd]\\ngrace-time=10\\n' >/etc/nfs.conf.d/grace.conf
cat >/etc/systemd/system/witness.service <<END
[Unit]
After=remote-fs.target
[Service]
RemainAfterExit=yes
ExecStop=cp /proc/mounts /srv/mounts
[Install]
WantedBy=multi-user.target
END
systemctl enable --now nfs-server witness
systemctl start mnt.mount
"""


def execute(guest, pod, script):
    return guest.kubectl("exec", pod["metadata"]["name"], "--", "sh", "-ec", script)


def write(guest, running, word):
    """Syncs only that file, so that a power loss still takes what Tern and the runtime have not synced."""
    for pod in running.values():
        execute(guest, pod, f"echo {word} >>/data/log; sync /data/log")


def found_at_starts(guest, app):
    return guest.run(f"cat /srv/{app}").splitlines()


def kubelet_mounts(table):
    """The volume and the type of each stage and publication in a copy of /proc/mounts."""
    return sorted(re.findall(r" /var/lib/kubelet/\S+(?:local-volume|mounts|~nfs)/([a-z]+)\S* (\w+) ", table))


def check_mounts(guest):
    local = [(name, "ext4") for name in ("device", "device", "directory", "pvc")]
    assert kubelet_mounts(guest.run("cat /proc/mounts")) == sorted([*local, ("export", "nfs4")])


def check_undisturbed(guest, running):
    for app, pod in running.items():
        assert instance(ready_pod(guest, app)) == instance(pod)


def prepare_storage(guest):
    for name in DISKS:
        with (guest.directory / f"{name}.img").open("wb") as disk:
            disk.truncate(64 * MIB)
        guest.attach_disk(name)
    guest.run(STORAGE)


def deploy(guest):
    for app in APPS:
        if app in SOURCES:
            create(guest, VOLUME.replace("APP", app).replace("SOURCE", SOURCES[app]))
        create(guest, WORKLOAD.replace("APP", app).replace("CLASS", app if app in SOURCES else "local-path"))
    running = {app: ready_pod(guest, app) for app in APPS}

    write(guest, running, "first")

    check_mounts(guest)
    assert guest.run("cat /mnt/log /export/log /var/lib/tern/volumes/*/log").split() == ["first"] * 3
    return running


def grow_device(guest, pod):
    allocate = f"fallocate -l {100 * MIB} /data/large"
    assert "No space left" in execute(guest, pod, f"{allocate} 2>&1 || rm /data/large")

    guest.resize_disk("device", 256 * MIB)
    guest.kubectl(
        "patch", "pv", "device", "--patch", json.dumps({"spec": {"capacity": {"storage": "256Mi"}}})
    )

    claim = "/api/v1/namespaces/default/persistentvolumeclaims/device"
    wait_for(lambda: guest.get(claim)["status"]["capacity"]["storage"] == "256Mi", "the claim has grown")
    execute(guest, pod, allocate)
    check_undisturbed(guest, {"device": pod})


def kernel_counters(guest, cgroup):
    """What the cgroup's files say, by the names and in the units of cAdvisor's series."""
    text = guest.run(f"cd /sys/fs/cgroup{cgroup}; cat cpu.stat cpu.pressure io.pressure memory.peak")
    patterns = {
        "cpu_usage_seconds_total": r"^usage_usec (\d+)",
        "cpu_system_seconds_total": r"^system_usec (\d+)",
        "cpu_cfs_throttled_seconds_total": r"^throttled_usec (\d+)",
        "cpu_cfs_periods_total": r"^nr_periods (\d+)",
        "pressure_cpu_waiting_seconds_total": r"^some .*total=(\d+)",
        "pressure_io_stalled_seconds_total": r"^full .*total=(\d+)\n\d",
        "memory_max_usage_bytes": r"^(\d+)$",
    }
    return {
        name: int(re.search(pattern, text, re.MULTILINE)[1]) / (1e6 if "seconds" in name else 1)
        for name, pattern in patterns.items()
    }


def disk_counters(guest, cgroup):
    """The same for the cgroup's traffic on `DEVICE`."""
    line = guest.run(f"grep ^$(stat -Lc %Hr:%Lr {DEVICE})' ' /sys/fs/cgroup{cgroup}/io.stat")
    series = {"rios": "reads", "wios": "writes", "rbytes": "reads_bytes", "wbytes": "writes_bytes"}
    return {f"fs_{name}_total": int(re.search(rf" {key}=(\d+)", line)[1]) for key, name in series.items()}


def check_cadvisor(guest, pod, top):
    """`top` is the cgroup of all pods, whose name depends on the driver."""
    fill = "dd if=/dev/zero bs=1M count=8 conv=fsync"
    execute(guest, pod, f"{fill} of=/dev/shm/ballast; {fill} of=/data/ballast")
    identifier, name = instance(pod).split("://")[1], pod["metadata"]["name"]
    cgroup = guest.run(f"find /sys/fs/cgroup{top} -name '*{identifier}*' -printf {top}/%P")

    before, disk_before = kernel_counters(guest, cgroup), disk_counters(guest, cgroup)
    page = parse_series(guest.kubectl("get", "--raw", "/api/v1/nodes/guest/proxy/metrics/cadvisor"))
    after, disk_after = kernel_counters(guest, cgroup), disk_counters(guest, cgroup)

    def value(series, **labels):
        [(_, number)] = page(f"container_{series}", id=cgroup, pod=name, container="main", **labels)
        return number

    for series in before:
        assert before[series] - 1e-6 <= value(series) <= after[series] + 1e-6, series
    memory = guest.run(f"cd /sys/fs/cgroup{cgroup}; cat memory.current; grep ^inactive_file memory.stat")
    usage, _, inactive = memory.split()
    assert 8 * MIB < value("memory_working_set_bytes") == pytest.approx(int(usage) - int(inactive), abs=MIB)
    device = guest.run(f"realpath {DEVICE}").strip()
    for series in disk_before:
        assert disk_before[series] <= value(series, device=device) <= disk_after[series], series
    assert value("fs_writes_bytes_total", device=device) >= 8 * MIB
    assert (value("spec_memory_limit_bytes"), value("spec_cpu_quota")) == (64 * MIB, 50_000)
    assert value("processes") == value("threads") == 2
    [(_, sent)] = page("container_network_transmit_bytes_total", pod=name, interface="eth0")
    assert sent > 0
    # The root of cgroup v2 lacks most files, such as memory.current.
    for series in "container_cpu_usage_seconds_total", "container_memory_working_set_bytes":
        levels = {labels["id"]: number for labels, number in page(series)}
        assert levels["/"] > levels[top] > levels[cgroup.rpartition("/")[0]] > levels[cgroup] > 0


def flap_link(guest, running):
    # Without its link, the guest can report only on its console.
    guest.run("systemd-run sh -c 'exec ip -4 -color=never -oneline monitor address >/dev/console'")
    wait_for(lambda: f"inet {FLOATING}/32" in guest.console(), "the floating address is renewed")
    routes = guest.run("ip route")
    own, floating = f"{ADDRESS}/24", f"{FLOATING}/32"

    def removals(address):
        return len(re.findall(f"Deleted .* inet {address}", guest.console()))

    def outlast_floating_address(before):
        # Its removal alone may come early, and need not be its expiry.
        end = time.monotonic() + FLOATING_LIFETIME
        eventually(lambda: time.monotonic() > end and removals(floating) > before, PATIENCE, "it has expired")

    # The floating address lives for seconds, so it outlasts a short gap without being renewed.
    for count, is_long in enumerate([False, False, True], start=1):
        before = removals(floating)
        with guest.without_carrier():
            eventually(lambda count=count: removals(own) == count, PATIENCE, f"networkd has removed {own}")
            if is_long:
                outlast_floating_address(before)

        wait_for(lambda: guest.kubectl("get", "--raw", "/readyz") == "ok", "the floating address responds")
        assert guest.run("ip route") == routes
        assert f"src {ADDRESS} " in guest.run("ip route get 10.0.0.1")
    check_undisturbed(guest, running)


def reboot(guest, running):
    guest.reboot()

    table = guest.run("cat /srv/mounts")
    assert " / ext4 " in table and kubelet_mounts(table) == []
    log = guest.run("journalctl --boot=-1 --unit=tern --output=cat")
    assert "the pods have stopped" in log and "volumes are still in use" not in log
    running = {app: ready_pod(guest, app, replacing=pod) for app, pod in running.items()}
    for app in APPS:
        assert found_at_starts(guest, app) == ["", "first stopped"], app
    check_mounts(guest)
    return running


def mount_failures(guest, pod):
    selector = f"reason=FailedMount,involvedObject.uid={pod['metadata']['uid']}"
    return guest.kubectl("get", "events", "--field-selector", selector, "--output=jsonpath={..message}")


def lose_power(guest, running):
    """The machine returns without its disks and its NFS server."""
    guest.run("systemctl disable --no-reload nfs-server; sync /etc/systemd/system/multi-user.target.wants")
    write(guest, running, "second")

    guest.lose_power()
    assert b"needs_recovery" in subprocess.check_output(["dumpe2fs", "-h", guest.directory / "device.img"])
    guest.power_on()

    ready_pod(guest, "provisioned", replacing=running["provisioned"])
    causes = {"device": "does not exist", "directory": "a disk was mounted there", "export": "refused"}
    for app in SOURCES:
        wait_for(lambda app=app: causes[app] in mount_failures(guest, running[app]), f"an event of {app}")
    for app in SOURCES:
        assert len(found_at_starts(guest, app)) == 2, app
        assert not any(container(pod).get("ready") for pod in pods(guest, app)), app


def return_storage(guest, running):
    for name in DISKS:
        guest.attach_disk(name)
    guest.run("systemctl start mnt.mount nfs-server")

    for app, pod in running.items():
        assert ready_pod(guest, app, replacing=pod)["metadata"]["uid"] == pod["metadata"]["uid"]
        assert found_at_starts(guest, app) == ["", "first stopped", "first stopped second"], app
    check_mounts(guest)
    assert int(execute(guest, running["device"], "stat -c %s /data/large")) == 100 * MIB
    # The kernel replays a journal only if fsck has not, and the disk in fstab has no check.
    replayed = re.findall(r"\((vd.)\): recovery complete", guest.run("dmesg"))
    assert replayed == guest.run("lsblk -no KNAME /dev/disk/by-id/virtio-directory").split()


def release_volumes(guest):
    guest.kubectl("delete", "deployments", "--all")

    wait_for(lambda: not guest.get("/api/v1/namespaces/default/pods")["items"], "the pods are gone")
    wait_for(lambda: not kubelet_mounts(guest.run("cat /proc/mounts")), "their volumes are unmounted")
    guest.run(f"e2fsck -fn {DEVICE}")
    logs = f"cat /mnt/log /export/log /var/lib/tern/volumes/*/log; debugfs -R 'cat log' {DEVICE} 2>/dev/null"
    assert guest.run(logs).split() == ["first", "stopped", "second", "stopped"] * len(APPS)


@pytest.mark.timeout(3600)
def test_pods_keep_their_data_through_accidents(deb, tmp_path):
    with new_guest("containerd-1", tmp_path) as guest:
        guest.power_on()
        prepare_storage(guest)
        init(guest, deb, f"--address {FLOATING}")
        guest.server = f"{FLOATING}:8443"
        running = deploy(guest)
        grow_device(guest, running["device"])
        check_cadvisor(guest, running["device"], "/kubepods")
        flap_link(guest, running)
        # This applies to the pods that start after the reboot.
        guest.run(SYSTEMD_DRIVER)
        running = reboot(guest, running)
        check_cadvisor(guest, running["device"], "/kubepods.slice")
        lose_power(guest, running)
        return_storage(guest, running)
        release_volumes(guest)
