internal import Raft
internal import Synchronization

/// This member's ID and its cluster's, as other threads see them. They change only before the member takes
/// part in anything: when its peers say that a new data directory needs an ID of its own, or that the cluster
/// was recovered.
final class OwnID: Sendable {
  private let raw: Atomic<UInt64>
  private let rawCluster: Atomic<UInt64>

  init(_ id: MemberID, cluster: UInt64) {
    raw = Atomic(id.rawValue)
    rawCluster = Atomic(cluster)
  }

  var value: MemberID {
    get { MemberID(raw.load(ordering: .acquiring)) }
    set { raw.store(newValue.rawValue, ordering: .releasing) }
  }

  var cluster: UInt64 {
    get { rawCluster.load(ordering: .acquiring) }
    set { rawCluster.store(newValue, ordering: .releasing) }
  }
}
