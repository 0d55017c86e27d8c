"""Quotas and limit ranges, with the controller manager and two API servers."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest

from control_plane import ControlPlane
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

CORE = "/api/v1/namespaces/default"
POD = {"metadata": {"generateName": "racer-"}, "spec": {"containers": [{"name": "app", "image": "app"}]}}


def test_two_api_servers_grant_exactly_the_quota():
    with ControlPlane(components=None, nodes=0, api_servers=2) as plane:
        manager = plane.start_controller_manager("tern", "--leader-elect=false")
        servers = plane.kube.replicas
        limits = [{"type": "Container", "defaultRequest": {"cpu": "100m"}}]
        plane.api.create(f"{CORE}/limitranges", "defaults", spec={"limits": limits})
        plane.api.create(f"{CORE}/resourcequotas", "compute", spec={"hard": {"requests.cpu": "2"}})

        def used(server=servers[0], query=""):
            return Client(server).read(f"{CORE}/resourcequotas/compute{query}").get("status", {}).get("used")

        def is_enforced(server):
            answer = Client(server).send("POST", f"{CORE}/pods?dryRun=All", POD)
            return answer["code"] == 201 and used(server, "?resourceVersion=0") == {"requests.cpu": "0"}

        def create_pods(number):
            client = Client(servers[number % 2])
            return [client.send("POST", f"{CORE}/pods", POD) for _ in range(5)]

        eventually(lambda: all(map(is_enforced, servers)), 90, "both API servers know the quota")
        # By design it would refund the charge for a pod that it has not seen within 3 s. QuotaTests covers
        # that with a virtual clock.
        manager.kill()

        with ThreadPoolExecutor(12) as pool:
            answers = [answer for batch in pool.map(create_pods, range(12)) for answer in batch]

        assert Counter(answer["code"] for answer in answers) == {201: 20, 403: 40}
        assert {answer["body"]["message"] for answer in answers if answer["code"] == 403} == {
            'pods "racer-" is forbidden: exceeded quota: compute, requested: requests.cpu=100m, '
            "used: requests.cpu=2, limited: requests.cpu=2"
        }
        manager.start()
        plane.api.done("DELETE", f"{CORE}/pods")
        eventually(lambda: used() == {"requests.cpu": "0"}, 90, "the quota is free again")


def test_admission_follows_each_change_of_the_limit_ranges():
    with ControlPlane(components=None, nodes=0) as plane:
        client = Client(plane.kube.replicas[0])
        client.send("POST", f"{CORE}/serviceaccounts", {"metadata": {"name": "default"}})

        def default_cpu():
            pod = client.send("POST", f"{CORE}/pods?dryRun=All", POD)["body"]
            return pod["spec"]["containers"][0]["resources"].get("requests", {}).get("cpu")

        def limit_range(cpu):
            limits = [{"type": "Container", "defaultRequest": {"cpu": cpu}}]
            return {"metadata": {"name": "defaults"}, "spec": {"limits": limits}}

        assert [default_cpu(), default_cpu()] == [None, None]
        for method, name, cpu in [
            ("POST", "", "100m"),
            ("PUT", "/defaults", "200m"),
            ("DELETE", "/defaults", None),
        ]:
            client.send(method, f"{CORE}/limitranges{name}", cpu and limit_range(cpu))
            plane.barrier()
            assert default_cpu() == cpu
