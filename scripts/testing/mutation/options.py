"""The command line."""

import argparse
import random
import re
from pathlib import Path

from .derivation import SCOPE
from .trial import TIMEOUT_FACTOR

DESCRIPTION = """\
Measures the tests: builds a sample of one-line mistakes into a copy of the tree,
runs CI's tests against each, and reports those that survive."""
EPILOG = """\
examples:
  scripts/mutants
  scripts/mutants Sources/Store/Raft --stages unit --tests RaftTests
  scripts/mutants --mutants 3fa91c07be --stages unit simulate-short

A run resumes if its seed, its sample and the tree are the same, also with more stages.
TERN_BUILD_JOBS limits the compilers. Progress goes to standard error. The exit status
is 0 if the run was completed, whatever survived. See docs/testing.md."""


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) == 0:
        raise argparse.ArgumentTypeError(f"{text} is not a positive integer")
    return int(text)


def pattern(text: str) -> re.Pattern[str]:
    try:
        return re.compile(text)
    except re.error as error:
        raise argparse.ArgumentTypeError(f"{text} is not a regular expression: {error}") from error


def parse(root: Path) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=DESCRIPTION, epilog=EPILOG, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument_group("the sample").add_argument
    add(
        "paths", nargs="*", default=SCOPE, metavar="PATH", help=f"what to mutate (default: {' '.join(SCOPE)})"
    )
    add("--count", type=positive, default=100, help="the number of mutants (default: %(default)s)")
    add("--seed", type=int, default=random.randrange(10**9), help="draws the sample (default: a fresh one)")
    add("--mutants", nargs="+", metavar="ID", help="try these mutants of an earlier report instead")
    add("--list", action="store_true", help="only print the sample, including what would not compile")

    add = parser.add_argument_group("the checks").add_argument
    add("--stages", nargs="+", default=[], metavar="STAGE", help="stages of `make test` (default: CI's)")
    add("--tests", nargs="+", metavar="MODULE", help="Swift test modules (default: all that link a mutant)")
    add("--skip", type=pattern, metavar="REGEX", help="leave out the checks whose names match")
    grace = f"a check hangs after {TIMEOUT_FACTOR} times its unmutated time plus this (default: %(default)s)"
    add("--grace", type=positive, default=20, metavar="SECONDS", help=grace)

    add = parser.add_argument
    add(
        "--folder",
        type=Path,
        default=root / ".build/mutants",
        help="for the copy and logs (default: .build/mutants)",
    )
    add("--output", choices=["text", "json"], default="text", help="the report's format (default: text)")
    return parser.parse_args()
