#!/usr/bin/env python3
"""One replica of the API server above three masters, on this machine with the load beside them: what it takes, idle
and with many objects, and how much it does. docs/benchmarks/kubernetes.md explains its table."""

import argparse
import datetime
import json
import os
import re
import shutil
import ssl
import statistics
import subprocess
import sys
import time
import urllib.error
import urllib.request

import api_objects
import clusters
import executables
import load
from clusters import Failure, Member
from compare import busy_cores, say, settle
from report import mark, number, of_rounds

SPREAD = {"clients": 64, "connections": 8}
# As many as the store is measured with: a large cluster has a kubelet for each.
CROWD = {"clients": 1000, "connections": 20}
MEBIBYTE = 1 << 20
# The figures of a row that are medians over the rounds.
MEDIANS = ("value", "p50", "p99", "replica", "masters", "load")


def arguments():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="TERN in the environment names the program's file; KUBERNETES_BIN a folder with kube-apiserver.")
    parser.add_argument("--seconds", type=float, default=10, help="how long each load goes on (default 10)")
    parser.add_argument("--rounds", type=int, default=3, help="how often each side is measured (default 3)")
    parser.add_argument("--objects", type=int, default=100_000, help="for the memory that they take")
    parser.add_argument("--watchers", type=int, default=1000, help="how many follow the writes (default 1000)")
    parser.add_argument("--rows", default="", metavar="TEXT,…", help="only the rows whose names have one of these texts")
    parser.add_argument("--quick", action="store_true", help="one round of 2 s, 10,000 objects: to see that it works")
    parser.add_argument("--keep", action="store_true", help="keep the servers' data and logs")
    given = parser.parse_args()
    if given.quick:
        given.rounds, given.seconds, given.objects = 1, 2, 10_000
    if given.rounds < 1:
        parser.error("--rounds must be at least 1")
    return given


class Replica(Member):
    """An API server; asked as its own administrator, by the certificate that it made."""

    def __init__(self, command, masters, directory, port):
        self.certificates = directory / "certificates"
        command += [f"--etcd-servers={masters.endpoints()}", "--bind-address=127.0.0.1", f"--secure-port={port}"]
        super().__init__("apiserver", command, directory / "apiserver", port, port)

    @classmethod
    def of_tern(cls, executable, masters, directory, port=None):
        command = [executable, "apiserver", f"--cert-dir={directory}/certificates"]
        return cls(command, masters, directory, port or clusters.free_ports(1)[0])

    def peer(self, executable, masters):
        """A kube-apiserver in this one's place: its port, its keys."""
        keys = self.certificates
        command = [
            executable, f"--tls-cert-file={keys}/apiserver.crt", f"--tls-private-key-file={keys}/apiserver.key",
            f"--client-ca-file={keys}/ca.crt", f"--service-account-key-file={keys}/sa.key",
            f"--service-account-signing-key-file={keys}/sa.key", "--service-account-issuer=https://bench",
            "--authorization-mode=Node,RBAC", "--advertise-address=192.0.2.1"]
        return Replica(command, masters, keys.parent, self.client)

    def tls(self):
        context = ssl.create_default_context(cafile=self.certificates / "ca.crt")
        context.load_cert_chain(self.certificates / "admin.crt", self.certificates / "admin.key")
        return context

    def page(self, path):
        context = self.tls()
        try:
            with urllib.request.urlopen(f"https://127.0.0.1:{self.client}{path}", timeout=10, context=context) as page:
                return page.read().decode()
        except urllib.error.HTTPError as error:
            return error.read().decode()
        except OSError:
            return None

    def create(self, path, body):
        request = urllib.request.Request(
            f"https://127.0.0.1:{self.client}{path}", json.dumps(body).encode(), {"content-type": "application/json"})
        try:
            urllib.request.urlopen(request, timeout=60, context=self.tls()).close()
        except OSError as error:
            raise Failure(f"POST {path}: {error}") from None

    def start(self):
        super().start()

        def is_ready():
            self.check()
            return (self.certificates / "admin.conf").exists() and self.page("/readyz") == "ok"

        clusters.wait_until(is_ready, 60, "the API server is not ready", every=0.1)

    def stored(self, resource):
        """Bytes that the store has of a resource, as the replica's cache counts them."""
        name = f'apiserver_resource_size_estimate_bytes{{group="",resource="{resource}"}}'
        found = re.search(rf"^{re.escape(name)} (\S+)", self.page("/metrics") or "", re.MULTILINE)
        return float(found.group(1)) if found else 0


