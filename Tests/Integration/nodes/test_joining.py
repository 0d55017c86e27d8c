"""Bootstrap tokens, `tern node --join`, the supervisor, the endpoints of `kubernetes`, and resource metrics.

No container runs: the node has only its DNS server, and the kubelet whose statistics are read is a stand-in.
"""

import base64
import http.server
import json
import os
import signal
import ssl
import subprocess
import threading
import time

import pytest

from cluster import free_ports, tern_binary
from control_plane import ControlPlane
from etcdctl import Etcdctl
from kube import Kube, trusting
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

SECRETS = "/api/v1/namespaces/kube-system/secrets"
METRICS = "/apis/metrics.k8s.io/v1beta1"


@pytest.fixture(scope="module")
def plane():
    plane = ControlPlane(components=None, nodes=0)
    plane.kube.options += ["--enable-bootstrap-token-auth", "--enable-resource-metrics"]
    with plane:
        plane.start_controller_manager(
            "tern", "--leader-elect=false", "--horizontal-pod-autoscaler-sync-period=1s"
        )
        yield plane


def tern(*arguments, code=0):
    done = subprocess.run([tern_binary(), *map(str, arguments)], capture_output=True, text=True, timeout=90)
    assert done.returncode == code, done.stderr
    return done.stderr if code else done.stdout


def token(plane, *arguments):
    report = tern("token", *arguments, f"--kubeconfig={plane.kubeconfigs['admin']}", "--output=json")
    plane.barrier()
    return json.loads(report)


def node_options(directory, name):
    port = free_ports(1)[0]
    return [
        *(f"--state-dir={directory}/state", f"--run-dir={directory}/run", f"--hostname-override={name}"),
        *("--without=kubelet,proxy,node-network", "--dns-arg=--bind-address=127.0.0.1"),
        *(f"--dns-arg=--port={port}", "--dns-arg=--resolv-conf=/dev/null"),
    ]


def whoami(plane, bearer):
    client = Client(plane.kube.replicas[0], trusting(plane.credentials))
    path = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
    response = client.send("POST", path, {}, headers={"Authorization": f"Bearer {bearer}"})
    return response["body"]["status"]["userInfo"] if response["code"] == 201 else response["code"]


def is_alive(process):
    try:
        with open(f"/proc/{process}/stat") as stat:
            return stat.read().rsplit(")", 1)[1].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


def test_a_token_authenticates_and_signs_until_it_expires(plane):
    secret = token(plane, "create", "--description=rack 4")["token"]
    id = secret[:6]

    def signatures():
        return plane.api.read("/api/v1/namespaces/kube-public/configmaps/cluster-info")["data"]

    assert whoami(plane, secret)["username"] == f"system:bootstrap:{id}"
    assert whoami(plane, f"{id}.{'0' * 16}") == 401
    assert [each["description"] for each in token(plane, "list")["tokens"] if each["id"] == id] == ["rack 4"]
    eventually(lambda: f"jws-kubeconfig-{id}" in signatures(), 90, "cluster-info is signed")

    soon = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 1))
    change = {"data": {"expiration": base64.b64encode(soon.encode()).decode()}}
    plane.api.done("PATCH", f"{SECRETS}/bootstrap-token-{id}", change)

    eventually(lambda: f"jws-kubeconfig-{id}" not in signatures(), 90, "the signature is removed")
    assert plane.api.read(f"{SECRETS}/bootstrap-token-{id}")["code"] == 404
    plane.barrier()
    assert whoami(plane, secret) == 401


def test_joining_fails_with_a_reason_and_stores_nothing(plane, tmp_path):
    made = token(plane, "create")
    plane.api.create("/api/v1/nodes", "taken", status={"conditions": [{"type": "Ready", "status": "True"}]})
    plane.barrier()

    def refusal(name="new", secret=made["token"], pin=made["caHash"], options=None, code=1):
        options = options or node_options(tmp_path, name)
        return tern(
            "node", f"--join={plane.url}", f"--token={secret}", f"--ca-hash={pin}", *options, code=code
        )

    assert "does not match --ca-hash" in refusal(pin="sha256:" + "0" * 64)
    assert "rejected the token" in refusal(secret="abcdef.0123456789abcdef")
    assert "ready node named taken" in refusal(name="taken")
    assert "--token must have the form" in refusal(secret="abc", code=64)
    no_runtime = [f"--state-dir={tmp_path}/state", f"--container-runtime-endpoint=unix://{tmp_path}/none"]
    assert "no container runtime listens" in refusal(options=no_runtime)
    assert not (tmp_path / "state").exists()


