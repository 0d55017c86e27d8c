internal import Checkers
internal import Keyspace

/// LeaseKeepsItsTime: the log never gives a lease less time than a client was promised.
///
/// A leader's revocation leaves it none, and a lease checkpoint leaves what a leader that was elected now would grant.
/// So a checkpoint that is too short breaks the rule at once, with or without an election.
final class LeaseRules {
  private unowned let world: World
  /// Until when each lease must last, in the simulation's nanoseconds.
  private var promised: [LeaseID: UInt64] = [:]
  /// The seconds of each lease's checkpoint, if it has one.
  private var checkpoints: [LeaseID: Int64] = [:]

  init(_ world: World) {
    self.world = world
  }

  func responded(to request: History.Request, _ response: History.Response, arrivedAt time: UInt64) {
    switch (request, response.body) {
    case (_, .leaseGrant(let id, let ttl)), (.leaseKeepAlive(let id), .leaseKeepAlive(let ttl)):
      guard ttl > 0 else { return }
      let nanoseconds = UInt64(Double(ttl) * 1e9 * (1 - 2 * SimulatedClock.maxDrift))
      promised[id] = max(promised[id] ?? 0, time + nanoseconds)
      if let seconds = checkpoints[id] { check(id, hasLeft: seconds) }
    default: break
    }
  }

  /// Takes in a committed command that has succeeded.
  func applied(_ command: Command, isLeadersOwn: Bool) {
    switch command {
    case .leaseCheckpoint(let leases):
      for lease in leases {
        checkpoints[lease.id] = lease.seconds > 0 ? lease.seconds : nil
        world.coverage.reach(lease.seconds > 0 ? .leaseCheckpointed : .leaseCheckpointCleared)
        if lease.seconds > 0 { check(lease.id, hasLeft: lease.seconds) }
      }
    case .leaseRevoke(let id):
      if isLeadersOwn { check(id, hasLeft: 0) }
      (promised[id], checkpoints[id]) = (nil, nil)
    default: break
    }
  }

  private func check(_ id: LeaseID, hasLeft seconds: Int64) {
    guard let end = promised[id], world.now + world.jumped + UInt64(seconds) * 1_000_000_000 < end else {
      return
    }
    world.violated(
      "LeaseKeepsItsTime",
      "the log leaves lease \(id) \(seconds) s, but it must last until \(end / 1_000_000) ms")
  }
}
