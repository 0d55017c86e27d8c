"""A master starts from the files that a release left: its own, an archive, or an unfinished recovery."""

import pytest

import archives
import interface
import machine_data
from local_cluster import releases_with
from machine_cluster import MachineCluster
from machine_data import MASTER
from polling import eventually
from real_nodes import obstacle

pytestmark = pytest.mark.skipif(obstacle() is not None, reason=str(obstacle()))


def wait_for_success(action):
    return eventually(action, 120, interval=0.5, ignoring=(AssertionError,))


def each_release_with(fixture):
    return pytest.mark.parametrize("release", releases_with(fixture), ids=lambda release: release.name)


def assert_continues_archive(cluster, released):
    """A period grows only by changes of its timeline that follow without a gap, whatever the date is."""
    index, last = len(released) - 1, released[-1]
    wait_for_success(lambda: machine_data.periods(cluster)[index]["lastRevision"] > last["lastRevision"])
    assert machine_data.periods(cluster)[index]["from"] == last["from"]


def assert_prunes_only_the_removed_addon(cluster, archived):
    released = archived["state"]
    remaining = {name: "applied" for name in archived.get("addons", ["kept.yaml"]) if name != "removed.yaml"}
    wait_for_success(lambda: machine_data.addon_states(cluster) == remaining)
    assert cluster.kubectl("get configmap removed --ignore-not-found") == ""
    assert cluster.kubectl("get configmap kept -o jsonpath={.metadata.uid}") == released["ConfigMap/kept"][0]


def assert_restores_each_timeline_to_its_last_hash(cluster, periods):
    for period in periods:
        flags = f"{machine_data.ARCHIVE_ARGUMENTS} --timeline {period['timeline']}"
        report = machine_data.report(cluster, f"snapshot fetch {flags} /run/{period['timeline']}.db")
        assert report["verifiedRevision"] == report["snapshot"]["revision"] == period["lastRevision"]


@each_release_with("machine")
def test_released_master_keeps_its_keys_objects_and_volumes_and_runs_a_new_pod(release):
    expected = archives.expectation(release / "machine")
    with MachineCluster(masters=0) as cluster:
        machine_data.install(release, cluster)
        # Only the release's records still tell that this master had the file, and which objects were in it.
        cluster.hosts.run([MASTER], f"rm -f {machine_data.ADDON_FOLDER}/removed.yaml")

        cluster.hosts.run([MASTER], "systemctl enable --now tern")

        # This passes the floating address, the API server, the kubelet, DNS and the proxy.
        page = wait_for_success(lambda: cluster.kubectl("exec db-0 -- timeout 2 wget -qO- http://db"))
        assert page.strip() == "db-0"
        state = machine_data.observe(cluster)
        assert {key: state.get(key) for key in expected["state"]} == expected["state"]
        if (release / "archive").exists():
            archived = archives.expectation(release / "archive")
            assert_continues_archive(cluster, archived["periods"])
            assert_prunes_only_the_removed_addon(cluster, archived)
        facts = set(machine_data.describe(cluster))
        assert interface.incompatibilities(set(expected["interface"]), facts) == []

        cluster.kubectl("create deployment new --image=localhost/tern-demo")
        cluster.kubectl("rollout status deployment/new --timeout=2m")


@each_release_with("archive")
def test_released_archive_restores_objects_and_addons(release):
    expected = archives.expectation(release / "archive")
    with MachineCluster(masters=0) as cluster:
        machine_data.add_machine(cluster)
        machine_data.extract(release / "archive", cluster)
        for period, released in zip(machine_data.periods(cluster), expected["periods"], strict=True):
            assert period.items() >= released.items()
        if len(expected["periods"]) > 1:
            assert_restores_each_timeline_to_its_last_hash(cluster, expected["periods"])

        cluster.hosts.run([MASTER], f"tern init --restore {machine_data.ARCHIVE_ARGUMENTS}")

        assert machine_data.observe_restorable(cluster) == expected["state"]
        # This machine lacks the add-on's file, so the object returns from the Secret that the release wrote.
        cluster.kubectl("delete configmap kept --wait=false")
        assert (
            wait_for_success(lambda: cluster.kubectl("get configmap kept -o jsonpath={.data.addon}"))
            == "kept"
        )
        if "addons" in expected:
            name = machine_data.NAMESPACED_ADDON
            cluster.kubectl(f"delete configmap {name} --namespace {name} --wait=false")
            wait_for_success(lambda: cluster.kubectl(f"get configmap {name} --namespace {name}"))


@each_release_with("recovery")
def test_recovery_that_a_release_has_begun_is_finished_from_its_backup(release):
    expected = archives.expectation(release / "recovery")
    with MachineCluster(masters=0) as cluster:
        machine_data.install(release, cluster)
        machine_data.extract(release / "recovery", cluster)
        cluster.hosts.run([MASTER], f"rm -r /var/lib/tern/{MASTER}")

        report = machine_data.report(cluster, "recover --yes")

        assert report["backup"] == expected["backup"]
        assert machine_data.observe_restorable(cluster) == expected["state"]
