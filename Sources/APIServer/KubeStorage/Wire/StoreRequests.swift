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
      MessageSize.field(key) + MessageSize.field(end) + MessageSize.field(limit) + MessageSize.field(revision)
      + MessageSize.field(counts)
    return MessageWriter.message(size: size) { message in
      message.field(0x0A, key)
      message.field(0x12, end)
      message.field(0x18, limit)
      message.field(0x20, revision)
      message.field(0x48, counts)
    }
  }

  /// Writes the value where the key stands at `modRevision` (0: nowhere), and else reads what is there.
  static func put(_ key: [UInt8], _ value: [UInt8], at modRevision: Int64, lease: Int64) -> ByteBuffer {
    let put = MessageSize.field(key) + MessageSize.field(value) + MessageSize.field(lease)
    return transaction(key, at: modRevision, operation: MessageSize.message(put)) { message in
      message.open(0x12, size: put)
      message.field(0x0A, key)
      message.field(0x12, value)
      message.field(0x18, lease)
    }
  }

  /// Deletes the key where it stands at `modRevision`, and else reads what is there.
  static func delete(_ key: [UInt8], at modRevision: Int64) -> ByteBuffer {
    let delete = MessageSize.field(key)
    return transaction(key, at: modRevision, operation: MessageSize.message(delete)) { message in
      message.open(0x1A, size: delete)
      message.field(0x0A, key)
    }
  }

  private static func transaction(
    _ key: [UInt8], at modRevision: Int64, operation: Int, _ write: (inout MessageWriter) -> Void
  ) -> ByteBuffer {
    // "Equal" is the comparison that is 0 and so left out.
    let compare = MessageSize.number(modTarget) + MessageSize.field(key) + MessageSize.number(modRevision)
    let range = MessageSize.field(key)
    let otherwise = MessageSize.message(range)
    let size =
      MessageSize.message(compare) + MessageSize.message(operation) + MessageSize.message(otherwise)
    return MessageWriter.message(size: size) { message in
      message.open(0x0A, size: compare)
      message.number(0x10, modTarget)
      message.field(0x1A, key)
      message.number(0x30, modRevision)
      message.open(0x12, size: operation)
      write(&message)
      message.open(0x1A, size: otherwise)
      message.open(0x0A, size: range)
      message.field(0x0A, key)
    }
  }

  /// Compare the revision of the key's last write.
  private static let modTarget: Int64 = 2

  /// All changes from `revision` on, large answers in pieces, and a report now and then when nothing happens.
  static func watch(
    from key: [UInt8], end: [UInt8], revision: Int64, previousValues: Bool
  ) -> ByteBuffer {
    let previous: Int64 = previousValues ? 1 : 0
    let create =
      MessageSize.field(key) + MessageSize.field(end) + MessageSize.field(revision) + MessageSize.number(1)
      + MessageSize.field(previous) + MessageSize.number(1)
    return MessageWriter.message(size: MessageSize.message(create)) { message in
      message.open(0x0A, size: create)
      message.field(0x0A, key)
      message.field(0x12, end)
      message.field(0x18, revision)
      message.number(0x20, 1)
      message.field(0x30, previous)
      message.number(0x40, 1)
    }
  }

  /// Asks how far the watches of the stream have come.
  static let progress = MessageWriter.message(size: MessageSize.message(0)) { $0.open(0x1A, size: 0) }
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
