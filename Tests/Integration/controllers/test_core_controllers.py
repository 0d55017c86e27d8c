"""Token Secrets, certificates, service ranges, endpoints, and garbage collection of custom resources."""

import base64
import ssl
import subprocess

import pytest
import yaml

from control_plane import ControlPlane, has_condition
from kube import Kube
from polling import eventually
from upstream import Client, binary

pytestmark = pytest.mark.tern

DEFAULT = "/api/v1/namespaces/default"
CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
REVIEWS = "/apis/authentication.k8s.io/v1/selfsubjectreviews"


@pytest.fixture(scope="module")
def server():
    """An API server with its built-in controllers, and no controller manager."""
    with Kube() as kube:
        yield kube.replicas[0]


@pytest.fixture
def api(server):
    return Client(server)


def exists(api, path):
    return api.send("GET", path)["code"] == 200


def trusting(server):
    return ssl.create_default_context(cafile=server.cluster.credentials / "ca.crt")


def test_a_token_secret_authenticates_its_account_and_goes_with_it(server, api):
    api.create(f"{DEFAULT}/serviceaccounts", "robot")
    metadata = {"name": "robot", "annotations": {"kubernetes.io/service-account.name": "robot"}}
    api.done(
        "POST", f"{DEFAULT}/secrets", {"metadata": metadata, "type": "kubernetes.io/service-account-token"}
    )

    data = eventually(lambda: api.read(f"{DEFAULT}/secrets/robot").get("data"), 90, "the Secret is filled")
    api.barrier()

    headers = {"Authorization": f"Bearer {base64.b64decode(data['token']).decode()}"}
    review = Client(server, trusting(server)).send("POST", REVIEWS, {}, headers=headers)
    assert review["body"]["status"]["userInfo"]["username"] == "system:serviceaccount:default:robot"
    assert base64.b64decode(data["ca.crt"]) == (server.cluster.credentials / "ca.crt").read_bytes()
    label = "kubernetes.io/legacy-token-last-used"
    eventually(lambda: label in api.read(f"{DEFAULT}/secrets/robot")["metadata"].get("labels", {}))

    api.done("DELETE", f"{DEFAULT}/serviceaccounts/robot")
    eventually(lambda: not exists(api, f"{DEFAULT}/secrets/robot"), 90, "the Secret is deleted")


def test_a_service_range_in_use_outlasts_its_deletion(api):
    ranges = "/apis/networking.k8s.io/v1/servicecidrs"
    api.create(ranges, "extra", spec={"cidrs": ["10.201.0.0/28"]})
    eventually(lambda: has_condition(api.read(f"{ranges}/extra"), "Ready"), 90, "the range is ready")
    api.barrier()
    api.create(f"{DEFAULT}/services", "shop", spec={"clusterIP": "10.201.0.5", "ports": [{"port": 80}]})
    api.barrier()

    api.done("DELETE", f"{ranges}/extra")

    eventually(
        lambda: has_condition(api.read(f"{ranges}/extra"), "Ready", "False"), 90, "the range is terminating"
    )


def test_custom_resources_are_collected_and_go_with_their_namespace(api):
    schema = {"openAPIV3Schema": {"type": "object"}}
    spec = {"group": "example.com", "scope": "Namespaced", "names": {"plural": "widgets", "kind": "Widget"}}
    spec["versions"] = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
    api.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "widgets.example.com", spec=spec)
    api.create("/api/v1/namespaces", "factory")
    widgets, kind = (
        "/apis/example.com/v1/namespaces/factory/widgets",
        {"apiVersion": "example.com/v1", "kind": "Widget"},
    )
    api.wait_until_served("widgets.example.com", widgets, timeout=90)
    owner = api.create(widgets, "owner", **kind)
    reference = kind | {"name": "owner", "uid": owner["metadata"]["uid"]}
    api.done("POST", widgets, kind | {"metadata": {"name": "part", "ownerReferences": [reference]}})
    api.create(widgets, "other", **kind)

    api.done("DELETE", f"{widgets}/owner")
    # Well before the periodic discovery.
    eventually(lambda: not exists(api, f"{widgets}/part"), 15, "the dependent is deleted")

    api.done("DELETE", "/api/v1/namespaces/factory")
    eventually(lambda: not exists(api, "/api/v1/namespaces/factory"), 90, "the namespace is deleted")
    assert api.read(widgets)["items"] == []


