"""Three real processes on free ports of the loopback, of Tern or (TERN_SUT=etcd) of a real etcd.

The suites say what etcd does; running them against etcd itself keeps them honest.
"""

import contextlib
import itertools
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import urllib.request

from barrier import is_listening, wait_for_member
from etcdctl import Etcdctl
from polling import eventually

ROOT = pathlib.Path(__file__).resolve().parents[3]
HARNESS = ROOT / "Tests/Integration/harness"
DATA = ROOT / "Tests/Integration/data"
SYSTEM = os.environ.get("TERN_SUT", "tern")


def tern_binary():
    """TERN, or the newest build in this checkout."""
    if "TERN" in os.environ:
        return os.environ["TERN"]
    built = [ROOT / ".build" / kind / "tern" for kind in ("release", "debug")]
    built = sorted((p for p in built if p.exists()), key=lambda p: p.stat().st_mtime)
    if not built:
        raise SystemExit("no tern is built: run `swift build`, or name one with TERN=/path/to/tern")
    return str(built[-1])


# Below those that the kernel gives to connections and to whoever asks for any, so that nobody takes one between
# here and the member's own bind; and elsewhere for each process, as several may test at once.
# The workers of pytest-xdist share none: a port is free for a while when its member is killed and restarted.
# The fixed ports of Kubernetes' components, such as the proxy's 10249 and 10256, lie below the range.
WORKER = int(os.environ.get("PYTEST_XDIST_WORKER", "gw0").removeprefix("gw"))
WORKERS = int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1"))
OWN_PORTS = range(10_300 + WORKER % WORKERS, 30_000, WORKERS)
PORTS = itertools.cycle(OWN_PORTS)
next(itertools.islice(PORTS, os.getpid() * 97 % len(OWN_PORTS), None))

# etcd's defaults. With Tern's own 100 ms, a busy machine causes elections in tests that are about something else.
RELAXED_TIMING = 'heartbeat-interval = "100ms"\nelection-timeout = "1s"'


def free_ports(count):
    """Ports that nobody listens on, and that weren't given out before."""
    found = []
    while len(found) < count:
        with socket.socket() as s, contextlib.suppress(OSError):
            port = next(PORTS)
            s.bind(("127.0.0.1", port))
            found.append(port)
    return found


