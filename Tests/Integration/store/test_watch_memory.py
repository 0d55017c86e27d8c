"""A large revision is in a member's memory once, however many watchers wait for it."""

import pathlib
import re
import socket

import pytest

from cluster import Cluster
from etcd_rpc import Client
from http2_frames import PREFACE, call, frame
from polling import eventually

pytestmark = pytest.mark.tern

KEYS = [b"/k/%04d" % number for number in range(1000)]
VALUE = b"v" * 4000
WATCHERS = 200


def watch_request(number, start_revision):
    """Neighbors differ in their range, ID, filter and fragments."""
    return {
        "create_request": {
            "key": KEYS[number],
            "range_end": b"/k0",
            "watch_id": number + 1,
            "start_revision": start_revision,
            "prev_kv": True,
            "filters": ["NOPUT"] if number % 2 else [],
            "fragment": number % 3 == 0,
        }
    }


def open_unread_watches(connection, client, start_revision):
    path, request, _ = client.methods["Watch"]
    connection.sendall(PREFACE + frame(4, 0, 0, b""))
    calls = []
    for number in range(WATCHERS):
        message = request(**watch_request(number, start_revision)).SerializeToString()
        frames = call(2 * number + 1, path.encode(), message)
        end_of_headers = 9 + int.from_bytes(frames[:3], "big")
        calls.append((frames[:end_of_headers], frames[end_of_headers:]))
    # All calls begin before the first response, since a connection with much unread data starts no more.
    connection.sendall(b"".join(headers for headers, _ in calls) + b"".join(data for _, data in calls))


def metric(member, name):
    return float(re.search(rf"^etcd_debugging_mvcc_{name} (\S+)", member.get("/metrics", 30), re.M)[1])


def peak_mebibytes(member):
    status = pathlib.Path(f"/proc/{member.process.pid}/status").read_text()
    return int(re.search(r"VmHWM:\s*(\d+)", status)[1]) >> 10


@pytest.mark.parametrize("catches_up", [False, True])
def test_watchers_that_do_not_read_share_the_events_of_a_revoked_lease(catches_up):
    with (
        Cluster(size=1) as cluster,
        cluster.members[0].channel(options=[("grpc.max_receive_message_length", -1)]) as channel,
        socket.create_connection(("127.0.0.1", cluster.members[0].client)) as connection,
    ):
        member, client = cluster.members[0], Client(channel)
        client.call("LeaseGrant", {"ID": 7, "TTL": 600})
        for first in range(0, len(KEYS), 100):
            puts = [
                {"request_put": {"key": k, "value": VALUE, "lease": 7}} for k in KEYS[first : first + 100]
            ]
            revision = client.call("Txn", {"success": puts})["header"]["revision"] + 1
        before = peak_mebibytes(member)

        if catches_up:
            client.call("LeaseRevoke", {"ID": 7})
        open_unread_watches(connection, client, revision)
        if not catches_up:
            eventually(lambda: metric(member, "watcher_total") == WATCHERS)
            client.call("LeaseRevoke", {"ID": 7})
        owed = sum(len(KEYS) - number for number in range(WATCHERS))
        eventually(
            lambda: metric(member, "events_total") == owed,
            what=lambda: f"{owed} events, not {metric(member, 'events_total')}",
        )

        # Copies would take 700 MiB.
        assert peak_mebibytes(member) - before < 150
        with client.stream("Watch") as stream:
            stream.send(watch_request(0, revision))
            assert stream.receive()["created"]
            responses = [stream.receive()]
            while responses[-1].get("fragment"):
                responses.append(stream.receive())
        previous = [event["prev_kv"] for response in responses for event in response["events"]]
        assert [(kv["key"], kv["value"]) for kv in previous] == [(key, VALUE) for key in KEYS]
