"""TLS on the client, peer and metrics ports: refusals, reloads, snapshots, and the move from plain text."""

import contextlib
import json
import re
import shutil
import socket
import ssl
import subprocess

import pytest

from cluster import Cluster
from etcdctl import Etcdctl
from isolation import own
from load import BalancedClient, Load, wait_for_progress
from polling import eventually

pytestmark = pytest.mark.tern

SMALL_LOG = (
    '[limits]\nlog-segment-bytes = "3MiB"\ndelta-bytes = "3MiB"\nlog-keep-bytes = 0\nlog-keep-entries = 0\n'
)


@pytest.fixture(scope="module")
def cluster():
    with Cluster(tls=True, config=SMALL_LOG) as cluster:
        yield cluster
        assert all(m.is_running for m in cluster.members)


def single(settings=""):
    return Cluster(size=1, tls=True, config=f'[tls]\ndirectory = "certs"\n{settings}')


def logs(member, text):
    eventually(lambda: text in member.log.read_text())


def edit(cluster, old, new):
    file = cluster.directory / "cluster.conf"
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new))


def issue(cluster, name, *extensions, days="1", is_trusted=True):
    """A certificate from the openssl command, with its key."""
    stem = cluster.directory / name
    issuer = "-CA certs/ca.crt -CAkey certs/ca.key" if is_trusted else f"-key {name}.key"
    added = " ".join(f"-addext {extension}" for extension in extensions)
    for command in (
        f"req -newkey ed25519 -nodes -keyout {name}.key -subj /CN={name} {added} -out {name}.csr",
        f"x509 -req -in {name}.csr -days {days} -copy_extensions copy {issuer} -out {name}.crt",
    ):
        subprocess.run(["openssl", *command.split()], cwd=cluster.directory, capture_output=True, check=True)
    return f"{stem}.crt", f"{stem}.key"


def context(cluster, pair=None):
    made = ssl.create_default_context(cafile=cluster.certs / "ca.crt")
    if pair:
        made.load_cert_chain(*pair)
    return made


def connect(port, tls):
    return tls.wrap_socket(socket.create_connection(("127.0.0.1", port), 20), server_hostname="127.0.0.1")


def get(port, tls, path="/version"):
    """The status line, or else the TLS alert or the end of the connection."""
    try:
        with connect(port, tls) as connection:
            # After a refusal the alert can still be read.
            with contextlib.suppress(OSError):
                connection.sendall(f"GET {path} HTTP/1.1\r\nHost: a\r\n\r\n".encode())
            return connection.recv(4096).split(b"\r\n")[0].decode() or "closed"
    except ssl.SSLError as error:
        return error.reason
    except OSError:
        return "closed"


def served_certificate(cluster, member):
    with connect(member.client, cluster.ssl_context()) as connection:
        return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True))


def wait_for_certificates(cluster):
    for member in cluster.members:
        eventually(
            lambda m=member: served_certificate(cluster, m) == (cluster.certs / f"{m.name}.crt").read_text()
        )


def test_grpc_and_http_share_the_port(cluster):
    value = "x" * 100_000
    cluster.etcdctl()("put", "large", value)

    for member in cluster.members:
        assert cluster.etcdctl(member)("get", "large") == ["large", value]
    curl = ["curl", "-sS", *cluster.tls_flags(), cluster.members[0].url + "/health"]
    assert b'"health":"true"' in subprocess.run(curl, capture_output=True, check=True).stdout


@pytest.mark.parametrize(
    "make, alert, reason",
    [
        (lambda c: None, "CERTIFICATE_REQUIRED", "the client sent no certificate"),
        (lambda c: issue(c, "stranger", is_trusted=False), "UNKNOWN_CA", "self-signed certificate"),
        (lambda c: issue(c, "late", days="-1"), "CERTIFICATE_EXPIRED", "certificate has expired"),
        (lambda c: (c.certs / "a.crt", c.certs / "a.key"), "UNSUPPORTED_CERTIFICATE", "certificate purpose"),
    ],
)
def test_a_refused_client_gets_an_alert_and_the_reason_is_logged_once(cluster, make, alert, reason):
    member, tls = cluster.members[0], context(cluster, make(cluster))

    for _ in range(3):
        assert get(member.client, tls).endswith(alert)

    assert member.log.read_text().count(reason) == 1


def test_a_plain_client_is_told_so(cluster):
    member = cluster.members[1]

    response = subprocess.run(
        ["curl", "-sS", f"http://{member.endpoint}/health"], capture_output=True, text=True
    )

    assert response.stdout == "Client sent an HTTP request to an HTTPS server.\n"
    logs(member, "the client does not use TLS")


