"""What clients must see when a node falls silent, whether or not pod traffic is encrypted."""

import socket
from pathlib import Path

import pytest

from echo_application import Application
from echo_service import ask, connect
from polling import eventually
from routed_cluster import RoutedCluster

# node-2 is reached through the tunnel.
ADDRESSES = {"master-1": "10.0.0.11", "node-1": "10.0.0.21", "node-2": "10.0.1.22"}


def lengthen_leases(cluster: RoutedCluster) -> None:
    # With Leases of five minutes, no node becomes unready, so only pings can explain what happens.
    setting = "arguments: {node: [--kubelet-arg=--node-lease-duration=300s]}"
    cluster.hosts.run(cluster.nodes, f"echo '{setting}' >>/etc/tern/machine.yaml; systemctl restart tern")


def peers(app: Application, machine: str) -> set[str]:
    """The remote addresses of the connections that are established in the machine's pod."""
    with app.pods[machine].network.entered():
        rows = [line.split() for line in Path("/proc/thread-self/net/tcp6").read_text().splitlines()]
    return {row[2] for row in rows if row[3] == "01"}


def check_loss(app: Application, victim: str) -> None:
    """Cuts the node off. Traffic leaves it, and only connections through Services are reset."""
    earlier = peers(app, victim)
    pod, lost_ip = app.pods["master-1"], app.pods[victim].addresses[0]
    networks = pod.network, app.cluster.networks["master-1"]
    idle = [app.reach(network, app.cluster_ip, victim) for network in networks]
    if app.holder() != victim:
        idle.append(app.reach(app.outside, app.public_ip, victim))
    served = peers(app, victim) - earlier
    assert len(served) == len(idle)
    direct = [app.reach(network, lost_ip, victim) for network in networks]
    (survivor,) = set(app.cluster.nodes) - {victim}
    unaffected = app.reach(pod.network, app.cluster_ip, survivor)
    flow = app.reach(pod.network, app.cluster_ip, victim, socket.SOCK_DGRAM)

    with app.hosts.cut_off(victim):
        for client in idle:
            client.settimeout(30)
            with pytest.raises(ConnectionResetError):
                client.recv(1)

        assert app.silent() == {victim: "lost"} and victim in app.cluster.ready_nodes()
        assert ask(unaffected) == survivor
        eventually(lambda: ask(flow, 1), 30, "the UDP flow has moved", ignoring=(TimeoutError,))
        for _ in range(30):
            with connect(pod.network, app.cluster_ip) as client:
                assert ask(client) != victim
        names = app.cluster.kubectl(f"exec {pod.name} -- nslookup -type=a headless.default.svc.cluster.local")
        assert lost_ip not in names.split() and pod.addresses[0] in names.split()

    eventually(lambda: not served & peers(app, victim), 60, "the server has given up its ends too")
    assert [ask(client) for client in direct] == [victim, victim]
