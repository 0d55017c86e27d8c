import ClusterControl
import Configuration
import Glibc
import Host

/// One run of `tern up`: a loop on one thread that owns the processes, the members first and then the API
/// servers, takes signals and keys, and shows what it sees four times a second.
final class UpSession {
  private let configuration: ClusterConfiguration
  private var processes: [ServerProcess]
  private let memberCount: Int
  private let apiServers: APIServerGroup?
  private let pollers: [MemberPoller]
  private let startArguments: [String]
  private let file: UpStateFile
  private let downHint: String
  private let isDetached: Bool

  private var overview: Overview
  private var events: [String] = []
  private var selected = 0
  /// Members that are to be started again once they have ended.
  private var restarting: Set<Int> = []
  private var wasReady = false
  private var terminal: Terminal?
  private var lastSummary: UInt64 = 0

  /// How long members get to come up, and to stop.
  private static let timeout: UInt64 = 60_000_000_000
  private static let eventsKept = 200

  init(
    configuration: ClusterConfiguration, members: [ServerProcess], apiServers: APIServerGroup?,
    startArguments: [String], file: UpStateFile, downHint: String, isDetached: Bool
  ) {
    self.configuration = configuration
    processes = members + (apiServers?.processes ?? [])
    memberCount = members.count
    self.apiServers = apiServers
    self.startArguments = startArguments
    self.file = file
    self.downHint = downHint
    self.isDetached = isDetached
    pollers = configuration.members.map { MemberPoller($0.metrics) }
    overview = Overview(members: configuration.members.map { ($0.name, "\($0.client)") })
  }

