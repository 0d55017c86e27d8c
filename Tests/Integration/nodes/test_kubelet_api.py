"""Logs, streams and proxies into real containers, through the API server and the kubelet."""

import contextlib
import hashlib
import http.client
import os
import pty
import re
import select
import signal
import socket
import ssl
import subprocess
import termios
import time

import pytest

from kube import KUBECTL
from real_nodes import DEMO, KUBERNETES_BIN, UPSTREAM_NODE, RealCluster, wait_for

pytestmark = pytest.mark.real_nodes

# kubectl falls back to SPDY without a word, so tests check in its log which one it used.
TRANSPORTS = ["websocket", "spdy"]
SERVER = """
mkdir /site; echo '<a href="/next">next</a>' > /site/index.html; httpd -p 8000 -h /site
nc -ll -p 7000 -e sh -c 'head -c 1048576 | sha256sum' &
until netstat -ltn | grep -q :7000; do sleep 0.05; done
echo one; echo two; echo three; exec sleep 3600
"""


def create_pod(cluster, name, script, **container):
    manifest = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name},
        "spec": {
            "nodeName": "node-1",
            "restartPolicy": "Never",
            "terminationGracePeriodSeconds": 0,
            "containers": [
                {
                    "name": "main",
                    "image": DEMO,
                    "imagePullPolicy": "Never",
                    "command": ["sh", "-c", script],
                    **container,
                }
            ],
        },
    }
    status, body = cluster.api("POST", f"/api/v1/namespaces/{cluster.namespace}/pods", manifest)
    assert status == 201, body


@pytest.fixture(scope="module", params=["tern", pytest.param("upstream", marks=pytest.mark.slow)])
def nodes(request):
    """Tern's kubelet translates WebSocket v5 itself. For upstream's 1.34 the API server has to."""
    if request.param == "tern":
        yield request.getfixturevalue("real_cluster")
        return
    if not (KUBERNETES_BIN / "kubelet").exists():
        pytest.skip(f"no kubelet in {KUBERNETES_BIN}")
    with RealCluster(nodes=1, commands={"node-1": UPSTREAM_NODE}) as cluster:
        yield cluster


@pytest.fixture(scope="module")
def cluster(nodes):
    cluster = nodes.in_namespace("kubelet-api")
    cluster.api("POST", "/api/v1/namespaces", {"metadata": {"name": cluster.namespace}})
    wait_for(lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt"))
    create_pod(cluster, "server", SERVER)
    create_pod(cluster, "talker", "echo first; until [ -e /go ]; do sleep 0.1; done; echo last")
    for transport in TRANSPORTS:
        create_pod(cluster, f"echo-{transport}", "tr a-z A-Z", stdin=True, stdinOnce=True)
    for pod in cluster.get("pods")["items"]:
        cluster.wait_ready(pod["metadata"]["name"])
    wait_for(lambda: "three" in cluster.get("pods/server/log"))
    yield cluster
    cluster.api("DELETE", f"/api/v1/namespaces/{cluster.namespace}")


@pytest.fixture(params=TRANSPORTS)
def transport(request):
    return request.param


@contextlib.contextmanager
def streaming(cluster, transport, *arguments, **streams):
    """A running kubectl that uses this transport."""
    enabled = str(transport == "websocket").lower()
    variables = {"KUBECTL_REMOTE_COMMAND_WEBSOCKETS": enabled, "KUBECTL_PORT_FORWARD_WEBSOCKETS": enabled}
    streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **streams}
    # Started without nsenter, which would not pass signals on.
    with cluster.network():
        line = [KUBECTL, "--namespace", cluster.namespace, *arguments]
        process = subprocess.Popen(line, env={**cluster.environment, **variables}, **streams)
    with process:
        try:
            yield process
        finally:
            process.kill()


def run(cluster, transport, *arguments, input=b""):
    with streaming(cluster, transport, "-v=6", *arguments) as process:
        output, errors = process.communicate(input, timeout=60)
    upgrades = set(re.findall(rb'verb="(\w+)" url="[^"]*/(?:exec|attach)\?', errors))
    assert (b"POST" in upgrades) == (transport == "spdy"), errors
    return process.returncode, output, errors


def read_until(descriptor, pattern):
    data, deadline = b"", time.monotonic() + 30
    while not (match := re.search(pattern, data)):
        assert select.select([descriptor], [], [], max(0, deadline - time.monotonic()))[0], data
        more = os.read(descriptor, 4096)
        assert more, data
        data += more
    return match


def test_logs_are_filtered(cluster):
    assert cluster.kubectl("logs", "server") == "one\ntwo\nthree\n"
    assert cluster.kubectl("logs", "server", "--tail=1") == "three\n"
    assert cluster.kubectl("logs", "server", "--limit-bytes=5", "--since=1h") == "one\nt"
    assert re.fullmatch(
        r"\S+\.\d{9}\S+ three\n", cluster.kubectl("logs", "server", "--tail=1", "--timestamps")
    )


def test_a_followed_log_ends_with_its_container(cluster):
    with streaming(cluster, "spdy", "logs", "-f", "talker") as process:
        read_until(process.stdout.fileno(), b"first\n")
        run(cluster, "spdy", "exec", "talker", "--", "touch", "/go")
        assert process.communicate(timeout=30)[0] == b"last\n"
        assert process.returncode == 0


