internal import Bytes
internal import HTTP2
internal import NIOCore

/// The few messages that are sent for each request of a client, written by hand: swift-protobuf makes several
/// objects of each, and copies every value twice more. The numbers are those of etcd's rpc.proto.
enum StoreRequests {
  /// Reads one key, or with `end` all from `key` up to there; `revision` 0 is now, `limit` 0 none.
  static func range(
    _ key: [UInt8], end: [UInt8] = [], limit: Int64 = 0, revision: Int64 = 0, countsOnly: Bool = false,
    isSerializable: Bool = false
  ) -> ByteBuffer {
    let counts: Int64 = countsOnly ? 1 : 0
    let serializable: Int64 = isSerializable ? 1 : 0
    let size =
      WireSize.field(key) + WireSize.field(end) + WireSize.field(limit) + WireSize.field(revision)
      + WireSize.field(serializable) + WireSize.field(counts)
    return WireWriter.buffer(size: size) { writer in
      writer.field(0x0A, key)
      writer.field(0x12, end)
      writer.field(0x18, limit)
      writer.field(0x20, revision)
      writer.field(0x38, serializable)
      writer.field(0x48, counts)
    }
  }

  /// Applies the write if its key, the epoch key and the key of `condition` are at their revisions. Otherwise
  /// it reads the first two. `receipt` is put together with the write.
  static func write(
    _ write: StoreWrite, lease: Int64, epoch: WriteCondition? = nil, condition: WriteCondition? = nil,
    receipt: (key: [UInt8], value: [UInt8])? = nil
  ) -> ByteBuffer {
    let own = WriteCondition(key: write.key, modRevision: write.modRevision)
    var operation = WireSize.field(write.key)
    if let value = write.value { operation += WireSize.field(value) + WireSize.field(lease) }
    var size = WireSize.message(compareSize(own)) + nestedSize(operation)
    size += nestedSize(WireSize.field(own.key))
    if let epoch { size += WireSize.message(compareSize(epoch)) + nestedSize(WireSize.field(epoch.key)) }
    if let condition { size += WireSize.message(compareSize(condition)) }
    if let receipt { size += nestedSize(WireSize.field(receipt.key) + WireSize.field(receipt.value)) }
    return WireWriter.buffer(size: size) { writer in
      compare(own, &writer)
      if let epoch { compare(epoch, &writer) }
      if let condition { compare(condition, &writer) }
      writer.message(0x12, size: WireSize.message(operation))
      writer.message(write.value == nil ? 0x1A : 0x12, size: operation)
      writer.field(0x0A, write.key)
      if let value = write.value {
        writer.field(0x12, value)
        writer.field(0x18, lease)
      }
      if let receipt { put(receipt.key, receipt.value, &writer) }
      readOnFailure(own.key, &writer)
      if let epoch { readOnFailure(epoch.key, &writer) }
    }
  }

  /// A transaction that puts empty values, whatever the keys have.
  static func touch(_ keys: [[UInt8]]) -> ByteBuffer {
    WireWriter.buffer(size: keys.reduce(0) { $0 + nestedSize(WireSize.field($1)) }) { writer in
      for key in keys { put(key, [], &writer) }
    }
  }

  private static func put(_ key: [UInt8], _ value: [UInt8], _ writer: inout WireWriter) {
    let size = WireSize.field(key) + WireSize.field(value)
    writer.message(0x12, size: WireSize.message(size))
    writer.message(0x12, size: size)
    writer.field(0x0A, key)
    writer.field(0x12, value)
  }

  /// The size of a request within a `RequestOp` within a transaction.
  private static func nestedSize(_ request: Int) -> Int { WireSize.message(WireSize.message(request)) }

  private static func compareSize(_ condition: WriteCondition) -> Int {
    WireSize.explicitField(modTarget) + WireSize.field(condition.key)
      + WireSize.explicitField(condition.modRevision)
  }

  /// "Equal" is the comparison that is 0 and so left out.
  private static func compare(_ condition: WriteCondition, _ writer: inout WireWriter) {
    writer.message(0x0A, size: compareSize(condition))
    writer.explicitField(0x10, modTarget)
    writer.field(0x1A, condition.key)
    writer.explicitField(0x30, condition.modRevision)
  }

  private static func readOnFailure(_ key: [UInt8], _ writer: inout WireWriter) {
    let range = WireSize.field(key)
    writer.message(0x1A, size: WireSize.message(range))
    writer.message(0x0A, size: range)
    writer.field(0x0A, key)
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
