"""The binaries of earlier releases, which scripts/build-released builds."""

import os

from cluster import ROOT

VARIABLES = {"0.1.0": "TERN_RELEASED", "0.2.0": "TERN_RELEASED_0_2", "0.3.0": "TERN_RELEASED_0_3"}


def released(version):
    binary = os.path.abspath(os.environ.get(VARIABLES[version], ROOT / ".build/released" / version / "tern"))
    assert os.path.exists(binary), "run scripts/build-released"
    return binary
