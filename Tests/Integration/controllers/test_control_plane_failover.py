"""Workloads carry on while the parts of the control plane are killed."""

import itertools
import signal
import time

import pytest

from control_plane import CONTROLLER_MANAGER, SCHEDULER, ControlPlane, has_condition
from polling import eventually
from rollouts import PodHistory
from scenarios import Namespace, template, workload

pytestmark = [pytest.mark.tern, pytest.mark.timeout(600)]


def kill_each_in_turn(plane):
    """Each step kills one process and starts it again."""

    def restart(process, wait=lambda: None):
        process.kill()
        time.sleep(0.5)
        process.start()
        wait()

    for round in itertools.count():
        yield restart(plane.active(CONTROLLER_MANAGER))
        yield restart(plane.masters.leader(), plane.masters.wait_healthy)
        yield restart(plane.active(SCHEDULER))
        replica = plane.kube.replicas[round % 2]
        yield restart(replica, lambda replica=replica: plane.kube.wait_ready(replica))


@pytest.mark.failover
@pytest.mark.slow
@pytest.mark.parametrize("replicas", [40, 500])
def test_a_rolling_update_keeps_its_bounds_while_everything_is_killed(replicas):
    surge, unavailable = replicas // 20, replicas // 40
    with ControlPlane(nodes=10, instances=2, masters=3, api_servers=2) as plane:
        space = Namespace(plane, "shop")
        pods = template("web")
        # So that the update lasts for some rounds of kills.
        pods["metadata"]["annotations"] = {"simulated.tern.dev/ready-after": "1s"}
        strategy = {"rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}
        space.create(workload("Deployment", "web", pods, replicas=replicas, strategy=strategy))
        space.kubectl("rollout status deployment/web")
        history = PodHistory(plane, "shop")

        space.kubectl("set image deployment/web app=app:2")
        deadline = time.monotonic() + 400
        for kills, _ in enumerate(kill_each_in_turn(plane), start=1):
            time.sleep(2)
            if kills >= 4 and history.has_only(replicas, "app:2"):
                break
            assert time.monotonic() < deadline, f"the update is stuck after {kills} kills"
        history.is_stopped = True

        space.kubectl("rollout status deployment/web")
        print(f"{kills} kills, at most {history.most_active} pods, at least {history.fewest_ready} ready")
        assert history.most_active <= replicas + surge
        assert history.fewest_ready >= replicas - unavailable
        plane.check()


@pytest.mark.parametrize("name", [SCHEDULER, CONTROLLER_MANAGER])
def test_a_paused_leader_is_replaced_and_stands_by_when_it_wakes(name):
    with ControlPlane(instances=2) as plane:
        space = Namespace(plane, "shop")
        first = plane.active(name)

        first.signal(signal.SIGSTOP)
        space.create(workload("Deployment", "web", replicas=3))
        space.wait_for_pods(3)
        second = plane.active(name)
        first.signal(signal.SIGCONT)
        assert second is not first and second.stop() == 0
        space.kubectl("scale deployment/web --replicas=5")

        space.wait_for_pods(5)
        assert plane.active(name) is first


@pytest.mark.failover
@pytest.mark.slow
@pytest.mark.parametrize("seconds", [12, 120])
def test_an_outage_of_all_masters_evicts_nothing(seconds):
    with ControlPlane(nodes=0, masters=3) as plane:
        plane.start_nodes(3, "--lease-duration=4s")
        plane.wait_for_nodes(3)
        space = Namespace(plane, "shop")
        impatient = [{"operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 0}]
        space.create(workload("Deployment", "web", template("web", tolerations=impatient), replicas=6))
        space.wait_for_pods(6)
        before = space.items("pods")

        for member in plane.masters.members:
            member.kill()
        time.sleep(seconds)
        plane.masters.start()
        plane.kube.wait_ready(plane.kube.replicas[0])
        space.create(workload("Deployment", "after", replicas=1))
        eventually(
            lambda: [
                pod for pod in space.items("pods", "labelSelector=app=after") if has_condition(pod, "Ready")
            ],
            90,
            "work",
        )
        # Twice the nodes' Leases, for a wrong verdict to show.
        time.sleep(8)

        assert space.items("pods", "labelSelector=app=web") == before
