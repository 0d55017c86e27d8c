#!/usr/bin/env python3
"""Three members with both hands full for an hour: puts and reads as fast as they go, from clients on the same cores,
with a compaction every twenty seconds. Counts the elections; the goal is none, and no failed request. Beside it stands when
the machine itself stood still: what no member can tell from a dead leader.
docs/internals/measurements.md has results."""

import argparse
import contextlib
import os
import subprocess
import sys
import time

import clusters
import executables
import load
import stalls
from clusters import Failure
from compare import say

COMPACTION_SECONDS = 20
# Revisions that stay readable.
KEPT = 10_000


def arguments():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="TERN in the environment names the program's file, ETCD etcd's, ETCDCTL etcd's client.")
    parser.add_argument("--minutes", type=float, default=60, help="how long (default 60)")
    parser.add_argument("--clients", type=int, default=1000, help="one request each at a time (default 1000)")
    parser.add_argument("--keep", action="store_true", help="keep the members' data and logs")
    parser.add_argument("--etcd", action="store_true", help="run etcd's members instead of Tern's")
    parser.add_argument("--quick", action="store_true", help="twenty seconds: to see that it works")
    given = parser.parse_args()
    if given.quick:
        given.minutes = COMPACTION_SECONDS / 60
    return given


def changes(cluster, before=(0, 0, 0)):
    """How many changes of leader each member has seen. A member that is too busy to respond keeps its count."""
    for member in cluster.members:
        member.check()
    return [
        member.metric("etcd_server_leader_changes_seen_total") or count
        for member, count in zip(cluster.members, before)]


def disk_bytes(cluster):
    total = 0
    for member in cluster.members:
        for file in member.directory.rglob("*"):
            # The members rename and delete log segments meanwhile.
            with contextlib.suppress(FileNotFoundError):
                total += file.stat().st_size if file.is_file() else 0
    return total


def compact(cluster, client):
    """Says what came of it."""
    try:
        leader = cluster.leader()
    except Failure:
        return "NOT compacted: no leader"
    revision = int(leader.metric("etcd_debugging_mvcc_current_revision") or 0) - KEPT
    if revision <= 1:
        return "nothing to compact"
    done = subprocess.run(
        [client, "--endpoints", leader.endpoint, "compact", str(revision)], env={**os.environ, "ETCDCTL_API": "3"},
        capture_output=True, text=True, check=False)
    return f"compacted at {revision:,}" if done.returncode == 0 else f"NOT compacted: {done.stderr.strip()}"


def run(given, cluster, tern, client):
    before = last = changes(cluster)
    elections = []
    machine = stalls.Stalls()
    if not machine.watching:
        say("without real-time priority (root), stalls of the machine's cores are not reported")
    running = load.start(
        tern, "mixed", cluster.endpoints(), clients=given.clients, connections=100, keys=100_000, read_ratio=0.5,
        duration=given.minutes * 60, timeout=30)
    began = time.monotonic()
    # Its report fills the pipe before it ends: that is read when the time is over.
    while running.poll() is None and time.monotonic() < began + given.minutes * 60:
        time.sleep(COMPACTION_SECONDS)
        now = changes(cluster, last)
        compaction = compact(cluster, client)
        minutes = (time.monotonic() - began) / 60
        used = disk_bytes(cluster)
        memory = cluster.memory()
        say(
            f"{minutes:5.1f} min: {compaction}, {used / 2**30:.1f} GiB on disk, "
            f"{memory['VmRSS']:.0f} MiB a member ({memory['RssAnon']:.0f} anonymous), "
            f"changes of leader {[int(n - b) for n, b in zip(now, before)]}")
        for stall in machine.take():
            say("  the machine: " + stalls.text(stall))
        last = now
        if new := int(max(n - b for n, b in zip(now, before))) - len(elections):
            elections += [minutes] * new
            say(f"  elections in these twenty seconds: {new}; --keep keeps the members' logs, which tell when")
    return load.finish(running, 120), elections


def main():
    given = arguments()
    tern, client = executables.tern(), executables.etcdctl()
    with clusters.scratch(executables.BENCHMARKS / ".build", given.keep) as directory:
        if given.etcd:
            cluster = clusters.etcd(*executables.etcd(), directory / "etcd")
        else:
            cluster = clusters.tern(tern, str(directory / "tern"))
        clusters.end_with(cluster)
        cluster.start()
        report, elections = run(given, cluster, tern, client)
        say(str({key: value for key, value in report.items() if not isinstance(value, list)}))
        cluster.kill()
        print(
            f"{cluster.name}, {given.minutes:.3g} minutes at {report['operationsPerSecond']:,.0f} requests/s: "
            f"{len(elections)} elections, {sum(report['errors'].values())} failed requests", flush=True)
        if report["errors"]:
            raise Failure(f"requests failed: {report['errors']}")
        if elections:
            raise Failure("elections: " + ", ".join(f"before minute {minutes:.1f}" for minutes in elections))
    say(f"{given.minutes:.3g} minutes without an election")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"steady: {failure}")
