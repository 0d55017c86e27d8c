"""What this machine's disk and loopback interface take, with no store involved."""

import errno
import mmap
import os
import pathlib
import socket
import statistics
import time
from collections.abc import Callable

BLOCK = 4096
CHUNK = 1 << 20
# The size of a log segment.
FILE_BYTES = 64 << 20
MESSAGE_BYTES = 300


def durations(step: Callable[[int], object], seconds: float) -> list[float]:
    """Repeats a step for so long, and at least once."""
    result: list[float] = []
    end = time.perf_counter() + seconds
    while (began := time.perf_counter()) < end or not result:
        step(len(result))
        result.append(time.perf_counter() - began)
    return result


def synced_writes(path: pathlib.Path, size: int, flags: int, seconds: float) -> list[float]:
    """The durations of sequential writes, each with an fdatasync. They overwrite a file that is already on
    disk, so no metadata changes."""
    # An anonymous mapping is aligned as O_DIRECT needs it. Random bytes defeat compression below us.
    with mmap.mmap(-1, size) as data:
        data.write(os.urandom(size))
        file = os.open(path, os.O_WRONLY | os.O_CREAT | flags)
        try:
            for offset in range(0, FILE_BYTES, CHUNK):
                with mmap.mmap(-1, CHUNK) as zeros:
                    os.pwrite(file, zeros, offset)
            os.fsync(file)
            # Large pages in the page cache would make each small write a large one.
            os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)

            def step(index: int) -> None:
                os.pwrite(file, data, index * size % FILE_BYTES)
                os.fdatasync(file)

            return durations(step, seconds)
        finally:
            os.close(file)
            path.unlink()


def both_ways(directory: pathlib.Path, size: int, seconds: float) -> list[list[float]]:
    """Synced writes through the page cache and, where the file system allows it, past it."""
    runs = [synced_writes(directory / "floor", size, 0, seconds / 2)]
    try:
        runs.append(synced_writes(directory / "floor", size, os.O_DIRECT, seconds / 2))
    except OSError as error:
        if error.errno != errno.EINVAL:
            raise
    return runs


def sync_seconds(directory: pathlib.Path, seconds: float) -> float:
    """The median time to write one block and sync it, the faster way."""
    return min(statistics.median(run) for run in both_ways(directory, BLOCK, seconds))


def sequential_bytes_per_second(directory: pathlib.Path, seconds: float) -> float:
    """With a sync after every 16 MiB, the faster way."""
    return max(16 * CHUNK / statistics.mean(run) for run in both_ways(directory, 16 * CHUNK, seconds))


def round_trip_seconds(seconds: float, relay: Callable[[int], int] = lambda port: port) -> float:
    """The median round trip of a small message over TCP to another process. `relay` maps the
    port of that process to the one to connect to."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        near = socket.create_connection(("127.0.0.1", relay(server.getsockname()[1])))
        far, _ = server.accept()
    for end in (near, far):
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if (child := os.fork()) == 0:
        try:
            near.close()
            while received := far.recv(MESSAGE_BYTES):
                far.sendall(received)
        finally:
            os._exit(0)
    far.close()
    message = bytes(MESSAGE_BYTES)

    def step(_: int) -> None:
        near.sendall(message)
        near.recv(MESSAGE_BYTES, socket.MSG_WAITALL)

    with near:
        result = statistics.median(durations(step, seconds))
    os.waitpid(child, 0)
    return result
