internal import EtcdClient
internal import Host
internal import Logging
internal import MachineState
internal import Timing

/// A master's part in `tern drain`. Each server hands its address, Lease or clients over when it stops.
struct ServerHandover {
  /// The API server may need 33 s to stop.
  private static let timeout = Duration.seconds(40)

  let machine: Machine
  let inbox: MachineSupervisor.Inbox

  /// Stops what `plan` stops, apart from the API server, which the others need for their handover.
  func prepare(for plan: MachinePlan) async {
    machine.logger.notice("this master is drained, so its servers stop until `tern undrain`")
    var first = plan
    first.keepsAPIServer = true
    inbox.send(.follow(first))
    // If they have started when this was the only master, the node's components know no other API server.
    inbox.send(.restart(.node))
    try? await waitForExit(of: first.stoppedRoles)
  }

  /// Tells the command when all have stopped. Returns at once unless the settings ask for that.
  func confirm(in settings: ClusterSettings, store: EtcdClient) async throws {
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
    try await retry(upTo: Self.timeout) {
      for process in RoleProcess.all where roles.contains(process.role) {
        guard inbox.status(of: process)?.since == nil else {
          throw CommandFailure("\(process.rawValue) has not stopped")
        }
      }
    }
  }
}
