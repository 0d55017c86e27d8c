"""The rows of slowness.py for whole masters: those of `tern init`, or of kubeadm."""

import contextlib
import http
import json
import math
import socket
import time
from collections.abc import Iterator
from typing import Any

import deploying_guide as guide
import disturbances
import executables
import kubeadm_masters
import machine_clusters
import polling
import steady_clients
import steady_requests
from api_clients import CONFIG_MAPS, FAILURES, Client, call
from machine_loss import request, schedule
from slow_store import Outcome

MASTERS = list(guide.MASTERS)
COUNTER = f"{CONFIG_MAPS}/counter"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
SWITCH = "10.0.0.1"


class Incrementer(Client):
    """Reads the counter, and updates it from that resource version. Rivals therefore write equal bytes."""

    acknowledged = 0

    def step(self) -> None:
        status, content = call(self.connection, "GET", COUNTER)
        if status == http.HTTPStatus.OK:
            counter = json.loads(content)
            counter["data"]["count"] = str(int(counter["data"]["count"]) + 1)
            self.acknowledged += call(self.connection, "PUT", COUNTER, counter)[0] == http.HTTPStatus.OK


class Masters:
    """Each condition is a method that returns a remark, if it has one."""

    def __init__(self, cluster: machine_clusters.Cluster, is_tern: bool, extent: Any) -> None:
        self.api, self.hosts, self.kubeconfig = cluster.api, cluster.hosts, cluster.kubeconfig
        self.servers, self.is_tern, self.extent = cluster.servers, is_tern, extent
        self.rounds = math.ceil(extent.pauses / 5)
        self.address = (self.api.host, self.api.port)
        self.wait_until_ready()
        self.bystander, self.tenant = (
            disturbances.Tenant(self.address, self.kubeconfig, name) for name in ("default", "tenant")
        )

    def wait_until_ready(self) -> None:
        for server in self.servers:
            for component in ("kube-scheduler", "kube-controller-manager"):
                request(server, "GET", f"{LEASES}/{component}")
        # haproxy needs two checks, 2 s apart, to use a server again.
        time.sleep(5)

    def term(self) -> int:
        folder = "/var/lib/tern/certs" if self.is_tern else f"{kubeadm_masters.PKI}/etcd"
        user = "client" if self.is_tern else "healthcheck-client"
        etcdctl = executables.etcdctl()
        script = f"cd {folder}; {etcdctl} --cacert=ca.crt --cert={user}.crt --key={user}.key -w json"
        script += f" --endpoints=https://{guide.MASTERS[MASTERS[0]]}:2379 --command-timeout=60s get none 2>&-"
        return int(json.loads(self.hosts.run(MASTERS[:1], script))["header"]["raft_term"])

    def lease_transitions(self) -> int:
        leases = [
            request(self.api, "GET", f"{LEASES}/kube-{name}") for name in ("scheduler", "controller-manager")
        ]
        return sum(lease["spec"].get("leaseTransitions", 0) for lease in leases)

    def measure(self, condition: Any) -> Outcome:
        self.clients = steady_requests.strict_clients(self.address, self.kubeconfig, self.bystander.token, 3)
        with steady_requests.running([(self.hosts.switch.pid, client) for client in self.clients]):
            term, transitions = self.term(), self.lease_transitions()
            remarks = [condition(self)]
        self.wait_until_ready()
        writers = [client for client in self.clients if isinstance(client, steady_clients.Writer)]
        failures = sum(len(writer.failures) for writer in writers)
        if broken := sum(len(client.failures) for client in self.clients) - failures:
            remarks.append(f"{broken} failed watches")
        if moved := self.lease_transitions() - transitions:
            remarks.append(f"{moved} Lease takeovers")
        requests = failures + sum(writer.successes for writer in writers)
        return Outcome(requests, failures, self.term() - term, "; ".join(filter(None, remarks)))

    def pauses(self) -> None:
        disturbances.pause_in_turn(self.hosts, MASTERS, self.extent.pauses, self.clients)

    def busy_loops(self) -> None:
        disturbances.run_busy_loops(self.hosts, MASTERS, self.extent.busy_loops, self.extent.busy_seconds)

    def bursts(self) -> str:
        outcomes = self.tenant.write_in_bursts(self.rounds)
        return f"{outcomes.count('200')} of its {len(outcomes)} writes succeeded"

    def patterns(self) -> str:
        try:
            disturbances.validate_costly_patterns(self.address, self.kubeconfig, self.rounds)
        except (*FAILURES, steady_clients.RequestError):
            return "the CRD failed"
        return ""

    def timed_out_patches(self) -> str:
        path = "/api/v1/namespaces/tenant/configmaps"
        data = {f"key-{number}": "x" * 60 for number in range(1000)}
        request(self.api, "POST", path, {"metadata": {"name": "shared"}, "data": data}, accepting=409)
        patches = [{"data": {f"patch-{number}": ""}} for number in range(50)]
        outcomes = self.tenant.patch_at_once([f"{path}/shared?timeout=300ms"] * len(patches), patches)
        sizes = []
        # A write that was at the store when its request ended may still be applied.
        for seconds in (1, self.extent.seconds):
            time.sleep(seconds)
            sizes.append(len(request(self.api, "GET", f"{path}/shared")["data"]))
        return (
            f"{sizes[1] - sizes[0]} of {len(outcomes) - outcomes.count('200')} failed patches applied later"
        )

    def silent_webhook(self) -> str:
        with socket.create_server((SWITCH, 0)) as listener:
            rule = {"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*"]}
            webhook = {
                "name": "silent.example.com",
                "clientConfig": {"url": f"https://{SWITCH}:{listener.getsockname()[1]}"},
                "rules": [rule | {"operations": ["CREATE", "UPDATE"]}],
                "admissionReviewVersions": ["v1"],
                "sideEffects": "None",
                "failurePolicy": "Ignore",
                "timeoutSeconds": 3,
            }
            request(self.api, "POST", WEBHOOKS, {"metadata": {"name": "silent"}, "webhooks": [webhook]}, 409)
            time.sleep(self.extent.seconds)
            began, remark = time.monotonic(), "no pod was bound"
            with contextlib.suppress(polling.WaitTimeoutError):
                remark = f"a pod was bound in {schedule(self.api, 'admitted') - began:.0f} s"
            request(self.api, "DELETE", f"{WEBHOOKS}/silent", accepting=404)
        return remark

    def killed_members(self) -> str:
        request(self.api, "POST", CONFIG_MAPS, {"metadata": {"name": "counter"}, "data": {"count": "0"}}, 409)
        clients = [Incrementer(server) for server in self.servers * 2]
        for client in clients:
            client.start()
        # Each host has its own process IDs, and starts its member again.
        member = "cat /run/tern-machine/master.pid" if self.is_tern else "pidof etcd"
        for number in range(3 * self.rounds):
            self.hosts.run([MASTERS[number % len(MASTERS)]], f"kill -KILL $({member})")
            self.wait_until_ready()
        for client in clients:
            client.stopping.set()
            client.join()
        count = request(self.api, "GET", COUNTER)["data"]["count"]
        return f"{sum(client.acknowledged for client in clients)} increments got 200, and it reads {count}"


CONDITIONS = {
    "pauses": ("A master pauses for 0.1 to 1.5 s", Masters.pauses),
    "busy-loops": ("Busy loops run beside the servers", Masters.busy_loops),
    "bursts": ("A tenant sends bursts of large writes", Masters.bursts),
    "patterns": ("A CRD has a costly pattern", Masters.patterns),
    "webhook": ("A fail-open webhook is silent", Masters.silent_webhook),
    "kills": ("Members are killed under a counter", Masters.killed_members),
    "timeouts": ("50 patches have a timeout of 0.3 s", Masters.timed_out_patches),
}


def measure(is_tern: bool, names: list[str], extent: Any) -> Iterator[tuple[str, Outcome]]:
    """`extent` has the options of slowness.py. The conditions share one cluster."""
    with machine_clusters.initialized() if is_tern else machine_clusters.upstream() as cluster:
        masters = Masters(cluster, is_tern, extent)
        for title, condition in (CONDITIONS[name] for name in names):
            yield title, masters.measure(condition)
