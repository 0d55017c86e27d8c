"""A cloud's own controller manager beside Tern's. The test writes as k8s.io/cloud-provider does."""

import json
import socket

import pytest

from machine_cluster import MachineCluster, address_of
from namespace_hosts import network_of
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]

TAINT = "node.cloudprovider.kubernetes.io/uninitialized"
AS_PROVIDER = "--as=system:serviceaccount:kube-system:cloud-controller-manager"
RBAC = """
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "system:cloud-controller-manager"}
rules: [{apiGroups: ["", coordination.k8s.io], resources: ["*"], verbs: [get, create, patch, update]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "system:cloud-controller-manager"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:cloud-controller-manager"}
subjects: [{kind: ServiceAccount, name: cloud-controller-manager, namespace: kube-system}]"""
LEASE = """
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cloud-controller-manager, namespace: kube-system}
spec: {holderIdentity: %s, leaseDurationSeconds: 1}"""


def holder(cluster, lease):
    output = "--ignore-not-found -o jsonpath={.spec.holderIdentity}"
    return cluster.kubectl(f"-n kube-system get lease {lease} {output}")


def patch_status(cluster, what, status):
    patch = json.dumps({"status": status})
    cluster.kubectl(f"{AS_PROVIDER} patch {what} --subresource=status --type=merge -p '{patch}'")


def doctor(cluster):
    return cluster.hosts.run(["master-1"], "tern doctor || true")


def uninitialized_nodes(cluster):
    cluster.kubectl("wait node --all --for=condition=NetworkUnavailable=false --timeout=90s")
    nodes = cluster.get("nodes")["items"]
    assert all(TAINT in str(node["spec"]["taints"]) for node in nodes)
    return nodes


def take_the_providers_names(cluster):
    """Each `create` fails if Tern has the name."""
    cluster.kubectl("create -f -", RBAC)
    # The authorizer learns of the binding through a watch.
    allowed = f"{AS_PROVIDER} -n kube-system auth can-i create leases"
    eventually(lambda: cluster.kubectl(allowed), ignoring=(AssertionError,))
    cluster.kubectl(f"{AS_PROVIDER} create -f -", LEASE % "master-1_uuid")


def served_names(cluster):
    file = "/var/lib/tern-node/kubelet-server-current.pem"
    return cluster.hosts.run(["node-1"], f"openssl x509 -noout -ext subjectAltName -in {file}")


def move_certificate_to_another_address(cluster):
    cluster.hosts.run(["node-1"], "ip address add 10.0.0.121/24 dev eth0")
    listed = {"ExternalIP": address_of("node-1"), "InternalIP": "10.0.0.121", "Hostname": "node-1"}
    addresses = [{"type": kind, "address": address} for kind, address in listed.items()]
    patch_status(cluster, "node node-1", {"addresses": addresses})
    eventually(lambda: "10.0.0.121" in served_names(cluster), 90, interval=0.5)


def listen_on_the_providers_port(cluster):
    with network_of(cluster.hosts.processes["master-1"]):
        return socket.create_server(("10.0.0.11", 10258))


@pytest.mark.single_master
def test_init_leaves_the_nodes_their_addresses_the_names_and_the_port_to_the_provider():
    with MachineCluster(nodes=1, init_flags="--cloud-provider=external", floating=False) as cluster:
        eventually(lambda: holder(cluster, "tern-cloud-controller-manager"), 90, interval=0.5)

        take_the_providers_names(cluster)
        listen_on_the_providers_port(cluster).close()

        assert [node["spec"].get("providerID") for node in uninitialized_nodes(cluster)] == [None, None]
        assert "--cloud-provider=external" in cluster.hosts.run(["master-1"], "tern token create")

        cluster.kubectl(f"{AS_PROVIDER} taint node node-1 {TAINT}-")
        eventually(lambda: served_names(cluster), 90, interval=0.5, ignoring=(AssertionError,))
        move_certificate_to_another_address(cluster)


