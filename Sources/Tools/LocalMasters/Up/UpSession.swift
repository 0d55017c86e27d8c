import ClusterControl
import Console
import EtcdClient
import Glibc
import Host
import StoreConfiguration
import StoreMonitor

/// One run of `up`: a loop on one thread that takes the cluster through its start, waits for signals and keys, and
/// shows what the supervisor and the monitor see. The members are the first servers, then come the layer's servers,
/// then its clients.
final class UpSession {
  /// Who has the dashboard and the state file, and cleans up after the cluster.
  enum Owner {
    case thisProcess(UpStateFile)
    /// A `tern up` in the foreground. This run only starts the servers that are down.
    case anotherProcess(UpState)

    var file: UpStateFile? { if case .thisProcess(let file) = self { file } else { nil } }
  }

  private var supervisor: LocalSupervisor
  private let store: StoreAccess
  private let monitor: StoreMonitor
  private let memberCount: Int
  private let layer: (any ClusterLayer)?
  /// The index of the layer's first client.
  private let firstClient: Int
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
  private let clientURLs: String
  /// Clients that are started once the layer accepts them.
  private var deferred: [Int] = []
  private let pace = PollPace()
  /// A client whose process could not be created.
  private var failedClient: String?
  private var wasReady = false
  private var liveView: LiveView?
  private var lastSummary: Duration?
  private let startTime = Clocks.uptime
  private var deadline = ProgressDeadline(at: Clocks.uptime)

  /// The time between two polls of the members, and two frames.
  private static let interval = Duration.milliseconds(250)
  /// Without a terminal, the time between two lines on the cluster's state.
  private static let summaryInterval = Duration.seconds(10)
  private static let eventsKept = 200
  /// How long the dashboard waits for the cluster to become ready, so that it does not begin with errors.
  private static let dashboardDelay = Duration.seconds(5)

  init(
    configuration: ClusterConfiguration, servers: [LocalServer], store: LocalStore,
    layer: (any ClusterLayer)?, dashboard: LocalDashboard, startArguments: [String], owner: Owner,
    isDetached: Bool, restarts: Bool
  ) {
    supervisor = LocalSupervisor(
      servers, role: .owner(restarts: restarts), clusterArguments: startArguments,
      directory: dashboard.directory)
    self.store = store.access
    monitor = StoreMonitor(store.access, metrics: store.metrics, interval: Self.interval)
    memberCount = configuration.members.count
    self.layer = layer
    welcome = Welcome(
      masters: configuration, clusterArguments: startArguments, layer: layer?.welcome ?? Welcome())
    clientURLs = configuration.members.map(\.clientURL).joined(separator: ",")
    self.dashboard = dashboard
    firstClient = servers.count - (layer?.clients.count ?? 0)
    self.startArguments = startArguments
    self.owner = owner
    state = UpState(process: getpid(), directories: servers.map(\.process.directory))
    if owner.file == nil { self.dashboard.leaveAlone() }
    self.restarts = restarts
    self.isDetached = isDetached
    overview = Overview(members: configuration.members.map { ($0.name, "\($0.client)") })
  }

  private var servers: [LocalServer] { supervisor.servers }

