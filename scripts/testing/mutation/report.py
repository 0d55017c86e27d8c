"""The result of a run, as text and as JSON."""

import collections
import dataclasses
import json
from collections.abc import Sequence

from .mutant import Mutant
from .trial import Verdict
from .workspace import module_folder


def mutant_fields(mutant: Mutant) -> dict[str, object]:
    place = {"id": mutant.id, "file": mutant.path, "line": mutant.lines[0]}
    return {**place, "kind": mutant.kind, "before": mutant.before, "after": mutant.after}


def change_text(mutant: Mutant) -> str:
    return f"  before: {mutant.before}\n  after:  {mutant.after or '(left out)'}"


def score(verdicts: Sequence[Verdict]) -> str:
    found = sum(bool(verdict.found_by) for verdict in verdicts)
    return f"{found} of {len(verdicts)} found ({100 * found // len(verdicts)}%)"


@dataclasses.dataclass(frozen=True)
class Report:
    seed: int
    # How many mutants the paths have.
    population: int
    stages: Sequence[str]
    verdicts: Sequence[Verdict]
    rejected: Sequence[Mutant]

    def as_json(self) -> str:
        rows = [{**mutant_fields(v.mutant), "outcome": v.outcome, "check": v.found_by} for v in self.verdicts]
        content = {
            "seed": self.seed,
            "population": self.population,
            "stages": self.stages,
            "found": [row for row in rows if row["check"]],
            "survivors": [row for row in rows if not row["check"]],
            "rejected": [mutant_fields(mutant) for mutant in self.rejected],
        }
        return json.dumps(content, indent=2)

    def as_text(self) -> str:
        lines = []
        modules = collections.defaultdict(list)
        for verdict in sorted(self.verdicts, key=lambda verdict: verdict.mutant.rank):
            modules[module_folder(verdict.mutant.path).name].append(verdict)
            if not verdict.found_by:
                lines.append(f"{verdict.mutant}: {verdict.outcome}\n{change_text(verdict.mutant)}\n")
        lines += [f"{module}: {score(verdicts)}" for module, verdicts in modules.items()]
        outcomes = collections.Counter(verdict.outcome for verdict in self.verdicts)
        lines += [
            f"Seed {self.seed} drew from {self.population} mutants; {len(self.rejected)} did not compile.",
            f"Stages: {' '.join(self.stages)}",
            f"{score(self.verdicts)}: "
            + ", ".join(f"{n} {outcome}" for outcome, n in outcomes.most_common()),
        ]
        return "\n".join(lines)