@pytest.mark.slow
def test_the_provider_gets_its_names_port_nodes_and_services():
    with MachineCluster(init_flags="--cloud-provider=external") as cluster:
        cluster.join(
            "node-1", None, cluster.report["joinNode"]["command"] + " --provider-id=fake://2", cluster.nodes
        )
        cluster.kubectl("create service loadbalancer web --tcp=80")
        nodes = uninitialized_nodes(cluster)
        assert [node["spec"].get("providerID") for node in nodes] == [None, "fake://2"]
        assert "no cloud controller manager has initialized" in doctor(cluster)

        take_the_providers_names(cluster)
        cluster.kubectl(
            f"""{AS_PROVIDER} patch node master-1 -p '{{"spec": {{"providerID": "fake://1"}}}}'"""
        )
        cluster.kubectl(f"{AS_PROVIDER} taint node master-1 node-1 {TAINT}-")
        addresses = [*nodes[1]["status"]["addresses"], {"type": "ExternalIP", "address": "10.0.0.121"}]
        patch_status(cluster, "node node-1", {"addresses": addresses})
        balancer = {"loadBalancer": {"ingress": [{"hostname": "balancer.test"}]}}
        patch_status(cluster, "service web", balancer)

        cluster.kubectl("run web --image=localhost/tern-demo")
        cluster.kubectl("wait pod/web --for=condition=Ready --timeout=90s")
        assert cluster.kubectl("exec web -- echo hello").strip() == "hello"
        assert cluster.get("node node-1")["status"]["addresses"] == addresses
        assert cluster.get("service web")["status"] == balancer
        assert holder(cluster, "cloud-controller-manager") == "master-1_uuid"
        assert holder(cluster, "tern-cloud-controller-manager").startswith("master-1_")
        with listen_on_the_providers_port(cluster):
            findings = doctor(cluster)
        assert "10258" not in findings and "cloud controller manager" not in findings

        cluster.kubectl("delete clusterrolebinding tern:cloud-controller-manager")
        eventually(lambda: "may not give addresses" in doctor(cluster), 60, "the doctor's error")


@pytest.mark.slow
def test_a_nodes_certificate_follows_the_internal_address_that_the_cloud_lists():
    def health():
        return cluster.kubectl("get --raw /api/v1/nodes/node-1/proxy/healthz")

    def certificates():
        return {csr["metadata"]["name"] for csr in cluster.get("csr")["items"]}

    with MachineCluster(nodes=1, init_flags="--cloud-provider=external", floating=False) as cluster:
        take_the_providers_names(cluster)
        cluster.kubectl(f"{AS_PROVIDER} taint node master-1 node-1 {TAINT}-")
        eventually(health, 90, ignoring=(AssertionError,), interval=0.5)

        move_certificate_to_another_address(cluster)

        eventually(health, 90, ignoring=(AssertionError,), interval=0.5)
        issued = certificates()
        cluster.hosts.run(["node-1"], "systemctl restart tern")
        eventually(health, 90, ignoring=(AssertionError,), interval=0.5)
        assert certificates() == issued
        assert not [error for error in cluster.errors("node-1") if "10.0.0.121" in str(error)]


@pytest.mark.slow
def test_an_upgraded_cluster_frees_the_lease_and_can_change_to_a_provider():
    with MachineCluster() as cluster:
        cluster.kubectl("create -f -", LEASE % "earlier_7_uuid")
        cluster.hosts.run(["master-1"], "systemctl restart tern")

        def is_free():
            return "lease.coordination.k8s.io/cloud-" not in cluster.kubectl(
                "-n kube-system get leases -o name"
            )

        eventually(is_free, 120, "the former Lease is deleted", interval=2, ignoring=(AssertionError,))
        cluster.kubectl("create service loadbalancer web --tcp=80")
        cluster.kubectl("wait service/web --for=jsonpath={.status.loadBalancer.ingress} --timeout=90s")

        flags = "--node-load-balancers=false --set-flag cloud-controller-manager:--cloud-provider=external"
        cluster.hosts.run(["master-1"], f"tern settings {flags}")

        eventually(
            lambda: not cluster.get("service web")["status"]["loadBalancer"], 90, "the Service is let go"
        )
        assert is_free()
