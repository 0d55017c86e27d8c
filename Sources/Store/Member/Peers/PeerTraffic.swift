package import MetricTypes
package import Raft
internal import Synchronization

/// What a member counts about each of its peers, for `/metrics`.
package final class PeerTraffic: Sendable {
  /// A connection looks these up once, and then counts without a lock.
  package final class Counters: Sendable {
    package let sentBytes = Counter()
    package let receivedBytes = Counter()
    /// Connections to the peer that could not be opened, or that broke.
    package let sendFailures = Counter()
    /// The buckets are etcd's: 0.1 ms, doubled 15 times.
    package let roundTrips = Histogram(boundsInNanoseconds: (0..<16).map { 100_000 << $0 })
  }

  private let peers = Mutex<[MemberID: Counters]>([:])

  package init() {}

  package subscript(peer: MemberID) -> Counters {
    peers.withLock { peers in
      if let known = peers[peer] { return known }
      let counters = Counters()
      peers[peer] = counters
      return counters
    }
  }
}
