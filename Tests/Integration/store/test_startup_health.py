"""What a member reports while it starts."""

import shutil
import subprocess
import urllib.request

import pytest

from barrier import is_listening
from cluster import free_ports, tern_binary
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.mark.skipif(not shutil.which("strace"), reason="needs strace")
def test_a_healthy_member_listens_for_clients(tmp_path):
    client, peer, metrics = free_ports(3)
    # With the delay, binding these takes longer than an election.
    hosts = [f"127.0.0.{number}" for number in range(1, 17)]
    command = [
        *"strace -D -f -o /dev/null -e trace=listen -e inject=listen:delay_enter=200ms".split(),
        tern_binary(),
        "etcd",
        f"--data-dir={tmp_path}/data",
        "--listen-client-urls=" + ",".join(f"http://{host}:{client}" for host in hosts),
        f"--advertise-client-urls=http://127.0.0.1:{client}",
        f"--listen-peer-urls=http://127.0.0.1:{peer}",
        f"--initial-advertise-peer-urls=http://127.0.0.1:{peer}",
        f"--listen-metrics-urls=http://127.0.0.1:{metrics}",
    ]

    def is_healthy():
        with urllib.request.urlopen(f"http://127.0.0.1:{metrics}/health", timeout=30) as response:
            return response.status == 200

    with subprocess.Popen(command) as member:
        try:
            eventually(is_healthy, ignoring=(OSError,))

            assert is_listening((hosts[-1], client))
        finally:
            member.kill()
