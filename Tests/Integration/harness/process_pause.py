"""Pauses processes of the harness, such as members and API servers."""

import contextlib
import signal
from collections.abc import Iterator
from typing import Protocol


class Process(Protocol):
    def signal(self, number: int) -> None: ...


@contextlib.contextmanager
def paused(*processes: Process) -> Iterator[None]:
    for process in processes:
        process.signal(signal.SIGSTOP)
    try:
        yield
    finally:
        for process in processes:
            process.signal(signal.SIGCONT)
