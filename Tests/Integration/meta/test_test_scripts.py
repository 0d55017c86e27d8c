"""scripts/testing: what `make check` selects, and that no failure passes for a success."""

import dataclasses
import importlib
import re
import sys
from pathlib import Path

import pytest

from cluster import ROOT

sys.path.append(str(ROOT / "scripts/testing"))

import changes
import runner
import stages
from results import Counts, count_junit, count_swift
from runner import Runner, Stage
from swift_tests import PURE_MODULES


def test_a_change_selects_its_module_and_the_importers():
    selection = changes.select_tests(ROOT, ["Sources/Store/Raft/Deleted.swift"])
    assert {"RaftTests", "MemberTests", "FuzzTests", "CrashImagesTests"} <= selection.swift_modules
    assert "KubeObjectTests" not in selection.swift_modules
    assert "Tests/Integration/store/test_kill.py" in selection.integration_files
    assert "Tests/Integration/api/test_kubectl.py" not in selection.integration_files


def test_a_change_of_the_node_network_selects_the_tests_of_whole_networks():
    selection = changes.select_tests(ROOT, ["Sources/Node/NodeNetwork/Deleted.swift"])
    files = {
        f"Tests/Integration/network/test_{name}.py" for name in ("subnets", "network_modes", "traefik_docs")
    }
    assert files <= set(selection.integration_files)


def test_test_data_selects_the_tests_that_import_its_reader():
    selection = changes.select_tests(ROOT, ["Tests/Integration/data/upstream.yaml"])
    assert "Tests/Integration/api/test_upstream.py" in selection.integration_files
    assert "Tests/Integration/store/test_kill.py" not in selection.integration_files


def test_a_page_or_a_script_selects_the_tests_that_read_it():
    selection = changes.select_tests(ROOT, ["docs/etcd/recovery.md", "scripts/run-e2e"])
    names = {Path(file).name for file in selection.integration_files}
    assert {"test_recovery_docs.py", "test_run_e2e.py"} <= names
    assert "test_kill.py" not in names and not selection.has_compatibility


def test_the_slow_tests_of_a_change_are_named():
    selection = changes.select_tests(ROOT, ["Sources/Machine/MachineUpgrade/Deleted.swift"])
    assert "Tests/Integration/machines/test_machine_upgrade.py" in selection.slow_files
    assert "Tests/Integration/store/test_upgrade.py" not in selection.slow_files


def test_no_test_file_imports_another():
    files = ROOT.glob("Tests/Integration/*/*.py")
    assert [file.name for file in files if re.search(r"^(from|import) test_", file.read_text(), re.M)] == []


def test_the_tables_name_only_what_exists():
    subjects = " ".join(changes.SUBJECTS.values()).split()
    assert [subject for subject in subjects if not any((ROOT / "Sources").glob(subject))] == []
    folders = {
        str(path.parent.relative_to(ROOT / "Tests")) for path in ROOT.glob("Tests/Integration/**/test_*.py")
    }
    assert changes.SUBJECTS.keys() == {*folders, "Compatibility"}
    assert PURE_MODULES - changes.swift_folders(ROOT).keys() == set()


def test_swift_tests_are_counted_without_suites_and_cases():
    log = """
◇ Test case passing 1 argument n → 1 to "b" started.
✔ Test "a" passed after 0.001 seconds.
✔ Test "b" with 2 test cases passed after 0.002 seconds.
✘ Test c() failed after 1.000 seconds with 1 issue.
➜ Test "d" skipped: "no etcd"
✔ Suite "s" passed after 0.002 seconds.
✘ Test run with 4 tests in 1 suite failed after 1.003 seconds with 1 issue.
"""
    assert count_swift(log) == Counts(2, 1, ("no etcd",))


def test_swift_tests_whose_lines_are_missing_are_counted():
    log = '✔ Test "a" passed after 0.001 seconds.\n'
    assert count_swift(log) == Counts(1)
    assert count_swift(log + "✔ Test run with 60 tests in 2 suites passed after 1.0 seconds.") == Counts(60)


