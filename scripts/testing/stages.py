"""The stages of `make test`, `make test-store`, `make test-deep` and `make check`."""

import dataclasses
import os
import random
from collections.abc import Sequence
from pathlib import Path

from changes import changed_files, default_base, select_tests
from results import count_junit, count_swift
from runner import IS_CI, LOGS, ROOT, Stage
from swift_modules import swift_folders, test_modules
from swift_tests import PURE_MODULES, SECOND_PROCESS, pattern

PYTEST = [".build-venv/bin/python", "-m", "pytest", "-p", "no:cacheprovider"]
INTEGRATION = "Tests/Integration"
SIMULATE_TESTS = f"{INTEGRATION}/tools/test_simulate.py"
# The folders of Tests/Integration that `make test` runs.
CORE_FOLDERS = ("store", "api", "controllers")
# In these folders, tests with real nodes build machines that have the default timeouts, and need a core.
MACHINE_FOLDERS = ("machines", "network")
# Not `swift test`, which locks .build and plans the build again each time.
SWIFT_TESTS = [str(ROOT / ".build/debug/ternPackageTests.xctest"), "--testing-library", "swift-testing"]
DEBUG_TERN = os.environ.get("TERN") or str(ROOT / ".build/debug/tern")
DEBUG_STORE = os.environ.get("TERN") or str(ROOT / ".build/debug/tern-store")
# What the tests of DEBUG_TERN need. A binary that the user names needs no build.
DEBUG_NEEDS = ["tools"] if os.environ.get("TERN") else ["build", "tools"]
RELEASE_TERN = str(ROOT / ".build/release/tern")
FAULTS_TERN = str(ROOT / ".build/faults/release/tern-store")
# None leaves it to the target. An empty value allows warnings, for a compiler that is newer than ours.
WARNINGS_AS_ERRORS = os.environ.get("TERN_WARNINGS_AS_ERRORS")
# The group of stages whose servers have long timeouts. Only root's tests have a network for each process.
RELAXED = "relaxed" if os.geteuid() == 0 else None
# The group of stages that have short timers, but mostly wait, so that together they do not fill two cores.
LIGHT = "light"
# CI's share of the store's fault tests, as terms of pytest's `-k`: about one for each part of a member, and
# one for each kind of fault. `make test-deep` runs them all.
SHORT_FAILPOINTS = (
    "has_a_scenario",
    "has_a_case",
    "log-after-sync",
    "log-segment-renamed",
    "(log-before-sync and EIO)",
    "(checkpoint-before-commit and ENOSPC)",
    "snapshot-before-reset",
    "vote-before-answer",
    "(leader-committed and not test_pause)",
    "joint-entered",
    "set-aside-log-moved",
    "identity-admitted",
)
SHORT_NEMESIS = (
    "a_vote_from_damaged_state",
    "a_frozen_follower",
    "a_fallen_member",
    "a_sick_leader",
    "leave_a_sick_member",
    "outlives_a_sick_master",
    "grpcio_leaves",
    "test_power_cuts",
    "(test_fault and (nobody or killed or closed))",
)
# Written by scripts/choose-seeds.
SIMULATOR_SEEDS = (ROOT / "scripts/testing/simulator-seeds.txt").read_text().split()

# A further build folder begins as a copy of the dependencies in .build.
RESOLVE = Stage("resolve", [["swift", "package", "resolve"]], is_build=True)
# It mostly waits for downloads, so it runs beside the build.
TOOLS = Stage(
    "tools",
    [["scripts/setup", "nemesis", "lint", *(["models"] if IS_CI else [])]],
    is_build=True,
    is_vital=True,
)


def setting(variable: str, default: int) -> str:
    return os.environ.get(variable) or str(default)


