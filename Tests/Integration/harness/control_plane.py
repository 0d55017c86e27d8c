"""A whole cluster of real processes: masters, API servers, schedulers, controller managers, simulated nodes.

The API server and the components are each Tern's or upstream's, so that either can be tested on the other.
"""

import contextlib
import json
import subprocess
import threading
import time

from cluster import Cluster, Member, free_ports, tern_binary
from kube import Kube
from polling import eventually
from upstream import Client, binary, real_apiserver

LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
SCHEDULER, CONTROLLER_MANAGER = "kube-scheduler", "kube-controller-manager"
# Longer than any pause of a busy machine, for tests that are not about a node's failure.
PATIENT_NODES = ["--lease-duration=40s"]


def until(condition, what, timeout=90, period=0.1):
    """`eventually` with the arguments that Benchmarks/compare gives it."""
    return eventually(condition, timeout, what, interval=period)


def has_condition(item, type, status="True"):
    conditions = item.get("status", {}).get("conditions") or []
    return any(c["type"] == type and c["status"] == status for c in conditions)


class Process(Member):
    """A program with a fixed command line. `Member` gives it start, stop, kill and its log."""

    def __init__(self, directory, name, arguments):
        self.directory, self.arguments = directory, arguments
        super().__init__(self, name, 0, 0, 0)

    def command(self, _):
        return [str(argument) for argument in self.arguments]


