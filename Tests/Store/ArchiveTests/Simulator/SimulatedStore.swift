import BackupFile
import Bytes

@testable import Archive

/// A store as its disks have it. A copy of the value is an image for a rollback or a clone.
struct SimulatedStore {
  struct Revision {
    /// As fields of a `WatchResponse`.
    var events: [[UInt8]] = []
    /// A sum over all events so far. It stands for the keyspace, and owes nothing to the archive's digests.
    var state: UInt64 = 0
    var point = HistoryPoint(revision: 1)
  }

  var clusterID: UInt64 = 1
  var compactRevision: Int64 = -1
  var lineage: ArchiveLineage?
  var status: [UInt8]?
  /// The lease of the active archiver, and the time at which that expires.
  var holder: (lease: UInt64, expiry: Int64)?
  private var log = [Revision()]

  var revision: Int64 { Int64(log.count) }
  subscript(revision: Int64) -> Revision { log[Int(revision) - 1] }

  static func state(_ state: UInt64, after event: UnsafeRawBufferPointer) -> UInt64 {
    SplitMix64.mixed(state ^ UInt64(CRC32C.sum(event)))
  }

  /// Writes all keys in one revision.
  mutating func put(_ keys: [String], _ value: [UInt8]) throws {
    var next = Revision(state: self[revision].state, point: self[revision].point)
    for key in keys {
      let event = field(
        2, field(1, Array(key.utf8)) + field(3, number: UInt64(revision + 1)) + field(5, value))
      try event.withUnsafeBytes {
        next.state = Self.state(next.state, after: $0)
        _ = next.point.advance(over: try ChangeEvent(parsing: $0.indices, of: $0))
      }
      next.events.append(field(11, event))
    }
    log.append(next)
  }

  /// Returns the responses of a watch, of which the first may be a fragment.
  func responses(from first: Int64, through last: Int64, isSplit: Bool = false) -> [[UInt8]] {
    let header = field(1, field(1, number: clusterID))
    guard first >= compactRevision else {
      return [header + field(4, number: 1) + field(5, number: UInt64(compactRevision))]
    }
    guard first <= last else { return [] }
    let events = (first...last).flatMap { self[$0].events }
    guard isSplit, events.count > 1 else { return [events.reduce(header, +)] }
    return [header + field(7, number: 1) + events[0], events.dropFirst().reduce(header, +)]
  }

  func hash(at revision: Int64) -> SegmentProvenance.StoreHash? {
    guard revision >= compactRevision, revision <= self.revision else { return nil }
    return .init(
      revision: revision, compactRevision: compactRevision, value: UInt32(self[revision].state >> 32))
  }

  var snapshot: SimulatedBucket.Snapshot {
    let last = self[revision]
    let point = last.point.anchor >= compactRevision ? last.point : HistoryPoint(revision: revision)
    return .init(state: last.state, point: point, compactRevision: compactRevision)
  }

  /// As `HistoryComparison` asks a real store.
  func match(_ point: HistoryPoint) throws -> HistoryMatch {
    guard revision >= point.revision else { return .different }
    guard point.digest != nil else { return .unknown }
    var buffer = ChangeBuffer(clusterID: clusterID, after: point)
    let ending = responses(from: try buffer.resume(), through: point.revision)[0].withUnsafeBytes {
      buffer.receive($0)
    }
    return buffer.state == .following ? .same : ending == .diverged ? .different : .unknown
  }

  private func field(_ tag: UInt8, _ bytes: [UInt8]) -> [UInt8] {
    var writer = ByteWriter()
    writer.prefixed(bytes)
    return [tag << 3 | 2] + writer.bytes
  }

  private func field(_ tag: UInt8, number: UInt64) -> [UInt8] {
    var writer = ByteWriter()
    writer.varint(number)
    return [tag << 3] + writer.bytes
  }
}
