"""The comparison of two recordings must report each difference, and each pattern that has gone stale."""

import pytest

from accepted_differences import on
from conversations import assert_same_conversation

CALLS = [{"call": "prepare", "code": 0}, {"call": "start", "code": 0}, {"call": "stop", "code": 0}]


def problems(real, tern, accepted=None):
    with pytest.raises(AssertionError) as failure:
        assert_same_conversation(real, tern, accepted)
    return str(failure.value).splitlines()[1:]


@pytest.mark.parametrize(
    "calls, expected",
    [
        (CALLS[1:], ["run => [0]: real {'call': 'prepare', 'code': 0}, tern nothing"]),
        ([*CALLS, "again"], ["run => [3]: real nothing, tern 'again'"]),
        ([*CALLS[:2], {"call": "stop", "code": 5}], ["run => [2].code: real 0, tern 5"]),
        (
            [CALLS[1], CALLS[0], CALLS[2]],
            [
                "run => [0].call: real 'prepare', tern 'start'",
                "run => [1].call: real 'start', tern 'prepare'",
            ],
        ),
    ],
)
def test_a_missing_extra_changed_or_reordered_call_is_reported(calls, expected):
    assert problems({"run": CALLS}, {"run": calls}) == expected


def test_a_step_that_only_one_side_has_is_reported():
    assert problems({"a": []}, {"b": []}) == ["a => : real [], tern nothing", "b => : real nothing, tern []"]


def test_a_pattern_accepts_only_its_own_step_and_must_match():
    accepted = {"a reason": on("first", ".code: real 0, tern 5")}
    real = {"first": {"code": 0}, "second": {"code": 0}}
    assert_same_conversation(real, real | {"first": {"code": 5}}, accepted)
    assert problems(real, real | {"second": {"code": 5}}, accepted) == [
        "second => .code: real 0, tern 5",
        "matches nothing: a reason: first => .code: real 0, tern 5",
    ]


def test_chance_is_no_difference_but_an_empty_recording_is_an_error():
    assert_same_conversation({"run": [{"resourceVersion": "1"}]}, {"run": [{"resourceVersion": "2"}]})
    with pytest.raises(AssertionError, match="nothing was recorded"):
        assert_same_conversation({}, {})
