"""What pods on real nodes find in their volumes and variables, and the storage class local-path."""

import base64
import datetime
import subprocess

import pytest

from real_nodes import DEMO, wait_for

pytestmark = pytest.mark.real_nodes

SERVE = f'image: {DEMO}, imagePullPolicy: Never, command: [sh, -c, "trap exit TERM; sleep 3600 & wait"]'

SOURCES = f"""
{{apiVersion: v1, kind: ConfigMap, metadata: {{name: config}}, data: {{a: one}}}}
---
{{apiVersion: v1, kind: Secret, metadata: {{name: keys}}, stringData: {{key: hidden}}}}
---
apiVersion: v1
kind: Pod
metadata: {{name: web, labels: {{tier: front}}}}
spec:
  nodeName: node-1
  subdomain: sub
  securityContext: {{runAsUser: 1000, fsGroup: 2000}}
  containers:
  - {{name: main, {SERVE},
    env: [{{name: POD, valueFrom: {{fieldRef: {{fieldPath: metadata.name}}}}}}],
    envFrom: [{{prefix: S_, secretRef: {{name: keys}}}}],
    volumeMounts: [
      {{name: config, mountPath: /config}}, {{name: keys, mountPath: /config/keys}},
      {{name: config, mountPath: /first, subPath: a}}, {{name: self, mountPath: /self}},
      {{name: scratch, mountPath: /scratch}},
      {{name: scratch, mountPath: /own, subPathExpr: "logs/$(POD)"}}]}}
  volumes:
  - {{name: config, configMap: {{name: config}}}}
  - {{name: keys, secret: {{secretName: keys, defaultMode: 256}}}}
  - {{name: self, downwardAPI: {{items: [{{path: labels, fieldRef: {{fieldPath: metadata.labels}}}}]}}}}
  - {{name: scratch, emptyDir: {{medium: Memory, sizeLimit: 1Mi}}}}
"""

CLAIM = f"""
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{name: data}}
spec: {{accessModes: [ReadWriteOnce], resources: {{requests: {{storage: 1Mi}}}}}}
---
apiVersion: v1
kind: Pod
metadata: {{name: writer}}
spec:
  securityContext: {{runAsUser: 1000}}
  containers: [{{name: main, {SERVE}, volumeMounts: [{{name: data, mountPath: /data}}]}}]
  volumes: [{{name: data, persistentVolumeClaim: {{claimName: data}}}}]
"""


def shell(cluster, pod, script):
    return cluster.kubectl("exec", pod, "--", "sh", "-ec", script).split()


def test_volumes_are_filled_updated_and_removed(real_namespace):
    cluster = real_namespace
    path = f"/api/v1/namespaces/{cluster.namespace}"
    cluster.apply(SOURCES)
    uid = cluster.wait_ready("web")["metadata"]["uid"]

    script = """
        echo $S_key $(cat /config/keys/key) $(stat -Lc %a:%g /config/keys/key) $(stat -fc %T /config/keys)
        echo written >/own/file; cat /scratch/logs/web/file
        stat -Lc %a:%u /var/run/secrets/kubernetes.io/serviceaccount/token
        hostname -f; echo $KUBERNETES_SERVICE_PORT
        touch /config/new 2>/dev/null || echo read-only
        head -c 2000000 /dev/zero >/scratch/large 2>/dev/null || echo full; rm /scratch/large
    """
    name = f"web.sub.{cluster.namespace}.svc.cluster.local"
    expected = f"hidden hidden 440:2000 tmpfs written 640:1000 {name} 443 read-only full"
    assert shell(cluster, "web", script) == expected.split()

    cluster.api("PATCH", f"{path}/configmaps/config", {"data": {"a": "two"}})
    cluster.api("PATCH", f"{path}/pods/web", {"metadata": {"labels": {"tier": "back"}}})
    script = "echo $(cat /config/a) $(cat /first) $(cat /self/labels) $(cat /config/keys/key)"
    wait_for(lambda: shell(cluster, "web", script) == ["two", "one", 'tier="back"', "hidden"])

    cluster.api("DELETE", f"{path}/pods/web")
    leftovers = ["sh", "-c", "ls /var/lib/kubelet/pods; cat /proc/mounts"]
    wait_for(lambda: uid not in cluster.output(*leftovers, node="node-1"))


def test_a_claim_gets_a_directory_that_is_deleted_with_it(real_namespace):
    cluster = real_namespace
    wait_for(lambda: cluster.get("/apis/storage.k8s.io/v1/storageclasses/local-path"))
    cluster.apply(CLAIM)
    node = cluster.wait_ready("writer")["spec"]["nodeName"]
    volume = cluster.get("persistentvolumeclaims/data")["spec"]["volumeName"]

    shell(cluster, "writer", "echo kept >/data/file")
    assert cluster.output("cat", f"/var/lib/tern/volumes/{volume}/file", node=node) == "kept\n"

    for resource in ("pods/writer", "persistentvolumeclaims/data"):
        cluster.api("DELETE", f"/api/v1/namespaces/{cluster.namespace}/{resource}")
    wait_for(lambda: cluster.api("GET", f"/api/v1/persistentvolumes/{volume}")[0] == 404)
    assert volume not in cluster.output("ls", "/var/lib/tern/volumes", node=node)


