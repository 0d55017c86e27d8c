"""What a monitoring system reads from a kubelet, compared with the kernel's own files."""

import re

import pytest

from metric_series import parse_series
from real_nodes import DEMO, wait_for

pytestmark = pytest.mark.real_nodes

NODE = "/api/v1/nodes/node-1/proxy"
LIMIT = 64 << 20
# It takes some CPU time and 8 MiB of memory, and then rests.
SCRIPT = """
mkdir /site; head -c 100000 /dev/zero > /site/data; httpd -p 8000 -h /site
head -c 8388608 /dev/urandom > /dev/shm/ballast; echo rests; exec sleep 3600
"""


@pytest.fixture(scope="module")
def cluster(real_cluster):
    cluster = real_cluster.in_namespace("kubelet-metrics")
    cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": cluster.namespace}})
    wait_for(lambda: cluster.get("serviceaccounts/default"))
    container = {
        "name": "main",
        "image": DEMO,
        "imagePullPolicy": "Never",
        "command": ["sh", "-c", SCRIPT],
        "resources": {"requests": {"cpu": "10m"}, "limits": {"cpu": "500m", "memory": str(LIMIT)}},
        "readinessProbe": {"tcpSocket": {"port": 8000}, "periodSeconds": 1},
    }
    spec = {"nodeName": "node-1", "terminationGracePeriodSeconds": 0, "containers": [container]}
    pods = f"/api/v1/namespaces/{cluster.namespace}/pods"
    status, body = cluster.api("POST", pods, {"metadata": {"name": "measured"}, "spec": spec})
    assert status == 201, body
    wait_for(lambda: "rests" in cluster.get("pods/measured/log"))
    cluster.wait_ready("measured")
    yield cluster
    cluster.api("DELETE", f"/api/v1/namespaces/{cluster.namespace}")


def scrape(cluster, page):
    return parse_series(cluster.get(f"{NODE}/{page}"))


def kernel_counters(cluster, cgroup):
    """The CPU seconds and the working set in the cgroup's files."""
    script = f"""
    cd /sys/fs/cgroup
    if [ -e cgroup.controllers ]; then
      cd .{cgroup}; awk '/^usage_usec/ {{print $2 "000"}}' cpu.stat
      cat memory.current; grep ^inactive_file memory.stat
    else
      cat cpuacct{cgroup}/cpuacct.usage memory{cgroup}/memory.usage_in_bytes
      grep ^total_inactive_file memory{cgroup}/memory.stat
    fi"""
    nanoseconds, usage, _, inactive = cluster.output("sh", "-c", script, node="node-1").split()
    return int(nanoseconds) / 1e9, int(usage) - int(inactive)


def test_cpu_and_memory_agree_with_the_cgroup_files(cluster):
    main = {"namespace": cluster.namespace, "pod": "measured", "container": "main"}
    [(labels, _)] = scrape(cluster, "metrics/cadvisor")("container_last_seen", **main)
    assert cluster.get("pods/measured")["status"]["containerStatuses"][0]["containerID"].endswith(
        labels["name"]
    )
    assert labels["image"].startswith(DEMO)

    before = kernel_counters(cluster, labels["id"])
    cadvisor, resource = scrape(cluster, "metrics/cadvisor"), scrape(cluster, "metrics/resource")
    after = kernel_counters(cluster, labels["id"])

    for page in cadvisor, resource:
        [(_, seconds)] = page("container_cpu_usage_seconds_total", **main)
        [(_, memory)] = page("container_memory_working_set_bytes", **main)
        assert 0 < before[0] - 1e-6 <= seconds <= after[0] + 1e-6
        # The kernel charges memory in batches for each CPU, and the server forks for each probe.
        assert memory > 8 << 20
        assert memory == pytest.approx(after[1], abs=2 << 20)
    limits = ["container_spec_memory_limit_bytes", "container_spec_cpu_quota"]
    assert [value for name in limits for _, value in cadvisor(name, **main)] == [LIMIT, 50_000]


def test_every_level_has_series_and_only_sandboxes_have_a_network(cluster):
    cluster.fetch(f"http://{cluster.get('pods/measured')['status']['podIP']}:8000/data", node="node-1")
    pod = {"namespace": cluster.namespace, "pod": "measured"}

    page = scrape(cluster, "metrics/cadvisor")
    summary = cluster.get(f"{NODE}/stats/summary")

    assert {"/", "/kubepods", "/kubepods/burstable"} <= {
        each["id"] for each, _ in page("container_memory_rss")
    }
    levels = [(each["container"], bool(each["image"])) for each, _ in page("container_memory_rss", **pod)]
    assert sorted(levels) == [("", False), ("", True), ("main", True)]
    [(labels, sent)] = page("container_network_transmit_bytes_total", interface="eth0", **pod)
    assert (labels["container"], bool(labels["image"])) == ("", True)
    [stats] = [each for each in summary["pods"] if each["podRef"]["namespace"] == cluster.namespace]
    assert 100_000 < sent <= stats["network"]["txBytes"]
    assert page("machine_cpu_cores")[0][1] == int(cluster.get(NODE[:-6])["status"]["capacity"]["cpu"])


def test_probes_and_health_checks_are_counted(cluster):
    probes = scrape(cluster, "metrics/probes")
    [(_, count)] = probes("prober_probe_total", namespace=cluster.namespace, result="successful")
    assert count >= 1
    assert scrape(cluster, "metrics/slis")("kubernetes_healthcheck", name="syncloop")[0][1] == 1


def test_running_pods_and_their_log_files_are_served(cluster):
    running = cluster.get(f"{NODE}/runningpods/")["items"]
    [pod] = [each for each in running if each["metadata"]["namespace"] == cluster.namespace]
    assert [each["name"] for each in pod["spec"]["containers"]] == ["main"]

    for node in "node-1", "node-1:10250":
        assert 'href="pods/"' in cluster.get(f"/api/v1/nodes/{node}/proxy/logs/")
    # These are links with absolute targets.
    listing = cluster.get(f"{NODE}/logs/containers/")
    [link] = re.findall(f'href="(measured_{cluster.namespace}_main-.*?)"', listing)
    assert cluster.get(f"{NODE}/logs/containers/{link}").endswith(" stdout F rests\n")
