import ClusterControl
import Console
import EtcdClient
import FailoverTest
import Glibc
import Host
import LoadGenerator
import StoreMonitor

/// The terminal of an `up` in the foreground: it turns keys into actions, and draws the screen.
final class LiveView {
  /// Long enough to see the cluster without its old leader, and short enough to press the key again soon.
  private static let faultDuration = Duration.seconds(2)

  private let terminal = Terminal()
  private let load: WriteLoad
  private let benchmark: ShortSweep
  private var failovers = FailoverLog()
  /// Until the user chooses a server or acts on one, the selection follows the leader.
  private var choice: Int?
  private var selected = 0
  private var showsAllHints = false
  private var isDemonstrating = false
  private var awaitsBenchmark = false
  /// The uptime of the last frame during which its own load or benchmark ran.
  private var lastWriting: Duration?
  /// By server. They resume a frozen leader even if this process is killed.
  private var freezeGuards: [Int: FreezeGuard] = [:]

  init(store: StoreAccess) {
    load = WriteLoad(store: store)
    benchmark = ShortSweep(store: store)
  }

  /// Call it when standard input is readable. Returns false when the user quits or the terminal is gone.
  func handleKeys(_ supervisor: inout LocalSupervisor, _ overview: Overview, note: (String) -> Void) -> Bool {
    // Nobody would resume a frozen leader while this process is suspended.
    guard let bytes = terminal.keys(beforeSuspending: { supervisor.restoreAll(at: Clocks.uptime) }) else {
      return false
    }
    for key in Key.all(in: bytes) {
      guard key != .quit else { return false }
      do {
        try handle(key, &supervisor, leader: overview.leader)
      } catch {
        note(error.description)
      }
    }
    return true
  }

  private func handle(_ key: Key, _ supervisor: inout LocalSupervisor, leader: Int?) throws(CommandFailure) {
    let count = supervisor.servers.count
    switch key {
    case .select(let index): if index < count { select(index) }
    case .previous: select((selected + count - 1) % count)
    case .next: select((selected + 1) % count)
    case .kill, .pause, .restart:
      select(selected)
      let toggle: ProcessAction = supervisor.servers[selected].state == .paused ? .resume : .pause
      try perform(key == .kill ? .kill : key == .pause ? toggle : .restart, on: selected, &supervisor)
    case .killLeader, .freezeLeader:
      (isDemonstrating, showsAllHints) = (true, false)
      // A leader that has just got a signal may not show it yet.
      guard let leader, !supervisor.hasPlan(for: leader) else {
        throw CommandFailure("there is no leader at the moment")
      }
      if key == .freezeLeader, let process = supervisor.servers[leader].process.process {
        if freezeGuards[leader] == nil { freezeGuards[leader] = try FreezeGuard(for: [process]) }
      }
      try perform(key == .killLeader ? .kill : .pause, on: leader, &supervisor, for: Self.faultDuration)
    case .load:
      (isDemonstrating, showsAllHints) = (true, false)
      if load.status.isRunning { load.stop() } else { load.start() }
    case .benchmark:
      (isDemonstrating, showsAllHints, awaitsBenchmark) = (true, false, true)
      if benchmark.status.isRunning { benchmark.stop() } else { benchmark.start() }
    case .hints: showsAllHints.toggle()
    case .quit: break
    }
  }

  private func select(_ index: Int) { (choice, selected) = (index, index) }

  private func perform(
    _ action: ProcessAction, on index: Int, _ supervisor: inout LocalSupervisor, for duration: Duration? = nil
  ) throws(CommandFailure) {
    let (time, wasRunning) = (
      Clocks.realtimeNanoseconds() / 1_000_000, supervisor.servers[index].state == .running
    )
    try supervisor.perform(action, on: index, at: Clocks.uptime, for: duration)
    let names: [ProcessAction: String] = [.kill: "kill -9", .pause: "freeze", .restart: "restart"]
    guard wasRunning, let name = names[action] else { return }
    let hasJustWritten = lastWriting.map { Clocks.uptime - $0 < .seconds(1) } ?? false
    failovers.record(
      signal: name, to: supervisor.servers[index].name, at: Int64(time),
      isUnderLoad: isWriting ? true : hasJustWritten ? false : nil)
  }

  private var isWriting: Bool { load.status.isRunning || benchmark.status.isRunning }

  /// Ends the guards of the servers that are no longer frozen.
  func observe(_ servers: [LocalServer]) {
    freezeGuards = freezeGuards.filter { servers[$0.key].state == .paused }
  }

  /// Returns why the benchmark has ended early, once.
  func takeProblem() -> String? {
    let status = benchmark.status
    guard awaitsBenchmark, !status.isRunning else { return nil }
    awaitsBenchmark = false
    return status.problem.map { "the benchmark has stopped: \($0)" }
  }

  /// Adds its own state to the screen, and draws that.
  func draw(_ screen: consuming Screen) {
    selected = choice ?? screen.overview.leader ?? selected
    failovers.observe(screen.store)
    if isWriting { lastWriting = Clocks.uptime }
    (screen.selected, screen.showsAllHints) = (selected, showsAllHints)
    screen.panel = DemonstrationPanel(
      load: load.status, failovers: failovers.rows, benchmark: benchmark.status, isInUse: isDemonstrating,
      lacksTimes: screen.store.lacksUser)
    let size = terminal.size
    // After a full line, terminals erase its last character together with the rest of the line.
    terminal.draw(screen.lines(width: size.width - 1, height: size.height))
  }

  /// Gives the terminal back, and lets the load check its last writes and delete its keys. Without a quorum that
  /// would take long, and their lease deletes them.
  func close() {
    terminal.restore()
    benchmark.stop()
    load.stop()
    for _ in 0..<200 where !load.hasFinished { usleep(10_000) }
    let status = load.status
    guard status.acknowledged > 0 else { return }
    StandardOutput.print(DemonstrationPanel.verdict(of: status))
  }
}