class Bench:
    """Puts loads on the replica and notes what each server spent on them."""

    def __init__(self, given, tern, masters, replica, selection=""):
        self.selection = selection
        self.given = given
        self.tern = tern
        self.masters = masters
        self.replica = replica
        self.rows = []

    def wants(self, name):
        return any(text in name.lower() for text in self.selection.lower().split(","))

    def add(self, name, value, unit, bar="", met=None, report=None):
        row = {"name": name, "value": value, "unit": unit, "bar": bar, "met": met, **(report or {})}
        self.rows.append(row)
        say(f"{name}: {number(value)} {unit}")
        return row

    def direct(self, size, spread):
        """Puts of as many bytes as a Lease has, into the store itself."""
        name = f"puts into the store itself, {spread['clients']:,} clients"
        if not self.wants(name):
            return
        settle([self.masters])
        report = load.measure(
            self.tern, self.masters, "put", self.masters.endpoints(), duration=self.given.seconds, value_size=size,
            **spread)
        done = report["operationsPerSecond"]
        self.add(name, done, "/s", report={
            "p50": report["latencies"][-1]["p50"], "p99": report["latencies"][-1]["p99"],
            "masters": report["serverSeconds"] / report["seconds"] / done * 1e6,
            "load": report["clientProcessorMicrosecondsPerOperation"], "report": report,
        })

    def run(self, workload, **options):
        """The report of `tern bench-api`, with processor time in µs for each operation."""
        settle([self.masters, self.replica])
        words = [
            self.tern, "bench-api", workload, "--kubeconfig", str(self.replica.certificates / "admin.conf"),
            "--output", "json"
        ]
        for key, value in {"duration": self.given.seconds, **SPREAD, **options}.items():
            words += ["--" + key.replace("_", "-")] + ([] if value is True else [f"{value}"])
        samples = [load.ProcessorSamples(server) for server in (self.replica, self.masters)]
        for each in samples:
            each.start()
        process = subprocess.Popen(
            words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            preexec_fn=clusters.die_with_parent)
        try:
            report = load.finish(process, 900)
        finally:
            for each in samples:
                each.stop()
        self.replica.check()
        end = samples[0].samples[-1][0] - (load.WATCH_TAIL_SECONDS if workload == "watch" else 0)
        for name, each in zip(("replica", "masters"), samples):
            spent = each.at(end) - each.at(end - report["seconds"])
            report[name] = spent / report["operations"] * 1e6
        report["load"] = report["clientProcessorMicrosecondsPerOperation"]
        if report["errors"]:
            say(f"! {report['errors']} requests failed in {workload}: its line is not to be trusted")
        return report

    def measure(self, name, workload, unit="/s", bar=None, target=None, **options):
        """`target` is the least ratio to kube-apiserver."""
        if not self.wants(name):
            return
        report = self.run(workload, **options)
        value = report["operationsPerSecond"]
        row = self.add(name, value, unit, f"≥ {bar:,}" if bar else "", value >= bar if bar else None, report)
        row["target"] = target


def loads(bench):
    """What is asked of any API server."""
    given = bench.given
    if bench.wants(name := "resident memory, idle"):
        time.sleep(5)
        idle = bench.replica.memory()["VmRSS"] * MEBIBYTE / 1e6
        bench.add(name, idle, "MB", "≤ 60", idle <= 60)
    bench.measure("Lease updates, 1,000 clients", "lease", bar=8000, target=10, **CROWD)
    bench.measure("Lease updates, 64 clients", "lease")
    bench.measure("Lease updates in protobuf, 1,000 clients", "lease", target=4, encoding="protobuf", **CROWD)
    bench.measure("creates of ConfigMaps", "create", target=8)
    bench.measure("reads of a ConfigMap", "get")
    listed = min(given.objects, 10_000)
    bench.measure("creates of pods", "fill", target=8, objects=listed)
    if not bench.wants("creates of pods"):
        # Selected or not, the later rows are measured with these pods.
        bench.run("fill", objects=listed)
    # However short the duration, one request is sent.
    bench.measure(f"the first LIST of {listed:,} pods", "list", target=4, clients=1, objects=0, duration=0.001)
    listing = {"clients": 2, "connections": 2, "objects": 0}
    bench.measure(f"LISTs of {listed:,} pods", "list", target=8, **listing)
    bench.measure("the same with gzip", "list", target=4, gzip=True, **listing)
    bench.measure("the same in protobuf", "list", target=4, encoding="protobuf", **listing)
    bench.measure("the same in protobuf with gzip", "list", target=4, encoding="protobuf", gzip=True, **listing)
    bench.measure("the same as watch lists", "watch-list", target=4, **listing)
    bench.measure("the same as watch lists in protobuf", "watch-list", target=4, encoding="protobuf", **listing)
    watching = {"clients": 5, "connections": 20, "watchers": given.watchers}
    bench.measure(f"events to {given.watchers:,} watchers, 5 writes/s", "watch", rate=5, **watching)
    bench.measure(f"events to {given.watchers:,} watchers, all that fit", "watch", target=5, **watching)
    bench.measure("patches of a pod's status", "status", target=4, encoding="protobuf")
    bench.measure("server-side applies of a Deployment", "apply", target=4)


