"""Records the benchmarks that an unfinished run has completed, so that the next run can resume."""

import hashlib
import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path

# The variables that name a measured program, or a folder of them.
PROGRAMS = ("TERN", "BASELINE", "ETCD", "ETCD_BENCHMARK", "KUBERNETES_BIN")


class Journal:
    """Runs share a journal only if they have the same arguments, programs and user."""

    def __init__(self, folder: Path, words: Sequence[str], variables: Mapping[str, str]) -> None:
        programs = [variables.get(name, "") for name in PROGRAMS]
        changed = [os.path.exists(path) and os.stat(path).st_mtime_ns for path in programs]
        # Without root, some benchmarks skip their work and succeed.
        identity = json.dumps([words, programs, changed, os.geteuid()])
        self.file = folder / f"completed-{hashlib.sha256(identity.encode()).hexdigest()[:16]}.txt"

    def completed(self) -> list[str]:
        return self.file.read_text().split() if self.file.exists() else []

    def record(self, name: str) -> None:
        self.file.parent.mkdir(parents=True, exist_ok=True)
        with self.file.open("a") as file:
            print(name, file=file)

    def clear(self) -> None:
        self.file.unlink(missing_ok=True)
