import Glibc
package import Host
import Supervision

/// Starts, signals and restarts the servers of `up`, for the live view's keys and the dashboard's buttons.
///
/// Other commands start and signal the same servers, and they outlive `up --detach`. So a server's state is read
/// from the system, where the lock on its directory names its process. Times are uptimes.
package struct LocalSupervisor: Sendable {
  package enum Role: Sendable {
    /// `up` itself. With `restarts`, it starts servers again whenever they exit.
    case owner(restarts: Bool)
    /// The dashboard. It tells an `up` that keeps running which exits it has caused.
    case guest
  }

  /// A server that takes longer to stop is killed.
  package static let stopTimeout = Duration.seconds(15)
  /// How long `--restart` leaves a server down that the dashboard has killed, so that the failover can be seen.
  private static let downtimeAfterDashboardKill = Duration.seconds(30)

  package private(set) var servers: [LocalServer]
  /// While this holds, an adopted server that exits is replaced: it may have been on its way out already.
  package var isStartingUp = false
  private let role: Role
  private let clusterArguments: [String]
  private let directory: DashboardDirectory
  private var events: [String] = []

  package init(
    _ servers: [LocalServer], role: Role, clusterArguments: [String], directory: DashboardDirectory
  ) {
    self.servers = servers
    self.role = role
    self.clusterArguments = clusterArguments
    self.directory = directory
  }

  /// Whether an action is still to be completed.
  package var hasPlans: Bool { servers.contains { $0.plan != nil } }

  package func hasPlan(for index: Int) -> Bool { servers[index].plan != nil }

  /// What has happened since the last call, in words. Only an owner keeps that.
  package mutating func takeEvents() -> [String] { exchange(&events, with: []) }

  // MARK: - Observing

  /// Notices exits, and what other processes have done to the servers.
  package mutating func observe(at now: Duration) {
    for index in servers.indices { observe(index, at: now) }
  }

  /// Observes, and carries out what is due.
  package mutating func advance(at now: Duration) {
    for index in servers.indices {
      observe(index, at: now)
      switch servers[index].plan {
      case .restart(let deadline) where servers[index].isRunning:
        if now > deadline { servers[index].process.kill() }
      case .restart: restore(index, at: now)
      case .restore(let time): if now >= time { restore(index, at: now) }
      case nil: if servers[index].restartTimer.isDue(at: now) { restore(index, at: now) }
      }
      if case .owner = role { servers[index].checkListening() }
    }
  }

  private mutating func observe(_ index: Int, at now: Duration) {
    if let id = servers[index].process.process, servers[index].process.reap() {
      handleExit(index, of: id, at: now)
    }
    guard let change = servers[index].process.observe() else { return }
    if change == .started {
      servers[index].restartTimer.started(at: now)
      (servers[index].plan, servers[index].problem) = (nil, nil)
    }
    note(index, "was \(change.rawValue) by another process")
  }

  private mutating func handleExit(_ index: Int, of id: Int32, at now: Duration) {
    let process = servers[index].process
    let isExpected = process.termination == .code(0) || process.termination == .signal(SIGKILL)
    note(
      index, (process.termination?.description ?? "exited") + (isExpected ? "" : "; see \(process.logFile)"))
    if case .code(let code)? = process.termination, code != 0 {
      servers[index].problem = "exited with code \(code); see \(process.logFile)"
    }
    guard case .owner = role else { return }
    let stop = directory.takeStop(of: id, name: process.name)
    servers[index].wasStoppedByDashboard = stop != nil
    if process.isAdopted, isStartingUp { servers[index].plan = .restore(at: now) }
    guard servers[index].plan == nil else { return }
    scheduleRestart(index, at: now, notBefore: stop == .kill ? Self.downtimeAfterDashboardKill : .zero)
  }

  private mutating func scheduleRestart(_ index: Int, at now: Duration, notBefore downtime: Duration = .zero)
  {
    guard case .owner(restarts: true) = role else { return }
    // How an adopted process has ended is unknown.
    let wasKilled =
      servers[index].hasExited && [nil, .signal(SIGKILL)].contains(servers[index].process.termination)
    let delay = servers[index].restartTimer.exited(
      at: now, downtime: max(downtime, wasKilled ? servers[index].downtimeAfterKill : .zero))
    note(index, "will be restarted in \(delay / .seconds(1)) s")
  }

  // MARK: - Acting

  /// Returns whether the server runs now.
  package mutating func start(_ index: Int, at now: Duration) -> Bool {
    servers[index].restartTimer.started(at: now)
    servers[index].problem = nil
    // Somebody else may have started it meanwhile.
    if servers[index].process.adopt() { return true }
    do {
      try servers[index].checkAddressesAreFree()
      try Directories.create(servers[index].process.directory)
      try servers[index].process.start(clusterArguments)
      return true
    } catch {
      servers[index].problem = "failed to start: \(error)"
      note(index, "failed to start: \(error)")
      scheduleRestart(index, at: now)
      return false
    }
  }

  /// `advance` completes a restart, and undoes a kill or a pause after `duration`, if there is one.
  package mutating func perform(
    _ action: ProcessAction, on index: Int, at now: Duration, for duration: Duration? = nil
  ) throws(CommandFailure) {
    observe(index, at: now)
    let server = servers[index]
    guard server.state.actions(canPause: server.canPause).contains(action) else {
      throw CommandFailure(
        action == .pause && !server.canPause
          ? "\(server.name) is a real node, which can be killed or restarted, but not paused."
          : "Cannot \(action.rawValue) \(server.name), which is \(server.state.rawValue).")
    }
    if case .guest = role, action == .kill || action == .restart, let id = server.process.process {
      // Without the record, `up` only takes the exit for a failure.
      try? directory.record(action == .kill ? .kill : .restart, of: id, name: server.name)
    }
    servers[index].plan = duration.map { .restore(at: now + $0) }
    switch action {
    case .kill:
      servers[index].process.kill()
    case .pause:
      servers[index].process.pause()
      note(index, "paused")
    case .resume:
      servers[index].process.resume()
      note(index, "resumed")
    case .restart:
      servers[index].plan = .restart(killAt: now + Self.stopTimeout)
      servers[index].process.terminate()
      if server.isRunning { note(index, "is stopping for a restart") }
    }
  }

  /// Undoes at once each kill and pause that was to last only for a time.
  package mutating func restoreAll(at now: Duration) {
    for index in servers.indices {
      guard case .restore = servers[index].plan else { continue }
      servers[index].plan = .restore(at: now)
    }
    advance(at: now)
  }

  private mutating func restore(_ index: Int, at now: Duration) {
    servers[index].plan = nil
    switch servers[index].process.state {
    case .paused:
      servers[index].process.resume()
      note(index, "resumed")
    case .notStarted, .ended:
      if start(index, at: now) { note(index, "restarted") }
    case .running:
      break
    }
  }

  private mutating func note(_ index: Int, _ event: String) {
    if case .owner = role { events.append("\(servers[index].name) \(event)") }
  }

  // MARK: - Stopping

  /// Stops the servers, the members last, and returns whether all of them have exited cleanly. It kills those that
  /// take too long, and all of them as soon as `wait` returns false. `wait` pauses for a moment.
  package mutating func stopAll(sparingAdopted: Bool, wait: () -> Bool, log: (String) -> Void) -> Bool {
    for index in servers.indices {
      _ = servers[index].process.reap()
      _ = servers[index].process.observe()
    }
    let stopping = servers.indices.filter { sparingAdopted ? servers[$0].isChild : servers[$0].isRunning }
    log("stopping \(stopping.count) server\(stopping.count == 1 ? "" : "s") …")
    var members = stopping.filter { servers[$0].kind == .master }
    let others = stopping.filter { servers[$0].kind != .master }
    for index in others { servers[index].process.terminate() }
    let began = Clocks.uptime
    var isClean = true
    while stopping.contains(where: { servers[$0].isRunning }) {
      let isLate = Clocks.uptime - began > .seconds(ClusterShutdown.mastersDelaySeconds)
      if isLate || !others.contains(where: { servers[$0].isRunning }) {
        for index in exchange(&members, with: []) { servers[index].process.terminate() }
      }
      let isPatient = wait()
      for index in stopping where servers[index].process.reap() {
        guard let termination = servers[index].process.termination, !termination.isClean else { continue }
        isClean = false
        log("\(servers[index].name) \(termination); see \(servers[index].process.logFile)")
      }
      guard !isPatient || Clocks.uptime - began > Self.stopTimeout else { continue }
      for index in stopping { servers[index].process.kill() }
    }
    return isClean
  }
}
