internal import Glibc
package import Host
package import Logging
internal import Supervision

/// Runs the components of a node as child processes, and restarts them until SIGTERM or SIGINT.
///
/// The kernel kills the children if the supervisor dies. Containers belong to the runtime, and keep running.
/// So that they can resolve names meanwhile, the DNS server gets only SIGHUP, and serves until the next one replaces it.
package struct NodeSupervisor {
  private static let stopTimeout = Duration.seconds(10)

  private let plan: NodePlan
  private let runDirectory: String
  private let logger: Logger
  private var children: ChildProcesses<NodeComponent>
  private var dnsWatchdog = Watchdog()
  private var dnsHealth = DNSHealth()
  private let dnsCondition: DNSConditionReporter

  /// `runDirectory` gets a file `COMPONENT.pid` for each running component.
  package init(_ plan: NodePlan, runDirectory: String, logger: Logger) {
    self.plan = plan
    self.runDirectory = runDirectory
    self.logger = logger
    children = ChildProcesses(plan.components, runDirectory: runDirectory, logger: logger)
    dnsCondition = DNSConditionReporter(plan, logger: logger)
  }

  private var now: Duration { children.now }
  private var schedule: RestartSchedule<NodeComponent> { children.schedule }

  /// With no other component, the DNS server is what the user means to stop.
  private var leavesDNSRunning: Bool { plan.components != [.dns] }

  /// Blocks the calling thread, to which the children's lives are tied. Throws if a component rejects its command
  /// line, because a restart cannot cure that.
  package mutating func run() throws(CommandFailure) {
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGCHLD, SIGUSR1])
    Signals.ignoreBrokenPipes()
    defer { stop(signals) }
    let reporting = Task { [dnsCondition] in await dnsCondition.run() }
    defer { reporting.cancel() }
    while true {
      for component in schedule.due(at: now) { start(component) }
      checkDNS()
      dnsCondition.report(dnsHealth)
      let check = schedule.process(of: .dns).map { _ in dnsWatchdog.nextCheck }
      if let request = wait(for: signals, until: [schedule.nextStart, check].compactMap(\.self).min()) {
        // SIGINT comes from a terminal, and no restart follows it.
        if request == SIGTERM { leaveDNSRunning() }
        return
      }
      for exit in children.reap() {
        let (component, termination, delay) = (exit.component, exit.termination, exit.delay)
        guard termination != .code(ExitStatus.usage.rawValue) else {
          throw CommandFailure(
            "`tern \(plan.arguments(of: component).joined(separator: " "))` has an invalid command line; "
              + "see its message above", status: .usage)
        }
        if component == .dns { dnsHealth.failed() }
        logger.warning("\(component.rawValue) \(termination); starting it again in \(delay)")
      }
    }
  }

  private mutating func checkDNS() {
    guard let process = schedule.process(of: .dns), dnsWatchdog.check(at: now) else { return }
    logger.error(
      "dns hangs, so this node's pods cannot resolve names; killing it", metadata: ["pid": "\(process)"])
    kill(process, SIGKILL)
  }

  private mutating func leaveDNSRunning() {
    if leavesDNSRunning, dnsWatchdog.isResponsive { children.abandon(.dns) }
  }

  private mutating func start(_ component: NodeComponent) {
    var words = plan.arguments(of: component)
    if component == .dns {
      words.insert(contentsOf: ["--supervisor=\(getpid())", "--run-dir=\(runDirectory)/dns"], at: 1)
      dnsWatchdog.processStarted()
    }
    var options = ChildOptions()
    if component == .dns, leavesDNSRunning { options.deathSignal = SIGHUP }
    if !children.start(component, arguments: words, options: options), component == .dns {
      dnsHealth.failed()
    }
  }

  /// Waits for a signal or the deadline, and returns the signal if it asks the supervisor to stop.
  private mutating func wait(for signals: Int32, until deadline: Duration?) -> Int32? {
    let received = children.wait(for: signals, until: deadline)
    if received.contains(SIGUSR1) {
      dnsWatchdog.heartbeat()
      dnsHealth.heartbeat()
    }
    return received.first { $0 == SIGTERM || $0 == SIGINT }
  }

  /// A second signal, or the timeout, kills what is left.
  private mutating func stop(_ signals: Int32) {
    logger.notice("stopping")
    for process in schedule.processes { kill(process, SIGTERM) }
    var deadline: Duration? = now + Self.stopTimeout
    _ = children.reap()
    while !schedule.processes.isEmpty {
      if wait(for: signals, until: deadline) != nil || deadline.map({ now >= $0 }) == true {
        for process in schedule.processes { kill(process, SIGKILL) }
        deadline = nil
      }
      _ = children.reap()
    }
    logger.notice("stopped")
  }
}
