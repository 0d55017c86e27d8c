"""`slow_syncs.py MILLISECONDS PROGRAM...` becomes the program, with that delay before each of its syncs.

A preloaded library would miss Go's system calls, and a tracer slows down more than these. So a filter hands
fsync and fdatasync to a child process (seccomp_unotify(2)). It needs Linux 5.5, and no root."""

import collections
import contextlib
import ctypes
import fcntl
import os
import select
import struct
import sys
import time

from clusters import die_with_parent

# The numbers of seccomp, fsync and fdatasync.
CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}
PR_SET_NO_NEW_PRIVS, SET_MODE_FILTER, NEW_LISTENER = 38, 1, 8
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
ALLOW, NOTIFY = 0x7FFF0000, 0x7FC00000
RECEIVE, SEND, CONTINUE = 0xC0502100, 0xC0182101, 1


def install_filter() -> int:
    """Returns the descriptor on which this process's syncs arrive."""
    seccomp, fsync, fdatasync = CALLS[os.uname().machine]
    steps = [
        (LOAD, 0, 0, 0),
        (JUMP_IF_EQUAL, 2, 0, fsync),
        (JUMP_IF_EQUAL, 1, 0, fdatasync),
        (RETURN, 0, 0, ALLOW),
        (RETURN, 0, 0, NOTIFY),
    ]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    libc = ctypes.CDLL(None, use_errno=True)
    libc.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    listener: int = libc.syscall(seccomp, SET_MODE_FILTER, NEW_LISTENER, program)
    if listener < 0:
        sys.exit(f"cannot delay syncs: seccomp: {os.strerror(ctypes.get_errno())}")
    return listener


def delay(listener: int, seconds: float) -> None:
    waiting: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
        # A call that a signal has interrupted is gone, and arrives again.
        with contextlib.suppress(FileNotFoundError):
            if select.select([listener], [], [], timeout)[0]:
                call = fcntl.ioctl(listener, RECEIVE, bytes(80))[:8]
                waiting.append((time.monotonic() + seconds, call))
            else:
                fcntl.ioctl(listener, SEND, waiting.popleft()[1] + struct.pack("qiI", 0, 0, CONTINUE))


def main() -> None:
    listener = install_filter()
    if os.fork():
        os.execv(sys.argv[2], sys.argv[2:])
    die_with_parent()
    delay(listener, float(sys.argv[1]) / 1000)


if __name__ == "__main__":
    main()
