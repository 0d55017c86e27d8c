internal import Glibc
internal import Host
internal import Logging
internal import MachineState
internal import Supervision
internal import Synchronization

/// Runs the roles of a machine as child processes, and restarts each that exits or hangs.
struct MachineSupervisor: Supervisor {
  enum Ending {
    case stop
    /// The installed program is to take this process's place.
    case replace
  }

  enum Request {
    /// It restarts what `processesToRestart` names. Other arguments apply from each role's next start.
    case follow(MachinePlan)
    case replace
  }

  /// What other threads may know of a process.
  struct Status: Sendable {
    /// Those of its last start.
    var sharedFlags: [String]
    /// The uptime at its start. Nil unless it is running.
    var since: Duration?
    /// How it has last ended by itself with these shared flags.
    var failure: String?
    /// The machine's own arguments were refused, so it has the last good ones.
    var hasFallenBack = false

    func hasRun(for duration: Duration) -> Bool { since.map { Clocks.uptime - $0 >= duration } ?? false }
  }

  /// Carries requests from other threads to the supervisor's.
  final class Inbox: Sendable {
    /// Invariant: a signal follows each request, so the supervisor never sleeps on one.
    fileprivate let requests = Mutex<[Request]>([])
    fileprivate let statuses = Mutex<[RoleProcess: Status]>([:])

    /// Nil until its first start.
    func status(of process: RoleProcess) -> Status? { statuses.withLock { $0[process] } }

    func send(_ request: Request) {
      requests.withLock { $0.append(request) }
      kill(getpid(), SIGUSR1)
    }
  }

  /// Those that `signals` must carry.
  static let signalNumbers = [SIGTERM, SIGINT, SIGCHLD, SIGUSR1]
  /// For each step of a stop. The API server may need 33 s.
  private static let stopTimeout = Duration.seconds(35)
  /// After an invalid command line or configuration, which only the owner can cure.
  private static let rejectionDelay = Duration.seconds(30)
  /// A process that the plan does not have stays in the schedule, since new settings may need it.
  private static let idleDelay = Duration.seconds(86400)
  /// A thread with this nice value weighs as much as 28 ordinary ones.
  private static let niceness: Int32 = -15

  private var plan: MachinePlan
  private let user: ServiceUser?
  private let inbox: Inbox
  private let logger: Logger
  /// The machine's own arguments as they last worked, if that is known.
  private let lastGoodArguments: [Role: [String]]?
  private var fallenBack: Set<Role> = []
  /// Those that were sent SIGTERM, and have not exited yet.
  private var restarting: Set<RoleProcess> = []
  var children: ChildProcesses<RoleProcess>

  /// `user` is nil on a node.
  init(_ plan: MachinePlan, user: ServiceUser?, signals: Int32, inbox: Inbox, logger: Logger) {
    self.plan = plan
    self.user = user
    self.inbox = inbox
    self.logger = logger
    lastGoodArguments = OwnerFiles.lastGoodConfiguration(plan.layout)?.arguments
    children = ChildProcesses(
      RoleProcess.all, signals: signals, runDirectory: plan.layout.runDirectory, logger: logger)
  }

  /// Blocks the calling thread, to which the children's lives are tied. All roles have stopped when it returns.
  mutating func run() -> Ending {
    raisePriority()
    let isAsked = supervise() != nil
    let order = MachinePlan.stopOrder.map { roles in RoleProcess.all.filter { roles.contains($0.role) } }
    let wasAsked = children.stop(order, isAsked: isAsked) { _ in Self.stopTimeout }
    return wasAsked ? .stop : .replace
  }

  mutating func start(_ process: RoleProcess) {
    guard plan.runs(process) else {
      return children.schedule.postpone(process, until: Clocks.uptime + Self.idleDelay)
    }
    // The first balancer may be taking over the port of the second.
    guard process.role != .balance || !restarting.contains(.secondBalancer) else {
      return children.schedule.postpone(process, until: Clocks.uptime + .milliseconds(50))
    }
    let role = process.role
    let hasStarted = children.start(process, arguments: arguments(of: process), options: options(of: role))
    var status = Status(sharedFlags: plan.sharedFlags.inEffect[role], since: hasStarted ? Clocks.uptime : nil)
    status.hasFallenBack = fallenBack.contains(role)
    if let last = inbox.status(of: process), last.sharedFlags == status.sharedFlags {
      status.failure = last.failure
    }
    inbox.statuses.withLock { [status] in $0[process] = status }
  }

