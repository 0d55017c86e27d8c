"""Members are added, promoted, moved and removed, by etcdctl and by `tern member`."""

import concurrent.futures
import random
import re
import shutil
import time

import pytest

from cluster import ROOT, Cluster, free_ports
from etcd_rpc import Client
from load import Load, wait_for_progress
from membership import (
    configure,
    forget,
    join,
    new_member,
    peer_url,
    promote,
    remove,
    restart_all,
    roles,
    run_member,
    tern_member,
)
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture
def cluster():
    """One for each test, because they change its members."""
    with Cluster() as cluster:
        # Members can be changed only at the feature level that a new cluster reaches soon after its start.
        for member in cluster.members:
            with member.channel() as channel:
                client = Client(channel)
                eventually(lambda client=client: client.call("Status").get("storageVersion") == "3.7.0")
        yield cluster


def ids(cluster):
    return {member["name"]: member["id"] for member in tern_member(cluster, "list")["members"]}


def test_invalid_changes_get_etcds_errors(cluster):
    ctl, first = cluster.etcdctl(), cluster.members[0]
    own = ids(cluster)["a"]
    for arguments, message in [
        (["add", "x", "--peer-urls", peer_url(first)], "Peer URLs already exists"),
        (["add", "x", "--peer-urls", "http://127.0.0.1"], "host:port"),
        (["remove", "1234"], "member not found"),
        (["promote", "1234"], "member not found"),
        (["promote", own], "can only promote a learner member"),
        (["update", "1234", "--peer-urls", "http://127.0.0.1:1"], "member not found"),
        (["update", own, "--peer-urls", peer_url(cluster.members[1])], "Peer URLs already exists"),
    ]:
        assert message in ctl.fails("member", *arguments), arguments
    for arguments, code, message in [
        (["remove", "nobody"], 1, "no member has the name or ID nobody; the members are"),
        (["add", "a", "--peer-urls", "http://127.0.0.1:1"], 1, "a member named a already exists"),
        (["add", "x", "--peer-urls", "127.0.0.1:1"], 64, "neither http://HOST:PORT nor https://HOST:PORT"),
    ]:
        done = run_member(cluster, *arguments)
        assert done.returncode == code and message in done.stderr, done.stderr


@pytest.mark.parametrize("tls", [False, True])
def test_the_section_that_member_add_prints_starts_the_member(tls):
    with Cluster(tls=tls) as cluster:
        member = new_member(cluster, "d")
        wrong_url = peer_url(member).replace(cluster.scheme, "http" if tls else "https")
        refused = run_member(cluster, "add", "d", "--peer-urls", wrong_url)
        assert refused.returncode == 64 and f"--peer-urls {peer_url(member)}" in refused.stderr

        arguments = ["add", "d", "--learner", "--peer-urls", peer_url(member)]
        section = re.search(
            r"\[\[members]]\n(.+\n)+", eventually(lambda: run_member(cluster, *arguments).stdout)
        )[0]
        for address in (member.endpoint, f"{member.address}:{member.metrics}"):
            section = section.replace("HOST:PORT", address, 1)
        with (cluster.directory / "cluster.conf").open("a") as file:
            file.write(f'{section}data-dir = "{member.data}"\n')
        cluster.members.append(member)
        if tls:
            cluster.make_certs()
        member.start()

        promote(member)


def test_the_section_in_the_manual_is_valid(cluster):
    [section] = re.findall(r"```toml\n(.*?)```", (ROOT / "docs/etcd/members.md").read_text(), re.DOTALL)
    with (cluster.directory / "cluster.conf").open("a") as file:
        file.write(section.replace("10.0.0.4", "127.0.0.4"))

    assert sorted(ids(cluster)) == ["a", "b", "c"]


