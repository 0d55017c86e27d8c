"""Leaders and kubelets keep their Leases when webhooks make writes slow."""

import time

import pytest

from control_plane import CONTROLLER_MANAGER, LEASES, SCHEDULER, ControlPlane
from fenced_writes import PODS, WEBHOOKS, pod
from polling import eventually
from webhook_server import WebhookServer, allow

pytestmark = pytest.mark.tern

NODE_LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"


def register(plane, webhook, policy):
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["UPDATE"], "resources": ["leases"]}
    hook = {"name": "slow.example.com", "clientConfig": webhook.client_config("/"), "rules": [rule]}
    hook |= {"admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 30}
    plane.api.create(WEBHOOKS, policy.lower(), webhooks=[hook | {"failurePolicy": policy}])
    plane.barrier()


def test_heartbeats_obey_a_slow_webhook_and_pass_a_silent_one_if_it_fails_open(tmp_path):
    hangs = tmp_path / "hangs"

    def respond(call):
        time.sleep(2)
        eventually(lambda: not hangs.exists(), 120)
        review = allow(call)
        review["response"]["allowed"] = False
        return review

    def code(user, path, timeout=20):
        headers = {"Impersonate-User": user, "Impersonate-Group": "system:masters"}
        lease = plane.api.read(path) | {"spec": {"holderIdentity": str(time.monotonic())}}
        return plane.api.send("PUT", f"{path}?timeout={timeout}s", lease, headers=headers)["code"]

    with WebhookServer({"/": respond}) as webhook, ControlPlane(components=None, nodes=0) as plane:
        for leases in (LEASES, NODE_LEASES):
            plane.api.create(leases, "a")
        heartbeats = [(f"system:{SCHEDULER}", f"{LEASES}/a"), ("system:node:a", f"{NODE_LEASES}/a")]
        others = [("jane", f"{LEASES}/a"), ("system:node:b", f"{NODE_LEASES}/a")]
        register(plane, webhook, "Ignore")

        # The writes time out long before the webhook does.
        hangs.touch()
        assert [code(*write) for write in heartbeats] == [200, 200]
        assert [code(*write, timeout=1) for write in others] == [504, 504]

        hangs.unlink()
        eventually(lambda: code(*heartbeats[0]) == 400, what="the slow webhook is enforced again")
        assert code(*heartbeats[1]) == 400

        plane.api.done("DELETE", f"{WEBHOOKS}/ignore")
        register(plane, webhook, "Fail")
        hangs.touch()
        assert code(*heartbeats[0], timeout=5) == 504


@pytest.mark.slow
@pytest.mark.parametrize("api_server", ["tern", "upstream"])
def test_leaders_keep_their_terms_and_work_when_renewals_take_seconds(api_server):
    def respond(call):
        time.sleep(3)
        return allow(call)

    def stated(field):
        return [plane.api.read(f"{LEASES}/{name}")["spec"][field] for name in (SCHEDULER, CONTROLLER_MANAGER)]

    def schedule(name):
        eventually(lambda: plane.api.send("POST", PODS, pod(name))["code"] == 201, 60, "the pod is admitted")
        eventually(lambda: plane.api.read(f"{PODS}/{name}")["spec"].get("nodeName"), 60, "the pod is bound")

    webhook = WebhookServer({"/": respond})
    with webhook, ControlPlane(api_server=api_server, nodes=1, instances=2) as plane:
        schedule("before")
        terms = stated("leaseTransitions")

        log = plane.active(SCHEDULER).log
        start = len(log.read_text())
        register(plane, webhook, "Fail")
        eventually(
            lambda: "is late; work waits" in log.read_text()[start:], what="the scheduler is suspended"
        )
        schedule("suspended")
        eventually(lambda: min(stated("leaseDurationSeconds")) > 6, 60, "the Leases cover two writes")
        schedule("resumed")
        plane.api.done("DELETE", f"{WEBHOOKS}/fail")

        eventually(lambda: stated("leaseDurationSeconds") == [2, 2], 60, "the Leases are short again")
        assert stated("leaseTransitions") == terms
