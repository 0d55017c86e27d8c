"""What controllers still have to do in a namespace, judged by whether its objects agree with each other."""

from control_plane import has_condition

# The fields of a status that count all pods and the ready ones.
POD_COUNTS = {
    "deployments": ("replicas", "readyReplicas"),
    "replicasets": ("replicas", "readyReplicas"),
    "replicationcontrollers": ("replicas", "readyReplicas"),
    "statefulsets": ("replicas", "readyReplicas"),
    "daemonsets": ("currentNumberScheduled", "numberReady"),
    "poddisruptionbudgets": (None, "currentHealthy"),
}


def pending_work(state):
    """The names of the objects that are out of date. `state` has the objects of each resource."""
    return [
        f"{resource}/{item['metadata']['name']}"
        for resource, items in state.items()
        for item in items
        if not is_up_to_date(resource, item, state)
    ]


def is_up_to_date(resource, item, state):
    metadata, status = item["metadata"], item.get("status", {})
    if "deletionTimestamp" in metadata or "batch.kubernetes.io/job-tracking" in metadata.get(
        "finalizers", []
    ):
        return False
    if resource in POD_COUNTS:
        total, ready = POD_COUNTS[resource]
        pods = selected_pods(item, state)
        return (
            status.get("observedGeneration") == metadata["generation"]
            and (total is None or status.get(total, 0) == len(pods))
            and status.get(ready, 0) == len(ready_addresses(pods))
        )
    if resource == "services":
        return has_endpoints(item, state)
    if resource in ("jobs", "cronjobs"):
        return not status.get("active") and not status.get("uncountedTerminatedPods")
    return resource != "persistentvolumeclaims" or status.get("phase") == "Bound"


def selected_pods(item, state):
    selector = item["spec"]["selector"]
    labels = selector.get("matchLabels", selector).items()
    return [pod for pod in state["pods"] if labels <= pod["metadata"].get("labels", {}).items()]


def ready_addresses(pods):
    return sorted(pod["status"]["podIP"] for pod in pods if has_condition(pod, "Ready"))


def has_endpoints(service, state):
    """Whether its Endpoints and its EndpointSlices list exactly its ready pods, all as ready."""
    name = service["metadata"]["name"]
    in_slices = [
        (endpoint["addresses"][0], endpoint["conditions"]["ready"])
        for item in state["endpointslices"]
        if item["metadata"]["labels"]["kubernetes.io/service-name"] == name
        for endpoint in item.get("endpoints") or []
    ]
    in_endpoints = [
        (address["ip"], field == "addresses")
        for item in state["endpoints"]
        if item["metadata"]["name"] == name
        for subset in item.get("subsets", [])
        for field in ("addresses", "notReadyAddresses")
        for address in subset.get(field, [])
    ]
    expected = [(address, True) for address in ready_addresses(selected_pods(service, state))]
    return sorted(in_slices) == sorted(in_endpoints) == expected
