#if canImport(Glibc)
  import Glibc
#endif

/// What is done to the leader.
package enum Fault: String, Codable, Sendable, CaseIterable {
  /// Gone at once; the kernel closes its connections.
  case kill
  /// Frozen: its connections stay open, but it does not respond.
  case stop
  /// Asked to end, as a restart or an update does.
  case term

  var signal: Int32 {
    switch self {
    case .kill: SIGKILL
    case .stop: SIGSTOP
    case .term: SIGTERM
    }
  }

  var title: String {
    switch self {
    case .kill: "kill -9"
    case .stop: "SIGSTOP"
    case .term: "SIGTERM"
    }
  }
}
