"""A gRPC client for every call of etcd's API, with dictionaries for messages.

The Python packages for etcd lack the newer calls and fields, so the messages come from a member's reflection
service. Dictionaries have the field names of the .proto files, bytes as bytes, and no default values.
"""

import dataclasses
import queue

import pytest

grpc = pytest.importorskip("grpc", reason="needs `pip install -r requirements.txt`")
from google.protobuf import descriptor_pool, message_factory  # noqa: E402
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import (  # noqa: E402
    ProtoReflectionDescriptorDatabase,
)

SERVICES = [f"etcdserverpb.{name}" for name in ("KV", "Watch", "Lease", "Cluster", "Maintenance", "Auth")]
SERVICES += ["v3lockpb.Lock", "v3electionpb.Election"]


@dataclasses.dataclass(frozen=True)
class Failure:
    code: str
    message: str


def reflect(channel):
    """Returns the path, request class and response class of each method, by its name."""
    pool = descriptor_pool.DescriptorPool(ProtoReflectionDescriptorDatabase(channel))
    classes = message_factory.MessageFactory(pool).GetPrototype
    return {
        method.name: (f"/{service}/{method.name}", classes(method.input_type), classes(method.output_type))
        for service in SERVICES
        for method in pool.FindServiceByName(service).methods
    }


def as_dictionary(message):
    def convert(field, value):
        return as_dictionary(value) if field.message_type else value

    return {
        field.name: [convert(field, one) for one in value]
        if field.label == field.LABEL_REPEATED
        else convert(field, value)
        for field, value in message.ListFields()
    }


class Stream:
    """A call that stays open. Every call is a stream to gRPC, whatever its method declares."""

    def __init__(self, channel, method, token, timeout):
        path, self.request, response = method
        self.requests = queue.SimpleQueue()
        call = channel.stream_stream(path, self.request.SerializeToString, response.FromString)
        self.responses = call(iter(self.requests.get, None), metadata=_metadata(token), timeout=timeout)

    def send(self, request):
        self.requests.put(self.request(**request))

    def end(self):
        self.requests.put(None)

    def receive(self):
        """Returns the next response or a Failure, or None if the stream has ended without one."""
        try:
            return as_dictionary(next(self.responses))
        except StopIteration:
            return None
        except grpc.RpcError as error:
            return Failure(error.code().name, error.details())

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.end()
        self.responses.cancel()


def _metadata(token):
    return [("token", token)] if token else []


class Client:
    def __init__(self, channel, methods=None):
        """`methods` are those of another client, for a server that has no reflection."""
        self.channel = channel
        self.methods = methods or reflect(channel)
        self.calls = {
            name: channel.unary_unary(path, request.SerializeToString, response.FromString)
            for name, (path, request, response) in self.methods.items()
        }

    def call(self, method, request=None, token=None, timeout=30):
        """Returns the response of a unary call, or a Failure."""
        message = self.methods[method][1](**request or {})
        try:
            return as_dictionary(self.calls[method](message, metadata=_metadata(token), timeout=timeout))
        except grpc.RpcError as error:
            return Failure(error.code().name, error.details())

    def stream(self, method, token=None, timeout=30):
        return Stream(self.channel, self.methods[method], token, timeout)
