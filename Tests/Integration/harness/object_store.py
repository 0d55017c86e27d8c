"""A real S3 server, SeaweedFS, with one bucket. It listens only in the caller's network namespace."""

import json
import subprocess
import urllib.request
from pathlib import Path
from typing import Self

from cluster import ROOT, free_ports
from polling import eventually

WEED = ROOT / ".build-tools/seaweedfs/bin/weed"
ACCESS_KEY, SECRET_KEY = "tern-test", "secret/of+the-test"


class SeaweedFS:
    def __init__(self, directory: Path, address: str = "127.0.0.1") -> None:
        self.directory, self.address = directory, address
        names = [
            f"{part}.port{kind}" for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")
        ]
        self.ports = dict(zip(names, free_ports(len(names)), strict=True))
        self.endpoint = f"http://{address}:{self.ports['s3.port']}"
        self.credentials = directory / "credentials"
        self.flags = [f"--s3-endpoint={self.endpoint}", f"--s3-credentials-file={self.credentials}"]

    def __enter__(self) -> Self:
        self.directory.mkdir()
        self.credentials.write_text(f"AWS_ACCESS_KEY_ID={ACCESS_KEY}\nAWS_SECRET_ACCESS_KEY={SECRET_KEY}\n")
        keys = [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}]
        identity = {"name": "tern", "credentials": keys, "actions": ["Read", "Write", "List"]}
        (self.directory / "s3.json").write_text(json.dumps({"identities": [identity]}))
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def start(self) -> None:
        flags = f"""
            -dir=. -ip={self.address} -ip.bind={self.address} -master.peers=none -master.telemetry=false
            -master.volumeSizeLimitMB=1024 -volume.max=100 -volume.minFreeSpace=0
            -s3 -s3.config=s3.json -s3.port.iceberg=0 -s3.localSocket=s3.sock -filer.localSocket=filer.sock
        """.split()
        flags += [f"-{name}={port}" for name, port in self.ports.items()]
        log = self.directory / "log"
        with log.open("ab") as file:
            self.process = subprocess.Popen(
                [WEED, "server", *flags], cwd=self.directory, stdout=file, stderr=file
            )

        def serves() -> bool:
            self.request(f"{self.endpoint}/status")
            self.put("ready", b"yes")
            return True

        try:
            eventually(serves, 120, lambda: log.read_text()[-3000:], interval=0.2, ignoring=(OSError,))
        except BaseException:
            self.kill()
            raise

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def put(self, key: str, content: bytes) -> None:
        """Writes into the bucket `bucket` through the filer, which needs no signature."""
        self.request(f"http://{self.address}:{self.ports['filer.port']}/buckets/bucket/{key}", content)

    @staticmethod
    def request(url: str, content: bytes | None = None) -> None:
        headers = {"Content-Type": "application/octet-stream"}
        request = urllib.request.Request(url, content, headers, method="GET" if content is None else "PUT")
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30).close()
