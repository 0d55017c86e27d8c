"""Usage: main.py test|test-store|test-deep|check SETUP_SECONDS [PYTEST_ARGUMENT...]

The scripts of these names call this after scripts/setup.
"""

import os
import signal
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "generation"))

import stages
from passes import Passes
from runner import LOGS, ROOT, Runner, Stage, select


def prepare_environment() -> None:
    os.environ["PATH"] = f"{ROOT}/.build-tools/usr/bin:{os.environ['PATH']}"
    programs = os.environ.get("KUBERNETES_BIN") or ROOT / ".build-tools/kubernetes/bin"
    os.environ["KUBERNETES_BIN"] = os.path.abspath(programs)
    # Package.swift reads these. The stages that need them set them.
    for variable in ("TERN_WARNINGS_AS_ERRORS", "TERN_FAULTS", "TERN_TEST_GROUP"):
        os.environ.pop(variable, None)
    if commit := subprocess.check_output([ROOT / "scripts/building/commit"], text=True).strip():
        os.environ["TERN_COMMIT"] = commit


def return_builds_to_owner() -> None:
    """After `sudo make test`, root's files would keep the checkout's owner from building and testing."""
    folders = [path for path in ROOT.glob(".build*") if not path.is_symlink()]
    if os.geteuid() == 0 and ROOT.stat().st_uid != 0 and folders:
        subprocess.run(["chown", "-hR", "--from=0", f"--reference={ROOT}", *folders])


def run_tests(known: list[Stage], names: list[str], setup_seconds: float, arguments: Sequence[str]) -> bool:
    if arguments and not names:
        names = ["unit", "unit-serial", "integration", "nodes", "failover"]
    runner = Runner(select(known, names), setup_seconds)
    if not runner.run():
        return False
    filtered = [runner.results[stage.name].counts for stage in runner.stages if stage.may_be_empty]
    if arguments and filtered and not any(counts.passed or counts.skips for counts in filtered):
        print(f"no integration test matches: {' '.join(arguments)}", file=sys.stderr)
        return False
    return True


def run_deep_tests(known: list[Stage], names: list[str], setup_seconds: float) -> bool:
    passes = Passes(ROOT, LOGS / "deep-passes.json")
    if names == ["status"]:
        print(passes.report(known))
        return True
    selected = select(known, names) if names else passes.remaining(known)
    if not names and (passed := [stage.name for stage in known if stage not in selected]):
        print("test-deep: these have passed for this commit, and STAGES=all repeats them:", *passed)
    try:
        return not selected or Runner(selected, setup_seconds, passes.record).run()
    finally:
        print(passes.report(known))


def main(target: str, setup_seconds: str, *arguments: str) -> int:
    prepare_environment()
    targets = {
        "test": lambda: stages.test(arguments),
        "test-store": stages.test_store,
        "test-deep": stages.test_deep,
        "check": stages.check,
    }
    known = targets[target]()
    names = os.environ.get("STAGES", "").split()
    if names == ["list"]:
        print(*(stage.name for stage in known), sep="\n")
        return 0
    # The stages have sessions of their own, so it is the runner that must stop them.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        if target == "test-deep":
            return 0 if run_deep_tests(known, names, float(setup_seconds)) else 1
        return 0 if run_tests(known, names, float(setup_seconds), arguments) else 1
    except KeyboardInterrupt:
        return 130
    finally:
        return_builds_to_owner()


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
