"""Where generators and tests look for the reference data. Tests/TestSupport/Checkout.swift does the same."""

import os
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]


def reference_folder() -> Path:
    """A relative TERN_REFERENCE_DATA starts at the repository's root."""
    return ROOT / (os.environ.get("TERN_REFERENCE_DATA") or "../shared")
