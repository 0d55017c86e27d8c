import ClusterControl
import Configuration
import Console
import Glibc
import Host
import LocalNodes

/// One run of `tern up`: a loop on one thread that owns the processes, takes signals and keys, and shows
/// what it sees four times a second. The members come first in `servers`, then the API servers, then their
/// clients.
final class UpSession {
  /// Who has the dashboard and the state file, and cleans up after the cluster.
  enum Owner {
    case thisProcess(UpStateFile)
    /// A `tern up` in the foreground. This run only starts the servers that are down.
    case anotherProcess(UpState)

    var file: UpStateFile? { if case .thisProcess(let file) = self { file } else { nil } }
  }

  private let configuration: ClusterConfiguration
  private var servers: [LocalServer]
  private let memberCount: Int
  private let apiServers: APIServerGroup?
  private let workloads: WorkloadGroup?
  /// The index of the first server that is a client of the API.
  private let firstClient: Int
  private let pollers: [MemberPoller]
  private let startArguments: [String]
  private let host: NodeHost
  private let owner: Owner
  private var state: UpState
  private let isDetached: Bool
  /// Whether servers that exit are started again.
  private let restarts: Bool

  private var dashboard: LocalDashboard
  private var announcedURL: String?
  private var overview: Overview
  private var events: [String] = []
  private var selected = 0
  /// Members that are to be started again once they have ended.
  private var restarting: Set<Int> = []
  /// Clients that are started once the API is ready, so that they do not begin with errors and back-off.
  private var deferred: [Int] = []
  /// For the real nodes among them, which boot meanwhile.
  private var holds: [BootHold] = []
  private let pace = PollPace()
  /// A client whose process could not be created.
  private var failedClient: String?
  private var wasReady = false
  private var terminal: Terminal?
  private var lastSummary: UInt64 = 0
  private let startTime = Duration.nanoseconds(Clocks.monotonicNanoseconds())

  /// How long members get to come up, and to stop.
  private static let timeout: UInt64 = 60_000_000_000
  private static let mastersDelay = UInt64(ClusterShutdown.mastersDelaySeconds) * 1_000_000_000
  private static let eventsKept = 200
  /// How long the dashboard waits for the cluster to become ready, so that it does not begin with errors.
  private static let dashboardDelay = Duration.seconds(5)
  /// How long `--restart` leaves a server down that the dashboard has killed, so that the failover can be seen.
  private static let downtimeAfterDashboardKill = Duration.seconds(30)

  init(
    configuration: ClusterConfiguration, servers: [LocalServer], pollers: [MemberPoller],
    apiServers: APIServerGroup?,
    workloads: WorkloadGroup?, dashboard: LocalDashboard, startArguments: [String], host: NodeHost,
    owner: Owner, isDetached: Bool,
    restarts: Bool
  ) {
    self.configuration = configuration
    self.servers = servers
    memberCount = configuration.members.count
    self.apiServers = apiServers
    self.workloads = workloads
    self.dashboard = dashboard
    firstClient = servers.count - (workloads?.servers.count ?? 0)
    self.startArguments = startArguments
    self.host = host
    self.owner = owner
    state = UpState(process: getpid(), directories: servers.map(\.process.directory))
    if owner.file == nil { self.dashboard.leaveAlone() }
    self.restarts = restarts
    self.isDetached = isDetached
    self.pollers = pollers
    overview = Overview(members: configuration.members.map { ($0.name, "\($0.client)") })
  }

