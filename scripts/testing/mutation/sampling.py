"""Draws a sample of the mutants that compile."""

import itertools
import re
from collections.abc import Callable, Iterable, Sequence

from . import MutationError, progress
from .derivation import digest
from .journal import Journal
from .mutant import Mutant, Sample

COMPILER_ERROR = re.compile(r"^(.+?\.swift):(\d+):\d+: error: (.*)", re.MULTILINE)
# What the compiler says of the two kinds that cause nearly all errors. A wrong guess costs another build.
SYMPTOMS = {"statement": re.compile(r"Void|'\(\)'"), "comparison": re.compile("Comparable|'T'")}


def shuffled(mutants: Iterable[Mutant], seed: int) -> list[Mutant]:
    """The order of two mutants depends on no others, so a seed draws much the same sample after a change."""
    return sorted(mutants, key=lambda mutant: digest(seed, mutant.id))


def culprits(mutants: Iterable[Mutant], path: str, line: int, error: str) -> list[Mutant]:
    """The declaration's missing assignments, or else its nearest and innermost mutant that fits the error."""
    suspects = [m for m in mutants if path.endswith(m.path) and m.declaration[0] <= line <= m.declaration[1]]
    if re.search("initializ|after consume", error):
        variable = named[1] if (named := re.search(r"'(\w+)", error)) else ".*"
        if missing := [m for m in suspects if m.kind == "statement" and re.match(f"{variable} = ", m.before)]:
            return missing
    suspects = [m for m in suspects if m.kind in SYMPTOMS and SYMPTOMS[m.kind].search(error)] or suspects
    return sorted(suspects, key=lambda m: (max(m.lines[0] - line, line - m.lines[1], 0), -m.rank))[:1]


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
        errors = COMPILER_ERROR.findall(output)
        blamed = [m for path, line, error in errors for m in culprits(built.values(), path, int(line), error)]
        if not blamed:
            raise MutationError(f"the build fails, and no mutant is at fault. Fix this:\n{output[-4000:]}")
        journal.reject(mutant.id for mutant in blamed)
    sample = dict(itertools.islice(built.items(), count))
    passed_over = candidates[: max(sample)] if len(sample) == count else candidates
    return sample, [mutant for mutant in passed_over if mutant.id in journal.rejected]
