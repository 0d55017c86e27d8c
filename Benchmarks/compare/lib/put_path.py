"""Follows the puts of one client through a trace of its and the members' system calls."""

import bisect
import itertools
from collections.abc import Sequence

from syscalls import DISK, Call

# Only a message or a write that carries the value is so large.
VALUE_BYTES = 256
HOPS = [
    "client to leader: send, wake, read",
    "leader: decode, propose, replicate",
    "leader to follower: send, wake, read",
    "follower: append, hand to the log",
    "follower: write and sync",
    "follower: acknowledge",
    "follower to leader: send, wake, read",
    "leader: wait for a second durable copy",
    "leader: commit, apply, respond",
    "leader to client: send, wake, read",
]


class Put:
    """The calls from one request of the client to its next."""

    def __init__(self, calls: Sequence[Call]) -> None:
        self.calls = calls

    def first(self, process: int, kind: str, target: int, after: float, size: int = 1) -> Call:
        """Raises LookupError if there is none. A read counts from its end, others from their start."""
        for call in self.calls:
            moment = call.end if kind == "read" else call.start
            if (call.process, call.kind, call.target) == (process, kind, target):
                if moment >= after and call.size >= size:
                    return call
        raise LookupError

    def logged(self, member: int, after: float) -> tuple[float, float]:
        """When the member began to write the entry, and when it was durable."""
        write = self.first(member, "write", DISK, after, VALUE_BYTES)
        return write.start, self.first(member, "sync", DISK, write.end, size=0).end

    def replicated(self, leader: int, follower: int, after: float) -> list[float]:
        """The moments from the leader's send until it has read the acknowledgement."""
        sent = self.first(leader, "write", follower, after, VALUE_BYTES).start
        received = self.first(follower, "read", leader, sent, VALUE_BYTES).end
        written, durable = self.logged(follower, received)
        acknowledged = self.first(follower, "write", leader, durable).start
        heard = self.first(leader, "read", follower, acknowledged).end
        return [sent, received, written, durable, acknowledged, heard]

    def moments(self, client: int, leader: int, followers: Sequence[int]) -> list[float]:
        """The borders of HOPS. Raises LookupError if the trace does not show them all."""
        sent = self.first(client, "write", leader, 0, VALUE_BYTES).start
        received = self.first(leader, "read", client, sent, VALUE_BYTES).end
        paths, copies = [], []
        for member in (leader, *followers):
            try:
                if member == leader:
                    copies.append(self.logged(leader, received)[1])
                else:
                    paths.append(self.replicated(leader, member, received))
                    copies.append(paths[-1][-1])
            except LookupError:
                # The slowest member may finish after the next put has begun.
                continue
        quorum = sorted(copies)[1]
        responded = self.first(leader, "write", client, quorum).start
        read = self.first(client, "read", leader, responded).end
        return [sent, received, *min(paths, key=lambda path: path[-1]), quorum, responded, read]


def follow(
    calls: list[Call], client: int, leader: int, followers: Sequence[int]
) -> tuple[list[list[float]], int]:
    """The moments of each put that can be followed, and the number of all puts."""
    requests = [
        call for call in calls if (call.process, call.kind) == (client, "write") and call.size >= VALUE_BYTES
    ]
    ends = [call.end for call in calls]
    borders = [bisect.bisect_left(ends, request.start) for request in requests]
    puts = []
    for start, end in itertools.pairwise(borders):
        try:
            puts.append(Put(calls[start:end]).moments(client, leader, followers))
        except LookupError:
            continue
    return puts, len(requests)
