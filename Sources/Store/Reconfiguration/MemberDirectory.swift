package import MemberTable
package import Raft
package import StoreConfiguration

/// The members that one member knows of, and where to reach them. They come from the member table. While that is
/// empty, they come from the restore that wrote the data directory, or else from the configuration.
package struct MemberDirectory: Sendable {
  /// One line of `member list`.
  package struct Listing: Hashable, Sendable {
    /// The ID of a data directory in the record's slot.
    package var id: MemberID
    package var record: MemberRecord
    package var isLearner: Bool
  }

  package let table: MemberTable
  /// Configured members come first, in the configuration's order.
  package let records: [MemberRecord]
  private let configuration: ClusterConfiguration
  private let own: MemberConfiguration

  /// `ownSlot` is the initial ID of the slot that this member's data directory holds.
  package init(
    table: MemberTable, configuration: ClusterConfiguration, own: MemberConfiguration, ownSlot: MemberID,
    restored: [MemberRecord] = []
  ) {
    self.table = table
    self.configuration = configuration
    self.own = own
    guard table.isEmpty else {
      func place(_ record: MemberRecord) -> (Int, UInt64) {
        (configuration.members.firstIndex { $0.name == record.name } ?? .max, record.id)
      }
      records = table.members.sorted { place($0) < place($1) }
      return
    }
    if configuration.isOnlyInitial, !restored.isEmpty {
      records = restored.sorted { $0.name < $1.name }.map { record in
        var record = record
        if record.holds(ownSlot) {
          record.name = own.name
          record.clientURLs = own.clientURLs.map(\.description)
        }
        return record
      }
      return
    }
    records = configuration.members.map { member in
      MemberRecord(
        id: member.name == own.name ? ownSlot.rawValue : configuration.memberID(of: member),
        name: member.name, peerURLs: member.peerURLs.map(\.description),
        clientURLs: member.clientURLs.map(\.description), isInitial: true)
    }
  }

  /// The members to keep connections to. Those that are leaving may still have to vote.
  package var reachable: [MemberRecord] { records + table.leaving }

  package func record(holding id: MemberID) -> MemberRecord? {
    reachable.first { $0.holds(id) }
  }

  package func name(of id: MemberID) -> String {
    record(holding: id).flatMap { $0.name.isEmpty ? nil : $0.name } ?? "\(id)"
  }

  /// Returns the URLs to try for a member, in order. Those of the configuration and those that the member
  /// announced let members find each other after they have moved, when no quorum exists to change the table.
  package func targets(of id: MemberID, announced: [String]) -> [MemberURL] {
    let record = record(holding: id)
    let configured = configuration.isOnlyInitial ? nil : record.flatMap(configured)
    let all =
      (record?.peerURLs ?? []).compactMap { MemberURL($0) } + (configured?.peerURLs ?? [])
      + announced.compactMap { MemberURL($0) }
    // A member that insists on TLS must not fall back to a stale plain URL.
    let requiresTLS =
      own.listenPeerURLs.allSatisfy(\.usesTLS) && configuration.tls.peer?.isOptional != true
      && all.contains(where: \.usesTLS)
    var seen: Set<MemberURL> = []
    return all.filter { ($0.usesTLS || !requiresTLS) && seen.insert($0).inserted }
  }

  /// The election priorities of the configuration, by slot.
  package var priorities: [MemberID: Int] {
    var priorities: [MemberID: Int] = [:]
    for record in records {
      guard let priority = configured(record)?.priority, priority != 0 else { continue }
      priorities[MemberID(record.id)] = priority
    }
    return priorities
  }

  /// Lists the members under a committed membership. While a data directory is being replaced, both are listed,
  /// and the new one is a learner until the joint membership is left.
  package func listing(under membership: Membership, myself: MemberID) -> [Listing] {
    let voters = membership.isJoint ? membership.outgoing : membership.voters
    return records.flatMap { record in
      let inSlot = membership.all.filter(record.holds)
      var holders = inSlot.filter { !$0.isPlaceholder }
      if holders.isEmpty, record.holds(myself) { holders = [myself] }
      if inSlot.isEmpty, holders.isEmpty, membership == .none || !table.isEmpty {
        holders = [MemberID(record.id)]
      }
      return holders.map { id in
        // The first directory of an added member shows what was asked for, as in etcd.
        let isFirst = !record.isInitial && id.rawValue == record.id
        let isCatchingUp = !isFirst && membership.contains(id) && !voters.contains(id)
        return Listing(id: id, record: record, isLearner: record.isLearner || isCatchingUp)
      }
    }
  }

  private func configured(_ record: MemberRecord) -> MemberConfiguration? {
    configuration.members.first { $0.name == record.name }
  }
}

extension MemberRecord {
  /// Whether `id` belongs to this member's slot.
  package func holds(_ id: MemberID) -> Bool { MemberTable.isSameSlot(self.id, id.rawValue) }
}

extension MemberID {
  /// The learner that keeps this ID's slot in the membership while no directory holds it. A forced new cluster
  /// starts with one in every slot but the survivor's.
  package var placeholder: MemberID { MemberID(rawValue & MemberTable.slotMask) }

  package var isPlaceholder: Bool { self == placeholder }

  package func sharesSlot(with other: MemberID) -> Bool { placeholder == other.placeholder }
}
