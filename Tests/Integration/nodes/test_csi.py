"""Volumes of a CSI driver that is a real process on real nodes, and local block devices."""

import contextlib
import json
import subprocess
import sys
import uuid

import pytest

from cluster import HARNESS
from real_nodes import DEMO, RealCluster, is_ready, wait_for
from real_pods import delete_pod

pytestmark = pytest.mark.real_nodes

STORAGE = "/apis/storage.k8s.io/v1"
MAIN = {
    "name": "main",
    "image": DEMO,
    "imagePullPolicy": "Never",
    "command": ["sh", "-c", "trap exit TERM; sleep 3600 & wait"],
}


class Storage:
    """A driver with a name of its own. The test stands in for its provisioner and its attacher."""

    def __init__(self, cluster, stack, domain="tern.test", **spec):
        self.cluster, self.stack = cluster, stack
        self.name = f"d{uuid.uuid4().hex[:8]}.{domain}"
        self.directory = cluster.directory / self.name
        self.directory.mkdir()
        create(cluster, f"{STORAGE}/csidrivers", self.name, spec=spec)

    def launch(self, node):
        script = HARNESS / "csi_driver.py"
        arguments = [sys.executable, script, self.name, node, self.directory]
        process = self.stack.enter_context(self.cluster.running(*arguments, node=node, stdin=subprocess.PIPE))
        self.stack.callback(lambda: (process.stdin.close(), process.wait(30)))
        return process

    def start(self, node):
        process = self.launch(node)
        wait_for(lambda: self.listing(node))
        return process

    def listing(self, node):
        drivers = self.cluster.get(f"{STORAGE}/csinodes/{node}")["spec"].get("drivers") or []
        return next((driver for driver in drivers if driver["name"] == self.name), None)

    def calls(self, node, *methods):
        calls = map(json.loads, (self.directory / f"{node}.calls").read_text().splitlines())
        return [call for call in calls if call["method"] in methods]

    def answer(self, status):
        """Gives the status to each attachment that waits, and returns them."""
        attachments = self.cluster.get(f"{STORAGE}/volumeattachments")["items"]
        waiting = [
            a for a in attachments if a["spec"]["attacher"] == self.name and not a["status"]["attached"]
        ]
        for attachment in waiting:
            path = f"{STORAGE}/volumeattachments/{attachment['metadata']['name']}/status"
            details = {"attachmentMetadata": {"to": attachment["spec"]["nodeName"]}}
            self.cluster.api("PATCH", path, {"status": status | details})
        return waiting

    def wait_ready(self, pod, node):
        def ready():
            self.answer({"attached": True})
            found = self.cluster.get(f"pods/{pod}")
            return is_ready(found) and found["spec"]["nodeName"] == node and found

        return wait_for(ready, timeout=90)


@pytest.fixture
def stack():
    with contextlib.ExitStack() as stack:
        yield stack


def create(cluster, path, name, **fields):
    path = path if path[0] == "/" else f"/api/v1/namespaces/{cluster.namespace}/{path}"
    status, body = cluster.api("POST", path, {"metadata": {"name": name}, **fields})
    assert status == 201, body
    return body


def add_claim(cluster, name, mode="Filesystem", access="ReadWriteOnce", **source):
    volume = f"{cluster.namespace}-{name}"
    shared = {"accessModes": [access], "storageClassName": "", "volumeMode": mode}
    size = {"storage": "1Mi"}
    create(cluster, "/api/v1/persistentvolumes", volume, spec={**shared, "capacity": size, **source})
    spec = {**shared, "volumeName": volume, "resources": {"requests": size}}
    create(cluster, "persistentvolumeclaims", name, spec=spec)
    wait_for(lambda: cluster.get(f"persistentvolumeclaims/{name}")["status"]["phase"] == "Bound")
    return {"persistentVolumeClaim": {"claimName": name}}


