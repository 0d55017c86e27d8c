"""The CPU that idle nodes cost an API server, with and without the pings of fast failure detection.

Simulated nodes share their pings, so this script adds those that real nodes would send. TERN in the
environment names the program's file.
"""

import argparse
import contextlib
import os
import socket
import struct
import time

import tomllib

import up_cluster
from process_usage import cpu_seconds

# The kubelet, the proxy, the DNS server and the network agent.
CLIENTS_PER_NODE = 4
# docs/internals/failure-detection.md has the format.
PING = struct.Struct(">4sBBHQ")
MAX_RATE = 30_000
# The two conditions alternate, so that a drift of the machine affects both.
PERIODS = 6


def ping(
    port: int, clients: int, seconds: float, fixed_pace: float | None = None
) -> tuple[int, float | None]:
    """Sends evenly spaced pings, by default at the server's pace. Returns how many, and the last pace."""
    # Without a response it asks once a second.
    pace, sent = fixed_pace, 0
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
                    asked = PING.unpack(sender.recv(PING.size))[3] / 1000
                    pace = fixed_pace or asked
    return sent, pace


def measure(nodes: int, seconds: int, warm_up: int, has_pings: bool) -> tuple[float, float, int]:
    """Returns the server's CPU seconds with pings and without, and the number of pings."""
    clients, period = nodes * CLIENTS_PER_NODE, seconds / PERIODS
    with_pings, without, pings = 0.0, 0.0, 0
    with up_cluster.up("--dashboard=off") as cluster:
        cluster.add_nodes(4, nodes, lease="40s")
        configuration = tomllib.loads((cluster.masters.directory / "cluster.conf").read_text())
        port = int(configuration["kubernetes"]["replicas"][0].rpartition(":")[2])
        server = int((cluster.data / "apiserver-1/tern.pid").read_text())
        # The server needs a few ever longer windows to find its pace, and the pauses below would mislead it.
        # A server without pings only has to finish with the new nodes.
        _, pace = ping(port, clients, warm_up if has_pings else min(warm_up, 30))
        for _ in range(PERIODS):
            start = cpu_seconds(server)
            if has_pings:
                pings += ping(port, clients, period, pace)[0]
            middle = cpu_seconds(server)
            time.sleep(period)
            with_pings, without = with_pings + middle - start, without + cpu_seconds(server) - middle
    return with_pings, without, pings


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, default=5000)
    parser.add_argument("--quick", action="store_true", help="500 nodes for 6 s, to see that it works")
    parser.add_argument("--warm-up", type=int, default=150, help="seconds for the server to find its pace")
    parser.add_argument("--seconds", type=int, default=60, help="with pings, and as many without")
    parser.add_argument("--release", help="the program's file of 0.2.0, which has no pings, for a third row")
    if parser.parse_args().quick:
        parser.set_defaults(nodes=500, seconds=6, warm_up=10)
    arguments = parser.parse_args()

    def row(name: str, used: float, count: int) -> None:
        print(
            f"| {name} | {used / arguments.seconds * 1000:.0f} | {count / arguments.seconds:.0f} |",
            flush=True,
        )

    with_pings, without, pings = measure(
        arguments.nodes, arguments.seconds, arguments.warm_up, has_pings=True
    )
    print("| API server | Millicores | Pings a second |\n|---|--:|--:|")
    row("With pings", with_pings, pings)
    row("Without", without, 0)
    if arguments.release:
        os.environ["TERN"] = arguments.release
        row("0.2.0", measure(arguments.nodes, arguments.seconds, arguments.warm_up, has_pings=False)[1], 0)


if __name__ == "__main__":
    main()
