"""Runs `tern` in the directory of a cluster, in a pipe or on a terminal, and looks at its processes."""

import contextlib
import fcntl
import os
import pathlib
import pty
import re
import struct
import subprocess
import termios
from collections.abc import Iterator

from cluster import Cluster


def tern(cluster: Cluster, *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [cluster.binary, *arguments]
    return subprocess.run(command, cwd=cluster.directory, capture_output=True, text=True, timeout=180)


def on_terminal(cluster: Cluster, *arguments: str) -> list[str]:
    """The lines that the command leaves on a terminal of 80 columns, before the terminal would break them."""
    screen, device = pty.openpty()
    fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
    output = b""
    with subprocess.Popen([cluster.binary, *arguments], cwd=cluster.directory, stdout=device, stderr=device):
        os.close(device)
        # Reading fails once the command has exited.
        with contextlib.suppress(OSError):
            while chunk := os.read(screen, 65536):
                output += chunk
    os.close(screen)
    return [re.sub(r".*(\r|\x1b\[K)", "", line) for line in output.decode().split("\r\n")]


@contextlib.contextmanager
def detached(cluster: Cluster) -> Iterator[Cluster]:
    """Runs the cluster with `tern up --detach`."""
    try:
        started = tern(cluster, "up", "--detach", "--dashboard=off")
        assert started.returncode == 0, started.stdout + started.stderr
        yield cluster
    finally:
        tern(cluster, "down")
        cluster.close()


def process_id(cluster: Cluster, server: str) -> int:
    return int((cluster.directory / "data" / server / "tern.pid").read_text())


def state(cluster: Cluster, server: str) -> str:
    """One of running, paused and down."""
    try:
        status = pathlib.Path(f"/proc/{process_id(cluster, server)}/stat").read_text()
    except (OSError, ValueError):
        return "down"
    return {"T": "paused", "Z": "down"}.get(status.rpartition(")")[2].split()[0], "running")
