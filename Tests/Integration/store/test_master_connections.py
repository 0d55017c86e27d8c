"""A master's listeners with few descriptors, floods of resets, and peers with several addresses."""

import contextlib
import os
import resource
import socket
import subprocess

import pytest

from cluster import Cluster
from etcdctl import Etcdctl
from http2_frames import PREFACE, call, frame
from polling import eventually

pytestmark = pytest.mark.tern

GREETING = PREFACE + frame(4, 0, 0, b"")
SMALL_LOG = '[limits]\nmax-request-bytes = "256KiB"\nlog-segment-bytes = "1MiB"\n'
DESCRIPTORS = 256
DATA, RST_STREAM = 0, 3


def connect(port):
    return socket.create_connection(("127.0.0.1", port), timeout=30)


def frames(link):
    with link.makefile("rb") as reader:
        while len(head := reader.read(9)) == 9:
            yield head[3], reader.read(int.from_bytes(head[:3], "big"))


@pytest.mark.parametrize(
    ("role", "greeting"), [("client", GREETING), ("client", b""), ("metrics", b"GET /"), ("peer", b"")]
)
def test_idle_connections_cannot_use_up_the_descriptors(role, greeting):
    # Given a master that cannot raise its limit, and a watch on it.
    assert resource.getrlimit(resource.RLIMIT_NOFILE)[0] > 2 * DESCRIPTORS
    cluster = Cluster(size=1, config=SMALL_LOG)
    member = cluster.members[0]
    member.wrapper = ["prlimit", f"--nofile={DESCRIPTORS}"]
    ctl = Etcdctl(cluster.endpoints)
    with cluster, contextlib.ExitStack() as stack:
        watch = stack.enter_context(connect(member.client))
        watch.sendall(GREETING + call(1, b"/etcdserverpb.Watch/Watch", b"\x0a\x03\x0a\x01w"))
        messages = (payload for kind, payload in frames(watch) if kind == DATA)
        next(messages)

        # When more connections come than it has descriptors.
        for _ in range(DESCRIPTORS + 100):
            with contextlib.suppress(ConnectionError):
                stack.enter_context(connect(getattr(member, role))).sendall(greeting)

        # Then new clients and probes are served, the log can grow, and the watch goes on.
        for _ in range(12):
            ctl("put", "filler", stdin="x" * 200_000)
        assert member.get("/livez", timeout=30) == '{"health":"true","reason":""}'
        assert len(os.listdir(f"/proc/{member.process.pid}/fd")) < DESCRIPTORS - 32
        ctl("put", "w", "still watched")
        assert b"still watched" in next(messages)


def test_a_flood_of_rapid_resets_is_refused(cluster):
    def reset_call(stream):
        opened = call(stream, b"/etcdserverpb.Watch/Watch", b"\x0a\x03\x0a\x01w")
        return opened + frame(RST_STREAM, 0, stream, b"\0\0\0\x08")

    with connect(cluster.members[0].client) as link, pytest.raises(ConnectionError):
        link.sendall(GREETING)
        for first in range(1, 2_000_000, 200):
            link.sendall(b"".join(reset_call(stream) for stream in range(first, first + 200, 2)))
            with contextlib.suppress(BlockingIOError):
                os.read(link.fileno(), 1 << 20)


def test_peers_with_ipv6_and_ipv4_addresses_replicate_and_send_snapshots(tmp_path):
    # Given peers that listen on IPv4, and whose name resolves to an IPv6 address first.
    hosts = tmp_path / "hosts"
    hosts.write_text("::1 dual-stack\n127.0.0.1 dual-stack\n")
    wrapper = [
        "unshare",
        "--map-root-user",
        "--mount",
        "sh",
        "-c",
        'mount --bind "$0" /etc/hosts && exec "$@"',
    ]
    if subprocess.run([*wrapper, hosts, "true"], capture_output=True).returncode != 0:
        pytest.skip("needs a mount namespace")
    cluster = Cluster(config=SMALL_LOG + 'delta-bytes = "1MiB"\nlog-keep-bytes = "1MiB"\n')
    path = cluster.directory / "cluster.conf"
    for member in cluster.members:
        member.wrapper = [*wrapper, str(hosts)]
        line = f'peer = "127.0.0.1:{member.peer}"\n'
        path.write_text(
            path.read_text().replace(line, f'{line}advertise-peer = "dual-stack:{member.peer}"\n')
        )

    with cluster:
        # When a follower falls behind the leader's log.
        leader = cluster.leader()
        follower = next(m for m in cluster.members if m is not leader)
        follower.kill()
        for number in range(30):
            Etcdctl(leader.endpoint)("put", f"key{number}", stdin="x" * 200_000)
        follower.start()

        # Then it catches up from a snapshot.
        eventually(lambda: "snapshot-installed" in follower.log.read_text())
        cluster.wait_healthy()
        assert Etcdctl(follower.endpoint).json("get", "key", "--prefix", "--keys-only")["count"] == 30
