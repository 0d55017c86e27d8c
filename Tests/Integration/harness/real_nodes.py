"""`tern up` with real nodes, on a host that is a set of namespaces with no way out.

    with RealCluster(nodes=2) as cluster:
        cluster.kubectl("run", "web", "--image=localhost/tern-demo")
        pod = cluster.wait_ready("web")
        assert cluster.fetch(f"http://{pod['status']['podIP']}:8080") == "web"

Tests that break nothing share the cluster of the fixtures `real_cluster` and `real_namespace` in conftest.py.
"""

import contextlib
import copy
import ctypes
import functools
import http.client
import ipaddress
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import urllib.parse
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from barrier import is_listening, wait_for_detached_api_servers, wait_for_member
from cluster import DATA, RELAXED_TIMING, ROOT, tern_binary
from kube import KUBECTL, administrator
from node_images import Image, Registry
from polling import eventually

DEMO = "localhost/tern-demo"
# The user who has run `tern up` through sudo.
INVOKING_USER = 61001
TOOLS = ROOT / ".build-tools"
KUBERNETES_BIN = Path(os.environ.get("KUBERNETES_BIN", TOOLS / "kubernetes/bin"))
# A node does not inherit the variable.
UPSTREAM_NODE = (DATA / "upstream-node.sh").read_text().replace("$KUBERNETES_BIN", str(KUBERNETES_BIN))
LIBC = ctypes.CDLL(None, use_errno=True)

# Process 1 of the host. It reaps orphans, and when the test has ended in any way it stops the cluster,
# because cgroups outlive namespaces.
HOST_INIT = """
import signal, subprocess, sys
subprocess.run("ip link set lo up && mount --bind /dev/null /etc/resolv.conf", shell=True, check=True)
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
print("ready", flush=True)
sys.stdin.read()
signal.signal(signal.SIGCHLD, signal.SIG_DFL)
subprocess.run([sys.argv[1], "down"], stdout=subprocess.DEVNULL)
"""

# `eventually` for real nodes, where a command or a connection fails until a pod or a Service is there.
wait_for = functools.partial(
    eventually, timeout=60, interval=0.1, ignoring=(AssertionError, OSError, http.client.HTTPException)
)


@functools.cache
def obstacle() -> str | None:
    """Why tests of real nodes have to be skipped."""
    if os.geteuid() != 0:
        return "real nodes need root"
    probe = subprocess.run(["unshare", "-n", "-m", "-p", "-f", "true"], capture_output=True, text=True)
    return f"cannot create namespaces: {probe.stderr}" if probe.returncode else None


def is_ready(resource: Mapping[str, Any]) -> bool:
    """Whether a pod or a node is."""
    conditions = resource.get("status", {}).get("conditions", [])
    return any(each["type"] == "Ready" and each["status"] == "True" for each in conditions)


