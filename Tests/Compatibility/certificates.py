"""Makes a fixture's certificates valid at the time of the test, and changes nothing else in them."""

import base64
import functools
import re
import ssl
import subprocess
import time
from pathlib import Path

PEM = re.compile(r"-----BEGIN CERTIFICATE-----\n[^-]+-----END CERTIFICATE-----\n")
# A certificate in a kubeconfig.
EMBEDDED = re.compile(base64.b64encode(b"-----BEGIN CERTIFICATE--").decode() + r"[\w+/=]+")
# The field Validity of RFC 5280, section 4.1, as two UTCTime values.
VALIDITY = re.compile(rb"(\x17\x0d\d{12}Z){2}")
ECDSA_WITH_SHA256 = bytes.fromhex("300a06082a8648ce3d040302")
DAY = 24 * 3600
# From 2020 to the end of 2049, which is the last year of UTCTime.
LONG_VALIDITY = b"\x17\x0d200101000000Z\x17\x0d491231235959Z"


def utc_time(days_from_now: int) -> bytes:
    moment = time.gmtime(time.time() + days_from_now * DAY)
    return b"\x17\x0d" + time.strftime("%y%m%d%H%M%SZ", moment).encode()


def renewed(certificate: str, credentials: Path, validity: bytes) -> str:
    """`openssl x509` signs only self-signed certificates again, so this edits the DER encoding."""
    der = ssl.PEM_cert_to_DER_cert(certificate)
    # The certificate and its signed part are sequences whose lengths take two bytes.
    assert der[:2] == der[4:6] == b"\x30\x82"
    signed = der[4 : 8 + int.from_bytes(der[6:8])]
    signed, count = VALIDITY.subn(lambda _: validity, signed)
    assert count == 1
    key = credentials / ("front-proxy-ca.key" if b"front-proxy-ca" in signed else "ca.key")
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key], input=signed)
    content = signed + ECDSA_WITH_SHA256 + bytes([3, len(signature) + 1, 0]) + signature
    return ssl.DER_cert_to_PEM_cert(b"\x30\x82" + len(content).to_bytes(2) + content)


def renew(data: Path, *others: Path, validity: bytes | None = None) -> None:
    """Renews all certificates in these directories, with the CAs in `data`. Copies of one stay equal."""
    validity = validity or utc_time(-1) + utc_time(365)
    renew_once = functools.cache(lambda certificate: renewed(certificate, data / "kubernetes", validity))

    def in_base64(match: re.Match[str]) -> str:
        return base64.b64encode(renew_once(base64.b64decode(match[0]).decode()).encode()).decode()

    for file in (file for directory in (data, *others) for file in directory.rglob("*")):
        if file.suffix == ".crt" and file.parent == data / "certs":
            file.write_text(renewed(file.read_text(), file.parent, validity))
        # A kubelet renews its self-signed certificate by itself.
        elif file.suffix in (".crt", ".pem", ".conf") and file.name != "kubelet-self-signed.pem":
            text = PEM.sub(lambda match: renew_once(match[0]), file.read_text())
            file.write_text(EMBEDDED.sub(in_base64, text))
