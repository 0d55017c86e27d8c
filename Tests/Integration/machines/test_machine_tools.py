"""A machine of `tern init` as Prometheus finds it. test_machine_addons.py has the short form."""

import json
import os
import re

import pytest

from machine_cluster import MachineCluster
from real_nodes import wait_for
from scrape_jobs import SERIES, chart_jobs

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

MASTER = "master-1"
# Debian's Prometheus lacks the discovery of Kubernetes. This variable names one that has it.
PROMETHEUS = os.environ.get("PROMETHEUS")
OPEN_PROXY = """
echo 'arguments: {node: ["--proxy-arg=--metrics-bind-address=0.0.0.0:10249"]}' >>/etc/tern/machine.yaml
systemctl restart tern
"""


@pytest.fixture(scope="module")
def machine():
    with MachineCluster(floating=False) as cluster:
        yield cluster


def discovered(node):
    """What the role `node` would find."""
    labels = node["metadata"]["labels"]
    present = {"__meta_kubernetes_node_labelpresent_" + re.sub(r"\W", "_", name): "true" for name in labels}
    return {"targets": [node["status"]["addresses"][0]["address"] + ":10250"], "labels": present}


def test_each_job_of_the_charts_values_gets_its_series(machine):
    jobs = chart_jobs()
    machine.kubectl("create serviceaccount prometheus")
    machine.kubectl("create clusterrole prometheus --verb=get,list,watch --resource=nodes")
    for role in ("prometheus", "system:monitoring"):
        machine.kubectl(
            f"create clusterrolebinding p-{role} --clusterrole={role} --serviceaccount=default:prometheus"
        )
    account = "/run/secrets/kubernetes.io/serviceaccount"
    machine.hosts.run([MASTER], f"mkdir -p {account}; cp /var/lib/tern/kubernetes/ca.crt {account}")
    machine.kubectl(f"create token prometheus >{account}/token")
    node = json.loads(machine.kubectl(f"get node {MASTER} --output=json"))
    for job in [] if PROMETHEUS else jobs:
        assert job.pop("kubernetes_sd_configs") == [{"role": "node"}]
        job["static_configs"] = [discovered(node)]
    configuration = {"global": {"scrape_interval": "3s"}, "scrape_configs": jobs}
    machine.hosts.path(MASTER, "/var/lib/prometheus.json").write_text(json.dumps(configuration))
    machine.hosts.run([MASTER], OPEN_PROXY)

    server = "KUBERNETES_SERVICE_HOST=10.0.0.11 KUBERNETES_SERVICE_PORT=6443"
    flags = "--config.file=/var/lib/prometheus.json --storage.tsdb.path=/var/lib/series"
    machine.hosts.run(
        [MASTER], f"{server} {PROMETHEUS or 'prometheus'} {flags} >/var/log/prometheus.log 2>&1 </dev/null &"
    )

    assert {job["job_name"] for job in jobs} == set(SERIES)
    for job, name in SERIES.items():
        query = f"busybox wget -qO- 'http://127.0.0.1:9090/api/v1/query?query={name}'"
        wait_for(lambda j=job, q=query: f'"job":"{j}"' in machine.hosts.run([MASTER], q), interval=1)
