"""A cluster in which Tern's kubelet and upstream's each talk to a node_recorder.py.

Each node has a namespace of its own name. All that belongs to a pod has the pod's name in its own, such as
the claim pod-plugins-gpu. That sorts the calls into conversations.
"""

import contextlib
import functools
import hashlib
import json
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from typing import Any

import node_recorder
import real_pods
from kubelet_calls import read_calls
from node_images import Image, Registry
from real_nodes import UPSTREAM_NODE, RealCluster, is_ready, wait_for

TERN, UPSTREAM = "node-1", "node-2"
REGISTRY = "127.0.0.1:5000"
PROVIDER_VERSION = "credentialprovider.kubelet.k8s.io/v1"


class RecordedNode:
    def __init__(self, cluster: RealCluster, name: str) -> None:
        self.whole, self.name = cluster, name
        self.directory = cluster.directory / name
        self.directory.mkdir()
        self.log = self.directory / "calls"
        self.log.touch()
        # What differs from run to run, with the names that stand for it.
        self.aliases = {hashlib.sha256(f"pod-plugins-{name}".encode()).hexdigest(): "HASH-OF-HANDLE"}
        self.first_version = ""
        # The number of calls before the restart of the kubelet.
        self.restart_index = 0

    @property
    def cluster(self) -> RealCluster:
        return self.whole.in_namespace(self.name)

    @functools.cached_property
    def address(self) -> str:
        return self.whole.address(self.name)

    def write_command(self) -> None:
        flags = [
            f"--container-runtime-endpoint=unix://{node_recorder.SOCKET}",
            f"--image-credential-provider-config={self.write_provider()}",
            "--image-credential-provider-bin-dir=/bin",
        ]
        script = 'exec "$@" ' + " ".join(f"--kubelet-arg={flag}" for flag in flags)
        if self.name == UPSTREAM:
            script = UPSTREAM_NODE.replace("--config ", f"{' '.join(flags)} --config ")
        proxy = f"{sys.executable} {node_recorder.__file__} runtime {self.log}"
        self.cluster.set_command(self.name, f"#!/bin/sh -e\n{proxy} &\n{script}")

    def write_provider(self) -> str:
        response = {
            "apiVersion": PROVIDER_VERSION,
            "kind": "CredentialProviderResponse",
            "cacheKeyType": "Registry",
            "auth": {REGISTRY: {"username": "me", "password": "word"}},
        }
        provider = {
            "name": "env",
            "apiVersion": PROVIDER_VERSION,
            "matchImages": [REGISTRY],
            "defaultCacheDuration": "1h",
            "args": [sys.executable, node_recorder.__file__, "provider", str(self.log), "two words", "$HOME"],
            "env": [{"name": "RESPONSE", "value": json.dumps(response)}],
        }
        header = {"apiVersion": "kubelet.config.k8s.io/v1", "kind": "CredentialProviderConfig"}
        path = self.directory / "providers.json"
        path.write_text(json.dumps({**header, "providers": [provider]}))
        return str(path)

    @contextlib.contextmanager
    def serving(self) -> Iterator[None]:
        """Runs the plugins and a registry that needs the provider's login."""
        cluster = self.cluster
        self.first_version = self.add("/api/v1/namespaces", self.name)["metadata"]["resourceVersion"]
        wait_for(
            lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt")
        )
        images = {f"{name}:1": Image(files={name: b""}) for name in ("pod-pulls-first", "pod-pulls-second")}
        with cluster.network(self.name):
            registry = Registry(images, "me:word", port=5000)
        line = [sys.executable, node_recorder.__file__, "plugins", self.log, self.name, self.directory]
        with registry, cluster.running(*line, node=self.name, stdin=subprocess.PIPE):
            yield

    # Steps

    def add(self, path: str, name: str, metadata: dict[str, Any] | None = None, **fields: Any) -> Any:
        """A path without a leading slash is in the core group. `{}` in it stands for the node's namespace."""
        path = (path if path[0] == "/" else "/api/v1/{}/" + path).format(f"namespaces/{self.name}")
        code, body = self.cluster.api(
            "POST", path, {"metadata": {"name": name, **(metadata or {})}, **fields}
        )
        assert code == 201, body
        self.aliases[body["metadata"]["uid"]] = f"UID-OF-{name}"
        return body

    def start(self, pod: str, *containers: Any, metadata: dict[str, Any] | None = None, **spec: Any) -> None:
        """With `nodeName=None`, the scheduler takes it to this node."""
        placement = {"nodeName": self.name, "nodeSelector": {"kubernetes.io/hostname": self.name}}
        usual = {"automountServiceAccountToken": False, "terminationGracePeriodSeconds": 300}
        spec = {**placement, **usual, "containers": containers, **spec}
        self.add("pods", pod, metadata, spec=spec)

    def wait_status(self, pod: str, condition: Callable[[Any], object]) -> None:
        """A condition that looks for a missing field does not hold yet."""
        wait_for(
            lambda: condition(real_pods.status(self.cluster, pod)),
            timeout=120,
            interval=0.5,
            ignoring=(AssertionError, OSError, KeyError),
            what=lambda: real_pods.status(self.cluster, pod),
        )

    def wait_phase(self, pod: str, phase: str) -> None:
        self.wait_status(pod, lambda status: status["phase"] == phase)

    def wait_ready(self, pod: str) -> None:
        self.wait_status(pod, lambda status: is_ready({"status": status}))

    def wait_event(self, pod: str, text: str) -> None:
        path = f"events?fieldSelector=involvedObject.name={pod}"
        wait_for(lambda: text in json.dumps(self.cluster.get(path)), timeout=120, interval=0.5)

    def wait_call(self, method: str, subject: str = "") -> None:
        """One of the present kubelet."""

        def has_come() -> bool:
            calls = self.calls()[self.restart_index :]
            return any(call["method"] == method and subject in json.dumps(call) for call in calls)

        wait_for(has_come, timeout=120, interval=0.5, what=f"{method} of {subject} on {self.name}")

    # Recordings

    def calls(self) -> list[dict[str, Any]]:
        calls = read_calls(self.log)
        for call in calls:
            response, request = call.pop("response", {}), call["request"]
            if identifier := response.get("pod_sandbox_id") or response.get("container_id"):
                pod = request.get("sandbox_config", request["config"])["metadata"]["name"]
                own = request["config"]["metadata"]
                name = own["name"] if "container_id" in response else "sandbox"
                self.aliases[identifier] = f"{pod}/{name}/{own.get('attempt', 0)}"
        return list(self.renamed(calls))

    def watched(self, resource: str) -> list[Any]:
        """Each state that an object in the node's namespace has had."""
        path = f"/api/v1/namespaces/{self.name}/{resource}"
        query = f"watch=1&resourceVersion={self.first_version}&timeoutSeconds=2"
        lines = self.cluster.kubectl("get", "--raw", f"{path}?{query}").splitlines()
        return list(self.renamed([json.loads(line)["object"] for line in lines]))

    def renamed(self, value: Any) -> Any:
        text = json.dumps(value)
        for old, new in list(self.aliases.items()):
            text = text.replace(old, new)
        text = re.sub(r"\b10\.128\.\d+\.\d+", "POD-IP", text.replace(self.address, "NODE-IP"))
        return json.loads(text.replace(self.name, "NODE"))


@contextlib.contextmanager
def recorded_nodes() -> Iterator[list[RecordedNode]]:
    """Upstream's and Tern's, in that order."""
    cluster = RealCluster(settings='lease-duration = "40s"')
    nodes = [RecordedNode(cluster, name) for name in (UPSTREAM, TERN)]
    for node in nodes:
        node.write_command()
    with cluster:
        yield nodes
