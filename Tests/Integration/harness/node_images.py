"""Images for tests of real nodes, and a registry that serves them."""

import base64
import hashlib
import http.server
import io
import json
import platform
import re
import subprocess
import tarfile
import threading
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from cluster import ROOT

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
UNPACKED_BUSYBOX = ROOT / ".build-tools/usr/bin/busybox"
BUSYBOX = UNPACKED_BUSYBOX if UNPACKED_BUSYBOX.exists() else Path("/bin/busybox")


def tar(files: Mapping[str, bytes], links: Mapping[str, str] | None = None) -> bytes:
    """An archive in which every file is executable."""
    output = io.BytesIO()
    with tarfile.open(fileobj=output, mode="w") as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name.lstrip("/"))
            entry.size, entry.mode = len(content), 0o755
            archive.addfile(entry, io.BytesIO(content))
        for name, target in (links or {}).items():
            entry = tarfile.TarInfo(name)
            entry.type, entry.linkname = tarfile.SYMTYPE, target
            archive.addfile(entry)
    return output.getvalue()


class Image:
    """busybox and `files`. `config` is that of the OCI image format, such as User="1000"."""

    def __init__(
        self,
        command: Sequence[str] = ("sleep", "3600"),
        files: Mapping[str, bytes] | None = None,
        **config: Any,
    ) -> None:
        self.blobs: dict[str, bytes] = {}
        applets = subprocess.check_output([BUSYBOX, "--list"], text=True).split()
        links = {f"bin/{name}": "busybox" for name in applets if name != "busybox"}
        content = tar({"bin/busybox": BUSYBOX.read_bytes(), **(files or {})}, links)
        self.layer = self.add("application/vnd.oci.image.layer.v1.tar", content)
        settings = {
            "architecture": "arm64" if platform.machine() == "aarch64" else "amd64",
            "os": "linux",
            "config": {"Cmd": list(command), "Env": ["PATH=/bin"], **config},
            "rootfs": {"type": "layers", "diff_ids": [self.layer["digest"]]},
        }
        self.config = self.add("application/vnd.oci.image.config.v1+json", json.dumps(settings).encode())
        manifest = {"schemaVersion": 2, "mediaType": MANIFEST, "config": self.config, "layers": [self.layer]}
        self.manifest = self.add(MANIFEST, json.dumps(manifest).encode())

    def add(self, media_type: str, content: bytes) -> dict[str, Any]:
        digest = "sha256:" + hashlib.sha256(content).hexdigest()
        self.blobs[digest] = content
        return {"mediaType": media_type, "digest": digest, "size": len(content)}

    def oci_archive(self, name: str) -> bytes:
        entry = {**self.manifest, "annotations": {"io.containerd.image.name": name}}
        return tar(
            {
                "oci-layout": b'{"imageLayoutVersion": "1.0.0"}',
                "index.json": json.dumps({"schemaVersion": 2, "manifests": [entry]}).encode(),
                **{"blobs/" + digest.replace(":", "/"): blob for digest, blob in self.blobs.items()},
            }
        )

    def docker_archive(self, name: str) -> bytes:
        entry = {"Config": "config.json", "RepoTags": [name], "Layers": ["0/layer.tar"]}
        return tar(
            {
                "config.json": self.blobs[self.config["digest"]],
                "0/layer.tar": self.blobs[self.layer["digest"]],
                "manifest.json": json.dumps([entry]).encode(),
            }
        )


class Registry(http.server.ThreadingHTTPServer):
    """Serves `images`, by NAME:TAG, in the network namespace that creates it."""

    def __init__(
        self,
        images: Mapping[str, Image],
        credentials: str | None = None,
        port: int = 0,
        host: str = "127.0.0.1",
    ) -> None:
        super().__init__((host, port), RegistryHandler)
        self.images = dict(images)
        # USER:PASSWORD, if pulls need them.
        self.credentials = credentials
        self.requests: list[str] = []
        self.address = f"{host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def find(self, path: str) -> bytes | None:
        match = re.fullmatch(r"/v2/(.+)/(?:manifests|blobs)/([^/?]+)(?:\?.*)?", path)
        if not match:
            return None
        if tagged := self.images.get(f"{match[1]}:{match[2]}"):
            return tagged.blobs[tagged.manifest["digest"]]
        return next(
            (image.blobs[match[2]] for image in self.images.values() if match[2] in image.blobs), None
        )


class RegistryHandler(http.server.BaseHTTPRequestHandler):
    server: Registry

    def do_GET(self) -> None:
        self.server.requests.append(f"{self.command} {self.path}")
        expected = "Basic " + base64.b64encode((self.server.credentials or "").encode()).decode()
        is_allowed = not self.server.credentials or self.headers["Authorization"] == expected
        content = (self.server.find(self.path) if is_allowed else None) or b""
        self.send_response(200 if content else 404 if is_allowed else 401)
        if not is_allowed:
            self.send_header("WWW-Authenticate", 'Basic realm="test"')
        self.send_header(
            "Content-Type", MANIFEST if "/manifests/" in self.path else "application/octet-stream"
        )
        self.send_header("Content-Length", str(len(content)))
        self.send_header("Docker-Content-Digest", "sha256:" + hashlib.sha256(content).hexdigest())
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(content)

    def do_HEAD(self) -> None:
        self.do_GET()

    def log_message(self, *_: Any) -> None:
        pass
