internal import Bytes
internal import Logging
internal import MemberTable
internal import Raft

/// The data directories on whose votes a member's log may rest.
///
/// A majority can start a restored cluster, or a new one under etcd's flags. If one of those members then gets a
/// new directory, it can start the cluster again with members that have never met the old one. Both logs have the
/// same cluster ID and may have the same terms, so Raft would take them for one. The two majorities share a
/// member, for which they know different incarnations, and that tells them apart.
package struct Lineage: Hashable, Sendable {
  static let splitAdvice: Logger.Message = """
    the cluster was started twice, and its members hold two different histories: a member was restored again or \
    lost its data, and then formed a majority with members that had never met it. The two sides ignore each \
    other, and nothing was changed. Stop all members and keep copies of their data. Then restart the member \
    whose data you want with --force-new-cluster, and let the others join with empty data directories. On a \
    master of `tern init`, run `tern recover` instead
    """

  /// A lineage travels as a report. Release 0.2.0 ignores reports that do not begin with 1.
  private static let reportType: UInt8 = 2
  private static let unknown: UInt64 = 0

  /// The sorted voters with which the member bootstraps the cluster, or has done so. Empty if it joined later.
  var founders: [MemberID]
  /// Whether the member has heard of anything that a leader wrote.
  var hasHistory: Bool
  /// The incarnations of the member table's initial members, or `unknown`. No entry ever changes them.
  private var listed: [MemberID: UInt64] = [:]
  /// The incarnations that the member itself has recorded, and its own.
  private var met: [MemberID: UInt64] = [:]

  init(founders: [MemberID], hasEntries: Bool, table: MemberTable, met: [MemberID: UInt64], isRestored: Bool)
  {
    self.founders = founders.sorted()
    hasHistory = hasEntries || !table.isEmpty
    for record in table.members where record.isInitial {
      listed[MemberID(record.id)] = record.incarnation ?? Self.unknown
    }
    // A restored directory votes without being admitted, so it matters even if it came after the table. Any other
    // that comes so late is admitted once at most, and a record of it may describe one that never was.
    if hasHistory, table.isEmpty || isRestored { self.met = met }
  }

  /// Whether the two logs must not be mixed. The relation is symmetric.
  func conflicts(with other: Lineage) -> Bool {
    let theirs = other.incarnations
    return listed.contains { other.listed[$0.key, default: $0.value] != $0.value }
      || incarnations.contains { theirs[$0.key, default: $0.value] != $0.value }
  }

  /// Whether this new member and its connected `peers` are a majority of one initial cluster that has never had a
  /// leader, as far as they know. An element is nil if that peer has sent no lineage.
  func isNewMajority(with peers: [Lineage?]) -> Bool {
    !hasHistory && peers.count >= founders.count / 2
      && peers.allSatisfy { $0?.hasHistory == false && $0?.founders == founders }
  }

  /// Whether the member's cluster is running, and was bootstrapped with other members than `voters`.
  func contradicts(initialVoters voters: [MemberID]) -> Bool {
    hasHistory && !founders.isEmpty && founders != voters.sorted()
  }

  private var incarnations: [MemberID: UInt64] {
    met.merging(listed.filter { $0.value != Self.unknown }) { _, inTable in inTable }
  }

  var report: [UInt8] {
    var writer = ByteWriter()
    writer.fixed(Self.reportType)
    writer.flag(hasHistory)
    writer.varint(UInt64(founders.count))
    for founder in founders { writer.fixed(founder.rawValue) }
    for records in [listed, met] {
      writer.varint(UInt64(records.count))
      for (id, incarnation) in records.sorted(by: { $0.key < $1.key }) {
        writer.fixed(id.rawValue)
        writer.fixed(incarnation)
      }
    }
    return writer.bytes
  }

  /// Ignores further bytes, which a later release may add.
  init(report: [UInt8]) throws(ByteReaderError) {
    var reader = ByteReader(report)
    guard try reader.fixed(UInt8.self) == Self.reportType else { throw .invalid("not a lineage") }
    hasHistory = try reader.flag()
    founders = []
    for _ in 0..<(try reader.count(limit: MemberTable.maxMembers)) {
      founders.append(MemberID(try reader.fixed()))
    }
    listed = try Self.records(from: &reader)
    met = try Self.records(from: &reader)
  }

  private static func records(from reader: inout ByteReader) throws(ByteReaderError) -> [MemberID: UInt64] {
    var records: [MemberID: UInt64] = [:]
    for _ in 0..<(try reader.count(limit: MemberTable.maxMembers)) {
      let id = MemberID(try reader.fixed())
      records[id] = try reader.fixed(UInt64.self)
    }
    return records
  }
}
