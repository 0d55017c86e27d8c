"""Three machines, each with a member and an API server, are killed, paused and cut off under load.

It needs the whole program. Tests/Integration/api/test_api_history.py is the short form.
"""

import contextlib
import random
import time

import pytest

from api_history import ApiHistory, Connections
from kube import Kube, Replica, administrator
from network import ADDRESSES, CLIENTS, Network, links
from process_pause import paused
from world import ROUNDS, World

pytestmark = [pytest.mark.slow, pytest.mark.tern]

PORT = 6443


class Server(Replica):
    def __init__(self, kube, machine):
        super().__init__(kube, f"apiserver-{machine}", PORT)
        self.address, self.wrapper = ADDRESSES[machine], Network.inside(machine)

    def is_ready(self):
        with contextlib.closing(Connections([(self.address, PORT)], self.cluster.context, 2)) as api:
            return api.call("GET", "/readyz")[0] == 200

    def barrier(self, may_be_older=False):
        """The history needs none, because it allows for any lag."""


class Servers(Kube):
    def __init__(self, world):
        super().__init__(0, world, ["--no-controllers"])
        self.replicas = [Server(self, member.name) for member in world.members]

    @property
    def context(self):
        """The servers share one certificate, which does not name all their addresses."""
        context = administrator(self.credentials)
        context.check_hostname = False
        return context

    def command(self, replica):
        command = super().command(replica)
        command[command.index("--bind-address") + 1] = replica.address
        return command


@contextlib.contextmanager
def killed(*processes):
    for process in processes:
        process.kill()
    yield
    for process in processes:
        process.start()


def faults(net, world, kube, member):
    """The faults of one machine, each as a context in which it lasts."""
    server = kube.replicas[world.members.index(member)]
    others = [other.name for other in world.members if other is not member]
    apart = [(member.name, other) for other in others]
    return {
        "kill the machine": killed(member, server),
        "kill the member": killed(member),
        "pause the machine": paused(member, server),
        "pause the member": paused(member),
        "cut off the machine": net.filtered(links(*apart, (member.name, CLIENTS))),
        # Clients still reach its API server, whose cache and member fall behind.
        "cut it off from the others": net.filtered(links(*apart)),
        "cut one link": net.filtered(links(apart[0])),
        "lose what it sends": net.filtered([(member.name, other, "") for other in others]),
    }


@pytest.mark.timeout(300 * ROUNDS)
def test_the_api_is_linearizable_while_machines_fail(filters, tell):
    rng = random.Random(1)
    with World() as world, Servers(world) as kube:
        addresses = [(server.address, PORT) for server in kube.replicas]
        with ApiHistory(addresses, kube.context, pause=0.02) as history:
            for number in range(2 * ROUNDS):
                for name in faults(filters, world, kube, world.members[0]):
                    victim = rng.choice(world.followers) if number % 2 else world.leader()
                    with faults(filters, world, kube, victim)[name]:
                        # This is the length of the fault, and no wait for anything.
                        time.sleep(rng.uniform(0.3, 2))
                        history.wait_for_progress()
                    world.wait_healthy()
                    for server in kube.replicas:
                        kube.wait_ready(server)
                    history.wait_for_progress()

            tell(history.check())
