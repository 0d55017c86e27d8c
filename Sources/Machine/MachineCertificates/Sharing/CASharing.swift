internal import EtcdClient
internal import Host
internal import Logging
internal import MachineState
internal import MasterJoin

/// Exchanges a master's CAs and revocations with the other masters, through the store.
struct CASharing: Sendable {
  let machine: Machine
  let user: ServiceUser

  /// It asks the other members too, because they cut this one off when its certificate is revoked.
  func withStore<Value>(_ body: (CAStore) async throws -> Value) async throws -> Value {
    let (layout, name) = (machine.layout, machine.configuration.name)
    let (masters, key) = try user.accessingFiles {
      (
        try ClusterSettings.load(layout).masters(preferring: name),
        try SmallFile.read(
          layout.stateDirectory + "/" + (machine.isArbiter ? SharedFiles.arbiterKey : "cluster.key"))
      )
    }
    return try await machine.withStore(on: masters) {
      try await body(CAStore(client: $0, clusterKey: key, isArbitersCopy: machine.isArbiter))
    }
  }

  /// Returns the record that this master then has, or nil if no master has published one yet.
  @discardableResult
  func synchronize(_ store: CAStore) async throws -> (record: CARecord, revision: Int64)? {
    for _ in 0..<10 {
      // The files come first: if another process applies a later record meanwhile, this one is not the newer.
      let (local, applied, inherited) = try user.accessingFiles {
        try MasterCertificates.readCAs(machine.layout)
      }
      let (stored, revision) = try await store.read()
      let step =
        machine.isArbiter
        ? CASharingStep(arbitersCopy: stored, local: local, applied: applied, inherited: inherited)
        : CASharingStep(stored: stored, local: local, applied: applied, inherited: inherited)
      switch step {
      case .publish(let record):
        try await store.write(record, replacing: revision)
      case .apply(let record):
        try await MasterCertificates.with(machine, as: user) { try $0.apply(record, after: applied) }
        machine.logger.info(
          "took the cluster's CAs from the store",
          metadata: ["generation": "\(record.generation)", "rotation": "\(record.rotation?.name ?? "none")"])
      case .confirm(let generation):
        try await store.confirm(generation, master: machine.configuration.name)
        if let stored, try servesArbiter() { try await store.copyForArbiter(stored) }
        return stored.map { ($0, revision) }
      case .wait: return nil
      }
    }
    throw CommandFailure("the store's record of the CAs keeps changing")
  }

  private func servesArbiter() throws -> Bool {
    try machine.isMaster && user.accessingFiles { try ClusterSettings.load(machine.layout) }.arbiter != nil
  }

  /// As `synchronize`, for a command that needs the record.
  func requireRecord(_ store: CAStore) async throws -> (record: CARecord, revision: Int64) {
    guard let found = try await synchronize(store) else {
      throw CommandFailure(
        "no master has shared the key of the store's CA yet. Adopt the master that has certs/ca.key.")
    }
    return found
  }

  /// Describes each master that has not confirmed the record.
  func laggards(behind record: CARecord, _ store: CAStore) async throws -> [String] {
    guard let settings = try await SettingsStore(store.client).read() else {
      throw CommandFailure("the store has no settings yet. Run `tern init` or `tern adopt` again.")
    }
    var late: [String] = []
    for master in settings.masters where try await !store.hasConfirmed(record.generation, master: master.name)
    {
      late.append("\(master.isArbiter ? "arbiter" : "master") \(master.name)")
    }
    return late
  }
}
