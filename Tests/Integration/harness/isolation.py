"""A pytest plugin that keeps tests independent of other runs and of each other. Each pytest.ini loads it.

As root, each pytest process moves into a network namespace that has only a loopback interface.
TERN_TEST_ORDER, which is `reversed` or the seed of a shuffle, reorders the tests within each file.
TERN_TEST_DELAY_MS, which the servers inherit, is reported here.
"""

import ctypes
import fcntl
import itertools
import os
import random
import socket
import struct

import pytest

from barrier import DELAY

CLONE_NEWNET = 0x4000_0000
SIOCSIFFLAGS = 0x8914
SIOCSIFADDR = 0x8916
IFF_UP = 1
# For tests of features that refuse addresses in 127.0.0.0/8. Its whole /24 (RFC 5737) becomes local.
OWN_ADDRESS = "192.0.2.2"

ORDER = os.environ.get("TERN_TEST_ORDER", "")
HAS_NAMESPACE = pytest.StashKey[bool]()

# Once any test has used gRPC, its fork handlers would start threads in each child of this process. They abort
# the child if `subprocess` closes their descriptors before the exec. No child uses its parent's channels.
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"


def own(fixture):
    """Marks a test that needs a shared fixture in its initial state, or leaves it unfit for others.

    pytest sets a fixture up again, with those that use it, whenever its parameter changes. So a unique
    parameter gives the test an instance that no earlier or later test sees.
    """
    return pytest.mark.parametrize(fixture, [object()], indirect=True, ids=["own"])


def enter_network_namespace():
    """Returns false if that is not permitted. Moves only this thread, and whatever it starts afterwards."""
    if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
        return False
    with socket.socket() as handle:
        fcntl.ioctl(handle, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
        alias = struct.pack("16sH2x4s16x", b"lo:1", socket.AF_INET, socket.inet_aton(OWN_ADDRESS))
        fcntl.ioctl(handle, SIOCSIFADDR, alias)
    return True


def pytest_configure(config):
    if ORDER not in ("", "reversed") and not ORDER.isdecimal():
        raise pytest.UsageError(f"TERN_TEST_ORDER is '{ORDER}'; give 'reversed' or a number as a seed")
    config.stash[HAS_NAMESPACE] = enter_network_namespace()


def pytest_report_header(config):
    network = "a namespace for each process" if config.stash[HAS_NAMESPACE] else "shared"
    return [f"network: {network}", f"{DELAY}: {os.environ.get(DELAY) or 'not set'}"]


def pytest_terminal_summary(terminalreporter):
    if ORDER:
        terminalreporter.write_line(f"TERN_TEST_ORDER={ORDER} repeats this order")
    # With -q there is no header.
    if delay := os.environ.get(DELAY):
        terminalreporter.write_line(f"{DELAY}={delay} made the servers of a debug build lag")


# This runs before pytest groups the tests by the parameters of shared fixtures, so no cluster starts more
# often. It also runs before -k and -m apply, so a selection of tests keeps its relative order.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items):
    if not ORDER:
        return
    files = [list(tests) for _, tests in itertools.groupby(items, lambda item: item.path)]
    for tests in files:
        if ORDER == "reversed":
            tests.reverse()
        else:
            random.Random(f"{ORDER} {tests[0].path.name}").shuffle(tests)
    items[:] = itertools.chain.from_iterable(files)
