import ClusterControl

enum ProcessAction: String, Encodable {
  case kill, pause, resume
  /// This also starts a process that is stopped.
  case restart
}

enum LoadAction: String {
  case start, stop
}

/// What the page's buttons act on, as it is sent in JSON.
struct ControlView: Encodable {
  struct Process: Encodable {
    enum State: String, Encodable {
      case running, paused, restarting, stopped

      func actions(canPause: Bool) -> [ProcessAction] {
        switch self {
        case .running: canPause ? [.kill, .pause, .restart] : [.kill, .restart]
        case .paused: [.kill, .resume, .restart]
        case .restarting: [.kill]
        case .stopped: [.restart]
        }
      }
    }

    var name: String
    var kind: ProcessList.Kind
    var state: State
    var actions: [ProcessAction]
    var problem: String?
    var firstNode: Int?
    var lastNode: Int?
  }

  struct Load: Encodable {
    var isRunning: Bool
    var rate: Int
    var prefix: String
    var writes: Int
    var errors: Int
    /// In Unix milliseconds.
    var endsAt: Int64?
    var problem: String?
  }

  var processes: [Process]
  var load: Load
}
