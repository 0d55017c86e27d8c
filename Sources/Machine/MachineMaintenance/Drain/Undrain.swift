internal import KubeClient
internal import KubeObject
internal import KubeTypes
internal import MachineMembership
internal import MachineState

/// The steps that bring a machine back from its drain. Each can be repeated.
struct Undrain {
  let node: NodeDrain
  /// Nil unless the machine is a master.
  let master: MasterDrain?

  func run(to use: MachineUse, by deadline: DrainDeadline) async throws {
    let name = node.name
    if let master, !use.hasStoppedServers {
      try await deadline.run("Starting the servers of \(name)") {
        // This needs only the store, so it also helps when the other API servers have failed.
        try await master.settings { $0.endDrain(of: name) }
        return try await [master.probe().health.problem].compactMap(\.self)
      }
    }
    // Waiting helps against all failures but a Node that does not exist.
    do { _ = try await node.read() } catch { if (error as? APIStatus)?.isNotFound == true { throw error } }
    // Balancers have to find the servers, and proxies a node that has just returned.
    try await Task.sleep(for: MachineDrain.settlingTime)
    try await deadline.run(use.isCordoned ? "Leaving \(name) cordoned, as it was" : "Uncordoning \(name)") {
      guard try await node.read().isReady else { return ["its node is not ready"] }
      try await node.mark(use.drain.flatMap(DrainState.init(rawValue:)), isCordoned: use.isCordoned)
      return []
    }
  }
}
