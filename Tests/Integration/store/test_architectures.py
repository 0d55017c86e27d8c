"""One member differs from the other two in its processor, or in the size of its pages.

TERN_ARM64 names the program that scripts/build-arm64 writes.
"""

import os
import struct
import subprocess

import pytest

from backups import snapshot
from cluster import Cluster
from polling import eventually

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(900)]

SHORT_LOG = """
[limits]
max-request-bytes = "256KiB"
log-segment-bytes = "1MiB"
delta-bytes = "1MiB"
log-keep-bytes = 0
log-keep-entries = 0
"""
# Tells LMDB alone that pages have 64 KiB, as on some arm64 kernels. It then uses its largest, of 32 KiB.
LARGE_PAGES = """
#define _GNU_SOURCE
#include <dlfcn.h>
#include <string.h>
#include <unistd.h>
long __sysconf(int name);
long sysconf(int name) {
  Dl_info caller;
  int is_known = name == _SC_PAGESIZE && dladdr(__builtin_return_address(0), &caller);
  return is_known && strstr(caller.dli_fname, "liblmdb") ? 65536 : __sysconf(name);
}
"""


@pytest.fixture
def cluster():
    cluster = Cluster(config=SHORT_LOG)
    yield cluster
    for member in cluster.members:
        if member.process:
            print(member.log_tail())
    cluster.close()


def client(cluster, *members):
    return cluster.etcdctl(*members, flags=["--command-timeout=60s", "--dial-timeout=60s"])


def write(cluster, member, prefix):
    """The sizes lie around those of the CRC's stripes, of pages, and of a value's chunks."""
    for size in (1, 7, 700, 1537, 2100, 4097, 8250, 17000, 33000, 70000):
        client(cluster, member)("put", f"{prefix}/ü{size}", stdin=os.urandom(size).hex()[:size], timeout=90)


def assert_equal_hashes(cluster):
    cluster.wait_healthy()
    cluster.barrier()
    hashes = [client(cluster, m).json("endpoint", "hashkv")[0]["HashKV"] for m in cluster.members]
    assert len({(each["hash"], each["header"]["revision"]) for each in hashes}) == 1, hashes


def make_leader(cluster, member):
    own = client(cluster, member).json("endpoint", "status")[0]["Status"]["header"]["member_id"]
    eventually(
        lambda: client(cluster, cluster.leader()).run("move-leader", f"{own:x}") and member.is_leader(), 60
    )


def page_size(member):
    with (member.data / "keyspace/data.mdb").open("rb") as file:
        return struct.unpack_from("<I", file.read(44), 40)[0]


def send_snapshot(cluster, source, target):
    """The target is killed while it leads, and returns when the others have cut their logs."""
    make_leader(cluster, target)
    target.kill()
    make_leader(cluster, source)
    before = target.log.read_text().count("snapshot installed")
    write(cluster, source, f"without-{target.name}")
    for number in range(30):
        client(cluster, source)("put", f"large/{number % 7}", stdin=os.urandom(100_000).hex(), timeout=90)
    target.start()
    eventually(lambda: target.log.read_text().count("snapshot installed") > before, 120, target.log_tail)
    assert_equal_hashes(cluster)
    write(cluster, target, f"with-{target.name}")
    assert_equal_hashes(cluster)


def test_files_move_between_members_with_different_page_sizes(cluster):
    large, small, other = cluster.members
    library = cluster.directory / "pages.so"
    subprocess.run(
        ["clang", "-shared", "-fPIC", "-xc", "-o", library, "-"], input=LARGE_PAGES, text=True, check=True
    )
    large.environment = {"LD_PRELOAD": str(library)}
    cluster.start()
    native = page_size(small)

    send_snapshot(cluster, large, small)
    send_snapshot(cluster, other, large)
    assert (page_size(large), page_size(small)) == (native, 32768)

    client(cluster)("compact", "--physical", str(client(cluster).revision() - 5), timeout=90)
    client(cluster)("defrag", timeout=90)
    assert (page_size(large), page_size(small)) == (32768, native)
    assert_equal_hashes(cluster)
    client(cluster, large)("snapshot", "save", str(cluster.directory / "saved.db"), timeout=90)
    assert snapshot(cluster, "status", "saved.db")["revision"] == client(cluster).revision()


@pytest.mark.skipif("TERN_ARM64" not in os.environ, reason="needs TERN_ARM64; see scripts/build-arm64")
def test_an_arm64_member_agrees_with_two_others(cluster):
    program = os.environ["TERN_ARM64"]
    assert "linux/arm64" in subprocess.check_output([program, "etcd", "--version"], text=True)
    arm, other, _ = cluster.members
    arm.wrapper = ["sh", "-c", 'shift; exec "$0" "$@"', program]
    cluster.start()

    for leader in (other, arm):
        make_leader(cluster, leader)
        write(cluster, arm, f"led-by-{leader.name}")
        assert_equal_hashes(cluster)
    send_snapshot(cluster, other, arm)
    send_snapshot(cluster, arm, other)

    # The native program takes over the files, and with them the checksums, that the other has written.
    arm.kill()
    arm.wrapper = []
    arm.start()
    assert_equal_hashes(cluster)
    assert not list(cluster.directory.glob("data/*/damaged-*"))
