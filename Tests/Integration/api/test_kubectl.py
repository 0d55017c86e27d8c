"""What people do with kubectl, asked of two real ones, the newest and Debian's: output and exit code."""

import json
import os
import re
import subprocess

import pytest

from cluster import Cluster
from kube import DEBIAN_KUBECTL, KUBECTL, Kube
from manifests import CHART, CONFIG_MAP, DEPLOYMENT, POD, SERVICE
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture(
    scope="module", params=[KUBECTL, pytest.param(DEBIAN_KUBECTL, marks=pytest.mark.slow)], ids=["newest", "debian"]
)
def kube(request):
    if not os.path.exists(request.param):
        pytest.skip(f"no {request.param}: scripts/setup unpacks it where the system has the package")
    with Cluster() as masters, Kube(masters=masters, client=request.param) as kube:
        yield kube
        assert kube.replicas[0].is_running, kube.replicas[0].log_tail()


@pytest.fixture
def namespace(kube, request):
    name = "t-" + re.sub("[^a-z0-9]+", "-", request.node.name.lower())[-50:].strip("-")
    kube.kubectl("create", "namespace", name)
    eventually(lambda: kube.run("get", "sa/default", "cm/kube-root-ca.crt", "-n", name).returncode == 0)
    kube.barrier()
    return name


def by_client(kube, newest, debian):
    return debian if kube.client == DEBIAN_KUBECTL else newest


def lines(text):
    return [line.split() for line in text.strip().splitlines()]


# What is there after the start


def test_a_fresh_cluster_has_its_namespaces_and_its_service(kube):
    with Kube(client=kube.client) as fresh:
        names = [line[0] for line in lines(fresh.kubectl("get", "namespaces", "--no-headers"))]
        assert names == ["default", "kube-node-lease", "kube-public", "kube-system"]
        service = fresh.get("service", "kubernetes")
        assert service["spec"]["clusterIP"] == "10.96.0.1"
        assert service["spec"]["ports"][0]["port"] == 443
        assert "system-node-critical" in fresh.kubectl("get", "priorityclasses")
        assert "cluster-admin" in fresh.kubectl("get", "clusterroles")
        assert "catch-all" in fresh.kubectl("get", "flowschemas")


def test_versions_resources_and_cluster_info(kube):
    version = by_client(kube, "v1.36", 'version.Info{Major:"1", Minor:"36"')
    assert f"Server Version: {version}" in kube.kubectl("version")
    versions = kube.kubectl("api-versions").split()
    assert {"v1", "apps/v1", "batch/v1", "rbac.authorization.k8s.io/v1"} <= set(versions)
    resources = kube.kubectl("api-resources")
    assert re.search(r"^deployments +deploy +apps/v1 +true +Deployment$", resources, re.M)
    assert re.search(r"^nodes +no +v1 +false +Node$", resources, re.M)
    wide = kube.kubectl("api-resources", "--namespaced=false", "-o", "wide")
    verbs = "create,delete,deletecollection,get,list,patch,update,watch"
    assert by_client(kube, verbs, verbs.replace(",", " ")) in wide
    assert "control plane" in kube.kubectl("cluster-info")


# Create, get, apply


