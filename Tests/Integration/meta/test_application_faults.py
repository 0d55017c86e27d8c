"""Benchmarks/applications: the parts whose mistakes would give a plausible but wrong verdict."""

import time
import types

import pytest

from applications import report, verdict
from applications.journal import Journal
from applications.outcome import Outcome, Pair
from applications.pods import agent, load
from applications.pods.load import Client, RefusalError, Route, Traffic
from applications.pods.workload import PermanentError
from applications.schedule import SECONDS, SILENCING, Kind, parse_fault, schedule

VICTIMS = ("master-1", "node-1", "node-2")


def outcome(late=0, **more):
    return Outcome([Traffic(Route.SERVICE, served=100, late=late)], **more)


def pair(tern, upstream, fault="outage:5:node-1"):
    return Pair(parse_fault(fault, VICTIMS), "rabbitmq", tern, upstream)


@pytest.mark.parametrize("seed", range(3))
def test_thirty_faults_have_every_kind_and_silences_of_every_length(seed):
    faults = schedule(seed, 30, VICTIMS)

    assert {each.kind for each in faults} == set(Kind)
    assert {each.seconds for each in faults if each.kind in SILENCING} == set(SECONDS)
    assert faults == schedule(seed, 45, VICTIMS)[:30] != schedule(seed + 1, 30, VICTIMS)
    assert [parse_fault(str(each), VICTIMS) for each in faults] == faults


@pytest.mark.parametrize(
    "text", ["outage", "outage:0:node-1", "flood:5:node-1", "outage:5:master-3", "apiserver:5:node-1"]
)
def test_an_impossible_fault_is_refused(text):
    with pytest.raises(ValueError, match=text):
        parse_fault(text, VICTIMS)


@pytest.mark.parametrize(
    "tern, upstream, harm",
    [
        (outcome(4), outcome(0), None),
        (outcome(5), outcome(0), "5 failed requests, against 0"),
        (outcome(125), outcome(100), None),
        (outcome(126), outcome(100), "126 failed requests, against 100"),
        (outcome(problem="split"), outcome(100), "needs a person only on Tern: split"),
        (outcome(problem="split"), outcome(problem="split"), None),
        (outcome(), outcome(100, problem="split", lost_commits=9, replaced_pods=["StatefulSet"]), None),
        (outcome(lost_commits=1), outcome(), "1 lost commits, against 0"),
        (outcome(lost_commits=5), outcome(lost_commits=1), None),
        (outcome(lost_commits=6), outcome(lost_commits=1), "6 lost commits, against 1"),
        (outcome(replaced_pods=["StatefulSet"]), outcome(), "1 replaced pods, against 0"),
    ],
)
def test_only_harm_beyond_upstreams_and_the_noise_is_a_finding(tern, upstream, harm):
    found = verdict.findings([pair(tern, upstream)])

    assert found == ([f"RabbitMQ, `outage:5:node-1`: {harm}"] if harm else [])


def test_a_deployments_pod_may_be_replaced_only_if_its_node_is_silent():
    replaced = outcome(replaced_pods=["ReplicaSet"])

    assert not verdict.findings([pair(replaced, outcome(), "outage:45:node-1")])
    assert verdict.findings([pair(replaced, outcome(), "api-ports:45:node-1")])


def test_small_excesses_add_up_and_a_large_gain_does_not_hide_them():
    worse, better, gain = (pair(outcome(1), outcome(upstream)) for upstream in (0, 2, 500))

    assert verdict.findings([worse] * 16 + [gain]) == ["RabbitMQ: 16 more failed requests over 16 faults"]
    assert not verdict.findings([worse] * 16 + [better] * 10)


def test_the_cost_of_resets_has_only_services_and_silent_nodes():
    reset = Outcome([Traffic(route, errors=1, broken=1) for route in (Route.SERVICE, Route.POD)])

    lines = report.report([pair(reset, outcome(7)), pair(reset, outcome(), "tcp:5:node-1")]).splitlines()

    assert "| Silences of 5 s | **1** | 0 | **1** | 0 | 0 | 7 |" in lines
    assert "| Broken connections | **4** | 0 |" in lines
    assert lines[-1] == "Tern is no worse than upstream beyond the noise."


def test_each_time_that_a_fault_is_played_has_a_row_with_one_figure_in_a_cell():
    fault = parse_fault("pause:5:node-1", VICTIMS)
    counts = [("web", 1, 2), ("postgres", 4, 3), ("postgres", 5, 6), ("web", 7, 7)]
    pairs = [Pair(fault, name, outcome(tern), outcome(upstream)) for name, tern, upstream in counts]

    assert report.failed_requests(pairs).splitlines() == [
        "| Failed requests | PostgreSQL: Tern | Upstream | Web: Tern | Upstream |",
        "|---|--:|--:|--:|--:|",
        "| `pause:5:node-1` | **4** | 3 | 1 | 2 |",
        "| `pause:5:node-1` | 5 | 6 | 7 | 7 |",
    ]


def test_the_wait_for_recovery_ends_at_a_permanent_error():
    errors = [ConnectionRefusedError(), PermanentError("split"), PermanentError("asked again")]

    def check():
        raise errors.pop(0)

    assert agent.retry(check, time.monotonic() + 60) == "split"


def test_a_run_resumes_only_with_its_own_settings(tmp_path):
    faults, settings = schedule(1, 3, VICTIMS), {"TERN": "one build"}
    for system, index, late in ("tern", 0, 1), ("tern", 1, 2), ("upstream", 1, 3):
        Journal(tmp_path, faults).save(system, index, settings, {"web": outcome(late)})

    journal = Journal(tmp_path, faults)

    assert [journal.remaining(system, settings) for system in ("tern", "upstream")] == [[2], [0, 2]]
    assert journal.pairs() == [Pair(faults[1], "web", outcome(2), outcome(3))]
    with pytest.raises(ValueError, match="differs from this run in: TERN"):
        journal.remaining("tern", {"TERN": "another build"})


@pytest.mark.parametrize(
    "seconds, error, counts, stays_connected",
    [
        (5, None, {"served": 1}, True),
        (15, None, {"late": 20}, True),
        (0, RefusalError(), {"errors": 1}, True),
        (2, ConnectionResetError(), {"errors": 1, "broken": 1}, False),
        (30, TimeoutError(), {"errors": 1, "late": 49}, False),
    ],
)
def test_a_client_counts_each_request_that_falls_due(monkeypatch, seconds, error, counts, stays_connected):
    clock = types.SimpleNamespace(monotonic=lambda: 0)
    monkeypatch.setattr(load, "time", clock)

    def request(_):
        clock.monotonic = lambda: seconds
        if error:
            raise error

    client = Client(Route.POD, pytest.fail, types.SimpleNamespace(request=request, close=lambda: None))

    client.step()

    assert client.traffic == Traffic(Route.POD, **counts)
    assert (bool(client.session), bool(client.acknowledged)) == (stays_connected, not error)
