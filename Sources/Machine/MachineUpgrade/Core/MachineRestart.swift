/// Follows one machine from the request to restart until it is back.
struct MachineRestart: Sendable {
  enum Action: Equatable {
    /// Write the restart request.
    case request
    /// The text says what is still missing.
    case wait(String)
    /// It is back. Remove the request.
    case finish
  }

  private enum State {
    case stopping
    /// The new process runs, so the old kubelet has ended, and any later renewal is the new one's.
    case starting(leaseRenewal: String?)
  }

  /// The start that is to end.
  let start: String
  private var state = State.stopping

  init(ending start: String) { self.start = start }

  mutating func next(_ machine: UpgradeFacts) -> Action {
    guard machine.report.start != start else {
      return machine.report.restartRequest == start ? .wait("tern.service has not started again") : .request
    }
    if case .stopping = state { state = .starting(leaseRenewal: machine.leaseRenewal) }
    if let problem = machine.healthProblem { return .wait(problem) }
    if case .starting(machine.leaseRenewal) = state {
      return .wait("its new kubelet has not renewed its Lease")
    }
    return .finish
  }
}
