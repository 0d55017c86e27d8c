"""Clients of several API servers see one linearizable API under faults, and the checker finds planted bugs.

Tests/Nemesis/test_api.py is the long form, with partitions between machines.
"""

import contextlib
import signal
import socket
import subprocess
import threading
import time

import pytest

from api_history import ApiHistory
from cluster import Cluster, tern_binary
from kube import Kube, administrator
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern


class Relay:
    """Passes TCP connections on to a member. It can hold all data back, or lose a request or a response."""

    def __init__(self, member):
        self.member = member
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.is_open = threading.Event()
        self.is_open.set()
        self.loses_response = False
        # A key, and what happens between the next write of it and the end of that write's connection.
        self.lost_write = None
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError), self.listener:
            while True:
                threading.Thread(target=self.serve, args=[self.listener.accept()[0]], daemon=True).start()

    def serve(self, client):
        address = (self.member.address, self.member.client)
        with contextlib.suppress(OSError), client, socket.create_connection(address) as server:
            requests = threading.Thread(target=self.carry, args=(client, server, False), daemon=True)
            requests.start()
            self.carry(server, client, True)
            requests.join()

    def carry(self, source, target, is_response):
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while (data := source.recv(65536)) and self.is_open.wait():
                # Every object of the workload has this in its key.
                if is_response and self.loses_response and b"/object-" in data:
                    self.loses_response = False
                    break
                if self.lost_write and b"write-receipt" in data and self.lost_write[0] in data:
                    (_, meanwhile), self.lost_write = self.lost_write, None
                    meanwhile()
                    break
                target.sendall(data)
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def close(self):
        self.is_open.set()
        self.listener.shutdown(socket.SHUT_RDWR)


class RelayedKube(Kube):
    """Its first API server reaches the members through relays."""

    def __init__(self, replicas, masters):
        super().__init__(replicas, masters, ["--no-controllers"])
        self.relays = [Relay(member) for member in masters.members]

    def command(self, replica):
        command = super().command(replica)
        if replica is self.replicas[0]:
            command[command.index("--etcd-servers") + 1] = ",".join(relay.endpoint for relay in self.relays)
        return command

    def close(self):
        super().close()
        for relay in self.relays:
            relay.close()

    def history(self):
        addresses = [("127.0.0.1", replica.port) for replica in self.replicas]
        return ApiHistory(addresses, administrator(self.credentials), pause=0.01)

    def lose_responses(self, history, count):
        """Each time a connection of the first server breaks, with its watches and its writes in flight."""
        for _ in range(count):
            for relay in self.relays:
                relay.loses_response = True
            eventually(lambda: not all(relay.loses_response for relay in self.relays), interval=0.005)
            for relay in self.relays:
                relay.loses_response = False
            history.wait_for_progress(2)


@pytest.mark.failover
def test_the_api_is_linearizable_under_lost_responses_partitions_pauses_and_kills():
    with (
        Cluster(size=3, failover=True) as masters,
        RelayedKube(3, masters) as kube,
        kube.history() as history,
    ):
        kube.lose_responses(history, 10)

        for relay in kube.relays:
            relay.is_open.clear()
        history.wait_for_progress()
        for relay in kube.relays:
            relay.is_open.set()

        paused = (masters.leader(), kube.replicas[1])
        for process in paused:
            process.signal(signal.SIGSTOP)
        history.wait_for_progress()
        for process in paused:
            process.signal(signal.SIGCONT)
        history.wait_for_progress()

        killed = (masters.leader(), kube.replicas[2])
        for process in killed:
            process.kill()
        history.wait_for_progress()
        for process in killed:
            process.start()
        kube.wait_ready(kube.replicas[2])
        history.wait_for_progress()

        assert history.check().endswith(" 0 violations")


def test_one_of_two_equal_writes_wins_when_the_other_is_lost():
    space = "/api/v1/namespaces/default"

    def pod(name):
        return {"metadata": {"name": name}, "spec": {"containers": [{"name": "c", "image": "pause"}]}}

    def race(key, *request, other_body=None):
        """Returns the codes of the winner, and of the request that was lost on its way to the store."""
        codes = []
        rival = (*request[:2], other_body) if other_body else request
        kube.barrier()
        kube.relays[0].lost_write = (key.encode(), lambda: codes.append(direct.send(*rival)["code"]))
        # Managed fields have the time in seconds, so the bytes are equal only within one.
        time.sleep(1 - time.time() % 1)
        loser = relayed.send(*request)["code"]
        return [*codes, loser]

    with Cluster(size=1) as masters, RelayedKube(2, masters) as kube:
        relayed, direct = (Client(replica) for replica in kube.replicas)
        direct.done("POST", f"{space}/serviceaccounts", {"metadata": {"name": "default"}}, codes=(201, 409))
        path, key = f"{space}/configmaps/counter", "/configmaps/default/counter"
        assert race(key, "POST", f"{space}/configmaps", {"metadata": {"name": "counter"}}) == [201, 409]
        assert race(key, "PUT", path, direct.read(path) | {"data": {"count": "1"}}) == [200, 409]
        assert race(key, "DELETE", path) == [200, 404]

        for name in ("bound", "evicted"):
            direct.done("POST", f"{space}/pods", pod(name))
        binding = {"metadata": {"name": "bound"}, "target": {"name": "node"}}
        assert race("/pods/default/bound", "POST", f"{space}/pods/bound/binding", binding) == [201, 409]
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "evicted"}}
        assert race("/pods/default/evicted", "POST", f"{space}/pods/evicted/eviction", eviction) == [201, 404]

        quota = {"metadata": {"name": "two"}, "spec": {"hard": {"pods": "2"}}}
        direct.done("POST", f"{space}/resourcequotas", quota)
        quota["status"] = {"hard": {"pods": "2"}, "used": {"pods": "1"}}
        direct.done("PUT", f"{space}/resourcequotas/two/status", quota)
        key = "/resourcequotas/default/two"
        assert race(key, "POST", f"{space}/pods", pod("a"), other_body=pod("b")) == [201, 403]


@pytest.fixture(scope="module")
def member():
    probe = [tern_binary(), "simulate", "--cluster", "--planted", "none"]
    if "no planted bugs" in subprocess.run(probe, capture_output=True, text=True, timeout=60).stderr:
        pytest.skip("a release build has no planted bugs")
    with Cluster(size=1) as cluster:
        yield cluster


@pytest.mark.parametrize(
    ("bug", "findings"),
    [
        ("watch-resumes-late", ["API.WatchGap"]),
        ("watch-resumes-early", ["API.WatchRepeat"]),
        ("repeats-lost-write", ["API.FailedWrite", "API.AppliedTwice"]),
    ],
)
def test_the_checker_finds_a_planted_bug_of_the_stores_client(member, bug, findings, tmp_path, monkeypatch):
    monkeypatch.setenv("TERN_HISTORY", str(tmp_path))
    kube = RelayedKube(1, member)
    kube.replicas[0].environment = {"TERN_PLANTED_BUG": bug}

    def shows_the_bug():
        with kube.history() as history:
            kube.lose_responses(history, 12)
        try:
            history.check()
        except AssertionError as report:
            return any(finding in str(report) for finding in findings)
        return False

    # A fault brings the bug out only if it meets a write or a change, so this is a search, as among seeds.
    with kube:
        eventually(shows_the_bug, 120, f"the checker reports one of {findings}")
