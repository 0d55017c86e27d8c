"""Writes a release's data fixture. Add to it whatever a new release stores."""

import hashlib
import json
import lzma
import shutil
from pathlib import Path
from typing import Any

from etcd3 import etcdrpc

import archives
import membership
from local_cluster import LocalCluster
from polling import eventually
from stored_data import PASSWORD, PREFIX, TIMEOUT, Store, api_server, read_object, stopped_cluster, users

YEAR = 365 * 24 * 3600
CHECKPOINTED_LEASE, UNUSED_LEASE, REVOKED_LEASE, LOGGED_LEASE = LEASES = [1, 2, 3, 2**63 - 1]
# Longer than LMDB's limit of 511 bytes.
LONG_KEY = b"long/" + b"0123456789" * 150
CHECKPOINTED = b"this value is in the checkpoint"
LOGGED = b"this value is only in the log"
OBJECTS = [
    "/api/v1/namespaces/shop",
    "/api/v1/namespaces/shop/configmaps/settings",
    "/api/v1/namespaces/shop/secrets/login",
    "/api/v1/namespaces/shop/serviceaccounts/clerk",
    "/api/v1/namespaces/shop/services/till",
    "/apis/apps/v1/namespaces/shop/deployments/till",
    "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles/clerk",
    "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/rolebindings/clerk",
    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/orders.shop.example.org",
    "/apis/shop.example.org/v1/namespaces/shop/orders/checkpointed",
    "/apis/shop.example.org/v1/namespaces/shop/orders/logged",
]


def large_value(seed: bytes) -> bytes:
    """Compresses well, but its period is a prime, so that no two pages of it are equal."""
    return hashlib.shake_128(seed).digest(251) * 1600


def create_order(kube: Any, name: str) -> None:
    order = {
        "apiVersion": "shop.example.org/v1",
        "kind": "Order",
        "metadata": {"name": name, "namespace": "shop"},
        "spec": {"quantity": 2**53 + 1, "notes": {"weights": [0.5, 2], "gift": None}},
    }
    kube.apply(json.dumps(order), "--server-side")
    status = ["--subresource=status", "--type=merge", '--patch={"status":{"paid":true}}']
    kube.kubectl("patch", "order", name, "--namespace=shop", *status)


def write_checkpointed(store: Store) -> int:
    """Returns the revision that it compacted at."""
    for lease in (CHECKPOINTED_LEASE, UNUSED_LEASE, REVOKED_LEASE):
        store.grant(lease, lease * 10 * YEAR)
        if lease != UNUSED_LEASE:
            store.put(b"leased/%d" % lease, b"leased", lease)
    # Together these fill more than one log segment.
    for version in (b"1", b"2", b"3"):
        store.put(b"large", large_value(version))
        store.put(b"versions", version)
    for key in (b"deleted/early", b"deleted/late/1", b"deleted/late/2", b"recreated"):
        store.put(key, b"first")
    store.delete(b"deleted/early")
    for key in (b"binary/\0", b"binary/\0\0", b"binary/\0\1", b"binary/\xff\xfe", LONG_KEY, LONG_KEY + b"/a"):
        store.put(key, key[-8:])
    # The end of each is a record of its own.
    for length in (4100, 8192, 37_000):
        store.put(b"pieces/%d" % length, large_value(b"pieces")[:length])
    compacted = store.put(b"empty", b"")
    store.put(b"versions", b"4")
    store.delete(b"recreated")
    store.put(b"recreated", b"second")
    store.put(b"checkpointed", CHECKPOINTED)
    store.compact(compacted)
    return compacted


