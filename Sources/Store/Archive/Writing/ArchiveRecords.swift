package import BackupFile
internal import EtcdAPI
package import EtcdClient
internal import FoundationEssentials
internal import PKI
internal import SwiftProtobuf

/// The archivers' keys in the store.
package struct ArchiveRecords: Sendable {
  /// The active archiver's lease holds it.
  package static let holderKey = "/tern/archive/holder"
  package static let lineageKey = ArchiveLineage.key

  let client: EtcdClient

  package init(_ client: EtcdClient) { self.client = client }

  package func status() async throws -> ArchiveStatus? {
    try await read(ArchiveStatus.key).kvs.first.map { ArchiveStatus(parsing: Array($0.value)) }
  }

  /// The read is linearizable.
  func read(_ key: String) async throws -> Etcdserverpb_RangeResponse {
    try await client.range(.with { $0.key = Data(key.utf8) })
  }

  /// Writes only if `guardKey` was last changed at `revision`, which is 0 for a missing key. Returns the new revision.
  @discardableResult
  func put(_ key: String, _ value: [UInt8], lease: Int64 = 0, if guardKey: String, isAt revision: Int64)
    async throws -> Int64?
  {
    var request = Etcdserverpb_TxnRequest()
    request.compare = [.with { ($0.key, $0.target, $0.modRevision) = (Data(guardKey.utf8), .mod, revision) }]
    request.success = [
      .with { $0.requestPut = .with { ($0.key, $0.value, $0.lease) = (Data(key.utf8), Data(value), lease) } }
    ]
    let response = try await client.txn(request)
    return response.succeeded ? response.header.revision : nil
  }

  /// Begins a timeline if the store has none, has been restored, or is still on the one that is `abandoned`.
  func lineage(abandoning abandoned: Int64? = nil) async throws -> ArchiveLineage {
    while true {
      let response = try await read(Self.lineageKey)
      let (stored, clusterID) = (response.kvs.first, response.header.clusterID)
      let known = stored.flatMap { ArchiveLineage.parse(Array($0.value)) }
      if let known, known.clusterID == clusterID, known.timeline != abandoned { return known }
      let parent = known ?? ArchiveLineage(origin: SecureRandom.uuid(), clusterID: clusterID, timeline: 0)
      try await put(
        Self.lineageKey, parent.branched(clusterID: clusterID, at: .now()).encoded, if: Self.lineageKey,
        isAt: stored?.modRevision ?? 0)
    }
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
