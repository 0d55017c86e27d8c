internal import LeaseFencing
internal import Synchronization

/// For the fences in use, a revision of the Lease at which each was valid. It spares a write the decoding of
/// the Lease, and a read of the store while the cache lags behind a renewal. For a store without the Lease, the
/// revision is that of the `FenceRecord`.
///
/// Invariant: an entry may be stale, because the transaction compares the revision.
package final class FenceRevisions: Sendable {
  /// A cluster has a few elections. Beyond this all entries are dropped.
  private static let limit = 64

  private struct Key: Hashable {
    let fence: LeaseFence
    let store: Int
  }

  private let revisions = Mutex<[Key: Int64]>([:])

  package init() {}

  func revision(of fence: LeaseFence, in storage: any Storage) -> Int64? {
    let key = Key(fence: fence, store: storage.storeIndex)
    return revisions.withLock { $0[key] }
  }

  /// Nil forgets the fence.
  func record(_ revision: Int64?, of fence: LeaseFence, in storage: any Storage) {
    let key = Key(fence: fence, store: storage.storeIndex)
    revisions.withLock { revisions in
      if revisions.count >= Self.limit { revisions = [:] }
      revisions[key] = revision
    }
  }
}
