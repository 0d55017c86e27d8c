"""The tests' HTTP/2 client repeats no more than client-go does. If it did, it would hide a failed write."""

import contextlib
import socket

import hpack
import pytest
from hyperframe.frame import DataFrame, GoAwayFrame, HeadersFrame, RstStreamFrame

from http2_transport import REFUSED_STREAM, Transport

CANCEL = 8


class Exchange:
    """A watch on stream 1 and a write on stream 3, with the server's end of each connection."""

    def __init__(self, stack):
        self.stack, self.servers = stack, []
        self.transport = stack.enter_context(contextlib.closing(Transport(self.connect)))
        self.watch = self.transport.request("GET", "/", b"", {})
        self.write = self.transport.request("POST", "/", b"{}", {})
        self.wait(lambda: self.write.attempts == 1)

    def connect(self):
        client, server = socket.socketpair()
        self.servers.append(self.stack.enter_context(server))
        return client

    def send(self, connection, *frames):
        self.servers[connection].sendall(b"".join(frame.serialize() for frame in frames))

    def wait(self, condition):
        assert self.transport.wait(condition, 30)


@pytest.fixture
def exchange():
    with contextlib.ExitStack() as stack:
        yield Exchange(stack)


@pytest.mark.parametrize(
    ("refusal", "connection", "stream"),
    [(GoAwayFrame(0, last_stream_id=1), 1, 1), (RstStreamFrame(3, REFUSED_STREAM), 0, 5)],
)
def test_a_refused_write_is_repeated_and_the_watch_goes_on(exchange, refusal, connection, stream):
    exchange.send(0, refusal, DataFrame(1, b"event"))
    exchange.wait(lambda: exchange.write.attempts == 2)
    created = hpack.Encoder().encode({":status": "201"})
    exchange.send(connection, HeadersFrame(stream, created, flags=["END_HEADERS", "END_STREAM"]))
    exchange.wait(lambda: exchange.write.has_ended)

    assert (exchange.write.headers, exchange.write.error) == ({":status": "201"}, None)
    assert (exchange.watch.content, exchange.watch.has_ended) == (b"event", False)


@pytest.mark.parametrize("frames", [[], [GoAwayFrame(0, last_stream_id=3)], [RstStreamFrame(3, CANCEL)]])
def test_a_write_that_may_have_been_processed_fails(exchange, frames):
    exchange.send(0, *frames)
    exchange.servers[0].close()
    exchange.wait(lambda: exchange.write.has_ended)

    assert exchange.write.error and exchange.write.attempts == 1
