"""Clients that use the API or a Service without pause, and keep their failures.

A writer repeats only what client-go repeats: a request that got Retry-After, a GET whose connection broke,
and a watch that has ended. A strict one counts those as failures too.
"""

import base64
import contextlib
import http.client
import json
import select
import ssl
import subprocess
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import yaml

import http2_transport
from kube import KUBECTL

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
WATCH = f"{CONFIG_MAPS}?watch=true&timeoutSeconds=86400"
# In seconds. It is that of client-go's dialer.
TIMEOUT = 30
MAX_RETRIES = 10
Address = tuple[str, int]
# The status, Retry-After and the body.
Response = tuple[int, str | None, bytes]


class RequestError(RuntimeError):
    """A response that the client did not expect."""


class Credentials:
    """The first of these kubeconfigs that exists, for one client. It is read again when it changes.

    A `token` takes the place of its certificate.
    """

    def __init__(self, files: Sequence[Path], token: str = "") -> None:
        self.files, self.token = files, token
        self.kubeconfig = b""
        self.context: ssl.SSLContext | None = None

    def current(self) -> ssl.SSLContext:
        for file in self.files:
            with contextlib.suppress(OSError):
                kubeconfig = file.read_bytes()
                if kubeconfig != self.kubeconfig:
                    self.context, self.kubeconfig = self.load(yaml.safe_load(kubeconfig)), kubeconfig
                break
        assert self.context, f"none of {self.files} exists"
        return self.context

    def headers(self, method: str) -> dict[str, str]:
        headers = {"content-type": f"application/{'merge-patch+' if method == 'PATCH' else ''}json"}
        return headers | ({"authorization": f"Bearer {self.token}"} if self.token else {})

    def load(self, kubeconfig: Any) -> ssl.SSLContext:
        cluster, user = kubeconfig["clusters"][0]["cluster"], kubeconfig["users"][0]["user"]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
        if self.token:
            return context
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            for field in ("client-certificate-data", "client-key-data"):
                file.write(base64.b64decode(user[field]) + b"\n")
            context.load_cert_chain(file.name)
        return context


class Client(threading.Thread):
    """Repeats `step`, and keeps its failures."""

    # In seconds, between two steps.
    pause = 0.2

    def __init__(self, address: Address) -> None:
        super().__init__(daemon=True, name=f"{type(self).__name__} of {address[0]}:{address[1]}")
        self.address = address
        self.stopping = threading.Event()
        self.successes = 0
        self.failures: list[str] = []
        # In seconds.
        self.slowest = 0.0

    def run(self) -> None:
        while not self.stopping.wait(self.pause):
            began = time.monotonic()
            try:
                self.step()
                self.successes += 1
            except (OSError, http.client.HTTPException, RequestError) as error:
                now = time.strftime("%H:%M:%S", time.gmtime())
                self.failures.append(f"{now} {self.name}, after {time.monotonic() - began:.2f} s: {error!r}")
                self.recover()
            self.slowest = max(self.slowest, time.monotonic() - began)
        self.close()

    def step(self) -> None:
        raise NotImplementedError

    def recover(self) -> None:
        """Prepares the next step after one has failed."""

    def close(self) -> None:
        """Releases what the client keeps between its steps."""


class Writer(Client):
    """Writes a ConfigMap and reads it back, on a connection that it keeps."""

    def __init__(self, address: Address, credentials: Credentials, is_strict: bool = False) -> None:
        super().__init__(address)
        self.credentials, self.is_strict = credentials, is_strict
        self.context: ssl.SSLContext | None = None
        self.path = self.value = ""

    def step(self) -> None:
        if not self.path:
            created = self.call("POST", CONFIG_MAPS, {"metadata": {"generateName": "steady-"}})
            self.path = f"{CONFIG_MAPS}/{created['metadata']['name']}"
        self.value = uuid.uuid4().hex
        data = {"value": self.value}
        self.call("PATCH", self.path, {"data": data})
        if (found := self.call("GET", self.path).get("data")) != data:
            raise RequestError(f"wrote {data}, and read {found}")

    def call(self, method: str, path: str, body: Any = None) -> Any:
        encoded = b"" if body is None else json.dumps(body).encode()
        for _ in range(MAX_RETRIES + 1):
            # client-go closes its connections for a new certificate.
            if (context := self.credentials.current()) is not self.context:
                self.close()
                self.context = context
            try:
                status, pause, content = self.exchange(method, path, encoded)
            except (ConnectionResetError, ssl.SSLEOFError):
                if method != "GET" or self.is_strict:
                    raise
                time.sleep(1)
                continue
            if status < http.HTTPStatus.MULTIPLE_CHOICES:
                return json.loads(content)
            if self.is_strict or not pause or not (status == 429 or status >= 500):
                raise RequestError(f"{method}: {status} {content[:300]!r}")
            time.sleep(int(pause))
        raise RequestError(f"{method}: no success after {MAX_RETRIES} retries")

    def exchange(self, method: str, path: str, body: bytes) -> Response:
        raise NotImplementedError