def test_create_get_and_delete(kube, namespace):
    n = ["-n", namespace]
    assert kube.kubectl("create", "configmap", "c", "--from-literal=a=1", *n) == "configmap/c created\n"
    assert 'configmaps "c" already exists' in kube.refused("create", "configmap", "c", *n)
    assert kube.kubectl("get", "cm", "c", "-o", "jsonpath={.data.a}", *n) == "1"
    assert "a: \"1\"" in kube.kubectl("get", "cm", "c", "-o", "yaml", *n)
    assert kube.kubectl("get", "cm", "c", "-o", "name", *n) == "configmap/c\n"
    assert kube.kubectl("create", "secret", "generic", "s", "--from-literal=p=x", *n) == "secret/s created\n"
    assert lines(kube.kubectl("get", "secret", "s", "--no-headers", *n))[0][:3] == ["s", "Opaque", "1"]
    assert kube.kubectl("create", "deployment", "d", "--image=nginx", "--replicas=2", *n) == (
        "deployment.apps/d created\n")
    header, row = lines(kube.kubectl("get", "deploy", *n))
    assert header == ["NAME", "READY", "UP-TO-DATE", "AVAILABLE", "AGE"]
    assert row[:4] == ["d", "0/2", "0", "0"]
    wide = kube.kubectl("get", "deploy", "-o", "wide", *n)
    assert "nginx" in wide and "app=d" in wide
    assert kube.kubectl("create", "job", "j", "--image=busybox", *n, "--", "true").startswith("job.batch/j created")
    assert kube.newest.kubectl("create", "cronjob", "cj", "--image=busybox", "--schedule=0 1 * * *", *n) == (
        "cronjob.batch/cj created\n")
    assert kube.kubectl("create", "ingress", "i", "--rule=a.example/*=s:80", *n) == (
        "ingress.networking.k8s.io/i created\n")
    assert kube.kubectl("create", "quota", "q", "--hard=pods=5", *n) == "resourcequota/q created\n"
    assert kube.kubectl("delete", "cm", "c", *n).startswith('configmap "c" deleted')
    assert 'configmaps "c" not found' in kube.refused("get", "cm", "c", *n)
    assert kube.kubectl("get", "cm", "c", "--ignore-not-found", *n) == ""
    assert kube.run("delete", "cm", "c", "--ignore-not-found", *n).returncode == 0


def test_apply_on_the_client_and_a_second_time(kube, namespace):
    n = ["-n", namespace]
    assert kube.apply(DEPLOYMENT, *n) == "deployment.apps/web created\n"
    assert kube.apply(DEPLOYMENT, *n) == "deployment.apps/web unchanged\n"
    changed = DEPLOYMENT.replace("replicas: 3", "replicas: 5").replace(
        "image: nginx:1.25", "image: nginx:1.26\n        imagePullPolicy: Always")
    assert kube.apply(changed, *n) == "deployment.apps/web configured\n"
    web = kube.get("deploy", "web", *n)
    assert web["spec"]["replicas"] == 5
    assert web["spec"]["template"]["spec"]["containers"][0]["image"] == "nginx:1.26"
    assert web["metadata"]["generation"] == 2
    # What is left out is taken away, and what the server completed stays.
    without = changed.replace("        imagePullPolicy: Always\n", "")
    assert kube.apply(without, *n) == "deployment.apps/web configured\n"
    web = kube.get("deploy", "web", *n)
    assert web["spec"]["template"]["spec"]["containers"][0]["imagePullPolicy"] == "IfNotPresent"
    assert web["spec"]["strategy"]["type"] == "RollingUpdate"


def test_apply_on_the_server_and_its_conflicts(kube, namespace):
    n = ["-n", namespace]
    assert kube.apply(DEPLOYMENT, "--server-side", *n) == "deployment.apps/web serverside-applied\n"
    before = kube.get("deploy", "web", *n)["metadata"]["resourceVersion"]
    assert kube.apply(DEPLOYMENT, "--server-side", *n) == "deployment.apps/web serverside-applied\n"
    assert kube.get("deploy", "web", *n)["metadata"]["resourceVersion"] == before
    kube.kubectl("scale", "deploy/web", "--replicas=7", *n)
    said = kube.run("apply", "--server-side", "-f", "-", *n, input=DEPLOYMENT)
    assert said.returncode == 1
    assert "Apply failed with 1 conflict" in said.stderr and ".spec.replicas" in said.stderr
    kube.apply(DEPLOYMENT, "--server-side", "--force-conflicts", *n)
    assert kube.get("deploy", "web", *n)["spec"]["replicas"] == 3
    managers = kube.newest.get("deploy", "web", "--show-managed-fields", *n)["metadata"]["managedFields"]
    assert ("kubectl", "Apply") in [(m["manager"], m["operation"]) for m in managers]