def pod_starts(bench: Bench) -> None:
    """It comes last, because the faster server is left with more pods."""
    bench.measure("pods created, bound and started, in protobuf", "start", target=4, encoding="protobuf")


def costly_creates(given, tern, masters, replica):
    """These get a server and masters of their own, because encryption and large objects would change other rows."""
    directory = replica.certificates.parent
    bench = Bench(given, tern, masters, replica, given.rows)
    replica.command = replica.command + [api_objects.encryption_flag(directory)]
    replica.start()
    replica.create(api_objects.CRDS, api_objects.POOL_CRD)
    clusters.wait_until(lambda: "PoolList" in (replica.page(api_objects.POOLS) or ""), 60, "the CRD is not served")
    bench.measure("creates of encrypted Secrets", "post", target=3, **api_objects.secret(directory, 1000))
    # kube-apiserver delays creates during the first five seconds of a CRD.
    time.sleep(5)
    bench.measure("creates of custom resources with rules", "post", target=3, **api_objects.pool(directory))
    # Each second leaves about 100 MB in the server's cache and in each master.
    brief = {"clients": 8, "duration": min(bench.given.seconds, 2)}
    for label, size in (("100 KB", 100_000), ("1 MB", 1_000_000)):
        for kind, make in (("ConfigMaps", api_objects.config_map), ("encrypted Secrets", api_objects.secret)):
            bench.measure(f"creates of {kind} of {label}", "post", target=3, **brief, **make(directory, size))
    return bench.rows


def cached_pods(replica):
    """Anonymous bytes of a replica that is begun anew, without controllers, once it has all pods in its cache; and
    the bytes that the store has of them."""
    usual = replica.command
    replica.command = usual + ["--no-controllers"]
    replica.start()
    time.sleep(2)
    figures = replica.memory()["RssAnon"] * MEBIBYTE, replica.stored("pods")
    replica.stop()
    replica.command = usual
    return figures


def pod_memory(bench: Bench, empty: float) -> None:
    given, replica = bench.given, bench.replica
    if given.objects > 10_000:
        bench.run("fill", objects=given.objects)
    resident = replica.memory()["VmRSS"] * MEBIBYTE / 1e6
    bench.add(f"resident memory after all that, {given.objects:,} pods", resident, "MB")
    replica.stop()
    full, stored = cached_pods(replica)
    ratio = (full - empty) / stored
    bench.add(f"memory for each stored byte of them ({stored / 1e6:.0f} MB)", ratio, "", "≤ 1.5", ratio <= 1.5)
    replica.start()


def measure(given, tern, masters, replica):
    bench = Bench(given, tern, masters, replica, given.rows)
    empty, _ = cached_pods(replica)
    replica.start()
    loads(bench)
    for spread in (CROWD, SPREAD):
        bench.direct(400, spread)
    if bench.wants("resident memory after all that") or bench.wants("memory for each stored byte of them"):
        pod_memory(bench, empty)
    pod_starts(bench)
    return bench.rows


def measure_loads(given, tern, masters, replica):
    bench = Bench(given, tern, masters, replica, given.rows)
    replica.start()
    loads(bench)
    pod_starts(bench)
    return bench.rows


