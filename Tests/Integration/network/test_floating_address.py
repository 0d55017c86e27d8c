"""`tern balance --floating` on three hosts that are namespaces, with the real units and a real store.

The clients and a stand-in for the API servers are in the namespace of the hosts' switch.
"""

import contextlib
import errno
import http.client
import http.server
import select
import socket
import ssl
import subprocess
import threading
import time

import pytest

from cluster import tern_binary
from namespace_hosts import Hosts, network_of
from polling import eventually
from steady_clients import Client

pytestmark = pytest.mark.tern

MASTERS = {f"master-{n}": f"10.0.0.1{n}" for n in (1, 2, 3)}
STORE = ",".join(f"{address}:2379" for address in MASTERS.values())
IPV4, IPV6 = "10.0.0.10", "fd00::10"


class Ready(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def do_POST(self):
        """Takes longer than the silence after which a balancer that drains closes a connection."""
        time.sleep(0.1)
        self.do_GET()

    def handle(self):
        with contextlib.suppress(OSError):
            super().handle()

    def log_message(self, *_):
        pass


class Balancers:
    def __init__(self, hosts, address):
        self.hosts, self.address = hosts, address

    def start(self, more=""):
        listen = f"[{self.address}]" if ":" in self.address else self.address
        flags = f"--floating --listen {listen}:8443 --servers 10.0.0.1:6443 --etcd-servers {STORE} {more}"
        script = f"echo 'TERN_BALANCER_FLAGS=\"{flags}\"' >/etc/tern/balancer.env"
        self.hosts.run(list(MASTERS), f"{script}\nsystemctl kill --signal=KILL tern-balancer")
        self.hosts.run(list(MASTERS), "systemctl start tern-balancer")

    def ip(self, host, *words):
        command = ["nsenter", f"--target={self.hosts.processes[host]}", "--net", "ip", *words]
        return subprocess.check_output(command, text=True, env=self.hosts.environment)

    def holders(self):
        return [host for host in MASTERS if self.ip(host, "address", "show", "to", self.address)]

    def log(self, host):
        return self.hosts.path(host, "/var/log/tern-balancer.log").read_text()

    def takeovers(self):
        return sum(self.log(host).count("holding the address") for host in MASTERS)

    def settled_holder(self):
        """Waits until one host has the address, and the last word of the others is that they stand by."""

        def holder():
            holders = self.holders()
            logs = [self.log(host) for host in MASTERS if host not in holders]
            are_waiting = all(log.rfind("standing by") > log.rfind("holding the address") for log in logs)
            return len(holders) == 1 and are_waiting and holders[0]

        return eventually(holder, what=self.holders)

    def signal(self, host, name):
        self.hosts.run([host], f"kill -{name} $(cat /run/tern-balancer.pid)")

    def connect(self):
        """Returns a connection that has served a request, and is now idle."""

        def attempt():
            context = ssl._create_unverified_context()
            connection = http.client.HTTPSConnection(self.address, 8443, context=context, timeout=2)
            with network_of(self.hosts.switch.pid):
                connection.request("GET", "/readyz")
            assert connection.getresponse().read() == b""
            return connection

        return eventually(attempt, ignoring=(OSError,))


def assert_is_reset(connection):
    with contextlib.closing(connection):
        assert select.select([connection.sock], [], [], 30)[0], "the client was not told"
        assert connection.sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == errno.ECONNRESET


@contextlib.contextmanager
def api_server(hosts):
    pem = hosts.directory / "server.pem"
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=api"
    subprocess.run([*request.split(), "-keyout", pem, "-out", pem], check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pem)
    with network_of(hosts.switch.pid):
        server = http.server.ThreadingHTTPServer(("10.0.0.1", 6443), Ready, bind_and_activate=False)
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    # Its own method would look the host's name up.
    server.socket.bind(server.server_address)
    server.server_activate()
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    with server:
        yield
        server.shutdown()


@pytest.fixture
def hosts():
    members = ", ".join(
        f'{{ name = "{name}", client = "{ip}:2379", peer = "{ip}:2380", metrics = "{ip}:2381" }}'
        for name, ip in MASTERS.items()
    )
    script = f"""
        apt install --no-install-recommends tern.deb
        printf '%s\\n' 'cluster = "test"' 'data-dir = "/var/lib/tern"' 'members = [{members}]' \\
          >/etc/tern/cluster.conf
        systemctl enable --now tern-master@$(hostname)
    """
    with Hosts(MASTERS) as hosts, api_server(hosts):
        hosts.configure(hosts.switch.pid, "address add fd00::1/64 dev br0 nodad")
        for name, process in hosts.processes.items():
            hosts.configure(process, f"address add fd00::1{name[-1]}/64 dev eth0 nodad")
        hosts.run(list(MASTERS), script)
        yield hosts
        # pytest shows this if the test has failed.
        for log in sorted(hosts.directory.glob("*/log/*.log")):
            print(f"--- {log}", *log.read_text().splitlines()[-15:], sep="\n")


@pytest.mark.real_nodes
@pytest.mark.parametrize("address", [IPV4, pytest.param(IPV6, marks=pytest.mark.slow)])
def test_a_holder_that_is_cut_off_is_replaced_and_its_idle_clients_are_reset(hosts, address):
    balancers = Balancers(hosts, address)
    balancers.start()
    first = balancers.settled_holder()
    neighbor = address.removesuffix("0")
    assert f"src {neighbor}{first[-1]} " in balancers.ip(first, "route", "get", neighbor)
    idle = balancers.connect()

    with hosts.cut_off(first):
        assert_is_reset(idle)
        balancers.connect().close()
        eventually(lambda: first not in balancers.holders())

    assert balancers.settled_holder() != first


@pytest.mark.real_nodes
@pytest.mark.slow
def test_the_holder_outlasts_the_return_of_its_own_address_and_a_new_mac_address(hosts):
    balancers = Balancers(hosts, IPV4)
    balancers.start()
    holder = balancers.settled_holder()
    own, mac = f"{MASTERS[holder]}/24 dev eth0", "02:00:00:00:00:99"

    # This is what systemd-networkd does when the carrier is lost and returns.
    hosts.run([holder], "echo 1 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries")
    hosts.run([holder], f"ip address del {own}; ip address add {own}")

    assert f"src {MASTERS[holder]} " in balancers.ip(holder, "route", "get", "10.0.0.1")
    balancers.connect().close()
    holder = balancers.settled_holder()

    hosts.run([holder], f"echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify; ip link set eth0 address {mac}")

    # Nobody uses this entry, so only an announcement changes it.
    neighbor = ["nsenter", f"--target={hosts.switch.pid}", "--net", "ip", "neighbor"]
    hosts.configure(hosts.switch.pid, f"neighbor replace {IPV4} dev br0 lladdr 02:00:00:00:00:01 nud stale")
    eventually(
        lambda: mac in subprocess.check_output([*neighbor, "show", IPV4], text=True, env=hosts.environment),
        30,
    )
    balancers.connect().close()


@pytest.mark.real_nodes
@pytest.mark.slow
def test_a_holder_that_stops_serves_its_own_machine_to_the_end(hosts):
    balancers = Balancers(hosts, IPV4)
    balancers.start()
    holder = balancers.settled_holder()
    # A connection that never ends its handshake keeps the handover going for 2.5 s.
    with network_of(hosts.switch.pid):
        idle = socket.create_connection((IPV4, 8443))
    request = f"curl --silent --insecure --max-time 20 --write-out '%{{http_code}}' https://{IPV4}:8443/"

    with idle:
        status = hosts.run([holder], f"kill $(cat /run/tern-balancer.pid); sleep 0.3; {request}")

    assert status == "200"


@pytest.mark.real_nodes
@pytest.mark.slow
@pytest.mark.parametrize("signal", ["TERM", "KILL", "STOP"])
def test_a_holder_whose_process_ends_or_freezes_loses_the_address(hosts, signal):
    balancers = Balancers(hosts, IPV4)
    balancers.start()
    first = balancers.settled_holder()
    idle = balancers.connect()

    balancers.signal(first, signal)

    if signal == "STOP":
        assert_is_reset(idle)
    idle.close()
    eventually(lambda: len(holders := balancers.holders()) == 1 and holders != [first])
    balancers.connect().close()
    cause = "is stopping" if signal == "TERM" else "is silent"
    assert any(f"{MASTERS[first]} {cause}" in balancers.log(host) for host in MASTERS)


@pytest.mark.real_nodes
@pytest.mark.slow
@pytest.mark.parametrize(("seconds", "flags"), [(1, ""), (4, "--reset-timeout 10s")])
def test_a_holder_that_is_cut_off_briefly_keeps_its_clients(hosts, seconds, flags):
    """The longer time outlasts its lease."""
    balancers = Balancers(hosts, IPV4)
    balancers.start(flags)
    first = balancers.settled_holder()
    kept = balancers.connect()
    kept.sock.settimeout(60)

    with hosts.cut_off(first):
        kept.request("POST", "/")
        time.sleep(seconds)

    assert kept.getresponse().status == 200
    assert balancers.holders() == [first]


class Writer(Client):
    """Repeats no request, and opens a new connection only when its last was closed."""

    def __init__(self, address):
        super().__init__(address)
        context = ssl._create_unverified_context()
        self.connection = http.client.HTTPSConnection(*address, context=context, timeout=30)

    def step(self):
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()
        self.connection.request("POST", "/", headers={"Padding": "x" * 100})
        self.connection.getresponse().read()


@pytest.mark.real_nodes
@pytest.mark.slow
def test_a_holder_that_is_stopped_fails_no_request(hosts):
    balancers = Balancers(hosts, IPV4)
    balancers.start()
    first = balancers.settled_holder()
    writers = [Writer((IPV4, 8443)) for _ in range(10)]

    def wait_until_served():
        before = [(writer, writer.successes) for writer in writers]
        eventually(lambda: all(writer.successes > count + 3 or writer.failures for writer, count in before))

    with network_of(hosts.switch.pid):
        for writer in writers:
            writer.start()
            hosts.stack.callback(writer.stopping.set)
    wait_until_served()

    hosts.run([first], "systemctl stop tern-balancer")

    wait_until_served()
    assert [failure for writer in writers for failure in writer.failures] == []
    assert first not in balancers.holders()


@pytest.mark.real_nodes
@pytest.mark.slow
@pytest.mark.parametrize("address", [IPV4, IPV6])
def test_without_a_quorum_the_last_master_responds_until_the_others_return(hosts, address):
    balancers = Balancers(hosts, address)
    balancers.start()
    first = balancers.settled_holder()
    second, last = (host for host in MASTERS if host != first)
    idle = balancers.connect()

    with hosts.cut_off(second), hosts.cut_off(first):
        assert_is_reset(idle)
        eventually(lambda: balancers.holders() == [last])
        balancers.connect().close()
        assert "the store is out of reach" in balancers.log(last)

    eventually(lambda: "the store responds again" in balancers.log(last))
    eventually(lambda: len(balancers.holders()) == 1)
    balancers.connect().close()


@pytest.mark.real_nodes
@pytest.mark.slow
def test_the_address_of_another_machine_is_not_taken(hosts):
    hosts.configure(hosts.switch.pid, f"address add {IPV4}/24 dev br0")
    balancers = Balancers(hosts, IPV4)

    balancers.start()

    eventually(lambda: all("another machine has the address" in balancers.log(host) for host in MASTERS))
    assert balancers.takeovers() == 0
    hosts.configure(hosts.switch.pid, f"address delete {IPV4}/24 dev br0")
    balancers.settled_holder()


@pytest.mark.real_nodes
@pytest.mark.parametrize(
    ("prefix", "flags", "status", "message"),
    [
        ("", "--listen 10.0.0.11:8443", 78, "is an address of this machine"),
        ("", "--listen 10.0.1.10:8443", 1, "is in no subnet of this machine"),
        ("", "--listen 10.0.0.10:8443 --interface lo", 1, "is in no subnet of lo"),
        ("", "--listen 0.0.0.0:8443", 64, "needs an IP address"),
        ("setpriv --bounding-set -net_raw", "--listen 10.0.0.10:8443", 78, "needs CAP_NET_ADMIN and"),
        ("setpriv --bounding-set -net_admin", "--listen 10.0.0.10:8443", 78, "needs CAP_NET_ADMIN and"),
    ],
)
def test_an_address_that_cannot_float_is_refused(prefix, flags, status, message):
    script = f"""
        PATH=$PATH:/usr/sbin:/sbin
        ip link add eth0 type veth peer other && ip address add 10.0.0.11/24 dev eth0
        {prefix} "$0" balance --floating {flags} --servers 10.0.0.11:6443 --etcd-servers {STORE}
    """
    command = ["unshare", "--net", "sh", "-c", script, tern_binary()]

    result = subprocess.run(command, capture_output=True, text=True, timeout=60)

    assert (result.returncode, message in result.stderr) == (status, True), result.stderr
