"""`tern up`, the API server and Tern's own tools on a store with TLS and auth."""

import json
import subprocess

import pytest

from cluster import Cluster, free_ports
from kube import KUBECTL

pytestmark = pytest.mark.tern


def tern(cluster, *arguments):
    command = [cluster.binary, *arguments]
    return subprocess.run(command, cwd=cluster.directory, capture_output=True, text=True, timeout=120)


def succeeds(cluster, *arguments):
    done = tern(cluster, *arguments)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def kubectl(cluster, *arguments):
    command = [KUBECTL, "--kubeconfig", cluster.directory / "data/kubernetes/admin.conf", *arguments]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, timeout=60).stdout


@pytest.fixture(scope="module")
def secured():
    """Nobody has run `tern certs`. The user bob may use the keys of `tern bench`."""
    balancer, replica = free_ports(2)
    cluster = Cluster(
        config='limits.log-segment-bytes = "4MiB"\ntls.directory = "certs"\nauth.bcrypt-cost = 4\n'
        f'kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{replica}"] }}'
    )
    cluster.tls = True
    try:
        cluster.welcome = succeeds(cluster, "up", "--detach")
        for step in (
            "user add root:secret",
            "user grant-role root root",
            "user add bob:builder",
            "role add bench",
            "role grant-permission bench --prefix readwrite bench/",
            "user grant-role bob bench",
            "auth enable",
        ):
            cluster.etcdctl()(*step.split())
        cluster.barrier()
        yield cluster
    finally:
        tern(cluster, "down")
        cluster.close()


def test_the_suggested_etcdctl_command_works(secured):
    (line,) = [line for line in secured.welcome.splitlines() if "etcdctl" in line]

    done = subprocess.run(line.split("try: ")[1], shell=True, capture_output=True, text=True)

    assert done.stdout == "OK\n", done.stderr


def test_the_api_server_writes_and_watches_as_the_user_of_its_certificate(secured):
    kubectl(secured, "create", "secret", "generic", "hidden", "--from-literal=a=b")

    assert kubectl(secured, "get", "secrets", "-o", "name") == "secret/hidden\n"


def test_status_and_snapshots_use_the_configured_files(secured):
    assert len(json.loads(succeeds(secured, "status", "--timeout=30", "--output", "json"))["members"]) == 3
    assert json.loads(succeeds(secured, "snapshot", "save", "backup.db", "--output", "json"))["revision"] > 1


@pytest.mark.parametrize("flags", [[], ["--cacert", "certs/ca.crt"]])
def test_status_does_not_call_a_refusal_a_lost_quorum(secured, flags):
    done = tern(secured, "status", "--timeout=30", "--endpoints", secured.endpoints, *flags)

    assert done.returncode == 1 and "QUORUM UNKNOWN" in done.stdout and "restart" not in done.stdout


@pytest.mark.parametrize("workload", ["put", "watch"])
def test_bench_logs_in(secured, workload):
    load = ["--total", "20", "--warmup", "0s", "--watchers", "2", "--output", "json"]
    access = ["--endpoints", secured.endpoints, *secured.tls_flags(), "--user", "bob:builder"]

    report = json.loads(succeeds(secured, "bench", workload, *load, *access))

    assert report["operations"] == 20 and not report["errors"]


@pytest.mark.parametrize(
    ("flags", "cause"),
    [
        (["--user", "bob:builder"], "permission denied"),
        (["--user", "bob:wrong"], "authentication failed"),
        (["--user", "bob"], "ETCDCTL_PASSWORD"),
        (["--cert", "certs/client.crt"], "--cert and --key"),
        (["--cacert", "absent.crt"], "absent.crt"),
        (["--endpoints", "{endpoints}"], "TLS"),
        (["--endpoints", "{endpoints}", "--cacert", "certs/ca.crt"], "requires a client certificate"),
    ],
)
def test_a_refusal_names_its_cause_and_saves_nothing(secured, flags, cause):
    done = tern(
        secured, "snapshot", "save", "no.db", *(flag.format(endpoints=secured.endpoints) for flag in flags)
    )

    assert done.returncode != 0 and cause in done.stderr
    assert "--force-new-cluster" not in done.stderr
    assert not list(secured.directory.glob("no.db*"))


@pytest.mark.slow
def test_failover_loses_no_write(secured):
    (report,) = json.loads(succeeds(secured, "failover", "--rounds", "1", "--output", "json"))

    assert report["acknowledged"] > 0 and report["lost"] == []
