"""`tern doctor --bundle`, and the labels and taints of `tern init` and `tern join`."""

import json
import re

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]

# The stand-in for systemd writes each unit's log to a file.
JOURNAL = r"printf '#!/bin/sh\ncat /var/log/tern*.log' >/run/bin/journalctl; chmod +x /run/bin/journalctl"
CONFIGURATION = """
kind: node
name: node-1
address: 10.0.0.21
arguments:
  node: [--kubelet-arg=--max-pods=200, --kubelet-arg=--provider-id=hunter-flag]
"""
LOG = """
info node: started with hunter-flag and hunter-variable
warning node: cannot reach https://me:hunter-user@proxy.example/hunter-path?a=hunter-query
{"level":"error","message":"cannot import hunter-word","token":"hunter-json"}
"""


@pytest.mark.single_master
def test_a_machine_that_runs_nothing_refuses_bad_labels_and_writes_a_bundle():
    with MachineCluster(masters=0, nodes=1) as cluster:
        join = f"tern join https://10.0.0.21:6443 --token abcdef.0123456789abcdef --ca-hash sha256:{'0' * 64}"
        role = "--node-labels node-role.kubernetes.io/worker="
        assert "kubectl label node" in cluster.refusal("node-1", f"{join} {role}")
        assert "KEY[=VALUE]:EFFECT" in cluster.refusal("node-1", "tern init --node-taints a=b")
        script = f"""
            test ! -e /etc/tern/machine.yaml -a ! -e /var/lib/tern-node/setup.json
            {JOURNAL}
            mkdir -p /etc/tern
            echo '{CONFIGURATION}' >/etc/tern/machine.yaml
            echo 'ANY="hunter-variable"' >/etc/tern/node.env
            echo hunter-file >/etc/tern/unknown
            echo '{LOG}' >/var/log/tern.log
            ANY=hunter-environment tern doctor --bundle
            test "$(stat -c %a tern-bundle.txt)" = 600
            cat tern-bundle.txt
        """

        bundle = cluster.hosts.run(["node-1"], script)

        assert "hunter" not in bundle
        for kept in ("--max-pods=200", "--provider-id=[removed]", "cannot import [removed]", "MemTotal"):
            assert kept in bundle
        broken = "echo '[' >/etc/tern/machine.yaml; tern doctor --bundle"
        assert "File exists" in cluster.refusal("node-1", broken)
        assert "could not run" in cluster.hosts.run(["node-1"], f"{broken} second.txt; cat second.txt")


@pytest.mark.slow
def test_nodes_have_their_labels_and_taints_and_a_masters_bundle_has_no_key():
    flags = "--node-labels disk=ssd --node-taints dedicated=db:PreferNoSchedule"
    with MachineCluster(init_flags=flags) as cluster:

        def taints(name):
            node = json.loads(cluster.kubectl(f"get node {name} -o json"))
            assert node["metadata"]["labels"]["disk"] == "ssd"
            return node["spec"]["taints"]

        given = {"key": "dedicated", "value": "db", "effect": "PreferNoSchedule"}
        eventually(lambda: taints("master-1") == [given], 60)
        cluster.add_node("node-1", flags=flags)
        assert given in taints("node-1")

        # As if a server had logged them all.
        files = "/var/lib/tern/*/*.key /var/lib/tern/kubernetes/admin.conf /var/lib/tern/encryption.yaml"
        join = cluster.report["joinMaster"]["command"]
        script = f"(cat {files}; echo; echo '{join}') | tee /var/log/tern-leak.log"
        words = re.findall(r"[A-Za-z0-9+/]{16,}", cluster.hosts.run(["master-1"], script))
        private = [word for word in words if re.search(r"\d", word)]
        for name, first in (("up", JOURNAL), ("down", "systemctl stop tern")):
            bundle = cluster.hosts.run(["master-1"], f"{first}; tern doctor --bundle {name}; cat {name}")
            assert "masters: master-1 10.0.0.11" in bundle and "info master: " in bundle
            assert private and [word for word in private if word in bundle] == []