def test_a_node_joins_restarts_its_components_and_needs_the_token_only_once(plane, tmp_path):
    dead_server = f"https://127.0.0.1:{free_ports(1)[0]}"
    made = token(plane, "create", f"--servers={dead_server},{plane.url}")
    command = [*made["command"].split()[1:], *node_options(tmp_path, "worker")]

    def dns_server(other_than=None):
        def started():
            try:
                process = int((tmp_path / "run/dns.pid").read_text())
            except FileNotFoundError:
                return None
            return process != other_than and is_alive(process) and process

        return eventually(started, 90, plane.logs)

    node = plane.run("node", tern_binary(), *command)
    first = dns_server()
    with open(f"/proc/{node.process.pid}/cmdline") as arguments:
        assert made["token"] not in arguments.read()
    os.kill(first, signal.SIGKILL)
    second = dns_server(other_than=first)
    node.kill()
    eventually(lambda: not is_alive(second), 90, "the component ends with its supervisor")

    identity = tmp_path / "state/kubelet-client-current.pem"
    as_node = Client(plane.kube.replicas[0], trusting(plane.credentials, identity))
    assert as_node.send("GET", "/apis/discovery.k8s.io/v1/endpointslices")["code"] == 200
    assert as_node.send("GET", SECRETS)["code"] == 403
    assert json.loads((tmp_path / "state/node.json").read_text())["clusterDNS"] == "10.96.0.10"
    assert not any(made["token"] in file.read_text() for file in (tmp_path / "state").iterdir())

    assert token(plane, "delete", made["token"]) == {"deleted": [made["token"][:6]]}
    node = plane.run("node", tern_binary(), *command)
    third = dns_server(other_than=second)
    node.process.terminate()
    assert node.process.wait(30) == 0 and not is_alive(third)
    assert "invalid command line" in tern(*command, "--dns-arg=--no-such-flag", code=64)


def test_a_node_that_has_lost_its_certificate_joins_again_under_its_name(plane, tmp_path):
    join = [*token(plane, "create", f"--servers={plane.url}")["command"].split()[1:], "--join-only"]
    join += [f"--state-dir={tmp_path}", "--without=kubelet,proxy,node-network"]
    tern(*join, "--hostname-override=chosen", "--cluster-domain=example.test")
    settings = (tmp_path / "node.json").read_text()
    (tmp_path / "kubelet-client-current.pem").unlink()

    assert "has joined as chosen" in tern(*join, "--hostname-override=other", code=78)
    tern(*join)

    assert (tmp_path / "node.json").read_text() == settings


