internal import EtcdAPI
package import EtcdClient
internal import Host
internal import KubeObject
package import MachineState
internal import SwiftProtobuf

/// Takes masters out of a cluster.
package enum MasterMembership {
  /// Removes the master's member, its Node and its entry in the settings. `machine` is any master, also the one
  /// that leaves. Throws if the others would have no quorum. It may be run again after an interruption.
  package static func remove(_ name: String, from machine: Machine) async throws {
    let (_, others) = try await check(removalOf: name, from: machine)
    try await machine.withStore(on: others) { store in
      // Otherwise two masters could each find that the quorum does not need it, and both stop.
      try await MaintenanceLock.holding(
        as: "the removal of \(name) on \(machine.configuration.name)", in: store
      ) { _ in
        let (view, others) = try await check(removalOf: name, from: machine)
        // A master that stops hands its address, its clients and its Leases over, for which it needs its member.
        var stopsFirst = name == machine.configuration.name && view.hasQuorum(without: name)
        if stopsFirst { stopsFirst = try await MachineUnit.isActive() }
        do {
          if stopsFirst { try await MachineUnit.stop() }
          try await Retry.run("the removal of \(name)", timeout: .seconds(30)) {
            try await machine.withStore(on: others) { store in
              let members = try await store.memberList().members
              for member in members where member.name == name { try await removeMember(member.id, store) }
            }
          }
        } catch {
          // Another master may have failed meanwhile, so that the quorum needs this one.
          if stopsFirst { try? await MachineUnit.enable() }
          throw error
        }
        try await Retry.run("the removal of \(name)", timeout: .seconds(30)) {
          try await forget(name, through: others, from: machine)
        }
      }
    }
  }

  /// Throws unless the master can be removed. Also returns the other masters that are up.
  private static func check(removalOf name: String, from machine: Machine) async throws -> (
    view: MembershipView, others: [ClusterSettings.Master]
  ) {
    let view: MembershipView
    do { view = try await MembershipView.confirmed(from: machine) } catch {
      throw CommandFailure("cannot remove \(name): \(error). See `tern doctor`.")
    }
    let others = view.reachable.filter { $0.name != name }
    if let objection = view.objection(toRemoving: name) ?? (others.isEmpty ? "no other master is up" : nil) {
      throw CommandFailure("cannot remove \(name): \(objection).")
    }
    return (view, others)
  }

  /// Returns why `remove` would refuse, or nil. Throws unless the store has a quorum.
  package static func refusal(toRemove name: String, from machine: Machine) async throws -> String? {
    try await MembershipView.confirmed(from: machine).objection(toRemoving: name).map {
      "cannot remove \(name): \($0)."
    }
  }

  package static func removeMember(_ id: UInt64, _ store: EtcdClient) async throws {
    let _: Etcdserverpb_MemberRemoveResponse = try await store.unary(
      RPC.Cluster.memberRemove, Etcdserverpb_MemberRemoveRequest.with { $0.id = id }, kind: .write)
  }

  /// The entry in the settings goes last, since it shows that something is left to do.
  package static func forget(_ name: String, through masters: [ClusterSettings.Master], from machine: Machine)
    async throws
  {
    await machine.deleteNode(name, through: masters)
    try await changeMasters(through: masters, from: machine) { $0.filter { $0.name != name } }
  }

  package static func changeMasters(
    through masters: [ClusterSettings.Master], from machine: Machine,
    _ change: ([ClusterSettings.Master]) -> [ClusterSettings.Master]
  ) async throws {
    _ = try await machine.withStore(on: masters) { store in
      try await SettingsStore(store).update { present in
        var settings = try present ?? ClusterSettings.load(machine.layout)
        settings.masters = change(settings.masters)
        guard !settings.controlPlane.isEmpty else { throw CommandFailure("the cluster would have no master") }
        return settings
      }
    }
  }
}