def pytest_stage(
    name: str,
    command: Sequence[str],
    needs: Sequence[str],
    *,
    group: str | None = None,
    may_be_empty: bool = False,
    **environment: str,
) -> Stage:
    report = LOGS / f"{name.replace(':', '-')}.xml"
    return Stage(
        name,
        [[*command, "-q", "--durations=5", f"--junitxml={report}"]],
        environment,
        is_real_time=True,
        group=group,
        needs=needs,
        count=lambda _: count_junit(report),
        may_be_empty=may_be_empty,
    )


def debug_build(name: str, products: Sequence[str], is_strict: bool = IS_CI) -> Stage:
    if WARNINGS_AS_ERRORS is not None:
        is_strict = bool(WARNINGS_AS_ERRORS)
    if is_strict and IS_CI:
        # Nothing else uses CI's objects, so the compiler itself can refuse.
        command = ["env", "TERN_WARNINGS_AS_ERRORS=1", "scripts/build-debug"]
    else:
        command = ["scripts/build-debug", *(["--refuse-warnings"] if is_strict else [])]
    return Stage(name, [[*command, *products]], is_build=True)


def unit_tests(modules: frozenset[str] | None = None) -> list[Stage]:
    """The stages for these Swift test modules; by default for all."""
    folders = swift_folders(ROOT)
    wanted = test_modules(folders) if modules is None else modules
    pure = wanted & PURE_MODULES
    second = frozenset(name for name in wanted - pure if folders[name].parent.name in SECOND_PROCESS)
    first = wanted - pure - second
    # As the rest of all tests, the first process also has any module that is not where we look.
    rest = ["--skip", pattern(pure | second)] if modules is None else ["--filter", pattern(first)]
    parts = [
        ("unit", pure, ["--parallel", "--filter", pattern(pure)]),
        ("unit-serial:1", first, ["--no-parallel", *rest]),
        ("unit-serial:2", second, ["--no-parallel", "--filter", pattern(second)]),
    ]
    return [
        Stage(
            name,
            [[*SWIFT_TESTS, *options]],
            is_idle=name == "unit",
            is_real_time=name != "unit",
            group=LIGHT,
            places=1 if name == "unit" else 0.5,
            needs=["build", "tools"],
            count=count_swift,
        )
        for name, part, options in parts
        if part
    ]


def integration_tests(
    files: Sequence[str], arguments: Sequence[str], markers: str, is_filtered: bool
) -> list[Stage]:
    """Each test of these files that has the markers is in exactly one of the stages."""

    def split(folders: Sequence[str]) -> tuple[list[str], list[str]]:
        inside = [file for file in files if Path(file).parent.name in folders]
        return inside, [file for file in files if file not in inside]

    (core, others), (machines, containers) = split(CORE_FOLDERS), split(MACHINE_FOLDERS)
    # By file, because the tests of a file share a cluster. A worker waits half of its time, so there are more
    # workers than cores.
    workers = ["-n", setting("JOBS", min(len(os.sched_getaffinity(0)) + 1, 4)), "--dist", "loadfile"]
    plain, nodes = "not failover and not real_nodes", "real_nodes and not failover"
    parts = [
        ("integration:core", [*workers, *core] if core else [], plain, RELAXED),
        # In one process, because they share one cluster.
        ("nodes:containers", containers, nodes, RELAXED),
        ("integration:others", [*workers, *others] if others else [], plain, RELAXED),
        ("nodes:single-master", machines, f"{nodes} and single_master", RELAXED),
        ("nodes:machines", machines, f"{nodes} and not single_master", LIGHT),
        ("failover", files, "failover", None),
    ]
    stages = [
        pytest_stage(
            name,
            [*PYTEST, *selection, *arguments, "-m", f"{kind} and ({markers})"],
            DEBUG_NEEDS,
            group=group,
            may_be_empty=is_filtered,
            TERN=DEBUG_TERN,
        )
        for name, selection, kind, group in parts
        if selection
    ]
    # The workers of both would be too many for the cores.
    return [
        dataclasses.replace(stage, after=["integration:core"])
        if stage.name == "integration:others"
        else stage
        for stage in stages
    ]