def add_pod(cluster, name, volume, is_block=False, **spec):
    use = {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}
    if is_block:
        use = {"volumeDevices": [{"name": "v", "devicePath": "/v"}]}
    spec = {"nodeName": "node-1", "containers": [MAIN | use], "volumes": [{"name": "v", **volume}], **spec}
    return create(cluster, "pods", name, spec=spec)["metadata"]["uid"]


def shell(cluster, pod, script):
    return cluster.kubectl("exec", pod, "--", "sh", "-ec", script).split()


def node_status(cluster, node="node-1"):
    return cluster.get(f"/api/v1/nodes/{node}")["status"]


def has_event(cluster, text):
    return any(text in event["message"] for event in cluster.get("events")["items"])


def ask_for_expansion(cluster, claim):
    """Plays the resizer, and returns the claim's path."""
    status = {
        "allocatedResources": {"storage": "2Mi"},
        "allocatedResourceStatuses": {"storage": "NodeResizePending"},
        "conditions": [{"type": "FileSystemResizePending", "status": "True"}],
    }
    path = f"/api/v1/namespaces/{cluster.namespace}/persistentvolumeclaims/{claim}"
    assert cluster.api("PATCH", f"{path}/status", {"status": status})[0] == 200
    return path


def loop_device(cluster, stack, head=b""):
    file = cluster.directory / f"disk-{uuid.uuid4().hex[:8]}"
    file.write_bytes(head.ljust(8 << 20, b"\0"))
    device = cluster.output("losetup", "--find", "--show", file).strip()
    stack.callback(cluster.output, "losetup", "--detach", device)
    return file, device


def local(device):
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["node-1"]}]}
    return {"local": {"path": device}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}


