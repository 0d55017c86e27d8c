"""What a sickness needs of three members: those of sick_store.py, or the masters of sick_masters.py."""

import abc
import base64
import contextlib
import json
import os
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from disk import Disk
from etcdctl import Etcdctl
from polling import eventually

CLIENT_PORT, PEER_PORT = 2379, 2380
# The same on both sides, because etcd's default limits a request to 1.5 MiB.
FILLER_BYTES = 1_000_000


class Host(abc.ABC):
    """A member, with the network and the disk that only it uses."""

    name: str
    address: str
    disk: Disk
    # Where this process sees the files of `tern certs`, and where the member sees them.
    certs: Path
    own_certs: Path

    @property
    def url(self) -> str:
        return f"https://{self.address}:{CLIENT_PORT}"

    @abc.abstractmethod
    def pid(self) -> int | None:
        """That of the member, if it runs."""

    @abc.abstractmethod
    def run(self, script: str) -> str:
        """Runs a shell script with the member's network and mounts. It has to succeed."""

    @abc.abstractmethod
    def log(self) -> str: ...

    @abc.abstractmethod
    def down(self) -> contextlib.AbstractContextManager[None]:
        """Kills the member, and starts it after the block."""

    @abc.abstractmethod
    def restart_if_ended(self) -> None:
        """What a supervisor does."""

    @abc.abstractmethod
    def remount(self) -> None:
        """Stops all that uses the disk, mounts it again, and starts the member."""

    @abc.abstractmethod
    def stalled_applier(self) -> contextlib.AbstractContextManager[None]:
        """The member goes on logging entries, but applies none."""


class Testbed(abc.ABC):
    hosts: Sequence[Host]
    # The flags of etcdctl for TLS.
    tls_flags: Sequence[str]

    @abc.abstractmethod
    def rejoin(self, host: Host) -> None:
        """Adds a removed member again, without its data."""

    def others(self, host: Host) -> list[Host]:
        return [each for each in self.hosts if each is not host]

    def etcdctl(self, hosts: Sequence[Host], seconds: float = 5) -> Any:
        flags = [*self.tls_flags, f"--dial-timeout={seconds}s", f"--command-timeout={seconds}s"]
        return Etcdctl(",".join(host.url for host in hosts), flags)

    def takes_writes(self, hosts: Sequence[Host], seconds: float = 3) -> bool:
        return bool(self.etcdctl(hosts, seconds).run("put", "probe", "").code == 0)

    def status(self, host: Host) -> Any:
        return self.etcdctl([host]).json("endpoint", "status")[0]["Status"]

    def member_id(self, host: Host) -> str:
        return f"{self.status(host)['header']['member_id']:x}"

    def leader(self) -> Host:
        def find() -> Host | None:
            for host in self.hosts:
                status = self.status(host)
                if status.get("leader") == status["header"]["member_id"]:
                    return host
            return None

        return eventually(find, 30, "a member leads", ignoring=(AssertionError, json.JSONDecodeError))

    def give_role(self, host: Host, role: str) -> None:
        """Makes it the "leader" or a "follower"."""

        def has_role() -> bool:
            leader = self.leader()
            if (leader is host) == (role == "leader"):
                return True
            successor = host if role == "leader" else self.others(host)[0]
            self.etcdctl([leader]).run("move-leader", self.member_id(successor))
            return False

        eventually(has_role, 60, f"{host.name} is the {role}")

    def put_filler(self, hosts: Sequence[Host]) -> bool:
        value = base64.b64encode(os.urandom(FILLER_BYTES * 3 // 4)).decode()
        return bool(self.etcdctl(hosts).run("put", "filler", stdin=value).code == 0)

    def wait_until_serving(self, host: Host, timeout: float = 60) -> None:
        def is_serving() -> bool:
            host.restart_if_ended()
            return self.takes_writes([host], 2)

        eventually(is_serving, timeout, lambda: f"{host.name} takes writes:\n{host.log()[-3000:]}")

    @contextlib.contextmanager
    def without_quorum(self, sick: Host) -> Iterator[Host]:
        """Kills one of the healthy members for the time of the block, and yields the other."""
        lost, survivor = self.others(sick)
        with lost.down():
            yield survivor
