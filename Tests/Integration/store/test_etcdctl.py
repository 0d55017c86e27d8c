"""Debian's etcdctl finds what it finds at etcd. TERN_SUT=etcd runs the same tests against etcd itself."""

import time

import pytest

from etcdctl import Etcdctl, text
from polling import eventually


@pytest.fixture(scope="module")
def ctl(cluster):
    return Etcdctl(cluster.endpoints)


@pytest.fixture
def prefix(request):
    """A part of the keyspace for each test."""
    return request.node.name + "/"


@pytest.fixture(autouse=True)
def revoke_leases(cluster, ctl):
    """The expiry of a lease would be a write in the middle of another test."""
    yield
    cluster.barrier()
    for lease in ctl("lease", "list")[1:]:
        ctl.run("lease", "revoke", lease)


def keys(lines):
    """Of `get`'s simple output: a key's line, then its value's."""
    return lines[::2]


# --- put and get


def test_put_and_get(ctl, prefix):
    assert ctl("put", prefix + "a", "hello") == ["OK"]
    assert ctl("get", prefix + "a") == [prefix + "a", "hello"]
    assert ctl("get", prefix + "a", "--print-value-only") == ["hello"]
    assert ctl("get", prefix + "missing") == []


def test_put_from_stdin_takes_any_text(ctl, prefix):
    ctl("put", prefix + "a", stdin="two\nlines ☃")
    assert ctl("get", prefix + "a", "--print-value-only") == ["two", "lines ☃"]


def test_put_options(ctl, prefix):
    ctl("put", prefix + "a", "1")
    assert ctl("put", prefix + "a", "2", "--prev-kv") == ["OK", prefix + "a", "1"]
    assert ctl("put", prefix + "a", "--ignore-value") == ["OK"]
    assert ctl("get", prefix + "a", "--print-value-only") == ["2"]
    assert "etcdserver: key not found" in ctl.fails("put", prefix + "missing", "--ignore-value")
    assert "etcdserver: key not found" in ctl.fails("put", prefix + "missing", "x", "--ignore-lease")
    assert "requested lease not found" in ctl.fails("put", prefix + "a", "3", "--lease=7b")


def test_ignore_lease_keeps_the_lease(ctl, prefix):
    lease = ctl("lease", "grant", "100")[0].split()[1]
    ctl("put", prefix + "a", "1", f"--lease={lease}")
    ctl("put", prefix + "a", "2", "--ignore-lease")
    (kv,) = ctl.json("get", prefix + "a")["kvs"]
    assert text(kv["value"]) == "2"
    assert kv["lease"] == int(lease, 16)
    ctl("put", prefix + "a", "3")
    (kv,) = ctl.json("get", prefix + "a")["kvs"]
    assert "lease" not in kv


def test_revisions_and_versions(ctl, prefix):
    ctl("put", prefix + "a", "1")
    first = ctl.revision()
    ctl("put", prefix + "a", "2")
    answer = ctl.json("get", prefix + "a")
    (kv,) = answer["kvs"]
    assert answer["header"]["revision"] == first + 1
    assert (kv["create_revision"], kv["mod_revision"], kv["version"]) == (first, first + 1, 2)
    ctl("del", prefix + "a")
    ctl("put", prefix + "a", "3")
    (kv,) = ctl.json("get", prefix + "a")["kvs"]
    assert (kv["create_revision"], kv["mod_revision"], kv["version"]) == (first + 3, first + 3, 1)


def test_header_is_of_the_member_that_answers(cluster, ctl):
    members = {m["name"]: m["ID"] for m in ctl.json("member", "list")["members"]}
    cluster_ids = set()
    for member in cluster.members:
        header = Etcdctl(member.endpoint).json("get", "x")["header"]
        assert header["member_id"] == members[member.name]
        assert header["raft_term"] >= 1
        cluster_ids.add(header["cluster_id"])
    assert len(cluster_ids) == 1


def test_fields_output(ctl, prefix):
    ctl("put", prefix + "a", "v")
    fields = dict(line.split(" : ", 1) for line in ctl("get", prefix + "a", "-w", "fields"))
    assert fields['"Key"'] == f'"{prefix}a"'
    assert fields['"Value"'] == '"v"'
    assert fields['"Version"'] == "1"
    assert fields['"More"'] == "false"
    assert fields['"Count"'] == "1"


# --- ranges