def test_a_volume_is_attached_staged_published_and_taken_down(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(
        cluster,
        stack,
        podInfoOnMount=True,
        tokenRequests=[{"audience": "vault"}],
        serviceAccountTokenInSecrets=True,
    )
    driver = storage.start("node-1")
    create(cluster, "secrets", "key", stringData={"key": "hidden"})
    secret = {"name": "key", "namespace": cluster.namespace}
    source = {"driver": storage.name, "volumeHandle": "a", "fsType": "ext4", "nodeStageSecretRef": secret}
    volume = add_claim(cluster, "data", csi=source, mountOptions=["noatime"])

    uid = add_pod(cluster, "user", volume, securityContext={"runAsUser": 1000, "fsGroup": 2000})
    storage.wait_ready("user", "node-1")

    assert shell(cluster, "user", "echo kept >/v/file; stat -c %g /v/file") == ["2000"]
    listing = {"nodeID": "id-node-1", "topologyKeys": [f"{storage.name}/rack"], "allocatable": {"count": 7}}
    assert storage.listing("node-1") == {"name": storage.name, **listing}
    assert cluster.get("/api/v1/nodes/node-1")["metadata"]["labels"][f"{storage.name}/rack"] == "one"
    stage, publish = storage.calls("node-1", "stage", "publish")
    assert (stage["attachment"], stage["secrets"]) == ({"to": "node-1"}, {"key": "hidden"})
    assert (
        publish["path"]
        == f"/var/lib/kubelet/pods/{uid}/volumes/kubernetes.io~csi/{cluster.namespace}-data/mount"
    )
    assert (publish["attributes"]["csi.storage.k8s.io/pod.uid"], publish["flags"]) == (uid, ["noatime"])
    assert json.loads(publish["secrets"]["csi.storage.k8s.io/serviceAccount.tokens"])["vault"]["token"]

    delete_pod(cluster, "user")
    wait_for(lambda: not any(storage.name in name for name in node_status(cluster).get("volumesInUse", [])))
    assert [call["method"] for call in storage.calls("node-1", "unpublish", "unstage")] == [
        "unpublish",
        "unstage",
    ]
    assert (storage.directory / "a/file").read_text() == "kept\n"
    driver.stdin.close()
    wait_for(lambda: storage.listing("node-1") is None)


@pytest.mark.slow
def test_a_driver_that_hangs_holds_up_only_its_own_volumes(real_namespace, stack):
    cluster = real_namespace
    stuck, healthy = (Storage(cluster, stack, volumeLifecycleModes=["Ephemeral"]) for _ in range(2))
    (stuck.directory / "publish.hang").touch()
    stuck.start("node-1")
    healthy.start("node-1")
    add_pod(cluster, "stuck", {"csi": {"driver": stuck.name}})
    wait_for(lambda: stuck.calls("node-1", "publish"))

    add_pod(cluster, "healthy", {"csi": {"driver": healthy.name}})
    cluster.wait_ready("healthy")
    delete_pod(cluster, "healthy")

    assert not is_ready(cluster.get("pods/stuck"))
    (stuck.directory / "publish.hang").unlink()
    cluster.wait_ready("stuck")
    assert len(stuck.calls("node-1", "publish")) == 1
    delete_pod(cluster, "stuck")


@pytest.mark.slow
def test_a_claim_is_expanded_and_measured(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack, attachRequired=False)
    storage.start("node-1")
    add_pod(cluster, "user", add_claim(cluster, "data", csi={"driver": storage.name, "volumeHandle": "a"}))
    cluster.wait_ready("user")

    path = ask_for_expansion(cluster, "data")

    wait_for(lambda: cluster.get(path)["status"]["capacity"] == {"storage": "2Mi"})
    assert not {"conditions", "allocatedResourceStatuses"} & cluster.get(path)["status"].keys()
    assert [call["size"] for call in storage.calls("node-1", "expand")] == [2 << 20]
    wait_for(lambda: has_event(cluster, "MountVolume.NodeExpandVolume succeeded"))
    used = (
        f'kubelet_volume_stats_used_bytes{{namespace="{cluster.namespace}",persistentvolumeclaim="data"}} 400'
    )
    page = "/api/v1/nodes/node-1/proxy/metrics"
    wait_for(lambda: used in cluster.get(page))
    assert f'csi_operations_seconds_count{{driver_name="{storage.name}",grpc_status_code="OK"' in cluster.get(
        page
    )
    delete_pod(cluster, "user")


@pytest.mark.slow
def test_a_volume_that_grows_only_offline_is_tried_once_for_each_pod(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack, attachRequired=False)
    (storage.directory / "expand.fail").write_text("FAILED_PRECONDITION")
    storage.start("node-1")
    volumes = [add_claim(cluster, name, csi={"driver": storage.name, "volumeHandle": name}) for name in "ab"]
    path = ask_for_expansion(cluster, "a")
    add_pod(cluster, "first", volumes[0])
    cluster.wait_ready("first")
    (storage.directory / "expand.fail").unlink()

    # The other claim is looked at with the same period, and began later.
    add_pod(cluster, "other", volumes[1])
    cluster.wait_ready("other")
    other = ask_for_expansion(cluster, "b")
    wait_for(lambda: cluster.get(other)["status"]["capacity"] == {"storage": "2Mi"})
    assert cluster.get(path)["status"]["capacity"] == {"storage": "1Mi"}

    delete_pod(cluster, "first")
    add_pod(cluster, "second", volumes[0])
    wait_for(lambda: cluster.get(path)["status"]["capacity"] == {"storage": "2Mi"})
    for pod in ("second", "other"):
        delete_pod(cluster, pod)


@pytest.mark.slow
def test_a_full_node_fails_the_pod_and_corrects_its_limit(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack, nodeAllocatableUpdatePeriodSeconds=3600)
    storage.start("node-1")
    (storage.directory / "limit").write_text("3")
    add_pod(cluster, "user", add_claim(cluster, "data", csi={"driver": storage.name, "volumeHandle": "a"}))

    wait_for(lambda: storage.answer({"attached": False, "attachError": {"message": "full", "errorCode": 8}}))

    wait_for(lambda: cluster.get("pods/user")["status"]["phase"] == "Failed")
    assert cluster.get("pods/user")["status"]["reason"] == "VolumeAttachmentLimitExceeded"
    wait_for(lambda: storage.listing("node-1")["allocatable"] == {"count": 3})
    assert not storage.calls("node-1", "stage")
    delete_pod(cluster, "user")


@pytest.mark.slow
def test_a_driver_with_a_forbidden_label_is_refused_alone_and_a_limit_is_read_again(real_namespace, stack):
    cluster = real_namespace
    forbidden = Storage(cluster, stack, domain="kubernetes.io")
    other = Storage(cluster, stack, nodeAllocatableUpdatePeriodSeconds=10)

    forbidden.launch("node-1")
    refusal = wait_for(lambda: forbidden.calls("node-1", "status"))[0]["error"]
    other.start("node-1")
    (other.directory / "limit").write_text("9")

    assert f"{forbidden.name}/rack" in refusal
    wait_for(lambda: other.listing("node-1")["allocatable"] == {"count": 9})
    assert forbidden.listing("node-1") is None


@pytest.mark.slow
def test_a_volume_that_its_driver_has_forgotten_is_let_go_once_it_is_unmounted(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack)
    (storage.directory / "unstage.fail").write_text("NOT_FOUND")
    storage.start("node-1")
    add_pod(cluster, "user", add_claim(cluster, "data", csi={"driver": storage.name, "volumeHandle": "a"}))
    storage.wait_ready("user", "node-1")

    def is_held():
        return any(storage.name in name for name in node_status(cluster).get("volumesInUse", []))

    delete_pod(cluster, "user")
    wait_for(lambda: len(storage.calls("node-1", "unstage")) >= 2)
    assert is_held()

    stage = f"/var/lib/kubelet/plugins/kubernetes.io/csi/{storage.name}/*/globalmount"
    cluster.output("sh", "-c", f"umount {stage}", node="node-1")
    wait_for(lambda: not is_held())


@pytest.mark.slow
def test_a_local_device_grows_under_its_pod(real_namespace, stack):
    cluster = real_namespace
    _, device = loop_device(cluster, stack)
    add_pod(cluster, "user", add_claim(cluster, "data", "Block", **local(device)), is_block=True)
    cluster.wait_ready("user")

    size = {"storage": "8Mi"}
    path = f"/api/v1/persistentvolumes/{cluster.namespace}-data"
    assert cluster.api("PATCH", path, {"spec": {"capacity": size}})[0] == 200

    wait_for(lambda: cluster.get("persistentvolumeclaims/data")["status"]["capacity"] == size, timeout=120)
    delete_pod(cluster, "user")


@pytest.mark.slow
def test_block_devices_are_passed_on_and_formatted_only_without_a_signature(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack, attachRequired=False)
    storage.start("node-1")
    (_, blank), (used_file, used) = loop_device(cluster, stack), loop_device(cluster, stack, b"precious")
    cluster.output("sh", "-ec", f"mkfs.ext2 -q {blank}; wipefs -aq {blank}")
    source = {"driver": storage.name, "volumeHandle": "a", "volumeAttributes": {"device": used}}

    add_pod(cluster, "blank", add_claim(cluster, "blank", **local(blank), mountOptions=["noatime"]))
    add_pod(cluster, "raw", add_claim(cluster, "raw", "Block", **local(used)), is_block=True)
    add_pod(cluster, "driver", add_claim(cluster, "driver", "Block", csi=source), is_block=True)

    for pod in ("raw", "driver"):
        cluster.wait_ready(pod)
        assert shell(cluster, pod, "head -c 8 /v") == ["precious"]
    cluster.wait_ready("blank")
    _, _, kind, options, *_ = shell(cluster, "blank", "touch /v/file; grep ' /v ' /proc/mounts")
    assert kind == "ext4"
    assert "noatime" in options.split(",")
    for pod in ("blank", "raw", "driver"):
        delete_pod(cluster, pod)
    assert used_file.read_bytes().rstrip(b"\0") == b"precious"
    left = ["find", "/var/lib/kubelet/plugins", "-name", f"{cluster.namespace}-*"]
    wait_for(lambda: cluster.output(*left, node="node-1") == "")


def add_restarting_pod(cluster, name, volume, **spec):
    command = ["sh", "-c", "trap exit TERM; until [ -e /stop ]; do sleep 0.2; done"]
    container = MAIN | {"command": command, "volumeMounts": [{"name": "v", "mountPath": "/v"}]}
    uid = add_pod(cluster, name, volume, containers=[container], **spec)
    cluster.wait_ready(name)
    return uid


def restart_container(cluster, pod):
    cluster.run(*cluster.kubectl_line("exec", pod, "--", "touch", "/stop"))

    def has_restarted():
        found = cluster.get(f"pods/{pod}")
        return is_ready(found) and found["status"]["containerStatuses"][0]["restartCount"] == 1

    wait_for(has_restarted)


def test_a_local_disk_stays_with_its_first_pod_and_is_missed_by_the_next(real_namespace):
    cluster = real_namespace
    disk = f"/var/lib/disk-{cluster.namespace}"
    cluster.output("sh", "-ec", f"mkdir {disk}; mount -t tmpfs disk {disk}", node="node-1")
    volume = add_claim(cluster, "data", **local(disk))
    add_restarting_pod(cluster, "db", volume, securityContext={"runAsUser": 999, "fsGroup": 999})
    shell(cluster, "db", "umask 077; touch /v/key")

    add_pod(cluster, "backup", volume, securityContext={"fsGroup": 2000})
    cluster.wait_ready("backup")
    cluster.output("umount", disk, node="node-1")
    add_pod(cluster, "late", volume)

    wait_for(lambda: has_event(cluster, "a disk was mounted there") and has_event(cluster, "has GID 999"))
    assert shell(cluster, "db", "stat -c %a:%g /v/key") == ["600:999"]
    assert cluster.get("pods/late")["status"]["phase"] == "Pending"


@pytest.mark.slow
def test_a_local_claim_for_one_pod_keeps_its_disk_and_lets_the_next_pod_wait(real_namespace):
    cluster = real_namespace
    disk = f"/var/lib/disk-{cluster.namespace}"
    cluster.output("sh", "-ec", f"mkdir {disk}; mount -t tmpfs disk {disk}", node="node-1")
    volume = add_claim(cluster, "data", access="ReadWriteOncePod", **local(disk))
    add_restarting_pod(cluster, "first", volume)
    shell(cluster, "first", "echo kept >/v/file")
    cluster.kill_in("node-1", "kubelet")

    add_pod(cluster, "second", volume)
    wait_for(lambda: has_event(cluster, "already in use by another pod"))
    delete_pod(cluster, "second")
    cluster.output("umount", disk, node="node-1")
    restart_container(cluster, "first")

    assert shell(cluster, "first", "cat /v/file") == ["kept"]


@pytest.mark.slow
def test_mounts_that_have_gone_are_made_again_before_a_container_starts(real_namespace, stack):
    cluster = real_namespace
    storage = Storage(cluster, stack, attachRequired=False)
    storage.start("node-1")
    _, device = loop_device(cluster, stack)
    cluster.output("sh", "-ec", f"mkfs.ext4 -q {device}; debugfs -w -R 'ssv state 2' {device}")
    sources = {"driver": {"csi": {"driver": storage.name, "volumeHandle": "a"}}, "device": local(device)}

    for name, source in sources.items():
        uid = add_restarting_pod(cluster, name, add_claim(cluster, name, **source))
        shell(cluster, name, "echo kept >/v/file")
        pattern = f"{uid}/volumes/.*-{name}|/{storage.name}/|/mounts/{cluster.namespace}-"
        script = f"findmnt -rno TARGET | grep ^/var/lib/kubelet/ | grep -E '{pattern}' | xargs umount"
        cluster.output("sh", "-ec", script, node="node-1")

        restart_container(cluster, name)

        assert shell(cluster, name, "cat /v/file") == ["kept"]
        delete_pod(cluster, name)
    assert len(storage.calls("node-1", "stage")) == 2
    assert "with errors" not in cluster.output("dumpe2fs", "-h", device)


@pytest.mark.slow
def test_a_volume_survives_its_kubelet_and_follows_its_pod_to_another_node():
    with RealCluster() as cluster, contextlib.ExitStack() as stack:
        storage = Storage(cluster, stack)
        for node in cluster.nodes:
            storage.start(node)
        add_claim(cluster, "v-db-0", csi={"driver": storage.name, "volumeHandle": "a"})
        labels = {"app": "db"}
        container = MAIN | {"volumeMounts": [{"name": "v", "mountPath": "/v"}]}
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}
        spec = {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
            "volumeClaimTemplates": [{"metadata": {"name": "v"}, "spec": claim}],
        }

        def cordon(node, is_on, **more):
            cluster.api("PATCH", f"/api/v1/nodes/{node}", {"spec": {"unschedulable": is_on, **more}})

        cordon("node-2", True)
        cluster.barrier()
        create(cluster, "/apis/apps/v1/namespaces/default/statefulsets", "db", spec=spec)
        first = storage.wait_ready("db-0", "node-1")
        shell(cluster, "db-0", "echo kept >/v/file")

        # A new kubelet takes the volume over, and leaves the pod alone.
        cluster.kill_in("node-1", "kubelet")
        wait_for(lambda: len(storage.calls("node-1", "publish")) == 2)
        assert not storage.calls("node-1", "unpublish", "unstage")
        assert cluster.get("pods/db-0")["status"]["containerStatuses"] == first["status"]["containerStatuses"]

        # The next node gets the volume only when the former has unstaged it.
        cordon("node-1", True)
        cordon("node-2", False)
        cluster.barrier()
        cluster.api("DELETE", "/api/v1/namespaces/default/pods/db-0")
        storage.wait_ready("db-0", "node-2")
        assert storage.calls("node-1", "unstage")[-1]["time"] < storage.calls("node-2", "stage")[0]["time"]

        # A node that is out of service loses it without unstaging.
        cordon("node-1", False)
        cluster.kill("node-2")
        cordon("node-2", True, taints=[{"key": "node.kubernetes.io/out-of-service", "effect": "NoExecute"}])
        storage.wait_ready("db-0", "node-1")
        assert shell(cluster, "db-0", "cat /v/file") == ["kept"]


