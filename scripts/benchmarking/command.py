"""Usage: scripts/bench [BENCHMARK|FOLDER]... [--quick] [--keep] [--restart]
       scripts/bench BENCHMARK [--] [ARGUMENT]...
       scripts/bench --list

Runs the benchmarks of Benchmarks/compare, after `make build` and `scripts/setup bench`.
A single benchmark gets all arguments, including --help. Among several, further options go to `compare`.
After a failure or an interruption, the same command goes on with the benchmarks that have not completed.

  --quick    Run short rounds at small sizes.
  --keep     Keep the data and logs of the store's members.
  --restart  Also repeat the benchmarks that an unfinished run has completed.

TERN, ETCD and KUBERNETES_BIN name other programs to measure. ETCD_BENCHMARK names etcd's `benchmark` tool
for `grpc_go`, and BASELINE a second build of Tern for `large_cluster`.
"""

import contextlib
import os
import subprocess
import sys
import textwrap
from collections.abc import Mapping, Sequence
from pathlib import Path

from benchmarking.catalog import FOLDERS, Benchmark, SelectionError, find_benchmarks, plan
from benchmarking.journal import Journal

ROOT = Path(__file__).resolve().parents[2]
PYTHON = ROOT / ".build-venv/bin/python"


def environment() -> dict[str, str]:
    # The benchmarks' folders come first, because the harness also has a module `load`.
    modules = [f"Benchmarks/compare/{name}" for name in ("lib", *FOLDERS)]
    modules += ["Tests/Integration/harness", "Tests/Nemesis"]
    tools = ROOT / ".build-tools"
    folder = os.environ.get("KUBERNETES_BIN")
    return {
        **os.environ,
        # The paths are absolute, because benchmarks also run these programs from other directories.
        **({"KUBERNETES_BIN": os.path.abspath(folder)} if folder else {}),
        "TERN": os.path.abspath(os.environ.get("TERN") or ROOT / ".build/release/tern"),
        "PATH": f"{tools}/kubernetes/bin:{tools}/usr/bin:{os.environ['PATH']}",
        "PYTHONPATH": ":".join(str(ROOT / folder) for folder in modules),
    }


def show(known: Sequence[Benchmark]) -> None:
    for folder in FOLDERS:
        print(folder)
        for each in (each for each in known if each.folder == folder):
            label = f"  {each.name}{'' if each.is_usual(os.environ) else ' *'}".ljust(20)
            print(textwrap.fill(each.summary(), 110, initial_indent=label, subsequent_indent=" " * 20))
    print("* runs only if it is named")


def run(benchmark: Benchmark, arguments: Sequence[str]) -> int:
    """Returns the exit code."""
    if benchmark.name == "dashboard" and "--help" not in arguments:
        if code := subprocess.call([ROOT / "scripts/setup", "browser"]):
            return code
    process = subprocess.Popen([PYTHON, benchmark.file, *arguments], env=environment())
    try:
        return process.wait()
    except KeyboardInterrupt:
        # The benchmark has got the terminal's signal too, and needs time to stop its servers.
        process.wait()
        raise


def run_several(selected: Mapping[Benchmark, Sequence[str]], journal: Journal) -> int:
    """Goes on after a failure, and returns the exit code."""
    if completed := journal.completed():
        print("bench: an earlier run has completed these, and --restart repeats them:", *completed)
    failed = []
    for number, (benchmark, arguments) in enumerate(selected.items(), 1):
        if benchmark.name in completed:
            continue
        print(f"\n=== {benchmark.name} ({number} of {len(selected)})", flush=True)
        if run(benchmark, arguments) == 0:
            journal.record(benchmark.name)
        else:
            failed.append(benchmark.name)
    if failed:
        print("bench: these have failed, and the same command repeats only them:", *failed, file=sys.stderr)
        return 1
    journal.clear()
    return 0


def main(arguments: list[str]) -> int:
    known = find_benchmarks(ROOT)
    if "--list" in arguments:
        show(known)
        return 0
    if {"--help", "-h"} & {*arguments} and arguments[0] not in (each.name for each in known):
        print(__doc__, end="")
        return 0
    words = [word for word in arguments if word != "--restart"]
    try:
        selected = plan(known, words, os.environ)
    except SelectionError as error:
        print(f"bench: {error}", file=sys.stderr)
        return 2
    if not PYTHON.exists():
        print(f"bench: {PYTHON} is missing. Run `scripts/setup bench`.", file=sys.stderr)
        return 1
    journal = Journal(ROOT / "Benchmarks/.build", words, environment())
    if "--restart" in arguments:
        journal.clear()
    with contextlib.suppress(KeyboardInterrupt):
        return run(*selected.popitem()) if len(selected) == 1 else run_several(selected, journal)
    return 130
