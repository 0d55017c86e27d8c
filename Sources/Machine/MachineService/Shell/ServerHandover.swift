internal import EtcdClient
internal import Host
internal import Logging
internal import MachineState

/// A master's part in `tern drain`. Each server hands its address, Lease or clients over when it stops.
///
/// It waits for as long as they need, since the command has the timeout. It throws if the drain is undone meanwhile.
struct ServerHandover {
  let machine: Machine
  let inbox: MachineSupervisor.Inbox
  let store: EtcdClient

  /// Stops what `plan` stops, apart from the API server, which the others need for their handover.
  func prepare(for plan: MachinePlan) async throws {
    machine.logger.notice("this master is drained, so its servers stop until `tern undrain`")
    var first = plan
    first.keepsAPIServer = true
    inbox.send(.follow(first))
    try await waitForExit(of: first.stoppedRoles)
  }

  /// Tells the command when all have stopped. Returns at once unless the settings ask for that.
  func confirm(in settings: ClusterSettings) async throws {
    let name = machine.configuration.name
    guard settings.drains[name] == .draining else { return }
    try await waitForExit(of: DrainState.stoppedRoles)
    try await SettingsStore(store).update { present in
      var next = present ?? settings
      next.confirmDrain(of: name)
      return next
    }
  }

  private func waitForExit(of roles: [Role]) async throws {
    for process in RoleProcess.all where roles.contains(process.role) {
      guard try await !hasExited(process) else { continue }
      machine.logger.notice("the drain waits for \(process.rawValue) to stop")
      while try await !hasExited(process) {
        guard let settings = try? await SettingsStore(store).read() else { continue }
        guard settings.drains[machine.configuration.name] != nil else {
          throw CommandFailure("the drain was undone before \(process.rawValue) had stopped")
        }
      }
    }
  }

  /// Waits up to a second for that.
  private func hasExited(_ process: RoleProcess) async throws -> Bool {
    for _ in 0..<10 {
      if inbox.status(of: process)?.since == nil { return true }
      try await Task.sleep(for: .milliseconds(100))
    }
    return false
  }
}