def compatibility_tests() -> Stage:
    command = [*PYTEST, "-n", "2", "Tests/Compatibility", "-m", "not package"]
    return pytest_stage("compatibility", command, DEBUG_NEEDS, group=RELAXED, TERN=DEBUG_TERN)


def test(arguments: Sequence[str]) -> list[Stage]:
    """The stages of `make test`, and those that CI adds with STAGES=all. `arguments` are for pytest."""
    files = sorted(str(file.relative_to(ROOT)) for file in (ROOT / INTEGRATION).rglob("test_*.py"))
    if arguments:
        # pytest takes only the last -m, so the user's is merged with ours.
        markers = arguments[arguments.index("-m") + 1] if "-m" in arguments[:-1] else "slow or not slow"
        integration = integration_tests(files, arguments, markers, is_filtered=True)
    else:
        files.remove(SIMULATE_TESTS)
        integration = integration_tests(files, [], "not slow", is_filtered=False)
    core, containers, others, single_master, *alone = integration
    usual = [
        debug_build("build", ["ternPackageTests", "tern"]),
        TOOLS,
        *unit_tests(),
        Stage("lint", [["scripts/testing/lint"]], is_idle=True, needs=["tools"]),
        core,
    ]
    if "build" in DEBUG_NEEDS:
        others = dataclasses.replace(others, needs=[*others.needs, "build-programs"])
    added = [
        dataclasses.replace(debug_build("build-programs", ["crash-images", "tern-masters"]), needs=["build"]),
        # It has one compiler for most of its time, so on its own it would leave a core idle.
        Stage("library", [["python3", "scripts/testing/library_example.py"]], is_build=True),
        containers,
        compatibility_tests(),
        single_master,
        others,
        *short_fault_tests(arguments),
        *alone,
    ]
    simulate = [FAULTS_TERN, "simulate", "--first", "1", "--seeds", "1200", "--complete"]
    on_request = [
        dataclasses.replace(RESOLVE, after=["build", "build-programs"]),
        Stage(
            "build-faults",
            [["scripts/building/build-faults", "tern-store"]],
            is_build=True,
            needs=["resolve"],
        ),
        Stage("simulate", [simulate], is_idle=True, needs=["build-faults"]),
        pytest_stage("simulate-command", [*PYTEST, SIMULATE_TESTS], ["build-faults"], TERN=FAULTS_TERN),
    ]
    return [
        *usual,
        *(dataclasses.replace(stage, is_usual=False) for stage in added),
        *(dataclasses.replace(stage, is_usual=False, is_in_all=False) for stage in on_request),
    ]


def test_store() -> list[Stage]:
    """Compiles nothing of Kubernetes. A later `make test` reuses the objects."""
    build = debug_build("build", ["ternPackageTests", "tern-store"])

    def with_real_members(name: str, *subjects: str) -> Stage:
        files = [f"{INTEGRATION}/store/test_{subject}.py" for subject in subjects]
        command = [*PYTEST, *files, "-m", "not slow"]
        return pytest_stage(name, command, DEBUG_NEEDS, TERN=DEBUG_STORE)

    return [
        dataclasses.replace(build, environment={"TERN_TEST_GROUP": "Store"}),
        dataclasses.replace(TOOLS, commands=[["scripts/setup", "test"]]),
        *unit_tests(test_modules(swift_folders(ROOT), "Store")),
        with_real_members("integration", "etcdctl", "python_client"),
        with_real_members("failover", "kill"),
    ]


