"""The deployment guide's cluster: its CPU at rest, and whether it stays put beside compilers.

It fails on an election in the store or a move of the API's address. It needs root. TERN in the environment
names the program's file.
"""

import argparse
import collections
import contextlib
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import deploying_guide as guide
import executables
import machine_clusters
from api_clients import Server, Writer, call
from machine_clusters import Cluster
from process_usage import cpu_seconds


def cpu_time(cluster: Cluster) -> collections.Counter[str]:
    """In nanoseconds, by subcommand, over all masters."""
    used: collections.Counter[str] = collections.Counter()
    for master in guide.MASTERS:
        for process in machine_clusters.processes_of(cluster.hosts, master):
            words = Path(f"/proc/{process}/cmdline").read_text().split("\0")
            if words[0] in ("tern", "kubelet") or words[0].startswith("kube-"):
                used[words[1]] += round(cpu_seconds(process) * 1e9)
    return used


def print_cpu_at_rest(cluster: Cluster, seconds: int) -> None:
    before = cpu_time(cluster)
    time.sleep(seconds)
    print("| At rest | Millicores a master |\n|---|--:|")
    for name, used in sorted((cpu_time(cluster) - before).items()):
        print(f"| `tern {name}` | {used / seconds / len(guide.MASTERS) / 1e6:.1f} |", flush=True)


def changes(cluster: Cluster) -> tuple[int, int]:
    """How many leaders the store has had, and how often a master has taken the address."""
    leaders = []
    for address in guide.MASTERS.values():
        with contextlib.closing(Server(address, 2381).connection()) as connection:
            text = call(connection, "GET", "/metrics")[1].decode()
        leaders.append(machine_clusters.metric(text, "etcd_server_leader_changes_seen_total"))
    logs = cluster.hosts.directory.glob("*/log/tern-balancer.log")
    return int(max(leaders)), sum(log.read_text().count("holding the address") for log in logs)


@contextlib.contextmanager
def compilers() -> Iterator[None]:
    """Builds Tern again and again, on all cores."""
    with tempfile.TemporaryDirectory() as directory:
        for name in "checkouts", "repositories", "workspace-state.json":
            subprocess.run(["cp", "-a", executables.ROOT / ".build" / name, directory], check=True)
        script = 'while swift build "$@" --product tern; do swift package "$@" clean; done'
        command = ["sh", "-c", script, "sh", "--scratch-path", directory]
        with subprocess.Popen(
            command, cwd=executables.ROOT, stdout=subprocess.DEVNULL, start_new_session=True
        ) as builds:
            try:
                yield
                if builds.poll() is not None:
                    sys.exit("the build failed, so the cores were not loaded")
            finally:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(builds.pid, signal.SIGINT)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--minutes", type=int, default=60)
    parser.add_argument(
        "--no-compilers", action="store_true", help="for a machine that has a load of its own"
    )
    arguments = parser.parse_args()
    with machine_clusters.deployed() as cluster:
        print_cpu_at_rest(cluster, 60)
        writer = Writer(cluster.api)
        writer.pause = 0.2
        writer.start()
        first = last = changes(cluster)
        with contextlib.nullcontext() if arguments.no_compilers else compilers():
            for minute in range(1, arguments.minutes + 1):
                time.sleep(60)
                last = changes(cluster)
                print(
                    f"minute {minute}: load {os.getloadavg()[0]:.1f}, {last[0] - first[0]} elections, "
                    f"{last[1] - first[1]} moves of the address, {len(writer.failures)} broken connections",
                    flush=True,
                )
        if last != first:
            sys.exit("the leader or the holder of the address has changed")


if __name__ == "__main__":
    main()