def alternate(given, tern, directory):
    """The rows of each round by side, and Tern's version. Each server runs alone, above new masters. Tern's goes
    first in the first round, because it makes the certificates; only that round measures the memory of many pods."""
    peer = shutil.which("kube-apiserver", path=os.environ.get("KUBERNETES_BIN"))
    say(subprocess.check_output([peer, "--version"], text=True).strip() if peer
        else "nothing to compare with: no kube-apiserver in KUBERNETES_BIN or on the PATH")
    sides = ["tern", "kube-apiserver"] if peer else ["tern"]
    rounds = {side: [] for side in sides}
    port = None
    for index in range(given.rounds):
        for side in sides if index % 2 == 0 else sides[::-1]:
            say(f"round {index + 1}/{given.rounds}: {side}")
            rounds[side].append([])
            for part in (measure if (index, side) == (0, "tern") else measure_loads, costly_creates):
                with clusters.scratch(directory, given.keep) as data:
                    masters = clusters.tern(tern, data)
                    replica = Replica.of_tern(tern, masters, directory, port)
                    port = replica.client
                    if side != "tern":
                        replica = replica.peer(peer, masters)
                    kill = clusters.end_with(masters, clusters.Cluster("replica", "", [replica]))
                    try:
                        masters.start()
                        rounds[side][-1] += part(given, tern, masters, replica)
                    finally:
                        kill()
            if not rounds["tern"][0]:
                raise Failure(f"--rows {given.rows}: no row has such a name")
    return rounds, masters.version


def medians(rounds):
    """Rows by name. What is not a median is that of the round with the middle value."""
    rows = {}
    for name in (row["name"] for row in rounds[0]):
        same = [row for each in rounds for row in each if row["name"] == name]
        middle = sorted(same, key=lambda row: row["value"])[len(same) // 2]
        figures = {key: statistics.median(row[key] for row in same) for key in MEDIANS if key in middle}
        rows[name] = {**middle, **figures, "rounds": [row["value"] for row in same]}
    return rows


def compare(rounds):
    """Tern's rows, with what a real kube-apiserver does, where there is one."""
    rows = medians(rounds["tern"])
    for name, other in medians(rounds.get("kube-apiserver", [[]])).items():
        row = rows[name]
        row["peer"], row["peerReport"], row["ratio"] = other["value"], other, row["value"] / other["value"]
        if row.get("target"):
            row["targetMet"] = row["ratio"] >= row["target"]
    return list(rows.values())


def table(rows):
    titles = ["", "", "", "bar", "", "p50 ms", "p99 ms", "API server µs", "masters µs", "load µs"]
    titles += ["kube-apiserver", "tern/kube", "target", ""]
    cells = [titles]
    for row in rows:
        times = [f"{row[key] / 1000:.2f}" if key in row else "" for key in ("p50", "p99")]
        spent = [f"{row[key]:.0f}" if key in row else "" for key in ("replica", "masters", "load")]
        peer = [number(row["peer"]), f"{row['ratio']:.2f}"] if "peer" in row else ["", ""]
        peer += [f"≥ {row['target']}×" if row.get("target") else "", mark(row.get("targetMet"))]
        cells.append(
            [row["name"], number(row["value"]), row["unit"], row["bar"], mark(row["met"]), *times, *spent, *peer])
    widths = [max(len(row[column]) for row in cells) for column in range(len(titles))]
    left = {0, 2, 3, 4}
    lines = [
        "  ".join(
            cell.ljust(widths[column]) if column in left else cell.rjust(widths[column])
            for column, cell in enumerate(row)).rstrip() for row in cells
    ]
    return "\n".join([lines[0], "─" * max(map(len, lines)), *lines[1:]])


def main():
    given = arguments()
    started = datetime.datetime.now()
    busy = busy_cores()
    try:
        tern = executables.tern()
        with clusters.scratch(executables.BENCHMARKS / ".build", given.keep) as directory:
            rounds, version = alternate(given, tern, directory)
        rows = compare(rounds)
    except Failure as failure:
        print(f"apiserver: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    print(
        f"one API server of {version}, three masters and the load on {os.cpu_count()} cores; "
        f"{of_rounds(vars(given))} of {given.seconds:g} s; {started:%Y-%m-%d %H:%M}; processor time is for each operation\n")
    print(table(rows))
    for side, each in rounds.items():
        for row in (row for one in each for row in one if row.get("errors")):
            print(f"! {row['errors']} requests to {side} failed in one round of: {row['name']}")
    if busy > 0.2:
        print(f"! other programs took {busy:.1f} cores before the start: take no figure for more than a hint")
    results = executables.BENCHMARKS / "results"
    results.mkdir(exist_ok=True)
    file = results / f"apiserver-{started:%Y%m%d-%H%M%S}.json"
    document = {"started": started.isoformat(timespec="seconds"), "busyCores": busy, "rows": rows}
    file.write_text(json.dumps(document, indent=1))
    print(f"\nwritten: {os.path.relpath(file)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
