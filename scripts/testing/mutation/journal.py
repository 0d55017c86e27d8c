"""What a run has found out so far, on disk, so that an interrupted run can resume."""

import dataclasses
import json
from collections.abc import Iterable
from pathlib import Path


@dataclasses.dataclass(frozen=True)
class Baseline:
    """A check's unmutated run, with the numbers of the mutants that it met."""

    seconds: float
    reached: list[int]
    differing: list[int]


class Journal:
    def __init__(self, path: Path) -> None:
        self.path = path
        saved = json.loads(path.read_text()) if path.exists() else {}
        # The IDs of the mutants that do not compile.
        self.rejected: set[str] = set(saved.get("rejected", []))
        self.baselines = {check: Baseline(**fields) for check, fields in saved.get("baselines", {}).items()}
        # By the mutant's ID, and then by the check's name.
        self.outcomes: dict[str, dict[str, str]] = saved.get("outcomes", {})

    def reject(self, mutants: Iterable[str]) -> None:
        self.rejected.update(mutants)
        # Their replacements may be mutants that the earlier runs did not trace.
        self.baselines.clear()
        self.save()

    def save(self) -> None:
        baselines = {check: dataclasses.asdict(baseline) for check, baseline in self.baselines.items()}
        content = {"rejected": sorted(self.rejected), "baselines": baselines, "outcomes": self.outcomes}
        unfinished = self.path.with_suffix(".new")
        unfinished.write_text(json.dumps(content))
        unfinished.replace(self.path)