@pytest.fixture
def five(ctl, prefix):
    """a to e, with values that sort the other way round, and c written twice, last."""
    for key, value in zip("abcde", "54321"):
        ctl("put", prefix + key, value)
    ctl("put", prefix + "c", "3")
    return prefix


def test_range_and_prefix(ctl, five):
    assert keys(ctl("get", five + "b", five + "d")) == [five + "b", five + "c"]
    assert keys(ctl("get", five, "--prefix")) == [five + k for k in "abcde"]
    assert keys(ctl("get", five + "b", five + "b")) == []
    assert keys(ctl("get", five + "d", five + "b")) == []


def test_from_key(ctl, five):
    got = [text(kv["key"]) for kv in ctl.json("get", five + "d", "--from-key")["kvs"]]
    assert got[:2] == [five + "d", five + "e"]
    assert got == sorted(got)


def test_each_page_of_a_list_counts_the_rest_at_its_revision(ctl):
    names = [f"/pages/{number:04}" for number in range(700)]
    for first in range(0, 700, 100):
        ctl("txn", stdin="\n" + "".join(f"put {name} v\n" for name in names[first : first + 100]) + "\n\n")
    revision = ctl.json("get", names[0])["header"]["revision"]

    def count(start, *options):
        return ctl.json("get", start, "/pages0", "--limit=10", *options)["count"]

    assert count(names[0]) == 700
    ctl("del", names[5], names[400])

    at_revision = [count(names[first], f"--rev={revision}") for first in (10, 10, 30, 20, 685, 695)]
    assert at_revision == [690, 690, 670, 680, 15, 5]
    assert [count(names[0]), count(names[10])] == [305, 300]


def test_limit_gives_more_and_the_whole_count(ctl, five):
    answer = ctl.json("get", five, "--prefix", "--limit=2")
    assert [text(kv["key"]) for kv in answer["kvs"]] == [five + "a", five + "b"]
    assert answer["more"] is True
    assert answer["count"] == 5
    answer = ctl.json("get", five, "--prefix", "--limit=5")
    assert "more" not in answer
    assert answer["count"] == 5


def test_keys_only(ctl, five):
    assert [line for line in ctl("get", five, "--prefix", "--keys-only") if line] == [
        five + k for k in "abcde"]
    assert all("value" not in kv for kv in ctl.json("get", five, "--prefix", "--keys-only")["kvs"])


@pytest.mark.parametrize("target, ascending", [
    ("KEY", "abcde"), ("CREATE", "abcde"), ("MODIFY", "abdec"), ("VALUE", "edcba"), ("VERSION", "abdec")])
def test_sorting(ctl, five, target, ascending):
    got = keys(ctl("get", five, "--prefix", f"--sort-by={target}", "--order=ASCEND"))
    assert [k[-1] for k in got] == list(ascending)
    got = keys(ctl("get", five, "--prefix", f"--sort-by={target}", "--order=DESCEND"))
    if target != "VERSION":
        assert [k[-1] for k in got] == list(ascending[::-1])
    else:
        assert got[0] == five + "c"


def test_sorting_without_order_and_with_limit(ctl, five):
    assert [k[-1] for k in keys(ctl("get", five, "--prefix", "--sort-by=VALUE"))] == list("edcba")
    assert [k[-1] for k in keys(ctl("get", five, "--prefix", "--order=DESCEND", "--limit=2"))] == ["e", "d"]


def test_past_revision(ctl, five):
    now = ctl.revision()
    ctl("put", five + "a", "new")
    ctl("del", five + "b")
    assert ctl("get", five + "a", f"--rev={now}", "--print-value-only") == ["5"]
    assert keys(ctl("get", five, "--prefix", f"--rev={now}")) == [five + k for k in "abcde"]
    assert keys(ctl("get", five, "--prefix")) == [five + k for k in "acde"]
    assert "required revision is a future revision" in ctl.fails("get", five + "a", f"--rev={now + 1000}")


def test_serializable_reads_everywhere(cluster, ctl, prefix):
    ctl("put", prefix + "a", "v")
    ctl("get", prefix + "a")
    cluster.barrier()
    for member in cluster.members:
        assert Etcdctl(member.endpoint)("get", prefix + "a", "--consistency=s") == [prefix + "a", "v"]


