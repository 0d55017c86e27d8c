"""scripts/mutants: a mutant does what its report says, and is found only by a check that it breaks."""

import dataclasses
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from cluster import ROOT

sys.path.append(str(ROOT / "scripts/testing"))

from mutation import MutationError
from mutation.checks import Check, checks_of, is_unit, programs_of, select_stages, suites
from mutation.derivation import SCOPE, build_generator, derive, source_files
from mutation.journal import Baseline, Journal
from mutation.report import Report
from mutation.sampling import build_sample, culprits, shuffled
from mutation.trial import Trial
from mutation.workspace import Workspace, trim_manifest

MAIN = "Sources/Group/Example/main.swift"
SUBJECT = """
func subject(_ a: Int, _ b: Int) -> [Int] {
  guard a != 4, b <= 4 else { return [] }
  var all = [min(a, b), [b, a, 2].max() ?? 0, b + 1]
  if a < b && b > 2 || a >= 5 { all.append(7) }
  for step in 0..<3 where step == a { all[0] += 10 }
  [8].forEach { all.append($0) }
  if b.isMultiple(of: 3) { return all.reversed() }
  return a.isMultiple(of: 2) ? all : all + all
}
"""
OTHERS = """
func unused(_ x: Int) -> Bool { x > 100 }
func isSmall(_ x: Int) -> Bool { x < 100 }
func magnitudes(_ all: [Int]) -> [Int] { all.map { abs($0) } }
func initialized() -> Int {
  let late: Int
  late = 1
  return late
}
"""
INPUTS = "[0, 1, 2, 3, 4, 5]"


def printing(function):
    return f"for a in {INPUTS} {{ for b in {INPUTS} {{ print({function}(a, b), terminator: String()) }} }}\n"


def checkout(folder, source):
    (folder / MAIN).parent.mkdir(parents=True)
    (folder / MAIN).write_text(source)
    subprocess.run(["git", "init", "-q", folder], check=True)
    return folder


def compile_example(tree):
    command = ["swiftc", "-wmo", "-swift-version", "6", *tree.glob("Sources/**/*.swift"), "-o", "example"]
    done = subprocess.run(command, cwd=tree, capture_output=True, text=True)
    return done.stderr if done.returncode else None


@pytest.fixture(scope="module")
def generator(tmp_path_factory):
    return build_generator(tmp_path_factory.mktemp("generator"))


class Example:
    """A program with all of its mutants in one build."""

    def __init__(self, generator, folder):
        root = checkout(folder / "root", SUBJECT + OTHERS + printing("subject") + "let small = isSmall(1)\n")
        self.tree = folder / "tree"
        self.workspace = Workspace(root, self.tree)
        self.mutants = derive(generator, root, [MAIN])
        self.sample, self.rejected = build_sample(self.mutants, 1000, self.build, Journal(folder / "journal"))

    def build(self, mutants):
        self.workspace.write(self.workspace.mutated_files(mutants))
        return compile_example(self.tree)

    def output(self, number):
        return subprocess.check_output([self.tree / "example"], env={"TERN_MUTANT": str(number)}, text=True)

    def verdicts(self, folder, codes, scripts, grace=60, **options):
        sample = {number: mutant for number, mutant in self.sample.items() if mutant.before in codes}
        trial = Trial(sample, len(self.mutants), self.tree, Journal(folder / "journal"), grace)
        trial.run([Check(name, ["sh", "-c", script], **options) for name, script in scripts.items()])
        return list(trial.verdicts.values())


@pytest.fixture(scope="module")
def example(generator, tmp_path_factory):
    return Example(generator, tmp_path_factory.mktemp("example"))


def test_each_switch_behaves_like_the_reported_edit(example, tmp_path):
    mutants = {n: mutant for n, mutant in example.sample.items() if mutant.lines[0] <= SUBJECT.count("\n")}
    kinds = {"guard", "condition", "comparison", "connective", "min-max", "off-by-one", "statement"}
    assert {mutant.kind for mutant in mutants.values()} == kinds
    edited = {"": SUBJECT} | {n: SUBJECT.replace(m.before, m.after) for n, m in mutants.items()}
    source = "".join(
        text.replace("subject", f"subject{n}").replace("forEach {  }", "forEach { _ in }")
        + printing(f"subject{n}")
        + "print()\n"
        for n, text in edited.items()
    )
    assert compile_example(checkout(tmp_path, source)) is None

    expected = subprocess.check_output([tmp_path / "example"], text=True).splitlines()

    assert [example.output(number) for number in edited] == expected
    assert expected[0] not in expected[1:]


def test_only_the_mutants_that_do_not_compile_are_dropped(example):
    assert [mutant.before for mutant in example.rejected] == ["abs($0)", "late = 1"]


