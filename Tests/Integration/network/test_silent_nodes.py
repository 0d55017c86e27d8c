"""Traffic leaves a node that falls silent, and nothing is broken that has nowhere better to go."""

import contextlib
import socket
import time
from pathlib import Path

import pytest

import echo_service
import node_faults
import outages
from applications import installation, schedule, testbed, trial
from echo_application import FLAGS, Application
from echo_service import ask
from polling import eventually
from routed_cluster import RoutedCluster
from silent_nodes import ADDRESSES, check_loss, lengthen_leases, peers

pytestmark = [pytest.mark.real_nodes, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def shared():
    with RoutedCluster(ADDRESSES, FLAGS) as cluster:
        lengthen_leases(cluster)
        yield Application(cluster)


@pytest.fixture
def app(shared):
    shared.wait_until_calm()
    return shared


def reach_only_endpoint(app, headless=False):
    """Creates the Service `single` for the pod on node-1, and returns a connection through it."""
    app.cluster.kubectl(f"label --overwrite pod {app.pods['node-1'].name} single=pod")
    manifest = echo_service.manifest("single", "single: pod", "clusterIP: None" if headless else "")
    app.cluster.kubectl("create --validate=false -f -", stdin=manifest)
    pod_ip, slices = (
        app.pods["node-1"].addresses[0],
        "get endpointslices -l kubernetes.io/service-name=single",
    )
    eventually(lambda: pod_ip in app.cluster.kubectl(slices), 30, "the Service has its endpoint")
    address = pod_ip if headless else app.cluster.get("service single")["spec"]["clusterIP"]
    return app.reach(app.pods["master-1"].network, address, "node-1")


def wait_for_renewals(app, machine, count):
    times = set()

    def has_renewed():
        times.add(app.cluster.get(f"lease {machine} --namespace kube-node-lease")["spec"]["renewTime"])
        return len(times) > count

    eventually(has_renewed, 120, f"{machine} renews its Lease {count} times", interval=0.4)


@pytest.mark.parametrize("victim", ["node-1", "node-2"])
def test_traffic_leaves_a_silent_node_and_only_connections_through_services_are_reset(app, victim):
    check_loss(app, victim)


def test_the_address_of_a_silent_holder_moves_and_resets_its_clients_when_they_send(app):
    app.cluster.kubectl("cordon master-1")
    eventually(lambda: app.holder() == "node-1", 30, "node-1 holds the address")
    app.cluster.kubectl("uncordon master-1")
    clients = [app.reach(app.outside, app.public_ip, machine) for machine in ADDRESSES]

    with app.hosts.cut_off("node-1"):
        app.reach(app.outside, app.public_ip, "node-2")

        assert app.holder() == "master-1"
        for client in clients:
            with pytest.raises(ConnectionResetError):
                ask(client, 10)


def test_a_pause_breaks_no_connection(app):
    # The flows are idle during the pause, and the kernel would forget them after 30 s.
    with app.cluster.networks["node-1"].entered():
        Path("/proc/sys/net/netfilter/nf_conntrack_udp_timeout").write_text("600")
    network, addresses = app.pods["node-1"].network, (app.cluster_ip, app.pods["node-2"].addresses[0])
    clients = [app.reach(network, address, "node-2") for address in addresses]
    clients += [app.reach(network, app.cluster_ip, "node-2", socket.SOCK_DGRAM) for _ in range(3)]

    node_faults.pause(app.hosts, "node-2")

    app.wait_until_calm()
    assert {ask(client) for client in clients} == {"node-2"}


@pytest.mark.slow
@pytest.mark.parametrize("headless", [False, True])
def test_the_last_endpoint_of_a_service_keeps_its_connections(app, headless):
    client = reach_only_endpoint(app, headless)

    with app.hosts.cut_off("node-1"):
        eventually(lambda: app.silent() == {"node-1": "lost"}, 30, "node-1 is lost")
        with pytest.raises(TimeoutError):
            ask(client, 2)

    client.settimeout(60)
    assert client.recv(100) == b"node-1"
    app.cluster.kubectl("delete service single")


@pytest.mark.slow
def test_one_nodes_word_takes_nobody_out(app):
    with node_faults.dropping(app.hosts, "node-2", f"ip saddr {ADDRESSES['node-1']}"):
        eventually(lambda: app.reports()["node-2"] == "node-1=lost", 30, "node-2 reports node-1")

        assert app.silent() == {}


@pytest.mark.slow
def test_a_node_that_misses_pings_but_renews_its_lease_is_only_avoided(app):
    # On a busy machine the kubelet may see its label too late, and is then rightly lost until it renews.
    # A Service's only endpoint keeps its connections meanwhile, so the others are added after the renewals.
    client = reach_only_endpoint(app)

    with node_faults.dropping(app.hosts, "node-1", "meta l4proto icmp drop; tcp dport 10250"):
        eventually(lambda: list(app.reports().values()).count("node-1=lost") == 2, 30, "both report node-1")
        wait_for_renewals(app, "node-1", 5)
        eventually(lambda: app.silent() == {"node-1": "avoided"}, 30, "the renewals have counted")
        app.cluster.kubectl("set selector service single app=web")
        app.reach(app.pods["master-1"].network, client.getpeername()[0], "node-2")
        wait_for_renewals(app, "node-1", 10)

        assert app.silent() == {"node-1": "avoided"} and ask(client) == "node-1"
    app.cluster.kubectl("delete service single")


@pytest.mark.slow
def test_a_server_learns_of_a_reset_although_its_client_admits_nothing(app):
    network, earlier = app.pods["node-2"].network, peers(app, "node-1")
    client = app.reach(network, app.cluster_ip, "node-1")
    (served,) = peers(app, "node-1") - earlier

    with contextlib.ExitStack() as faults:
        with app.hosts.paused("node-1"):
            client.settimeout(30)
            with pytest.raises(ConnectionResetError):
                client.recv(1)
            to_client = f"ip daddr {app.pods['node-2'].addresses[0]}"
            faults.enter_context(node_faults.dropping(app.hosts, "node-2", to_client, "forward"))

        eventually(lambda: served not in peers(app, "node-1"), 60, "the server has given up its end")


def test_a_node_without_icmp_stays_in_use_and_its_loss_is_noticed(app):
    client = app.reach(app.pods["node-2"].network, app.cluster_ip, "node-1")

    with node_faults.dropping(app.hosts, "node-1", "meta l4proto icmp"):
        time.sleep(3)

        assert app.silent() == {} and ask(client) == "node-1"
        with app.hosts.cut_off("node-1"):
            eventually(lambda: app.silent() == {"node-1": "lost"}, 30, "node-1 is lost")


@pytest.mark.slow
def test_a_node_whose_firewall_drops_all_pings_refutes_its_neighbors(app):
    with node_faults.dropping(app.hosts, "node-1", "icmp type echo-request drop; tcp dport 10250", "input"):
        eventually(lambda: app.reports()["node-1"] == "master-1=heard,node-2=heard", 30, "node-1 refutes")

        eventually(lambda: not app.silent(), 30, "no node is avoided")
        app.reach(app.pods["node-2"].network, app.cluster_ip, "node-1")


def test_nodes_that_lose_the_api_for_longer_than_the_cut_serve_on(app):
    outages.assert_nodes_serve_without_the_api(app, seconds=3)


def test_losing_all_masters_changes_no_traffic_between_nodes(app):
    client = app.reach(app.pods["node-1"].network, app.cluster_ip, "node-2")

    with app.hosts.cut_off("master-1"):
        time.sleep(5)
        app.reach(app.pods["node-1"].network, app.cluster_ip, "node-2")

    app.wait_until_calm()
    assert ask(client) == "node-2"


@pytest.mark.skipif(not testbed.PACKAGES.exists(), reason="needs Redis, which `scripts/setup test` unpacks")
def test_a_short_outage_of_its_primary_only_delays_redis(app, request):
    """The short form of scripts/application-faults. Load can add late requests, so they have no bound."""
    machines = testbed.Testbed(app.cluster, ["node-1", "node-2"])
    redis = installation.Installation(machines, "sentinel", machines.victims)
    request.addfinalizer(redis.remove)
    outage = schedule.Fault(schedule.Kind.OUTAGE, 6, "node-1")

    outcome = trial.play(machines, [redis], outage, recovery_timeout=120)["sentinel"]

    (writes,) = outcome.traffic
    assert (outcome.problem, outcome.lost_commits, outcome.replaced_pods) == ("", 0, [])
    assert (outcome.broken_connections, writes.errors) == (0, 0)
    assert writes.served and writes.late
