"""The systemd units of the package."""

import re

from cluster import ROOT

GUARANTEED_POD = -997


def test_no_server_is_killed_for_memory_before_a_guaranteed_pod():
    files = (ROOT / "packaging/systemd").glob("*.service")
    units = [path for path in files if "Type=oneshot" not in path.read_text()]

    found = {path.name: re.findall(r"^OOMScoreAdjust=(.*)$", path.read_text(), re.M) for path in units}

    assert "tern-apiserver.service" in found
    assert [name for name, scores in found.items() if int((scores or [0])[-1]) > GUARANTEED_POD] == []
