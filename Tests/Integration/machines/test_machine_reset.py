"""`tern reset`, on hosts that are namespaces."""

import json

import pytest

from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

# Images stay, so containerd's own files are left out. So are the logs of the stand-in for systemd.
STATE = r"""
    ip -brief address | sed 's/fe80.*//'
    ip -4 route show table all; ip rule; ip netns list | cut -d' ' -f1
    nft list tables | grep tern || true
    iptables-save | grep '^-A\|^:.* - ' || true
    cut -d' ' -f2 /proc/mounts | grep -v '^/run/netns$'
    cat /proc/[0-9]*/comm 2>&- | grep 'tern\|kubelet\|kube-\|shim\|httpd\|pause\|sleep' || true
    ctr --namespace k8s.io containers list --quiet
    find /sys/fs/cgroup -name 'kubepods*'
    find /etc/tern /etc/cni /etc/systemd /var/lib /var/log ~/.kube/config /run/tern* \
        -path /var/lib/containerd -prune -o ! -path '/var/log/tern*' -print 2>&- || true
"""
WORKLOAD = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, externalTrafficPolicy: Local, selector: {app: web}, ports: [{port: 8080}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  nodeSelector: {kubernetes.io/hostname: NODE}
  containers:
    - name: web
      image: localhost/tern-demo
      ports: [{containerPort: 8080, hostPort: 8080}]
      volumeMounts: [{name: data, mountPath: /data, subPath: part}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
"""
REMOVE_PACKAGE = 'sh "$PACKAGING/debian/postrm" remove'
FLAGS = "--load-balancer-pool 10.0.0.192/27"


def state(cluster, host):
    return set(cluster.hosts.run([host], STATE).splitlines())


def changes(cluster, host, before):
    return sorted(state(cluster, host) ^ before)


def run_workload(cluster, node):
    cluster.kubectl("create -f -", WORKLOAD.replace("NODE", node))
    cluster.kubectl("wait pod/web --for=condition=Ready --timeout=3m")
    cluster.kubectl("wait service/web --for=condition=tern.dev/AddressHeld --timeout=3m")
    cluster.kubectl("exec web -- sh -c 'echo precious >/data/file'")


def test_a_node_and_then_the_last_master_are_as_they_were_before_they_joined():
    with MachineCluster(masters=0) as cluster:
        hosts = cluster.hosts
        for name in ("master-1", "node-1"):
            cluster.add_host(name)
            # As Docker leaves it.
            hosts.run([name], "iptables -P FORWARD DROP; iptables -t nat -N DOCKER; mkdir -p /etc/cni/net.d")
        before = {name: state(cluster, name) for name in ("master-1", "node-1")}
        hosts.run(["master-1"], f"tern init --address 10.0.0.10 {FLAGS}", timeout=900)
        cluster.masters.append("master-1")
        cluster.add_node("node-1")
        run_workload(cluster, "node-1")
        script = """
            mkdir -p owned/mounted owned/linked; touch owned/mounted/file owned/linked/file
            pod=$(echo /var/lib/kubelet/pods/* | cut -d' ' -f1)
            mkdir $pod/mount; mount --bind owned/mounted $pod/mount
            ln -s ~/owned/linked /var/lib/tern-node/link
            ctr --namespace k8s.io containers create localhost/tern-demo:latest bystander
        """
        hosts.run(["node-1"], script)
        joined = state(cluster, "node-1")

        listed = hosts.run(["node-1"], REMOVE_PACKAGE)
        assert all(
            text in listed for text in ("containers", "firewall rules", "/var/lib/tern-node", "tern reset")
        )
        assert "pass --yes" in cluster.refusal("node-1", "tern reset")
        assert "stop and disable tern.service" in hosts.run(["node-1"], "tern reset --dry-run")
        assert {line for line in joined if "tern" in line} <= state(cluster, "node-1")
        output = hosts.run(["node-1"], "tern reset --yes")

        assert "kubectl delete node node-1" in output
        assert cluster.ready_nodes() == ["master-1"]
        assert hosts.run(["node-1"], "cat /var/lib/tern/volumes/*/part/file") == "precious\n"
        hosts.run(["node-1"], "ls owned/mounted/file owned/linked/file")
        left = changes(cluster, "node-1", before["node-1"])
        assert [line for line in left if not line.startswith("/var/lib/tern/volumes")] == ["bystander"]
        assert "nothing to reset" in hosts.run(["node-1"], "tern reset")
        hosts.run(["node-1"], "tern reset --yes --delete-volumes")
        assert changes(cluster, "node-1", before["node-1"]) == ["bystander"]

        assert "destroys the cluster" in hosts.run(["master-1"], "tern reset --yes")
        assert changes(cluster, "master-1", before["master-1"]) == []
        assert hosts.run(["master-1"], REMOVE_PACKAGE) == ""


def test_a_master_leaves_unless_the_others_would_lose_their_quorum():
    with MachineCluster(masters=3, floating=False) as cluster:
        hosts = cluster.hosts
        hosts.run(["master-3"], "systemctl stop tern")

        for flags in ("--dry-run", "--yes", "--yes --force"):
            assert "no quorum" in cluster.refusal("master-2", f"tern reset {flags}")
        # The stopped master itself is not needed.
        report = json.loads(hosts.run(["master-3"], "tern reset --yes --output json 2>progress"))
        hosts.run(["master-2"], "tern reset --yes")

        assert report["steps"][0] == "remove the master master-3 from the cluster"
        assert cluster.kubectl("get nodes --output name") == "node/master-1\n"
        assert "master-2" not in hosts.run(["master-1"], "tern member list")
        cluster.add_master("master-2")
        hosts.run(["master-1"], "systemctl stop tern")
        assert "--force" in cluster.refusal("master-2", "tern reset --yes")
        assert "The member and the Node master-2" in hosts.run(["master-2"], "tern reset --yes --force")


def test_a_reset_works_after_an_interrupted_init_and_without_the_runtime():
    with MachineCluster(masters=0) as cluster:
        hosts = cluster.hosts
        cluster.add_host("master-1")
        cluster.masters.append("master-1")
        before = state(cluster, "master-1")
        interrupted = hosts.start("master-1", "echo $$ >init.pid; exec tern init")
        eventually(hosts.path("master-1", "/var/lib/tern/cluster.json").exists, 120, "init has begun")
        hosts.run(["master-1"], "kill -KILL $(cat init.pid)")
        interrupted.communicate()
        hosts.run(["master-1"], "tern reset --yes --delete-snapshots")
        assert changes(cluster, "master-1", before) == []
        hosts.run(["master-1"], f"tern init {FLAGS}", timeout=900)
        run_workload(cluster, "master-1")

        hosts.run(["master-1"], "systemctl stop containerd")
        assert "the container runtime does not respond" in cluster.refusal("master-1", "tern reset --yes")
        assert "run `tern reset` again" in hosts.run(["master-1"], "tern reset --yes --force")
        assert "httpd" not in hosts.run(["master-1"], "cat /proc/[0-9]*/comm 2>&- || true")
        hosts.run(["master-1"], "systemctl start containerd")
        hosts.run(["master-1"], "tern reset --yes")

        left = changes(cluster, "master-1", before)
        assert [line for line in left if not line.startswith("/var/lib/tern/volumes")] == []
        hosts.run(["master-1"], "tern init", timeout=900)
        assert hosts.run(["master-1"], "cat /var/lib/tern/volumes/*/part/file") == "precious\n"
