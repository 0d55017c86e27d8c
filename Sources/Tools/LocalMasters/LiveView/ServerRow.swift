package import ClusterControl
import Host

/// The row of a server other than a member in the live view.
package struct ServerRow {
  /// What a server that takes requests says of its load.
  package struct Figures: Sendable {
    package var requestsPerSecond = 0.0
    package var watches = 0
    package var residentBytes: UInt64 = 0

    package init(requestsPerSecond: Double = 0, watches: Int = 0, residentBytes: UInt64 = 0) {
      self.requestsPerSecond = requestsPerSecond
      self.watches = watches
      self.residentBytes = residentBytes
    }
  }

  var name: String
  /// For a node, which has no address, what runs there.
  var address: String
  var process: ServerProcess.State
  var isReady: Bool
  var figures: Figures?
  package var readyState = "ready"

  package init(
    name: String, address: String, process: ServerProcess.State, isReady: Bool, figures: Figures? = nil
  ) {
    self.name = name
    self.address = address
    self.process = process
    self.isReady = isReady
    self.figures = figures
  }

  var hasExited: Bool { if case .ended = process { true } else { false } }
  var isHealthy: Bool { if case .running = process { isReady } else { false } }

  var state: String {
    switch process {
    case .notStarted: "starting"
    case .running: isReady ? readyState : "not ready"
    case .paused: "paused"
    case .ended(let termination): Self.state(after: termination)
    }
  }

  static func state(after termination: ServerProcess.Termination?) -> String {
    switch termination {
    case .signal(let signal): "killed (\(signal))"
    case .code(let code): "exited (\(code))"
    case nil: "exited"
    }
  }
}
