"""An API server's metrics keep nothing of a tenant that has gone. `scripts/sanitize leaks` checks memory."""

import pytest

from kube import Kube
from metric_series import parse_series
from tenants import Tenant, families, remove
from upstream import Client

pytestmark = pytest.mark.tern


def test_series_end_with_their_tenant_and_survive_a_change_of_its_crd():
    with Kube() as kube:
        api, watcher = Client(kube.replicas[0]), Client(kube.replicas[0])

        def request(*arguments):
            response = api.send(*arguments)
            return response["code"], response["body"]

        # Given two tenants, of which one has an open watch.
        leaving, staying = Tenant(request, 1), Tenant(request, 2)
        for tenant in leaving, staying:
            tenant.arrive()
            kube.barrier()
            tenant.create(tenant.widgets, "admitted", apiVersion=f"{tenant.group}/v1", kind="Widget")
        watcher.connection.request("GET", f"{leaving.widgets}?watch=1")
        watch = watcher.connection.getresponse()
        assert b"ADDED" in watch.readline()
        before = api.read("/metrics").decode()
        admission = {
            "apiserver_admission_match_condition_exclusions_total",
            "apiserver_validating_admission_policy_check_total",
        }
        assert families(before, leaving.name) > admission | {"apiserver_longrunning_requests"}

        # When that one leaves, which ends its watch, and the other changes its CRD.
        remove([leaving])
        watch.read()
        api.done("PATCH", staying.crd, {"spec": {"names": {"shortNames": ["wd"]}}})
        kube.barrier()

        # Then only the other has series, and they have kept their counts.
        after = api.read("/metrics").decode()
        assert families(after, leaving.name) == set()
        assert families(after, staying.name) > admission
        creations = parse_series(after)("apiserver_request_total", group=staying.group, verb="POST")
        assert [count for _, count in creations] == [2]
