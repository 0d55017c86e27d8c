"""Schedules, trial restores and going back in time, on hosts that are namespaces."""

import base64
import json

import pytest
import yaml

from machine_cluster import MachineCluster
from memory_bucket import MemoryBucket
from namespace_hosts import network_of
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

MASTER = "master-1"
SECRET = "get secret kept --template '{{.data.word | base64decode}}'"
VOLUME = """
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: user}, spec: {terminationGracePeriodSeconds: 1,
 volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
 containers: [{name: main, image: localhost/tern-demo, imagePullPolicy: IfNotPresent,
   volumeMounts: [{name: data, mountPath: /data}]}]}}
"""


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(init_flags="--load-balancer-pool 10.0.0.200") as cluster:
        (cluster.hosts.directory / "passphrase").write_text("correct horse")
        cluster.kubectl("create secret generic kept --from-literal word=swordfish")
        cluster.kubectl("create -f -", VOLUME)
        cluster.kubectl("wait pod/user --for=condition=Ready --timeout=3m")
        yield cluster


def wait_for(cluster, script, host=MASTER):
    return eventually(lambda: cluster.hosts.run([host], script), 180, interval=1, ignoring=(AssertionError,))


def schedule(cluster, folder):
    """Returns the arguments that name the archive, once it has a backup."""
    folder.mkdir()
    archive = f"file://{folder} --passphrase-file $HOSTS/passphrase"
    cluster.hosts.run([MASTER], f"tern backup schedule {archive} --flush-interval 500ms")
    wait_for(cluster, "tern backup list | grep timeline")
    return archive


def test_only_a_path_saves_a_file_with_the_name_of_a_subcommand(cluster):
    cluster.hosts.run([MASTER], "tern backup list || true; test ! -e list; tern backup ./list")

    assert "Secrets" in cluster.hosts.run([MASTER], "tern backup verify list")


def test_a_schedule_is_tested_with_a_write_also_if_the_archive_exists(cluster, tmp_path):
    with network_of(cluster.hosts.processes[MASTER]):
        bucket = MemoryBucket(tmp_path)
    command = f"tern backup schedule s3://bucket {' '.join(bucket.flags)} --passphrase-file $HOSTS/passphrase"
    with bucket:
        assert "lifecycle rule" in cluster.hosts.run([MASTER], f"{command}; tern backup unschedule")

        bucket.refuses = lambda method, _: method == "PUT"

        assert "cannot take backups" in cluster.refusal(MASTER, command)
        assert "no backups are scheduled" in cluster.refusal(MASTER, "tern backup list")
        assert not [name for name in bucket.objects if "probe" in name]


def test_a_copy_is_refused_beside_its_original_and_a_trial_takes_nothing_from_it(cluster, tmp_path):
    hosts = cluster.hosts
    cluster.kubectl("create deployment web --image=localhost/tern-demo")
    cluster.kubectl("expose deployment web --port=80 --target-port=8080 --type=LoadBalancer")
    hosts.add("client", "10.0.0.99")
    original = wait_for(cluster, "curl -sf -m 5 10.0.0.200", "client")
    archive = schedule(cluster, tmp_path / "archive")
    cluster.add_host("trial", "10.0.0.50")
    assert "--trial" in cluster.refusal("trial", f"tern init --restore {archive} --address 10.0.0.51")

    # Under the original's name, its kubelet would find pods and an address that are meant for it.
    print(hosts.run(["trial"], f"tern backup restore {archive} --trial --name {MASTER}", timeout=600))

    assert cluster.kubectl(SECRET, on="trial") == "swordfish"
    wait_for(cluster, "kubectl events | grep 'is a trial restore'", "trial")
    assert cluster.kubectl("get pods -A --output name", on="trial") == ""
    assert "Retain" in cluster.kubectl("get persistentvolumes", on="trial")
    assert "another cluster" in cluster.refusal("trial", f"tern backup schedule {archive}")
    assert "certificate" in cluster.refusal("trial", "kubectl --server https://10.0.0.11:6443 get nodes")
    cluster.kubectl("label namespace default tern.dev/trial-pods=true", on="trial")
    cluster.kubectl("rollout restart deployment/web", on="trial")
    assert wait_for(cluster, "curl -sf -m 5 10.0.0.50", "client") != original
    assert "10.0.0.200" not in hosts.run(["trial"], "ip address; kubectl get services")
    assert hosts.run(["client"], "curl -sf -m 30 10.0.0.200") == original
    cluster.destroy("trial")


def rotate_key(cluster):
    file = cluster.hosts.path(MASTER, "/var/lib/tern/encryption.yaml")
    configuration = yaml.safe_load(file.read_text())
    keys = configuration["resources"][0]["providers"][0]["secretbox"]["keys"]
    keys.insert(0, {"name": "second", "secret": base64.b64encode(bytes(32)).decode()})
    file.write_text(yaml.safe_dump(configuration))
    rewrite = "kubectl get secrets -A -o json | kubectl replace -f -"
    wait_for(cluster, f"{rewrite}; tern snapshot save now.db; grep -q secretbox:v1:second now.db; {rewrite}")
    keys.pop()
    file.write_text(yaml.safe_dump(configuration))


def test_going_back_brings_the_old_key_and_keeps_the_present_schedule_and_tokens(cluster, tmp_path):
    hosts = cluster.hosts
    archive = schedule(cluster, tmp_path / "old")
    hosts.run([MASTER], "sleep 1; date >moment")
    moment = '--to "$(cat moment)"'
    wait_for(cluster, f"tern snapshot fetch {archive} moment.db {moment}")
    rotate_key(cluster)
    cluster.kubectl("delete pod/user pvc/data secret/kept")
    cluster.kubectl("-n kube-system delete secrets --field-selector type=bootstrap.kubernetes.io/token")
    eventually(lambda: not cluster.kubectl("get persistentvolumes --output name"), 180, interval=1)
    schedule(cluster, tmp_path / "new")
    hosts.run([MASTER], "systemctl stop tern; tern backup save mixed --snapshot moment.db")
    assert "key 'key1'" in cluster.refusal(MASTER, "tern backup verify mixed")
    assert "Nothing was changed" in cluster.refusal(MASTER, "tern recover --yes --force --snapshot moment.db")
    before = set((tmp_path / "new").glob("*.backup"))

    print(hosts.run([MASTER], f"tern recover --yes --snapshot {archive} {moment}", timeout=600))

    assert cluster.kubectl(SECRET) == "swordfish"
    assert "bootstrap-token" not in cluster.kubectl("-n kube-system get secrets")
    assert "the claim default/data is gone" in json.dumps(cluster.errors(MASTER))
    eventually(lambda: set((tmp_path / "new").glob("*.backup")) - before, 180)
    assert "Secrets" in hosts.run([MASTER], "tern backup verify")
