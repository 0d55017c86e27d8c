"""What needs a kernel of the node's own: the kubelet's sysctls, swap and huge pages.

The guest is a node of a master in namespaces. Tern's kubelet runs some pods, and then upstream's does.
"""

import json
import re

import pytest

from guest import guest_on
from guest_clocks import Clock
from guest_cluster import container, instance, join, wait_for
from machine_cluster import MachineCluster
from real_nodes import KUBERNETES_BIN

MIB = 1 << 20
SYSCTLS = "vm/overcommit_memory kernel/panic kernel/panic_on_oops"
PREPARATION = """
echo 4 >/proc/sys/vm/nr_hugepages
dd if=/dev/zero of=/swap bs=1M count=128; chmod 600 /swap; mkswap /swap; swapon /swap
mkdir /etc/kubelet.d
cat >/etc/kubelet.d/memory.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
failSwapOn: false
memorySwap: {swapBehavior: LimitedSwap}
singleProcessOOMKill: SINGLE
END
"""
CONFIGURATION = """
echo 'arguments: {node: [--kubelet-arg=--config-dir=/etc/kubelet.d]}' >>/etc/tern/machine.yaml
systemctl restart tern
"""
# It must inherit no limit from Tern's kubelet.
UPSTREAM = """
chmod +x kubelet
find /sys/fs/cgroup/kubepods -depth -type d -delete
systemd-run /root/kubelet --config-dir=/etc/kubelet.d --kubeconfig=/var/lib/tern-node/node.conf \
  --root-dir=/var/lib/upstream
"""
RESOURCES = {
    "burstable": {"requests": {"memory": "256Mi"}, "limits": {"hugepages-2Mi": "4Mi"}},
    "at-limit": {"limits": {"memory": "64Mi"}},
    "guaranteed": {"limits": {"cpu": "200m", "memory": "64Mi", "hugepages-2Mi": "2Mi"}},
    "best-effort": {},
}
FILES = "memory.swap.max memory.oom.group hugetlb.2MB.max hugetlb.2MB.rsvd.max"
FREE_PAGES = "cat /sys/kernel/mm/hugepages/hugepages-2048kB/free_hugepages"


def manifest(name):
    main = {"name": "main", "image": "localhost/tern-demo:latest", "imagePullPolicy": "Never"}
    spec = {"nodeName": "guest", "terminationGracePeriodSeconds": 1}
    if name == "burstable":
        spec["volumes"] = [{"name": "huge", "emptyDir": {"medium": "HugePages"}}]
        main["volumeMounts"] = [{"name": "huge", "mountPath": "/huge"}]
    spec["containers"] = [{**main, "resources": RESOURCES[name]}]
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec}


def run_pods(cluster):
    def ready():
        pods = cluster.get("pods")["items"]
        return all(container(pod).get("ready") for pod in pods) and pods

    cluster.kubectl("create -f -", "\n".join(json.dumps(manifest(name)) for name in RESOURCES))
    return {pod["metadata"]["name"]: pod for pod in wait_for(ready, "all pods are ready")}


def limits(guest, cgroup):
    """For "no limit", upstream writes 4 EiB to a class of pods, and a new cgroup shows `max` or 8 EiB."""
    values = guest.run(f"cd {cgroup}; cat {FILES}").split()
    return [None if value == "max" or int(value) >= 1 << 62 else int(value) for value in values]


def observe(cluster, guest, kubelet_directory):
    """Runs the pods, uses the huge pages, and deletes the pods. Returns what the kernel has shown."""
    pods = run_pods(cluster)

    cgroups = {name: f"/sys/fs/cgroup/{name}" for name in ("kubepods", "kubepods/burstable")}
    for name, pod in pods.items():
        own = guest.run(f"find /sys/fs/cgroup/kubepods -name {instance(pod).split('://')[1]}").strip()
        cgroups |= {name: own.rpartition("/")[0], f"{name}/main": own}
    seen = {name: limits(guest, path) for name, path in cgroups.items()}
    uid = pods["burstable"]["metadata"]["uid"]
    volume = f"{kubelet_directory}/pods/{uid}/volumes/kubernetes.io~empty-dir/huge"
    seen["mount"] = guest.run(f"findmnt --noheadings --output FSTYPE,OPTIONS {volume}").split()
    seen["sysctls"] = guest.run(f"cd /proc/sys; cat {SYSCTLS}").split()
    status = cluster.get("node guest")["status"]
    seen["node"] = [status["nodeInfo"]["swap"], status["allocatable"]["hugepages-2Mi"]]

    guest.run(f"fallocate -l 4M {volume}/file")
    assert int(guest.run(FREE_PAGES)) == 2
    cluster.kubectl("delete pods --all")
    wait_for(lambda: int(guest.run(FREE_PAGES)) == 4, "the volume's pages are free")
    return seen


def clear_sysctls(guest):
    guest.run(f"cd /proc/sys; echo 0 | tee {SYSCTLS}")


def start_tern(cluster, guest, deb):
    clear_sysctls(guest)
    join(guest, deb, cluster)
    guest.run(CONFIGURATION)
    configz = "get --raw /api/v1/nodes/guest/proxy/configz"
    wait_for(lambda: "LimitedSwap" in cluster.kubectl(configz), "the kubelet has its settings")


def start_upstream(cluster, guest):
    def version():
        return cluster.get("node guest")["status"]["nodeInfo"]["kubeletVersion"]

    ours = version()
    guest.run("systemctl stop tern")
    clear_sysctls(guest)
    guest.upload(KUBERNETES_BIN / "kubelet", "/root/kubelet")
    guest.run(UPSTREAM)
    wait_for(lambda: version() != ours and "guest" in cluster.ready_nodes(), "upstream's kubelet is ready")


@pytest.mark.parametrize("kills_single_process", [None, True], ids=["default", "single-process"])
def test_the_kernel_shows_the_same_sysctls_swap_limits_and_huge_pages_as_under_upstream(
    kills_single_process, deb, tmp_path
):
    with (
        MachineCluster(floating=False) as cluster,
        guest_on(cluster.hosts, "containerd-2", tmp_path, Clock()) as guest,
    ):
        guest.power_on()
        guest.run(PREPARATION.replace("SINGLE", json.dumps(kills_single_process)))
        totals = re.findall(r"(?:Mem|Swap)Total: +(\d+)", guest.run("cat /proc/meminfo"))
        memory, swap = (int(kibibytes) << 10 for kibibytes in totals)

        start_tern(cluster, guest, deb)
        ours = observe(cluster, guest, "/var/lib/kubelet")
        start_upstream(cluster, guest)
        theirs = observe(cluster, guest, "/var/lib/upstream")

        assert ours == theirs
        assert ours["sysctls"] == ["1", "10", "1"] and ours["node"] == [{"capacity": swap}, "8Mi"]
        # The kernel rounds down to whole pages.
        share = 256 * MIB * swap // memory // 4096 * 4096
        assert ours["burstable/main"][:2] == [share, 0 if kills_single_process else 1]
        # Under both kubelets, this containerd leaves huge pages to the pod's cgroup.
        assert ours["burstable"][2:] == [4 * MIB, 4 * MIB]
