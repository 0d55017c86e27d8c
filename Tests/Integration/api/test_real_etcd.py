"""The API server above a real etcd: it keeps there what kube-apiserver keeps, so either can go on with it."""

import base64
import json
import pathlib
import subprocess
import sys

import pytest

from brokers import BROKER, DEFINITION
from cluster import Cluster
from kube import Kube
from manifests import CONFIG_MAP, DEPLOYMENT

pytestmark = pytest.mark.tern

PROGRAMS = pathlib.Path(sys.executable).parent


@pytest.fixture(scope="module")
def kube():
    masters = Cluster(size=1, system="etcd")
    masters.binary = str(PROGRAMS / "etcd")
    with masters, Kube(masters=masters) as kube:
        yield kube
        assert kube.replicas[0].is_running, kube.replicas[0].log_tail()


def stored(kube, *arguments):
    """What etcd has, by key."""
    said = subprocess.run(
        [PROGRAMS / "etcdctl", "--endpoints", kube.masters.endpoints, "get", *arguments, "-w", "json"],
        capture_output=True, check=True, timeout=10)
    return {
        base64.b64decode(item["key"]).decode(): base64.b64decode(item.get("value", ""))
        for item in json.loads(said.stdout).get("kvs", [])}


def test_objects_come_and_go(kube):
    first = CONFIG_MAP.replace("NAME", "first")
    assert kube.apply(first) == "configmap/first created\n"
    assert kube.apply(first) == "configmap/first unchanged\n"
    with kube.watching("cm", "first", "data.key") as watch:
        assert watch.readline() == "ADDED value\n"
        assert kube.apply(first.replace("value", "other")) == "configmap/first configured\n"
        assert kube.kubectl("delete", "cm", "first").startswith('configmap "first" deleted')
        assert [watch.readline() for _ in range(2)] == ["MODIFIED other\n", "DELETED other\n"]
    assert kube.apply(DEPLOYMENT, "--server-side") == "deployment.apps/web serverside-applied\n"
    assert "web" in kube.kubectl("get", "deployments")
    kube.kubectl("delete", "deployment", "web")
    assert "No resources found" in kube.run("get", "deployments").stderr


def test_keys_and_bytes_are_upstreams(kube):
    kube.apply(CONFIG_MAP.replace("NAME", "x"))
    kube.apply(DEFINITION)
    kube.wait_until_served("brokers.mq.example.com")
    kube.apply(BROKER)
    keys = stored(kube, "/registry/", "--prefix", "--keys-only")
    assert {
        "/registry/namespaces/default", "/registry/services/specs/default/kubernetes",
        "/registry/ipaddresses/10.96.0.1", "/registry/clusterroles/cluster-admin", "/registry/configmaps/default/x",
        "/registry/apiextensions.k8s.io/customresourcedefinitions/brokers.mq.example.com",
        "/registry/mq.example.com/brokers/default/orders"} <= keys.keys()
    value = stored(kube, "/registry/configmaps/default/x")["/registry/configmaps/default/x"]
    assert value.startswith(b"k8s\0\n\x0f\n\x02v1\x12\tConfigMap\x12") and b"resourceVersion" not in value
    # These are JSON there, too; definitions in the version that is served no more.
    definition = json.loads(next(iter(stored(
        kube, "/registry/apiextensions.k8s.io/customresourcedefinitions/brokers.mq.example.com").values())))
    assert definition["apiVersion"] == "apiextensions.k8s.io/v1beta1" and definition["spec"]["version"] == "v1"
    broker = json.loads(stored(kube, "/registry/mq.example.com/brokers/default/orders").popitem()[1])
    assert broker["spec"]["replicas"] == 3
