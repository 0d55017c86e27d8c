package import Bytes

/// A state of the keyspace at which all members must have the same hash.
package enum HashPoint: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The rolling hash after this log entry. It covers the commands and their outcomes.
  case applied(index: UInt64)
  /// `HashKV`. It covers the stored versions between the two revisions.
  case content(revision: Int64, compactRevision: Int64)

  package var description: String {
    switch self {
    case .applied(let index): "log index \(index)"
    case .content(let revision, _): "revision \(revision)"
    }
  }
}

/// What a member periodically tells its peers: its recent hashes.
package struct HashReport: Hashable, Sendable {
  private static let version: UInt8 = 1
  private static let maxHashes = 256

  package var hashes: [HashPoint: UInt64]
  /// The content that a leader wants all members to hash.
  package var request: HashPoint?

  package init(hashes: [HashPoint: UInt64] = [:], request: HashPoint? = nil) {
    self.hashes = hashes
    self.request = request
  }

  package var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(Self.version)
    writer.flag(request != nil)
    request?.write(to: &writer)
    writer.varint(UInt64(hashes.count))
    for (point, hash) in hashes.sorted(by: { $0.key < $1.key }) {
      point.write(to: &writer)
      writer.fixed(hash)
    }
    return writer.bytes
  }

  package init(decoding bytes: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(bytes)
    guard try reader.fixed(UInt8.self) == Self.version else { throw .invalid("unknown hash report version") }
    self.init(request: try reader.flag() ? try HashPoint(from: &reader) : nil)
    for _ in 0..<(try reader.count(limit: Self.maxHashes)) {
      let point = try HashPoint(from: &reader)
      hashes[point] = try reader.fixed(UInt64.self)
    }
    try reader.finish()
  }
}

extension HashPoint {
  fileprivate func write(to writer: inout ByteWriter) {
    switch self {
    case .applied(let index):
      writer.flag(false)
      writer.varint(index)
    case .content(let revision, let compactRevision):
      writer.flag(true)
      writer.fixed(revision)
      writer.fixed(compactRevision)
    }
  }

  fileprivate init(from reader: inout ByteReader) throws(ByteReaderError) {
    if try reader.flag() {
      self = .content(revision: try reader.fixed(), compactRevision: try reader.fixed())
    } else {
      self = .applied(index: try reader.varint())
    }
  }
}
