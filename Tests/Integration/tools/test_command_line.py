"""`tern master`, `tern up` and `tern down` as a user meets them."""

import fcntl
import json
import os
import re
import select
import signal
import socket
import subprocess

import pytest

from cluster import SYSTEM, Cluster, eventually, free_ports
from etcdctl import Etcdctl
from kube import KUBECTL

pytestmark = pytest.mark.tern


@pytest.fixture
def here(request):
    """A cluster that is described but not started; its directory is where commands run."""
    if SYSTEM != "tern":
        pytest.skip("about Tern alone")
    cluster = Cluster(failover=request.node.get_closest_marker("failover") is not None)
    yield cluster
    tern(cluster, "down", "--config", "cluster.conf")
    cluster.close()


def tern(cluster, *arguments, timeout=90):
    return subprocess.run(
        [cluster.binary, *arguments], cwd=cluster.directory, capture_output=True, text=True, timeout=timeout,
        stdin=subprocess.DEVNULL)


def processes(cluster):
    """Of the members, from their pid files."""
    found = {}
    for member in cluster.members:
        file = cluster.directory / "data" / member.name / "tern.pid"
        text = file.read_text().strip() if file.exists() else ""
        if text and os.path.exists(f"/proc/{text}"):
            found[member.name] = int(text)
    return found


def test_up_detached_and_down(here):
    done = tern(here, "up", "--detach")
    assert done.returncode == 0, done.stdout + done.stderr
    assert "the cluster is ready at http://127.0.0.1:" in done.stdout
    assert "tern down" in done.stdout
    assert set(processes(here)) == {"a", "b", "c"}
    assert Etcdctl(here.endpoints)("put", "a", "1") == ["OK"]

    again = tern(here, "up", "--detach")
    assert again.returncode == 75
    assert "already running" in again.stderr

    down = tern(here, "down")
    assert down.returncode == 0
    assert "stopped 3 servers" in down.stdout
    assert processes(here) == {}
    assert "nothing to stop" in tern(here, "down").stdout

    assert tern(here, "up", "--detach").returncode == 0
    assert Etcdctl(here.endpoints)("get", "a", "--print-value-only") == ["1"], "data outlives the processes"


@pytest.mark.failover
@pytest.mark.parametrize("replica", ["apiserver-1", pytest.param("apiserver-2", marks=pytest.mark.slow)])
def test_kubectl_goes_on_when_the_leader_and_an_api_server_of_up_are_killed(here, replica):
    balancer, *replicas = (f"127.0.0.1:{port}" for port in free_ports(3))
    with open(here.directory / "cluster.conf", "a") as file:
        file.write(f'\n[kubernetes]\naddress = "{balancer}"\nreplicas = {json.dumps(replicas)}\n')
    done = tern(here, "up", "--detach")
    assert done.returncode == 0, done.stdout + done.stderr
    environment = {"KUBECONFIG": re.search("KUBECONFIG=(.*);", done.stdout)[1], "HOME": str(here.directory)}

    def kubectl(command):
        return subprocess.check_output([KUBECTL, *command.split()], env=environment, text=True, timeout=60)

    assert balancer in kubectl("cluster-info")
    kubectl("create deployment web --image=nginx")
    leader = next((member.name for member in here.members if member.is_leader()), "a")
    for name in (leader, replica):
        os.kill(int((here.directory / "data" / name / "tern.pid").read_text()), signal.SIGKILL)
    kubectl("scale deployment web --replicas=5")
    assert "0/5" in kubectl("get deployment web")


