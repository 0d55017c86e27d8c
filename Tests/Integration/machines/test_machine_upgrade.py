"""`tern upgrade` and `tern adopt` on hosts that are namespaces, while clients use the cluster."""

import json
import re
import subprocess
from pathlib import Path

import pytest

from cluster import ROOT, tern_binary
from deploying_guide import MASTERS
from machine_cluster import ADMIN_KUBECONFIG, MachineCluster
from namespace_hosts import Hosts, network_of
from polling import eventually
from released_binaries import install, next_release, released, version_of
from steady_requests import deploy_service, steady_requests

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(1500)]

KUBECTL = f"kubectl --kubeconfig {ADMIN_KUBECONFIG}"


def executable(path, content):
    path.write_bytes(content)
    path.chmod(0o755)
    return path


@pytest.fixture(scope="module")
def next_program(tmp_path_factory):
    program = next_release(Path(tern_binary()), tmp_path_factory.mktemp("next"))
    yield program
    program.unlink()


def upgrade(hosts, flags=""):
    """Returns the report. Its `error` and the exit code have to agree."""
    output = hosts.run(["master-1"], f"tern upgrade {flags} --output json >report || echo failed", 900)
    print(output)
    report = json.loads(hosts.run(["master-1"], "cat report"))
    assert output.endswith("failed\n") == ("error" in report)
    return report


def states(report):
    return {machine["name"]: machine["state"] for machine in report["machines"]}


def reported(hosts, key):
    nodes = json.loads(hosts.run(["master-1"], f"{KUBECTL} get nodes -o json"))["items"]
    return {
        node["metadata"]["name"]: node["metadata"]["annotations"].get(f"tern.dev/{key}") for node in nodes
    }


def containers(hosts):
    """The pods' containers as the API has them, and their processes."""
    fields = (
        ".metadata.uid,.status.containerStatuses[*].containerID,.status.containerStatuses[*].restartCount"
    )
    columns = ",".join(f"{number}:{field}" for number, field in enumerate(fields.split(",")))
    pods = hosts.run(["master-1"], f"{KUBECTL} get pods -A --no-headers -o 'custom-columns={columns}'")
    return pods, hosts.run(["node-1"], "ctr -n k8s.io tasks list | sort")


def test_an_upgrade_stops_at_a_broken_master_goes_on_later_and_fails_no_request(next_program, tmp_path):
    new = version_of(next_program)
    script = f"#!/bin/sh\n[ $1 = --version ] && echo '{new}'\n"
    broken = executable(tmp_path / "broken", script.encode())
    with MachineCluster(masters=3, nodes=1) as cluster:
        hosts = cluster.hosts
        service = deploy_service(hosts, "master-1")
        before = containers(hosts)
        starts = eventually(lambda: all((found := reported(hosts, "start-id")).values()) and found, 60)

        request = f"annotate node master-2 tern.dev/restart-request={starts['master-2']}"
        as_node = "kubectl --kubeconfig /var/lib/tern-node/node.conf"
        assert "Forbidden" in cluster.refusal("node-1", f"{as_node} {request}")

        install(hosts, cluster.masters, next_program)
        refused = upgrade(hosts)
        assert [(p["machine"], p["kind"]) for p in refused["problems"]] == [("node-1", "otherVersion")]
        assert states(upgrade(hosts, "--dry-run --skip node-1"))["node-1"] == "skipped"
        install(hosts, cluster.nodes, next_program)
        order = [machine["name"] for machine in upgrade(hosts, "--dry-run")["machines"]]
        assert order[-1] == "node-1"
        assert reported(hosts, "start-id") == starts

        with steady_requests(hosts, ["master-1"], node="node-1", service=service):
            victim = next(name for name in order if name != "master-1")
            install(hosts, [victim], broken)
            stopped = upgrade(hosts, "--timeout 60s")
            assert (states(stopped)[victim], states(stopped)["node-1"]) == ("failed", "pending")
            assert "To go back" in stopped["error"]
            hosts.run(["master-1"], f"tern snapshot status {stopped['snapshot']}")
            # A clock that was ahead must not cost the snapshot from before the first restart.
            original = hosts.path("master-1", stopped["snapshot"]).read_bytes()
            hosts.run(["master-1"], f"touch -d 'next year' {stopped['snapshot']}")

            install(hosts, [victim], next_program)
            hosts.run([victim], "systemctl restart tern")
            eventually(lambda: reported(hosts, "running-version")[victim] == new, 120, interval=2)
            first = hosts.start("master-1", "echo $$ >upgrade.pid; exec tern upgrade")
            assert any(line.startswith("restarting") for line in first.stdout)
            eventually(lambda: any(reported(hosts, "restart-request").values()), 60, interval=0.5)
            hosts.run(["master-1"], "kill -KILL $(cat upgrade.pid)")
            first.communicate()
            hosts.run(["master-1"], f"touch -d 'last year' {stopped['snapshot']}")
            assert "error" not in upgrade(hosts)

        assert hosts.path("master-1", stopped["snapshot"][:-3] + "-earlier.db").read_bytes() == original
        assert set(reported(hosts, "running-version").values()) == {new}
        assert set(reported(hosts, "restart-request").values()) == {None}
        assert containers(hosts) == before
        assert set(states(upgrade(hosts)).values()) == {"current"}


