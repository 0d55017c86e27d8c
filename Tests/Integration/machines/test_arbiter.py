"""Two masters and an arbiter, by the procedures of docs/operate/arbiter.md as they are written."""

import json
import re
from pathlib import Path

import pytest

from cluster import tern_binary
from machine_cluster import ETCDCTL, MachineCluster
from maintenance import states, tern
from polling import eventually
from procedures import scripts
from released_binaries import install, next_release
from steady_requests import steady_requests

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(1500)]

PAGE, ARBITER = "arbiter.md", "arbiter-1"
TOLERANCE = "2 masters and an arbiter tolerate 1 failure"
EVERYWHERE = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: everywhere}
spec:
  selector: {matchLabels: {app: everywhere}}
  template:
    metadata: {labels: {app: everywhere}}
    spec:
      tolerations: [{operator: Exists}]
      containers: [{name: app, image: localhost/tern-demo}]
"""
SECRET = "get secret kept --template '{{.data.word | base64decode}}'"


def status(cluster, host="master-1"):
    return json.loads(cluster.hosts.standard_output(host, "tern status --output json"))


def member_id(cluster, name):
    return next(member["id"] for member in status(cluster)["members"] if member["name"] == name)


def leader(cluster):
    report = status(cluster)
    return next(member for member in report["members"] if member["id"] == report["leader"])


def private_keys(cluster, host, folders):
    files = [file for folder in folders for file in cluster.hosts.path(host, folder).rglob("*.key")]
    return {file.read_bytes() for file in files}


def assert_lacks_the_keys_of_kubernetes(cluster):
    secret = private_keys(cluster, "master-1", ["/var/lib/tern/kubernetes"])
    secret |= {
        cluster.hosts.path("master-1", f"/var/lib/tern/{name}").read_bytes()
        for name in ("cluster.key", "encryption.yaml")
    }
    assert len(secret) >= 5
    for folder in "/var/lib/tern", "/var/lib/tern-node", "/etc/tern":
        for file in filter(Path.is_file, cluster.hosts.path(ARBITER, folder).rglob("*")):
            content = file.read_bytes()
            assert not any(each in content for each in secret), file


def assert_replacement_waits_for_the_maintenance_lock(cluster):
    """A voter that is down may only be rebooting."""
    hosts, lock = cluster.hosts, "/tern/cluster/upgrade"
    command = f"{cluster.join_command(flags='--arbiter')} --replace {ARBITER}"
    cluster.destroy(ARBITER)
    cluster.add_host("arbiter-2")
    hosts.run(["master-1"], f"{ETCDCTL} put {lock} 'a reboot'")

    join = hosts.start("arbiter-2", command)

    assert any(line.startswith("waiting for a reboot") for line in join.stdout)
    assert ARBITER in hosts.run(["master-1"], f"{ETCDCTL} member list")
    hosts.run(["master-1"], f"{ETCDCTL} del {lock}")
    joined = join.communicate(timeout=600)[0]
    assert "and the arbiter is arbiter-2. The cluster tolerates the failure of 1." in joined
    eventually(lambda: TOLERANCE in hosts.run(["master-1"], "tern doctor || true"), 60, interval=2)


def assert_a_drained_master_takes_over_from_the_only_api_server(cluster):
    cluster.hosts.run(["master-1"], "tern drain master-2", timeout=600)
    cluster.destroy("master-1")

    cluster.hosts.run(["master-2"], "tern undrain", timeout=600)

    cluster.kubectl("create configmap written")
    assert not cluster.get("node master-2")["spec"].get("unschedulable")


def test_two_masters_and_an_arbiter_outlive_either_kind_of_machine():
    with MachineCluster(masters=2) as cluster:
        hosts = cluster.hosts
        cluster.add_host(ARBITER)
        command = re.search(
            r"sudo tern join --arbiter.*", hosts.run(["master-1"], *scripts(PAGE, "Joining"))
        )[0]
        assert "is for an arbiter, not for a master" in cluster.refusal(
            ARBITER, command.replace("--arbiter", "--master")
        )

        joined = hosts.run([ARBITER], command, timeout=600)

        assert "and the arbiter is arbiter-1. The cluster tolerates the failure of 1." in joined
        assert_lacks_the_keys_of_kubernetes(cluster)
        eventually(lambda: status(cluster).get("arbiter") == ARBITER, 30, "the master's settings follow")
        checked = hosts.run(["master-1"], *scripts(PAGE, "Checking"))
        assert "(arbiter)" in checked and TOLERANCE in checked and re.search(r"arbiter-1 +Ready", checked)
        assert TOLERANCE in hosts.run([ARBITER], "tern status && tern doctor")

        cluster.kubectl("apply --filename -", EVERYWHERE)
        pinned = json.dumps({"spec": {"nodeName": ARBITER}})
        cluster.kubectl(f"run pinned --image=localhost/tern-demo --overrides='{pinned}'")
        cluster.kubectl("rollout status daemonset/everywhere --timeout=2m")
        assert cluster.get("daemonset everywhere")["status"]["numberReady"] == 2
        cluster.kubectl("wait pod/pinned --for=jsonpath={.status.reason}=OutOfpods --timeout=1m")

        # Unlike with two masters alone, a round of reboots needs no --force.
        planned = tern(cluster, "master-1", "reboot --all --dry-run")
        assert "error" not in planned and sorted(states(planned)) == [ARBITER, *cluster.masters]

        move = (
            f"{ETCDCTL} --endpoints {leader(cluster)['endpoint']} move-leader {member_id(cluster, ARBITER)}"
        )
        hosts.run(["master-1"], move.replace("--endpoints https://10.0.0.11:2379", ""))
        log = hosts.path(ARBITER, "/var/log/tern.log")
        eventually(lambda: "handed the store's leadership to master" in log.read_text(), 60)

        def silence(name):
            node = cluster.kubectl(f"--server https://10.0.0.11:6443 get node {name} --output json")
            return json.loads(node)["metadata"]["labels"].get("tern.dev/silent")

        for lost in "master-2", ARBITER:
            with hosts.paused(lost):
                # Without a second witness, it would get no such label.
                eventually(lambda name=lost: silence(name) == "lost", 40, ignoring=(AssertionError,))
                cluster.kubectl(f"--server https://10.0.0.11:6443 create configmap without-{lost}")
            eventually(lambda name=lost: silence(name) is None, 90, ignoring=(AssertionError,))

        assert_replacement_waits_for_the_maintenance_lock(cluster)
        assert_a_drained_master_takes_over_from_the_only_api_server(cluster)


@pytest.mark.slow
def test_an_arbiter_is_refused_where_it_cannot_work():
    with MachineCluster(masters=1) as cluster:
        cluster.add_host(ARBITER)
        command = cluster.join_command(flags="--arbiter")
        as_arbiter = cluster.report["joinMaster"]["command"].replace("--master", "--arbiter")
        assert "tern token create --arbiter" in cluster.refusal(ARBITER, as_arbiter)
        assert "leave --node-labels out" in cluster.refusal(ARBITER, f"{command} --node-labels a=b")
        assert "an arbiter needs two masters" in cluster.refusal(ARBITER, command)

        cluster.add_master("master-2")
        cluster.hosts.run([ARBITER], command, timeout=600)
        cluster.add_host("arbiter-2")

        second = cluster.refusal("arbiter-2", cluster.join_command(flags="--arbiter"))
        assert "has the arbiter arbiter-1, and takes only one" in second
        for refused in "drain", "upgrade", "backup save file", "certs rotate all", "settings":
            assert "on a master" in cluster.refusal(ARBITER, f"tern {refused}")
        cluster.hosts.run(["master-1"], "tern member remove master-2")
        assert "only the arbiter would be left" in cluster.refusal("master-1", "tern member remove master-1")
        assert "kubectl delete node arbiter-1" in cluster.hosts.run([ARBITER], "tern reset --yes")
        assert [member["name"] for member in status(cluster)["members"]] == ["master-1"]

        as_node = cluster.refusal(ARBITER, cluster.join_command())
        assert "a machine that was an arbiter. Run `kubectl delete node arbiter-1`" in as_node
        cluster.hosts.run([ARBITER], "tern reset --yes")
        cluster.add_master(ARBITER)
        assert "tern.dev/arbiter" not in json.dumps(cluster.get(f"node {ARBITER}"))


@pytest.mark.slow
def test_drains_an_upgrade_a_rotation_and_a_replacement_fail_no_request(tmp_path):
    with MachineCluster(masters=2, arbiter=True) as cluster:
        hosts = cluster.hosts
        store_ca = hosts.path(ARBITER, "/var/lib/tern/certs/ca.key").read_bytes()
        with steady_requests(hosts, ["master-1", "master-2"]):
            for drained, other in (ARBITER, "master-2"), ("master-2", ARBITER):
                hosts.run(["master-1"], f"tern drain {drained}")
                assert "no quorum while it is off" in cluster.refusal("master-1", f"tern drain {other}")
                hosts.run(["master-1"], f"tern undrain {drained}")

            hosts.run(["master-1"], "tern settings --eviction-delay 2m", timeout=600)
            install(hosts, [*cluster.masters, ARBITER], next_release(Path(tern_binary()), tmp_path))
            report = json.loads(hosts.standard_output("master-1", "tern upgrade --output json"))
            assert {each["name"]: each["state"] for each in report["machines"]}[ARBITER] == "restarted"

            hosts.run(["master-1"], "tern certs rotate all", timeout=900)
            assert hosts.path(ARBITER, "/var/lib/tern/certs/ca.key").read_bytes() != store_ca
            assert_lacks_the_keys_of_kubernetes(cluster)
            assert cluster.errors(ARBITER) == []

            cluster.add_host("master-3")
            invitation = hosts.run(["master-1"], *scripts(PAGE, "Replacing it with a master"))
            command = re.search(r"sudo tern join --master.*", invitation)[0]
            joined = hosts.run(["master-3"], f"{command} --replace {ARBITER}", timeout=600)

        assert "The masters are master-1, master-2, master-3." in joined
        assert cluster.ready_nodes() == ["master-1", "master-2", "master-3"]
        eventually(
            lambda: [each["check"] for each in cluster.errors(ARBITER)] == ["membership"], 60, interval=2
        )
        hosts.run([ARBITER], "tern reset --yes")
        assert "3 masters tolerate 1 failure" in hosts.run(["master-1"], "tern doctor")


@pytest.mark.slow
def test_an_arbiter_is_replaced_only_while_both_masters_run():
    with MachineCluster(masters=2, arbiter=True) as cluster:
        hosts = cluster.hosts
        cluster.add_host("master-3")
        command = f"{cluster.join_command(master=True)} --replace {ARBITER}"
        hosts.run(["master-2"], "systemctl stop tern")

        assert "cannot be replaced while a master is down: master-2" in cluster.refusal("master-3", command)

        hosts.run(["master-2"], "systemctl start tern")
        joined = hosts.run(["master-3"], command, timeout=600)
        assert "The masters are master-1, master-2, master-3." in joined


@pytest.mark.slow
def test_an_arbiter_whose_certificates_have_expired_joins_again():
    with MachineCluster(masters=2, arbiter=True, init_flags="--certificate-lifetime 120s") as cluster:
        hosts, member = cluster.hosts, member_id(cluster, ARBITER)
        hosts.run([ARBITER], "systemctl stop tern")
        eventually(
            lambda: re.search(r"tern-node/\S+ has expired", hosts.run([ARBITER], "tern certs || true")),
            300,
            interval=5,
        )
        hosts.run([ARBITER], "systemctl start tern")
        assert ARBITER not in cluster.ready_nodes()

        cluster.add_arbiter(ARBITER)

        assert ARBITER in cluster.ready_nodes() and member_id(cluster, ARBITER) == member
        eventually(lambda: TOLERANCE in hosts.run([ARBITER], "tern doctor || true"), 60, interval=2)


@pytest.mark.slow
def test_the_arbiters_data_outlives_both_masters():
    with MachineCluster(masters=2, arbiter=True) as cluster:
        hosts, home = cluster.hosts, lambda host: cluster.hosts.directory / host / "home"
        hosts.run(["master-1"], "tern backup save old.backup")
        backup = (home("master-1") / "old.backup").read_bytes()
        with hosts.paused("master-2"):
            cluster.kubectl(
                "--server https://10.0.0.11:6443 create secret generic kept --from-literal word=late"
            )
            cluster.destroy("master-1")
        cluster.destroy("master-2")
        on_arbiter, on_master = scripts(PAGE, "If only the arbiter has the data")

        saved = re.search(r"only saved: (\S+),", hosts.run([ARBITER], on_arbiter))[1]
        cluster.add_host("master-3")
        (home("master-3") / "old.backup").write_bytes(backup)
        (home("master-3") / "arbiter.db").write_bytes(hosts.path(ARBITER, saved).read_bytes())
        hosts.run(["master-3"], "tern backup restore old.backup", timeout=900)
        hosts.run(["master-3"], on_master, timeout=900)

        cluster.masters.append("master-3")
        assert cluster.kubectl(SECRET) == "late"
        cluster.kubectl(f"delete node master-1 master-2 {ARBITER}")
        hosts.run([ARBITER], "tern reset --yes --force")
        cluster.add_master("master-4")
        cluster.add_arbiter(ARBITER)
        assert TOLERANCE in hosts.run(["master-3"], "tern doctor")


@pytest.mark.slow
def test_the_reset_of_an_arbiter_frees_its_name_in_a_recovered_cluster():
    with MachineCluster(masters=2, arbiter=True) as cluster:
        hosts, node = cluster.hosts, cluster.get(f"node {ARBITER}")
        hosts.run([ARBITER], "systemctl stop tern")
        cluster.destroy("master-2")
        hosts.run(["master-1"], "systemctl stop tern; tern recover --yes --force", timeout=600)
        # An arbiter that runs meanwhile may register again before it notices the recovery.
        del node["metadata"]["resourceVersion"]
        cluster.kubectl("create --filename -", json.dumps(node))
        assert ARBITER in cluster.ready_nodes()

        assert f"kubectl delete node {ARBITER}" in hosts.run([ARBITER], "tern reset --yes")

        conditions = cluster.get(f"node {ARBITER}")["status"]["conditions"]
        assert [each["reason"] for each in conditions if each["type"] == "Ready"] == ["MachineReset"]
