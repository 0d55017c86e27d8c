internal import Backup
internal import EtcdAPI
internal import FoundationEssentials
internal import Host
internal import Keyspace
internal import SwiftProtobuf

/// Applies archived events to a keyspace, with their own revisions and versions. It compacts as it goes, because the
/// history of many hours could exceed the store's quota.
struct ChangeReplay {
  /// In seconds, for a lease that had ended before the archiver asked, and for one about which it could not ask.
  private static let endedLeaseTTL: Int64 = 10
  private static let unknownLeaseTTL: Int64 = 3600

  let store: VersionStore
  /// The leases that the replay has created, with whether their time to live is a guess.
  private var granted: [LeaseID: Bool] = [:]

  init(store: VersionStore) { self.store = store }

  /// Skips the revisions that the keyspace has. If it throws, the keyspace must be discarded.
  mutating func apply(_ segment: ChangeSegment, through last: Int64) throws {
    let start = store.position.revision
    guard last > start else { return }
    let events = try Etcdserverpb_WatchResponse(serializedBytes: segment.responses).events
    let fits = try store.write { writer throws(KeyspaceError) in
      var revision = Revision(main: start)
      var detached: Set<LeaseID> = []
      for event in events where event.kv.modRevision > start && event.kv.modRevision <= last {
        let (pair, isDeletion) = (event.kv, event.type == .delete)
        revision =
          pair.modRevision == revision.main
          ? Revision(main: revision.main, sub: revision.sub + 1) : Revision(main: revision.main + 1)
        let key = Array(pair.key)
        guard !key.isEmpty, pair.modRevision == revision.main else { return false }
        let before = try writer.version(of: key, at: revision.main)
        let expected = ((before?.version ?? 0) + 1, before?.createRevision ?? revision.main)
        guard isDeletion ? before != nil : (pair.version, pair.createRevision) == expected else {
          return false
        }
        if pair.lease != 0 { try grant(pair.lease, ttl: segment.leases[pair.lease], in: &writer) }
        if let lease = before?.lease, lease != pair.lease, granted[lease] != nil { detached.insert(lease) }
        let info = VersionInfo(
          key: key, revision: revision, createRevision: pair.createRevision, version: pair.version,
          lease: pair.lease,
          valueLength: pair.value.count, isDeletion: isDeletion)
        try writer.append(info, value: Array(pair.value), replacing: before)
      }
      // A watch shows the end of a lease only as the deletion of its keys.
      for lease in detached where try writer.keys(of: lease).isEmpty {
        try writer.removeLease(lease)
        granted[lease] = nil
      }
      var position = writer.position
      (position.revision, position.compactRevision) = (revision.main, revision.main)
      writer.setPosition(position)
      return revision.main == last
    }
    guard fits else { throw CommandFailure("its changes do not follow from revision \(start)") }
    if store.wantsCheckpoint { try checkpoint() }
  }

  func save(to path: String) throws -> SnapshotStatus {
    try checkpoint()
    return try MemberExport.write(store, to: path)
  }

  private mutating func grant(_ id: LeaseID, ttl: Int64?, in writer: inout StoreWriter) throws(KeyspaceError)
  {
    let isKnown = try writer.lease(id) != nil
    guard !isKnown || granted[id] == true else { return }
    let seconds = ttl.map { $0 > 0 ? min($0, Apply.maxLeaseTTL) : Self.endedLeaseTTL } ?? Self.unknownLeaseTTL
    try writer.setLease(StoredLease(id: id, ttl: seconds, remaining: 0))
    granted[id] = ttl == nil
  }

  private func checkpoint() throws {
    _ = try store.checkpoint()
    while try store.compactStep(maxRevisions: 1 << 16) {}
  }
}
