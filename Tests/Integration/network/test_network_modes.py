"""IPv6, dual stack and other network plugins, under `tern up` and `tern init`."""

import json
import os

import pytest

from real_nodes import DEMO, RealCluster, wait_for
from routed_cluster import RoutedCluster, fetch

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(600)]

LEASE = 'lease-duration = "40s"\n'


def install_plugin(pod_range):
    """A script that does what an add-on does. Its plugin is the bridge plugin under another name."""
    ipam = {"type": "host-local", "subnet": pod_range, "routes": [{"dst": "0.0.0.0/0"}]}
    plugin = {"type": "other", "bridge": "other0", "isGateway": True, "ipMasq": False, "ipam": ipam}
    network = json.dumps({"cniVersion": "0.4.0", "name": "other", "plugins": [plugin]})
    return (
        'cp "$(ls /opt/cni/bin/bridge /usr/lib/cni/bridge 2>/dev/null | head -n 1)" /opt/cni/bin/other\n'
        f"mkdir -p /etc/cni/net.d && echo '{network}' >/etc/cni/net.d/20-other.conflist"
    )


def url(address, port=80):
    return f"http://[{address}]:{port}" if ":" in address else f"http://{address}:{port}"


def serve(cluster, node):
    """Returns the addresses of a new pod, its Service's cluster IPs, and those of its load balancer."""
    cluster.kubectl("run", "web", f"--image={DEMO}", "--overrides", json.dumps({"spec": {"nodeName": node}}))
    policy = json.dumps({"spec": {"ipFamilyPolicy": "PreferDualStack"}})
    cluster.kubectl(
        "expose", "pod/web", "--port=80", "--target-port=8080", "--type=LoadBalancer", "--overrides", policy
    )
    pod = [entry["ip"] for entry in cluster.wait_ready("web")["status"]["podIPs"]]
    ingress = wait_for(lambda: cluster.get("services/web")["status"]["loadBalancer"].get("ingress"))
    return pod, cluster.get("services/web")["spec"]["clusterIPs"], [entry["ip"] for entry in ingress]


@pytest.mark.parametrize("family, versions", [("dual", [4, 6]), ("ipv6", [6])])
def test_tern_up_gives_pods_services_and_load_balancers_their_families(family, versions):
    with RealCluster(settings=f'{LEASE}ip-family = "{family}"') as cluster:
        cluster.kubectl("run", "client", f"--image={DEMO}", "--overrides", '{"spec": {"nodeName": "node-1"}}')
        pod, cluster_ips, ingress = serve(cluster, "node-2")
        cluster.wait_ready("client")

        for addresses in (pod, cluster_ips, ingress):
            assert [6 if ":" in address else 4 for address in addresses] == versions
        targets = [url(address, 8080) for address in pod] + [
            url(address) for address in cluster_ips + ingress
        ]
        for target in targets:
            wait_for(lambda target=target: cluster.fetch(target) == "web")
        for target in [*targets, "http://web"]:
            wait_for(
                lambda target=target: (
                    cluster.kubectl("exec", "client", "--", "wget", "-qO-", target) == "web\n"
                )
            )
        api = cluster.get("services/kubernetes")["spec"]["clusterIP"]
        cluster.kubectl("exec", "client", "--", "nc", "-w", "5", api, "443", "-e", "true")

        cluster.tern("down")
        cluster.settings = LEASE
        cluster.write_configuration()
        assert "cannot be changed" in cluster.run(cluster.binary, "up", "--detach").stderr


def test_tern_up_leaves_the_pod_network_to_a_plugin_that_stays_in_the_node():
    with RealCluster(nodes=1, settings=f'{LEASE}network-mode = "external"') as cluster:
        pod_range = wait_for(lambda: cluster.get("/api/v1/nodes/node-1")["spec"].get("podCIDR"))

        cluster.output("sh", "-ec", install_plugin(pod_range), node="node-1")

        pod, cluster_ips, ingress = serve(cluster, "node-1")
        for target in (url(pod[0], 8080), url(cluster_ips[0]), url(ingress[0])):
            wait_for(lambda target=target: cluster.fetch(target) == "web")
        assert "cni0" not in cluster.output("ip", "link", node="node-1")
        assert os.listdir(cluster.data / "node-1/cni") == ["20-other.conflist"]
        assert not os.path.exists("/opt/cni/bin/other")


def test_tern_init_leaves_the_pod_network_to_a_plugin_on_all_machines():
    addresses = {"master-1": "10.0.0.11", "node-1": "10.0.0.21"}
    with RoutedCluster(addresses, "--network-mode external --load-balancer-pool 10.0.0.200") as cluster:
        assert "network plugin" in " ".join(cluster.report["notes"]) and cluster.ready_nodes() == []

        for node in cluster.get("nodes")["items"]:
            # The hosts share both directories with this machine. containerd looks only in the second.
            private = (
                "mount -t tmpfs tmpfs /opt; mkdir -p /opt/cni/bin; cp -a /usr/lib/cni /run/cni-plugins\n"
            )
            private += "mount --bind /run/cni-plugins /usr/lib/cni\n"
            cluster.hosts.run([node["metadata"]["name"]], private + install_plugin(node["spec"]["podCIDR"]))

        pods = cluster.start_pods()
        cluster.kubectl("create service loadbalancer web --tcp=80:8080")
        cluster.kubectl("""patch service web -p '{"spec": {"externalTrafficPolicy": "Local"}}'""")
        switch = cluster.enter(f"/proc/{cluster.hosts.switch.pid}/ns/net")
        wait_for(lambda: fetch(switch, "10.0.0.200", 80) == pods["node-1"].name)
        assert cluster.hosts.run(list(addresses), "ls /etc/cni/net.d").split() == ["20-other.conflist"] * 2


def test_tern_init_works_with_only_ipv6_and_can_tunnel_on_one_link():
    addresses = {"master-1": "10.0.0.11", "node-1": "10.0.0.21"}
    with RoutedCluster(addresses, "--network-mode vxlan", families=[6]) as cluster:
        pods = cluster.start_pods()
        client, server = pods["node-1"], pods["master-1"]

        cluster.kubectl(f"label pod {server.name} chosen=yes")
        cluster.kubectl(
            f"expose pod {server.name} --name=web --selector=chosen=yes --port=80 --target-port=8080"
        )

        wait_for(
            lambda: cluster.kubectl(f"exec {client.name} -- wget -qO- http://web").strip() == server.name
        )
        assert "tern-vxlan6" in cluster.networks["node-1"].run("ip", "route", "get", *server.addresses)
        assert "mtu 1430" in client.network.run("ip", "link", "show", "eth0")
        assert cluster.hosts.run(["node-1"], "cat /proc/sys/net/ipv6/conf/eth0/accept_ra") == "2\n"
        cluster.hosts.run(list(addresses), "tern doctor")