  /// True when all went well: it was asked to stop and did, or (detached) the cluster serves.
  func run() -> Bool {
    let signals = Signals.pipe([SIGTERM, SIGINT, SIGHUP])
    file.write(UpState(process: getpid(), directories: processes.map(\.directory)))
    for index in processes.indices where !start(index) {
      return stop(signals, afterFailure: true)
    }
    for poller in pollers { poller.start() }
    let watching = apiServers?.watch()
    defer {
      for poller in pollers { poller.stop() }
      watching?.cancel()
    }
    if !isDetached, Terminal.isAvailable { terminal = Terminal() }
    let began = Clocks.monotonicNanoseconds()
    while true {
      let (shouldStop, pressed) = wait(signals)
      if shouldStop { return stop(signals, afterFailure: false) }
      for key in pressed {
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

  // MARK: - Polling

  private func wait(_ signals: Int32) -> (shouldStop: Bool, pressed: [UInt8]) {
    var waiting = [pollfd(fd: signals, events: Int16(POLLIN), revents: 0)]
    if terminal != nil { waiting.append(pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)) }
    _ = poll(&waiting, nfds_t(waiting.count), 250)
    let shouldStop = !Signals.drain(signals).isEmpty
    guard let terminal, waiting.count == 2, waiting[1].revents != 0 else { return (shouldStop, []) }
    guard let keys = terminal.keys() else { return (true, []) }
    return (shouldStop, keys)
  }

  private func refresh() {
    for index in processes.indices {
      guard let termination = processes[index].reap() else { continue }
      let isExpected = termination.isClean || termination == .signal(SIGKILL)
      note(
        "\(processes[index].name) \(termination)" + (isExpected ? "" : "; see \(processes[index].logFile)"))
      if restarting.remove(index) != nil, start(index) { note("\(processes[index].name) restarted") }
    }
    let looks = zip(processes, pollers).map { (state: $0.state, sample: $1.sample) }
    for event in overview.observe(looks) { note(event) }
    if !wasReady, overview.servingCount == memberCount, apiServers?.areReady ?? true {
      wasReady = true
      for line in welcome() { note(line) }
    }
  }

  private enum Verdict {
    case keepWaiting
    case leaveRunning
    case giveUp(String)
  }

  private func verdict(_ elapsed: UInt64) -> Verdict {
    let ended = processes.filter { if case .ended = $0.state { true } else { false } }
    if isDetached {
      if wasReady { return .leaveRunning }
      if let first = ended.first { return .giveUp("\(first.name) failed to start") }
      if elapsed > Self.timeout { return .giveUp("the cluster did not become ready within 60 seconds") }
    }
    if ended.count == processes.count, restarting.isEmpty, !wasReady || terminal == nil {
      return .giveUp("all servers have exited")
    }
    return .keepWaiting
  }

  // MARK: - Acting

  private enum KeyEffect { case handled, quit }

  private func handle(_ key: UInt8) -> KeyEffect {
    switch key {
    case UInt8(ascii: "q"), 4:
      return .quit
    case UInt8(ascii: "1")...UInt8(ascii: "9"):
      let index = Int(key - UInt8(ascii: "1"))
      if processes.indices.contains(index) { selected = index }
    case UInt8(ascii: "k"):
      processes[selected].kill()
    case UInt8(ascii: "p"):
      pauseOrResume(selected)
    case UInt8(ascii: "r"):
      restart(selected)
    default:
      break
    }
    return .handled
  }

  private func pauseOrResume(_ index: Int) {
    switch processes[index].state {
    case .running:
      processes[index].pause()
      note("\(processes[index].name) paused")
    case .paused:
      processes[index].resume()
      note("\(processes[index].name) resumed")
    case .notStarted, .ended:
      break
    }
  }

  private func restart(_ index: Int) {
    if processes[index].process == nil {
      if start(index) { note("\(processes[index].name) started") }
    } else {
      restarting.insert(index)
      processes[index].terminate()
      note("\(processes[index].name) is stopping for a restart")
    }
  }

  private func start(_ index: Int) -> Bool {
    do {
      try processes[index].start(startArguments)
      return true
    } catch {
      note("\(processes[index].name) failed to start: \(error)")
      return false
    }
  }

  private func stop(_ signals: Int32, afterFailure: Bool) -> Bool {
    leaveTerminal()
    restarting = []
    StandardOutput.print(
      "stopping \(processes.count { $0.process != nil }) servers …")
    for index in processes.indices { processes[index].terminate() }
    let began = Clocks.monotonicNanoseconds()
    var isClean = true
    while processes.contains(where: { $0.process != nil }) {
      var waiting = pollfd(fd: signals, events: Int16(POLLIN), revents: 0)
      _ = poll(&waiting, 1, 20)
      let shouldKill = !Signals.drain(signals).isEmpty
      for index in processes.indices {
        if let termination = processes[index].reap(), !termination.isClean {
          isClean = false
          StandardOutput.print("\(processes[index].name) \(termination); see \(processes[index].logFile)")
        }
      }
      guard shouldKill || Clocks.monotonicNanoseconds() - began > Self.timeout / 4 else { continue }
      for index in processes.indices { processes[index].kill() }
    }
    file.remove()
    if isClean { StandardOutput.print("all stopped") }
    return isClean && !afterFailure
  }

  private func fail(_ reason: String, _ signals: Int32) -> Bool {
    leaveTerminal()
    StandardError.print("tern up: \(reason).")
    for member in processes {
      guard case .ended(let termination) = member.state, !termination.isClean else { continue }
      StandardError.print("\(member.name) \(termination). Last lines of \(member.logFile):")
      for line in LogTail.lines(of: member.logFile, count: 5) { StandardError.print("  " + line) }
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
    lines.append("try: ETCDCTL_API=3 etcdctl --endpoints=\(endpoints) put hello world")
    if let apiServers { lines += apiServers.welcome }
    if isDetached { lines.append("stop it with: \(downHint)") }
    return lines
  }

  private func show() {
    if let terminal {
      let size = terminal.size
      let screen = Screen(width: size.width)
      let servers = apiServers?.rows(processes[memberCount...]) ?? []
      terminal.draw(
        screen.lines(overview, servers: servers, selected: selected, events: events, height: size.height))
    } else if !isDetached, wasReady, Clocks.monotonicNanoseconds() - lastSummary > 10_000_000_000 {
      lastSummary = Clocks.monotonicNanoseconds()
      StandardOutput.print("\(CurrentTime.localTimeOfDay())  " + Screen(hasColor: false).summary(overview))
    }
  }
}
