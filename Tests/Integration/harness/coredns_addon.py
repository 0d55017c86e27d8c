"""`tern addon coredns` without a registry. Its pods run busybox, which serves HTTP on their ports."""

from machine_cluster import MachineCluster
from node_images import Image
from polling import eventually

IMAGE = "registry.k8s.io/coredns/coredns:v1.14.2"
STAND_IN = 'grep -q cluster.local "$1" && httpd -p 8080 && httpd -p 8181 && exec httpd -f -p 53'
FILES = {"/ready": b"", "/health": b"", "/name": b"stand-in"}


def add_coredns(cluster: MachineCluster) -> str:
    """On a cluster of one machine. Returns the command's output."""
    image = Image(files=FILES, Entrypoint=["sh", "-c", STAND_IN])
    cluster.hosts.path("master-1", "/run/coredns.tar").write_bytes(image.docker_archive(IMAGE))
    cluster.hosts.run(["master-1"], "ctr -n k8s.io images import /run/coredns.tar")
    return cluster.hosts.run(["master-1"], "tern addon coredns")


def await_output(cluster: MachineCluster, pod: str, command: str, expected: str) -> None:
    call = f"exec {pod} -- sh -c '{command} || true'"
    eventually(
        lambda: expected in cluster.kubectl(call), 120, expected, interval=1, ignoring=(AssertionError,)
    )


def assert_coredns_serves(cluster: MachineCluster, pod: str) -> None:
    await_output(cluster, pod, "timeout 3 wget -qO- 10.96.0.10:53/name", "stand-in")
