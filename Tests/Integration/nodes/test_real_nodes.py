"""A web service on the real nodes of `tern up`, and what `tern down` leaves."""

import contextlib
import json
import os
import pty
import re
import subprocess
from pathlib import Path

import pytest

from node_images import BUSYBOX, Image, Registry
from real_nodes import DEMO, RealCluster, wait_for
from web_service import WebService

pytestmark = pytest.mark.real_nodes

# Another machine, which has no route into the cluster.
OUTSIDE = """
    touch outside; unshare --net=outside true
    ip link add uplink type veth peer name eth0 netns ./outside
    ip address add 192.0.2.1/24 dev uplink; ip link set uplink up
    nsenter --net=outside sh -c 'ip address add 192.0.2.2/24 dev eth0; ip link set eth0 up'
    until ip -brief link show uplink | grep -q ' UP '; do sleep 0.05; done
    echo 0 >/proc/sys/net/ipv4/ip_forward
"""


@pytest.fixture(scope="module")
def web(real_cluster):
    real_cluster.kubectl("create", "namespace", "web")
    yield WebService(real_cluster.in_namespace("web"))
    real_cluster.api("DELETE", "/api/v1/namespaces/web")


def test_the_host_reaches_pods_and_the_service_at_each_address(web):
    for name, pod in web.ready_pods().items():
        assert web.cluster.fetch(f"http://{pod['status']['podIP']}:8080") == name
    for url in web.urls:
        web.wait_served_by_all(url)


def test_a_pod_reaches_the_service_by_name_and_the_api_by_its_service(web):
    pod = web.pod_on("node-1")
    web.wait_served_by_all(web.cluster_ip, "node-1")

    script = "for i in $(seq 30); do wget -qO- web; done; nc kubernetes.default 443 </dev/null"
    responses = wait_for(lambda: web.cluster.kubectl("exec", pod, "--", "sh", "-ec", script))

    assert set(responses.split()) == set(web.ready_pods())


def test_logs_are_followed(web):
    cluster, pod = web.cluster, web.pod_on("node-2")
    with cluster.running(*cluster.kubectl_line("logs", "--follow", pod)) as logs:
        assert logs.stdout.readline() == f"{pod} is serving on port 8080\n"

        cluster.kubectl("exec", pod, "--", "sh", "-c", "echo later >/proc/1/fd/1")

        assert "later\n" in iter(logs.stdout.readline, "")


def test_exec_has_a_terminal_and_an_exit_code(web):
    keyboard, terminal = pty.openpty()
    line = web.cluster.kubectl_line("exec", "-it", web.pod_on("node-1"), "--", "sh")
    with web.cluster.running(*line, stdin=terminal) as shell:
        os.write(keyboard, b"tty; exit 7\n")

        assert "/dev/pts/" in shell.stdout.read()
        assert shell.wait() == 7
    os.close(keyboard)
    os.close(terminal)


def test_files_are_copied_both_ways(web):
    cluster, pod = web.cluster, web.pod_on("node-1")
    content = os.urandom(300_000)
    (cluster.directory / "sent").write_bytes(content)

    cluster.kubectl("cp", "sent", f"{pod}:/tmp/file")
    cluster.kubectl("cp", f"{pod}:/tmp/file", "received")

    assert (cluster.directory / "received").read_bytes() == content


def test_a_port_is_forwarded(web):
    cluster, pod = web.cluster, web.pod_on("node-2")
    with cluster.running(*cluster.kubectl_line("port-forward", pod, ":8080")) as forward:
        address = forward.stdout.readline().split()[2]

        assert cluster.fetch(f"http://{address}", timeout=30) == pod


def test_a_debug_container_sees_its_target(web):
    cluster, pod = web.cluster, web.pod_on("node-1")

    cluster.kubectl("debug", pod, f"--image={DEMO}", "--target=web", "--container=debug", "--", "ps")

    wait_for(lambda: "httpd" in cluster.kubectl("logs", pod, "--container=debug"))


def test_top_shows_nodes_and_pods(web):
    def names(kind):
        return {line.split()[0] for line in web.cluster.kubectl("top", kind, "--no-headers").splitlines()}

    wait_for(lambda: names("nodes") == set(web.cluster.nodes), interval=1)
    wait_for(lambda: names("pods") == set(web.ready_pods()), interval=1)


def test_status_shows_the_nodes_and_the_cloud_controller_managers(real_cluster):
    def managers(status):
        return [each["state"] for each in status["components"] if each["role"] == "cloud-controller-manager"]

    def with_a_holder():
        # The Lease lasts two seconds, and after a late renewal nobody is active for a moment.
        status = json.loads(real_cluster.tern("status", "--timeout=30", "--output", "json"))
        return "active" in managers(status) and status

    status = wait_for(with_a_holder)

    assert [
        (node["name"], node["ready"], node["simulated"], node["address"]) for node in status["nodes"]
    ] == [(node, True, False, real_cluster.address(node)) for node in real_cluster.nodes]
    assert sorted(managers(status)) == ["active", "standby"]


