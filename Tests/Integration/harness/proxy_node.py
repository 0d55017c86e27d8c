"""A node for a service proxy, made of network namespaces that nothing else can reach. It needs root.

    outside ---- node ---- bridge ---- pods a and b
    172.30.0.2   172.30.0.1            10.244.1.2 and 10.244.1.3

`outside` is a client beyond the cluster, and also holds the endpoint `remote`, which stands for another
node's pod. The API server listens on the node's loopback interface.
"""

import contextlib
import ctypes
import json
import os
import pathlib
import socket
import subprocess
import threading

from cluster import tern_binary
from control_plane import Process
from kube import Kube
from polling import eventually
from upstream import Client, binary

LIBC, CLONE_NEWNET = ctypes.CDLL(None, use_errno=True), 0x40000000
NODE, NODE_V6, OUTSIDE, GATEWAY = "172.30.0.1", "fd00:30::1", "172.30.0.2", "10.244.1.1"
ADDRESSES = {
    "IPv4": {"a": "10.244.1.2", "b": "10.244.1.3", "remote": "10.244.2.2", "host": NODE},
    "IPv6": {"a": "fd00:244:1::2", "b": "fd00:244:1::3", "remote": "fd00:244:2::2", "host": NODE_V6},
}
POD_RANGES = "10.244.0.0/16,fd00:244::/32"
PORT = 8080
SERVICES = "/api/v1/namespaces/default/services"
SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
REFUSED, SILENT = "refused", "silent"


def checked(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextlib.contextmanager
def returning():
    """Puts this thread back into its network namespace."""
    with open("/proc/thread-self/ns/net") as home:
        try:
            yield
        finally:
            checked(LIBC.setns(home.fileno(), CLONE_NEWNET))


class Namespace:
    """It has no name, and goes with its last socket and process."""

    def __init__(self, existing=None):
        with returning():
            checked(0 if existing else LIBC.unshare(CLONE_NEWNET))
            self.descriptor = os.open(existing or "/proc/thread-self/ns/net", os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.descriptor}"
        self.set("ipv6/conf/default/accept_dad", 0)
        self.ip("link set lo up")

    @contextlib.contextmanager
    def entered(self):
        """Sockets and processes that this thread makes meanwhile stay in the namespace."""
        with returning():
            checked(LIBC.setns(self.descriptor, CLONE_NEWNET))
            yield

    def run(self, *command, input=None):
        with self.entered():
            done = subprocess.run(command, input=input, capture_output=True, text=True)
        assert done.returncode == 0, f"{command}: {done.stderr}"
        return done.stdout

    def ip(self, *commands):
        self.run("ip", "-batch", "-", input="\n".join(commands) + "\n")

    def set(self, name, value):
        with self.entered():
            pathlib.Path("/proc/sys/net", name).write_text(str(value))

    def socket(self, address, protocol="TCP"):
        with self.entered():
            return socket.socket(
                socket.AF_INET6 if ":" in address else socket.AF_INET,
                socket.SOCK_STREAM if protocol == "TCP" else socket.SOCK_DGRAM,
            )

    def connect(self, address, port, protocol="TCP", source=None, timeout=5):
        connection = self.socket(address, protocol)
        try:
            connection.settimeout(timeout)
            if source:
                connection.bind((source, 0))
            connection.connect((address, port))
        except BaseException:
            connection.close()
            raise
        return connection

    def ask(self, address, port=80, protocol="TCP", source=None, timeout=5):
        """Who answers a new connection and which client it sees, or REFUSED or SILENT and None."""
        try:
            with self.connect(address, port, protocol, source, timeout) as connection:
                return exchange(connection)
        # A listener that closes resets the connections in its queue, at times before `connect` has returned.
        except (ConnectionRefusedError, ConnectionResetError):
            return REFUSED, None
        except TimeoutError:
            return SILENT, None

    def get(self, address, port, path):
        """The status and the body of an HTTP response, or 0 if there is none."""
        try:
            with self.connect(address, port) as connection, connection.makefile("rb") as stream:
                connection.sendall(f"GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n".encode())
                head, _, body = stream.read().decode().partition("\r\n\r\n")
                return int(head.split()[1]) if head else 0, body
        except ConnectionError:
            return 0, ""


def reaches_loopback(node, link="probe"):
    """Whether a new neighbor's datagram to a loopback address gets in, with `route_localnet` on."""
    neighbor = Namespace()
    with contextlib.ExitStack() as stack:
        stack.callback(os.close, neighbor.descriptor)
        node.ip(f"link add {link} type veth peer name eth0 netns {neighbor.path}")
        stack.callback(node.ip, f"link delete {link}")
        node.ip(f"address add 198.51.100.1/24 dev {link}", f"link set {link} up")
        node.set(f"ipv4/conf/{link}/route_localnet", 1)
        neighbor.set("ipv4/conf/eth0/route_localnet", 1)
        neighbor.ip("address delete 127.0.0.1/8 dev lo", "address add 198.51.100.2/24 dev eth0")
        neighbor.ip("link set eth0 up", "route add default via 198.51.100.1")
        server, client = (stack.enter_context(each.socket("", "UDP")) for each in (node, neighbor))
        server.bind(("", 0))
        server.settimeout(30)
        # They take the same path, so the second arrives first only if the first was dropped.
        for address in ("127.0.0.1", "198.51.100.1"):
            client.sendto(address.encode(), (address, server.getsockname()[1]))
        return server.recv(100) == b"127.0.0.1"


def exchange(connection):
    """One request on an open connection, with the result of `Namespace.ask`."""
    try:
        connection.send(b"?")
        return tuple(connection.recv(100).decode().split()) or (REFUSED, None)
    except ConnectionError:
        return REFUSED, None
    except (TimeoutError, PermissionError):
        return SILENT, None


class Server:
    """Answers each request, over TCP and UDP, with its name and the client's address."""

    def __init__(self, namespace, name, address):
        self.name, self.sockets = name, []
        for protocol, serve in (("TCP", self.accept), ("UDP", self.answer_datagrams)):
            listener = namespace.socket(address, protocol)
            listener.bind((address, PORT))
            if protocol == "TCP":
                listener.listen(128)
            self.sockets.append(listener)
            threading.Thread(target=serve, args=[listener], daemon=True).start()

    def accept(self, listener):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.answer, args=listener.accept(), daemon=True).start()

    def answer(self, connection, client):
        with connection, contextlib.suppress(OSError):
            while connection.recv(1):
                connection.sendall(f"{self.name} {client[0]}".encode())

    def answer_datagrams(self, listener):
        with contextlib.suppress(OSError):
            while client := listener.recvfrom(100)[1]:
                listener.sendto(f"{self.name} {client[0]}".encode(), client)

    def close(self):
        for listener in self.sockets:
            # This wakes its thread, although it fails for UDP.
            with contextlib.suppress(OSError):
                listener.shutdown(socket.SHUT_RDWR)
            listener.close()


