"""`tern addon coredns`, and the way back. Its pods run busybox, which serves HTTP on their ports."""

import pytest

from machine_cluster import MachineCluster
from node_images import Image
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(900)]

IMAGE = "registry.k8s.io/coredns/coredns:v1.14.2"
STAND_IN = 'grep -q cluster.local "$1" && httpd -p 8080 && httpd -p 8181 && exec httpd -f -p 53'
FILES = {"/ready": b"", "/health": b"", "/name": b"stand-in"}


def test_coredns_takes_over_from_the_nodes_and_gives_back():
    with MachineCluster() as cluster:

        def run(script):
            return cluster.hosts.run(["master-1"], script)

        def await_output(command, expected):
            call = f"exec client -- sh -c '{command} || true'"
            eventually(lambda: expected in cluster.kubectl(call), 120, expected, interval=2)

        image = Image(files=FILES, Entrypoint=["sh", "-c", STAND_IN])
        cluster.hosts.path("master-1", "/run/coredns.tar").write_bytes(image.docker_archive(IMAGE))
        run("ctr -n k8s.io images import /run/coredns.tar")
        cluster.kubectl("-n kube-system create configmap kube-dns --from-literal=hosts='10.0.0.99 nas.test'")
        cluster.kubectl("run client --image=localhost/tern-demo")
        cluster.kubectl("wait pod/client --for=condition=Ready --timeout=90s")
        await_output("nslookup -type=a nas.test.", "10.0.0.99")

        assert "does not read the ConfigMap kube-dns" in run("tern addon coredns")
        await_output("timeout 3 wget -qO- 10.96.0.10:53/name", "stand-in")
        assert "there already" in run("tern addon coredns")

        run("rm /etc/tern/addons/coredns.yaml")
        await_output("nslookup -type=a nas.test.", "10.0.0.99")
