internal import Glibc
package import Host
package import Logging
internal import Primitives
internal import Supervision
internal import Synchronization

/// The archiver as a child of `tern machine`. One thread runs it, and another may stop it.
package final class ArchiverProcess: Sendable {
  private let program: String?
  private let runDirectory: String
  private let logger: Logger
  /// A pipe that carries a SIGTERM to the supervisor, as that of `Signals` would.
  private let requests: (readEnd: Int32, writeEnd: Int32)
  /// Invariant: `run` holds the lock for as long as it has a child.
  private let isStopped = Mutex(false)

  /// Without a `program`, the child is the running one.
  package init(program: String? = nil, runDirectory: String, logger: Logger) throws(CommandFailure) {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw CommandFailure("cannot create a pipe: \(errnoText(errno))") }
    for end in ends {
      _ = fcntl(end, F_SETFD, FD_CLOEXEC)
      _ = fcntl(end, F_SETFL, O_NONBLOCK)
    }
    requests = (ends[0], ends[1])
    self.program = program
    self.runDirectory = runDirectory
    self.logger = logger
  }

  deinit {
    close(requests.readEnd)
    close(requests.writeEnd)
  }

  /// Blocks until the schedule has changed, or until `stop`.
  func run() {
    isStopped.withLock { isStopped in
      guard !isStopped else { return }
      var supervisor = ArchiverSupervisor(
        program: program, signals: requests.readEnd, runDirectory: runDirectory, logger: logger)
      isStopped = supervisor.supervise() != nil
      if isStopped { supervisor.stop() }
    }
  }

  /// Ends it for good. Blocks for up to a second until it is reaped, which a program that replaces this one would
  /// not do.
  package func stop() {
    _ = write(requests.writeEnd, [UInt8(SIGTERM)], 1)
    isStopped.withLock { $0 = true }
  }
}
