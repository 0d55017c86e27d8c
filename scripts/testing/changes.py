"""Finds the files that differ from a commit, and the tests that concern them."""

import dataclasses
import re
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path

from swift_modules import imports_of, swift_folders

# The modules, as Group/Module or Group/*, whose changes the tests of each folder should see. Importers are
# not followed here, because everything leads to `tern`.
SUBJECTS = {
    "Integration/store": "Store/* Base/* Network/* Commands/StoreCommands Tools/ClusterControl",
    "Integration/api": "APIServer/* Kubernetes/* Base/* Network/* Store/EtcdClient Commands/KubeCommands",
    "Integration/controllers": "Controllers/* Kubernetes/* APIServer/Registry Node/SimulatedNodes",
    "Integration/nodes": (
        "Node/* Kubernetes/* APIServer/Forwarding Controllers/StorageControllers Network/ProtobufRPC "
        "Tools/LocalNodes Machine/Images Machine/JoinTokens Commands/NodeCommands"
    ),
    "Integration/network": (
        "Network/* Node/* Kubernetes/* APIServer/APIServer APIServer/FloatingAddress "
        "Controllers/NetworkControllers Controllers/CloudController Machine/MachineSetup"
    ),
    "Integration/machines": (
        "Machine/* Base/* Node/NodeSupervisor APIServer/MasterJoin APIServer/APICredentials "
        "Store/StoreCertificates Store/StoreAdministration Commands/MachineCommands"
    ),
    "Integration/tools": "Tools/* Simulation/* Commands/* Store/MasterProcess Store/StoreConfiguration",
    # The tests of the harness and of scripts. The harness's barrier depends on these modules.
    "Integration/meta": "APIServer/WatchCache APIServer/KubeStorage APIServer/KubeDiscovery",
    "Compatibility": (
        "Store/* Node/* Controllers/* Machine/* Tools/* Commands/* Kubernetes/* Base/MetricTypes "
        "APIServer/APIServer APIServer/KubeStorage Simulation/SimulationRunner"
    ),
}
# A change to one of these concerns all tests of its suite.
SUITE_FILES = ("conftest.py", "pytest.ini", "requirements.txt")

PYTHON_IMPORT = re.compile(r"^(?:from|import) (\w+)", re.MULTILINE)
# A file or folder outside Tests that a test reads, such as a page whose commands it runs.
READ_PATH = re.compile(r'\bROOT / "(?!Tests/)([^"]+)"')


@dataclasses.dataclass(frozen=True)
class Selection:
    swift_modules: frozenset[str]
    integration_files: list[str]
    # Those of them that have tests marked `slow`.
    slow_files: list[str]
    has_compatibility: bool


def git(root: Path, *arguments: str) -> str | None:
    done = subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else None


def default_base(root: Path) -> str:
    return git(root, "merge-base", "HEAD", "@{upstream}") or git(root, "merge-base", "HEAD", "main") or "HEAD"


def changed_files(root: Path, base: str) -> list[str]:
    """Includes files that are deleted, uncommitted or untracked."""
    tracked = git(root, "diff", "--name-only", "--no-renames", "-z", base, "--")
    if tracked is None:
        raise SystemExit(
            f"check: '{base}' is not a commit of a git checkout here. Name one with BASE=commit."
        )
    untracked = git(root, "ls-files", "--others", "--exclude-standard", "-z") or ""
    return sorted({*tracked.split("\0"), *untracked.split("\0")} - {""})


def with_importers(changed: Iterable[str], imports: Mapping[str, set[str]]) -> set[str]:
    affected = set(changed)
    while more := {name for name, imported in imports.items() if imported & affected} - affected:
        affected |= more
    return affected


def swift_test_modules(root: Path, changed: list[str]) -> frozenset[str]:
    paths = {root / file for file in changed}
    imports: dict[str, set[str]] = {}
    changed_modules = set()
    for name, folder in swift_folders(root).items():
        files = list(folder.rglob("*.swift"))
        imports[name] = imports_of(folder)
        # Test modules share some files through symbolic links.
        if any(folder in path.parents for path in paths) or any(file.resolve() in paths for file in files):
            changed_modules.add(name)
    affected = set(imports) if "Package.swift" in changed else with_importers(changed_modules, imports)
    if changed:
        # These read the repository's files instead of importing them.
        affected |= {"RepositoryTests"} & imports.keys()
    if "cluster.conf.example" in changed:
        affected |= {"StoreConfigurationTests"} & imports.keys()
    return frozenset(name for name in affected if name.endswith("Tests") and imports[name])


def concerns(subjects: str, changed: list[str]) -> bool:
    folders = tuple(f"Sources/{subject.removesuffix('/*')}/" for subject in subjects.split())
    return any(file.startswith(folders) for file in changed)


def affected_python_modules(sources: Mapping[Path, str], changed: list[str]) -> set[str]:
    """The modules that have changed or that read a changed file, and those that import them."""
    own = [Path(file) for file in changed if file.startswith("Tests/Integration/")]
    data = [file.name for file in own if file.parent.name == "data"]
    affected = {file.stem for file in own if file.suffix == ".py"}
    for path, text in sources.items():
        read = tuple(READ_PATH.findall(text))
        if any(name in text for name in data) or any(file.startswith(read) for file in changed):
            affected.add(path.stem)
    imports = {path.stem: set(PYTHON_IMPORT.findall(text)) for path, text in sources.items()}
    return with_importers(affected, imports)


def links_to(root: Path, changed: list[str]) -> list[str]:
    """The short paths of the changed scripts, by which tests may run them."""
    links = {path.name: f"scripts/{path.readlink()}" for path in root.glob("scripts/*") if path.is_symlink()}
    return [f"scripts/{name}" for name, target in links.items() if target in changed]


def select_tests(root: Path, changed: list[str]) -> Selection:
    paths = [*root.glob("Tests/Integration/*/*.py"), *root.glob("Tests/Compatibility/*.py")]
    sources = {path.relative_to(root): path.read_text() for path in sorted(paths)}
    affected = affected_python_modules(sources, changed + links_to(root, changed))
    has_suite_file = any(f"Tests/Integration/{name}" in changed for name in SUITE_FILES)
    tests = [
        path
        for path in sources
        if path.name.startswith("test_")
        and (
            has_suite_file
            or path.stem in affected
            or concerns(SUBJECTS[str(path.parent.relative_to("Tests"))], changed)
        )
    ]
    integration = [path for path in tests if path.parts[1] == "Integration"]
    return Selection(
        swift_test_modules(root, changed),
        integration_files=[str(path) for path in integration],
        slow_files=[str(path) for path in integration if "mark.slow" in sources[path]],
        has_compatibility=len(tests) > len(integration)
        or any(file.startswith(("Tests/Compatibility/", "Makefile")) for file in changed),
    )
