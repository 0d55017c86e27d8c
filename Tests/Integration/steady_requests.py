"""Ordinary clients that use a cluster on `Hosts` without pause, while a test does something to it.

    service = deploy_service(hosts, "master-1")
    with steady_requests(hosts, ["master-1", "master-2"], node="node-1", service=service):
        hosts.run(["master-1"], "tern upgrade")

They repeat only what client-go repeats: a request that got Retry-After, and a GET whose connection broke. A
refused connection, a broken write and any other error fail the test at the end of the block.
"""

import base64
import contextlib
import http.client
import json
import select
import ssl
import tempfile
import threading
import time
import uuid
from collections.abc import Iterator, Sequence
from typing import Any

import yaml

from namespace_hosts import Hosts, network_of
from polling import eventually

ADMIN_KUBECONFIG = "/var/lib/tern/kubernetes/admin.conf"
FLOATING_ADDRESS = ("10.0.0.10", 8443)
KUBERNETES_SERVICE = ("10.96.0.1", 443)
CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
# In seconds. The timeout is that of client-go's dialer.
PAUSE, TIMEOUT = 0.2, 30
MAX_RETRIES = 10


class RequestError(Exception):
    """A response that the client did not expect."""


class Credentials:
    """The admin.conf of the first of these masters that has one. It is read again when it changes."""

    def __init__(self, hosts: Hosts, masters: Sequence[str]) -> None:
        self.hosts, self.masters = hosts, masters
        self.kubeconfig = b""
        self.context: ssl.SSLContext | None = None

    def current(self) -> ssl.SSLContext:
        for master in self.masters:
            with contextlib.suppress(OSError):
                kubeconfig = self.hosts.path(master, ADMIN_KUBECONFIG).read_bytes()
                if kubeconfig != self.kubeconfig:
                    self.context, self.kubeconfig = self.load(yaml.safe_load(kubeconfig)), kubeconfig
                break
        assert self.context, f"none of {self.masters} has {ADMIN_KUBECONFIG}"
        return self.context

    @staticmethod
    def load(kubeconfig: Any) -> ssl.SSLContext:
        cluster, user = kubeconfig["clusters"][0]["cluster"], kubeconfig["users"][0]["user"]
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            for field in ("client-certificate-data", "client-key-data"):
                file.write(base64.b64decode(user[field]) + b"\n")
            context.load_cert_chain(file.name)
        return context


class Client(threading.Thread):
    """Repeats `step`, and keeps its failures."""

    def __init__(self, address: tuple[str, int]) -> None:
        super().__init__(daemon=True, name=f"{type(self).__name__} of {address[0]}:{address[1]}")
        self.address = address
        self.stopping = threading.Event()
        self.successes = 0
        self.failures: list[str] = []
        # In seconds.
        self.slowest = 0.0

    def run(self) -> None:
        while not self.stopping.wait(PAUSE):
            began = time.monotonic()
            try:
                self.step()
                self.successes += 1
            except (OSError, http.client.HTTPException, RequestError) as error:
                now = time.strftime("%H:%M:%S", time.gmtime())
                self.failures.append(f"{now} {self.name}, after {time.monotonic() - began:.2f} s: {error!r}")
            self.slowest = max(self.slowest, time.monotonic() - began)

    def step(self) -> None:
        raise NotImplementedError


