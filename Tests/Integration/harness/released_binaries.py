"""Earlier releases, which scripts/build-released builds, and a stand-in for the next."""

import os
import re
import subprocess

from cluster import ROOT

VARIABLES = {
    "0.1.0": "TERN_RELEASED",
    "0.2.0": "TERN_RELEASED_0_2",
    "0.3.0": "TERN_RELEASED_0_3",
    "0.4.0": "TERN_RELEASED_0_4",
    "0.5.0": "TERN_RELEASED_0_5",
}


def released(version):
    binary = os.path.abspath(os.environ.get(VARIABLES[version], ROOT / ".build/released" / version / "tern"))
    assert os.path.exists(binary), "run scripts/build-released"
    return binary


def version_of(program):
    return subprocess.check_output([program, "--version"], text=True).strip()


def next_release(program, folder):
    """A copy of the program that names another commit.

    Its version must stay: the linker shares that text with equal ones, such as the version of the CNI.
    """
    version = version_of(program)
    commit = re.search(r"commit (.+)\)", version)
    assert commit, f"{program} names no commit; build it with scripts/build or scripts/build-debug"
    old, new = commit[1], "f" * len(commit[1])
    copy = folder / "tern"
    copy.write_bytes(program.read_bytes().replace(f"{old}\0".encode(), f"{new}\0".encode()))
    copy.chmod(0o755)
    assert version_of(copy) != version
    return copy


def install(hosts, names, program):
    """As with a package, running processes keep the old file. A shared mount would pass the next one on."""
    hosts.run(names, f"mount --bind --make-private {program} /run/bin/tern")
