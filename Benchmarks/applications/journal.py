"""The results of a run so far, from which it resumes."""

import dataclasses
import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path

from .outcome import Outcome, Pair, decode_outcome
from .schedule import Fault


class Journal:
    """A folder with a file for each system and fault. Deleting a file makes the next run repeat its fault.

    `settings` is whatever else decides the results. A system's files all have the same settings.
    """

    def __init__(self, folder: Path, faults: Sequence[Fault]) -> None:
        self.folder, self.faults = folder, faults

    def file(self, system: str, index: int) -> Path:
        return self.folder / system / f"{index + 1:02}-{self.faults[index]}.json".replace(":", "-")

    def remaining(self, system: str, settings: Mapping[str, object]) -> list[int]:
        """The indices of the faults without results. Raises ValueError if any have other settings."""
        for file in sorted((self.folder / system).glob("*.json")):
            saved = json.loads(file.read_text())["settings"]
            if changed := [name for name in settings if saved.get(name) != settings[name]]:
                raise ValueError(
                    f"{file} differs from this run in: {', '.join(changed)}. "
                    f"Delete {file.parent}, or name another folder with --results"
                )
        return [index for index in range(len(self.faults)) if not self.file(system, index).exists()]

    def save(
        self, system: str, index: int, settings: Mapping[str, object], outcomes: Mapping[str, Outcome]
    ) -> None:
        file = self.file(system, index)
        file.parent.mkdir(parents=True, exist_ok=True)
        document = {"settings": settings, "load_average": os.getloadavg()[0], "outcomes": outcomes}
        # An interruption must not leave half a file.
        partial = file.with_suffix(".partial")
        partial.write_text(json.dumps(document, default=dataclasses.asdict, indent=1))
        partial.replace(file)

    def load(self, system: str, index: int) -> dict[str, Outcome]:
        file = self.file(system, index)
        outcomes = json.loads(file.read_text())["outcomes"] if file.exists() else {}
        return {name: decode_outcome(fields) for name, fields in outcomes.items()}

    def pairs(self) -> list[Pair]:
        pairs = []
        for index, fault in enumerate(self.faults):
            tern, upstream = self.load("tern", index), self.load("upstream", index)
            pairs += [Pair(fault, name, tern[name], upstream[name]) for name in tern if name in upstream]
        return pairs
