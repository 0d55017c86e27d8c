"""Where the time of a lone put at the leader goes, hop by hop, for Tern and etcd. Needs root and `perf`.

It traces the system calls of the client and the members, and follows each put through the follower that
acknowledges it first. The figures are means over the middle half of the puts by latency, so they add up."""

import statistics
import time

import experiment
import load
import syscalls
from clusters import Failure, wait_until
from compare import say
from experiment import Rows, Side, milliseconds
from put_path import HOPS, VALUE_BYTES, follow


def measure(side: Side) -> Rows:
    with side.cluster() as cluster:
        leader = cluster.leader()
        followers = [member.process.pid for member in cluster.members if member is not leader]
        untraced = milliseconds(side.load(cluster, "put", leader.endpoint, value_size=VALUE_BYTES), "p50")
        say("  tracing")
        with load.start(side.tern, "put", leader.endpoint, value_size=VALUE_BYTES, duration=3600) as client:
            try:
                processes = [client.pid, leader.process.pid, *followers]
                wait_until(
                    lambda: client.pid in syscalls.targets(processes).values(), 30, "no client connects"
                )
                time.sleep(0.5)
                calls = syscalls.trace(processes, side.given.seconds)
            finally:
                client.kill()
    puts, count = follow(calls, processes[0], processes[1], followers)
    if len(puts) <= count / 2:
        raise Failure(f"the trace of {side.name} shows all hops of only {len(puts)} of {count} puts")
    puts.sort(key=lambda moments: moments[-1] - moments[0])
    middle = puts[len(puts) // 4 : len(puts) - len(puts) // 4]
    for index, hop in enumerate(HOPS):
        yield f"{hop}, µs", statistics.mean(moments[index + 1] - moments[index] for moments in middle) * 1e6
    yield "all hops, µs", statistics.mean(moments[-1] - moments[0] for moments in middle) * 1e6
    yield "the client's p50 without tracing, µs", untraced * 1000
    yield "puts that could be followed, %", 100 * len(puts) / count


def main() -> None:
    experiment.alternate("hops", experiment.arguments(experiment.parser(__doc__, seconds=2)), measure)


if __name__ == "__main__":
    experiment.run(main)
