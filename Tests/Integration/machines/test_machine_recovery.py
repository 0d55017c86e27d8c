"""`tern recover`, clones and the removal of masters, on hosts that are namespaces."""

import contextlib
import json

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]


def errors(cluster, host):
    """The doctor's, by their check."""
    return {each["check"]: each for each in cluster.errors(host)}


def wait_until_stopped(cluster, host):
    def has_stopped():
        return cluster.hosts.run([host], "systemctl is-active tern || true") == "inactive\n"

    eventually(has_stopped, 120, f"{host} has stopped its service", interval=1)


@contextlib.contextmanager
def separated(cluster, host):
    """It receives nothing from other machines."""
    chain = "type filter hook input priority 0; iifname eth0 drop;"
    cluster.hosts.run([host], f"nft 'table inet test {{ chain input {{ {chain} }}; }}'")
    yield
    cluster.hosts.run([host], "nft delete table inet test")


def revision(cluster):
    listing = json.loads(cluster.kubectl("get --raw /api/v1/namespaces"))
    return int(listing["metadata"]["resourceVersion"])


def add_clone_with_data(cluster, name):
    """Of master-2."""
    hosts = cluster.hosts
    cluster.add_clone(name, "master-2")
    hosts.run(["master-2"], "systemctl stop tern; tar -C / -cSf data.tar var/lib/tern/master-2")
    hosts.run(["master-2"], "systemctl start tern")
    hosts.run([name], "ssh master-2 cat data.tar | tar -C / -x")
    eventually(lambda: not errors(cluster, "master-2"), 120, "the original is healthy")


@pytest.fixture(scope="class")
def cluster():
    with MachineCluster(masters=2, floating=False) as cluster:
        yield cluster


class TestTwoMasters:
    def test_a_survivor_goes_on_and_the_old_master_takes_itself_out_of_service(self, cluster):
        hosts = cluster.hosts
        assert "has a quorum" in cluster.refusal("master-1", "tern recover --yes --force")
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        last_revision = revision(cluster)

        with separated(cluster, "master-1"):
            report = hosts.run(["master-1"], "tern backup saved --output json 2>progress || cat progress")
            assert '"disk"' in report
            finding = errors(cluster, "master-1")["quorum"]
            assert "command" not in finding
            assert finding["ifLost"] == {"masters": ["master-2"], "command": "tern recover --yes"}

            interrupted = hosts.start("master-1", "echo $$ >recover.pid; exec tern recover --yes")
            record = hosts.path("master-1", "/var/lib/tern-node/recovery.json")
            eventually(lambda: record.exists() or interrupted.poll() is not None, 240)
            assert interrupted.poll() is None, interrupted.communicate()[0]
            hosts.run(["master-1"], "kill -KILL $(cat recover.pid)")
            interrupted.communicate()
            hosts.run(["master-1"], errors(cluster, "master-1")["membership"]["command"])

        assert cluster.kubectl("get secret kept --template '{{.data.word | base64decode}}'") == "swordfish"
        assert revision(cluster) > last_revision
        wait_until_stopped(cluster, "master-2")
        assert "already been recovered" in cluster.refusal("master-2", "tern recover --yes --force")
        with separated(cluster, "master-1"):
            assert "recovered without this master" in cluster.refusal("master-2", "timeout 60 tern machine")
        assert cluster.kubectl("get nodes --output name") == "node/master-1\n"

        # As if its kubelet had registered just before the reset.
        status = {"addresses": [{"type": "InternalIP", "address": hosts.addresses["master-2"]}]}
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "master-2"}, "status": status}
        cluster.kubectl("create -f -", json.dumps(node))
        hosts.run(["master-2"], errors(cluster, "master-2")["membership"]["command"])
        assert cluster.kubectl("get nodes --output name") == "node/master-1\n"
        hosts.run(["master-2"], "grep -q secrets/default/kept /var/lib/tern/before-reset-*.backup")
        cluster.add_master("master-2")
        assert "kept" in cluster.kubectl("get secrets", on="master-2")

    def test_a_clone_does_not_start_and_its_reset_leaves_the_original_alone(self, cluster):
        hosts = cluster.hosts
        cluster.add_clone("node-9", "master-2")

        assert "is a clone" in cluster.refusal("node-9", "timeout 60 tern machine")
        with separated(cluster, "node-9"):
            assert "command" not in errors(cluster, "node-9")["clone"]
            assert "is a copy" in cluster.refusal("node-9", "tern move")
        hosts.run(["node-9"], errors(cluster, "node-9")["membership"]["command"])

        assert "master-2" in hosts.run(["master-1"], "tern member list")
        assert "node/master-2" in cluster.kubectl("get nodes --output name")

    def test_the_reset_of_a_clone_saves_its_data_if_the_original_does_not_respond(self, cluster):
        hosts = cluster.hosts
        add_clone_with_data(cluster, "node-8")
        assert "is a clone" in cluster.refusal("node-8", "timeout 60 tern machine")

        with separated(cluster, "node-8"):
            hosts.run(["node-8"], "tern reset --yes")

        hosts.run(["node-8"], "grep -q secrets/default/kept /var/lib/tern/before-reset-*.backup")

    def test_a_clone_with_the_originals_address_is_known_by_its_machine_id(self, cluster):
        file = cluster.hosts.path("master-2", "/etc/machine-id")
        original = file.read_text()
        file.write_text("0123456789abcdef" * 2)

        assert "may be a clone" in cluster.refusal("master-2", "tern reset --yes")

        assert "master-2" in cluster.hosts.run(["master-1"], "tern member list")
        file.write_text(original)

    def test_a_removed_master_leaves_no_trace(self, cluster):
        hosts = cluster.hosts

        report = hosts.run(
            ["master-1"], "tern member remove master-2 --output json 2>progress || cat progress"
        )

        assert [member["name"] for member in json.loads(report)["members"]] == ["master-1"]
        assert "master-2" not in hosts.run(["master-1"], "tern settings; kubectl get nodes")
        wait_until_stopped(cluster, "master-2")
        assert "has been removed" in errors(cluster, "master-2")["membership"]["problem"]
        hosts.run(["master-2"], "tern reset --yes")
        cluster.add_master("master-2")


