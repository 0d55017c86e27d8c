"""`tern balance` fails no request when a server pauses, or when it hands its floating address over."""

import contextlib
import http.client
import json
import os
import shutil
import subprocess
import time

import pytest

from cluster import free_ports, tern_binary
from kube import KUBECTL, Kube, administrator
from polling import eventually
from process_pause import paused
from proxy_node import Namespace

pytestmark = [
    pytest.mark.tern,
    pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("ip"), reason="needs root and ip"),
]

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
BODY = json.dumps({"metadata": {"generateName": "drained-"}}).encode()
HEADERS = {"Content-Type": "application/json", "Content-Length": str(len(BODY))}
FLOATING = "10.0.0.10:8443"


@pytest.fixture(scope="module")
def kube():
    namespace = Namespace()
    namespace.run("ip", "link", "add", "near", "up", "type", "veth", "peer", "name", "far")
    namespace.run("ip", "link", "set", "far", "up")
    namespace.run("ip", "address", "add", "10.0.0.11/24", "dev", "near")
    with namespace.entered(), Kube(replicas=2, options=["--no-controllers"]) as kube:
        yield kube
    os.close(namespace.descriptor)


@contextlib.contextmanager
def running(*command):
    with subprocess.Popen(command) as process:
        try:
            yield process
        finally:
            process.kill()


def balancer(kube, *flags):
    servers = ",".join(f"127.0.0.1:{replica.port}" for replica in kube.replicas)
    return running(tern_binary(), "balance", f"--servers={servers}", *flags)


def is_served(connection):
    connection.close()
    connection.request("GET", "/livez/ping")
    return connection.getresponse().read() == b"ok"


def test_a_paused_server_gets_no_new_connection_and_fails_no_write(kube):
    (port,) = free_ports(1)
    context = administrator(kube.credentials)
    clients = [http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=60) for _ in range(6)]
    kept, new = clients[:2], clients[2:]
    with balancer(kube, f"--listen=127.0.0.1:{port}", "--reset-timeout=1m"):
        # Connections go to the servers in turn.
        for client in kept:
            eventually(lambda client=client: is_served(client), ignoring=(ConnectionRefusedError,))

        with paused(kube.replicas[0]):
            for client in kept:
                client.request("POST", CONFIG_MAPS, BODY, HEADERS)
            assert all(map(is_served, new))

        assert [client.getresponse().status for client in kept] == [201, 201]


@pytest.mark.parametrize("servers_stall", [False, True])
def test_a_handover_ends_a_watch_and_completes_the_write_on_its_http2_connection(kube, servers_stall):
    (port,) = free_ports(1)
    watcher, writer = (http.client.HTTPConnection("127.0.0.1", port, timeout=60) for _ in range(2))
    flags = ["--floating", f"--listen={FLOATING}", f"--etcd-servers={kube.masters.endpoints}"]
    target = [
        f"--kubeconfig={kube.kubeconfig}",
        f"--server=https://{FLOATING}",
        "--tls-server-name=kubernetes",
    ]
    with balancer(kube, *flags) as holder, running(KUBECTL, "proxy", f"--port={port}", *target):
        eventually(lambda: subprocess.check_output(["ip", "address", "show", "to", "10.0.0.10"]))
        eventually(lambda: is_served(watcher), ignoring=(ConnectionRefusedError,))
        watcher.request("GET", CONFIG_MAPS + "?watch=1")
        watch = watcher.getresponse()
        # The proxy asks for the body when it has passed the head on.
        writer.request("POST", CONFIG_MAPS, headers={**HEADERS, "Expect": "100-continue"})
        assert writer.sock.recv(100).startswith(b"HTTP/1.1 100 ")
        # To the balancer, the watch's event looks like the response to the write.
        kube.kubectl("create", "configmap", f"event-{int(servers_stall)}")

        with paused(*(kube.replicas if servers_stall else [])):
            holder.terminate()
            # The length of the stall. A balancer that took these servers for kube-apiserver would have closed
            # the connection 700 ms after the event.
            time.sleep(0.8 if servers_stall else 0)
        watch.read()
        # Longer than a balancer that guesses would leave the connection open.
        time.sleep(1)
        writer.send(BODY)

        assert writer.getresponse().status == 201
        assert holder.wait(60) == 0
