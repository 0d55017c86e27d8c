"""An aggregated server for the three metrics APIs, and the autoscalers that ask it."""

import urllib.parse
from typing import Any

from control_plane import ControlPlane, has_condition
from polling import eventually
from scenarios import manifest, template, workload
from watched_cluster import TIMEOUT, Object, Stage, at
from webhook_server import Call, WebhookServer

VERSIONS = {
    "metrics.k8s.io": "v1beta1",
    "custom.metrics.k8s.io": "v1beta2",
    "external.metrics.k8s.io": "v1beta1",
}
SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
NOW = "2002-01-01T00:00:00Z"


def answer(call: Call) -> Any:
    """Every value is 2, except in namespaces whose names end with `-failing` or `-empty`."""
    parts = urllib.parse.urlsplit(call.path).path.split("/")[1:]
    if len(parts) < 3 or parts[1] not in VERSIONS:
        return 404, b"not found"
    version = f"{parts[1]}/{parts[2]}"
    if len(parts) == 3:
        resource = {
            "name": "pods",
            "singularName": "",
            "namespaced": True,
            "kind": "Metric",
            "verbs": ["get"],
        }
        return {
            "apiVersion": "v1",
            "kind": "APIResourceList",
            "groupVersion": version,
            "resources": [resource],
        }
    namespace = "".join(parts[4:5])
    if namespace.endswith("-failing"):
        status = {"status": "Failure", "reason": "InternalError", "code": 500, "message": "no database"}
        return 500, {"apiVersion": "v1", "kind": "Status", **status}
    item: Object
    if parts[1] == "metrics.k8s.io":
        containers = [{"name": "app", "usage": {"cpu": "2", "memory": "2Mi"}}]
        kind, item = (
            "PodMetricsList",
            {"metadata": {"name": "web-0"}, "window": "30s", "containers": containers},
        )
    elif parts[1] == "custom.metrics.k8s.io":
        kind, item = "MetricValueList", {"describedObject": {"name": "web-0"}, "value": "2"}
    else:
        kind, item = "ExternalMetricValueList", {"metricName": parts[-1], "value": "2"}
    items = [] if namespace.endswith("-empty") else [item | {"timestamp": NOW}]
    return {"apiVersion": version, "kind": kind, "metadata": {}, "items": items}


class MetricsAdapter(WebhookServer):
    def __init__(self) -> None:
        super().__init__({"*": answer}, names=["adapter.default.svc"])

    def register(self, plane: ControlPlane) -> None:
        alias = {"type": "ExternalName", "externalName": "localhost"}
        plane.api.create("/api/v1/namespaces/default/services", "adapter", spec=alias)
        plane.barrier()
        service = {"namespace": "default", "name": "adapter", "port": self.port}
        for group, version in VERSIONS.items():
            spec = {"group": group, "version": version, "groupPriorityMinimum": 100, "versionPriority": 100}
            plane.api.create(
                SERVICES, f"{version}.{group}", spec={**spec, "service": service, "caBundle": self.ca_bundle}
            )

        def is_discovered() -> bool:
            accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
            groups = plane.api.read("/apis", accept=accept)["items"]
            served = {at(it, "metadata.name") for it in groups if it["versions"][0].get("resources")}
            return served >= set(VERSIONS) and all(
                has_condition(it, "Available") for it in plane.items(SERVICES)
            )

        eventually(is_discovered, TIMEOUT, "the metrics APIs are in discovery", interval=0.2)

    def requests(self, namespace: str) -> list[Object]:
        """The distinct requests about a namespace."""
        found = {
            (call.method, call.path, call.headers.get("x-remote-user"))
            for call in self.calls()
            if f"/namespaces/{namespace}/" in call.path
        }
        return [{"request": f"{method} {path}", "user": user} for method, path, user in sorted(found)]


def source(type: str, **fields: object) -> Object:
    return {"type": type, type[0].lower() + type[1:]: fields}


EXPRESSIONS = [
    {"key": "tier", "operator": "In", "values": ["b", "a"]},
    {"key": "one", "operator": "In", "values": ["a"]},
    {"key": "not", "operator": "NotIn", "values": ["c"]},
    {"key": "has", "operator": "Exists"},
    {"key": "lacks", "operator": "DoesNotExist"},
]
PLAIN = {"name": "load"}
LABELLED = {"name": "s0-Queue", "selector": {"matchLabels": {"scaledobject.keda.sh/name": "web", "a": ""}}}
SELECTED = {"name": "load", "selector": {"matchLabels": {"queue": "a"}, "matchExpressions": EXPRESSIONS}}
VALUE, AVERAGE = {"type": "Value", "value": "1"}, {"type": "AverageValue", "averageValue": "1"}
UTILIZATION = {"type": "Utilization", "averageUtilization": 100}
INGRESS = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "name": "main"}
NAMESPACE = {"apiVersion": "v1", "kind": "Namespace", "name": "other"}
SOURCES = {
    "resource": source("Resource", name="cpu", target=UTILIZATION),
    "container": source("ContainerResource", name="memory", container="app", target=AVERAGE),
    "pods": source("Pods", metric=SELECTED, target=AVERAGE),
    "object": source("Object", metric=LABELLED, describedObject=INGRESS, target=VALUE),
    "shared-object": source("Object", metric=PLAIN, describedObject=NAMESPACE, target=AVERAGE),
    "external": source("External", metric=SELECTED, target=VALUE),
    "shared-external": source("External", metric=LABELLED, target=AVERAGE),
}
# By the name of the namespace.
METRICS = {f"{name}{end}": metric for name, metric in SOURCES.items() for end in ("", "-failing")}
METRICS |= {f"{name}-empty": SOURCES[name] for name in ("resource", "pods", "object", "external")}
METRICS["all-external"] = source("External", metric=PLAIN, target=VALUE)


def autoscaling(stage: Stage, adapter: MetricsAdapter) -> None:
    """Records an autoscaler's first round."""
    metric = METRICS[stage.name]
    pods = template("web", container={"resources": {"requests": {"cpu": "1"}}}, nodeName="roomy")
    stage.create("statefulsets", workload("StatefulSet", "web", pods))
    stage.run("web-0")
    # The autoscaler shares its cache of pods with the controller that counts this.
    stage.wait_for("statefulsets", "web", "status.readyReplicas", 1)
    target = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "web"}
    spec = {"scaleTargetRef": target, "maxReplicas": 2, "metrics": [metric]}
    stage.create(
        "horizontalpodautoscalers", manifest("autoscaling/v2", "HorizontalPodAutoscaler", "web", spec)
    )
    stage.note("status", stage.wait_for("horizontalpodautoscalers", "web", "status.conditions")["status"])
    stage.delete("horizontalpodautoscalers", "web")
    stage.note("requests", adapter.requests(stage.name))
    reasons = ["SuccessfulRescale"]
    if stage.name.endswith(("-failing", "-empty")):
        reasons = [f"FailedGet{metric['type']}Metric", "FailedComputeMetricsReplicas"]
    stage.note_events("HorizontalPodAutoscaler", "web", **dict.fromkeys(reasons, 1))