def test_etcdctl_adds_promotes_and_removes_a_learner(cluster):
    ctl, member = cluster.etcdctl(), new_member(cluster, "d")
    ctl("put", "before", "the learner")

    output = "\n".join(ctl("member", "add", "d", "--learner", "--peer-urls", peer_url(member)))
    assert 'ETCD_INITIAL_CLUSTER_STATE="existing"' in output and f"d={peer_url(member)}" in output
    added = re.match(r"Member +(\w+) added", output)[1]
    cluster.barrier()
    assert f"{added}, unstarted, , {peer_url(member)}, , true" in ctl("member", "list")
    assert "in sync with leader" in ctl.fails("member", "promote", added)
    assert "too many learner" in ctl.fails(
        "member", "add", "e", "--learner", "--peer-urls", "http://127.0.0.1:1"
    )
    assert "bad leader transferee" in ctl.fails("move-leader", added)

    configure(member)
    member.start()
    own = cluster.etcdctl(member)
    eventually(lambda: roles(cluster, cluster.members[0]).get("d") == "learner")
    cluster.barrier()
    assert own("get", "before", "--consistency=s") == ["before", "the learner"]
    status = own.json("endpoint", "status")[0]["Status"]
    assert status["isLearner"] and f"{status['header']['member_id']:x}" == added

    eventually(lambda: ctl.run("member", "promote", added).code == 0)
    cluster.wait_healthy()
    cluster.etcdctl(cluster.leader())("move-leader", added)
    eventually(member.is_leader)
    own("put", "after", "the promotion")

    ctl("member", "remove", added)
    member.process.wait(40)
    forget(member)
    cluster.barrier()
    assert ctl("get", "after", "--print-value-only") == ["the promotion"]
    assert sorted(ids(cluster)) == ["a", "b", "c"]


def test_a_change_that_would_lose_the_quorum_is_refused(cluster):
    leader = cluster.leader()
    down, other = (member for member in cluster.members if member is not leader)
    down.kill()

    for arguments in (["remove", other.name], ["add", "x", "--peer-urls", "http://127.0.0.1:1"]):
        done = run_member(cluster, *arguments)
        assert done.returncode == 1 and "would endanger the quorum" in done.stderr, done.stderr


def test_a_corrupt_member_recovers_although_a_peer_was_replaced_while_it_was_down(cluster):
    first, replaced, corrupt = cluster.members
    cluster.etcdctl()("put", "before", "the corruption")
    # A member can be added only while all run, so the disk of `corrupt` goes back to before that.
    corrupt.stop()
    earlier = shutil.copytree(corrupt.data, cluster.directory / "earlier")
    corrupt.start()
    cluster.wait_healthy()
    join(new_member(cluster, "d"))
    remove(replaced)
    corrupt.stop()
    shutil.rmtree(corrupt.data)
    earlier.rename(corrupt.data)
    (corrupt.data / "identity").write_bytes(b"garbage")

    corrupt.start()

    eventually(lambda: list(corrupt.data.glob("damaged-*")), 60, corrupt.log_tail)
    cluster.wait_healthy()
    eventually(lambda: roles(cluster, first) == dict.fromkeys("acd", "voter"))
    assert cluster.etcdctl(corrupt)("get", "before", "--print-value-only") == ["the corruption"]


def test_a_member_moves_to_another_peer_address(cluster):
    member = next(member for member in cluster.members if not member.is_leader())
    old, (member.peer,) = member.peer, free_ports(1)

    report = tern_member(cluster, "update", member.name, "--peer-urls", peer_url(member))
    member.stop()
    file = cluster.directory / "cluster.conf"
    file.write_text(file.read_text().replace(f':{old}"', f':{member.peer}"'))
    member.start()

    assert report["member"]["peerURLs"] == [peer_url(member)]
    cluster.wait_healthy()
    cluster.etcdctl(member)("put", "after", "the move")


def test_a_dead_member_is_replaced_by_a_voter_of_another_name(cluster):
    dead, member = cluster.members[0], new_member(cluster, "e")
    cluster.etcdctl()("put", "before", "the replacement")
    dead.kill()
    tern_member(cluster, "remove", ids(cluster)[dead.name])
    forget(dead)

    cluster.barrier()
    done = run_member(cluster, "add", "e", "--peer-urls", peer_url(member))
    assert "tern master --name e" in done.stdout and 'ETCD_NAME="e"' in done.stdout, done.stderr
    cluster.barrier()
    configure(member)
    member.start()
    cluster.wait_healthy()

    eventually(lambda: roles(cluster, member) == {"b": "voter", "c": "voter", "e": "voter"})
    cluster.barrier()
    row = re.compile(r"^e +\w+ +voter +http", re.MULTILINE)
    assert row.search(run_member(cluster, "list").stdout)
    restart_all(cluster)
    assert cluster.etcdctl(member)("get", "before", "--print-value-only") == ["the replacement"]