  /// True when all went well: it was asked to stop and did, or (detached) the cluster serves.
  func run() -> Bool {
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP, SIGQUIT])
    owner.file?.write(state)
    guard startMissingServers() else { return stop(signals, afterFailure: true) }
    if !isDetached, Terminal.isAvailable { liveView = LiveView(store: store) }
    let polling = Task.detached { [monitor, pace] in
      await monitor.run(pauseUntilReady: { pace.pauseWhileStarting })
    }
    let watchers = [polling] + (layer?.watch(forLiveView: liveView != nil, pace) ?? [])
    defer { for watcher in watchers { watcher.cancel() } }
    while wait(signals) {
      refresh()
      switch verdict() {
      case .keepWaiting: show()
      case .leaveRunning: return true
      case .giveUp(let reason): return fail(reason, signals)
      }
    }
    return stop(signals, afterFailure: false)
  }

  /// Handles keys, and returns false if the cluster is to stop.
  private func wait(_ signals: Int32) -> Bool {
    var waiting = [pollfd(fd: signals, events: Int16(POLLIN), revents: 0)]
    if liveView != nil { waiting.append(pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)) }
    let pause = pace.pause(usual: Self.interval, isReady: wasReady)
    _ = poll(&waiting, nfds_t(waiting.count), Int32(pause / .milliseconds(1)))
    guard Signals.drain(signals).isEmpty else { return false }
    guard let liveView, waiting[1].revents != 0 else { return true }
    // The leader may have changed since the last frame.
    observe()
    return liveView.handleKeys(&supervisor, overview, note: note)
  }

  // MARK: - Starting

  private func startMissingServers() -> Bool {
    supervisor.isStartingUp = true
    let missing = servers.indices.filter { !servers[$0].isRunning }
    if missing.count < servers.count {
      let names = missing.map { servers[$0].name }.joined(separator: ", ")
      note(
        "\(servers.count - missing.count) of \(servers.count) servers are already running"
          + (missing.isEmpty ? "" : "; starting \(names)"))
    }
    deferred = missing.filter { $0 >= firstClient }
    guard missing.allSatisfy({ $0 >= firstClient || start($0) }) else { return false }
    for index in deferred where layer?.hold(servers[index]) == true && !start(index) {
      failedClient = servers[index].name
    }
    return true
  }

  private func start(_ index: Int) -> Bool {
    defer { supervisor.takeEvents().forEach(note) }
    return supervisor.start(index, at: Clocks.uptime)
  }

  private func observe() {
    supervisor.advance(at: Clocks.uptime)
    supervisor.takeEvents().forEach(note)
    let observations = zip(servers, monitor.mastersAtEndpoints).map { server, report in
      Overview.Observation(
        process: server.process.state, report: server.isListening ? report : nil,
        residentBytes: liveView == nil ? nil : server.residentBytes)
    }
    overview.observe(observations).forEach(note)
    liveView?.observe(servers)
  }

  private func refresh() {
    observe()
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
      (wasReady, supervisor.isStartingUp) = (true, false)
      announceReadiness()
    } else if !wasReady, !isOverdue {
      return
    } else if dashboard.url != announcedURL, liveView == nil, let line = dashboard.announcement {
      note(line)
    }
    announcedURL = dashboard.url
  }

  /// A cluster that does not become ready is worth looking at too, but `--detach` would stop it.
  private var isOverdue: Bool { !isDetached && Clocks.uptime - startTime > Self.dashboardDelay }

  /// The servers that keep the cluster from being ready.
  private var unready: [String] {
    let members = overview.rows.filter { $0.health != .serving }.map(\.name)
    let silent = servers[memberCount..<firstClient].filter { !$0.isListening }.map(\.name)
    let below = members + (silent.isEmpty ? layer?.unreadyServers ?? [] : silent)
    guard below.isEmpty else { return below }
    let clients = servers[firstClient...].filter { !$0.isListening }.map(\.name)
    return clients.isEmpty ? layer?.unreadyClients ?? [] : clients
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
    if servers.indices.allSatisfy({ servers[$0].hasExited || deferred.contains($0) }), !supervisor.hasPlans,
      !wasReady || (liveView == nil && !restarts)
    {
      return .giveUp("all servers have exited")
    }
    return .keepWaiting
  }

  // MARK: - Stopping

  /// A failed or interrupted start leaves the servers alone that were running before it. A further signal kills.
  private func stop(_ signals: Int32, afterFailure: Bool) -> Bool {
    liveView.take()?.close()
    let sparesAdopted = afterFailure || isDetached
    dashboard.stop(sparingAdopted: sparesAdopted)
    var isClean = supervisor.stopAll(sparingAdopted: sparesAdopted) {
      var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
      _ = poll(&waiting, 1, 20)
      return Signals.drain(signals).isEmpty
    } log: {
      Message.print($0)
    }
    let left = servers.filter(\.isRunning).map(\.name)
    if left.isEmpty, let file = owner.file {
      do {
        try layer?.cleanUp()
      } catch {
        isClean = false
        Message.printError("\(ProgramName.current) up: \(error)")
      }
      file.remove()
    }
    if isClean {
      Message.print(left.isEmpty ? "all stopped" : "still running: \(left.joined(separator: ", "))")
    }
    // An interrupted `--detach` has not delivered a cluster.
    return isClean && !afterFailure && !isDetached
  }

  private func fail(_ reason: String, _ signals: Int32) -> Bool {
    liveView.take()?.close()
    Message.printError("\(ProgramName.current) up: \(reason).")
    for process in servers.map(\.process) {
      guard let termination = process.termination, !termination.isClean else { continue }
      Message.printError("\(process.name) \(termination). Last lines of \(process.logFile):")
      for line in LogTail.lines(of: process.logFile, count: 5) { StandardError.print("  " + line) }
    }
    return stop(signals, afterFailure: true)
  }

  // MARK: - Showing

  private static func print(_ hint: Hint) {
    for line in hint.lines(width: Terminal.width(of: STDOUT_FILENO)) { StandardOutput.print(line) }
  }

  private func note(_ event: String) {
    events.append("\(CurrentTime.localTimeOfDay())  \(event)")
    if events.count > Self.eventsKept { events.removeFirst() }
    if liveView == nil { Message.print(isDetached ? event : events.last ?? "") }
  }

  private func announceReadiness() {
    // The live view has lines of its own for the addresses and the hints.
    note("the cluster is ready" + (liveView == nil ? " at \(clientURLs)" : ""))
    welcome.events.forEach(note)
    guard liveView == nil else { return }
    welcome.hints.forEach(Self.print)
    if let line = dashboard.announcement { note(line) }
    guard isDetached else { return }
    Self.print(
      .command(ShellCommand([ProgramName.asInvoked, "down"] + startArguments), label: "stop it with:"))
  }

  private func show() {
    guard let liveView else { return printSummary() }
    if let problem = liveView.takeProblem() { note(problem) }
    let rows = layer?.rows(servers: servers[memberCount..<firstClient], clients: servers[firstClient...])
    liveView.draw(
      Screen(
        overview: overview, store: monitor.view, servers: rows ?? [], events: events,
        dashboardURL: dashboard.url, hints: wasReady || isOverdue ? welcome.hints : []))
  }

  /// Whether the members that respond know other members than those that are configured.
  private var isListEdited: Bool {
    let listed = Set(monitor.view.masters.filter(\.isNamed).map(\.name))
    return !listed.isEmpty && listed != Set(overview.rows.map(\.name))
  }

  private static var adviceOnEdits: String {
    "Members cannot be added or removed by editing the file alone: use \(ProgramName.quoting("member")), or start a "
      + "new cluster with another --data-dir"
  }

  private func printSummary() {
    // The first line on a ready cluster comes at once, and that on a slow start after an interval.
    let last = lastSummary ?? (wasReady ? nil : startTime)
    guard last.map({ Clocks.uptime - $0 > Self.summaryInterval }) ?? true else { return }
    if !wasReady, isDetached, !unready.isEmpty {
      note("waiting for \(unready.joined(separator: ", "))")
      if lastSummary == nil, let index = overview.rows.firstIndex(where: { $0.health != .serving }) {
        note("\(servers[index].process.logFile) says why" + (isListEdited ? ". \(Self.adviceOnEdits)" : ""))
      }
      lastSummary = Clocks.uptime
    } else if wasReady, !restarts {
      lastSummary = Clocks.uptime
      note(overview.summary(writesPerSecond: monitor.view.series.last?.writesPerSecond))
    }
  }
}
