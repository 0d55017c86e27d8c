"""Compares what upstream's component and Tern's said to a recorder in the same scenario.

A recording maps the name of each step to any JSON value, usually the list of calls in that step.
"""

import difflib
import json
from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest
from typing import Any

from accepted_differences import Difference, Pattern
from upstream import differences, normal

Recording = Mapping[str, Any]


def assert_same_conversation(
    real: Recording, tern: Recording, accepted: Mapping[str, Sequence[Pattern]] | None = None
) -> None:
    """Fails for each difference that no pattern accepts, and for each pattern that matches nothing.

    `accepted` maps a reason to its patterns, as `accepted_differences.ACCEPTED` does. A pattern matches a
    step's name and a text such as `[0].path: real '/a', tern '/b'`. `upstream.normal` comes first.
    """
    assert real, "nothing was recorded"
    found = [
        Difference(step, text)
        for step in {**real, **tern}
        for text in aligned_differences(normal(real.get(step, ...)), normal(tern.get(step, ...)))
    ]
    patterns = [(reason, pattern) for reason, group in (accepted or {}).items() for pattern in group]
    problems = [
        f"{difference.request} => {difference.text}"
        for difference in found
        if not any(pattern.matches(difference) for _, pattern in patterns)
    ]
    problems += [
        f"matches nothing: {reason}: {pattern.description}"
        for reason, pattern in patterns
        if not any(map(pattern.matches, found))
    ]
    if problems:
        raise AssertionError("the conversations differ:\n" + "\n".join(problems))


def aligned_differences(real: Any, tern: Any, path: str = "") -> Iterator[str]:
    """As `upstream.differences`, but a missing or extra call is one difference, not a different list."""
    if isinstance(real, dict) and isinstance(tern, dict):
        for key in {**real, **tern}:
            yield from aligned_differences(real.get(key, ...), tern.get(key, ...), f"{path}.{key}")
    elif isinstance(real, list) and isinstance(tern, list):
        for index, pair in aligned(real, tern):
            yield from aligned_differences(pair[0], pair[1], f"{path}[{index}]")
    else:
        yield from differences(real, tern, path)


def aligned(real: list[Any], tern: list[Any]) -> Iterator[tuple[int, tuple[Any, Any]]]:
    """Pairs of items, with `...` for one that a side lacks, each with its index in upstream's list."""
    if len(real) == len(tern):
        yield from enumerate(zip(real, tern, strict=True))
        return
    left, right = ([json.dumps(item, sort_keys=True, default=repr) for item in side] for side in (real, tern))
    matcher = difflib.SequenceMatcher(a=left, b=right, autojunk=False)
    for _, start, end, tern_start, tern_end in matcher.get_opcodes():
        yield from enumerate(zip_longest(real[start:end], tern[tern_start:tern_end], fillvalue=...), start)
