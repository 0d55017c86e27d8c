"""A CSI node driver for tests, to be run inside a node: csi_driver.py NAME NODE STORAGE

A volume is the directory STORAGE/HANDLE, which all nodes share, or for raw block the device in its attribute
`device`. Each call is appended to STORAGE/NODE.calls as JSON. While STORAGE/METHOD.hang exists, calls of that
method hang, and while STORAGE/METHOD.fail exists, they fail with the status that it names.
STORAGE/limit changes the node's volume limit.
"""

import json
import os
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc

ROOT = Path("/var/lib/kubelet")
STAGE, STATISTICS, EXPAND = 1, 2, 3


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: bytes | str | int) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


class Message:
    def __init__(self, data: bytes) -> None:
        self.rest = data
        self.fields: dict[int, list[Any]] = defaultdict(list)
        while self.rest:
            tag, value = self.take_number(), self.take_number()
            self.fields[tag >> 3].append(self.rest[:value] if tag & 7 == 2 else value)
            self.rest = self.rest[value if tag & 7 == 2 else 0 :]

    def take_number(self) -> int:
        byte, self.rest = self.rest[0], self.rest[1:]
        return byte if byte < 128 else byte & 127 | self.take_number() << 7

    def text(self, number: int) -> str:
        return b"".join(self.fields[number]).decode()

    def child(self, number: int) -> "Message":
        return Message(b"".join(self.fields[number]))

    def map(self, number: int) -> dict[str, str]:
        return {entry.text(1): entry.text(2) for entry in map(Message, self.fields[number])}


def is_mounted(path: str) -> bool:
    return f" {path} " in Path("/proc/self/mountinfo").read_text()


def bind(source: Path | str, target: str) -> None:
    if not is_mounted(target):
        subprocess.run(["mount", "--bind", source, target], check=True)


class Refusal(Exception):
    pass


def handler(method: Callable[[Message], bytes | None]) -> Any:
    def call(data: bytes, context: Any) -> bytes | None:
        try:
            return method(Message(data)) or b""
        except Refusal as refusal:
            return context.abort(grpc.StatusCode[str(refusal)], "as the test asked")

    return grpc.unary_unary_rpc_method_handler(call)


class Driver:
    def __init__(self, name: str, node: str, storage: Path) -> None:
        self.name, self.node, self.storage = name, node, storage

    def note(self, method: str, **details: object) -> None:
        with open(self.storage / f"{self.node}.calls", "a") as calls:
            calls.write(json.dumps({"method": method, "time": time.monotonic(), **details}) + "\n")
        while (self.storage / f"{method}.hang").exists():
            time.sleep(0.05)
        if status := self.setting(f"{method}.fail"):
            raise Refusal(status)

    def setting(self, name: str) -> str:
        try:
            return (self.storage / name).read_text()
        except FileNotFoundError:
            return ""

    def directory(self, request: Message) -> Path:
        (self.storage / request.text(1)).mkdir(exist_ok=True)
        return self.storage / request.text(1)

    def stage(self, request: Message) -> None:
        self.note("stage", volume=request.text(1), attachment=request.map(2), secrets=request.map(5))
        if not request.child(4).fields[1]:
            bind(self.directory(request), request.text(3))

    def publish(self, request: Message) -> None:
        target, attributes, capability = request.text(4), request.map(8), request.child(5)
        flags = [flag.decode() for flag in capability.child(2).fields[2]]
        self.note(
            "publish",
            volume=request.text(1),
            path=target,
            attributes=attributes,
            secrets=request.map(7),
            flags=flags,
        )
        if capability.fields[1]:
            Path(target).touch()
            bind(attributes["device"], target)
        else:
            Path(target).mkdir(exist_ok=True)
            bind(request.text(3) or self.directory(request), target)

    def unmount(self, method: str, request: Message) -> None:
        self.note(method, volume=request.text(1))
        if is_mounted(request.text(2)):
            subprocess.run(["umount", request.text(2)], check=True)

    def methods(self) -> dict[str, Callable[[Message], bytes | None]]:
        segment = field(1, f"{self.name}/rack") + field(2, "one")
        return {
            "GetInfo": lambda _: field(1, "CSIPlugin") + field(2, self.name) + field(4, "1.0.0"),
            "NotifyRegistrationStatus": lambda request: self.note("status", error=request.text(2)),
            "NodeGetInfo": lambda _: (
                field(1, f"id-{self.node}")
                + field(2, int(self.setting("limit") or 7))
                + field(3, field(1, segment))
            ),
            "NodeGetCapabilities": lambda _: b"".join(
                field(1, field(1, field(1, kind))) for kind in (STAGE, STATISTICS, EXPAND)
            ),
            "NodeStageVolume": self.stage,
            "NodePublishVolume": self.publish,
            "NodeUnpublishVolume": lambda request: self.unmount("unpublish", request),
            "NodeUnstageVolume": lambda request: self.unmount("unstage", request),
            "NodeExpandVolume": lambda request: self.note("expand", size=request.child(3).fields[1][0]),
            "NodeGetVolumeStats": lambda _: field(
                1, field(1, 600) + field(2, 1000) + field(3, 400) + field(4, 1)
            ),
        }

    def serve(self, interceptors: Sequence[grpc.ServerInterceptor] = ()) -> None:
        handlers = {name: handler(method) for name, method in self.methods().items()}
        server = grpc.server(ThreadPoolExecutor(16), interceptors=interceptors)
        for service in ("pluginregistration.Registration", "csi.v1.Node"):
            server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler(service, handlers)])
        socket = ROOT / "plugins_registry" / f"{self.name}.sock"
        server.add_insecure_port(f"unix:{socket}")
        server.start()
        sys.stdin.read()
        socket.unlink(missing_ok=True)
        os._exit(0)


if __name__ == "__main__":
    Driver(sys.argv[1], sys.argv[2], Path(sys.argv[3])).serve()
