"""Runs stages in two lanes and reports on them.

Each lane runs its stages in order. The background lane has idle priority: it gets only the CPU time that the
foreground leaves, so it suits work that needs no real time. A compiler's writes and memory traffic delay
servers even at idle priority, so stages that run in real time begin only when all builds have ended.
"""

import contextlib
import dataclasses
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from results import Counts

ROOT = Path(__file__).resolve().parents[2]
LOGS = ROOT / ".build/test-logs"
IS_CI = bool(os.environ.get("CI"))
# Of a background stage that passed.
SHOWN_LINES = 45
# Of a stage's failed tests, in the summary.
SHOWN_CAUSES = 5


@dataclasses.dataclass(frozen=True)
class Stage:
    name: str
    commands: Sequence[Sequence[str]]
    environment: Mapping[str, str] = dataclasses.field(default_factory=dict)
    is_background: bool = False
    # A build has normal priority in either lane. It must come before the real-time stages of its lane.
    is_build: bool = False
    # Whether its tests have real timers or servers. It then has normal priority in either lane too.
    is_real_time: bool = False
    # Stages that are selected with this one, and that must pass first.
    needs: Sequence[str] = ()
    # Stages that must end first if they are selected.
    after: Sequence[str] = ()
    # Counts the tests, given the stage's log. A stage that has this fails if it finds no test.
    count: Callable[[str], Counts] | None = None
    # For tests that the user has filtered.
    may_be_empty: bool = False
    # It runs only if STAGES names it, or a stage that needs it.
    is_on_request: bool = False

    @property
    def is_idle(self) -> bool:
        return self.is_background and not (self.is_build or self.is_real_time)

    def waits_for(self, other: "Stage") -> bool:
        return other.name in (*self.needs, *self.after) or (self.is_real_time and other.is_build)


@dataclasses.dataclass
class Result:
    failure: str | None = None
    seconds: float = 0
    cpu_seconds: float = 0
    counts: Counts = dataclasses.field(default_factory=Counts)


def clock(seconds: float) -> str:
    return f"{round(seconds) // 60}:{round(seconds) % 60:02}"


def become_idle() -> None:
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    # Linux may share time among sessions first (autogroups), and each member of a test has a session.
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text("19")


class Run:
    """A stage that has started. Its output goes to a file: a process left behind would keep a pipe open."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.began = time.monotonic()
        self.cpu_seconds = 0.0
        self.commands = list(stage.commands)
        self.log = LOGS / f"{stage.name}.log"
        self.log.write_bytes(b"")
        self.shown_bytes = 0
        self.process = self.start_next()

    def start_next(self) -> subprocess.Popen[bytes]:
        with self.log.open("ab") as log:
            return subprocess.Popen(
                self.commands.pop(0),
                cwd=ROOT,
                env={**os.environ, "PYTHONUNBUFFERED": "1", **self.stage.environment},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
                preexec_fn=become_idle if self.stage.is_idle else None,
            )

    def show_output(self) -> None:
        with self.log.open("rb") as log:
            log.seek(self.shown_bytes)
            self.shown_bytes += sys.stdout.buffer.write(log.read())
        sys.stdout.buffer.flush()

    def poll(self) -> Result | None:
        """The result, once the last command has ended or one has failed."""
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        if not self.stage.is_background:
            self.show_output()
        if pid == 0:
            return None
        code = self.process.returncode = os.waitstatus_to_exitcode(status)
        self.cpu_seconds += usage.ru_utime + usage.ru_stime
        if code == 0 and self.commands:
            self.process = self.start_next()
            return None
        counts = self.stage.count(self.log.read_text(errors="replace")) if self.stage.count else Counts()
        return Result(self.failure(code, counts), time.monotonic() - self.began, self.cpu_seconds, counts)

    def failure(self, code: int, counts: Counts) -> str | None:
        no_tests_collected = 5  # pytest's exit code.
        if code != 0 and not (code == no_tests_collected and self.stage.may_be_empty):
            return f"exit code {code}"
        if IS_CI and counts.skips:
            return "tests were skipped, which CI does not allow"
        if self.stage.count and not self.stage.may_be_empty and not (counts.passed or counts.skips):
            return "no test ran"
        return None

    def interrupt(self) -> None:
        """Lets the command clean up as after Ctrl-C, then kills what is left of it."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGINT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(20)
            os.killpg(self.process.pid, signal.SIGKILL)


