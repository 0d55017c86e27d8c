"""`tern simulate --cluster`: the controllers keep their invariants, and a seed replays."""

import json
import os
import subprocess

import pytest

import cluster


def simulate(*arguments, **environment):
    command = [cluster.tern_binary(), "simulate", *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=600, env=os.environ | environment)


def report(*arguments, **environment):
    run = simulate("--cluster", "--output", "json", *arguments, **environment)
    assert run.returncode == 0, run.stdout + run.stderr
    return json.loads(run.stdout)


@pytest.mark.slow
def test_a_seed_replays_in_a_process_whose_hash_tables_have_another_order():
    workloads = (
        "api,deployment,statefulset,daemonset,job,cronjob,service,drain,priority,deletion,"
        "namespace,volume,node,device"
    )
    arguments = ["--seed", "1", "--duration", "20", "--workloads", workloads]

    # With this value the command leaves Swift's random hash seed alone.
    first, second = (report(*arguments, SWIFT_DETERMINISTIC_HASHING="0") for _ in range(2))

    assert first["revisions"] > 100
    assert first["fingerprint"] == second["fingerprint"]


@pytest.mark.parametrize("first", [1, 3, 5])
def test_some_seeds_keep_all_invariants(first):
    result = report("--first", str(first), "--seeds", "2", "--jobs", "1")

    assert result["seeds"] == 2
    assert result["faults"]
    assert result["failures"] == []


def test_a_failure_names_the_seed_and_the_invariant_and_tells_the_story():
    run = simulate("--cluster", "--planted", "statefulset-skips-order", "--jobs", "1")
    if "no planted bugs" in run.stderr:
        pytest.skip("a release build has no planted bugs")

    assert run.returncode == 0, run.stdout + run.stderr
    assert "user: create StatefulSet db" in run.stdout
    assert "statefulset-controller: create pods default/db-1: created" in run.stdout
    assert "ordinals: pod db-1 was created before db-0 was ready" in run.stdout
    assert "replay: tern simulate --cluster --seed " in run.stdout


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--cluster", "--faults", "disk-full"], 'unknown fault "disk-full"'),
        (["--cluster", "--workloads", "web"], 'unknown workload "web"'),
        (["--cluster", "--members", "3"], "do not apply to --cluster"),
        (["--cluster", "--nodes", "1"], "--nodes must be from 2 to 50"),
        (["--nodes", "3"], "require --cluster"),
        (["--faults", "stale-watch"], 'unknown fault "stale-watch"'),
    ],
)
def test_flags_of_the_other_simulation_are_refused(arguments, message):
    run = simulate(*arguments)

    assert run.returncode != 0
    assert message in run.stderr
