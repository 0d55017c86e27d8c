#!/usr/bin/env python3
"""The CPU that idle nodes cost the API servers, beside release 0.2.0, which has no pings.

Simulated nodes share their pings, so this script adds those that real nodes would send. TERN in the
environment names the program's file, and scripts/build-released builds the release.
"""

import argparse
import contextlib
import os
import socket
import struct
import time
from pathlib import Path

import executables
import workloads  # noqa: F401

# isort: split
# Importing `workloads` has put Tests/Integration on the path.
import tomllib

import up_cluster  # type: ignore[import-not-found]

RELEASE = executables.ROOT / ".build/released/0.2.0/tern"
# The kubelet, the proxy, the DNS server and the network agent.
CLIENTS_PER_NODE = 4
# docs/internals/failure-detection.md has the format.
PING = struct.Struct(">4sBBHQ")
MAX_RATE = 30_000


def ping(port: int, clients: int, seconds: float) -> int:
    """Sends evenly spaced pings at the pace that the server asks for, and returns how many."""
    # Without a response it asks once a second. Real nodes of 0.2.0 would not ask at all.
    pace, sent = None, 0
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.setblocking(False)
        due = time.monotonic()
        end = due + seconds
        while due < end:
            sender.sendto(PING.pack(b"tern", 1, 0, 0, sent), ("127.0.0.1", port))
            sent += 1
            due += max(pace / clients, 1 / MAX_RATE) if pace else 1
            time.sleep(max(0, due - time.monotonic()))
            with contextlib.suppress(BlockingIOError):
                while True:
                    pace = PING.unpack(sender.recv(PING.size))[3] / 1000
    return sent


def cpu_seconds(process: str) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def measure(binary: str, nodes: int, seconds: int) -> str:
    os.environ["TERN"] = binary
    with up_cluster.up("--dashboard=off") as cluster:
        cluster.add_nodes(4, nodes, lease="40s")
        configuration = tomllib.loads((cluster.masters.directory / "cluster.conf").read_text())
        port = int(configuration["kubernetes"]["replicas"][0].rpartition(":")[2])
        server = (cluster.data / "apiserver-1/tern.pid").read_text().strip()
        ping(port, nodes * CLIENTS_PER_NODE, 30)
        before = cpu_seconds(server)
        pings = ping(port, nodes * CLIENTS_PER_NODE, seconds)
        return f"{(cpu_seconds(server) - before) / seconds * 1000:.0f} | {pings / seconds:.0f}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=5000)
    parser.add_argument("--seconds", type=int, default=60)
    parser.add_argument("--release", default=str(RELEASE), help="the program's file of 0.2.0")
    arguments = parser.parse_args()
    print("| API server | Millicores | Pings a second |\n|---|--:|--:|")
    current = executables.tern()  # type: ignore[no-untyped-call]
    for name, binary in ("0.2.0", arguments.release), ("Now", current):
        print(f"| {name} | {measure(binary, arguments.nodes, arguments.seconds)} |", flush=True)


if __name__ == "__main__":
    main()
