"""Everything that a kubelet calls, to be run inside a node. All calls go to one log, as they arrive.

node_recorder.py runtime LOG               A proxy at SOCKET in front of the node's containerd.
node_recorder.py plugins LOG NODE STORAGE  CSI and DRA drivers and a device plugin, until its input ends.
node_recorder.py provider LOG ...          An image credential provider that answers with $RESPONSE.

A line of the log is JSON. It has the `party` and the `method`, and either the `request` or the `response`,
which for gRPC are in hexadecimal. kubelet_calls.py decodes them.
"""

import json
import os
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc

import csi_driver
import device_plugin
import dra_driver

SOCKET = "/run/recorded-runtime.sock"
CSI_DRIVER, DRA_DRIVER, RESOURCE = "csi.example.com", "dra.example.com", "example.com/widget"
# How often a kubelet asks these is its own affair.
POLLING = ("List", "Version", "Status", "RuntimeConfig", "ImageFsInfo", "NodeGetCapabilities")
POLLING_ENDINGS = ("SandboxStatus", "ContainerStatus", "ImageStatus", "Stats")


def note(log: str, **entry: object) -> None:
    with open(log, "ab", buffering=0) as file:
        file.write(json.dumps(entry).encode() + b"\n")


class Recorder(grpc.ServerInterceptor):  # type: ignore[misc]
    def __init__(self, log: str, party: str) -> None:
        self.log, self.party = log, party

    def intercept_service(self, continuation: Callable[[Any], Any], details: Any) -> Any:
        handler, name = continuation(details), details.method.rpartition("/")[2]
        if (
            not (handler and handler.unary_unary)
            or name.startswith(POLLING)
            or name.endswith(POLLING_ENDINGS)
        ):
            return handler

        def call(request: bytes, context: Any) -> bytes:
            entry = {"party": self.party, "method": details.method, "thread": threading.get_native_id()}
            note(self.log, **entry, request=request.hex())
            response: bytes = handler.unary_unary(request, context)
            note(self.log, **entry, response=response.hex())
            return response

        return grpc.unary_unary_rpc_method_handler(call)


class RuntimeProxy(grpc.GenericRpcHandler):  # type: ignore[misc]
    def __init__(self) -> None:
        options = [("grpc.max_reconnect_backoff_ms", 200), ("grpc.default_authority", "localhost")]
        self.channel = grpc.insecure_channel("unix:/run/containerd/containerd.sock", options)

    def service(self, details: Any) -> Any:
        def stream(request: bytes, context: Any) -> Iterator[bytes]:
            call = self.channel.unary_stream(details.method)(request, wait_for_ready=True)
            context.add_callback(call.cancel)
            try:
                yield from call
            except grpc.RpcError:
                context.abort(call.code(), call.details())

        if details.method.endswith(("/GetContainerEvents", "/Subscribe")):
            return grpc.unary_stream_rpc_method_handler(stream)
        return grpc.unary_unary_rpc_method_handler(lambda *call: b"".join(stream(*call)))


def serve_runtime(log: str) -> None:
    server = grpc.server(ThreadPoolExecutor(64), [RuntimeProxy()], [Recorder(log, "runtime")])
    server.add_insecure_port(f"unix:{SOCKET}")
    server.start()
    server.wait_for_termination()


def serve_plugins(log: str, node: str, storage: str) -> None:
    devices = device_plugin.DevicePlugin(RESOURCE, [Recorder(log, "device")])
    devices.devices = ["pod-plugins-a", "pod-plugins-b"]
    threading.Thread(target=devices.run, args=["socket"], daemon=True).start()
    claims = dra_driver.Driver(DRA_DRIVER)
    threading.Thread(target=claims.serve, args=["v1", [Recorder(log, "dra")]], daemon=True).start()
    csi_driver.Driver(CSI_DRIVER, node, Path(storage)).serve([Recorder(log, "csi")])


def provide(log: str, *arguments: str) -> None:
    request = {"input": json.load(sys.stdin), "arguments": arguments, "inherits": "PATH" in os.environ}
    note(log, party="provider", method="run", request=request)
    print(os.environ["RESPONSE"])


if __name__ == "__main__":
    roles: dict[str, Callable[..., None]] = {
        "runtime": serve_runtime,
        "plugins": serve_plugins,
        "provider": provide,
    }
    roles[sys.argv[1]](*sys.argv[2:])
