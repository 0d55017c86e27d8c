"""Tenants that come and go. Each brings a namespace, a CRD, a webhook and a policy, all under a new name."""

from collections.abc import Callable, Sequence
from typing import Any

from polling import eventually

# Takes a method, a path and a body, and returns the status and the body of the response.
Request = Callable[[str, str, object], tuple[int, Any]]

PREFIX = "tenant-"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"


class Tenant:
    def __init__(self, request: Request, number: int) -> None:
        self.request = request
        self.name = f"{PREFIX}{number}"
        self.group = f"{self.name}.example.com"
        self.namespace = f"/api/v1/namespaces/{self.name}"
        self.widgets = f"/apis/{self.group}/v1/namespaces/{self.name}/widgets"
        self.crd = ""
        # The paths of its cluster-scoped objects.
        self.paths: list[str] = []

    def call(self, method: str, path: str, body: object = None) -> Any:
        status, response = self.request(method, path, body)
        assert status < 300, f"{method} {path}: {status} {response}"
        return response

    def create(self, collection: str, name: str = "", **fields: object) -> str:
        """Returns the object's path."""
        metadata = {"name": name or self.name, "labels": {"tenant": self.name}}
        self.call("POST", collection, {"metadata": metadata, **fields})
        return f"{collection}/{metadata['name']}"

    def arrive(self) -> None:
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object"}},
        }
        names = {"plural": "widgets", "kind": "Widget"}
        self.crd = self.create(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            f"widgets.{self.group}",
            spec={"group": self.group, "scope": "Namespaced", "names": names, "versions": [version]},
        )
        self.paths = [self.crd, self.create("/api/v1/namespaces"), *self.configure_admission()]
        self.create(self.widgets, apiVersion=f"{self.group}/v1", kind="Widget")
        for path in [self.widgets, f"{self.widgets}/{self.name}", f"/openapi/v3/apis/{self.group}/v1"]:
            self.call("GET", path)

    def configure_admission(self) -> list[str]:
        rules = [
            {"apiGroups": [self.group], "apiVersions": ["v1"], "resources": ["*"], "operations": ["CREATE"]}
        ]
        # The webhook is never called, but its condition has series.
        webhook = {
            "name": self.group,
            "rules": rules,
            "matchConditions": [{"name": "never", "expression": "false"}],
            "clientConfig": {"service": {"namespace": self.name, "name": "absent"}},
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
        }
        policy = {"matchConstraints": {"resourceRules": rules}, "validations": [{"expression": "false"}]}
        binding = {"policyName": self.name, "validationActions": ["Warn"]}
        return [
            self.create(f"{ADMISSION}/validatingwebhookconfigurations", webhooks=[webhook]),
            self.create(f"{ADMISSION}/validatingadmissionpolicies", spec=policy),
            self.create(f"{ADMISSION}/validatingadmissionpolicybindings", spec=binding),
        ]

    def deploy(self, image: str) -> None:
        """Starts a pod with a probe, a volume, a Service and a NetworkPolicy. The image listens on 8080."""
        labels = {"tenant": self.name}
        container = {
            "name": self.name,
            "image": image,
            "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 1},
            "volumeMounts": [{"name": self.name, "mountPath": "/settings"}],
        }
        volume = {"name": self.name, "configMap": {"name": self.name}}
        pod = {"containers": [container], "volumes": [volume], "terminationGracePeriodSeconds": 1}
        self.create(f"{self.namespace}/configmaps", data={"name": self.name})
        self.create(f"{self.namespace}/services", spec={"selector": labels, "ports": [{"port": 8080}]})
        self.create(
            f"/apis/networking.k8s.io/v1/namespaces/{self.name}/networkpolicies",
            spec={"podSelector": {}, "ingress": [{"from": [{"podSelector": {"matchLabels": labels}}]}]},
        )
        self.create(
            f"/apis/apps/v1/namespaces/{self.name}/deployments",
            spec={
                "selector": {"matchLabels": labels},
                "template": {"metadata": {"labels": labels}, "spec": pod},
            },
        )

    def is_serving(self) -> bool:
        deployment = self.call("GET", f"/apis/apps/v1/namespaces/{self.name}/deployments/{self.name}")
        return bool(deployment["status"].get("readyReplicas"))

    def is_gone(self) -> bool:
        self.paths = [path for path in self.paths if self.request("GET", path, None)[0] != 404]
        return not self.paths


def remove(tenants: Sequence[Tenant]) -> None:
    for tenant in tenants:
        for path in tenant.paths:
            tenant.call("DELETE", path)
    for tenant in tenants:
        eventually(tenant.is_gone, 120, f"{tenant.name} is gone", interval=0.2)


def families(page: str, name: str = PREFIX) -> set[str]:
    """The metrics of a page that have the name in a label."""
    return {line.partition("{")[0] for line in page.splitlines() if name in line}
