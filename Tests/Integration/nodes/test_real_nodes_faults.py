"""A web service on real nodes under faults, and with upstream's components in place of Tern's."""

import time

import pytest

from real_nodes import KUBERNETES_BIN, RealCluster, is_ready, wait_for
from web_service import WebService

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(600)]
needs_upstream = pytest.mark.skipif(not (KUBERNETES_BIN / "kubelet").exists(), reason="no upstream binaries")


def serving(cluster):
    web = WebService(cluster)
    for url in web.urls:
        web.wait_served_by_all(url)
    return web


@pytest.fixture(scope="module")
def web():
    with RealCluster(nodes=3, masters=3, api_servers=2, settings="") as cluster:
        yield serving(cluster)


def containers(web):
    return {
        name: [(each["containerID"], each["restartCount"]) for each in pod["status"]["containerStatuses"]]
        for name, pod in web.ready_pods().items()
    }


def failures(requests):
    assert len(requests) > 50
    return [request for request in requests if request.error]


@pytest.mark.parametrize(
    "fault",
    [
        pytest.param(lambda cluster: cluster.kill("a"), id="master"),
        pytest.param(lambda cluster: cluster.kill("apiserver-1"), id="apiserver"),
        pytest.param(lambda cluster: cluster.kill_in("node-1", "kubelet"), id="kubelet"),
        pytest.param(
            lambda cluster: [cluster.kill_in(node, "proxy") for node in cluster.nodes], id="proxies"
        ),
        pytest.param(lambda cluster: cluster.kill_in("node-2", "node"), id="supervisor"),
        pytest.param(lambda cluster: cluster.kill_in("node-3", "containerd"), id="containerd"),
        pytest.param(lambda cluster: cluster.kill("a", "b", "c", signal="TERM"), id="all-masters"),
    ],
)
def test_a_fault_fails_no_request_and_restarts_no_container(web, fault):
    before = containers(web)

    with web.load(web.urls) as requests:
        fault(web.cluster)
        # Longer than a node's Lease.
        time.sleep(7)
        recovery = web.cluster.run(web.cluster.binary, "up", "--detach")
        time.sleep(5)

    assert recovery.returncode == 0 or "already running" in recovery.stderr, recovery
    assert failures(requests) == []
    assert containers(web) == before


def test_a_rolling_update_fails_no_request(web):
    old = set(web.ready_pods())

    with web.load(web.urls) as requests:
        web.cluster.kubectl("rollout", "restart", "deployment/web")
        web.cluster.kubectl("rollout", "status", "deployment/web")
        wait_for(lambda: len(web.cluster.get("pods")["items"]) == 3)

    assert failures(requests) == []
    assert old.isdisjoint(web.ready_pods())


def test_a_killed_node_gets_no_traffic_and_its_pods_run_elsewhere(web):
    cluster = web.cluster
    link = cluster.output("ip", "neighbour", "show", web.load_balancer.removeprefix("http://"))
    victim = next(
        node
        for node in cluster.nodes
        if cluster.output("cat", "/sys/class/net/eth0/address", node=node).strip() in link
    )
    urls = [url for url in web.urls if cluster.address(victim) + ":" not in url]

    def has_moved():
        nodes = [pod["spec"]["nodeName"] for pod in web.ready_pods().values()]
        return len(nodes) == 3 and victim not in nodes

    with web.load(urls, timeout=1) as requests:
        cluster.kill(victim)
        killed = time.monotonic()
        wait_for(has_moved)
        moved = time.monotonic()

    late = [
        (each.start - killed, each.url, each.error) for each in failures(requests) if each.start > killed + 5
    ]
    assert late == [], f"{victim} was killed, and these requests failed: {late}\n{cluster.logs()}"
    assert moved - killed < 20

    cluster.up()
    assert is_ready(cluster.get(f"/api/v1/nodes/{victim}"))
    web.wait_served_by_all(web.cluster_ip, victim)


@needs_upstream
def test_upstream_kubelet_and_kube_proxy_work_beside_ours():
    with RealCluster(nodes=1) as cluster:
        upstream = cluster.add_node(upstream=True)

        web = serving(cluster)

        assert "tern" not in cluster.get(f"/api/v1/nodes/{upstream}")["status"]["nodeInfo"]["kubeletVersion"]
        for node in cluster.nodes:
            web.wait_served_by_all(web.cluster_ip, node)
            assert (
                cluster.kubectl("exec", web.pod_on(node), "--", "wget", "-qO-", "web").strip()
                in web.ready_pods()
            )


@needs_upstream
def test_our_nodes_work_on_kube_apiserver():
    with RealCluster() as cluster, open(cluster.directory / "kube-apiserver.log", "w") as log:
        keys, address = cluster.credentials, cluster.range("network")[2]
        flags = f"""
            --etcd-servers=http://127.0.0.1:12379 --bind-address={address} --advertise-address={address}
            --secure-port=16443 --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction
            --tls-cert-file={keys}/apiserver.crt --tls-private-key-file={keys}/apiserver.key
            --client-ca-file={keys}/ca.crt --service-cluster-ip-range={cluster.range("service-network")}
            --service-account-key-file={keys}/sa.key --service-account-signing-key-file={keys}/sa.key
            --service-account-issuer=https://kubernetes.default.svc.cluster.local
            --kubelet-client-certificate={keys}/apiserver-kubelet-client.crt
            --kubelet-client-key={keys}/apiserver-kubelet-client.key
            --kubelet-certificate-authority={keys}/ca.crt
            --kubelet-preferred-address-types=InternalIP
        """
        cluster.kill("apiserver-1")
        with cluster.running(KUBERNETES_BIN / "kube-apiserver", *flags.split(), stdout=log, stderr=log):
            wait_for(lambda: cluster.get("/readyz"), timeout=120)
            assert "tern" not in cluster.get("/version")["gitVersion"]

            web = serving(cluster)

            pod = web.pod_on("node-1")
            assert "is serving" in cluster.kubectl("logs", pod)
            assert cluster.kubectl("exec", pod, "--", "wget", "-qO-", "web").strip() in web.ready_pods()
