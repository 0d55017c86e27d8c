"""A TCP relay on loopback that delays what it passes on. Unlike netem, it needs neither root nor a module."""

import asyncio
import collections
import contextlib
import math
import multiprocessing
import selectors
import socket
from collections.abc import Callable, Iterator
from typing import cast

from clusters import die_with_parent


class End(asyncio.Protocol):
    """One of the two connections of a relayed pair. What it receives, the other sends after the delay."""

    transport: asyncio.Transport
    other: "End"

    def __init__(self, delay: float, rate: float) -> None:
        self.delay, self.rate = delay, rate
        self.busy_until = 0.0
        # The timers only count: this queue keeps the order. None closes the connection.
        self.waiting: collections.deque[bytes | None] = collections.deque()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes | None) -> None:
        loop = asyncio.get_running_loop()
        self.waiting.append(data)
        self.busy_until = max(self.busy_until, loop.time()) + len(data or b"") / self.rate
        loop.call_at(self.busy_until + self.delay, self.deliver)

    def connection_lost(self, _: Exception | None) -> None:
        self.data_received(None)

    def deliver(self) -> None:
        if (data := self.waiting.popleft()) is None:
            self.other.transport.close()
        elif not self.other.transport.is_closing():
            self.other.transport.write(data)

    def pause_writing(self) -> None:
        self.other.transport.pause_reading()

    def resume_writing(self) -> None:
        self.other.transport.resume_reading()


async def accept(listener: socket.socket, target: int, delay: float, rate: float) -> None:
    loop = asyncio.get_running_loop()

    async def attach(end: End, connection: socket.socket) -> None:
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        await loop.connect_accepted_socket(lambda: end, connection)

    while True:
        incoming, _ = await loop.sock_accept(listener)
        try:
            outgoing = socket.create_connection(("127.0.0.1", target))
        except OSError:
            incoming.close()
            continue
        near, far = End(delay, rate), End(delay, rate)
        near.other, far.other = far, near
        # Together, so that both have a transport before either receives anything.
        await asyncio.gather(attach(near, incoming), attach(far, outgoing))


def serve(listener: socket.socket, target: int, delay: float, rate: float) -> None:
    die_with_parent()
    listener.setblocking(False)
    # epoll's timeouts are whole milliseconds, and select's are not.
    loop = asyncio.SelectorEventLoop(selectors.SelectSelector())
    with contextlib.suppress(KeyboardInterrupt):
        loop.run_until_complete(accept(listener, target, delay, rate))


@contextlib.contextmanager
def relays(delay: float, rate: float = math.inf) -> Iterator[Callable[[int], int]]:
    """Yields a function that starts a relay to a port and returns its own. `delay` is seconds each way,
    and `rate` is bytes a second for each direction of a connection."""
    processes = []

    def start(target: int) -> int:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            process = multiprocessing.get_context("fork").Process(
                target=serve, args=(listener, target, delay, rate)
            )
            process.start()
            processes.append(process)
            return int(listener.getsockname()[1])

    try:
        yield start
    finally:
        for process in processes:
            process.kill()
            process.join()
