"""HTTP/2 frames as bytes, for tests that send what no client library would."""

import struct

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"


def frame(kind, flags, stream, payload, length=None):
    length = len(payload) if length is None else length
    return struct.pack(">I", length)[1:] + bytes([kind, flags]) + struct.pack(">I", stream) + payload


def literal(name, value):
    """An HPACK field without any compression."""
    return bytes([0, len(name)]) + name + bytes([len(value)]) + value


def call(stream, path, message):
    """A whole unary call: HEADERS and DATA."""
    fields = b"".join(
        literal(*field)
        for field in [
            (b":method", b"POST"),
            (b":scheme", b"http"),
            (b":path", path),
            (b":authority", b"x"),
            (b"content-type", b"application/grpc"),
            (b"te", b"trailers"),
        ]
    )
    body = b"\0" + struct.pack(">I", len(message)) + message
    return frame(1, 4, stream, fields) + frame(0, 1, stream, body)
