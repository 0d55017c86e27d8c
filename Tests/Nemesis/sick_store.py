"""Three members of Tern or etcd with TLS and default settings, for sicknesses.py.

Their clients are etcdctl and a real kube-apiserver. A cluster serves one trial: gRPC backs off from a
member that was sick, so a second trial would find it without clients.
"""

import contextlib
import itertools
import json
import re
import shutil
import subprocess
import types
from collections.abc import Iterator
from typing import Any

import disk
import network
import upstream
from cluster import free_ports, tern_binary
from polling import eventually
from sickness_clients import API, FAILURES, Clients, EtcdctlWatch, etcdctl_writer
from sickness_testbed import PEER_PORT, Host
from sickness_trial import Diagnosis, ObservedTestbed, Outcome, play
from sicknesses import Sickness
from stopped_thread import stopped_thread
from world import World


def missing() -> str | None:
    """Why the trials cannot run here. Asked in the namespace of `network.Network`."""
    if not upstream.binary("kube-apiserver"):
        return "no kube-apiserver on the PATH or in KUBERNETES_BIN"
    reason: str | None = network.missing_filters() or network.missing_resets() or disk.missing()
    return reason


def status_diagnosis(exit_code: int, output: str) -> Diagnosis:
    """From the JSON of `tern status`."""
    report = json.loads(output) if output.strip() else {}
    members = report.get("members", [])
    fields = ("name", "endpoint", "role", "errors")
    statements = [" ".join(str(member.get(field, "")) for field in fields) for member in members]
    statements += [f"{endpoint} is not a member" for endpoint in report.get("nonMembers", [])]
    return Diagnosis("tern status", exit_code, statements)


class SecureWorld(World):
    """etcd gets the certificates that `tern certs` makes for Tern."""

    def __init__(self, etcd: str | None = None, has_log_apart: bool = False) -> None:
        """Tern, or else that program of etcd. This process has to be in a `network.Network`."""
        super().__init__("ext4", config="", system="etcd" if etcd else "tern")
        self.tls, self.has_log_apart = True, has_log_apart
        # The members that were added to the running cluster.
        self.added: list[Any] = []
        (self.directory / "cluster.conf").write_text(self.configuration(""))
        self.binary = tern_binary()
        self.make_certs("--san", "127.0.0.1")
        self.binary = etcd or self.binary

    def command(self, member: Any) -> list[str]:
        command: list[str] = super().command(member)
        if self.system == "tern":
            return command
        # The URL of the metrics is the last argument, and stays plain.
        command[1:-1] = [argument.replace("http://", "https://") for argument in command[1:-1]]
        for prefix, stem in (("--", member.name), ("--peer-", f"{member.name}-peer")):
            command += [
                f"{prefix}cert-file={self.certs}/{stem}.crt",
                f"{prefix}key-file={self.certs}/{stem}.key",
            ]
            command += [f"{prefix}trusted-ca-file={self.certs}/ca.crt", f"{prefix}client-cert-auth"]
        if self.has_log_apart:
            command.append(f"--wal-dir={self.directory}/wal-{member.name}")
        return command + ["--initial-cluster-state=existing"] * (member in self.added)


class StoreHost(Host):
    def __init__(self, member: Any) -> None:
        self.member, self.name, self.address, self.disk = member, member.name, member.address, member.disk
        self.certs = self.own_certs = member.cluster.certs

    def pid(self) -> int | None:
        return self.member.process.pid if self.member.is_running else None

    def run(self, script: str) -> str:
        return str(network.run(*self.member.wrapper, "sh", "-ec", script))

    def log(self) -> str:
        return str(self.member.log.read_text(errors="replace"))

    @contextlib.contextmanager
    def down(self) -> Iterator[None]:
        self.member.kill()
        yield
        self.member.start()

    def restart_if_ended(self) -> None:
        if not self.member.is_running:
            self.member.start()

    def remount(self) -> None:
        self.member.kill(may_have_ended=True)
        self.disk.unmount()
        self.disk.mount()
        self.member.start()

    def stalled_applier(self) -> contextlib.AbstractContextManager[None]:
        if self.member.cluster.system == "tern":
            return stopped_thread(self.member.process.pid, "apply")
        # etcd's applier has no thread of its own. It waits for each commit of the database, whose disk is
        # frozen here, while the log is on another.
        assert self.member.cluster.has_log_apart
        frozen: contextlib.AbstractContextManager[None] = self.disk.frozen()
        return frozen

    def watch_streams(self) -> float:
        found = re.search(
            r"^etcd_debugging_mvcc_watch_stream_total (\S+)", self.member.get("/metrics", 10), re.M
        )
        assert found
        return float(found[1])


