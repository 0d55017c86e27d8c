"""An aggregated API server on loopback. It speaks only JSON and HTTP/1.1, and keeps its objects in files."""

import http.server
import json
import multiprocessing
import pathlib
import threading
import time
import uuid
from typing import Any

from webhook_server import WebhookServer

API_VERSION = "wardle.example.com/v1"
ROOT = f"/apis/{API_VERSION}"
KIND = {"group": "wardle.example.com", "version": "v1", "kind": "Flunder"}
VERBS = ["create", "delete", "get", "list", "watch"]
RESOURCE = {
    "name": "flunders",
    "singularName": "flunder",
    "namespaced": True,
    "kind": "Flunder",
    "verbs": VERBS,
}
SCHEMA = {"type": "object", "description": "A flat fish.", "x-kubernetes-group-version-kind": [KIND]}


def _paths(reference: str) -> dict[str, Any]:
    responses = {"200": {"description": "OK", "schema": {"$ref": reference}}}
    return {f"{ROOT}/flunders": {"get": {"responses": responses, "x-kubernetes-group-version-kind": KIND}}}


DOCUMENTS = {
    ROOT: {"kind": "APIResourceList", "groupVersion": API_VERSION, "resources": [RESOURCE]},
    "/apis/metrics.k8s.io/v1beta1": {"kind": "APIResourceList", "resources": []},
    "/apis/large.example.com/v1": {"resources": [{**RESOURCE, "singularName": "a" * (3 << 20)}]},
    "/openapi/v2": {"paths": _paths("#/definitions/Flunder"), "definitions": {"Flunder": SCHEMA}},
    "/openapi/v3": {"paths": {ROOT[1:]: {"serverRelativeURL": f"/openapi/v3{ROOT}?hash=AB"}}},
    f"/openapi/v3{ROOT}": {
        "openapi": "3.0.0",
        "paths": _paths("#/components/schemas/Flunder"),
        "components": {"schemas": {"Flunder": SCHEMA}},
    },
}


class AggregatedServer(WebhookServer):
    """Serves flunders as the Service default/wardle. The names `echo`, `moved` and `tunnel` are special."""

    def __init__(self, client_ca: pathlib.Path) -> None:
        super().__init__({}, names=["wardle.default.svc"], client_ca=client_ca)

    def start(self) -> None:
        with _Server((self.host, self.port), _Handler) as server:
            self.port = server.server_address[1]
            server.socket = self.tls.wrap_socket(
                server.socket, server_side=True, do_handshake_on_connect=False
            )
            server.directory = self.directory
            self.process = multiprocessing.get_context("fork").Process(
                target=server.serve_forever, daemon=True
            )
            self.process.start()

    def has(self, namespace: str, name: str) -> bool:
        return (self.directory / f"{namespace}_{name}.flunder").exists()


class _Server(http.server.ThreadingHTTPServer):
    directory: pathlib.Path
    # A watch would end if a file went while it reads them, and the next one would miss that deletion.
    files = threading.Lock()

    def handle_error(self, *_: Any) -> None:
        """Clients go away in the middle of watches and handshakes."""


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: _Server

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        path, _, query = self.path.partition("?")
        parts = path.removeprefix(ROOT + "/").split("/")
        namespace, name = (parts[1], "".join(parts[3:])) if parts[0] == "namespaces" else ("*", "")
        if path in DOCUMENTS:
            self.respond(200, DOCUMENTS[path])
        elif path.endswith("/echo"):
            subject = dict(part[0] for part in self.connection.getpeercert()["subject"])
            headers = [(key.lower(), value) for key, value in self.headers.items()]
            self.respond(200, {"client": subject["commonName"], "headers": headers, "query": query})
        elif name == "moved":
            self.respond(302, {}, location=f"{ROOT}/flunders")
        elif name == "tunnel":
            self.wfile.write(
                b"HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n"
            )
            self.wfile.write(self.headers["x-remote-user"].encode() + b": " + self.rfile.readline())
            self.close_connection = True
        elif "watch=true" in query:
            self.watch(namespace)
        else:
            self.store(namespace, name, body)

    def do_POST(self) -> None:
        self.do_GET()

    def do_DELETE(self) -> None:
        self.do_GET()

    def respond(self, status: int, document: Any, **headers: str) -> None:
        body = json.dumps(document).encode()
        self.send_response(status)
        for key, value in {
            "content-type": "application/json",
            "content-length": len(body),
            **headers,
        }.items():
            self.send_header(key, str(value))
        self.end_headers()
        self.wfile.write(body)

    def objects(self, namespace: str, name: str = "") -> dict[pathlib.Path, Any]:
        with self.server.files:
            files = self.server.directory.glob(f"{namespace}_{name or '*'}.flunder")
            return {file: json.loads(file.read_text()) for file in files}

    def store(self, namespace: str, name: str, body: bytes) -> None:
        if self.command == "POST":
            flunder = {"apiVersion": API_VERSION, "kind": "Flunder", **json.loads(body)}
            metadata = flunder["metadata"]
            metadata.update(namespace=namespace, uid=str(uuid.uuid4()), resourceVersion=str(time.time_ns()))
            new = self.server.directory / metadata["uid"]
            new.write_text(json.dumps(flunder))
            new.rename(self.server.directory / f"{namespace}_{metadata['name']}.flunder")
            return self.respond(201, flunder)
        found = self.objects(namespace, name)
        if not name:
            listing = {"apiVersion": API_VERSION, "kind": "FlunderList", "metadata": {"resourceVersion": "1"}}
            return self.respond(200, {**listing, "items": list(found.values())})
        if not found:
            status = {"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "NotFound"}
            return self.respond(404, {**status, "code": 404, "details": {"name": name}})
        file, flunder = found.popitem()
        if self.command == "DELETE":
            with self.server.files:
                file.unlink(missing_ok=True)
        return self.respond(200, flunder)

    def watch(self, namespace: str) -> None:
        self.wfile.write(
            b"HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ntransfer-encoding: chunked\r\n\r\n"
        )
        known: dict[pathlib.Path, Any] = {}
        while True:
            current = self.objects(namespace)
            events = [("ADDED", item) for file, item in current.items() if file not in known]
            events += [("DELETED", item) for file, item in known.items() if file not in current]
            for kind, item in events:
                item["metadata"]["resourceVersion"] = str(time.time_ns())
                line = json.dumps({"type": kind, "object": item}).encode() + b"\n"
                self.wfile.write(b"%x\r\n%s\r\n" % (len(line), line))
            known = current
            time.sleep(0.05)

    def log_message(self, *_: Any, **__: Any) -> None:
        pass