def test_exec_closes_stdin_and_returns_the_exit_code(cluster, transport):
    script = "wc -c; echo to-$((1 + 1)) >&2; exit 7"
    code, output, errors = run(
        cluster, transport, "exec", "-i", "server", "--", "sh", "-c", script, input=b"12345"
    )
    assert (code, output.strip()) == (7, b"5")
    assert b"to-2" in errors


def test_exec_has_a_terminal_that_follows_the_window(cluster, transport):
    terminal, device = pty.openpty()
    termios.tcsetwinsize(terminal, (30, 100))
    script = """
        for size in "30 100" "40 120"; do
          until [ "$(stty size)" = "$size" ]; do sleep 0.05; done; echo $size
        done
        read code; exit $code"""
    with streaming(
        cluster,
        transport,
        "exec",
        "-it",
        "server",
        "--",
        "sh",
        "-c",
        script,
        stdin=device,
        stdout=device,
        stderr=device,
    ) as process:
        read_until(terminal, b"30 100")
        termios.tcsetwinsize(terminal, (40, 120))
        process.send_signal(signal.SIGWINCH)
        read_until(terminal, b"40 120")
        os.write(terminal, b"3\r")
        assert process.wait(30) == 3
    os.close(terminal)
    os.close(device)


def test_a_large_file_is_copied_intact(cluster, transport, tmp_path):
    data = os.urandom(8 << 20)
    (tmp_path / "sent").write_bytes(data)
    for source, target in [
        (tmp_path / "sent", f"server:/{transport}"),
        (f"server:/{transport}", tmp_path / "back"),
    ]:
        code, _, errors = run(cluster, transport, "cp", str(source), str(target))
        assert code == 0, errors
    assert hashlib.sha256((tmp_path / "back").read_bytes()).digest() == hashlib.sha256(data).digest()


def test_attach_reaches_the_main_process(cluster, transport):
    run(cluster, transport, "attach", "-i", f"echo-{transport}", input=b"hello\n")
    assert cluster.kubectl("logs", "-f", f"echo-{transport}") == "HELLO\n"


def test_a_port_is_forwarded(cluster, transport):
    data = os.urandom(1 << 20)
    with streaming(cluster, transport, "-v=6", "port-forward", "server", ":7000") as process:
        port = int(read_until(process.stdout.fileno(), rb"127\.0\.0\.1:(\d+) ")[1])
        for _ in range(2):
            with cluster.network(), socket.create_connection(("127.0.0.1", port), 30) as connection:
                connection.sendall(data)
                assert connection.makefile().read(64) == hashlib.sha256(data).hexdigest()
        process.kill()
        assert (b'verb="POST"' in process.stderr.read()) == (transport == "spdy")


def test_debug_attaches_to_a_new_container(cluster):
    code, _, errors = run(
        cluster,
        "websocket",
        "debug",
        "-i",
        "server",
        "--container=debugger",
        "--target=main",
        "--profile=general",
        f"--image={DEMO}",
        "--image-pull-policy=Never",
        "--",
        "sh",
        input=b"pidof httpd; exit\n",
    )
    assert code == 0, errors
    assert re.fullmatch(r"\d+\n", cluster.kubectl("logs", "-f", "server", "-c", "debugger"))


def test_proxies_reach_the_pod_and_the_kubelet(cluster):
    pod = f"/api/v1/namespaces/{cluster.namespace}/pods/server:8000/proxy"
    assert cluster.get(f"{pod}/index.html") == f'<a href="{pod}/next">next</a>\n'
    node = "/api/v1/nodes/node-1/proxy"
    assert cluster.get(f"{node}/healthz") == "ok"
    listed = cluster.get(f"{node}/pods")["items"]
    assert "server" in [item["metadata"]["name"] for item in listed]
    summary = cluster.get(f"{node}/stats/summary")
    assert summary["node"]["memory"]["workingSetBytes"] > 0
    assert "node_cpu_usage_seconds_total " in cluster.get(f"{node}/metrics/resource")


def test_the_kubelet_reviews_tokens_and_access(cluster):
    def status(path, token=None):
        # The kubelet's certificate is not the subject here.
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        connection = http.client.HTTPSConnection(
            cluster.address("node-1"), 10250, timeout=30, context=context
        )
        with cluster.network(), contextlib.closing(connection):
            connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
            return connection.getresponse().status

    cluster.kubectl("create", "clusterrole", "node-metrics", "--verb=get", "--resource=nodes/metrics")
    cluster.kubectl(
        "create",
        "clusterrolebinding",
        "node-metrics",
        "--clusterrole=node-metrics",
        f"--serviceaccount={cluster.namespace}:default",
    )
    # The kubelet caches a denial, so the binding has to be in force first.
    user = f"--as=system:serviceaccount:{cluster.namespace}:default"
    cluster.barrier()
    cluster.kubectl("auth", "can-i", "get", "nodes", "--subresource=metrics", user)
    token = cluster.kubectl("create", "token", "default").strip()
    assert [status("/metrics/resource", each) for each in [None, "wrong", token]] == [401, 401, 200]
    assert status("/pods", token) == 403
