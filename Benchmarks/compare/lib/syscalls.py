"""The reads, writes and syncs of some processes on one clock, from tracepoints through `perf`."""

import contextlib
import dataclasses
import os
import pathlib
import platform
import re
import subprocess
import tempfile
from collections.abc import Sequence

from clusters import Failure

# The numbers of read, readv, recvfrom and recvmsg; of write, writev, sendto, sendmsg, pwrite64, pwritev and
# pwritev2; and of fsync and fdatasync. Each call has its own tracepoints too, but so many slow down every
# context switch.
NUMBERS = {
    "x86_64": {"read": [0, 19, 45, 47], "write": [1, 20, 44, 46, 18, 296, 328], "sync": [74, 75]},
    "aarch64": {"read": [63, 65, 207, 212], "write": [64, 66, 206, 211, 68, 70, 287], "sync": [82, 83]},
}
# It ends with the first argument on entry, and with the result on exit.
EVENT = re.compile(r"(\d+)/(\d+) +([\d.]+): +raw_syscalls:sys_\w+: NR (\d+) (?:\((\w+)|= (-?\d+))")
# The target of a call that has no other process at its far end.
DISK = 0


@dataclasses.dataclass(frozen=True)
class Call:
    process: int
    # The process at the other end of the connection, or DISK.
    target: int
    kind: str
    size: int
    # Seconds.
    start: float
    end: float


def targets(processes: Sequence[int]) -> dict[tuple[int, int], int]:
    """By process and descriptor, for the processes' regular files and their TCP connections to each other."""
    addresses = {}
    for table in pathlib.Path("/proc/net").glob("tcp*"):
        for fields in map(str.split, table.read_text().splitlines()[1:]):
            addresses[f"socket:[{fields[9]}]"] = (fields[1][-4:], fields[2][-4:])
    result, ports = {}, {}
    for process in processes:
        for link in pathlib.Path(f"/proc/{process}/fd").iterdir():
            with contextlib.suppress(FileNotFoundError):
                if link.is_file():
                    result[process, int(link.name)] = DISK
                elif pair := addresses.get(os.readlink(link)):
                    ports[pair] = (process, int(link.name))
    for (local, remote), owner in ports.items():
        if other := ports.get((remote, local)):
            result[owner] = other[0]
    return result


def perf(*arguments: str, attempts: int = 5) -> str:
    try:
        done = subprocess.run(["perf", *arguments], capture_output=True, text=True)
    except FileNotFoundError:
        raise Failure("perf is not in PATH. On Debian: apt-get install linux-perf") from None
    # perf lists a process's threads and then attaches to each, and an idle one may end in between.
    if done.returncode and "No such process" in done.stderr and attempts > 1:
        return perf(*arguments, attempts=attempts - 1)
    if done.returncode:
        raise Failure(f"`perf {arguments[0]}` failed; tracepoints need root:\n{done.stderr.strip()[-400:]}")
    return done.stdout


def trace(processes: Sequence[int], seconds: float) -> list[Call]:
    """The successful calls in the order of their ends. Of the descriptors that were not open at the start,
    only files are followed, from their first sync on."""
    if not (numbers := NUMBERS.get(platform.machine())):
        raise Failure(f"the system calls of {platform.machine()} are not known. Add them to {__file__}.")
    kinds = {number: kind for kind, each in numbers.items() for number in each}
    only = ["--filter", " || ".join(f"id == {number}" for number in kinds)]
    events = ["-e", "raw_syscalls:sys_enter", *only, "-e", "raw_syscalls:sys_exit", *only]
    known = targets(processes)
    with tempfile.TemporaryDirectory() as directory:
        data, pids = f"{directory}/perf.data", ",".join(map(str, processes))
        perf("record", "-N", "-B", "-m", "1024", "-o", data, *events, "-p", pids, "sleep", str(seconds))
        text = perf("script", "-i", data, "--ns", "-F", "pid,tid,time,event,trace")
    return parse(text, kinds, known)


def parse(text: str, kinds: dict[int, str], at_start: dict[tuple[int, int], int]) -> list[Call]:
    """The calls in the output of `perf script`. `at_start` is the result of `targets`."""
    calls, known = [], dict(at_start)
    entered: dict[str, tuple[int, float]] = {}
    for process, thread, moment, number, argument, result in EVENT.findall(text):
        if argument:
            entered[thread] = (int(argument, 16), float(moment))
        elif (entry := entered.pop(thread, None)) and int(result) >= 0:
            descriptor, start = entry
            # A log opens new segments during the trace. Only a file can be synced.
            if kinds[int(number)] == "sync":
                known[int(process), descriptor] = DISK
            if (target := known.get((int(process), descriptor))) is not None:
                calls.append(
                    Call(int(process), target, kinds[int(number)], int(result), start, float(moment))
                )
    return calls
