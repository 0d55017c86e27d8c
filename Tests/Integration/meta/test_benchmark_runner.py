"""scripts/bench: what it selects, what each benchmark gets, and how a run resumes."""

import os
import subprocess

import pytest

from benchmarking import command
from benchmarking.catalog import FOLDERS, ON_REQUEST, SelectionError, find_benchmarks, plan
from cluster import ROOT

KNOWN = find_benchmarks(ROOT)


def planned(line, **variables):
    return {each.name: " ".join(words) for each, words in plan(KNOWN, line.split(), variables).items()}


def test_every_folder_is_listed_and_no_name_is_ambiguous():
    files = list((ROOT / "Benchmarks/compare").rglob("*.py"))
    names = [*(file.stem for file in files), *FOLDERS]

    assert {file.parent.name for file in files} == {"lib", *FOLDERS}
    assert len(names) == len(set(names)) and ON_REQUEST < set(names)


def test_every_benchmark_finds_its_imports():
    # The dashboard's needs Playwright, which only `scripts/setup browser` installs.
    names = ", ".join(each.name for each in KNOWN if each.name != "dashboard")

    subprocess.run([command.PYTHON, "-c", f"import {names}"], env=command.environment(), check=True)


def test_a_whole_run_gives_each_benchmark_the_options_that_it_takes():
    run = planned("--quick --keep --rounds 2", ETCD_BENCHMARK="tool", BASELINE="old")

    assert run["compare"] == "--quick --keep --rounds 2"
    assert run["grpc_go"] == "tool --quick --keep"
    assert run["large_cluster"] == "--baseline=old --quick"
    assert not ON_REQUEST & set(run) and "grpc_go" not in planned("")


def test_folders_and_names_select_and_a_single_benchmark_gets_all_arguments():
    machines = ["arbiter", "at_rest", "machine_loss", "node_loss", "sickness", "slowness"]
    assert list(planned("machines counts")) == ["counts", *machines]
    assert planned("large_cluster -- nodes --steps 9") == {"large_cluster": "nodes --steps 9"}


@pytest.mark.parametrize(
    ("line", "cause"), [("store lib", "'lib' is neither"), ("api --rounds 2", "--rounds")]
)
def test_what_would_be_ignored_is_refused(line, cause):
    with pytest.raises(SelectionError, match=cause):
        planned(line)


def test_only_an_unfinished_run_with_the_same_arguments_and_program_is_resumed(tmp_path, monkeypatch, capfd):
    folder, tern = tmp_path / "Benchmarks/compare/store", tmp_path / "tern"
    folder.mkdir(parents=True)
    tern.touch()
    (folder / "a.py").write_text("print('ran a'); raise SystemExit(1)")
    (folder / "b.py").write_text("print('ran b')")
    monkeypatch.setattr(command, "ROOT", tmp_path)
    monkeypatch.setenv("TERN", str(tern))

    def run(*arguments):
        code, lines = command.main([*arguments]), capfd.readouterr().out.splitlines()
        return code, "".join(line[-1] for line in lines if line.startswith("ran "))

    assert [run(), run(), run("--quick"), run("--restart")] == [(1, "ab"), (1, "a"), (1, "ab"), (1, "ab")]
    os.utime(tern, (1, 1))
    assert run() == (1, "ab")
    (folder / "a.py").write_text("print('ran a')")
    assert [run(), run()] == [(0, "a"), (0, "ab")]


def test_a_benchmark_gets_an_absolute_path_for_upstreams_programs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("KUBERNETES_BIN", "bin")

    assert command.environment()["KUBERNETES_BIN"] == str(tmp_path / "bin")
