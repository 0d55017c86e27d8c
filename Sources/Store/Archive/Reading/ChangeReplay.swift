internal import BackupFile
internal import Bytes
internal import EtcdAPI
internal import FoundationEssentials
internal import Host
internal import Keyspace
internal import Snapshots
internal import SwiftProtobuf

/// Applies archived events to a keyspace, with their own revisions and versions. It compacts as the store did, because
/// the store's hashes cover its history, and that of many hours could exceed the store's quota.
struct ChangeReplay {
  /// In seconds, for a lease that had ended before the archiver asked, and for one about which it could not ask.
  private static let endedLeaseTTL: Int64 = 10
  private static let unknownLeaseTTL: Int64 = 3600

  let store: VersionStore
  /// The leases that the replay has created, with whether their time to live is a guess.
  private var granted: [LeaseID: Bool] = [:]

  init(directory: String) throws { store = try VersionStore.open(directory: directory) }

  /// The digest is unknown if the keyspace's history does not go back to an anchor.
  func historyPoint() throws -> HistoryPoint {
    let (position, keyspace) = (store.position, Keyspace(store: store))
    let report = try PagedReader(store).version(of: Array(ArchiveStatus.key.utf8), at: position.revision)
    guard var next = report?.revision.main, next >= position.compactRevision else {
      return HistoryPoint(revision: position.revision)
    }
    var point = HistoryPoint(revision: next - 1)
    while next <= position.revision {
      let page = try keyspace.changes(
        from: next, through: position.revision, range: nil, wantsPrevious: false,
        maxBytes: ChangeBuffer.segmentBytes)
      for event in page.changes.lazy.flatMap(\.events) {
        event.keyValue.key.withUnsafeBytes { key in
          event.keyValue.value.withUnsafeBytes { value in
            _ = point.advance(
              over: ChangeEvent(
                revision: event.revision.main, isDeletion: event.kind == .delete, key: key, value: value,
                lease: event.keyValue.lease))
          }
        }
      }
      next = page.next
    }
    return point.revision == position.revision ? point : HistoryPoint(revision: position.revision)
  }

  func has(_ hash: SegmentProvenance.StoreHash) throws -> Bool {
    precondition(store.position.compactRevision == hash.compactRevision, "the hash covers another history")
    return try store.hashKV(at: hash.revision).hash == hash.value
  }

  /// Skips the revisions that the keyspace has. If it throws, the keyspace must be discarded.
  mutating func apply(_ segment: ChangeSegment, through last: Int64, compactingTo compactRevision: Int64)
    throws
  {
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
        try writer.append(info, value: SharedBytes(Array(pair.value)), replacing: before)
      }
      // A watch shows the end of a lease only as the deletion of its keys.
      for lease in detached where try writer.keys(of: lease).isEmpty {
        try writer.removeLease(lease)
        granted[lease] = nil
      }
      var position = writer.position
      (position.revision, position.compactRevision) = (revision.main, min(compactRevision, revision.main))
      writer.setPosition(position)
      return revision.main == last
    }
    guard fits else { throw CommandFailure("its changes do not follow from revision \(start)") }
    if store.wantsCheckpoint { try checkpoint() }
  }

  /// The snapshot has no history.
  func save(to path: String) throws -> SnapshotStatus {
    try store.write { writer in
      var position = writer.position
      position.compactRevision = position.revision
      writer.setPosition(position)
    }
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
