"""Which store the commands talk to, and what they do if another one has an address of theirs."""

import contextlib
import json
import signal
import subprocess

import pytest

import isolation
from cluster import Cluster, free_ports
from etcdctl import Etcdctl
from local_commands import tern
from polling import eventually

pytestmark = pytest.mark.tern

BENCH = ["bench", "put", "--total=30", "--warmup=0", "--clients=3", "--connections=3"]


@contextlib.contextmanager
def etcd_at(endpoint, directory):
    """An etcd as Debian's package starts it. Yields a function that lists its keys."""
    url, peer = f"http://{endpoint}", f"http://127.0.0.1:{free_ports(1)[0]}"
    flags = [f"--listen-client-urls={url}", f"--advertise-client-urls={url}", f"--listen-peer-urls={peer}"]
    with subprocess.Popen(["etcd", f"--data-dir={directory}", *flags], stderr=subprocess.DEVNULL) as etcd:
        try:
            eventually(lambda: Etcdctl(endpoint).run("endpoint", "health").code == 0)
            yield lambda: [key for key in Etcdctl(endpoint)("get", "--prefix", "--keys-only", "") if key]
        finally:
            etcd.kill()


def test_bench_takes_addresses_and_certificates_from_the_file_and_passes_over_a_paused_member():
    with Cluster(tls=True) as cluster:
        paused = next(member for member in cluster.members if member is not cluster.leader())
        paused.signal(signal.SIGSTOP)

        done = tern(cluster, *BENCH, "--output=json")

        report = json.loads(done.stdout)
        assert report["operations"] == 30 and f"no response from {paused.endpoint}" in done.stderr
        assert {server["product"] for server in report["servers"]} == {"tern"}
        assert paused.endpoint not in report["endpoints"]


def test_a_store_at_the_address_of_a_member_that_is_down_gets_no_key(tmp_path):
    with Cluster() as cluster:
        cluster.members[0].kill()
        with etcd_at(cluster.members[0].endpoint, tmp_path) as keys:
            done = tern(cluster, *BENCH)

            assert done.returncode == 0 and done.stdout.startswith("Tern (etcd API 3.")
            assert keys() == []


@pytest.mark.parametrize("has_file", [True, False])
def test_another_store_is_refused_unless_it_is_named(has_file, tmp_path, pytestconfig):
    with contextlib.closing(Cluster()) as cluster:
        endpoint = cluster.members[0].endpoint
        if not has_file:
            if not pytestconfig.stash[isolation.HAS_NAMESPACE]:
                pytest.skip("only root's tests have a network for the default ports")
            (cluster.directory / "cluster.conf").unlink()
            endpoint = "127.0.0.1:2379"
        add = ["member", "add", "d", "--learner", "--peer-urls=http://127.0.0.1:9"]
        with etcd_at(endpoint, tmp_path) as keys:
            reads = [["snapshot", "save", "saved.db"], ["status"], ["top", "--once"]]
            for command in [BENCH, add, *(reads if has_file else [])]:
                done = tern(cluster, *command)
                assert done.returncode == 1 and f"`--endpoints {endpoint}`" in done.stderr, done
            assert "not running on this machine" in tern(cluster, "failover").stderr
            assert keys() == [] and not list(cluster.directory.glob("saved.db*"))
            if not has_file:
                for command in reads:
                    done = tern(cluster, *command)
                    assert done.returncode == 0 and "using etcd 3." in done.stderr, done

            named = tern(cluster, *BENCH, "--endpoints", endpoint)

            assert named.stdout.startswith("etcd 3.") and keys() != []


def test_a_sweep_never_calls_an_etcd_tern(tmp_path):
    with contextlib.closing(Cluster()) as cluster, etcd_at(endpoint := cluster.members[0].endpoint, tmp_path):
        sweep = ["bench", "put", "--sweep", "--peer-etcd", "--total=5", "--warmup=0", "--output=json"]

        steps = json.loads(tern(cluster, *sweep, "--endpoints", endpoint).stdout)["steps"]

    assert [step["cluster"] for step in steps] == ["etcd", "peer"] * 6


def test_another_tern_with_the_same_names_is_not_changed():
    with Cluster() as running, contextlib.closing(Cluster()) as other:
        file = other.directory / "cluster.conf"
        file.write_text(file.read_text().replace(other.members[0].endpoint, running.members[0].endpoint))

        for command in (BENCH, ["member", "remove", "c"]):
            done = tern(other, *command)

            assert done.returncode == 1 and "another store has its address" in done.stderr, done


def test_bench_writes_nothing_until_it_knows_who_responds():
    with Cluster(size=1) as cluster:
        cluster.members[0].signal(signal.SIGSTOP)

        done = tern(cluster, *BENCH)

        assert done.returncode == 1 and "nothing was measured" in done.stderr
