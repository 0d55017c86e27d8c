"""Records a release's interface and writes its data fixtures, into releases/RELEASE.

    TERN=/path/to/released/tern .build-venv/bin/python Tests/Compatibility/record.py RELEASE CHECKOUT

CHECKOUT is a checkout of that release, for its Makefile. First write releases/RELEASE/cluster.conf, with all
keys that the release knows. Never record a release again with a later binary: it would hide what broke.
It needs root, for a real node and for a host name that is not this machine's.
"""

import argparse
import ctypes
import os
import socket
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent / "Integration/harness"))

import interface  # noqa: E402
import isolation  # noqa: E402
import machine_data  # noqa: E402
import node_data  # noqa: E402
import simulated_data  # noqa: E402
import workload  # noqa: E402

CLONE_NEWUTS = 0x0400_0000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("release", help="the name of its folder in releases/")
    parser.add_argument("checkout", type=Path, help="a checkout of the release")
    arguments = parser.parse_args()
    release = HERE / "releases" / arguments.release
    if "TERN" not in os.environ:
        parser.error("set TERN to the released binary")
    if not (release / "cluster.conf").exists():
        parser.error(f"write {release}/cluster.conf first")
    if ctypes.CDLL(None).unshare(CLONE_NEWUTS) != 0 or not isolation.enter_network_namespace():
        parser.error("cannot create namespaces; run this as root")
    # Servers write the host name into their Leases.
    socket.sethostname("fixture")
    binary = os.environ["TERN"] = os.path.abspath(os.environ["TERN"])

    configuration = (release / "cluster.conf").read_text()
    with tempfile.TemporaryDirectory() as directory:
        facts = interface.describe(binary, arguments.checkout, configuration, Path(directory))
    (release / "interface.txt").write_text("".join(f"{fact}\n" for fact in sorted(facts)))
    workload.write_fixture(release)
    simulated_data.record(release / "simulated")
    node_data.record(release / "node")
    machine_data.record(release)


if __name__ == "__main__":
    main()