@pytest.mark.parametrize(("binary", "builds"), [("", ["build"]), ("/usr/bin/tern", [])])
def test_a_named_binary_is_tested_without_a_build(monkeypatch, binary, builds):
    monkeypatch.setenv("TERN", binary)
    names = ["integration", "nodes", "failover"]

    selected = runner.select(importlib.reload(stages).test([]), names)

    assert [stage.name for stage in selected] == builds + names


def test_the_fault_build_is_made_only_for_a_stage_that_is_named():
    def selected(*names):
        return [stage.name for stage in runner.select(stages.test([]), names)]

    assert "integration" in selected() and "build-faults" not in selected()
    assert selected("failpoints") == ["resolve", "build-faults", "failpoints"]


def test_the_deep_tests_have_each_stage_that_ci_leaves_out():
    left_out = {stage.name for stage in stages.test([]) if stage.is_on_request}

    assert left_out and left_out <= {stage.name for stage in runner.select(stages.test_deep(), [])}


@pytest.fixture
def run(monkeypatch, tmp_path):
    monkeypatch.setattr(runner, "ROOT", tmp_path)
    monkeypatch.setattr(runner, "LOGS", tmp_path / "logs")

    def run(*stages, is_ci=False):
        monkeypatch.setattr(runner, "IS_CI", is_ci)
        it = Runner(stages, setup_seconds=0)
        return it.run(), {name: result.failure for name, result in it.results.items() if result.failure}

    return run


def test_a_failed_stage_stops_only_the_stages_that_need_it(run, tmp_path):
    assert run(
        Stage("build", [["true"], ["false"]], is_background=True),
        Stage("tests", [["true"]], needs=["build"]),
        Stage("other", [["touch", "ran"]], after=["build"]),
    ) == (False, {"build": "exit code 1", "tests": "not run without build"})
    assert (tmp_path / "ran").exists()


@pytest.mark.parametrize("make_stages", [lambda: stages.test([]), stages.test_deep], ids=["test", "deep"])
def test_all_builds_end_before_the_first_stage_in_real_time(run, tmp_path, make_stages):
    def stand_in(stage):
        script = "echo test >>order" if stage.is_real_time else ""
        if stage.is_build:
            script = f"sleep {int(stage.is_background)}; echo build >>order"
        return dataclasses.replace(stage, commands=[["sh", "-c", script]], count=None)

    assert run(*map(stand_in, make_stages())) == (True, {})

    assert re.fullmatch(r"(build\n)+(test\n)+", (tmp_path / "order").read_text())


def test_a_free_foreground_takes_a_real_time_stage_that_waits_behind_an_idle_one(run):
    assert run(
        Stage(
            "idle",
            [["timeout", "30", "sh", "-c", "until test -e ran; do sleep 0.1; done"]],
            is_background=True,
        ),
        Stage("servers", [["touch", "ran"]], is_background=True, is_real_time=True),
    ) == (True, {})


@pytest.mark.parametrize("is_ci", [False, True])
def test_a_skip_fails_only_in_ci(run, is_ci):
    stage = Stage("tests", [["true"]], count=lambda _: Counts(passed=1, skips=("no helm",)))
    assert run(stage, is_ci=is_ci)[0] is not is_ci


def test_a_stage_without_tests_fails(run):
    assert run(Stage("tests", [["true"]], count=count_swift)) == (False, {"tests": "no test ran"})


def test_the_summary_says_why_a_test_failed(run, tmp_path, capsys):
    report = tmp_path / "report.xml"
    report.write_text(
        '<testsuite><testcase name="test_a"><failure message="no\nleader"/></testcase></testsuite>'
    )

    run(Stage("tests", [["false"]], count=lambda _: count_junit(report)))

    assert "failed in tests: test_a: no leader" in capsys.readouterr().out
