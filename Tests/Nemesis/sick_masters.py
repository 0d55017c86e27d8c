"""Three masters of `tern init`, or two and an arbiter, and a node, for sicknesses.py.

One cluster serves many trials.
Its clients write and watch through the API's address. While a master is sick, the pod of an application is
replaced, and its Service on the node has to follow.
"""

import concurrent.futures
import contextlib
import http.client
import json
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from disk import Disk
from kube import administrator
from machine_cluster import ADMIN_KUBECONFIG, API_ADDRESS, MachineCluster
from namespace_hosts import network_of
from network import run
from polling import WaitTimeoutError, eventually
from sick_store import status_diagnosis
from sickness_clients import API, FAILURES, Clients, KeptConnections, api_writer
from sickness_testbed import Host
from sickness_trial import Diagnosis, ObservedTestbed
from steady_requests import deploy_service
from stopped_thread import stopped_thread

DATA, NODE = "/var/lib/tern", "node-1"
PODS = "/api/v1/namespaces/default/pods"
# In seconds, for a new pod to start and to serve. A node that stays with a sick API server never gets there.
REPLACEMENT = 30
# `ServerTimes.sharedCause`, in seconds: for so long after one API server was unfit, another keeps its watches
# for the timeout when it becomes unfit.
SHARED_CAUSE_MEMORY, SHARED_CAUSE_TIMEOUT = 30, 10


class MasterDisk(Disk):
    """It holds all of /var/lib/tern, and is mounted only on its master."""

    def __init__(self, hosts: Any, name: str) -> None:
        self.hosts, self.name = hosts, name
        self.image, self.path = hosts.directory / f"{name}.ext4", hosts.path(name, DATA)
        # The trials write about a gigabyte in all, which must not fill it.
        run("truncate", "--size=4G", str(self.image))
        run("mkfs.ext4", "-q", "-m", "0", str(self.image))
        self.mount()

    def mount(self) -> None:
        self.hosts.run(
            [self.name], f"mount -o loop {self.image} {DATA}; chown tern: {DATA}; chmod 700 {DATA}"
        )

    def unmount(self) -> None:
        eventually(lambda: not self.hosts.run([self.name], f"umount {DATA}"), 30, ignoring=(AssertionError,))


class Master(Host):
    def __init__(self, hosts: Any, name: str) -> None:
        self.hosts, self.name, self.address = hosts, name, hosts.addresses[name]
        self.disk = MasterDisk(hosts, name)
        self.certs, self.own_certs = hosts.path(name, f"{DATA}/certs"), Path(DATA, "certs")

    def pid(self) -> int | None:
        """As this process sees it, and not the master, which has its own process IDs."""
        namespace = Path(f"/proc/{self.hosts.processes[self.name]}/ns/pid").readlink()
        for process in Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                is_member = (process / "cmdline").read_text().split("\0")[1:2] == ["master"]
                if is_member and (process / "ns/pid").readlink() == namespace:
                    return int(process.name)
        return None

    def run(self, script: str) -> str:
        return str(self.hosts.run([self.name], script))

    def attempt(self, script: str) -> tuple[int, str]:
        """The exit code and the standard output."""
        process = self.hosts.start(self.name, f"{script} 2>/dev/null")
        output = process.communicate(timeout=120)[0]
        return process.returncode, output

    def log(self) -> str:
        return str(self.hosts.path(self.name, "/var/log/tern.log").read_text(errors="replace"))

    @contextlib.contextmanager
    def down(self) -> Iterator[None]:
        """The supervisor is paused meanwhile, because it would start the member at once."""
        self.run("kill -STOP $(cat /run/tern.pid); kill -KILL $(cat /run/tern-machine/master.pid)")
        try:
            yield
        finally:
            self.run("kill -CONT $(cat /run/tern.pid)")

    def restart_if_ended(self) -> None:
        """`tern machine` does that."""

    def remount(self) -> None:
        self.run("systemctl stop tern")
        self.disk.unmount()
        self.disk.mount()
        self.run("systemctl start tern")

    def stalled_applier(self) -> contextlib.AbstractContextManager[None]:
        pid = self.pid()
        assert pid, f"the member of {self.name} does not run"
        return stopped_thread(pid, "apply")

    def doctor(self) -> Diagnosis:
        code, output = self.attempt("tern doctor -o json")
        problems = [each["problem"] for each in json.loads(output)["findings"] if each["severity"] != "ok"]
        return Diagnosis("tern doctor", code, problems)

    def diagnose(self) -> list[Diagnosis]:
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            doctor = pool.submit(self.doctor)
            return [status_diagnosis(*self.attempt("tern status -o json")), doctor.result()]


class Machines(MachineCluster):
    def build(self) -> None:
        self.members = [Master(self.hosts, name) for name in self.masters + self.arbiters]
        super().build()


