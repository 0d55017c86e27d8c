"""The Markdown tables for docs/benchmarks.md. Each cell has Tern's figure, and then upstream's."""

import functools
from collections.abc import Callable, Iterable, Sequence

from .outcome import TITLES, Outcome, Pair
from .pods.load import Route
from .schedule import SILENCING
from .verdict import findings

COUNTS: dict[str, Callable[[Outcome], int]] = {
    "Failed requests": lambda outcome: outcome.failed_requests,
    "Broken connections": lambda outcome: outcome.broken_connections,
    "Replaced pods": lambda outcome: len(outcome.replaced_pods),
    "Lost commits": lambda outcome: outcome.lost_commits,
    "Needed a person": lambda outcome: bool(outcome.problem),
}


def table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    first, *others = (f"| {' | '.join(cells)} |" for cells in (headings, *rows))
    return "\n".join([first, "|---|" + "--:|" * (len(headings) - 1), *others])


def cell(pairs: Sequence[Pair], count: Callable[[Outcome], int]) -> str:
    """As everywhere in docs/benchmarks.md, bold marks where Tern is behind."""
    tern, upstream = sum(count(pair.tern) for pair in pairs), sum(count(pair.upstream) for pair in pairs)
    return f"**{tern}**, {upstream}" if tern > upstream else f"{tern}, {upstream}"


def grouped(pairs: Iterable[Pair], title: Callable[[Pair], str]) -> Iterable[tuple[str, list[Pair]]]:
    groups: dict[str, list[Pair]] = {}
    for pair in pairs:
        groups.setdefault(title(pair), []).append(pair)
    return groups.items()


def totals(pairs: Sequence[Pair], title: Callable[[Pair], str]) -> str:
    rows = ([name, *(cell(group, each) for each in COUNTS.values())] for name, group in grouped(pairs, title))
    return table(["Tern, upstream", *COUNTS], rows)


def resets(pairs: Sequence[Pair]) -> str:
    """A reset through a Service costs a connection and an error, and saves the wait for a silent node."""

    def count(field: str, outcome: Outcome) -> int:
        return sum(getattr(each, field) for each in outcome.traffic if each.route == Route.SERVICE)

    columns = {"Broken connections": "broken", "Requests with an error": "errors", "Late requests": "late"}
    silent = sorted((each for each in pairs if each.fault.kind in SILENCING), key=lambda it: it.fault.seconds)
    rows = (
        [name, *(cell(group, functools.partial(count, field)) for field in columns.values())]
        for name, group in grouped(silent, lambda pair: f"A node is silent for {pair.fault.seconds} s")
    )
    return table(["Kept connections through Services: Tern, upstream", *columns], rows)


def summary(outcome: Outcome) -> str:
    counts = [f"{name.lower()}: {count(outcome):d}" for name, count in COUNTS.items() if count(outcome)]
    return (", ".join(counts) or "unharmed") + (f" ({outcome.problem})" if outcome.problem else "")


def report(pairs: Sequence[Pair]) -> str:
    worse = "".join(f"\n- {finding}" for finding in findings(pairs))
    parts = [
        totals(pairs, lambda pair: f"`{pair.fault}`"),
        totals(pairs, lambda pair: TITLES[pair.application]),
        resets(pairs),
        f"Tern is worse than upstream:\n{worse}"
        if worse
        else "Tern is no worse than upstream beyond the noise.",
    ]
    return "\n\n".join(parts)
