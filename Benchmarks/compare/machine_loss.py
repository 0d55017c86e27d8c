#!/usr/bin/env python3
"""How long the Kubernetes API is away when the store's leader and an API server fall silent together.

Each round freezes the leader and the busiest API server with SIGSTOP, under `tern up` with default timeouts.
TERN in the environment names the program's file.
"""

import argparse
import contextlib
import http.client
import json
import os
import signal
import socket
import statistics
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

import workloads  # noqa: F401

# isort: split
# Importing `workloads` has put Tests/Integration on the path.
import cluster  # type: ignore[import-not-found]
import kube  # type: ignore[import-not-found]
import polling  # type: ignore[import-not-found]
import up_cluster  # type: ignore[import-not-found]

CLIENTS = 6
REPLICAS = 3
CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
JSON = {"Content-Type": "application/json"}
FAILURES = (OSError, http.client.HTTPException)
TIMEOUT = 60


class Client(threading.Thread):
    """Repeats `step` on one kept HTTP/1.1 connection, which it opens again only when it breaks."""

    def __init__(self, up: Any, port: int) -> None:
        super().__init__(daemon=True)
        context = kube.administrator(up.kubeconfig.parent)
        self.connection = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=TIMEOUT)
        # For each write that the client has seen succeed: when it was sent, when that was, and its name.
        self.seen: list[tuple[float, float, str]] = []
        self.is_stopped = False

    def run(self) -> None:
        while not self.is_stopped:
            try:
                self.step()
            except FAILURES:
                self.connection.close()
            time.sleep(0.01)

    def step(self) -> None:
        raise NotImplementedError

    def gap(self, fault: float) -> float:
        """The time until it saw a write that was sent after the fault."""
        times = polling.eventually(lambda: [at for sent, at, _ in self.seen if sent > fault], TIMEOUT)
        return float(times[0]) - fault


class Writer(Client):
    def step(self) -> None:
        sent = time.monotonic()
        name = f"{self.ident}-{sent:.6f}"
        self.connection.request("POST", CONFIG_MAPS, json.dumps({"metadata": {"name": name}}), JSON)
        response = self.connection.getresponse()
        response.read()
        if response.status == http.HTTPStatus.CREATED:
            self.seen.append((sent, time.monotonic(), name))


class Watcher(Client):
    version = ""

    def step(self) -> None:
        self.connection.request("GET", f"{CONFIG_MAPS}?watch=true&resourceVersion={self.version}")
        for line in self.connection.getresponse():
            metadata = json.loads(line)["object"]["metadata"]
            self.version = metadata["resourceVersion"]
            with contextlib.suppress(ValueError):
                sent = float(metadata["name"].rpartition("-")[2])
                self.seen.append((sent, time.monotonic(), metadata["name"]))


@contextlib.contextmanager
def running_cluster() -> Iterator[tuple[Any, int, list[int]]]:
    """The cluster, and the ports of its balancer and of its API servers."""
    port, *replicas = cluster.free_ports(1 + REPLICAS)
    addresses = json.dumps([f"127.0.0.1:{replica}" for replica in replicas])
    config = f"""
        kubernetes = {{ address = "127.0.0.1:{port}", replicas = {addresses} }}
        nodes = {{ count = 2, runtime = "simulated" }}
        """
    up = up_cluster.UpCluster(cluster.Cluster(size=3, config=config, failover=True))
    try:
        up.tern("up", "--detach")
        yield up, port, replicas
    finally:
        up.run(up.masters.binary, "down")
        up.masters.close()


def process_of(up: Any, name: str) -> int:
    member = next((member for member in up.masters.members if member.name == name), None)
    return int(((member.data if member else up.data / name) / "tern.pid").read_text())


def creations(up: Any, replica: int) -> float:
    """How many ConfigMaps the API server on that port has created."""
    lines = up.kubectl(f"--server=https://127.0.0.1:{replica}", "get", "--raw=/metrics").splitlines()
    words = ("apiserver_request_total{", '"configmaps"', '"POST"')
    return sum(float(line.split()[-1]) for line in lines if all(word in line for word in words))


def busiest(up: Any, replicas: list[int]) -> str:
    before = [creations(up, replica) for replica in replicas]
    time.sleep(1)
    shares = [creations(up, replica) - count for replica, count in zip(replicas, before, strict=True)]
    return f"apiserver-{shares.index(max(shares)) + 1}"


def pod_start(up: Any, name: str, fault: float) -> float:
    """The time until a new Deployment has a running pod, which takes controllers, scheduler and kubelet."""
    up.kubectl("create", "deployment", name, "--image=app")
    up.kubectl("rollout", "status", f"deployment/{name}", f"--timeout={TIMEOUT}s")
    return time.monotonic() - fault


def measure(up: Any, port: int, replicas: list[int], rounds: int) -> dict[str, list[float]]:
    writers: list[Client] = [Writer(up, port) for _ in range(CLIENTS)]
    watchers: list[Client] = [Watcher(up, port) for _ in range(REPLICAS)]
    for client in writers + watchers:
        client.start()
    rows: dict[str, list[float]] = {}
    for number in range(rounds):
        time.sleep(2)
        # Clients stay where they are, so only new connections give the last victim its share again.
        for client in writers + watchers:
            with contextlib.suppress(OSError, AttributeError):
                client.connection.sock.shutdown(socket.SHUT_RDWR)
        replica = busiest(up, replicas)
        leader = next(member for member in up.masters.members if member.is_leader())
        victims = [process_of(up, leader.name), process_of(up, replica)]
        try:
            for victim in victims:
                os.kill(victim, signal.SIGSTOP)
            fault = time.monotonic()
            gaps = {
                "Writes": max(writer.gap(fault) for writer in writers),
                "Watches": max(watcher.gap(fault) for watcher in watchers),
                "A new Deployment is rolled out": pod_start(up, f"round-{number}", fault),
            }
        finally:
            for victim in victims:
                os.kill(victim, signal.SIGCONT)
        print(f"round {number + 1}:", *(f"{gap:.3f} s" for gap in gaps.values()), file=sys.stderr)
        for row, gap in gaps.items():
            rows.setdefault(row, []).append(gap)
    for client in writers + watchers:
        client.is_stopped = True
    acknowledged = {name for writer in writers for _, _, name in list(writer.seen)}
    stored = {
        item["metadata"]["name"] for item in json.loads(up.kubectl("get", "--raw", CONFIG_MAPS))["items"]
    }
    if lost := acknowledged - stored:
        sys.exit(f"{len(lost)} acknowledged writes were lost, such as {min(lost)}")
    print(f"None of {len(acknowledged):,} acknowledged writes was lost.\n")
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=20)
    parser.add_argument("--quick", action="store_const", const=3, dest="rounds", help="three rounds")
    rounds = parser.parse_args().rounds
    with running_cluster() as (up, port, replicas):
        rows = measure(up, port, replicas, rounds)
    print("| | Median (ms) | Maximum (ms) |\n|---|--:|--:|")
    for row, gaps in rows.items():
        print(f"| {row} | {statistics.median(gaps) * 1000:,.0f} | {max(gaps) * 1000:,.0f} |")


if __name__ == "__main__":
    main()
