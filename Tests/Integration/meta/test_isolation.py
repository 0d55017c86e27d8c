"""isolation.py: each pytest process has a network of its own, and the order of tests can be changed."""

import os
import re
import socket
import subprocess
import sys

import grpc
import pytest

from cluster import HARNESS
from isolation import HAS_NAMESPACE


def run_pytest(folder, source, *arguments, order=""):
    (folder / "test_sample.py").write_text(source)
    command = [sys.executable, "-m", "pytest", "-p", "isolation", "-v", *arguments]
    environment = {**os.environ, "PYTHONPATH": str(HARNESS), "TERN_TEST_ORDER": order}
    done = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.mark.parametrize("workers", [0, 2])
def test_a_port_of_this_process_is_free_in_each_other(pytestconfig, tmp_path, workers):
    if not pytestconfig.stash[HAS_NAMESPACE]:
        pytest.skip("network namespaces need root")
    with socket.create_server(("127.0.0.1", 0)) as taken:
        # The listener stays open until its worker exits.
        source = f"""
import socket
listener = socket.create_server({taken.getsockname()})
def test_connects():
    socket.create_connection(listener.getsockname()).close()
"""
        assert "1 passed" in run_pytest(tmp_path, source, f"-n{workers}")


def test_grpc_starts_no_thread_in_a_forked_child(tmp_path):
    with grpc.insecure_channel(f"unix:{tmp_path}/absent") as channel:
        with pytest.raises(grpc.RpcError):
            channel.unary_unary("/service/method")(b"")

        threads = subprocess.check_output(
            ["true"], preexec_fn=lambda: os.write(1, b"%d" % len(os.listdir("/proc/self/task")))
        )

    assert threads == b"1"


def test_tests_run_reversed_or_as_a_seed_shuffles_them(tmp_path):
    names = list("abcdefgh")
    source = "".join(f"def test_{name}(): pass\n" for name in names)

    def run(order):
        return re.findall(r"::test_(\w) PASSED", run_pytest(tmp_path, source, order=order))

    assert run("reversed") == names[::-1]
    shuffled = run("1")
    assert shuffled != names and sorted(shuffled) == names
    assert run("1") == shuffled


def test_an_own_fixture_is_seen_by_no_other_test(tmp_path):
    source = """
import pytest
from isolation import own
@pytest.fixture(scope="module")
def cluster(): return []
@pytest.fixture(scope="module")
def client(cluster): return cluster
def spoil(client):
    assert not client
    client.append("spoilt")
def test_before(client): spoil(client)
@own("cluster")
def test_first(client): spoil(client)
@own("cluster")
def test_second(client): spoil(client)
def test_after(client): spoil(client)
"""
    assert "4 passed" in run_pytest(tmp_path, source)
