"""scripts/build and its helpers, with a stand-in for the compiler."""

import importlib.machinery
import os
import pwd
import shutil
import subprocess
import sys
import tempfile
import types
from pathlib import Path

import pytest

from cluster import ROOT

MANIFEST = 'let optimized: Set<String> = ["Low", "Other"]\nlet optimizedLater: Set<String> = ["Low"]\n'
IMPORTS = {"Base/Low": "NIOCore", "Base/Other": "Glibc", "Commands/tern": "Low"}
SWIFT = """#!/bin/sh
[ "$1" = build ] || exec echo '"runtimeResourcePath": "/toolchain/lib/swift"'
echo '[1/2] Compiling Low File.swift'
echo "${TERN_QUICK_BUILD:-}" >.build/object
echo "$OUTPUT"
exit "$CODE"
"""


@pytest.fixture
def checkout():
    # Another user cannot enter pytest's own directories.
    with tempfile.TemporaryDirectory() as name:
        root = Path(name)
        root.chmod(0o755)
        (root / "Package.swift").write_text(MANIFEST)
        for module, imported in IMPORTS.items():
            (root / "Sources" / module).mkdir(parents=True)
            (root / "Sources" / module / "File.swift").write_text(f"import {imported}".ljust(1000))
        for package in ("building", "testing", "generation/reference_data"):
            shutil.copytree(ROOT / "scripts" / package, root / "scripts" / package)
        for script in ("build", "debug-frontend"):
            shutil.copy(ROOT / "scripts" / script, root / "scripts")
        for script, text in (("setup", "#!/bin/sh\n"), ("swift", SWIFT)):
            (root / "scripts" / script).write_text(text)
            (root / "scripts" / script).chmod(0o755)
        yield root


def build(root, output="", code=0, product="tern"):
    path = f"{root}/scripts:{os.environ['PATH']}"
    environment = {"PATH": path, "OUTPUT": output, "CODE": str(code), "TERN_BUILD_JOBS": "1"}
    return subprocess.run([root / "scripts/build", product], env=environment, capture_output=True, text=True)


def test_a_failed_build_shows_the_error_and_is_not_recorded(checkout):
    run = build(checkout, "File.swift:1:1: error: no", code=1)

    assert (run.returncode, run.stdout) == (1, "File.swift:1:1: error: no\n")
    assert not (checkout / ".build/release-commit-tern").exists()


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_root_compiles_as_the_owner_of_the_checkout(checkout):
    owner = pwd.getpwnam("nobody")
    os.chown(checkout, owner.pw_uid, owner.pw_gid)

    run = build(checkout)

    assert run.returncode == 0, run.stderr
    assert (checkout / ".build/object").stat().st_uid == owner.pw_uid


def test_the_masters_build_is_the_quick_one_only_until_tern_has_been_built(checkout):
    def is_quick(product):
        assert build(checkout, product=product).returncode == 0
        return bool((checkout / ".build/object").read_text().strip())

    products = ["tern-masters", "tern-masters", "tern", "tern-masters", "tern"]

    assert [is_quick(product) for product in products] == [True, True, False, False, False]


def test_the_frontend_changes_only_the_modules_and_files_that_it_lists(tmp_path):
    def passed(*arguments):
        command = [ROOT / "scripts/debug-frontend", "-c", *arguments]
        return subprocess.check_output(command, env={"TERN_FRONTEND": "/bin/echo"}, text=True).split()[1:]

    used, unused = (
        f"{tmp_path}/checkouts/swift-nio/Sources/NIOHTTP1/HTTP{name}.swift" for name in ("Decoder", "Encoder")
    )

    assert passed("-O", "-module-name", "Raft") == ["-O", "-module-name", "Raft"]
    assert passed("-O", "-module-name", "TOMLKit")[0] == "-Onone"
    assert passed("-Onone", "-module-name", "Raft")[:3] == ["-O", "-assert-config", "Debug"]
    assert passed("-Onone", "-module-name", "RaftTests")[0] == "-Onone"
    first, second, *_ = passed(used, unused, "-module-name", "NIOHTTP1")
    assert first == used and second != unused and Path(second).read_text() == ""


@pytest.fixture
def progress(checkout, monkeypatch):
    monkeypatch.syspath_prepend(checkout / "scripts")
    module = types.ModuleType("progress")
    module.__file__ = str(checkout / "scripts/building/build-progress")
    importlib.machinery.SourceFileLoader("progress", module.__file__).exec_module(module)
    return module


def test_the_estimate_forgets_a_slow_start(progress):
    shares = [(3000, 0.1), (3060, 0.3), (3180, 0.6)]

    assert progress.status(shares) == "60% after 53:00, about 3 min left"


def test_progress_counts_only_what_the_product_needs_and_lacks(checkout, progress):
    objects = checkout / ".build/release"
    objects.mkdir(parents=True)
    (checkout / ".build/release-full").touch()

    def pending():
        return progress.pending_work(checkout, "tern", objects)

    assert pending() == {"NIOCore": progress.DEPENDENCIES["NIOCore"], "Low": 1000, "tern": 300}

    for module in ("NIOCore", "Low"):
        (objects / f"{module}.build").mkdir(parents=True)
        (objects / f"{module}.build/{module}.d").touch()

    assert pending() == {"tern": 300}


def test_progress_counts_a_module_again_when_it_is_optimized_at_last(checkout, progress):
    objects = checkout / ".build/release"
    assert progress.pending_work(checkout, "tern", objects)["Low"] == 300
    for module in ("NIOCore", "Low", "tern"):
        (objects / f"{module}.build").mkdir(parents=True)
        (objects / f"{module}.build/{module}.d").touch()
    assert progress.pending_work(checkout, "tern", objects) == {}

    (checkout / ".build/release-full").touch()
    os.utime(checkout / ".build/release-full", (2**32, 2**32))

    assert progress.pending_work(checkout, "tern", objects) == {"Low": 1000, "tern": 300}


@pytest.mark.parametrize(("group", "others"), [("Store", {}), ("", {"PodTests": 1200})])
def test_progress_counts_the_test_modules_that_are_built(checkout, progress, monkeypatch, group, others):
    for module in ("Store/LogTests", "Node/PodTests"):
        (checkout / "Tests" / module).mkdir(parents=True)
        (checkout / "Tests" / module / "File.swift").write_text("import Other".ljust(1000))
    monkeypatch.setenv("TERN_TEST_GROUP", group)

    pending = progress.pending_work(checkout, "ternPackageTests", checkout / ".build/debug")

    assert pending == {"Other": 300, "LogTests": 1200, **others}


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
def test_a_test_run_of_root_leaves_the_builds_to_the_owner_of_the_checkout(checkout):
    owner = pwd.getpwnam("nobody")
    os.chown(checkout, owner.pw_uid, owner.pw_gid)
    files = [checkout / ".build/debug/object", checkout / ".build-lint/cache"]
    for file in files:
        file.parent.mkdir(parents=True)
        file.touch()

    subprocess.run(
        [sys.executable, checkout / "scripts/testing/main.py", "test-deep", "0"],
        env={"PATH": os.environ["PATH"], "STAGES": "status"},
        check=True,
    )

    assert [file.stat().st_uid for file in files] == [owner.pw_uid] * 2
