"""The files of a fixture: a data directory as data.tar.xz, and what it should serve as expected.json."""

import fnmatch
import json
import subprocess
import tarfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any

# They describe the processes of the recording.
TRANSIENT = ["*.pid", "*/lock.mdb", "*/tern.log", "data/dashboard"]


def save(fixture: Path, data: Path, expected: object, excluded: Sequence[str] = ()) -> None:
    """`excluded` are patterns of paths, which begin with data/."""

    def anonymous(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
        entry.uid = entry.gid = entry.mtime = 0
        entry.uname = entry.gname = ""
        is_excluded = any(fnmatch.fnmatch(entry.name, pattern) for pattern in [*TRANSIENT, *excluded])
        return None if is_excluded else entry

    save_expectation(fixture, expected)
    with tarfile.open(fixture / "data.tar.xz", "w:xz") as file:
        file.add(data, "data", filter=anonymous)


def save_expectation(fixture: Path, expected: object) -> None:
    fixture.mkdir(parents=True, exist_ok=True)
    (fixture / "expected.json").write_text(json.dumps(expected, indent=1, sort_keys=True) + "\n")


def extract(fixture: Path, directory: Path) -> None:
    """Creates data/ in the directory."""
    subprocess.run(["tar", "-C", directory, "-xf", fixture / "data.tar.xz"], check=True)


def expectation(fixture: Path) -> Any:
    return json.loads((fixture / "expected.json").read_text())
