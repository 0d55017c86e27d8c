"""scripts/testing: what `make check` selects, and that no failure passes for a success."""

import dataclasses
import importlib
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from cluster import ROOT

sys.path.append(str(ROOT / "scripts/testing"))

import changes
import runner
import stages
from passes import Passes
from results import Counts, count_junit, count_swift
from runner import Result, Runner, Stage
from swift_modules import swift_folders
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
    selection = changes.select_tests(ROOT, ["docs/etcd/recovery.md", "scripts/testing/run-e2e"])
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
    assert PURE_MODULES - swift_folders(ROOT).keys() == set()


def test_no_swift_test_at_idle_priority_has_a_timer():
    """Such a test may get no CPU time for minutes, which ends any time limit."""
    folders = swift_folders(ROOT)
    files = [file for name in PURE_MODULES for file in (ROOT / folders[name]).rglob("*.swift")]

    timed = [file.name for file in files if re.search(r"\.timeLimit\(|Task\.sleep\(", file.read_text())]

    assert files and timed == []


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


def selected(*names):
    return [stage.name for stage in runner.select(stages.test([]), names)]


@pytest.mark.parametrize(("binary", "builds"), [("/usr/bin/tern", []), ("", ["build"])])
def test_a_named_binary_is_tested_without_a_build(monkeypatch, binary, builds):
    monkeypatch.setenv("TERN", binary)
    importlib.reload(stages)

    assert selected("nodes") == [
        *builds,
        "tools",
        "nodes:containers",
        "nodes:single-master",
        "nodes:machines",
    ]


def test_ci_runs_make_test_and_every_kind_of_check_on_the_debug_build():
    kinds = {name.partition(":")[0] for name in selected("all")}

    assert set(selected()) < set(selected("all"))
    assert {"nodes", "failover", "compatibility", "failpoints", "crash-images", "nemesis"} <= kinds
    assert "build-faults" not in kinds
    assert selected("simulate") == ["resolve", "build-faults", "simulate"]


def test_each_integration_file_is_in_one_stage_for_each_kind_of_test():
    commands = [stage.commands[0] for stage in runner.select(stages.test([]), ["all"])]
    files = sorted(str(file.relative_to(ROOT)) for file in ROOT.glob("Tests/Integration/**/test_*.py"))

    selections = [command for command in commands if any("(not slow)" in word for word in command)]

    def takes(command, markers):
        """An expression of markers is also one of Python."""
        values = {name: name in markers for name in ("slow", "failover", "real_nodes", "single_master")}
        return eval(next(word for word in command if "(not slow)" in word), values)

    for markers in set(), {"real_nodes"}, {"real_nodes", "single_master"}, {"real_nodes", "failover"}:
        words = [word for command in selections if takes(command, markers) for word in command]
        assert sorted([stages.SIMULATE_TESTS, *(word for word in words if word.endswith(".py"))]) == files


def test_the_stores_stages_name_only_its_own_tests():
    words = [word for stage in stages.test_store() for word in stage.commands[0]]
    files = {ROOT / word for word in words if word.endswith(".py")}
    modules = [name for word in words if word.startswith("^") for name in re.findall(r"\w+", word)]

    assert files and files <= set(ROOT.glob("Tests/Integration/store/*.py"))
    assert sorted(modules) == sorted(folder.name for folder in ROOT.glob("Tests/Store/*Tests"))


def test_each_swift_test_is_in_one_process():
    def runs(command, module):
        return bool(re.match(command[-1], f"{module}.Suite/test()")) == (command[-2] == "--filter")

    commands = [stage.commands[0] for stage in stages.unit_tests()]

    for module in [*swift_folders(ROOT), "UnknownTests"]:
        assert sum(runs(command, module) for command in commands) == 1, module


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
        Stage("build", [["true"], ["false"]]),
        Stage("tests", [["true"]], needs=["build"]),
        Stage("other", [["touch", "ran"]], after=["build"]),
    ) == (False, {"build": "exit code 1", "tests": "not run without build"})
    assert (tmp_path / "ran").exists()


def test_a_vital_stage_that_fails_ends_the_others(run):
    assert run(Stage("build", [["sleep", "600"]]), Stage("tools", [["no-such-program"]], is_vital=True)) == (
        False,
        {"tools": "exit code 127", "build": "not run without tools"},
    )


@pytest.mark.parametrize(
    "make_stages",
    [lambda: stages.test([]), stages.test_store, stages.test_deep],
    ids=["test", "store", "deep"],
)
def test_real_time_stages_follow_all_builds_and_overlap_only_within_a_group(run, tmp_path, make_stages):
    known = {stage.name: stage for stage in make_stages()}

    def stand_in(stage):
        script = f"echo begin {stage.name} >>order; sleep 0.2; echo end {stage.name} >>order"
        # On a busy machine, a stage at idle priority could wait for minutes.
        commands = [["sh", "-c", script]]
        return dataclasses.replace(stage, commands=commands, count=None, is_idle=False)

    assert run(*map(stand_in, known.values())) == (True, {})

    running, builds = set(), {name for name, stage in known.items() if stage.is_build}
    for event, name in map(str.split, (tmp_path / "order").read_text().splitlines()):
        if event == "end":
            running.discard(name)
            builds.discard(name)
        elif known[name].is_real_time:
            assert not builds
            assert all(known[name].group and known[other].group == known[name].group for other in running)
            running.add(name)


def test_stages_of_one_group_run_at_once(run):
    def meet(own, other):
        script = f"touch {own}; until test -e {other}; do sleep 0.1; done"
        return Stage(own, [["timeout", "60", "sh", "-c", script]], is_real_time=True, group="relaxed")

    assert run(meet("a", "b"), meet("b", "a")) == (True, {})


