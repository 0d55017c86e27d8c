internal import Glibc
internal import Host
internal import Logging
internal import Supervision

/// Restarts the archiver when it fails or hangs, until it exits because the schedule has changed.
///
/// It has its own thread, because children of the roles' supervisor inherit a raised CPU priority. That supervisor
/// gets the signals, so this one finds an exit at its next check for heartbeats.
struct ArchiverSupervisor: Supervisor {
  enum Component: String { case archiver }

  var children: ChildProcesses<Component>
  private let program: String?
  private let logger: Logger
  private var isFinished = false
  private var stopDeadline: Duration?

  init(program: String?, signals: Int32, runDirectory: String, logger: Logger) {
    self.program = program
    self.logger = logger
    children = ChildProcesses([.archiver], signals: signals, runDirectory: runDirectory, logger: logger)
  }

  var nextInspection: Duration? {
    Clocks.uptime + (stopDeadline == nil ? Heartbeat.interval : .milliseconds(10))
  }

  /// Kills it and waits for its exit, but only briefly, because a mount that hangs can delay that for ever.
  mutating func stop() {
    guard children.schedule.process(of: .archiver) != nil else { return }
    children.signal(.archiver, SIGKILL)
    stopDeadline = Clocks.uptime + .seconds(1)
    _ = supervise()
  }

  mutating func start(_ component: Component) {
    var options = ChildOptions()
    options.program = program
    options.hangTimeout = ChildOptions.usualHangTimeout
    children.start(component, arguments: ["backup", "--for-process=\(getpid())"], options: options)
  }

  mutating func handle(_ exit: ChildProcesses<Component>.Exit) {
    isFinished = exit.termination == .code(0) || stopDeadline != nil
    if !isFinished { logger.warning("archiver \(exit.termination); starting it again in \(exit.delay)") }
  }

  func inspect() -> Bool { !isFinished && stopDeadline.map { Clocks.uptime < $0 } != false }
}
