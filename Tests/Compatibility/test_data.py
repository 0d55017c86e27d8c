"""The data that a release wrote opens unchanged, and can be written to."""

import base64
import json
import lzma
from pathlib import Path

import pytest

import archives
from etcdctl import Etcdctl
from local_cluster import RELEASES, LocalCluster, releases_with
from stored_data import PASSWORD, Store, api_server, read_object, stopped_cluster, users

every_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)


@pytest.fixture
def cluster(release):
    with stopped_cluster() as cluster:
        archives.extract(release, cluster.directory)
        yield cluster


def check_data(cluster):
    LocalCluster(cluster.binary, cluster.directory).tern("check", "data")


def assert_serves(cluster, expected):
    leases = [int(lease) for lease in expected["store"]["leases"]]
    for member in cluster.members:
        contents = Store(member).contents(expected["compacted"], expected["revision"], leases)
        assert contents == expected["store"], member.name
        assert users(member) == expected.get("users", {}), member.name
    hashes = Etcdctl(cluster.endpoints).json(
        "endpoint", "hashkv", f"--rev={expected['revision']}", "--command-timeout=15s"
    )
    assert len(hashes) == 3
    assert len({member["HashKV"]["hash"] for member in hashes}) == 1


def assert_enforces_users(cluster):
    def login(user, password=PASSWORD):
        return cluster.etcdctl(flags=[f"--user={user}:{password}"])

    cluster.etcdctl()("auth", "enable")
    assert login("checkpointed")("get", "fixture/recreated", "--print-value-only") == ["second"]
    assert "permission denied" in login("checkpointed").fails("put", "fixture/logged", "new")
    assert login("logged")("put", "fixture/logged", "new") == ["OK"]
    assert "authentication failed" in login("logged", "wrong").fails("get", "fixture/logged")


def restricted_to(released, current):
    """The current object without the fields that a later version added, such as new defaults."""
    if isinstance(released, dict) and isinstance(current, dict):
        return {key: restricted_to(released[key], current[key]) for key in released if key in current}
    if isinstance(released, list) and isinstance(current, list) and len(released) == len(current):
        return list(map(restricted_to, released, current))
    return current


@every_release
def test_store_serves_released_data_and_keeps_it_through_writes_and_restarts(release, cluster):
    expected = archives.expectation(release)
    check_data(cluster)

    cluster.start()
    assert_serves(cluster, expected)

    assert Store(cluster.leader()).put(b"versions", b"new") > expected["revision"]
    written = Store(cluster.leader()).keys()
    assert written != expected["store"]["keys"]
    # One member recovers from a log that both versions wrote, the others from a new checkpoint.
    cluster.members[0].kill()
    assert [member.stop() for member in cluster.members[1:]] == [0, 0]
    check_data(cluster)

    cluster.start()
    assert_serves(cluster, expected)
    assert [Store(member).keys() for member in cluster.members] == [written] * 3

    store = Store(cluster.leader())
    for lease, state in expected["store"]["leases"].items():
        if state["alive"]:
            store.revoke(int(lease))
    assert store.keys() == [key for key in written if key.endswith(" lease=0")] != written
    if "users" in expected:
        assert_enforces_users(cluster)


@pytest.mark.parametrize("release", [r for r in RELEASES if r.name == "17090a3"], ids=lambda r: r.name)
def test_member_that_died_before_the_upgrade_is_removed_and_the_new_formats_follow(release, cluster):
    *living, dead = cluster.members
    for member in living:
        member.start()
    cluster.wait_healthy(living)
    control = cluster.etcdctl(*(m for m in living if not m.is_leader()), flags=["--command-timeout=30s"])
    ids = {member["name"]: member["ID"] for member in control.json("member", "list")["members"]}

    control("member", "remove", f"{ids[dead.name]:x}")

    control("role", "add", "new")
    assert [m["name"] for m in control.json("member", "list")["members"]] == [m.name for m in living]
    assert [Store(m).keys() for m in living] == [archives.expectation(release)["store"]["keys"]] * 2
    dead.start()
    assert dead.process.wait(60) == 0
    assert "permanently removed" in dead.log_tail()


@pytest.mark.parametrize("release", releases_with("snapshot.db.xz"), ids=lambda release: release.name)
def test_released_snapshot_restores_keys_history_leases_and_users(release):
    expected = archives.expectation(release)
    leases = [int(lease) for lease in expected["store"]["leases"]]

    with stopped_cluster("a") as cluster:
        snapshot = cluster.directory / "snapshot.db"
        snapshot.write_bytes(lzma.decompress((release / "snapshot.db.xz").read_bytes()))
        LocalCluster(cluster.binary, cluster.directory).tern("snapshot", "restore", snapshot.name)
        (member,) = cluster.start().members

        contents = Store(member).contents(expected["compacted"], expected["revision"], leases)
        new_identity = {key: contents[key] for key in ("cluster ID", "member IDs")}
        assert contents == expected["store"] | new_identity
        assert users(member) == expected["users"]
        assert_enforces_users(cluster)


def test_values_whose_end_is_a_record_of_its_own_are_read():
    """The fixture is a snapshot of commit cf35f88b. Each key is the length of its value."""
    fixture = Path(__file__).parent / "formats/keyspace-pieces/snapshot.db.xz"

    with stopped_cluster("a") as cluster:
        (cluster.directory / "snapshot.db").write_bytes(lzma.decompress(fixture.read_bytes()))
        LocalCluster(cluster.binary, cluster.directory).tern("snapshot", "restore", "snapshot.db")
        (member,) = cluster.start().members

        for length in (4100, 8192, 37_000):
            (found,) = Etcdctl(member.endpoint).json("get", str(length))["kvs"]
            assert base64.b64decode(found["value"]) == bytes(index % 251 for index in range(length))


@every_release
def test_api_server_serves_released_objects_and_enforces_them(release, cluster):
    objects = dict(map(json.loads, (release / "objects.jsonl").read_text().splitlines()))

    with api_server(cluster.start()) as kube:
        assert objects
        for path, released in objects.items():
            assert restricted_to(released, read_object(kube, path)) == released

        clerk = ["--namespace=shop", "--as=system:serviceaccount:shop:clerk"]
        assert "configmap/settings" in kube.kubectl("get", "configmaps", "--output=name", *clerk)
        assert "Forbidden" in kube.refused("get", "secrets", *clerk)
        for taken in (["nodeport", "--node-port=31007"], ["clusterip", "--clusterip=10.96.7.7"]):
            assert "already allocated" in kube.refused("create", "service", *taken, "other", "--tcp=80")
        patch = ["patch", "order", "checkpointed", "--namespace=shop", "--type=merge", "--patch"]
        assert "spec.quantity" in kube.refused(*patch, '{"spec":{"quantity":0}}')

        kube.kubectl(*patch, '{"spec":{"quantity":3}}')
        kube.kubectl("scale", "deployment", "till", "--namespace=shop", "--replicas=5")
        assert kube.get("order", "checkpointed", "--namespace=shop")["spec"]["quantity"] == 3
        assert kube.get("deployment", "till", "--namespace=shop")["spec"]["replicas"] == 5