def test_a_whole_chart_applies_and_a_second_time_changes_nothing(kube, namespace):
    n = ["-n", namespace]
    def versions():
        kinds = "all,cm,secret,ing,pdb,hpa,netpol,sa"
        return kube.kubectl("get", kinds, "-o", "jsonpath={.items[*].metadata.resourceVersion}", *n)

    first = kube.apply(CHART, *n)
    assert all(line.endswith(" created") for line in first.splitlines()), first
    before = versions()
    second = kube.apply(CHART, *n)
    assert versions() == before
    # kubectl sends these again each time, against any server: it compares what was written with what is
    # there, where quantities are in their canonical form, lists are complete, and stringData is gone.
    again = {"secret/shop", "deployment.apps/shop", "statefulset.apps/shop-db",
             "networkpolicy.networking.k8s.io/shop", "poddisruptionbudget.policy/shop"}
    if kube.client == DEBIAN_KUBECTL:
        # It is older than batch/v1's CronJob, and replaces the lists of kinds that it doesn't know.
        again.add("cronjob.batch/shop-report")
    assert {line.split()[0] for line in second.splitlines() if not line.endswith(" unchanged")} <= again, second
    kube.apply(CHART, "--server-side", "--force-conflicts", *n)
    before = versions()
    kube.apply(CHART, "--server-side", "--force-conflicts", *n)
    assert versions() == before


def test_diff_says_what_an_apply_would_change(kube, namespace):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)
    assert kube.run("diff", "-f", "-", *n, input=DEPLOYMENT).returncode == 0
    done = kube.run("diff", "-f", "-", *n, input=DEPLOYMENT.replace("replicas: 3", "replicas: 4"))
    assert done.returncode == 1
    assert "-  replicas: 3" in done.stdout and "+  replicas: 4" in done.stdout


def test_dry_runs_change_nothing(kube, namespace):
    n = ["-n", namespace]
    said = kube.apply(DEPLOYMENT, "--dry-run=server", *n)
    assert said == "deployment.apps/web created (server dry run)\n"
    kube.refused("get", "deploy", "web", *n)


# Get in all its forms


def test_selectors_sorting_and_output_forms(kube, namespace):
    n = ["-n", namespace]
    for name, colour in [("one", "red"), ("two", "green"), ("three", "red")]:
        kube.apply(CONFIG_MAP.replace("NAME", name), *n)
        kube.kubectl("label", "cm", name, f"colour={colour}", *n)

    def names(*arguments):
        listed = kube.kubectl("get", "cm", "-o", "name", *arguments, *n).split()
        return [name.split("/")[1] for name in listed if "kube-root-ca" not in name]

    assert names("-l", "colour=red") == ["one", "three"]
    assert names("-l", "colour in (green, blue)") == ["two"]
    assert names("-l", "colour,colour!=red") == ["two"]
    assert names("--field-selector", "metadata.name=two") == ["two"]
    assert "field label not supported" in kube.refused("get", "pods", "--field-selector", "spec.x=1", *n)
    by_name = kube.kubectl(
        "get", "cm", "-l", "colour", "--sort-by=.metadata.name", "--no-headers", "-o",
        "custom-columns=N:.metadata.name,C:.metadata.labels.colour", *n)
    assert lines(by_name) == [["one", "red"], ["three", "red"], ["two", "green"]]
    assert "COLOUR" in kube.kubectl("get", "cm", "-L", "colour", *n)
    assert "colour=green" in kube.kubectl("get", "cm", "two", "--show-labels", *n)
    template = "{{range .items}}{{.metadata.name}} {{end}}"
    assert "one" in kube.kubectl("get", "cm", "-o", f"go-template={template}", *n)
    assert names("--chunk-size=1", "-l", "colour") == ["one", "three", "two"]


def test_watching_sees_each_change(kube, namespace):
    n = ["-n", namespace]
    kube.kubectl("create", "cm", "w", "--from-literal=v=1", *n)
    with kube.watching("cm", "w", "data.v", *n) as watch:
        assert watch.readline() == "ADDED 1\n"
        for value in (2, 3):
            kube.kubectl("patch", "cm", "w", "-p", json.dumps({"data": {"v": str(value)}}), *n)
        kube.kubectl("delete", "cm", "w", *n)
        assert [watch.readline() for _ in range(3)] == ["MODIFIED 2\n", "MODIFIED 3\n", "DELETED 3\n"]


