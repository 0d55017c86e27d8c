"""`tern shutdown` on three masters and two nodes. The tests share a cluster, and each leaves it whole."""

import json
import re
import time

import pytest

from cluster import ROOT
from machine_cluster import ADMIN_KUBECONFIG
from maintenance import annotations, deploy_application, pods, states, tern, until, wait_until_whole
from powered_cluster import PoweredCluster

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(1200)]

FIRST = "master-1"
# The first pods note a graceful stop. The last would leave its node as soon as that is not ready.
IMPATIENT = """
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: polite}
spec:
  selector: {matchLabels: {app: polite}}
  template:
    metadata: {labels: {app: polite}}
    spec:
      containers:
      - name: main
        image: localhost/tern-demo
        command: [sh, -c, 'trap "sleep 1; echo >>/log/stopped; exit" TERM; sleep 9999 & wait']
        volumeMounts: [{name: log, mountPath: /log}]
      volumes: [{name: log, hostPath: {path: /var/log}}]
---
apiVersion: v1
kind: Pod
metadata: {name: impatient}
spec:
  nodeName: node-2
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: localhost/tern-demo}]
  tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 0}]
"""
# The hosts have no watchdog device. This process stands for the unit, and needs a write of the API to stop.
WATCHDOG = f"""
    cat >watchdog <<'END'
withdraw() {{ kubectl --kubeconfig {ADMIN_KUBECONFIG} create configmap withdrawn-$(hostname); exit; }}
trap withdraw TERM
while true; do sleep 1 & wait; done
END
    setsid sh watchdog >watchdog.log 2>&1 </dev/null &
    echo $! >/run/tern-watchdog.pid
"""


@pytest.fixture(scope="module")
def shared():
    with PoweredCluster(masters=3, nodes=2, init_flags="--pods-on-masters always") as cluster:
        deploy_application(cluster, replicas=5)
        yield cluster


@pytest.fixture
def cluster(shared):
    shared.events.clear()
    yield shared
    for host in sorted(shared.off):
        shared.power_on(host)
    wait_until_whole(shared)


def stays(condition, seconds):
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        assert condition()
        time.sleep(1)


def power_request(cluster, host, turn="first"):
    """The arguments with which kubectl asks one machine to go off, as the command would."""
    tern(cluster, FIRST, "shutdown --dry-run")
    report = json.loads(annotations(cluster, "tern.dev/power-report")[host])
    text = f"poweroff {report['boot']} {report['ticket']} {turn} 60"
    return f"annotate --overwrite node {host} 'tern.dev/power-request={text}'"


def run_deaf_pod(cluster, host, grace_period):
    spec = json.dumps({"spec": {"nodeName": host, "terminationGracePeriodSeconds": grace_period}})
    name = f"deaf-{host}"
    cluster.kubectl(f"run {name} --image=localhost/tern-demo --overrides='{spec}' --command -- sleep 9999")
    cluster.kubectl(f"wait pod/{name} --for=condition=Ready --timeout=2m")
    return name


def test_no_pod_is_replaced_although_the_machines_return_minutes_apart(cluster):
    cluster.kubectl("create --validate=false -f -", stdin=IMPATIENT)
    until(lambda: len(pods(cluster)) >= 11 and cluster.kubectl("wait pods --all --for=condition=Ready"))
    cluster.hosts.run(cluster.masters, WATCHDOG)
    before = pods(cluster)
    assert "pass --yes" in cluster.refusal(FIRST, "tern shutdown")

    start = time.monotonic()
    assert set(states(tern(cluster, "master-2", "shutdown --yes")).values()) == {"stopped"}
    cluster.wait_until_off(cluster.machines)
    print(f"all are off after {time.monotonic() - start:.0f} s")

    assert sorted(cluster.asked("poweroff")[:2]) == cluster.nodes
    assert all((cluster.hosts.directory / host / "log/stopped").exists() for host in cluster.machines)
    for host in ("node-1", "master-3", FIRST):
        cluster.power_on(host)
    until(lambda: sorted(annotations(cluster, "tern.dev/shutdown")) == ["master-2", "node-2"])
    cluster.kubectl("get configmap " + " ".join(f"withdrawn-{host}" for host in cluster.masters))
    # A lost node's pods would be replaced after 32 s, and the impatient one evicted after 50 s.
    stays(lambda: pods(cluster) == before, 70)
    cluster.power_on("master-2")
    stays(lambda: pods(cluster) == before, 60)
    cluster.power_on("node-2")
    wait_until_whole(cluster)
    cluster.kubectl("wait pods --all --for=condition=Ready --timeout=2m")
    assert pods(cluster) == before
    cluster.kubectl("delete daemonset/polite pod/impatient")


def test_a_dead_master_and_a_node_that_is_cut_off_hold_nothing_up(cluster):
    cluster.cut_power("master-3")

    with cluster.hosts.cut_off("node-2"):
        report = tern(cluster, FIRST, "shutdown --yes")
        cluster.wait_until_off([*cluster.masters, "node-1"], timeout=60)

    assert [name for name, state in states(report).items() if state == "silent"] == ["node-2", "master-3"]
    for host in sorted(cluster.off):
        cluster.power_on(host)
    # It finds the mark of a shutdown for its present boot, and stays on.
    until(lambda: states(tern(cluster, FIRST, "shutdown --dry-run"))["node-2"] == "ready")
    wait_until_whole(cluster)
    assert "node-2" not in cluster.asked("poweroff")


