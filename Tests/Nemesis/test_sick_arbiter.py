"""One of two masters and an arbiter is sick, and neither the API's clients nor an application notice.

The tests share a cluster. sickness_trial.py has the rule.
"""

import pytest

import real_nodes
import sick_masters
import sick_store
from sickness_trial import play
from sicknesses import LOSES_QUORUM, ROLES, SICKNESSES
from world import need

pytestmark = [pytest.mark.tern, pytest.mark.slow, pytest.mark.timeout(900)]


@pytest.fixture(scope="module")
def machines(net):
    need(real_nodes.obstacle() or sick_store.missing())
    with sick_masters.started(has_arbiter=True) as testbed:
        yield testbed


@pytest.mark.parametrize("role", [*ROLES, "arbiter"])
@pytest.mark.parametrize("name", SICKNESSES)
def test_an_application_outlives_a_sick_machine_of_three(machines, tell, name, role):
    outcome = play(machines, SICKNESSES[name], role, loses_quorum=(name, role) in LOSES_QUORUM)

    tell(f"{len(outcome.failures)} of {outcome.calls} calls failed")
    assert not outcome.violations, outcome.report()
