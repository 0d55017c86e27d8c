"""Runs the commands of docs/etcd/separate-units.md as written, on five hosts that are namespaces."""

import os
import re
import subprocess

import pytest

from cluster import ROOT, tern_binary
from deploying_guide import MASTERS, NODES, deploy
from namespace_hosts import Hosts

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]


def repeated(command):
    return f"for _ in $(seq 90); do {command} && exit; sleep 1; done; exit 1"


def test_bare_machines_become_a_cluster_that_outlives_a_master():
    with Hosts(MASTERS | NODES) as hosts:
        outputs = deploy(hosts)

        # The load balancer, and then the Service's name from inside a pod.
        assert len(re.findall(r"^web-\w+-\w+$", outputs[-1], re.MULTILINE)) == 2, outputs[-1]
        hosts.run(["master-1"], repeated("kubectl top pods | grep web- && kubectl top node node-2"))
        # This goes from the API server to the pod's own address, as the call of a webhook does.
        hosts.run(["master-1"], "kubectl get --raw /api/v1/namespaces/default/services/web:80/proxy/")

        # The server that the nodes were told first is gone, and they restart without a token.
        hosts.run(
            ["master-1"],
            'tern token list --output json | grep -o \'"id" : ".*"\' | cut -d\'"\' -f4'
            " | xargs tern token delete",
        )
        units = "tern-apiserver tern-balancer tern-scheduler tern-controller-manager"
        units += " tern-cloud-controller-manager"
        hosts.run(["master-1"], f"systemctl kill --signal=KILL {units} tern-master@master-1")
        hosts.run(list(NODES), "systemctl restart tern-node")
        script = """
            export KUBECONFIG=/var/lib/tern/kubernetes/admin.conf
            until kubectl scale deployment/web --replicas=4; do sleep 1; done
            kubectl wait deployment/web --for=jsonpath='{.status.readyReplicas}'=4 --timeout=2m
            kubectl get pods -o jsonpath='restarts {.items[*].status.containerStatuses[*].restartCount}'
        """
        output = hosts.run(["master-2"], script)
        # The stopped server leaves when its lease expires, which can be after the pods are ready.
        endpoints = "kubectl --kubeconfig /var/lib/tern/kubernetes/admin.conf get endpoints kubernetes"
        hosts.run(["master-2"], repeated(f"{endpoints} | grep -F ' 10.0.0.12:6443,10.0.0.13:6443 '"))
        assert output.endswith("restarts 0 0 0 0")


@pytest.mark.parametrize("system", ["init", "tern"])
def test_each_master_is_cut_off_in_turn_and_nothing_is_lost(system):
    # It fails on a lost write, node or request, a restarted container, or a finding of the checker.
    command = [ROOT / "scripts/bench", "machine_loss", "--only", system, "--rounds", "3"]

    done = subprocess.run(command, env=os.environ | {"TERN": tern_binary()}, capture_output=True, text=True)

    assert done.returncode == 0, done.stdout + done.stderr
    assert "| Watches from a pod |" in done.stdout
