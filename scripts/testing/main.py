"""Usage: main.py test|test-deep|check SETUP_SECONDS [PYTEST_ARGUMENT...]

scripts/test, scripts/test-deep and scripts/check call this after scripts/setup.
"""

import os
import signal
import subprocess
import sys

import stages
from runner import ROOT, Runner, select


def prepare_environment() -> None:
    os.environ["PATH"] = f"{ROOT}/.build-tools/usr/bin:{os.environ['PATH']}"
    os.environ.setdefault("KUBERNETES_BIN", f"{ROOT}/.build-tools/kubernetes/bin")
    # Package.swift asks only whether these are set. The stages that need them set them.
    for variable in ("TERN_WARNINGS_AS_ERRORS", "TERN_FAULTS", "TERN_BUILD_IN_PLACE"):
        os.environ.pop(variable, None)
    if commit := subprocess.check_output([ROOT / "scripts/commit"], text=True).strip():
        os.environ["TERN_COMMIT"] = commit


def main(target: str, setup_seconds: str, *arguments: str) -> int:
    prepare_environment()
    known = {"test": lambda: stages.test(arguments), "test-deep": stages.test_deep, "check": stages.check}[
        target
    ]()
    names = os.environ.get("STAGES", "").split()
    if names == ["list"]:
        print(*(stage.name for stage in known), sep="\n")
        return 0
    if arguments and not names:
        names = ["unit", "unit-serial", "integration", "nodes", "failover"]
    runner = Runner(select(known, names), float(setup_seconds))
    # The stages have sessions of their own, so it is the runner that must stop them.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        if not runner.run():
            return 1
    except KeyboardInterrupt:
        return 130
    filtered = [runner.results[stage.name].counts for stage in runner.stages if stage.may_be_empty]
    if arguments and filtered and not any(counts.passed or counts.skips for counts in filtered):
        print(f"no integration test matches: {' '.join(arguments)}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
