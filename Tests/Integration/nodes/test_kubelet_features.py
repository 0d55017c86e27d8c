"""User namespaces, image volumes, pod-level resizes, credential providers and the kubelet's own series."""

import json
import re

import pytest

from node_images import Image, Registry
from real_nodes import RealCluster, wait_for
from real_pods import PROBE, container, create, main, status, waiting

pytestmark = pytest.mark.real_nodes


def run(cluster, pod, script):
    return cluster.kubectl("exec", pod, "--", "sh", "-c", script)


def node_status(cluster):
    return cluster.api("GET", "/api/v1/nodes/node-1")[1]["status"]


def page(cluster, path):
    return cluster.kubectl("get", "--raw", f"/api/v1/nodes/node-1/proxy/{path}")


def test_a_pod_with_its_own_users_has_them_or_does_not_run(real_namespace):
    cluster = real_namespace
    volumes = [{"name": "v", "emptyDir": {}}]
    mounting = container(volumeMounts=[{"name": "v", "mountPath": "/v"}])
    for name in ("one", "two"):
        create(cluster, name, mounting, hostUsers=False, volumes=volumes)

    handlers = node_status(cluster).get("runtimeHandlers", [])
    if not any(handler["features"]["userNamespaces"] for handler in handlers):
        wait_for(lambda: "does not support user namespaces" in json.dumps(cluster.get("events")))
        assert status(cluster, "one")["phase"] == "Pending"
        return
    cluster.wait_ready("one")
    cluster.wait_ready("two")
    one, two = (run(cluster, name, "cat /proc/self/uid_map").split() for name in ("one", "two"))
    assert (one[0], one[2]) == ("0", "65536") and len({"0", one[1], two[1]}) == 3
    assert run(cluster, "one", "stat -c %u /v /etc/hosts").split() == ["0", "0"]


def test_an_image_volume_is_mounted_or_its_container_says_why_not(real_namespace):
    cluster = real_namespace
    runtime = node_status(cluster)["nodeInfo"]["containerRuntimeVersion"]
    version = [int(number) for number in re.findall(r"\d+", runtime)[:2]]

    cluster.import_image("localhost/data:1", Image(files={"deep/word": b"kitten"}))
    volumes = [{"name": "v", "image": {"reference": "localhost/data:1"}}]

    for name, sub_path, path, first in [
        ("whole", "", "deep/word", [2, 1]),
        ("part", "deep", "word", [2, 2]),
    ]:
        mount = {"name": "v", "mountPath": "/v", "subPath": sub_path}
        create(cluster, name, container(volumeMounts=[mount]), volumes=volumes)
        if version >= first:
            cluster.wait_ready(name)
            assert run(cluster, name, f"cat /v/{path}") == "kitten"
        else:
            wait_for(lambda name=name: waiting(cluster, name) == "CreateContainerConfigError")
            assert "need containerd 2." in main(cluster, name)["state"]["waiting"]["message"]


def test_a_container_follows_the_resized_limit_of_its_pod(real_namespace):
    cluster = real_namespace
    before, after = ({"cpu": f"{n}00m", "memory": f"{n}0Mi"} for n in (5, 3))
    create(cluster, "web", container(), resources={"requests": before, "limits": before})
    cluster.wait_ready("web")

    resources = {"requests": after, "limits": after}
    cluster.kubectl(
        "patch", "pod", "web", "--subresource=resize", "-p", json.dumps({"spec": {"resources": resources}})
    )

    wait_for(lambda: status(cluster, "web")["resources"] == resources)
    script = "cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes"
    assert int(run(cluster, "web", script)) == 30 << 20
    assert status(cluster, "web")["allocatedResources"] == after and main(cluster, "web")["restartCount"] == 0


