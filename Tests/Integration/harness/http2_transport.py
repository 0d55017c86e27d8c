"""An HTTP/2 client that treats connections as the transport of client-go, golang.org/x/net/http2, does.

Requests and watches share one connection. After a GOAWAY, its streams go on, and new ones get a new
connection. Only a stream that the server has provably not processed is sent again (RFC 9113, section 8.7).
The package h2 cannot do that: it takes a GOAWAY for the end of the connection.

One thread uses a transport, and frames are read only while that thread is in `wait`.
"""

import dataclasses
import select
import socket
import ssl
import time
from collections.abc import Callable, Mapping

import hpack
from hyperframe import frame as frames

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
HEADER_BYTES, MAX_FRAME_BYTES, INITIAL_WINDOW = 9, 16_384, 65_535
REFUSED_STREAM = 7
# These are Go's. The timeout is in seconds.
STREAM_WINDOW, CONNECTION_WINDOW, MAX_ATTEMPTS, DIAL_TIMEOUT = 4 << 20, 1 << 30, 8, 30


@dataclasses.dataclass(eq=False)
class Stream:
    request: Mapping[str, str]
    body: bytes
    attempts: int = 0
    # The response so far.
    headers: dict[str, str] = dataclasses.field(default_factory=dict)
    content: bytes = b""
    has_ended: bool = False
    error: OSError | None = None

    def end(self, error: OSError | None = None) -> None:
        self.has_ended, self.error = True, error


class Connection:
    """Passes the streams that the server refuses to `repeat`."""

    def __init__(self, connected: socket.socket, repeat: Callable[[Stream], None]) -> None:
        self.socket, self.repeat = connected, repeat
        self.encoder, self.decoder = hpack.Encoder(), hpack.Decoder()
        self.streams: dict[int, Stream] = {}
        self.next_id, self.window, self.takes_streams = 1, INITIAL_WINDOW, True
        self.received = self.header_block = b""
        settings = {
            frames.SettingsFrame.ENABLE_PUSH: 0,
            frames.SettingsFrame.INITIAL_WINDOW_SIZE: STREAM_WINDOW,
        }
        connected.sendall(PREFACE)
        self.send(frames.SettingsFrame(0, settings), frames.WindowUpdateFrame(0, CONNECTION_WINDOW))

    def send(self, *sent: frames.Frame) -> None:
        try:
            self.socket.sendall(b"".join(frame.serialize() for frame in sent))
        except OSError:
            # Responses may be unread yet. `read` fails the streams that have none.
            self.takes_streams = False

    def open(self, stream: Stream) -> None:
        number, self.next_id = self.next_id, self.next_id + 2
        self.streams[number] = stream
        self.window -= len(stream.body)
        sent = [frames.HeadersFrame(number, self.encoder.encode(stream.request), flags=["END_HEADERS"])]
        sent += [frames.DataFrame(number, stream.body)] if stream.body else []
        sent[-1].flags.add("END_STREAM")
        self.send(*sent)

    def read(self) -> None:
        # A readable socket may have only a session ticket, or a part of a TLS record.
        self.socket.setblocking(False)
        try:
            data = self.socket.recv(1 << 16)
        except ssl.SSLWantReadError:
            return
        except OSError as error:
            return self.fail(error)
        finally:
            self.socket.settimeout(DIAL_TIMEOUT)
        if not data:
            return self.fail(ConnectionResetError("the server has closed the connection"))
        self.received += data
        while len(self.received) >= (end := HEADER_BYTES + int.from_bytes(self.received[:3], "big")):
            frame, _ = frames.Frame.parse_frame_header(memoryview(self.received[:HEADER_BYTES]))
            frame.parse_body(memoryview(self.received[HEADER_BYTES:end]))
            self.received = self.received[end:]
            self.handle(frame)

    def handle(self, frame: frames.Frame) -> None:
        # A frame of a stream that has ended still counts for HPACK and flow control.
        stream = self.streams.get(frame.stream_id) or Stream({}, b"")
        match frame:
            case frames.SettingsFrame() if "ACK" not in frame.flags:
                self.send(frames.SettingsFrame(0, flags=["ACK"]))
            case frames.PingFrame() if "ACK" not in frame.flags:
                self.send(frames.PingFrame(0, frame.opaque_data, flags=["ACK"]))
            case frames.WindowUpdateFrame(stream_id=0):
                self.window += frame.window_increment
            case frames.GoAwayFrame():
                self.takes_streams = False
                for number in [number for number in self.streams if number > frame.last_stream_id]:
                    self.repeat(self.streams.pop(number))
            case frames.RstStreamFrame() if self.streams.pop(frame.stream_id, None):
                if frame.error_code == REFUSED_STREAM:
                    self.repeat(stream)
                else:
                    stream.end(ConnectionAbortedError(f"RST_STREAM with the code {frame.error_code}"))
            case frames.HeadersFrame() | frames.ContinuationFrame():
                self.header_block += frame.data
                if "END_HEADERS" in frame.flags:
                    stream.headers.update(self.decoder.decode(self.header_block))
                    self.header_block = b""
            case frames.DataFrame() if length := frame.flow_controlled_length:
                stream.content += frame.data
                windows = [0] if "END_STREAM" in frame.flags else [0, frame.stream_id]
                self.send(*(frames.WindowUpdateFrame(number, length) for number in windows))
        if "END_STREAM" in frame.flags and self.streams.pop(frame.stream_id, None):
            stream.end()

    def fail(self, error: OSError) -> None:
        for stream in self.streams.values():
            stream.end(error)
        self.streams, self.takes_streams = {}, False