def make_authority(directory, name):
    command = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN={name} -keyout {name}.key"
    command += " -addext basicConstraints=critical,CA:TRUE"
    return subprocess.check_output(command.split(), cwd=directory, text=True)


def projecting_pod(source):
    return f"""
apiVersion: v1
kind: Pod
metadata: {{name: web}}
spec:
  nodeName: node-1
  containers: [{{name: main, {SERVE}, volumeMounts: [{{name: tls, mountPath: /tls}}]}}]
  volumes: [{{name: tls, projected: {{sources: [{source}]}}}}]
"""


def test_a_running_pod_follows_the_trust_bundles_of_a_signer(real_namespace, tmp_path):
    cluster = real_namespace
    bundles = "/apis/certificates.k8s.io/v1beta1/clustertrustbundles"
    name, signer = f"example.com:{cluster.namespace}:roots", f"example.com/{cluster.namespace}"
    old, new = make_authority(tmp_path, "old"), make_authority(tmp_path, "new")
    spec = {"signerName": signer, "trustBundle": old}
    cluster.api("POST", bundles, {"metadata": {"name": name}, "spec": spec})
    source = f"signerName: {signer}, labelSelector: {{}}, optional: true, path: ca.pem"
    cluster.apply(projecting_pod(f"{{clusterTrustBundle: {{{source}}}}}"))
    cluster.wait_ready("web")
    assert shell(cluster, "web", "cat /tls/ca.pem") == old.split()

    cluster.api("PATCH", f"{bundles}/{name}", {"spec": {"trustBundle": new}})
    wait_for(lambda: shell(cluster, "web", "cat /tls/ca.pem") == new.split())

    cluster.api("DELETE", f"{bundles}/{name}")
    wait_for(lambda: shell(cluster, "web", "cat /tls/ca.pem") == [])


def test_a_pod_starts_with_the_certificate_that_a_signer_issues(real_namespace, tmp_path):
    def openssl(command, input):
        return subprocess.check_output(["openssl", *command.split()], input=input, cwd=tmp_path)

    cluster = real_namespace
    requests = f"/apis/certificates.k8s.io/v1beta1/namespaces/{cluster.namespace}/podcertificaterequests"
    (tmp_path / "ca.pem").write_text(make_authority(tmp_path, "ca"))
    source = "signerName: example.com/pods, keyType: ED25519, keyPath: key, certificateChainPath: chain"
    cluster.apply(projecting_pod(f"{{podCertificate: {{{source}}}}}"))
    wait_for(lambda: cluster.get(requests)["items"])
    [request] = cluster.get(requests)["items"]

    stub = openssl("req -inform DER", base64.b64decode(request["spec"]["stubPKCS10Request"]))
    chain = openssl("x509 -req -CA ca.pem -CAkey ca.key -set_serial 1 -subj /CN=web -days 1", stub)
    dates = openssl("x509 -noout -dates -dateopt iso_8601", chain).decode().splitlines()
    start, end = (line.split("=")[1].replace(" ", "T") for line in dates)
    refresh = datetime.datetime.fromisoformat(start) + datetime.timedelta(hours=12)
    status = {
        "conditions": [{"type": "Issued", "status": "True", "reason": "Signed", "lastTransitionTime": start}],
        "certificateChain": chain.decode(),
        "notBefore": start,
        "beginRefreshAt": refresh.isoformat(),
        "notAfter": end,
    }
    code, body = cluster.api("PATCH", f"{requests}/{request['metadata']['name']}/status", {"status": status})
    assert code == 200, body

    cluster.wait_ready("web")
    assert shell(cluster, "web", "cat /tls/chain") == chain.decode().split()
    key = cluster.kubectl("exec", "web", "--", "cat", "/tls/key").encode()
    assert openssl("pkey -pubout", key) == openssl("x509 -noout -pubkey", chain)


def test_a_denied_certificate_shows_in_an_event_and_a_metric(real_namespace):
    cluster = real_namespace
    requests = f"/apis/certificates.k8s.io/v1beta1/namespaces/{cluster.namespace}/podcertificaterequests"
    source = "signerName: example.com/strict, keyType: ED25519, credentialBundlePath: all"
    cluster.apply(projecting_pod(f"{{podCertificate: {{{source}}}}}"))
    [request] = wait_for(lambda: cluster.get(requests)["items"])
    denial = {"type": "Denied", "status": "True", "reason": "Policy"}
    status = {"conditions": [{**denial, "lastTransitionTime": request["metadata"]["creationTimestamp"]}]}

    code, body = cluster.api("PATCH", f"{requests}/{request['metadata']['name']}/status", {"status": status})

    assert code == 200, body
    [event] = wait_for(lambda: cluster.get("events?fieldSelector=reason=Denied")["items"])
    assert event["involvedObject"]["name"] == "web" and 'reason="Policy"' in event["message"]
    page = cluster.get(f"/api/v1/nodes/{request['spec']['nodeName']}/proxy/metrics")
    assert 'kubelet_podcertificate_states{signer_name="example.com/strict",state="denied"} 1\n' in page