def write_logged(store: Store) -> int:
    """Every kind of command once more, for the log alone. Returns the last revision."""
    store.grant(LOGGED_LEASE, 50 * YEAR)
    store.put(b"leased/logged", b"leased", LOGGED_LEASE)
    store.revoke(REVOKED_LEASE)
    store.delete(b"deleted/late/", b"deleted/late0")
    store.delete(LONG_KEY)
    store.put(LONG_KEY + b"/b", large_value(b"logged"))
    store.put(b"binary/\0", bytes(range(256)))
    for version in (4, 99):
        is_current = etcdrpc.Compare(
            key=PREFIX + b"versions", target="VERSION", result="EQUAL", version=version
        )
        success, failure = (
            [
                etcdrpc.RequestOp(request_put=etcdrpc.PutRequest(key=PREFIX + key, value=b"txn"))
                for key in keys
            ]
            for keys in ([b"versions", b"txn/success"], [b"txn/failure"])
        )
        store.kv.Txn(etcdrpc.TxnRequest(compare=[is_current], success=success, failure=failure), TIMEOUT)
    return store.put(b"logged", LOGGED)


def replace_member(cluster: Any, member: Any) -> None:
    """Loses a member's disk, so that the data holds a membership change and a new member ID."""
    member.kill()
    shutil.rmtree(member.data)
    member.start()
    eventually(lambda: member.is_healthy() and "\netcd_server_is_learner 0" in member.get("/metrics"))
    cluster.wait_healthy()


def add_member_again(cluster: Any, member: Any) -> None:
    """Removes a member and adds one of the same name, whose identity file has a format of its own."""
    membership.remove(member)
    shutil.rmtree(member.data)
    membership.join(membership.new_member(cluster, member.name))


def add_user(cluster: Any, name: str, *permission: str) -> None:
    """With a role of the same name."""
    etcdctl = cluster.etcdctl()
    etcdctl("role", "add", name)
    if permission:
        etcdctl("role", "grant-permission", name, *permission)
    etcdctl("user", "add", f"{name}:{PASSWORD}")
    etcdctl("user", "grant-role", name, name)


def save_snapshot(member: Any, destination: Path) -> None:
    cluster = LocalCluster(member.cluster.binary, member.cluster.directory)
    cluster.tern("snapshot", "save", "snapshot.db", f"--endpoints={member.endpoint}")
    destination.write_bytes(lzma.compress((cluster.directory / "snapshot.db").read_bytes()))


def write_fixture(release: Path) -> None:
    with stopped_cluster() as cluster:
        _, removed, stopping = cluster.start().members
        with api_server(cluster) as kube:
            kube.apply((Path(__file__).parent / "objects.yaml").read_text())
            kube.kubectl("wait", "--for=condition=Established", "crd/orders.shop.example.org")
            create_order(kube, "checkpointed")
        compacted = write_checkpointed(Store(cluster.leader()))
        add_user(cluster, "root")
        add_user(cluster, "checkpointed", "--prefix", "read", "fixture/")
        replace_member(cluster, stopping)
        add_member_again(cluster, removed)
        crashing = [member for member in cluster.members if member is not stopping]
        # A clean stop writes a checkpoint.
        assert [member.stop() for member in cluster.members] == [0, 0, 0]

        cluster.start()
        with api_server(cluster) as kube:
            create_order(kube, "logged")
            objects = {path: read_object(kube, path) for path in OBJECTS}
        add_user(cluster, "logged", "readwrite", "fixture/logged")
        revision = write_logged(Store(cluster.leader()))
        contents = [Store(member).contents(compacted, revision, LEASES) for member in cluster.members]
        assert contents[0] == contents[1] == contents[2]
        expected = {"compacted": compacted, "revision": revision, "store": contents[0]}
        expected["users"] = users(stopping)
        # The snapshot comes from the member whose checkpoint may be complete.
        save_snapshot(stopping, release / "snapshot.db.xz")
        for member in crashing:
            member.kill()
        assert stopping.stop() == 0

        for member in crashing:
            checkpoint = (member.data / "keyspace/data.mdb").read_bytes()
            assert CHECKPOINTED in checkpoint
            assert LOGGED not in checkpoint, "a periodic checkpoint came too early; record again"
        archives.save(release, cluster.directory / "data", expected)

    (release / "objects.jsonl").write_text(
        "".join(json.dumps(entry, separators=(",", ":")) + "\n" for entry in objects.items())
    )
