"""The copy of the tree in which mutants are built. The checkout itself is only read."""

import os
import re
import shutil
import signal
import subprocess
from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

from changes import git
from module_table import module_imports, with_imports, with_table
from swift_modules import swift_folders

from . import MutationError, progress
from .mutant import Sample, instrument

SWITCH = Path(__file__).with_name("MutantSwitch.swift")
PRODUCT = re.compile(r'^ *\.(?:executable|library)\(name: "([\w-]+)".*\n', re.MULTILINE)
DEPENDENCIES = (".build/checkouts", ".build/repositories", ".build/workspace-state.json", "Package.resolved")


def module_folder(path: str) -> Path:
    return Path(*Path(path).parts[:3])


def trim_manifest(manifest: str, root: Path, targets: Collection[str]) -> str:
    """Keeps only these targets and what they import, because SwiftPM links all tests into one program."""
    folders = swift_folders(root)
    imports = module_imports(folders)
    kept = with_imports(targets, imports)
    manifest = with_table(manifest, root, folders, {name: imports[name] for name in kept & imports.keys()})
    return PRODUCT.sub(lambda row: row[0] if row[1] in kept else "", manifest)


class Workspace:
    def __init__(self, root: Path, tree: Path) -> None:
        self.root = root
        self.tree = tree
        listing = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
        if listing is None:
            raise MutationError(f"git cannot list the files of {root}. Run this in a checkout that you own")
        names = sorted(name for name in listing.split("\0") if not name.startswith(".build"))
        self.links = {name: os.readlink(root / name) for name in names if (root / name).is_symlink()}
        self.links |= {name: str(root / name) for name in (".build-venv", ".build-tools", ".build-lint")}
        # They are read once, so that the checkout may be edited during a run.
        regular = [name for name in names if name not in self.links and (root / name).is_file()]
        self.files = {name: (root / name).read_bytes() for name in regular}
        self.programs = {name for name in regular if os.access(root / name, os.X_OK)}

    def mutated_files(self, mutants: Sample) -> dict[str, bytes]:
        files = dict(self.files)
        for path in {mutant.path for mutant in mutants.values()}:
            files[path] = instrument(files[path], {n: m for n, m in mutants.items() if m.path == path})
            files[str(module_folder(path) / SWITCH.name)] = SWITCH.read_bytes()
        return files

    def write(self, files: Mapping[str, bytes]) -> None:
        """Leaves unchanged files alone, so that SwiftPM does not compile them again."""
        for path in [*self.tree.glob("Sources/**/*"), *self.tree.glob("Tests/**/*")]:
            name = str(path.relative_to(self.tree))
            is_current = self.links.get(name) == os.readlink(path) if path.is_symlink() else name in files
            if not is_current and not path.is_dir():
                path.unlink()
        for name in [*files, *self.links]:
            path = self.tree / name
            path.parent.mkdir(parents=True, exist_ok=True)
            if name in self.links:
                if not path.is_symlink():
                    # The copy outlives a run, so it may have a file or folder of an earlier commit here.
                    if path.is_dir():
                        shutil.rmtree(path)
                    path.unlink(missing_ok=True)
                    path.symlink_to(self.links[name])
            elif not path.exists() or path.read_bytes() != files[name]:
                path.write_bytes(files[name])
                path.chmod(0o755 if name in self.programs else 0o644)

    def build(self, mutants: Sample, test_modules: Collection[str], programs: Sequence[str]) -> str | None:
        """Returns the compiler's output if the build fails."""
        manifest = trim_manifest(self.files["Package.swift"].decode(), self.root, [*test_modules, *programs])
        self.write(self.mutated_files(mutants) | {"Package.swift": manifest.encode()})
        (self.tree / ".build").mkdir(exist_ok=True)
        for name in DEPENDENCIES:
            if (self.root / name).exists() and not (self.tree / name).exists():
                subprocess.run(["cp", "-aH", self.root / name, self.tree / name], check=True)
        command = ["scripts/build-debug", *(["ternPackageTests"] if test_modules else []), *programs]
        lines = []
        with subprocess.Popen(
            command,
            cwd=self.tree,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        ) as process:
            try:
                for line in process.stdout or ():
                    lines.append(line)
                    if line.startswith("["):
                        progress(f"  {line.rstrip()}")
            except KeyboardInterrupt:
                os.killpg(process.pid, signal.SIGINT)
                raise
        return "".join(lines) if process.returncode else None