class Member:
    def __init__(self, cluster, name, client, peer, metrics, address="127.0.0.1"):
        self.cluster = cluster
        self.name = name
        self.address = address
        self.client = client
        self.peer = peer
        self.metrics = metrics
        self.process = None
        self.log = cluster.directory / f"{name}.log"
        self.data = cluster.directory / "data" / name
        # Runs it: `nsenter ...` and the like.
        self.wrapper = []
        # What it is told beside this process's own variables.
        self.environment = {}

    @property
    def endpoint(self):
        return f"{self.address}:{self.client}"

    @property
    def url(self) -> str:
        return f"{self.cluster.scheme}://{self.endpoint}"

    def channel(self, options=(), user: str | None = None):
        return self.cluster.channel(self.endpoint, options, user)

    def start(self):
        assert self.process is None or self.process.poll() is not None
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                self.wrapper + self.cluster.command(self), stdout=log, stderr=log, stdin=subprocess.DEVNULL,
                cwd=self.cluster.directory, start_new_session=True,
                env={**os.environ, **self.environment})

    def signal(self, number):
        os.kill(self.process.pid, number)

    def kill(self):
        """With what it may have started: one that falls starts swift-backtrace, which keeps its ports."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()

    def stop(self, timeout=20):
        """SIGTERM; its exit code."""
        self.process.terminate()
        return self.process.wait(timeout)

    @property
    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def get(self, path, timeout=2):
        with urllib.request.urlopen(f"http://{self.address}:{self.metrics}{path}", timeout=timeout) as answer:
            return answer.read().decode()

    def is_healthy(self):
        try:
            return json.loads(self.get("/health"))["health"] == "true"
        except (OSError, ValueError, KeyError):
            return False

    def is_leader(self):
        try:
            return "\netcd_server_is_leader 1" in self.get("/metrics")
        except OSError:
            return False

    def barrier(self) -> None:
        metrics = (self.address, self.metrics)
        wait_for_member(metrics, lambda: self.is_running or is_listening(metrics))

    def log_tail(self, lines=30):
        log = self.log.read_text(errors="replace").splitlines()
        # A crash report ends with registers and images; its cause and the stack come before them.
        crashes = [number for number, line in enumerate(log) if "Fatal error" in line or "*** Program crashed" in line]
        cause = log[max(0, crashes[-1] - 5):-lines][:40] if crashes else []
        return "\n".join(cause + log[-lines:])


# The tests that failed, as conftest.py tells.
FAILED = []


class Cluster:
    tls = False

    def __init__(self, size=3, system=None, config="", failover=False, tls=False):
        """`config` is added to cluster.conf, below the top-level keys and above the members. Tests of `failover`
        get Tern's default election timeout; in Tests/Integration they must be marked `failover`, to run alone.
        With `tls`, the client and peer ports require certificates from `self.certs`; the metrics port stays plain."""
        self.tls = tls
        self.failover = failover
        self.failed_before = len(FAILED)
        self.system = system or SYSTEM
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="tern-test-"))
        self.name = self.directory.name
        self.members = self.make_members(size)
        self.binary = tern_binary() if self.system == "tern" else "etcd"
        if self.system == "tern":
            (self.directory / "cluster.conf").write_text(self.configuration(config))
        if tls:
            assert self.system == "tern"
            self.make_certs()

    @property
    def certs(self) -> pathlib.Path:
        return self.directory / "certs"

    @property
    def scheme(self) -> str:
        return "https" if self.tls else "http"

    def make_certs(self, *arguments: str) -> dict:
        """Runs `tern certs`, which also adds what a new member of cluster.conf needs, and returns its report."""
        command = [self.binary, "certs", "--output", "json", *arguments]
        return json.loads(subprocess.run(command, cwd=self.directory, stdout=subprocess.PIPE, check=True).stdout)

    def client_files(self, user: str | None = None) -> tuple[str, str, str]:
        """The CA, a certificate and its key. The common name is `user`, or else root."""
        stem = "client" if user is None else f"users/{user}"
        if user is not None and not (self.certs / f"{stem}.crt").exists():
            self.make_certs("--user", user)
        return str(self.certs / "ca.crt"), str(self.certs / f"{stem}.crt"), str(self.certs / f"{stem}.key")

    def tls_flags(self, user: str | None = None) -> list[str]:
        """For etcdctl, and for curl too."""
        if not self.tls:
            return []
        ca, certificate, key = self.client_files(user)
        return ["--cacert", ca, "--cert", certificate, "--key", key]

    def ssl_context(self, user: str | None = None) -> ssl.SSLContext:
        ca, certificate, key = self.client_files(user)
        context = ssl.create_default_context(cafile=ca)
        context.load_cert_chain(certificate, key)
        return context

    def etcdctl(self, *members: Member, user: str | None = None, flags=()) -> Etcdctl:
        """A client of these members, or of all. `user` selects the certificate."""
        return Etcdctl(",".join(m.url for m in members or self.members), [*self.tls_flags(user), *flags])

    def channel(self, target: str, options=(), user: str | None = None):
        """A gRPC channel to an endpoint, or to several as `ipv4:A,B`."""
        import grpc  # noqa: PLC0415 (most users of this module need no packages)

        if not self.tls:
            return grpc.insecure_channel(target, options)
        ca, certificate, key = (pathlib.Path(file).read_bytes() for file in self.client_files(user))
        options = [*options, ("grpc.ssl_target_name_override", "localhost")]
        return grpc.secure_channel(target, grpc.ssl_channel_credentials(ca, key, certificate), options)

    def make_members(self, size):
        ports = free_ports(3 * size)
        return [Member(self, "abcdefg"[i], *ports[3 * i:3 * i + 3]) for i in range(size)]

    def configuration(self, extra):
        # For members that a sanitizer slows down.
        everywhere = os.environ.get("TERN_CLUSTER_CONF", "")
        if not self.failover and not re.search("heartbeat-interval|election-timeout", everywhere + extra):
            everywhere += "\n" + RELAXED_TIMING
        text = f'cluster = "{self.name}"\n{everywhere}\n{extra}\n'
        if self.tls and "[tls]" not in extra:
            text += f'[tls]\ndirectory = "{self.certs}"\n'
        for m in self.members:
            text += (
                f'[[members]]\nname = "{m.name}"\nclient = "{m.endpoint}"\n'
                f'peer = "{m.address}:{m.peer}"\nmetrics = "{m.address}:{m.metrics}"\n'
                f'data-dir = "{m.data}"\n')
        return text

    def command(self, member):
        if self.system == "tern":
            return [self.binary, "master", "--config", "cluster.conf", "--name", member.name]
        client, peer = f"http://{member.endpoint}", f"http://{member.address}:{member.peer}"
        peers = ",".join(f"{m.name}=http://{m.address}:{m.peer}" for m in self.members)
        return [
            self.binary, "--name", member.name, "--data-dir", str(member.data),
            "--listen-client-urls", client, "--advertise-client-urls", client,
            "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            "--initial-cluster", peers, "--initial-cluster-token", self.name,
            "--listen-metrics-urls", f"http://{member.address}:{member.metrics}"]

    @property
    def endpoints(self):
        return ",".join(m.endpoint for m in self.members)

    def start(self):
        for m in self.members:
            m.start()
        self.wait_healthy()
        return self

    def wait_healthy(self, members=None, timeout=60):
        members = self.members if members is None else members
        waiting = []

        def are_healthy():
            waiting[:] = [m for m in members if not m.is_healthy()]
            for m in waiting:
                if not m.is_running:
                    raise AssertionError(f"{m.name} ended ({m.process.returncode}):\n{m.log_tail()}")
            return not waiting

        def logs():
            return "all members are healthy" + "".join(f"\n--- {m.name}\n{m.log_tail()}" for m in waiting)

        eventually(are_healthy, timeout, logs, interval=0.02)

    def barrier(self) -> None:
        """Waits until every running member has applied all that is committed. None may be paused or cut off."""
        # A wrong address must not make the barrier wait for nothing.
        assert any(m.is_running or is_listening((m.address, m.metrics)) for m in self.members), "no member runs"
        for member in self.members:
            member.barrier()

    def leader(self, timeout=30):
        def find():
            return next((m for m in self.members if m.is_running and m.is_leader()), None)

        return eventually(find, timeout, "a member says that it leads", interval=0.02)

    def close(self, keep=False):
        for m in self.members:
            if m.process is not None:
                Member.kill(m)
        if not keep:
            shutil.rmtree(self.directory, ignore_errors=True)

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, kind, *_):
        # It may serve several tests, and hears of no failure then.
        has_failed = kind is not None or len(FAILED) > self.failed_before
        self.close(keep=has_failed and "TERN_KEEP" in os.environ)
