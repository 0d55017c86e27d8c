"""A KMS v2 plugin for tests, as a process. Its keys follow from their IDs, so it protects nothing."""

import hmac
import json
import os
import pathlib
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import grpc

ANNOTATION = b"nonce.kms.example.com"


def field(number: int, value: bytes) -> bytes:
    assert len(value) < 128, "the length must fit one byte"
    return bytes([number << 3 | 2, len(value)]) + value


def fields(message: bytes) -> dict[int, bytes]:
    found = {}
    while message:
        found[message[0] >> 3], message = message[2 : 2 + message[1]], message[2 + message[1] :]
    return found


def masked(seed: bytes, key_id: bytes, nonce: bytes) -> bytes:
    return bytes(a ^ b for a, b in zip(seed, hmac.digest(key_id, nonce, "sha256"), strict=True))


def serve(address: str, settings: pathlib.Path) -> None:
    def setting(name: str) -> bytes:
        return json.loads(settings.read_text())[name].encode()

    def status(_: dict[int, bytes]) -> bytes:
        return field(1, b"v2") + field(2, setting("health")) + field(3, setting("key_id"))

    def encrypt(request: dict[int, bytes]) -> bytes:
        key_id, nonce = setting("key_id"), os.urandom(8)
        annotation = field(1, ANNOTATION) + field(2, nonce)
        return field(1, masked(request[1], key_id, nonce)) + field(2, key_id) + field(3, annotation)

    def decrypt(request: dict[int, bytes]) -> bytes:
        return field(1, masked(request[1], request[3], fields(request[4])[2]))

    def handler(method: Callable[[dict[int, bytes]], bytes]) -> grpc.RpcMethodHandler:
        return grpc.unary_unary_rpc_method_handler(lambda request, _: method(fields(request)))

    methods = {method.__name__.title(): handler(method) for method in (status, encrypt, decrypt)}
    service = grpc.method_handlers_generic_handler("v2.KeyManagementService", methods)
    server = grpc.server(ThreadPoolExecutor(4), [service])
    server.add_insecure_port(address)
    server.start()
    print("serving", flush=True)
    # The pipe closes when the test's process ends.
    sys.stdin.read()
    server.stop(0)


class Plugin:
    """`socket` is a path, or `@` and an abstract name."""

    def __init__(self, directory: pathlib.Path, socket: str) -> None:
        self.settings = directory / "kms.json"
        is_abstract = socket.startswith("@")
        self.address = f"unix-abstract:{socket[1:]}" if is_abstract else f"unix:{socket}"
        self.endpoint = f"unix:///{socket.lstrip('/')}"
        self.process: subprocess.Popen | None = None
        self.report("first")

    def provider(self, **options: str) -> dict:
        return {"kms": {"apiVersion": "v2", "name": "vault", "endpoint": self.endpoint, **options}}

    def report(self, key_id: str, health: str = "ok") -> None:
        new = self.settings.with_suffix(".new")
        new.write_text(json.dumps({"key_id": key_id, "health": health}))
        new.replace(self.settings)

    def start(self) -> None:
        command = [sys.executable, __file__, self.address, self.settings]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.process.stdout.readline() == b"serving\n"

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None

    def __enter__(self) -> "Plugin":
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()


if __name__ == "__main__":
    serve(sys.argv[1], pathlib.Path(sys.argv[2]))
