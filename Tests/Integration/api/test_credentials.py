"""Keys, certificates and tokens of an API server: what it accepts, rejects, reloads and renews."""

import base64
import contextlib
import hashlib
import json
import socket
import ssl
import subprocess

import pytest

from cluster import Cluster, free_ports, tern_binary
from kube import Kube, trusting
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

CORE = "/api/v1/namespaces"
KEY_TYPES = {
    "P-256": ["EC", "-pkeyopt", "ec_paramgen_curve:P-256"],
    "P-384": ["EC", "-pkeyopt", "ec_paramgen_curve:P-384"],
    "P-521": ["EC", "-pkeyopt", "ec_paramgen_curve:P-521"],
    "Ed25519": ["ED25519"],
}


def openssl(*arguments, input=None):
    return subprocess.run(["openssl", *arguments], input=input, capture_output=True, check=True).stdout


def new_key(path, kind="P-256"):
    openssl("genpkey", "-algorithm", *KEY_TYPES[kind], "-out", path)
    return path


def self_signed(directory, name, kind="P-256"):
    certificate, key = directory / f"{name}.crt", new_key(directory / f"{name}.key", kind)
    openssl("req", "-x509", "-key", key, "-subj", f"/CN={name}", "-days", "400", "-out", certificate)
    return certificate, key


def issue(ca, key, subject, days):
    """Returns a certificate in PEM. It has expired if `days` is 0."""
    request = openssl("req", "-new", "-key", key, "-subj", subject)
    signer = ["-CA", ca.with_suffix(".crt"), "-CAkey", ca.with_suffix(".key"), "-set_serial", "1"]
    return openssl("x509", "-req", *signer, "-days", str(days), input=request)


def served(replica):
    return ssl.get_server_certificate(("127.0.0.1", replica.port))


def who_is(client, token=None):
    """Returns the user's name, or the message of the rejection."""
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    path = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
    response = client.send("POST", path, {}, headers=headers)
    body = response["body"]
    return body["status"]["userInfo"]["username"] if response["code"] == 201 else body["message"]


def decoded(part):
    return base64.urlsafe_b64decode(part + "==")


@pytest.fixture(scope="module")
def masters():
    with Cluster(size=1) as masters:
        yield masters


@pytest.fixture(scope="module")
def kube(masters):
    """Its CA has an Ed25519 key, and was there before the server."""
    tokens = masters.directory / "tokens.csv"
    tokens.write_bytes("\ufefffirst,ann,1\r\n".encode())
    options = [
        f"--token-auth-file={tokens}",
        "--service-cluster-ip-range=10.43.0.0/16",
        "--etcd-compaction-interval=5m0s",
    ]
    kube = Kube(masters=masters, options=options)
    kube.credentials.mkdir()
    self_signed(kube.credentials, "ca", "Ed25519")
    with kube:
        yield kube


def client(kube, *certificate):
    return Client(kube.replicas[0], trusting(kube.credentials, *certificate))


def test_the_serving_certificate_names_the_service_ip(kube):
    with socket.create_connection(("127.0.0.1", kube.replicas[0].port)) as connection:
        with trusting(kube.credentials).wrap_socket(connection, server_hostname="10.43.0.1") as tls:
            assert ("IP Address", "10.96.0.1") not in tls.getpeercert()["subjectAltName"]


def test_the_token_file_is_reloaded_unless_it_is_broken(kube):
    tokens, anybody = kube.directory / "tokens.csv", client(kube)
    assert who_is(anybody, "first") == "ann"

    tokens.write_text('second,bo,2,"dev\n')
    eventually(lambda: "line 1: a quote is never closed" in kube.replicas[0].log.read_text())
    assert who_is(anybody, "first") == "ann"

    tokens.write_text("second,bo,2\n")
    eventually(lambda: who_is(anybody, "second") == "bo")
    assert who_is(anybody, "first") == "Unauthorized"


@pytest.mark.parametrize("curve, algorithm, width", [("P-384", "ES384", 48), ("P-521", "ES512", 66)])
def test_the_service_account_key_is_reloaded(kube, tmp_path, curve, algorithm, width):
    admin = Client(kube.replicas[0])
    eventually(lambda: admin.send("GET", f"{CORE}/default/serviceaccounts/default")["code"] == 200)

    def token():
        path = f"{CORE}/default/serviceaccounts/default/token"
        return admin.done("POST", path, {"spec": {}})["status"]["token"]

    old = token()
    assert who_is(client(kube), old) == "system:serviceaccount:default:default"

    key = new_key(kube.credentials / "sa.key", curve)

    eventually(lambda: json.loads(decoded(token().split(".")[0]))["alg"] == algorithm)
    new = token()
    assert who_is(client(kube), new) == "system:serviceaccount:default:default"
    assert who_is(client(kube), old) == "Unauthorized"
    (published,) = json.loads(admin.read("/openid/v1/jwks"))["keys"]
    assert (published["crv"], published["alg"], len(decoded(published["x"]))) == (curve, algorithm, width)
    # OpenSSL verifies the signature with the digest that the algorithm names.
    signed, _, signature = new.rpartition(".")
    r, s = decoded(signature)[:width].hex(), decoded(signature)[width:].hex()
    (tmp_path / "asn1").write_text(f"asn1=SEQUENCE:pair\n[pair]\nr=INTEGER:0x{r}\ns=INTEGER:0x{s}\n")
    openssl("asn1parse", "-genconf", tmp_path / "asn1", "-out", tmp_path / "signature")
    digest = hashlib.new("sha" + algorithm[2:], signed.encode()).digest()
    openssl("pkeyutl", "-verify", "-inkey", key, "-sigfile", tmp_path / "signature", input=digest)


