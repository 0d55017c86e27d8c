"""A client that sends requests at a fixed rate, and counts what becomes of them."""

import concurrent.futures
import contextlib
import dataclasses
import enum
import functools
import itertools
import math
import threading
import time
from collections.abc import Callable
from typing import Protocol, TypeVar

Value = TypeVar("Value")

# In seconds: the time between a client's requests, after which a response is late, and after which the client
# gives up its connection.
INTERVAL, DEADLINE, TIMEOUT = 0.5, 5, 30
KEYS = itertools.count(1)


class Route(str, enum.Enum):
    POD = "a kept connection to a pod"
    SERVICE = "a kept connection through a Service"
    NEW = "new connections through a Service"


@dataclasses.dataclass
class Traffic:
    """Each request that was due is in exactly one of `served`, `late` and `errors`."""

    route: str
    served: int = 0
    late: int = 0
    errors: int = 0
    # Connections that have ended without the client giving them up.
    broken: int = 0


class RefusalError(Exception):
    """A request has failed, and its connection is intact."""


class Session(Protocol):
    def request(self, key: int) -> None:
        """Returns when the server has acknowledged the write of this key."""

    def close(self) -> None:
        """Also works while another thread waits in `request`."""


def within(timeout: float, action: Callable[[], Value]) -> Value:
    """Raises TimeoutError and leaves the action running, because not all libraries have timeouts."""
    future = concurrent.futures.Future[Value]()

    def run() -> None:
        try:
            future.set_result(action())
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future.result(timeout)


class Client:
    """It repeats no request, and connects again after an error.

    Requests fall due also while the client waits. Otherwise a long hang would cost one request, and look
    better than a quick error.
    """

    def __init__(self, route: Route, connect: Callable[[], Session], session: Session | None = None) -> None:
        self.connect, self.session, self.traffic = connect, session, Traffic(route)
        self.acknowledged = set[int]()
        # When the next request is due.
        self.due = time.monotonic()
        # When each failure was noticed, and what it was.
        self.failures: list[tuple[float, str]] = []

    def run(self, stopping: threading.Event) -> None:
        while not stopping.wait(self.due - time.monotonic()):
            self.step()
        self.disconnect()

    def step(self) -> None:
        """Sends the request that is due, and writes off those that have become late meanwhile."""
        key, was_connected = next(KEYS), self.session is not None
        try:
            self.session = self.session or within(TIMEOUT, self.connect)
            within(TIMEOUT, functools.partial(self.session.request, key))
        except Exception as error:
            self.failures.append((time.monotonic(), repr(error)))
            self.traffic.errors += 1
            self.due += INTERVAL
            if not isinstance(error, RefusalError):
                self.traffic.broken += was_connected and not isinstance(error, TimeoutError)
                self.disconnect()
        else:
            self.acknowledged.add(key)
            if time.monotonic() - self.due <= DEADLINE:
                self.traffic.served += 1
                self.due += INTERVAL
        if (late := math.ceil((time.monotonic() - self.due - DEADLINE) / INTERVAL)) > 0:
            self.failures.append((time.monotonic(), f"{late} late"))
            self.traffic.late += late
            self.due += late * INTERVAL
        if self.traffic.route == Route.NEW:
            self.disconnect()

    def disconnect(self) -> None:
        if self.session:
            with contextlib.suppress(OSError):
                self.session.close()
        self.session = None
