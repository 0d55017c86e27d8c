"""A device plugin and a client of the pod resources API for tests, to be run inside a node.

device_plugin.py socket|watcher RESOURCE   Registers that way. Each line of its input is a list of devices,
                                           such as `a b !c`, where c is unhealthy.
device_plugin.py METHOD [NAME NAMESPACE]   Prints the answer of the pod resources API as JSON.
"""

import json
import os
import sys
import threading
import time
from collections import defaultdict
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import grpc

ROOT = Path("/var/lib/kubelet")


def field(number: int, value: bytes | str | int) -> bytes:
    if isinstance(value, int):
        return bytes([number << 3, value])
    data = value.encode() if isinstance(value, str) else value
    size = [len(data)] if len(data) < 128 else [len(data) & 127 | 128, len(data) >> 7]
    return bytes([number << 3 | 2, *size]) + data


def fields(message: bytes) -> dict[int, list]:
    """Numbers and lengths take at most two bytes here."""
    found = defaultdict(list)
    while message:
        tag, number, message = message[0], message[1], message[2:]
        if number > 127:
            number, message = number & 127 | message[0] << 7, message[1:]
        value, message = (message[:number], message[number:]) if tag & 7 == 2 else (number, message)
        found[tag >> 3].append(value)
    return found


def call(socket: Path, method: str, request: bytes) -> bytes:
    with grpc.insecure_channel(f"unix:{socket}") as channel:
        return channel.unary_unary(method)(request, timeout=30, wait_for_ready=True)


class DevicePlugin:
    """It prefers the highest IDs, and notes each PreStartContainer in a directory that its containers get."""

    def __init__(self, resource: str, interceptors: Sequence[grpc.ServerInterceptor] = ()) -> None:
        self.interceptors = interceptors
        self.resource = resource
        self.name = resource.split("/")[1]
        self.directory = Path("/run/devices", self.name)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.devices: list[str] = []

    def list_and_watch(self, _: bytes, context: grpc.ServicerContext) -> Iterator[bytes]:
        sent = None
        while context.is_active():
            if sent != self.devices:
                sent = self.devices
                health = {each.lstrip("!"): "Unhealthy" if each[0] == "!" else "Healthy" for each in sent}
                topology = field(3, field(1, field(1, 1)))
                yield b"".join(field(1, field(1, id) + field(2, health[id]) + topology) for id in health)
            time.sleep(0.05)

    def prefer(self, request: bytes, _: object) -> bytes:
        container = fields(fields(request)[1][0])
        return field(1, b"".join(field(1, id) for id in sorted(container[1])[-container[3][0] :]))

    def allocate(self, request: bytes, _: object) -> bytes:
        ids = b",".join(sorted(fields(fields(request)[1][0])[1]))
        variable = field(1, field(1, self.name.upper()) + field(2, ids))
        mount = field(2, field(1, f"/{self.name}") + field(2, str(self.directory)) + field(3, 1))
        device = field(3, field(1, f"/dev/{self.name}") + field(2, "/dev/zero") + field(3, "r"))
        annotation = field(4, field(1, self.resource) + field(2, ids))
        return field(1, variable + mount + device + annotation + self.cdi_device())

    def cdi_device(self) -> bytes:
        device = {"name": "all", "containerEdits": {"env": [f"{self.name.upper()}_CDI=yes"]}}
        Path("/run/cdi").mkdir(exist_ok=True)
        specification = {"cdiVersion": "0.5.0", "kind": self.resource, "devices": [device]}
        path = Path(f"/run/cdi/{self.name}.json")
        if not path.exists():
            path.write_text(json.dumps(specification))
        return field(5, field(1, f"{self.resource}=all"))

    def pre_start(self, request: bytes, _: object) -> bytes:
        for id in fields(request)[1]:
            (self.directory / id.decode()).write_text("prepared")
        return b""

    def serve(self, socket: Path) -> grpc.Server:
        unary = grpc.unary_unary_rpc_method_handler
        plugin = {
            "GetDevicePluginOptions": unary(lambda *_: field(1, 1) + field(2, 1)),
            "ListAndWatch": grpc.unary_stream_rpc_method_handler(self.list_and_watch),
            "GetPreferredAllocation": unary(self.prefer),
            "Allocate": unary(self.allocate),
            "PreStartContainer": unary(self.pre_start),
        }
        info = field(1, "DevicePlugin") + field(2, self.resource) + field(4, "v1beta1")
        registration = {"GetInfo": unary(lambda *_: info), "NotifyRegistrationStatus": unary(lambda *_: b"")}
        services = {"v1beta1.DevicePlugin": plugin, "pluginregistration.Registration": registration}
        handlers = [grpc.method_handlers_generic_handler(*service) for service in services.items()]
        server = grpc.server(ThreadPoolExecutor(4), handlers, self.interceptors)
        server.add_insecure_port(f"unix:{socket}")
        server.start()
        return server

    def run(self, way: str) -> None:
        """Starts again whenever a new kubelet has removed its socket."""
        socket = ROOT / ("device-plugins" if way == "socket" else "plugins_registry") / f"{self.name}.sock"
        while True:
            server = self.serve(socket)
            if way == "socket":
                request = field(1, "v1beta1") + field(2, socket.name) + field(3, self.resource)
                call(socket.with_name("kubelet.sock"), "/v1beta1.Registration/Register", request)
            while socket.exists():
                time.sleep(0.05)
            server.stop(0).wait()

    def follow_input(self) -> None:
        for line in sys.stdin:
            self.devices = line.split()
        os._exit(0)


def described(devices: list[bytes]) -> list[str]:
    """Each as RESOURCE=ID, and @NUMA-NODE if it has a topology."""
    return [
        f"{each[1][0].decode()}={each[2][0].decode()}"
        + "".join(f"@{fields(fields(topology)[1][0])[1][0]}" for topology in each[3])
        for each in map(fields, devices)
    ]


def pod_resources(method: str, *arguments: str) -> object:
    request = b"".join(field(number, text) for number, text in enumerate(arguments, 1))
    version, _, method = method.rpartition("/")
    path = f"/{version or 'v1'}.PodResourcesLister/{method}"
    items = fields(call(ROOT / "pod-resources/kubelet.sock", path, request))[1]
    if method == "GetAllocatableResources":
        return described(items)
    return {
        f"{pod[2][0].decode()}/{pod[1][0].decode()}": {
            container[1][0].decode(): described(container[2]) for container in map(fields, pod[3])
        }
        for pod in map(fields, items)
    }


if __name__ == "__main__":
    if sys.argv[1] in ("socket", "watcher"):
        plugin = DevicePlugin(sys.argv[2])
        plugin.devices = sys.stdin.readline().split()
        threading.Thread(target=plugin.follow_input, daemon=True).start()
        plugin.run(sys.argv[1])
    print(json.dumps(pod_resources(*sys.argv[1:])))