class RealCluster:
    """Nodes are named node-1, node-2 and so on. Where a method takes `node`, None means the host.

    `settings` are further lines of [nodes]. `node_arguments` are added to each `tern node`. `commands` gives
    some nodes a script to run in its place, such as UPSTREAM_NODE.
    """

    def __init__(
        self,
        nodes: int = 2,
        masters: int = 1,
        api_servers: int = 1,
        settings: str = 'lease-duration = "12s"',
        node_arguments: Sequence[str] = (),
        commands: Mapping[str, str] | None = None,
    ) -> None:
        self.count, self.masters, self.api_servers, self.settings = nodes, masters, api_servers, settings
        self.directory = Path(tempfile.mkdtemp(prefix="tern-nodes-"))
        self.data = self.directory / "data"
        self.credentials = self.data / "kubernetes"
        self.kubeconfig = self.credentials / "admin.conf"
        self.namespace = "default"
        self.binary = os.path.abspath(tern_binary())
        self.environment = {
            **{name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")},
            "PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin:{TOOLS}/usr/bin",
            "HOME": str(self.directory),
            "KUBECONFIG": str(self.kubeconfig),
            "SUDO_UID": str(INVOKING_USER),
            # As after a login. With it, containerd would fail every exec, because nodes have their own /run.
            "XDG_RUNTIME_DIR": "/run/user/0",
        }
        script = '#!/bin/sh\nexec "$@" ' + " ".join(f"'{argument}'" for argument in node_arguments)
        for name in self.nodes if node_arguments else []:
            self.set_command(name, script)
        for name, script in (commands or {}).items():
            self.set_command(name, script)

    # Life cycle

    def __enter__(self) -> Self:
        try:
            self.create_host()
            self.up()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def __exit__(self, kind: object = None, *_: object) -> None:
        if kind:
            print(self.logs())
        self.close()

    def close(self) -> None:
        self.host.communicate(timeout=90)
        if "TERN_KEEP" in os.environ:
            print(f"kept {self.directory}")
        else:
            # All mounts were in the namespaces, which are gone.
            shutil.rmtree(self.directory)

    def create_host(self) -> None:
        self.write_configuration()
        namespaces = ["--net", "--mount", "--propagation", "private", "--pid", "--kill-child", "--mount-proc"]
        self.host = subprocess.Popen(
            ["unshare", *namespaces, sys.executable, "-c", HOST_INIT, self.binary],
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            start_new_session=True,
        )
        assert self.host.stdout
        assert self.host.stdout.readline() == b"ready\n"

    def write_configuration(self) -> None:
        members = "".join(
            f'[[members]]\nname = "{name}"\nclient = "127.0.0.1:{number}2379"\n'
            f'peer = "127.0.0.1:{number}2380"\nmetrics = "127.0.0.1:{number}2381"\n'
            for number, name in enumerate("abcde"[: self.masters], 1)
        )
        replicas = json.dumps([f"127.0.0.1:{16443 + index}" for index in range(self.api_servers)])
        (self.directory / "cluster.conf").write_text(
            f'cluster = "test"\ndata-dir = "data"\n{RELAXED_TIMING}\n'
            f'limits.log-segment-bytes = "4MiB"\n{members}'
            f'[kubernetes]\naddress = "127.0.0.1:6443"\nreplicas = {replicas}\n'
            f'[nodes]\ncount = {self.count}\nruntime = "containerd"\n{self.settings}\n'
        )

    def up(self) -> str:
        """Starts whatever is not running, such as a killed node, and waits until all is ready."""
        return self.tern("up", "--detach")

    def barrier(self) -> None:
        """Waits until every running member and API server shows all writes that have been acknowledged."""
        # `tern up` moves the API servers to the nodes' bridge, where they have the addresses from .2 on.
        servers = [(str(self.range("network")[2 + index]), 16443) for index in range(self.api_servers)]
        members = [("127.0.0.1", int(f"{number}2381")) for number in range(1, self.masters + 1)]
        with self.network():
            assert any(map(is_listening, members)), f"no member listens at {members}"
            for metrics in members:
                wait_for_member(metrics, functools.partial(is_listening, metrics))
            wait_for_detached_api_servers(servers, administrator(self.credentials))

    def set_command(self, node: str, script: str) -> None:
        """From its next start, the node runs this with the command line of `tern node` as its arguments."""
        (self.data / node).mkdir(parents=True, exist_ok=True)
        (self.data / node / "command").write_text(script)
        (self.data / node / "command").chmod(0o755)

    def add_node(self, upstream: bool = False) -> str:
        """With `upstream` it runs upstream's kubelet, which tries to pull an image with the policy Always."""
        self.count += 1
        if upstream:
            self.set_command(self.nodes[-1], UPSTREAM_NODE)
        self.write_configuration()
        self.up()
        return self.nodes[-1]

    def logs(self, lines: int = 25) -> str:
        return "\n".join(
            f"--- {file}\n" + "\n".join(file.read_text(errors="replace").splitlines()[-lines:])
            for file in sorted([*self.data.glob("*/tern.log"), *self.data.glob("node-*/log/*.log")])
        )

    # Addresses

    @property
    def nodes(self) -> list[str]:
        return [f"node-{number + 1}" for number in range(self.count)]

    def range(self, key: str) -> ipaddress.IPv4Network:
        """network, load-balancer-pool, pod-network or service-network."""
        ranges = dict(line.split() for line in (self.data / "tern.network").read_text().splitlines())
        return ipaddress.IPv4Network(ranges[key])

    def address(self, node: str | None = None) -> str:
        return str(self.range("network")[10 + int(node.removeprefix("node-")) if node else 1])

    # Commands

    def command(self, *arguments: object, node: str | None = None) -> list[str]:
        """The command line that runs a program on the host or in a node."""
        spaces = f"/proc/{self.host.pid}/ns"
        line = ["nsenter", f"--net={spaces}/net", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children"]
        line += ["env", f"--chdir={self.directory}"]
        if node:
            line += ["nsenter", "--all", "--target", self.init_process(node)]
        return [*line, *map(str, arguments)]

    def init_process(self, node: str) -> str:
        return (self.data / node / "init.pid").read_text().strip()

    def run(
        self, *arguments: object, node: str | None = None, input: str = "", timeout: float = 120
    ) -> subprocess.CompletedProcess[str]:
        line = self.command(*arguments, node=node)
        return subprocess.run(
            line, input=input, capture_output=True, text=True, timeout=timeout, env=self.environment
        )

    def output(self, *arguments: object, **options: Any) -> str:
        """What a command prints; it has to succeed."""
        done = self.run(*arguments, **options)
        assert done.returncode == 0, f"{arguments}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    @contextlib.contextmanager
    def running(
        self, *arguments: object, node: str | None = None, **options: Any
    ) -> Iterator[subprocess.Popen[str]]:
        """A command in the background. `options` are those of Popen; by default its output is a pipe."""
        options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, **options}
        line = self.command(*arguments, node=node)
        with subprocess.Popen(
            line, text=True, env=self.environment, start_new_session=True, **options
        ) as process:
            try:
                yield process
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(process.pid, signal.SIGKILL)

    def tern(self, *arguments: object) -> str:
        return self.output(self.binary, *arguments)

    def kill(self, *servers: str, signal: str = "KILL") -> None:
        """Signals servers of `tern up`, such as a or node-1. For a node, KILL is a power loss."""
        processes = [(self.data / name / "tern.pid").read_text().strip() for name in servers]
        self.output("sh", "-c", f"kill -{signal} {' '.join(processes)}")

    def kill_in(self, node: str, service: str, signal: str = "KILL") -> None:
        """Signals kubelet, proxy, dns, node-network, node, balancer or containerd. The node restarts it."""
        self.output("sh", "-c", f"kill -{signal} $(cat /run/tern/{service}.pid)", node=node)

    # Kubernetes

    def in_namespace(self, namespace: str) -> Self:
        """The same cluster with another default for kubectl."""
        other = copy.copy(self)
        other.namespace = namespace
        return other

    def kubectl_line(self, *arguments: object) -> list[object]:
        """For `run` and `running`."""
        return [KUBECTL, "--namespace", self.namespace, *arguments]

    def kubectl(self, *arguments: object, **options: Any) -> str:
        return self.output(*self.kubectl_line(*arguments), **options)

    def apply(self, manifest: str) -> str:
        return self.kubectl("apply", "--validate=false", "-f", "-", input=manifest)

    def api(self, method: str, path: str, body: object = None) -> tuple[int, Any]:
        """Status and body of a request as the administrator, without kubectl. PATCH is a merge patch."""
        connection = http.client.HTTPSConnection(
            "127.0.0.1", 6443, timeout=30, context=administrator(self.credentials)
        )
        headers = {
            "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"
        }
        with self.network(), contextlib.closing(connection):
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read().decode(errors="replace")
        return response.status, json.loads(text) if "json" in response.getheader("Content-Type", "") else text

    def get(self, path: str) -> Any:
        """A path without a leading slash, such as pods/web, is in the core group and this namespace."""
        status, body = self.api(
            "GET", path if path[0] == "/" else f"/api/v1/namespaces/{self.namespace}/{path}"
        )
        assert status == 200, body
        return body

    def wait_ready(self, pod: str, timeout: float = 60) -> Any:
        def ready() -> Any:
            found = self.get(f"pods/{pod}")
            assert is_ready(found), json.dumps(found["status"], indent=1)
            return found

        return wait_for(ready, timeout=timeout)

    # Network

    @contextlib.contextmanager
    def network(self, node: str | None = None) -> Iterator[None]:
        """Sockets that this thread creates meanwhile belong to the host or the node."""
        process = f"/proc/{self.host.pid}" + (f"/root/proc/{self.init_process(node)}" if node else "")
        with open("/proc/thread-self/ns/net") as before, open(f"{process}/ns/net") as inside:
            if LIBC.setns(inside.fileno(), 0) != 0:
                raise RuntimeError(f"setns: {os.strerror(ctypes.get_errno())}")
            try:
                yield
            finally:
                LIBC.setns(before.fileno(), 0)

    def fetch(self, url: str, node: str | None = None, timeout: float = 2) -> str:
        """The body of a successful GET on a new connection, without the final newline."""
        parts = urllib.parse.urlsplit(url)
        connection = http.client.HTTPConnection(parts.netloc, timeout=timeout)
        with self.network(node), contextlib.closing(connection):
            connection.request("GET", parts.path or "/")
            response = connection.getresponse()
            assert response.status == 200, response.status
            return response.read().decode().removesuffix("\n")

    # Images

    def import_image(self, name: str, image: Image) -> str:
        """`name` is complete, such as localhost/mine:1."""
        archive = self.directory / "image.tar"
        archive.write_bytes(image.oci_archive(name))
        return self.tern("image", "import", archive)

    def registry(self, node: str, images: Mapping[str, Image], credentials: str | None = None) -> Registry:
        """A context manager. Pods on that node pull from f"{registry.address}/NAME:TAG"."""
        with self.network(node):
            return Registry(images, credentials)
