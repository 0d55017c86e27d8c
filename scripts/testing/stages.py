"""The stages of `make test`, `make test-deep` and `make check`."""

import dataclasses
import os
import random
import shutil
from collections.abc import Sequence

from changes import changed_files, default_base, select_tests
from results import count_junit, count_swift
from runner import IS_CI, LOGS, ROOT, Stage
from swift_tests import PURE_MODULES, pattern

PYTEST = [".build-venv/bin/python", "-m", "pytest", "-p", "no:cacheprovider"]
INTEGRATION = "Tests/Integration"
SIMULATE_TESTS = f"{INTEGRATION}/tools/test_simulate.py"
DEBUG_TERN = os.environ.get("TERN") or str(ROOT / ".build/debug/tern")
# The stage that makes DEBUG_TERN. A binary that the user names needs none.
DEBUG_BUILD = [] if os.environ.get("TERN") else ["build"]
RELEASE_TERN = str(ROOT / ".build/release/tern")
FAULTS_TERN = str(ROOT / ".build/faults/release/tern-store")
# An empty value allows warnings, for a compiler that is newer than ours.
STRICT = {"TERN_WARNINGS_AS_ERRORS": "1"} if os.environ.get("TERN_WARNINGS_AS_ERRORS", "1") else {}

# A further build folder begins as a copy of the dependencies in .build.
RESOLVE = Stage("resolve", [["swift", "package", "resolve"]])


def setting(variable: str, default: int) -> str:
    return os.environ.get(variable) or str(default)


def pytest_stage(
    name: str,
    command: Sequence[str],
    needs: Sequence[str],
    may_be_empty: bool = False,
    **environment: str,
) -> Stage:
    report = LOGS / f"{name}.xml"
    return Stage(
        name,
        [[*command, "-q", "--durations=5", f"--junitxml={report}"]],
        environment,
        is_real_time=True,
        needs=needs,
        count=lambda _: count_junit(report),
        may_be_empty=may_be_empty,
    )


def debug_build() -> Stage:
    # In CI nobody uses a debugger, and nothing is built twice, so whole modules are compiled at once, which
    # is much faster than incremental batches. The index store must stay: SwiftPM discovers tests from it.
    flags = ["-wmo", "-num-threads", "1", "-disable-batch-mode", "-no-emit-module-separately-wmo"]
    flags += ["-Xfrontend", "-disable-llvm-verify"]
    if shutil.which("ld.lld"):
        flags.append("-use-ld=lld")
    options = ["-debug-info-format", "none", *(f"-Xswiftc={flag}" for flag in flags)] if IS_CI else []
    # Not --build-tests, which would also build tools of our dependencies that nothing uses.
    products = ["ternPackageTests", "tern"]
    commands = [["scripts/build-apart", ".build", *options, "--product", product] for product in products]
    return Stage("build", commands, STRICT, is_build=True)


def unit_tests(modules: frozenset[str] | None = None) -> list[Stage]:
    """The stages for these Swift test modules; by default for all."""
    pure = PURE_MODULES if modules is None else modules & PURE_MODULES
    options = {"unit": ["--parallel", "--filter", pattern(pure)]} if pure else {}
    if modules is None:
        options["unit-serial"] = ["--no-parallel", "--skip", pattern(pure)]
    elif modules - pure:
        options["unit-serial"] = ["--no-parallel", "--filter", pattern(modules - pure)]
    return [
        Stage(
            name,
            [["swift", "test", "--skip-build", *rest]],
            STRICT,
            is_real_time=name == "unit-serial",
            needs=["build"],
            count=count_swift,
        )
        for name, rest in options.items()
    ]


