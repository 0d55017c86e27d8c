"""Clusters of the earlier releases are upgraded while they serve.

scripts/build-released builds those releases. TERN_RELEASED names another binary of 0.1.0,
TERN_RELEASED_0_2 one of 0.2.0, and so on up to TERN_RELEASED_0_5.
"""

import os
import shutil
import time

import pytest

import upgrade_workloads
from cluster import Cluster, free_ports, tern_binary
from etcd_rpc import Client, Failure
from load import BalancedClient, Load, wait_for_progress
from polling import eventually
from real_nodes import RealCluster
from released_binaries import released
from up_cluster import UpCluster

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(600)]

CONTROL_PLANE = ["a", "b", "c", "apiserver-1", "scheduler-1", "scheduler-2", "controllers-1", "controllers-2"]
# It outlasts a node's restart on a busy machine. A longer one is slow: `tern up` waits for its next renewal.
NODE_LEASE = 'lease-duration = "30s"'

since_0_2 = pytest.mark.parametrize("version", ["0.2.0", "0.3.0", "0.4.0", "0.5.0"])


class MixedCluster(Cluster):
    def __init__(self, version):
        self.released = released(version)
        super().__init__()
        self.upgraded = set()

    def command(self, member):
        current, *arguments = super().command(member)
        return [current if member.name in self.upgraded else self.released, *arguments]

    def restart(self, member, load, upgraded):
        assert member.stop() == 0, member.log_tail()
        wait_for_progress(load)
        self.upgraded = self.upgraded | {member.name} if upgraded else self.upgraded - {member.name}
        member.start()
        self.wait_healthy()
        wait_for_progress(load)
        load.next_registers()


def wait_for_storage_version(cluster, version):
    for member in cluster.members:
        client = Client(member.channel())
        eventually(lambda client=client: client.call("Status")["storageVersion"] == version)


def check(load):
    load.stop()
    assert [failure for client in load.clients for failure in client.failures] == []
    load.check()


def test_upgrade_from_0_1_and_downgrade_under_load():
    with MixedCluster("0.1.0") as cluster:
        a, b, c = cluster.members
        ctl = cluster.etcdctl()
        lease = ctl("lease", "grant", "3600")[0].split()[1]
        ctl("put", "leased", "by the previous release", "--lease", lease)

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            wait_for_progress(load)
            cluster.restart(a, load, upgraded=True)
            cluster.restart(b, load, upgraded=True)
            # What the previous release cannot read waits for the last member.
            client = Client(a.channel())
            assert client.call("Status")["storageVersion"] == "3.6.0"
            assert isinstance(client.call("RoleAdd", {"name": "early"}), Failure)
            assert "previous release: c" in client.call("Downgrade", {"action": 1, "version": "3.6"}).message
            cluster.restart(b, load, upgraded=False)
            cluster.restart(c, load, upgraded=True)
            cluster.restart(b, load, upgraded=True)
            wait_for_storage_version(cluster, "3.7.0")
            check(load)

        c.stop()
        cluster.upgraded.remove("c")
        c.start()
        assert c.process.wait(60) != 0 and "format" in c.log_tail(3)
        cluster.upgraded.add("c")
        c.start()
        cluster.wait_healthy()

        root = cluster.etcdctl(flags=["--user", "root:secret"])
        ctl("user", "add", "root:secret")
        ctl("auth", "enable")
        assert "user name is empty" in ctl.fails("get", "leased")
        assert root("get", "leased", "--print-value-only") == ["by the previous release"]
        root("auth", "disable")
        ctl("user", "delete", "root")
        ctl("role", "delete", "root")

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            client = Client(a.channel())
            assert client.call("Downgrade", {"action": 1, "version": "3.6"})["version"] == "3.7"
            wait_for_storage_version(cluster, "3.6.0")
            cluster.restart(a, load, upgraded=False)
            assert "previous release: a" in Client(b.channel()).call("Downgrade", {"action": 2}).message
            for member in (b, c):
                cluster.restart(member, load, upgraded=False)
            check(load)

        # A new directory must get a snapshot, since it could not apply the entries up to the downgrade.
        lost = next(line for line in ctl("member", "list") if ", c, " in line)
        c.stop()
        shutil.rmtree(c.data)
        c.start()
        cluster.wait_healthy()
        eventually(lambda: lost not in cluster.etcdctl(a)("member", "list"))

        with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
            for member in (a, b, c):
                cluster.restart(member, load, upgraded=True)
            wait_for_storage_version(cluster, "3.7.0")
            # Members compare hashes every second, which the previous release has partly computed.
            time.sleep(3)
            check(load)

        assert ctl("alarm", "list") == []
        assert "leased" in ctl("lease", "timetolive", lease, "--keys")[0]