def test_a_rejected_mutant_is_replaced_by_the_next(example, tmp_path):
    bad, good = example.rejected[0], list(example.sample.values())

    def build(mutants):
        return f"/copy/{MAIN}:{bad.lines[0]}:1: error: no" if bad in mutants.values() else None

    sample, rejected = build_sample([bad, *good], 3, build, Journal(tmp_path / "journal"))
    assert (list(sample.values()), rejected) == (good[:3], [bad])
    with pytest.raises(MutationError, match="no mutant is at fault"):
        build_sample(good, 3, lambda _: "Other.swift:3:1: error: no", Journal(tmp_path / "journal"))


def test_an_error_is_blamed_on_the_mutants_that_it_describes(example):
    def mutant(kind, before, line):
        changes = {"kind": kind, "before": before, "lines": (line, line), "declaration": (1, 9)}
        return dataclasses.replace(example.mutants[0], **changes)

    mutants = [mutant("statement", "x = 1", 2), mutant("statement", "x = 2", 3)]
    mutants += [mutant("statement", "use(x > 0)", 5), mutant("comparison", "x > 0", 6)]

    assert culprits(mutants, MAIN, 6, "constant 'x' used before being initialized") == mutants[:2]
    assert culprits(mutants, MAIN, 6, "cannot convert value to type 'Void'") == [mutants[2]]
    assert culprits(mutants, MAIN, 5, "type cannot conform to 'Comparable'") == [mutants[3]]


def test_a_check_that_has_found_a_neighbour_goes_first(example, tmp_path):
    trial = Trial(example.sample, len(example.mutants), example.tree, Journal(tmp_path / "journal"), 1)
    trial.journal.baselines = {"fast": Baseline(2, [], []), "slow": Baseline(3, [], [])}
    checks = [Check("fast", []), Check("slow", [])]
    verdict = next(iter(trial.verdicts.values()))
    assert trial.most_promising_first(checks, verdict.mutant) == checks

    verdict.found_by = "slow"

    assert trial.most_promising_first(checks, verdict.mutant) == checks[::-1]


def test_reporting_and_planted_bugs_get_no_mutants(generator, tmp_path):
    source = """
    func assertInvariants() { if a < b { trap() } }
    func work() {
      if a < b { logger.info("\\(a + 1)") }
      shared.metrics.syncs += 1
      precondition(a < b)
      guard a < b else { fatalError() }
      try Failpoints.reach(.point)
      if Planted.has(.bug), a > 3 { a += 1 }
      guard !Bug.other.isPlanted else { return wrong(a + 1) }
      let c = Planted.has(.bug) ? a + 1 : a
      let d = isReal || (Planted.has(.bug) && a < b)
      if !Planted.has(.bug) { real() }
    }
    """
    mutants = derive(generator, checkout(tmp_path, source), [MAIN])
    assert [(mutant.before, mutant.after) for mutant in mutants] == [("isReal", "false"), ("real()", "")]


def test_a_seed_draws_the_same_mutants_after_lines_have_moved(generator, tmp_path):
    def drawn(name, source, seed):
        return [m.id for m in shuffled(derive(generator, checkout(tmp_path / name, source), [MAIN]), seed)]

    first = drawn("first", SUBJECT * 2, 1)
    assert len(set(first)) == len(first)
    assert first == drawn("moved", "\n\n" + SUBJECT * 2, 1) != drawn("other", SUBJECT * 2, 2)


def test_the_report_says_how_each_mutant_survived_and_a_second_run_repeats_nothing(example, tmp_path):
    runs = tmp_path / "runs"
    codes = ["b + 1", "min(a, b)", "x > 100", "x < 100"]
    scripts = {"start": f"echo run >>{runs}; ./example | grep -q '^.8, 1, 2, 10'"}

    verdicts = example.verdicts(tmp_path, codes, scripts)

    report = Report(7, 40, ["unit"], verdicts, [])
    content = json.loads(report.as_json())
    assert [(row["after"], row["check"]) for row in content["found"]] == [("b + 0", "start")]
    assert {row["after"]: row["outcome"] for row in content["survivors"]} == {
        "max(a, b)": "went unnoticed",
        "x >= 100": "never reached",
        "x <= 100": "never made a difference",
    }
    assert f"{MAIN}:4 (min-max): went unnoticed\n  before: min(a, b)\n  after:  max(a, b)" in report.as_text()
    assert "1 of 4 found (25%)" in report.as_text()
    assert example.verdicts(tmp_path, codes, scripts) == verdicts
    assert runs.read_text().count("run") == 3


