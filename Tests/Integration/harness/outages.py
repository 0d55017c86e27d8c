"""Outages of machines that slow tests play in full, and other tests briefly on a cluster that they share."""

import contextlib
import json
import time
from typing import Any

from echo_application import Application
from echo_service import ask, connect
from machine_cluster import MachineCluster
from node_faults import dropping

# Its Service does not exist, so no pod can be created.
WEBHOOK = """
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: down}
webhooks:
- name: down.example.com
  admissionReviewVersions: [v1]
  sideEffects: None
  clientConfig: {service: {namespace: default, name: down}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
"""


def assert_nodes_serve_without_the_api(app: Application, seconds: float) -> None:
    holder = app.holder()

    with contextlib.ExitStack() as faults:
        for node in app.cluster.nodes:
            faults.enter_context(dropping(app.hosts, node, "tcp dport 6443"))
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            with connect(app.outside, app.public_ip) as client:
                assert ask(client) in app.pods
            time.sleep(0.1)

        assert app.cluster.ready_nodes() == sorted(app.pods) and app.holder() == holder
        responders = set()
        for _ in range(50):
            with connect(app.outside, app.public_ip) as client:
                responders.add(ask(client))
        assert responders == set(app.pods)


def assert_pods_outlast_a_shutdown(cluster: MachineCluster, node: str, selector: str, count: int) -> None:
    """The node's `count` pods with these labels run again, although admission refuses every new pod."""
    cluster.kubectl("create --validate=false -f -", stdin=WEBHOOK)
    selection = f"pods --field-selector spec.nodeName={node} --selector {selector}"

    def containers() -> list[Any]:
        pods = json.loads(cluster.kubectl(f"get {selection} --output json"))["items"]
        return [pod["status"]["containerStatuses"][0] for pod in pods]

    cluster.hosts.run([node], "cd /run/tern-shutdown; touch requested; flock lock rm requested")
    assert [list(each["state"]) for each in containers()] == [["terminated"]] * count
    cluster.hosts.run([node], "systemctl restart tern")

    cluster.kubectl(f"wait {selection} --for=condition=Ready --timeout=2m")
    assert [each["restartCount"] for each in containers()] == [1] * count
    cluster.kubectl("delete validatingwebhookconfiguration down")