def test_describe(kube, namespace):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)
    kube.apply(SERVICE, *n)
    said = kube.kubectl("describe", "deploy", "web", *n)
    assert re.search(r"^Replicas: +3 desired", said, re.M) and "StrategyType:" in said
    said = kube.kubectl("describe", "svc", "web", *n)
    assert re.search(r"^IP: +10\.\d+\.\d+\.\d+$", said, re.M)
    assert "Name:         default" in kube.kubectl("describe", "ns", "default")
    assert "Name:" in kube.kubectl("describe", "cm", *n)


def test_explain(kube):
    said = kube.kubectl("explain", "pod.spec.containers")
    assert by_client(kube, "FIELD: containers <[]Container>", "RESOURCE: containers <[]Object>") in said
    assert re.search(r"^ +image\t<string>\n +What to run", said, re.M)
    assert "livenessProbe" in kube.kubectl("explain", "deployment.spec.template.spec", "--recursive")
    assert 'field "nothing" does not exist' in kube.refused("explain", "pod.spec.nothing")


# Changing what is there


def test_patches_of_each_kind(kube, namespace):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)

    def patch(kind, body, *more, kube=kube):
        return kube.kubectl("patch", "deploy", "web", f"--type={kind}", "-p", json.dumps(body), *more, *n)

    sidecar = {"spec": {"template": {"spec": {"containers": [{"name": "side", "image": "busybox"}]}}}}
    assert patch("strategic", sidecar) == "deployment.apps/web patched\n"
    containers = kube.get("deploy", "web", *n)["spec"]["template"]["spec"]["containers"]
    assert sorted(c["name"] for c in containers) == ["side", "web"]
    assert patch("merge", {"spec": {"replicas": 9}}) == "deployment.apps/web patched\n"
    assert patch("merge", {"spec": {"replicas": 9}}) == "deployment.apps/web patched (no change)\n"
    assert patch("json", [{"op": "replace", "path": "/spec/replicas", "value": 2}]).startswith("deployment")
    scaled = patch("merge", {"spec": {"replicas": 4}}, "--subresource=scale", kube=kube.newest)
    assert scaled.startswith("scale.autoscaling/web")
    assert kube.get("deploy", "web", *n)["spec"]["replicas"] == 4
    wrong = kube.refused("patch", "deploy", "web", "--type=merge", "-p", '{"spec":{"replicas":-1}}', *n)
    assert "spec.replicas: Invalid value: -1: must be greater than or equal to 0" in wrong
    assert "The request is invalid" in kube.refused(
        "patch", "deploy", "web", "--type=json", "-p", '[{"op":"remove","path":"/spec/nothing"}]', *n)


def test_label_annotate_replace_edit(kube, namespace):
    n = ["-n", namespace]
    kube.apply(CONFIG_MAP.replace("NAME", "c"), *n)
    assert kube.kubectl("label", "cm", "c", "a=b", *n) == "configmap/c labeled\n"
    assert "already has a value" in kube.refused("label", "cm", "c", "a=c", *n)
    assert kube.kubectl("label", "cm", "c", "a=c", "--overwrite", *n) == "configmap/c labeled\n"
    assert kube.kubectl("label", "cm", "c", "a-", *n) == f"configmap/c {by_client(kube, 'unlabeled', 'labeled')}\n"
    assert kube.kubectl("annotate", "cm", "c", "note=it is", *n) == "configmap/c annotated\n"
    whole = kube.get("cm", "c", *n)
    whole["data"] = {"new": "1"}
    assert kube.kubectl("replace", "-f", "-", *n, input=json.dumps(whole)) == "configmap/c replaced\n"
    stale = kube.refused("replace", "-f", "-", *n, input=json.dumps(whole))
    assert "the object has been modified; please apply your changes to the latest version" in stale
    assert kube.kubectl("replace", "--force", "-f", "-", *n, input=CONFIG_MAP.replace("NAME", "c")).endswith(
        "configmap/c replaced\n")
    assert "Edit cancelled, no changes made." in kube.run("edit", "cm", "c", *n).stderr
    kube.editor = "sed -i 's/^data:$/data:\\n  edited: by hand/'"
    assert kube.kubectl("edit", "cm", "c", *n) == "configmap/c edited\n"
    assert kube.get("cm", "c", *n)["data"]["edited"] == "by hand"


