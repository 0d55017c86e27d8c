/// How a master is taken away.
package enum MachineFault: String, Codable, Sendable, CaseIterable {
  /// SIGKILL. The kernel closes its connections.
  case kill
  /// SIGSTOP. Its connections stay open and silent, as after a power loss.
  case stop
  /// Its processes run on, and their packets to and from all others are dropped.
  case partition

  var title: String {
    switch self {
    case .kill: "kill -9"
    case .stop: "SIGSTOP"
    case .partition: "partition"
    }
  }
}
