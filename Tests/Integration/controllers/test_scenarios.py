"""The same scenarios on upstream's scheduler and controller manager and on Tern's end in the same objects."""

import concurrent.futures
import re

import pytest

from control_plane import ControlPlane
from scenarios import CONCURRENT, SERIAL, Namespace
from upstream import binary, differences

pytestmark = [
    pytest.mark.tern,
    pytest.mark.slow,
    pytest.mark.timeout(600),
    pytest.mark.skipif(not binary("kube-scheduler"), reason="no kube-scheduler in KUBERNETES_BIN or PATH"),
]
NAMES = [scenario.__name__ for scenario in CONCURRENT + SERIAL]

# Upstream's programs are of 1.34. These are the paths at which 1.36 differs from it.
SINCE_1_34 = [
    # KEP-3973 is on by default since 1.35.
    r"\.status\.terminatingReplicas: real nothing, tern 0",
    # After a failed PreFilter, 1.34 reports an internal "not found" in place of the result of preemption.
    r"real '0/3 nodes are available: persistentvolumeclaim \"none\" not found\. not found'",
]
# Where kube-apiserver 1.34 stores something other than Tern's API server does.
OTHER_API_SERVER = [
    SINCE_1_34[0],
    # Go writes these as null, and Tern leaves them out.
    r"\.(lastProbeTime|ports|endpoints): real None, tern nothing",
    # Upstream's Job without labels shares its template's map, and so gets the labels generated for its pods.
    r"\.jobs\[\d+\]\.metadata\.labels\.(batch\.kubernetes\.io/)?(controller-uid|job-name): .* tern nothing",
]


def play(components, api_server="tern"):
    """Returns a future with the records of each scenario, so that one failure doesn't hide the others."""
    with ControlPlane(components, api_server) as plane, concurrent.futures.ThreadPoolExecutor(5) as pool:

        def run(scenario):
            space = Namespace(plane, scenario.__name__.replace("_", "-"))
            scenario(space)
            return space.records

        results = {}
        for group in [CONCURRENT, *([scenario] for scenario in SERIAL)]:
            results |= {scenario.__name__: pool.submit(run, scenario) for scenario in group}
            concurrent.futures.wait(results.values())
        plane.check()
        if any(result.exception() for result in results.values()):
            print(plane.logs())
        results["logs"] = "".join(process.log.read_text() for process in plane.processes)
        return results


@pytest.fixture(scope="module")
def upstream():
    return play("upstream")


@pytest.fixture(scope="module")
def tern():
    return play("tern")


@pytest.fixture(scope="module")
def tern_on_upstream():
    return play("tern", api_server="upstream")


def unexpected(one, other, accepted):
    found = differences({"": one.result()}, {"": other.result()}, path="records")
    return [line for line in found if not any(re.search(pattern, line) for pattern in accepted)]


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_ends_as_with_upstreams_components(upstream, tern, name):
    assert not (found := unexpected(upstream[name], tern[name], SINCE_1_34)), "\n".join(found)


@pytest.mark.parametrize("name", NAMES)
def test_a_scenario_ends_the_same_on_kube_apiserver(tern_on_upstream, tern, name):
    assert not (found := unexpected(tern_on_upstream[name], tern[name], OTHER_API_SERVER)), "\n".join(found)


# From that refusal, the scheduler learns that kube-apiserver has DeviceTaintRules turned off.
@pytest.mark.parametrize(
    "run, expected", [("tern", set()), ("tern_on_upstream", {("scheduler", "devicetaintrules")})]
)
def test_each_component_stays_within_upstreams_role(request, run, expected):
    refusals = re.findall(r".*is forbidden: User.*", request.getfixturevalue(run)["logs"])
    watches = [re.search(r" (\S+): cannot watch (\w+)", line) for line in refusals]

    assert all(watches) and {watch.groups() for watch in watches} == expected, refusals