class Kubelet(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.clients.add(
            dict(part[0] for part in self.connection.getpeercert()["subject"])["commonName"]
        )
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        usage = {"cpu": {"time": now, "usageNanoCores": 250_000_000}, "memory": {"workingSetBytes": 64 << 20}}
        pod = {"podRef": {"uid": self.server.uid}, "containers": [{"name": "app", **usage}]}
        body = json.dumps({"node": usage, "pods": [pod]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@pytest.fixture
def kubelet(plane):
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=plane.credentials / "ca.crt")
    context.load_cert_chain(plane.credentials / "apiserver.crt", plane.credentials / "apiserver.key")
    context.verify_mode = ssl.CERT_REQUIRED
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Kubelet) as server:
        server.socket, server.clients = context.wrap_socket(server.socket, server_side=True), set()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_top_and_the_autoscaler_read_the_kubelets_statistics(plane, kubelet):
    api, pods = plane.api, "/api/v1/namespaces/default/pods"
    long_ago = "2020-01-01T00:00:00Z"
    ready = [{"type": "Ready", "status": "True", "lastTransitionTime": long_ago}]
    resources = {"cpu": "1", "memory": "1Gi"}
    container = {"name": "app", "image": "app", "resources": {"requests": {"cpu": "100m"}}}
    template = {
        "metadata": {"labels": {"app": "web"}},
        "spec": {"nodeName": "measured", "containers": [container]},
    }
    for name, port in (("measured", kubelet.server_address[1]), ("dead", free_ports(1)[0])):
        status = {
            "conditions": ready,
            "capacity": resources,
            "daemonEndpoints": {"kubeletEndpoint": {"Port": port}},
        }
        api.create(
            "/api/v1/nodes",
            name,
            status={**status, "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}]},
        )
    sets = "/apis/apps/v1/namespaces/default/replicasets"
    api.create(sets, "web", spec={"selector": {"matchLabels": {"app": "web"}}, "template": template})
    (pod,) = eventually(lambda: plane.items(pods), 90, "the pod is created")
    name, kubelet.uid = pod["metadata"]["name"], pod["metadata"]["uid"]
    running = [{"name": "app", "state": {"running": {}}}]
    status = {"phase": "Running", "startTime": long_ago, "conditions": ready, "containerStatuses": running}
    api.done("PATCH", f"{pods}/{name}/status", {"status": status})

    eventually(lambda: plane.items(f"{METRICS}/pods?labelSelector=app%3Dweb"), 90, "the pod has metrics")
    plane.barrier()
    assert plane.kube.kubectl("top", "pods", "--no-headers").split() == [name, "250m", "64Mi"]
    assert plane.kube.kubectl("top", "node", "measured", "--no-headers").split() == [
        "measured",
        "250m",
        "25%",
        "64Mi",
        "6%",
    ]
    assert plane.kube.kubectl("get", "nodemetrics", "--no-headers").split() == [
        "measured",
        "250m",
        "64Mi",
        "10s",
    ]
    for version in ("v1", "v1beta1"):
        node = plane.api.read(f"/apis/metrics.k8s.io/{version}/nodes/measured")
        assert (node["apiVersion"], node["usage"]["cpu"]) == (f"metrics.k8s.io/{version}", "250m")
    assert plane.items(f"{METRICS}/pods?labelSelector=app%3Dother") == []
    assert plane.api.send("GET", f"{METRICS}/nodes/dead")["code"] == 404
    assert plane.api.send("GET", f"{METRICS}/nodes?watch=true")["code"] == 405
    assert plane.api.send("GET", "/openapi/v3")["code"] == 200

    target = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web"}
    spec = {"scaleTargetRef": target, "maxReplicas": 3, "targetCPUUtilizationPercentage": 50}
    plane.api.create("/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers", "web", spec=spec)
    eventually(lambda: plane.api.read(f"{sets}/web")["spec"]["replicas"] == 3, 90, "the autoscaler adds pods")

    (user,) = kubelet.clients
    review = {
        "spec": {
            "user": user,
            "resourceAttributes": {"verb": "get", "resource": "nodes", "subresource": "stats"},
        }
    }
    assert plane.api.done("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["status"][
        "allowed"
    ]


def test_servers_that_share_an_address_have_an_endpoint_each_until_they_die():
    # Nothing connects to the advertised address.
    with Kube(replicas=2, options=["--advertise-address=192.0.2.1", "--no-controllers"]) as kube:
        dying, survivor = sorted(kube.replicas, key=lambda replica: replica.port)
        api = Client(survivor)

        def ports():
            slices = api.read("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices")["items"]
            return [each["ports"][0]["port"] for each in slices]

        eventually(lambda: ports() == [dying.port, survivor.port], 90, ports)
        dying.kill()
        # It takes 2 s, and would take 15 s with kube-apiserver's leases.
        eventually(lambda: ports() == [survivor.port], 10, ports)


def test_a_server_restores_its_key_when_another_with_the_same_address_has_removed_it():
    with Kube(options=["--advertise-address=192.0.2.1", "--no-controllers"]) as kube:
        etcdctl, api = Etcdctl(kube.masters.endpoints), Client(kube.replicas[0])
        eventually(
            lambda: api.read("/api/v1/namespaces/default/endpoints")["items"], 90, "the server is published"
        )
        key = f"/registry/masterleases/192.0.2.1_{kube.replicas[0].port}"

        assert etcdctl("del", key) == ["1"]

        eventually(lambda: key in etcdctl("get", key, "--keys-only"), 90, "the key is back")
