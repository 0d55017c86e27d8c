"""Masters and replicas are killed while objects are written and watched: clients that try again lose no write that was
acknowledged, and see each change once and in order.

TERN_SECONDS sets how long (15).
"""

import http.client
import os
import random
import signal
import time

import pytest

from cluster import Cluster
from kube import Kube
from kubeload import Api, KubeLoad

pytestmark = [pytest.mark.tern, pytest.mark.failover]

SECONDS = int(os.environ.get("TERN_SECONDS", "15"))


@pytest.fixture(scope="module")
def kube():
    # The judge of the watchers reads all history.
    options = ["--etcd-compaction-interval=0"]
    with Cluster(failover=True) as masters, Kube(replicas=2, masters=masters, options=options) as kube:
        yield kube


@pytest.mark.timeout(SECONDS + 180)
@pytest.mark.slow
def test_kills_lose_no_write_and_no_event(kube):
    rng = random.Random(SECONDS)
    with KubeLoad(kube, "kills") as load:
        began = time.monotonic()
        kills, slowest = 0, 0
        while time.monotonic() - began < SECONDS and not load.faults:
            time.sleep(rng.uniform(1, 4))
            victim = rng.choice(kube.replicas + kube.masters.members)
            victim.kill()
            kills += 1
            time.sleep(rng.uniform(0, 1))
            started = time.monotonic()
            victim.start()
            if victim in kube.replicas:
                kube.wait_ready(victim)
                slowest = max(slowest, time.monotonic() - started)
            else:
                kube.masters.wait_healthy()
        load.stop()
        changes = load.check()
        print(
            f"{kills} kills, {changes} changes, {len(load.acknowledged)} acknowledged writes, "
            f"{load.read_back} read back at another replica, {len(load.refused)} refusals, "
            f"{len(load.unanswered)} requests without an answer, a replica was ready after at most {slowest:.1f} s",
            *sorted(set(map(str, load.refused))), sep="\n")


@pytest.mark.slow
def test_a_replica_that_is_asked_to_stop_fails_no_request(kube):
    with KubeLoad(kube, "stops", writers=4, watchers=2) as load:
        for replica in kube.replicas:
            time.sleep(0.5)
            assert replica.stop() == 0, replica.log_tail()
            replica.start()
            kube.wait_ready(replica)
        load.stop()
        load.check()
        assert not load.refused and not load.unanswered, (load.refused, load.unanswered)


def test_a_request_ends_at_its_timeout_while_the_masters_are_silent(kube):
    api, path = Api(kube, 0, []), "/api/v1/namespaces/default"
    for member in kube.masters.members:
        member.signal(signal.SIGSTOP)
    try:
        status, content = api.read(path + "?timeout=200ms")
        assert (status, content["reason"]) == (504, "Timeout")
        assert "allotted timeout" in kube.refused("get", "--raw", path + "?timeout=200ms")
    finally:
        for member in kube.masters.members:
            member.signal(signal.SIGCONT)
    kube.masters.wait_healthy()
    # The late answer is not taken for that of the connection's next request.
    assert api.read("/api/v1/namespaces/kube-system")[1]["metadata"]["name"] == "kube-system"


WIDGETS = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  versions:
  - name: v1
    served: true
    storage: true
    schema: {openAPIV3Schema: {type: object}}
"""


def test_a_replica_that_has_just_started_denies_nothing_that_it_does_not_know_yet(kube):
    """Clients act upon "forbidden" and "not found": neither may be said before roles and definitions are read."""
    kube.apply(WIDGETS)
    kube.kubectl("wait", "--for=condition=Established", "crd/widgets.example.com")
    kube.kubectl("create", "role", "reader", "--verb=list", "--resource=configmaps")
    kube.kubectl("create", "rolebinding", "reader", "--role=reader", "--user=reader")
    replica = kube.replicas[1]
    replica.kill()
    replica.start()
    admin, reader = Api(kube, 1, []), Api(kube, 1, [])
    reader.headers["Impersonate-User"] = "reader"
    answers = []
    is_ready = False
    while not is_ready:
        is_ready = replica.is_ready()
        for api, path in [
                (reader, "/api/v1/namespaces/default/configmaps"),
                (admin, "/apis/example.com/v1/namespaces/default/widgets")]:
            try:
                api.at = 1
                status, content = api.read(path)
                answers.append((path, status, content.get("message")))
            except (OSError, http.client.HTTPException):
                assert replica.is_running, replica.log_tail()
    assert {status for _, status, _ in answers} <= {200, 503}, answers
    assert [status for _, status, _ in answers[-2:]] == [200, 200], answers
