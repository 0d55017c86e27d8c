"""The series that kube-prometheus selects of the control plane, the proxy and DNS, and how it finds them."""

import contextlib
import http.client
import re
import ssl
import time

import pytest

from real_nodes import DEMO, wait_for

pytestmark = pytest.mark.real_nodes

SLICES = "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices"
EVERYWHERE = "kubernetes_build_info rest_client_requests_total process_cpu_seconds_total".split()


def total(page, name, /, **labels):
    """The sum of the series of that name that have these labels."""
    found = re.findall(rf"^{name}(?:{{(.*)}})? (\S+)$", page, re.MULTILINE)
    wanted = {f'{label}="{value}"' for label, value in labels.items()}
    return sum(float(value) for text, value in found if wanted <= set(text.split(",")))


def check_common_series(page):
    for name in EVERYWHERE:
        assert total(page, name) > 0, name
    families = re.findall(r"^# TYPE (\S+)", page, re.MULTILINE)
    assert len(families) == len(set(families))


def targets(cluster, service, port_name):
    """As Prometheus discovers them."""
    slices = cluster.get(f"{SLICES}?labelSelector=kubernetes.io/service-name={service}")["items"]
    return [
        f"{endpoint['addresses'][0]}:{port['port']}"
        for each in slices
        for port in each["ports"]
        for endpoint in each["endpoints"]
        if port["name"] == port_name
    ]


def scrape(cluster, target, path, token=None):
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(target, timeout=30, context=context)
    with cluster.network("node-1"), contextlib.closing(connection):
        connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
        response = connection.getresponse()
        return response.status, response.read().decode()


def token_of(cluster, account):
    path = f"/api/v1/namespaces/{cluster.namespace}/serviceaccounts"
    cluster.api("POST", path, {"metadata": {"name": account}})
    return cluster.api("POST", f"{path}/{account}/token", {"spec": {}})[1]["status"]["token"]


@pytest.fixture
def token(real_namespace):
    """Of a service account that may read metrics."""
    cluster, path = real_namespace, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
    binding = {
        "metadata": {"name": cluster.namespace},
        "roleRef": {"kind": "ClusterRole", "name": "system:monitoring"},
        "subjects": [{"kind": "ServiceAccount", "namespace": cluster.namespace, "name": "prometheus"}],
    }
    assert cluster.api("POST", path, binding)[0] == 201
    token = token_of(cluster, "prometheus")
    cluster.barrier()
    yield token
    cluster.api("DELETE", f"{path}/{cluster.namespace}")


def test_the_api_server_counts_for_its_error_budget(real_namespace):
    cluster, maps = real_namespace, f"/api/v1/namespaces/{real_namespace.namespace}/podtemplates"
    template = {"spec": {"containers": [{"name": "c", "image": "i"}]}}
    before = cluster.get("/metrics")

    for name, query in [("a", ""), ("b", ""), ("c", "?dryRun=All")]:
        assert cluster.api("POST", maps + query, {"metadata": {"name": name}, "template": template})[0] == 201
    after = cluster.get("/metrics")

    def growth(name, **labels):
        return total(after, name, **labels) - total(before, name, **labels)

    created = {"verb": "POST", "resource": "podtemplates", "scope": "resource"}
    assert growth("apiserver_request_total", **created) == 3
    assert growth("apiserver_request_sli_duration_seconds_bucket", le="30", **created) == 2
    assert growth("apiserver_client_certificate_expiration_seconds_count") >= 4
    assert total(after, "apiserver_client_certificate_expiration_seconds_bucket", le="0") == 0
    assert total(after, "kubernetes_build_info", git_version=cluster.get("/version")["gitVersion"]) == 1
    assert "\nworkqueue_depth{" in after
    check_common_series(after)


@pytest.mark.parametrize("name", ["kube-scheduler", "kube-controller-manager"])
def test_a_component_is_found_by_its_service_and_asks_for_a_token(real_namespace, token, name):
    cluster = real_namespace
    selector = f"labelSelector=app.kubernetes.io/name={name}"
    (service,) = cluster.get(f"/api/v1/namespaces/kube-system/services?{selector}")["items"]
    found = targets(cluster, service["metadata"]["name"], "https-metrics")

    pages = [scrape(cluster, target, "/metrics", token)[1] for target in found]

    assert len(pages) == 2
    for page in pages:
        check_common_series(page)
        assert total(page, "rest_client_request_duration_seconds_count", verb="GET") > 0
    assert scrape(cluster, found[0], "/livez") == (200, "ok")
    checks = scrape(cluster, found[0], "/metrics/slis", token)[1]
    assert total(checks, "kubernetes_healthcheck", name="ping", type="livez") == 1
    for path in ["/metrics", "/metrics/slis"]:
        assert scrape(cluster, found[0], path)[0] == 401
        assert scrape(cluster, found[0], path, token_of(cluster, "default"))[0] == 403


def test_a_new_pod_shows_in_the_scheduler_the_proxy_and_dns(real_namespace, token):
    cluster, start = real_namespace, time.time()

    def pages():
        schedulers = targets(cluster, "kube-scheduler", "https-metrics")
        return "".join(
            [scrape(cluster, target, "/metrics", token)[1] for target in schedulers]
            + [
                cluster.fetch(f"http://{t}/metrics", timeout=30) + "\n"
                for t in targets(cluster, "kube-dns", "metrics")
            ]
            + [cluster.fetch("http://127.0.0.1:10249/metrics", "node-1", timeout=30)]
        )

    def growth(name, **labels):
        return total(after, name, **labels) - total(before, name, **labels)

    before = wait_for(pages)
    cluster.kubectl("run", "web", f"--image={DEMO}", "--image-pull-policy=Never", "--port=8080", "--expose")
    cluster.wait_ready("web")
    wait_for(lambda: cluster.kubectl("exec", "web", "--", "wget", "-qO-", f"web.{cluster.namespace}:8080"))
    programmed = "kubeproxy_network_programming_duration_seconds"
    wait_for(lambda: total(pages(), f"{programmed}_count") > total(before, f"{programmed}_count"))
    after = pages()

    assert 0 < growth("scheduler_scheduling_algorithm_duration_seconds_sum") < time.time() - start
    # The time of the change is in whole seconds.
    assert growth(f"{programmed}_sum") / growth(f"{programmed}_count") < time.time() - start + 1
    assert growth("coredns_dns_requests_total", proto="udp", type="A") >= 1
    assert growth("coredns_dns_responses_total", plugin="kubernetes", rcode="NOERROR") >= 1
    check_common_series(cluster.fetch("http://127.0.0.1:10249/metrics", "node-1", timeout=30))
    check_common_series(cluster.get("/api/v1/nodes/node-1/proxy/metrics"))


def test_each_probe_has_the_check_of_the_watch_caches(real_cluster):
    for probe in ["healthz", "livez", "readyz"]:
        assert "[+]poststarthook/storage-readiness ok\n" in real_cluster.get(f"/{probe}?verbose")
