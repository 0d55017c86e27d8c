"""Addresses, settings and files change under a cluster. Tests that share one run in their order."""

import json
import re

import pytest

from machine_cluster import MachineCluster
from polling import eventually
from steady_clients import Credentials, HTTP1Writer
from steady_requests import ADMIN_KUBECONFIG, deploy_service, failures, running, steady_requests

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(900)]

FIRST = "master-1"


def until(condition, what=""):
    return eventually(condition, 90, what, interval=0.5, ignoring=(AssertionError, OSError))


def cure(cluster, host):
    (command,) = {finding["command"] for finding in cluster.errors(host) if "command" in finding}
    return command


def node_addresses(cluster):
    nodes = json.loads(cluster.kubectl("get nodes --output json"))["items"]
    return {node["metadata"]["name"]: node["status"]["addresses"][0]["address"] for node in nodes}


def settings(cluster, flags=""):
    return json.loads(
        cluster.hosts.run([FIRST], f"tern settings {flags} 2>settings.log || ! cat settings.log")
    )


def command_line(cluster, host, role):
    return cluster.hosts.run([host], f"tr '\\0' ' ' </proc/$(cat /run/tern-machine/{role}.pid)/cmdline")


def container(cluster):
    path = "{.items[0].status.containerStatuses[0].containerID}"
    return cluster.kubectl(f"get pods --selector app=steady --output jsonpath='{path}'")


def wait_until_whole(cluster):
    until(lambda: node_addresses(cluster) == cluster.hosts.addresses)
    until(lambda: cluster.ready_nodes() == cluster.masters + cluster.nodes)
    # This is the ~/.kube/config of `tern init`.
    until(lambda: cluster.hosts.run([FIRST], "kubectl --request-timeout 5s get service kubernetes"))


def wait_until_the_pod_serves(cluster):
    until(lambda: cluster.kubectl("exec deployment/steady -- timeout 5 wget -qO- http://steady"))
    until(lambda: cluster.hosts.run([FIRST], "curl -sf --max-time 3 http://" + cluster.service[0]))
    until(lambda: "NoExecute" not in cluster.kubectl("get node node-1 -o jsonpath='{.spec.taints}'"))
    assert container(cluster) == cluster.container
    assert cluster.kubectl("get pods -o jsonpath='{.items[*].metadata.deletionTimestamp}'") == ""


@pytest.fixture(scope="class")
def pair():
    """A master without a floating address, and a node with a pod that has the default tolerations."""
    with MachineCluster(masters=1, nodes=1, floating=False) as cluster:
        until(lambda: "control-plane" in cluster.kubectl(f"get node {FIRST} -o jsonpath='{{.spec.taints}}'"))
        cluster.service = deploy_service(cluster.hosts, FIRST)
        cluster.container = container(cluster)
        delays = cluster.kubectl("get pods -o jsonpath='{.items[*].spec.tolerations[*].tolerationSeconds}'")
        assert delays == "300 300"
        yield cluster


@pytest.fixture(scope="class")
def lone():
    with MachineCluster(masters=1, floating=False) as cluster:
        yield cluster


@pytest.fixture(scope="class")
def three():
    with MachineCluster(masters=3) as cluster:
        yield cluster


class TestMasterAndNode:
    def test_a_node_with_another_address_is_not_ready_until_it_has_moved(self, pair):
        pair.renumber("node-1", "10.0.0.51")
        pair.hosts.run(["node-1"], "systemctl restart tern")

        until(lambda: "no link has the node's address 10.0.0.21" in pair.kubectl("describe node node-1"))
        assert pair.ready_nodes() == [FIRST]
        pair.hosts.run(["node-1"], cure(pair, "node-1"))

        wait_until_whole(pair)
        wait_until_the_pod_serves(pair)

    def test_the_only_master_moves_and_its_node_finds_it(self, pair):
        pair.renumber(FIRST, "10.0.0.41")
        cures = {host: cure(pair, host) for host in (FIRST, "node-1")}

        for host, command in cures.items():
            pair.hosts.run([host], command)

        wait_until_whole(pair)
        wait_until_the_pod_serves(pair)
        assert settings(pair)["masters"] == [{"name": FIRST, "address": "10.0.0.41"}]
        names = pair.hosts.run([FIRST], "openssl x509 -in /var/lib/tern/kubernetes/apiserver.crt -text")
        assert "10.0.0.41" in names and not re.search(r"10\.0\.0\.11\b", names)