def test_an_expired_client_certificate_is_named(kube, tmp_path):
    key = new_key(tmp_path / "bo.key")
    (tmp_path / "bo.crt").write_bytes(issue(kube.credentials / "ca", key, "/CN=bo", days=0))
    bo, cause = client(kube, tmp_path / "bo.crt", key), 'the client certificate "bo" expired at 2'

    eventually(lambda: cause in who_is(bo) and cause in kube.replicas[0].log.read_text())


def test_a_certificate_that_is_due_is_renewed_while_running(kube):
    file, key = kube.credentials / "apiserver.crt", kube.credentials / "apiserver.key"
    before, due = served(kube.replicas[0]), issue(kube.credentials / "ca", key, "/CN=kube-apiserver", days=1)

    file.write_bytes(due)

    eventually(lambda: served(kube.replicas[0]) == file.read_text() not in (before, due.decode()))
    openssl("x509", "-in", file, "-checkend", str(300 * 86400))


def test_the_client_ca_is_reloaded_and_published(kube, tmp_path):
    file, admin = kube.credentials / "ca.crt", Client(kube.replicas[0])
    other, _ = self_signed(tmp_path, "other")
    key = new_key(tmp_path / "cy.key")
    (tmp_path / "cy.crt").write_bytes(issue(other, key, "/CN=cy", days=9))
    cy, original = client(kube, tmp_path / "cy.crt", key), file.read_text()
    assert who_is(cy) == "Unauthorized"

    def published(namespace, name, field):
        return admin.read(f"{CORE}/{namespace}/configmaps/{name}").get("data", {}).get(field)

    file.write_text(both := original + other.read_text())
    eventually(lambda: who_is(cy) == "cy")
    eventually(lambda: published("default", "kube-root-ca.crt", "ca.crt") == both)
    name = "extension-apiserver-authentication"
    eventually(lambda: published("kube-system", name, "client-ca-file") == both)

    file.write_text(original)
    eventually(lambda: who_is(cy) == "Unauthorized")


def command(masters, port, *flags):
    address = ["--bind-address=127.0.0.1", f"--secure-port={port}"]
    return [tern_binary(), "apiserver", f"--etcd-servers={masters.endpoints}", *address, *flags]


def test_a_server_without_a_client_ca_serves_and_reloads_its_certificate(masters, tmp_path):
    certificate, key = self_signed(tmp_path, "server", "Ed25519")
    (port,) = free_ports(1)

    def is_served():
        with contextlib.suppress(OSError):
            return ssl.get_server_certificate(("127.0.0.1", port)) == certificate.read_text()

    flags = [f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", "--no-controllers"]
    with subprocess.Popen(command(masters, port, *flags)) as server:
        try:
            eventually(is_served)
            self_signed(tmp_path, "server", "P-384")
            eventually(is_served)
        finally:
            server.kill()


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    directory = tmp_path_factory.mktemp("files")
    _, key = self_signed(directory, "a")
    new_key(directory / "ed25519.key", "Ed25519")
    (directory / "expired.crt").write_bytes(issue(directory / "a", key, "/CN=old", days=0))
    (directory / "tokens.csv").write_text('a,ann,1\nb,bo,2,"dev\n')
    openssl("pkey", "-in", key, "-aes128", "-passout", "pass:secret", "-out", directory / "encrypted.key")
    return directory


@pytest.mark.parametrize(
    "flag, code, cause",
    [
        ("--tls-cert-file=expired.crt", 1, "expired.crt expired at"),
        ("--tls-private-key-file=ed25519.key", 1, "ed25519.key does not match the certificate a.crt"),
        ("--tls-private-key-file=encrypted.key", 1, "encrypted.key: the private key is encrypted"),
        ("--client-ca-file=a.key", 1, "a.key: data does not contain any valid certificates"),
        ("--client-ca-file=.", 1, "cannot read .: Is a directory"),
        ("--service-account-key-file=missing", 1, "cannot read missing: No such file"),
        ("--service-account-signing-key-file=ed25519.key", 1, "ed25519.key: service account keys must be"),
        ("--token-auth-file=tokens.csv", 1, "tokens.csv: line 2: a quote is never closed"),
        ("--kubelet-client-key=a.key", 64, "must be given together"),
        ("--service-cluster-ip-range=10.96.0.0/33", 64, "'10.96.0.0/33' is not a CIDR range"),
        ("--service-cluster-ip-range=10.96.0.0/24,10.97.0.0/24", 64, "an IPv4 range and an IPv6 range"),
        ("--service-node-port-range=x-30000-32767", 64, "expected a port range"),
        ("--secure-port=70000", 64, "between 0 and 65535"),
        ("--advertise-address=127.0.0.256", 64, "expected an IP address"),
        ("--threads=0", 64, "between 1 and 1024"),
        ("--shutdown-delay-duration=-5s", 64, "'-5s' is invalid"),
    ],
)
def test_a_bad_flag_stops_the_server_with_the_cause(masters, files, flag, code, cause):
    flags = ["--tls-cert-file=a.crt", "--tls-private-key-file=a.key", flag]

    done = subprocess.run(
        command(masters, *free_ports(1), *flags), cwd=files, capture_output=True, text=True, timeout=60
    )

    assert (done.returncode, cause in done.stderr) == (code, True), done.stderr
