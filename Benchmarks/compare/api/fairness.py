"""The latency of Lease updates while one client floods the API server with large lists, at Tern's API server
and at kube-apiserver. The servers take turns, each above three new masters."""

import argparse
import collections
import contextlib
import http.client
import os
import shutil
import socket
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

from apiserver import Bench, Replica
from clusters import Failure
from compare import say
from extensions import post, serving

BAR_MILLISECONDS = 100
PODS = "/api/v1/namespaces/bench/pods"
USER = {"Impersonate-User": "greedy"}
PROTOBUF = {"Accept": "application/vnd.kubernetes.protobuf"}
# The administrator is a member of system:masters, which priority and fairness exempts.
FLOODS: dict[str, tuple[str, dict[str, str]] | None] = {
    "no flood": None,
    "lists by a user": (PODS, USER),
    "lists by system:masters": (PODS, {}),
    "protobuf lists by system:masters": (PODS, PROTOBUF),
    "pages of 500 by a user": (PODS + "?limit=500", USER),
    "initial events by a user": (PODS + "?watch=true&timeoutSeconds=2", USER),
}
BINDING = {
    "metadata": {"name": "greedy"},
    "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
    "subjects": [{"kind": "User", "name": "greedy"}],
}


@contextlib.contextmanager
def flood(
    server: Replica, count: int, path: str, headers: dict[str, str]
) -> Iterator[collections.Counter[int]]:
    """Each connection repeats the request without a pause, also after a 429. Yields the bytes by status."""
    received: collections.Counter[int] = collections.Counter()
    is_over = threading.Event()
    context = server.tls()
    connections = [
        http.client.HTTPSConnection("127.0.0.1", server.client, context=context) for _ in range(count)
    ]

    def repeat(connection: http.client.HTTPSConnection) -> None:
        buffer = bytearray(1 << 18)
        while not is_over.is_set():
            try:
                connection.request("GET", path, headers=headers)
                response = connection.getresponse()
                # A short watch may not fill the buffer before the flood ends.
                received[response.status] += len(response.read1(1024))
                while not is_over.is_set() and (size := response.readinto(buffer)):
                    received[response.status] += size
            except (OSError, http.client.HTTPException):
                connection.close()
        connection.close()

    for connection in connections:
        connection.connect()
    threads = [threading.Thread(target=repeat, args=[connection], daemon=True) for connection in connections]
    for thread in threads:
        thread.start()
    try:
        yield received
    finally:
        is_over.set()
        for connection in connections:
            if (sock := connection.sock) is not None:
                # The plain socket's method, which leaves the TLS state to the reading thread.
                with contextlib.suppress(OSError):
                    socket.socket.shutdown(sock, socket.SHUT_RDWR)
        for thread in threads:
            thread.join(10)


def measure_row(bench: Bench, name: str) -> dict[str, Any]:
    request = FLOODS[name]
    began = time.monotonic()
    with contextlib.ExitStack() as stack:
        received = (
            stack.enter_context(flood(bench.replica, bench.given.connections, *request)) if request else {}
        )
        report: dict[str, Any] = bench.run("lease", clients=20, connections=4, rate=200)
    if request and not received.get(200):
        raise Failure(f"{name}: no list succeeded; bytes by status: {dict(received)}")
    report["megabytesPerSecond"] = received.get(200, 0) / 1e6 / (time.monotonic() - began)
    say(f"{name}: p99 {report['p99'] / 1000:.1f} ms")
    return report


def measure(given: argparse.Namespace, peer: str | None) -> dict[str, dict[str, Any]]:
    """One report for each flood, of Tern's API server or of the peer."""
    with serving(given, peer, "--no-controllers") as bench:
        post(bench.replica, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", BINDING)
        bench.run("fill", objects=given.objects)
        return {name: measure_row(bench, name) for name in FLOODS}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=10, help="length of each load (default 10)")
    parser.add_argument("--objects", type=int, default=10_000, help="pods in each list (default 10,000)")
    parser.add_argument("--connections", type=int, default=100, help="connections of the flood (default 100)")
    parser.add_argument("--quick", action="store_true", help="2 s and 1,000 pods, to see that it works")
    given = parser.parse_args()
    if given.quick:
        given.seconds, given.objects = 2, 1000
    try:
        sides = {"Tern": measure(given, None)}
        if peer := shutil.which("kube-apiserver", path=os.environ.get("KUBERNETES_BIN")):
            sides["kube-apiserver"] = measure(given, peer)
    except Failure as failure:
        print(f"fairness: {failure}", file=sys.stderr)
        return 1
    print(f"\n200 Lease updates/s, and {given.connections} connections that list {given.objects:,} pods")
    for side, reports in sides.items():
        print(f"\n{side:36}{'p50 ms':>9}{'p99 ms':>9}{'updates/s':>11}{'errors':>8}{'flood MB/s':>12}")
        for name, report in reports.items():
            times = f"{report['p50'] / 1000:9.1f}{report['p99'] / 1000:9.1f}"
            rates = f"{report['operationsPerSecond']:11.0f}{report['errors']:8}"
            rates += f"{report['megabytesPerSecond']:12.0f}"
            missed = f"  over {BAR_MILLISECONDS} ms" if report["p99"] > BAR_MILLISECONDS * 1000 else ""
            print(f"{name:36}{times}{rates}{missed}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
