"""One member of three runs and cannot serve, and its clients go elsewhere. sickness_trial.py has the rule.

`scripts/bench sickness` prints the same trials as a table.
"""

import pytest

import sick_store
from sickness_trial import Outcome
from sicknesses import ROLES, SICKNESSES
from world import need

pytestmark = pytest.mark.tern

# One each for a member's start, its log and its links. test_sickness_grpcio.py has one for its applier.
SHORT = {("cut-off", "leader"), ("full-disk", "follower"), ("one-way-link", "leader")}
TRIALS = [
    pytest.param(name, role, marks=[] if (name, role) in SHORT else [pytest.mark.slow])
    for name in SICKNESSES
    for role in ROLES
]


@pytest.mark.parametrize(("name", "role"), TRIALS)
def test_clients_leave_a_sick_member(net, tell, name, role):
    need(sick_store.missing())
    sickness = SICKNESSES[name]

    outcome = sick_store.measure(sickness, role, loses_quorum=True)

    tell(f"{len(outcome.failures)} of {outcome.calls} calls failed")
    assert not outcome.violations, outcome.report()
    # etcd is tried only if it could be better.
    if outcome.is_worse_than(Outcome(), sickness):
        peer = sick_store.measure(sickness, role, etcd="etcd")
        assert not outcome.is_worse_than(peer, sickness), f"{outcome.report()}\n=== etcd: {peer.report()}"
