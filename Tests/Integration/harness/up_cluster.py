"""A cluster of `tern up` with Kubernetes and simulated nodes, or of `tern-masters up` without them."""

import contextlib
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

import tomllib

from barrier import wait_for_detached_api_servers
from cluster import Cluster, free_ports, tern_binary
from kube import KUBECTL, administrator

BATCH = 500


class UpCluster:
    # In seconds. Clusters with thousands of nodes need this much.
    command_timeout = 600

    def __init__(self, masters):
        self.masters = masters
        self.data = masters.directory / "data"
        self.kubeconfig = self.data / "kubernetes/admin.conf"
        # The address with its token, unless the dashboard is off.
        self.dashboard = None
        self.processes = []

    def run(self, *command, stdin=""):
        return subprocess.run(
            command,
            cwd=self.masters.directory,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=self.command_timeout,
        )

    def output(self, *command, stdin=""):
        done = self.run(*command, stdin=stdin)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def tern(self, *arguments):
        return self.output(self.masters.binary, *arguments)

    def kubectl(self, *arguments, stdin=""):
        return self.output(KUBECTL, "--kubeconfig", self.kubeconfig, *arguments, stdin=stdin)

    def barrier(self):
        """Waits until every running member and API server shows all writes that have been acknowledged."""
        self.masters.barrier()
        configuration = tomllib.loads((self.masters.directory / "cluster.conf").read_text())
        replicas = (replica.split(":") for replica in configuration["kubernetes"]["replicas"])
        addresses = [(host, int(port)) for host, port in replicas]
        wait_for_detached_api_servers(addresses, administrator(self.kubeconfig.parent))

    def add_nodes(self, first, last, lease):
        """Registers them a batch at a time: `tern up` starts all at once, and waits only a minute."""
        options = [f"--lease-duration={lease}", "--no-normal-events", "--no-volume-provisioner"]
        for start in range(first, last + 1, BATCH):
            end = min(start + BATCH - 1, last)
            command = [self.masters.binary, "node", f"--kubeconfig={self.kubeconfig}", *options]
            command += [f"--simulated={end - start + 1}", f"--first-index={start}"]
            with open(self.data / "added-nodes.log", "ab") as log:
                self.processes.append(subprocess.Popen(command, stdout=log, stderr=log))
            self.kubectl("wait", "--for=create", f"node/node-{end}", "--timeout=300s")
            print(f"{end:,} nodes have registered", file=sys.stderr, flush=True)


def dashboard_address(output):
    found = re.search(r"http://\S+#token=\w+", output)
    return found and found.group()


@contextlib.contextmanager
def up(*arguments, masters=3, nodes=3):
    """`arguments` go to `tern up`."""
    balancer, server = free_ports(2)
    config = f"""
        kubernetes = {{ address = "127.0.0.1:{balancer}", replicas = ["127.0.0.1:{server}"] }}
        nodes = {{ count = {nodes}, eviction-delay = "1s" }}
        """
    cluster = UpCluster(Cluster(size=masters, config=config))
    try:
        cluster.dashboard = dashboard_address(cluster.tern("up", "--detach", *arguments))
        yield cluster
    finally:
        for process in cluster.processes:
            process.kill()
            process.wait()
        cluster.run(cluster.masters.binary, "down")
        cluster.masters.close()


def masters_binary() -> pathlib.Path:
    """The program of `make masters`, which is built beside `tern`."""
    return pathlib.Path(tern_binary()).with_name("tern-masters")


@contextlib.contextmanager
def masters_up() -> Iterator[UpCluster]:
    """Three members and their dashboard. `tern` of the result runs `tern-masters`."""
    cluster = UpCluster(Cluster(config='limits.log-segment-bytes = "4MiB"'))
    cluster.masters.binary = str(masters_binary())
    try:
        cluster.dashboard = dashboard_address(cluster.tern("up", "--detach"))
        yield cluster
    finally:
        cluster.run(cluster.masters.binary, "down")
        cluster.masters.close()
