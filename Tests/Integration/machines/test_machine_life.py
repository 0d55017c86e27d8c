"""A join, an upgrade, a shutdown, backups, restores, a move and recoveries. Slow tests have each in depth."""

import json
import re
from pathlib import Path

import pytest

from cluster import tern_binary
from encrypted_traffic import findings
from machine_cluster import MachineCluster
from outages import assert_pods_outlast_a_shutdown
from polling import eventually
from procedures import scripts
from released_binaries import install, next_release, version_of

pytestmark = [pytest.mark.real_nodes, pytest.mark.single_master, pytest.mark.timeout(900)]

CONTAINERS = "ctr --namespace k8s.io tasks list | sort"
TRACES = r"""
    ctr --namespace k8s.io containers list --quiet
    nft list tables | grep tern || true
    cat /proc/[0-9]*/comm 2>&- | grep 'tern\|kubelet\|kube-\|shim\|httpd' || true
    find /etc/tern/machine.yaml /var/lib/tern-node /var/lib/tern/kubernetes 2>&- || true
"""
# The API cannot remove the annotation, so only an edit of the restored store can.
LASTING_PROMISE = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: promise}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes]}]
  validations:
  - expression: >
      'tern.dev/fencing-promise' in object.metadata.annotations
      || !('tern.dev/fencing-promise' in oldObject.metadata.annotations)
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: promise}
spec: {policyName: promise, validationActions: [Deny]}
"""


def reported(cluster, key):
    nodes = json.loads(cluster.kubectl("get nodes --output json"))["items"]
    return [node["metadata"]["annotations"].get(f"tern.dev/{key}") for node in nodes]


def test_a_node_joins_both_are_upgraded_and_the_master_is_reset_and_restored(tmp_path):
    newer = next_release(Path(tern_binary()), tmp_path)
    with MachineCluster(masters=1, nodes=1, init_flags="--pods-on-masters never") as cluster:
        hosts = cluster.hosts
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        cluster.kubectl("create deployment web --image=localhost/tern-demo")
        cluster.kubectl("rollout status deployment/web --timeout=3m")
        containers = hosts.run(["node-1"], CONTAINERS)

        eventually(lambda: all(reported(cluster, "start-id")), 120, interval=1)
        install(hosts, ["master-1", "node-1"], newer)
        hosts.run(["master-1"], "tern upgrade", timeout=600)

        assert reported(cluster, "running-version") == [version_of(newer)] * 2
        assert hosts.run(["node-1"], CONTAINERS) == containers
        assert_pods_outlast_a_shutdown(cluster, "node-1", "app=web", count=1)

        hosts.run(["master-1"], *scripts("backup.md", "Making a backup"))
        cluster.kubectl("create configmap after-the-backup")
        hosts.run(["master-1"], "tern reset --yes --force")
        assert hosts.run(["master-1"], TRACES) == ""
        restored = hosts.run(["master-1"], *scripts("backup.md", "Restoring a backup"), timeout=600)

        assert "Pod traffic is not encrypted" in restored
        assert cluster.kubectl("get secret kept --template '{{.data.word | base64decode}}'") == "swordfish"
        assert "after-the-backup" not in cluster.kubectl("get configmaps")
    newer.unlink()


def restore_from_an_archive(cluster, folder):
    hosts, keys = cluster.hosts, "/var/lib/tern/encryption.yaml"
    flags = f"file://{folder} --passphrase-file passphrase"
    hosts.run(
        ["master-1"], f"echo correct horse >passphrase; tern backup --schedule {flags} --flush-interval 100ms"
    )
    eventually(lambda: list(folder.glob("*.backup")), 120)
    hosts.run(["master-1"], f"printf '\\n# edited\\n' >>{keys}")
    written = int(cluster.kubectl("create configmap archived -o jsonpath='{.metadata.resourceVersion}'"))
    eventually(lambda: any(int(file.stem.split("-")[3]) >= written for file in folder.glob("*.changes")), 120)

    cluster.add_host("master-2")
    refusal = cluster.refusal("master-2", f"echo correct horse >passphrase; tern backup restore {flags}")
    assert "--trial" in refusal
    restore = f"tern reset --yes --force; tern init --restore {flags} --pod-encryption on"
    hosts.run(["master-1"], restore, timeout=600)

    assert {"kept", "archived"} <= set(cluster.kubectl("get configmaps").split())
    assert "# edited" in hosts.run(["master-1"], f"cat {keys}")


def go_back_to_the_archives_first_moment(cluster, folder):
    flags = f"file://{folder} --passphrase-file passphrase"
    listing = cluster.hosts.run(["master-1"], f"tern backup list file://{folder}")
    moment = re.search(r"from (\S+) to ", listing)[1]
    cluster.kubectl("delete configmap kept")

    script = f"systemctl stop tern; tern recover --yes --snapshot {flags} --to {moment}"
    cluster.hosts.run(["master-1"], script, timeout=600)

    assert {"kept", "archived"} & set(cluster.kubectl("get configmaps").split()) == {"kept"}
    # At that moment pod traffic was not encrypted yet.
    eventually(lambda: "goes through WireGuard" in "".join(findings(cluster, "master-1")), 60)


def test_a_lone_master_gains_a_name_moves_is_recovered_and_is_restored_from_an_archive(tmp_path):
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts = cluster.hosts
        cluster.kubectl("create configmap kept")

        hosts.run(["master-1"], "tern settings --api-names api.example.com")
        cluster.renumber("master-1", "10.0.0.41")
        hosts.run(["master-1"], "tern move", timeout=600)
        cluster.kubectl("annotate node master-1 tern.dev/fencing-promise=old tern.dev/other=kept")
        cluster.kubectl("create -f -", LASTING_PROMISE)
        hosts.run(["master-1"], "systemctl stop tern; tern recover --yes --force", timeout=600)

        assert "kept" in cluster.kubectl("--tls-server-name api.example.com get configmaps")
        assert "10.0.0.41" in cluster.kubectl("get nodes --output wide")
        assert reported(cluster, "fencing-promise") + reported(cluster, "other") == [None, "kept"]
        restore_from_an_archive(cluster, tmp_path)
        go_back_to_the_archives_first_moment(cluster, tmp_path)