def test_up_without_a_terminal_prints_lines_and_stops_on_ctrl_c(here):
    up = subprocess.Popen(
        [here.binary, "up"], cwd=here.directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    seen = ""
    for line in up.stdout:
        seen += line
        if "the cluster is ready" in line:
            break
    assert re.search(r"^\d\d:\d\d:\d\d\.\d{3}  [abc] is leader in term \d+$", seen, re.M), seen
    up.send_signal(signal.SIGINT)
    rest, _ = up.communicate(timeout=30)
    assert up.returncode == 0
    assert "all stopped" in rest
    assert processes(here) == {}


def test_a_data_directory_has_one_master(here):
    first = here.members[0]
    first.start()
    eventually(lambda: "a" in processes(here), timeout=20)
    second = tern(here, "master", "--config", "cluster.conf", "--name", "a")
    assert second.returncode == 75
    assert f"in use by process {first.process.pid}" in second.stderr
    first.kill()


def test_a_second_signal_ends_a_master_at_once(here):
    """Alone it has no quorum to hand anything over to; whatever it waits for, the second signal ends it."""
    member = here.members[0]
    member.start()
    eventually(lambda: "a" in processes(here), timeout=20)
    member.signal(signal.SIGTERM)
    member.signal(signal.SIGTERM)
    assert member.process.wait(10) in (0, 143)


def test_logs_in_json(here):
    member = here.members[0]
    log = here.directory / "json.log"
    with open(log, "wb") as file:
        process = subprocess.Popen(
            here.command(member) + ["--log-format", "json"], cwd=here.directory, stderr=file)
    eventually(lambda: log.read_text().count("\n") > 0, timeout=20)
    process.terminate()
    assert process.wait(20) == 0
    for line in log.read_text().splitlines():
        entry = json.loads(line)
        assert entry["member"] == "a" and entry["message"] and entry["level"] and entry["time"].endswith("Z")


@pytest.mark.parametrize("change, expected", [
    (('name = "b"', 'name = "a"'), "members[1].name"), (("[[members]]", "[[member]]"), "members"),
    (('cluster = ', 'clutser = '), "Did you mean 'cluster'?")])
def test_mistakes_in_the_file_are_named(here, change, expected):
    file = here.directory / "cluster.conf"
    file.write_text(file.read_text().replace(*change))
    for command in (["up", "--detach"], ["master", "--name", "a", "--config", "cluster.conf"], ["down"]):
        done = tern(here, *command)
        assert done.returncode == 78, done.stdout + done.stderr
        assert expected in done.stderr and "cluster.conf:" in done.stderr


def test_an_unknown_member_and_a_missing_file(here):
    done = tern(here, "master", "--config", "cluster.conf", "--name", "z")
    assert done.returncode == 78 and "a, b, c" in done.stderr
    done = tern(here, "up", "--config", "nowhere.conf")
    assert done.returncode == 78 and "nowhere.conf: cannot be read" in done.stderr
    assert tern(here, "master").returncode == 64


@pytest.mark.parametrize(("words", "meant"), [
    ("stauts", "status"), ("jion --help", "join"), ("help bakcup", "backup"), ("snapshot resotre", "restore"),
    ("controller", "controller-manager"), ("frobnicate", None), ("stop", "down"),
    ("restore", "backup restore' or 'snapshot restore")])
def test_a_misspelt_subcommand_gets_the_nearest(here, words, meant):
    done = tern(here, *words.split())
    assert done.returncode == 64 and "has no subcommand" in done.stderr
    assert re.findall(r"Did you mean '(.*)'", done.stderr) == ([meant] if meant else [])


def test_the_spellings_of_kubectl_work(here):
    assert tern(here, "version").stdout == tern(here, "--version").stdout != ""
    assert json.loads(tern(here, "status", "-o", "json").stdout)["hasQuorum"] is False


def test_the_help_groups_the_subcommands(here):
    groups = dict(re.findall(r"^([A-Z ]+) SUBCOMMANDS:\n((?:  .*\n)+)", tern(here, "--help").stdout, re.M))
    assert "\n  down " in groups["LOCAL CLUSTER"] and "\n  join " in groups["MACHINE"]


def test_a_port_in_use_is_told_with_the_log(here):
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", here.members[1].client))
        taken.listen()
        done = tern(here, "up", "--detach")
    assert done.returncode == 1
    assert "b " in done.stderr and str(here.members[1].client) in done.stderr, done.stderr
    assert processes(here) == {}


def test_check_data(here):
    tern(here, "up", "--detach")
    etcd = Etcdctl(here.endpoints)
    for n in range(21):
        etcd("put", f"key{n}", "value")
    busy = tern(here, "check", "data")
    assert busy.returncode == 75, busy.stderr
    tern(here, "down")
    whole = tern(here, "check", "data")
    assert whole.returncode == 0, whole.stderr
    assert whole.stdout.count("intact; ") == 3 and "at revision 22" in whole.stdout

    database = here.directory / "data" / "a" / "keyspace" / "data.mdb"
    content = bytearray(database.read_bytes())
    at = content.rindex(b"key7")
    content[at] ^= 1
    database.write_bytes(content)
    one = tern(here, "check", "data", "--name", "b")
    assert one.returncode == 0, one.stderr
    damaged = tern(here, "check", "data")
    assert damaged.returncode == 1, damaged.stdout
    assert "data/a: " in damaged.stderr and "corrupt" in damaged.stderr
    assert damaged.stdout.count("intact; ") == 2


def test_a_check_that_works_for_another_closes_only_what_is_its_own(here, tmp_path):
    """By the time it knows for whom it works its runtime may have opened files, and falls without them."""
    os.mkfifo(tmp_path / "snapshot")
    mine, given = os.pipe()
    # It refuses such a snapshot at once, but can't end before it has said so into a pipe that is full.
    unread, full = os.pipe()
    os.write(full, bytes(fcntl.fcntl(full, fcntl.F_GETPIPE_SZ)))
    check = subprocess.Popen(
        [here.binary, "check", "data", "--for-process", str(os.getpid()), "--snapshot", tmp_path / "snapshot"],
        pass_fds=[given], stdout=full, stderr=full)
    os.close(given)
    try:
        # Until it opens the snapshot.
        with open(tmp_path / "snapshot", "wb"):
            is_closed, _, _ = select.select([mine], [], [], 0)
            assert check.poll() is None
            assert not is_closed
    finally:
        check.kill()
        check.wait()
        for end in (mine, unread, full):
            os.close(end)


def test_a_suspicion_is_looked_into(here):
    """Left by a member that fell, or that found damage: the next start checks everything first."""
    tern(here, "up", "--detach")
    Etcdctl(here.endpoints)("put", "a", "1")
    victim = processes(here)["b"]
    os.kill(victim, signal.SIGSEGV)
    eventually(lambda: "b" not in processes(here), timeout=20)
    directory = here.directory / "data" / "b"
    assert "signal 11" in (directory / "suspect").read_text()
    assert "member b crashed" in (directory / "tern.log").read_text()
    tern(here, "down")
    again = tern(here, "up", "--detach")
    assert again.returncode == 0, again.stderr
    assert not (directory / "suspect").exists()
    assert "data integrity check passed" in (directory / "tern.log").read_text()
