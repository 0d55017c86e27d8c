"""The paths in scripts that the docs and the Makefile name."""

import re

from cluster import ROOT

# A full stop at the end belongs to the sentence.
SCRIPT_PATH = re.compile(r"\bscripts/[\w./-]*\w")


def test_every_named_path_exists():
    files = [ROOT / "Makefile", *ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md")]
    named = {(file, path) for file in files for path in SCRIPT_PATH.findall(file.read_text())}

    assert named
    assert [f"{file}: {path}" for file, path in sorted(named) if not (ROOT / path).exists()] == []


def test_every_link_leads_into_a_folder_and_keeps_the_name():
    links = [path for path in (ROOT / "scripts").iterdir() if path.is_symlink()]

    assert [link for link in links if not link.exists() or link.readlink().parts[1:] != (link.name,)] == []
