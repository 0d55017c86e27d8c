"""Decodes the log of node_recorder.py.

The descriptors come out of upstream's kubelet, so a field shows even if Tern's own .proto files lack it.
"""

import functools
import json
import re
import threading
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from google.protobuf import (
    descriptor_pb2,
    descriptor_pool,
    json_format,
    message_factory,
    timestamp_pb2,
    wrappers_pb2,
)

from real_nodes import KUBERNETES_BIN

PACKAGES = ("runtime.v1", "v1beta1", "pluginregistration", "csi.v1", "k8s.io.kubelet.pkg.apis.dra.v1")
PLAIN = rb"\n.staging/src/k8s.io/(?:cri-api|kubelet)/pkg/apis/[\w/]+/api\.proto\x12.*?b\x06proto3"
GZIP_HEADER = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\xff"
# Protobuf builds a message class on first use, and a second thread would get it half built.
CLASS_LOCK = threading.Lock()


def embedded_descriptors(program: bytes) -> Iterator[bytes]:
    """Go's generators embed them as they are, and the older ones compressed."""
    yield from re.findall(PLAIN, program, re.DOTALL)
    for match in re.finditer(re.escape(GZIP_HEADER), program):
        data = zlib.decompressobj(31).decompress(program[match.start() : match.start() + 100_000])
        if re.match(rb"\n.[\w./-]*(api|csi)\.proto\x12", data, re.DOTALL):
            yield data


@functools.cache
def messages() -> Any:
    pool = descriptor_pool.DescriptorPool()
    for module in (descriptor_pb2, timestamp_pb2, wrappers_pb2):
        pool.AddSerializedFile(module.DESCRIPTOR.serialized_pb)
    for data in embedded_descriptors((KUBERNETES_BIN / "kubelet").read_bytes()):
        file = descriptor_pb2.FileDescriptorProto.FromString(data)
        if file.package in PACKAGES:
            # Other imports only declare options.
            file.dependency[:] = [name for name in file.dependency if name.startswith("google/")]
            pool.Add(file)
    return message_factory.MessageFactory(pool)


def decode(path: str, entry: dict[str, Any], side: str) -> Any:
    with CLASS_LOCK:
        method = messages().pool.FindMethodByName(path[1:].replace("/", "."))
        kind = messages().GetPrototype(method.input_type if side == "request" else method.output_type)
    return json_format.MessageToDict(
        kind.FromString(bytes.fromhex(entry[side])), preserving_proto_field_name=True
    )


def read_calls(log: Path) -> list[dict[str, Any]]:
    """Each has `party`, `method` and `request`, and once it has succeeded, `response`."""
    calls, latest = [], {}
    for entry in map(json.loads, log.read_text().split("\n")[:-1]):
        path, thread = entry["method"], entry.pop("thread", None)
        if thread is None:
            calls.append(entry)
        elif "request" in entry:
            request = decode(path, entry, "request")
            latest[thread] = {**entry, "method": path.rpartition("/")[2], "request": request}
            calls.append(latest[thread])
        else:
            latest[thread]["response"] = decode(path, entry, "response")
    return calls
