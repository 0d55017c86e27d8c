import Host

/// Which of a member's scheduled snapshots precede the last restore.
///
/// A restore gives the cluster a new ID, but need not raise the revision, and a snapshot has no cluster ID. So a member
/// that finds itself under a new ID lists the snapshots that are ahead of it, before it saves another. A cluster that was never
/// restored has no such record.
package struct SnapshotHistory: Equatable, Sendable {
  /// That of the present history.
  package var clusterID: UInt64
  /// The names of the files that have writes of an earlier one.
  package var superseded: [String]

  /// Whether the record is out of date. A member that has lost its data starts under `initialID`, which no restore
  /// gives. That ends no history, since its snapshots are then the way back.
  static func hasEnded(_ last: SnapshotHistory?, clusterID: UInt64, initialID: UInt64) -> Bool {
    clusterID != initialID && clusterID != last?.clusterID
  }

  /// `revision` is from a linearizable read, so the snapshots above it have writes that the cluster has given up. Those
  /// below may well be of this history, as at the first start of a release that keeps the record. They need no mark,
  /// because the next snapshot outranks them.
  static func next(
    after last: SnapshotHistory?, clusterID: UInt64, revision: Int64, snapshots: [SnapshotRetention.Snapshot]
  ) -> SnapshotHistory {
    let superseded = snapshots.filter { $0.revision > revision || last?.superseded.contains($0.name) == true }
    return SnapshotHistory(clusterID: clusterID, superseded: superseded.map(\.name).sorted())
  }

  /// The cluster ID in hexadecimal, and then a name on each line.
  var encoded: [UInt8] {
    Array(([String(clusterID, radix: 16)] + superseded).map { $0 + "\n" }.joined().utf8)
  }

  static func parse(_ bytes: [UInt8]) -> SnapshotHistory? {
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    guard let clusterID = lines.first.flatMap({ UInt64($0, radix: 16) }) else { return nil }
    return SnapshotHistory(clusterID: clusterID, superseded: Array(lines.dropFirst()))
  }

  static func path(in directory: String, member: String) -> String { "\(directory)/.\(member).history" }

  package static func read(in directory: String, member: String) -> SnapshotHistory? {
    (try? SmallFile.read(path(in: directory, member: member))).flatMap(parse)
  }
}
