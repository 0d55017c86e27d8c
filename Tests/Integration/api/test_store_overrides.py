"""`--etcd-servers-overrides` keeps Events and Leases in stores of their own."""

import base64

import pytest

from cluster import Cluster
from encryption_config import MARK, configure, provider
from fenced_writes import MAPS, fence, named
from kube import Kube
from polling import eventually
from upstream import Client

pytestmark = pytest.mark.tern

EVENTS = "/api/v1/namespaces/default/events"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"


def keys(store, prefix):
    lines = store.etcdctl()("get", "--prefix", "--keys-only", f"/registry/{prefix}/default/")
    return [line for line in lines if line]


def event(name):
    return named(name, involvedObject={"kind": "Pod", "namespace": "default", "name": "p"}, message=MARK)


def test_each_store_holds_its_resource_and_only_that_of_the_events_may_fail(tmp_path):
    configure(tmp_path / "encryption.json", {"events": [provider("secretbox", "new")]})
    with Cluster(size=1) as main, Cluster(size=1) as events, Cluster(size=1) as leases:
        main.etcdctl()("put", "/registry/events/kube-system/earlier", "hidden")
        overrides = f"/events#{events.endpoints},coordination.k8s.io/leases#{leases.endpoints}"
        options = ["--no-controllers", "--etcd-servers-overrides", overrides]
        options += ["--encryption-provider-config", str(tmp_path / "encryption.json")]
        with Kube(masters=main, options=options) as kube:
            server = kube.replicas[0]
            api = Client(server)

            api.done("POST", EVENTS, event("e"))
            old = api.create(LEASES, "l", spec={"holderIdentity": "a"})
            kube.barrier()

            assert keys(main, "events") == keys(main, "leases") == []
            assert keys(events, "events") == ["/registry/events/default/e"]
            assert keys(leases, "leases") == ["/registry/leases/default/l"]
            stored = events.etcdctl().json("get", "/registry/events/default/e")["kvs"][0]["value"]
            assert base64.b64decode(stored).startswith(b"k8s:enc:secretbox:")
            cached = api.read("/apis/events.k8s.io/v1/events?resourceVersion=0")["items"]
            assert [item["note"] for item in cached] == [MARK]
            eventually(lambda: "hides objects" in server.log_tail(200), 30, "the hidden Event is reported")

            # A fence holds in the stores that don't have its Lease.
            assert api.send("POST", MAPS, named("kept"), headers=fence(old))["code"] == 201
            new = api.done("PATCH", f"{LEASES}/l", {"spec": {"holderIdentity": "b", "leaseTransitions": 1}})
            for path, body in ((MAPS, named), (EVENTS, event)):
                assert api.send("POST", path, body("next"), headers=fence(new))["code"] == 201
                assert api.send("POST", path, body("late"), headers=fence(old))["code"] == 412

            # The main store is far ahead of the others, whose caches must not count as lagging.
            assert main.etcdctl().revision() > events.etcdctl().revision() + 100
            checks = api.read("/readyz?verbose").decode()
            assert "[+]etcd-override-1 ok" in checks and "etcd-override-0" not in checks

            events.members[0].kill()
            api.create(MAPS, "without-events")
            assert server.is_ready()
            eventually(
                lambda: "only member" in api.send("GET", f"{EVENTS}/e")["body"]["message"],
                60,
                "the outage is named",
            )

            events.members[0].start()
            events.wait_healthy()
            eventually(lambda: api.send("GET", f"{EVENTS}/e")["code"] == 200, 30, "the Events are back")
