"""The rows of slowness.py for three members alone, on the links and disks of the nemesis."""

import base64
import concurrent.futures
import contextlib
import dataclasses
import http
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

import disk
import executables
import network
import world
from api_clients import FAILURES, Server, call

TOKEN_BUCKET = "root tbf rate 25mbit burst 32k latency 50ms".split()


@dataclasses.dataclass
class Outcome:
    requests: int
    failures: int
    # By how much Raft's term has grown.
    elections: int
    remark: str


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Store:
    """A cluster, and clients of its JSON gateway that repeat nothing."""

    def __init__(self, cluster: Any, seconds: float) -> None:
        self.cluster, self.seconds = cluster, seconds
        self.leader, self.follower = cluster.leader(), cluster.followers[0]
        self.successes: list[bool] = []

    def call(self, member: Any, path: str, **request: Any) -> Any:
        """Returns an empty object if the call has failed."""
        connection = Server(member.address, member.client).connection()
        with contextlib.suppress(*FAILURES), contextlib.closing(connection):
            status, content = call(connection, "POST", f"/v3/{path}", request)
            if status == http.HTTPStatus.OK:
                return json.loads(content)
        return {}

    def put(self, size: int) -> Any:
        return self.call(self.leader, "kv/put", key=encoded(b"written"), value=encoded(os.urandom(size)))

    def get(self, member: Any) -> Any:
        return self.call(member, "kv/range", key=encoded(b"read"))

    def term(self) -> int:
        self.cluster.wait_healthy()
        return int(self.get(self.cluster.leader())["header"]["raft_term"])

    def run_clients(self, *clients: tuple[Callable[[], Any], float]) -> None:
        """Each is a request, and the pause after it in seconds."""
        end = time.monotonic() + self.seconds

        def repeat(request: Callable[[], Any], pause: float) -> None:
            while time.monotonic() < end:
                self.successes.append(bool(request()))
                time.sleep(pause)

        with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
            list(pool.map(lambda client: repeat(*client), clients))

    @contextlib.contextmanager
    def slow_links(self) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            for member in self.cluster.members:
                qdisc = [*member.wrapper, "tc", "qdisc"]
                network.run(*qdisc, "add", "dev", "eth0", *TOKEN_BUCKET)
                stack.callback(subprocess.check_call, [*qdisc, "delete", "dev", "eth0", "root"])
            yield


def full_link(store: Store) -> str:
    lease = store.call(store.leader, "lease/grant", TTL=10)["ID"]

    def renew() -> Any:
        return store.call(store.leader, "lease/keepalive", ID=lease).get("result", {}).get("TTL")

    with store.slow_links():
        readers = [(lambda: store.get(store.leader), 1), (lambda: store.get(store.follower), 1)]
        store.run_clients(*[(lambda: store.put(100_000), 0)] * 16, *readers, (renew, 1))
    store.cluster.wait_healthy()
    return "the lease stayed" if renew() else "the lease expired"


def large_values(store: Store) -> str:
    with store.slow_links():
        for _ in range(6):
            store.successes.append(bool(store.put(1_000_000)))
            time.sleep(1)
    return ""


def slow_disks(store: Store) -> str:
    with contextlib.ExitStack() as stack:
        for member in store.cluster.members:
            stack.enter_context(member.disk.throttled(member.process.pid, 1))
        store.run_clients((lambda: store.put(100), 0.1), (lambda: store.get(store.leader), 1))
    return ""


# With the file system that each needs for the members' own disks.
CONDITIONS = {
    "full-link": ("Writers fill links of 25 Mbit/s", full_link, None),
    "large-values": ("Six puts of 1 MB at 25 Mbit/s", large_values, None),
    "slow-disks": ("All disks take one write a second", slow_disks, "ext4"),
}


def measure(is_tern: bool, names: list[str], seconds: float) -> Iterator[tuple[str, Outcome]]:
    """Moves this process into namespaces of its own. Each condition gets a new cluster."""
    network.Network()
    for title, condition, file_system in (CONDITIONS[name] for name in names):
        if file_system:
            obstacle = disk.missing(file_system) or disk.missing_throttle()
        else:
            obstacle = network.fails("unshare", "--net", "tc", "qdisc", "add", "dev", "lo", *TOKEN_BUCKET)
        if obstacle:
            print(f"{title}: skipped: {obstacle}", file=sys.stderr)
            continue
        cluster = world.World(file_system, config="", system="tern" if is_tern else "etcd")
        if not is_tern:
            cluster.binary, _ = executables.etcd()
        with cluster:
            # New members prepare their logs' files first.
            time.sleep(5)
            store = Store(cluster, seconds)
            term = store.term()
            remark = condition(store)
            yield (
                title,
                Outcome(len(store.successes), store.successes.count(False), store.term() - term, remark),
            )
