internal import CLinux
internal import Glibc
package import Host
package import Logging

/// Runs the components of a node as child processes, and restarts them until SIGTERM or SIGINT.
///
/// The kernel kills the children if the supervisor dies. Containers belong to the runtime, and keep running.
/// So that they can resolve names meanwhile, the DNS server gets only SIGHUP, and serves until the next one replaces it.
package struct NodeSupervisor {
  private static let stopTimeout = Duration.seconds(10)
  /// Stands for a start that failed. No process has this ID.
  private static let noProcess = Int32.max

  private let plan: NodePlan
  private let runDirectory: String
  private let logger: Logger
  private var schedule: RestartSchedule
  private var dnsWatchdog = Watchdog()
  private var dnsHealth = DNSHealth()
  private let dnsCondition: DNSConditionReporter

  /// `runDirectory` gets a file `COMPONENT.pid` for each running component.
  package init(_ plan: NodePlan, runDirectory: String, logger: Logger) {
    self.plan = plan
    self.runDirectory = runDirectory
    self.logger = logger
    schedule = RestartSchedule(plan.components)
    dnsCondition = DNSConditionReporter(plan, logger: logger)
  }

  private var now: Duration { .nanoseconds(Clocks.monotonicNanoseconds()) }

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
      for (component, termination, delay) in reap() {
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
    guard leavesDNSRunning, dnsWatchdog.isResponsive, let process = schedule.process(of: .dns) else { return }
    schedule.exited(process, at: now)
    unlink(pidFile(of: .dns))
  }

  private mutating func start(_ component: NodeComponent) {
    var words = plan.arguments(of: component)
    if component == .dns {
      words.insert(contentsOf: ["--supervisor=\(getpid())", "--run-dir=\(runDirectory)/dns"], at: 1)
      dnsWatchdog.processStarted()
    }
    let arguments = (["tern"] + words).map { strdup($0) } + [nil]
    defer { for argument in arguments { free(argument) } }
    // By its path, so that it shows as `tern`. A program that an upgrade has replaced has none.
    let process = tern_spawn_dependent(
      Directories.absolute("/proc/self/exe"), arguments,
      component == .dns && leavesDNSRunning ? SIGHUP : SIGKILL)
    guard process > 0 else {
      logger.error("cannot start \(component.rawValue): \(String(cString: strerror(errno)))")
      schedule.started(component, as: Self.noProcess, at: now)
      schedule.exited(Self.noProcess, at: now)
      if component == .dns { dnsHealth.failed() }
      return
    }
    schedule.started(component, as: process, at: now)
    logger.info("started \(component.rawValue)", metadata: ["pid": "\(process)"])
    do {
      try SmallFile.replace(pidFile(of: component), with: Array("\(process)\n".utf8))
    } catch {
      logger.warning("\(error)")
    }
  }

  private func pidFile(of component: NodeComponent) -> String { "\(runDirectory)/\(component.rawValue).pid" }

  /// Waits for a signal or the deadline, and returns the signal if it asks the supervisor to stop.
  private mutating func wait(for signals: Int32, until deadline: Duration?) -> Int32? {
    var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
    poll(&waiting, 1, deadline.map { Int32(max(($0 - now) / .milliseconds(1), 0).rounded(.up)) } ?? -1)
    let received = Signals.drain(signals)
    if received.contains(SIGUSR1) {
      dnsWatchdog.heartbeat()
      dnsHealth.heartbeat()
    }
    return received.first { $0 == SIGTERM || $0 == SIGINT }
  }

  private mutating func reap() -> [(NodeComponent, ChildProcess.Termination, delay: Duration)] {
    var exits: [(NodeComponent, ChildProcess.Termination, delay: Duration)] = []
    var status: Int32 = 0
    while case let process = waitpid(-1, &status, WNOHANG), process > 0 {
      guard let (component, delay) = schedule.exited(process, at: now) else { continue }
      unlink(pidFile(of: component))
      exits.append((component, ChildProcess.Termination(waitStatus: status), delay))
    }
    return exits
  }

  /// A second signal, or the timeout, kills what is left.
  private mutating func stop(_ signals: Int32) {
    logger.notice("stopping")
    for process in schedule.processes { kill(process, SIGTERM) }
    var deadline: Duration? = now + Self.stopTimeout
    _ = reap()
    while !schedule.processes.isEmpty {
      if wait(for: signals, until: deadline) != nil || deadline.map({ now >= $0 }) == true {
        for process in schedule.processes { kill(process, SIGKILL) }
        deadline = nil
      }
      _ = reap()
    }
    logger.notice("stopped")
  }
}
