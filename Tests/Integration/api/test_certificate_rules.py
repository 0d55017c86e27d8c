"""Which certificates a webhook, and a client of the API server or the store, may have. The deep tests show
the same ones to kubectl, which proves that the verdicts are Go's."""

import base64
import contextlib
import dataclasses
import functools
import http.client
import os
import shutil
import ssl
import subprocess

import pytest

from cluster import Cluster
from kube import KUBECTL, Kube
from webhook_server import WebhookServer, allow, call_through_admission

pytestmark = pytest.mark.tern

CA = "basicConstraints=critical,CA:TRUE"
IP = "subjectAltName=IP:127.0.0.1"
NO_IDS = "subjectKeyIdentifier=none authorityKeyIdentifier=none"
EXPLICIT = f"{CA} policyConstraints=critical,requireExplicitPolicy:0 certificatePolicies=1.2.3"
KEYS = {
    "p256": "EC -pkeyopt ec_paramgen_curve:P-256",
    "rsa1024": "RSA -pkeyopt rsa_keygen_bits:1024",
    "rsa768": "RSA -pkeyopt rsa_keygen_bits:768",
    "ed25519": "ed25519",
}


@dataclasses.dataclass
class Link:
    """A certificate that the one before it signs. The first is a root, and roots are trusted by default."""

    extensions: str
    subject: str = ""
    key: str = "p256"
    options: str = ""
    is_root: bool = False
    is_trusted: bool | None = None


ACCEPTED = {
    "named-like-its-ca": [Link(CA, "same"), Link(f"{IP} {NO_IDS}", "same")],
    "all-named-alike": [Link(CA, "same"), Link(f"{CA} {NO_IDS}", "same"), Link(f"{IP} {NO_IDS}", "same")],
    "two-cas-named-alike": [Link(CA, "ca"), Link(CA, "ca", is_root=True), f"{IP} {NO_IDS}"],
    "wrong-key-identifier": [CA, f"{IP} authorityKeyIdentifier=DER:3003800101"],
    "any-usage": [f"{own} extendedKeyUsage=anyExtendedKeyUsage" for own in (CA, IP)],
    "odd-key-usage": [CA, f"{IP} keyUsage=critical,keyCertSign nsCertType=email"],
    "rsa-1024": [
        Link(CA, key="rsa1024"),
        Link(IP, key="rsa1024", options="-sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest"),
    ],
    "ed25519": [Link(CA, key="ed25519"), Link(IP, key="ed25519")],
    "sha1-root": [Link(CA, options="-sha1"), IP],
    "trusted-leaf": [Link(CA, is_trusted=False), Link(IP, is_trusted=True)],
    "trusted-intermediate": [Link(CA, is_trusted=False), Link(CA, is_trusted=True), IP],
    "common-name-outside-constraint": [
        f"{CA} nameConstraints=critical,permitted;DNS:a.test",
        Link(IP, "b.test"),
    ],
    "required-policy": [CA, EXPLICIT, f"{IP} certificatePolicies=1.2.3"],
}
REFUSED = {
    "namesake-of-the-ca": [Link(CA, "ca"), Link(CA, "ca", is_root=True, is_trusted=False), f"{IP} {NO_IDS}"],
    "self-signed-namesake": [Link(CA, "ca"), Link(f"{IP} {NO_IDS}", "ca", is_root=True, is_trusted=False)],
    "expired": [CA, Link(IP, options="-days -1")],
    "expired-ca": [Link(CA, options="-days -1"), IP],
    "issued-by-a-leaf": [CA, IP, IP],
    "issued-by-version-1": [CA, NO_IDS, IP],
    "root-is-no-ca": ["keyUsage=keyCertSign", IP],
    "ca-may-not-sign": [f"{CA} keyUsage=digitalSignature", IP],
    "path-too-long": [f"{CA},pathlen:0", CA, IP],
    "other-usage": [CA, f"{IP} extendedKeyUsage=codeSigning"],
    "ca-for-other-usage": [f"{CA} extendedKeyUsage=codeSigning", IP],
    "unknown-critical-extension": [CA, f"{IP} 1.2.3=critical,DER:0500"],
    "outside-constraint": [f"{CA} nameConstraints=permitted;DNS:a.test", f"{IP},DNS:b.test"],
    "missing-policy": [CA, EXPLICIT, IP],
    "sha1": [CA, Link(IP, options="-sha1")],
    "rsa-768": [CA, Link(IP, key="rsa768")],
    "rsa-768-ca": [Link(CA, key="rsa768"), IP],
}
CASES = {**ACCEPTED, **REFUSED}


def openssl(directory, command):
    # Reading the system's CAs would take most of the time.
    environment = {**os.environ, "SSL_CERT_FILE": os.devnull}
    return subprocess.check_output(["openssl", *command.split()], cwd=directory, env=environment)


@functools.cache
def key_file(directory, kind, place):
    openssl(directory, f"genpkey -quiet -algorithm {KEYS[kind]} -out {kind}-{place}")
    return directory / f"{kind}-{place}"


