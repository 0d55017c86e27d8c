"""Mutation testing, for scripts/mutants. docs/testing.md describes the method."""

import sys
from pathlib import Path

# The modules that define CI's stages import each other by their bare names.
sys.path.append(str(Path(__file__).resolve().parents[1] / "testing"))


class MutationError(Exception):
    """Ends the run. Its text says what to do next."""


def progress(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
