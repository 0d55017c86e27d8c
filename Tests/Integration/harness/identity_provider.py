"""Signing keys and ID tokens of an OpenID Connect issuer, made with the openssl command."""

import base64
import json
import pathlib
import subprocess
from typing import Any

# Each curve's name and the bytes of one coordinate, by the size of its digest.
CURVES = {"256": ("P-256", 32), "384": ("P-384", 48), "512": ("P-521", 66)}


def openssl(*arguments: object, text: bytes = b"") -> bytes:
    return subprocess.run(
        ["openssl", *map(str, arguments)], input=text, capture_output=True, check=True
    ).stdout


def encoded(content: Any) -> str:
    content = content if isinstance(content, bytes) else json.dumps(content).encode()
    return base64.urlsafe_b64encode(content).decode().rstrip("=")


class SigningKey:
    """A new key for `algorithm`, such as RS256 or ES384. `jwk` is its public part."""

    def __init__(self, directory: pathlib.Path, name: str, algorithm: str) -> None:
        self.file, self.name, self.algorithm = directory / f"{name}.key", name, algorithm
        if algorithm.startswith("ES"):
            curve, width = CURVES[algorithm[2:]]
            openssl(
                "genpkey", "-algorithm", "EC", "-pkeyopt", f"ec_paramgen_curve:{curve}", "-out", self.file
            )
            point = openssl("pkey", "-in", self.file, "-pubout", "-outform", "DER")[-2 * width :]
            numbers = {"kty": "EC", "crv": curve, "x": encoded(point[:width]), "y": encoded(point[width:])}
        else:
            openssl("genpkey", "-algorithm", "RSA", "-out", self.file)
            modulus = openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().split("=")[1]
            numbers = {"kty": "RSA", "n": encoded(bytes.fromhex(modulus)), "e": "AQAB"}
        self.jwk = {"kid": name, "use": "sig", **numbers}

    def token(self, claims: dict[str, Any], **header: Any) -> str:
        """Claims and header fields that are `...` are left out."""
        header = {"alg": self.algorithm, "kid": self.name, **header}
        parts = ({key: value for key, value in part.items() if value is not ...} for part in (header, claims))
        signed = ".".join(map(encoded, parts))
        family, bits = header["alg"][:2], header["alg"][2:]
        padding = ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] * (family == "PS")
        signature = openssl("dgst", f"-sha{bits}", "-sign", self.file, *padding, text=signed.encode())
        if family == "ES":
            lines = openssl("asn1parse", "-inform", "DER", text=signature).decode().splitlines()[1:]
            signature = b"".join(int(line.split(":")[-1], 16).to_bytes(CURVES[bits][1]) for line in lines)
        return f"{signed}.{encoded(signature)}"