  /// True when all went well: it was asked to stop and did, or (detached) the cluster serves.
  func run() -> Bool {
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP])
    owner.file?.write(state)
    let missing = servers.indices.filter { !servers[$0].isRunning }
    if missing.count < servers.count {
      let names = missing.map { servers[$0].name }.joined(separator: ", ")
      note(
        "\(servers.count - missing.count) of \(servers.count) servers are already running"
          + (missing.isEmpty ? "" : "; starting \(names)"))
    }
    deferred = missing.filter { $0 >= firstClient }
    for index in missing where index < firstClient && !start(index) {
      return stop(signals, afterFailure: true)
    }
    bootRealNodes()
    if !isDetached, Terminal.isAvailable { terminal = Terminal() }
    let groups = [
      apiServers?.watch(forLiveView: terminal != nil, pace),
      workloads?.watch(forLiveView: terminal != nil, pace),
    ]
    let watchers = pollers.map { $0.watch(pace) } + groups.compactMap { $0 }
    defer { for watcher in watchers { watcher.cancel() } }
    let began = Clocks.monotonicNanoseconds()
    while true {
      let (shouldStop, pressed) = wait(signals)
      if shouldStop { return stop(signals, afterFailure: false) }
      for key in Key.all(in: pressed) {
        if handle(key) == .quit { return stop(signals, afterFailure: false) }
      }
      refresh()
      switch verdict(Clocks.monotonicNanoseconds() - began) {
      case .keepWaiting: break
      case .leaveRunning: return true
      case .giveUp(let reason): return fail(reason, signals)
      }
      show()
    }
  }

  private func bootRealNodes() {
    for index in deferred {
      guard let hold = workloads?.earlyNode(of: servers[index]).flatMap({ BootHold($0) }) else { continue }
      holds.append(hold)
      if !start(index) { failedClient = servers[index].name }
    }
  }

  // MARK: - Polling

  private func wait(_ signals: Int32) -> (shouldStop: Bool, pressed: [UInt8]) {
    var waiting = [pollfd(fd: signals, events: Int16(POLLIN), revents: 0)]
    if terminal != nil { waiting.append(pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)) }
    let pause = pace.pause(usual: .milliseconds(250), isReady: wasReady)
    _ = poll(&waiting, nfds_t(waiting.count), Int32(pause / .milliseconds(1)))
    let shouldStop = !Signals.drain(signals).isEmpty
    guard let terminal, waiting.count == 2, waiting[1].revents != 0 else { return (shouldStop, []) }
    guard let keys = terminal.keys() else { return (true, []) }
    return (shouldStop, keys)
  }

  private var now: Duration { .nanoseconds(Clocks.monotonicNanoseconds()) }

  private func refresh() {
    for index in servers.indices {
      if let id = servers[index].process.process, servers[index].process.reap() { handleExit(index, of: id) }
      observe(index)
      if servers[index].backoff.isDue(at: now), start(index) { note("\(servers[index].name) restarted") }
      servers[index].checkListening()
    }
    let looks = zip(servers, pollers).map {
      (state: $0.process.state, sample: $0.isListening ? $1.sample : nil)
    }
    for event in overview.observe(looks) { note(event) }
    if !deferred.isEmpty, apiServers?.hasReadyServer == true, servers[firstClient - 1].isListening,
      workloads?.canStart == true
    {
      for index in deferred where servers[index].process.state == .notStarted && !start(index) {
        failedClient = servers[index].name
      }
      (deferred, holds) = ([], [])
    }
    if deferred.isEmpty, !isDetached, !state.isFollowing {
      state.isFollowing = true
      owner.file?.write(state)
    }
    let isReady = wasReady || unready.isEmpty
    // A cluster that does not become ready is worth looking at too, but `--detach` would stop it.
    let isOverdue = !isDetached && now - startTime > Self.dashboardDelay
    // The dashboard starts beside the other clients of the API.
    let isAPIReady = workloads != nil && deferred.isEmpty && apiServers?.hasReadyServer == true
    guard isReady || isOverdue || isAPIReady else { return }
    if let problem = dashboard.refresh(at: now, restarts: restarts) { note(problem) }
    if !wasReady, isReady, dashboard.isSettled {
      wasReady = true
      for line in welcome() { note(line) }
    } else if !wasReady, !isOverdue {
      return
    } else if dashboard.url != announcedURL, terminal == nil, let line = dashboard.announcement {
      note(line)
    }
    announcedURL = dashboard.url
  }

  /// `tern failover` and the dashboard start and pause servers too.
  private func observe(_ index: Int) {
    guard let change = servers[index].process.observe() else { return }
    if change == .started { servers[index].backoff.started(at: now) }
    note("\(servers[index].name) was \(change.rawValue) by another process")
  }

  /// The servers that keep the cluster from being ready.
  private var unready: [String] {
    let members = overview.rows.filter { $0.health != .serving }.map(\.name)
    let silent = servers[memberCount..<firstClient].filter { !$0.isListening }.map(\.name)
    let below = members + (silent.isEmpty ? apiServers?.unready ?? [] : silent)
    guard below.isEmpty else { return below }
    let clients = servers[firstClient...].filter { !$0.isListening }.map(\.name)
    return clients.isEmpty ? workloads?.unready ?? [] : clients
  }

  private func handleExit(_ index: Int, of id: Int32) {
    let process = servers[index].process
    let stop = dashboard.directory.takeStop(of: id, name: process.name)
    let isExpected = process.termination == .code(0) || process.termination == .signal(SIGKILL)
    note(
      "\(process.name) \(process.termination?.description ?? "exited")"
        + (isExpected ? "" : "; see \(process.logFile)"))
    servers[index].wasStoppedByDashboard = stop != nil
    // An adopted process may have been on its way out when this command began.
    if restarting.remove(index) != nil || (process.isAdopted && !wasReady) {
      if start(index) { note("\(process.name) restarted") }
    } else {
      scheduleRestart(index, notBefore: stop == .kill ? Self.downtimeAfterDashboardKill : .zero)
    }
  }

  private func scheduleRestart(_ index: Int, notBefore downtime: Duration = .zero) {
    guard restarts else { return }
    // How an adopted process has ended is unknown.
    let wasKilled =
      servers[index].hasExited && [nil, .signal(SIGKILL)].contains(servers[index].process.termination)
    let delay = servers[index].backoff.exited(
      at: now, downtime: max(downtime, wasKilled ? servers[index].downtimeAfterKill : .zero))
    note("\(servers[index].name) will be restarted in \(delay / .seconds(1)) s")
  }

  private enum Verdict {
    case keepWaiting
    case leaveRunning
    case giveUp(String)
  }

  private func verdict(_ elapsed: UInt64) -> Verdict {
    let ended = servers.filter(\.hasExited)
    if isDetached {
      if wasReady { return .leaveRunning }
      if let name = ended.first?.name ?? failedClient { return .giveUp("\(name) failed to start") }
      if elapsed > Self.timeout, !unready.isEmpty {
        let names = unready.joined(separator: ", ")
        return .giveUp("the cluster did not become ready within 60 seconds; not ready: \(names)")
      }
    }
    // What a button has stopped, a button can start again.
    if dashboard.url != nil, ended.contains(where: \.wasStoppedByDashboard) { return .keepWaiting }
    if servers.indices.allSatisfy({ servers[$0].hasExited || deferred.contains($0) }), restarting.isEmpty,
      !wasReady || (terminal == nil && !restarts)
    {
      return .giveUp("all servers have exited")
    }
    return .keepWaiting
  }

  // MARK: - Acting

  private enum KeyEffect { case handled, quit }

  private func handle(_ key: Key) -> KeyEffect {
    switch key {
    case .quit: return .quit
    case .select(let index): if servers.indices.contains(index) { selected = index }
    case .previous: selected = (selected + servers.count - 1) % servers.count
    case .next: selected = (selected + 1) % servers.count
    case .kill: servers[selected].process.kill()
    case .pause: pauseOrResume(selected)
    case .restart: restart(selected)
    }
    return .handled
  }

  private func pauseOrResume(_ index: Int) {
    switch servers[index].process.state {
    case .running where !servers[index].canPause:
      note("\(servers[index].name) is a real node, which can be killed or restarted, but not paused")
    case .running:
      servers[index].process.pause()
      note("\(servers[index].name) paused")
    case .paused:
      servers[index].process.resume()
      note("\(servers[index].name) resumed")
    case .notStarted, .ended:
      break
    }
  }

  private func restart(_ index: Int) {
    if servers[index].isRunning {
      restarting.insert(index)
      servers[index].process.terminate()
      note("\(servers[index].name) is stopping for a restart")
    } else if start(index) {
      note("\(servers[index].name) started")
    }
  }

  private func start(_ index: Int) -> Bool {
    servers[index].backoff.started(at: now)
    // Somebody may have started it by hand meanwhile.
    if servers[index].process.adopt() { return true }
    do {
      try servers[index].checkAddressesAreFree()
      try Directories.create(servers[index].process.directory)
      try servers[index].process.start(startArguments)
      return true
    } catch {
      note("\(servers[index].name) failed to start: \(error)")
      scheduleRestart(index)
      return false
    }
  }

  /// A failed or interrupted start leaves the servers alone that were running before it.
  private func stop(_ signals: Int32, afterFailure: Bool) -> Bool {
    leaveTerminal()
    let sparesAdopted = afterFailure || isDetached
    dashboard.stop(sparingAdopted: sparesAdopted)
    for index in servers.indices {
      _ = servers[index].process.reap()
      _ = servers[index].process.observe()
    }
    let stopping = servers.indices.filter {
      servers[$0].isRunning && !(sparesAdopted && servers[$0].process.isAdopted)
    }
    StandardOutput.print("stopping \(stopping.count) servers …")
    var masters = stopping.filter { servers[$0].kind == .master }
    let others = stopping.filter { servers[$0].kind != .master }
    for index in others { servers[index].process.terminate() }
    let began = Clocks.monotonicNanoseconds()
    var isClean = true
    while stopping.contains(where: { servers[$0].isRunning }) {
      if !others.contains(where: { servers[$0].isRunning })
        || Clocks.monotonicNanoseconds() - began > Self.mastersDelay
      {
        for index in exchange(&masters, with: []) { servers[index].process.terminate() }
      }
      var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
      _ = poll(&waiting, 1, 20)
      let shouldKill = !Signals.drain(signals).isEmpty
      for index in stopping where servers[index].process.reap() {
        guard let termination = servers[index].process.termination, !termination.isClean else { continue }
        isClean = false
        StandardOutput.print("\(servers[index].name) \(termination); see \(servers[index].process.logFile)")
      }
      guard shouldKill || Clocks.monotonicNanoseconds() - began > Self.timeout / 4 else { continue }
      for index in stopping { servers[index].process.kill() }
    }
    let left = servers.filter(\.isRunning).map(\.name)
    if left.isEmpty, let file = owner.file {
      do {
        try host.removeAll()
      } catch {
        isClean = false
        StandardError.print("tern up: \(error)")
      }
      file.remove()
    }
    if isClean {
      StandardOutput.print(left.isEmpty ? "all stopped" : "still running: \(left.joined(separator: ", "))")
    }
    // An interrupted `--detach` has not delivered a cluster.
    return isClean && !afterFailure && !isDetached
  }

  private func fail(_ reason: String, _ signals: Int32) -> Bool {
    leaveTerminal()
    StandardError.print("tern up: \(reason).")
    for process in servers.map(\.process) {
      guard let termination = process.termination, !termination.isClean else { continue }
      StandardError.print("\(process.name) \(termination). Last lines of \(process.logFile):")
      for line in LogTail.lines(of: process.logFile, count: 5) { StandardError.print("  " + line) }
    }
    return stop(signals, afterFailure: true)
  }

  private func leaveTerminal() {
    terminal?.restore()
    terminal = nil
  }

  // MARK: - Showing

  private func note(_ event: String) {
    events.append("\(CurrentTime.localTimeOfDay())  \(event)")
    if events.count > Self.eventsKept { events.removeFirst() }
    guard terminal == nil else { return }
    StandardOutput.print(isDetached ? event : events.last ?? "")
  }

  private func welcome() -> [String] {
    let endpoints = configuration.members.map { "\($0.clientURL)" }.joined(separator: ",")
    var lines = ["the cluster is ready at \(endpoints)"]
    let flags =
      ["--endpoints=\(endpoints)"]
      + configuration.tlsArguments(ca: "--cacert", certificate: "--cert", key: "--key")
    lines.append("try: ETCDCTL_API=3 etcdctl \(flags.joined(separator: " ")) put hello world")
    if let apiServers { lines += apiServers.welcome }
    if let workloads { lines += workloads.welcome }
    // The live view has a line for it.
    if terminal == nil, let line = dashboard.announcement { lines.append(line) }
    if isDetached { lines.append("stop it with: \((["tern down"] + startArguments).joined(separator: " "))") }
    return lines
  }

  private func show() {
    if let terminal {
      let size = terminal.size
      // After a full line, terminals erase its last character together with the rest of the line.
      let screen = Screen(width: size.width - 1, dashboardURL: dashboard.url)
      let rows =
        (apiServers?.rows(servers[memberCount..<firstClient]) ?? [])
        + (workloads?.rows(servers[firstClient...]) ?? [])
      terminal.draw(
        screen.lines(overview, servers: rows, selected: selected, events: events, height: size.height))
    } else if !isDetached, !restarts, wasReady, Clocks.monotonicNanoseconds() - lastSummary > 10_000_000_000 {
      lastSummary = Clocks.monotonicNanoseconds()
      StandardOutput.print("\(CurrentTime.localTimeOfDay())  " + Screen(hasColor: false).summary(overview))
    }
  }
}
