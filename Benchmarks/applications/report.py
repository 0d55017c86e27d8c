"""The Markdown tables for docs/benchmarks/applications.md."""

import functools
from collections.abc import Callable, Iterable, Sequence

from .outcome import TITLES, Outcome, Pair
from .pods.load import Route
from .schedule import SILENCING, Kind
from .verdict import findings

COUNTS: dict[str, Callable[[Outcome], int]] = {
    "Failed requests": lambda outcome: outcome.failed_requests,
    "Broken connections": lambda outcome: outcome.broken_connections,
    "Replaced pods": lambda outcome: len(outcome.replaced_pods),
    "Lost commits": lambda outcome: outcome.lost_commits,
    "Needed a person": lambda outcome: bool(outcome.problem),
}


def table(corner: str, columns: Iterable[str], rows: Iterable[tuple[str, Iterable[str]]]) -> str:
    """Each of `columns` becomes one for Tern and one for upstream, which `cells` fills."""
    headings = [f"{name}: Tern | Upstream" for name in columns]
    first, *others = (f"| {' | '.join([title, *row])} |" for title, row in [(corner, headings), *rows])
    return "\n".join([first, "|---|" + "--:|--:|" * len(headings), *others])


def cells(pairs: Sequence[Pair], count: Callable[[Outcome], int]) -> str:
    """As everywhere in docs/benchmarks, bold marks where Tern is behind."""
    tern, upstream = sum(count(pair.tern) for pair in pairs), sum(count(pair.upstream) for pair in pairs)
    return f"**{tern:,}** | {upstream:,}" if tern > upstream else f"{tern:,} | {upstream:,}"


def grouped(pairs: Iterable[Pair], title: Callable[[Pair], str]) -> dict[str, list[Pair]]:
    groups: dict[str, list[Pair]] = {}
    for pair in pairs:
        groups.setdefault(title(pair), []).append(pair)
    return groups


def by_application(pairs: Iterable[Pair]) -> dict[str, list[Pair]]:
    return grouped(sorted(pairs, key=lambda pair: pair.application), lambda pair: TITLES[pair.application])


def totals(pairs: Sequence[Pair]) -> str:
    groups = by_application(pairs)
    rows = ((name, [cells(each, count) for each in groups.values()]) for name, count in COUNTS.items())
    return table("All faults", groups, rows)


def failed_requests(pairs: Sequence[Pair]) -> str:
    """A fault that the schedule repeats has a row for each time."""
    groups, count = by_application(pairs), COUNTS["Failed requests"]
    trials = sorted(
        zip(*groups.values(), strict=True),
        key=lambda trial: (list(Kind).index(trial[0].fault.kind), trial[0].fault.seconds),
    )
    rows = ((f"`{trial[0].fault}`", [cells([pair], count) for pair in trial]) for trial in trials)
    return table("Failed requests", groups, rows)


def resets(pairs: Sequence[Pair]) -> str:
    """A reset through a Service costs a connection and an error, and saves the wait for a silent node."""

    def count(field: str, outcome: Outcome) -> int:
        return sum(getattr(each, field) for each in outcome.traffic if each.route == Route.SERVICE)

    columns = {"Broken connections": "broken", "Errors": "errors", "Late requests": "late"}
    silent = sorted((each for each in pairs if each.fault.kind in SILENCING), key=lambda it: it.fault.seconds)
    rows = (
        (name, [cells(group, functools.partial(count, field)) for field in columns.values()])
        for name, group in grouped(silent, lambda pair: f"Silences of {pair.fault.seconds} s").items()
    )
    return table("Kept connections through Services", columns, rows)


def summary(outcome: Outcome) -> str:
    counts = [f"{name.lower()}: {count(outcome):d}" for name, count in COUNTS.items() if count(outcome)]
    return (", ".join(counts) or "unharmed") + (f" ({outcome.problem})" if outcome.problem else "")


def report(pairs: Sequence[Pair]) -> str:
    worse = "".join(f"\n- {finding}" for finding in findings(pairs))
    parts = [
        totals(pairs),
        failed_requests(pairs),
        resets(pairs),
        f"Tern is worse than upstream:\n{worse}"
        if worse
        else "Tern is no worse than upstream beyond the noise.",
    ]
    return "\n\n".join(parts)