def test_linearizable_reads_everywhere_see_the_last_write(cluster, prefix):
    for round in range(5):
        for writer in cluster.members:
            value = f"{round} by {writer.name}"
            Etcdctl(writer.endpoint)("put", prefix + "a", value)
            for reader in cluster.members:
                assert Etcdctl(reader.endpoint)("get", prefix + "a", "--print-value-only") == [value]


def test_large_and_long(ctl, prefix):
    """Values up to the request limit, keys past what LMDB itself could hold."""
    value = "x" * (1 << 20)
    ctl("put", prefix + "large", stdin=value)
    assert ctl("get", prefix + "large", "--print-value-only") == [value]
    key = prefix + "k" * 4000
    ctl("put", key, "long")
    assert ctl("get", key) == [key, "long"]
    assert "etcdserver: request is too large" in ctl.fails("put", prefix + "huge", stdin="x" * 1_600_000)


# --- del


def test_delete(ctl, five):
    assert ctl("del", five + "a") == ["1"]
    assert ctl("del", five + "a") == ["0"]
    assert ctl("del", five + "b", five + "d") == ["2"]
    assert ctl("del", five + "d", "--prev-kv") == ["1", five + "d", "2"]
    assert ctl("del", five, "--prefix") == ["1"]
    before = ctl.revision()
    assert ctl("del", five, "--prefix") == ["0"]
    assert ctl.revision() == before, "a deletion of nothing makes no revision"


# --- txn


def test_txn_success_and_failure(ctl, prefix):
    a, b = prefix + "a", prefix + "b"
    ctl("put", a, "1")
    assert ctl("txn", stdin=f'value("{a}") = "1"\n\nput {b} x\nget {a}\n\nput {b} y\n\n') == [
        "SUCCESS", "", "OK", "", a, "1"]
    assert ctl("txn", stdin=f'value("{a}") = "2"\n\nput {b} x\n\nget {b}\ndel {b}\n\n') == [
        "FAILURE", "", b, "x", "", "1"]


@pytest.mark.parametrize("compare, holds", [
    ('mod("{a}") > "0"', True), ('mod("{a}") = "0"', False), ('create("{a}") != "0"', True),
    ('version("{a}") = "2"', True), ('version("{a}") < "2"', False), ('value("{a}") > "1"', True),
    ('value("{a}") != "2"', False), ('version("{a}x") = "0"', True), ('create("{a}x") = "0"', True),
    ('value("{a}x") = ""', False), ('version("{a}") = "2"\nvalue("{a}") = "1"', False)])
def test_txn_compares(ctl, prefix, compare, holds):
    a = f"compares/{abs(hash(compare))}"
    ctl("put", a, "1")
    ctl("put", a, "2")
    assert ctl("txn", stdin=f"{compare.format(a=a)}\n\n\n\n") == ["SUCCESS" if holds else "FAILURE"]


def test_txn_is_one_revision(ctl, prefix):
    before = ctl.revision()
    ctl("txn", stdin=f"\nput {prefix}a 1\nput {prefix}b 2\nput {prefix}c 3\n\n\n")
    revisions = {kv["mod_revision"] for kv in ctl.json("get", prefix, "--prefix")["kvs"]}
    assert revisions == {before + 1} == {ctl.revision()}
    ctl("txn", stdin=f"\nget {prefix}a\n\n\n")
    assert ctl.revision() == before + 1, "a transaction that only reads makes no revision"


def test_txn_sees_its_own_writes(ctl, prefix):
    assert ctl("txn", stdin=f"\nget {prefix}a\nput {prefix}a 1\nget {prefix}a\n\n\n") == [
        "SUCCESS", "", "", "OK", "", prefix + "a", "1"]
    assert ctl("txn", stdin=f"\ndel {prefix}a\nget {prefix}a\n\n\n") == ["SUCCESS", "", "1", ""]


def test_txn_refusals(ctl, prefix):
    twice = f"\nput {prefix}a 1\nput {prefix}a 2\n\n\n"
    assert "duplicate key given in txn request" in ctl.fails("txn", stdin=twice)
    many = "".join(f"put {prefix}{i} v\n" for i in range(129))
    assert "too many operations in txn request" in ctl.fails("txn", stdin=f"\n{many}\n\n")
    assert ctl("get", prefix, "--prefix") == []
    enough = "".join(f"put {prefix}{i} v\n" for i in range(128))
    ctl("txn", stdin=f"\n{enough}\n\n")
    assert ctl.json("get", prefix, "--prefix")["count"] == 128


