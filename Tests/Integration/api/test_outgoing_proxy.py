"""Calls through a forward proxy, which is a mock on loopback that leads only to the test's own servers."""

import base64
import contextlib
import json
import select
import socket
import socketserver
import subprocess
import threading

import pytest
import yaml

from cluster import tern_binary
from kube import Kube
from polling import eventually
from webhook_server import WebhookServer, allow, call_through_admission

pytestmark = pytest.mark.tern


class Tunnel(socketserver.StreamRequestHandler):
    def handle(self):
        if self.rfile.peek(1)[:1] == b"\5":
            self.rfile.read(3)
            self.wfile.write(b"\5\0")
            request = self.rfile.read(self.rfile.read(5)[4] + 2)
            head, granted = f"SOCKS {request[:-2].decode()}", b"\5\0\0\1" + bytes(6)
        else:
            head = b"\n".join(iter(lambda: self.rfile.readline().strip(), b"")).decode()
            granted = b"HTTP/1.1 200 OK\r\n\r\n"
        self.server.asked.append(head)
        if "denied" in head:
            self.wfile.write(b"HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
            return
        with socket.create_connection(("127.0.0.1", self.server.target)) as far, contextlib.suppress(OSError):
            self.wfile.write(granted)
            other = {far: self.request, self.request: far}
            while data := (source := select.select(other, [], [])[0][0]).recv(65536):
                other[source].sendall(data)


@contextlib.contextmanager
def proxy_to(port, tls=None):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Tunnel) as server:
        server.daemon_threads, server.target, server.asked = True, port, []
        server.authority = f"127.0.0.1:{server.server_address[1]}"
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


@pytest.fixture(scope="module")
def webhook():
    with WebhookServer({"*": allow}, names=["*.invalid"]) as server:
        yield server


@pytest.fixture(scope="module")
def proxy(webhook):
    with proxy_to(webhook.port) as server:
        yield server


@pytest.fixture(scope="module")
def kube(proxy):
    kube = Kube(
        options=["--no-controllers", "--oidc-issuer-url=https://denied.invalid:444", "--oidc-client-id=a"]
    )
    variables = {"HTTPS_PROXY": f"http://u:p%40@{proxy.authority}", "NO_PROXY": "other.invalid"}
    kube.replicas[0].environment.update(variables)
    with kube:
        yield kube


def call(kube, webhook, url):
    return call_through_admission(kube, {"url": url, "caBundle": webhook.ca_bundle})


def test_a_webhook_is_called_through_the_proxy_which_alone_gets_the_password(kube, webhook, proxy):
    assert call(kube, webhook, "https://hook.invalid/first") == ""

    [head] = [head for head in proxy.asked if head.startswith("CONNECT hook.invalid:443 ")]
    assert "Proxy-Authorization: Basic dTpwQA==" in head
    assert "proxy-authorization" not in webhook.calls("/first")[0].headers


def test_the_name_is_verified_inside_the_tunnel(kube, webhook):
    assert call(kube, webhook, "https://Rooted.invalid.") == ""
    assert "hostname mismatch" in call(kube, webhook, "https://two.labels.invalid")


def test_loopback_is_direct(kube, webhook, proxy):
    assert call(kube, webhook, webhook.url) == ""
    assert not [head for head in proxy.asked if "127.0.0.1" in head]


def test_a_refusal_names_the_proxy(kube, webhook, proxy):
    failure = call(kube, webhook, "https://denied.invalid")

    assert f'through the proxy {proxy.authority}: it responded with "HTTP/1.1 403 Forbidden"' in failure


def test_an_issuer_is_asked_through_the_proxy(kube, proxy):
    eventually(lambda: any(head.startswith("CONNECT denied.invalid:444 ") for head in proxy.asked))


def list_tokens(kube, webhook, file, server, proxy_url):
    config = yaml.safe_load(kube.kubeconfig.read_text())
    bundle = base64.b64encode(
        (kube.credentials / "ca.crt").read_bytes() + webhook.ca_file.read_bytes()
    ).decode()
    config["clusters"][0]["cluster"] = {
        "server": server,
        "proxy-url": proxy_url,
        "certificate-authority-data": bundle,
    }
    file.write_text(json.dumps(config))
    return subprocess.run([tern_binary(), "token", "list", f"--kubeconfig={file}"], check=False).returncode


@pytest.mark.parametrize("scheme", ["http", "https", "socks5"])
def test_a_kubeconfig_names_a_proxy(kube, webhook, tmp_path, scheme):
    port = kube.replicas[0].port
    with proxy_to(port, webhook.tls if scheme == "https" else None) as proxy:
        code = list_tokens(
            kube, webhook, tmp_path / "config", f"https://localhost:{port}", f"{scheme}://{proxy.authority}"
        )

    assert code == 0
    assert proxy.asked[0].startswith(
        "SOCKS localhost" if scheme == "socks5" else f"CONNECT localhost:{port} "
    )


def test_plain_http_is_sent_in_absolute_form(kube, webhook, tmp_path):
    with proxy_to(webhook.port) as proxy:
        list_tokens(
            kube, webhook, tmp_path / "config", "http://denied.invalid", f"http://u:p%40@{proxy.authority}"
        )

    assert proxy.asked[0].startswith("GET http://denied.invalid/api/v1/")
    assert "Basic dTpwQA==" in proxy.asked[0]
