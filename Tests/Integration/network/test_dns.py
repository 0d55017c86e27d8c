"""`tern dns` through restarts, hangs, outages of the API and lost datagrams. All of it runs on loopback."""

import contextlib
import itertools
import json
import os
import signal
import socket
import socketserver
import struct
import threading
import time
import urllib.request
from pathlib import Path

import pytest

from cluster import free_ports, tern_binary
from control_plane import ControlPlane
from polling import eventually

pytestmark = pytest.mark.tern

KUBERNETES = "kubernetes.default.svc.cluster.local"
UNAVAILABLE = "tern.dev/DNSUnavailable"


@pytest.fixture(scope="module")
def plane():
    with ControlPlane(components=None, nodes=0) as plane:
        yield plane


def udp_socket():
    made = socket.socket(type=socket.SOCK_DGRAM)
    made.settimeout(30)
    return made


def query(name):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack("!6H", 7, 0x100, 1, 0, 0, 0) + labels + b"\0\0\1\0\1"


def resolves(port):
    with udp_socket() as client:
        client.connect(("127.0.0.1", port))
        client.send(query(KUBERNETES))
        try:
            return client.recv(512).endswith(socket.inet_aton("10.96.0.1"))
        except ConnectionRefusedError:
            return False


def dns_flags(port, metrics=0):
    ports = [f"--port={port}", f"--metrics-port={metrics}"]
    return ["--bind-address=127.0.0.1", *ports, "--resolv-conf=/dev/null"]


def start(plane, command, directory, *flags):
    common = [f"--kubeconfig={plane.kubeconfigs['admin']}", "--hostname-override=a", f"--run-dir={directory}"]
    return plane.run(command, tern_binary(), command, *common, *flags)


def start_node(plane, directory, port):
    """The proxy is there because a DNS server that is the only component ends with `tern node`."""
    proxy = [
        "--proxy-mode=userspace",
        "--healthz-bind-address=127.0.0.1:0",
        "--metrics-bind-address=127.0.0.1:0",
    ]
    # Without an API server it changes nothing on the machine.
    proxy.append(f"--master=https://127.0.0.1:{free_ports(1)[0]}")
    flags = [f"--dns-arg={flag}" for flag in dns_flags(port)] + [f"--proxy-arg={flag}" for flag in proxy]
    return start(plane, "node", directory, "--without=kubelet,node-network", *flags)


def server_of(directory):
    """The process that has taken over, or an empty string."""
    file = directory / "dns/dns-lock/tern.pid"
    return file.read_text().strip() if file.exists() else ""


def stop_node(node, directory):
    server = server_of(directory)
    node.process.send_signal(signal.SIGINT)
    assert node.process.wait(30) == 0 and not Path("/proc", server).exists()


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_no_query_fails_while_the_node_restarts(plane, tmp_path, number):
    port = free_ports(1)[0]
    node = start_node(plane, tmp_path, port)
    first = eventually(lambda: resolves(port) and server_of(tmp_path), 90, plane.logs)

    node.process.send_signal(number)
    node.process.wait(30)
    results = [resolves(port)]
    node = start_node(plane, tmp_path, port)

    def is_replaced():
        results.extend(resolves(port) for _ in range(50))
        return server_of(tmp_path) not in ("", first)

    eventually(is_replaced, 90, plane.logs)
    stop_node(node, tmp_path)
    assert all(results)


@pytest.mark.slow
def test_a_server_that_hangs_is_replaced(plane, tmp_path):
    port = free_ports(1)[0]
    node = start_node(plane, tmp_path, port)
    first = eventually(lambda: resolves(port) and server_of(tmp_path), 90, plane.logs)

    os.kill(int(first), signal.SIGSTOP)

    eventually(lambda: server_of(tmp_path) not in ("", first), 90, plane.logs)
    assert resolves(port) and "dns hangs" in node.log.read_text()
    stop_node(node, tmp_path)