# --- watch


def test_watch(ctl, prefix):
    with ctl.background("watch", prefix + "a") as watch:
        await_watches(ctl, prefix + "a", watch)
        ctl("put", prefix + "a", "1")
        ctl("put", prefix + "ab", "not watched")
        watch.expect("PUT", prefix + "a", "1")
        ctl("del", prefix + "a")
        watch.expect("DELETE", prefix + "a", "")


def await_watches(ctl, key, *watches):
    """Writes to the key until each watch tells of it: etcdctl doesn't say when it has begun."""
    eventually(lambda: ctl("put", key, "ready?") and all(watch.lines for watch in watches))
    ctl("put", key, "ready")
    for watch in watches:
        eventually(lambda: watch.lines[-1] == "ready")
        watch.lines.clear()


def test_watch_prefix_and_range(ctl, prefix):
    with ctl.background("watch", prefix, "--prefix") as all, \
            ctl.background("watch", prefix + "b", prefix + "d") as some:
        await_watches(ctl, prefix + "c", all, some)
        for key in "abcd":
            ctl("put", prefix + key, key)
        all.expect(*(line for key in "abcd" for line in ("PUT", prefix + key, key)))
        some.expect(*(line for key in "bc" for line in ("PUT", prefix + key, key)))


def test_watch_from_a_past_revision(ctl, prefix):
    start = ctl.revision() + 1
    ctl("put", prefix + "a", "1")
    ctl("put", prefix + "a", "2")
    ctl("del", prefix + "a")
    with ctl.background("watch", prefix + "a", f"--rev={start}") as watch:
        watch.expect("PUT", prefix + "a", "1", "PUT", prefix + "a", "2", "DELETE", prefix + "a", "")
        ctl("put", prefix + "a", "3")
        watch.expect("PUT", prefix + "a", "3")
    with ctl.background("watch", prefix + "a", f"--rev={start + 2}", "--prev-kv") as watch:
        watch.expect(
            "DELETE", prefix + "a", "2", prefix + "a", "", "PUT", prefix + "a", "3")


def test_watch_from_a_future_revision(ctl, prefix):
    start = ctl.revision() + 3
    with ctl.background("watch", prefix, "--prefix", f"--rev={start}") as watch:
        time.sleep(0.3)
        for value in "1234":
            ctl("put", prefix + "a", value)
        watch.expect("PUT", prefix + "a", "3", "PUT", prefix + "a", "4")


def test_watch_prev_kv(ctl, prefix):
    ctl("put", prefix + "a", "1")
    start = ctl.revision() + 1
    with ctl.background("watch", prefix + "a", f"--rev={start}", "--prev-kv") as watch:
        ctl("put", prefix + "a", "2")
        watch.expect("PUT", prefix + "a", "1", prefix + "a", "2")
        ctl("del", prefix + "a")
        watch.expect("DELETE", prefix + "a", "2", prefix + "a", "")


def test_watch_many_in_one_stream(ctl, prefix):
    start = ctl.revision() + 1
    commands = f"watch {prefix}a --rev={start}\nwatch {prefix}b --rev={start}\n"
    with ctl.background("watch", "-i", stdin=commands) as watch:
        ctl("put", prefix + "a", "1")
        watch.expect("PUT", prefix + "a", "1")
        ctl("put", prefix + "b", "2")
        watch.expect("PUT", prefix + "b", "2")


def test_watch_progress_request(ctl, prefix):
    start = ctl.revision() + 1
    with ctl.background("watch", "-i", stdin=f"watch {prefix}a --rev={start}\n") as watch:
        ctl("put", prefix + "a", "1")
        watch.expect("PUT", prefix + "a", "1")
        watch.send("progress\n")
        watch.wait(1)
        assert watch.lines[0] == f"progress notify: {ctl.revision()}"


def test_watch_through_every_member(cluster, ctl, prefix):
    for member in cluster.members:
        start = ctl.revision() + 1
        with Etcdctl(member.endpoint).background("watch", prefix, "--prefix", f"--rev={start}") as watch:
            ctl("put", prefix + member.name, "v")
            watch.wait(3)
            assert watch.lines[-3:] == ["PUT", prefix + member.name, "v"]


# --- lease


