import KubeObject

/// What one balancer tells another. A standby's request is its ping.
struct BalancerStatus: Equatable, Sendable {
  enum Condition: UInt8, Sendable {
    /// It holds the address, and reaches a ready API server.
    case serving
    /// It is a standby, or a holder that lacks an API server.
    case notServing
    /// It asks the others to take the address.
    case leaving
  }

  static let maxPeers = 16

  var isRequest = false
  /// The revision of the newest record that the sender has read.
  var revision: Int64
  var condition: Condition
  /// The time since a standby has last heard the holder.
  var holderSilence: Duration?
  /// The other balancers that the sender knows.
  var peers: [IPAddress] = []
}
