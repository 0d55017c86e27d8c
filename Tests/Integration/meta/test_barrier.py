"""With TERN_TEST_DELAY_MS, a read right after a write misses it, and after the barrier it does not."""

import mmap
import shutil
import time

import pytest

import etcd_rpc
from barrier import DELAY
from cluster import Cluster, free_ports, tern_binary
from kube import Kube
from polling import eventually
from upstream import CRDS, Client, named

# Far longer than a write and a read take.
LAG_SECONDS = 1
LAGGING = {DELAY: str(LAG_SECONDS * 1000)}
MAPS = "/api/v1/namespaces/default/configmaps"
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def check_lag(write, is_visible, barrier):
    """A machine that stalls for the whole lag may see the write at once, but no machine sees it earlier."""
    assert not is_visible()
    began = time.monotonic()

    write()

    assert not is_visible() or time.monotonic() - began >= LAG_SECONDS
    barrier()
    assert is_visible()


@pytest.fixture(scope="module")
def debug_build():
    with (
        open(shutil.which(tern_binary()), "rb") as file,
        mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ) as program,
    ):
        if program.find(DELAY.encode()) < 0:
            pytest.skip(f"a release build ignores {DELAY}")


@pytest.fixture(scope="module")
def store(debug_build):
    """Three members with TLS and authentication. The clients' certificate is root's."""
    cluster = Cluster(tls=True, config="[auth]\nbcrypt-cost = 4")
    for member in cluster.members:
        member.environment = LAGGING
    with cluster:
        cluster.clients = {member: etcd_rpc.Client(member.channel()) for member in cluster.members}
        # Users and alarms need the feature level that a new cluster reaches soon after its start.
        eventually(lambda: at_leader(cluster, "Status").get("storageVersion") == "3.7.0")
        at_leader(cluster, "UserAdd", name="root", password="secret")
        at_leader(cluster, "UserGrantRole", user="root", role="root")
        at_leader(cluster, "AuthEnable")
        cluster.barrier()
        yield cluster


def at_leader(cluster, method, **request):
    response = cluster.clients[cluster.leader()].call(method, request)
    assert not isinstance(response, etcd_rpc.Failure), response
    return response


def all_have(cluster, field, method, **request):
    return all(field in client.call(method, request) for client in cluster.clients.values())


@pytest.mark.tern
def test_followers_apply_a_put_late(store):
    check_lag(
        lambda: at_leader(store, "Put", key=b"key"),
        lambda: all_have(store, "kvs", "Range", key=b"key", serializable=True),
        store.barrier,
    )


@pytest.mark.tern
def test_followers_apply_an_entry_that_changes_no_revision_late(store):
    alarm = {"memberID": 7, "alarm": "NOSPACE"}
    try:
        check_lag(
            lambda: at_leader(store, "Alarm", action="ACTIVATE", **alarm),
            lambda: all_have(store, "errors", "Status"),
            store.barrier,
        )
    finally:
        at_leader(store, "Alarm", action="DEACTIVATE", **alarm)
        store.barrier()


def test_the_barrier_passes_over_a_member_that_does_not_run(cluster):
    leader = cluster.leader()
    dead, follower = (member for member in cluster.members if member is not leader)
    dead.kill()
    try:
        cluster.etcdctl(leader)("put", "key", "value")

        cluster.barrier()

        assert cluster.etcdctl(follower)("get", "key", "--consistency=s") == ["key", "value"]
    finally:
        dead.start()


@pytest.fixture(scope="module")
def kube(debug_build):
    """The tests write through the first API server, and read from the second, which lags."""
    kube = Kube(replicas=2, options=["--no-controllers"])
    kube.replicas[1].environment = LAGGING
    with kube:
        yield kube


@pytest.fixture
def writer(kube):
    return Client(kube.replicas[0])


@pytest.fixture
def reader(kube):
    return Client(kube.replicas[1])


@pytest.mark.tern
def test_a_watch_cache_shows_an_object_late(kube, writer, reader):
    check_lag(
        lambda: writer.create(MAPS, "late"),
        lambda: reader.send("GET", f"{MAPS}/late?resourceVersion=0")["code"] == 200,
        kube.barrier,
    )


@pytest.mark.tern
def test_rbac_follows_a_binding_late(kube, writer, reader):
    bindings = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
    role, subjects = {"kind": "ClusterRole", "name": "cluster-admin"}, [{"kind": "User", "name": "ann"}]

    check_lag(
        lambda: writer.create(bindings, "ann", roleRef=role, subjects=subjects),
        lambda: (
            reader.send("GET", "/api/v1/namespaces/default", headers={"Impersonate-User": "ann"})["code"]
            == 200
        ),
        kube.barrier,
    )


@pytest.mark.tern
def test_discovery_lists_a_new_version_late(kube, writer, reader):
    schema = {"openAPIV3Schema": {"type": "object"}}
    v1, v2 = (
        {"name": name, "served": True, "storage": name == "v1", "schema": schema} for name in ("v1", "v2")
    )
    spec = {"group": "a.io", "scope": "Cluster", "names": {"plural": "things", "kind": "Thing"}}
    writer.create(CRDS, "things.a.io", spec={**spec, "versions": [v1]})
    writer.wait_until_served("things.a.io")

    def discovered():
        return {
            each["groupVersion"] for group in reader.read("/apis")["groups"] for each in group["versions"]
        }

    check_lag(
        lambda: writer.done("PATCH", f"{CRDS}/things.a.io", {"spec": {"versions": [v1, v2]}}),
        lambda: "a.io/v2" in discovered(),
        kube.barrier,
    )


@pytest.mark.tern
def test_a_webhook_is_in_force_at_its_own_server_without_the_barrier(debug_build):
    kube = Kube(options=["--no-controllers"])
    # The informer lags twice as long, which must stay well below the two seconds that a write waits for it.
    kube.replicas[0].environment = {DELAY: "200"}
    unreachable = {
        "name": "unreachable.example.com",
        "clientConfig": {"url": f"https://127.0.0.1:{free_ports(1)[0]}/"},
        "rules": [
            {"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["secrets"]}
        ],
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
    }
    with kube:
        api = Client(kube.replicas[0])
        began = time.monotonic()

        api.create(WEBHOOKS, "unreachable", webhooks=[unreachable])

        has_given_up = time.monotonic() - began >= 2
        response = api.send("POST", "/api/v1/namespaces/default/secrets", named("refused"))
        assert response["code"] == 500 or has_given_up
