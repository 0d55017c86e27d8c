"""Pods leave an API server that is silent or unfit, and the server steps aside."""

import contextlib
import http.client
import json
import os
import shutil
import signal
import ssl

import pytest

from barrier import DELAY
from cluster import Cluster, free_ports
from kube import Kube, Replica, administrator
from polling import eventually
from proxy_node import GATEWAY, NODE, Namespace, ProxyNode
from upstream import Client

pytestmark = [
    pytest.mark.tern,
    pytest.mark.skipif(
        os.geteuid() != 0 or not (shutil.which("nft") and shutil.which("ip")), reason="needs root, nft and ip"
    ),
]

SERVICE = ("10.96.0.1", 443)
SLICE = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"
CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
# The second server reaches the store by this address, so that a rule can single out its packets.
STORE_ALIAS = "127.0.0.2"


class Servers:
    """Two API servers on addresses of the node. The node's own, on its loopback interface, is no endpoint."""

    def __init__(self, net):
        self.net, self.kube, self.directory = net, net.kube, net.kube.directory
        self.context = administrator(net.kube.credentials)
        self.context.check_hostname = False
        (self.port,) = free_ports(1)
        self.first, self.second = Replica(self, "first", self.port), Replica(self, "second", self.port)
        self.first.address, self.second.address = NODE, GATEWAY
        self.filter("alias", "nat", "-100", f"ip daddr {STORE_ALIAS} dnat ip to 127.0.0.1")
        for server in (self.first, self.second):
            with net.node.entered():
                server.start()
            net.closing.callback(server.kill)

    def command(self, server):
        command = self.kube.command(server)
        command[command.index("--bind-address") + 1] = server.address
        if server is self.second:
            command[command.index("--etcd-servers") + 1] = self.kube.masters.endpoints.replace(
                "127.0.0.1", STORE_ALIAS
            )
        return [*command, f"--advertise-address={server.address}", "--no-controllers"]

    def filter(self, name, kind, priority, rule):
        chain = f"chain output {{ type {kind} hook output priority {priority}; {rule}; }}"
        self.net.node.run("nft", "-f", "-", input=f"table inet {name} {{ {chain}\n}}\n")

    @contextlib.contextmanager
    def dropping(self, packets, table="fault"):
        self.filter(table, "filter", "-300", f"{packets} drop")
        try:
            yield
        finally:
            self.net.node.run("nft", "delete", "table", "inet", table)

    def request(self, server, path):
        """A pod's request to a server, or through the Service. Returns the response."""
        target = (server.address, self.port) if server else SERVICE
        connection = http.client.HTTPConnection(*target)
        connection.sock = self.context.wrap_socket(self.net.a.connect(*target, timeout=60))
        connection.request("GET", path, headers={"Connection": "close"})
        return connection.getresponse()

    def watch(self, server=None):
        response = self.request(server, CONFIG_MAPS + "?watch=1&fieldSelector=metadata.name=none")
        assert response.status == 200
        return response

    def watch_at(self, server):
        """A watch through the Service that has reached this server."""

        def attempt():
            watch = self.watch()
            sockets = self.net.node.run("ss", "-Htn", "src", f"{server.address}:{self.port}")
            port = watch.fp.raw._sock.getsockname()[1]
            return watch if any(word.endswith(f":{port}") for word in sockets.split()) else watch.close()

        return eventually(attempt, 60, f"the Service leads to {server.name}", ignoring=(OSError,))

    def metrics(self, server):
        return self.request(server, "/metrics").read().decode()

    def endpoints(self):
        found = self.net.api.send("GET", SLICE)["body"]
        return {each["addresses"][0] for each in found.get("endpoints") or []}

    def settle(self):
        def is_settled():
            pages = [self.metrics(server) for server in (self.first, self.second)]
            wanted = ("tern_apiserver_failure_timeout_seconds{", "tern_apiserver_fit 1")
            return (
                all(text in page for page in pages for text in wanted)
                and all(self.request(s, "/readyz").status == 200 for s in (self.first, self.second))
                and self.endpoints() == {NODE, GATEWAY}
            )

        eventually(is_settled, 90, self.second.log_tail, ignoring=(OSError,))


@pytest.fixture(scope="module")
def servers():
    with ProxyNode() as net:
        # Each server that starts writes its own address into admin.conf, and the proxy follows its file.
        net.kube.kubeconfig = shutil.copy(net.kube.kubeconfig, net.kube.directory / "proxy.conf")
        servers = Servers(net)
        net.start_proxy("nftables")
        yield servers


def test_a_frozen_server_leaves_the_service_and_its_idle_watches_are_reset(servers):
    servers.settle()
    watch = servers.watch_at(servers.second)

    servers.second.signal(signal.SIGSTOP)
    try:
        with pytest.raises((ConnectionResetError, ssl.SSLEOFError, http.client.IncompleteRead)):
            watch.read()
        assert servers.endpoints() == {NODE}
        assert {servers.request(None, "/version").status for _ in range(10)} == {200}
    finally:
        servers.second.signal(signal.SIGCONT)

    servers.settle()


