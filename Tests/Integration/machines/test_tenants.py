"""What the editor of a namespace cannot do to the control plane. The tests share a cluster."""

import json

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

MASTER, NODE = "master-1", "node-1"
ANN = "kubectl --kubeconfig ann.conf --request-timeout 20s"
AUDIT = """
echo '{"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
  "rules": [{"level": "Metadata", "nonResourceURLs": ["/version"]}]}' >/etc/tern/audit.yaml
echo 'arguments: {apiserver: [--audit-policy-file=/etc/tern/audit.yaml,
  --audit-log-path=/var/lib/tern/audit.log]}' >>/etc/tern/machine.yaml
"""


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(nodes=1) as cluster:
        cluster.hosts.run([MASTER], "tern kubeconfig --user ann --group team --ttl 1h >ann.conf")
        cluster.kubectl("create rolebinding team --clusterrole=edit --group=team")
        until(lambda: cluster.hosts.run([MASTER], f"{ANN} auth can-i create pods"))
        cluster.kubectl("wait --for=create serviceaccount/default --timeout=120s")
        yield cluster


def until(condition):
    return eventually(condition, 120, interval=0.5, ignoring=(AssertionError, OSError))


def creation(kind, name, **fields):
    document = json.dumps({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields})
    return f"echo '{document}' | {ANN} create -f -"


def run_pod(cluster, name, container, **spec):
    containers = [{"name": "web", "image": "localhost/tern-demo", **container}]
    cluster.hosts.run([MASTER], creation("Pod", name, spec={"containers": containers, **spec}))
    cluster.kubectl(f"wait --for=condition=Ready pod/{name} --timeout=120s")


def get(cluster, host, url):
    return cluster.hosts.run([host], f"curl --silent --fail --insecure --max-time 10 {url}")


def test_a_colleague_has_only_the_rights_of_her_bindings(cluster):
    user = json.loads(cluster.hosts.run([MASTER], f"{ANN} auth whoami --output json"))["status"]["userInfo"]

    assert (user["username"], user["groups"]) == ("ann", ["team", "system:authenticated"])
    assert "Forbidden" in cluster.refusal(MASTER, f"{ANN} get secrets --namespace kube-system")
    assert "reserved" in cluster.refusal(MASTER, "tern kubeconfig --user ann --group system:masters")
    assert "on a master" in cluster.refusal(NODE, "tern kubeconfig --user ann")
    assert "full access" in cluster.hosts.run([MASTER], "tern certs --user ann")


def test_whoever_may_edit_config_maps_cannot_switch_the_encryption_of_pods(cluster):
    cluster.kubectl("--namespace kube-public create rolebinding ann --clusterrole edit --user ann")
    patch = (
        f"""{ANN} --namespace kube-public patch configmap cluster-info --patch '{{"data": {{"%s": "on"}}}}'"""
    )

    eventually(lambda: cluster.hosts.run([MASTER], patch % "other"), 30, ignoring=(AssertionError,))

    assert "the right to update all nodes" in cluster.refusal(MASTER, patch % "tern.dev.pod-encryption")


def test_services_for_the_control_planes_traffic_are_refused(cluster):
    for address, port in [("10.0.0.11", 2379), ("10.0.0.10", 8443)]:
        script = creation("Service", "taker", spec={"externalIPs": [address], "ports": [{"port": port}]})
        assert "belongs to the control plane" in cluster.refusal(MASTER, script)
    assert "in all namespaces" in cluster.refusal(MASTER, f"{ANN} set selector service kubernetes app=web")


def test_host_ports_and_external_ips_take_no_reserved_port_even_after_a_flush_and_a_restart(cluster):
    hosts = cluster.hosts
    ports = [{"containerPort": 8080, "hostPort": port} for port in (2379, 6443, 8443, 10250)]
    run_pod(cluster, "ports", {"ports": ports}, nodeName=MASTER)
    # Admission does not know these ports, and without endpoints the proxy would reject their connections.
    spec = {
        "externalIPs": ["10.0.0.11", "10.0.0.21"],
        "ports": [{"name": f"p{port}", "port": port} for port in (2381, 10250)],
    }
    hosts.run([MASTER], creation("Service", "taker", spec=spec))
    until(lambda: "10.0.0.21 . tcp . 10250" in hosts.run([MASTER], "nft list table inet tern-proxy"))

    hosts.run([MASTER], f"{AUDIT}\nnft delete table inet tern-reserved-ports\nsystemctl restart tern")

    for host, address in [(NODE, "10.0.0.10:8443"), (NODE, "10.0.0.11:6443"), (MASTER, "127.0.0.1:6443")]:
        until(lambda host=host, address=address: get(cluster, host, f"https://{address}/readyz") == "ok")
    assert "health" in get(cluster, MASTER, "http://10.0.0.11:2381/health")
    for name in (MASTER, NODE):
        until(lambda name=name: cluster.kubectl(f"get --raw /api/v1/nodes/{name}/proxy/healthz") == "ok")
    assert get(cluster, NODE, "http://10.0.0.11:8443/"), "the pod has the port that is not reserved"
    hosts.run([MASTER], "nft flush table inet tern-reserved-ports")
    until(lambda: get(cluster, NODE, "https://10.0.0.11:6443/readyz") == "ok")
    hosts.run([MASTER], f"{ANN} delete service/taker pod/ports --wait=false")


def test_the_audit_log_has_the_address_of_a_client_of_the_floating_address(cluster):
    get(cluster, NODE, "--user-agent visitor --header 'X-Real-IP: 192.0.2.1' https://10.0.0.10:8443/version")

    event = until(lambda: cluster.hosts.run([MASTER], "grep -m 1 visitor /var/lib/tern/audit.log"))

    assert json.loads(event)["sourceIPs"] == ["192.0.2.1", "10.0.0.21"]


def test_the_audit_log_has_the_address_of_the_first_client_of_a_new_server(cluster):
    cluster.hosts.run([MASTER], "kill -KILL $(cat /run/tern-machine/apiserver.pid)")
    request = "curl -skf --max-time 20 --user-agent earliest https://10.0.0.10:8443/version"

    cluster.hosts.run([NODE], f"until {request}; do sleep 0.02; done")

    event = until(lambda: cluster.hosts.run([MASTER], "grep -m 1 earliest /var/lib/tern/audit.log"))
    assert json.loads(event)["sourceIPs"] == ["10.0.0.21"]
    until(lambda: cluster.ready_nodes() == [MASTER, NODE])


def test_no_pod_or_configmap_blocks_a_rotation(cluster):
    hosts = cluster.hosts
    hosts.run([MASTER], f"""{ANN} patch configmap kube-root-ca.crt --patch '{{"immutable": true}}'""")
    run_pod(cluster, "stale", {})

    report = hosts.run([MASTER], "tern certs --rotate-ca kubernetes --timeout 60s", 600)

    assert "gone on without a pod on node node-1" in report
    assert "gone on without kube-root-ca.crt in default" in report
    until(lambda: cluster.ready_nodes() == [MASTER, NODE])
