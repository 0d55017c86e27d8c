"""What needs a kernel of the node's own: the kubelet's sysctls, swap and huge pages."""

import json
import re

from guest import new_guest
from guest_cluster import create, install, ready_pod, wait_for

MIB = 1 << 20
PREPARATION = """
cd /proc/sys; echo 0 | tee vm/overcommit_memory kernel/panic kernel/panic_on_oops; echo 4 >vm/nr_hugepages
dd if=/dev/zero of=/swap bs=1M count=128; chmod 600 /swap; mkswap /swap; swapon /swap
mkdir /etc/kubelet.d
cat >/etc/kubelet.d/memory.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
memorySwap: {swapBehavior: LimitedSwap}
singleProcessOOMKill: true
END
"""
CONFIGURATION = """
echo 'arguments: {node: [--kubelet-arg=--config-dir=/etc/kubelet.d]}' >>/etc/tern/machine.yaml
systemctl restart tern
"""
POD = """
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  volumes: [{name: huge, emptyDir: {medium: HugePages}}]
  containers:
  - name: main
    image: localhost/tern-demo:latest
    resources: {requests: {memory: 256Mi}, limits: {hugepages-2Mi: 4Mi}}
    volumeMounts: [{name: huge, mountPath: /huge}]
"""


def test_the_kernel_has_the_sysctls_swap_limit_and_huge_pages(deb, tmp_path):
    with new_guest("containerd-2", tmp_path) as guest:
        guest.power_on()
        guest.run(PREPARATION)
        install(guest, deb)
        guest.run(CONFIGURATION)
        configz = "/api/v1/nodes/guest/proxy/configz"
        wait_for(lambda: "LimitedSwap" in json.dumps(guest.get(configz)), "the kubelet has its settings")

        create(guest, POD)
        uid = ready_pod(guest, "web")["metadata"]["uid"]

        sysctls = guest.run("cd /proc/sys; cat vm/overcommit_memory kernel/panic kernel/panic_on_oops")
        assert sysctls.split() == ["1", "10", "1"]
        memory, swap = (
            int(n) << 10 for n in re.findall(r"(?:Mem|Swap)Total: +(\d+)", guest.run("cat /proc/meminfo"))
        )
        assert guest.get("/api/v1/nodes/guest")["status"]["nodeInfo"]["swap"] == {"capacity": swap}
        script = "cd /sys/fs/cgroup; cat memory.swap.max memory.oom.group hugetlb.2MB.max"
        limits = [int(word) for word in guest.kubectl("exec", "web", "--", "sh", "-c", script).split()]
        # The kernel rounds down to whole pages.
        assert limits == [256 * MIB * swap // memory // 4096 * 4096, 0, 4 * MIB]
        guest.run(f"fallocate -l 4M /var/lib/kubelet/pods/{uid}/volumes/kubernetes.io~empty-dir/huge/file")
        free = "cat /sys/kernel/mm/hugepages/hugepages-2048kB/free_hugepages"
        assert int(guest.run(free)) == 2
        guest.kubectl("delete", "pod", "web")
        wait_for(lambda: int(guest.run(free)) == 4, "the volume's pages are free")