def issue(directory, name):
    """Writes NAME.ca with what is trusted, and NAME.pem with the chain and its key."""
    trusted, chain, issuer = b"", b"", ""
    for place, given in enumerate(CASES[name]):
        link = Link(given) if isinstance(given, str) else given
        key, is_root = key_file(directory, link.key, place), link.is_root or place == 0
        (directory / "extensions").write_text(link.extensions.replace(" ", "\n"))
        signer = f"-key {key}" if is_root else f"-force_pubkey {public_file(key)} {issuer}"
        subject = f"/OU={name}/CN={link.subject or place}"
        pem = openssl(directory, f"x509 -new -subj {subject} {signer} -extfile extensions {link.options}")
        (directory / "issuer").write_bytes(pem)
        issuer, chain = f"-CA issuer -CAkey {key}", pem if is_root else pem + chain
        if is_root if link.is_trusted is None else link.is_trusted:
            trusted += pem
    (directory / f"{name}.ca").write_bytes(trusted)
    (directory / f"{name}.pem").write_bytes(chain + key.read_bytes())
    return trusted


@functools.cache
def public_file(key):
    openssl(key.parent, f"pkey -in {key} -pubout -out {key}.pub")
    return f"{key}.pub"


@pytest.fixture(scope="module")
def files(tmp_path_factory):
    directory = tmp_path_factory.mktemp("certificates")
    (directory / "all.ca").write_bytes(b"".join(issue(directory, name) for name in CASES))
    return directory


@pytest.fixture(scope="module")
def store(files):
    cluster = Cluster(size=1, tls=True)
    with (cluster.certs / "ca.crt").open("ab") as bundle:
        bundle.write((files / "all.ca").read_bytes())
    with cluster:
        yield cluster


@pytest.fixture(scope="module")
def kube(files):
    with Kube(options=["--no-controllers"]) as kube:
        bundle = files / "clients.ca"
        bundle.write_bytes((kube.credentials / "ca.crt").read_bytes() + (files / "all.ca").read_bytes())
        kube.options.append(f"--client-ca-file={bundle}")
        kube.replicas[0].kill()
        kube.replicas[0].start()
        kube.wait_ready(kube.replicas[0])
        kube.barrier()
        yield kube


@pytest.fixture(scope="module")
def webhook():
    with WebhookServer({"*": allow}) as server:
        yield server


def presenting(pem, protocol):
    tls = ssl.SSLContext(protocol)
    tls.set_ciphers("DEFAULT:@SECLEVEL=0")
    tls.load_cert_chain(pem)
    return tls


def serve(webhook, pem):
    webhook.stop()
    webhook.tls = presenting(pem, ssl.PROTOCOL_TLS_SERVER)
    webhook.start()


def status(port, ca, pem, path):
    """None if the handshake fails."""
    tls = presenting(pem, ssl.PROTOCOL_TLS_CLIENT)
    tls.load_verify_locations(ca)
    connection = http.client.HTTPSConnection("127.0.0.1", port, timeout=30, context=tls)
    with contextlib.closing(connection), contextlib.suppress(ssl.SSLError, ConnectionError):
        connection.request("GET", path)
        return connection.getresponse().status
    return None


@pytest.mark.parametrize("name", CASES)
def test_every_verifier_has_the_same_verdict(files, store, kube, webhook, name):
    pem, bundle = files / f"{name}.pem", base64.b64encode((files / f"{name}.ca").read_bytes()).decode()
    serve(webhook, pem)

    failure = call_through_admission(kube, {"url": webhook.url, "caBundle": bundle})
    at_api = status(kube.replicas[0].port, kube.credentials / "ca.crt", pem, "/api")
    at_store = status(store.members[0].client, store.certs / "ca.crt", pem, "/version")

    if name in ACCEPTED:
        assert (failure, at_api, at_store) == ("", 200, 200)
    else:
        assert "tls: " in failure
        assert (at_api, at_store) == (401, None)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["named-like-its-ca", "any-usage", "rsa-1024"])
def test_the_store_serves_with_it(files, name):
    cluster = Cluster(size=1, tls=True)
    for suffix in ("crt", "key"):
        shutil.copyfile(files / f"{name}.pem", cluster.certs / f"a.{suffix}")
    with (cluster.certs / "ca.crt").open("ab") as bundle:
        bundle.write((files / f"{name}.ca").read_bytes())

    with cluster:
        assert cluster.etcdctl(cluster.members[0])("put", "a", "b") == ["OK"]


@pytest.mark.slow
@pytest.mark.parametrize("name", CASES)
def test_go_agrees(files, webhook, name):
    serve(webhook, files / f"{name}.pem")
    flags = [
        "--kubeconfig=/dev/null",
        f"--server={webhook.url}",
        f"--certificate-authority={files}/{name}.ca",
    ]

    done = subprocess.run(
        [KUBECTL, *flags, "--token=t", "get", "--raw=/"], capture_output=True, text=True, check=False
    )

    assert done.returncode == 0 if name in ACCEPTED else "tls: " in done.stderr, done.stderr