def test_scale_rollout_set_expose_autoscale(kube, namespace):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)
    assert kube.kubectl("scale", "deploy", "web", "--replicas=1", *n) == "deployment.apps/web scaled\n"
    assert "Expected replicas to be 3, was 1" in kube.refused(
        "scale", "deploy", "web", "--current-replicas=3", "--replicas=2", *n)
    assert kube.kubectl("set", "image", "deploy/web", "web=nginx:1.27", *n) == (
        "deployment.apps/web image updated\n")
    assert kube.kubectl("set", "env", "deploy/web", "A=b", *n) == "deployment.apps/web env updated\n"
    assert kube.kubectl("set", "resources", "deploy/web", "--limits=cpu=200m", *n) == (
        "deployment.apps/web resource requirements updated\n")
    assert kube.kubectl("rollout", "restart", "deploy/web", *n) == "deployment.apps/web restarted\n"
    assert kube.kubectl("rollout", "pause", "deploy/web", *n) == "deployment.apps/web paused\n"
    assert kube.kubectl("rollout", "resume", "deploy/web", *n) == "deployment.apps/web resumed\n"
    assert "deployment.apps/web" in kube.kubectl("rollout", "history", "deploy/web", *n)
    late = kube.run("rollout", "status", "deploy/web", "--timeout=1s", *n)
    assert late.returncode == 1 and "Waiting for deployment" in late.stdout
    assert kube.kubectl("expose", "deploy", "web", "--port=80", "--type=NodePort", *n) == "service/web exposed\n"
    port = kube.get("svc", "web", *n)["spec"]["ports"][0]["nodePort"]
    assert 30000 <= port <= 32767
    target = by_client(kube, "--cpu=80%", "--cpu-percent=80")
    assert kube.kubectl("autoscale", "deploy", "web", "--max=5", target, *n) == (
        "horizontalpodautoscaler.autoscaling/web autoscaled\n")
    assert kube.get("hpa", "web", *n)["spec"]["maxReplicas"] == 5


def test_run_wait_and_deletion_forms(kube, namespace):
    n = ["-n", namespace]
    assert kube.kubectl("run", "p", "--image=nginx", "--labels=a=b", *n) == "pod/p created\n"
    pod = kube.get("pod", "p", *n)
    assert pod["spec"]["serviceAccountName"] == "default"
    assert pod["spec"]["volumes"][0]["projected"]["sources"][0]["serviceAccountToken"]["path"] == "token"
    assert lines(kube.kubectl("get", "pods", "--no-headers", *n))[0][:4] == ["p", "0/1", "Pending", "0"]
    late = kube.refused("wait", "pod/p", "--for=condition=Ready", "--timeout=1s", *n)
    assert "timed out waiting for the condition on pods/p" in late
    patch = {"status": {"conditions": [{"type": "Ready", "status": "True"}], "phase": "Running"}}
    kube.newest.kubectl("patch", "pod", "p", "--subresource=status", "-p", json.dumps(patch), *n)
    assert kube.kubectl("wait", "pod/p", "--for=condition=Ready", "--timeout=40s", *n) == "pod/p condition met\n"
    assert kube.newest.kubectl("wait", "pod/p", "--for=jsonpath={.status.phase}=Running", *n) == "pod/p condition met\n"
    # It is on no node, so nobody has to be waited for.
    kube.kubectl("delete", "pod", "p", "--now", *n)
    kube.apply(DEPLOYMENT, *n)
    for cascade in ("background", "foreground", "orphan"):
        assert kube.kubectl("delete", "deploy", "web", f"--cascade={cascade}", *n).startswith(
            'deployment.apps "web" deleted')
        kube.apply(DEPLOYMENT, *n)
    assert 'deployment.apps "web" deleted' in kube.kubectl("delete", "deploy", "--all", *n)
    kube.kubectl("delete", "namespace", namespace, timeout=60)
    kube.refused("get", "namespace", namespace)


