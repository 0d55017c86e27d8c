"""A write that names a Lease and a term is applied only while that term lasts."""

import signal

import pytest

from control_plane import LEASES, SCHEDULER, ControlPlane
from fenced_writes import MAPS, PODS, WEBHOOKS, fence, named, pod
from kube import Kube
from polling import eventually
from upstream import Client
from webhook_server import WebhookServer, allow

pytestmark = pytest.mark.tern


def test_every_api_server_refuses_every_write_of_a_term_that_is_over():
    with Kube(2, options=["--no-controllers"]) as kube:
        first, second = map(Client, kube.replicas)
        first.create("/api/v1/namespaces/default/serviceaccounts", "default")
        old = first.create(LEASES, "election", spec={"holderIdentity": "a", "leaseTransitions": 0})
        kube.barrier()
        first.done("POST", PODS, pod("p"))
        first.done("PATCH", f"{LEASES}/election", {"spec": {"renewTime": "2030-01-01T00:00:00.000000Z"}})
        assert second.send("POST", MAPS, named("kept"), headers=fence(old))["code"] == 201
        before = first.read(MAPS)["items"], first.read(PODS)["items"]

        new = first.done(
            "PATCH", f"{LEASES}/election", {"spec": {"holderIdentity": "b", "leaseTransitions": 1}}
        )

        writes = [
            ("POST", MAPS, named("late")),
            ("PUT", f"{MAPS}/kept", named("kept", data={"a": "1"})),
            ("PATCH", f"{MAPS}/kept", {"data": {"a": "1"}}),
            ("DELETE", f"{MAPS}/kept"),
            ("DELETE", MAPS),
            ("POST", f"{PODS}/p/binding", named("p", apiVersion="v1", kind="Binding", target={"name": "n"})),
            ("POST", f"{PODS}/p/eviction", named("p", apiVersion="policy/v1", kind="Eviction")),
        ]
        for client in (second, first):
            for write in writes:
                answer = client.send(*write, headers=fence(old))
                assert (answer["code"], answer["body"].get("reason")) == (412, "LeaseLost"), (write, answer)
        assert (first.read(MAPS)["items"], first.read(PODS)["items"]) == before
        assert second.send("POST", MAPS, named("next"), headers=fence(new))["code"] == 201

        # A client that may not read the Lease learns nothing from a guess.
        roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
        rules = [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create"]}]
        first.create(f"{roles}/roles", "maps", rules=rules)
        account = "system:serviceaccount:kube-system:controller"
        subjects = [{"kind": "User", "name": name} for name in ("jane", account)]
        first.create(
            f"{roles}/rolebindings", "maps", roleRef={"kind": "Role", "name": "maps"}, subjects=subjects
        )
        kube.barrier()

        def code(user, headers):
            return first.send("POST", MAPS, named("guess"), headers={"Impersonate-User": user, **headers})[
                "code"
            ]

        assert [code("jane", fence(lease)) for lease in (old, new)] == [403, 403]
        assert [code(account, fence(new, uid)) for uid in ("guessed", None)] == [412, 201]
        assert code("jane", {"Tern-Fence": "election"}) == 400


def test_a_binding_that_is_under_way_when_its_scheduler_is_paused_and_deposed_does_not_land():
    def hold(call):
        eventually((webhook.directory / "go").exists, 30, "the test lets the binding pass")
        return allow(call)

    webhook = WebhookServer({"/hold": hold})
    with webhook, ControlPlane(components=None, nodes=0) as plane:
        api = plane.api
        api.create("/api/v1/namespaces/default/serviceaccounts", "default")
        api.create("/api/v1/nodes", "n", status={"allocatable": {"pods": "10"}, "capacity": {"pods": "10"}})
        api.done("PATCH", "/api/v1/nodes/n", {"spec": {"taints": None}})
        rule = {
            "apiGroups": [""],
            "apiVersions": ["v1"],
            "operations": ["CREATE"],
            "resources": ["pods/binding"],
        }
        hook = {"name": "hold.example.com", "clientConfig": webhook.client_config("/hold"), "rules": [rule]}
        hook |= {"admissionReviewVersions": ["v1"], "sideEffects": "None", "timeoutSeconds": 30}
        api.create(WEBHOOKS, "hold", webhooks=[hook])
        plane.barrier()
        scheduler = plane.start_scheduler("tern")
        api.done("POST", PODS, pod("late"))
        eventually(webhook.calls, 30, "the binding has reached the API server")

        scheduler.signal(signal.SIGSTOP)
        api.done("PATCH", f"{LEASES}/{SCHEDULER}", {"spec": {"holderIdentity": "successor"}})
        (webhook.directory / "go").touch()

        eventually(lambda: b'code="412"' in api.read("/metrics"), 30, "the binding is refused")
        assert "nodeName" not in api.read(f"{PODS}/late")["spec"]