def short_fault_tests(arguments: Sequence[str]) -> list[Stage]:
    """The short forms of the deep tests, on the debug build, which has failpoints and planted bugs."""
    simulate = [[DEBUG_TERN, "simulate", "--seed", seed] for seed in SIMULATOR_SEEDS]
    crash_images = [".build/debug/crash-images", "--images", "3000"]
    failpoints = ["scripts/testing/failpoints", "-k", " or ".join(SHORT_FAILPOINTS), *arguments]
    nemesis = ["scripts/nemesis", "-m", "not slow", "-k", " or ".join(SHORT_NEMESIS), *arguments]
    planted = ["scripts/testing/planted-controllers"]
    return [
        Stage("planted-controllers", [planted], {"TERN": DEBUG_TERN}, is_idle=True, needs=DEBUG_NEEDS),
        Stage("simulate-short", simulate, is_idle=True, needs=DEBUG_NEEDS),
        Stage("crash-images", [crash_images], is_idle=True, needs=["build-programs"]),
        # It may install spin, and only one apt-get can run at a time.
        Stage("models", [["scripts/check-models"]], is_idle=True, needs=["tools"]),
        pytest_stage("failpoints", failpoints, DEBUG_NEEDS, TERN=DEBUG_TERN),
        pytest_stage("nemesis", nemesis, DEBUG_NEEDS, TERN=DEBUG_TERN),
    ]


def test_deep() -> list[Stage]:
    seed = setting("FIRST_SEED", random.randrange(1, 10**9) * 100_000)
    announce = ["echo", f"first seed {seed}; FIRST_SEED={seed} repeats this run"]
    simulate = [RELEASE_TERN, "simulate", "--first", seed, "--seeds", setting("SEEDS", 3000), "--complete"]
    clusters = [RELEASE_TERN, "simulate", "--cluster", "--first", seed, "--time", "86400"]
    clusters += ["--seeds", setting("CLUSTER_SEEDS", 300)]
    crash_images = [".build/release/crash-images", "--seed", seed]
    planted_faults = [".build/release/crash-images", "--faults"]
    search = [[".build/debug/raft-search", option] for option in ("--planted", "--deep")]
    # As `make build` does, so that both share all objects but the simulators'. All other builds have folders
    # of their own. The test of the README's commands runs tern-masters.
    release = [["scripts/build", product] for product in ("tern", "crash-images", "tern-masters")]
    benchmarks = ["swift", "build", "--package-path", "Benchmarks", "--target", "Micro"]
    # The commands of CONTRIBUTING.md, without the flags and the compiler's wrapper of our scripts.
    plain = [
        ["scripts/building/build-apart", ".build/plain"],
        ["swift", "test", "--scratch-path", ".build/plain", "--filter", "RaftTests"],
    ]
    builds = {
        "release": release,
        "build-faults": [["scripts/building/build-faults", "tern-store"]],
        "build-tsan": [["scripts/sanitize", "build"]],
        "benchmarks": [benchmarks],
        "swiftpm": plain,
        "build-fuzz": [["scripts/fuzz", "--list"]],
        # The upgrade tests among the slow ones start from it.
        "build-released": [["scripts/build-released"]],
    }
    return [
        RESOLVE,
        *(Stage(name, commands, is_build=True, needs=["resolve"]) for name, commands in builds.items()),
        Stage(
            "planted",
            [["scripts/testing/planted"]],
            {"TERN_BUILT": "1"},
            is_idle=True,
            needs=["build-faults"],
        ),
        # It needs Raft's internals, which only the debug build shows. That shares .build with the release.
        dataclasses.replace(debug_build("build-search", ["raft-search"]), after=["resolve", "release"]),
        Stage("search", search, is_idle=True, needs=["build-search"]),
        Stage("simulate", [announce, simulate], is_idle=True, needs=["release"]),
        Stage("simulate-cluster", [announce, clusters], is_idle=True, needs=["release"]),
        dataclasses.replace(
            debug_build("build-tests", ["ternPackageTests"]), after=["resolve", "release", "build-search"]
        ),
        Stage(
            "simulate-archive",
            [announce, [*SWIFT_TESTS, "--filter", "ArchiveSimulationTests"]],
            {"ARCHIVE_FIRST_SEED": seed, "ARCHIVE_SEEDS": setting("ARCHIVE_SEEDS", 5000)},
            is_idle=True,
            needs=["build-tests"],
        ),
        Stage("crash-images", [announce, crash_images, planted_faults], is_idle=True, needs=["release"]),
        pytest_stage("simulate-command", [*PYTEST, SIMULATE_TESTS], ["build-faults"], TERN=FAULTS_TERN),
        pytest_stage("failpoints", ["scripts/testing/failpoints"], ["build-faults"], TERN=FAULTS_TERN),
        pytest_stage(
            "package", [*PYTEST, "Tests/Compatibility", "-m", "package"], ["release"], TERN=RELEASE_TERN
        ),
        pytest_stage(
            "slow",
            [*PYTEST, INTEGRATION, "-m", "slow and not failover"],
            ["release", "build-released"],
            TERN=RELEASE_TERN,
        ),
        Stage(
            "counts",
            [["scripts/bench", "counts"]],
            {"TERN": RELEASE_TERN},
            is_real_time=True,
            needs=["release"],
        ),
        Stage(
            "leaks",
            [["scripts/sanitize", "leaks", setting("LEAK_SECONDS", 60)]],
            {"TERN_BUILT": "1"},
            is_real_time=True,
            needs=["release"],
        ),
        pytest_stage(
            "tsan",
            ["scripts/sanitize", "thread", "-k", "test_kill.py or lose_their_data"],
            ["build-tsan"],
            TERN_BUILT="1",
        ),
        Stage(
            "fuzz",
            [["scripts/fuzz", "--seconds", setting("FUZZ_SECONDS", 10)]],
            {"TERN_FUZZ_BUILT": "1"},
            # It fills all cores for a fixed time.
            is_real_time=True,
            needs=["build-fuzz"],
        ),
        pytest_stage(
            "failover",
            [*PYTEST, INTEGRATION, "-m", "failover"],
            ["release"],
            TERN=RELEASE_TERN,
            TERN_SECONDS=setting("TERN_SECONDS", 60),
            TERN_ROUNDS=setting("TERN_ROUNDS", 60),
        ),
        pytest_stage(
            "nemesis",
            ["scripts/nemesis"],
            ["release"],
            TERN=RELEASE_TERN,
            TERN_ROUNDS=setting("ROUNDS", 1),
        ),
    ]


