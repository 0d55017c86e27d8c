"""Builds and runs Examples/Counter as a stranger would: outside the checkout, with Tern from a git URL."""

import re
import resource
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# CPU time, so that a busy machine gets the same result.
CPU_SECONDS = 120
# SwiftPM refuses a package graph in which two targets have one name. Most servers use some of these.
COMMON_MODULES = {"Crypto", "HTTPTypes", "Logging", "Metrics", "NIO", "Prometheus", "Tracing", "X509"}
EXPECTED = (
    r"member (\d) leads term \d+\n"
    r"the counter is 3 on members 1, 2, 3\n"
    r"member \1 crashes\n"
    r"member (?!\1)\d leads term \d+\n"
    r"the counter is 7 on members \d, \d\n"
    r"member \1 restarts from its disk\n"
    r"the counter is 7 on members 1, 2, 3\n"
)


def publish(repository: Path) -> None:
    """Makes a release of the working tree. SwiftPM is strictest with a dependency that has a version."""
    for folder in ("Sources", "Tests"):
        shutil.copytree(ROOT / folder, repository / folder, symlinks=True)
    shutil.copy(ROOT / "Package.swift", repository)
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com"]
    for command in ("init --quiet", "add .", "commit --quiet --no-gpg-sign -m release", "tag 1.0.0"):
        subprocess.run([*git, *command.split()], cwd=repository, check=True)


def cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def check(folder: Path) -> str | None:
    """Returns what is wrong, if anything is."""
    if taken := COMMON_MODULES & {path.name for path in ROOT.glob("Sources/*/*")}:
        return f"rename the module {min(taken)}: a package that uses that library could not import Raft"
    repository, package = folder / "tern", folder / "counter"
    publish(repository)
    shutil.copytree(ROOT / "Examples/Counter/Sources", package / "Sources")
    manifest = (ROOT / "Examples/Counter/Package.swift").read_text()
    by_path, by_url = 'name: "tern", path: "../.."', f'url: "{repository.as_uri()}", from: "1.0.0"'
    if by_path not in manifest:
        return f"the example's Package.swift lacks `{by_path}`"
    (package / "Package.swift").write_text(manifest.replace(by_path, by_url))

    before = cpu_seconds()
    subprocess.run(["swift", "build", "--quiet"], cwd=package, check=True)
    seconds = cpu_seconds() - before
    program = [package / ".build/debug/counter"]
    output = subprocess.run(program, capture_output=True, text=True, check=True, timeout=60).stdout
    print(f"{output}built in {seconds:.0f} s of CPU time")

    fetched = sorted(path.name for path in (package / ".build/checkouts").iterdir())
    if fetched != ["swift-collections", "tern"]:
        return f"importing Raft must fetch only swift-collections, and has fetched: {' '.join(fetched)}"
    if seconds > CPU_SECONDS:
        return f"the build must take at most {CPU_SECONDS} s"
    return None if re.fullmatch(EXPECTED, output) else "the example has not printed what docs/raft.md shows"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        if problem := check(Path(temporary)):
            sys.exit(f"library_example: {problem}")
