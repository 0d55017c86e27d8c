"""The calls of etcd's API that `tern bench` does not make."""

import os
from collections.abc import Iterator, Sequence
from typing import Any

from clusters import Failure, Member

# The loads are child processes that never use gRPC, and its fork handlers would wait for open calls.
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"
try:
    import grpc
    from etcd3 import etcdrpc
except ImportError as error:
    raise SystemExit(
        f"{error}. Run `scripts/setup test`, and this script with .build-venv/bin/python."
    ) from None

PREFIX, PREFIX_END = b"bench/", b"bench0"
TIMEOUT_SECONDS = 600


def key(index: int) -> bytes:
    """As `tern bench` names its keys."""
    return PREFIX + b"%026d" % index


class Client:
    """A connection of its own to one member."""

    def __init__(self, member: Member, fixed_window: bool = False) -> None:
        """With `fixed_window`, the client does not grow its buffer for a stream that nobody reads."""
        self.endpoint = member.endpoint
        options = {
            "grpc.max_receive_message_length": -1,
            "grpc.use_local_subchannel_pool": 1,
            "grpc.enable_http_proxy": 0,
            "grpc.http2.bdp_probe": int(not fixed_window),
        }
        self.channel = grpc.insecure_channel(self.endpoint, list(options.items()))

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        self.channel.close()
        if isinstance(error, grpc.RpcError):
            raise Failure(
                f"a call to {self.endpoint} failed: {error.code().name}: {error.details()}"
            ) from None

    def call(self, method: str, request: Any) -> bytes:
        """The response is not decoded, which would take the cores from the members."""
        call = self.channel.unary_unary(f"/etcdserverpb.{method}")
        return bytes(call(request.SerializeToString(), timeout=TIMEOUT_SECONDS))

    def revision(self) -> int:
        response = self.call("KV/Range", etcdrpc.RangeRequest(key=PREFIX))
        return int(etcdrpc.RangeResponse.FromString(response).header.revision)

    def page(self, first: int, limit: int, revision: int) -> bytes:
        """As the API server pages: from a key to the end of the prefix, with a limit."""
        request = etcdrpc.RangeRequest(key=key(first), range_end=PREFIX_END, limit=limit, revision=revision)
        return self.call("KV/Range", request)

    def compact(self) -> None:
        """Returns when the history is gone from the database."""
        self.call("KV/Compact", etcdrpc.CompactionRequest(revision=self.revision(), physical=True))

    def defragment(self) -> None:
        self.call("Maintenance/Defragment", etcdrpc.DefragmentRequest())

    def snapshot(self) -> None:
        """Reads a snapshot and discards it."""
        for _ in self.channel.unary_stream("/etcdserverpb.Maintenance/Snapshot")(
            b"", timeout=TIMEOUT_SECONDS
        ):
            pass

    def watch(self, ranges: Sequence[tuple[bytes, bytes]]) -> Iterator[Any]:
        """One stream with a watch for each range. Returns its further responses, once all are created."""
        requests = (
            etcdrpc.WatchRequest(create_request=etcdrpc.WatchCreateRequest(key=start, range_end=end))
            for start, end in ranges
        )
        responses: Iterator[Any] = etcdrpc.WatchStub(self.channel).Watch(requests, timeout=TIMEOUT_SECONDS)
        for _ in ranges:
            if not (response := next(responses)).created or response.canceled:
                raise Failure(f"{self.endpoint} did not create a watch: {response}")
        return responses
