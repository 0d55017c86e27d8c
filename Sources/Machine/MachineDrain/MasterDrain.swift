internal import EtcdAPI
internal import EtcdClient
internal import Host
internal import MachineState
internal import MachineUpgrade
internal import NIOCore
internal import StoreAdministration

/// The requests of a master's drain to the store and to the masters' own servers.
struct MasterDrain {
  /// The one that runs the command.
  let machine: Machine
  let target: ClusterSettings.Master
  let store: EtcdClient

  /// Returns them as they are after the change.
  @discardableResult
  func settings(_ change: (inout ClusterSettings) -> Void = { _ in }) async throws -> ClusterSettings {
    try await SettingsStore(store).update { present in
      guard var next = present else { throw CommandFailure("the store has no settings. See `tern doctor`.") }
      change(&next)
      return next
    }
  }

  func problem(of master: ClusterSettings.Master) async -> String? {
    await UpgradeObserver(machine: machine, masters: [master]).problem(of: master)
  }

  func memberResponds() async -> Bool { (try? await status(of: target)) != nil }

  /// Does nothing unless the target leads the store.
  func transferLeadership(to successor: ClusterSettings.Master) async throws {
    let own = try await status(of: target)
    guard own.leader == own.header.memberID else { return }
    let id = try await status(of: successor).header.memberID
    try await machine.withStore(on: [target]) { try await $0.moveLeader(to: id) }
  }

  private func status(of master: ClusterSettings.Master) async throws -> Etcdserverpb_StatusResponse {
    try await ClusterSurvey.withClient(machine.store(on: [master]), .seconds(5)) {
      client throws(CallFailure) in try await client.status()
    }.get()
  }
}
