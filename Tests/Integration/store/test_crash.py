"""A member that crashes says so, and verifies its data at its next start."""

import resource
import signal

import pytest

from cluster import Cluster

pytestmark = pytest.mark.tern


@pytest.mark.parametrize("lacks_descriptors", [False, True])
def test_a_crash_is_logged_and_the_next_start_verifies_the_data(lacks_descriptors):
    with Cluster(size=1) as cluster:
        (member,) = cluster.members
        cluster.etcdctl()("put", "key", "value")
        if lacks_descriptors:
            resource.prlimit(member.process.pid, resource.RLIMIT_NOFILE, (3, 3))

        member.signal(signal.SIGILL)
        member.process.wait(30)
        (line,) = [each for each in member.log.read_text().splitlines() if " crashed; " in each]
        member.start()
        cluster.wait_healthy()

        assert "signal 4" in line and ("too many open files" in line) == lacks_descriptors
        assert "verifying data integrity before startup" in member.log.read_text()
        assert cluster.etcdctl()("get", "key") == ["key", "value"]
