"""What a replica does below and beside its objects: transport, credentials, and the ways to a kubelet."""

import base64
import contextlib
import gzip
import hashlib
import http.server
import json
import socket
import ssl
import subprocess
import threading

import pytest
import websocket

from cluster import Cluster
from kube import Kube, administrator, trusting
from upstream import PROTOBUF, STRATEGIC, Client

pytestmark = pytest.mark.tern

CORE = "/api/v1/namespaces/default"
PODS, WHO = f"{CORE}/pods", "/apis/authentication.k8s.io/v1/selfsubjectreviews"
RBAC = "/apis/rbac.authorization.k8s.io/v1"
SPDY = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}


class Kubelet(http.server.BaseHTTPRequestHandler):
    """Tells what it was asked; after an upgrade to SPDY it echoes bytes."""

    protocol_version = "HTTP/1.1"

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.asked = self
        if self.headers["Upgrade"]:
            return self.upgrade()
        said = f"{self.command} {self.path} {body.decode()}".strip().encode() + b"\n"
        follows = "follow=true" in self.path
        self.send_response(200)
        self.send_header(*(("Connection", "close") if follows else ("Content-Length", len(said))))
        self.end_headers()
        self.wfile.write(said)
        if follows:
            with contextlib.suppress(OSError):
                self.rfile.read()
            self.server.left.set()

    do_POST = do_PUT = do_GET

    def upgrade(self):
        self.close_connection = True
        self.send_response(101)
        self.send_header("Connection", "Upgrade")
        self.send_header("Upgrade", self.headers["Upgrade"])
        if key := self.headers["Sec-WebSocket-Key"]:
            digest = hashlib.sha1(f"{key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest()
            self.send_header("Sec-WebSocket-Accept", base64.b64encode(digest).decode())
            self.send_header("Sec-WebSocket-Protocol", self.headers["Sec-WebSocket-Protocol"].split(",")[0])
        self.end_headers()
        if key:
            status = {"status": "Failure", "reason": "NonZeroExitCode",
                      "details": {"causes": [{"reason": "ExitCode", "message": "7"}]}}
            for message in [b"\1" + self.path.encode(), b"\3" + json.dumps(status).encode()]:
                self.wfile.write(bytes([0x82, len(message)]) + message)
            self.wfile.write(b"\x88\2\3\xe8")
        with contextlib.suppress(OSError):
            while (more := self.rfile.read1()) and not key:
                self.wfile.write(more)

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def kube():
    options = ["--no-controllers", "--requestheader-username-headers=X-Remote-User,X-User"]
    with Cluster(size=1) as masters, Kube(masters=masters, options=options) as kube:
        Client(kube.replicas[0]).create(f"{CORE}/serviceaccounts", "default")
        yield kube


@pytest.fixture
def api(kube):
    return Client(kube.replicas[0])


@pytest.fixture(scope="module")
def kubelet(kube):
    """Of the node `n` with the pod `p`. It asks for a certificate, as real ones do."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=kube.credentials / "ca.crt")
    context.load_cert_chain(kube.credentials / "apiserver.crt", kube.credentials / "apiserver.key")
    context.verify_mode = ssl.CERT_OPTIONAL
    with http.server.ThreadingHTTPServer(("", 0), Kubelet) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.left = threading.Event()
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        api = Client(kube.replicas[0])
        node(api, "n", "127.0.0.1", server.server_port)
        pod(api, "p", "n")
        yield server
        server.shutdown()


def node(api, name, address, port, type="InternalIP"):
    api.create("/api/v1/nodes", name, status={
        "addresses": [{"type": type, "address": address}],
        "declaredFeatures": ["ExtendWebSocketsToKubelet"],
        "daemonEndpoints": {"kubeletEndpoint": {"Port": port}}})
    api.barrier()


def pod(api, name, node, **status):
    spec = {"nodeName": node, "containers": [{"name": "c", "image": "i"}]}
    api.create(PODS, name, {"is": name}, spec=spec)
    status |= {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    assert api.send("PATCH", f"{PODS}/{name}/status", {"status": status})["code"] == 200
    api.barrier()


def grant(api, user, verbs, *resources):
    name = user.split(":")[-1]
    api.create(f"{RBAC}/clusterroles", name, rules=[
        {"apiGroups": [""], "verbs": verbs, "resources": resources}])
    api.create(f"{RBAC}/clusterrolebindings", name, roleRef={"kind": "ClusterRole", "name": name},
               subjects=[{"kind": "User", "name": user}])
    resource, _, subresource = resources[0].partition("/")
    question = {"spec": {"user": user, "resourceAttributes": {
        "verb": verbs[0], "resource": resource, "subresource": subresource}}}
    api.barrier()
    assert api.send("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", question)["body"]["status"]["allowed"]


def token(api, account="default", **spec):
    answer = api.send("POST", f"{CORE}/serviceaccounts/{account}/token", {"spec": spec})
    return answer["body"]["status"]["token"]


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


def stranger(kube, *certificate):
    """A client without a certificate, or with that one."""
    return Client(kube.replicas[0], trusting(kube.credentials, *certificate))


def begun(api, path, method="GET", headers={}):
    """The response, of which only the head was read."""
    api.connection.request(method, path, headers=headers)
    return api.connection.getresponse()


def web_socket(kube, path, *protocols, context=None, **options):
    return contextlib.closing(websocket.create_connection(
        f"wss://127.0.0.1:{kube.replicas[0].port}{path}", timeout=5, subprotocols=list(protocols),
        sslopt={"context": context or administrator(kube.credentials)}, http_no_proxy=["*"], **options))


def own_address():
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        if probe.connect_ex(("192.0.2.1", 9)):
            pytest.skip("this machine has no address but its loopback")
        return probe.getsockname()[0]


# The transport


def content(response):
    """Without a list's resourceVersion, which every write to the store moves, also a Lease's renewal."""
    return response.get("items", response)


def test_large_answers_are_compressed_for_those_who_ask(api):
    api.create(f"{CORE}/configmaps", "large", data={"a": "b" * 200_000})
    for path in [f"{CORE}/configmaps/large", f"{CORE}/configmaps"]:
        packed = begun(api, path, headers={"Accept-Encoding": "gzip"})
        assert packed.headers["Content-Encoding"] == "gzip"
        assert content(json.loads(gzip.decompress(packed.read()))) == content(api.read(path))
    assert begun(api, CORE, headers={"Accept-Encoding": "gzip"}).headers["Content-Encoding"] is None


def test_pretty_answers_are_indented(api):
    for path in [CORE, "/api/v1/namespaces"]:
        pretty = begun(api, path + "?pretty=true").read()
        assert pretty.startswith(b'{\n  "') and content(json.loads(pretty)) == content(api.read(path))


def test_a_body_has_a_limit_whether_it_tells_its_length_or_not(kube):
    body = b" " * (3 * 1024 * 1024 + 1)
    for sent in [body, iter([body])]:
        connection = Client(kube.replicas[0]).connection
        connection.request("POST", f"{CORE}/configmaps", sent, {"Content-Type": "application/json"})
        assert json.load(connection.getresponse())["reason"] == "RequestEntityTooLarge"


def test_health_is_told_check_by_check(api):
    for endpoint in ["healthz", "livez", "readyz"]:
        told = api.read(f"/{endpoint}?verbose&exclude=log").decode()
        assert "[+]ping ok\n" in told and "[+]log excluded: ok\n" in told and told.endswith("check passed\n")
    assert (api.read("/readyz/etcd"), api.send("GET", "/readyz/odd")["code"]) == (b"ok", 404)


def test_dry_runs_are_counted_apart(api):
    api.create(f"{CORE}/secrets?dryRun=All", "rehearsed")
    counted = [line for line in api.read("/metrics").decode().splitlines() if 'dry_run="All",code="201"' in line]
    assert [line.split()[-1] for line in counted if 'resource="secrets"' in line] == ["1"]


def test_a_watch_by_web_socket_has_a_message_for_each_event_and_answers_pings(kube, api):
    maps = f"{CORE}/configmaps"
    for name, size in [("small", 1), ("long", 100_000)]:
        api.create(maps, name, {"by": "socket"}, data={"a": "b" * size})
    path = f"{maps}?watch=1&labelSelector=by"
    with web_socket(kube, path) as watch:
        assert [json.loads(watch.recv())["object"]["metadata"]["name"] for _ in range(2)] == ["long", "small"]
        watch.ping("there?")
        assert watch.recv_data(control_frame=True) == (websocket.ABNF.OPCODE_PONG, b"there?")
        api.send("DELETE", f"{maps}/small")
        assert json.loads(watch.recv())["type"] == "DELETED"
    with web_socket(kube, path + "&timeoutSeconds=1", header={"Accept": PROTOBUF}) as watch:
        assert watch.recv().startswith(b"\x0a\x05ADDED")
        assert watch.recv_data() == (websocket.ABNF.OPCODE_CLOSE, (1000).to_bytes(2, "big"))


# Who asks


def test_anonymous_learns_of_health_and_version_alone(kube):
    nobody = stranger(kube)
    for code, paths in {
            200: ["/healthz", "/livez", "/readyz", "/version"],
            403: ["/api", "/metrics", "/openapi/v2", "/openid/v1/jwks", "/healthz/../metrics"]}.items():
        assert {path: nobody.send("GET", path)["code"] for path in paths} == dict.fromkeys(paths, code)
    master = {"Impersonate-User": "a", "Impersonate-Group": "system:masters"}
    assert nobody.send("GET", PODS, headers=master)["code"] == 403
    assert nobody.send("GET", "/version", headers=bearer("odd"))["code"] == 401


def test_a_certificate_of_another_authority_is_nobody_s(kube, tmp_path):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/O=system:masters/CN=a",
         "-keyout", tmp_path / "k", "-out", tmp_path / "c"], check=True, capture_output=True)
    assert stranger(kube, tmp_path / "c", tmp_path / "k").send("GET", PODS)["code"] == 401


def test_a_token_is_signed_by_a_published_key_and_ends_with_its_pod(kube, api):
    pod(api, "bound", "none")
    bound = {"apiVersion": "v1", "kind": "Pod", "name": "bound"}
    first, second = (token(api, boundObjectRef=bound) for _ in range(2))
    account = stranger(kube)
    user = account.send("POST", WHO, {}, headers=bearer(first))["body"]["status"]["userInfo"]
    assert user["extra"]["authentication.kubernetes.io/pod-name"] == ["bound"]
    header, claims = (json.loads(base64.urlsafe_b64decode(part + "==")) for part in first.split(".")[:2])
    assert account.read("/.well-known/openid-configuration", headers=bearer(first))["issuer"] == claims["iss"]
    keys = json.loads(account.read("/openid/v1/jwks", headers=bearer(first)))["keys"]
    assert [key["kid"] for key in keys] == [header["kid"]]
    unsigned = base64.urlsafe_b64encode(b'{"alg":"none"}').decode().strip("=") + f".{first.split('.')[1]}."
    for wrong in [unsigned, token(api, audiences=["other"])]:
        assert account.send("POST", WHO, {}, headers=bearer(wrong))["code"] == 401
    api.send("DELETE", f"{PODS}/bound?gracePeriodSeconds=0")
    api.barrier()
    assert api.send("GET", f"{PODS}/bound?resourceVersion=0")["code"] == 404
    assert account.send("POST", WHO, {}, headers=bearer(second))["code"] == 401


def test_who_may_act_as_users_may_not_join_groups(kube, api):
    api.create(f"{CORE}/serviceaccounts", "actor")
    grant(api, "system:serviceaccount:default:actor", ["impersonate"], "users")
    actor, jo = stranger(kube), bearer(token(api, "actor")) | {"Impersonate-User": "jo"}
    assert actor.send("POST", WHO, {}, headers=jo)["body"]["status"]["userInfo"]["username"] == "jo"
    for more in [{"Impersonate-Group": "system:masters"}, {"Impersonate-Uid": "1"},
                 {"Impersonate-Extra-a": "b"}, {"Impersonate-User": "system:serviceaccount:kube-system:a"}]:
        assert actor.send("POST", WHO, {}, headers=jo | more)["code"] == 403, more


def test_a_browser_shows_its_token_among_the_protocols_of_a_web_socket(kube, api, kubelet):
    api.create(f"{CORE}/serviceaccounts", "browser")
    grant(api, "system:serviceaccount:default:browser", ["get", "create"], "pods/exec")
    encoded = base64.urlsafe_b64encode(token(api, "browser").encode()).decode().strip("=")
    context = trusting(kube.credentials)
    with web_socket(kube, f"{PODS}/p/exec?command=a&stdout=1", "v4.channel.k8s.io",
                    f"base64url.bearer.authorization.k8s.io.{encoded}", context=context) as stream:
        assert stream.recv().startswith(b"\1/exec/")
    assert encoded not in str(kubelet.asked.headers)


# The ways to a kubelet


def test_logs_come_from_the_kubelet(kube, kubelet):
    assert kube.kubectl("logs", "p", "--tail=3") == "GET /containerLogs/default/p/c?tailLines=3\n"


def test_a_followed_log_comes_at_once_and_is_left_with_its_reader(api, kubelet):
    kubelet.left.clear()
    log = begun(api, f"{PODS}/p/log?follow=true")
    assert log.readline() == b"GET /containerLogs/default/p/c?follow=true\n"
    log.close()
    api.connection.close()
    assert kubelet.left.wait(10)


@pytest.mark.parametrize("protocol, decode", [
    ("binary.k8s.io", bytes), ("base64.binary.k8s.io", base64.b64decode)])
def test_a_log_can_be_followed_by_web_socket_and_is_left_with_its_reader(kube, kubelet, protocol, decode):
    kubelet.left.clear()
    with web_socket(kube, f"{PODS}/p/log?follow=true", protocol) as log:
        assert [decode(log.recv()) for _ in range(2)] == [b"", b"GET /containerLogs/default/p/c?follow=true\n"]
    assert kubelet.left.wait(10)


def test_kubectl_exec_has_the_output_and_the_exit_code(kube, kubelet):
    done = kube.run("exec", "p", "--", "z", "a b", timeout=20)
    assert (done.stdout, done.returncode) == ("/exec/default/p/c?command=z&command=a+b&error=1&output=1", 7)


@pytest.mark.parametrize("asked, told", [
    ("exec?command=a&stdin=true", "/exec/default/p/c?command=a&input=1"),
    ("attach?stdout=true&tty=true", "/attach/default/p/c?output=1&tty=1"),
    ("portforward?ports=80,81", "/portForward/default/p?port=80%2C81")])
def test_spdy_is_carried_both_ways_without_credentials(api, kubelet, asked, told):
    answer = begun(api, f"{PODS}/p/{asked}", "POST", SPDY | bearer("secret"))
    assert (answer.status, kubelet.asked.path, kubelet.asked.headers["Authorization"]) == (101, told, None)
    assert kubelet.asked.connection.getpeercert()
    with api.connection.sock as stream:
        stream.sendall(b"there and back")
        assert stream.recv(100) == b"there and back"


def test_a_kubelet_gets_no_header_of_a_front_proxy(api, kubelet):
    begun(api, f"{PODS}/p/attach?stdout=true", "POST", SPDY | {"X-User": "eve", "X-Other": "kept"})
    api.connection.close()
    assert (kubelet.asked.headers["X-User"], kubelet.asked.headers["X-Other"]) == (None, "kept")


def test_who_may_only_read_gets_into_no_container(api, kubelet):
    grant(api, "reader", ["get"], "pods/exec", "pods/attach", "pods/portforward")
    for way in ["exec", "attach", "portforward"]:
        answer = api.send("GET", f"{PODS}/p/{way}", headers=SPDY | {"Impersonate-User": "reader"})
        assert answer["code"] == 403


def test_a_kubelet_that_is_not_there_is_named(kube, api):
    node(api, "deaf", "127.0.0.1", 1)
    pod(api, "unheard", "deaf")
    pod(api, "lost", "none")
    for command in [["logs"], ["exec", "--", "a"]]:
        assert "127.0.0.1:1: connect: connection refused" in kube.refused(command[0], "unheard", *command[1:])
        assert '"none" not found' in kube.refused(command[0], "lost", *command[1:])


def test_proxies_lead_to_pods_services_and_nodes(api, kubelet):
    address, port = own_address(), kubelet.server_port
    node(api, "far", address, port)
    pod(api, "web", "far", podIP=address, podIPs=[{"ip": address}])
    api.create(f"{CORE}/services", "web", spec={"ports": [{"port": 80}]})
    api.create("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", "web",
               {"kubernetes.io/service-name": "web"}, addressType="IPv4", ports=[{"port": port}], endpoints=[
               {"addresses": [address], "targetRef": {"kind": "Pod", "namespace": "default", "name": "web"}}])
    api.barrier()
    for way in [f"{PODS}/https:web:{port}", f"{CORE}/services/https:web:80", "/api/v1/nodes/far"]:
        assert api.send("PUT", f"{way}/proxy/a%20b/?c", b"d")["body"] == b"PUT /a%20b/?c d\n"
        assert bool(kubelet.asked.connection.getpeercert()) == ("nodes" in way)


@pytest.mark.parametrize("type, address", [("InternalIP", "127.0.0.1"), ("Hostname", "localhost")])
def test_a_node_does_not_lead_the_server_to_itself(kube, api, type, address):
    """CVE-2022-3294: the server would ask itself, with the certificate that it shows to kubelets."""
    node(api, type.lower(), address, kube.replicas[0].port, type)
    answer = api.send("POST", f"/api/v1/nodes/{type.lower()}/proxy{WHO}", {})
    assert answer["code"] == 400, answer


# Pods


def test_an_eviction_takes_from_the_budget_or_waits(api):
    budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets"
    for name in "ab":
        pod(api, name, "none")
    api.create(budgets, "one", spec={"maxUnavailable": 1, "selector": {
        "matchExpressions": [{"key": "is", "operator": "In", "values": ["a", "b"]}]}})

    def evict(name, query="", **metadata):
        body = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name, **metadata}}
        return api.send("POST", f"{PODS}/{name}/eviction{query}", body)["code"]

    api.barrier()
    assert evict("a", "?dryRun=All") == 429
    api.send("PATCH", f"{budgets}/one/status", {"status": {"observedGeneration": 1, "disruptionsAllowed": 1}})
    api.barrier()
    assert evict("b", "?dryRun=All") == 201
    assert [evict("a"), evict("a"), evict("b")] == [201, 201, 429]
    assert list(api.read(f"{budgets}/one")["status"]["disruptedPods"]) == ["a"]
    assert ["deletionTimestamp" in api.read(f"{PODS}/{name}")["metadata"] for name in "ab"] == [True, False]
    assert evict("b", namespace="other") == api.send("POST", f"{PODS}/b/eviction")["code"] == 400


@pytest.mark.parametrize("subresource", ["resize", "ephemeralcontainers", "status"])
def test_a_subresource_changes_only_its_part_of_a_pod(api, subresource):
    pod(api, subresource, "none")
    before = api.read(f"{PODS}/{subresource}")["spec"]
    change = {"activeDeadlineSeconds": 1, "containers": [{"name": "c", "image": "other"}]}
    api.send("PATCH", f"{PODS}/{subresource}/{subresource}", {"spec": change}, STRATEGIC)
    assert api.read(f"{PODS}/{subresource}")["spec"] == before