@pytest.mark.parametrize("cascade", ["background", "foreground", "orphan"])
def test_what_becomes_of_dependents(kube, namespace, cascade):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)
    owner = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "blockOwnerDeletion": True,
             "uid": kube.get("deploy", "web", *n)["metadata"]["uid"]}
    kube.apply(json.dumps(
        {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "owned", "ownerReferences": [owner]}}), *n)
    kube.barrier()
    kube.kubectl("delete", "deploy", "web", f"--cascade={cascade}", *n)
    if cascade == "orphan":
        assert "ownerReferences" not in kube.get("secret", "owned", *n)["metadata"]
        return
    if cascade == "background":
        kube.newest.kubectl("wait", "secret/owned", "--for=delete", *n)
    assert "NotFound" in kube.refused("get", "secret", "owned", *n)


# Access


def test_can_i_whoami_and_tokens(kube, namespace):
    n = ["-n", namespace]
    assert kube.kubectl("auth", "can-i", "create", "pods", *n) == "yes\n"
    assert "kubernetes-admin" in kube.newest.kubectl("auth", "whoami")
    reader = ["--as", f"system:serviceaccount:{namespace}:reader"]
    assert kube.run("auth", "can-i", "list", "pods", *reader, *n).stdout == "no\n"
    kube.kubectl("create", "serviceaccount", "reader", *n)
    kube.kubectl("create", "role", "read", "--verb=get,list", "--resource=pods", *n)
    kube.kubectl("create", "rolebinding", "read", "--role=read", f"--serviceaccount={namespace}:reader", *n)
    kube.barrier()
    assert kube.kubectl("auth", "can-i", "list", "pods", *reader, *n) == "yes\n"
    assert re.search(r"^pods +\[\] +\[\] +\[get list\]$", kube.kubectl("auth", "can-i", "--list", *reader, *n), re.M)
    said = kube.refused("delete", "pod", "p", *reader, *n)
    assert f'User "system:serviceaccount:{namespace}:reader" cannot' in said
    token = kube.newest.kubectl("create", "token", "reader", "--duration=1h", *n).strip()
    assert len(token.split(".")) == 3
    # Not the administrator's certificate: a kubeconfig without a user.
    config = kube.directory / "bare.conf"
    text = kube.kubeconfig.read_text()
    config.write_text(re.sub(r"client-(certificate|key)-data: .*", "", text).replace("user:\n", "user: {}\n", 1))
    done = kube.run(f"--kubeconfig={config}", f"--token={token}", "get", "pods", *n)
    assert done.returncode == 0, done.stderr
    done = kube.run(f"--kubeconfig={config}", f"--token={token}", "get", "secrets", *n)
    assert done.returncode == 1 and "Forbidden" in done.stderr
    wrong = kube.run(f"--kubeconfig={config}", f"--token={token}x", "get", "pods", *n)
    assert wrong.returncode == 1 and "Unauthorized" in wrong.stderr or "logged in" in wrong.stderr


def test_certificates(kube, tmp_path):
    import base64

    subprocess.run(
        ["openssl", "req", "-new", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=jane", "-keyout", tmp_path / "k",
         "-out", tmp_path / "r"], check=True, capture_output=True)
    request = {
        "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": {"name": "jane"},
        "spec": {
            "request": base64.b64encode((tmp_path / "r").read_bytes()).decode(),
            "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"]}}
    assert kube.apply(json.dumps(request)) == "certificatesigningrequest.certificates.k8s.io/jane created\n"
    assert lines(kube.kubectl("get", "csr", "--no-headers"))[0][-1] == "Pending"
    assert kube.kubectl("certificate", "approve", "jane") == (
        "certificatesigningrequest.certificates.k8s.io/jane approved\n")
    assert "Approved" in lines(kube.kubectl("get", "csr", "--no-headers"))[0][-1]
    kube.kubectl("delete", "csr", "jane")


def test_rights_in_a_namespace_end_there(kube, namespace):
    n = ["-n", namespace]
    kube.kubectl("create", "rolebinding", "all", "--clusterrole=cluster-admin", "--user=jane", *n)
    jane = ["--as=jane"]
    kube.barrier()
    kube.kubectl("get", "cm", *jane, *n)
    within = f"/api/v1/namespaces/{namespace}"
    assert f'"name":"{namespace}"' in kube.kubectl("get", "--raw", within, *jane)
    for path in (within + "/namespaces/default", within + "/namespaces", "/api/v1/namespaces/default"):
        assert kube.run("get", "--raw", path, *jane).returncode == 1, path
    # The older form of a watch's path leads to no subresource.
    watched = f"/api/v1/watch/namespaces/{namespace}/pods/p/exec?command=sh"
    assert "NotFound" in kube.refused("get", "--raw", watched, *jane)


