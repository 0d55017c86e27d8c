"""The reference pages list what the program accepts."""

import json
import re
import subprocess
from collections import Counter

import pytest

from cluster import ROOT, tern_binary

pytestmark = pytest.mark.tern


def test_the_flag_reference_is_current():
    command = [ROOT / "scripts/generate-flag-reference", "--check", tern_binary()]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr


def test_the_phrases_of_support_bundles_are_current():
    command = [ROOT / "scripts/generate-message-phrases", "--check"]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr


def test_the_kubelets_configuration_keys_are_listed():
    files = (ROOT / "Sources/Node/KubeletHost/Configuration").glob("*.swift")
    # The table lists what the kubelet reads, and this file names the keys that it does not.
    files = [file for file in files if file.name != "UnsupportedSettings.swift"]
    switches = [s for file in files for s in re.findall(r"(?s)switch key \{.*?default:", file.read_text())]
    labels = re.findall(r'case ((?:"[\w.]+"(?:, )?)+)', "".join(switches))
    section = (ROOT / "docs/reference/nodes.md").read_text().split("## Configuration")[1].split("\n## ")[0]
    cells = re.findall(r"(?m)^\| (`.*?) \|", section)

    assert labels
    assert set(re.findall(r"[\w.]+", " ".join(cells))) == set(re.findall(r"[\w.]+", " ".join(labels)))


def test_no_command_has_a_flag_twice():
    # ArgumentParser's own check of this is left out of the tests' build, because it repeats at each start.
    commands = [json.loads(subprocess.check_output([tern_binary(), "--experimental-dump-help"]))["command"]]

    for command in commands:
        commands += command.get("subcommands", [])
        arguments = command.get("arguments", [])
        names = Counter((name["kind"], name["name"]) for each in arguments for name in each.get("names", []))
        assert [name for name, count in names.items() if count > 1] == [], command["commandName"]
    assert len(commands) > 40
