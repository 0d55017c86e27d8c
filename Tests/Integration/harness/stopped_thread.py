"""Stops one thread of a process with ptrace(2). Unlike a failpoint, that also works on a release build."""

import contextlib
import ctypes
import os
from collections.abc import Iterator
from pathlib import Path

from polling import eventually

PTRACE_CONT, PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT = 7, 17, 0x4206, 0x4207
WAIT_FOR_THREADS = 0x4000_0000
FUTEX = {"x86_64": "202", "aarch64": "98"}


def ptrace(request: int, thread: int) -> None:
    if ctypes.CDLL(None, use_errno=True).ptrace(request, thread, None, None) != 0:
        raise OSError(ctypes.get_errno(), f"ptrace of the thread {thread}")


@contextlib.contextmanager
def stopped_thread(process: int, name: str) -> Iterator[None]:
    """It is stopped while it waits for work, so that it holds no lock that other threads need."""
    tasks = Path(f"/proc/{process}/task").iterdir()
    (task,) = (each for each in tasks if (each / "comm").read_text().strip() == name)
    thread = int(task.name)

    def stop_if_idle() -> bool:
        ptrace(PTRACE_INTERRUPT, thread)
        os.waitpid(thread, WAIT_FOR_THREADS)
        if (task / "syscall").read_text().split()[0] == FUTEX[os.uname().machine]:
            return True
        ptrace(PTRACE_CONT, thread)
        return False

    ptrace(PTRACE_SEIZE, thread)
    eventually(stop_if_idle, 10, f"the thread {name} is idle", interval=0.01)
    try:
        yield
    finally:
        try:
            ptrace(PTRACE_DETACH, thread)
        except ProcessLookupError:
            # The process has ended. Its parent cannot reap it before the tracer has reaped this thread.
            os.waitpid(thread, WAIT_FOR_THREADS)
