"""The machines on which the applications run, and what can be seen of them."""

import contextlib
import http.client
import json
import threading
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import kube  # type: ignore[import-not-found]
import namespace_hosts  # type: ignore[import-not-found]
import polling  # type: ignore[import-not-found]

FAILURES = (OSError, http.client.HTTPException)
FOLDER = Path(__file__).resolve().parent
TOOLS = FOLDER.parents[1] / ".build-tools"
PACKAGES, TRAEFIK = TOOLS / "applications", TOOLS / "traefik"


def is_ready(subject: Any) -> bool:
    """For a Pod or a Node."""
    conditions = {each["type"]: each["status"] for each in subject["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in subject["metadata"]


class Testbed:
    """`machines` is a `RoutedCluster`. The servers run on `victims`.

    The clients run on the last master, which is no victim, and whose API server tells the cluster's state.
    """

    def __init__(self, machines: Any, victims: Sequence[str]) -> None:
        self.machines, self.hosts, self.victims = machines, machines.hosts, victims
        self.observer: str = machines.masters[-1]
        assert self.observer not in victims
        context = kube.administrator(self.hosts.directory / "master-1/lib/tern/kubernetes")
        address = self.hosts.addresses[self.observer]
        self.api = http.client.HTTPSConnection(address, 6443, context=context, timeout=30)
        # One request at a time uses the connection.
        self.lock = threading.Lock()
        layers = ":".join(str(each) for each in (PACKAGES / "usr", Path("/usr"), TRAEFIK) if each.exists())
        script = f"""
            mkdir -p /run/applications/usr /run/applications/lib64
            mount -t overlay -o 'lowerdir={layers}' overlay /run/applications/usr
            [ ! -e /lib64 ] || mount --bind /lib64 /run/applications/lib64
            install -D -t /run/applications/code/pods '{FOLDER}'/pods/*.py
        """
        self.hosts.run([*victims, self.observer], script)

    def get(self, path: str) -> Any:
        """It keeps its connection, because kubectl or a handshake for each poll would load the machines."""

        def attempt() -> Any:
            with self.lock, namespace_hosts.network_of(self.hosts.switch.pid):
                try:
                    self.api.request("GET", f"/api/v1/{path}")
                    response = self.api.getresponse()
                    body = response.read()
                except FAILURES:
                    self.api.close()
                    raise
            return response.status == http.HTTPStatus.OK and json.loads(body)

        return polling.eventually(
            attempt, 120, f"{self.observer} serves {path}", interval=1, ignoring=FAILURES
        )

    def unfit_nodes(self) -> list[str]:
        return [
            node["metadata"]["name"]
            for node in self.get("nodes")["items"]
            if not is_ready(node) or "tern.dev/silent" in node["metadata"]["labels"]
        ]

    def processes(self, host: str, file: str) -> dict[Path, list[str]]:
        """For each folder in the host's own /proc, the parts of a file such as `cmdline`."""
        found = {}
        for process in self.hosts.path(host, "/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                found[process] = (process / file).read_text(errors="replace").strip().split("\0")
        return found

    def peer_connections(self, program: str) -> set[frozenset[str]]:
        """The TCP connections between pods that are established at both ends, in processes of this name."""
        ends = set[tuple[str, str]]()
        for host in self.victims:
            for process, name in self.processes(host, "comm").items():
                with contextlib.suppress(OSError):
                    ends |= established(process) if name == [program] else set()
        return {frozenset(each) for each in ends if each[::-1] in ends}


def established(process: Path) -> set[tuple[str, str]]:
    """The local and remote ends of its connections to other addresses, in the notation of proc_net_tcp(5)."""
    files = set()
    for descriptor in (process / "fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            files.add(str(descriptor.readlink()))
    rows = (line.split() for line in (process / "net/tcp").read_text().splitlines()[1:])
    return {
        (local, remote)
        for _, local, remote, state, _, _, _, _, _, inode, *_ in rows
        if state == "01" and f"socket:[{inode}]" in files and local.split(":")[0] != remote.split(":")[0]
    }