def test_the_peer_port_refuses_users_and_certificates_for_other_addresses(cluster):
    member = cluster.members[2]
    elsewhere = issue(cluster, "elsewhere", "subjectAltName=IP:192.0.2.1")

    assert get(member.peer, cluster.ssl_context()).endswith("BAD_CERTIFICATE")
    assert get(member.peer, context(cluster, elsewhere)) == "closed"
    assert (
        get(member.peer, context(cluster, issue(cluster, "named", "subjectAltName=DNS:localhost")))
        == "closed"
    )

    logs(member, "it is a client's certificate, not a member's")
    # The name passed the check, so its HTTP was taken for a peer's frame.
    logs(member, "invalid peer frame")
    assert member.log.read_text().count("does not name the address") == 1


def bench(cluster, *arguments):
    return [cluster.binary, "bench", *arguments, "--warmup", "0", "--output", "json"]


@pytest.mark.parametrize(
    "make, cause",
    [
        (lambda c, m: [m.endpoint], "it requires TLS"),
        (lambda c, m: [m.url], "unable to get local issuer certificate"),
        (lambda c, m: [m.url, *c.tls_flags()[:2]], "the server requires a client certificate"),
        (lambda c, m: [f"https://{m.address}:{m.metrics}", *c.tls_flags()], "does not use TLS"),
    ],
)
def test_the_client_of_tern_says_what_is_wrong(cluster, make, cause):
    command = bench(cluster, "put", "--total", "1", "--endpoints", *make(cluster, cluster.members[2]))

    done = subprocess.run(command, capture_output=True, text=True, timeout=60)

    assert done.returncode != 0 and cause in done.stderr


def test_the_client_of_tern_renews_its_token():
    with single("[auth]\nbcrypt-cost = 4") as cluster:
        root = cluster.etcdctl()
        for command in (
            "user add root:a",
            "user add u:p",
            "user grant-role root root",
            "user grant-role u root",
        ):
            root(*command.split())
        root("auth", "enable")
        # The certificate's user does not exist, so only the token can give access.
        command = bench(cluster, "watch", "--watchers", "2", "--rate", "50", "--duration", "2")
        command += ["--user", "u:p", "--endpoints", cluster.endpoints, *cluster.tls_flags("nobody")]
        before = root.revision()

        with subprocess.Popen(command, stdout=subprocess.PIPE) as load:
            eventually(lambda: root.revision() > before)
            root("user", "passwd", "u", "--interactive=false", stdin="p\n")
            report = json.load(load.stdout)

    assert load.returncode == 0 and not report["errors"]


def test_revocation_ends_the_open_connections_of_that_certificate_only(cluster):
    member = cluster.members[0]
    tls = cluster.ssl_context("leaver")
    with connect(member.client, tls) as revoked, connect(member.client, cluster.ssl_context()) as other:
        cluster.make_certs("--revoke", "certs/users/leaver.crt")

        assert revoked.recv(1) == b""
        logs(member, "closing a connection because")
        other.sendall(b"GET /version HTTP/1.1\r\nHost: a\r\n\r\n")
        assert other.recv(4096).startswith(b"HTTP/1.1 200")
    assert get(member.client, tls).endswith("CERTIFICATE_REVOKED")


def test_a_list_that_appears_after_the_start_revokes_every_certificate_of_a_key():
    with single() as cluster:
        member = cluster.members[0]
        before_renewal = cluster.ssl_context("leaver")
        cluster.make_certs("--renew")
        member.stop()
        (cluster.certs / "ca.crl").unlink()
        member.start()
        eventually(lambda: get(member.client, before_renewal).startswith("HTTP/1.1 200"))

        cluster.make_certs("--new-crl", "--revoke", "certs/users/leaver.crt")

        eventually(lambda: get(member.client, before_renewal).endswith("CERTIFICATE_REVOKED"))
        assert get(member.client, cluster.ssl_context()).startswith("HTTP/1.1 200")


def test_a_broken_pair_is_reported_once_and_the_old_one_stays_in_use(cluster):
    member, file = cluster.members[0], cluster.certs / "a.crt"
    good = file.read_text()

    for broken, cause in [
        (good[:300], "valid certificates"),
        ((cluster.certs / "b.crt").read_text(), "not match"),
    ]:
        file.write_text(broken)
        logs(member, cause)
        assert served_certificate(cluster, member) == good
    file.write_text(good)
    logs(member, f"reloaded TLS files files={file}")

    assert member.log.read_text().count("cannot reload TLS files") == 2


@own("cluster")
def test_the_ca_is_rotated_under_an_open_watch_and_a_member_catches_up_by_snapshot(cluster):
    leader = cluster.leader()
    follower = next(m for m in cluster.members if m is not leader)
    with cluster.etcdctl(leader).background("watch", "rotated", "--rev", "1") as watch:
        cluster.etcdctl()("put", "rotated", "before")
        watch.expect("PUT", "rotated", "before")
        follower.kill()
        running = [m for m in cluster.members if m.is_running]

        for step in ("trust", "issue", "finish"):
            # Each of a member's three contexts reloads one group of files.
            counts = [m.log.read_text().count("reloaded TLS files") + 3 for m in running]
            cluster.make_certs("--rotate-ca", step)
            for member, count in zip(running, counts, strict=True):
                eventually(lambda m=member, n=count: m.log.read_text().count("reloaded TLS files") >= n)
        for number in range(12):
            cluster.etcdctl(leader)("put", f"fill/{number}", stdin="x" * 1_000_000)
        shutil.rmtree(follower.data)
        follower.start()
        cluster.wait_healthy()
        cluster.etcdctl(follower)("put", "rotated", "after")

        watch.expect("PUT", "rotated", "after")
    wait_for_certificates(cluster)
    logs(follower, "receiving snapshot")
    assert cluster.etcdctl(follower)("get", "fill/5", "--consistency", "s")[1] == "x" * 1_000_000


