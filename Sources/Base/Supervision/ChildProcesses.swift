internal import CLinux
internal import Glibc
package import Host
package import Logging

/// How a child differs from its supervisor.
package struct ChildOptions {
  /// What it gets when the supervisor dies.
  package var deathSignal = SIGKILL
  /// It runs as this user, and can gain no privileges. The fields below apply only then.
  package var user: (id: UInt32, group: UInt32)?
  /// CAP_NET_ADMIN and CAP_NET_RAW.
  package var keepsNetworkCapabilities = false
  package var oomScoreAdjustment: Int32 = 0
  package var workingDirectory = "/"

  package init() {}
}

/// The children of a supervisor, each a subcommand of the running program. Use it on one thread, to which their
/// lives are tied.
package struct ChildProcesses<Component: RawRepresentable<String> & Equatable> {
  package struct Exit {
    package let component: Component
    package let termination: ChildProcess.Termination
    /// Until its next start.
    package let delay: Duration
  }

  package var schedule: RestartSchedule<Component>
  private let runDirectory: String
  private let logger: Logger

  /// `runDirectory` gets a file `COMPONENT.pid` for each running component.
  package init(_ components: [Component], runDirectory: String, logger: Logger) {
    schedule = RestartSchedule(components)
    self.runDirectory = runDirectory
    self.logger = logger
  }

  /// The time of `schedule`.
  package var now: Duration { .nanoseconds(Clocks.monotonicNanoseconds()) }

  /// Returns false if it cannot, and the schedule then has another attempt.
  @discardableResult
  package mutating func start(_ component: Component, arguments words: [String], options: ChildOptions)
    -> Bool
  {
    let arguments = (["tern"] + words).map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    let process = options.workingDirectory.withCString { directory in
      let settings = tern_dependent(
        death_signal: options.deathSignal, is_confined: options.user != nil, user: options.user?.id ?? 0,
        group: options.user?.group ?? 0, keeps_network_capabilities: options.keepsNetworkCapabilities,
        oom_score_adjustment: options.oomScoreAdjustment, directory: directory)
      return tern_spawn_dependent(Self.runningProgram, arguments, settings)
    }
    guard process > 0 else {
      logger.error("cannot start \(component.rawValue): \(String(cString: strerror(errno)))")
      // No process has this ID.
      schedule.started(component, as: .max, at: now)
      schedule.exited(.max, at: now)
      return false
    }
    schedule.started(component, as: process, at: now)
    logger.info("started \(component.rawValue)", metadata: ["pid": "\(process)"])
    do {
      try SmallFile.replace(pidFile(of: component), with: Array("\(process)\n".utf8))
    } catch {
      logger.warning("\(error)")
    }
    return true
  }

  /// Does nothing unless the component is running.
  package func signal(_ component: Component, _ number: Int32) {
    if let process = schedule.process(of: component) { kill(process, number) }
  }

  /// Forgets the component's process, which keeps running.
  package mutating func abandon(_ component: Component) {
    guard let process = schedule.process(of: component) else { return }
    schedule.exited(process, at: now)
    unlink(pidFile(of: component))
  }

  /// Waits for a signal on the pipe, or the deadline, and returns the signals that have come.
  package func wait(for signals: Int32, until deadline: Duration?) -> [Int32] {
    var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
    poll(&waiting, 1, deadline.map { Int32(max(($0 - now) / .milliseconds(1), 0).rounded(.up)) } ?? -1)
    return Signals.drain(signals)
  }

  /// Other children of this process are left to whoever has started them.
  package mutating func reap() -> [Exit] {
    var exits: [Exit] = []
    var status: Int32 = 0
    for process in schedule.processes where waitpid(process, &status, WNOHANG) == process {
      guard let (component, delay) = schedule.exited(process, at: now) else { continue }
      unlink(pidFile(of: component))
      exits.append(Exit(component: component, termination: .init(waitStatus: status), delay: delay))
    }
    return exits
  }

  private func pidFile(of component: Component) -> String { "\(runDirectory)/\(component.rawValue).pid" }

  /// By its path, so that a child shows as `tern`, unless an upgrade has put another file there.
  private static var runningProgram: String {
    let link = "/proc/self/exe"
    let path = Directories.absolute(link)
    var (running, installed) = (stat(), stat())
    guard stat(link, &running) == 0, stat(path, &installed) == 0 else { return link }
    return (running.st_dev, running.st_ino) == (installed.st_dev, installed.st_ino) ? path : link
  }
}
