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

  /// Pauses those of the machine's processes that run. Like a power loss, that closes no connection.
  func takeAway(_ machine: MasterMachine) {
    var servers = machine.entries.map(\.process)
    for index in servers.indices { _ = servers[index].observe() }
    ServerProcess.pauseAll(&servers)
    logger.notice("action", metadata: ["action": "take-away", "machine": "\(machine.name)"])
  }

  /// Resumes the machine's paused processes, and starts its stopped ones.
  func bringBack(_ machine: MasterMachine) {
    processes.withLock { processes in
      for index in processes.indices where machine.entries.contains(processes[index].entry) {
        processes[index].refresh()
        let action: ProcessAction = processes[index].view.state == .stopped ? .restart : .resume
        // One that is running refuses.
        try? processes[index].perform(action, at: .now, directory: directory)
      }
    }
    logger.notice("action", metadata: ["action": "bring-back", "machine": "\(machine.name)"])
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
