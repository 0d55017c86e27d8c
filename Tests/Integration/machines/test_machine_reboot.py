"""`tern reboot` on three masters and two nodes. The tests share a cluster, and each leaves it whole."""

import pytest

from maintenance import (
    annotations,
    cordoned,
    follow_manual,
    states,
    tern,
    until,
    wait_until_whole,
)
from powered_cluster import PoweredCluster
from reboot_rounds import (
    POOL,
    deploy_balanced_application,
    problems,
    serving,
    stored_round,
    wait_until_finished,
)
from released_binaries import install, released

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(1500)]

FIRST = "master-1"
# The directory gets a small file system of its own.
FILL_DISK = """
    mkdir /run/disk; mount -t tmpfs -o size=400m tmpfs /run/disk; cp -a /var/lib/tern/. /run/disk
    mount --bind /run/disk /var/lib/tern
    dd if=/dev/zero of=/var/lib/tern/filler bs=1M 2>&- || true
"""
REPAIR_DISK = """
    systemctl stop tern; rm /var/lib/tern/filler; umount /var/lib/tern
    find /var/lib/tern -mindepth 1 -delete; cp -a /run/disk/. /var/lib/tern; umount /run/disk; rmdir /run/disk
    systemctl start tern
"""


@pytest.fixture(scope="module")
def shared():
    with PoweredCluster(masters=3, nodes=2, init_flags=POOL) as cluster:
        deploy_balanced_application(cluster)
        yield cluster


@pytest.fixture
def cluster(shared):
    shared.events.clear()
    yield shared
    wait_until_finished(shared)
    assert cordoned(shared) == []


def interrupt(cluster, host, arguments, at):
    """Kills the command when it prints that line."""
    command = cluster.hosts.start(host, f"echo $$ >pid; exec tern reboot {arguments}")
    lines = []
    for line in command.stdout:
        lines.append(line)
        if line.startswith(at):
            print(*lines, "(killed)", sep="")
            return cluster.kill(host, command)
    raise AssertionError(f"the command has ended before {at!r}:\n{''.join(lines)}")


def test_a_round_reboots_each_machine_once_and_fails_no_request(cluster):
    with serving(cluster):
        follow_manual(cluster, "reboot.md", "A round")
        wait_until_finished(cluster)

    order = cluster.asked("reboot")
    assert (order[:2], sorted(order[2:4]), order[4:]) == (cluster.nodes, cluster.masters[1:], [FIRST])
    assert cluster.events == [(event, host) for host in order for event in ("reboot", "off", "on")]


def test_a_round_that_is_interrupted_at_each_step_reboots_each_machine_once(cluster):
    steps = [
        *(
            "Cordoning node-1",
            "Evicting",
            "Moving its",
            "Releasing",
            "Rebooting node-1",
            "Waiting for node-1",
        ),
        # node-1 may be done before the kill at its last step arrives, so the next one waits for node-2.
        *("Uncordoning node-1", "node-2 is back", "Handing over", "Rebooting master", "Starting the servers"),
    ]
    with serving(cluster):
        for step in steps:
            interrupt(cluster, FIRST, "--all", at=step)
        assert "`tern reboot --all` is unfinished" in cluster.refusal(FIRST, "tern reboot node-1")
        interrupt(cluster, FIRST, "--all", at=f"Rebooting {FIRST}")
        # Another master can end the round.
        assert set(states(tern(cluster, "master-2", "reboot --all")).values()) == {"done"}

    assert sorted(cluster.asked("reboot")) == sorted(cluster.machines)


def test_a_master_at_which_the_round_has_stopped_can_go_on_with_it(cluster):
    interrupt(cluster, FIRST, f"{FIRST} master-2", at="Handing over")

    report = tern(cluster, "master-2", f"reboot {FIRST} master-2")

    assert states(report) == {FIRST: "done", "master-2": "rebooting"}
    wait_until_finished(cluster)
    assert cluster.asked("reboot") == [FIRST, "master-2"]


def test_a_master_that_does_not_return_stops_the_round_until_it_does(cluster):
    names = "master-2 master-3"
    victim, other = states(tern(cluster, FIRST, f"reboot {names} --dry-run"))
    cluster.broken = {victim}

    with serving(cluster):
        report = tern(cluster, FIRST, f"reboot {names} --timeout 40s")
        assert "it has not booted again" in report["error"] and f"stopped at {victim}" in report["error"]
        assert "it has not booted again" in tern(cluster, FIRST, f"reboot {names} --timeout 3s")["error"]
        # Not even these flags give the quorum up.
        report = tern(cluster, FIRST, f"reboot {names} --force --skip {victim}")
        assert problems(report) == [(other, "quorum")] and f"{victim} stays drained" in report["warnings"][0]
        assert (cluster.asked("reboot"), cordoned(cluster)) == ([victim], [victim])

        cluster.broken = set()
        cluster.power_on(victim)
        tern(cluster, FIRST, f"undrain {victim}")
        assert states(tern(cluster, FIRST, f"reboot {names}")) == {victim: "skipped", other: "done"}