def test_archives_are_imported_and_run(real_namespace):
    cluster = real_namespace
    image = Image(["cat", "/greeting"], {"greeting": b"hello"})
    (cluster.directory / "docker.tar").write_bytes(image.docker_archive("localhost/greeter:latest"))
    (cluster.directory / "oci.tar").write_bytes(image.oci_archive("localhost/greeter:oci"))

    imported = cluster.tern("image", "import", "docker.tar", "oci.tar")
    cluster.kubectl("run", "greeter", "--image=localhost/greeter", "--restart=Never")

    assert imported.splitlines() == [
        f"{node}: imported localhost/greeter:{tag}" for node in cluster.nodes for tag in ("latest", "oci")
    ]
    wait_for(lambda: cluster.kubectl("logs", "greeter") == "hello")
    assert "is not a tar archive" in cluster.run(cluster.binary, "image", "import", "cluster.conf").stderr


def test_an_image_comes_through_a_pipe_and_is_listed_and_removed(real_cluster):
    cluster, name = real_cluster, "docker.io/library/piped:latest"
    (cluster.directory / "piped.tar").write_bytes(Image(["true"]).oci_archive(name))

    def nodes_with_image():
        rows = json.loads(cluster.tern("image", "list", "--output", "json"))
        return [row["node"] for row in rows if row["name"] == name]

    cluster.output("sh", "-c", f"cat piped.tar | {cluster.binary} image import -")
    assert nodes_with_image() == cluster.nodes

    assert cluster.tern("image", "remove", "--node", "node-1", "piped") == f"node-1: removed {name}\n"
    assert nodes_with_image() == ["node-2"]
    assert "no node has" in cluster.run(cluster.binary, "image", "remove", "--node", "node-1", "piped").stderr
    assert "sandbox image" in cluster.run(cluster.binary, "image", "remove", "localhost/tern-pause").stderr


@pytest.mark.slow
def test_nodes_pull_from_a_mirror_and_from_a_registry_on_the_machine():
    settings = (
        'http-registries = ["localhost:5000"]\nregistry-mirrors = ["example.test=http://localhost:5000"]'
    )
    images = {f"{name}:1": Image(["sleep", str(1000 + index)]) for index, name in enumerate("abc")}
    with RealCluster(nodes=1, settings='lease-duration = "12s"\n' + settings) as cluster:
        with cluster.network():
            registry = Registry(images, port=5000, host=cluster.address())
        with registry:
            for name, host in zip("abc", ["localhost:5000", registry.address, "example.test"], strict=True):
                cluster.kubectl("run", name, f"--image={host}/{name}:1")
            for name in "abc":
                cluster.wait_ready(name)


@pytest.mark.slow
def test_a_node_pulls_from_localhost_without_a_setting(real_namespace):
    cluster = real_namespace
    with cluster.network():
        registry = Registry({"built:1": Image(["sleep", "1003"])}, host=cluster.address())
    with registry:
        cluster.kubectl("run", "built", f"--image=localhost:{registry.server_port}/built:1")

        cluster.wait_ready("built")

    assert any("/v2/built/manifests/1" in request for request in registry.requests)


def traces(cluster):
    """What a cluster could leave on its host: links, routes, rules, settings, mounts and processes."""
    script = "ip -brief link; ip -4 route show table all; nft list ruleset; cat /proc/sys/net/ipv4/ip_forward"
    lines = cluster.output("sh", "-ec", f"{script} /proc/self/mounts").splitlines()
    for file in sorted(Path(f"/proc/{cluster.host.pid}/root/proc").glob("[0-9]*/cmdline")):
        # A process that has exited has no command line, and may be reaped at any moment.
        with contextlib.suppress(OSError):
            lines += file.read_text().splitlines()
    return lines


def test_a_pod_reaches_the_outside_and_nothing_is_left_after_tern_up_is_killed():
    cluster = RealCluster(nodes=1)
    cluster.create_host()
    try:
        cluster.output("sh", "-ec", OUTSIDE)
        before = traces(cluster)
        with cluster.running(cluster.binary, "up", stderr=subprocess.STDOUT) as up:
            assert any("1 node is ready" in line for line in up.stdout), cluster.logs()
        command = ["sh", "-c", "echo from the pod | nc 192.0.2.2 9000; exec tern-demo"]
        with cluster.running(
            "nsenter", "--net=outside", BUSYBOX, "nc", "-l", "-p", "9000", stdin=subprocess.PIPE
        ) as server:
            wait_for(lambda: cluster.kubectl("run", "client", f"--image={DEMO}", "--", *command))
            assert server.stdout.readline() == "from the pod\n"
        cgroups = (cluster.data / "node-1/cgroups").read_text().split()

        # The node has lost power, so that only `tern down` is left to clean up after it.
        cluster.kill("node-1")
        stopped = cluster.tern("down")

        assert re.fullmatch(r"stopped \d+ servers\n", stopped)
        assert traces(cluster) == before
        assert cgroups
        assert [cgroup for cgroup in cgroups if os.path.exists(cgroup)] == []
    finally:
        cluster.close()
