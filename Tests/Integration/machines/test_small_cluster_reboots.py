"""`tern reboot` with fewer than three masters. Each test has a cluster of its own."""

import pytest

from maintenance import annotations, cordoned, deploy_application, pods, states, tern, until, wait_until_whole
from powered_cluster import PoweredCluster
from reboot_rounds import POOL, deploy_balanced_application, problems, serving, wait_until_finished

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(1500)]

FIRST = "master-1"


@pytest.mark.parametrize("masters", [1, 2])
def test_fewer_than_three_masters_are_rebooted_only_with_force(masters):
    with PoweredCluster(masters=masters, nodes=1, init_flags="--pods-on-masters always") as small:
        deploy_application(small)
        assert {kind for _, kind in problems(tern(small, FIRST, "reboot --all"))} == {"tooFewMasters"}

        tern(small, FIRST, "reboot --all --force")

        wait_until_finished(small)
        assert (small.asked("reboot"), cordoned(small)) == (small.machines[::-1], [])


def test_one_master_beside_an_arbiter_is_rebooted_only_with_force():
    with PoweredCluster(masters=2, nodes=1, arbiter=True, init_flags="--pods-on-masters always") as small:
        small.destroy("master-2")
        small.machines.remove("master-2")
        until(lambda: small.hosts.run([FIRST], "tern member remove master-2"))
        deploy_application(small)
        assert {kind for _, kind in problems(tern(small, FIRST, "reboot --all"))} == {"tooFewMasters"}

        tern(small, FIRST, "reboot --all --force")

        wait_until_finished(small)
        assert (small.asked("reboot"), cordoned(small)) == (["node-1", "arbiter-1", FIRST], [])


def test_a_join_does_not_remove_a_master_that_is_slow_to_reboot():
    with PoweredCluster(masters=2, arbiter=True) as small:
        small.add_host("master-3")
        command = small.join_command(master=True)
        small.broken = {"master-2"}
        reboot = small.hosts.start(FIRST, "tern reboot master-2")
        small.wait_until_off(["master-2"])

        join = small.hosts.start("master-3", command)
        assert any(line.startswith("waiting for `tern reboot") for line in join.stdout)
        small.power_on("master-2")

        output = reboot.communicate(timeout=600)[0] + join.communicate(timeout=600)[0]
        assert (reboot.returncode, join.returncode) == (0, 0), output
        assert "The masters are master-1, master-2, master-3" in output


def test_two_masters_that_encrypt_and_an_arbiter_are_rebooted_and_switched_off():
    flags = f"--pods-on-masters always {POOL} --pod-encryption on"
    with PoweredCluster(masters=2, arbiter=True, init_flags=flags) as small:
        deploy_balanced_application(small)

        with serving(small):
            tern(small, FIRST, "reboot --all")
            wait_until_finished(small)

        assert (sorted(small.asked("reboot")), cordoned(small)) == (sorted(small.machines), [])
        before = pods(small)
        assert set(states(tern(small, FIRST, "shutdown --yes")).values()) == {"stopped"}
        small.wait_until_off(small.machines)
        small.power_on("arbiter-1")
        small.power_on(FIRST)
        until(lambda: list(annotations(small, "tern.dev/shutdown")) == ["master-2"])
        small.power_on("master-2")
        wait_until_whole(small)
        assert pods(small) == before
