internal import Bytes

/// What ties a segment to the one before it and to the store. Segments of release 0.4.0 have none.
struct SegmentProvenance: Equatable, Sendable {
  /// A response to etcd's `HashKV`, which covers the state at `compactRevision` and all versions up to `revision`.
  struct StoreHash: Equatable, Sendable {
    var revision: Int64
    var compactRevision: Int64
    var value: UInt32
  }

  /// The point before the segment's first revision.
  var previous: HistoryPoint
  /// The revision at which its archiver was elected.
  var term: Int64
  /// For how long after the timeline's end the archivers of other timelines must keep it.
  var keepSeconds: UInt32
  /// A slow hash may be for a revision of an earlier segment.
  var hashes: [StoreHash] = []

  var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(previous.revision)
    writer.fixed(previous.anchor)
    writer.fixed(previous.digest ?? 0)
    writer.fixed(term)
    writer.fixed(keepSeconds)
    writer.varint(UInt64(hashes.count))
    for hash in hashes {
      writer.fixed(hash.revision)
      writer.fixed(hash.compactRevision)
      writer.fixed(hash.value)
    }
    return writer.bytes
  }

  /// Skips what a later release appends.
  static func parse(_ bytes: [UInt8]) throws(ByteReaderError) -> SegmentProvenance {
    var reader = ByteReader(bytes)
    var provenance = try SegmentProvenance(
      previous: HistoryPoint(revision: reader.fixed(), anchor: reader.fixed(), digest: reader.fixed()),
      term: reader.fixed(), keepSeconds: reader.fixed())
    for _ in 0..<(try reader.count()) {
      provenance.hashes.append(
        try StoreHash(revision: reader.fixed(), compactRevision: reader.fixed(), value: reader.fixed()))
    }
    return provenance
  }
}
