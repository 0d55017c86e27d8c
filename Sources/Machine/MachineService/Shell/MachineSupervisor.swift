internal import Glibc
internal import Host
internal import Logging
internal import MachineState
internal import Supervision
internal import Synchronization

/// Runs the roles of a machine as child processes, and restarts each that exits.
struct MachineSupervisor: Supervisor {
  enum Ending {
    case stop
    /// The installed program is to take this process's place.
    case replace
  }

  enum Request {
    /// These arguments apply from each role's next start.
    case follow(MachinePlan)
    case restart(Role)
    case replace
  }

  /// Carries requests from other threads to the supervisor's.
  final class Inbox: Sendable {
    /// Invariant: a signal follows each request, so the supervisor never sleeps on one.
    fileprivate let requests = Mutex<[Request]>([])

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
  /// A thread with this nice value weighs as much as 28 ordinary ones.
  private static let niceness: Int32 = -15

  private var plan: MachinePlan
  private let user: ServiceUser?
  private let inbox: Inbox
  private let logger: Logger
  var children: ChildProcesses<Role>

  /// `user` is nil on a node.
  init(_ plan: MachinePlan, user: ServiceUser?, signals: Int32, inbox: Inbox, logger: Logger) {
    self.plan = plan
    self.user = user
    self.inbox = inbox
    self.logger = logger
    children = ChildProcesses(
      plan.roles, signals: signals, runDirectory: plan.layout.runDirectory, logger: logger)
  }

  /// Blocks the calling thread, to which the children's lives are tied. All roles have stopped when it returns.
  mutating func run() -> Ending {
    raisePriority()
    let isAsked = supervise() != nil
    return children.stop(MachinePlan.stopOrder, timeout: Self.stopTimeout, isAsked: isAsked)
      ? .stop : .replace
  }

  mutating func start(_ role: Role) {
    children.start(role, arguments: plan.arguments(of: role), options: options(of: role))
  }

  mutating func inspect() -> Bool {
    var goesOn = true
    for request in inbox.requests.withLock({ exchange(&$0, with: []) }) {
      switch request {
      case .follow(let new): plan = new
      case .restart(let role): children.signal(role, SIGTERM)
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
    guard role != .node, let user else { return options }
    options.user = (user.user, user.group)
    options.keepsNetworkCapabilities = role == .balance
    options.oomScoreAdjustment = role == .master ? -900 : 0
    options.workingDirectory = plan.layout.stateDirectory
    return options
  }

  mutating func handle(_ exit: ChildProcesses<Role>.Exit) {
    let name = exit.component.rawValue
    guard [ExitStatus.usage, .configuration].contains(where: { exit.termination == .code($0.rawValue) })
    else { return logger.warning("\(name) \(exit.termination); starting it again in \(exit.delay)") }
    children.schedule.postpone(exit.component, until: children.now + Self.rejectionDelay)
    logger.error(
      """
      \(name) has an invalid command line or configuration; see its message above. If the cause is in \
      \(plan.layout.configurationFile), correct it and run `systemctl restart tern`. The other roles keep running
      """, metadata: ["command": "tern \(plan.arguments(of: exit.component).joined(separator: " "))"])
  }
}
