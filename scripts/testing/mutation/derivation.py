"""Derives the mutants of source files, with the Swift program in generator/ and the toolchain's parser."""

import collections
import hashlib
import json
import re
import subprocess
from collections.abc import Iterable, Sequence
from pathlib import Path

from . import MutationError, progress
from .mutant import Edit, Mutant

SCOPE = (
    "Sources/Store/Raft",
    "Sources/Store/WriteAheadLog",
    "Sources/Store/Keyspace",
    "Sources/Store/Member",
    "Sources/Store/Archive/Core",
    # Its folder Writing resolves lost responses.
    "Sources/APIServer/KubeStorage",
    "Sources/APIServer/WatchCache",
)
# generator/Exclusions.swift has the rules for the same subjects inside other files.
EXCLUDED_FILES = re.compile(r"(Metrics|Failpoints|Invariants)\.swift$|^Planted")


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:10]


def build_generator(folder: Path) -> Path:
    sources = sorted(Path(__file__).with_name("generator").glob("*.swift"))
    target = json.loads(subprocess.check_output(["swiftc", "-print-target-info"]))
    program = folder / f"generator-{digest(target, *map(Path.read_bytes, sources))}"
    if not program.exists():
        progress("Compiling the generator")
        host = f"{target['paths']['runtimeResourcePath']}/host"
        options = ["-wmo", "-I", host, "-L", host, "-Xlinker", f"-rpath={host}"]
        unfinished = folder / "generator"
        if subprocess.run(["swiftc", *options, *sources, "-o", unfinished]).returncode:
            raise MutationError(f"the generator does not compile. Use a toolchain with SwiftSyntax in {host}")
        unfinished.rename(program)
    return program


def source_files(root: Path, paths: Iterable[str]) -> list[str]:
    known = list(root.glob("Sources/*/*/**/*.swift"))
    files = set()
    for path in paths:
        named = (root / path).resolve()
        if not (inside := {file for file in known if file.is_relative_to(named)}):
            raise MutationError(f"{path} has no Swift sources. Name a file or folder such as {SCOPE[0]}")
        files |= inside
    return sorted(str(file.relative_to(root)) for file in files if not EXCLUDED_FILES.search(file.name))


def derive(generator: Path, root: Path, files: Sequence[str]) -> list[Mutant]:
    mutants = []
    occurrences: collections.Counter[tuple[str, ...]] = collections.Counter()
    for rank, found in enumerate(json.loads(subprocess.check_output([generator, *files], cwd=root))):
        before, after = (" ".join(found[side].split()) for side in ("before", "after"))
        change = (found["path"], found["kind"], before, after)
        occurrences[change] += 1
        lines, declaration = tuple(found["lines"]), tuple(found["declaration"])
        edits = tuple(Edit(**edit) for edit in found["edits"])
        mutants.append(Mutant(digest(change, occurrences[change]), *change, lines, declaration, edits, rank))
    return mutants