def test_a_kubelet_gets_a_certificate_that_the_api_server_accepts(tmp_path):
    key, certificate = tmp_path / "node.key", tmp_path / "node.crt"
    request = subprocess.run(
        ["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        + ["-subj", "/O=system:nodes/CN=system:node:a", "-keyout", key],
        check=True,
        capture_output=True,
    ).stdout
    spec = {
        "request": base64.b64encode(request).decode(),
        "signerName": "kubernetes.io/kube-apiserver-client-kubelet",
        "usages": ["digital signature", "client auth"],
    }
    with ControlPlane(components=None, nodes=0) as plane:
        plane.start_controller_manager("tern")
        plane.api.create(CSRS, "node", spec=spec)

        issued = eventually(
            lambda: plane.api.read(f"{CSRS}/node")["status"].get("certificate"), 90, "it is issued"
        )

        certificate.write_bytes(base64.b64decode(issued))
        server = plane.kube.replicas[0]
        context = trusting(server)
        context.load_cert_chain(certificate, key)
        user = Client(server, context).done("POST", REVIEWS, {})["status"]["userInfo"]
        assert (user["username"], user["groups"][0]) == ("system:node:a", "system:nodes")


SERVICES = yaml.safe_load("""
plain: {ports: [{name: a, port: 80}, {name: b, port: 53, protocol: UDP, appProtocol: dns}]}
named: {ports: [{name: a, port: 80, targetPort: http}, {name: b, port: 81}]}
missing-port: {ports: [{port: 80, targetPort: none}]}
headless: {clusterIP: None}
eager: {ports: [{port: 80}], publishNotReadyAddresses: true}
near: {ports: [{port: 80}], trafficDistribution: PreferSameNode}
empty: {ports: [{port: 80}], selector: {app: none}}
manual: {ports: [{port: 80}], selector: null}
""")


def create_services(api, namespace):
    """The Services above, over pods that are ready, not ready, terminating and finished."""
    base = f"/api/v1/namespaces/{namespace}"
    api.create("/api/v1/namespaces", namespace)
    api.create(f"{base}/serviceaccounts", "default")
    states = [("Running", "True")] * 3 + [("Running", "False"), ("Succeeded", "False")]
    for number, (phase, ready) in enumerate(states):
        container = {
            "name": "c",
            "image": "i",
            "ports": [{"name": "http", "containerPort": 8080 + number % 2}],
        }
        spec = {"containers": [container], "nodeName": "a", "hostname": f"h{number}", "subdomain": "headless"}
        api.create(f"{base}/pods", f"p{number}", {"app": "web"}, spec=spec)
        status = {
            "phase": phase,
            "podIP": f"10.1.0.{number + 1}",
            "conditions": [{"type": "Ready", "status": ready}],
        }
        api.done("PATCH", f"{base}/pods/p{number}/status", {"status": status})
    api.done("DELETE", f"{base}/pods/p2")
    for name, spec in SERVICES.items():
        api.create(f"{base}/services", name, {"team": "x"}, spec={"selector": {"app": "web"}} | spec)
    subset = {
        "addresses": [{"ip": "192.0.2.1"}],
        "notReadyAddresses": [{"ip": "192.0.2.2"}],
        "ports": [{"port": 80}],
    }
    api.create(f"{base}/endpoints", "manual", {"team": "y"}, subsets=[subset])
    api.barrier()


def endpoints(plane, namespace):
    """The Endpoints and EndpointSlices of a namespace."""
    slices = plane.items(f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices")
    return plane.items(f"/api/v1/namespaces/{namespace}/endpoints") + slices


def comparable(value):
    """Without generated names, times and the order of lists."""
    chance = {
        "uid",
        "namespace",
        "resourceVersion",
        "creationTimestamp",
        "managedFields",
        "annotations",
        "generation",
    }
    if isinstance(value, list):
        return sorted(map(comparable, value), key=repr)
    if isinstance(value, dict):
        chance |= {"name"} if "generateName" in value else set()
        return {key: comparable(item) for key, item in sorted(value.items()) if key not in chance}
    return value


@pytest.mark.skipif(
    not binary("kube-controller-manager"), reason="no kube-controller-manager in KUBERNETES_BIN or PATH"
)
def test_endpoints_are_as_upstreams_and_are_taken_over_without_a_write():
    with ControlPlane(components=None, nodes=0) as plane:
        plane.api.create("/api/v1/nodes", "a", {"topology.kubernetes.io/zone": "z"})
        names = "serviceaccount-controller,endpoints-controller,endpointslice-controller"
        flags = [f"--controllers={names},endpointslice-mirroring-controller", "--leader-elect=false"]
        create_services(plane.api, "first")
        upstream = plane.start_controller_manager("upstream", *flags)
        # One of each for each Service, and a second slice for the second number of the named port.
        eventually(
            lambda: len(endpoints(plane, "first")) == 2 * len(SERVICES) + 1, 90, "upstream has written all"
        )
        upstream.kill()
        theirs = endpoints(plane, "first")

        create_services(plane.api, "second")
        plane.start_controller_manager("tern", *flags)

        eventually(lambda: len(endpoints(plane, "second")) >= len(theirs), 90, "Tern has written all")
        assert comparable(endpoints(plane, "second")) == comparable(theirs)
        assert endpoints(plane, "first") == theirs
