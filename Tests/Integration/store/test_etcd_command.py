"""`tern etcd`: units, scripts and configuration files that were made for etcd."""

import contextlib
import json
import os
import re
import socket
import subprocess
import uuid

import pytest

from barrier import DELAY_ENVIRONMENT
from cluster import Cluster, free_ports, tern_binary
from etcdctl import Etcdctl
from polling import eventually

pytestmark = pytest.mark.tern

ANY_PORTS = ["--listen-client-urls=http://127.0.0.1:0", "--listen-peer-urls=http://127.0.0.1:0"]


class FlagCluster(Cluster):
    """Tern with the command lines that the suites give to etcd."""

    def __init__(self, size=3, flags=()):
        super().__init__(size, system="etcd")
        self.binary = str(self.directory / "etcd")
        os.symlink(tern_binary(), self.binary)
        self.flags = list(flags)

    def command(self, member):
        return [*super().command(member), "--election-timeout=1000", *self.flags]


def etcd(directory, *arguments):
    command = [tern_binary(), "etcd", *arguments]
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=30, check=False)


@contextlib.contextmanager
def unit(directory, command, variables=None, address=None):
    """Starts the command as systemd starts a unit of Type=notify, and stops it likewise."""
    address = address or f"@tern-test-{uuid.uuid4()}"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(re.sub("^@", "\0", address))
        systemd.settimeout(60)
        environment = {"NOTIFY_SOCKET": address, **DELAY_ENVIRONMENT, **(variables or {})}
        with subprocess.Popen(command, cwd=directory, env=environment) as process:
            try:
                assert systemd.recv(100) == b"READY=1"
                yield process
                if process.returncode is None:
                    process.terminate()
                    assert systemd.recv(100) == b"STOPPING=1"
                assert process.wait(30) == 0
            finally:
                process.kill()


def test_the_version_reads_like_that_of_etcd(tmp_path):
    lines = etcd(tmp_path, "-version").stdout.splitlines()

    assert [line.split(":")[0] for line in lines] == ["etcd Version", "Git SHA", "Go Version", "Go OS/Arch"]
    assert re.fullmatch(r"etcd Version: 3\.\d+\.\d+", lines[0])


def test_every_flag_of_a_real_etcd_is_known(tmp_path):
    usage = subprocess.run(["etcd", "--help"], capture_output=True, text=True, check=False).stdout
    flags = set(re.findall(r"^  (--[a-z0-9-]+)", usage, re.MULTILINE))

    done = etcd(tmp_path, *(f"{flag}=0" for flag in flags), "--help")

    assert len(flags) > 70
    assert (done.returncode, done.stderr) == (0, "")
    assert "--listen-client-urls" in done.stdout


def test_a_unit_like_debians_starts_it_with_variables_alone(tmp_path):
    (tmp_path / "etcd").symlink_to(tern_binary())
    client, peer = (f"http://localhost:{port}" for port in free_ports(2))
    variables = {
        "ETCD_NAME": "host.example.org",
        "ETCD_DATA_DIR": f"{tmp_path}/lib/etcd/default",
        "ETCD_LISTEN_CLIENT_URLS": f"{client},unix://{tmp_path}/socket",
        "ETCD_ADVERTISE_CLIENT_URLS": client,
        "ETCD_LISTEN_PEER_URLS": peer,
    }

    with unit(tmp_path, [tmp_path / "etcd"], variables, address=f"{tmp_path}/notify"):
        Etcdctl(client)("put", "key", "value")
    # A marked directory is verified by a child process, which must not take itself for etcd.
    (tmp_path / "lib/etcd/default/suspect").write_text("a test")
    with unit(tmp_path, [tmp_path / "etcd"], variables):
        assert Etcdctl(f"unix://{tmp_path}/socket")("get", "key") == ["key", "value"]
    assert not (tmp_path / "lib/etcd/default/suspect").exists()


def test_a_master_notifies_systemd_without_waiting_for_a_quorum():
    cluster = Cluster()
    with contextlib.closing(cluster), unit(cluster.directory, cluster.command(cluster.members[0])):
        assert "etcd_server_has_leader 0" in cluster.members[0].get("/metrics")


def test_a_configuration_file_with_empty_keys_and_self_signed_certificates(tmp_path):
    client, peer = free_ports(2)
    (tmp_path / "etcd.yml").write_text(f"""
        name: 'sample'
        data-dir:
        snapshot-count: 10000
        listen-client-urls: https://127.0.0.1:{client}
        listen-peer-urls: http://127.0.0.1:{peer}
        initial-cluster:
        discovery-fallback: 'proxy'
        proxy: 'off'
        quota-backend-bytes: 1000000
        auto-compaction-retention: "1"
        client-transport-security:
          cert-file:
          auto-tls: true
        log-outputs: [etcd.log]
        cipher-suites: [
          TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
        ]
        """)
    control = Etcdctl(
        f"https://127.0.0.1:{client}", ["--insecure-transport=false", "--insecure-skip-tls-verify"]
    )

    with unit(tmp_path, [tern_binary(), "etcd", "--config-file", "etcd.yml"]):
        assert "database space exceeded" in control.fails("put", "key", stdin="x" * 1_100_000)

    warning = json.loads((tmp_path / "etcd.log").read_text().splitlines()[0])
    assert "etcd.yml:4: snapshot-count" in warning["message"]
    assert (tmp_path / "sample.etcd").is_dir()


