"""Five clients list all keys of one member, Tern's or etcd's, again and again, while another client puts: how
long a list takes, what it costs the member, and what it does to the puts."""

import concurrent.futures
import os
import statistics
import time
from collections.abc import Callable

import dataset
import experiment
import rpc
from clusters import Cluster, Failure, Member
from compare import say, settle
from experiment import Rows, Side, milliseconds

CLIENTS = 5
VALUE_BYTES = 8192
PUTS_PER_SECOND = 100
# About so many copies of a response exist at once, in etcd and in the client.
RESPONSE_COPIES = 5


def list_until(is_over: Callable[[], bool], member: Member, keys: int, limit: int) -> list[float]:
    """The seconds of each list. There is at least one, and the last one is completed."""
    seconds: list[float] = []
    with rpc.Client(member) as client:
        while not seconds or not is_over():
            began, revision = time.monotonic(), client.revision()
            size = sum(len(client.page(first, limit, revision)) for first in range(0, keys, limit or keys))
            if size < keys * VALUE_BYTES:
                raise Failure(f"a list of {keys:,} keys of {VALUE_BYTES:,} bytes had only {size:,} bytes")
            seconds.append(time.monotonic() - began)
    return seconds


def measure_pages(side: Side, cluster: Cluster, keys: int, limit: int) -> Rows:
    name = f"pages of {limit:,}" if limit else "one response"
    say(f"  listing in {name}")
    member = cluster.members[0]
    settle([cluster])
    spent, peak = member.processor_seconds(), 0.0
    options = {"clients": 100, "rate": PUTS_PER_SECOND, "keys": keys, "value_size": VALUE_BYTES}
    with concurrent.futures.ThreadPoolExecutor(CLIENTS + 1) as pool:
        puts = pool.submit(side.load_at_once, cluster, "put", "", **options)
        lists = [pool.submit(list_until, puts.done, member, keys, limit) for _ in range(CLIENTS)]
        while concurrent.futures.wait(lists, 0.05).not_done:
            member.check()
            peak = max(peak, member.memory()["RssAnon"])
    seconds = [each for client in lists for each in client.result()]
    gigabytes = len(seconds) * keys * VALUE_BYTES / 1e9
    yield f"{name}: a list, s", statistics.median(seconds)
    yield f"{name}: server CPU a GB, s", (member.processor_seconds() - spent) / gigabytes
    yield f"{name}: peak of anonymous memory, MiB", peak
    yield f"{name}: put p99 meanwhile, ms", milliseconds(puts.result(), "p99")


def measure(side: Side) -> Rows:
    keys = side.given.megabytes * 1_000_000 // VALUE_BYTES
    with side.cluster(count=1) as cluster:
        dataset.fill(side, cluster, keys, VALUE_BYTES)
        for limit in side.given.pages:
            yield from measure_pages(side, cluster, keys, limit)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=10)
    add = parser.add_argument
    add("--megabytes", type=experiment.positive, default=1000, help="size of a list (default %(default)s)")
    add(
        "--pages",
        type=int,
        nargs="+",
        default=[500, 10_000],
        help="keys a page, 0 for all (default %(default)s)",
    )
    given = experiment.arguments(parser, megabytes=20, pages=[500, 0])
    if min(given.pages) < 0:
        parser.error("--pages must not be negative")
    size = given.megabytes * 1e6
    dataset.require_space(size, 1)
    needed = CLIENTS * RESPONSE_COPIES * max(min(limit * VALUE_BYTES or size, size) for limit in given.pages)
    if needed > os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") * 0.8:
        raise Failure(
            f"this needs about {needed / 1e9:.0f} GB of memory. Choose smaller --pages or --megabytes."
        )
    experiment.alternate("lists", given, measure)


if __name__ == "__main__":
    experiment.run(main)
