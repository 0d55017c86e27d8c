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
from isolation import HAS_NAMESPACE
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
def name_server(address, at=("127.0.0.1", 0)):
    """Gives every name the attribute `address`, and is silent while that is None."""

    def respond(request, client, server):
        (asked, listener), address = request, server.address
        if address:
            record = struct.pack("!3HIH", 0xC00C, 1, 1, 300, 4) + socket.inet_aton(address)
            header, question = struct.pack("!5H", 0x8180, 1, 1, 0, 0), asked[12 : asked.index(0, 12) + 5]
            listener.sendto(asked[:2] + header + question + record, client)

    with socketserver.UDPServer(at, respond) as server:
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


def test_a_stub_domains_server_with_an_outside_name_is_found_once_that_resolves(
    plane, tmp_path, pytestconfig
):
    if not pytestconfig.stash.get(HAS_NAMESPACE, False):
        pytest.skip("needs port 53 in a network namespace")
    port, configs = free_ports(1)[0], "/api/v1/namespaces/kube-system/configmaps"
    data = {"stubDomains": json.dumps({"corp.test": ["ns.example.test"]})}
    plane.api.done("POST", configs, {"metadata": {"name": "kube-dns"}, "data": data})
    with name_server(None) as upstream, name_server("192.0.2.1", at=("127.0.0.7", 53)):
        server = start(plane, "dns", tmp_path, *dns_flags(port), f"--upstream={upstream.endpoint}")
        eventually(lambda: resolves(port) and "no response from" in server.log.read_text(), 90, plane.logs)
        assert address_of("a.corp.test", port) is None

        upstream.address = "127.0.0.7"

        eventually(lambda: address_of("a.corp.test", port) == "192.0.2.1", 90, plane.logs)
    plane.api.done("DELETE", f"{configs}/kube-dns")


def send_framed(connection, message):
    connection.sendall(struct.pack("!H", len(message)) + message)


def receive_framed(connection):
    with connection.makefile("rb") as stream:
        return stream.read(int.from_bytes(stream.read(2), "big"))


def test_a_connection_to_an_upstream_server_is_reused_and_replaced_when_it_breaks(plane, tmp_path):
    def accept():
        connection = stack.enter_context(upstream.accept()[0])
        connection.settimeout(30)
        return connection

    def answer(connection):
        asked = receive_framed(connection)
        send_framed(connection, asked[:2] + b"\x81\x80" + asked[4:])
        return receive_framed(client)[2:]

    port = free_ports(1)[0]
    with contextlib.ExitStack() as stack:
        upstream = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        upstream.settimeout(30)
        start(plane, "dns", tmp_path, *dns_flags(port), f"--upstream=127.0.0.1:{upstream.getsockname()[1]}")
        eventually(lambda: resolves(port), 90, plane.logs)
        client = stack.enter_context(socket.create_connection(("127.0.0.1", port), 30))
        send_framed(client, query("a.test"))
        first = accept()
        assert answer(first) == b"\x81\x80" + query("a.test")[4:]

        send_framed(client, query("b.test"))
        assert answer(first) == b"\x81\x80" + query("b.test")[4:]

        send_framed(client, query("c.test"))
        assert receive_framed(first)
        first.close()
        second = accept()
        assert answer(second) == b"\x81\x80" + query("c.test")[4:]

        send_framed(second, b"unasked")
        assert second.recv(1) == b""