@since_0_2
def test_upgrade_and_return_under_load(version):
    with MixedCluster(version) as cluster:
        a, b, c = cluster.members
        ctl = cluster.etcdctl()
        wait_for_storage_version(cluster, "3.7.0")
        lease = ctl("lease", "grant", "3600")[0].split()[1]
        ctl("put", "leased", "by the previous release", "--lease", lease)
        ctl("user", "add", "root:secret")

        # Both releases have the same formats, so members can go back even after the last was upgraded.
        for members, upgraded in [([a, b], True), ([c], True), ([a, b], False), ([a, b], True)]:
            with Load(cluster, clients=3, watchers=2, client=BalancedClient) as load:
                for member in members:
                    cluster.restart(member, load, upgraded)
                    ctl("role", "add", f"role-{len(ctl('role', 'list'))}")
                check(load)

        assert ctl("alarm", "list") == []
        assert len(ctl("role", "list")) == 7
        assert "leased" in ctl("lease", "timetolive", lease, "--keys")[0]
        ctl("auth", "enable")
        root = cluster.etcdctl(flags=["--user", "root:secret"])
        assert root("get", "leased", "--print-value-only") == ["by the previous release"]


def test_0_2_reads_and_compacts_long_values_and_a_defragmentation_removes_what_it_leaves():
    """The end of each value is a record of its own, unless 0.2.0 wrote it."""
    everything = {"key": b"k", "range_end": b"l"}

    def ends(text):
        return [b"%s %d" % (text, index) for index in range(3)]

    def put(client, end):
        values = [bytes(size) + ends(end)[index] for index, size in enumerate((4100, 8192, 37_000))]
        for index, value in enumerate(values):
            client.call("Put", {"key": b"k%d" % index, "value": value})
        return values

    def read(client):
        return [kv["value"] for kv in client.call("Range", everything)["kvs"]]

    def history(client):
        values = []
        with client.stream("Watch") as watch:
            watch.send({"create_request": {**everything, "start_revision": 1}})
            while len(values) < 3:
                values += [event["kv"]["value"] for event in watch.receive().get("events", [])]
        return values

    def compact_and_defragment(client):
        revision = client.call("Put", {"key": b"other"})["header"]["revision"]
        assert not isinstance(client.call("Compact", {"revision": revision, "physical": True}), Failure)
        assert not isinstance(client.call("Defragment"), Failure)
        return (member.data / "keyspace/data.mdb").read_bytes()

    def restart(binary):
        assert member.stop() == 0, member.log_tail()
        cluster.binary = binary
        member.start()
        cluster.wait_healthy()
        return Client(member.channel([("grpc.use_local_subchannel_pool", 1)]))

    with Cluster(size=1) as cluster:
        member, current = cluster.members[0], cluster.binary
        values = put(Client(member.channel()), b"first secret")

        client = restart(released("0.2.0"))
        assert read(client) == history(client) == values
        values = put(client, b"second secret")
        file = compact_and_defragment(client)
        assert [end in file for end in ends(b"first secret")] == [True] * 3

        client = restart(current)
        assert read(client) == values
        values = put(client, b"third secret")
        file = compact_and_defragment(client)
        assert (b"first secret" in file, b"second secret" in file) == (False, False)
        # A checkpoint stores the sums, and the next start verifies them.
        client.call("Put", {"key": b"other"})
        assert read(restart(current)) == values


def executable(cluster, process, **where):
    return cluster.run("readlink", f"/proc/{process}/exe", **where).stdout.strip()


def upgrade_servers(cluster, binary, names):
    """Stops the servers of `tern up` one at a time, and lets the new binary start each again."""
    for name in names:
        file = cluster.data / name / "tern.pid"
        old = file.read_text().strip()
        cluster.output("sh", "-c", f"kill {old}")
        # A server holds its directory until its last thread has closed its files.
        eventually(lambda old=old: not cluster.run("sh", "-c", f"ls /proc/{old}/task/*/fd/*").stdout)
        cluster.tern("up", "--detach")
        assert executable(cluster, file.read_text().strip()) == binary


