"""Counts the tests in the reports of pytest and Swift Testing."""

import dataclasses
import re
from collections.abc import Callable, Mapping
from pathlib import Path
from xml.etree import ElementTree

CAUSE_LENGTH = 800


@dataclasses.dataclass(frozen=True)
class Counts:
    passed: int = 0
    failed: int = 0
    # The reason for each skipped test.
    skips: tuple[str, ...] = ()
    # The name and the start of the message of each failed test, where the report has them.
    causes: tuple[str, ...] = dataclasses.field(default=(), compare=False)
    # The time that each file's tests and fixtures took, where the report has it.
    file_seconds: Mapping[str, float] = dataclasses.field(default_factory=dict, compare=False)

    def __add__(self, other: "Counts") -> "Counts":
        passed, failed = self.passed + other.passed, self.failed + other.failed
        return Counts(passed, failed, self.skips + other.skips, self.causes + other.causes)

    def __str__(self) -> str:
        skipped = f", {len(self.skips)} skipped" if self.skips else ""
        return f"{self.passed} passed, {self.failed} failed{skipped}"

    def with_skips_as_failures(self, unless: Callable[[str], bool]) -> "Counts":
        allowed = tuple(filter(unless, self.skips))
        return Counts(self.passed, self.failed + len(self.skips) - len(allowed), allowed)


def count_junit(report: Path) -> Counts:
    """Also removes the report, so that a run that writes none is not judged by an earlier one."""
    if not report.exists():
        return Counts()
    counts = Counts()
    file_seconds: dict[str, float] = {}
    for case in ElementTree.parse(report).iter("testcase"):
        # Such as api.test_audit, or api.test_audit.TestPolicy.
        file = re.sub(r"(\btest_\w+).*", r"\1", case.get("classname", "")).replace(".", "/") + ".py"
        file_seconds[file] = file_seconds.get(file, 0) + float(case.get("time", 0))
        if problems := case.findall("failure") + case.findall("error"):
            message = " ".join(problems[0].get("message", "").split())[:CAUSE_LENGTH]
            counts += Counts(failed=1, causes=(f"{case.get('name')}: {message}",))
        elif (skipped := case.find("skipped")) is not None:
            counts += Counts(skips=(skipped.get("message", "no reason given"),))
        else:
            counts += Counts(passed=1)
    report.unlink()
    return dataclasses.replace(counts, file_seconds=file_seconds)


def count_swift(log: str) -> Counts:
    # A line begins with a symbol. "Test run" is the summary, and "Test case" one argument of a test.
    test = r"^\S+ +Test (?!run |case ).*"
    outcomes = re.findall(test + r" (passed|failed) after [\d.]+ seconds", log, re.MULTILINE)
    reasons = re.findall(test + r' skipped(?:\.|: "(.*)")$', log, re.MULTILINE)
    skips = tuple(reason or "no reason given" for reason in reasons)
    passed, failed = outcomes.count("passed"), outcomes.count("failed")
    # The log does not always have an intact line for each test, so the summary's total is preferred. That
    # includes skipped tests. A run that crashed has no summary.
    if totals := re.findall(r"Test run with (\d+) tests?\b", log):
        passed = sum(map(int, totals)) - failed - len(skips)
    return Counts(passed, failed, skips)
