"""Runs the members that own a fixture's data, and reads what they serve."""

import contextlib
import hashlib
import itertools
import json
import queue
from collections.abc import Iterator
from typing import Any

import grpc
from etcd3 import etcdrpc

from cluster import Cluster, Member, free_ports
from etcd_rpc import Client
from kube import Kube

PREFIX = b"fixture/"
PREFIX_END = b"fixture0"
TIMEOUT = 60
# That of every user in a release's fixture.
PASSWORD = "secret"

# The cluster's name is part of the members' identities. Small segments keep the fixture small, and a short
# log makes a replaced member start from a snapshot. With manual repair, a member that rejects its data stops
# instead of copying the others'.
SETTINGS = """
cluster = "fixture"
heartbeat-interval = "100ms"
election-timeout = "1s"
repair = "manual"

[limits]
max-request-bytes = "512KiB"
log-segment-bytes = "1MiB"
log-keep-entries = 10
"""


@contextlib.contextmanager
def stopped_cluster(names: str = "abc") -> Iterator[Any]:
    """Three members that have not been started, with their directories under data/."""
    cluster = Cluster(size=0, system="tern")
    cluster.members = [Member(cluster, name, *free_ports(3)) for name in names]
    members = "".join(
        f'[[members]]\nname = "{member.name}"\nclient = "{member.endpoint}"\n'
        f'peer = "{member.address}:{member.peer}"\nmetrics = "{member.address}:{member.metrics}"\n'
        for member in cluster.members
    )
    (cluster.directory / "cluster.conf").write_text(SETTINGS + members)
    try:
        yield cluster
    finally:
        cluster.close()


def api_server(cluster: Any) -> Any:
    """One that leaves the store's history alone."""
    return Kube(masters=cluster, options=["--etcd-compaction-interval", "0"])


def digest(data: bytes) -> str:
    return f"{len(data)} bytes, sha256 {hashlib.sha256(data).hexdigest()[:16]}"


def readable(data: bytes) -> str:
    return repr(data)[1:] if len(data) <= 40 else f"{repr(data[:24])[1:]} ({digest(data)})"


def summary(pair: Any) -> str:
    return (
        f"{readable(pair.key)} = {readable(pair.value)} create={pair.create_revision} "
        f"mod={pair.mod_revision} version={pair.version} lease={pair.lease}"
    )


class Store:
    """A client of one member. It uses gRPC directly, because etcdctl takes no key with a zero byte."""

    def __init__(self, member: Any) -> None:
        channel = grpc.insecure_channel(member.endpoint, [("grpc.use_local_subchannel_pool", 1)])
        self.kv = etcdrpc.KVStub(channel)
        self.leases = etcdrpc.LeaseStub(channel)
        self.watches = etcdrpc.WatchStub(channel)
        self.cluster = etcdrpc.ClusterStub(channel)

    def put(self, key: bytes, value: bytes, lease: int = 0) -> int:
        request = etcdrpc.PutRequest(key=PREFIX + key, value=value, lease=lease)
        return int(self.kv.Put(request, TIMEOUT).header.revision)

    def delete(self, key: bytes, end: bytes = b"") -> None:
        self.kv.DeleteRange(
            etcdrpc.DeleteRangeRequest(key=PREFIX + key, range_end=end and PREFIX + end), TIMEOUT
        )

    def compact(self, revision: int) -> None:
        self.kv.Compact(etcdrpc.CompactionRequest(revision=revision, physical=True), TIMEOUT)

    def grant(self, lease: int, seconds: int) -> None:
        self.leases.LeaseGrant(etcdrpc.LeaseGrantRequest(ID=lease, TTL=seconds), TIMEOUT)

    def revoke(self, lease: int) -> None:
        self.leases.LeaseRevoke(etcdrpc.LeaseRevokeRequest(ID=lease), TIMEOUT)

    def range(self, revision: int, key: bytes = PREFIX, end: bytes = PREFIX_END) -> Any:
        return self.kv.Range(etcdrpc.RangeRequest(key=key, range_end=end, revision=revision), TIMEOUT)

    def keys(self, revision: int = 0) -> list[str]:
        return [summary(pair) for pair in self.range(revision).kvs]

    def error_at(self, revision: int) -> str | None:
        try:
            self.range(revision)
        except grpc.RpcError as error:
            return str(error.details())
        return None

    def lease(self, lease: int) -> dict[str, object]:
        response = self.leases.LeaseTimeToLive(etcdrpc.LeaseTimeToLiveRequest(ID=lease, keys=True), TIMEOUT)
        keys = sorted(map(readable, response.keys))
        return {"granted": response.grantedTTL, "alive": response.TTL > 0, "keys": keys}

    def events(self, first: int, last: int) -> list[str]:
        """Those of a range of revisions. The last revision must have exactly one."""
        create = etcdrpc.WatchCreateRequest(key=PREFIX, range_end=PREFIX_END, start_revision=first)
        events = []
        requests: queue.SimpleQueue[object] = queue.SimpleQueue()
        requests.put(etcdrpc.WatchRequest(create_request=create))
        with contextlib.ExitStack() as stack:
            # The watch ends when the requests do.
            stream = self.watches.Watch(iter(requests.get, None), TIMEOUT)
            stack.callback(requests.put, None)
            stack.callback(stream.cancel)
            for event in itertools.chain.from_iterable(response.events for response in stream):
                events.append(f"{'DELETE' if event.type else 'PUT'} {summary(event.kv)}")
                if event.kv.mod_revision >= last:
                    return events
        raise AssertionError(f"the watch ended before revision {last}, after {events}")

    def contents(self, compacted: int, revision: int, leases: list[int]) -> dict[str, Any]:
        """All that the member serves of the revisions from the compaction to the given one."""
        everything = self.range(revision, b"\0", b"\0")
        members = self.cluster.MemberList(etcdrpc.MemberListRequest(), TIMEOUT).members
        return {
            "cluster ID": everything.header.cluster_id,
            "member IDs": {member.name: member.ID for member in members},
            "before the compaction": self.error_at(compacted - 1),
            "keys at the compaction": self.keys(compacted),
            "keys": self.keys(revision),
            "events": self.events(compacted + 1, revision),
            "leases": {str(lease): self.lease(lease) for lease in leases},
            "whole keyspace": digest("\n".join(map(summary, everything.kvs)).encode()),
        }


def users(member: Any) -> dict[str, Any]:
    """The roles of each user, with their permissions."""
    with member.channel() as channel:
        call = Client(channel).call
        return {
            user: {
                role: repr(call("RoleGet", {"role": role}).get("perm", []))
                for role in call("UserGet", {"name": user})["roles"]
            }
            for user in call("UserList").get("users", [])
        }


def read_object(kube: Any, path: str) -> Any:
    return json.loads(kube.kubectl("get", "--raw", path))