class MasterTestbed(ObservedTestbed):
    hosts: list[Master]

    def __init__(self, machines: Machines) -> None:
        self.machines, self.hosts = machines, machines.members
        # A copy, because the disk that has these files will fail.
        keys = machines.hosts.directory / "keys"
        for folder in ("certs", "kubernetes"):
            shutil.copytree(machines.hosts.path("master-1", f"{DATA}/{folder}"), keys / folder)
        certs = keys / "certs"
        self.tls_flags = [
            f"--cacert={certs}/ca.crt",
            f"--cert={certs}/client.crt",
            f"--key={certs}/client.key",
        ]
        self.api = API(*API_ADDRESS, administrator(keys / "kubernetes"))
        self.service = deploy_service(machines.hosts, "master-1")
        # In seconds, between the recovery from the last trial and the next.
        self.pause = 0

    def server_of_proxy(self) -> Master | None:
        sockets = self.machines.hosts.run([NODE], "ss -Htnp state established dport = :6443")
        found = re.search(r'([\d.]+):6443 .*"kube-proxy"', sockets)
        return next((host for host in self.hosts if found and host.address == found[1]), None)

    def choose(self, role: str) -> Host:
        """The master whose API server the node's proxy watches. It is given the role.

        The role "arbiter" stands for that machine, which follows by itself.
        """
        if role == "arbiter":
            return self.hosts[-1]
        if not self.server_of_proxy():
            # After a sickness it may use the API's address, which hides the server. A new proxy does not.
            self.machines.hosts.run([NODE], "kill $(cat /run/tern/proxy.pid)")
        host = eventually(self.server_of_proxy, 60, "the node's proxy is connected to a master", interval=0.5)
        self.give_role(host, role)
        return host

    def rejoin(self, host: Host) -> None:
        healthy = self.others(host)[0]
        kind = "arbiter" if host.name in self.machines.arbiters else "master"
        invitation = healthy.run(f"tern token create --{kind} --kubeconfig {ADMIN_KUBECONFIG} -o json")
        host.run(f"tern reset --yes --force --delete-snapshots; {json.loads(invitation)['joinCommand']}")

    def start_clients(self, stack: contextlib.ExitStack) -> Clients:
        """Waits until nothing is left of the last sickness."""
        masters = [host for host in self.hosts if host.name in self.machines.masters]
        servers = [API(host.address, 6443, self.api.context) for host in masters]

        def are_ready() -> bool:
            return all(server.call("GET", "/readyz")[0] == http.HTTPStatus.OK for server in servers)

        eventually(are_ready, 120, "all API servers are ready", interval=0.2, ignoring=FAILURES)
        time.sleep(self.pause)
        self.pause = SHARED_CAUSE_MEMORY
        eventually(self.serving_pod, 120, "the Service responds", ignoring=FAILURES)
        clients = Clients()
        kept = stack.enter_context(contextlib.closing(KeptConnections(self.api, count=6)))
        clients.writers.append(stack.enter_context(api_writer(kept, "create on a kept connection").running()))
        clients.add_api(self.api, stack)
        return clients

    def serving_pod(self) -> str:
        """The name of the pod that responds to a request from the node."""
        with contextlib.closing(http.client.HTTPConnection(*self.service, timeout=1)) as connection:
            with network_of(self.machines.hosts.processes[NODE]):
                connection.request("GET", "/")
            return connection.getresponse().read().decode().strip()

    def exercise(self) -> list[str]:
        try:
            old = eventually(self.serving_pod, 5, "the Service responds", ignoring=FAILURES)
            status, content = self.api.call("DELETE", f"{PODS}/{old}?gracePeriodSeconds=1")
            if status != http.HTTPStatus.OK:
                return [f"the pod was not deleted: {status} {content[:300]!r}"]
            what = "the Service leads to the new pod"
            eventually(lambda: self.serving_pod() != old, REPLACEMENT, what, interval=0.2, ignoring=FAILURES)
        except (WaitTimeoutError, *FAILURES) as error:
            return [f"the pod's replacement has failed: {error!r}"]
        return []

    def diagnose(self, healthy: Host) -> list[Diagnosis]:
        assert isinstance(healthy, Master)
        return healthy.diagnose()

    def diagnose_locally(self, sick: Host) -> list[Diagnosis]:
        assert isinstance(sick, Master)
        return [sick.doctor()]


@contextlib.contextmanager
def started(has_arbiter: bool = False) -> Iterator[MasterTestbed]:
    """The caller runs on the machines' switch."""
    with Machines(2 if has_arbiter else 3, 1, "--pods-on-masters never", arbiter=has_arbiter) as machines:
        with network_of(machines.hosts.switch.pid):
            yield MasterTestbed(machines)