@pytest.fixture
def simulated_cluster(version):
    balancer, server = free_ports(2)
    config = f"""
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = 2, {NODE_LEASE} }}
        """
    cluster = UpCluster(Cluster(config=config))
    cluster.masters.binary = released(version)
    try:
        cluster.tern("up", "--detach")
        yield cluster
    finally:
        cluster.run(cluster.masters.binary, "down")
        cluster.masters.close()


@since_0_2
def test_upgrade_replaces_no_pod_of_simulated_nodes(simulated_cluster):
    cluster, current = simulated_cluster, os.path.realpath(tern_binary())
    upgrade_workloads.create(cluster)
    before = upgrade_workloads.observe(cluster)

    cluster.masters.binary = current
    upgrade_servers(cluster, current, [*CONTROL_PLANE, "balancer", "node-1", "node-2"])

    upgrade_workloads.sync_simulated_pods(cluster)
    upgrade_workloads.reconcile(cluster)
    assert upgrade_workloads.observe(cluster) == before


def upgrade_node(cluster, node, binary):
    """Restarts `tern node` with the new binary, as `systemctl restart tern-node` does. containerd goes on."""
    cluster.set_command(node, f'#!/bin/sh\nshift\nexec "{binary}" "$@"\n')
    cluster.kill_in(node, "node", "TERM")

    def is_upgraded(component):
        process = cluster.run("cat", f"/run/tern/{component}.pid", node=node).stdout.strip()
        return executable(cluster, process, node=node) == binary

    eventually(lambda: all(map(is_upgraded, ["kubelet", "proxy", "dns", "node-network"])))


def sync_real_pods(cluster):
    """Waits until the running kubelets have reported each active pod after a harmless change."""
    pods = [pod for pod in cluster.get("pods")["items"] if not upgrade_workloads.has_ended(pod)]
    for pod in pods:
        tolerations = [*pod["spec"]["tolerations"], {"key": "example.org/unused", "operator": "Exists"}]
        path = f"/api/v1/namespaces/default/pods/{pod['metadata']['name']}"
        assert cluster.api("PATCH", path, {"spec": {"tolerations": tolerations}})[0] == 200

        def is_observed(path=path):
            pod = cluster.get(path)
            return pod["status"].get("observedGeneration") == pod["metadata"]["generation"]

        eventually(is_observed)


def container_processes(cluster):
    """What containerd runs, whatever the kubelets report."""
    command = ["ctr", "--namespace=k8s.io", "tasks", "list"]
    lines = [line for node in cluster.nodes for line in cluster.output(*command, node=node).splitlines()]
    return {tuple(line.split()) for line in lines if "RUNNING" in line}


@pytest.mark.real_nodes
@since_0_2
def test_upgrade_restarts_no_container_of_real_nodes(version, monkeypatch):
    current = os.path.realpath(tern_binary())
    monkeypatch.setenv("TERN", released(version))
    commands = dict.fromkeys(["node-1", "node-2"], '#!/bin/sh\nexec "$@"\n')
    cluster = RealCluster(masters=3, settings=NODE_LEASE, commands=commands)
    # 0.2.0 passes this on to its nodes' containerd, where it fails every exec.
    del cluster.environment["XDG_RUNTIME_DIR"]
    with cluster:
        upgrade_workloads.create(cluster)
        before, processes = upgrade_workloads.observe(cluster), container_processes(cluster)
        service = f"http://{cluster.get('services/web')['spec']['clusterIP']}"

        cluster.binary = current
        upgrade_servers(cluster, current, [*CONTROL_PLANE, "balancer", "cloud-1", "cloud-2"])
        for node in cluster.nodes:
            upgrade_node(cluster, node, current)

        sync_real_pods(cluster)
        upgrade_workloads.reconcile(cluster)
        assert upgrade_workloads.observe(cluster) == before
        assert processes and container_processes(cluster) == processes
        assert f"Pod/{cluster.fetch(service, timeout=30)}" in before
        assert "is serving" in cluster.kubectl("logs", "db-0", "--container=main")

        # The new kubelets remove all that the old ones made.
        cluster.kubectl("delete", f"--filename={upgrade_workloads.MANIFEST}", "--wait=false")
        cluster.kubectl("delete", "pods", "--all", "--grace-period=1")
        eventually(lambda: container_processes(cluster).isdisjoint(processes))
        eventually(lambda: not any(cluster.data.glob("node-*/lib/kubelet/pods/*")))
