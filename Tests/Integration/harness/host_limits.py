"""Limits of CPU and memory for the hosts of namespace_hosts.py."""

import re

from namespace_hosts import cgroup_file


def limit(host: str, millicores: int, mebibytes: int) -> None:
    # The quota is in microseconds of each 100 ms.
    cgroup_file(host, "cpu.max", "cpu.cfs_quota_us").write_text(str(millicores * 100))
    cgroup_file(host, "memory.max", "memory.limit_in_bytes").write_text(f"{mebibytes}M")


def has_oom_kills(host: str) -> bool:
    """cgroup v1 counts a kill only in the victim's own cgroup."""
    top = cgroup_file(host, "memory.events", "memory.oom_control")
    return any(re.search(r"oom_kill [1-9]", file.read_text()) for file in top.parent.rglob(top.name))
