"""Three masters under real systemd, with an application that keeps serving. The steps build on each other."""

import contextlib
import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import tern_binary
from guest import guest_on
from guest_clocks import SlowClock
from guest_cluster import container, create, fetch_kubeconfig, install, instance, pods, wait_for
from machine_cluster import API_ADDRESS, address_of
from namespace_hosts import Hosts
from released_binaries import version_of
from steady_clients import ServiceClient
from steady_requests import without_failure

pytestmark = pytest.mark.timeout(7200)

NAMES = ("master-1", "master-2", "master-3")
NODE_PORT = 30080
# One pod on each machine. As on any Kubernetes, it has to serve until all proxies know that it stops.
APPLICATION = f"""
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  replicas: 3
  selector: {{matchLabels: {{app: web}}}}
  template:
    metadata: {{labels: {{app: web}}}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: web}}}}}}
      containers:
      - name: main
        image: localhost/tern-demo:latest
        readinessProbe: {{tcpSocket: {{port: 8080}}, periodSeconds: 2}}
        lifecycle: {{preStop: {{sleep: {{seconds: 3}}}}}}
---
apiVersion: v1
kind: Service
metadata: {{name: web}}
spec:
  type: NodePort
  selector: {{app: web}}
  ports: [{{port: 80, targetPort: 8080, nodePort: {NODE_PORT}}}]
"""


def announce(step):
    print(time.strftime("%H:%M:%S"), step, flush=True)


class Masters:
    """kubectl uses the API's address, so `api` also works while its own guest is off."""

    def __init__(self, hosts, guests, clock):
        self.hosts, self.guests, self.api, self.clock = hosts, guests, guests[0], clock
        self.api.server = "{}:{}".format(*API_ADDRESS)

    def on_each(self, action):
        with ThreadPoolExecutor() as pool:
            return list(pool.map(action, self.guests))

    def power_on(self):
        # An emulator ends with the thread that started it.
        for guest in self.guests:
            guest.start_emulator()
        self.on_each(lambda guest: guest.await_boot())

    def install(self, deb):
        self.on_each(lambda guest: install(guest, deb))

    def form(self, deb):
        announce("booting")
        self.power_on()
        self.install(deb)
        announce("tern init")
        self.api.run(f"tern init --address {API_ADDRESS[0]} --output json >init.json")
        fetch_kubeconfig(self.api)
        join = json.loads(self.api.run("cat init.json"))["joinMaster"]["command"].removeprefix("sudo ")
        for guest in self.guests[1:]:
            announce(f"joining {guest.name}")
            guest.run(join)
        create(self.api, APPLICATION)

    def wait_for(self, condition, what):
        return wait_for(condition, what, interval=self.clock.factor, patience=self.clock.patience)

    def web_pods(self):
        return {pod["spec"].get("nodeName"): pod for pod in pods(self.api, "web")}

    def is_redundant(self):
        return "3 masters tolerate 1 failure" in self.api.run("tern doctor")

    def await_health(self, replacing=()):
        """Returns the pods by their machines, once all serve. `replacing` has pods whose containers ended."""

        def ready():
            found = {name: pod for name, pod in self.web_pods().items() if container(pod).get("ready")}
            are_new = not {*map(instance, found.values())} & {*map(instance, replacing)}
            return len(found) == len(NAMES) and are_new and found

        found = self.wait_for(ready, "each machine has a ready pod")
        self.wait_for(self.is_redundant, "the doctor finds no error")
        for guest in self.guests:
            assert guest.run("systemctl list-units --failed --plain --no-legend 'tern*'") == ""
        return found

    def serving(self, guests):
        """No request to the node port of these machines may fail."""
        clients = [ServiceClient((guest.address, NODE_PORT)) for guest in guests]
        for client in clients:
            client.pause *= self.clock.factor
        return without_failure([(self.hosts.switch.pid, client) for client in clients])


@contextlib.contextmanager
def three_guests(tmp_path, slowdown):
    """In real time, the heartbeats and pings of one idle master would fill an emulated CPU."""
    with Hosts({}) as hosts, contextlib.ExitStack() as stack:
        guests, clock = [], SlowClock(slowdown)
        for name in NAMES:
            (tmp_path / name).mkdir()
            guest = stack.enter_context(
                guest_on(hosts, "containerd-1", tmp_path / name, clock, name, address_of(name))
            )
            # Compiling Debian's own profiles would double the time of a boot. The kernel checks its timer by
            # counting CPU cycles, which are not slowed.
            guest.kernel_arguments += " systemd.mask=apparmor.service no_timer_check"
            guests.append(guest)
        yield Masters(hosts, guests, clock)


def identities(web_pods):
    return {name: pod["metadata"]["uid"] for name, pod in web_pods.items()}


def reboot_each(masters):
    current = masters.await_health()
    for guest in masters.guests:
        with masters.serving(other for other in masters.guests if other is not guest):
            announce(f"rebooting {guest.name}")
            guest.reboot()
            masters.api.kubectl("create", "configmap", f"rebooted-{guest.name}")
            before, current = current, masters.await_health(replacing=[current[guest.name]])

        assert identities(current) == identities(before)
        assert [name for name in NAMES if instance(current[name]) != instance(before[name])] == [guest.name]
    return current


def cut_all_power(masters, before):
    masters.api.kubectl("create", "configmap", "last-write")
    announce("cutting the power")
    for guest in masters.guests:
        guest.process.kill()
    masters.on_each(lambda guest: guest.lose_power())

    masters.power_on()

    assert identities(masters.await_health(replacing=before.values())) == identities(before)
    with masters.serving(masters.guests):
        masters.api.kubectl("get", "configmap", "last-write", *(f"rebooted-{name}" for name in NAMES))


def upgrade(masters, deb):
    before = masters.await_health()

    with masters.serving(masters.guests):
        announce("upgrading")
        masters.install(deb)
        masters.api.run("tern upgrade")
        after = masters.await_health()

    assert {*map(instance, after.values())} == {*map(instance, before.values())}
    nodes = masters.api.get("/api/v1/nodes")["items"]
    versions = [node["metadata"]["annotations"]["tern.dev/running-version"] for node in nodes]
    assert versions == [version_of(tern_binary())] * len(NAMES)


def test_three_masters_survive_a_reboot_of_each_and_a_power_cut_of_all(deb, tmp_path):
    with three_guests(tmp_path, slowdown=10) as masters:
        masters.form(deb)
        cut_all_power(masters, reboot_each(masters))


def test_three_masters_of_the_previous_release_are_upgraded_and_fail_no_request(previous_deb, deb, tmp_path):
    # That release is an unoptimized build.
    with three_guests(tmp_path, slowdown=20) as masters:
        masters.form(previous_deb)
        upgrade(masters, deb)
