"""A load whose history also goes to the simulator's checkers, through `tern check history`."""

import pathlib
import subprocess
from typing import Any

import history
from cluster import Cluster, Member, tern_binary
from load import Load, key_values


def check_history(path: pathlib.Path, clock_drift: float = 0) -> subprocess.CompletedProcess[str]:
    command = [tern_binary(), "check", "history", "--clock-drift", str(clock_drift), str(path)]
    return subprocess.run(command, capture_output=True, text=True, timeout=240)


class CheckedLoad(Load):
    """It must be the cluster's only writer, and needs a watcher, whose events are the log of revisions."""

    seeks_equal_writes = True

    def __init__(self, cluster: Cluster, watchers: int = 1, **options: Any) -> None:
        super().__init__(cluster, watchers=watchers, **options)
        revision = self.watchers[0].start_revision - 1
        self.before = revision, key_values(cluster.leader(), at=revision)
        self.history = cluster.directory / f"history-{self.tag}.jsonl"

    def check(self, members: list[Member] | None = None, clock_drift: float = 0) -> None:
        super().check(members)
        # The checkers hold Tern to a promise about watch headers that etcd does not make.
        if self.cluster.system != "tern":
            return
        history.write(self.history, self.calls, self.watchers, self.before)
        result = check_history(self.history, clock_drift)
        assert result.returncode == 0, f"{self.history}:\n{result.stdout[:8000]}{result.stderr}"