def test_a_survivor_does_not_follow_a_trial_restore_that_has_the_name_of_a_lost_master():
    with MachineCluster(masters=2, floating=False) as cluster:
        hosts = cluster.hosts
        hosts.run(["master-1"], "tern backup saved")
        cluster.destroy("master-2")
        cluster.add_host("master-2", "10.0.0.42")
        with separated(cluster, "master-1"):
            hosts.run(["master-2"], "ssh master-1 cat saved >saved; tern init --restore saved", timeout=600)

        assert "no quorum yet" in hosts.run(["master-1"], "tern move")

        finding = errors(cluster, "master-1")["quorum"]
        assert "command" not in finding and finding["ifLost"]["command"] == "tern recover --yes"


def test_a_recovery_that_was_rehearsed_on_a_copy_stops_nobody_when_the_original_is_down():
    with MachineCluster(masters=2, floating=False) as cluster:
        hosts = cluster.hosts
        add_clone_with_data(cluster, "node-8")
        with separated(cluster, "node-8"):
            hosts.run(["node-8"], "tern move; tern recover --yes", timeout=600)
        records = hosts.path("master-1", "/var/lib/tern-node/rehearsals")
        eventually(lambda: list(records.glob("*")), 120, "master-1 has seen both")

        hosts.run(["master-2"], "systemctl stop tern")

        assert "quorum" in errors(cluster, "master-1")
        hosts.run(["master-2"], "systemctl start tern")
        eventually(lambda: not errors(cluster, "master-1"), 120, "the cluster is healthy")


def test_a_node_that_finds_its_master_and_a_trial_restore_asks_which_to_follow():
    with MachineCluster(masters=1, nodes=1, floating=False) as cluster:
        hosts = cluster.hosts
        hosts.run(["master-1"], "tern backup saved")
        cluster.add_host("master-2", "10.0.0.42")
        with separated(cluster, "master-1"):
            hosts.run(["master-2"], "ssh master-1 cat saved >saved; tern init --restore saved", timeout=600)
        cluster.renumber("master-1", "10.0.0.43")
        hosts.run(["master-1"], "tern move")

        assert "different copies" in cluster.refusal("node-1", "tern move")
        hosts.run(["node-1"], "tern move --masters 10.0.0.43")

        assert hosts.run(["node-1"], "grep -rlF 10.0.0.42 /var/lib/tern-node || true") == ""


def test_an_only_master_that_has_lost_its_data_goes_on_from_its_first_snapshots():
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts = cluster.hosts
        cluster.kubectl("create configmap kept")
        # A member looks every 5 s whether its store has grown, and `tern init` can be done sooner.
        snapshots = hosts.path("master-1", "/var/lib/tern/snapshots")
        eventually(lambda: list(snapshots.glob("*-r???*.db")), 60, "a snapshot at revision 100 or later")
        hosts.run(["master-1"], "systemctl stop tern; tern backup stopped; grep -q default/kept stopped")
        assert "systemctl start tern" in cluster.refusal("master-1", "tern recover --yes")
        hosts.run(["master-1"], "rm -r /var/lib/tern/master-1; systemctl start tern")

        command = eventually(lambda: errors(cluster, "master-1")["quorum"].get("command"), 60)
        assert "no data" in cluster.refusal("master-1", "tern recover --yes")
        hosts.run(["master-1"], command)

        status = f"tern snapshot status --output json {command.split()[-1]} 2>progress"
        assert json.loads(hosts.run(["master-1"], status))["keys"] > 50
        eventually(lambda: cluster.ready_nodes() == ["master-1"], 120, "the master is a ready node")
