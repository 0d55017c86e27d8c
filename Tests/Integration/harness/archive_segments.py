"""Writes an archive's `.changes` objects directly, because an archiver needs hours for thousands of them."""

import ctypes
import ctypes.util
import hashlib
import struct
from collections.abc import Iterator

from etcd3.etcdrpc import rpc_pb2

# The cheapest derivation that a file may ask for.
PASSES, MEMORY_KIB, SALT = 1, 8, bytes(16)
ARGON2ID = 2
Length = ctypes.c_uint64


def crc32c(data: bytes) -> int:
    value = 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ (0x82F63B78 if value & 1 else 0)
    return value ^ 0xFFFFFFFF


def seal(sodium: ctypes.CDLL, key: bytes, name: str, content: bytes) -> bytes:
    """Returns a file as `BackupHeader` describes it, for content of one piece."""
    state = ctypes.create_string_buffer(sodium.crypto_secretstream_xchacha20poly1305_statebytes())
    nonce = ctypes.create_string_buffer(24)
    sodium.crypto_secretstream_xchacha20poly1305_init_push(state, nonce, key)
    header = struct.pack("<8sIIQIII", b"TERNBKUP", 1, len(name), len(content), 1, PASSES, MEMORY_KIB)
    header += SALT + nonce.raw
    file = header = header + struct.pack("<I", crc32c(header))
    for piece in name.encode(), content:
        sealed = ctypes.create_string_buffer(len(piece) + 17)
        sodium.crypto_secretstream_xchacha20poly1305_push(
            state, sealed, None, piece, Length(len(piece)), header, Length(len(header)), 0
        )
        file += sealed.raw
    return file + hashlib.sha256(file).digest()


def synthetic_segments(backup: str, count: int, passphrase: str) -> Iterator[tuple[str, bytes]]:
    """Yields the names and contents of segments that follow the named backup, with one put every 3 s."""
    sodium, key = ctypes.CDLL(ctypes.util.find_library("sodium")), ctypes.create_string_buffer(32)
    assert sodium.sodium_init() >= 0
    secret, cost = passphrase.encode(), (Length(PASSES), Length(MEMORY_KIB << 10))
    assert sodium.crypto_pwhash(key, Length(32), secret, Length(len(secret)), SALT, *cost, ARGON2ID) == 0
    timeline, start, base = map(int, backup.split("-")[:3])
    for number in range(1, count + 1):
        revision, time = base + number, start + 3000 * number
        response = rpc_pb2.WatchResponse()
        pair = response.events.add().kv
        pair.key, pair.value = b"synthetic", bytes(1000)
        pair.create_revision, pair.mod_revision, pair.version = base + 1, revision, number
        # The version, one mark, no lease and no manifest.
        content = struct.pack("<IBqqBB", 1, 1, time, revision, 0, 0) + response.SerializeToString()
        name = f"{timeline}-{time}-{revision}-{revision}.changes"
        yield name, seal(sodium, key.raw, name, content)
