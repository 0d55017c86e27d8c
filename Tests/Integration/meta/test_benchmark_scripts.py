"""Benchmarks/compare: the parts whose mistakes would give plausible but wrong figures."""

import concurrent.futures
import random
import socket
import sys
import time
from xml.etree import ElementTree

import pytest

from cluster import ROOT

sys.path.append(str(ROOT / "Benchmarks/compare/lib"))

import executables
import plot
import put_path
import syscalls
import tcp_relay
from api_clients import ConnectingWriter, Server
from clusters import Failure
from syscalls import DISK, Call

CLIENT, LEADER, SLOW, FAST = 1, 2, 3, 4


def logged(member, start, durable):
    return [(member, "write", DISK, 4096, start, start + 1), (member, "sync", DISK, 0, start + 1, durable)]


def replicated(follower, sent, durable):
    return [
        (LEADER, "write", follower, 300, sent, sent + 1),
        (follower, "read", LEADER, 300, sent + 1, sent + 2),
        *logged(follower, sent + 3, durable),
        # The response to a heartbeat, which acknowledges nothing.
        (follower, "write", LEADER, 20, sent + 4, sent + 5),
        (LEADER, "read", follower, 20, sent + 5, sent + 6),
        (follower, "write", LEADER, 20, durable + 1, durable + 2),
        (LEADER, "read", follower, 20, durable + 2, durable + 3),
    ]


@pytest.mark.parametrize(("leader_durable", "quorum"), [(20, 33), (40, 40), (55, 53)])
def test_a_put_is_followed_through_the_first_follower_to_the_second_durable_copy(leader_durable, quorum):
    rows = [
        (CLIENT, "write", LEADER, 300, 0, 1),
        (LEADER, "read", CLIENT, 300, 1, 2),
        # The commit index of the put before.
        (LEADER, "write", FAST, 20, 3, 4),
        *replicated(SLOW, 10, 50),
        *replicated(FAST, 12, 30),
        *logged(LEADER, 14, leader_durable),
        (LEADER, "write", CLIENT, 40, 60, 61),
        (CLIENT, "read", LEADER, 40, 61, 62),
        # One put of which the trace shows nothing more, and the last.
        (CLIENT, "write", LEADER, 300, 70, 71),
        (CLIENT, "write", LEADER, 300, 80, 81),
    ]
    calls = [Call(process, target, kind, *rest) for process, kind, target, *rest in rows]
    calls.sort(key=lambda call: call.end)

    puts, count = put_path.follow(calls, CLIENT, LEADER, [SLOW, FAST])

    assert (puts, count) == ([[0, 2, 12, 14, 15, 30, 31, 33, quorum, 60, 62]], 3)
    assert len(puts[0]) == len(put_path.HOPS) + 1


def test_a_trace_follows_the_log_into_a_segment_that_was_opened_after_its_start():
    write, sync, segment, event_counter = 1, 75, 26, 27
    made = [(sync, segment, 0), (write, event_counter, 8), (write, segment, 4096)]
    text = "".join(
        f"{LEADER}/9 {index}.0: raw_syscalls:sys_enter: NR {number} ({descriptor:x}, 0, 0)\n"
        f"{LEADER}/9 {index}.5: raw_syscalls:sys_exit: NR {number} = {result}\n"
        for index, (number, descriptor, result) in enumerate(made)
    )

    calls = syscalls.parse(text, {write: "write", sync: "sync"}, at_start={})

    assert calls == [Call(LEADER, DISK, "sync", 0, 0, 0.5), Call(LEADER, DISK, "write", 4096, 2, 2.5)]


def test_the_gap_of_new_connections_does_not_end_with_a_lucky_one():
    writer = ConnectingWriter(Server("127.0.0.1", 0))
    writer.attempts = list(range(40))
    # After a fault at 12, every third connection goes to the lost server, until 20.
    writer.seen = [(sent, sent + 0.5, "") for sent in writer.attempts if sent not in (14, 17, 20)]

    assert (writer.gap(12), writer.gap(35)) == (9.5, None)


def test_a_relay_delays_a_stream_and_keeps_its_order_and_its_end():
    data = random.Random(1).randbytes(8 << 20)
    with socket.create_server(("127.0.0.1", 0)) as server, tcp_relay.relays(0.02) as start:
        near = socket.create_connection(("127.0.0.1", start(server.getsockname()[1])))
        far, _ = server.accept()

        def send():
            with near:
                near.sendall(data)

        began = time.monotonic()
        with far, far.makefile("rb") as stream, concurrent.futures.ThreadPoolExecutor(1) as pool:
            pool.submit(send)
            first, seconds = stream.read(1), time.monotonic() - began
            is_intact = first + stream.read() == data
    assert is_intact and seconds >= 0.02


@pytest.mark.parametrize("is_logarithmic", [False, True])
@pytest.mark.parametrize("values", [[1], [0.04, 0.3], [10, 1000, 100], [3, 250_001]])
def test_a_plot_keeps_its_points_inside_its_axes(values, is_logarithmic):
    panel = plot.Panel("a < b", [plot.Series("tern", "Tern", values)], is_logarithmic)

    document = ElementTree.fromstring(plot.svg("Puts", [1, 64, 1000][: len(values)], "Clients", [panel]))

    points = [(int(each.get("cx")), int(each.get("cy"))) for each in document.findall(".//{*}circle")]
    inside = [plot.LEFT <= x <= plot.RIGHT and plot.TOP <= y <= plot.BOTTOM for x, y in points]
    assert inside == [True] * len(values)


@pytest.mark.parametrize(
    ("variable", "find"),
    [("TERN", executables.tern), ("ETCDCTL", executables.etcdctl), ("ETCD", lambda: executables.etcd()[0])],
)
def test_a_program_with_a_relative_name_gets_an_absolute_path(variable, find, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv(variable, "./program")
    with pytest.raises(Failure, match=f"{variable}=FILE"):
        find()

    program = tmp_path / "program"
    program.write_text("#!/bin/sh\necho etcd Version: 3.6.0\n")
    program.chmod(0o755)

    assert find() == str(program)
