internal import EtcdClient
internal import Host
internal import MachineMembership
internal import MachineState

/// The requests of a master's drain to the store and to the masters' own servers.
struct MasterDrain {
  /// The one that runs the command.
  let machine: Machine
  let target: ClusterSettings.Master
  let store: EtcdClient

  /// Fails unless `name` is a master.
  init?(of name: String, on machine: Machine, store: EtcdClient) async throws {
    let masters = try await SettingsStore(store).read()?.masters ?? []
    guard let target = masters.first(where: { $0.name == name }) else { return nil }
    (self.machine, self.target, self.store) = (machine, target, store)
  }

  /// Returns them as they are after the change.
  @discardableResult
  func settings(_ change: (inout ClusterSettings) -> Void = { _ in }) async throws -> ClusterSettings {
    try await SettingsStore(store).update { present in
      guard var next = present else { throw CommandFailure("the store has no settings. See `tern doctor`.") }
      change(&next)
      return next
    }
  }

  func probe(_ scope: MemberProbe.Scope = .apiServer) async throws -> MemberProbe {
    try await .take(target, from: machine, scope)
  }

  /// Does nothing unless the target leads the store.
  func transferLeadership(to successor: ClusterSettings.Master) async throws {
    let voters = try await MembershipView.confirmed(from: machine).voters
    guard voters.contains(where: { $0.name == target.name && $0.health.isLeader }),
      let id = voters.first(where: { $0.name == successor.name })?.id
    else { return }
    try await machine.withStore(on: [target]) { try await $0.moveLeader(to: id) }
  }
}