  private func arguments(of process: RoleProcess) -> [String] {
    var plan = plan
    for role in fallenBack { plan.configuration.arguments[role] = lastGoodArguments?[role] }
    return plan.arguments(of: process)
  }

  /// Also starts one that is waiting, and only stops one that the plan no longer has.
  private mutating func restart(_ process: RoleProcess) {
    guard children.schedule.process(of: process) != nil else {
      return children.schedule.postpone(process, until: Clocks.uptime)
    }
    // A second signal would end it without its drain.
    if restarting.insert(process).inserted { children.signal(process, SIGTERM) }
  }

  mutating func inspect() -> Bool {
    var goesOn = true
    for request in inbox.requests.withLock({ exchange(&$0, with: []) }) {
      switch request {
      case .follow(let new):
        for process in new.processesToRestart(after: plan) { restart(process) }
        plan = new
      case .replace: goesOn = false
      }
    }
    return goesOn
  }

  /// The roles inherit the nice value of this thread. Pods do not, because the runtime starts them. A value that
  /// the owner has given the process turns this off.
  private func raisePriority() {
    // PRIO_PROCESS, which on Linux is one thread: the main one, and then this one.
    guard getpriority(0, id_t(getpid())) == 0, setpriority(0, 0, Self.niceness) != 0 else { return }
    logger.info("cannot raise the CPU priority without CAP_SYS_NICE, so busy pods may delay the roles")
  }

  private func options(of role: Role) -> ChildOptions {
    var options = ChildOptions()
    options.hangTimeout = ChildOptions.usualHangTimeout
    guard role != .node, let user else { return options }
    options.user = (user.user, user.group)
    options.keepsNetworkCapabilities = role == .balance
    // The score of kubeadm's static pods. With a higher one, a server would be killed before a Guaranteed pod.
    options.oomScoreAdjustment = -997
    options.workingDirectory = plan.layout.stateDirectory
    return options
  }

  mutating func handle(_ exit: ChildProcesses<RoleProcess>.Exit) {
    let (process, name) = (exit.component, exit.component.rawValue)
    let wasAsked = restarting.remove(process) != nil
    inbox.statuses.withLock {
      $0[process]?.since = nil
      if !wasAsked { $0[process]?.failure = "\(name) \(exit.termination)" }
    }
    guard !wasAsked else {
      logger.info("\(name) \(exit.termination), because its settings have changed")
      return children.schedule.postpone(process, until: Clocks.uptime)
    }
    guard [ExitStatus.usage, .configuration].contains(where: { exit.termination == .code($0.rawValue) })
    else { return logger.warning("\(name) \(exit.termination); starting it again in \(exit.delay)") }
    handleRejection(of: process)
  }

  /// If the last good arguments are refused too, the cause is elsewhere, and the next attempt has the new ones again.
  private mutating func handleRejection(of process: RoleProcess) {
    let role = process.role
    let metadata: Logger.Metadata = ["command": "tern \(arguments(of: process).joined(separator: " "))"]
    let isEdited =
      lastGoodArguments.map { $0[role] ?? [] != plan.configuration.arguments[role] ?? [] } ?? false
    if fallenBack.remove(role) == nil, isEdited {
      fallenBack.insert(role)
      let mistake = OwnerFiles.recordRejection(of: role, plan.configuration, layout: plan.layout)
      return logger.error(
        "\(mistake); see its message above. It has its earlier ones until you correct that and run `systemctl restart tern`",
        metadata: metadata)
    }
    OwnerFiles.forgetRejections(of: [role], layout: plan.layout)
    children.schedule.postpone(process, until: Clocks.uptime + Self.rejectionDelay)
    logger.error(
      """
      \(process.rawValue) has an invalid command line or configuration; see its message above. If the cause is in \
      \(plan.layout.configurationFile), correct it and run `systemctl restart tern`. The other roles keep running
      """, metadata: metadata)
  }
}