def test_lease_grant_and_time_to_live(cluster, ctl, prefix):
    granted = ctl.json("lease", "grant", "100")
    assert granted["TTL"] == 100
    lease = format(granted["ID"], "016x")
    ctl("put", prefix + "b", "1", f"--lease={lease}")
    ctl("put", prefix + "a", "1", f"--lease={lease}")
    cluster.barrier()
    left = ctl.json("lease", "timetolive", lease, "--keys")
    assert left["id"] == granted["ID"]
    assert left["granted-ttl"] == 100
    assert 95 <= left["ttl"] <= 100
    assert sorted(text(key) for key in left["keys"]) == [prefix + "a", prefix + "b"]
    assert "attached keys" not in ctl("lease", "timetolive", lease)[0]


def test_lease_list(cluster, ctl):
    lease = ctl("lease", "grant", "100")[0].split()[1]
    cluster.barrier()
    listed = ctl("lease", "list")
    assert listed[0] == f"found {len(listed) - 1} leases"
    assert lease in listed[1:]


def test_lease_revoke_deletes_its_keys(cluster, ctl, prefix):
    lease = ctl("lease", "grant", "100")[0].split()[1]
    for key in "abc":
        ctl("put", prefix + key, "v", f"--lease={lease}")
    start = ctl.revision() + 1
    with ctl.background("watch", prefix, "--prefix", f"--rev={start}") as watch:
        assert ctl("lease", "revoke", lease) == [f"lease {lease} revoked"]
        watch.expect(*(line for key in "abc" for line in ("DELETE", prefix + key, "")))
    assert ctl("get", prefix, "--prefix") == []
    assert ctl.revision() == start, "all keys of a lease go in one revision"
    assert "requested lease not found" in ctl.fails("lease", "revoke", lease)
    cluster.barrier()
    assert ctl("lease", "timetolive", lease) == [f"lease {lease} already expired"]


def test_lease_expires(ctl, prefix):
    began = time.monotonic()
    lease = ctl("lease", "grant", "2")[0].split()[1]
    ctl("put", prefix + "a", "v", f"--lease={lease}")
    eventually(lambda: not ctl("get", prefix + "a"), 15 - (time.monotonic() - began), "it expires", interval=0.1)
    assert time.monotonic() - began > 2, "it expired too early"


def test_lease_keep_alive(ctl, prefix):
    lease = ctl("lease", "grant", "2")[0].split()[1]
    ctl("put", prefix + "a", "v", f"--lease={lease}")
    assert ctl("lease", "keep-alive", "--once", lease) == [f"lease {lease} keepalived with TTL(2)"]
    with ctl.background("lease", "keep-alive", lease) as alive:
        time.sleep(5)
        assert ctl("get", prefix + "a", "--print-value-only") == ["v"]
        assert f"lease {lease} keepalived with TTL(2)" in alive.lines
    assert "requested lease not found" in ctl.fails("lease", "keep-alive", "--once", "1234")


# --- cluster and maintenance


def test_member_list(cluster, ctl):
    listed = {tuple(line.split(", ")[1:]) for line in ctl("member", "list")}
    assert listed == {
        ("started", m.name, f"http://127.0.0.1:{m.peer}", f"http://127.0.0.1:{m.client}", "false")
        for m in cluster.members}


def test_endpoint_status(cluster, ctl):
    statuses = {status["Endpoint"]: status["Status"] for status in ctl.json("endpoint", "status")}
    assert set(statuses) == {m.endpoint for m in cluster.members}
    leaders = {status["leader"] for status in statuses.values()}
    assert leaders == {statuses[cluster.leader().endpoint]["header"]["member_id"]}
    for status in statuses.values():
        assert tuple(int(part) for part in status["version"].split(".")) >= (3, 4, 0)
        assert status["raftAppliedIndex"] > 0
        assert status["raftIndex"] >= status["raftAppliedIndex"]
        assert status["raftTerm"] == status["header"]["raft_term"] > 0
        assert status["dbSize"] > 0


def test_endpoint_health(cluster, ctl):
    result = ctl.run("endpoint", "health")
    assert result.code == 0
    said = (result.out + result.err).splitlines()
    assert sum("is healthy: successfully committed proposal" in line for line in said) == 3


def hashkv(cluster, field, *arguments):
    """What the members say. Each hashes what it has applied."""
    cluster.barrier()
    return {h["HashKV"][field] for h in Etcdctl(cluster.endpoints).json("endpoint", "hashkv", *arguments)}


