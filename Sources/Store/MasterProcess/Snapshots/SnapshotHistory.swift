import Host

/// Which of a member's scheduled snapshots precede the last restore.
///
/// A restore gives the cluster a new ID, but need not raise the revision, and a snapshot has no cluster ID. So a member
/// that finds itself under a new ID lists the snapshots that it has, before it saves another. A cluster that was never
/// restored has no such record.
package struct SnapshotHistory: Equatable, Sendable {
  /// That of the present history.
  package var clusterID: UInt64
  /// The names of the files of all earlier ones.
  package var superseded: [String]

  /// Returns nil if `last` still holds. A member that has lost its data starts under `initialID`, which no restore
  /// gives. That ends no history, since its snapshots are then the way back.
  static func next(after last: SnapshotHistory?, clusterID: UInt64, initialID: UInt64, snapshots: [String])
    -> SnapshotHistory?
  {
    guard clusterID != initialID, clusterID != last?.clusterID else { return nil }
    return SnapshotHistory(clusterID: clusterID, superseded: snapshots.sorted())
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
