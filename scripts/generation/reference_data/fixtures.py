"""Upstream's test fixtures, which are copied unchanged: the golden objects and the bootstrap RBAC policy."""

from pathlib import Path

from .checkout import STAGING, Checkout

GOLDENS = f"{STAGING}/api/testdata/HEAD"
POLICY = "plugin/pkg/auth/authorizer/rbac/bootstrappolicy/testdata"


def golden_names() -> list[str]:
    lines = Path(__file__).with_name("goldens.txt").read_text().splitlines()
    rows = [line.split() for line in lines if not line.startswith("#")]
    return [f"{group_version}.{kind}" for group_version, *kinds in rows for kind in kinds]


def goldens(checkout: Checkout) -> dict[str, bytes]:
    files = [f"{name}.{extension}" for name in golden_names() for extension in ("json", "pb")]
    return {file: checkout.bytes(f"{GOLDENS}/{file}") for file in files}


def policy(checkout: Checkout) -> dict[str, bytes]:
    return {Path(path).name: checkout.bytes(path) for path in checkout.glob(f"{POLICY}/*.yaml")}
