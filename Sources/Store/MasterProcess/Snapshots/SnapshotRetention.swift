/// The names of one member's scheduled snapshots, `MEMBER-TIME-rREVISION.db`, and which of them to delete.
package struct SnapshotRetention: Sendable {
  package struct Snapshot: Comparable {
    package var name: String
    package var revision: Int64

    /// The time only orders those of one revision, because the clock may have been wrong.
    package static func < (left: Snapshot, right: Snapshot) -> Bool {
      (left.revision, left.name) < (right.revision, right.name)
    }
  }

  /// The time is in UTC. Each 0 stands for a digit.
  private static let timePattern = Array("00000000T000000.000Z".utf8)

  let member: String
  let keep: Int

  package init(member: String, keep: Int) { (self.member, self.keep) = (member, keep) }

  func name(time: String, revision: Int64) -> String {
    "\(member)-\(time)-r\(revision).db"
  }

  /// Returns nil for any file that is not a scheduled snapshot of this member.
  package func snapshot(named name: String) -> Snapshot? {
    guard name.hasPrefix(member + "-"), name.hasSuffix(".db") else { return nil }
    let parts = name.dropFirst(member.count + 1).dropLast(3).split(
      separator: "-", omittingEmptySubsequences: false)
    let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
    guard parts.count == 2, parts[1].first == "r", let revision = Int64(parts[1].dropFirst()),
      parts[0].utf8.map({ digits.contains($0) ? digits.lowerBound : $0 }) == Self.timePattern
    else { return nil }
    return Snapshot(name: name, revision: revision)
  }

  /// Returns the files to delete once `latest` is durable: those with the lowest revisions.
  ///
  /// Snapshots with a higher revision than `latest` are neither counted nor deleted. The cluster has then
  /// lost data or was restored to an earlier state, and they may be the only copy.
  func expired(among names: [String], latest: Snapshot) -> [String] {
    let older = names.compactMap(snapshot(named:)).filter { $0 != latest && $0.revision <= latest.revision }
    return older.sorted().dropLast(keep - 1).map(\.name)
  }
}