class TestLoneMaster:
    def test_the_api_gains_an_address_and_names(self, lone):
        refused = lone.refusal(FIRST, "tern settings --address 10.0.0.10 --load-balancer-pool 10.0.0.10")
        assert "the API's address" in refused
        assert "tern settings --api-names" in lone.hosts.run([FIRST], "tern certs --san api.example.com")
        before = lone.hosts.run([FIRST], "cat /run/tern-machine/apiserver.pid")

        settings(lone, "--address 10.0.0.10 --api-names api.example.com,192.0.2.7")

        for name in ("api.example.com", "192.0.2.7"):
            assert lone.kubectl(f"--tls-server-name {name} get --raw /readyz") == "ok"
        until(lambda: "https://10.0.0.10:8443" in lone.hosts.run([FIRST], "cat .kube/config"))
        assert lone.hosts.run([FIRST], "cat /run/tern-machine/apiserver.pid") == before

    def test_the_floating_address_changes_under_its_clients(self, lone):
        credentials = Credentials([lone.hosts.path(FIRST, ADMIN_KUBECONFIG)])
        client = HTTP1Writer(("10.0.0.10", 8443), credentials)

        with running([(lone.hosts.switch.pid, client)]):
            settings(lone, "--address 10.0.0.9 --api-names 192.0.2.7")

        assert not client.failures, failures([client])
        assert "server: https://10.0.0.9:8443" in lone.hosts.run([FIRST], f"cat {ADMIN_KUBECONFIG}")
        assert "api.example.com" in lone.refusal(FIRST, "kubectl --tls-server-name api.example.com version")
        settings(lone, "--drop-old-address")
        until(lambda: "--listen=10.0.0.9:8443" in command_line(lone, FIRST, "balance"))
        until(lambda: "10.0.0.10/" not in lone.hosts.run([FIRST], "ip address"))
        until(lambda: lone.kubectl("get --raw /readyz") == "ok")

    def test_a_mistake_in_the_encryption_file_is_named_while_the_server_runs_on(self, lone):
        file = lone.hosts.path(FIRST, "/var/lib/tern/encryption.yaml")
        text = file.read_text()

        file.write_text(text.replace("providers:", "provider:"))

        (problem,) = (each["problem"] for each in lone.errors(FIRST) if each["check"] == "configuration")
        assert problem.startswith("/var/lib/tern/encryption.yaml: ") and "provider" in problem
        lone.kubectl("create secret generic written")
        file.write_text(text)

    def test_an_argument_that_a_component_of_the_node_would_refuse_is_named(self, lone):
        file = lone.hosts.path(FIRST, "/etc/tern/machine.yaml")
        text = file.read_text()

        def problems(argument):
            file.write_text(f"{text}arguments: {{node: [{argument}]}}\n")
            try:
                return [each["problem"] for each in lone.errors(FIRST) if each["check"] == "configuration"]
            finally:
                file.write_text(text)

        (in_spelling_of_k3s,) = problems("--kubelet-arg=max-pods=150")
        (unknown,) = problems("--proxy-arg=--no-such-flag")

        assert in_spelling_of_k3s.startswith("/etc/tern/machine.yaml:4: node: --kubelet-arg: ")
        assert in_spelling_of_k3s.endswith("Write --kubelet-arg=--max-pods=150")
        assert "--proxy-arg: Unknown option '--no-such-flag'" in unknown
        assert problems("--kubelet-arg=--max-pods=150") == []

    def test_corrupt_files_and_mistakes_stop_nothing(self, lone):
        lone.hosts.run([FIRST], "echo 'arguments: {apiserver: [--no-such-flag]}' >>/etc/tern/machine.yaml")
        lone.hosts.path(FIRST, "/etc/tern/store.conf").write_text('\nrepiar = "manual"\n')
        places = [
            each["problem"].split()[0] for each in lone.errors(FIRST) if each["check"] == "configuration"
        ]
        assert places == ["/etc/tern/store.conf:2:", "/etc/tern/machine.yaml:4:"]

        script = """
            systemctl stop tern
            cd /var/lib/tern
            node="../tern-node/node.* ../tern-node/ca.crt"
            for file in cluster.json cluster.conf api-servers kubernetes/*.conf $node
            do echo '{garbage' >$file; done
            systemctl start tern
        """
        lone.hosts.run([FIRST], script)

        until(lambda: lone.kubectl(f"get --raw /api/v1/nodes/{FIRST}/proxy/healthz") == "ok")
        log = lone.hosts.path(FIRST, "/var/log/tern.log").read_text()
        assert "/etc/tern/machine.yaml:4: apiserver has refused its arguments" in log
        lone.hosts.run([FIRST], ": >/var/lib/tern/kubernetes/admin.conf")
        until(lambda: lone.kubectl("get --raw /readyz") == "ok")


