"""What makes masters slow although none is lost. test_slow_masters.py and the benchmarks share these."""

import contextlib
import json
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from namespace_hosts import Hosts
from polling import eventually
from steady_clients import Address, Client, Credentials, HTTP1Writer, HTTP2Writer, RequestError
from steady_requests import wait_until_served

# In seconds. The rest after a pause lets what it has set off, such as a late reset, happen before the next.
SHORTEST_PAUSE, LONGEST_PAUSE, REST = 0.1, 1.5, 4
BURST = 32


def pause_in_turn(hosts: Hosts, masters: Sequence[str], rounds: int, clients: Sequence[Client]) -> None:
    """The lengths are spread evenly, from the longest to the shortest."""
    for number in range(rounds):
        with hosts.paused(masters[number % len(masters)]):
            time.sleep(LONGEST_PAUSE - (LONGEST_PAUSE - SHORTEST_PAUSE) * number / max(rounds - 1, 1))
        time.sleep(REST)
        wait_until_served(clients)


def run_busy_loops(hosts: Hosts, masters: Sequence[str], count: int, seconds: float) -> None:
    """The loops are dealt out to the masters, as ordinary processes beside their servers."""
    loop = f"timeout {seconds} sh -c 'while :; do :; done' &\n"
    shares = [len(range(index, count, len(masters))) for index in range(len(masters))]
    scripts = [f"{loop * share}sleep {seconds}; wait" for share in shares]
    for process in list(map(hosts.start, masters, scripts)):
        output = process.communicate()[0]
        assert (process.returncode, output) == (0, "")


class Tenant:
    """A service account that may do everything in one namespace. Unlike an administrator it can be queued."""

    def __init__(self, address: Address, kubeconfig: Path, namespace: str) -> None:
        self.address, self.kubeconfig, self.namespace, self.token = address, kubeconfig, namespace, ""
        accounts, metadata = f"/api/v1/namespaces/{namespace}/serviceaccounts", {"name": "tenant"}
        binding = {
            "metadata": metadata,
            "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
            "subjects": [{"kind": "ServiceAccount", "namespace": namespace, **metadata}],
        }
        if namespace != "default":
            self.call("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
        self.call("POST", accounts, {"metadata": metadata})
        self.call("POST", f"/apis/rbac.authorization.k8s.io/v1/namespaces/{namespace}/rolebindings", binding)
        request = {"spec": {"expirationSeconds": 86_400}}
        self.token = self.call("POST", f"{accounts}/tenant/token", request)["status"]["token"]
        eventually(lambda: self.call("GET", accounts), what="the binding applies", ignoring=(RequestError,))

    def call(self, method: str, path: str, body: Any = None) -> Any:
        credentials = Credentials([self.kubeconfig], self.token)
        with contextlib.closing(HTTP1Writer(self.address, credentials)) as client:
            return client.call(method, path, body)

    def patch_at_once(self, paths: Sequence[str], bodies: Sequence[Any]) -> list[str]:
        """Sends all on one connection, as a controller's workers do. Returns the status or error of each."""
        credentials = Credentials([self.kubeconfig], self.token)
        with contextlib.closing(HTTP2Writer(self.address, credentials)) as client:
            pairs = zip(paths, bodies, strict=True)
            streams = [client.send("PATCH", path, json.dumps(body).encode()) for path, body in pairs]
            client.transport.wait(lambda: all(stream.has_ended for stream in streams), 120)
        return [repr(stream.error) if stream.error else stream.headers[":status"] for stream in streams]

    def write_in_bursts(self, rounds: int) -> list[str]:
        """Labels a NetworkPolicy of 200 kB. Dry runs do not conflict, so one object stands for many."""
        policies = f"/apis/networking.k8s.io/v1/namespaces/{self.namespace}/networkpolicies"
        sources = [{"ipBlock": {"cidr": f"10.1.{number // 250}.{number % 250}/32"}} for number in range(5000)]
        spec = {"podSelector": {}, "ingress": [{"from": sources}]}
        self.call("POST", policies, {"metadata": {"name": "large"}, "spec": spec})
        paths = [f"{policies}/large?dryRun=All"] * BURST
        bodies = [{"metadata": {"labels": {"worker": str(number)}}} for number in range(BURST)]
        outcomes = [outcome for _ in range(rounds) for outcome in self.patch_at_once(paths, bodies)]
        self.call("DELETE", f"{policies}/large")
        return outcomes


def validate_costly_patterns(address: Address, kubeconfig: Path, rounds: int) -> None:
    """Dry runs of a CRD whose pattern has a large automaton. Each has another, which no cache knows."""
    with contextlib.closing(HTTP1Writer(address, Credentials([kubeconfig]))) as client:
        for number in range(rounds):
            text = {"type": "string", "pattern": rf"^[\p{{L}}\p{{N}}\p{{P}} ]{{1,{1000 - number % 500}}}$"}
            schema = {"openAPIV3Schema": {"type": "object", "properties": {"text": text}}}
            spec = {"group": "example.com", "scope": "Cluster", "names": {"plural": "notes", "kind": "Note"}}
            spec["versions"] = [{"name": "v1", "served": True, "storage": True, "schema": schema}]
            definition = {"metadata": {"name": "notes.example.com"}, "spec": spec}
            client.call(
                "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions?dryRun=All", definition
            )
