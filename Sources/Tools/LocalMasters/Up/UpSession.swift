import ClusterControl
import Console
import Glibc
import Host
import StoreConfiguration
import Supervision

/// One run of `up`: a loop on one thread that owns the processes, takes signals and keys, and shows what it
/// sees four times a second. The members come first in `servers`, then the layer's servers, then its clients.
final class UpSession {
  /// Who has the dashboard and the state file, and cleans up after the cluster.
  enum Owner {
    case thisProcess(UpStateFile)
    /// A `tern up` in the foreground. This run only starts the servers that are down.
    case anotherProcess(UpState)

    var file: UpStateFile? { if case .thisProcess(let file) = self { file } else { nil } }
  }

  private var servers: [LocalServer]
  private let memberCount: Int
  private let layer: (any ClusterLayer)?
  /// The index of the layer's first client.
  private let firstClient: Int
  private let pollers: [MemberPoller]
  private let startArguments: [String]
  private let owner: Owner
  private var state: UpState
  private let isDetached: Bool
  /// Whether servers that exit are started again.
  private let restarts: Bool

  private var dashboard: LocalDashboard
  private var announcedURL: String?
  private var overview: Overview
  private var events: [String] = []
  private let welcome: Welcome
  private var selected = 0
  private var showsAllHints = false
  /// Members that are to be started again once they have ended.
  private var restarting: Set<Int> = []
  /// Clients that are started once the layer accepts them.
  private var deferred: [Int] = []
  private let pace = PollPace()
  /// A client whose process could not be created.
  private var failedClient: String?
  private var wasReady = false
  private var terminal: Terminal?
  private var lastSummary: Duration?
  private let startTime = Clocks.uptime
  private var deadline = ProgressDeadline(at: Clocks.uptime)

  private static let stopTimeout = Duration.seconds(15)
  private static let mastersDelay = Duration.seconds(ClusterShutdown.mastersDelaySeconds)
  /// Without a terminal, the time between two lines on the cluster's state.
  private static let summaryInterval = Duration.seconds(10)
  private static let eventsKept = 200
  /// How long the dashboard waits for the cluster to become ready, so that it does not begin with errors.
  private static let dashboardDelay = Duration.seconds(5)
  /// How long `--restart` leaves a server down that the dashboard has killed, so that the failover can be seen.
  private static let downtimeAfterDashboardKill = Duration.seconds(30)

