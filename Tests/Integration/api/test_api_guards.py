"""Protective settings of the API server are either in force, or they stop its start."""

import subprocess

import pytest

from cluster import tern_binary
from kube import Kube
from upstream import Client

ADMISSION = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: "
FILE_FLAGS = [
    "--encryption-provider-config",
    "--audit-log-path=- --audit-policy-file",
    "--admission-control-config-file",
    "--authentication-config",
    "--authorization-config",
    "--authentication-token-webhook-config-file",
]


@pytest.fixture(scope="module")
def kube():
    plugins = ["--enable-admission-plugins=AlwaysPullImages", "--disable-admission-plugins=ServiceAccount"]
    with Kube(replicas=1, options=[*plugins, "--no-controllers"]) as kube:
        yield kube


@pytest.mark.parametrize(
    "flags, text, message",
    [(flags, "kind: A\n---\nkind: B\n", "line 3: a second YAML document") for flags in FILE_FLAGS]
    + [
        ("--admission-control-config-file", ADMISSION + plugins, message)
        for plugins, message in [
            ("[{name: PodSecurity}, {name: PodSecurity}]", "has an earlier section"),
            ("[{name: PodSecurity, path: a, configuration: {}}]", "must not be set together"),
            ("[{name: PodSecurity, path: /dev/null}]", "the file is empty"),
        ]
    ],
)
def test_a_file_of_which_a_part_would_be_ignored_stops_the_start(kube, tmp_path, flags, text, message):
    file = tmp_path / "file.yaml"
    file.write_text(text)
    command = [
        tern_binary(),
        "apiserver",
        "--etcd-servers=http://127.0.0.1:1",
        f"--cert-dir={kube.credentials}",
    ]

    done = subprocess.run([*command, *flags.split(), file], capture_output=True, text=True, timeout=60)

    assert done.returncode != 0
    assert message in done.stderr and str(file) in done.stderr


def test_always_pull_images_can_be_enabled(kube):
    spec = {"containers": [{"name": "c", "image": "private:1", "imagePullPolicy": "Never"}]}

    pod = Client(kube.replicas[0]).create("/api/v1/namespaces/default/pods", "a", spec=spec)

    assert pod["spec"]["containers"][0]["imagePullPolicy"] == "Always"


def test_a_stale_write_of_a_cordoned_node_is_a_conflict_and_a_fresh_one_is_forbidden(kube):
    api, url = Client(kube.replicas[0]), "/api/v1/nodes/a"
    kubelet = {"Impersonate-User": "system:node:a", "Impersonate-Group": "system:nodes"}
    stale = api.create("/api/v1/nodes", "a")
    api.done("PATCH", url, {"spec": {"unschedulable": True}})
    api.barrier()

    assert api.send("PUT", f"{url}/status", stale, headers=kubelet)["code"] == 409
    assert api.send("PATCH", url, {"spec": {"unschedulable": None}}, headers=kubelet)["code"] == 403


def test_a_new_node_gets_the_address_of_a_ready_one_only_after_that_is_gone(kube):
    api, nodes = Client(kube.replicas[0]), "/api/v1/nodes"
    kubelet = {"Impersonate-User": "system:node:new", "Impersonate-Group": "system:nodes"}
    addresses = [{"type": "InternalIP", "address": "192.0.2.7"}]
    status = {"addresses": addresses, "conditions": [{"type": "Ready", "status": "True"}]}
    api.create(nodes, "old", status=status)
    api.barrier()

    node = {"metadata": {"name": "new"}, "status": status}
    assert api.send("POST", nodes, node, headers=kubelet)["code"] == 201
    assert api.send("PATCH", f"{nodes}/new/status", {"status": status}, headers=kubelet)["code"] == 200
    assert "addresses" not in api.read(f"{nodes}/new")["status"]

    api.done("DELETE", f"{nodes}/old")
    api.barrier()
    assert api.send("PATCH", f"{nodes}/new/status", {"status": status}, headers=kubelet)["code"] == 200
    assert api.read(f"{nodes}/new")["status"]["addresses"] == addresses


@pytest.mark.parametrize(
    "method, path, body, code",
    [
        ("GET", "/api/v1/namespaces/default/namespaces/default", None, 404),
        ("GET", "/api/v1/namespaces/default/namespaces/default/status", None, 404),
        ("GET", "/api/v1/watch/namespaces/default/secrets/a?fieldSelector=metadata.name=b", None, 400),
        ("GET", "/api/v1/watch/namespaces/default/secrets/a?fieldSelector=type=Opaque", None, 400),
        ("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {"kind": "TokenReview"}, 400),
        ("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {"apiVersion": "v1"}, 400),
        ("DELETE", "/api/v1/namespaces/default/secrets/a", {"apiVersion": "v1", "kind": "Secret"}, 400),
        ("DELETE", "/api/v1/nodes/none", {"apiVersion": "a/v2", "kind": "DeleteOptions"}, 404),
    ],
)
def test_a_request_that_contradicts_its_path_is_refused(kube, method, path, body, code):
    assert Client(kube.replicas[0]).send(method, path, body)["code"] == code
