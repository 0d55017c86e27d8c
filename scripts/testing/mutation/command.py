"""The steps of a run: derive, draw, build, try and report."""

import argparse
import fcntl
import itertools
import json
import os
import signal
import subprocess
import sys
from collections.abc import Sequence

from changes import with_importers
from main import prepare_environment, return_builds_to_owner
from module_table import module_imports
from runner import REFERENCE_DATA, ROOT
from swift_modules import swift_folders

from . import MutationError, progress
from .checks import checks_of, is_pytest, is_unit, programs_of, select_stages
from .derivation import build_generator, derive, digest, source_files
from .journal import Journal
from .mutant import Mutant
from .options import parse
from .report import Report, change_text, mutant_fields
from .sampling import build_sample, shuffled
from .trial import Trial
from .workspace import Workspace, module_folder


def draw(options: argparse.Namespace) -> list[Mutant]:
    files = source_files(ROOT, options.paths)
    mutants = derive(build_generator(options.folder), ROOT, files)
    if not mutants:
        raise MutationError("these paths have nothing to mutate. Name others")
    if not options.mutants:
        return shuffled(mutants, options.seed)
    if unknown := set(options.mutants) - {mutant.id for mutant in mutants}:
        raise MutationError(f"no mutant {min(unknown)}. Name its path too, unless its code has changed")
    return [mutant for mutant in mutants if mutant.id in options.mutants]


def select_test_modules(names: Sequence[str] | None, mutants: Sequence[Mutant]) -> set[str]:
    imports = module_imports(swift_folders(ROOT))
    affected = with_importers({module_folder(mutant.path).name for mutant in mutants}, imports)
    known = {name for name in imports if name.endswith("Tests")}
    if unknown := set(names or ()) - known:
        raise MutationError(
            f"no test module {min(unknown)}. Choose from: {' '.join(sorted(known & affected))}"
        )
    return set(names) if names else known & affected


def measure(options: argparse.Namespace, candidates: Sequence[Mutant], count: int) -> Report:
    stages = select_stages(options.stages)
    modules = select_test_modules(options.tests, candidates) if any(map(is_unit, stages)) else set()
    stages = [stage for stage in stages if modules or not is_unit(stage)]
    workspace = Workspace(ROOT, options.folder / "tree")
    purposes = ["nemesis"] if any(stage.is_real_time for stage in stages) else []
    subprocess.run([ROOT / "scripts/setup", *purposes], stdout=sys.stderr, check=True)
    prepare_environment()
    # A changed recording says that the code differs, which is known, and not that it is wrong.
    os.environ["TERN_RECORD"] = "ignore"
    os.environ["TERN_REFERENCE_DATA"] = str(REFERENCE_DATA)

    folder = options.folder / f"{options.seed}-{digest(workspace.files, candidates, count, options.grace)}"
    progress(f"{'Resuming' if folder.exists() else 'Starting'} the run in {folder}")
    folder.mkdir(exist_ok=True)
    journal = Journal(folder / "journal.json")
    programs = programs_of(stages)
    sample, rejected = build_sample(
        candidates, count, lambda mutants: workspace.build(mutants, modules, programs), journal
    )
    trial = Trial(sample, len(candidates), workspace.tree, journal, options.grace)
    # A group needs no unmutated run if the cheaper ones have found every mutant.
    for _, group in itertools.groupby(
        stages, lambda stage: (is_unit(stage), is_pytest(stage) and stage.name)
    ):
        if trial.survivors():
            checks = [check for stage in group for check in checks_of(stage, workspace.tree)]
            trial.run([check for check in checks if not (options.skip and options.skip.search(check.name))])
    if not trial.check_count:
        raise MutationError("no check was selected. Change --stages, --tests or --skip")
    names = [stage.name for stage in stages]
    return Report(options.seed, len(candidates), names, list(trial.verdicts.values()), rejected)


def run(options: argparse.Namespace) -> str:
    progress(f"Seed {options.seed}")
    candidates = draw(options)
    count = len(candidates) if options.mutants else options.count
    if not options.list:
        report = measure(options, candidates, count)
        return report.as_json() if options.output == "json" else report.as_text()
    if options.output == "json":
        return json.dumps([mutant_fields(mutant) for mutant in candidates[:count]], indent=2)
    return "\n".join(f"{mutant}\n{change_text(mutant)}" for mutant in candidates[:count])


def main() -> int:
    options = parse(ROOT)
    options.folder = options.folder.resolve()
    # The checks have sessions of their own, so it is this process that must stop them.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        if os.environ.get("TERN"):
            raise MutationError("TERN names a program that has no mutants. Unset it")
        options.folder.mkdir(parents=True, exist_ok=True)
        with (options.folder / "lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise MutationError(f"another run uses {options.folder}. Wait, or use --folder") from None
            print(run(options))
        return 0
    except (MutationError, OSError, subprocess.CalledProcessError) as error:
        progress(f"mutants: {error}")
        return 1
    except KeyboardInterrupt:
        progress(f"mutants: interrupted. The same command with --seed {options.seed} resumes the run")
        return 130
    finally:
        return_builds_to_owner()