def test_only_a_port_listed_with_both_schemes_serves_both_once_the_ready_line_is_logged(tmp_path):
    both, secure = (f"127.0.0.1:{port}" for port in free_ports(2))
    urls = f"--listen-client-urls=http://{both},https://{both},https://{secure}"

    def serves(url):
        return (
            subprocess.run(["curl", "-skf", "--noproxy", "*", f"{url}/health"], check=False).returncode == 0
        )

    with unit(tmp_path, [tern_binary(), "etcd", *ANY_PORTS, urls, "--auto-tls", "--log-outputs=log"]):
        assert '"msg":"ready to serve client requests"' in (tmp_path / "log").read_text()
        served = [serves(f"{scheme}://{port}") for port in (both, secure) for scheme in ("http", "https")]

    assert served == [True, True, False, True]


def identities(control):
    listed = control.json("member", "list")
    return listed["header"]["cluster_id"], sorted(
        (m["name"], m["ID"], m["peerURLs"]) for m in listed["members"]
    )


def test_stale_initial_flags_do_not_matter_once_there_is_data():
    with FlagCluster(flags=["--peer-auto-tls"]) as cluster:
        stale = cluster.members[0]
        cluster.etcdctl()("put", "key", "value")
        before = identities(cluster.etcdctl())
        assert stale.stop() == 0

        cluster.flags += ["--initial-cluster-token=other", "--initial-cluster=gone=http://127.0.0.1:1"]
        stale.start()
        cluster.wait_healthy()

        assert cluster.etcdctl(stale)("get", "key") == ["key", "value"]
        assert identities(cluster.etcdctl(stale)) == before


def test_a_member_joins_with_the_variables_that_etcdctl_prints_and_exits_when_removed(tmp_path):
    with FlagCluster(size=1) as cluster:
        cluster.etcdctl()("put", "key", "value")
        client, peer = (f"http://127.0.0.1:{port}" for port in free_ports(2))
        printed = "\n".join(cluster.etcdctl()("member", "add", "new", "--learner", f"--peer-urls={peer}"))
        variables = dict(re.findall(r'^(ETCD_\w+)="(.*)"$', printed, re.MULTILINE))
        command = [
            cluster.binary,
            "--listen-client-urls",
            client,
            "--listen-peer-urls",
            peer,
            "--election-timeout=1000",
        ]

        with unit(tmp_path, command, variables) as process:
            eventually(lambda: Etcdctl(client).run("get", "key", "--consistency=s").lines == ["key", "value"])
            (line,) = (line for line in cluster.etcdctl()("member", "list") if peer in line)
            cluster.etcdctl()("member", "remove", line.split(",")[0])

            assert process.wait(30) == 0


def test_it_refuses_the_directory_of_etcd_and_starts_from_its_snapshot(tmp_path):
    snapshot = tmp_path / "snapshot.db"
    with Cluster(size=1, system="etcd") as real:
        old = real.members[0]
        real.etcdctl()("put", "key", "value")
        real.etcdctl()("snapshot", "save", str(snapshot))
        old.stop()

        refused = etcd(tmp_path, *real.command(old)[1:])

        assert refused.returncode == 78
        assert "tern snapshot restore" in refused.stderr
        assert os.listdir(old.data) == ["member"]

    cluster = FlagCluster()
    for member in cluster.members:
        flags = re.findall(r"(--(?:name|data-dir|initial-[a-z-]+)) (\S+)", " ".join(cluster.command(member)))
        subprocess.run([tern_binary(), "snapshot", "restore", snapshot, *map("=".join, flags)], check=True)
    with cluster:
        assert cluster.etcdctl()("get", "key") == ["key", "value"]

    # Without --initial-cluster, each member gets a directory below --data-dir.
    subprocess.run(
        [tern_binary(), "snapshot", "restore", snapshot, "--data-dir=nested"], cwd=tmp_path, check=True
    )
    refused = etcd(tmp_path, "--data-dir=nested", *ANY_PORTS)
    assert refused.returncode == 78
    assert "nested/a holds a member's" in refused.stderr
    assert sorted(os.listdir(tmp_path / "nested")) == ["a", "b", "c"]


def test_it_refuses_a_directory_of_etcd_that_it_cannot_look_into(tmp_path):
    member = tmp_path / "default.etcd/member"
    (member / "wal").mkdir(parents=True)
    member.chmod(0)
    unprivileged = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []

    command = [*unprivileged, tern_binary(), "etcd", *ANY_PORTS]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, timeout=30, check=False)

    member.chmod(0o700)
    assert done.returncode == 78
    assert "holds data of etcd" in done.stderr


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ("--discovery-srv=example.org", "discovery is not supported"),
        ("--config-file=missing.yml", "cannot read missing.yml"),
        ("--listen-client-urls=https://127.0.0.1:0 --cert-file=missing.crt --key-file=k", "missing.crt"),
    ],
)
def test_a_mistake_stops_it_before_it_has_data(tmp_path, flags, message):
    done = etcd(tmp_path, *ANY_PORTS, *flags.split())

    assert done.returncode == 78
    assert message in done.stderr
    assert not (tmp_path / "default.etcd/log").exists()
