"""Judges writes of the same bytes to one key, which a store could wrongly take for one write.

Values cannot tell such writes apart, so these checks go by revisions.
"""

from __future__ import annotations

import bisect
from collections import Counter
from collections.abc import Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from load import Call, Event


def check_equal_writes(calls: Sequence[Call], events: Sequence[Event] | None) -> None:
    """`calls` are all calls for one key. `events` are its changes, in order, or None if nobody watched."""
    writes = [call for call in calls if call.wrote]
    for revision, count in Counter(call.revision for call in writes).items():
        assert count == 1, f"{count} writes of {calls[0].key} were acknowledged with revision {revision}"
    for expected, count in Counter(call.expected_revision for call in writes if call.op == "swap").items():
        assert count == 1, f"{count} swaps of {calls[0].key} won against revision {expected}"
    if events is not None:
        _check_against_events(calls, events)


def _check_against_events(calls: Sequence[Call], events: Sequence[Event]) -> None:
    # A key that does not exist compares as revision 0.
    revisions = [0, *(event.revision for event in events)]
    unexplained = {event.revision: event.value for event in events}
    for call in calls:
        if call.wrote:
            assert unexplained.pop(call.revision, None) == call.value, f"no event for {call}"
        if call.op == "swap" and call.outcome == "ok":
            compared_at = call.revision - 1 if call.swapped else call.revision
            found = revisions[bisect.bisect_right(revisions, compared_at) - 1]
            assert call.swapped == (found == call.expected_revision), (
                f"the key had revision {found} for {call}"
            )
    unknown = Counter(call.value for call in calls if call.op != "get" and call.outcome == "unknown")
    surplus = Counter(unexplained.values()) - unknown
    assert not surplus, (
        f"{calls[0].key} has more events than writes: {dict(surplus)} among {sorted(unexplained)}"
    )
