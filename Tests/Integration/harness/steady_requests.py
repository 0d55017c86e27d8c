"""Ordinary clients that use a cluster on `Hosts` without pause, while a test does something to it.

    service = deploy_service(hosts, "master-1")
    with steady_requests(hosts, ["master-1", "master-2"], node="node-1", service=service):
        hosts.run(["master-1"], "tern upgrade")

They speak HTTP/1.1 and HTTP/2, and repeat only what client-go repeats. A refused connection, a broken write
and any other error fail the test at the end of the block.
"""

import contextlib
from collections.abc import Iterator, Sequence
from pathlib import Path

from namespace_hosts import Hosts, network_of
from polling import eventually
from steady_clients import (
    Address,
    Client,
    Credentials,
    HTTP1Watcher,
    HTTP1Writer,
    HTTP2Writer,
    KubectlStream,
    ServiceClient,
)

ADMIN_KUBECONFIG = "/var/lib/tern/kubernetes/admin.conf"
FLOATING_ADDRESS = ("10.0.0.10", 8443)
KUBERNETES_SERVICE = ("10.96.0.1", 443)


def deploy_service(hosts: Hosts, master: str, replicas: int = 1) -> tuple[str, int]:
    """Runs the demo image as the Deployment `steady`, and returns the address of its Service."""
    script = f"""
        export KUBECONFIG={ADMIN_KUBECONFIG}
        kubectl create deployment steady --image=localhost/tern-demo --replicas={replicas}
        kubectl expose deployment steady --port=80 --target-port=8080
        kubectl rollout status deployment/steady --timeout=3m
        kubectl get service steady -o jsonpath='{{.spec.clusterIP}}'
    """
    return hosts.run([master], script).split()[-1], 80


def strict_clients(address: Address, kubeconfig: Path, token: str, count: int) -> list[Client]:
    """`count` writers and watchers of each protocol, and a watch of kubectl. They repeat nothing."""
    return [
        *(
            kind(address, Credentials([kubeconfig], token), is_strict=True)
            for kind in (HTTP1Writer, HTTP2Writer)
            for _ in range(count)
        ),
        *(HTTP1Watcher(address, Credentials([kubeconfig], token)) for _ in range(count)),
        KubectlStream(address, kubeconfig, "get configmaps --watch --output=name"),
    ]


def failures(clients: Sequence[Client]) -> str:
    return "\n".join(sorted(failure for client in clients for failure in client.failures)[:40])


def wait_until_served(clients: Sequence[Client]) -> None:
    before = [(client, client.successes) for client in clients]
    eventually(
        lambda: all(client.successes > count for client, count in before), 90, lambda: failures(clients)
    )


@contextlib.contextmanager
def running(placed: Sequence[tuple[int, Client]]) -> Iterator[list[Client]]:
    """Runs each client in the network of a process. Writers come before the watchers that need their events.

    The block begins once each client has been served, and ends once each has been served again.
    """
    clients = [client for _, client in placed]
    with contextlib.ExitStack() as stack:
        for process, client in placed:
            with network_of(process):
                client.start()
            stack.callback(client.join)
            stack.callback(client.stopping.set)
        # A new Service takes a moment to reach the node's proxy.
        wait_until_served(clients)
        for client in clients:
            client.successes, client.failures, client.slowest = 0, [], 0
        yield clients
        wait_until_served(clients)


@contextlib.contextmanager
def without_failure(placed: Sequence[tuple[int, Client]]) -> Iterator[list[Client]]:
    with running(placed) as clients:
        yield clients
    for client in clients:
        print(f"{client.name}: {client.successes} rounds, the slowest in {client.slowest:.2f} s")
    assert not failures(clients), f"requests have failed:\n{failures(clients)}"


def steady_requests(
    hosts: Hosts,
    masters: Sequence[str],
    *,
    api: Address | None = FLOATING_ADDRESS,
    node: str | None = None,
    service: Address | None = None,
    http2: bool = True,
) -> contextlib.AbstractContextManager[list[Client]]:
    """Uses `api` from outside the cluster, with the credentials of one of `masters`.

    From the network of `node`, which may be a master, it also uses the Service `kubernetes` and `service`.
    Releases before 0.4.0 can fail a write of HTTP/2 when they stop, so their tests turn off `http2`.
    """
    assert node or not service, "a Service is reached from a node"
    kubeconfigs = [hosts.path(master, ADMIN_KUBECONFIG) for master in masters]
    placed: list[tuple[int, Client]] = []
    for kind in (HTTP1Writer, HTTP2Writer) if http2 else (HTTP1Writer,):
        if api:
            placed.append((hosts.switch.pid, kind(api, Credentials(kubeconfigs))))
        if node:
            placed.append((hosts.processes[node], kind(KUBERNETES_SERVICE, Credentials(kubeconfigs))))
    if node and service:
        placed.append((hosts.processes[node], ServiceClient(service)))
    return without_failure(placed)