class APIClient(Client):
    """Writes a ConfigMap and reads it back, on a connection that it keeps."""

    def __init__(self, address: tuple[str, int], credentials: Credentials) -> None:
        super().__init__(address)
        self.credentials = credentials
        self.context: ssl.SSLContext | None = None
        self.connection = http.client.HTTPSConnection(*address)
        self.path = ""

    def run(self) -> None:
        super().run()
        self.connection.close()

    def step(self) -> None:
        if not self.path:
            created = self.call("POST", CONFIG_MAPS, {"metadata": {"generateName": "steady-"}})
            self.path = f"{CONFIG_MAPS}/{created['metadata']['name']}"
        data = {"value": uuid.uuid4().hex}
        self.call("PATCH", self.path, {"data": data})
        if (found := self.call("GET", self.path).get("data")) != data:
            raise RequestError(f"wrote {data}, and read {found}")

    def call(self, method: str, path: str, body: Any = None) -> Any:
        headers = {"Content-Type": f"application/{'merge-patch+' if method == 'PATCH' else ''}json"}
        for _ in range(MAX_RETRIES + 1):
            self.discard_stale_connection()
            try:
                self.connection.request(method, path, body and json.dumps(body), headers)
                response = self.connection.getresponse()
                content = response.read()
            except (OSError, http.client.HTTPException) as error:
                self.connection.close()
                if method != "GET" or not isinstance(error, ConnectionResetError | ssl.SSLEOFError):
                    raise
                time.sleep(1)
                continue
            if response.status < http.HTTPStatus.MULTIPLE_CHOICES:
                return json.loads(content)
            pause = response.getheader("Retry-After")
            if not pause or not (response.status == 429 or response.status >= 500):
                raise RequestError(f"{method}: {response.status} {content[:300]!r}")
            time.sleep(int(pause))
        raise RequestError(f"{method}: no success after {MAX_RETRIES} retries")

    def discard_stale_connection(self) -> None:
        """Go's transport notices that an idle connection was closed, and closes it for a new certificate."""
        context = self.credentials.current()
        if context is not self.context:
            self.connection.close()
            self.context = context
            self.connection = http.client.HTTPSConnection(*self.address, context=context, timeout=TIMEOUT)
        elif self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()


class ServiceClient(Client):
    """Makes a new connection for each request, and repeats none."""

    def step(self) -> None:
        with contextlib.closing(http.client.HTTPConnection(*self.address, timeout=TIMEOUT)) as connection:
            connection.request("GET", "/")
            response = connection.getresponse()
            response.read()
        if response.status != http.HTTPStatus.OK:
            raise RequestError(f"GET: {response.status}")


def deploy_service(hosts: Hosts, master: str, replicas: int = 1) -> tuple[str, int]:
    """Runs the demo image as the Deployment `steady`, and returns the address of its Service."""
    script = f"""
        export KUBECONFIG={ADMIN_KUBECONFIG}
        kubectl create deployment steady --image=localhost/tern-demo --replicas={replicas}
        kubectl expose deployment steady --port=80 --target-port=8080
        kubectl rollout status deployment/steady --timeout=3m
        kubectl get service steady -o jsonpath='{{.spec.clusterIP}}'
    """
    return hosts.run([master], script).split()[-1], 80


@contextlib.contextmanager
def steady_requests(
    hosts: Hosts,
    masters: Sequence[str],
    *,
    api: tuple[str, int] | None = FLOATING_ADDRESS,
    node: str | None = None,
    service: tuple[str, int] | None = None,
) -> Iterator[list[Client]]:
    """Uses `api` from outside the cluster, with the credentials of one of `masters`.

    From the network of `node`, which may be a master, it also uses the Service `kubernetes` and `service`.
    The block begins once each client has been served, and ends once each has been served again.
    """
    assert node or not service, "a Service is reached from a node"
    placed: list[tuple[int, Client]] = []
    if api:
        placed.append((hosts.switch.pid, APIClient(api, Credentials(hosts, masters))))
    if node:
        placed.append((hosts.processes[node], APIClient(KUBERNETES_SERVICE, Credentials(hosts, masters))))
    if node and service:
        placed.append((hosts.processes[node], ServiceClient(service)))
    clients = [client for _, client in placed]

    def failures() -> str:
        return "\n".join(sorted(failure for client in clients for failure in client.failures)[:40])

    def wait_until_served() -> None:
        before = [(client, client.successes) for client in clients]
        eventually(lambda: all(client.successes > count for client, count in before), 90, failures)

    with contextlib.ExitStack() as stack:
        for process, client in placed:
            with network_of(process):
                client.start()
            stack.callback(client.join)
            stack.callback(client.stopping.set)
        # A new Service takes a moment to reach the node's proxy.
        wait_until_served()
        for client in clients:
            client.failures, client.slowest = [], 0
        yield clients
        wait_until_served()
    for client in clients:
        print(f"{client.name}: {client.successes} rounds, the slowest in {client.slowest:.2f} s")
    assert not failures(), f"requests have failed:\n{failures()}"
