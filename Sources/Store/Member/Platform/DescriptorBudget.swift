internal import Host
internal import Sockets

/// How a member divides its file descriptors. Each listener has a share of its own, so that connections to one
/// port can starve neither the other ports nor the log: a member that cannot open a segment must stop.
package struct DescriptorBudget: Hashable, Sendable {
  /// Log segments, the keyspace, snapshots, event loops and outgoing connections.
  package let reserved: Int
  package let peerConnections: Int
  package let metricsConnections: Int
  package let clientConnections: Int

  /// The budget for the limit of this process.
  package static var current: DescriptorBudget { DescriptorBudget(limit: FileLimit.current) }

  package init(limit: Int) {
    reserved = min(max(limit / 4, 64), 4096)
    peerConnections = min(max(limit / 16, 16), 128)
    metricsConnections = min(max(limit / 32, 8), 256)
    let left = limit - reserved - peerConnections - metricsConnections - 3 * ConnectionLimit.overshoot
    // The upper bound is for memory: hard limits of a million or a billion are common.
    clientConnections = min(max(left, 8), 65_536)
  }
}
