"""Machines for kubeadm: each has a directory as its root and a network namespace with no way out.

The test is their kubelet: it runs the commands of the static pods, with Tern under the name etcd, and under
any further name that it links to Tern.
"""

import contextlib
import json
import os
import subprocess
import sys
from pathlib import Path

import yaml

from barrier import DELAY_ENVIRONMENT
from cluster import tern_binary
from polling import eventually
from upstream import binary

PKI = "/etc/kubernetes/pki"
API = "kubeadm.k8s.io/v1beta4"

# Arguments: a URL, and for https a CA, a certificate and its key. Standard input, if any, is posted.
REQUEST = """
import ssl, sys, urllib.request
url, *files = sys.argv[1:]
context = ssl.create_default_context(cafile=files[0]) if files else None
if files[1:]:
    context.load_cert_chain(*files[1:])
handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
opener = urllib.request.build_opener(*handlers)
request = urllib.request.Request(url, sys.stdin.buffer.read() or None, {"Content-Type": "application/json"})
sys.stdout.buffer.write(opener.open(request, timeout=20).read())
"""


class Namespace:
    """A network namespace, which ends with the processes that were started in it."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self.stack = stack
        holder = self.adopt(
            subprocess.Popen(
                ["unshare", "--net", "sh", "-c", "ip link set lo up; echo; exec cat"],
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
        )
        assert holder.stdout
        assert holder.stdout.readline()
        self.pid = holder.pid
        self.enter = ["nsenter", f"--target={self.pid}", "--net"]

    def adopt(self, process: subprocess.Popen) -> subprocess.Popen:
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def run(self, *command: str, stdin: str = "") -> subprocess.CompletedProcess:
        return subprocess.run(
            [*self.enter, *command], input=stdin, capture_output=True, text=True, timeout=120, check=False
        )

    def check(self, *command: str) -> str:
        done = self.run(*command)
        assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"
        return done.stdout


class Switch(Namespace):
    def __init__(self, stack: contextlib.ExitStack) -> None:
        super().__init__(stack)
        self.check("sh", "-ec", "ip link add switch type bridge; ip link set switch up")


class Machine(Namespace):
    def __init__(self, switch: Switch, number: int, directory: Path) -> None:
        super().__init__(switch.stack)
        self.name, self.address = f"master-{number}", f"10.0.0.{number}"
        self.root = directory / self.name
        self.root.mkdir()
        (self.root / "etcd").symlink_to(tern_binary())
        link = f"port{number}"
        switch.check(
            "ip", "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", str(self.pid)
        )
        switch.check("ip", "link", "set", link, "master", "switch", "up")
        self.check("sh", "-ec", f"ip address add {self.address}/24 dev eth0; ip link set eth0 up")

    def path(self, inside: str) -> Path:
        return self.root / inside.lstrip("/")

    def configure(self, *documents: dict) -> None:
        self.path("kubeadm.yaml").write_text(yaml.safe_dump_all({"apiVersion": API, **d} for d in documents))

    @property
    def registration(self) -> dict:
        return {"name": self.name, "criSocket": "unix:///none"}

    def kubeadm(self, words: str) -> list[str]:
        """The command, which changes its root to this machine's before it reads or writes anything."""
        return [binary("kubeadm"), *words.split(), f"--rootfs={self.root}", "--config=/kubeadm.yaml"]

    def manifest(self, name: str) -> Path:
        return self.path(f"/etc/kubernetes/manifests/{name}.yaml")

    def pod(self, name: str) -> dict:
        return yaml.safe_load(self.manifest(name).read_text())

    def start(self, name: str) -> subprocess.Popen:
        """Runs a static pod. Only its paths change, as its hostPath volumes would change them."""
        program, *flags = self.pod(name)["spec"]["containers"][0]["command"]
        program = str(self.root / program) if self.path(program).exists() else binary(program)
        return self.spawn(name, program, *(flag.replace("=/", f"={self.root}/", 1) for flag in flags))

    def spawn(self, name: str, *command: str) -> subprocess.Popen:
        with self.path(f"{name}.log").open("a") as log:
            environment = {"PATH": os.environ["PATH"], **DELAY_ENVIRONMENT}
            return self.adopt(
                subprocess.Popen([*self.enter, *command], stdout=log, stderr=log, env=environment)
            )

    def log(self, name: str) -> str:
        return self.path(f"{name}.log").read_text()

    def request(self, url: str, *files: Path, body: dict | None = None) -> str | None:
        """The body of a successful response."""
        text = "" if body is None else json.dumps(body)
        done = self.run(sys.executable, "-c", REQUEST, url, *map(str, files), stdin=text)
        return done.stdout if done.returncode == 0 else None

    def wait_for_probes(self, name: str = "etcd") -> None:
        container = self.pod(name)["spec"]["containers"][0]
        ports = {port["name"]: port["containerPort"] for port in container.get("ports", [])}
        for kind in ("startupProbe", "readinessProbe", "livenessProbe"):
            probe = container[kind]["httpGet"]
            port = ports.get(probe["port"], probe["port"])
            url = f"{probe['scheme'].lower()}://{probe['host']}:{port}{probe['path']}"
            files = [self.path(f"{PKI}/ca.crt")] if probe["scheme"] == "HTTPS" else []
            eventually(lambda url=url, files=files: self.request(url, *files))

    @property
    def administrator(self) -> list[Path]:
        """The CA and the certificate that the API server has for kubelets, which is an administrator's."""
        names = ("ca.crt", "apiserver-kubelet-client.crt", "apiserver-kubelet-client.key")
        return [self.path(f"{PKI}/{name}") for name in names]

    def api(self, path: str, body: dict | None = None) -> str | None:
        return self.request(f"https://{self.address}:6443{path}", *self.administrator, body=body)

    def etcdctl(self, *arguments: str) -> str:
        files = {"cacert": "ca.crt", "cert": "healthcheck-client.crt", "key": "healthcheck-client.key"}
        flags = [f"--{flag}={self.path(PKI)}/etcd/{name}" for flag, name in files.items()]
        return self.check(
            "etcdctl", "--endpoints=https://127.0.0.1:2379", "--command-timeout=30s", *flags, *arguments
        )
