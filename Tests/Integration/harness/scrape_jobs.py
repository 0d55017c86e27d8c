"""The Prometheus jobs of monitoring/kube-prometheus-stack.yaml."""

import contextlib
import http.client
import ssl
from typing import Any

import yaml

from cluster import ROOT
from machine_cluster import MachineCluster
from namespace_hosts import network_of

# One series that each job must get.
SERIES = {
    "kube-controller-manager": "workqueue_depth",
    "kube-scheduler": "rest_client_requests_total",
    "kube-etcd": "etcd_server_has_leader",
    "coredns": "process_cpu_seconds_total",
    "kube-proxy": "kubeproxy_sync_proxy_rules_duration_seconds_count",
}


def chart_jobs() -> list[dict[str, Any]]:
    values = yaml.safe_load((ROOT / "monitoring/kube-prometheus-stack.yaml").read_text())
    return list(values["prometheus"]["prometheusSpec"]["additionalScrapeConfigs"])


def scrape(cluster: MachineCluster, host: str, job: dict[str, Any], token: str) -> str:
    """Requests the metrics with the job's port, scheme and authorization."""
    target = job["relabel_configs"][-1]["replacement"].replace("$1", cluster.hosts.addresses[host])
    connection = http.client.HTTPConnection(target, timeout=30)
    if job.get("scheme") == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(target, timeout=30, context=context)
    headers = {"Authorization": f"Bearer {token}"} if "authorization" in job else {}
    with network_of(cluster.hosts.processes[host]), contextlib.closing(connection):
        connection.request("GET", "/metrics", headers=headers)
        return connection.getresponse().read().decode()