@pytest.mark.slow
def test_a_node_that_has_lost_its_mounts_starts_no_pod_on_an_empty_mount_point():
    with RealCluster(nodes=1) as cluster, contextlib.ExitStack() as stack:
        storage = Storage(cluster, stack, attachRequired=False)
        storage.start("node-1")
        _, device = loop_device(cluster, stack)
        add_pod(
            cluster, "driver", add_claim(cluster, "driver", csi={"driver": storage.name, "volumeHandle": "a"})
        )
        add_pod(cluster, "device", add_claim(cluster, "device", **local(device)))
        for pod in ("driver", "device"):
            cluster.wait_ready(pod)
            shell(cluster, pod, "echo kept >/v/file")

        def has_restarted(pod):
            found = cluster.get(f"pods/{pod}")
            return is_ready(found) and found["status"]["containerStatuses"][0]["restartCount"] > 0

        # The node comes back with the same boot ID and a new mount namespace.
        cluster.kill("node-1")
        cluster.up()

        wait_for(lambda: has_restarted("device"))
        assert shell(cluster, "device", "cat /v/file") == ["kept"]
        wait_for(lambda: has_event(cluster, f"driver name {storage.name} not found"))
        assert not has_restarted("driver")
        storage.start("node-1")
        wait_for(lambda: has_restarted("driver"))
        assert shell(cluster, "driver", "cat /v/file") == ["kept"]
        for pod in ("driver", "device"):
            delete_pod(cluster, pod)
