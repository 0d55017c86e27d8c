"""Renewal and rotation on three masters and a node. The tests share the cluster.

TERN_TEST_CERTIFICATE_LIFETIME gives the certificates' life in seconds.
"""

import json
import os
import re

import pytest

from machine_cluster import API_ADDRESS, MachineCluster, address_of
from polling import eventually
from steady_requests import deploy_service, steady_requests

LIFETIME = int(os.environ.get("TERN_TEST_CERTIFICATE_LIFETIME", "180"))

pytestmark = [pytest.mark.slow, pytest.mark.real_nodes, pytest.mark.timeout(1200 + 4 * LIFETIME)]

FIRST, NODE = "master-1", "node-1"
STORE, KUBERNETES = "/var/lib/tern/certs", "/var/lib/tern/kubernetes"


@pytest.fixture(scope="module")
def cluster():
    with MachineCluster(masters=3, nodes=1, init_flags=f"--certificate-lifetime {LIFETIME}s") as cluster:
        cluster.service = deploy_service(cluster.hosts, FIRST)
        yield cluster


def machines(cluster):
    return cluster.masters + cluster.nodes


def steady(cluster):
    return steady_requests(cluster.hosts, [FIRST], node=NODE, service=cluster.service)


def listed(cluster, host, flags=""):
    report = cluster.hosts.run([host], f"tern certs --output json {flags} 2>certs.log || cat certs.log", 900)
    assert report.startswith("{") and json.loads(report)["errors"] == [], report
    return json.loads(report)["certificates"]


def serials(cluster, cas):
    """Of the CAs or else of the other certificates, by machine and file."""
    entries = [(host, entry) for host in machines(cluster) for entry in listed(cluster, host)]
    return {(host, item["file"]): item["serial"] for host, item in entries if (item["kind"] == "ca") == cas}


def processes(cluster):
    return cluster.hosts.run(machines(cluster), "cat /run/tern-machine/*.pid /run/tern/*.pid")


def complaints(cluster):
    logs = cluster.hosts.run(machines(cluster), "cat /var/log/tern.log")
    return re.findall(r".*(?:expired|Unauthorized|cannot renew|cannot reload|cannot follow the cl).*", logs)


def expect_all_components_to_work(cluster):
    """A new pod needs the controllers, the scheduler, the kubelet, the network agent, DNS and the proxy."""
    cluster.kubectl("create deployment fresh --image=localhost/tern-demo")
    cluster.kubectl("expose deployment fresh --port=80 --target-port=8080")
    cluster.kubectl("rollout status deployment/fresh --timeout=3m")
    fetch = "exec deployment/steady -- timeout 5 wget -qO- http://fresh"
    eventually(lambda: cluster.kubectl(fetch), 120, interval=0.5, ignoring=(AssertionError,))
    cluster.kubectl("logs deployment/fresh")
    cluster.kubectl("delete deployment,service fresh")
    for name in machines(cluster):
        assert cluster.kubectl(f"get --raw /api/v1/nodes/{name}/proxy/healthz") == "ok"


def test_no_request_fails_while_all_certificates_renew_three_times(cluster):
    eventually(lambda: listed(cluster, NODE), 120, interval=1, ignoring=(AssertionError,))
    before, seen = processes(cluster), {}

    def have_renewed():
        for key, serial in serials(cluster, cas=False).items():
            seen.setdefault(key, set()).add(serial)
        return all(len(all_serials) > 3 for all_serials in seen.values())

    with steady(cluster):
        eventually(have_renewed, 4 * LIFETIME, lambda: seen, interval=LIFETIME / 6)
        expect_all_components_to_work(cluster)

    assert len(seen) == 3 * 13 + 3
    assert processes(cluster) == before
    assert complaints(cluster) == []


def test_a_rotation_waits_for_a_master_and_fails_no_request(cluster):
    hosts, old = cluster.hosts, set(serials(cluster, cas=True).values())
    hosts.run([FIRST], f"cp {KUBERNETES}/ca.crt old-ca.crt")
    old_invitation = cluster.join_command()

    with steady(cluster):
        hosts.run(["master-3"], "systemctl stop tern")
        assert "from master master-3." in cluster.refusal(FIRST, "tern certs rotate all --timeout 30s")
        assert "certs rotate all" in cluster.refusal(FIRST, "tern certs rotate store")
        hosts.run(["master-3"], "systemctl start tern")

        report = hosts.run(["master-2"], "tern certs rotate all", 900)

        expect_all_components_to_work(cluster)

    print(report)
    assert "--ca-hash has changed" in report
    cas = [item for host in machines(cluster) for item in listed(cluster, host) if item["kind"] == "ca"]
    assert len(cas) == 3 * 4 + 1 and len({item["serial"] for item in cas} - old) == 3
    bundle = hosts.path(FIRST, f"{KUBERNETES}/ca.crt").read_text()
    account = "/var/run/secrets/kubernetes.io/serviceaccount"
    assert cluster.kubectl(f"exec deployment/steady -- cat {account}/ca.crt") == bundle
    published = "get -n kube-system configmap extension-apiserver-authentication --output json"
    assert json.loads(cluster.kubectl(published))["data"]["client-ca-file"] == bundle
    assert complaints(cluster) == []
    # A program that has read only the old CA still verifies the API servers.
    url = f"https://{API_ADDRESS[0]}:{API_ADDRESS[1]}/livez"
    assert hosts.run([FIRST], f"curl --silent --show-error --cacert old-ca.crt {url}") == "ok"

    cluster.add_host("node-2")
    assert "--ca-hash" in cluster.refusal("node-2", old_invitation)
    cluster.add_node("node-2")


def test_a_revocation_reaches_all_masters(cluster):
    hosts = cluster.hosts
    assert f"{STORE}/users/ann.crt" in [item["file"] for item in listed(cluster, FIRST, "--user ann")]
    client = f"--cacert {STORE}/ca.crt --cert {STORE}/users/ann.crt --key {STORE}/users/ann.key"
    request = f"curl --silent --fail {client} https://{address_of('master-3')}:2379/version"
    hosts.run([FIRST], request)

    hosts.run([FIRST], f"tern certs revoke {STORE}/users/ann.crt")

    eventually(lambda: cluster.refusal(FIRST, request) is not None, interval=0.5, ignoring=(AssertionError,))


@pytest.mark.parametrize("host", [FIRST, NODE])
def test_a_machine_renews_on_request(cluster, host):
    before = {item["serial"] for item in listed(cluster, host) if item.get("renews")}

    after = {item["serial"] for item in listed(cluster, host, "--renew") if item.get("renews")}

    assert after and not before & after


def test_flags_that_do_not_apply_to_a_machine_are_refused(cluster):
    assert "takes all, store or kubernetes" in cluster.refusal(FIRST, "tern certs rotate trust")
    assert "need --config" in cluster.refusal(FIRST, "tern certs renew --days 9")
    assert "Run the command on a master" in cluster.refusal(NODE, "tern certs rotate all")
    assert "not a certificate that" in cluster.refusal(FIRST, f"tern certs revoke {KUBERNETES}/admin.crt")
