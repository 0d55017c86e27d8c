import ClusterControl
import FailoverTest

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
    var name: String
    var kind: ProcessList.Kind
    var state: ServerState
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
    /// The acknowledged writes that were looked for again, and those of them that were missing.
    var checked: Int
    var lost: Int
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

extension ControlView.Load {
  init(_ status: WriteLoad.Status) {
    self.init(
      isRunning: status.isRunning, rate: WriteLoad.rate, prefix: WriteLoad.prefix,
      writes: status.acknowledged,
      errors: status.failed, checked: status.checked, lost: status.lost, endsAt: status.endsAt,
      problem: status.problem)
  }
}