@pytest.mark.slow
def test_a_paused_server_leaves_the_service_and_keeps_its_watches(servers):
    servers.settle()
    watch = servers.watch_at(servers.second)

    servers.second.signal(signal.SIGSTOP)
    try:
        eventually(lambda: servers.endpoints() == {NODE})
    finally:
        servers.second.signal(signal.SIGCONT)
    servers.settle()
    servers.net.api.done("POST", CONFIG_MAPS, {"metadata": {"name": "none"}})
    servers.net.api.done("DELETE", CONFIG_MAPS + "/none")

    assert [json.loads(watch.readline())["type"] for _ in range(2)] == ["ADDED", "DELETED"]


def test_a_server_whose_connections_to_the_store_hang_steps_aside_until_they_work(servers):
    servers.settle()
    watch = servers.watch(servers.second)

    with servers.dropping(f"ip daddr {STORE_ALIAS} meta l4proto tcp"):
        assert watch.read() == b""
        assert servers.request(servers.second, "/readyz/fitness").status == 500
        assert servers.request(servers.second, CONFIG_MAPS + "?watch=1&resourceVersion=0").status == 503
        eventually(lambda: servers.endpoints() == {NODE})

    servers.settle()
    servers.watch_at(servers.second).close()


# Not `slow`, because those tests get the release build, which ignores the delay.
def test_a_server_whose_caches_lag_steps_aside(servers):
    def restart(environment):
        servers.second.kill()
        servers.second.environment = environment
        with servers.net.node.entered():
            servers.second.start()

    def is_aside():
        servers.net.api.done("POST", CONFIG_MAPS, {"metadata": {"generateName": "change-"}})
        return servers.request(servers.second, "/readyz/fitness").status == 500

    servers.settle()

    restart({DELAY: "3000"})
    try:
        eventually(is_aside, 90, servers.second.log_tail, interval=0.5, ignoring=(OSError,))
        eventually(lambda: servers.endpoints() == {NODE})
        assert "a watch cache lags" in servers.second.log.read_text()

        # It is better than no server at all.
        servers.first.signal(signal.SIGSTOP)
        eventually(lambda: servers.endpoints() == {GATEWAY})
        servers.watch(servers.second).close()

        servers.first.signal(signal.SIGCONT)
        eventually(lambda: is_aside() and servers.endpoints() == {NODE}, interval=0.5)
    finally:
        servers.first.signal(signal.SIGCONT)
        restart({})


@pytest.mark.slow
def test_servers_that_cannot_ping_each_other_both_stay(servers):
    servers.settle()

    def reports():
        return sum(
            s.log.read_text().count("pods now use the others") for s in (servers.first, servers.second)
        )

    before = reports()
    # The second server is fit, and so it returns.
    with servers.dropping(f"udp dport {servers.port} ip daddr {GATEWAY}"):
        eventually(lambda: reports() > before)
        eventually(lambda: servers.endpoints() == {NODE, GATEWAY})
        servers.watch(servers.second).close()

        # It also returns after it has really been unfit.
        with servers.dropping(f"ip daddr {STORE_ALIAS} meta l4proto tcp", "outage"):
            eventually(lambda: servers.request(servers.second, "/readyz/fitness").status == 500)
        eventually(lambda: servers.request(servers.second, "/readyz/fitness").status == 200)

    servers.settle()


@pytest.mark.slow
def test_servers_that_all_lose_the_store_keep_their_watches(servers):
    servers.settle()
    watches = [servers.request(s, CONFIG_MAPS + "?watch=1") for s in (servers.first, servers.second)]
    (member,) = servers.kube.masters.members

    member.signal(signal.SIGSTOP)
    try:
        for server in (servers.first, servers.second):
            eventually(lambda server=server: servers.request(server, "/readyz/etcd").status == 500, 60)
    finally:
        member.signal(signal.SIGCONT)
    servers.settle()
    servers.net.api.done("POST", CONFIG_MAPS, {"metadata": {"name": "after"}})

    for watch in watches:
        assert any(json.loads(line)["object"]["metadata"]["name"] == "after" for line in watch)


@pytest.mark.slow
def test_a_server_leaves_a_member_that_responds_only_to_pings():
    namespace = Namespace()
    with namespace.entered(), Cluster(size=3) as masters, Kube(masters=masters) as kube:
        (server,), member = kube.replicas, masters.members[0]
        rule = f"chain input {{ type filter hook input priority 0; tcp dport {member.client} drop; }}"

        namespace.run("nft", "-f", "-", input=f"table inet fault {{ {rule}\n}}\n")

        eventually(lambda: "does not respond to reads" in server.log_tail(1000))
        api = Client(server)
        api.done("POST", CONFIG_MAPS, {"metadata": {"name": "after"}})
        server.barrier()
        assert api.read(CONFIG_MAPS + "/after?resourceVersion=0")["metadata"]["name"] == "after"
    os.close(namespace.descriptor)
