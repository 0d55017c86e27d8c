"""`tern doctor` and `tern recover` choose among the surviving copies by revision, never by date."""

import json

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

MASTER = "master-1"
SNAPSHOTS = "/var/lib/tern/snapshots"


def create(cluster, name):
    """Returns the revision."""
    return int(cluster.kubectl(f"create configmap {name} -o jsonpath={{.metadata.resourceVersion}}"))


def quorum_finding(cluster, host, key):
    def look():
        return [each for each in cluster.errors(host) if each["check"] == "quorum" and key in each]

    return eventually(look, 90, interval=1)[0]


def lose_data(cluster):
    cluster.hosts.run([MASTER], f"systemctl stop tern; rm -r /var/lib/tern/{MASTER}; systemctl start tern")
    return quorum_finding(cluster, MASTER, "command")


def schedule(cluster, folder):
    script = f"echo secret >passphrase; tern backup schedule file://{folder} --passphrase-file passphrase"
    folder.mkdir()
    cluster.hosts.run([MASTER], script)


def wait_until_archived(cluster, folder, revision):
    def last():
        listing = cluster.hosts.run([MASTER], f"tern backup list file://{folder} --output json || true")
        return json.loads(listing)["periods"][-1]["lastRevision"]

    eventually(lambda: last() >= revision, 90, interval=1, ignoring=(ValueError, IndexError))


def test_an_only_master_goes_on_from_its_best_backup_snapshot_or_archive():
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts = cluster.hosts
        snapshots = hosts.path(MASTER, SNAPSHOTS)
        eventually(lambda: list(snapshots.glob("*-r???*.db")), 60, "a snapshot at revision 100 or later")

        # Given snapshots from next year, a corrupt one with a high revision, and a backup that has more.
        hosts.run([MASTER], f"touch -d 'next year' {SNAPSHOTS}/*.db")
        (snapshots / f"{MASTER}-20990101T000000.000Z-r999999.db").write_bytes(bytes(8192))
        create(cluster, "saved")
        hosts.run([MASTER], "tern backup save /run/saved.backup")
        assert "ahead of this machine's clock" in hosts.run([MASTER], "tern doctor || true")

        finding = lose_data(cluster)
        assert "r999999.db cannot be used" in finding["remedy"] and "would lose" in finding["remedy"]
        hosts.run([MASTER], finding["command"], timeout=600)
        cluster.kubectl("get configmap saved")

        # Given that the ended history has the snapshot with the highest revision, as far as names tell.
        eventually(lambda: list(snapshots.glob("*-r??????????*.db")), 60, "a snapshot after the recovery")
        (present,) = snapshots.glob("*-r??????????*.db")
        next(snapshots.glob("*-r???.db")).rename(snapshots / f"{MASTER}-20990101T000000.000Z-r{1 << 50}.db")

        finding = lose_data(cluster)
        assert present.name in finding["command"]
        hosts.run([MASTER], finding["command"], timeout=600)
        assert create(cluster, "above") > 1 << 50

        # Given an archive whose schedule no snapshot has.
        schedule(cluster, hosts.directory / "archive")
        wait_until_archived(cluster, hosts.directory / "archive", create(cluster, "archived"))

        hosts.run([MASTER], lose_data(cluster)["command"], timeout=600)
        cluster.kubectl("get configmap saved above archived")


def test_a_survivor_that_is_behind_the_archive_goes_on_from_the_archive():
    with MachineCluster(masters=3) as cluster:
        hosts, folder = cluster.hosts, cluster.hosts.directory / "archive"
        schedule(cluster, folder)
        wait_until_archived(cluster, folder, create(cluster, "early"))
        hosts.run(["master-3"], "systemctl stop tern")
        late = eventually(lambda: create(cluster, "late"), 60, ignoring=(AssertionError,))
        wait_until_archived(cluster, folder, late)
        cluster.destroy("master-1")
        cluster.destroy("master-2")

        assert f"--snapshot 'file://{folder}'" in cluster.refusal("master-3", "tern recover --yes")
        assert "would lose" in hosts.run(["master-3"], "tern recover --dry-run --force")
        hosts.run(["master-3"], "systemctl start tern")
        hosts.run(
            ["master-3"], quorum_finding(cluster, "master-3", "ifLost")["ifLost"]["command"], timeout=600
        )

        cluster.kubectl("get configmap early late")