def integration_tests(
    arguments: Sequence[str], markers: str, is_filtered: bool
) -> tuple[Stage, Stage, Stage]:
    """The tests that may run beside each other, those with containers, and those marked `failover`."""
    # By file, because the tests of a file share a cluster. A worker waits half of its time, so there are more
    # workers than cores.
    parallel = ["-n", setting("JOBS", min(len(os.sched_getaffinity(0)) + 1, 4)), "--dist", "loadfile"]
    relaxed = [*PYTEST, *parallel, *arguments, "-m", f"not failover and not real_nodes and ({markers})"]
    # In one process, because they share one cluster.
    nodes = [*PYTEST, *arguments, "-m", f"real_nodes and ({markers})"]
    failover = [*PYTEST, *arguments, "-m", f"failover and ({markers})"]
    return (
        pytest_stage("integration", relaxed, DEBUG_BUILD, may_be_empty=is_filtered, TERN=DEBUG_TERN),
        pytest_stage(
            "nodes", nodes, DEBUG_BUILD, may_be_empty=is_filtered or os.geteuid() != 0, TERN=DEBUG_TERN
        ),
        pytest_stage("failover", failover, DEBUG_BUILD, may_be_empty=is_filtered, TERN=DEBUG_TERN),
    )


def compatibility_tests() -> Stage:
    command = [*PYTEST, "-n", "2", "Tests/Compatibility", "-m", "not package"]
    return pytest_stage("compatibility", command, DEBUG_BUILD, TERN=DEBUG_TERN)


def test(arguments: Sequence[str]) -> list[Stage]:
    """The debug build, and fixed seeds. `arguments` are the user's, for pytest."""
    if arguments:
        # pytest takes only the last -m, so the user's is merged with ours.
        markers = arguments[arguments.index("-m") + 1] if "-m" in arguments[:-1] else "slow or not slow"
        integration, nodes, failover = integration_tests([INTEGRATION, *arguments], markers, is_filtered=True)
    else:
        files = [INTEGRATION, f"--ignore={SIMULATE_TESTS}"]
        integration, nodes, failover = integration_tests(files, "not slow", is_filtered=False)
    # `make test-deep` runs thousands of seeds on the release build.
    simulate = [DEBUG_TERN, "simulate", "--first", "1", "--seeds", "30"]
    build_faults = [["scripts/build-faults"]]
    stages = [
        RESOLVE,
        Stage(
            "build-faults",
            build_faults,
            is_background=True,
            is_build=True,
            needs=["resolve"],
            is_on_request=True,
        ),
        Stage("lint", [["scripts/lint"]]),
        debug_build(),
        *unit_tests(),
        integration,
        nodes,
        compatibility_tests(),
        failover,
        # The switches of these bugs are in the debug build.
        Stage(
            "planted-controllers",
            [["scripts/planted-controllers"]],
            {"TERN": DEBUG_TERN},
            is_background=True,
            needs=DEBUG_BUILD,
        ),
        Stage("simulate-short", [simulate], is_background=True, needs=DEBUG_BUILD),
    ]
    # In CI nobody waits for the first results, so these use the CPU time that the last stages leave.
    late = [stage for stage in stages if IS_CI and stage.name in ("unit", "lint")]
    return [
        *(stage for stage in stages if stage not in late),
        *(dataclasses.replace(stage, is_background=True, after=["unit-serial"]) for stage in late),
        *(dataclasses.replace(stage, is_on_request=True) for stage in store_faults(arguments)),
    ]


def fault_build_tests(arguments: Sequence[str]) -> list[Stage]:
    return [
        pytest_stage("simulate-command", [*PYTEST, SIMULATE_TESTS], ["build-faults"], TERN=FAULTS_TERN),
        pytest_stage("failpoints", ["scripts/failpoints", *arguments], ["build-faults"], TERN=FAULTS_TERN),
    ]


