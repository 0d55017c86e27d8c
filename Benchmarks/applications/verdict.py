"""Whether Tern is no worse than upstream, beyond the noise."""

import math
from collections.abc import Iterator, Sequence

from .outcome import TITLES, Pair
from .pods.load import INTERVAL
from .schedule import SILENCING

# Two runs of one fault differ in the phases of timers, and in the endpoints that connections get. The noise
# is taken to be the requests of this many seconds, or this share of upstream's count if that is more.
NOISE_SECONDS, NOISE_SHARE = 2, 0.25


def exceeds_noise(tern: int, upstream: int, clients: int) -> bool:
    return tern - upstream > max(clients * NOISE_SECONDS / INTERVAL, NOISE_SHARE * upstream)


def is_biased(differences: Sequence[int]) -> bool:
    """Whether the differences lean upwards by more than three standard deviations.

    Between equal systems each difference is as likely negative as positive, so the variance of their sum is
    the sum of their squares. For example, one more failure in each of 16 faults sums to 16, with a standard
    deviation of 4. That is a bias, although each fault alone is within the noise.
    """
    return sum(differences) > 3 * math.hypot(*differences)


def harms(pair: Pair) -> Iterator[str]:
    tern, upstream, clients = pair.tern, pair.upstream, len(pair.tern.traffic)
    if tern.problem and not upstream.problem:
        yield f"needs a person only on Tern: {tern.problem}"
    if exceeds_noise(tern.failed_requests, upstream.failed_requests, clients):
        yield f"{tern.failed_requests} failed requests, against {upstream.failed_requests}"
    # Asynchronous replication can lose commits on both systems. Where upstream loses none, there is no noise.
    is_only_loser = tern.lost_commits and not upstream.lost_commits
    if is_only_loser or exceeds_noise(tern.lost_commits, upstream.lost_commits, clients):
        yield f"{tern.lost_commits} lost commits, against {upstream.lost_commits}"
    # Tern is meant to replace a Deployment's pods early if their node is silent in all channels.
    excused = "ReplicaSet" if pair.fault.kind in SILENCING else None
    ours, theirs = (sum(kind != excused for kind in each.replaced_pods) for each in (tern, upstream))
    if ours > theirs:
        yield f"{ours} replaced pods, against {theirs}"


def findings(pairs: Sequence[Pair]) -> list[str]:
    """Each way in which Tern is worse. A gain under one fault excuses no harm under another."""
    found = [f"{TITLES[pair.application]}, `{pair.fault}`: {harm}" for pair in pairs for harm in harms(pair)]
    for name, title in TITLES.items():
        # Large gains are left out, because they would hide any bias among the other faults.
        differences = [
            pair.tern.failed_requests - pair.upstream.failed_requests
            for pair in pairs
            if pair.application == name
            if not exceeds_noise(
                pair.upstream.failed_requests, pair.tern.failed_requests, len(pair.tern.traffic)
            )
        ]
        if is_biased(differences):
            found.append(f"{title}: {sum(differences)} more failed requests over {len(differences)} faults")
    return found