def test_endpoint_hashkv_is_the_same_everywhere(cluster, ctl, prefix):
    for i in range(20):
        ctl("put", f"{prefix}{i % 7}", str(i))
    ctl("del", prefix + "3")
    revision = ctl.revision()
    (before,) = hashkv(cluster, "hash", f"--rev={revision}")
    assert before != 0
    ctl("put", prefix + "new", "v")
    assert hashkv(cluster, "hash", f"--rev={revision}") == {before}
    assert before not in hashkv(cluster, "hash")


def test_move_leader(cluster, ctl):
    members = {m["name"]: m["ID"] for m in ctl.json("member", "list")["members"]}
    before = cluster.leader()
    target = next(m for m in cluster.members if m is not before)
    assert "bad leader transferee" in ctl.fails("move-leader", "1234")
    ctl("move-leader", format(members[target.name], "x"))
    eventually(lambda: cluster.leader() is target)
    ctl("put", "after the move", "v")


def test_snapshot_save(cluster, tmp_path):
    file = tmp_path / "snapshot.db"
    endpoint = cluster.members[1].endpoint
    assert f"Snapshot saved at {file}" in Etcdctl(endpoint)("snapshot", "save", str(file), timeout=60)
    assert file.stat().st_size > 4096


def test_alarm_list_is_empty(ctl):
    result = ctl.run("alarm", "list")
    assert (result.code, result.out) == (0, "")


def test_lock(ctl, prefix):
    assert ctl("lock", prefix + "lock", "echo", "held") == ["held"]
    with ctl.background("lock", prefix + "lock") as first:
        first.wait(1)
        with ctl.background("lock", prefix + "lock") as second:
            time.sleep(0.5)
            assert second.lines == []
            first.process.terminate()
            second.wait(1)


def test_elect(ctl, prefix):
    with ctl.background("elect", prefix + "office", "candidate") as holder:
        holder.wait(2)
        assert holder.lines[1] == "candidate"
        with ctl.background("elect", "--listen", prefix + "office") as listener:
            listener.wait(2)
            assert listener.lines[1] == "candidate"


# --- compaction


def test_compaction(cluster, ctl, prefix):
    ctl("put", prefix + "a", "1")
    old = ctl.revision()
    ctl("put", prefix + "a", "2")
    ctl("put", prefix + "b", "1")
    ctl("del", prefix + "b")
    now = ctl.revision()
    assert ctl("compaction", str(now)) == [f"compacted revision {now}"]

    assert ctl("get", prefix + "a", f"--rev={now}", "--print-value-only") == ["2"]
    assert ctl("get", prefix, "--prefix") == [prefix + "a", "2"]
    compacted = "required revision has been compacted"
    assert compacted in ctl.fails("get", prefix + "a", f"--rev={old}")
    assert compacted in ctl.fails("compaction", str(old))
    assert compacted in ctl.fails("compaction", str(now))
    assert "required revision is a future revision" in ctl.fails("compaction", str(now + 1000))
    cluster.barrier()
    error = ctl.fails("watch", prefix + "a", f"--rev={old}")
    assert compacted in error and "watch is canceled by the server" in error
    (kv,) = ctl.json("get", prefix + "a")["kvs"]
    assert kv["version"] == 2


def test_physical_compaction(cluster, ctl, prefix):
    for i in range(50):
        ctl("put", prefix + "a", str(i))
    now = ctl.revision()
    assert ctl("compaction", "--physical", str(now), timeout=60) == [f"compacted revision {now}"]
    assert hashkv(cluster, "compact_revision") == {now}
    # etcd refuses to hash at the revision of the compaction.
    later = ctl.json("put", prefix + "a", "later")["header"]["revision"]
    assert len(hashkv(cluster, "hash", f"--rev={later}")) == 1


# --- check


@pytest.mark.slow
def test_check_perf(ctl):
    result = ctl.run("check", "perf", "--load=s", timeout=150)
    # The throughput it asks for is little; its latencies are the machine's, and belong to the benchmarks.
    assert "PASS: Throughput" in result.out, f"{result.code}: {result.err}\n{result.out}"
    failures = [line for line in result.out.splitlines() if line.startswith("FAIL: ")]
    assert all(line.startswith(("FAIL: Slowest", "FAIL: Stddev")) for line in failures), result.out
