internal import Keyspace
internal import MemberTable
internal import PlantedBugs
internal import Raft
internal import Reconfiguration
internal import StoreConfiguration

/// Decides the commands that members propose by themselves to keep the level and the member table up to date.
struct Housekeeping {
  /// A command that has had no effect for this many nanoseconds is proposed again.
  static let retryInterval: UInt64 = 900_000_000

  private var recent: [(command: Command, at: MonotonicTime)] = []
  private var hasPublishedPeerURLs = false

  /// Returns false if the same command was proposed so recently that it may still be on its way.
  mutating func mayPropose(_ command: Command, at now: MonotonicTime) -> Bool {
    recent.removeAll { now.nanoseconds &- $0.at.nanoseconds >= Self.retryInterval }
    guard !recent.contains(where: { $0.command == command }) else { return false }
    recent.append((command, now))
    return true
  }

  /// Returns whether a leader may raise the level. `announcements` has one element for each member that must
  /// agree, which is nil if that member is not connected or runs the previous release. `downgradeIndex` is that of
  /// `MemberView`.
  static func mayRaiseLevel(_ level: FeatureLevel, downgradeIndex: LogIndex?, announcements: [Announcement?])
    -> Bool
  {
    guard level < .latest else { return false }
    if let downgradeIndex,
      !announcements.contains(where: { $0?.hasRunPreviousRelease(since: downgradeIndex) == true })
    {
      return false
    }
    return announcements.allSatisfy { ($0?.level ?? .v1) >= .latest } || Planted.has(.levelRaisedEarly)
  }

  /// Returns whether the removal of `target` may raise the level without the members that are down. `connected` has
  /// the level of this member and of each connected one.
  static func mayRaiseLevel(
    toRemove target: MemberID, from membership: Membership, connected: [MemberID: FeatureLevel]
  ) -> Bool {
    membership.contains(target) && !connected.keys.contains(where: target.sharesSlot)
      && connected.values.allSatisfy { $0 >= .latest } && membership.hasQuorum { connected[$0] != nil }
  }

  /// Returns the first member table, or nil if the configuration lacks a slot of the membership.
  static func bootstrap(
    _ directory: MemberDirectory, _ membership: Membership, _ identity: DataIdentity
  ) -> MemberTableChange? {
    guard membership.all.allSatisfy({ directory.record(holding: $0) != nil }) else { return nil }
    var records = directory.records.filter { membership.all.contains(where: $0.holds) }
    for at in records.indices {
      let id = MemberID(records[at].id)
      records[at].incarnation = id == identity.memberID ? identity.incarnation : identity.knownPeers[id]
    }
    return ifValid(.bootstrap(records), in: MemberTable())
  }

  /// Returns the change that brings this member's own record up to date, if one is needed. Peer URLs follow the
  /// configuration only once after a start, so that a running member does not undo a `MemberUpdate`.
  mutating func publication(
    of own: MemberConfiguration, as id: MemberID, in table: MemberTable, includesPeerURLs: Bool
  ) -> MemberTableChange? {
    guard let record = table.member(holding: id.rawValue) else { return nil }
    let (clientURLs, peerURLs) = (own.clientURLs.map(\.description), own.peerURLs.map(\.description))
    if !includesPeerURLs || Set(record.peerURLs) == Set(peerURLs) { hasPublishedPeerURLs = true }
    // The change is invalid for as long as the table lists these URLs for another member that has moved.
    for urls in hasPublishedPeerURLs ? [] : [peerURLs, Self.interimURLs(of: own, record, in: table)] {
      let change = MemberTableChange.publish(
        id: record.id, name: own.name, clientURLs: clientURLs, peerURLs: urls)
      if Self.ifValid(change, in: table) != nil { return change }
    }
    guard record.name != own.name || record.clientURLs != clientURLs else { return nil }
    return Self.ifValid(
      .publish(id: record.id, name: own.name, clientURLs: clientURLs, peerURLs: nil), in: table)
  }

  /// Members that have swapped addresses would wait for each other for ever. So a member that has left a host, at which
  /// another now serves clients, frees its URLs for a placeholder. Peers still reach it where it has announced itself.
  /// The result is empty otherwise.
  private static func interimURLs(of own: MemberConfiguration, _ record: MemberRecord, in table: MemberTable)
    -> [String]
  {
    func hosts(_ urls: [String]) -> Set<String> { Set(urls.compactMap { MemberURL($0)?.address.host }) }
    let left = hosts(record.peerURLs).subtracting(own.peerURLs.map(\.address.host))
    let isWanted = table.members.contains {
      $0.id != record.id && !hosts($0.clientURLs).isDisjoint(with: left)
    }
    guard isWanted, let url = own.peerURLs.first else { return [] }
    let discardPort = 9
    return [MemberURL(Address(host: url.address.host, port: discardPort), usesTLS: url.usesTLS).description]
  }

  private static func ifValid(_ change: MemberTableChange, in table: MemberTable) -> MemberTableChange? {
    var table = table
    return (try? table.apply(change)) == nil ? nil : change
  }
}