  init(
    configuration: ClusterConfiguration, servers: [LocalServer], pollers: [MemberPoller],
    layer: (any ClusterLayer)?, dashboard: LocalDashboard, startArguments: [String], owner: Owner,
    isDetached: Bool, restarts: Bool
  ) {
    self.servers = servers
    memberCount = configuration.members.count
    self.layer = layer
    welcome = Welcome(
      masters: configuration, clusterArguments: startArguments, layer: layer?.welcome ?? Welcome())
    self.dashboard = dashboard
    firstClient = servers.count - (layer?.clients.count ?? 0)
    self.startArguments = startArguments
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
    for index in deferred where layer?.hold(servers[index]) == true && !start(index) {
      failedClient = servers[index].name
    }
    if !isDetached, Terminal.isAvailable { terminal = Terminal() }
    let watchers = pollers.map { $0.watch(pace) } + (layer?.watch(forLiveView: terminal != nil, pace) ?? [])
    defer { for watcher in watchers { watcher.cancel() } }
    while true {
      let (shouldStop, pressed) = wait(signals)
      if shouldStop { return stop(signals, afterFailure: false) }
      for key in Key.all(in: pressed) {
        if handle(key) == .quit { return stop(signals, afterFailure: false) }
      }
      refresh()
      switch verdict() {
      case .keepWaiting: break
      case .leaveRunning: return true
      case .giveUp(let reason): return fail(reason, signals)
      }
      show()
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

  private func refresh() {
    for index in servers.indices {
      if let id = servers[index].process.process, servers[index].process.reap() { handleExit(index, of: id) }
      observe(index)
      if servers[index].restartTimer.isDue(at: Clocks.uptime), start(index) {
        note("\(servers[index].name) restarted")
      }
      servers[index].checkListening()
    }
    let looks = zip(servers, pollers).map {
      (state: $0.process.state, sample: $0.isListening ? $1.sample : nil)
    }
    for event in overview.observe(looks) { note(event) }
    deadline.observe(
      progress: overview.servingCount + servers.count(where: \.isListening) + (layer?.progress ?? 0),
      at: Clocks.uptime)
    if !deferred.isEmpty, layer?.acceptsClients == true, servers[firstClient - 1].isListening {
      for index in deferred where servers[index].process.state == .notStarted && !start(index) {
        failedClient = servers[index].name
      }
      deferred = []
      layer?.releaseClients()
    }
    if deferred.isEmpty, !isDetached, !state.isFollowing {
      state.isFollowing = true
      owner.file?.write(state)
    }
    let isReady = wasReady || unready.isEmpty
    // The dashboard starts beside the other clients.
    let hasClients = firstClient < servers.count && deferred.isEmpty && layer?.acceptsClients == true
    guard isReady || isOverdue || hasClients else { return }
    if let problem = dashboard.refresh(at: Clocks.uptime, restarts: restarts) { note(problem) }
    if !wasReady, isReady, dashboard.isSettled {
      wasReady = true
      announceReadiness()
    } else if !wasReady, !isOverdue {
      return
    } else if dashboard.url != announcedURL, terminal == nil, let line = dashboard.announcement {
      note(line)
    }
    announcedURL = dashboard.url
  }

  /// A cluster that does not become ready is worth looking at too, but `--detach` would stop it.
  private var isOverdue: Bool { !isDetached && Clocks.uptime - startTime > Self.dashboardDelay }

  /// `tern failover` and the dashboard start and pause servers too.
  private func observe(_ index: Int) {
    guard let change = servers[index].process.observe() else { return }
    if change == .started { servers[index].restartTimer.started(at: Clocks.uptime) }
    note("\(servers[index].name) was \(change.rawValue) by another process")
  }

  /// The servers that keep the cluster from being ready.
  private var unready: [String] {
    let members = overview.rows.filter { $0.health != .serving }.map(\.name)
    let silent = servers[memberCount..<firstClient].filter { !$0.isListening }.map(\.name)
    let below = members + (silent.isEmpty ? layer?.unreadyServers ?? [] : silent)
    guard below.isEmpty else { return below }
    let clients = servers[firstClient...].filter { !$0.isListening }.map(\.name)
    return clients.isEmpty ? layer?.unreadyClients ?? [] : clients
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
    let delay = servers[index].restartTimer.exited(
      at: Clocks.uptime, downtime: max(downtime, wasKilled ? servers[index].downtimeAfterKill : .zero))
    note("\(servers[index].name) will be restarted in \(delay / .seconds(1)) s")
  }

  private enum Verdict {
    case keepWaiting
    case leaveRunning
    case giveUp(String)
  }

  private func verdict() -> Verdict {
    let ended = servers.filter(\.hasExited)
    if isDetached {
      if wasReady { return .leaveRunning }
      if let name = ended.first?.name ?? failedClient { return .giveUp("\(name) failed to start") }
      if deadline.hasPassed(at: Clocks.uptime), !unready.isEmpty {
        let names = unready.joined(separator: ", ")
        return .giveUp(
          "the cluster did not become ready, and has made no progress for "
            + "\(ProgressDeadline.patience.components.seconds) seconds; not ready: \(names)")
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
    case .hints: showsAllHints.toggle()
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
    servers[index].restartTimer.started(at: Clocks.uptime)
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
    let began = Clocks.uptime
    var isClean = true
    while stopping.contains(where: { servers[$0].isRunning }) {
      if !others.contains(where: { servers[$0].isRunning }) || Clocks.uptime - began > Self.mastersDelay {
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
      guard shouldKill || Clocks.uptime - began > Self.stopTimeout else { continue }
      for index in stopping { servers[index].process.kill() }
    }
    let left = servers.filter(\.isRunning).map(\.name)
    if left.isEmpty, let file = owner.file {
      do {
        try layer?.cleanUp()
      } catch {
        isClean = false
        StandardError.print("\(ProgramName.current) up: \(error)")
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
    StandardError.print("\(ProgramName.current) up: \(reason).")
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

  private func announceReadiness() {
    for event in welcome.events { note(event) }
    // The live view has lines of its own for the rest.
    guard terminal == nil else { return }
    for hint in welcome.hints { note(hint) }
    if let line = dashboard.announcement { note(line) }
    guard isDetached else { return }
    note("stop it with: " + ([ProgramName.asInvoked, "down"] + startArguments).joined(separator: " "))
  }

  private func show() {
    guard let terminal else { return printSummary() }
    let size = terminal.size
    // After a full line, terminals erase its last character together with the rest of the line.
    let screen = Screen(
      width: size.width - 1, dashboardURL: dashboard.url, hints: wasReady || isOverdue ? welcome.hints : [],
      showsAllHints: showsAllHints)
    let rows = layer?.rows(servers: servers[memberCount..<firstClient], clients: servers[firstClient...])
    terminal.draw(
      screen.lines(overview, servers: rows ?? [], selected: selected, events: events, height: size.height))
  }

  private func printSummary() {
    // The first line on a ready cluster comes at once, and that on a slow start after an interval.
    guard
      (lastSummary ?? (wasReady ? nil : startTime)).map({ Clocks.uptime - $0 > Self.summaryInterval }) ?? true
    else {
      return
    }
    if !wasReady, isDetached, !unready.isEmpty {
      lastSummary = Clocks.uptime
      note("waiting for \(unready.joined(separator: ", "))")
    } else if wasReady, !restarts {
      lastSummary = Clocks.uptime
      note(Screen(hasColor: false).summary(overview))
    }
  }
}
