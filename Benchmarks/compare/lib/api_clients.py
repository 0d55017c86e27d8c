"""Ordinary clients of the Kubernetes API and of a Service, which record when they were served."""

import contextlib
import dataclasses
import http.client
import json
import socket
import ssl
import threading
import time
from typing import Any

import steady_clients
from steady_clients import CONFIG_MAPS, TIMEOUT

LABELS = {"app": "probe"}
SELECTOR = "labelSelector=app%3Dprobe"
FAILURES = (OSError, http.client.HTTPException)


@dataclasses.dataclass(frozen=True)
class Server:
    host: str
    port: int
    # None for plain HTTP.
    context: ssl.SSLContext | None = None

    def connection(self) -> http.client.HTTPConnection:
        if self.context is None:
            return http.client.HTTPConnection(self.host, self.port, timeout=TIMEOUT)
        return http.client.HTTPSConnection(self.host, self.port, context=self.context, timeout=TIMEOUT)


def call(
    connection: http.client.HTTPConnection, method: str, path: str, body: Any = None
) -> tuple[int, bytes]:
    connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status, response.read()


class Client(steady_clients.Client):
    """Repeats `step` on one kept HTTP/1.1 connection, which it opens again only when it breaks."""

    pause = 0.04

    def __init__(self, server: Server) -> None:
        super().__init__((server.host, server.port))
        self.connection = server.connection()
        # For each write that the client has seen succeed: when it was sent, when that was, and its name.
        self.seen: list[tuple[float, float, str]] = []

    def recover(self) -> None:
        self.connection.close()

    def reconnect(self) -> None:
        # An SSLSocket's own shutdown also ends TLS, so the thread that reads would get encrypted bytes.
        with contextlib.suppress(OSError, TypeError):
            socket.socket.shutdown(self.connection.sock, socket.SHUT_RDWR)

    def gap(self, fault: float) -> float | None:
        """The time until it saw a write that was sent after the fault, if it has."""
        return next((at - fault for sent, at, _ in self.seen if sent > fault), None)


class Writer(Client):
    def step(self) -> None:
        self.write(self.connection, time.monotonic())

    def write(self, connection: http.client.HTTPConnection, sent: float) -> None:
        name = f"{self.native_id}-{sent:.6f}"
        status, _ = call(connection, "POST", CONFIG_MAPS, {"metadata": {"name": name, "labels": LABELS}})
        if status == http.HTTPStatus.CREATED:
            self.seen.append((sent, time.monotonic(), name))


class ConnectingWriter(Writer):
    """Begins each write on a new connection, without waiting for the one before, and gives it a second."""

    pause = 0.05
    # So many successes in a row show that no connection goes to the lost server. A single one may be luck.
    run_length = 10

    def __init__(self, server: Server) -> None:
        super().__init__(server)
        self.server = server
        self.attempts: list[float] = []

    def step(self) -> None:
        self.attempts.append(time.monotonic())
        threading.Thread(target=self.attempt, args=self.attempts[-1:], daemon=True).start()

    def attempt(self, sent: float) -> None:
        with contextlib.suppress(*FAILURES), contextlib.closing(self.server.connection()) as connection:
            connection.timeout = 1
            self.write(connection, sent)

    def gap(self, fault: float) -> float | None:
        """The time until the first response in the first run of successes that began after the fault."""
        served = {sent: at for sent, at, _ in self.seen}
        run: list[float] = []
        for sent in self.attempts:
            run = [*run, served[sent]] if sent > fault and sent in served else []
            if len(run) == self.run_length:
                return min(run) - fault
        return None


class Watcher(Client):
    version = ""

    def step(self) -> None:
        self.connection.request("GET", f"{CONFIG_MAPS}?{SELECTOR}&watch=true&resourceVersion={self.version}")
        response = self.connection.getresponse()
        if response.status != http.HTTPStatus.OK:
            raise http.client.HTTPException(response.reason)
        for line in response:
            if not line.endswith(b"\n"):
                raise http.client.IncompleteRead(line)
            event = json.loads(line)
            if event["type"] == "ADDED":
                metadata = event["object"]["metadata"]
                self.version = metadata["resourceVersion"]
                sent = float(metadata["name"].rpartition("-")[2])
                self.seen.append((sent, time.monotonic(), metadata["name"]))
            elif event["object"].get("code") == http.HTTPStatus.GONE:
                self.version = ""
        self.connection.close()


class Visitor(Client):
    """A client of a Service, with a new connection for each request."""

    pause = 0.05

    def step(self) -> None:
        sent = time.monotonic()
        self.connection.timeout = 1
        status, _ = call(self.connection, "GET", "/")
        self.connection.close()
        if status != http.HTTPStatus.OK:
            raise http.client.HTTPException(status)
        self.seen.append((sent, time.monotonic(), ""))