class StoreTestbed(ObservedTestbed):
    hosts: list[StoreHost]

    def __init__(self, world: SecureWorld) -> None:
        self.world, self.tls_flags = world, world.tls_flags()
        self.hosts = [StoreHost(member) for member in world.members]

    def choose(self, role: str) -> Host:
        """Of the followers, the one with more of the watches."""
        leader = self.leader()
        followers = [host for host in self.hosts if host is not leader]
        return leader if role == "leader" else max(followers, key=StoreHost.watch_streams)

    def rejoin(self, host: Host) -> None:
        assert isinstance(host, StoreHost)
        host.member.kill(may_have_ended=True)
        shutil.rmtree(host.member.data)
        others = self.etcdctl(self.others(host))
        add = ["member", "add", host.name, f"--peer-urls=https://{host.address}:{PEER_PORT}"]
        eventually(lambda: others.run(*add).code == 0, 60, f"{host.name} is added", interval=0.5)
        self.world.added.append(host.member)
        file, line = self.world.directory / "cluster.conf", f'name = "{host.name}"\n'
        file.write_text(file.read_text().replace(line, f'{line}initial-cluster-state = "existing"\n'))
        host.member.start()

    def start_clients(self, stack: contextlib.ExitStack) -> Clients:
        writer = etcdctl_writer(self)
        clients = Clients([writer], list(self.start_watches(writer, stack)))
        api = self.start_api_server(stack)
        stack.enter_context(writer.running())
        clients.add_api(api, stack)
        return clients

    def start_watches(self, writer: Any, stack: contextlib.ExitStack) -> Iterator[EtcdctlWatch]:
        """One on each member. etcdctl chooses its endpoint by chance, so it may need several starts."""
        lacking = list(self.hosts)
        for turn in itertools.count():
            assert turn < 100, f"no etcdctl watches {lacking[0].name}"
            endpoints = [lacking[0], *self.others(lacking[0])]
            with contextlib.ExitStack() as attempt:
                watch = attempt.enter_context(
                    self.etcdctl(endpoints).background("watch", "--prefix", "keys/")
                )
                wanted = len(self.hosts) - len(lacking) + 1
                self.wait_for_watch_streams(wanted)
                if host := next((each for each in lacking if each.watch_streams()), None):
                    stack.push(attempt.pop_all())
                    lacking.remove(host)
                    yield EtcdctlWatch(f"etcdctl watch on {host.name}", watch, writer)
            if not lacking:
                return
            self.wait_for_watch_streams(len(self.hosts) - len(lacking))

    def wait_for_watch_streams(self, count: int) -> None:
        eventually(lambda: sum(host.watch_streams() for host in self.hosts) == count, 30, f"{count} watches")

    def start_api_server(self, stack: contextlib.ExitStack) -> API:
        """It borrows the store's keys, and authorizes everything."""
        ca, certificate, key = self.world.client_files()
        certs, (port,) = self.world.certs, free_ports(1)
        flags = f"""
            --etcd-servers={",".join(host.url for host in self.hosts)}
            --etcd-cafile={ca} --etcd-certfile={certificate} --etcd-keyfile={key}
            --bind-address=127.0.0.1 --advertise-address=192.0.2.1 --service-cluster-ip-range=10.96.0.0/12
            --tls-cert-file={certs}/a.crt --tls-private-key-file={certs}/a.key --client-ca-file={ca}
            --service-account-key-file={key} --service-account-signing-key-file={key}
            --service-account-issuer=https://kubernetes.default.svc"""
        place = types.SimpleNamespace(directory=self.world.directory, credentials=certs)
        server = stack.enter_context(upstream.Component(place, "kube-apiserver", *flags.split(), port=port))
        api = API("127.0.0.1", port, self.world.ssl_context())

        def is_ready() -> bool:
            assert server.is_running, server.log_tail()
            return all(
                api.call("GET", path)[0] == 200 for path in ("/readyz", "/api/v1/namespaces/kube-public")
            )

        eventually(is_ready, 120, server.log_tail, interval=0.2, ignoring=FAILURES)
        return api

    def diagnose(self, healthy: Host) -> list[Diagnosis]:
        if self.world.system != "tern":
            return []
        command = [self.world.binary, "status", "--output=json"]
        done = subprocess.run(command, cwd=self.world.directory, capture_output=True, text=True, timeout=60)
        return [status_diagnosis(done.returncode, done.stdout)]


def measure(sickness: Sickness, role: str, etcd: str | None = None, loses_quorum: bool = False) -> Outcome:
    with SecureWorld(etcd, has_log_apart=sickness.name == "stalled-applier") as world:
        return play(StoreTestbed(world), sickness, role, loses_quorum)
