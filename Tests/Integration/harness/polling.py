"""The one way in which tests wait for a condition.

To wait only until a write has reached members, watch caches or discovery, use `barrier()` instead.
"""

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")


class WaitTimeoutError(AssertionError):
    """The condition of `eventually` did not hold in time."""


def eventually(
    condition: Callable[[], Value | None],
    timeout: float = 40,
    what: str | Callable[[], object] = "",
    *,
    interval: float = 0.05,
    ignoring: tuple[type[Exception], ...] = (),
) -> Value:
    """Calls `condition` until its result is true, and returns that. Times are in seconds.

    An error of a type in `ignoring` counts as a false result. On a timeout, the message has the last result
    or error, and `what`: a text, or a function that describes the state at that moment.
    """
    deadline = time.monotonic() + timeout
    while True:
        result, failure = None, None
        try:
            if result := condition():
                return result
        except ignoring as error:
            failure = error
        if time.monotonic() >= deadline:
            last = f"result: {result!r}" if failure is None else f"error: {type(failure).__name__}: {failure}"
            subject = f": {what() if callable(what) else what}" if what else ""
            raise WaitTimeoutError(f"not within {timeout} s{subject}\nlast {last}") from failure
        time.sleep(interval)
