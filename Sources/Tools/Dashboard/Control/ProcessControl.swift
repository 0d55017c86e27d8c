import ClusterControl
import Logging
import Synchronization

/// Kills, pauses, resumes and restarts the servers of `tern up`.
final class ProcessControl: Sendable {
  private let processes: Mutex<[ControlledProcess]>
  private let clusterArguments: [String]
  private let directory: DashboardDirectory
  private let logger: Logger

  init(_ list: ProcessList, directory: DashboardDirectory, logger: Logger) {
    processes = Mutex(list.entries.map(ControlledProcess.init))
    clusterArguments = list.clusterArguments
    self.directory = directory
    self.logger = logger
  }

  func view() -> [ControlView.Process] {
    processes.withLock { processes in
      for index in processes.indices { processes[index].refresh() }
      return processes.map(\.view)
    }
  }

  func perform(_ action: ProcessAction, on name: String) throws(Refusal) {
    try processes.withLock { processes throws(Refusal) in
      guard let index = processes.firstIndex(where: { $0.entry.name == name }) else {
        throw Refusal(404, "`tern up` has no process of this name.")
      }
      try processes[index].perform(action, at: .now, directory: directory)
    }
    logger.notice("action", metadata: ["action": "\(action.rawValue)", "process": "\(name)"])
  }

  /// Carries out restarts until the task is cancelled or the cluster is gone.
  func run() async {
    while !Task.isCancelled, directory.isClusterUp {
      processes.withLock { processes in
        for index in processes.indices {
          processes[index].advance(at: .now, clusterArguments: clusterArguments)
        }
      }
      try? await Task.sleep(for: .milliseconds(200))
    }
    // A task of its own is not cancelled, so it can sleep.
    await Task { await self.waitForStartingServers() }.value
  }

  private func waitForStartingServers() async {
    for _ in 0..<100 {
      let isStarting = processes.withLock { processes in
        for index in processes.indices { processes[index].refresh() }
        return processes.contains(where: \.isStarting)
      }
      guard isStarting else { return }
      try? await Task.sleep(for: .milliseconds(20))
    }
  }
}
