"""Runs stages side by side, as far as they tolerate each other, and reports on them.

There are two places for stages at normal priority, and two more at idle priority. Those get only the CPU time
that the others leave, which suits work that needs no real time. A compiler's writes and memory traffic delay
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

from reference_data.location import reference_folder
from results import Counts

ROOT = Path(__file__).resolve().parents[2]
LOGS = ROOT / ".build/test-logs"
IS_CI = bool(os.environ.get("CI"))
REFERENCE_DATA = reference_folder()
# The reason that tests give when they lack upstream's reference data.
NO_REFERENCE_DATA = "no reference data"
# For each of the two priorities.
PLACES = 2
# Of a stage that passed while another one's output was shown.
SHOWN_LINES = 45
# Of a stage's failed tests, in the summary.
SHOWN_CAUSES = 5
SHOWN_SLOW_FILES = 15


@dataclasses.dataclass(frozen=True)
class Stage:
    # NAME, or NAME:PART for one of several parts that NAME selects together.
    name: str
    commands: Sequence[Sequence[str]]
    environment: Mapping[str, str] = dataclasses.field(default_factory=dict)
    is_idle: bool = False
    is_build: bool = False
    # Whether its tests have real timers or servers.
    is_real_time: bool = False
    # Real-time stages of one group may run beside each other. One without a group runs alone.
    group: str | None = None
    # Of the PLACES. One that mostly waits takes less than a whole one.
    places: float = 1
    # Stages that are selected with this one, and that must pass first.
    needs: Sequence[str] = ()
    # Stages that must end first if they are selected.
    after: Sequence[str] = ()
    # Counts the tests, given the stage's log. A stage that has this fails if it finds no test.
    count: Callable[[str], Counts] | None = None
    # For tests that the user has filtered.
    may_be_empty: bool = False
    # Whether its failure ends the whole run at once.
    is_vital: bool = False
    # Whether it runs if STAGES is empty, and if STAGES is `all`.
    is_usual: bool = True
    is_in_all: bool = True

    def is_named(self, names: Sequence[str]) -> bool:
        return self.name in names or self.name.partition(":")[0] in names

    def waits_for(self, other: "Stage") -> bool:
        return other.name in (*self.needs, *self.after) or (self.is_real_time and other.is_build)

    def may_run_beside(self, other: "Stage") -> bool:
        if self.is_real_time and other.is_real_time:
            return self.group is not None and self.group == other.group
        return True


@dataclasses.dataclass
class Result:
    failure: str | None = None
    seconds: float = 0
    cpu_seconds: float = 0
    counts: Counts = dataclasses.field(default_factory=Counts)
    # Since the run began.
    started_at: float = 0


def clock(seconds: float) -> str:
    return f"{round(seconds) // 60}:{round(seconds) % 60:02}"


def become_idle() -> None:
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    # Linux may share time among sessions first (autogroups), and each member of a test has a session.
    with contextlib.suppress(OSError):
        Path("/proc/self/autogroup").write_text("19")


def is_allowed_skip(reason: str) -> bool:
    """CI installs every tool, but the reference data is not part of the repository."""
    return not IS_CI or (reason == NO_REFERENCE_DATA and not REFERENCE_DATA.is_dir())


class Run:
    """A stage that has started. Its output goes to a file: a process left behind would keep a pipe open."""

    def __init__(self, stage: Stage) -> None:
        self.stage = stage
        self.began = time.monotonic()
        self.cpu_seconds = 0.0
        self.commands = list(stage.commands)
        self.log = LOGS / f"{stage.name.replace(':', '-')}.log"
        self.log.write_bytes(b"")
        self.shown_bytes = 0
        self.process = self.start_next()

    def start_next(self) -> subprocess.Popen[bytes]:
        with self.log.open("ab") as log:
            return subprocess.Popen(
                # A program that is missing then fails its stage, and not the runner.
                ["env", *self.commands.pop(0)],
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
        if not all(map(is_allowed_skip, counts.skips)):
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
    if unknown := [name for name in names if name != "all" and not any(s.is_named([name]) for s in stages)]:
        known = " ".join(stage.name for stage in stages)
        raise SystemExit(f"unknown stage in STAGES: {' '.join(unknown)}. The stages are: {known}")
    wanted = {
        stage.name
        for stage in stages
        if stage.is_named(names) or ("all" in names and stage.is_in_all) or (not names and stage.is_usual)
    }
    for stage in reversed(stages):
        if stage.name in wanted:
            wanted.update(stage.needs)
    return [stage for stage in stages if stage.name in wanted]


class Runner:
    def __init__(
        self,
        stages: Sequence[Stage],
        setup_seconds: float,
        on_result: Callable[[Stage, Result], None] = lambda *_: None,
    ) -> None:
        self.began = time.monotonic() - setup_seconds
        self.stages = stages
        self.on_result = on_result
        self.waiting = list(stages)
        self.running: list[Run] = []
        # The stage whose output is being shown. Reports of the others are held back until it ends.
        self.shown: Run | None = None
        self.reports: list[str] = []
        self.results = {"setup": Result(seconds=setup_seconds)}

    def run(self) -> bool:
        """Runs all stages, also after one has failed, and returns whether all passed."""
        LOGS.mkdir(parents=True, exist_ok=True)
        try:
            while self.waiting or self.running:
                for run in list(self.running):
                    if result := run.poll():
                        self.finish(run, result)
                vital = [
                    stage.name for stage in self.stages if stage.is_vital and self.has_failed(stage.name)
                ]
                if vital:
                    for stage in self.stages:
                        self.results.setdefault(stage.name, Result(f"not run without {vital[0]}"))
                    break
                self.start_stages()
                self.show()
                time.sleep(0.1)
        finally:
            for run in self.running:
                run.interrupt()
        self.show_reports()
        return self.summarize()

    def has_failed(self, name: str) -> bool:
        return name in self.results and self.results[name].failure is not None

    def start_stages(self) -> None:
        for stage in list(self.waiting):
            if any(stage.waits_for(other) for other in self.stages if other.name not in self.results):
                continue
            if failed := [name for name in stage.needs if self.has_failed(name)]:
                self.waiting.remove(stage)
                self.results[stage.name] = Result(f"not run without {failed[0]}")
                continue
            peers = [run.stage for run in self.running if run.stage.is_idle == stage.is_idle]
            has_place = stage.places + sum(peer.places for peer in peers) <= PLACES
            if has_place and all(map(stage.may_run_beside, peers)):
                self.waiting.remove(stage)
                self.running.append(Run(stage))

    def heading(self, run: Run) -> str:
        return f"\n=== {run.stage.name} (from {clock(run.began - self.began)})"

    def show(self) -> None:
        if self.shown is None:
            self.show_reports()
            self.shown = next((run for run in self.running if not run.stage.is_idle), None)
            if self.shown:
                print(self.heading(self.shown), flush=True)
        if self.shown:
            self.shown.show_output()

    def finish(self, run: Run, result: Result) -> None:
        self.running.remove(run)
        result.started_at = run.began - self.began
        self.results[run.stage.name] = result
        self.on_result(run.stage, result)
        outcome = f"FAILED ({result.failure})" if result.failure else "passed"
        line = f"=== {run.stage.name} {outcome} in {clock(result.seconds)}"
        if run is self.shown:
            run.show_output()
            print(line, flush=True)
            self.shown = None
        else:
            lines = run.log.read_text(errors="replace").splitlines()
            shown = lines if result.failure else lines[-SHOWN_LINES:]
            self.reports.append("\n".join([self.heading(run), *shown, line]))

    def show_reports(self) -> None:
        while self.reports:
            print(self.reports.pop(0), flush=True)

    def show_slowest_files(self) -> None:
        files = [
            (seconds, file, name)
            for name, result in self.results.items()
            for file, seconds in result.counts.file_seconds.items()
        ]
        if files:
            print("\nThe slowest test files:")
        for seconds, file, name in sorted(files, reverse=True)[:SHOWN_SLOW_FILES]:
            print(f"{clock(seconds):>7}  {file} ({name})")

    def summarize(self) -> bool:
        self.show_slowest_files()
        print(f"\n{'stage':<24}{'from':>7}{'time':>7}{'CPU':>7}  result")
        idle = {stage.name for stage in self.stages if stage.is_idle}
        total = Counts()
        for name in ["setup", *(stage.name for stage in self.stages)]:
            result = self.results[name]
            counts = result.counts.with_skips_as_failures(unless=is_allowed_skip)
            outcome = [f"FAILED: {result.failure}" if result.failure else "ok"]
            outcome += [str(counts)] if counts != Counts() else []
            label = f"{name} *" if name in idle else name
            times = "".join(f"{clock(t):>7}" for t in (result.started_at, result.seconds, result.cpu_seconds))
            print(f"{label:<24}{times}  {'; '.join(outcome)}")
            # A stage that fails without a failed test, such as a build, counts as one failure.
            total += counts + Counts(failed=int(bool(result.failure) and not counts.failed))
        cpu_seconds = sum(result.cpu_seconds for result in self.results.values())
        print(f"{'total':<31}{clock(time.monotonic() - self.began):>7}{clock(cpu_seconds):>7}")
        if idle:
            print("* at idle priority")
        for name, result in self.results.items():
            for reason in dict.fromkeys(result.counts.skips):
                print(f"skipped in {name} ({result.counts.skips.count(reason)}): {reason}")
            for cause in result.counts.causes[:SHOWN_CAUSES]:
                print(f"failed in {name}: {cause}")
        if total.failed:
            print(f"The logs are in {LOGS.relative_to(ROOT)}. STAGES=NAME runs a stage again.")
        print(total)
        return not total.failed
