"""The API server's CPU time for creating objects that configure it, at one count and at ten times that.

Fails where the time grows more than 20-fold: linear is 10, quadratic 100. Each run has a new store and
server. TERN in the environment names the program's file.
"""

import argparse
import contextlib
import dataclasses
import http.client
import sys
import time
from collections.abc import Callable
from typing import Any

import clusters
import executables
import process_usage
from api_clients import call
from apiserver import Replica

FACTOR, BOUND = 10, 20
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
# No request matches it, so no policy is evaluated and no webhook is called.
RULE = {"apiGroups": ["example.com"], "apiVersions": ["v1"], "resources": ["none"], "operations": ["CREATE"]}


@dataclasses.dataclass
class Creation:
    path: str
    name: str
    fields: dict[str, Any]
    # The paths that are served as a result.
    served: tuple[str, ...] = ()


def crd(number: int, group: str) -> list[Creation]:
    plural = f"things{number}"
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"text": {"type": "string"}}}}
    spec = {
        "group": group,
        "scope": "Cluster",
        "names": {"plural": plural, "kind": f"Thing{number}"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    served = (f"/apis/{group}/v1/{plural}", f"/apis/apiregistration.k8s.io/v1/apiservices/v1.{group}")
    return [Creation(CRDS, f"{plural}.{group}", {"spec": spec}, served)]


def node_port(number: int) -> list[Creation]:
    spec = {"type": "NodePort", "ports": [{"port": 80}]}
    return [Creation("/api/v1/namespaces/default/services", f"s{number}", {"spec": spec})]


def role_binding(number: int) -> list[Creation]:
    fields = {
        "roleRef": {"kind": "ClusterRole", "name": "view"},
        "subjects": [{"kind": "User", "name": f"u{number}"}, {"kind": "Group", "name": "shared"}],
    }
    return [Creation("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", f"b{number}", fields)]


def admission_policy(number: int, bindings: int) -> list[Creation]:
    """One binding, and before it a new policy for every so many."""
    name = f"p{number // bindings}"
    spec = {"matchConstraints": {"resourceRules": [RULE]}, "validations": [{"expression": f"{number} >= 0"}]}
    policy = Creation(f"{ADMISSION}/validatingadmissionpolicies", name, {"spec": spec})
    fields = {"spec": {"policyName": name, "validationActions": ["Deny"]}}
    binding = Creation(f"{ADMISSION}/validatingadmissionpolicybindings", f"b{number}", fields)
    return [binding] if number % bindings else [policy, binding]


def webhook(number: int) -> list[Creation]:
    hook = {
        "name": "check.example.com",
        "clientConfig": {"service": {"namespace": "default", "name": "none"}},
        "rules": [RULE],
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
    }
    return [Creation(f"{ADMISSION}/validatingwebhookconfigurations", f"w{number}", {"webhooks": [hook]})]


def network_policy(number: int) -> list[Creation]:
    pods = {"podSelector": {"matchLabels": {"app": f"a{number}"}}}
    path = "/apis/networking.k8s.io/v1/namespaces/default/networkpolicies"
    return [Creation(path, f"n{number}", {"spec": {**pods, "ingress": [{"from": [pods]}]}})]


CASES: dict[str, Callable[[int], list[Creation]]] = {
    "crds-in-one-group": lambda number: crd(number, "example.com"),
    "crds-in-many-groups": lambda number: crd(number, f"g{number}.example.com"),
    "node-ports": node_port,
    "role-bindings": role_binding,
    "admission-policies": lambda number: admission_policy(number, 1),
    "bindings-of-one-policy": lambda number: admission_policy(number, sys.maxsize),
    "webhooks": webhook,
    "network-policies": network_policy,
}


def settled_cpu_seconds(process: int) -> float:
    """Waits until the process uses under a tenth of a core, so that its background work counts."""
    before = process_usage.cpu_seconds(process)
    for _ in range(600):
        time.sleep(0.1)
        now = process_usage.cpu_seconds(process)
        if now - before < 0.01:
            return now
        before = now
    raise clusters.Failure("the API server is still busy a minute after the last request")


def create(server: Replica, creations: list[Creation]) -> None:
    connection = http.client.HTTPSConnection("127.0.0.1", server.client, context=server.tls(), timeout=120)

    def wait_for(path: str) -> None:
        clusters.wait_until(
            lambda: call(connection, "GET", path)[0] == http.HTTPStatus.OK, 120, f"{path} is not served"
        )

    with contextlib.closing(connection):
        for each in creations:
            status, body = call(
                connection, "POST", each.path, {"metadata": {"name": each.name}} | each.fields
            )
            if status != http.HTTPStatus.CREATED:
                raise clusters.Failure(f"POST {each.path}: {status} {body[:500]!r}")
        for each in creations:
            for path in each.served:
                wait_for(path)


def measure(case: str, count: int) -> float:
    tern = executables.tern()
    with clusters.scratch(executables.BENCHMARKS / ".build", False) as directory:
        masters = clusters.tern(tern, directory / "tern")
        server = Replica.of_tern(tern, masters, directory)
        server.command.append("--service-cluster-ip-range=10.96.0.0/16")
        kill = clusters.end_with(masters, clusters.Cluster("replica", "", [server]))
        try:
            masters.start()
            server.start()
            before = settled_cpu_seconds(server.process.pid)
            create(server, [each for number in range(count) for each in CASES[case](number)])
            return settled_cpu_seconds(server.process.pid) - before
        finally:
            kill()


def main() -> str | None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("cases", nargs="*", metavar="CASE", help=f"of {', '.join(CASES)} (default: all)")
    parser.add_argument("--count", type=int, default=100, help="the smaller count (default: 100)")
    parser.add_argument("--quick", action="store_true", help="5 and 50 objects, to see that it works")
    given = parser.parse_args()
    if unknown := set(given.cases) - set(CASES):
        parser.error(f"no such case: {', '.join(sorted(unknown))}")
    if given.count <= 0:
        parser.error("--count must be positive")
    count, steep = 5 if given.quick else given.count, []
    print(f"{'CPU-seconds for':24}{count:8,}{count * FACTOR:8,}{'ratio':>8}")
    for case in given.cases or CASES:
        small, large = measure(case, count), measure(case, count * FACTOR)
        print(f"{case:24}{small:8.2f}{large:8.2f}{large / small:8.1f}", flush=True)
        if large > small * BOUND and not given.quick:
            steep.append(case)
    return f"the time grew more than {BOUND}-fold for {', '.join(steep)}" if steep else None


if __name__ == "__main__":
    sys.exit(main())
