import ClusterControl
import Host

/// One server of `tern up` as the dashboard controls it. Other commands start and signal the same server, so
/// its state is read from the system before each use.
struct ControlledProcess {
  /// A server that takes longer to stop for a restart is killed.
  private static let stopTimeout = Duration.seconds(15)

  let entry: ProcessList.Entry
  private var process: ServerProcess
  /// This is set from a restart until the new process is created.
  private var stopDeadline: ContinuousClock.Instant?
  private var problem: String?

  init(_ entry: ProcessList.Entry) {
    self.entry = entry
    process = entry.process
  }

  private var isChild: Bool { process.process != nil && !process.isAdopted }

  /// Whether it was started here and does not hold its directory yet, so that `tern down` would miss it.
  var isStarting: Bool { isChild && DirectoryLock.holder(of: process.directory) != process.process }

  var view: ControlView.Process {
    let state: ControlView.Process.State =
      switch process.state {
      case _ where stopDeadline != nil: .restarting
      case .running: .running
      case .paused: .paused
      case .notStarted, .ended: .stopped
      }
    return ControlView.Process(
      name: entry.name, kind: entry.kind, state: state, actions: state.actions(canPause: entry.canPause),
      problem: state == .stopped ? problem : nil, firstNode: entry.nodes?.lowerBound,
      lastNode: entry.nodes?.upperBound)
  }

  mutating func refresh() {
    if process.reap(), case .code(let code)? = process.termination, code != 0 {
      problem = "exited with code \(code); see \(process.logFile)"
    }
    if process.observe() == .started { problem = nil }
  }

  mutating func perform(
    _ action: ProcessAction, at now: ContinuousClock.Instant, directory: DashboardDirectory
  ) throws(Refusal) {
    refresh()
    guard view.actions.contains(action) else {
      throw Refusal(
        409,
        action == .pause && !entry.canPause
          ? "\(entry.name) is a real node, which can be killed or restarted, but not paused."
          : "Cannot \(action.rawValue) \(entry.name), which is \(view.state.rawValue).")
    }
    if action == .kill || action == .restart, let id = process.process {
      // Without the record, `tern up` only takes the exit for a failure.
      try? directory.record(action == .kill ? .kill : .restart, of: id, name: entry.name)
    }
    switch action {
    case .kill:
      stopDeadline = nil
      process.kill()
    case .pause:
      process.pause()
    case .resume:
      process.resume()
    case .restart:
      stopDeadline = now + Self.stopTimeout
      process.terminate()
    }
  }

  /// Reaps a child that has exited, and carries a restart on.
  mutating func advance(at now: ContinuousClock.Instant, clusterArguments: [String]) {
    guard isChild || stopDeadline != nil else { return }
    let stopping = process.process
    refresh()
    guard let deadline = stopDeadline else { return }
    if let stopping, process.process == stopping {
      if now > deadline { process.kill() }
      return
    }
    stopDeadline = nil
    problem = nil
    // `tern up --restart` may have been faster.
    guard process.process == nil, !process.adopt() else { return }
    do {
      try process.checkAreFree(entry.addresses)
      try process.start(clusterArguments)
    } catch {
      problem = "failed to start: \(error)"
    }
  }
}
