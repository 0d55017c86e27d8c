"""What arrives when a connection closes: at the API server, through the balancer, and on a master's ports."""

import http.client
import json
import socket
import subprocess
import time

import pytest

from cluster import Cluster, free_ports, tern_binary
from kube import Kube, administrator
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

CONFIGMAPS = "/api/v1/namespaces/default/configmaps"


@pytest.fixture(scope="module")
def kube():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        yield kube


@pytest.fixture(scope="module")
def balancer_port(kube):
    [port] = free_ports(1)
    servers = f"127.0.0.1:{kube.replicas[0].port}"
    command = [tern_binary(), "balance", "--listen", f"127.0.0.1:{port}", "--servers", servers]

    def is_listening():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with subprocess.Popen(command) as balancer:
        try:
            eventually(is_listening)
            yield port
        finally:
            balancer.kill()


def test_a_late_reader_gets_a_large_list_before_the_close(kube, balancer_port):
    """The list is larger than what an anonymous connection may buffer."""
    for index in range(12):
        Client(kube.replicas[0]).create(CONFIGMAPS, f"large-{index}", data={"v": "x" * 900_000})

    for port in [kube.replicas[0].port, balancer_port]:
        connection = http.client.HTTPSConnection("127.0.0.1", port, context=administrator(kube.credentials))
        connection.request("GET", CONFIGMAPS, headers={"Connection": "close"})
        response = connection.getresponse()
        time.sleep(0.5)

        assert (
            sum(item["metadata"]["name"].startswith("large-") for item in json.load(response)["items"]) == 12
        )


def test_an_early_refusal_arrives_behind_a_large_upload(kube, balancer_port):
    for port in [kube.replicas[0].port, balancer_port]:
        connection = http.client.HTTPSConnection("127.0.0.1", port, context=administrator(kube.credentials))

        connection.request("POST", CONFIGMAPS, b" " * (20 << 20), {"Content-Type": "application/json"})

        assert connection.getresponse().status == 413


@pytest.mark.parametrize("port_name", ["client", "metrics"])
@pytest.mark.parametrize(
    "request_bytes, status",
    [
        (b"GET /health HTTP/1.0\r\n\r\n", b"200"),
        (b"POST /health HTTP/1.1\r\nContent-Length: 9000000\r\n\r\n" + b"x" * 9_000_000, b"405"),
    ],
    ids=["get", "upload"],
)
def test_a_master_responds_to_a_client_that_has_closed_its_output(kube, port_name, request_bytes, status):
    port = getattr(kube.masters.members[0], port_name)
    with socket.create_connection(("127.0.0.1", port), timeout=30) as connection:
        connection.sendall(request_bytes)
        connection.shutdown(socket.SHUT_WR)

        assert connection.makefile("rb").read().startswith(b"HTTP/1.1 " + status)