class ControlPlane:
    """`components` and `api_server` are "tern" or "upstream"; with `components=None` the test starts its own.

    `kube` runs kubectl, and `api` is a client for the calling thread.
    """

    def __init__(self, components="tern", api_server="tern", nodes=3, instances=1, masters=1, api_servers=1):
        self.components, self.api_server = components, api_server
        self.node_count, self.instances = nodes, instances
        self.masters = Cluster(size=masters, failover=masters > 1)
        self.kube = Kube(api_servers, self.masters, ["--no-controllers"])
        self.directory, self.credentials = self.kube.directory, self.kube.credentials
        self.processes, self.schedulers, self.controller_managers = [], [], []
        self.clients = threading.local()

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            stack.enter_context(self.masters)
            stack.enter_context(self.kube)
            stack.callback(lambda: [process.kill() for process in self.processes])
            self.start()
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *failure):
        if failure[0] is not None:
            print(self.logs())
        self.stack.__exit__(*failure)

    def start(self):
        if self.api_server == "upstream":
            # Tern's has made the credentials, and is not needed any more.
            self.kube.replicas[0].kill()
            self.kube.replicas = [real_apiserver(self.kube, "/upstream")]
            self.kube.start()
        self.url = self.kube.replicas[0].url
        if len(self.kube.replicas) > 1:
            address = f"127.0.0.1:{free_ports(1)[0]}"
            servers = ",".join(f"127.0.0.1:{replica.port}" for replica in self.kube.replicas)
            self.run("balancer", tern_binary(), "balance", f"--listen={address}", f"--servers={servers}")
            self.url = f"https://{address}"
        self.kubeconfigs = {name: self.kubeconfig(name) for name in ("admin", SCHEDULER, CONTROLLER_MANAGER)}
        for _ in range(self.instances if self.components else 0):
            self.start_controller_manager(self.components)
            self.start_scheduler(self.components)
        if self.node_count:
            self.nodes = self.start_nodes(self.node_count, *PATIENT_NODES)
            if self.components:
                self.wait_for_nodes(self.node_count)

    def kubeconfig(self, name):
        """Of the administrator, or of the user `system:NAME` with a new certificate."""
        keys = self.credentials
        base = keys / "admin" if name == "admin" else self.directory / name
        if name != "admin":
            subprocess.run(
                ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
                + ["-subj", f"/CN=system:{name}", "-CA", keys / "ca.crt", "-CAkey", keys / "ca.key"]
                + ["-addext", "basicConstraints=CA:FALSE", "-addext", "extendedKeyUsage=clientAuth"]
                + ["-keyout", f"{base}.key", "-out", f"{base}.crt"],
                check=True,
                capture_output=True,
            )
        cluster = {"server": self.url, "certificate-authority": str(keys / "ca.crt")}
        user = {"client-certificate": f"{base}.crt", "client-key": f"{base}.key"}
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": name,
            "clusters": [{"name": name, "cluster": cluster}],
            "users": [{"name": name, "user": user}],
            "contexts": [{"name": name, "context": {"cluster": name, "user": name}}],
        }
        file = self.directory / f"{name}.kubeconfig"
        file.write_text(json.dumps(content))
        return file

    def run(self, name, *arguments):
        process = Process(self.directory, f"{name}-{len(self.processes)}", arguments)
        process.start()
        self.processes.append(process)
        return process

    def component(self, system, name, *arguments):
        """Both systems take the same flags. Upstream's would otherwise send 20 to 50 requests a second."""
        program = [tern_binary(), name.removeprefix("kube-")]
        if system == "upstream":
            program = [binary(name), "--kube-api-qps=5000", "--kube-api-burst=5000"]
        config = f"--kubeconfig={self.kubeconfigs[name]}"
        return self.run(f"{system}-{name}", *program, config, "--secure-port=0", *arguments)

    def start_scheduler(self, system, *arguments):
        self.schedulers.append(self.component(system, SCHEDULER, *arguments))
        return self.schedulers[-1]

    def start_controller_manager(self, system, *arguments):
        keys = self.credentials
        process = self.component(
            system,
            CONTROLLER_MANAGER,
            "--use-service-account-credentials=true",
            f"--service-account-private-key-file={keys}/sa.key",
            f"--root-ca-file={keys}/ca.crt",
            f"--cluster-signing-cert-file={keys}/ca.crt",
            f"--cluster-signing-key-file={keys}/ca.key",
            "--allocate-node-cidrs=true",
            "--cluster-cidr=10.128.0.0/9",
            *arguments,
        )
        self.controller_managers.append(process)
        return process

    def start_nodes(self, count, *arguments):
        config = f"--kubeconfig={self.kubeconfigs['admin']}"
        return self.run("nodes", tern_binary(), "node", f"--simulated={count}", config, *arguments)

    def wait_for_nodes(self, count):
        def are_usable():
            self.check()
            nodes = self.items("/api/v1/nodes")
            return sum(has_condition(n, "Ready") and not n["spec"].get("taints") for n in nodes) >= count

        eventually(are_usable, 90, f"{count} nodes are ready and untainted")

    def barrier(self):
        """Waits for the members and Tern's API servers, but not for the components' own informers."""
        self.kube.barrier()

    def check(self):
        for process in self.processes:
            code = process.process.poll()
            assert code in (None, 0, -9, -15), f"{process.name} ended with {code}"

    def logs(self):
        return "\n".join(f"--- {process.name}\n{process.log_tail(15)}" for process in self.processes)

    @property
    def api(self):
        server, now = self.kube.replicas[0], time.monotonic()
        # The server closes a connection that has been idle for long.
        if getattr(self.clients, "process", None) is not server.process or now > self.clients.used + 20:
            self.clients.api, self.clients.process = Client(server), server.process
        self.clients.used = now
        return self.clients.api

    def items(self, path):
        return self.api.done("GET", path)["items"] or []

    def holder(self, name):
        """The identity in a component's Lease, or None."""
        return self.api.read(f"{LEASES}/{name}").get("spec", {}).get("holderIdentity")

    def active(self, name):
        """The running process of Tern's that holds a component's Lease. Its identity has its process ID."""

        def find():
            holder = self.holder(name) or ""
            return next((p for p in self.processes if p.is_running and f"_{p.process.pid}_" in holder), None)

        return eventually(find, 90, f"a running process holds the Lease {name}", interval=0.02)