@pytest.mark.slow
def test_all_members_are_killed_after_each_step():
    with Cluster() as cluster, Load(cluster, clients=2) as load:
        first, member = cluster.members[0], new_member(cluster, "d")
        tern_member(cluster, "add", "d", "--peer-urls", peer_url(member), "--learner")
        restart_all(cluster)
        assert roles(cluster, first)[""] == "learner"
        configure(member)
        member.start()
        eventually(lambda: "d" in roles(cluster, first))
        member.kill()
        restart_all(cluster)
        member.start()
        promote(member)
        restart_all(cluster)
        tern_member(cluster, "remove", "a")
        first.kill()
        forget(first)
        restart_all(cluster)
        wait_for_progress(load)
        load.stop()

        assert roles(cluster, member) == {"b": "voter", "c": "voter", "d": "voter"}
        load.check()


@pytest.mark.slow
@pytest.mark.timeout(400)
def test_the_leader_is_killed_during_each_change():
    """A change may or may not take effect. Repeating it until the list shows it always completes it."""
    rng = random.Random(1)
    with Cluster() as cluster, Load(cluster, clients=2) as load:
        ctl = cluster.etcdctl()

        def listed(member):
            ctl.run("get", "a linearizable read")
            members = tern_member(cluster, "list")["members"]
            return next((entry for entry in members if entry["peerURLs"] == [peer_url(member)]), None)

        def change(arguments, is_done):
            leader = cluster.leader()
            with concurrent.futures.ThreadPoolExecutor() as pool:
                pool.submit(run_member, cluster, *arguments)
                time.sleep(rng.uniform(0.01, 0.15))
                leader.kill()
            leader.start()
            eventually(lambda: is_done() or run_member(cluster, *arguments).returncode == 0)
            eventually(is_done)

        for name in "defg":
            member = new_member(cluster, name)
            change(["add", name, "--learner", "--peer-urls", peer_url(member)], lambda m=member: listed(m))
            configure(member)
            member.start()
            eventually(lambda m=member: listed(m)["name"])
            change(["promote", name], lambda m=member: not listed(m)["isLearner"])
            cluster.wait_healthy()
            change(["remove", name], lambda m=member: not listed(m))
            member.kill()
            forget(member)
            cluster.wait_healthy()
            load.next_registers()
        wait_for_progress(load)
        load.stop()
        load.check()


@pytest.mark.slow
def test_one_member_grows_to_three_and_hands_everything_over():
    with Cluster(size=1) as cluster:
        cluster.etcdctl()("put", "key", "from the founder")
        for name in "bc":
            join(new_member(cluster, name))
        remove(cluster.members[0])
        restart_all(cluster)
        assert cluster.etcdctl()("get", "key", "--print-value-only") == ["from the founder"]


def test_a_sole_founder_that_loses_its_disk_does_not_bootstrap_a_second_cluster():
    with Cluster(size=1) as cluster:
        founder = cluster.members[0]
        cluster.etcdctl()("put", "key", "before the loss")
        for name in "bc":
            join(new_member(cluster, name))
        first_id = ids(cluster)["a"]

        founder.kill()
        shutil.rmtree(founder.data)
        founder.start()
        cluster.wait_healthy()

        assert cluster.etcdctl(founder)("get", "key", "--print-value-only") == ["before the loss"]
        eventually(lambda: first_id not in run_member(cluster, "list").stdout)


@pytest.mark.slow
def test_a_learner_that_is_the_only_survivor_becomes_the_only_voter():
    with Cluster(size=1) as cluster:
        founder, learner = cluster.members[0], new_member(cluster, "b")
        tern_member(cluster, "add", "b", "--peer-urls", peer_url(learner), "--learner")
        configure(learner)
        learner.start()
        eventually(lambda: "b" in run_member(cluster, "list", "--endpoints", learner.url).stdout.split())
        founder.kill()
        learner.stop()

        command = cluster.command
        cluster.command = lambda member: [*command(member), "--force-new-cluster"]
        learner.start()
        cluster.wait_healthy([learner])

        assert roles(cluster, learner) == {"b": "voter"}
