import ClusterControl
import Glibc
import Host
import StoreConfiguration
import Supervision

/// The dashboard process of one `tern up`. The cluster does not depend on it, so its failures are only reported.
struct LocalDashboard {
  private enum State {
    case notStarted
    case starting(deadline: Duration)
    case serving(url: String)
    case absent
  }

  private static let startTimeout = Duration.seconds(15)

  let directory: DashboardDirectory
  private let processes: ProcessList
  private var process: ServerProcess
  private var state = State.notStarted
  private var restartTimer = RestartTimer.local

  /// Without `address` no dashboard is started, and a running one is stopped.
  init(address: Address?, servers: [LocalServer], clusterArguments: [String], dataDirectory: String) {
    let directory = DashboardDirectory(dataDirectory: dataDirectory)
    self.directory = directory
    processes = ProcessList(
      entries: servers.map(\.entry), clusterArguments: clusterArguments,
      workingDirectory: Directories.absolute("."), dashboardAddress: address)
    process = ServerProcess(
      name: "dashboard", directory: directory.path,
      arguments: ["dashboard", "--up-directory", dataDirectory] + clusterArguments
        + (address.map { ["--listen", "\($0)"] } ?? []))
  }

  var url: String? { if case .serving(let url) = state { url } else { nil } }

  /// Whether it serves, or there is no point in waiting for that.
  var isSettled: Bool {
    switch state {
    case .notStarted, .starting: false
    case .serving, .absent: true
    }
  }

  /// A member that is named "dashboard" has the directory for itself.
  private var isDirectoryTaken: Bool { processes.entries.contains { $0.process.directory == directory.path } }

  /// Makes this run neither start nor replace a dashboard, because another `tern up` does.
  mutating func leaveAlone() {
    state = directory.url.map { .serving(url: $0) } ?? .absent
  }

  /// Starts the process if that is due, and returns what has gone wrong since the last call.
  mutating func refresh(at now: Duration, restarts: Bool) -> String? {
    if process.reap() {
      state = .absent
      if restarts { restartTimer.exited(at: now) }
      return "the dashboard \(process.termination?.description ?? "exited"); see \(process.logFile)"
    }
    switch state {
    case .notStarted:
      return start(at: now)
    case .absent where restartTimer.isDue(at: now):
      return start(at: now)
    case .starting(let deadline):
      if let url = directory.url {
        state = .serving(url: url)
      } else if now > deadline {
        state = .absent
        return
          "the dashboard has not started yet; see \(process.logFile), and \(ProgramName.quoting("status")) for its address"
      }
    case .serving, .absent:
      break
    }
    return nil
  }

  private mutating func start(at now: Duration) -> String? {
    restartTimer.started(at: now)
    state = .absent
    let isWanted = processes.dashboardAddress != nil
    guard !isDirectoryTaken else {
      return isWanted ? "no dashboard: a member has its directory, \(directory.path)" : nil
    }
    // One that an earlier `tern up` started keeps its URL, unless its servers or --dashboard have changed.
    if (try? directory.processes()) != processes { directory.stopDashboard() }
    do {
      // `tern failover --machine` needs the list, also without a dashboard.
      try Directories.create(directory.path)
      try directory.write(processes)
      guard isWanted else { return nil }
      if !process.adopt() {
        directory.removeURL()
        try process.start([])
      }
    } catch {
      return isWanted ? "the dashboard failed to start: \(error)" : "\(error)"
    }
    state = directory.url.map { .serving(url: $0) } ?? .starting(deadline: now + Self.startTimeout)
    return nil
  }

  mutating func stop(sparingAdopted: Bool) {
    let isChild = process.process != nil && !process.isAdopted
    guard !isDirectoryTaken, isChild || !sparingAdopted else { return }
    directory.stopDashboard()
    // A child that does not hold the directory yet has done nothing.
    if isChild { process.kill() }
  }

  /// The line that tells the user where it is. The token stays out of log files and the system's journal.
  var announcement: String? {
    guard let url else { return nil }
    let isPipe = FileStatus(descriptor: STDOUT_FILENO)?.kind == .pipe
    let isLogged = !isPipe && isatty(STDOUT_FILENO) != 1
    return isLogged
      ? "the dashboard is ready; \(ProgramName.quoting("status")) shows its address" : "dashboard: \(url)"
  }
}