class TestThreeMasters:
    def test_one_master_moves(self, three):
        three.renumber("master-2", "10.0.0.42")

        three.hosts.run(["master-2"], cure(three, "master-2"))

        wait_until_whole(three)

    def test_all_masters_move_and_one_gets_the_address_of_another(self, three):
        addresses = {FIRST: "10.0.0.61", "master-2": "10.0.0.11", "master-3": "10.0.0.63"}
        for host, address in addresses.items():
            three.renumber(host, address)

        outputs = [three.hosts.run([host], cure(three, host)) for host in three.masters]

        assert ["no quorum yet" in output for output in outputs] == [True, False, False], outputs
        wait_until_whole(three)
        assert {each["name"]: each["address"] for each in settings(three)["masters"]} == addresses
        until(lambda: "10.0.0.42" not in three.hosts.run([FIRST], "tern member list"))

    def test_two_masters_swap_their_addresses(self, three):
        hosts, pair = three.hosts, ["master-2", "master-3"]
        for host, address in zip(pair, [hosts.addresses[host] for host in reversed(pair)], strict=True):
            three.renumber(host, address)

        for process in [hosts.start(host, "tern move") for host in pair]:
            output = process.communicate(timeout=400)[0]
            assert process.returncode == 0, output

        def peer_urls():
            members = json.loads(hosts.run([FIRST], "tern member list --output json"))["members"]
            return {member["name"]: member["peerURLs"] for member in members}

        wait_until_whole(three)
        expected = {host: [f"https://{hosts.addresses[host]}:2380"] for host in three.masters}
        until(lambda: peer_urls() == expected)

    def test_flags_reach_all_masters_or_none(self, three):
        flags = "--set-flag apiserver:--audit-policy-file=/etc/tern/audit.yaml"
        flags += " --set-flag apiserver:--audit-log-path=/var/log/tern/audit.log"
        policy = "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, verbs: [get]}]}"
        three.hosts.run([FIRST], f"echo '{policy}' >/etc/tern/audit.yaml")
        assert "Nothing was changed" in three.refusal(
            FIRST, "tern settings --set-flag scheduler:--no-such-flag"
        )

        output = three.refusal(FIRST, f"tern settings {flags}")

        assert "failed on master-" in output and f"Going back on {FIRST}" in output, output
        assert not any("--audit" in command_line(three, host, "apiserver") for host in three.masters)
        three.hosts.run(three.masters, f"echo '{policy}' >/etc/tern/audit.yaml")
        with steady_requests(three.hosts, [FIRST]):
            assert settings(three, flags)["flags"]["apiserver"] == [
                "--audit-policy-file=/etc/tern/audit.yaml",
                "--audit-log-path=/var/log/tern/audit.log",
            ]
        three.hosts.run(three.masters, "test -s /var/log/tern/audit.log")
