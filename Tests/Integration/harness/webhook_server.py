"""A TLS server with handlers in Python, which plays webhooks of every kind on loopback."""

import base64
import dataclasses
import http.server
import json
import multiprocessing
import pathlib
import ssl
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from kube import Kube
from upstream import Client


@dataclasses.dataclass
class Call:
    method: str
    # With the query.
    path: str
    # By their names in lower case.
    headers: dict[str, str]
    body: Any
    # The common name in the client's certificate.
    client: str | None


# Returns the JSON of a 200 response, or a status and a body, which is JSON or bytes.
Handler = Callable[[Call], Any]


class WebhookServer:
    """Serves `handlers`, by path, in a forked process. So a handler can't change the test's variables,
    or see later changes of them: use `calls`, or files in `directory`. The key "*" takes every other path.

    The certificate is its own CA, and is valid for 127.0.0.1, localhost and `names`. With `client_ca`,
    a client certificate is verified if one is sent."""

    def __init__(
        self,
        handlers: Mapping[str, Handler],
        names: Sequence[str] = (),
        client_ca: pathlib.Path | None = None,
        host: str = "127.0.0.1",
    ) -> None:
        self._temporary = tempfile.TemporaryDirectory(prefix="tern-webhook-")
        self.directory = pathlib.Path(self._temporary.name)
        self.ca_file = self.directory / "tls.crt"
        self.key_file = self.directory / "tls.key"
        self.host = host
        self._handlers = handlers
        self._log = self.directory / "calls.jsonl"
        self._log.touch()
        alternatives = ",".join([f"IP:{host}", *(f"DNS:{name}" for name in ["localhost", *names])])
        command = (
            "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=webhook"
        )
        files = ["-keyout", str(self.key_file), "-out", str(self.ca_file)]
        subprocess.run(
            [*command.split(), *files, "-addext", f"subjectAltName={alternatives}"],
            check=True,
            capture_output=True,
        )
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.ca_file, self.key_file)
        if client_ca:
            self.tls.load_verify_locations(client_ca)
            self.tls.verify_mode = ssl.CERT_OPTIONAL
        self.port = 0

    def __enter__(self) -> "WebhookServer":
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()
        self._temporary.cleanup()

    def start(self) -> None:
        """After `stop`, it listens on the same port again."""
        with _Server((self.host, self.port), _RequestHandler) as server:
            self.port = server.server_address[1]
            server.socket = self.tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
            server.respond = self._respond
            self.process = multiprocessing.get_context("fork").Process(
                target=server.serve_forever, daemon=True
            )
            self.process.start()

    def stop(self) -> None:
        self.process.kill()
        self.process.join()

    @property
    def url(self) -> str:
        return f"https://{self.host}:{self.port}"

    @property
    def ca_bundle(self) -> str:
        """The CA in base64, as API objects have it."""
        return base64.b64encode(self.ca_file.read_bytes()).decode()

    def client_config(self, path: str) -> dict[str, str]:
        return {"url": self.url + path, "caBundle": self.ca_bundle}

    def kubeconfig(self, path: str, **user: str) -> pathlib.Path:
        """Writes a kubeconfig file for the handler at `path`. `user` has fields such as `token`."""
        cluster = {"server": self.url + path, "certificate-authority": str(self.ca_file)}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "webhook", "cluster": cluster}],
            "users": [{"name": "apiserver", "user": user}],
            "contexts": [{"name": "webhook", "context": {"cluster": "webhook", "user": "apiserver"}}],
            "current-context": "webhook",
        }
        file = self.directory / f"kubeconfig{path.replace('/', '-')}"
        file.write_text(json.dumps(config))
        return file

    def calls(self, path: str | None = None) -> list[Call]:
        """The calls so far, oldest first. A call is recorded before its handler runs."""
        calls = [Call(**json.loads(line)) for line in self._log.read_text().split("\n")[:-1]]
        return [call for call in calls if path in (None, call.path.partition("?")[0])]

    def _respond(self, call: Call) -> tuple[int, bytes]:
        with self._log.open("ab", buffering=0) as log:
            log.write(json.dumps(dataclasses.asdict(call)).encode() + b"\n")
        handler = self._handlers.get(call.path.partition("?")[0], self._handlers.get("*"))
        result = handler(call) if handler else (404, b"no such handler")
        status, body = result if isinstance(result, tuple) else (200, result)
        return status, body if isinstance(body, bytes) else json.dumps(body).encode()


def allow(call: Call) -> dict[str, Any]:
    """An admission webhook that allows everything."""
    response = {"uid": call.body and call.body["request"]["uid"], "allowed": True}
    return {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response}


def call_through_admission(kube: Kube, client_config: Mapping[str, str]) -> str:
    """Has the API server call a validating webhook once. Returns the error, or the empty string."""
    client = Client(kube.replicas[0])
    path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
    hook = {
        "name": "once.example.com",
        "clientConfig": client_config,
        "rules": [
            {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"]}
        ],
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
    }
    client.create(path, "once", webhooks=[hook])
    kube.barrier()
    response = client.send(
        "POST", "/api/v1/namespaces/default/secrets?dryRun=All", {"metadata": {"name": "a"}}
    )
    client.done("DELETE", f"{path}/once")
    return "" if response["code"] == 201 else str(response["body"]["message"])


class _Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128
    respond: Callable[[Call], tuple[int, bytes]]

    def handle_error(self, request: Any, client_address: Any) -> None:
        """An API server closes the connection when a call times out. Other errors are still printed."""
        if not isinstance(sys.exc_info()[1], ConnectionError | ssl.SSLEOFError):
            super().handle_error(request, client_address)


class _RequestHandler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Server

    def do_POST(self) -> None:
        sent = self.rfile.read(int(self.headers.get("content-length", 0)))
        subject = dict(name[0] for name in (self.connection.getpeercert() or {}).get("subject", ()))
        headers = {name.lower(): value for name, value in self.headers.items()}
        call = Call(
            self.command, self.path, headers, json.loads(sent) if sent else None, subject.get("commonName")
        )
        status, body = self.server.respond(call)
        self.send_response(status)
        self.send_header("content-type", "application/json")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        self.do_POST()

    def do_DELETE(self) -> None:
        self.do_POST()

    def log_message(self, *_: Any, **__: Any) -> None:
        pass