def dial(address: tuple[str, int], context: ssl.SSLContext) -> socket.socket:
    """The context offers only HTTP/2 from then on."""
    context.set_alpn_protocols(["h2"])
    with socket.create_connection(address, DIAL_TIMEOUT) as plain:
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return context.wrap_socket(plain, server_hostname=address[0])


class Transport:
    def __init__(self, connect: Callable[[], socket.socket]) -> None:
        self.connect = connect
        # Only the last may take new streams.
        self.connections: list[Connection] = []
        self.unsent: list[Stream] = []

    def request(self, method: str, path: str, body: bytes, headers: Mapping[str, str]) -> Stream:
        """The next `wait` sends it. The body has to fit into one frame."""
        assert len(body) <= MAX_FRAME_BYTES
        pseudo = {":method": method, ":scheme": "https", ":authority": "kubernetes", ":path": path}
        self.unsent.append(Stream({**pseudo, **headers}, body))
        return self.unsent[-1]

    def wait(self, condition: Callable[[], object], seconds: float) -> bool:
        """Sends and receives until the condition holds, and returns whether it did in time."""
        deadline = time.monotonic() + seconds
        while not condition():
            if (left := deadline - time.monotonic()) <= 0:
                return False
            # Go reads all the time, so it sends nothing on a connection whose end has arrived.
            if not self.receive(0) and not self.send_next():
                self.receive(left)
        return True

    def receive(self, seconds: float) -> bool:
        readable = select.select([each.socket for each in self.connections], [], [], seconds)[0]
        for connection in list(self.connections):
            if connection.socket in readable:
                connection.read()
            if not connection.takes_streams and not connection.streams:
                connection.socket.close()
                self.connections.remove(connection)
        return bool(readable)

    def send_next(self) -> bool:
        """Returns whether a stream has left the queue."""
        if not self.unsent:
            return False
        stream = self.unsent[0]
        try:
            if stream.attempts == MAX_ATTEMPTS:
                raise ConnectionRefusedError(f"the stream was refused {MAX_ATTEMPTS} times")
            if not self.connections or not self.connections[-1].takes_streams:
                self.connections.append(Connection(self.connect(), self.unsent.append))
            if self.connections[-1].window < len(stream.body):
                return False
            stream.attempts += 1
            self.connections[-1].open(stream)
        except OSError as error:
            stream.end(error)
        del self.unsent[0]
        return True

    def close(self) -> None:
        """Fails all streams. A later request opens a new connection."""
        error = ConnectionAbortedError("the client has closed the connection")
        while self.unsent:
            self.unsent.pop().end(error)
        while self.connections:
            self.connections[-1].fail(error)
            self.connections.pop().socket.close()