def test_a_full_disk_is_refused_beforehand_and_stops_the_round_afterwards(cluster):
    cluster.hosts.run(["master-2"], f"systemctl stop tern\n{FILL_DISK}\nsystemctl start tern")
    report = tern(cluster, FIRST, "reboot --all")
    assert ("master-2", "obstacle") in problems(report) and "its disk is full" in report["error"]
    assert (cluster.events, cordoned(cluster), stored_round(cluster)) == ([], [], {})
    cluster.hosts.run(["master-2"], REPAIR_DISK)
    wait_until_whole(cluster)

    cluster.at_boot["master-2"] = FILL_DISK
    with serving(cluster):
        report = tern(cluster, "master-3", "reboot master-2 master-3")
        assert "master-2 has booted, but its disk is full" in report["error"]
        assert (cluster.asked("reboot"), cordoned(cluster)) == (["master-2"], ["master-2"])
        cluster.hosts.run(["master-2"], REPAIR_DISK)

        assert set(states(tern(cluster, FIRST, "reboot master-2 master-3")).values()) == {"done"}
    assert cluster.asked("reboot") == ["master-2", "master-3"]


def test_a_budget_stops_the_round_which_can_be_given_up(cluster):
    node = cluster.get("pods --selector app=steady")["items"][0]["spec"]["nodeName"]
    budget = """patch poddisruptionbudget/steady --patch '{"spec": {"maxUnavailable": %d}}'"""
    cluster.kubectl(budget % 0)

    assert "disruption budget steady" in tern(cluster, FIRST, f"reboot {node} --timeout 8s --force")["error"]
    assert cordoned(cluster) == [node]
    follow_manual(cluster, "reboot.md", "When it stops")

    assert (cluster.events, cordoned(cluster), stored_round(cluster)) == ([], [], {})
    cluster.kubectl(budget % 1)


def test_a_command_that_was_paused_does_not_bring_back_a_round_that_was_given_up(cluster):
    command = cluster.hosts.start(FIRST, "echo $$ >pid; exec tern reboot node-1 node-2")
    next(line for line in command.stdout if line.startswith("Waiting for node-1"))
    cluster.hosts.run([FIRST], "kill -STOP $(cat pid)")
    until(lambda: ("on", "node-1") in cluster.events)
    until(lambda: "node-1" not in annotations(cluster, "tern.dev/power-request"))
    tern(cluster, "master-2", "reboot --abort")

    cluster.hosts.run([FIRST], "kill -CONT $(cat pid)")

    assert "another command has changed the round" in command.communicate(timeout=120)[0]
    assert (cluster.asked("reboot"), stored_round(cluster)) == (["node-1"], {})


def test_a_machine_that_was_drained_or_cordoned_stays_so(cluster):
    cluster.kubectl("cordon node-1")
    tern(cluster, FIRST, "drain master-3")
    assert problems(tern(cluster, FIRST, "reboot master-2")) == [("master-2", "quorum")]

    tern(cluster, FIRST, "reboot node-1 master-3")

    assert cluster.asked("reboot") == ["node-1", "master-3"]
    assert cordoned(cluster) == ["master-3", "node-1"]
    assert annotations(cluster, "tern.dev/drain") == {"master-3": "drained"}
    assert not cluster.hosts.path("master-3", "/run/tern-machine/apiserver.pid").exists()
    cluster.kubectl("uncordon node-1")
    tern(cluster, FIRST, "undrain master-3")


def test_a_refusal_of_systemd_stops_the_round_at_once(cluster):
    cluster.hosts.run(["node-2"], "rm /run/powered")

    report = tern(cluster, FIRST, "reboot node-2")

    assert "node-2 cannot reboot" in report["error"] and "Operation not supported" in report["error"]
    cluster.hosts.run(["node-2"], "touch /run/powered")
    assert states(tern(cluster, FIRST, "reboot node-2")) == {"node-2": "done"}


def test_machines_that_cannot_reboot_are_refused_before_anything_is_drained(cluster):
    hosts = cluster.hosts
    assert "has no machine absent" in cluster.refusal(FIRST, "tern reboot absent")
    assert "either --all" in cluster.refusal(FIRST, "tern reboot")
    request = (
        "kubectl --kubeconfig /var/lib/tern-node/node.conf annotate node node-1 tern.dev/power-request=a"
    )
    assert "Forbidden" in cluster.refusal("node-1", request)
    hosts.run(["node-1"], "systemctl disable tern")
    install(hosts, ["node-2"], released("0.5.0"))
    hosts.run(["node-2"], "systemctl restart tern")

    report = tern(cluster, FIRST, "reboot --all")

    assert sorted(problems(report)) == [("node-1", "obstacle"), ("node-2", "earlierRelease")]
    assert "Run `tern upgrade` first" in report["error"] and "Nothing was changed" in report["error"]
    assert (cluster.events, cordoned(cluster), stored_round(cluster)) == ([], [], {})
    assert states(tern(cluster, FIRST, "shutdown --dry-run"))["node-2"] == "earlierRelease"
    hosts.run(["node-1"], "systemctl enable tern")
    hosts.run(["node-2"], "umount -l /run/bin/tern; systemctl restart tern")