def check() -> list[Stage]:
    base = os.environ.get("BASE") or default_base(ROOT)
    changed = changed_files(ROOT, base)
    selection = select_tests(ROOT, changed)
    print(f"check: {len(changed)} files differ from {base}")
    print("check: Swift tests:", *sorted(selection.swift_modules) or ["none"])
    print("check: integration tests:", *map(os.path.basename, selection.integration_files or ["none"]))
    if selection.slow_files:
        print("check: these files also have slow tests, which `make test-deep` runs:", *selection.slow_files)
    print("check: the simulators and the store's faults are left to `.ci/run` and `make test-deep`")

    stages = [debug_build("build", ["ternPackageTests", "tern", "tern-masters"], is_strict=True), TOOLS]
    lint_settings = {
        ".swift-format",
        "ruff.toml",
        "mypy.ini",
        "Tests/Integration/mypy.ini",
        "scripts/testing/lint",
        "scripts/testing/lint-requirements.txt",
    }
    if lint_settings & {*changed}:
        stages.append(Stage("lint", [["scripts/testing/lint"]], is_build=True, needs=["tools"]))
    elif files := [file for file in changed if (ROOT / file).is_file() and not (ROOT / file).is_symlink()]:
        stages.append(Stage("lint", [["scripts/testing/lint", *files]], is_build=True, needs=["tools"]))
    stages += unit_tests(selection.swift_modules)
    stages += integration_tests(selection.integration_files, [], "not slow", is_filtered=True)
    if selection.has_compatibility:
        stages.append(compatibility_tests())
    return stages
