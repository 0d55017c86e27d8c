"""What an API server gains from a second core, and what limits its gain from 16: the share of its CPU time in
its busiest thread and in locks. Needs perf.

With fewer than four cores, the store and the load share the server's, so the gain is that of all three. The
estimate is cautious: threads that outnumber the cores are preempted while they hold locks."""

import argparse
import collections
import os
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import clusters
import executables
from apiserver import Bench, Replica
from clusters import Failure

MANY = 16
LOADS = {"Lease updates": "lease", "creates of ConfigMaps": "create", "pod starts": "start"}
# Taking, awaiting and releasing a lock. Work under a lock, and a free Swift `Mutex`, have no symbol.
LOCKS = re.compile(r"pthread_mutex|pthread_rwlock|lll_lock|_MutexHandle|futex_(un)?lock_pi")


def shares(profile: Path) -> dict[str, float]:
    command = ["perf", "script", "-i", str(profile), "-F", "tid,ip,sym", "--no-inline"]
    text = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout
    samples = [sample for sample in text.split("\n\n") if sample.strip()]
    if not samples:
        raise Failure("perf took no samples: run as root, or lower kernel.perf_event_paranoid")
    threads = collections.Counter(sample.split()[0] for sample in samples)
    locked = sum(1 for sample in samples if LOCKS.search(sample))
    return {"thread": max(threads.values()) / len(samples), "locks": locked / len(samples)}


def measure(
    given: argparse.Namespace, workload: str, cores: int, is_profiled: bool = False
) -> dict[str, float]:
    """A profiled server has `MANY` event loops, so that work which only one of them can do stands out."""
    tern, available = executables.tern(), sorted(os.sched_getaffinity(0))
    with clusters.scratch(executables.BENCHMARKS / ".build") as directory:
        store = clusters.tern(tern, directory, count=1)
        server = Replica.of_tern(tern, store, directory)
        server.command = ["taskset", "-c", ",".join(map(str, available[:cores])), *server.command]
        server.command += ["--no-controllers", f"--threads={MANY if is_profiled else cores}"]
        os.sched_setaffinity(0, available[2:] if len(available) >= 4 else available[:cores])
        try:
            store.start()
            server.start()
            bench = Bench(given, tern, store, server)
            spread = {"clients": 16 * MANY, "connections": 2 * MANY}
            if not is_profiled:
                return {"rate": bench.run(workload, **spread)["operationsPerSecond"]}
            profile = directory / "perf.data"
            record = ["perf", "record", "-qgNB", "-e", "cpu-clock", "-F", "999", "-o", str(profile)]
            with subprocess.Popen([*record, "-p", str(server.process.pid)]) as perf:
                try:
                    bench.run(workload, **spread)
                finally:
                    perf.send_signal(signal.SIGINT)
            return shares(profile)
        finally:
            clusters.Cluster("all", "", [server, *store.members]).kill()
            os.sched_setaffinity(0, available)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=5, help="how long each load goes on (default 5)")
    given = parser.parse_args()
    if len(os.sched_getaffinity(0)) < 2 or not shutil.which("perf"):
        raise Failure("this needs two cores, and perf on the PATH")
    print(f"{'':22}  1 core /s  2 cores /s  gain  busiest of {MANY} threads  locks  estimated gain of {MANY}")
    for name, workload in LOADS.items():
        one, two = (measure(given, workload, cores)["rate"] for cores in (1, 2))
        share = measure(given, workload, 2, is_profiled=True)
        # The busiest thread has at most one core, and all time in locks is taken for serial.
        estimate = 1 / (share["thread"] + share["locks"])
        print(
            f"{name:22}{one:11,.0f}{two:12,.0f}{two / one:6.2f}{share['thread']:23.1%}{share['locks']:7.1%}"
            f"{estimate:22.1f}"
        )


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"api_cores: {failure}")
