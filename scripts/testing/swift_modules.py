"""Finds the package's Swift modules, and what each imports."""

from __future__ import annotations

import re
from pathlib import Path

IMPORT = re.compile(r"^\s*(?:@?\w+ )*import (?:[a-z]+ )?(\w+)", re.MULTILINE)
# Test data in one of these may begin with the word "import".
MULTILINE_STRING = re.compile(r'""".*?"""', re.DOTALL)


def swift_folders(root: Path) -> dict[str, Path]:
    """The folder of each module, by its name. The C modules are among them."""
    patterns = ["Sources/*/*", "Tests/*/*Tests", "Tests/*Tests", "Tests/TestSupport"]
    patterns += ["Tests/PowerLoss/*", "Tests/Search/*"]
    folders = {path.name: path for pattern in patterns for path in root.glob(pattern) if path.is_dir()}
    # Tests/Fuzz/Tests is a part of the module FuzzTests, whose folder is Tests/Fuzz.
    if fuzz := folders.pop("Tests", None):
        folders["FuzzTests"] = fuzz.parent
    return folders


def test_modules(folders: dict[str, Path], group: str | None = None) -> frozenset[str]:
    """All test modules, or those in the folder Tests/GROUP."""
    tests = (name for name in folders if name.endswith("Tests"))
    return frozenset(name for name in tests if not group or folders[name].parent.name == group)


def imports_of(folder: Path) -> set[str]:
    texts = (MULTILINE_STRING.sub("", file.read_text(encoding="utf-8")) for file in folder.rglob("*.swift"))
    return {module for text in texts for module in IMPORT.findall(text)}
