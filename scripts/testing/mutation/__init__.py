"""Mutation testing, for scripts/mutants. docs/testing.md describes the method."""

import sys
from pathlib import Path

# The modules that define CI's stages import each other by their bare names, and the package reference_data.
sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("testing", "generation")]


class MutationError(Exception):
    """Ends the run. Its text says what to do next."""


def progress(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
