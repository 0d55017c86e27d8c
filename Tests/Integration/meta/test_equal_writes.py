"""The checker of equal writes must find each way in which a store can confuse them."""

import pytest

from equal_writes import check_equal_writes
from load import Call, Event, rpc_pb2


def answer(revision):
    return rpc_pb2.PutResponse(header=rpc_pb2.ResponseHeader(revision=revision))


def put(revision):
    return Call(0, "put", "k", "same", outcome="ok", answer=answer(revision))


def swap(expected, revision, swapped=True):
    return Call(
        0,
        "swap",
        "k",
        "same",
        expected_revision=expected,
        outcome="ok",
        swapped=swapped,
        answer=answer(revision),
    )


def unanswered(outcome):
    return Call(0, "put", "k", "same", outcome=outcome)


def events(*revisions):
    return [Event("k", "same", revision, version) for version, revision in enumerate(revisions, 1)]


def test_a_correct_history_passes():
    calls = [
        swap(0, 2),
        swap(0, 3, swapped=False),
        put(5),
        unanswered("unknown"),
        unanswered("unknown"),
        swap(7, 9),
    ]
    check_equal_writes(calls, events(2, 5, 7, 9))


@pytest.mark.parametrize(
    ("calls", "seen", "message"),
    [
        ([put(2), put(2)], None, "acknowledged with revision 2"),
        ([put(2), swap(2, 3), swap(2, 4)], None, "won against revision 2"),
        ([put(2), put(3)], events(2), "no event"),
        ([put(2), put(3), swap(2, 4)], events(2, 3, 4), "had revision 3"),
        ([put(2), swap(2, 3, swapped=False)], events(2), "had revision 2"),
        ([unanswered("unknown")], events(2, 3), "more events than writes"),
        ([unanswered("failed")], events(2), "more events than writes"),
    ],
    ids=[
        "merged",
        "two winners",
        "dropped",
        "stale winner",
        "false loser",
        "applied twice",
        "refused but applied",
    ],
)
def test_a_wrong_history_fails(calls, seen, message):
    with pytest.raises(AssertionError, match=message):
        check_equal_writes(calls, seen)
