internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeStorage
package import LeaseFencing

/// Makes the writes of one request depend on the Lease of its sender.
///
/// The store compares revisions and cannot look into a Lease. So the transaction requires a revision at which
/// the Lease was seen to be in the sender's term. That also fails after a mere renewal, and only a read of the
/// store tells the two apart. In a store that does not hold the Lease, a `FenceRecord` takes its place.
package final class WriteFence: Sendable {
  /// An attempt fails only if a renewal falls between its read and its transaction.
  private static let maxAttempts = 8

  package let fence: LeaseFence
  private let key: String
  private let leases: Registry
  private let known: FenceRevisions

  /// - key: that of the Lease in the storage of `leases`.
  package init(_ fence: LeaseFence, key: String, leases: Registry, known: FenceRevisions) {
    self.fence = fence
    self.key = key
    self.leases = leases
    self.known = known
  }

  /// Throws 412 if the term is over, and 503 if the Lease is renewed faster than a write can commit.
  func commit(_ write: StoreWrite, to storage: any Storage) async throws(APIStatus) -> WriteOutcome {
    guard storage.storeIndex == leases.storage.storeIndex else {
      return try await commitUnderRecord(write, to: storage)
    }
    var likely = try await likelyRevision()
    for _ in 0..<Self.maxAttempts {
      let revision: Int64
      if let guess = likely.take() { revision = guess } else { revision = try await currentRevision() }
      try RequestWork.checkNotEnded()
      let condition = WriteCondition(key: Array(key.utf8), modRevision: revision)
      if let outcome = try await storage.commit(write, if: condition) { return outcome }
    }
    throw exhaustion
  }

  private func commitUnderRecord(
    _ write: StoreWrite, to storage: any Storage
  ) async throws(APIStatus) -> WriteOutcome {
    let record = FenceRecord(fence, leaseKey: key, prefix: leases.codec.served.storagePrefix)
    // The record names the old term until a successor writes, so the cache must also show the Lease in that term.
    var likely: Int64?
    if try await leases.storage.cached(key) != nil, try await likelyRevision() != nil {
      likely = known.revision(of: fence, in: storage)
    }
    for _ in 0..<Self.maxAttempts {
      if likely == nil {
        likely = try await record.establish(in: storage) { () throws(APIStatus) in
          _ = try await currentRevision()
        }
        known.record(likely, of: fence, in: storage)
      }
      guard let revision = likely.take() else { continue }
      try RequestWork.checkNotEnded()
      let condition = WriteCondition(key: Array(record.key.utf8), modRevision: revision)
      if let outcome = try await storage.commit(write, if: condition) { return outcome }
    }
    throw exhaustion
  }

  private var exhaustion: APIStatus {
    .serviceUnavailable(
      "the Lease \(fence.lease) changed during each of \(Self.maxAttempts) attempts at the write; "
        + "try again, or renew it less often", retryAfter: 1)
  }

  /// Returns nil if the store must be asked. A cache never refuses a write, since it may not show a new leader.
  private func likelyRevision() async throws(APIStatus) -> Int64? {
    let remembered = known.revision(of: fence, in: leases.storage)
    guard let cached = try await leases.storage.cached(key), cached.modRevision > (remembered ?? 0) else {
      return remembered
    }
    return validRevision(of: cached)
  }

  private func currentRevision() async throws(APIStatus) -> Int64 {
    let stored = try await leases.storage.get(key)
    guard let revision = validRevision(of: stored) else { throw fence.refusal }
    return revision
  }

  private func validRevision(of stored: StoredObject?) -> Int64? {
    var revision: Int64?
    if let stored, let lease = try? leases.codec.decode(stored, key: key), LeaseFence(of: lease) == fence {
      revision = stored.modRevision
    }
    known.record(revision, of: fence, in: leases.storage)
    return revision
  }
}
