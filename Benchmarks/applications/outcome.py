"""What one fault has cost one application."""

import dataclasses
from typing import Any

from .pods.load import Traffic
from .schedule import Fault

# By the names of the applications' manifests and client modules.
TITLES = {"postgres": "PostgreSQL", "rabbitmq": "RabbitMQ", "sentinel": "Redis", "web": "Web"}


@dataclasses.dataclass(frozen=True)
class Outcome:
    # One for each client.
    traffic: list[Traffic]
    # Connections between the application's members.
    broken_peer_connections: int = 0
    # The kind of each replaced pod's controller.
    replaced_pods: list[str] = dataclasses.field(default_factory=list)
    lost_commits: int = 0
    # What was still wrong when the time for recovery had ended, and so needs a person. Otherwise it is empty.
    problem: str = ""
    # What the clients have seen, with the seconds since the fault began. No verdict depends on it.
    failures: list[str] = dataclasses.field(default_factory=list)

    @property
    def failed_requests(self) -> int:
        return sum(each.errors + each.late for each in self.traffic)

    @property
    def broken_connections(self) -> int:
        return self.broken_peer_connections + sum(each.broken for each in self.traffic)


def decode_outcome(fields: Any) -> Outcome:
    return Outcome(**fields | {"traffic": [Traffic(**each) for each in fields["traffic"]]})


@dataclasses.dataclass(frozen=True)
class Pair:
    """The outcomes of the same fault on both systems."""

    fault: Fault
    application: str
    tern: Outcome
    upstream: Outcome
