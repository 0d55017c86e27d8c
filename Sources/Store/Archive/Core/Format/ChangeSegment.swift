internal import BackupFile
internal import Bytes

/// The content of a `.changes` object, before encryption: all events of consecutive revisions.
struct ChangeSegment: Equatable, Sendable {
  /// A linearizable read that ended at `time` saw `revision`. The store itself records no times.
  struct Mark: Equatable, Sendable {
    /// A mark stands for the moments up to this much after it. An active archiver takes one at least every second.
    static let reach = Duration.seconds(3)

    var time: Moment
    var revision: Int64
  }

  /// Segments are cut at a few MiB, but never within a revision.
  static let maxBytes = 1 << 30
  private static let version: UInt32 = 1
  /// The provenance precedes the responses as protobuf field 2047, which release 0.4.0 skips as an unknown one.
  private static let provenanceTag: [UInt8] = [0xFA, 0x7F]

  /// Some may lie beyond the last event, if the watch was behind.
  var marks: [Mark] = []
  /// The granted time to live in seconds, or 0 if the lease was gone when the archiver asked.
  var leases: [Int64: Int64] = [:]
  /// The cluster's keys and settings. Empty if they are unchanged.
  var manifest: [UInt8] = []
  /// `WatchResponse` messages as they were received. In protobuf, their concatenation is one with all events.
  var responses: [UInt8] = []
  var provenance: SegmentProvenance?

  var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(Self.version)
    for pairs in [marks.map { [$0.time.milliseconds, $0.revision] }, leases.sorted(by: <).map { [$0, $1] }] {
      writer.varint(UInt64(pairs.count))
      for number in pairs.joined() { writer.fixed(number) }
    }
    writer.prefixed(manifest)
    if let provenance {
      writer.raw(Self.provenanceTag)
      writer.prefixed(provenance.encoded)
    }
    return writer.bytes + responses
  }

  static func parse(_ bytes: [UInt8]) throws -> ChangeSegment {
    var (reader, segment) = (ByteReader(bytes), ChangeSegment())
    let version = try reader.fixed(UInt32.self)
    guard version == Self.version else { throw BackupProblem.unknownVersion(version) }
    for _ in 0..<(try reader.count()) {
      segment.marks.append(
        try Mark(time: Moment(milliseconds: reader.fixed(Int64.self)), revision: reader.fixed(Int64.self)))
    }
    for _ in 0..<(try reader.count()) {
      let id = try reader.fixed(Int64.self)
      segment.leases[id] = try reader.fixed(Int64.self)
    }
    segment.manifest = try reader.prefixed()
    if bytes[reader.offset...].starts(with: provenanceTag) {
      _ = try reader.raw(provenanceTag.count)
      segment.provenance = try .parse(reader.prefixed())
    }
    segment.responses = reader.rest()
    return segment
  }
}
