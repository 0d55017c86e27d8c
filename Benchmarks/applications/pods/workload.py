"""What the agent needs to know of an application."""

import abc
from collections.abc import Callable
from typing import Protocol

from .load import Client, Route, Session


class PermanentError(AssertionError):
    """The application never leaves this state by itself, so waiting for its recovery is pointless."""


class Workload(abc.ABC):
    """Each method raises an error while the application is not healthy, and can then be called again."""

    def __init__(self, count: int) -> None:
        self.members = [f"member-{number}.members" for number in range(count)]

    @abc.abstractmethod
    def clients(self) -> list[Client]:
        """Also creates what they write to."""

    def primary(self) -> str:
        """Checks that the members form one cluster. The name is empty if no member has a lasting role."""
        return ""

    def missing(self, keys: set[int]) -> set[int]:
        """Those that are not stored."""
        return set()

    def orphans(self) -> int:
        """The number of sessions that hold locks, once the clients have closed their connections."""
        return 0


class NamedSession(Session, Protocol):
    def server(self) -> str: ...


def client_for_each_endpoint(connect: Callable[[], NamedSession], count: int) -> list[Client]:
    """A Service chooses at random, so chance would otherwise decide how many clients a fault hits."""
    sessions: dict[str, Session] = {}
    for _ in range(10 * count):
        session = connect()
        if sessions.setdefault(session.server(), session) is not session:
            session.close()
        if len(sessions) == count:
            return [Client(Route.SERVICE, connect, each) for each in sessions.values()]
    for each in sessions.values():
        each.close()
    raise AssertionError(f"the Service leads only to {', '.join(sessions)}")
