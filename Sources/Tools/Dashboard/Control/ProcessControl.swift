import ClusterControl
import Host
import Logging
import Synchronization

/// Lets requests on any thread use the supervisor of the servers of `up`.
final class ProcessControl: Sendable {
  private let supervisor: Mutex<LocalSupervisor>
  private let directory: DashboardDirectory
  private let logger: Logger

  init(_ list: ProcessList, directory: DashboardDirectory, logger: Logger) {
    supervisor = Mutex(
      LocalSupervisor(
        list.entries.map(LocalServer.init), role: .guest, clusterArguments: list.clusterArguments,
        directory: directory))
    self.directory = directory
    self.logger = logger
  }

  func view() -> [ControlView.Process] {
    observedServers().map { server in
      ControlView.Process(
        name: server.name, kind: server.kind, state: server.state,
        actions: server.state.actions(canPause: server.canPause),
        problem: server.state == .stopped ? server.problem : nil, firstNode: server.nodes?.lowerBound,
        lastNode: server.nodes?.upperBound)
    }
  }

  func perform(_ action: ProcessAction, on name: String) throws(Refusal) {
    try supervisor.withLock { supervisor throws(Refusal) in
      guard let index = supervisor.servers.firstIndex(where: { $0.name == name }) else {
        throw Refusal(404, "\(ProgramName.quoting("up")) has no process of this name.")
      }
      do throws(CommandFailure) {
        try supervisor.perform(action, on: index, at: Clocks.uptime)
      } catch {
        throw Refusal(409, "\(error)")
      }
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
    supervisor.withLock { supervisor in
      supervisor.observe(at: Clocks.uptime)
      for (index, server) in supervisor.servers.enumerated() where machine.entries.contains(server.entry) {
        // One that is running refuses.
        try? supervisor.perform(server.state == .stopped ? .restart : .resume, on: index, at: Clocks.uptime)
      }
    }
    logger.notice("action", metadata: ["action": "bring-back", "machine": "\(machine.name)"])
  }

  /// Carries out restarts until the task is cancelled or the cluster is gone.
  func run() async {
    while !Task.isCancelled, directory.isClusterUp {
      supervisor.withLock {
        if $0.hasPlans || $0.servers.contains(where: \.isChild) { $0.advance(at: Clocks.uptime) }
      }
      try? await Task.sleep(for: .milliseconds(200))
    }
    // A task of its own is not cancelled, so it can sleep.
    await Task { await self.waitForStartingServers() }.value
  }

  private func observedServers() -> [LocalServer] {
    supervisor.withLock {
      $0.observe(at: Clocks.uptime)
      return $0.servers
    }
  }

  /// `down` would miss a server that does not hold its directory yet.
  private func waitForStartingServers() async {
    for _ in 0..<100 {
      let isStarting = observedServers().contains {
        $0.isChild && DirectoryLock.holder(of: $0.process.directory) != $0.process.process
      }
      guard isStarting else { return }
      try? await Task.sleep(for: .milliseconds(20))
    }
  }
}