def select(stages: Sequence[Stage], names: Sequence[str]) -> list[Stage]:
    """The named or else the usual stages, with those that they need. A stage needs only earlier ones."""
    wanted = set(names) or {stage.name for stage in stages if not stage.is_on_request}
    if unknown := wanted - {stage.name for stage in stages}:
        known = " ".join(stage.name for stage in stages)
        raise SystemExit(f"unknown stage in STAGES: {' '.join(sorted(unknown))}. The stages are: {known}")
    for stage in reversed(stages):
        if stage.name in wanted:
            wanted.update(stage.needs)
    return [stage for stage in stages if stage.name in wanted]


class Runner:
    def __init__(self, stages: Sequence[Stage], setup_seconds: float) -> None:
        self.began = time.monotonic() - setup_seconds
        self.stages = stages
        self.waiting = list(stages)
        # By whether it is the background lane.
        self.running: dict[bool, Run] = {}
        self.results = {"setup": Result(seconds=setup_seconds)}
        # Held back while a foreground stage is writing.
        self.reports: list[str] = []

    def run(self) -> bool:
        """Runs all stages, also after one has failed, and returns whether all passed."""
        LOGS.mkdir(parents=True, exist_ok=True)
        try:
            while self.waiting or self.running:
                for is_background in (False, True):
                    self.advance(is_background)
                time.sleep(0.1)
        finally:
            for run in self.running.values():
                run.interrupt()
        self.show_reports()
        return self.summarize()

    def advance(self, is_background: bool) -> None:
        if run := self.running.get(is_background):
            if not (result := run.poll()):
                return
            del self.running[is_background]
            self.finish(run, result)
        if False not in self.running:
            self.show_reports()
        stage = next((stage for stage in self.waiting if stage.is_background == is_background), None)
        if stage is None and not is_background:
            # With its own work done, the foreground need not wait for the idle stages before this one.
            stage = next((stage for stage in self.waiting if stage.is_real_time), None)
        if stage is None:
            return
        if any(stage.waits_for(other) for other in self.stages if other.name not in self.results):
            return
        self.waiting.remove(stage)
        if failed := [name for name in stage.needs if self.results[name].failure]:
            self.results[stage.name] = Result(f"not run without {failed[0]}")
            return
        if not is_background:
            print(f"\n=== {stage.name} (at {clock(time.monotonic() - self.began)})", flush=True)
        self.running[is_background] = Run(dataclasses.replace(stage, is_background=is_background))

    def finish(self, run: Run, result: Result) -> None:
        self.results[run.stage.name] = result
        outcome = f"FAILED ({result.failure})" if result.failure else "passed"
        line = f"=== {run.stage.name} {outcome} in {clock(result.seconds)}"
        if run.stage.is_background:
            lines = run.log.read_text(errors="replace").splitlines()
            shown = lines if result.failure else lines[-SHOWN_LINES:]
            self.reports.append("\n".join([f"\n=== {run.stage.name} (in the background)", *shown, line]))
        else:
            print(line, flush=True)

    def show_reports(self) -> None:
        while self.reports:
            print(self.reports.pop(0), flush=True)

    def summarize(self) -> bool:
        print(f"\n{'stage':<20}{'time':>7}{'CPU':>7}  result")
        background = {stage.name for stage in self.stages if stage.is_background}
        total = Counts()
        for name in ["setup", *(stage.name for stage in self.stages)]:
            result = self.results[name]
            counts = result.counts.as_failures() if IS_CI else result.counts
            outcome = [f"FAILED: {result.failure}" if result.failure else "ok"]
            outcome += [str(counts)] if counts != Counts() else []
            label = f"{name} *" if name in background else name
            print(
                f"{label:<20}{clock(result.seconds):>7}{clock(result.cpu_seconds):>7}  {'; '.join(outcome)}"
            )
            # A stage that fails without a failed test, such as a build, counts as one failure.
            total += counts + Counts(failed=int(bool(result.failure) and not counts.failed))
        cpu_seconds = sum(result.cpu_seconds for result in self.results.values())
        print(f"{'total':<20}{clock(time.monotonic() - self.began):>7}{clock(cpu_seconds):>7}")
        if background:
            print("* beside the other stages; at idle priority, except for builds and real servers")
        for name, result in self.results.items():
            for reason in dict.fromkeys(result.counts.skips):
                print(f"skipped in {name} ({result.counts.skips.count(reason)}): {reason}")
            for cause in result.counts.causes[:SHOWN_CAUSES]:
                print(f"failed in {name}: {cause}")
        if total.failed:
            print(f"The logs are in {LOGS.relative_to(ROOT)}. STAGES=NAME runs a stage again.")
        print(total)
        return not total.failed
