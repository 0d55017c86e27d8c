"""Accidents that befall the masters of a MachineCluster, and a record of what must survive them."""

import contextlib
import random
from collections.abc import Callable, Sequence

from machine_cluster import MachineCluster
from polling import eventually

# Below /var/lib/tern.
DERIVED_FILES = (
    "cluster.json cluster.conf api-servers kubernetes/admin.conf kubernetes/scheduler.conf "
    "kubernetes/apiserver.crt kubernetes/admin.crt ../tern-node/node.json ../tern-node/ca.crt"
).split()
# They stop first, so that none has the time to take leave.
PROCESSES = "-x 'tern|kube[l-].*'"
CRASH = f"pkill -STOP {PROCESSES} || true; pkill -KILL {PROCESSES} || true; systemctl kill --signal=KILL tern"


class Accidents:
    """Invariant: one master at least has its data, and is not out of reach.

    An arbiter meets the same accidents, but does not count for that. Its data alone needs a backup's keys.
    """

    def __init__(self, cluster: MachineCluster, seed: int) -> None:
        self.cluster, self.hosts, self.random = cluster, cluster.hosts, random.Random(seed)
        self.free_addresses = (f"10.0.0.{number}" for number in range(40, 250))
        # By the name of a ConfigMap, the masters whose disks are known to have it.
        self.writes: dict[str, set[str]] = {}
        self.holders = set(cluster.masters + cluster.arbiters)
        # The masters that the operator takes for lost for good, and those of them that will return.
        self.lost, self.absent = set[str](), list[str]()
        self.absence = contextlib.ExitStack()
        self.clones: list[str] = []

    @property
    def first(self) -> Sequence[Callable[[], None]]:
        """Those that need a healthy cluster."""
        return [self.fall_behind, self.delete_node, self.clone, self.vanish]

    @property
    def further(self) -> Sequence[Callable[[], None]]:
        """Those that can come on top of another."""
        return [self.destroy, self.wipe, self.corrupt_files, self.renumber, self.crash, self.change_link]

    @property
    def present(self) -> list[str]:
        return sorted(set(self.cluster.masters + self.cluster.arbiters) - self.lost)

    def strike(self, kind: int) -> None:
        """Accidents of all kinds in turn. One or two more follow before the operator notices."""
        kinds = [*self.first, *self.further]
        first = kinds[kind % len(kinds)]
        others = [each for each in self.further if each != first]
        for accident in [first, *self.random.sample(others, self.random.randint(1, 2))]:
            print(f"accident: {accident.__name__}")
            accident()

    def write(self, masters: Sequence[str]) -> None:
        name = f"write-{len(self.writes)}"
        writer = next(host for host in masters if host in self.cluster.masters)
        self.cluster.kubectl(f"-s {self.server(writer)} create configmap {name}", on=writer)
        for host in masters:
            script = f"grep -rlF configmaps/default/{name} /var/lib/tern/{host} || true"
            eventually(lambda h=host, s=script: self.hosts.run([h], s), 60, f"{host} has it", interval=0.5)
        self.writes[name] = set(masters)

    def server(self, host: str) -> str:
        return f"https://{self.hosts.addresses[host]}:6443"

    def some(self, hosts: Sequence[str], at_most: int = 3) -> list[str]:
        most = min(len(hosts), at_most)
        chosen = self.random.sample(hosts, self.random.randint(min(most, 1), most))
        print("  on", *chosen)
        return chosen

    def lose_disks(self) -> list[str]:
        victims = self.some(sorted(self.holders), at_most=len(self.holders) - 1)
        masters = sorted(self.holders.intersection(self.cluster.masters))
        if set(victims).issuperset(masters):
            print("  but not on", masters[0])
            victims.remove(masters[0])
        for holders in (self.holders, *self.writes.values()):
            holders.difference_update(victims)
        return victims

    def fall_behind(self) -> None:
        (host,) = self.some(self.present, at_most=1)
        self.hosts.run([host], "systemctl stop tern")
        self.write([other for other in self.present if other != host])

    def delete_node(self) -> None:
        self.cluster.kubectl("delete node " + " ".join(self.some(self.present)))

    def clone(self) -> None:
        (original,) = self.some(self.present, at_most=1)
        self.cluster.add_clone("clone", original, next(self.free_addresses))
        assert "is a clone" in self.cluster.refusal("clone", "timeout 60 tern machine")
        self.clones.append("clone")

    def vanish(self) -> None:
        """Masters seem lost for good, and run on when the operator has given them up."""
        self.absent = self.lose_disks()
        self.lost.update(self.absent)
        for host in self.absent:
            self.absence.enter_context(self.hosts.paused(host))

    def end_absence(self) -> None:
        self.absence.close()
        self.lost.difference_update(self.absent)
        self.absent = []

    def destroy(self) -> None:
        for host in self.lose_disks():
            self.cluster.destroy(host)
            self.lost.add(host)

    def wipe(self) -> None:
        self.hosts.run(self.lose_disks(), f"{CRASH}; rm -r /var/lib/tern/$(hostname); systemctl start tern")

    def corrupt_files(self) -> None:
        for host in self.some(self.present):
            harms = [": >", "echo '{garbage' >", "rm "]
            is_master = host in self.cluster.masters
            files = [file for file in DERIVED_FILES if is_master or not file.startswith("kubernetes/")]
            lines = [self.random.choice(harms) + file for file in self.random.sample(files, 3)]
            print("  " + "; ".join(lines))
            self.hosts.run([host], "\n".join([CRASH, "cd /var/lib/tern", *lines]))

    def renumber(self) -> None:
        for host in self.some(self.present):
            self.cluster.renumber(host, next(self.free_addresses))

    def crash(self) -> None:
        self.hosts.run(self.some(self.present), CRASH)

    def change_link(self) -> None:
        for host in self.some(self.present):
            address = "02:" + self.random.randbytes(5).hex(":")
            script = f"ip link set eth0 down; sleep 1; ip link set eth0 address {address} up"
            self.hosts.run([host], f"{script}; ip route replace default via 10.0.0.1")
