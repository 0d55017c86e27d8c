"""Selecting by the name of a node, and the other watch parameters of simulated nodes."""

import pytest

from kube import Kube
from upstream import Client

pytestmark = pytest.mark.tern

PODS, NODES = "/api/v1/namespaces/default/pods", "/api/v1/nodes"


def test_a_range_or_a_selector_of_nodes_leaves_out_the_others():
    with Kube(options=["--no-controllers", "--disable-admission-plugins=ServiceAccount"]) as kube:
        api = Client(kube.replicas[0])
        start = api.read(PODS)["metadata"]["resourceVersion"]
        for node in ("", "n8", "n9", "n10", "n11", "n100"):
            spec = {"nodeName": node, "containers": [{"name": "app", "image": "app"}]}
            api("POST", PODS, {"metadata": {"name": f"on-{node or 'none'}"}, "spec": spec})
            if node:
                api("POST", NODES, {"metadata": {"name": node}})
        binding = {"metadata": {"name": "on-none"}, "target": {"kind": "Node", "name": "n9"}}
        api("POST", f"{PODS}/on-none/binding", binding)

        def watched(path, query):
            events = api.read(f"{path}?watch=1&timeoutSeconds=1&resourceVersion={start}&{query}")
            return [(event["type"], event["object"]["metadata"]["name"]) for event in events]

        def listed(selector):
            return [pod["metadata"]["name"] for pod in api.read(f"{PODS}?fieldSelector={selector}")["items"]]

        only = "tern.dev/nodeRange=n9,n11"
        assert watched(NODES, only) == [("ADDED", name) for name in ("n9", "n10", "n11")]
        others = f"{only}&fieldSelector=spec.nodeName!=n10"
        assert watched(PODS, others) == [("ADDED", name) for name in ("on-n9", "on-n11", "on-none")]
        everything = f"{PODS}?watch=1&timeoutSeconds=1&resourceVersion={start}"
        whole = api.read(everything)
        assert all(event["object"]["metadata"].pop("managedFields") for event in whole)
        assert api.read(f"{everything}&tern.dev/noManagedFields=true") == whole
        assert listed("spec.nodeName=n9,metadata.name!=on-n9") == ["on-none"]
        assert listed("spec.nodeName=n9,spec.nodeName=n8") == []
        assert api.send("GET", f"{PODS}?watch=1&tern.dev/nodeRange=n9")["code"] == 400
