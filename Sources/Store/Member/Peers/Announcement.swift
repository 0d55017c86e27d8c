internal import Bytes
package import Keyspace
internal import MemberTable
package import Raft

/// What a member tells its peers about itself in protocol 4: when a connection opens, and whenever it changes.
package struct Announcement: Hashable, Sendable {
  private static let maxURLs = 16

  /// The highest level that the sender understands. It is `.v1` until its data directory is admitted.
  package var level: FeatureLevel
  /// The initial ID of the sender's slot.
  package var slot: MemberID
  package var peerURLs: [String]
  /// The index of a member table that lists the sender, or 0 if it knows none. A downgraded cluster has no table, so
  /// with `hasRunPreviousRelease` it is the sender's applied index. Releases up to 0.5.0 send 0 there.
  package var tableIndex: LogIndex
  /// See `DowngradeMarker`.
  package var hasRunPreviousRelease = false
  /// If the sender leads, the learners that may be promoted.
  package var caughtUp: [MemberID] = []

  package init(level: FeatureLevel, slot: MemberID, peerURLs: [String], tableIndex: LogIndex) {
    self.level = level
    self.slot = slot
    self.peerURLs = Array(peerURLs.prefix(Self.maxURLs))
    self.tableIndex = tableIndex
  }

  /// Returns whether the previous release has run on the sender during the downgrade that was applied by `index`. A
  /// sender that has applied less may be speaking of an earlier downgrade.
  func hasRunPreviousRelease(since index: LogIndex) -> Bool {
    hasRunPreviousRelease && (tableIndex >= index || tableIndex == 0)
  }

  init(from reader: inout ByteReader) throws(ByteReaderError) {
    // A later release understands all that this one does.
    let raw = min(try reader.fixed(UInt8.self), FeatureLevel.latest.rawValue)
    guard let level = FeatureLevel(rawValue: raw) else { throw .invalid("feature level") }
    self.init(level: level, slot: MemberID(try reader.fixed()), peerURLs: [], tableIndex: try reader.fixed())
    for _ in 0..<(try reader.count(limit: Self.maxURLs)) {
      peerURLs.append(String(decoding: try reader.raw(try reader.count(limit: 4096)), as: UTF8.self))
    }
    hasRunPreviousRelease = try reader.flag()
    for _ in 0..<(try reader.count(limit: 2 * MemberTable.maxMembers)) {
      caughtUp.append(MemberID(try reader.fixed()))
    }
  }

  func encode(into writer: inout ByteWriter) {
    writer.fixed(level.rawValue)
    writer.fixed(slot.rawValue)
    writer.fixed(tableIndex)
    writer.varint(UInt64(peerURLs.count))
    for url in peerURLs { writer.prefixed(url.utf8) }
    writer.flag(hasRunPreviousRelease)
    writer.varint(UInt64(caughtUp.count))
    for learner in caughtUp { writer.fixed(learner.rawValue) }
  }
}
