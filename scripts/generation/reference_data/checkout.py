"""A Kubernetes source checkout, which is only read."""

import dataclasses
import json
import re
from pathlib import Path
from typing import Any

VERSION = "1.36"
STAGING = "staging/src/k8s.io"

JSONObject = dict[str, Any]


class CheckoutError(Exception):
    """A file of the checkout is missing, or does not have the expected form."""


@dataclasses.dataclass(frozen=True)
class Checkout:
    root: Path

    def bytes(self, path: str) -> bytes:
        try:
            return (self.root / path).read_bytes()
        except OSError as error:
            raise CheckoutError(f"cannot read {self.root / path}: {error.strerror}") from error

    def text(self, path: str) -> str:
        return self.bytes(path).decode(errors="replace")

    def json(self, path: str) -> JSONObject:
        try:
            document = json.loads(self.text(path))
        except ValueError as error:
            raise CheckoutError(f"{self.root / path} is not JSON: {error}") from error
        if not isinstance(document, dict):
            raise CheckoutError(f"{self.root / path} is not a JSON object")
        return document

    def glob(self, pattern: str) -> list[str]:
        """Returns the matching paths in order. There must be at least one."""
        paths = sorted(str(path.relative_to(self.root)) for path in self.root.glob(pattern))
        if not paths:
            raise CheckoutError(f"no file matches {self.root / pattern}")
        return paths

    def check_version(self) -> None:
        path = f"{STAGING}/component-base/version/base.go"
        match = re.search(r'DefaultKubeBinaryVersion\s*=\s*"([^"]+)"', self.text(path))
        if not match:
            raise CheckoutError(f"{self.root / path} names no version")
        if match[1] != VERSION:
            raise CheckoutError(f"{self.root} is Kubernetes {match[1]}")
