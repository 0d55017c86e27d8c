"""The reference pages list what the program accepts."""

import re
import subprocess

import pytest

from cluster import ROOT, tern_binary

pytestmark = pytest.mark.tern


def test_the_flag_reference_is_current():
    command = [ROOT / "scripts/generate-flag-reference", "--check", tern_binary()]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr


def test_the_kubelets_configuration_keys_are_listed():
    files = (ROOT / "Sources/Node/KubeletHost/Configuration").glob("*.swift")
    switches = [s for file in files for s in re.findall(r"(?s)switch key \{.*?default:", file.read_text())]
    labels = re.findall(r'case ((?:"[\w.]+"(?:, )?)+)', "".join(switches))
    section = (ROOT / "docs/operating/nodes.md").read_text().split("## Configuration")[1].split("\n## ")[0]
    cells = re.findall(r"(?m)^\| (`.*?) \|", section)

    assert labels
    assert set(re.findall(r"[\w.]+", " ".join(cells))) == set(re.findall(r"[\w.]+", " ".join(labels)))