def store_faults(arguments: Sequence[str]) -> list[Stage]:
    """The short forms of the store's deep tests. Their optimized build does not fit into CI's time."""
    faults = ["build-faults"]
    simulate = [FAULTS_TERN, "simulate", "--first", "1", "--seeds", "1200", "--complete"]
    crash_images = [".build/faults/release/crash-images", "--images", "20000"]
    return [
        Stage("simulate", [simulate], is_background=True, needs=faults),
        Stage("crash-images", [crash_images], is_background=True, needs=faults),
        *fault_build_tests(arguments),
        pytest_stage("nemesis", ["scripts/nemesis", "-m", "not slow", *arguments], faults, TERN=FAULTS_TERN),
    ]


def test_deep() -> list[Stage]:
    seed = setting("FIRST_SEED", random.randrange(1, 10**9) * 100_000)
    announce = ["echo", f"first seed {seed}; FIRST_SEED={seed} repeats this run"]
    simulate = [RELEASE_TERN, "simulate", "--first", seed, "--seeds", setting("SEEDS", 3000), "--complete"]
    clusters = [RELEASE_TERN, "simulate", "--cluster", "--first", seed, "--time", "86400"]
    clusters += ["--seeds", setting("CLUSTER_SEEDS", 300)]
    crash_images = [".build/release/crash-images", "--seed", seed]
    planted_faults = [".build/release/crash-images", "--faults"]
    release = [
        ["scripts/build"],
        ["scripts/build-apart", ".build", "-c", "release", "--product", "crash-images"],
    ]
    tsan = ["scripts/build-apart", ".build/tsan", "--sanitize=thread", "--product", "tern-store"]
    benchmarks = ["swift", "build", "--package-path", "Benchmarks", "--target", "Micro"]
    builds = [
        Stage("release", release, STRICT),
        Stage("build-tsan", [tsan], is_background=True, needs=["resolve"]),
        Stage("benchmarks", [benchmarks], is_background=True),
        # In .build, where the release build has compiled the dependencies.
        Stage(
            "build-fuzz",
            [["scripts/fuzz", "--list"]],
            {"TERN_BUILD_IN_PLACE": "1"},
            is_background=True,
            after=["resolve", "release"],
        ),
        # The upgrade test among the slow ones starts from it.
        Stage("build-released", [["scripts/build-released"]], needs=["resolve"]),
        Stage("build-faults", [["scripts/build-faults", "tern-store"]], needs=["resolve"]),
    ]
    return [
        RESOLVE,
        *(dataclasses.replace(stage, is_build=True) for stage in builds),
        Stage(
            "planted", [["scripts/planted"]], {"TERN_BUILT": "1"}, is_background=True, needs=["build-faults"]
        ),
        Stage("simulate", [announce, simulate], is_background=True, needs=["release"]),
        Stage("simulate-cluster", [announce, clusters], is_background=True, needs=["release"]),
        Stage(
            "crash-images", [announce, crash_images, planted_faults], is_background=True, needs=["release"]
        ),
        *fault_build_tests([]),
        pytest_stage(
            "package", [*PYTEST, "Tests/Compatibility", "-m", "package"], ["release"], TERN=RELEASE_TERN
        ),
        pytest_stage(
            "slow", [*PYTEST, INTEGRATION, "-m", "slow and not failover"], ["release"], TERN=RELEASE_TERN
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
    print("check: the simulators are left to `make test`, and the store's faults to `make test-deep`")

    stages = []
    if {".swift-format", "ruff.toml", "mypy.ini", "scripts/lint", "scripts/lint-requirements.txt"} & {
        *changed
    }:
        stages.append(Stage("lint", [["scripts/lint"]]))
    elif files := [file for file in changed if (ROOT / file).is_file() and not (ROOT / file).is_symlink()]:
        stages.append(Stage("lint", [["scripts/lint", *files]]))
    stages += [debug_build(), *unit_tests(selection.swift_modules)]
    if selection.integration_files:
        stages += integration_tests(selection.integration_files, "not slow", is_filtered=True)
    if selection.has_compatibility:
        stages.append(compatibility_tests())
    return stages
