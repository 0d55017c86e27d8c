import ClusterControl
import Host

/// The row of a server other than a member in the live view.
struct ServerRow {
  var name: String
  /// For a node, which has no address, what runs there.
  var address: String
  var process: ServerProcess.State
  var isReady: Bool
  var sample: APIServerSample?
  var readyState = "ready"

  var hasExited: Bool { if case .ended = process { true } else { false } }
  var isHealthy: Bool { if case .running = process { isReady } else { false } }

  var state: String {
    switch process {
    case .notStarted: "starting"
    case .running: isReady ? readyState : "not ready"
    case .paused: "paused"
    case .ended(.signal(let signal)): "killed (\(signal))"
    case .ended(.code(let code)): "exited (\(code))"
    case .ended(nil): "exited"
    }
  }
}