def test_a_watch_may_last_for_ever(kube):
    path = f"/api/v1/namespaces?watch=1&timeoutSeconds={2**63 - 1}"
    with pytest.raises(subprocess.TimeoutExpired):
        kube.run("get", "--raw", path, timeout=2)
    assert kube.kubectl("get", "--raw", "/livez") == "ok"


# Nodes


def test_taint_cordon_and_top_level_node_commands(kube):
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1"}}
    assert kube.apply(json.dumps(node)) == "node/n1 created\n"
    assert kube.kubectl("taint", "nodes", "n1", "a=b:NoSchedule") == "node/n1 tainted\n"
    assert kube.kubectl("taint", "nodes", "n1", "a-") == "node/n1 untainted\n"
    assert kube.kubectl("cordon", "n1") == "node/n1 cordoned\n"
    assert "SchedulingDisabled" in kube.kubectl("get", "nodes")
    assert kube.kubectl("uncordon", "n1") == "node/n1 uncordoned\n"
    assert "drained" in kube.kubectl("drain", "n1", "--ignore-daemonsets")
    assert kube.kubectl("delete", "node", "n1").startswith('node "n1" deleted')


def test_events(kube, namespace):
    n = ["-n", namespace]
    event = {
        "apiVersion": "v1", "kind": "Event", "metadata": {"name": "e.1"}, "type": "Warning", "reason": "Tested",
        "message": "it was", "involvedObject": {"kind": "Pod", "name": "p", "namespace": namespace},
        "firstTimestamp": "2026-01-01T00:00:00Z", "lastTimestamp": "2026-01-01T00:00:00Z", "count": 1}
    kube.kubectl("create", "-f", "-", *n, input=json.dumps(event))
    said = kube.newest.kubectl("events", *n)
    assert "Tested" in said and "Pod/p" in said and "it was" in said
    assert "Tested" in kube.kubectl("get", "events", "--field-selector", "reason=Tested", *n)


def test_kustomize(kube, namespace, tmp_path):
    (tmp_path / "c.yaml").write_text(CONFIG_MAP.replace("NAME", "c"))
    (tmp_path / "kustomization.yaml").write_text("namePrefix: x-\nresources: [c.yaml]\n")
    assert "name: x-c" in kube.kubectl("kustomize", tmp_path)
    assert kube.kubectl("apply", "-k", tmp_path, "-n", namespace) == "configmap/x-c created\n"


# What is refused


def test_mistakes_are_named(kube, namespace):
    n = ["-n", namespace]
    unknown = DEPLOYMENT.replace("replicas: 3", "replicas: 3\n  replikas: 3")
    assert re.search('unknown field "(spec.)?replikas"', kube.refused("apply", "-f", "-", *n, input=unknown))
    said = kube.newest.refused("apply", "-f", "-", *n, input=unknown)
    assert 'strict decoding error: unknown field "spec.replikas"' in said
    said = kube.newest.run("apply", "--validate=warn", "-f", "-", *n, input=unknown)
    assert said.returncode == 0 and 'Warning: unknown field "spec.replikas"' in said.stderr
    said = kube.refused("apply", "-f", "-", *n, input=POD.replace("image: nginx", 'image: ""'))
    assert "spec.containers[0].image: Required value" in said
    said = kube.refused("apply", "-f", "-", *n, input=POD.replace("name: p", "name: P_"))
    assert "a lowercase RFC 1123 subdomain must consist of" in said
    assert 'namespaces "nowhere" not found' in kube.refused("create", "cm", "c", "-n", "nowhere")
    assert 'the server doesn\'t have a resource type "things"' in kube.refused("get", "things")


def test_immutable_fields(kube, namespace):
    n = ["-n", namespace]
    kube.apply(DEPLOYMENT, *n)
    said = kube.refused(
        "patch", "deploy", "web", "--type=merge", "-p", '{"spec":{"selector":{"matchLabels":{"x":"y"}}}}', *n)
    assert "field is immutable" in said
