"""Reads of a keyspace that has left the page cache."""

import os
import pathlib
import subprocess

import pytest

from cluster import Cluster
from etcd_rpc import Client
from polling import eventually

pytestmark = [pytest.mark.tern, pytest.mark.slow]

VALUES = {b"k%03d" % index: bytes([index % 256]) * 70_000 for index in range(300)}


def by_range(client, key):
    return client.call("Range", {"key": key})["kvs"]


def by_txn(client, key):
    response = client.call("Txn", {"success": [{"request_range": {"key": key}}]})
    return response["responses"][0]["response_range"]["kvs"]


def by_stream(client, key):
    with client.stream("RangeStream") as stream:
        stream.send({"key": key, "range_end": key + b"0"})
        return stream.receive()["range_response"]["kvs"]


def faults_on_pools(member):
    """The major page faults of the member's worker threads."""
    threads = pathlib.Path(f"/proc/{member.process.pid}/task").glob("*/stat")
    lines = [path.read_text() for path in threads]
    return sum(int(line.rpartition(")")[2].split()[9]) for line in lines if "(TP-" in line)


@pytest.mark.parametrize("read", [by_range, by_txn, by_stream])
def test_reads_wait_for_the_disk_on_other_threads(read):
    with Cluster(size=1) as cluster, cluster.members[0].channel() as channel:
        member, client = cluster.members[0], Client(channel)
        if subprocess.check_output(["stat", "-f", "-c", "%T", member.data], text=True).strip() == "tmpfs":
            pytest.skip("files in tmpfs cannot leave the page cache")
        for key, value in VALUES.items():
            client.call("Put", {"key": key, "value": value})
        # Its stream needs a checkpoint of everything.
        cluster.etcdctl()("snapshot", "save", str(cluster.directory / "snapshot.db"))

        def is_uncached():
            """Mapped pages stay cached, until the quiet member reopens the file."""
            with (member.data / "keyspace/data.mdb").open("rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                cached = subprocess.check_output(["fincore", "-bno", "RES", file.name])
            return int(cached) < 4 << 20

        eventually(is_uncached)
        before = faults_on_pools(member)

        # Backwards, so that read-ahead does not spare the later reads their faults.
        values = {key: read(client, key)[0]["value"] for key in reversed(VALUES)}

        assert values == VALUES
        assert faults_on_pools(member) > before
