"""A bucket in memory that fails on demand. It checks digests but no signature: object_store.py does that.

Like a bucket with Object Lock, it takes no upload without Content-MD5, and says that it keeps versions.
"""

import base64
import collections
import hashlib
import http.server
import threading
import urllib.parse
from collections.abc import Callable
from pathlib import Path
from typing import Self


class MemoryBucket(http.server.ThreadingHTTPServer):
    # A restore opens many connections at once.
    request_queue_size = 64

    def __init__(self, directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.objects: dict[str, bytes] = {}
        # By method and name, with those that were refused.
        self.requests: collections.Counter[tuple[str, str]] = collections.Counter()
        self.refuses: Callable[[str, str], bool] = lambda _method, _name: False
        self.region = "us-east-1"
        self.token: str | None = None
        self.credentials = credentials = directory / "credentials"
        self.refusal_status = 403
        credentials.write_text("AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n")
        self.flags = [
            f"--s3-endpoint=http://127.0.0.1:{self.server_port}",
            f"--s3-credentials-file={credentials}",
        ]

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def backups(self) -> list[str]:
        return [name for name in sorted(self.objects) if name.endswith(".backup")]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: MemoryBucket

    def response(self) -> tuple[int, bytes]:
        url, objects = urllib.parse.urlsplit(self.path), self.server.objects
        name = url.path[1:].partition("/")[2]
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        self.server.requests[self.command, name] += 1
        is_intact = self.headers["x-amz-content-sha256"] == hashlib.sha256(body).hexdigest()
        if self.command == "PUT":
            is_intact &= self.headers["content-md5"] == base64.b64encode(hashlib.md5(body).digest()).decode()
        if f"/{self.server.region}/" not in self.headers["authorization"]:
            return 301, b"<Error><Code>PermanentRedirect</Code></Error>"
        if self.headers["x-amz-security-token"] != self.server.token:
            return 400, b"<Error><Code>ExpiredToken</Code></Error>"
        if not is_intact or self.server.refuses(self.command, name):
            return self.server.refusal_status, b"<Error><Code>Refused</Code></Error>"
        if not name:
            prefix = dict(urllib.parse.parse_qsl(url.query)).get("prefix", "")
            listed = "".join(
                f"<Contents><Key>{key}</Key><Size>{len(content)}</Size></Contents>"
                for key, content in objects.copy().items()
                if key.startswith(prefix)
            )
            return 200, f"<ListBucketResult>{listed}</ListBucketResult>".encode()
        if self.command == "GET":
            first, last = map(int, self.headers["range"].removeprefix("bytes=").split("-"))
            content = objects.get(name)
            return (206, content[first : last + 1]) if content else (404, b"")
        if self.command == "PUT":
            objects[name] = body
        else:
            objects.pop(name, None)
        return 200, b""

    def do_GET(self) -> None:
        status, body = self.response()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("x-amz-bucket-region", self.server.region)
        self.send_header("x-amz-version-id", "1")
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self) -> None:
        self.do_GET()

    def do_DELETE(self) -> None:
        self.do_GET()