@pytest.mark.parametrize(("version", "http2"), [("0.3.0", False), ("0.4.0", True), ("0.5.0", True)])
def test_a_released_cluster_is_upgraded_and_fails_no_request(version, http2, monkeypatch):
    current = Path(tern_binary()).resolve()
    monkeypatch.setenv("TERN", released(version))
    with MachineCluster(masters=3, nodes=1) as cluster:
        hosts = cluster.hosts
        service = deploy_service(hosts, "master-1")
        before = containers(hosts)
        eventually(lambda: all(reported(hosts, "start-id").values()), 60, interval=1)
        install(hosts, cluster.masters + cluster.nodes, current)

        with steady_requests(hosts, ["master-1"], node="node-1", service=service, http2=http2):
            assert set(states(upgrade(hosts)).values()) == {"restarted"}

        assert set(reported(hosts, "running-version").values()) == {version_of(current)}
        assert containers(hosts) == before


def deploy_by_released_guide(hosts):
    page = subprocess.check_output(
        ["git", "show", "544b6588:docs/operating/deploying.md"], cwd=ROOT, text=True
    )
    section = page.split("\n## Three masters and some nodes\n")[1].split("\n### 5.")[0]
    places = {"each master": list(MASTERS), "each node": ["node-1"], "master-1": ["master-1"]}
    for script in re.findall(r"```sh\n(.*?)```", re.sub(r" (node/)?node-2", "", section), re.DOTALL):
        hosts.run(places[script.split("\n")[0].removeprefix("# On ")], script)


def test_a_cluster_of_0_2_is_adopted_and_upgraded_and_fails_no_request(next_program):
    machines = MASTERS | {"node-1": "10.0.0.21"}
    with Hosts(machines) as hosts:
        install(hosts, list(machines), released("0.2.0"))
        deploy_by_released_guide(hosts)
        service = deploy_service(hosts, "master-1")
        hosts.run(["master-1"], f"{KUBECTL} create secret generic old --from-literal=a=b")
        before = containers(hosts)
        install(hosts, list(machines), Path(tern_binary()).resolve())

        # That guide gives a client one address by a balancer on the client's own machine.
        servers = ",".join(f"{address}:6443" for address in MASTERS.values())
        with network_of(hosts.switch.pid):
            balancer = subprocess.Popen([tern_binary(), "balance", "--servers", servers])
        hosts.stack.enter_context(balancer)
        hosts.stack.callback(balancer.kill)

        with steady_requests(
            hosts, ["master-1"], api=("127.0.0.1", 6443), node="node-1", service=service, http2=False
        ):
            assert "masters first" in hosts.run(["node-1"], "! tern adopt")
            plan = hosts.run(["master-2"], "tern adopt --dry-run && test ! -e /etc/tern/machine.yaml")
            assert "unencrypted" in plan

            # This master lacks the key of the store's CA.
            adopted = hosts.run(["master-2"], "tern adopt --address 10.0.0.10")
            print(adopted)
            hosts.run(
                ["master-2"],
                f"{KUBECTL} -s https://10.0.0.12:6443 create secret generic new --from-literal=a=b",
            )
            hosts.run(["master-3"], f"{KUBECTL} --server https://10.0.0.13:6443 get secret old new")
            for name in ("master-1", "master-3"):
                print(hosts.run([name], "tern adopt"))
            assert [p["kind"] for p in upgrade(hosts, "--dry-run")["problems"]] == ["separateUnits"]
            print(hosts.run(["node-1"], "tern adopt"))

            # The way back, and forth again.
            hosts.run(["master-2"], adopted.split("To go back: ")[1])
            hosts.run(
                ["master-2"], f"until {KUBECTL} -s https://10.0.0.12:6443 get secret new; do sleep 1; done"
            )
            print(hosts.run(["master-2"], "tern adopt"))

        hosts.run(list(MASTERS), "grep -q election-timeout /var/lib/tern/cluster.conf")
        hosts.run(list(MASTERS), "until test -e /var/lib/tern/certs/ca.key; do sleep 1; done", 60)
        hosts.run(list(machines), "! systemctl is-enabled tern-apiserver tern-node")
        install(hosts, list(machines), next_program)
        with steady_requests(hosts, ["master-1"], node="node-1", service=service):
            first = hosts.start("master-2", "tern upgrade")
            assert any(line.startswith("restarting") for line in first.stdout)
            assert "`tern upgrade` on master-2" in hosts.run(["master-1"], "tern upgrade || true")
            output = first.communicate(timeout=900)[0]
            assert first.returncode == 0, output

        assert set(reported(hosts, "running-version").values()) == {version_of(next_program)}
        assert containers(hosts) == before


def test_one_master_and_a_node_are_upgraded_and_go_back(next_program):
    old = Path(tern_binary()).resolve()
    with MachineCluster(masters=1, nodes=1) as cluster:
        hosts = cluster.hosts
        eventually(lambda: all(reported(hosts, "start-id").values()), 60, interval=1)
        install(hosts, ["master-1", "node-1"], next_program)

        output = hosts.run(["master-1"], "tern upgrade", 900)

        print(output)
        assert "the API pauses" in output
        assert set(reported(hosts, "running-version").values()) == {version_of(next_program)}

        install(hosts, ["master-1", "node-1"], old)
        back = upgrade(hosts, "--allow-downgrade --skip node-1")

        assert states(back) == {"master-1": "restarted", "node-1": "skipped"}
        assert reported(hosts, "running-version")["master-1"] == version_of(old)
