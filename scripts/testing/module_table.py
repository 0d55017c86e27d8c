"""Writes the `moduleTable` of a Package.swift, whose comment describes the format."""

import re
import textwrap
from collections.abc import Iterable, Mapping
from pathlib import Path

from swift_modules import imports_of

TABLE = re.compile(r'(^let moduleTable = """\n).*?(^  """\n)', re.MULTILINE | re.DOTALL)
OF_THE_TOOLCHAIN = {
    "Dispatch",
    "Foundation",
    "FoundationEssentials",
    "Glibc",
    "Musl",
    "Synchronization",
    "Testing",
}
WIDTH = 110

Imports = Mapping[str, set[str]]


def module_imports(folders: Mapping[str, Path]) -> dict[str, set[str]]:
    """What each Swift module imports, apart from the toolchain's modules."""
    swift = {name: folder for name, folder in folders.items() if any(folder.rglob("*.swift"))}
    return {name: imports_of(folder) - OF_THE_TOOLCHAIN for name, folder in swift.items()}


def with_imports(modules: Iterable[str], imports: Imports) -> set[str]:
    """These modules, and all that they import directly or indirectly."""
    found = set(modules)
    while more := {imported for name in found for imported in imports.get(name, ())} - found:
        found |= more
    return found


def needed(names: set[str], imports: Imports) -> set[str]:
    """Leaves out those that another one imports."""
    return names - with_imports({imported for name in names for imported in imports.get(name, ())}, imports)


def has_plain_tests(name: str, paths: Mapping[str, Path], imports: Imports) -> bool:
    """Whether the row of its tests follows from its own."""
    path, tests = paths[name], f"{name}Tests"
    if tests not in imports or paths[tests] != Path("Tests", path.parent.name, tests):
        return False
    return path.parts[0] == "Sources" and imports[tests] <= with_imports([name, "TestSupport"], imports)


def table(paths: Mapping[str, Path], imports: Imports) -> str:
    starred = {name for name in imports if "TestSupport" in imports and has_plain_tests(name, paths, imports)}
    listed = imports.keys() - {f"{name}Tests" for name in starred}
    lines, folder = [], None
    for name in sorted(listed, key=lambda name: (paths[name].parent, paths[name].name)):
        if paths[name].parent != folder:
            folder = paths[name].parent
            lines.append(f"  {folder}/")
        title = paths[name].name + ("*:" if name in starred else ":")
        row = " ".join([title, *sorted(needed(imports[name], imports))])
        lines += textwrap.wrap(
            row, WIDTH, initial_indent=" " * 4, subsequent_indent=" " * 6, break_on_hyphens=False
        )
    return "\n".join(lines) + "\n"


def with_table(manifest: str, root: Path, folders: Mapping[str, Path], imports: Imports) -> str:
    """Returns the manifest with the modules of `imports` in its table."""
    rows = table({name: folder.relative_to(root) for name, folder in folders.items()}, imports)
    new, count = TABLE.subn(lambda match: match[1] + rows + match[2], manifest)
    if count != 1:
        raise ValueError("the manifest has no `moduleTable`")
    return new