def test_a_hang_counts_and_is_stopped(example, tmp_path):
    script = f'./example; [ -z "$TERN_MUTANT" ] || {{ echo $$ >{tmp_path}/pid; exec sleep 600; }}'
    [verdict] = example.verdicts(tmp_path, ["b + 1"], {"wait": script}, grace=2)
    assert (verdict.outcome, verdict.found_by) == ("hung", "wait")
    assert not Path("/proc", (tmp_path / "pid").read_text().strip()).exists()


def test_a_swift_suite_is_stopped_at_its_first_failure(example, tmp_path):
    script = './example; [ -z "$TERN_MUTANT" ] || { echo "\n✘ Test a() recorded an issue at"; sleep 600; }'
    [verdict] = example.verdicts(tmp_path, ["b + 1"], {"suite": script})
    assert verdict.outcome == "failed"


def test_a_single_failure_with_real_timers_does_not_count(example, tmp_path):
    script = f'./example; [ -z "$TERN_MUTANT" ] || ! mkdir {tmp_path}/failed'
    [verdict] = example.verdicts(tmp_path, ["b + 1"], {"flaky": script}, is_real_time=True)
    assert (verdict.outcome, verdict.found_by) == ("went unnoticed", None)


def test_a_check_that_fails_unmutated_ends_the_run(example, tmp_path):
    with pytest.raises(MutationError, match="broken failed without a mutant"):
        example.verdicts(tmp_path, ["b + 1"], {"broken": "false"})


def test_the_copy_loses_old_mutants_and_keeps_unchanged_files(example, tmp_path):
    workspace = Workspace(example.workspace.root, tmp_path)
    workspace.write(workspace.mutated_files(example.sample))
    workspace.write(workspace.files)
    assert list(tmp_path.glob("Sources/**/*.swift")) == [tmp_path / MAIN]
    assert (tmp_path / MAIN).read_text().startswith(SUBJECT)
    os.utime(tmp_path / MAIN, (1, 1))
    workspace.write(workspace.files)
    assert (tmp_path / MAIN).stat().st_mtime == 1


def test_links_replace_the_files_and_folders_of_an_earlier_copy(tmp_path):
    root, tree = checkout(tmp_path / "root", ""), tmp_path / "tree"
    (tree / "folder").mkdir(parents=True)
    (tree / "file").touch()
    (root / "folder").symlink_to("Sources")
    (root / "file").symlink_to(MAIN)

    workspace = Workspace(root, tree)
    workspace.write(workspace.files)

    assert [os.readlink(tree / name) for name in ("folder", "file")] == ["Sources", MAIN]


def test_the_manifest_keeps_only_what_the_targets_import():
    manifest = trim_manifest((ROOT / "Package.swift").read_text(), ROOT, ["WriteAheadLogTests"])
    rows = {word for word in manifest.partition("let moduleTable")[2].split() if word.endswith(":")}
    assert {"WriteAheadLog*:", "Raft:", "PlantedBugs:"} <= rows
    assert not {"RaftTests:", "Fuzz:", "Member:", "tern:"} & rows
    assert ".executable(name:" not in manifest


def test_the_checks_are_those_of_ci_and_run_the_copy(monkeypatch):
    monkeypatch.setattr("stages.DEBUG_TERN", str(ROOT / ".build/debug/tern"))
    monkeypatch.setattr("stages.DEBUG_NEEDS", ["build", "tools"])
    stages = select_stages([])
    names = [stage.name for stage in stages]
    expected = ["unit", "simulate-short", "crash-images", "integration:core", "nemesis"]
    assert [name for name in names if name in [*expected, "lint", "build", "simulate"]] == expected
    assert {"tern", "tern-masters", "crash-images"} <= set(programs_of(stages))
    assert programs_of(select_stages(["unit", "crash-images"])) == ["crash-images"]

    checks = [check for stage in stages if not is_unit(stage) for check in checks_of(stage, Path("/copy"))]

    assert f"{ROOT}/" not in repr(checks)
    assert len({check.name for check in checks}) == len(checks)
    assert "integration:core Tests/Integration/store/test_kill.py" in {check.name for check in checks}


@pytest.mark.parametrize(("option", "expected"), [("--filter", ["A.S", "A.free()"]), ("--skip", ["B.T"])])
def test_unit_tests_are_divided_by_suite(option, expected):
    program = ["sh", "-c", "printf '%s\n' 'A.S/one()' 'A.S/two()' 'A.free()' 'B.T/one()'"]
    assert [name for name, _ in suites([*program, option, r"^(A)\."])] == expected


def test_the_scope_exists_and_other_paths_are_refused():
    assert "Sources/APIServer/KubeStorage/Writing/StoreWriter.swift" in source_files(ROOT, SCOPE)
    with pytest.raises(MutationError, match="docs has no Swift sources"):
        source_files(ROOT, ["docs"])
