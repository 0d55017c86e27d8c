internal import Bytes
internal import HTTP2
internal import NIOCore

/// The few messages that are sent for each request of a client, written by hand: swift-protobuf makes several
/// objects of each, and copies every value twice more. The numbers are those of etcd's rpc.proto.
enum StoreRequests {
  /// Reads one key, or with `end` all from `key` up to there; `revision` 0 is now, `limit` 0 none.
  static func range(
    _ key: [UInt8], end: [UInt8] = [], limit: Int64 = 0, revision: Int64 = 0, countsOnly: Bool = false
  ) -> ByteBuffer {
    let counts: Int64 = countsOnly ? 1 : 0
    let size =
      WireSize.field(key) + WireSize.field(end) + WireSize.field(limit) + WireSize.field(revision)
      + WireSize.field(counts)
    return WireWriter.buffer(size: size) { writer in
      writer.field(0x0A, key)
      writer.field(0x12, end)
      writer.field(0x18, limit)
      writer.field(0x20, revision)
      writer.field(0x48, counts)
    }
  }

  /// Writes the value where the key stands at `modRevision` (0: nowhere), and else reads what is there.
  static func put(_ key: [UInt8], _ value: [UInt8], at modRevision: Int64, lease: Int64) -> ByteBuffer {
    let put = WireSize.field(key) + WireSize.field(value) + WireSize.field(lease)
    return transaction(key, at: modRevision, operation: WireSize.message(put)) { writer in
      writer.message(0x12, size: put)
      writer.field(0x0A, key)
      writer.field(0x12, value)
      writer.field(0x18, lease)
    }
  }

  /// Deletes the key where it stands at `modRevision`, and else reads what is there.
  static func delete(_ key: [UInt8], at modRevision: Int64) -> ByteBuffer {
    let delete = WireSize.field(key)
    return transaction(key, at: modRevision, operation: WireSize.message(delete)) { writer in
      writer.message(0x1A, size: delete)
      writer.field(0x0A, key)
    }
  }

  private static func transaction(
    _ key: [UInt8], at modRevision: Int64, operation: Int, _ write: (inout WireWriter) -> Void
  ) -> ByteBuffer {
    // "Equal" is the comparison that is 0 and so left out.
    let compare =
      WireSize.explicitField(modTarget) + WireSize.field(key) + WireSize.explicitField(modRevision)
    let range = WireSize.field(key)
    let otherwise = WireSize.message(range)
    let size =
      WireSize.message(compare) + WireSize.message(operation) + WireSize.message(otherwise)
    return WireWriter.buffer(size: size) { writer in
      writer.message(0x0A, size: compare)
      writer.explicitField(0x10, modTarget)
      writer.field(0x1A, key)
      writer.explicitField(0x30, modRevision)
      writer.message(0x12, size: operation)
      write(&writer)
      writer.message(0x1A, size: otherwise)
      writer.message(0x0A, size: range)
      writer.field(0x0A, key)
    }
  }

  /// Compare the revision of the key's last write.
  private static let modTarget: Int64 = 2

  /// All changes from `revision` on, with fragmentation and progress notifications.
  static func watch(
    from key: [UInt8], end: [UInt8], revision: Int64, previousValues: Bool
  ) -> ByteBuffer {
    let previous: Int64 = previousValues ? 1 : 0
    let create =
      WireSize.field(key) + WireSize.field(end) + WireSize.field(revision) + WireSize.field(true)
      + WireSize.field(previous) + WireSize.field(true)
    return WireWriter.buffer(size: WireSize.message(create)) { writer in
      writer.message(0x0A, size: create)
      writer.field(0x0A, key)
      writer.field(0x12, end)
      writer.field(0x18, revision)
      writer.field(0x20, true)
      writer.field(0x30, previous)
      writer.field(0x40, true)
    }
  }

  /// Asks how far the watches of the stream have come.
  static let progress = WireWriter.buffer(size: WireSize.message(0)) { $0.message(0x1A, size: 0) }
}

/// Where a range of keys ends.
enum KeyRange {
  /// The first key that is behind all that begin with `prefix`; `[0]`, which is "no end", where there is
  /// none.
  static func end(ofPrefix prefix: [UInt8]) -> [UInt8] {
    guard let last = prefix.lastIndex(where: { $0 < 0xFF }) else { return [0] }
    return Array(prefix[..<last]) + [prefix[last] + 1]
  }
}
