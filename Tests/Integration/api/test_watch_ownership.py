"""The garbage collector's watches are spared what says nothing of who owns whom."""

import json

import pytest

from kube import Kube
from upstream import Client

pytestmark = pytest.mark.tern

MAPS = "/api/v1/namespaces/default/configmaps"


def test_only_changes_of_owners_finalizers_and_deletion_are_told():
    with Kube(options=["--no-controllers"]) as kube:
        api, live = Client(kube.replicas[0]), Client(kube.replicas[0]).connection
        start = api.read(MAPS)["metadata"]["resourceVersion"]
        watch = f"{MAPS}?watch=1&tern.dev/onlyOwnership=true&resourceVersion={start}"
        live.request("GET", watch)
        stream = live.getresponse()

        def patch(**metadata):
            return api("PATCH", f"{MAPS}/m", {"metadata": metadata})

        owner = {"apiVersion": "v1", "kind": "Pod", "name": "p", "uid": "u"}
        told = [api("POST", MAPS, {"metadata": {"name": "m"}})]
        patch(labels={"a": "b"})
        told += [patch(ownerReferences=[owner]), patch(ownerReferences=[owner | {"blockOwnerDeletion": True}])]
        api("PATCH", f"{MAPS}/m", {"data": {"a": "b"}})
        told += [patch(ownerReferences=None), patch(finalizers=["a.io/b"]), api("DELETE", f"{MAPS}/m")]
        patch(finalizers=None)

        events = [json.loads(stream.readline()) for _ in range(7)]
        assert [event["type"] for event in events] == ["ADDED", *["MODIFIED"] * 5, "DELETED"]
        assert [event["object"] for event in events[:-1]] == told
        assert api.read(watch + "&timeoutSeconds=1") == events
        # Coming into a selector's sight is no mere update.
        assert api.read(watch + "&timeoutSeconds=1&labelSelector=a")[0]["type"] == "ADDED"
