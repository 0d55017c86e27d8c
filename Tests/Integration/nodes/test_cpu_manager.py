"""Tern's kubelet on node-1 and upstream's on node-2 get the same settings and pods, and must agree."""

import contextlib
import json
import os
import random

import pytest

from metric_series import parse_series
from real_nodes import KUBERNETES_BIN, UPSTREAM_NODE, RealCluster, wait_for
from real_pods import container, create, main

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]
needs_upstream = pytest.mark.skipif(
    not (KUBERNETES_BIN / "kubelet").exists(), reason="needs upstream's kubelet"
)
needs_all_cpus = pytest.mark.skipif(
    len(os.sched_getaffinity(0)) < max(os.cpu_count() or 0, 2), reason="needs two or more CPUs, and all"
)

STATE = "/var/lib/kubelet/cpu_manager_state"
HEADER = {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration"}
# The machine that `describe_machine` pretends has two threads in each core.
CORES = 24


@contextlib.contextmanager
def static_kubelets(directory, settings, prelude="", with_upstream=True):
    drop_ins = directory / "kubelet.d"
    drop_ins.mkdir()
    static = {"cpuManagerPolicy": "static", "kubeReserved": {"cpu": "500m"}}
    (drop_ins / "cpus.conf").write_text(json.dumps({**HEADER, **static, **settings}))
    flag = f"--config-dir={drop_ins}"
    scripts = {"node-1": f'exec "$@" --kubelet-arg={flag}'}
    if with_upstream:
        scripts["node-2"] = UPSTREAM_NODE.replace("--config ", f"{flag} --config ")
    commands = {node: f"#!/bin/sh -e\n{prelude}\n{script}" for node, script in scripts.items()}
    with RealCluster(nodes=len(commands), commands=commands) as cluster:
        wait_for(
            lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt")
        )
        yield cluster


def guaranteed(cpus, name="main", **fields):
    return container(name=name, resources={"limits": {"cpu": cpus, "memory": "32Mi"}}, **fields)


def create_twins(cluster, name, *containers, **spec):
    for node in cluster.nodes:
        create(cluster, f"{name}-{node}", *containers, nodeName=node, **spec)


def delete_twins(cluster, name, query=""):
    for node in cluster.nodes:
        assert cluster.api("DELETE", f"/api/v1/namespaces/default/pods/{name}-{node}{query}")[0] == 200


def kernel_view(cluster, name, node):
    """The CPUs of the pod's container, and the CPU quotas of that container and of the pod."""
    pod = cluster.wait_ready(f"{name}-{node}")
    identifier = pod["status"]["containerStatuses"][0]["containerID"].split("/")[-1]
    script = f"""
        cd /sys/fs/cgroup; quota=cpu.max; if [ -d cpu ]; then cd cpu; quota=cpu.cfs_quota_us; fi
        cd $(find . -name {identifier})
        grep Cpus_allowed_list /proc/$(head -1 cgroup.procs)/status | cut -f2; cat $quota ../$quota
    """
    return cluster.output("sh", "-ec", script, node=node).splitlines()


def agreed_cpus(cluster, name):
    ours, theirs = (kernel_view(cluster, name, node) for node in cluster.nodes)
    assert ours == theirs
    return ours[0]


def cpu_series(cluster, node):
    series = parse_series(cluster.get(f"/api/v1/nodes/{node}/proxy/metrics"))
    names = ["pinning_requests_total", "pinning_errors_total", "allocation_per_numa"]
    names += ["shared_pool_size_millicores", "exclusive_cpu_allocation_count"]
    return {name: sum(value for _, value in series(f"kubelet_cpu_manager_{name}")) for name in names}


@needs_all_cpus
def test_a_guaranteed_pod_takes_a_cpu_out_of_the_shared_pool(tmp_path):
    with static_kubelets(tmp_path, {}, with_upstream=False) as cluster:
        create(cluster, "shared-node-1", guaranteed("300m"))
        everything = kernel_view(cluster, "shared", "node-1")[0]

        create(cluster, "pinned-node-1", guaranteed(1))

        own = kernel_view(cluster, "pinned", "node-1")[0]
        assert own.isdigit() and decision(cluster, "pinned", "node-1") == {"main": own}
        wait_for(lambda: kernel_view(cluster, "shared", "node-1")[0] not in (everything, own))
        counted = cpu_series(cluster, "node-1")
        assert counted["pinning_requests_total"] == counted["exclusive_cpu_allocation_count"] == 1
        assert counted["allocation_per_numa"] == 1 and counted["pinning_errors_total"] == 0
        assert counted["shared_pool_size_millicores"] == (os.cpu_count() - 2) * 1000


@pytest.mark.slow
@needs_upstream
@needs_all_cpus
def test_the_kernel_shows_the_same_cpu_sets_quotas_and_huge_page_mounts(tmp_path):
    with static_kubelets(tmp_path, {}) as cluster:
        # A request for no huge pages is enough for the mount, and needs none on the machine.
        shared = guaranteed("300m", volumeMounts=[{"name": "v", "mountPath": "/huge"}])
        shared["resources"]["limits"]["hugepages-2Mi"] = 0
        create_twins(cluster, "shared", shared, volumes=[{"name": "v", "emptyDir": {"medium": "HugePages"}}])
        everything = wait_for(lambda: agreed_cpus(cluster, "shared"))
        script = "grep ' /huge ' /proc/mounts; stat -c '%a %u %g' /huge"
        ours, theirs = (
            cluster.kubectl("exec", f"shared-{n}", "--", "sh", "-c", script) for n in cluster.nodes
        )
        assert ours == theirs and "hugetlbfs" in ours

        create_twins(cluster, "pinned", guaranteed(1))
        own = agreed_cpus(cluster, "pinned")
        assert own.isdigit()
        wait_for(lambda: agreed_cpus(cluster, "shared") != everything)
        assert cpu_series(cluster, "node-1") == cpu_series(cluster, "node-2")

        recorded = cluster.output("cat", STATE, node="node-1")
        cluster.output("sh", "-c", f"echo corrupt >{STATE}", node="node-1")
        cluster.kill_in("node-1", "kubelet")
        wait_for(lambda: cluster.output("cat", STATE, node="node-1") == recorded)
        wait_for(lambda: agreed_cpus(cluster, "pinned") == own)
        assert main(cluster, "pinned-node-1")["restartCount"] == 0

        delete_twins(cluster, "pinned")
        wait_for(lambda: agreed_cpus(cluster, "shared") == everything)


def describe_machine(root, sockets, nodes):
    """Writes what the kubelets read of /sys/devices/system and /proc/cpuinfo. Three cores share a cache."""
    files = {"cpu/online": f"0-{2 * CORES - 1}", "node/online": f"0-{nodes - 1}"}
    files["cpuinfo"] = "\n".join(f"physical id\t: {socket}\ncpu MHz\t: 2000.000" for socket in range(sockets))
    for node in range(nodes):
        cpus = [cpu for cpu in range(2 * CORES) if cpu % CORES * nodes // CORES == node]
        distances = [10 if other == node else 12 + (other + node) % 2 * 9 for other in range(nodes)]
        files[f"node/node{node}/cpulist"] = ",".join(map(str, cpus))
        files[f"node/node{node}/distance"] = " ".join(map(str, distances))
        files[f"node/node{node}/meminfo"] = f"Node {node} MemTotal: 1000000 kB"
        for cpu in cpus:
            core = cpu % CORES
            sharing = sum(1 << other for other in cpus if other % CORES // 3 == core // 3)
            parts = {
                "topology/core_id": core,
                "topology/physical_package_id": core * sockets // CORES,
                "topology/thread_siblings_list": f"{core},{core + CORES}",
                "cache/index3/id": core // 3,
                "cache/index3/level": 3,
                "cache/index3/size": "1024K",
                "cache/index3/type": "Unified",
                "cache/index3/shared_cpu_map": f"{sharing >> 32:x},{sharing & 0xFFFFFFFF:08x}",
            }
            for parent in ("cpu", f"node/node{node}"):
                files |= {f"{parent}/cpu{cpu}/{name}": str(value) for name, value in parts.items()}
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text + "\n")


def decision(cluster, name, node):
    """The CPUs of the pod's containers, or the reason of its rejection."""
    pod = cluster.get(f"pods/{name}-{node}")
    if pod["status"]["phase"] == "Failed":
        return pod["status"]["reason"]
    assert "startTime" in pod["status"]
    return json.loads(cluster.output("cat", STATE, node=node)).get("entries", {}).get(pod["metadata"]["uid"])


def holders(cluster, node):
    return len(json.loads(cluster.output("cat", STATE, node=node)).get("entries", {}))


@pytest.mark.slow
@needs_upstream
@pytest.mark.parametrize(
    ("sockets", "nodes", "policy", "scope", "option"),
    [
        (2, 2, "none", "container", "prefer-align-cpus-by-uncorecache"),
        (2, 4, "best-effort", "container", "strict-cpu-reservation"),
        (2, 4, "restricted", "pod", "full-pcpus-only"),
        (4, 2, "single-numa-node", "container", "strict-cpu-reservation"),
    ],
)
def test_random_pods_get_the_same_cpus_of_a_large_machine(tmp_path, sockets, nodes, policy, scope, option):
    describe_machine(tmp_path / "system", sockets, nodes)
    settings = {
        "cpuManagerPolicyOptions": {option: "true"},
        "cpuManagerReconcilePeriod": "200ms",
        "topologyManagerPolicy": policy,
        "topologyManagerScope": scope,
        "topologyManagerPolicyOptions": {"prefer-closest-numa-nodes": "true"},
    }
    generator, sizes = random.Random(policy), {}
    prelude = (
        f"mount -B {tmp_path}/system /sys/devices/system; mount -B {tmp_path}/system/cpuinfo /proc/cpuinfo"
    )
    with static_kubelets(tmp_path, settings, prelude) as cluster:
        for name in (f"p{number}" for number in range(20)):
            first, second, third = generator.choices([1, 2, 2, 2, 3, 4, 4, 6, 8, 14], k=3)
            size = max(first, second + third)
            while sum(sizes.values()) + size >= 2 * CORES:
                victim = generator.choice(list(sizes))
                delete_twins(cluster, victim, "?gracePeriodSeconds=0")
                del sizes[victim]
            wait_for(lambda: all(holders(cluster, node) == len(sizes) for node in cluster.nodes))

            # The kernel lacks these CPUs, so a volume that never comes keeps the containers from starting.
            held = guaranteed(first, "init", volumeMounts=[{"name": "v", "mountPath": "/v"}])
            volumes = [{"name": "v", "configMap": {"name": "missing"}}]
            containers = guaranteed(second), guaranteed(third, "other")
            create_twins(cluster, name, *containers, initContainers=[held], volumes=volumes)

            ours, theirs = (wait_for(lambda p=name, n=n: decision(cluster, p, n)) for n in cluster.nodes)
            assert ours == theirs, (name, first, second, third)
            if isinstance(ours, dict):
                sizes[name] = size
        assert sizes
