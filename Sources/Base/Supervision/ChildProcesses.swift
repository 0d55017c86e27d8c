internal import CLinux
internal import Glibc
package import Host
package import Logging
internal import Primitives

/// How a child differs from its supervisor.
package struct ChildOptions {
  /// A `hangTimeout` that outlasts the longest timeouts of a blocking call, such as the resolver's.
  package static let usualHangTimeout = Duration.seconds(45)

  /// The path of what it runs. Nil means the running program.
  package var program: String?
  /// What it gets when the supervisor dies.
  package var deathSignal = SIGKILL
  /// It is killed when it has sent no `Heartbeat` for this long, as `Watchdog` counts. Nil means never.
  package var hangTimeout: Duration?
  /// It runs as this user, and can gain no privileges. The fields below apply only then.
  package var user: (id: UInt32, group: UInt32)?
  /// CAP_NET_ADMIN and CAP_NET_RAW.
  package var keepsNetworkCapabilities = false
  package var oomScoreAdjustment: Int32 = 0
  package var workingDirectory = "/"

  package init() {}
}

/// The children of a `Supervisor`. Use it on one thread, to which their lives are tied.
package struct ChildProcesses<Component: RawRepresentable<String> & Equatable> {
  package struct Exit {
    package let component: Component
    package let termination: ChildProcess.Termination
    /// Until its next start.
    package let delay: Duration
  }

  private struct Watch {
    let component: Component
    let pipe: HeartbeatPipe
    var watchdog: Watchdog
  }

  package var schedule: RestartSchedule<Component>
  /// For process 1, which inherits every process whose parent has exited.
  package var reapsOrphans = false
  private let signals: Int32
  private let runDirectory: String
  private let logger: Logger
  /// By the components' names.
  private var watches: [String: Watch] = [:]
  private var checkTime = Duration.zero

  /// `signals` is from `Signals.pipe`, and must carry SIGCHLD. `runDirectory` gets a file `COMPONENT.pid` for each
  /// running component.
  package init(_ components: [Component], signals: Int32, runDirectory: String, logger: Logger) {
    schedule = RestartSchedule(components)
    self.signals = signals
    self.runDirectory = runDirectory
    self.logger = logger
  }

  /// Returns false if it cannot, and the schedule then has another attempt.
  @discardableResult
  package mutating func start(_ component: Component, arguments words: [String], options: ChildOptions)
    -> Bool
  {
    let arguments =
      ([options.program ?? ProcessName.of(subcommand: words.first)] + words).map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    let heartbeats = options.hangTimeout.flatMap { watch(component, timeout: $0) }
    let process = options.workingDirectory.withCString { directory in
      let settings = tern_dependent(
        death_signal: options.deathSignal, heartbeat_pipe: heartbeats?.writeEnd ?? -1,
        is_confined: options.user != nil, user: options.user?.id ?? 0,
        group: options.user?.group ?? 0, keeps_network_capabilities: options.keepsNetworkCapabilities,
        oom_score_adjustment: options.oomScoreAdjustment, directory: directory)
      return tern_spawn_dependent(options.program ?? Self.runningProgram, arguments, settings)
    }
    guard process > 0 else {
      logger.error("cannot start \(component.rawValue): \(errnoText(errno))")
      // No process has this ID.
      schedule.started(component, as: .max, at: Clocks.uptime)
      schedule.exited(.max, at: Clocks.uptime)
      return false
    }
    schedule.started(component, as: process, at: Clocks.uptime)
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
    schedule.exited(process, at: Clocks.uptime)
    unlink(pidFile(of: component))
  }

  /// Stops one group after the other: with SIGTERM, and with SIGKILL when a component's `timeout` has passed. The
  /// second request to stop kills what is left, and `isAsked` says that the first has come already.
  ///
  /// Returns whether there has been a request, before the stop or during it.
  @discardableResult
  package mutating func stop(
    _ groups: [[Component]], isAsked: Bool = true, timeout: (Component) -> Duration
  ) -> Bool {
    logger.notice("stopping")
    var requests = isAsked ? 1 : 0
    for group in groups {
      for component in group { signal(component, SIGTERM) }
      let start = Clocks.uptime
      let deadlines = group.map { start + timeout($0) }
      while true {
        for exit in reap() { logger.info("\(exit.component.rawValue) \(exit.termination)") }
        guard group.contains(where: { schedule.process(of: $0) != nil }) else { break }
        let now = Clocks.uptime
        for (component, deadline) in zip(group, deadlines) where requests > 1 || deadline <= now {
          signal(component, SIGKILL)
        }
        let deadline = deadlines.filter { $0 > now }.min()
        if wait(until: deadline).contains(where: asksToStop) { requests += 1 }
      }
    }
    logger.notice("stopped")
    return requests > 0 || wait(until: .zero).contains(where: asksToStop)
  }

  /// Waits for a signal, the deadline or input, and returns the signals that have come.
  func wait(until deadline: Duration?, orFor input: Int32? = nil) -> [Int32] {
    // poll(2) ignores a negative descriptor.
    var waiting = [signals, input ?? -1].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    poll(&waiting, 2, deadline.map { Self.pollTimeout($0 - Clocks.uptime) } ?? -1)
    return Signals.drain(signals)
  }

  /// In milliseconds. poll(2) takes at most 24 days, after which the callers wait again.
  static func pollTimeout(_ duration: Duration) -> Int32 {
    Int32(min(max(duration / .milliseconds(1), 0).rounded(.up), Double(Int32.max)))
  }

  /// Whether the component has been started with a `hangTimeout`, and has sent a heartbeat of late.
  package mutating func isResponsive(_ component: Component) -> Bool {
    let name = component.rawValue
    if watches[name]?.pipe.drain() == true { watches[name]?.watchdog.heartbeat() }
    return watches[name]?.watchdog.isResponsive == true
  }

  /// When `killHanging` has work.
  var nextCheck: Duration? { watches.isEmpty ? nil : checkTime }

  /// Returns the components that it has killed. Their exits follow as usual.
  mutating func killHanging() -> [Component] {
    guard Clocks.uptime >= checkTime else { return [] }
    checkTime = Clocks.uptime + Heartbeat.interval
    var killed: [Component] = []
    for (name, watch) in watches {
      guard let process = schedule.process(of: watch.component) else { continue }
      if watch.pipe.drain() {
        watches[name]?.watchdog.heartbeat()
      } else if watches[name]?.watchdog.missedHeartbeat(ThreadStates(process: process)) == true {
        logger.error("\(name) hangs, so it is killed and started again", metadata: ["pid": "\(process)"])
        kill(process, SIGKILL)
        killed.append(watch.component)
      }
    }
    return killed
  }

  private mutating func watch(_ component: Component, timeout: Duration) -> HeartbeatPipe? {
    let name = component.rawValue
    if watches[name] == nil, let pipe = HeartbeatPipe() {
      watches[name] = Watch(component: component, pipe: pipe, watchdog: Watchdog(timeout: timeout))
    }
    // What is in the pipe is from the last process.
    _ = watches[name]?.pipe.drain()
    watches[name]?.watchdog.processStarted()
    return watches[name]?.pipe
  }

  /// Without `reapsOrphans`, other children of this process are left to whoever has started them.
  mutating func reap() -> [Exit] {
    var exits: [Exit] = []
    var status: Int32 = 0
    for wanted in reapsOrphans ? [-1] : schedule.processes {
      while case let process = waitpid(wanted, &status, WNOHANG), process > 0 {
        guard let (component, delay) = schedule.exited(process, at: Clocks.uptime) else { continue }
        unlink(pidFile(of: component))
        exits.append(Exit(component: component, termination: .init(waitStatus: status), delay: delay))
      }
    }
    return exits
  }

  private func pidFile(of component: Component) -> String { "\(runDirectory)/\(component.rawValue).pid" }

  /// By its path, so that a child shows as `tern`, unless an upgrade has put another file there.
  private static var runningProgram: String {
    let link = "/proc/self/exe"
    let path = Directories.absolute(link)
    guard let running = try? FileStatus(link), let installed = try? FileStatus(path) else { return link }
    return (running.device, running.inode) == (installed.device, installed.inode) ? path : link
  }
}
