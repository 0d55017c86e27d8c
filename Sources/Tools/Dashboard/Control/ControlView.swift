import ClusterControl

enum ProcessAction: String, Encodable {
  case kill, pause, resume
  /// This also starts a process that is stopped.
  case restart
}

enum MachineAction: String {
  case takeAway = "take-away"
  case bringBack = "bring-back"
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

  /// A master's member, API server, scheduler and managers.
  struct Machine: Encodable {
    enum State: String, Encodable {
      case present, leaving
      /// None of its processes is running.
      case away
    }

    var name: String
    var processes: [String]
    var state: State
  }

  /// A machine that was taken away. Times are in Unix milliseconds.
  struct Outage: Encodable {
    var machine: String
    var takenAway: Int64
    /// When every writer had written again.
    var apiWrites: Int64?
    var problem: String?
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
  var machines: [Machine]
  /// The oldest comes first.
  var outages: [Outage]
  var nodeLoss: NodeLoss
  var load: Load
}
