import os
import subprocess

import pytest

from cluster import ROOT
from released_binaries import released


def package(script, dist, **environment):
    subprocess.run(
        [script],
        env={**os.environ, "DIST": str(dist), "COMPRESSION": "1", **environment},
        check=True,
    )
    return next(dist.glob("*.deb"))


@pytest.fixture(scope="session")
def deb(tmp_path_factory):
    return package(ROOT / "scripts/release/package", tmp_path_factory.mktemp("dist"))


@pytest.fixture(scope="session")
def previous_deb(tmp_path_factory):
    """Release 0.4.0, with the units and maintainer scripts of its own commit."""
    program, checkout = released("0.4.0"), tmp_path_factory.mktemp("previous")
    commit = (ROOT / ".build/released/0.4.0/commit").read_text().strip()
    files = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=True).stdout
    subprocess.run(["tar", "-x"], cwd=checkout, input=files, check=True)
    # The package has the licenses of the dependencies.
    (checkout / ".build").symlink_to(ROOT / ".build")
    # The script has this path in that commit.
    return package(checkout / "scripts/package", checkout / "dist", TERN=program)
