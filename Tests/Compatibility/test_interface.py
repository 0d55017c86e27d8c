"""What a release offered to scripts and operators is still offered."""

import os

import pytest

import interface
from cluster import ROOT, tern_binary
from local_cluster import RELEASES


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_released_configuration_starts_a_cluster_with_the_released_interface(release, tmp_path):
    released = set((release / "interface.txt").read_text().splitlines())
    configuration = (release / "cluster.conf").read_text()

    current = interface.describe(os.path.abspath(tern_binary()), ROOT, configuration, tmp_path)

    assert released
    broken = interface.incompatibilities(released, current)
    assert not broken, f"this build is incompatible with {release.name}:\n" + "\n".join(broken)


def test_only_losses_and_new_requirements_of_released_commands_are_incompatible():
    released = {"command tern up", "flag tern up --old", "required tern up: --relaxed"}
    current = {"command tern up", "required tern up: --new", "command tern add", "required tern add: --name"}

    assert interface.incompatibilities(released, current) == [
        "lost: flag tern up --old",
        "new: required tern up: --new",
    ]
