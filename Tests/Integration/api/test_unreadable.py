"""Bytes in the store that are no object hide nothing else, are reported, and can be deleted."""

import base64
import json
import re

import pytest

from etcdctl import Etcdctl
from kube import Kube
from upstream import Client

pytestmark = pytest.mark.tern

MAPS = "/api/v1/namespaces/default/configmaps"


@pytest.fixture(scope="module")
def kube():
    with Kube(options=["--no-controllers"]) as kube:
        kube.kubectl("create", "configmap", "good")
        yield kube


def spoil(kube, key, value="garbage"):
    Etcdctl(kube.masters.endpoints)("put", f"/registry/{key}", value)


def delete_as_told(kube, refusal, *arguments):
    option, command = re.search(r"send the option (\S+) to: kubectl (.*)", refusal).groups()
    return kube.run(*command.split(), *arguments, input=option)


@pytest.mark.parametrize("value", ["garbage", '{"cut": '], ids=["no envelope", "no JSON"])
def test_it_is_listed_and_watched_with_the_reason_and_deleted_as_the_refusal_says(kube, value):
    api = Client(kube.replicas[0])
    start = api.read(MAPS)["metadata"]["resourceVersion"]
    spoil(kube, "configmaps/default/bad", value)

    listed = kube.run("get", "configmaps", "-o", "name")
    assert (listed.returncode, listed.stdout) == (0, "configmap/bad\nconfigmap/good\n")
    assert re.search('Warning: .*stored at "/registry/configmaps/default/bad"', listed.stderr)
    assert "unable to decode" in kube.refused("get", "configmap", "bad")

    assert delete_as_told(kube, kube.refused("delete", "configmap", "bad")).returncode == 0
    assert kube.kubectl("get", "configmaps", "-o", "name") == "configmap/good\n"
    events = api.read(f"{MAPS}?watch=1&resourceVersion={start}&timeoutSeconds=1")
    assert [event["type"] for event in events] == ["ADDED", "DELETED"]
    for event in events:
        assert "unable to decode" in event["object"]["metadata"]["annotations"]["tern.dev/unreadable"]


def test_who_selects_another_by_name_learns_nothing_of_it(kube):
    spoil(kube, "secrets/default/other")
    token = base64.urlsafe_b64encode(b'{"v":"meta.k8s.io/v1","rv":-1,"start":"a"}').decode().rstrip("=")
    mine = "/api/v1/namespaces/default/secrets?fieldSelector=metadata.name=mine"
    for query in ["", f"&continue={token}"]:
        assert Client(kube.replicas[0]).read(mine + query)["items"] == []
    for name, expected in [("mine", []), ("ther", []), ("other", ["other"])]:
        listed = Client(kube.replicas[0]).read(f"/api/v1/secrets?fieldSelector=metadata.name={name}")
        assert [item["metadata"]["name"] for item in listed["items"]] == expected


def test_deleting_it_takes_more_than_the_right_to_delete(kube):
    kube.kubectl("create", "clusterrole", "deleter", "--verb=delete", "--resource=priorityclasses")
    kube.kubectl("create", "clusterrolebinding", "deleter", "--clusterrole=deleter", "--user=jane")
    spoil(kube, "priorityclasses/bad")
    refusal = kube.refused("delete", "priorityclass", "bad")

    kube.barrier()
    kube.kubectl("auth", "can-i", "delete", "priorityclasses", "--as=jane")
    assert "cannot unsafe-delete-ignore-read-errors" in delete_as_told(kube, refusal, "--as=jane").stderr
    assert delete_as_told(kube, refusal).returncode == 0


def test_the_option_skips_no_finalizer_of_what_can_be_read(kube):
    held = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "held", "finalizers": ["a.io/b"]}}
    kube.apply(json.dumps(held))
    kube.kubectl(
        "delete", "--raw", "/api/v1/namespaces/default/secrets/held", "-f", "-",
        input='{"ignoreStoreReadErrorWithClusterBreakingPotential":true}')
    assert "deletionTimestamp" in kube.get("secret", "held")["metadata"]
