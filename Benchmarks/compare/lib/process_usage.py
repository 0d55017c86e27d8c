"""The CPU time and the memory of a running process."""

import os
import re
import time
from pathlib import Path


def cpu_seconds(process: int) -> float:
    """By the process's CPU clock, which is finer than the ticks in /proc (clock_getcpuclockid(3))."""
    return time.clock_gettime((~process << 3) | 2)


def read(process: int | Path, file: str) -> str:
    """A process of another PID namespace is named by its directory in that namespace's /proc."""
    return Path("/proc", str(process), file).read_text()


def ticked_cpu_seconds(process: int | Path, with_children: bool = False) -> float:
    """For what the clock cannot tell: another namespace's process, or the children that it has waited for."""
    ticks = read(process, "stat").rpartition(")")[2].split()[11 : 15 if with_children else 13]
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def mebibytes(process: int | Path, file: str = "status") -> dict[str, float]:
    """The sizes in `status`, such as VmRSS and RssAnon, or in `smaps_rollup`, such as Pss."""
    sizes = re.findall(r"^(\w+):\s+(\d+) kB", read(process, file), re.MULTILINE)
    return {name: int(kibibytes) / 1024 for name, kibibytes in sizes}
