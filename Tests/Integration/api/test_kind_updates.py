"""Updates of built-in kinds that involve allocation, admission or authorization."""

import pytest

from cluster import Cluster
from kube import Kube
from polling import eventually
from upstream import Client, named

CORE = "/api/v1/namespaces/default"
SERVICES = f"{CORE}/services"


@pytest.fixture(scope="module")
def api():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        yield Client(kube.replicas[0])


def port(name, number, **more):
    return {"name": name, "port": number, **more}


def is_free(api, node_port):
    body = named("probe", {"spec": {"type": "NodePort", "ports": [port("a", 1, nodePort=node_port)]}})
    return api.send("POST", f"{SERVICES}?dryRun=All", body)["code"] == 201


def test_a_rollback_to_cluster_ip_frees_every_node_port(api):
    ports = [port("a", 80, nodePort=30101), port("b", 81, nodePort=30102)]
    spec = {"type": "LoadBalancer", "externalTrafficPolicy": "Local", "healthCheckNodePort": 30103}
    address = api.create(SERVICES, "rolled", spec=spec | {"ports": ports})["spec"]["clusterIP"]
    assert not any(is_free(api, number) for number in (30101, 30102, 30103))

    rolled = api.done("PATCH", f"{SERVICES}/rolled", {"spec": {"type": "ClusterIP", "ports": ports[:1]}})

    assert rolled["spec"]["clusterIP"] == address
    assert "nodePort" not in rolled["spec"]["ports"][0]
    eventually(lambda: all(is_free(api, number) for number in (30101, 30102, 30103)))


def test_a_load_balancer_that_opts_out_frees_its_node_ports(api):
    api.create(SERVICES, "out", spec={"type": "LoadBalancer", "ports": [port("a", 80, nodePort=30111)]})

    change = {"allocateLoadBalancerNodePorts": False, "ports": [port("a", 80)]}
    api.done("PATCH", f"{SERVICES}/out", {"spec": change})

    eventually(lambda: is_free(api, 30111))


def test_a_port_cannot_take_the_health_check_port_of_its_own_service(api):
    spec = {"type": "LoadBalancer", "externalTrafficPolicy": "Local", "healthCheckNodePort": 30122}
    api.create(SERVICES, "checked", spec=spec | {"ports": [port("a", 80, nodePort=30121)]})

    answer = api.send("PATCH", f"{SERVICES}/checked", {"spec": {"ports": [port("a", 80, nodePort=30122)]}})

    assert answer["code"] == 422
    assert "provided port is already allocated" in answer["body"]["message"]


def test_a_resize_beyond_the_node_names_its_cause(api):
    def containers(cpu):
        return [{"name": "c", "image": "i", "resources": {"requests": {"cpu": cpu}}}]

    api.create("/api/v1/nodes", "small", status={"capacity": {"cpu": "2", "memory": "1Gi"}})
    api.create(f"{CORE}/serviceaccounts", "default")
    api.create(f"{CORE}/pods", "growing", spec={"nodeName": "small", "containers": containers("1")})

    fitting, excessive = (
        api.send("PATCH", f"{CORE}/pods/growing/resize", {"spec": {"containers": containers(cpu)}})
        for cpu in ("2", "3")
    )

    assert (fitting["code"], excessive["code"]) == (200, 403)
    assert excessive["body"]["details"]["causes"] == [{"reason": "NodeCapacity"}]


def test_allocating_a_claim_needs_the_binding_permission_for_the_verb_used(api):
    rbac, claims = "/apis/rbac.authorization.k8s.io/v1", "/apis/resource.k8s.io/v1/namespaces/default"
    rules = [
        {"apiGroups": ["resource.k8s.io"], "resources": [f"resourceclaims/{subresource}"], "verbs": verbs}
        for subresource, verbs in [("status", ["update", "patch"]), ("binding", ["patch"])]
    ]
    api.create(f"{rbac}/clusterroles", "binder", rules=rules)
    role, subjects = {"kind": "ClusterRole", "name": "binder"}, [{"kind": "User", "name": "binder"}]
    api.create(f"{rbac}/clusterrolebindings", "binder", roleRef=role, subjects=subjects)
    claim = api.create(f"{claims}/resourceclaims", "gpu", spec={})

    def allocate(method):
        url, body = f"{claims}/resourceclaims/gpu/status?dryRun=All", claim | {"status": {"allocation": {}}}
        return api.send(method, url, body, headers={"Impersonate-User": "binder"})

    api.barrier()
    assert allocate("PATCH")["code"] == 200
    assert 'resource="resourceclaims/binding", verb="update"' in allocate("PUT")["body"]["message"]
