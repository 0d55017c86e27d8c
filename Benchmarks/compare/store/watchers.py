"""What watchers cost Tern and etcd: many that receive every event, as many that wait for other keys, and one
that has stopped reading."""

import concurrent.futures
import contextlib
import time

import experiment
import rpc
from clusters import Cluster, Failure
from experiment import Report, Rows, Side, milliseconds

# Few enough that the load generator can read the events of 10,000 watchers.
PUTS_PER_SECOND = 4


def fan_out(side: Side, watchers: int) -> Rows:
    with side.cluster() as cluster:
        report = side.load(
            cluster, "watch", clients=10, connections=100, watchers=watchers, rate=PUTS_PER_SECOND
        )
        name = f"{watchers:,} watchers of all keys"
        for percentile in ("p50", "p99"):
            yield f"{name}: event {percentile}, ms", milliseconds(report, percentile, "watch event")
        yield f"{name}: delivered in time, %", 100 * report["watchEvents"] / (watchers * report["operations"])
        yield f"{name}: server CPU, millicores", 1000 * report["serverSeconds"] / report["seconds"]
        yield f"{name}: a member's peak, MiB", cluster.memory()["VmHWM"]


def puts(side: Side, cluster: Cluster) -> Report:
    return side.load(cluster, "put", clients=64, connections=64, value_size=1024)


def puts_with_peak(side: Side, cluster: Cluster) -> tuple[Report, float]:
    """Also returns the peak of the leader's anonymous MiB, which rise and fall with its checkpoints."""
    leader, peak = cluster.leader(), 0.0
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        report = pool.submit(puts, side, cluster)
        while concurrent.futures.wait([report], 0.05).not_done:
            leader.check()
            peak = max(peak, leader.memory()["RssAnon"])
    return report.result(), peak


def put_rows(name: str, report: Report, plain: Report) -> Rows:
    yield f"{name}: puts/s", report["operationsPerSecond"]
    if report is not plain:
        yield (
            f"{name}: % of those without",
            100 * report["operationsPerSecond"] / plain["operationsPerSecond"],
        )
    yield f"{name}: put p99, ms", milliseconds(report, "p99")


def bystanders(side: Side) -> Rows:
    """Each load has a new cluster, so that none pays for the history of another."""
    with side.cluster() as cluster:
        plain, peak = puts_with_peak(side, cluster)
        yield from put_rows("no watcher", plain, plain)
        yield "no watcher: the leader's anonymous MiB", peak

    with side.cluster() as cluster, contextlib.ExitStack() as stack:
        count = side.given.watchers
        ranges = [(b"other/%d" % index, b"") for index in range(count)]
        streams = [
            stack.enter_context(rpc.Client(member)).watch(ranges[index :: len(cluster.members)])
            for index, member in enumerate(cluster.members)
        ]
        yield from put_rows(f"{count:,} watchers of other keys", puts(side, cluster), plain)
        # A stream that is not referenced is cancelled.
        del streams

    with side.cluster() as cluster, rpc.Client(cluster.leader(), fixed_window=True) as client:
        responses = client.watch([(rpc.PREFIX, rpc.PREFIX_END)])
        stuck, peak = puts_with_peak(side, cluster)
        yield from put_rows("a stuck watcher", stuck, plain)
        yield "a stuck watcher: the leader's anonymous MiB", peak
        last, began, events = client.revision(), time.monotonic(), 0
        for response in responses:
            events += len(response.events)
            if response.events and response.events[-1].kv.mod_revision >= last:
                break
        if events != last - 1:
            raise Failure(f"the stuck watcher of {side.name} received {events:,} of {last - 1:,} events")
        yield "a stuck watcher: catches up at, events/s", events / (time.monotonic() - began)


def measure(side: Side) -> Rows:
    # A tenth shows how the cost grows with the number of watchers.
    for watchers in (side.given.watchers // 10, side.given.watchers):
        if watchers:
            yield from fan_out(side, watchers)
    yield from bystanders(side)


def main() -> None:
    parser = experiment.parser(__doc__, seconds=4)
    parser.add_argument("--watchers", type=experiment.positive, default=10_000, help="(default %(default)s)")
    experiment.alternate("watchers", experiment.arguments(parser, watchers=1000), measure)


if __name__ == "__main__":
    experiment.run(main)
