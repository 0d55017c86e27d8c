"""A server keeps the CPU priority with which it was started."""

import concurrent.futures
import contextlib
import os

import pytest

from control_plane import ControlPlane

pytestmark = pytest.mark.tern


def nice_values(process):
    values = []
    for thread in os.listdir(f"/proc/{process}/task"):
        with contextlib.suppress(ProcessLookupError):
            values.append(os.getpriority(os.PRIO_PROCESS, int(thread)))
    return values


def test_every_thread_of_a_server_keeps_a_raised_priority():
    def start_and_observe():
        with ControlPlane(components=None, nodes=0) as plane:
            return [nice_values(each.process.pid) for each in [*plane.masters.members, *plane.kube.replicas]]

    # A nice value belongs to a thread, so it does not outlast this pool.
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        if pool.submit(os.setpriority, os.PRIO_PROCESS, 0, -15).exception():
            pytest.skip("needs CAP_SYS_NICE")
        servers = pool.submit(start_and_observe).result()

    for values in servers:
        # Background workers lower their own priority by 10.
        assert values.count(-15) > 2 and min(values) == -15 and max(values) <= -5, values
