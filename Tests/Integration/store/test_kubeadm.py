"""What kubeadm generates starts Tern as etcd, below a real kube-apiserver or below its own."""

import contextlib
import json
import os
import shutil

import pytest

from cluster import tern_binary
from kubeadm import PKI, Machine, Switch
from polling import eventually
from upstream import binary

pytestmark = [
    pytest.mark.tern,
    pytest.mark.skipif(
        os.geteuid() != 0 or not (binary("kubeadm") and shutil.which("ip")),
        reason="needs root, kubeadm and ip",
    ),
]

SECRETS = "/api/v1/namespaces/kube-system/secrets"


@pytest.fixture
def switch(tmp_path):
    with contextlib.ExitStack() as stack:
        yield Switch(stack)
    for log in sorted(tmp_path.glob("*/*.log")):
        print(f"--- {log}\n{log.read_text()[-4000:]}")


def initialize(machine):
    """Returns the store's process."""
    machine.configure(
        {
            "kind": "InitConfiguration",
            "localAPIEndpoint": {"advertiseAddress": machine.address},
            "nodeRegistration": machine.registration,
        },
        {
            "kind": "ClusterConfiguration",
            "kubernetesVersion": "v1.34.0",
            "controlPlaneEndpoint": machine.address,
            # RSA keys take seconds to make.
            "encryptionAlgorithm": "ECDSA-P256",
        },
    )
    for phase in ("certs all", "kubeconfig all", "etcd local", "control-plane apiserver"):
        machine.check(*machine.kubeadm(f"init phase {phase}"))
    store = machine.start("etcd")
    machine.wait_for_probes()
    machine.start("kube-apiserver")
    eventually(lambda: machine.api("/readyz"), 120)
    # It also makes kubeadm's administrators what they are.
    machine.check(*machine.kubeadm("init phase upload-config kubeadm"))
    return store


def join(machine, first):
    """kubeadm adds a learner, writes its manifest, and promotes it once it has caught up."""
    machine.path(f"{PKI}/etcd").mkdir(parents=True)
    shared = ["sa.key", "sa.pub"] + [
        f"{ca}.{end}" for ca in ("ca", "front-proxy-ca", "etcd/ca") for end in ("crt", "key")
    ]
    for name in [*(f"{PKI}/{name}" for name in shared), "/etc/kubernetes/admin.conf"]:
        shutil.copy(first.path(name), machine.path(name))
    machine.configure(
        {
            "kind": "JoinConfiguration",
            "controlPlane": {"localAPIEndpoint": {"advertiseAddress": machine.address}},
            "discovery": {"file": {"kubeConfigPath": "/etc/kubernetes/admin.conf"}},
            "timeouts": {"discovery": "30s", "kubernetesAPICall": "30s"},
            "nodeRegistration": machine.registration,
        }
    )
    for phase in ("certs", "control-plane"):
        machine.check(*machine.kubeadm(f"join phase control-plane-prepare {phase}"))
    kubeadm = machine.spawn("kubeadm", *machine.kubeadm("join phase etcd-join"))
    manifest = machine.manifest("etcd")
    eventually(lambda: kubeadm.poll() is not None or (manifest.exists() and manifest.stat().st_size), 120)
    store = machine.start("etcd")
    assert kubeadm.wait(120) == 0
    machine.wait_for_probes()
    return store


def test_the_manifests_start_a_control_plane(switch, tmp_path):
    machine = Machine(switch, 1, tmp_path)

    initialize(machine)

    assert machine.api(SECRETS, {"metadata": {"name": "kept"}})
    assert "kept" in machine.etcdctl("get", "--keys-only", "/registry/secrets/kube-system/kept")
    assert "started, master-1, https://10.0.0.1:2380, https://10.0.0.1:2379" in machine.etcdctl(
        "member", "list"
    )
    # The cluster's CA is not the store's, so its certificates are refused.
    stranger = machine.path(f"{PKI}/etcd/ca.crt"), *machine.administrator[1:]
    assert machine.request("https://127.0.0.1:2379/version", *stranger) is None
    messages = [json.loads(line)["message"] for line in machine.log("etcd").splitlines()]
    assert sum("--snapshot-count" in message for message in messages) == 1


def test_the_manifest_of_kube_apiserver_starts_terns(switch, tmp_path):
    machine = Machine(switch, 1, tmp_path)
    machine.path("kube-apiserver").symlink_to(tern_binary())

    initialize(machine)

    machine.wait_for_probes("kube-apiserver")
    assert "allow-privileged=true" in machine.api("/flagz")
    assert "Binary version: 1.36" in machine.api("/statusz")
    checks = machine.api("/readyz?verbose")
    for hook in (
        "start-apiserver-admission-initializer",
        "priority-and-fairness-filter",
        "apiservice-openapi-controller",
    ):
        assert f"[+]poststarthook/{hook} ok" in checks
    published = json.loads(
        machine.api("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
    )
    assert published["data"]["requestheader-allowed-names"] == '["front-proxy-client"]'


@pytest.mark.slow
@pytest.mark.timeout(600)
def test_two_more_join_and_the_first_restarts_with_its_stale_manifest(switch, tmp_path):
    first, second, third = (Machine(switch, number, tmp_path) for number in (1, 2, 3))
    store = initialize(first)
    for phase in ("upload-config kubelet", "bootstrap-token"):
        first.check(*first.kubeadm(f"init phase {phase}"))
    # kubeadm finds the members through the mirror pods that kubelets create.
    mirror = first.pod("etcd")
    mirror["metadata"]["annotations"]["kubernetes.io/config.mirror"] = "1"
    mirror["spec"]["nodeName"] = first.name
    assert first.api("/api/v1/namespaces/kube-system/pods", mirror)
    assert first.api(SECRETS, {"metadata": {"name": "before"}})

    join(second, first)
    join(third, first)
    store.kill()
    store.wait()
    third.start("kube-apiserver")
    eventually(lambda: third.api(f"{SECRETS}/before"), 120)
    assert third.api(SECRETS, {"metadata": {"name": "after"}})
    first.start("etcd")
    first.wait_for_probes()

    assert "after" in first.etcdctl("get", "--keys-only", "/registry/secrets/kube-system/after")
    members = json.loads(first.etcdctl("member", "list", "-w", "json"))["members"]
    assert sorted(m["name"] for m in members if not m.get("isLearner")) == [
        "master-1",
        "master-2",
        "master-3",
    ]
