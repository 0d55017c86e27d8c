"""Runs checks against the mutants of a build.

Each check first runs unmutated, and records where a mutant would have made a difference. For example, if
`a < b` never sees equal values, the check would run just the same with `a <= b`, and is not run against that
mutant. This is exact for deterministic checks. With real timers, it can only add survivors.
"""

import collections
import dataclasses
import time
from collections.abc import Sequence
from pathlib import Path

from . import MutationError, progress
from .checks import Check
from .execution import PASSED, execute
from .journal import Baseline, Journal
from .mutant import Mutant, Sample

NEVER_REACHED, NO_DIFFERENCE, UNNOTICED = "never reached", "never made a difference", "went unnoticed"
TIMEOUT_FACTOR = 5
UNMUTATED_TIMEOUT_SECONDS = 3600


@dataclasses.dataclass
class Verdict:
    mutant: Mutant
    # One of the three ways to survive, or what became of the check that found it.
    outcome: str = NEVER_REACHED
    found_by: str | None = None


class Trial:
    def __init__(self, sample: Sample, population: int, tree: Path, journal: Journal, grace: float) -> None:
        """Every number in the build is below `population`. `grace` seconds are added to each timeout."""
        self.verdicts = {number: Verdict(mutant) for number, mutant in sample.items()}
        self.population = population
        self.tree = tree
        self.journal = journal
        self.folder = journal.path.parent
        self.grace = grace
        self.check_count = 0

    def survivors(self) -> list[int]:
        return [number for number, verdict in self.verdicts.items() if not verdict.found_by]

    def run(self, checks: Sequence[Check]) -> None:
        """Tries the mutants that have survived so far."""
        self.check_count += len(checks)
        baselines = self.journal.baselines
        for position, check in enumerate(checks, 1):
            if check.name not in baselines:
                progress(f"[{position}/{len(checks)}] unmutated: {check.name}")
                baselines[check.name] = self.trace(check)
                self.journal.save()
        reached = {number for check in checks for number in baselines[check.name].reached}
        numbers = [number for number in self.survivors() if number in reached]
        for position, number in enumerate(numbers, 1):
            verdict = self.verdicts[number]
            if verdict.outcome == NEVER_REACHED:
                verdict.outcome = NO_DIFFERENCE
            for check in self.most_promising_first(checks, verdict.mutant):
                if number in baselines[check.name].differing:
                    if (outcome := self.outcome(number, check)) != PASSED:
                        verdict.outcome, verdict.found_by = outcome, check.name
                        break
                    verdict.outcome = UNNOTICED
            result = " ".join(filter(None, [verdict.found_by, verdict.outcome]))
            progress(f"[{position}/{len(numbers)}] {verdict.mutant}: {result}")

    def most_promising_first(self, checks: Sequence[Check], mutant: Mutant) -> list[Check]:
        """By the expected time for each find. A check's earlier finds in the same folder make it likelier."""
        folder = Path(mutant.path).parent
        finds = collections.Counter(
            v.found_by for v in self.verdicts.values() if v.found_by and Path(v.mutant.path).parent == folder
        )
        return sorted(checks, key=lambda c: self.journal.baselines[c.name].seconds / (1 + finds[c.name]))

    def trace(self, check: Check) -> Baseline:
        trace, log = self.folder / "trace", self.folder / "unmutated.log"
        trace.write_bytes(bytes(2 * self.population))
        variables = {"TERN_MUTANT": "", "TERN_MUTANT_TRACE": str(trace)}
        began = time.monotonic()
        if (outcome := execute(check, self.tree, variables, UNMUTATED_TIMEOUT_SECONDS, log)) != PASSED:
            raise MutationError(f"{check.name} {outcome} without a mutant; see {log}. Fix it, or use --skip")
        seconds, marks = time.monotonic() - began, trace.read_bytes()
        reached, differing = ([n for n, mark in enumerate(marks[first::2]) if mark] for first in (0, 1))
        return Baseline(seconds, reached, differing)

    def outcome(self, number: int, check: Check) -> str:
        mutant = self.verdicts[number].mutant
        outcomes = self.journal.outcomes.setdefault(mutant.id, {})
        if check.name not in outcomes:
            timeout = TIMEOUT_FACTOR * self.journal.baselines[check.name].seconds + self.grace
            log = self.folder / f"{mutant.id}.log"
            # A busy machine can fail a check with real timers, which must not improve the score.
            for _ in range(2 if check.is_real_time else 1):
                if (
                    outcome := execute(check, self.tree, {"TERN_MUTANT": str(number)}, timeout, log)
                ) == PASSED:
                    break
            outcomes[check.name] = outcome
            self.journal.save()
        return outcomes[check.name]
