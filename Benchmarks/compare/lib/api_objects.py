"""The objects of which `tern bench-api post` creates copies, and what an API server needs to take them."""

import base64
import json
import os
import pathlib
import random

NAMESPACE = "/api/v1/namespaces/bench"
GROUP = "bench.example.com"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
POOLS = f"/apis/{GROUP}/v1/namespaces/bench/pools"

NAME = {"type": "string", "maxLength": 63}
PORT = {"type": "object", "required": ["name"], "properties": {"name": NAME, "port": {"type": "integer"}}}
POOL_SPEC = {
    "type": "object",
    "properties": {
        "min": {"type": "integer", "minimum": 0},
        "max": {"type": "integer"},
        "replicas": {"type": "integer", "default": 1},
        "owner": {**NAME, "pattern": "^[a-z][a-z0-9-]*$"},
        "ports": {
            "type": "array",
            "maxItems": 16,
            "items": PORT,
            "x-kubernetes-list-type": "map",
            "x-kubernetes-list-map-keys": ["name"],
        },
    },
    "x-kubernetes-validations": [
        {"rule": "self.min <= self.replicas && self.replicas <= self.max"},
        {"rule": "self.owner.startsWith('team-')"},
        {"rule": "self.ports.all(a, self.ports.exists_one(b, a.port == b.port))"},
    ],
}
POOL_CRD = {
    "metadata": {"name": f"pools.{GROUP}"},
    "spec": {
        "group": GROUP,
        "scope": "Namespaced",
        "names": {"plural": "pools", "kind": "Pool"},
        "versions": [
            {
                "name": "v1",
                "served": True,
                "storage": True,
                "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": POOL_SPEC}}},
            }
        ],
    },
}


def options(directory: pathlib.Path, path: str, body: dict[str, object]) -> dict[str, object]:
    """The options of the workload. They hold until the next call with this directory."""
    file = directory / "object.json"
    file.write_text(json.dumps(body))
    return {"object": file, "path": path}


def random_base64(size: int) -> str:
    return base64.b64encode(random.Random(0).randbytes(size)).decode()


def random_lines(size: int) -> str:
    """Text with line ends, as a file has them, so that its JSON has escapes."""
    return base64.encodebytes(random.Random(0).randbytes(size)).decode()[:size]


def secret(directory: pathlib.Path, size: int) -> dict[str, object]:
    return options(directory, f"{NAMESPACE}/secrets", {"data": {"key": random_base64(size)}})


def config_map(directory: pathlib.Path, size: int) -> dict[str, object]:
    return options(directory, f"{NAMESPACE}/configmaps", {"data": {"key": random_lines(size)}})


def pool(directory: pathlib.Path) -> dict[str, object]:
    ports = [{"name": f"port-{index}", "port": 8000 + index} for index in range(4)]
    spec = {"min": 0, "max": 10, "owner": "team-a", "ports": ports}
    return options(directory, POOLS, {"apiVersion": f"{GROUP}/v1", "kind": "Pool", "spec": spec})


def encryption_flag(directory: pathlib.Path) -> str:
    """Has Secrets encrypted with a new key."""
    key = {"name": "bench", "secret": base64.b64encode(os.urandom(32)).decode()}
    file = directory / "encryption.json"
    file.write_text(
        json.dumps(
            {
                "apiVersion": "apiserver.config.k8s.io/v1",
                "kind": "EncryptionConfiguration",
                "resources": [
                    {"resources": ["secrets"], "providers": [{"aesgcm": {"keys": [key]}}, {"identity": {}}]}
                ],
            }
        )
    )
    return f"--encryption-provider-config={file}"