def test_names_resolve_while_the_metrics_port_is_taken(plane, tmp_path):
    port, metrics = free_ports(2)

    def page():
        with urllib.request.urlopen(f"http://127.0.0.1:{metrics}/metrics", timeout=30) as response:
            return response.read().decode()

    with socket.create_server(("127.0.0.1", metrics)):
        server = start(plane, "dns", tmp_path, *dns_flags(port, metrics))
        eventually(lambda: "cannot serve metrics" in server.log.read_text(), 90, plane.logs)
        eventually(lambda: resolves(port), 90, plane.logs)

    assert 'rcode="NOERROR"' in eventually(page, 90, plane.logs, ignoring=(OSError,))
    server.kill()


def test_names_resolve_after_a_start_without_an_api_server(plane, tmp_path):
    port, dead = free_ports(2)
    server, saved = start(plane, "dns", tmp_path, *dns_flags(port)), tmp_path / "zone.json"
    eventually(lambda: saved.exists() and "10.96.0.1" in saved.read_text(), 90, plane.logs)
    server.kill()

    start(plane, "dns", tmp_path, *dns_flags(port), f"--master=https://127.0.0.1:{dead}")

    eventually(lambda: resolves(port), 90, plane.logs)


@pytest.mark.slow
def test_a_server_without_a_zone_does_not_take_over(plane, tmp_path):
    port, dead = free_ports(2)
    first, saved = start(plane, "dns", tmp_path, *dns_flags(port)), tmp_path / "zone.json"
    eventually(lambda: saved.exists() and "10.96.0.1" in saved.read_text(), 90, plane.logs)
    saved.unlink()

    second = start(plane, "dns", tmp_path, *dns_flags(port), f"--master=https://127.0.0.1:{dead}")

    eventually(lambda: "has not been read yet" in second.log.read_text(), 90, plane.logs)
    assert f"process {first.process.pid} keeps answering" in second.log.read_text()
    assert (tmp_path / "standby-lock/tern.pid").read_text().strip() == str(second.process.pid)
    assert all(resolves(port) for _ in range(20))


