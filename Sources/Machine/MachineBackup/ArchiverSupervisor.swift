internal import Glibc
internal import Host
internal import Logging
internal import MachineState
internal import Supervision

/// Restarts the archiver when it fails or hangs, until it exits because the schedule has changed.
///
/// It has its own thread, because children of the roles' supervisor inherit a raised CPU priority. That supervisor
/// gets the signals, so this one finds an exit at its next check for heartbeats.
struct ArchiverSupervisor: Supervisor {
  enum Component: String { case archiver }

  var children: ChildProcesses<Component>
  private let logger: Logger
  private var isFinished = false

  init(on machine: Machine) {
    logger = machine.logger
    children = ChildProcesses(
      [.archiver], signals: -1, runDirectory: machine.layout.runDirectory, logger: logger)
  }

  var nextInspection: Duration? { Clocks.uptime + Heartbeat.interval }

  mutating func start(_ component: Component) {
    var options = ChildOptions()
    options.hangTimeout = ChildOptions.usualHangTimeout
    children.start(component, arguments: ["backup", "--for-process=\(getpid())"], options: options)
  }

  mutating func handle(_ exit: ChildProcesses<Component>.Exit) {
    isFinished = exit.termination == .code(0)
    if !isFinished { logger.warning("archiver \(exit.termination); starting it again in \(exit.delay)") }
  }

  func inspect() -> Bool { !isFinished }
}
