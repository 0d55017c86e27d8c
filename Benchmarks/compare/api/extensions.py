"""Creates that pass through CEL, at Tern's API server and at kube-apiserver: custom resources with validation
rules, and pods under an admission policy. The servers take turns, each above three new masters."""

import argparse
import contextlib
import json
import os
import pathlib
import shutil
import statistics
import sys
import urllib.error
import urllib.request
from collections.abc import Iterator
from typing import Any

import yaml

import clusters
import executables
from apiserver import Bench, Replica
from clusters import Failure
from compare import say

ROWS = yaml.safe_load(pathlib.Path(__file__).with_suffix(".yaml").read_text())


def post(server: Replica, path: str, body: dict[str, Any]) -> int:
    request = urllib.request.Request(
        f"https://127.0.0.1:{server.client}{path}",
        json.dumps(body).encode(),
        {"Content-Type": "application/json"},
    )
    try:
        with urllib.request.urlopen(request, timeout=30, context=server.tls()) as response:
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


def measure_row(bench: Bench, row: dict[str, Any]) -> dict[str, Any]:
    for step in row.get("setup", []):
        if (code := post(bench.replica, step["path"], step["object"])) != 201:
            raise Failure(f"POST {step['path']} failed with {code}")
    if "invalid" in row:
        # A server that skipped the rules would look fast.
        clusters.wait_until(
            lambda: (
                post(bench.replica, row["path"] + "?dryRun=All", {**row["object"], **row["invalid"]}) == 422
            ),
            30,
            f"{row['name']}: an invalid object is not refused",
            every=0.1,
        )
    file = bench.replica.certificates.parent / "object.json"
    file.write_text(json.dumps(row["object"]))
    report: dict[str, Any] = bench.run("post", object=file, path=row["path"])
    if report["errors"]:
        raise Failure(f"{row['name']}: {report['errors']} requests failed")
    say(f"{row['name']}: {report['operationsPerSecond']:,.0f}/s")
    return report


@contextlib.contextmanager
def serving(given: argparse.Namespace, peer: str | None, *flags: str) -> Iterator[Bench]:
    """Tern's API server with these flags, or else the peer, above three new masters."""
    tern = executables.tern()
    with clusters.scratch(executables.BENCHMARKS / ".build", False) as directory:
        masters = clusters.tern(tern, directory / "tern")
        server = Replica.of_tern(tern, masters, directory)
        # The peer uses the certificates that Tern's server makes, but not its objects.
        server.command += ["--etcd-prefix=/unused"] if peer else flags
        servers = [server, server.peer(peer, masters)] if peer else [server]
        kill = clusters.end_with(masters, clusters.Cluster("API servers", "", servers))
        try:
            masters.start()
            server.start()
            if peer:
                server.stop()
                servers[-1].start()
            yield Bench(given, tern, masters, servers[-1])
        finally:
            kill()


def measure(given: argparse.Namespace, peer: str | None) -> list[dict[str, Any]]:
    # The peer runs without its controllers too.
    with serving(given, peer, "--no-controllers") as bench:
        return [measure_row(bench, row) for row in ROWS]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=5, help="length of each load (default 5)")
    parser.add_argument("--rounds", type=int, default=3, help="the figures are their medians (default 3)")
    parser.add_argument("--quick", action="store_true", help="one round of 2 s, to see that it works")
    given = parser.parse_args()
    if given.quick:
        given.seconds, given.rounds = 2, 1
    if not (peer := shutil.which("kube-apiserver", path=os.environ.get("KUBERNETES_BIN"))):
        print(
            "extensions: no kube-apiserver in KUBERNETES_BIN or PATH; `make bench` provides it",
            file=sys.stderr,
        )
        return 1
    try:
        rounds = [[measure(given, side) for side in (None, peer)] for _ in range(given.rounds)]
    except Failure as failure:
        print(f"extensions: {failure}", file=sys.stderr)
        return 1
    print(f"\n{'creates/s':36}{'Tern':>8}{'kube':>8}{'ratio':>7}{'Tern CPU µs':>13}{'kube CPU µs':>13}")
    for index, row in enumerate(ROWS):
        ours, theirs, our_cpu, their_cpu = (
            statistics.median(sides[side][index][key] for sides in rounds)
            for key in ("operationsPerSecond", "replica")
            for side in (0, 1)
        )
        rates = f"{ours:8,.0f}{theirs:8,.0f}{ours / theirs:7.1f}"
        print(f"{row['name']:36}{rates}{our_cpu:13,.0f}{their_cpu:13,.0f}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
