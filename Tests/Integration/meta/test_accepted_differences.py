"""The patterns of accepted differences must not hide real ones."""

import pytest

from accepted_differences import Difference, Ledger, comparable
from upstream import differences, normal

VERB = "GET /apis/a.io/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'watch'"


@pytest.mark.parametrize(
    "request_name, text",
    [
        ("GET /apis/apps/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'watch'"),
        ("GET /apis/a.io/v1 ", ".body.resources[0].verbs[4]: real 'patch', tern 'pitch'"),
        ("GET /api/v1/namespaces/test/events/old ", ".body.message: real 'Started', tern 'Stopped'"),
        ("GET /api/v1/namespaces/test/pods ", ".code: real 500 '', tern 404 ''"),
        ("GET /api/v1/namespaces/test/pods/a ", ".warnings: real ['299 - \"new advice\"'], tern []"),
        ("GET /apis/a.io/v1/namespaces/test/things/a ", ".body.spec.rules: real None, tern nothing"),
    ],
)
def test_a_new_difference_is_reported(request_name, text):
    assert Ledger().unexpected([Difference(request_name, text)]) == f"{request_name} => {text}"


@pytest.mark.parametrize(
    "message, cause, is_accepted",
    [
        ("Pod is invalid: spec: {}", 'Invalid value: {"a":1}: field is immutable', True),
        ("Pod is invalid: spec: {}", 'Invalid value: {"a":1}: must be positive', False),
        ("Pod is invalid: spec: {}", "", False),
        ("Pod is invalid: ", 'Invalid value: {"a":1}: field is immutable', False),
        ("", 'Invalid value: {"a":1}: field is immutable', False),
    ],
)
def test_a_refusal_may_print_an_object_differently_but_must_give_the_reason(message, cause, is_accepted):
    def response(message, cause):
        details = {"causes": [{"field": "spec", "reason": "FieldValueInvalid", "message": cause}]}
        return normal({"code": 422, "body": {"message": message.format(cause), "details": details}})

    real = response("Pod is invalid: spec: {}", 'Invalid value: {"A":1}: field is immutable')
    texts = differences(*comparable(real, response(message, cause)))
    found = [Difference("POST /api/v1/namespaces/test/pods ", text, is_refusal=True) for text in texts]
    assert (Ledger().unexpected(found) == "") == is_accepted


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
