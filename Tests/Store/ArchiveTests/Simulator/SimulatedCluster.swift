import Bytes

@testable import Archive

/// A store with its clients and two archivers.
final class SimulatedCluster {
  private unowned let world: ArchiveSimulation
  let policy: ArchivePolicy
  var store: SimulatedStore
  var end = Int64.max
  private(set) var archivers: [SimulatedArchiver] = []

  init(_ store: SimulatedStore, policy: ArchivePolicy, in world: ArchiveSimulation) {
    (self.store, self.policy, self.world) = (store, policy, world)
    archivers = (0..<2).map { _ in SimulatedArchiver(of: self, in: world) }
  }

  /// Copies and clones run only for a while.
  var isOriginal: Bool { end == .max }

  func step() throws {
    try writeAsClients()
    for archiver in archivers { try archiver.step() }
    recordState()
  }

  /// There are few keys and values, so that two histories often have the same write at a revision.
  func writeAsClients() throws {
    while world.random.chance(world.writeRate) {
      try put(world.random.chance(0.2) ? ["a", "b"] : ["a"], [UInt8(world.random.below(2))])
    }
  }

  func put(_ keys: [String], _ value: [UInt8]) throws {
    world.now += 2
    recordState()
    try store.put(keys, value)
    recordState()
  }

  private func recordState() { world.truth.record(store[store.revision].state, at: world.now) }
}