def endpoint(name, family="IPv4", hints=None, **conditions):
    return {
        "addresses": [ADDRESSES[family][name]],
        "nodeName": "other" if name == "remote" else "node",
        "conditions": conditions,
        "hints": hints,
    }


def service(name, labels=None, **spec):
    ports = [{"name": p.lower(), "protocol": p, "port": 80} for p in spec.pop("protocols", ["TCP", "UDP"])]
    return {"metadata": {"name": name, "labels": labels}, "spec": {"ports": ports, **spec}}


def endpoint_slice(name, endpoints, family="IPv4"):
    """An endpoint is given by its name or in full."""
    return {
        "metadata": {"name": f"{name}-{family.lower()}", "labels": {"kubernetes.io/service-name": name}},
        "addressType": family,
        "ports": [{"name": p.lower(), "protocol": p, "port": PORT} for p in ("TCP", "UDP")],
        "endpoints": [endpoint(e, family) if isinstance(e, str) else e for e in endpoints],
    }


class ProxyNode:
    def __init__(self):
        self.closing = contextlib.ExitStack()
        self.node, self.outside, self.a, self.b = (self.namespace() for _ in range(4))
        self.proxy = None

    def namespace(self):
        namespace = Namespace()
        self.closing.callback(os.close, namespace.descriptor)
        return namespace

    def __enter__(self):
        with self.closing as closing:
            self.link()
            holders = {"a": self.a, "b": self.b, "remote": self.outside, "host": self.node}
            for addresses in ADDRESSES.values():
                for name, address in addresses.items():
                    closing.callback(Server(holders[name], name, address).close)
            with self.node.entered():
                self.kube = closing.enter_context(
                    Kube(options=["--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112"])
                )
            self.api = self.client()
            self.api.done(
                "POST",
                "/api/v1/nodes",
                {
                    "metadata": {"name": "node", "labels": {"topology.kubernetes.io/zone": "here"}},
                    "status": {"addresses": [{"type": "InternalIP", "address": a} for a in (NODE, NODE_V6)]},
                },
            )
            closing.callback(self.kill_proxy)
            self.closing = closing.pop_all()
        return self

    def __exit__(self, *_):
        self.closing.close()

    def client(self):
        """A client of the API server that also reconnects inside the node."""
        client = Client(self.kube.replicas[0])
        connect = client.connection.connect

        def connect_inside():
            with self.node.entered():
                connect()

        client.connection.connect = connect_inside
        return client

    def link(self):
        self.node.set("ipv4/ip_forward", 1)
        self.node.set("ipv6/conf/all/forwarding", 1)
        self.node.set("ipv4/icmp_ratelimit", 0)
        self.node.ip(
            "link add bridge0 type bridge mcast_snooping 0",
            f"address add {GATEWAY}/24 dev bridge0",
            "address add fd00:244:1::1/64 dev bridge0 nodad",
            "link set bridge0 up",
            f"link add uplink type veth peer name eth0 netns {self.outside.path}",
            f"address add {NODE}/24 dev uplink",
            f"address add {NODE_V6}/64 dev uplink nodad",
            "link set uplink up",
            f"route add default via {OUTSIDE}",
            "route add ::/0 via fd00:30::2",
        )
        self.outside.ip(
            f"address add {OUTSIDE}/24 dev eth0",
            "address add 172.30.0.3/24 dev eth0",
            "address add fd00:30::2/64 dev eth0 nodad",
            "link set eth0 up",
            *(f"address add {addresses['remote']} dev lo" for addresses in ADDRESSES.values()),
            f"route add default via {NODE}",
            f"route add ::/0 via {NODE_V6}",
        )
        for name, pod in (("a", self.a), ("b", self.b)):
            self.node.ip(
                f"link add pod-{name} type veth peer name eth0 netns {pod.path}",
                f"link set pod-{name} master bridge0 up",
                f"link set pod-{name} type bridge_slave hairpin on",
            )
            pod.ip(
                f"address add {ADDRESSES['IPv4'][name]}/24 dev eth0",
                f"address add {ADDRESSES['IPv6'][name]}/64 dev eth0 nodad",
                "link set eth0 up",
                f"route add default via {GATEWAY}",
                "route add ::/0 via fd00:244:1::1",
            )

    # The proxy

    def start_proxy(self, system, *options, wait=True, wrapper=()):
        """`system` is nftables or userspace for Tern's modes, auto for Tern's choice, or upstream."""
        if system == "upstream":
            command = [binary("kube-proxy"), "--config", self.upstream_configuration()]
        else:
            command = [
                tern_binary(),
                "proxy",
                "--kubeconfig",
                self.kube.kubeconfig,
                "--hostname-override=node",
                f"--cluster-cidr={POD_RANGES}",
                f"--proxy-mode={system}",
            ]
        self.proxy = Process(self.kube.directory, f"proxy-{system}", [*wrapper, *command, *options])
        with self.node.entered():
            self.proxy.start()
        if wait:
            self.until(
                lambda: self.node.get("127.0.0.1", 10256, "/healthz")[0] == 200, "the proxy is healthy"
            )

    def upstream_configuration(self):
        """It changes no setting of the machine, and does not hold changes back."""
        path = self.kube.directory / "kube-proxy.json"
        path.write_text(
            json.dumps(
                {
                    "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
                    "kind": "KubeProxyConfiguration",
                    "mode": "nftables",
                    "clientConnection": {"kubeconfig": str(self.kube.kubeconfig)},
                    "hostnameOverride": "node",
                    "clusterCIDR": POD_RANGES,
                    "oomScoreAdj": 0,
                    "nftables": {"minSyncPeriod": "1ms"},
                    "conntrack": {
                        "maxPerCore": 0,
                        "tcpEstablishedTimeout": "0s",
                        "tcpCloseWaitTimeout": "0s",
                    },
                }
            )
        )
        return path

    def kill_proxy(self):
        if self.proxy:
            self.proxy.kill()
        self.proxy = None

    def until(self, condition, what, timeout=30):
        def is_met():
            assert self.proxy.is_running, self.proxy.log_tail()
            return condition()

        return eventually(is_met, timeout, lambda: f"{what}\n{self.proxy.log_tail()}", interval=0.01)

    # Services

    def create(self, name, endpoints, **spec):
        """Returns the Service's spec."""
        created = self.api.done("POST", SERVICES, service(name, **spec))["spec"]
        for family in created["ipFamilies"]:
            self.api.done("POST", SLICES, endpoint_slice(name, endpoints, family))
        return created

    def set_endpoints(self, name, *endpoints):
        self.api.done("PATCH", f"{SLICES}/{name}-ipv4", endpoint_slice(name, endpoints))

    def set_ingress(self, name, *ingress):
        self.api.done(
            "PATCH", f"{SERVICES}/{name}/status", {"status": {"loadBalancer": {"ingress": ingress}}}
        )
