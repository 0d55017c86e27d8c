"""Draws a sample of the mutants that compile."""

import itertools
import re
from collections.abc import Callable, Iterable, Sequence

from . import MutationError, progress
from .derivation import digest
from .journal import Journal
from .mutant import Mutant, Sample

COMPILER_ERROR = re.compile(r"^(.+?\.swift):(\d+):\d+: error: ", re.MULTILINE)


def shuffled(mutants: Iterable[Mutant], seed: int) -> list[Mutant]:
    """The order of two mutants depends on no others, so a seed draws much the same sample after a change."""
    return sorted(mutants, key=lambda mutant: digest(seed, mutant.id))


def culprit(mutants: Iterable[Mutant], path: str, line: int) -> Mutant | None:
    """The nearest and innermost mutant of the declaration. A missing assignment is reported further down."""
    suspects = [m for m in mutants if path.endswith(m.path) and m.declaration[0] <= line <= m.declaration[1]]
    return min(suspects, key=lambda m: (max(m.lines[0] - line, line - m.lines[1], 0), -m.rank), default=None)


def build_sample(
    candidates: Sequence[Mutant], count: int, build: Callable[[Sample], str | None], journal: Journal
) -> tuple[Sample, list[Mutant]]:
    """Returns the first `count` candidates that compile, and those among them that do not.

    `build` returns the compiler's output if it fails. The build has spare mutants, because adding a
    replacement to a module that has compiled would recompile everything above it.
    """
    spares = count // 4 + 5
    drawn = count + spares
    while True:
        built = {
            n: mutant for n, mutant in enumerate(candidates[:drawn]) if mutant.id not in journal.rejected
        }
        if len(built) < count and drawn < len(candidates):
            drawn += spares
            continue
        if not built:
            raise MutationError("none of the mutants compiles. Name other paths or mutants")
        progress(f"Building with {len(built)} mutants")
        if (output := build(built)) is None:
            break
        blamed = [culprit(built.values(), path, int(line)) for path, line in COMPILER_ERROR.findall(output)]
        if not any(blamed):
            raise MutationError(f"the build fails, and no mutant is at fault. Fix this:\n{output[-4000:]}")
        journal.reject(mutant.id for mutant in blamed if mutant)
    sample = dict(itertools.islice(built.items(), count))
    passed_over = candidates[: max(sample)] if len(sample) == count else candidates
    return sample, [mutant for mutant in passed_over if mutant.id in journal.rejected]