def test_nodes_go_off_although_the_master_that_they_watch_has_just_lost_power(cluster):
    # Nodes prefer the first server.
    cluster.hosts.run(cluster.nodes, "systemctl restart tern")
    until(lambda: set(states(tern(cluster, FIRST, "shutdown --dry-run")).values()) == {"ready"})
    cluster.cut_power(FIRST)

    report = tern(cluster, "master-2", "shutdown --yes")

    assert [name for name, state in states(report).items() if state != "stopped"] == [FIRST]
    cluster.wait_until_off(cluster.machines)


def test_the_machines_go_on_without_the_command_and_the_quorum_and_after_a_crash(cluster):
    command = cluster.hosts.start(FIRST, "echo $$ >pid; exec tern shutdown --yes")
    accepted = (line for line in command.stdout if "has accepted" in line)
    for _ in cluster.machines:
        next(accepted)

    cluster.kill(FIRST, command)
    cluster.cut_power("master-2")
    cluster.cut_power("master-3")
    cluster.hosts.run([FIRST], "systemctl kill --signal=KILL tern; systemctl start tern")

    start = time.monotonic()
    cluster.wait_until_off(cluster.machines)
    print(f"all are off after {time.monotonic() - start:.0f} s")


def test_without_a_quorum_only_this_master_goes_off_and_says_so(cluster):
    cluster.cut_power("master-2")
    cluster.cut_power("master-3")

    start = time.monotonic()
    report = tern(cluster, FIRST, "shutdown --yes")
    cluster.wait_until_off([FIRST])
    print(f"it is off after {time.monotonic() - start:.0f} s")

    assert "the API does not work" in report["error"] and states(report)[FIRST] == "stopping"
    assert cluster.asked("poweroff") == [FIRST]


def test_all_masters_may_call_it_at_once_and_a_pod_that_hangs_delays_it_only_until_the_timeout(cluster):
    run_deaf_pod(cluster, "node-1", grace_period=600)

    start = time.monotonic()
    commands = [cluster.hosts.start(host, "tern shutdown --yes --timeout 30s") for host in cluster.masters]
    until(lambda: "node-1" in cluster.asked("poweroff"))

    # The kubelet alone would give the pod 30 s.
    assert time.monotonic() - start < 28
    for command in commands:
        output = command.communicate(timeout=120)[0]
        assert command.returncode == 0, output
    cluster.wait_until_off(cluster.machines)
    assert sorted(cluster.asked("poweroff")) == sorted(cluster.machines)


def test_the_manuals_command_for_a_ups_needs_no_terminal_and_no_environment(cluster):
    page = (ROOT / "docs/operate/shutdown.md").read_text()
    (command,) = re.findall(r'^SHUTDOWNCMD "/usr/bin/(.*)"$', page, re.MULTILINE)

    cluster.hosts.run([FIRST], f"cd /; env -i PATH=$PATH setsid --wait sh -c '{command}' </dev/null")

    cluster.wait_until_off(cluster.machines)
    assert sorted(cluster.asked("poweroff")) == sorted(cluster.machines)


def test_a_master_waits_for_a_node_whose_request_comes_late(cluster):
    names = [run_deaf_pod(cluster, "master-2", grace_period=12), run_deaf_pod(cluster, "node-2", 25)]
    early, late = power_request(cluster, "master-2", "last"), power_request(cluster, "node-2")

    cluster.kubectl(early)
    # Its kubelet stops the pods only after the master has found no node to wait for.
    until(lambda: "master-2" not in cluster.ready_nodes())
    cluster.kubectl(late)

    cluster.wait_until_off(["master-2", "node-2"])
    assert cluster.asked("poweroff") == ["node-2", "master-2"]
    cluster.kubectl(f"delete pod {' '.join(names)} --force")


def test_a_node_that_cannot_power_off_starts_its_pods_again(cluster):
    cluster.hosts.run(["node-1"], "rm /run/powered")

    start = time.monotonic()
    report = tern(cluster, FIRST, "shutdown --yes")

    assert states(report)["node-1"] == "failed" and "could not switch itself off" in report["error"]
    # The masters would wait 90 s for a node that is still stopping.
    until(lambda: len(cluster.asked("poweroff")) == 4)
    assert time.monotonic() - start < 85
    cluster.wait_until_off([*cluster.masters, "node-2"])
    cluster.hosts.run(["node-1"], "touch /run/powered")
    for host in sorted(cluster.off):
        cluster.power_on(host)
    until(lambda: cluster.kubectl("wait pods --all --for=condition=Ready --timeout=10s"))


def test_a_stored_request_is_void_after_a_minute_a_restart_or_a_boot(cluster):
    """Whatever has brought it back: this is how a machine sees a restored backup."""
    expired, forgotten = power_request(cluster, "node-1"), power_request(cluster, "node-2")
    cluster.hosts.run(["node-2"], "systemctl restart tern")
    cluster.kubectl(forgotten)
    stays(lambda: not cluster.events, 61)
    cluster.kubectl(expired)
    valid = power_request(cluster, "node-2")
    assert not cluster.events

    cluster.kubectl(valid)
    cluster.wait_until_off(["node-2"])
    cluster.power_on("node-2")
    until(lambda: "node-2" not in annotations(cluster, "tern.dev/power-request"))
    cluster.kubectl(valid)
    until(lambda: "node-2" not in annotations(cluster, "tern.dev/power-request"))

    assert cluster.asked("poweroff") == ["node-2"]
