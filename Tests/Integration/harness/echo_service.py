"""A Service of TCP and UDP on the pods of a `RoutedCluster`, which responds with the machine's name."""

import contextlib
import socket
import socketserver
import threading
from collections.abc import Iterator, Mapping
from typing import Any

from routed_cluster import Pod

PORT = 7000


def manifest(name: str, selector: str, more: str = "") -> str:
    ports = f"[{{name: tcp, port: {PORT}}}, {{name: udp, port: {PORT}, protocol: UDP}}]"
    spec = f"{{selector: {{{selector}}}, ports: {ports}, {more}}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {spec}\n"


class _Stream(socketserver.ThreadingTCPServer):
    address_family, daemon_threads, name = socket.AF_INET6, True, b""

    def finish_request(self, request: Any, _: Any) -> None:
        with contextlib.suppress(OSError):
            while request.recv(1):
                request.sendall(self.name)


class _Datagram(socketserver.UDPServer):
    address_family, name = socket.AF_INET6, b""

    def finish_request(self, request: Any, client: Any) -> None:
        request[1].sendto(self.name, client)


@contextlib.contextmanager
def serving(pods: Mapping[str, Pod]) -> Iterator[None]:
    """The servers are threads of this process, with sockets in the pods' networks."""
    with contextlib.ExitStack() as stack:
        for machine, pod in pods.items():
            for kind in _Stream, _Datagram:
                with pod.network.entered():
                    server = kind(("::", PORT), socketserver.BaseRequestHandler)
                server.name = machine.encode()
                stack.enter_context(server)
                threading.Thread(target=server.serve_forever, args=[0.1], daemon=True).start()
                stack.callback(server.shutdown)
        yield


def ask(client: socket.socket, timeout: float = 60) -> str:
    client.settimeout(timeout)
    client.send(b"?")
    return client.recv(100).decode()


def connect(network: Any, address: str, kind: int = socket.SOCK_STREAM) -> socket.socket:
    with network.entered():
        client = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind)
    client.settimeout(2)
    try:
        client.connect((address, PORT))
    except OSError:
        client.close()
        raise
    return client
