"""The objects that API servers create for every cluster."""

import pytest

from kube import Kube
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.fixture(scope="module")
def kube():
    with Kube(replicas=2) as kube:
        yield kube


def test_servers_that_start_together_share_the_service_without_a_warning(kube):
    address = kube.get("service/kubernetes")["spec"]["clusterIP"]

    for replica in kube.replicas:
        assert f"failed to allocate IP {address}" not in replica.log.read_text()


def test_a_deleted_service_comes_back(kube):
    before = kube.get("service/kubernetes")

    kube.kubectl("delete", "service/kubernetes", "--wait=false")

    [after] = eventually(lambda: kube.get("services")["items"], 60)
    assert after["metadata"]["uid"] != before["metadata"]["uid"]
    assert after["spec"]["clusterIP"] == before["spec"]["clusterIP"]
