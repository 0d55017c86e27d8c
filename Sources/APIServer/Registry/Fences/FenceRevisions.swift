internal import Fencing
internal import Synchronization

/// For the fences in use, a revision of the Lease at which each was valid. It spares a write the decoding of
/// the Lease, and a read of the store while the cache lags behind a renewal.
///
/// Invariant: an entry may be stale, because the transaction compares the revision.
package final class FenceRevisions: Sendable {
  /// A cluster has a few elections. Beyond this all entries are dropped.
  private static let limit = 64

  private let revisions = Mutex<[LeaseFence: Int64]>([:])

  package init() {}

  func revision(of fence: LeaseFence) -> Int64? { revisions.withLock { $0[fence] } }

  /// Nil forgets the fence.
  func record(_ revision: Int64?, of fence: LeaseFence) {
    revisions.withLock { revisions in
      if revisions.count >= Self.limit { revisions = [:] }
      revisions[fence] = revision
    }
  }
}