def test_names_versions_and_cipher_suites_are_restricted_on_the_client_and_metrics_ports():
    suite = "ECDHE-ECDSA-AES256-GCM-SHA384"
    cluster = single(
        'max-version = "1.2"\ncipher-suites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"]\n'
        '[tls.client]\nallowed-common-names = ["root"]\n'
    )
    member = cluster.members[0]
    edit(cluster, 'metrics = "', 'metrics = "https://')
    member.is_healthy = lambda: get(member.metrics, cluster.ssl_context(), "/health") == "HTTP/1.1 200 OK"
    newer, other_suite = cluster.ssl_context(), cluster.ssl_context()
    newer.minimum_version = ssl.TLSVersion.TLSv1_3
    other_suite.set_ciphers("ECDHE-ECDSA-AES128-GCM-SHA256")
    with cluster:
        with connect(member.client, cluster.ssl_context()) as connection:
            assert connection.cipher()[:2] == (suite, "TLSv1.2")
        for port in (member.client, member.metrics):
            assert get(port, cluster.ssl_context("alice")).endswith("BAD_CERTIFICATE")
            assert get(port, newer).endswith("PROTOCOL_VERSION")
            assert get(port, other_suite).endswith("HANDSHAKE_FAILURE")
        logs(member, "its common name is not allowed")


@pytest.mark.parametrize(
    "file, content, cause",
    [
        ("a.key", None, "No such file"),
        ("ca.crt", "text", "valid certificates"),
        ("ca.crl", "text", "revocation list"),
    ],
)
def test_a_bad_file_at_the_start_is_named(file, content, cause):
    cluster = single()
    (cluster.certs / file).unlink()
    if content:
        (cluster.certs / file).write_text(content)

    done = subprocess.run(
        cluster.command(cluster.members[0]), cwd=cluster.directory, capture_output=True, text=True, timeout=60
    )
    cluster.close()

    assert done.returncode == 78 and re.search(f"certs/{file}: .*{cause}", done.stderr)


def test_peers_that_disagree_say_why_on_both_sides():
    cluster = Cluster(tls=True)
    a, b, c = cluster.members
    text = (cluster.directory / "cluster.conf").read_text()
    cluster.make_certs("--directory", "other")
    # b trusts the cluster's CA, but has its certificates from another one. c is plain.
    shutil.copy(cluster.certs / "ca.crt", cluster.directory / "other")
    (cluster.directory / "a.conf").write_text(text)
    (cluster.directory / "b.conf").write_text(text.replace(str(cluster.certs), "other"))
    (cluster.directory / "c.conf").write_text(text.replace("[tls]", '[tls]\nmode = "off"'))
    cluster.command = lambda m: [cluster.binary, "master", "--config", f"{m.name}.conf", "--name", m.name]
    with contextlib.closing(cluster):
        for member in cluster.members:
            member.start()

        logs(a, "unable to get local issuer certificate")
        logs(b, "the other side does not trust the CA of our certificate")
        logs(a, "the client does not use TLS")
        logs(c, "the peer requires TLS")


def restart_each(cluster):
    """Returns a load whose clients know all members, after it has run through the restarts."""
    with Load(cluster, clients=2, watchers=1, client=BalancedClient) as load:
        for member in cluster.members:
            wait_for_progress(load)
            assert member.stop() == 0
            member.start()
            cluster.wait_healthy()
        wait_for_progress(load)
    return load


@pytest.mark.slow
def test_a_plain_cluster_moves_to_tls_member_by_member_without_a_failed_request():
    with Cluster(config='[tls]\ndirectory = "certs"\nmode = "off"') as cluster:
        cluster.make_certs("--directory", "certs")
        for old, new in [("off", "optional"), ("optional", "preferred"), ("preferred", "required")]:
            edit(cluster, f'mode = "{old}"', f'mode = "{new}"')
            cluster.tls = old != "off"

            load = restart_each(cluster)

            assert [failure for client in load.clients for failure in client.failures] == []
            load.check()
        listed = cluster.etcdctl().json("member", "list")["members"]
        assert {url[:6] for m in listed for url in m["peerURLs"] + m["clientURLs"]} == {"https:"}
        Etcdctl(cluster.endpoints).fails("get", "a", "--dial-timeout", "200ms", "--command-timeout", "200ms")
