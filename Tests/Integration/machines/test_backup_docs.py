"""Runs the procedures of docs/operate/archive.md and backup.md as they are written."""

import contextlib
import re

import pytest

from machine_cluster import MachineCluster
from namespace_hosts import network_of
from object_store import WEED, SeaweedFS
from polling import eventually
from procedures import scripts

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(1800)]

SECRET = "get secret kept --template '{{.data.word | base64decode}}'"


def copy(hosts, target, *names):
    for name in names:
        content = (hosts.directory / "master-1/home" / name).read_bytes()
        (hosts.directory / target / "home" / name).write_bytes(content)


def go_back_in_time(cluster):
    hosts, (first, *others) = cluster.hosts, cluster.masters
    (script,) = scripts("backup.md", "Going back in time")
    sudo, stop, recover = script.splitlines()
    hosts.run([first], *scripts("backup.md", "Making a backup"))
    cluster.kubectl("delete secret kept")
    cluster.kubectl("create configmap after-the-backup")

    hosts.run(cluster.masters, f"{sudo}\n{stop}")
    assert f"{first} is its only master" in hosts.run([first], f"{sudo}\n{recover}", timeout=900)
    # The page promises that this needs no --force. There is no terminal to confirm on, hence --yes.
    hosts.run(others, "sudo tern reset --yes")
    invitation = hosts.run([first], "sudo tern token create --master --count 2")
    hosts.run(others, re.search(r"sudo tern join --master.*", invitation)[0], timeout=900)

    assert "3 masters tolerate 1 failure" in hosts.run([first], "sudo tern doctor")
    assert cluster.ready_nodes() == cluster.masters
    for master in cluster.masters:
        assert cluster.kubectl(SECRET, on=master) == "swordfish"
        assert "after-the-backup" not in cluster.kubectl("get configmaps", on=master)


@pytest.mark.skipif(not WEED.exists(), reason="needs SeaweedFS, which scripts/setup installs")
def test_three_masters_are_restored_from_a_bucket_and_go_back_in_time(tmp_path):
    with MachineCluster(masters=3) as cluster, contextlib.ExitStack() as stack:
        hosts, new = cluster.hosts, ["master-4", "master-5", "master-6"]
        with network_of(hosts.switch.pid):
            bucket = stack.enter_context(SeaweedFS(tmp_path / "seaweedfs", "10.0.0.1"))

        def run(host, script):
            script = script.replace("https://s3.example.com", bucket.endpoint).replace("BUCKET", "bucket")
            output = hosts.run([host], script, timeout=900)
            print(script, output, sep="\n")
            return output

        (hosts.directory / "master-1/home/credentials").write_text(bucket.credentials.read_text())
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        schedule, listing = scripts("archive.md", "Scheduling")
        (drill,) = scripts("archive.md", "A drill")
        run("master-1", schedule)
        eventually(lambda: "timeline" in run("master-1", listing), 180, interval=2)
        assert "Secrets" in run("master-2", drill)
        for name in new:
            cluster.add_host(name)
        copy(hosts, new[0], "credentials", "passphrase")
        for master in list(cluster.masters):
            cluster.destroy(master)

        restore, reschedule, check = scripts("archive.md", "Restoring")
        join = re.search(r"sudo tern join.*--master.*", run(new[0], restore))[0]
        hosts.run(new[1:], join, timeout=900)
        run(new[0], reschedule)

        cluster.masters += new
        assert "3 masters tolerate 1 failure" in run(new[0], check)
        assert cluster.ready_nodes() == new
        assert cluster.kubectl(SECRET, on=new[2]) == "swordfish"
        go_back_in_time(cluster)


def test_a_file_serves_a_trial_going_back_and_a_restore():
    with MachineCluster() as cluster:
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")

        def follow(title, host):
            for script in scripts("backup.md", title):
                print(script, cluster.hosts.run([host], script, timeout=900), sep="\n")
            assert cluster.kubectl(SECRET, on=host) == "swordfish"

        follow("Making a backup", "master-1")
        for name in "master-2", "master-4":
            cluster.add_host(name)
            copy(cluster.hosts, name, "cluster.backup", "passphrase")
        follow("A trial restore", "master-2")
        cluster.kubectl("delete secret kept")
        follow("Going back in time", "master-1")
        cluster.destroy("master-1")
        follow("Restoring a backup", "master-4")
