"""Records for which commit each stage of `make test-deep` has passed, so that a later run can resume."""

import json
import os
from collections.abc import Sequence
from pathlib import Path

from changes import git
from runner import Result, Stage, select

# These change what a stage covers, so a pass counts only for the same values.
EXTENT_VARIABLES = (
    "ACCIDENT_SEEDS ARCHIVE_FIRST_SEED ARCHIVE_SEEDS "
    "CLUSTER_SEEDS CRASH_IMAGES FIRST_SEED FUZZ_SECONDS LEAK_SECONDS ROUNDS SEEDS "
    "TERN_ROUNDS TERN_SECONDS TERN_SUT"
).split()


def tested_version(root: Path) -> str | None:
    """The commit and the extent. None if a file differs from the commit, or if there is no commit."""
    commit = git(root, "rev-parse", "--short=10", "HEAD")
    if not commit or git(root, "--no-optional-locks", "status", "--porcelain") != "":
        return None
    extent = [f"{name}={os.environ[name]}" for name in EXTENT_VARIABLES if os.environ.get(name)]
    return " ".join([commit, *extent])


class Passes:
    def __init__(self, root: Path, file: Path) -> None:
        self.root, self.file = root, file
        self.version = tested_version(root)
        # By stage, the version of its last pass, and how many tests that skipped.
        self.last: dict[str, tuple[str, int]] = {}
        if file.exists():
            self.last = {name: (entry[0], entry[1]) for name, entry in json.loads(file.read_text()).items()}

    def has_passed(self, stage: Stage) -> bool:
        return stage.name in self.last and self.last[stage.name][0] == self.version

    def remaining(self, stages: Sequence[Stage]) -> list[Stage]:
        """With their builds, even those that have passed: the products may have been replaced since."""
        names = [stage.name for stage in stages if not self.has_passed(stage)]
        return select(stages, names) if names else []

    def record(self, stage: Stage, result: Result) -> None:
        # After an edit, even one that is undone later, it is unknown what the builds of this run contain.
        if tested_version(self.root) != self.version:
            self.version = None
        if self.version is None:
            return
        if result.failure is None:
            self.last[stage.name] = (self.version, len(result.counts.skips))
        elif self.has_passed(stage):
            del self.last[stage.name]
        draft = self.file.with_suffix(".new")
        draft.write_text(json.dumps(self.last, indent=2))
        draft.replace(self.file)

    def report(self, stages: Sequence[Stage]) -> str:
        lines = [f"\n{'stage':<24}last passed for"]
        for stage in stages:
            version, skips = self.last.get(stage.name, ("no commit", 0))
            lines.append(f"{stage.name:<24}{version}" + (f", with {skips} skipped" if skips else ""))
        if self.version is None:
            lines.append(
                "The files differ from the commit, so no result is recorded, and no stage is left out."
            )
        else:
            passed = sum(map(self.has_passed, stages))
            lines.append(f"{passed} of {len(stages)} stages have passed for {self.version}.")
        return "\n".join(lines)