@pytest.mark.parametrize("recovers", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_the_node_reports_a_server_that_keeps_failing(plane, tmp_path, recovers):
    def conditions():
        return {each["type"]: each["status"] for each in plane.api.done("GET", path)["status"]["conditions"]}

    path, status = "/api/v1/nodes/a", {"conditions": [{"type": "Other", "status": "True"}]}
    plane.api.done("POST", "/api/v1/nodes", {"metadata": {"name": "a"}, "status": status})
    with udp_socket() as occupant:
        occupant.bind(("127.0.0.1", 0))
        node = start_node(plane, tmp_path, occupant.getsockname()[1])

        eventually(lambda: conditions() == {"Other": "True", UNAVAILABLE: "True"}, 90, plane.logs)

    if recovers:
        eventually(lambda: conditions()[UNAVAILABLE] == "False", 90, plane.logs)
    node.process.send_signal(signal.SIGINT)
    assert node.process.wait(30) == 0
    plane.api.done("DELETE", path)


def test_a_lost_datagram_is_sent_again(plane, tmp_path):
    port = free_ports(1)[0]
    with udp_socket() as upstream, udp_socket() as client:
        upstream.bind(("127.0.0.1", 0))
        start(plane, "dns", tmp_path, *dns_flags(port), f"--upstream=127.0.0.1:{upstream.getsockname()[1]}")
        eventually(lambda: resolves(port), 90, plane.logs)

        client.sendto(query("example.test"), ("127.0.0.1", port))
        lost = upstream.recv(512)
        again, sender = upstream.recvfrom(512)
        upstream.sendto(again[:2] + b"\x81\x80" + again[4:], sender)

        assert again == lost and client.recv(512)[:4] == b"\0\7\x81\x80"


@contextlib.contextmanager
def name_server(address):
    """Gives every name the attribute `address`, and is silent while that is None."""

    def respond(request, client, server):
        (asked, listener), address = request, server.address
        if address:
            record = struct.pack("!3HIH", 0xC00C, 1, 1, 300, 4) + socket.inet_aton(address)
            listener.sendto(asked[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + asked[12:] + record, client)

    with socketserver.UDPServer(("127.0.0.1", 0), respond) as server:
        server.address, server.endpoint = address, f"127.0.0.1:{server.server_address[1]}"
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        try:
            yield server
        finally:
            server.shutdown()


def address_of(name, port):
    with udp_socket() as client:
        client.sendto(query(name), ("127.0.0.1", port))
        response = client.recv(512)
        return socket.inet_ntoa(response[-4:]) if response[7] else None


def test_the_first_server_is_used_again_when_it_is_back_and_its_responses_are_cached(plane, tmp_path):
    port, names = free_ports(1)[0], (f"n{number}.test" for number in itertools.count())

    def is_passed_over():
        begun = time.monotonic()
        return address_of(next(names), port) == "192.0.2.2" and time.monotonic() - begun < 1.5

    with name_server(None) as first, name_server("192.0.2.2") as second:
        flags = [f"--upstream={first.endpoint},{second.endpoint}", "--cache-ttl=5m"]
        start(plane, "dns", tmp_path, *dns_flags(port), *flags)
        eventually(lambda: resolves(port) and is_passed_over(), 90, plane.logs)

        first.address = "192.0.2.1"

        eventually(lambda: address_of("n0.test", port) == "192.0.2.1", 90, plane.logs)
    assert address_of("n0.test", port) == "192.0.2.1"


def test_the_second_servers_response_is_cached_while_the_first_counts_as_up(plane, tmp_path):
    port = free_ports(1)[0]
    with udp_socket() as first, udp_socket() as client, name_server("192.0.2.2") as second:
        first.bind(("127.0.0.1", 0))
        flags = [f"--upstream=127.0.0.1:{first.getsockname()[1]},{second.endpoint}", "--cache-ttl=5m"]
        start(plane, "dns", tmp_path, *dns_flags(port), *flags)
        eventually(lambda: resolves(port), 90, plane.logs)
        client.sendto(query("example.test"), ("127.0.0.1", port))
        asked, sender = first.recvfrom(512)
        first.sendto(asked[:2] + b"\x81\x85" + asked[4:], sender)
        assert client.recv(512).endswith(socket.inet_aton("192.0.2.2"))

        second.address = "192.0.2.3"

        assert address_of("example.test", port) == "192.0.2.2"


def test_stub_domains_and_hosts_outlast_a_mistake_and_a_restart(plane, tmp_path):
    port, system = free_ports(1)[0], "/api/v1/namespaces/kube-system"
    server, saved = start(plane, "dns", tmp_path, *dns_flags(port)), tmp_path / "zone.json"
    with name_server("192.0.2.1") as stub:
        data = {"stubDomains": json.dumps({"corp.test": [stub.endpoint]}), "hosts": "192.0.2.9 nas.test"}
        config = {"metadata": {"name": "kube-dns"}, "data": data}
        plane.api.done("POST", f"{system}/configmaps", config)
        eventually(lambda: saved.exists() and "nas.test" in saved.read_text(), 90, plane.logs)

        mistakes = {"stubDomains": "{", "hosts": "nas.test"}
        plane.api.done("PUT", f"{system}/configmaps/kube-dns", config | {"data": mistakes})
        server.kill()
        start(plane, "dns", tmp_path, *dns_flags(port))

        eventually(lambda: resolves(port), 90, plane.logs)
        found = [address_of(name, port) for name in ("a.corp.test", "nas.test", "other.test")]
        assert found == ["192.0.2.1", "192.0.2.9", None]
    eventually(lambda: "hosts: line 1" in str(plane.items(f"{system}/events")), 90, plane.logs)
    plane.api.done("DELETE", f"{system}/configmaps/kube-dns")
    eventually(lambda: address_of("nas.test", port) is None, 90, plane.logs)
