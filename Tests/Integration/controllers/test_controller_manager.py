"""`tern controller-manager`: its flags, its endpoints, and the API server's controllers beside it."""

import ssl
import subprocess
import urllib.error
import urllib.request

import pytest

from cluster import free_ports, tern_binary
from control_plane import CONTROLLER_MANAGER, ControlPlane
from polling import eventually

pytestmark = pytest.mark.tern


@pytest.mark.parametrize(
    "arguments, message",
    [
        ("--controllers=*,-deploy", "'deploy' is not a known controller"),
        ("--allocate-node-cidrs --secure-port=0", "needs --cluster-cidr"),
        ("--allocate-node-cidrs=false --secure-port=-1", "--secure-port must be between"),
        ("--leader-elect=maybe", "--leader-elect must be true or false"),
        ("--leader-elect-renew-deadline=5s", "must be less than --leader-elect-lease-duration"),
        ("--leader-elect=false --leader-elect-renew-deadline=5s --kubeconfig=/none", "cannot read /none"),
        ("--cluster-signing-cert-file=ca.crt", "must be given together"),
    ],
)
def test_a_mistake_in_the_flags_is_named(arguments, message):
    command = [tern_binary(), "controller-manager", *arguments.split()]

    result = subprocess.run(command, capture_output=True, text=True, timeout=60)

    assert result.returncode != 0 and message in result.stderr


def get(port, path):
    """The status and the body, or None while nothing listens."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        with urllib.request.urlopen(f"https://127.0.0.1:{port}{path}", timeout=30, context=context) as page:
            return page.status, page.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()
    except urllib.error.URLError:
        return None


def test_a_manager_serves_health_and_metrics_and_releases_its_lease():
    with ControlPlane(components=None, nodes=0) as plane:
        port = free_ports(1)[0]
        manager = plane.start_controller_manager("tern", f"--secure-port={port}", "--bind-address=127.0.0.1")

        eventually(lambda: get(port, "/readyz") == (200, "ok"), 90, "the manager is ready")
        leads = 'leader_election_master_status{name="kube-controller-manager"} 1'
        eventually(lambda: leads in get(port, "/metrics")[1], 90, "the manager leads")
        assert 'workqueue_depth{name="deployment"} 0' in get(port, "/metrics")[1]
        assert get(port, "/healthz") == (200, "ok")
        account = "/api/v1/namespaces/kube-system/serviceaccounts?fieldSelector=metadata.name=job-controller"
        eventually(lambda: plane.items(account), 90, "a controller without work has its service account")

        manager.process.terminate()
        assert manager.process.wait(30) == 0
        assert not plane.holder(CONTROLLER_MANAGER)


def test_the_api_server_runs_its_controllers_unless_a_manager_does():
    plane = ControlPlane(components=None, nodes=0)
    plane.kube.options.remove("--no-controllers")
    with plane:
        server = plane.kube.replicas[0]

        def expect_default_account(namespace):
            plane.api.done("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
            path = f"/api/v1/namespaces/{namespace}/serviceaccounts"
            eventually(lambda: plane.items(path), 90, f"{namespace} has a default account")

        expect_default_account("before")
        manager = plane.start_controller_manager("tern", "--controllers=*,-garbagecollector")
        rest = "starting controllers: garbage-collector-controller\n"
        eventually(
            lambda: rest in server.log_tail(100) + "\n",
            90,
            "the server runs only what the manager leaves out",
        )
        expect_default_account("during")
        manager.kill()
        expect_default_account("after")
