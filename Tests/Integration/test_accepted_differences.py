"""The patterns of accepted differences must not hide real ones."""

import pytest

from accepted_differences import Difference, Ledger
from upstream import normal

VERB = "GET /apis/a.io/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'watch'"


@pytest.mark.parametrize(
    "request_name, text",
    [
        ("GET /apis/apps/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'watch'"),
        ("GET /apis/a.io/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'pitch'"),
        ("GET /api/v1/namespaces/test/events/old ", ".body.message: real 'Started', tern 'Stopped'"),
        ("GET /api/v1/namespaces/test/pods ", ".code: real 500 '', tern 404 ''"),
        ("GET /api/v1/namespaces/test/pods/a ", ".warnings: real ['299 - \"new advice\"'], tern []"),
    ],
)
def test_a_new_difference_is_reported(request_name, text):
    assert Ledger().unexpected([Difference(request_name, text)]) == f"{request_name} => {text}"


def test_a_pattern_is_unused_until_it_matches():
    ledger = Ledger()
    assert " => ".join(VERB) in ledger.unused()
    assert ledger.unexpected([Difference(*VERB)]) == ""
    assert " => ".join(VERB) not in ledger.unused()


def test_an_age_of_whole_minutes_is_ignored_but_a_quantity_is_not():
    def table(*cells):
        return normal(
            {"columnDefinitions": [{"name": "CPU"}, {"name": "Age"}], "rows": [{"cells": list(cells)}]}
        )

    assert table("2m", "119s") == table("2m", "2m") == table("2m", "2m1s")
    assert table("2m", "2m") != table("3m", "2m")