def test_the_kubelet_counts_exits_and_probes(real_namespace):
    cluster = real_namespace
    create(cluster, "crash", container("exit 139"), restartPolicy="Never")
    create(cluster, "probed", container(readinessProbe=PROBE))
    cluster.wait_ready("probed")
    wait_for(lambda: status(cluster, "crash")["phase"] == "Failed")

    metrics = page(cluster, "metrics")
    for series in [
        'terminated_containers_total{container_type="container",exit_code="139",reason="Error"}',
        'runtime_operations_total{operation_type="run_podsandbox"}',
        'pod_worker_duration_seconds_count{operation_type="create"}',
        'cgroup_manager_duration_seconds_count{operation_type="create"}',
        "pod_start_duration_seconds_count",
        "pleg_relist_duration_seconds_count",
        "certificate_manager_client_ttl_seconds",
    ]:
        assert f"\nkubelet_{series} " in metrics
    labels = f'namespace="{cluster.namespace}",pod="probed",probe_type="Readiness"'
    assert labels in page(cluster, "metrics/probes")
    cluster.kubectl("delete", "pod", "probed")
    assert labels not in page(cluster, "metrics/probes")


def test_the_processes_have_upstreams_names(real_cluster):
    for component, name in [("kubelet", "kubelet"), ("proxy", "kube-proxy")]:
        script = f"cd /proc/$(cat /run/tern/{component}.pid); cat comm cmdline"
        assert real_cluster.output("sh", "-c", script, node="node-1").startswith(f"{name}\n{name}\0")


def test_the_nodes_login_serves_a_pod_without_a_secret(real_namespace):
    cluster, path = real_namespace, "/var/lib/kubelet/config.json"
    with cluster.registry("node-1", {"of-node:1": Image(files={"of-node": b""})}, "me:word") as registry:
        logins = {"auths": {f"{registry.address}/of-node": {"username": "me", "password": "word"}}}
        cluster.output("tee", path, node="node-1", input=json.dumps(logins))

        create(cluster, "private", container(image=f"{registry.address}/of-node:1"))

        cluster.wait_ready("private")
        cluster.output("rm", path, node="node-1")


@pytest.mark.slow
def test_a_provider_gives_the_login_for_a_service_account(tmp_path):
    version = "credentialprovider.kubelet.k8s.io/v1"
    response = {
        "apiVersion": version,
        "kind": "CredentialProviderResponse",
        "cacheKeyType": "Registry",
        "auth": {"127.0.0.1:5000": {"username": "me", "password": "word"}},
    }
    provider = {
        "name": "sh",
        "apiVersion": version,
        "matchImages": ["127.0.0.1:5000"],
        "defaultCacheDuration": "1m",
        "args": ["-c", 'grep -q serviceAccountToken && echo "$RESPONSE"'],
        "env": [{"name": "RESPONSE", "value": json.dumps(response)}],
        "tokenAttributes": {
            "serviceAccountTokenAudience": "registry",
            "cacheType": "ServiceAccount",
            "requireServiceAccount": True,
            "requiredServiceAccountAnnotationKeys": ["role"],
        },
    }
    configuration = tmp_path / "providers.json"
    header = {"apiVersion": "kubelet.config.k8s.io/v1", "kind": "CredentialProviderConfig"}
    configuration.write_text(json.dumps({**header, "providers": [provider]}))
    flags = [
        f"--kubelet-arg=--image-credential-provider-{flag}"
        for flag in (f"config={configuration}", "bin-dir=/bin")
    ]

    with RealCluster(nodes=1, node_arguments=flags) as cluster:
        rbac = "/apis/rbac.authorization.k8s.io/v1"
        rule = {
            "verbs": ["request-serviceaccounts-token-audience"],
            "apiGroups": [""],
            "resources": ["registry"],
        }
        cluster.api("POST", f"{rbac}/clusterroles", {"metadata": {"name": "pull"}, "rules": [rule]})
        cluster.kubectl("create", "clusterrolebinding", "pull", "--clusterrole=pull", "--group=system:nodes")
        wait_for(
            lambda: cluster.get("serviceaccounts/default") and cluster.get("configmaps/kube-root-ca.crt")
        )
        account = {"metadata": {"name": "puller", "annotations": {"role": "reader"}}}
        cluster.api("POST", "/api/v1/namespaces/default/serviceaccounts", account)
        with cluster.network("node-1"):
            registry = Registry({"app:1": Image()}, "me:word", port=5000)
        with registry:
            private = container(image="127.0.0.1:5000/app:1")
            create(cluster, "allowed", private, serviceAccountName="puller")
            cluster.wait_ready("allowed")

            create(cluster, "other", private)
            wait_for(lambda: waiting(cluster, "other") in ("ErrImagePull", "ImagePullBackOff"))
