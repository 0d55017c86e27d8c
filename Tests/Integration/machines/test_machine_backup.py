"""`tern backup` and `tern init --restore`, on hosts that are namespaces."""

import json

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

CONTAINERS = "ctr --namespace k8s.io tasks list | sort"


def copy(cluster, source, target, *names):
    for name in names:
        content = (cluster.hosts.directory / source / "home" / name).read_bytes()
        (cluster.hosts.directory / target / "home" / name).write_bytes(content)


def secret(cluster):
    return cluster.kubectl("get secret kept --template '{{.data.word | base64decode}}'")


def revision(cluster):
    return int(json.loads(cluster.kubectl("get --raw /api/v1/namespaces"))["metadata"]["resourceVersion"])


def test_a_cluster_without_masters_is_rebuilt_from_one_encrypted_file_while_its_pods_run():
    with MachineCluster(masters=3, nodes=1, init_flags="--pods-on-masters never") as cluster:
        hosts = cluster.hosts
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        cluster.kubectl("create deployment web --image=localhost/tern-demo")
        cluster.kubectl("expose deployment web --port=80 --target-port=8080")
        cluster.kubectl("rollout status deployment/web --timeout=3m")
        unused_join = cluster.join_command(master=True)
        script = """
            echo 'arguments: {apiserver: [--oidc-ca-file=/etc/ssl/oidc.crt]}' >>/etc/tern/machine.yaml
            tern backup plain
            sed -i '$d' /etc/tern/machine.yaml
            echo 'correct horse' >passphrase; echo 'wrong horse' >wrong
            tern backup saved --passphrase-file passphrase --output json >report
            test "$(stat -c %a saved)" = 600
            tern snapshot save snapshot
            head -c -1000 saved >short
        """
        assert "names /etc/ssl/oidc.crt, which is not in the backup" in hosts.run(["master-1"], script)
        assert json.loads(hosts.run(["master-1"], "cat report"))["encrypted"]
        assert b"/registry/" not in (hosts.directory / "master-1/home/saved").read_bytes()
        assert "Run the command on a master" in cluster.refusal("node-1", "tern backup saved")
        cluster.kubectl("create configmap after-the-backup")
        containers, last_revision = hosts.run(["node-1"], CONTAINERS), revision(cluster)
        cluster.add_host("master-4")
        copy(cluster, "master-1", "master-4", "saved", "passphrase", "wrong", "short", "snapshot")

        for master in list(cluster.masters):
            cluster.destroy(master)
        for flags, cause in {
            "saved": "is encrypted",
            "saved --passphrase-file wrong": "the passphrase is wrong",
            "short --passphrase-file passphrase": "is truncated",
            "snapshot": "is a snapshot of the store",
        }.items():
            assert cause in cluster.refusal("master-4", f"tern init --restore {flags}")
        assert hosts.run(["master-4"], "find /var/lib/tern* /etc/tern/machine.yam[l] 2>&- || true") == (
            "/var/lib/tern\n"
        )
        hosts.run(["master-4"], "tern init --restore saved --passphrase-file passphrase", timeout=900)
        cluster.masters.append("master-4")

        assert secret(cluster) == "swordfish"
        assert "after-the-backup" not in cluster.kubectl("get configmaps")
        assert revision(cluster) > last_revision
        # Only a kubelet that is back can start this pod, and only its proxy and DNS can serve it.
        cluster.kubectl("run client --image=localhost/tern-demo")
        cluster.kubectl("wait pod/client --for=condition=Ready --timeout=3m")
        assert cluster.kubectl("exec client -- wget -qO- http://web").startswith("web-")
        assert set(containers.split()) < set(hosts.run(["node-1"], CONTAINERS).split())
        assert cluster.kubectl("get nodes --output name").split() == ["node/master-4", "node/node-1"]
        assert cluster.kubectl("get endpointslice kubernetes -o jsonpath='{..addresses[*]}'") == "10.0.0.14"
        cluster.add_host("master-5")
        assert "token" in cluster.refusal("master-5", unused_join)
        cluster.add_master("master-5")
        assert secret(cluster) == "swordfish"


def test_a_scheduled_snapshot_and_the_keys_of_a_stopped_master_rebuild_the_cluster():
    with MachineCluster(masters=1, floating=False) as cluster:
        hosts = cluster.hosts
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        # A member without a snapshot saves one when it starts.
        hosts.run(["master-1"], "rm -f /var/lib/tern/snapshots/*; systemctl restart tern")
        snapshots = hosts.path("master-1", "/var/lib/tern/snapshots")
        eventually(lambda: list(snapshots.glob("*.db")), 120, "a snapshot is saved")
        hosts.run(["master-1"], "systemctl stop tern; rm -r /var/lib/tern/master-1")
        assert "pass --snapshot" in cluster.refusal("master-1", "tern backup saved")

        script = """
            tern backup saved --snapshot /var/lib/tern/snapshots/*.db
            tern reset --yes --force
            tern init --restore saved
        """
        hosts.run(["master-1"], script, timeout=900)

        assert secret(cluster) == "swordfish"
        assert cluster.ready_nodes() == ["master-1"]
