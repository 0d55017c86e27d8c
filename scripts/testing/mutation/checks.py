"""Divides CI's stages into checks: the smallest parts that are worth a process of their own."""

import dataclasses
import re
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

import stages
from runner import ROOT, Stage

from . import MutationError

# These test the harness and the scripts, and need an unchanged checkout.
META_TESTS = f"{stages.INTEGRATION}/meta/"


@dataclasses.dataclass(frozen=True)
class Check:
    name: str
    command: Sequence[str]
    environment: Mapping[str, str] = dataclasses.field(default_factory=dict)
    is_real_time: bool = False
    is_pytest: bool = False


def is_unit(stage: Stage) -> bool:
    return stage.is_named(["unit", "unit-serial"])


def is_pytest(stage: Stage) -> bool:
    return any(word.startswith("--junitxml") for word in stage.commands[0])


def select_stages(names: Sequence[str]) -> list[Stage]:
    """CI's stages that run a build's programs: unit tests, then simulators, then tests of real processes."""
    everything = stages.test([])
    builds = {stage.name for stage in everything if stage.is_build and stage != stages.TOOLS}
    known = [s for s in everything if s.is_in_all and not s.is_build and builds.intersection(s.needs)]
    for name in names:
        if not any(stage.is_named([name]) for stage in known):
            raise MutationError(f"unknown stage {name}. The stages are: {' '.join(s.name for s in known)}")
    selected = [stage for stage in known if not names or stage.is_named(names)]
    return sorted(selected, key=lambda stage: (not is_unit(stage), stage.is_real_time))


def programs_of(selected: Sequence[Stage]) -> list[str]:
    """The executable products that these stages run."""
    programs = set()
    for stage in selected:
        words = [*(command[0] for command in stage.commands), *stage.environment.values()]
        programs |= {Path(word).name for word in words if ".build/debug/" in word and not is_unit(stage)}
        # These tests look for it beside `tern`.
        if is_pytest(stage) and "build-programs" in stage.needs:
            programs.add("tern-masters")
    return sorted(programs)


def suites(command: Sequence[str]) -> Iterator[tuple[str, list[str]]]:
    """Divides a command that ends with `--filter PATTERN` or `--skip PATTERN`."""
    *program, option, pattern = command
    assert option in ("--filter", "--skip"), command
    # Each line is Module.Suite/test() or Module.test().
    tests = subprocess.check_output([*program, "--list-tests"], text=True).splitlines()
    selected = [test for test in tests if bool(re.search(pattern, test)) == (option == "--filter")]
    for suite in sorted({test.partition("/")[0] for test in selected}):
        yield suite, [*program, "--filter", f"^{re.escape(suite)}(/|$)"]


def pytest_files(command: Sequence[str]) -> Iterator[tuple[str, list[str]]]:
    files = [word for word in command if word.endswith(".py")]
    rest = [*(word for word in command if word not in files), "--exitfirst"]
    if not files:
        yield "all", rest
    for file in files:
        if not file.startswith(META_TESTS):
            yield file, [*rest, "-n", "0", file]


def checks_of(stage: Stage, tree: Path) -> list[Check]:
    """The stage's checks, for the copy in `tree`, which has been built."""

    def moved(word: str) -> str:
        return word.replace(f"{ROOT}/", f"{tree}/", 1)

    commands = [list(map(moved, command)) for command in stage.commands]
    if is_unit(stage):
        parts = [part for command in commands for part in suites(command)]
    elif is_pytest(stage):
        parts = [part for command in commands for part in pytest_files(command)]
    else:
        parts = [(" ".join([Path(command[0]).name, *command[1:]]), command) for command in commands]
    environment = {name: moved(value) for name, value in stage.environment.items()}
    return [
        Check(f"{stage.name} {name}", command, environment, stage.is_real_time, is_pytest(stage))
        for name, command in parts
    ]
