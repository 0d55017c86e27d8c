"""Waits until every server shows all writes that have been acknowledged. Clusters offer it as `barrier()`.

It covers apply on members, and the watch caches, informers and discovery of Tern's API servers. It does not
cover what a controller or a kubelet does in response to a write: poll for that with `eventually`.
"""

import contextlib
import functools
import http.client
import os
import socket
import ssl
from collections.abc import Callable, Sequence

from polling import eventually

# Makes the members and API servers of a debug build lag, so that a missing barrier fails every time.
DELAY = "TERN_TEST_DELAY_MS"
# For servers that do not get this process's whole environment.
DELAY_ENVIRONMENT = {name: value for name, value in os.environ.items() if name == DELAY}

TIMEOUT = 60
# Tern and etcd respond to this after a linearizable read. Alarms must not make it fail.
LINEARIZABLE_READ = "/health?exclude=NOSPACE&exclude=CORRUPT"

Address = tuple[str, int]


def wait_for_member(metrics: Address, is_running: Callable[[], bool]) -> None:
    """Returns when the member has applied all that was committed before the call, or does not run.

    A linearizable read waits until the member has applied the leader's commit index (ReadIndex, §6.4 of the
    Raft thesis). That covers the store's current revision, and also the entries that change no revision,
    such as those for users, members, leases, alarms and compactions. The metrics port needs no credentials.
    """
    _get(metrics, LINEARIZABLE_READ, None, is_running, expected=(200,))


def wait_for_api_server(
    address: Address, context: ssl.SSLContext, is_running: Callable[[], bool], may_be_older: bool = False
) -> None:
    """Returns when the server shows the store's current revision, which it reads itself, or does not run.

    `context` has the administrator's certificate. With `may_be_older`, a release before 0.3.0, which lacks
    the route, is not waited for.
    """
    _get(address, "/debug/synced", context, is_running, expected=(200, 404) if may_be_older else (200,))


def wait_for_detached_api_servers(addresses: Sequence[Address], context: ssl.SSLContext) -> None:
    """Waits for those that listen. One must, or a wrong address would make the barrier wait for nothing."""
    assert any(map(is_listening, addresses)), f"no API server listens at {addresses}"
    for address in addresses:
        wait_for_api_server(address, context, functools.partial(is_listening, address))


def is_listening(address: Address) -> bool:
    """Tells whether a server runs that is not a child of this process, such as one of `tern up`."""
    with socket.socket() as probe:
        return probe.connect_ex(address) == 0


class _UnavailableError(Exception):
    """The server is starting, lacks a leader, or still lags."""


def _get(
    address: Address,
    path: str,
    context: ssl.SSLContext | None,
    is_running: Callable[[], bool],
    expected: tuple[int, ...],
) -> None:
    def request() -> bool:
        connection = (
            http.client.HTTPSConnection(*address, timeout=TIMEOUT, context=context)
            if context
            else http.client.HTTPConnection(*address, timeout=TIMEOUT)
        )
        with contextlib.closing(connection):
            connection.request("GET", path)
            response = connection.getresponse()
            summary = f"{response.status} {response.read().decode(errors='replace')}"
        if response.status >= 500:
            raise _UnavailableError(summary)
        assert response.status in expected, f"{what}: {summary}"
        return True

    what = f"the barrier's GET {path} at {address[0]}:{address[1]}"
    transient = (_UnavailableError, OSError, http.client.HTTPException)
    eventually(lambda: not is_running() or request(), TIMEOUT, what, ignoring=transient)