class HTTP1Writer(Writer):
    connection: http.client.HTTPSConnection | None = None

    def exchange(self, method: str, path: str, body: bytes) -> Response:
        if not self.connection:
            self.connection = http.client.HTTPSConnection(
                *self.address, context=self.context, timeout=TIMEOUT
            )
        # Go's transport notices that an idle connection was closed.
        elif self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        try:
            self.connection.request(method, path, body or None, self.credentials.headers(method))
            response = self.connection.getresponse()
            return response.status, response.getheader("Retry-After"), response.read()
        except (OSError, http.client.HTTPException):
            self.close()
            raise

    def close(self) -> None:
        if self.connection:
            self.connection.close()
        self.connection = None


class HTTP2Writer(Writer):
    """Like a controller, it also watches all ConfigMaps on its connection. The watch must show each write."""

    # It pauses in its transport instead, which responds to pings meanwhile.
    pause = 0

    def __init__(self, address: Address, credentials: Credentials, is_strict: bool = False) -> None:
        super().__init__(address, credentials, is_strict)
        self.transport = http2_transport.Transport(
            lambda: http2_transport.dial(address, credentials.current())
        )
        self.watch: http2_transport.Stream | None = None

    def step(self) -> None:
        self.transport.wait(lambda: False, Writer.pause)
        super().step()
        deadline = time.monotonic() + TIMEOUT
        while not self.sees_write(deadline):
            self.transport.wait(lambda: False, Writer.pause)

    def sees_write(self, deadline: float) -> bool:
        """Returns false if the watch has ended before. A new one begins with the present objects."""
        watch = self.watch = self.watch or self.send("GET", WATCH, b"")
        value = self.value.encode()
        self.wait(lambda: value in watch.content or watch.has_ended, deadline - time.monotonic(), "event")
        if value in watch.content:
            watch.content = watch.content.partition(value)[2]
            return True
        self.watch = None
        if self.is_strict:
            raise RequestError(f"the watch has ended: {watch.error or watch.content[-300:]!r}")
        return False

    def send(self, method: str, path: str, body: bytes) -> http2_transport.Stream:
        return self.transport.request(method, path, body, self.credentials.headers(method))

    def exchange(self, method: str, path: str, body: bytes) -> Response:
        stream = self.send(method, path, body)
        self.wait(lambda: stream.has_ended, TIMEOUT, f"response to a {method}")
        if stream.error:
            raise stream.error
        return int(stream.headers[":status"]), stream.headers.get("retry-after"), stream.content

    def wait(self, condition: Callable[[], object], seconds: float, what: str) -> None:
        if not self.transport.wait(condition, seconds):
            self.close()
            raise TimeoutError(f"no {what}")

    def close(self) -> None:
        self.transport.close()
        self.watch = None


class HTTP1Watcher(Client):
    """Follows the writers' ConfigMaps. Any end of its watch is a failure."""

    def __init__(self, address: Address, credentials: Credentials) -> None:
        super().__init__(address)
        self.headers = credentials.headers("GET")
        self.connection = http.client.HTTPSConnection(
            *address, context=credentials.current(), timeout=TIMEOUT
        )
        self.response: http.client.HTTPResponse | None = None

    def step(self) -> None:
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.close)
            if not self.response:
                self.connection.request("GET", WATCH, headers=self.headers)
                self.response, self.pause = self.connection.getresponse(), 0
            line = self.response.readline()
            if self.response.status != http.HTTPStatus.OK or b'"ConfigMap"' not in line:
                raise RequestError(f"the watch has ended: {self.response.status} {line[:300]!r}")
            on_failure.pop_all()

    def close(self) -> None:
        self.connection.close()
        self.response, self.pause = None, Client.pause


class KubectlStream(Client):
    """A kubectl that has to keep running and printing. With `--stdin` it gets a line at each step."""

    def __init__(self, address: Address, kubeconfig: Path, arguments: str) -> None:
        super().__init__(address)
        self.name = f"kubectl {arguments} at {address[0]}:{address[1]}"
        self.command = [KUBECTL, f"--kubeconfig={kubeconfig}", f"--cache-dir={kubeconfig.parent}/cache"]
        self.command += [f"--server=https://{address[0]}:{address[1]}", *arguments.split()]
        self.process: subprocess.Popen[bytes] | None = None

    def step(self) -> None:
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        # Without this process's environment, which may name a proxy.
        process = self.process = self.process or subprocess.Popen(self.command, bufsize=0, env={}, **pipes)
        if "--stdin" in self.command:
            with contextlib.suppress(BrokenPipeError):
                process.stdin.write(b"line\n")
        if not select.select([process.stdout], [], [], TIMEOUT)[0]:
            self.close()
            raise TimeoutError("no output")
        if not process.stdout.read(1 << 16):
            self.process = None
            raise RequestError(f"the stream has ended: {process.communicate()[1][-300:]!r}")

    def close(self) -> None:
        if self.process:
            self.process.kill()
            self.process.communicate()
        self.process = None


class ServiceClient(Client):
    """Makes a new connection for each request, and repeats none."""

    def step(self) -> None:
        with contextlib.closing(http.client.HTTPConnection(*self.address, timeout=TIMEOUT)) as connection:
            connection.request("GET", "/")
            response = connection.getresponse()
            response.read()
        if response.status != http.HTTPStatus.OK:
            raise RequestError(f"GET: {response.status}")
