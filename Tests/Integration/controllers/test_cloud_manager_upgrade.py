"""The cloud controller managers of 0.4.0 and of this release, which elect by different Leases."""

import pytest

from cluster import tern_binary
from control_plane import LEASES, ControlPlane
from polling import eventually
from released_binaries import released

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(900)]

FORMER, PRESENT = "cloud-controller-manager", "tern-cloud-controller-manager"
SERVICES = "/api/v1/namespaces/default/services"


def test_only_one_release_works_at_a_time():
    with ControlPlane(components=None, nodes=0) as plane:
        config = f"--kubeconfig={plane.kubeconfig('cloud-controller-manager')}"

        def start(program, pool):
            flags = ["--secure-port=0", "--leader-elect-lease-duration=30s", f"--load-balancer-pool={pool}"]
            process = plane.run("cloud", program, "cloud-controller-manager", config, *flags)
            eventually(lambda: f"the Lease kube-system/{FORMER}" in process.log.read_text(), 90, plane.logs)
            return process

        def new_address(name):
            spec = {"type": "LoadBalancer", "ports": [{"port": 80}]}
            plane.api.done("POST", SERVICES, {"metadata": {"name": name}, "spec": spec})

            def ingress():
                return plane.api.read(f"{SERVICES}/{name}")["status"]["loadBalancer"].get("ingress")

            return eventually(ingress, 90, plane.logs)[0]["ip"]

        old = start(released("0.4.0"), "192.0.2.0/24")
        new = start(tern_binary(), "203.0.113.0/24")
        assert new_address("a").startswith("192.") and not plane.holder(PRESENT)

        old.stop()
        assert plane.active(PRESENT) is new
        old = start(released("0.4.0"), "192.0.2.0/24")
        assert new_address("b").startswith("203.") and plane.active(FORMER) is new

        old.stop()
        plane.api.done("DELETE", f"{LEASES}/{FORMER}")
        assert new_address("c").startswith("203.") and not plane.holder(FORMER)
