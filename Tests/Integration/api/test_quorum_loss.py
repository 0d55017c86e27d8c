"""What clients of the API server see while the store has no leader."""

import signal

import pytest

from cluster import Cluster
from kube import Kube
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

MAPS = "/api/v1/namespaces/default/configmaps"


def test_without_quorum_requests_fail_with_the_cause_and_succeed_again_at_once():
    with Cluster() as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        api = Client(kube.replicas[0])
        api.create(MAPS, "before")
        assert api.send("GET", MAPS)["code"] == 200
        lost = masters.members[:2]
        for member in lost:
            member.kill()

        # With a Retry-After, kubectl would outlast the timeout of `refused`.
        error = kube.refused("get", "configmaps")

        assert "the store has no quorum: 2 of 3 members cannot be reached" in error
        assert all(member.endpoint in error for member in lost)
        write = api.send("POST", MAPS, {"metadata": {"name": "during"}})
        assert write["code"] == 503 and "no quorum" in write["body"]["message"]
        assert api.send("GET", MAPS + "?resourceVersion=0")["code"] == 200
        eventually(lambda: api.send("GET", "/livez/etcd")["code"] == 500)
        assert api.send("GET", "/livez")["code"] == 200

        for member in lost:
            member.start()
        masters.wait_healthy()

        assert [item["metadata"]["name"] for item in api.done("GET", MAPS)["items"]] == ["before"]


@pytest.mark.slow
def test_an_election_with_a_long_timeout_fails_no_request():
    timing = 'heartbeat-interval = "500ms"\nelection-timeout = "12s"'
    with Cluster(config=timing) as masters, Kube(masters=masters, options=["--no-controllers"]) as kube:
        kube.kubectl("create", "configmap", "before")

        masters.leader().signal(signal.SIGSTOP)

        assert "before" in kube.kubectl("get", "configmaps", timeout=120)
        kube.kubectl("create", "configmap", "after")
