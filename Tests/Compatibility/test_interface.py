"""What a release offered to scripts and operators is still offered."""

import os

import pytest

import interface
from cluster import ROOT, tern_binary
from local_cluster import RELEASES, LocalCluster

# A release offers all that earlier ones did, so the latest has the most facts.
*EARLIER, LATEST = sorted(RELEASES, key=lambda release: (release / "interface.txt").stat().st_size)


@pytest.fixture(scope="module")
def current(tmp_path_factory):
    """The facts of this build, from a cluster with the latest release's configuration."""
    configuration = (LATEST / "cluster.conf").read_text()
    directory = tmp_path_factory.mktemp("interface")
    return interface.describe(os.path.abspath(tern_binary()), ROOT, configuration, directory)


@pytest.mark.parametrize("release", EARLIER, ids=lambda release: release.name)
def test_earlier_configuration_starts_a_cluster(release, tmp_path):
    cluster = LocalCluster(os.path.abspath(tern_binary()), tmp_path)

    with cluster.running((release / "cluster.conf").read_text()):
        assert cluster.kubectl("get", "--raw=/readyz") == "ok"


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
def test_released_interface_is_offered(release, current):
    released = set((release / "interface.txt").read_text().splitlines())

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
