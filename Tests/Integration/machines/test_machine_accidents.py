"""Three masters, or two and an arbiter, meet random accidents.

The operator does only what `tern doctor --output json` advises.
The cluster must end healthy, with every write that a surviving disk held. All that the operator adds is to
know which machines are lost for good or are clones, and to join masters until there are three again.
ACCIDENT_SEEDS lists other seeds. A seed repeats the accidents, but not their timing.
"""

import json
import os
import random
import time

import pytest

from accidents import Accidents
from machine_cluster import MachineCluster
from polling import eventually

pytestmark = [pytest.mark.real_nodes, pytest.mark.slow, pytest.mark.timeout(1800)]

# 7: all move, and two lose their data. 12: a clone's original is down. 23: an old majority returns.
# 53: it returns after the survivor has moved.
SEEDS = [int(seed) for seed in (os.environ.get("ACCIDENT_SEEDS") or "7 12 23 53").split()]
SHAPES = {"masters": ["master-1", "master-2", "master-3"], "arbiter": ["master-1", "master-2", "arbiter-1"]}


class Operator:
    def __init__(self, accidents, seed):
        self.accidents, self.cluster, self.hosts = accidents, accidents.cluster, accidents.hosts
        self.random, self.began = random.Random(seed), time.monotonic()
        self.errors = {}

    def log(self, *words):
        print(f"{time.monotonic() - self.began:4.0f} s:", *words)

    def cure(self):
        eventually(self.visit_all, 420, lambda: json.dumps(self.errors, indent=1), interval=3)

    def visit_all(self):
        """Returns whether no doctor has found an error."""
        hosts = self.accidents.present + self.accidents.clones
        self.errors = {host: self.visit(host) for host in self.random.sample(hosts, len(hosts))}
        return not any(self.errors.values())

    def visit(self, host):
        """Applies the first cure, and returns the errors from before that."""
        errors = self.cluster.errors(host)
        self.log(host, [each["problem"] for each in errors])
        if command := next(filter(None, map(self.command_of, errors)), None):
            assert "recover" not in command or len(self.accidents.holders) < 2, "a quorum has the data"
            assert "reset" not in command or host not in self.accidents.holders, "it is a member with data"
            process = self.hosts.start(host, command)
            self.log(host, "$", command, process.communicate(timeout=600)[0])
            # It may refuse, since the cluster goes on changing, but must not crash.
            assert process.returncode < 128
        if not self.hosts.path(host, "/etc/tern/machine.yaml").exists():
            groups = self.accidents.clones, self.cluster.masters, self.cluster.arbiters
            next(group for group in groups if host in group).remove(host)
            self.accidents.lost.add(host)
        return errors

    def command_of(self, finding):
        if finding["check"] == "clone":
            return "tern reset --yes"
        if "ifLost" in finding and self.accidents.lost.issuperset(finding["ifLost"]["masters"]):
            return finding["ifLost"]["command"]
        return finding.get("command")

    def replace_masters(self, wanted):
        for host in [each for each in wanted if each not in self.cluster.masters + self.cluster.arbiters]:
            self.log(host, "joins")
            (self.cluster.add_arbiter if host.startswith("arbiter") else self.cluster.add_master)(host)
            self.accidents.lost.remove(host)
            self.cure()


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("shape", SHAPES)
def test_the_doctors_advice_leads_back_to_a_healthy_cluster_with_its_data(shape, seed):
    machines, has_arbiter = SHAPES[shape], shape == "arbiter"
    with MachineCluster(masters=2 if has_arbiter else 3, arbiter=has_arbiter) as cluster:
        accidents = Accidents(cluster, seed)
        operator = Operator(accidents, seed)
        accidents.write(machines)

        with accidents.absence:
            accidents.strike(seed)
            operator.cure()
            if accidents.absent:
                accidents.write(accidents.present)
                accidents.end_absence()
                operator.cure()
        operator.replace_masters(machines)

        accidents.write(machines)
        kept = {f"configmap/{name}" for name, holders in accidents.writes.items() if holders}
        for host in cluster.masters:
            names = cluster.kubectl(f"-s {accidents.server(host)} get configmaps --output name", on=host)
            assert kept <= set(names.split()), host
        assert cluster.ready_nodes() == sorted(machines)
        cluster.kubectl("create deployment web --image=localhost/tern-demo")
        cluster.kubectl("rollout status deployment/web --timeout=3m")
