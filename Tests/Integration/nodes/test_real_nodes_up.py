"""How `tern up` chooses, starts and stops real nodes."""

import os
import pty
import select
import time

import pytest

from real_nodes import DEMO, RealCluster, wait_for

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(600)]


@pytest.fixture
def cluster():
    """A host on which nothing has been started."""
    cluster = RealCluster(nodes=1)
    cluster.create_host()
    yield cluster
    cluster.close()


def configure(cluster, old, new, file="cluster.conf"):
    (cluster.directory / file).write_text((cluster.directory / "cluster.conf").read_text().replace(old, new))


def links(cluster):
    return [line.split()[0] for line in cluster.output("ip", "-brief", "link").splitlines()]


def serve(cluster):
    wait_for(lambda: cluster.kubectl("create", "deployment", "web", f"--image={DEMO}"))
    cluster.kubectl("expose", "deployment", "web", "--port=8080")


def response(cluster):
    return wait_for(lambda: cluster.fetch(f"http://{cluster.get('services/web')['spec']['clusterIP']}:8080"))


def test_an_init_sees_its_own_proc_before_it_has_a_link(cluster):
    """With the host's /proc, libdispatch trapped in an init that had to wait."""
    spy = cluster.directory / "bin/ip"
    spy.parent.mkdir()
    spy.write_text(f"""#!/bin/sh
        init={cluster.data}/node-1/init.pid
        if [ -s $init ] && [ ! -e {cluster.directory}/seen ]; then
          for _ in $(seq 300); do grep -q init /proc/$(cat $init)/cmdline && break; sleep 0.1; done
          cat /proc/$(cat $init)/root/proc/1/comm >{cluster.directory}/seen
        fi
        PATH='{cluster.environment["PATH"]}' exec ip "$@"
    """)
    spy.chmod(0o755)

    cluster.output(
        "env", f"PATH={spy.parent}:{cluster.environment['PATH']}", cluster.binary, "up", "--detach"
    )

    assert (cluster.directory / "seen").read_text() == os.path.basename(cluster.binary)[:15] + "\n"


def test_auto_simulates_without_the_capabilities_and_containerd_then_replaces_those_nodes(cluster):
    limited = ["setpriv", "--bounding-set=-sys_admin", cluster.binary, "up", "--detach"]
    assert "real nodes need namespaces" in cluster.run(*limited).stderr

    configure(cluster, '"containerd"', '"auto"')
    assert "simulated because real nodes need namespaces" in cluster.output(*limited)
    serve(cluster)
    cluster.tern("down")
    assert "has had simulated nodes" in cluster.up()

    configure(cluster, '"auto"', '"containerd"')
    assert cluster.run(cluster.binary, "up", "--detach").returncode == 75
    cluster.tern("down")
    assert "Services in 10.96.0.0/12" in cluster.up()

    assert response(cluster).startswith("web-")
    assert "is serving" in cluster.kubectl("logs", "deployment/web")


def test_pods_run_again_after_tern_down_and_up(cluster):
    cluster.up()
    serve(cluster)
    pod = response(cluster)

    assert "killed" not in cluster.tern("down")
    assert links(cluster) == ["lo"]
    cluster.up()

    assert response(cluster) == pod
    wait_for(lambda: cluster.get(f"pods/{pod}")["status"]["containerStatuses"][0]["restartCount"] == 1)


def test_two_clusters_run_side_by_side_and_the_last_restores_forwarding(cluster):
    forwarding = "/proc/sys/net/ipv4/ip_forward"
    cluster.output("sh", "-c", f"echo 0 >{forwarding}")
    configure(cluster, "127.0.0.1:", "127.0.0.2:", "second.conf")
    second = ["--config", "second.conf", "--data-dir", "second"]
    cluster.up()
    try:
        assert "in 172.30.1.0/24; pods are in 10.129.0.0/16" in cluster.tern("up", "--detach", *second)
        cluster.tern("down")
        assert cluster.output("cat", forwarding) == "1\n"
        assert "containerd" in cluster.tern("status", "--timeout=30", *second)
    finally:
        cluster.tern("down", *second)

    assert cluster.output("cat", forwarding) == "0\n"
    assert links(cluster) == ["lo"]


def test_the_live_view_kills_and_restarts_a_node_and_cleans_up(cluster):
    configure(cluster, "[nodes]", "[nodes]\nmasquerade = false")
    keyboard, terminal = pty.openpty()

    def wait_shown(text):
        shown, deadline = b"", time.monotonic() + 60
        while text.encode() not in shown:
            assert time.monotonic() < deadline and select.select([keyboard], [], [], 60)[0], shown[-2000:]
            shown += os.read(keyboard, 65536)

    with cluster.running(cluster.binary, "up", stdin=terminal, stdout=terminal) as up:
        wait_shown("172.30.0.11, 0 pods")
        wait_shown("1 node is ready")
        assert "masquerade" not in cluster.output("nft", "list", "ruleset")
        first = cluster.init_process("node-1")

        # Up from the first row selects the last.
        os.write(keyboard, b"\x1b[Ak")
        wait_shown("node-1 was killed")
        os.write(keyboard, b"r")
        wait_shown("node-1 restarted")
        wait_for(lambda: cluster.init_process("node-1") != first and len(links(cluster)) == 3)
        os.write(keyboard, b"q")
        wait_shown("all stopped")

        assert up.wait() == 0
    assert links(cluster) == ["lo"]
    assert not (cluster.data / "node-1/cgroups").exists()
    os.close(keyboard)
    os.close(terminal)
