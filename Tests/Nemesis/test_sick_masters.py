"""One of three masters of `tern init` is sick, and neither the API's clients nor an application notice.

The tests share a cluster. sickness_trial.py has the rule.
"""

import pytest

import real_nodes
import sick_masters
import sick_store
from sickness_trial import play
from sicknesses import LOSES_QUORUM, ROLES, SICKNESSES
from world import need

pytestmark = [pytest.mark.tern, pytest.mark.timeout(900)]

SHORT = ("full-disk", "follower")
TRIALS = [
    pytest.param(name, role, marks=[] if (name, role) == SHORT else [pytest.mark.slow])
    for name in SICKNESSES
    for role in ROLES
]


@pytest.fixture(scope="module")
def masters(net):
    need(real_nodes.obstacle() or sick_store.missing())
    with sick_masters.started() as testbed:
        yield testbed


@pytest.mark.parametrize(("name", "role"), TRIALS)
def test_an_application_outlives_a_sick_master(masters, tell, name, role):
    outcome = play(masters, SICKNESSES[name], role, loses_quorum=(name, role) in LOSES_QUORUM)

    tell(f"{len(outcome.failures)} of {outcome.calls} calls failed")
    assert not outcome.violations, outcome.report()


@pytest.mark.slow
def test_a_master_that_is_sick_just_after_another_gives_its_watches_up_later(masters):
    play(masters, SICKNESSES["dead"], "leader")
    masters.pause = 0

    # The node's proxy has left the first master, so this is another.
    outcome = play(masters, SICKNESSES["dead"], "follower", catch_up=sick_masters.SHARED_CAUSE_TIMEOUT)

    assert not outcome.violations, outcome.report()
