"""polling.py: what `eventually` returns, and what it says on a timeout."""

import pytest

from polling import WaitTimeoutError, eventually


def refuse():
    raise ConnectionRefusedError("nobody listens")


def test_the_first_true_result_is_returned():
    results = iter([None, [], "ready", "later"])

    assert eventually(lambda: next(results), interval=0) == "ready"


def test_a_timeout_shows_the_state_and_the_last_result():
    with pytest.raises(WaitTimeoutError, match=r"^not within 0 s: 2 of 3 pods\nlast result: \[\]$"):
        eventually(list, 0, lambda: "2 of 3 pods")


def test_a_timeout_shows_the_last_ignored_error():
    with pytest.raises(WaitTimeoutError, match="last error: ConnectionRefusedError: nobody listens"):
        eventually(refuse, 0, ignoring=(OSError,))


def test_any_other_error_ends_the_wait():
    with pytest.raises(ConnectionRefusedError):
        eventually(refuse, ignoring=(ValueError,))
