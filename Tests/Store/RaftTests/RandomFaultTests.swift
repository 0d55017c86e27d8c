import Bytes
import Raft
import RaftSearch
import Testing

@Suite("Under random faults")
struct RandomFaultTests {
  @Test func `a cluster stays safe and recovers`() throws {
    var coverage: Set<CoveragePoint> = []

    for seed in UInt64(0)..<84 {
      let world = Self.live(seed: seed)
      try #require(world.violations == [], "seed \(seed)")
      coverage.formUnion(world.coverage)
    }

    #expect(
      coverage.isSuperset(of: [.truncation, .snapshotInstalled, .sentFromDisk, .appliedFromDisk, .newVoters]))
  }

  /// One life of a cluster: faults for a while, then none.
  static func live(seed: UInt64) -> World {
    var world = World(members: seed % 3 == 2 ? 5 : 3, voters: seed % 6 == 5 ? 5 : 3, seed: seed)
    world.lossPercent = [0, 2, 20][world.random.below(3)]
    world.delay = [1, 5, 40][world.random.below(3)]
    for _ in 0..<30 {
      disturb(&world)
      load(&world)
    }

    repair(&world)
    (world.lossPercent, world.delay, world.diskDelay, world.applierDelay) = (0, 1, 1, 1)
    world.run(for: 800)
    for _ in 0..<20 where world.leader == nil { world.run(for: 200) }
    world.run(for: 100)
    if let failure = failureToServe(&world) { world.violations.append("after the repair, \(failure)") }
    return world
  }

  private static func failureToServe(_ world: inout World) -> String? {
    guard let leader = world.leader else { return "there is no leader" }
    let (last, answered) = (world[leader].raft.lastIndex + 3, world.readsAnswered)
    let members = world[leader].raft.membership.all
    world.work = (0, 0, 0)
    world.handle(.proposals(3), on: leader)
    for id in members { world.handle(.read, on: id) }
    world.run(for: 100)
    let work = world.work
    // A read from before the repair may still be waiting for its retry.
    world.run(for: 300)

    if world.readsAnswered < answered + members.count { return "a read is not served" }
    // Without faults each entry is sent and written once. Five heartbeats, the appends and the reads explain the messages.
    let followers = members.count - 1
    if work.entriesSent > 3 * followers || work.entriesWritten > 3 * members.count
      || work.messages > 40 * world.ids.count
    {
      return "three entries have cost \(work)"
    }
    return members.first { world[$0].applied.position.index != last || world.openReads(of: $0) > 0 }
      .map { "\($0) holds a read, or has applied \(world[$0].applied.position.index) of \(last) entries" }
  }

  private static func repair(_ world: inout World) {
    world.heal()
    for id in world.ids {
      world.restart(id)
      world.step(.stateMachineBlocked(false), on: id)
    }
  }

  private static func disturb(_ world: inout World) {
    let any = world.ids[world.random.below(world.ids.count)]
    let leader = world.leader ?? any
    let (victim, duration) = (world.random.chance(0.4) ? leader : any, 10 * world.random.below(30))
    switch world.random.below(22) {
    case 0, 1: world.crash(victim)
    case 2...6: repair(&world)
    case 7: world.isolate([victim, any])
    case 8, 9: world.handle(.checkpoint, on: victim)
    case 10: world.step(.transferLeadership(to: world.random.chance(0.5) ? nil : any), on: leader)
    case 11:
      // A power cut: everyone loses what was not durable.
      for id in world.ids { world.crash(id) }
      for id in world.ids { world.restart(id) }
    case 12, 13:
      let membership = world[leader].raft.membership
      let change: MembershipChange =
        membership.isVoter(any) ? .remove(any) : membership.contains(any) ? .promote(any) : .addLearner(any)
      world.step(.changeMembership(change, id: 0), on: leader)
    case 14, 15: world.pause(victim, for: duration)
    case 16, 17: world.stallDisk(of: victim, for: duration)
    case 18: world.step(.stateMachineBlocked(true), on: victim)
    case 19: world.step(.timerLate(by: UInt64(duration / 5) * world.unit), on: any)
    case 20:
      for part in 1...4 {
        world.step(.receiving(from: leader, isLast: part == 4 && victim == any), on: any)
        world.run(for: 20)
      }
    default: world.step(.connectionClosed(leader), on: any)
    }
  }

  private static func load(_ world: inout World) {
    world.diskDelay = [1, 3, 15, 60][world.random.below(4)]
    world.applierDelay = [1, 1, 40][world.random.below(3)]
    let (clients, pause) = world.random.chance(0.15) ? (20, 6) : (3, 60)
    for _ in 0..<4 {
      let any = world.ids[world.random.below(world.ids.count)]
      world.handle(.proposals(world.random.below(clients + 1)), on: world.leader ?? any)
      world.handle(.read, on: any)
      world.run(for: 1 + world.random.below(pause))
    }
  }
}
