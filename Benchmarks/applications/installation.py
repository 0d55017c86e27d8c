"""One application in the cluster, with a pod for its clients."""

import json
import uuid
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped]

import polling  # type: ignore[import-not-found]

from .testbed import FOLDER, Testbed, is_ready

NOBODY = 65534
# No image has the programs. A busybox image gets these folders of the host's /run/applications instead.
MOUNTS = {"usr": "usr", "lib": "usr/lib", "lib64": "lib64", "code": "code"}
STORAGE = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
SIZE = {"storage": "1Gi"}


def on_hosts(hosts: Sequence[str]) -> Any:
    expression = {"key": "kubernetes.io/hostname", "operator": "In", "values": hosts}
    return {"nodeSelectorTerms": [{"matchExpressions": [expression]}]}


class Installation:
    """Member N has its volume on `hosts[N]`, and the first member starts as the primary.

    So a fault hits the same members on both systems. Each installation has a new namespace and new volumes.
    """

    def __init__(self, testbed: Testbed, name: str, hosts: Sequence[str]) -> None:
        self.testbed, self.name, self.hosts = testbed, name, hosts
        self.namespace = f"{name}-{uuid.uuid4().hex[:6]}"
        # Whether it is still arranged as when it was installed.
        self.is_pristine = True
        objects = list(self.objects())
        self.pod_count = sum(each.get("spec", {}).get("replicas", 0) for each in objects)
        testbed.hosts.run(hosts, f"install -d -o {NOBODY} /var/lib/{self.namespace}")
        document = json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        testbed.machines.kubectl(f"create -n {self.namespace} --validate=false -f -", stdin=document)

    def remove(self) -> None:
        """It waits for the pods to go, whose connections would otherwise count as their successors'."""
        self.testbed.machines.kubectl(f"delete namespace {self.namespace} --wait=false")
        polling.eventually(lambda: not self.pods(), 180, f"{self.namespace} has no pods", interval=1)

    def pods(self) -> Any:
        return self.testbed.get(f"namespaces/{self.namespace}/pods")["items"]

    def problem(self) -> str:
        """What the API shows to be wrong, or an empty text."""
        pods = self.pods()
        unready = [pod["metadata"]["name"] for pod in pods if not is_ready(pod)]
        if names := unready or self.testbed.unfit_nodes():
            return f"not ready: {', '.join(names)}"
        return "" if len(pods) == self.pod_count else f"{len(pods)} of {self.pod_count} pods exist"

    def logs(self) -> str:
        files = sorted(self.testbed.hosts.directory.glob(f"*/log/pods/{self.namespace}_*/*/*.log"))
        return "".join(f"\n--- {file}\n{file.read_text(errors='replace')[-1500:]}" for file in files)

    def client_process(self) -> Path:
        processes = self.testbed.processes(self.testbed.observer, "environ")
        return next(
            each for each, variables in processes.items() if f"NAMESPACE={self.namespace}" in variables
        )

    def objects(self) -> Iterator[Any]:
        """The manifests, with what all applications have in common filled in."""
        yield {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace}}
        for file, hosts in (self.name, self.hosts), ("common", [self.testbed.observer]):
            text = (FOLDER / f"manifests/{file}.yaml").read_text()
            for each in yaml.safe_load_all(text.replace("$NAMESPACE", self.namespace)):
                if each["kind"] in ("Deployment", "StatefulSet"):
                    labels, template = {"app": each["metadata"]["name"]}, each["spec"]["template"]
                    each["spec"] |= {"replicas": len(hosts), "selector": {"matchLabels": labels}}
                    template.setdefault("metadata", {}).setdefault("labels", {}).update(labels)
                    self.complete_pod(template["spec"], hosts)
                if each["kind"] == "StatefulSet":
                    yield from self.volumes()
                    claim = {
                        "metadata": {"name": "data"},
                        "spec": STORAGE | {"resources": {"requests": SIZE}},
                    }
                    each["spec"] |= {"volumeClaimTemplates": [claim], "podManagementPolicy": "Parallel"}
                yield each

    def complete_pod(self, pod: Any, hosts: Sequence[str]) -> None:
        pod["affinity"] = {
            "nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": on_hosts(hosts)}
        }
        pod["securityContext"] = {"runAsUser": NOBODY, "runAsGroup": NOBODY}
        pod |= {"terminationGracePeriodSeconds": 1, "enableServiceLinks": False}
        pod["volumes"] = [
            {"name": name, "hostPath": {"path": f"/run/applications/{path}"}} for name, path in MOUNTS.items()
        ]
        variables = {"PATH": "/bin:/usr/bin", "HOME": "/tmp", "NAMESPACE": self.namespace}
        for container in pod["containers"]:
            container |= {"image": "localhost/tern-demo", "imagePullPolicy": "Never"}
            container["env"] = [{"name": name, "value": value} for name, value in variables.items()]
            container.setdefault("volumeMounts", []).extend(
                {"name": name, "mountPath": f"/{name}", "readOnly": True} for name in MOUNTS
            )

    def volumes(self) -> Iterator[Any]:
        for number, host in enumerate(self.hosts):
            spec = {
                "capacity": SIZE,
                "hostPath": {"path": f"/var/lib/{self.namespace}"},
                "claimRef": {"namespace": self.namespace, "name": f"data-member-{number}"},
                "nodeAffinity": {"required": on_hosts([host])},
            }
            metadata = {"name": f"{self.namespace}-{number}"}
            yield {
                "apiVersion": "v1",
                "kind": "PersistentVolume",
                "metadata": metadata,
                "spec": STORAGE | spec,
            }
