"""Counts the instructions and allocations of single operations of an optimized build with callgrind, and
fails if they exceed those in counts.json. Unlike times, they hardly depend on the machine or its load."""

import argparse
import http.client
import itertools
import json
import platform
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import api_objects
import clusters
import executables
import load
from apiserver import Replica
from clusters import Failure, Member

RECORDED = Path(__file__).with_suffix(".json")
TOLERANCE = 0.1
# Rare timers and first uses only ever add to a batch, so the least of them counts.
BATCHES = 4
# A batch lasts longer on a busy machine, and would then include more of the member's heartbeats.
RARE_HEARTBEATS = ('heartbeat-interval = "2s"', 'election-timeout = "10s"')
ALLOCATIONS = re.compile(r"^cfn=(?:malloc|calloc|realloc|posix_memalign)(?:'\d+)?\ncalls=(\d+)", re.MULTILINE)
LEASES = "/apis/coordination.k8s.io/v1/namespaces/bench/leases"
CONTAINER = {"name": "main", "image": "bench:1", "resources": {"limits": {"cpu": "100m", "memory": "64Mi"}}}

Counts = dict[str, dict[str, int]]


class Batch(NamedTuple):
    instructions: int
    allocations: int
    seconds: float


class Callgrind:
    """Has a server, which has not started yet, run under callgrind."""

    def __init__(self, server: Member, directory: Path) -> None:
        self.server = server
        self.output = directory / f"callgrind-{server.name}"
        self.pipes = f"--vgdb-prefix={directory}/vgdb"
        options = ["--tool=callgrind", "--instr-atstart=no", "--compress-strings=no", "--fair-sched=yes"]
        server.command = [
            "valgrind",
            *options,
            self.pipes,
            f"--callgrind-out-file={self.output}",
            *server.command,
        ]

    def control(self, *words: str) -> None:
        assert self.server.process
        command = ["vgdb", self.pipes, f"--pid={self.server.process.pid}", *words]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        if result.returncode != 0:
            raise Failure(f"`{' '.join(command)}` failed: {result.stderr}\n{self.server.last_words()}")

    def measure(self, run: Callable[[], object]) -> Batch:
        self.control("zero")
        began = time.monotonic()
        run()
        seconds = time.monotonic() - began
        self.control("dump")
        (dump,) = self.output.parent.glob(f"{self.output.name}.*")
        text = dump.read_text()
        dump.unlink()
        return Batch(int(text.rpartition("\ntotals:")[2]), sum(map(int, ALLOCATIONS.findall(text))), seconds)

    def least(self, run: Callable[[], object], count: int) -> Batch:
        batches = [self.measure(run) for _ in range(count)]
        return Batch(*map(min, zip(*batches, strict=True)))

    def count(
        self, operations: int, run: Callable[[int], object], batches: int = BATCHES, connects: bool = False
    ) -> dict[str, int]:
        """If `run` connects anew each time, a run of one operation tells what that costs."""
        self.control("instrumentation", "on")
        busy = self.least(partial(run, operations + connects), batches)
        if connects:
            setup = self.least(partial(run, 1), BATCHES)
            busy = Batch(
                busy.instructions - setup.instructions,
                busy.allocations - setup.allocations,
                max(busy.seconds - setup.seconds, 0),
            )
        if busy.allocations == 0:
            raise Failure("callgrind saw no call of malloc: is the allocator still a shared library?")
        # Frequent timers are in every batch, and the more so the slower the machine is.
        idle = self.least(partial(time.sleep, busy.seconds), BATCHES)
        return {
            "instructions": round((busy.instructions - idle.instructions) / operations),
            "allocations": round((busy.allocations - idle.allocations) / operations),
        }


def store_counts(tern: str, directory: Path) -> Counts:
    store = clusters.tern(tern, directory, count=1, settings=RARE_HEARTBEATS)
    callgrind = Callgrind(store.members[0], directory)

    def run(workload: str, total: int) -> None:
        process = load.start(tern, workload, store.endpoints(), total=total, keys=10, warmup=0, preload=False)
        if load.finish(process, 300)["errors"]:
            raise Failure(f"requests failed in the workload {workload}")

    try:
        store.start()
        # Other timers run while requests wait. Among many short batches, some are hardly delayed.
        return {
            f"store: {name}": callgrind.count(100, partial(run, name), batches=12, connects=True)
            for name in ("put", "range")
        }
    finally:
        store.kill()


