"""Runs the commands of docs/etcd/recovery.md as they are written."""

import contextlib
import fcntl
import os
import pathlib
import re
import signal
import subprocess

import pytest

from backups import wait_until_all_vote
from cluster import ROOT, Cluster
from etcdctl import ENVIRONMENT, Etcdctl
from polling import eventually

pytestmark = pytest.mark.tern

PAGE = (ROOT / "docs/etcd/recovery.md").read_text()


def blocks(language):
    """Returns the code blocks of each section."""
    sections = (section.split("\n", 1) for section in PAGE.split("\n## "))
    return {title: re.findall(f"```{language}\n(.*?)```", text, re.DOTALL) for title, text in sections}


def is_unlocked(path):
    with open(path) as file, contextlib.suppress(BlockingIOError):
        fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
        return True
    return False


class Shell:
    def __init__(self, cluster):
        self.cluster = cluster
        self.remaining = blocks("sh")
        self.groups = []
        (cluster.directory / "bin").mkdir()
        (cluster.directory / "bin/tern").symlink_to(pathlib.Path(cluster.binary).resolve())

    def run(self, section):
        """Runs the section's next block. What it starts in the background goes on running."""
        directory = self.cluster.directory
        path = f"{directory}/bin:{os.environ['PATH']}"
        with open(directory / "shell.log", "w") as log:
            process = subprocess.Popen(
                ["sh", "-e", "-c", self.remaining[section].pop(0)],
                cwd=directory,
                env={**ENVIRONMENT, "PATH": path, "ETCDCTL_ENDPOINTS": self.cluster.endpoints},
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self.groups.append(process.pid)
        assert process.wait(120) == 0, (directory / "shell.log").read_text()

    def kill_masters(self):
        while self.groups:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.groups.pop(), signal.SIGKILL)
        for member in self.cluster.members:
            if member.is_running:
                member.kill()
        eventually(lambda: all(map(is_unlocked, self.cluster.directory.glob("data/*/tern.pid"))))


def test_the_commands_work_as_written():
    [schedule] = blocks("toml")["Scheduled snapshots"]
    with Cluster(config=schedule + '[limits]\nlog-segment-bytes = "8MiB"') as cluster:
        ctl = Etcdctl(cluster.endpoints)
        shell = Shell(cluster)
        try:
            eventually(lambda: len(list(cluster.directory.glob("backups/*.db"))) == 3)
            ctl("put", "key", "saved")
            shell.run("Saving a snapshot")
            ctl("put", "key", "after the snapshot")
            shell.run("Defragmentation")
            shell.kill_masters()
            shell.run("Corruption")

            shell.run("Restoring a snapshot")
            wait_until_all_vote(cluster)
            assert ctl("get", "key") == ["key", "saved"]
            assert ctl.revision() == 1_000_000_002
            shell.run("Restoring a snapshot")
            assert [path.name for path in (cluster.directory / "restored").iterdir()] == ["a"]

            Etcdctl(cluster.members[0].endpoint)("put", "key", "restored")
            # A clean stop puts the write on disk, even if the other two committed it.
            pid = int((cluster.members[0].data / "tern.pid").read_text())
            os.kill(pid, signal.SIGTERM)
            eventually(lambda: is_unlocked(cluster.members[0].data / "tern.pid"))
            shell.kill_masters()
            shell.run("Recovering from one survivor")
            shell.run("Recovering from one survivor")
            wait_until_all_vote(cluster)
            assert Etcdctl(cluster.members[2].endpoint)("get", "key") == ["key", "restored"]
        finally:
            shell.kill_masters()
        assert not any(shell.remaining.values()), "the page has commands that this test does not run"
