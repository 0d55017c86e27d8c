"""A cluster that `tern up --detach` runs in a directory, as a user would start it."""

import contextlib
import dataclasses
import os
import re
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from cluster import free_ports
from kube import KUBECTL

RELEASES = sorted(path for path in (Path(__file__).parent / "releases").iterdir() if path.is_dir())


def releases_with(name: str) -> list[Path]:
    """An early release lacks the fixtures of what it did not store yet."""
    return [release for release in RELEASES if (release / name).exists()]


def on_free_ports(configuration: str) -> str:
    """Replaces each loopback port. Addresses that were equal stay equal."""
    address = re.compile(r"127\.0\.0\.1:\d+")
    old = sorted(set(address.findall(configuration)))
    ports = dict(zip(old, free_ports(len(old)), strict=True))
    return address.sub(lambda match: f"127.0.0.1:{ports[match[0]]}", configuration)


@dataclasses.dataclass
class LocalCluster:
    binary: str
    directory: Path
    environment: Mapping[str, str] = dataclasses.field(default_factory=lambda: os.environ)

    def addresses(self, key: str) -> list[str]:
        """The values of that key in cluster.conf."""
        return re.findall(rf'^{key} = "(.*)"', (self.directory / "cluster.conf").read_text(), re.MULTILINE)

    @property
    def endpoints(self) -> str:
        return ",".join(self.addresses("client"))

    @property
    def credentials(self) -> Path:
        return self.directory / "data/kubernetes"

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.binary, *arguments],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def tern(self, *arguments: str) -> str:
        """The standard output of a command that must succeed."""
        done = self.run(*arguments)
        assert done.returncode == 0, f"tern {arguments}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def kubectl(self, *arguments: str, input: str = "") -> str:
        options = [f"--kubeconfig={self.credentials}/admin.conf", f"--cache-dir={self.directory}/cache"]
        command = [KUBECTL, *options, *arguments]
        done = subprocess.run(command, input=input, capture_output=True, text=True, timeout=120, check=False)
        assert done.returncode == 0, f"kubectl {arguments}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    @contextlib.contextmanager
    def running(self, configuration: str) -> Iterator[None]:
        (self.directory / "cluster.conf").write_text(on_free_ports(configuration))
        if "[tls]" in configuration:
            self.tern("certs")
        try:
            self.tern("up", "--detach")
            yield
        except BaseException:
            self.run("down")
            raise
        self.tern("down")
