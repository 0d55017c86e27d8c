"""Runs one check, and cleans up after a mutant that hangs, crashes or allocates without end."""

import contextlib
import os
import re
import resource
import signal
import subprocess
import tempfile
import time
from collections.abc import Mapping
from pathlib import Path

from .checks import Check

PASSED, FAILED, HUNG = "passed", "failed", "hung"
PYTEST_SELECTED_NOTHING = 5
PYTEST_CLEANUP_SECONDS = 60
# Swift Testing has no option to stop at the first failure.
SWIFT_FAILURE = re.compile(rb"^\S+ +Test .* recorded an issue", re.MULTILINE)


def limit_resources() -> None:
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") // 2
    resource.setrlimit(resource.RLIMIT_DATA, (memory, memory))
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def execute(check: Check, tree: Path, variables: Mapping[str, str], timeout: float, log: Path) -> str:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch, log.open("wb") as output:
        # A Swift test that traps leaves its files behind, and its backtrace takes seconds.
        cleanup = {} if check.is_pytest else {"TMPDIR": scratch, "SWIFT_BACKTRACE": "enable=no"}
        process = subprocess.Popen(
            ["env", *check.command],
            cwd=tree,
            env={**os.environ, **cleanup, **check.environment, **variables},
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            start_new_session=True,
            preexec_fn=limit_resources,
        )
        try:
            return wait(process, check, timeout, log)
        finally:
            stop(process, check)


def wait(process: subprocess.Popen[bytes], check: Check, timeout: float, log: Path) -> str:
    deadline = time.monotonic() + timeout
    with log.open("rb") as output:
        while (code := process.poll()) is None:
            if SWIFT_FAILURE.search(output.read()):
                return FAILED
            if time.monotonic() > deadline:
                return HUNG
            time.sleep(0.02)
    return PASSED if code == 0 or (check.is_pytest and code == PYTEST_SELECTED_NOTHING) else FAILED


def stop(process: subprocess.Popen[bytes], check: Check) -> None:
    with contextlib.suppress(ProcessLookupError):
        if check.is_pytest:
            # Its servers have sessions of their own, so only pytest can stop them.
            os.killpg(process.pid, signal.SIGINT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(PYTEST_CLEANUP_SECONDS)
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()
