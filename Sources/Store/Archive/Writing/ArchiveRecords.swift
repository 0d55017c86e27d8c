package import BackupFile
internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import PKI
internal import SwiftProtobuf
internal import Timing

/// The archivers' keys in the store.
package struct ArchiveRecords: Sendable {
  /// The active archiver's lease holds it.
  package static let holderKey = "/tern/archive/holder"
  package static let lineageKey = ArchiveLineage.key

  let client: EtcdClient
  /// A wait reads its key again after this time.
  private var recheckInterval = Duration.seconds(60)

  package init(_ client: EtcdClient) { self.client = client }

  init(_ client: EtcdClient, policy: ArchivePolicy) {
    self.client = client
    recheckInterval = min(recheckInterval, policy.flush * 20)
  }

  package func status() async throws -> ArchiveStatus? {
    try await read(ArchiveStatus.key).kvs.first.map { ArchiveStatus(parsing: Array($0.value)) }
  }

  /// The read is linearizable.
  func read(_ key: String) async throws -> Etcdserverpb_RangeResponse {
    try await client.range(.with { $0.key = Data(key.utf8) })
  }

  /// Reads the holder and the lineage, whose keys are neighbors, at one revision.
  func observation(for lease: Int64) async throws -> (clusterID: UInt64, store: TermState.Observation) {
    let (holder, lineage) = (Data(Self.holderKey.utf8), Data(Self.lineageKey.utf8))
    let response = try await client.range(.with { ($0.key, $0.rangeEnd) = (holder, lineage + [0]) })
    let store = TermState.Observation(
      revision: response.header.revision, isHolder: response.kvs.first { $0.key == holder }?.lease == lease,
      lineage: response.kvs.first { $0.key == lineage }.flatMap { ArchiveLineage.parse(Array($0.value)) })
    return (response.header.clusterID, store)
  }

  /// Returns when no archiver is active.
  func waitForVacancy() async throws { try await wait(for: Self.holderKey) { $0 == nil } }

  /// Returns when the key's `modRevision` is another. That of a missing key is nil.
  package func waitForChange(of key: String, from revision: Int64?) async throws {
    try await wait(for: key) { $0?.modRevision != revision }
  }

  /// Waits until no archiver is active, since that could report again, and deletes the status. Returns false, and
  /// deletes nothing, as soon as `key` exists.
  package func deleteStatus(unlessPresent key: String) async throws -> Bool {
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask { try await waitForVacancy() }
      group.addTask { try await waitForChange(of: key, from: nil) }
      defer { group.cancelAll() }
      try await group.next()
    }
    var request = Etcdserverpb_TxnRequest()
    request.compare = [.with { ($0.key, $0.target, $0.modRevision) = (Data(key.utf8), .mod, 0) }]
    request.success = [.with { $0.requestDeleteRange.key = Data(ArchiveStatus.key.utf8) }]
    return try await client.txn(request).succeeded
  }

  /// Watches the key, which is nil if it is missing, until it meets the condition.
  func wait(for key: String, until condition: (Mvccpb_KeyValue?) -> Bool) async throws {
    while true {
      let response = try await read(key)
      if condition(response.kvs.first) { return }
      // The watch of a store that was restored to a lower revision would stay silent.
      try? await withTimeout(recheckInterval, throwing: CancellationError()) {
        var options = WatchOptions(key: Data(key.utf8))
        options.startRevision = response.header.revision &+ 1
        for await case .events in client.watch(options) { return }
        // The store has ended the watch, and may refuse the next one too.
        try await Task.sleep(for: .seconds(1))
      }
      try Task.checkCancellation()
    }
  }

  /// Begins a timeline if the store has none, has been restored, or is still on the one that is `abandoned`.
  func lineage(abandoning abandoned: Int64? = nil) async throws -> ArchiveLineage {
    while true {
      let response = try await read(Self.lineageKey)
      let (stored, clusterID) = (response.kvs.first, response.header.clusterID)
      let known = stored.flatMap { ArchiveLineage.parse(Array($0.value)) }
      if let known, known.clusterID == clusterID, known.timeline != abandoned { return known }
      let parent = known ?? ArchiveLineage(origin: SecureRandom.uuid(), clusterID: clusterID, timeline: 0)
      let branched = parent.branched(clusterID: clusterID, at: .now(), random: .random(in: 0 ... .max))
      _ = try await client.put(
        Data(Self.lineageKey.utf8), Data(branched.encoded),
        ifUnchangedSince: stored?.modRevision ?? 0)
    }
  }

  func hash(at revision: Int64) async throws -> SegmentProvenance.StoreHash {
    let response: Etcdserverpb_HashKVResponse = try await client.unary(
      RPC.Maintenance.hashKV, Etcdserverpb_HashKVRequest.with { $0.revision = revision }, kind: .read)
    return .init(revision: revision, compactRevision: response.compactRevision, value: response.hash)
  }

  /// A text that changes with the users, the roles, and whether authentication is on.
  func authState() async throws -> String {
    let status: Etcdserverpb_AuthStatusResponse = try await client.unary(
      RPC.Auth.authStatus, Etcdserverpb_AuthStatusRequest(), kind: .read)
    return "\(status.enabled)/\(status.authRevision)"
  }

  /// Returns the granted times to live, of those about which the store responds. That of an ended lease is 0.
  func timesToLive(of leases: Set<Int64>) async -> [Int64: Int64] {
    await withTaskGroup(of: (id: Int64, ttl: Int64?).self) { group in
      var (waiting, found) = (Array(leases), [Int64: Int64]())
      for _ in 0..<min(waiting.count, 64) {
        group.addTask { [id = waiting.removeLast()] in (id, try? await client.leaseTimeToLive(id).grantedTtl)
        }
      }
      for await (id, ttl) in group {
        found[id] = ttl
        guard ttl != nil, let next = waiting.popLast() else { continue }
        group.addTask { (next, try? await client.leaseTimeToLive(next).grantedTtl) }
      }
      return found
    }
  }
}
