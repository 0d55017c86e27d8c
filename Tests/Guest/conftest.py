import os
import subprocess

import pytest

from cluster import ROOT


@pytest.fixture(scope="session")
def deb(tmp_path_factory):
    dist = tmp_path_factory.mktemp("dist")
    subprocess.run([ROOT / "scripts/package"], env={**os.environ, "DIST": str(dist)}, check=True)
    return next(dist.glob("*.deb"))