class Client:
    """Sends one request at a time, so that the server forms no batches, whose sizes would vary."""

    def __init__(self, server: Replica) -> None:
        self.connection = http.client.HTTPSConnection("127.0.0.1", server.client, context=server.tls())
        self.numbers = itertools.count(100_000)
        self.send("POST", "/api/v1/namespaces", {"metadata": {"name": "bench"}})
        self.send("POST", f"{api_objects.NAMESPACE}/serviceaccounts", {"metadata": {"name": "default"}})
        self.lease = self.send("POST", LEASES, {"metadata": {"name": "a"}, "spec": {"holderIdentity": "a"}})

    def send(self, method: str, path: str, body: object) -> dict[str, Any]:
        self.connection.request(method, path, json.dumps(body), {"content-type": "application/json"})
        response = self.connection.getresponse()
        result: dict[str, Any] = json.load(response)
        if response.status >= 300:
            raise Failure(f"{method} {path}: {result}")
        return result

    def renew(self, total: int) -> None:
        for number in itertools.islice(self.numbers, total):
            self.lease["spec"]["renewTime"] = f"2026-01-01T00:00:00.{number}Z"
            self.lease = self.send("PUT", f"{LEASES}/a", self.lease)

    def create(self, resource: str, fields: dict[str, Any], total: int) -> None:
        for number in itertools.islice(self.numbers, total):
            self.send(
                "POST", f"{api_objects.NAMESPACE}/{resource}", {"metadata": {"name": f"o-{number}"}, **fields}
            )


def api_counts(tern: str, directory: Path) -> Counts:
    store = clusters.tern(tern, directory, count=1)
    server = Replica.of_tern(tern, store, directory)
    server.command += ["--no-controllers", api_objects.encryption_flag(directory)]
    try:
        store.start()
        # The first start makes keys and the default objects, which is slow under valgrind.
        server.start()
        server.stop()
        callgrind = Callgrind(server, directory)
        server.start()
        client = Client(server)
        creates: dict[str, tuple[int, str, dict[str, Any]]] = {
            "ConfigMap": (50, "configmaps", {"data": {"key": "value"}}),
            "pod": (30, "pods", {"spec": {"containers": [CONTAINER]}}),
            "ConfigMap of 100 KB": (10, "configmaps", {"data": {"key": api_objects.random_lines(100_000)}}),
            "Secret of 100 KB": (10, "secrets", {"data": {"key": api_objects.random_base64(100_000)}}),
        }
        counts = {"API: update a Lease": callgrind.count(50, client.renew)}
        for name, (total, resource, fields) in creates.items():
            counts[f"API: create a {name}"] = callgrind.count(total, partial(client.create, resource, fields))
        return counts
    finally:
        clusters.Cluster("all", "", [server, *store.members]).kill()


def compare(counts: Counts, recorded: Counts) -> bool:
    """Prints each count, and returns whether all are within the tolerance."""
    passes = True
    for name, figures in counts.items():
        for unit, value in figures.items():
            before = recorded.get(name, {}).get(unit)
            is_within = before is not None and value <= before * (1 + TOLERANCE) + 1
            change = f"{value / before - 1:+.1%}" if before else "not recorded"
            print(f"{name:36}{value:12,} {unit:13}{change:>13}{'' if is_within else '  !'}")
            passes &= is_within
    return passes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, epilog="TERN in the environment names the program.")
    parser.add_argument("--record", action="store_true", help="write the counts to counts.json")
    records = parser.parse_args().record
    if not shutil.which("valgrind"):
        raise Failure("valgrind is not on the PATH. On Debian: apt-get install valgrind")
    with clusters.scratch(executables.BENCHMARKS / ".build") as directory:
        # valgrind would spend most of the run reading debug information.
        tern = str(directory / "tern")
        subprocess.run(["strip", "-o", tern, executables.tern()], check=True)
        counts = store_counts(tern, directory / "store") | api_counts(tern, directory / "api")
    recorded = json.loads(RECORDED.read_text())
    passes = compare(counts, recorded.get(platform.machine(), {}))
    if records:
        RECORDED.write_text(json.dumps(recorded | {platform.machine(): counts}, indent=2) + "\n")
    elif not passes:
        raise Failure(
            f"the marked counts are new, or have grown by more than {TOLERANCE:.0%}. If intended, run "
            "`scripts/bench counts --record` and commit counts.json"
        )


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"counts: {failure}")
