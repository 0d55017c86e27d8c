"""A mutant, and how several of them are written into one source file."""

import dataclasses
from collections.abc import Mapping


@dataclasses.dataclass(frozen=True)
class Edit:
    # In bytes.
    start: int
    end: int
    # `#` stands for the mutant's number.
    text: str
    # Whether the text belongs to the code before it.
    closes: bool


@dataclasses.dataclass(frozen=True)
class Mutant:
    # It does not depend on line numbers, so it outlives most changes to the file.
    id: str
    path: str
    kind: str
    before: str
    after: str
    # The first and last line of the mutated code, and of the function or property around it.
    lines: tuple[int, int]
    declaration: tuple[int, int]
    edits: tuple[Edit, ...]
    # Lower than that of the mutants inside it.
    rank: int

    def __str__(self) -> str:
        return f"{self.id} {self.path}:{self.lines[0]} ({self.kind})"


# The mutants of a build, by the numbers that switch them on.
Sample = Mapping[int, Mutant]


def instrument(source: bytes, mutants: Sample) -> bytes:
    """Applies all edits. At one offset they nest like brackets: inner ones close first, and open last."""
    edits = sorted(
        (
            edit.start,
            not edit.closes,
            -mutant.rank if edit.closes else mutant.rank,
            edit.end,
            edit.text,
            number,
        )
        for number, mutant in mutants.items()
        for edit in mutant.edits
    )
    parts, offset = [], 0
    for start, _, _, end, text, number in edits:
        assert start >= offset, "two mutants replace the same token"
        parts += [source[offset:start], text.replace("#", str(number)).encode()]
        offset = end
    return b"".join([*parts, source[offset:]])