def test_two_stages_that_mostly_wait_share_a_place(run):
    def meet(own, places):
        script = f"touch {own}; until test -e a -a -e b -a -e c; do sleep 0.1; done"
        return Stage(own, [["timeout", "60", "sh", "-c", script]], places=places)

    assert run(meet("a", 0.5), meet("b", 0.5), meet("c", 1)) == (True, {})


@pytest.mark.parametrize("is_ci", [False, True])
def test_a_skip_fails_only_in_ci(run, is_ci):
    stage = Stage("tests", [["true"]], count=lambda _: Counts(passed=1, skips=("no helm",)))
    assert run(stage, is_ci=is_ci)[0] is not is_ci


@pytest.mark.parametrize("has_folder", [False, True])
def test_ci_skips_tests_of_the_reference_data_only_without_its_folder(
    run, monkeypatch, tmp_path, capsys, has_folder
):
    monkeypatch.setattr(runner, "REFERENCE_DATA", tmp_path if has_folder else tmp_path / "missing")
    stage = Stage("tests", [["true"]], count=lambda _: Counts(passed=1, skips=(runner.NO_REFERENCE_DATA,)))

    assert run(stage, is_ci=True)[0] is not has_folder
    assert "skipped in tests (1): no reference data" in capsys.readouterr().out


def test_a_stage_without_tests_fails(run):
    assert run(Stage("tests", [["true"]], count=count_swift)) == (False, {"tests": "no test ran"})


def test_the_summary_says_why_a_test_failed(run, tmp_path, capsys):
    report = tmp_path / "report.xml"
    report.write_text(
        '<testsuite><testcase name="test_a"><failure message="no\nleader"/></testcase></testsuite>'
    )

    run(Stage("tests", [["false"]], count=lambda _: count_junit(report)))

    assert "failed in tests: test_a: no leader" in capsys.readouterr().out


def test_the_summary_lists_the_slowest_files(run, tmp_path, capsys):
    times = [("api.test_a", 50), ("store.test_b", 70), ("api.test_a.TestMore", 40)]
    cases = "".join(f'<testcase classname="{name}" time="{seconds}"/>' for name, seconds in times)
    (tmp_path / "report.xml").write_text(f"<testsuite>{cases}</testsuite>")

    run(Stage("tests", [["true"]], count=lambda _: count_junit(tmp_path / "report.xml")))

    assert "1:30  api/test_a.py (tests)\n   1:10  store/test_b.py (tests)\n" in capsys.readouterr().out


class Checkout:
    STAGES = [Stage("build", []), Stage("first", [], needs=["build"]), Stage("second", [], needs=["build"])]

    def __init__(self, folder):
        self.root, self.file = folder / "checkout", folder / "passes.json"
        subprocess.run(["git", "init", "--quiet", self.root], check=True)
        self.commit()

    def commit(self):
        identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com"]
        assert changes.git(self.root, *identity, "commit", "--allow-empty", "--message=Next")

    def record(self, **failures):
        passes = Passes(self.root, self.file)
        for stage in self.STAGES:
            passes.record(stage, Result(failures.get(stage.name)))

    def remaining(self):
        return [stage.name for stage in Passes(self.root, self.file).remaining(self.STAGES)]


def test_the_deep_tests_resume_until_the_commit_or_their_extent_changes(tmp_path, monkeypatch):
    checkout = Checkout(tmp_path)

    checkout.record(second="exit code 1")
    assert checkout.remaining() == ["build", "second"]
    checkout.record()
    assert checkout.remaining() == []
    checkout.record(first="exit code 1")
    assert checkout.remaining() == ["build", "first"]

    monkeypatch.setenv("SEEDS", "17")
    assert checkout.remaining() == ["build", "first", "second"]
    checkout.record()
    passed = Passes(checkout.root, checkout.file).version
    checkout.commit()
    assert checkout.remaining() == ["build", "first", "second"]
    report = Passes(checkout.root, checkout.file).report(checkout.STAGES)
    assert re.search(f"^second +{passed}$", report, re.M) and "0 of 3 stages" in report


def test_a_pass_with_changed_files_counts_for_no_commit(tmp_path):
    checkout = Checkout(tmp_path)
    passes = Passes(checkout.root, checkout.file)

    (checkout.root / "edit").touch()
    checkout.record()
    passes.record(checkout.STAGES[0], Result())
    (checkout.root / "edit").unlink()
    passes.record(checkout.STAGES[1], Result())

    assert checkout.remaining() == ["build", "first", "second"]


def test_a_warning_is_refused_only_on_request_and_also_after_an_earlier_build(tmp_path):
    for folder in ("building", "testing"):
        shutil.copytree(ROOT / "scripts" / folder, tmp_path / "scripts" / folder)
    shutil.copy(ROOT / "scripts/build-debug", tmp_path / "scripts")
    source, swift = tmp_path / "Sources/A.swift", tmp_path / "swift"
    source.parent.mkdir()
    source.write_text("warning: unused")
    # Like the compiler, it warns only of a file that has changed.
    swift.write_text(f"""#!/bin/sh
        echo "$@" >>flags
        [ -e built ] && [ ! {source} -nt built ] || echo "{source}:1:1: $(cat {source})"
        touch -r {source} built""")
    swift.chmod(0o755)

    def builds(*flags):
        environment = {**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}", "TERN_BUILD_JOBS": "1"}
        return (
            subprocess.run([tmp_path / "scripts/build-debug", *flags, "tern"], env=environment).returncode
            == 0
        )

    assert builds()
    assert not builds("--refuse-warnings")
    assert not builds("--refuse-warnings")
    source.write_text("")
    assert builds("--refuse-warnings")
    assert len(set((tmp_path / "flags").read_text().splitlines())) == 1
