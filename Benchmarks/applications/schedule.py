"""Which faults a run plays."""

import dataclasses
import enum
import random
from collections.abc import Iterator, Sequence
from typing import TypeVar

Card = TypeVar("Card")


class Kind(enum.Enum):
    OUTAGE = "outage"
    PAUSE = "pause"
    LINK = "link"
    PACKET_LOSS = "packet-loss"
    INCOMING = "incoming"
    OUTGOING = "outgoing"
    API_PORTS = "api-ports"
    KUBELET_PORT = "kubelet-port"
    ICMP = "icmp"
    TCP = "tcp"
    UDP = "udp"
    KUBELET = "kubelet"
    PROXY = "proxy"
    CONTAINERD = "containerd"
    APISERVER = "apiserver"
    CPU_QUOTA = "cpu-quota"
    PID_LIMIT = "pid-limit"
    PORT_RANGE = "port-range"
    ICMP_RATE = "icmp-rate"
    CONNTRACK = "conntrack"


# Under these kinds a node neither responds to pings nor renews its Lease.
SILENCING = (Kind.OUTAGE, Kind.PAUSE, Kind.INCOMING, Kind.OUTGOING)
# Thirty faults have every kind. The rest go to whole nodes, where Tern differs most from upstream.
KINDS = [*Kind, *[Kind.OUTAGE, Kind.PAUSE] * 5]
# None is near the applications' own timeouts of 30 and 60 s, where chance would decide about a failover.
# Thirty faults go through these about twice. The long ones are few, because they take most of the time.
SECONDS = (1, 2, 3, 3, 5, 5, 5, 8, 8, 15, 15, 15, 45, 120)


@dataclasses.dataclass(frozen=True)
class Fault:
    kind: Kind
    seconds: int
    host: str

    def __str__(self) -> str:
        return f"{self.kind.value}:{self.seconds}:{self.host}"


def victims_of(kind: Kind, victims: Sequence[str]) -> Sequence[str]:
    return ["master-1"] if kind is Kind.APISERVER else victims


def parse_fault(text: str, victims: Sequence[str]) -> Fault:
    """The inverse of `str`. Raises ValueError."""
    names = [kind.value for kind in Kind]
    match text.split(":"):
        case [name, seconds, host] if seconds.isdecimal() and int(seconds) > 0:
            if name not in names:
                raise ValueError(f"'{text}' has an unknown kind. Use one of: {', '.join(names)}")
            if host not in (hosts := victims_of(Kind(name), victims)):
                raise ValueError(f"'{text}' cannot happen on that machine. Use one of: {', '.join(hosts)}")
            return Fault(Kind(name), int(seconds), host)
    raise ValueError(f"'{text}' is no fault. Write KIND:SECONDS:MACHINE, such as outage:5:node-1")


def dealt(deck: Sequence[Card], generator: random.Random) -> Iterator[Card]:
    """Each card comes once before any comes again, so that all seeds cover about the same."""
    while True:
        yield from generator.sample(deck, len(deck))


def schedule(seed: int, count: int, victims: Sequence[str]) -> list[Fault]:
    """A longer schedule begins with the shorter ones of its seed."""
    generator = random.Random(seed)
    kinds = dealt(KINDS, generator)
    # Faults that silence a node have a deck of their own, so that they come in every length.
    seconds = {is_silencing: dealt(SECONDS, generator) for is_silencing in (False, True)}
    return [
        Fault(kind, next(seconds[kind in SILENCING]), generator.choice(victims_of(kind, victims)))
        for kind in (next(kinds) for _ in range(count))
    ]
