internal import Glibc
package import Host
package import Logging
package import Supervision

/// Runs the components of a node as child processes, and restarts them until SIGTERM or SIGINT.
///
/// The kernel kills the children if the supervisor dies. Containers belong to the runtime, and keep running.
/// So that they can resolve names meanwhile, the DNS server gets only SIGHUP, and serves until the next one replaces it.
package struct NodeSupervisor: Supervisor {
  private static let stopTimeout = Duration.seconds(10)
  /// Pods cannot resolve names meanwhile, and a restart costs little.
  private static let dnsHangTimeout = Duration.seconds(5)
  /// The delay before a start when a component has exited three times in a row.
  private static let crashLoopDelay = Duration.milliseconds(400)

  private let plan: NodePlan
  private let runDirectory: String
  private let logger: Logger
  package var children: ChildProcesses<NodeComponent>
  private var dnsHealth = DNSHealth()
  private let reporter: NodeReporter
  /// The component that has rejected its command line.
  private var rejecting: NodeComponent?

  /// Takes over the process's signals. `runDirectory` gets a file `COMPONENT.pid` for each running component.
  package init(_ plan: NodePlan, runDirectory: String, logger: Logger) {
    self.plan = plan
    self.runDirectory = runDirectory
    self.logger = logger
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGCHLD, SIGUSR1])
    Signals.ignoreBrokenPipes()
    children = ChildProcesses(plan.components, signals: signals, runDirectory: runDirectory, logger: logger)
    reporter = NodeReporter(plan, logger: logger)
  }

  /// With no other component, the DNS server is what the user means to stop.
  private var leavesDNSRunning: Bool { plan.components != [.dns] }

  /// Blocks the calling thread, to which the children's lives are tied. Throws if a component rejects its command
  /// line, because a restart cannot cure that.
  package mutating func run() throws(CommandFailure) {
    let reporting = Task { [reporter] in await reporter.run() }
    if plan.components.contains(.kubelet), !plan.components.contains(.nodeNetwork) {
      reporter.withdrawEnforcement()
    }
    // SIGINT comes from a terminal, and no restart follows it.
    if supervise() == SIGTERM, leavesDNSRunning, children.isResponsive(.dns) { children.abandon(.dns) }
    reporting.cancel()
    children.stop([plan.components]) { _ in Self.stopTimeout }
    guard let rejecting else { return }
    throw CommandFailure(
      "`tern \(plan.arguments(of: rejecting).joined(separator: " "))` has an invalid command line; "
        + "see its message above", status: .usage)
  }

  package mutating func start(_ component: NodeComponent) {
    var words = plan.arguments(of: component)
    if component == .dns {
      words.insert(contentsOf: ["--supervisor=\(getpid())", "--run-dir=\(runDirectory)/dns"], at: 1)
    }
    var options = ChildOptions()
    options.hangTimeout = component == .dns ? Self.dnsHangTimeout : ChildOptions.usualHangTimeout
    if component == .dns, leavesDNSRunning { options.deathSignal = SIGHUP }
    if !children.start(component, arguments: words, options: options), component == .dns {
      dnsHealth.failed()
    }
  }

  package mutating func handle(_ exit: ChildProcesses<NodeComponent>.Exit) {
    guard exit.termination != .code(ExitStatus.usage.rawValue) else {
      rejecting = rejecting ?? exit.component
      return
    }
    if exit.component == .dns { dnsHealth.failed() }
    if exit.component == .nodeNetwork, exit.delay >= Self.crashLoopDelay { reporter.withdrawEnforcement() }
    logger.warning("\(exit.component.rawValue) \(exit.termination); starting it again in \(exit.delay)")
  }

  package func hung(_ component: NodeComponent) {
    if component == .nodeNetwork { reporter.withdrawEnforcement() }
  }

  /// The DNS server has served for another second.
  package mutating func notified() { dnsHealth.heartbeat() }

  package mutating func inspect() -> Bool {
    guard rejecting == nil else { return false }
    reporter.report(dnsHealth)
    return true
  }
}
