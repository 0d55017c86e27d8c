"""The fixture of a cluster with one real node, which has joined with a token.

It has the node's credentials, its pods' directories and logs, a claim's directory, a static pod and the CNI
configuration. What containerd and the CNI plugins store is left out, because those formats are not Tern's.
To the kubelet, a start from the fixture is therefore a reboot after which the runtime has lost its state.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import archives
import interface
import upgrade_workloads
from polling import eventually
from real_nodes import RealCluster

NODE = "node-1"
EXCLUDED = [f"data/{NODE}/{path}" for path in ("lib/containerd*", "lib/cni", "lib/overlay-probe")]
EXCLUDED += [f"data/{NODE}/log/containerd.log"]
STATIC_POD = """apiVersion: v1
kind: Pod
metadata: {name: static, labels: {app: static}}
spec:
  containers: [{name: main, image: localhost/tern-pause, resources: {requests: {cpu: "0.01"}}}]
"""
# All other settings come from the node's state directory.
JOINED_NODE = """#!/bin/sh
exec "$1" node --lease-duration=5m --kubelet-arg=--pod-manifest-path=/etc/kubernetes/manifests
"""
WRITTEN_FILES = ["/data/file", "/scratch/file", "/part/file"]
PROJECTED_FILES = ["/settings/greeting", "/login/user"]
# A pod's records of complete volumes begin with the ID of the machine's boot.
BOOT_ID = Path("/proc/sys/kernel/random/boot_id").read_text().strip().replace("-", "")
NO_BOOT_ID = "0" * 32
# These families have series only after an event that a run may lack.
OPTIONAL_SERIES = re.compile(
    r"metric kubelet kubelet_(pleg_relist_interval|pod_start|runtime_operations_errors|terminated_containers)"
    r"\w+ (label|buckets) "
)


def new_cluster() -> Any:
    return RealCluster(nodes=1, settings='lease-duration = "5m"')


def replace_boot_id(data: Path, old: str, new: str) -> None:
    records = list(data.glob(f"{NODE}/lib/kubelet/pods/*/ready/*"))
    assert records
    for record in records:
        record.write_text(record.read_text().replace(old, new))


def identities(cluster: Any) -> dict[str, str]:
    """The UIDs of the node and of what runs on it. That of a mirror pod depends on its manifest's hash."""
    items = upgrade_workloads.items(cluster, "nodes,pods,persistentvolumes,controllerrevisions")
    return {f"{item['kind']}/{item['metadata']['name']}": item["metadata"]["uid"] for item in items}


def volume_contents(cluster: Any) -> list[str]:
    command = ["grep", "", *WRITTEN_FILES, *PROJECTED_FILES]
    return list(cluster.kubectl("exec", "db-0", "--", *command).splitlines())


def describe(cluster: Any) -> Iterator[str]:
    """The routes and metrics of the kubelet and the proxy, as facts of interface.py."""
    kubelet = f"/api/v1/nodes/{NODE}/proxy"
    for route in ("/healthz", "/configz", "/pods", "/metrics", "/metrics/resource", "/stats/summary"):
        yield f"route kubelet {route} {cluster.api('GET', kubelet + route)[0]}"
    # Volumes are measured in the background.
    page = eventually(lambda: "volume_stats_used" in (text := cluster.get(f"{kubelet}/metrics")) and text, 90)
    yield from (fact for fact in interface.metrics("kubelet", page) if not OPTIONAL_SERIES.match(fact))
    yield from interface.json_keys("kubelet/configz", cluster.get(f"{kubelet}/configz"))
    yield from interface.metrics("proxy", cluster.fetch("http://127.0.0.1:10249/metrics", NODE) + "\n")


def join(cluster: Any) -> None:
    """Joins the node through a further API server, because those of `tern up` accept no tokens."""
    cluster.set_command(NODE, "#!/bin/sh\nexec sleep 1000\n")
    cluster.kill_in(NODE, "node")
    cluster.kubectl("delete", "node", NODE)

    address, services = cluster.address(), cluster.range("service-network")
    server = [cluster.binary, "apiserver", "--etcd-servers=127.0.0.1:12379", "--enable-bootstrap-token-auth"]
    server += [f"--cert-dir={cluster.credentials}", f"--service-cluster-ip-range={services}"]
    server += [f"--bind-address={address}", f"--advertise-address={address}", "--secure-port=7443"]
    server += ["--control-plane-endpoint=127.0.0.1:6443"]
    with cluster.running(*server):
        url = f"https://{address}:7443"
        eventually(
            lambda: cluster.run(*cluster.kubectl_line("get", "--raw=/readyz", "-s", url)).returncode == 0
        )
        token = json.loads(cluster.tern("token", "create", "--output=json"))
        command = [cluster.binary, "node", "--join-only", f"--ca-hash={token['caHash']}"]
        command += [f"--token={token['token']}", f"--node-ip={cluster.address(NODE)}"]
        command += [f"--cluster-cidr={cluster.range('pod-network')}", "--without=kubelet,proxy,node-network"]
        # The second run changes only the node's API server.
        for each in (url, "https://127.0.0.1:6443"):
            cluster.output(*command, f"--join={each}", node=NODE)
        cluster.tern("token", "delete", token["token"])

    cluster.set_command(NODE, JOINED_NODE)
    cluster.kill_in(NODE, "node")
    selector = "--field-selector=spec.signerName=kubernetes.io/kubelet-serving"
    request = eventually(lambda: cluster.kubectl("get", "csr", selector, "--output=name").strip())
    cluster.kubectl("certificate", "approve", request)
    eventually((cluster.data / NODE / "lib/tern-node/kubelet-server-current.pem").exists)


def record(fixture: Path) -> None:
    cluster = new_cluster()
    # A node looks only at its boot whether it has a command.
    cluster.set_command(NODE, '#!/bin/sh\nexec "$@"\n')
    with cluster:
        join(cluster)
        (cluster.data / NODE / "kubernetes/manifests/static.yaml").write_text(STATIC_POD)
        cluster.apply(Path(__file__).with_name("node.yaml").read_text())
        cluster.kubectl("wait", "job/finished", "--for=condition=Complete", "--timeout=100s")
        for pod in ("db-0", f"static-{NODE}"):
            cluster.wait_ready(pod)
        for file in WRITTEN_FILES:
            cluster.kubectl("exec", "db-0", "--", "sh", "-c", f"echo written to {file} >{file}")
        # From now on, only the pod's directory has this volume's content.
        cluster.kubectl("delete", "configmap", "settings")
        expected = {
            "identities": identities(cluster),
            "volumes": volume_contents(cluster),
            "interface": sorted(set(describe(cluster))),
        }
        cluster.tern("down")
        replace_boot_id(cluster.data, BOOT_ID, NO_BOOT_ID)
        archives.save(fixture, cluster.data, expected, EXCLUDED)
