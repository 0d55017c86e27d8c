"""Counts the tests in the reports of pytest and Swift Testing."""

import dataclasses
import re
from pathlib import Path
from xml.etree import ElementTree


@dataclasses.dataclass(frozen=True)
class Counts:
    passed: int = 0
    failed: int = 0
    # The reason for each skipped test.
    skips: tuple[str, ...] = ()

    def __add__(self, other: "Counts") -> "Counts":
        return Counts(self.passed + other.passed, self.failed + other.failed, self.skips + other.skips)

    def __str__(self) -> str:
        skipped = f", {len(self.skips)} skipped" if self.skips else ""
        return f"{self.passed} passed, {self.failed} failed{skipped}"

    def as_failures(self) -> "Counts":
        """The same with each skipped test as a failed one."""
        return Counts(self.passed, self.failed + len(self.skips))


def count_junit(report: Path) -> Counts:
    """Also removes the report, so that a run that writes none is not judged by an earlier one."""
    if not report.exists():
        return Counts()
    counts = Counts()
    for case in ElementTree.parse(report).iter("testcase"):
        if case.find("failure") is not None or case.find("error") is not None:
            counts += Counts(failed=1)
        elif (skipped := case.find("skipped")) is not None:
            counts += Counts(skips=(skipped.get("message", "no reason given"),))
        else:
            counts += Counts(passed=1)
    report.unlink()
    return counts


def count_swift(log: str) -> Counts:
    # A line begins with a symbol. "Test run" is the summary, and "Test case" one argument of a test.
    test = r"^\S+ +Test (?!run |case ).*"
    outcomes = re.findall(test + r" (passed|failed) after [\d.]+ seconds", log, re.MULTILINE)
    reasons = re.findall(test + r' skipped(?:\.|: "(.*)")$', log, re.MULTILINE)
    skips = tuple(reason or "no reason given" for reason in reasons)
    return Counts(outcomes.count("passed"), outcomes.count("failed"), skips)
