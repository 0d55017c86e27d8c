"""A replica whose options all differ from their defaults: each has its effect."""

import base64
import ipaddress
import json
import signal

import pytest

from cluster import Cluster
from etcdctl import Etcdctl
from kube import Kube, trusting
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

CORE = "/api/v1/namespaces/default"
RANGES = ["fd00:1::/112", "172.20.0.0/24"]


@pytest.fixture(scope="module")
def kube():
    with Cluster(size=1) as masters:
        tokens = masters.directory / "tokens.csv"
        tokens.write_text('secret,jane,7,"a,b"\n')
        with Kube(masters=masters, options=[
                "--etcd-prefix=/other/", "--etcd-compaction-interval=1", "--advertise-address=fd00:2::1",
                "--service-cluster-ip-range=" + ",".join(RANGES), "--service-node-port-range=20000-20009",
                "--service-account-issuer=https://issuer.example", "--api-audiences=one,two",
                f"--token-auth-file={tokens}", "--anonymous-auth=false", "--threads=1", "--log-format=json"]) as kube:
            yield kube


@pytest.fixture
def api(kube):
    return Client(kube.replicas[0])


def without_certificate(kube):
    return Client(kube.replicas[0], trusting(kube.credentials)).connection


def who_is(kube, token=None):
    """The status of the question, and the user's name."""
    connection = without_certificate(kube)
    connection.request(
        "POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}",
        {"Authorization": f"Bearer {token}"} if token else {})
    answer = connection.getresponse()
    return answer.status, json.load(answer)["status"]["userInfo"]["username"] if answer.status == 201 else None


def test_services_are_of_the_ranges_and_all_keys_under_the_prefix(kube, api):
    spec = api("POST", f"{CORE}/services", {"metadata": {"name": "a"}, "spec": {
        "type": "NodePort", "ipFamilyPolicy": "RequireDualStack", "ports": [{"port": 80}]}})["spec"]
    for address, network in zip(spec["clusterIPs"], RANGES, strict=True):
        assert ipaddress.ip_address(address) in ipaddress.ip_network(network)
        assert api.read(f"/apis/networking.k8s.io/v1/ipaddresses/{address}")["spec"]["parentRef"]["name"] == "a"
    assert 20000 <= spec["ports"][0]["nodePort"] <= 20009
    keys = Etcdctl(kube.masters.endpoints)("get", "/", "--prefix", "--keys-only")
    assert {key.split("/")[1] for key in keys if key} == {"other"}


def test_the_kubernetes_service_leads_to_the_advertised_address(api):
    assert api.read(f"{CORE}/services/kubernetes")["spec"]["clusterIP"] == "fd00:1::1"
    path = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"
    assert eventually(lambda: api.read(path).get("endpoints"))[0]["addresses"] == ["fd00:2::1"]
    assert api.read(path)["addressType"] == "IPv6"


def test_tokens_are_of_the_issuer_and_for_the_audiences(kube, api):
    def token(**spec):
        return api("POST", f"{CORE}/serviceaccounts/a/token", {"spec": spec})["status"]["token"]

    api("POST", f"{CORE}/serviceaccounts", {"metadata": {"name": "a"}})
    claims = json.loads(base64.urlsafe_b64decode(token().split(".")[1] + "=="))
    assert (claims["iss"], claims["aud"]) == ("https://issuer.example", ["one", "two"])
    assert who_is(kube, token(audiences=["two"])) == (201, "system:serviceaccount:default:a")
    assert who_is(kube, token(audiences=["three"])) == (401, None)


def test_static_tokens_are_taken_and_nobody_is_anonymous(kube):
    assert [who_is(kube, token) for token in ("secret", "other", None)] == [(201, "jane"), (401, None), (401, None)]


def test_the_store_is_compacted(kube):
    eventually(lambda: "compacted" in Etcdctl(kube.masters.endpoints).run("get", "a", "--rev=2").err)


def test_the_log_is_json(kube):
    assert [json.loads(line) for line in kube.replicas[0].log.read_text().splitlines()]


def test_where_everybody_may_do_everything_nobody_is_anonymous():
    with Cluster(size=1) as masters, Kube(masters=masters, options=["--authorization-mode=AlwaysAllow"]) as kube:
        assert who_is(kube) == (401, None)


def test_during_the_shutdown_delay_it_is_not_ready_and_serves():
    def probe():
        connection = without_certificate(kube)
        connection.request("GET", "/readyz")
        return connection.getresponse().status

    with Cluster(size=1) as masters, Kube(masters=masters, options=["--shutdown-delay-duration=60"]) as kube:
        assert probe() == 200
        kube.replicas[0].signal(signal.SIGTERM)
        eventually(lambda: probe() == 500)
        assert kube.kubectl("create", "configmap", "late") == "configmap/late created\n"


def test_a_replica_that_starts_without_its_store_asks_everybody_to_come_again(kube):
    """Roles and definitions are unknown to it: "no" would be a guess, in whichever form."""
    def answers():
        connection = without_certificate(kube)
        connection.request("GET", "/version", headers={"Authorization": "Bearer secret", "Impersonate-User": "joe"})
        admin = Client(replica)
        review = {"spec": {"user": "jane", "nonResourceAttributes": {"verb": "get", "path": "/version"}}}
        return {
            "impersonation": connection.getresponse().status,
            "review": admin.send("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", review)["code"],
            "groups": admin.send("GET", "/apis")["code"],
            "a custom group": admin.send("GET", "/apis/example.com/v1")["code"]}

    (replica,), (master,) = kube.replicas, kube.masters.members
    master.kill()
    replica.kill()
    replica.log.unlink()
    replica.start()
    eventually(lambda: "serving" in replica.log.read_text())
    assert not replica.is_ready()
    early = answers()
    master.start()
    kube.wait_ready(replica)
    assert early == dict.fromkeys(early, 503)
    assert answers() == {"impersonation": 403, "review": 201, "groups": 200, "a custom group": 404}
