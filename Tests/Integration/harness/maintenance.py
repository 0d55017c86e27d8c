"""What the tests of `tern reboot` and `tern shutdown` share."""

import json
import re
from typing import Any

from cluster import ROOT
from polling import eventually
from powered_cluster import PoweredCluster
from procedures import scripts
from steady_requests import deploy_service


def until(condition: Any, timeout: float = 180) -> Any:
    """Outlasts a machine that is off."""
    return eventually(condition, timeout, interval=0.5, ignoring=(AssertionError, OSError))


def deploy_application(cluster: PoweredCluster, replicas: int = 2) -> None:
    """The Deployment `steady`, with all that docs/operate/maintenance.md asks of an application."""
    deploy_service(cluster.hosts, cluster.masters[0], replicas=0)
    container = {
        "name": "tern-demo",
        "lifecycle": {"preStop": {"exec": {"command": ["sleep", "3"]}}},
        "readinessProbe": {"tcpSocket": {"port": 8080}, "periodSeconds": 1},
    }
    pod = {"containers": [container], "terminationGracePeriodSeconds": 5}
    patch = json.dumps({"spec": {"replicas": replicas, "template": {"spec": pod}}})
    cluster.kubectl(f"patch deployment/steady --patch '{patch}'")
    cluster.kubectl("create poddisruptionbudget steady --selector app=steady --max-unavailable 1")
    cluster.kubectl("rollout status deployment/steady --timeout=3m")


def follow_manual(cluster: PoweredCluster, page: str, title: str) -> str:
    """Runs a section's commands on the first master. They have to print its lines, in their order."""
    (script,) = scripts(page, title)
    output = cluster.hosts.run(cluster.masters[:1], script, timeout=1200)
    print(output)
    section = (ROOT / "docs/operate" / page).read_text().split(f"\n## {title}\n")[1]
    block = section.split("```console\n")[1].split("```")[0]
    printed = iter(line.split() for line in output.splitlines())
    for line in block.splitlines():
        assert re.match(r"\$ |\.\.\.$", line) or line.split() in printed, f"{line!r} is missing:\n{output}"
    return output


def tern(cluster: PoweredCluster, host: str, arguments: str) -> Any:
    """Returns the report. Its `error` and the exit status have to agree."""
    process = cluster.hosts.start(host, f"tern {arguments} --output json 2>>progress")
    output = process.communicate(timeout=1200)[0]
    print(
        f"--- tern {arguments}\n{(progress := cluster.hosts.directory / host / 'home/progress').read_text()}"
    )
    progress.unlink()
    report = json.loads(output)
    assert process.returncode == ("error" in report), report
    return report


def states(report: Any) -> dict[str, str]:
    return {machine["name"]: machine["state"] for machine in report["machines"]}


def cordoned(cluster: PoweredCluster) -> list[str]:
    nodes = cluster.get("nodes")["items"]
    return [node["metadata"]["name"] for node in nodes if node["spec"].get("unschedulable")]


def annotations(cluster: PoweredCluster, key: str) -> dict[str, str]:
    nodes = [node["metadata"] for node in cluster.get("nodes")["items"]]
    return {node["name"]: node["annotations"][key] for node in nodes if key in node["annotations"]}


def pods(cluster: PoweredCluster) -> dict[str, tuple[str, str, bool]]:
    """By UID, the node, the phase, and whether it is being deleted."""
    return {
        pod["metadata"]["uid"]: (
            pod["spec"].get("nodeName"),
            pod["status"]["phase"],
            "deletionTimestamp" in pod["metadata"],
        )
        for pod in cluster.get("pods --all-namespaces")["items"]
    }


def wait_until_whole(cluster: PoweredCluster) -> None:
    """All machines are on and ready, no Node has a request left, and the application has all replicas."""
    until(lambda: not cluster.off and not annotations(cluster, "tern.dev/power-request"))
    until(lambda: not annotations(cluster, "tern.dev/shutdown"))
    until(lambda: cluster.ready_nodes() == sorted(cluster.machines))
    until(lambda: cluster.kubectl("wait pods --selector app=steady --for=condition=Ready --timeout=10s"))
    until(lambda: not cluster.errors(cluster.masters[0]))
