import Bytes
import Raft
import RaftSearch
import TestSupport
import Testing

@Suite("Under random faults")
struct RandomFaultTests {
  /// Timers, batches, caches and retries affect no rule, but they show in the work that a run takes.
  @Test func `a cluster stays safe, recovers, and does the recorded work`() throws {
    let difference = try Recording("work", of: "Store/RaftTests").difference { line in
      try line("# Totals of each run. Cached bytes, timeouts and timers are summed over all turns.")
      for seed in UInt64(0)..<24 {
        let world = Self.live(seed: seed)
        try #require(world.violations == [], "seed \(seed)")
        try line("seed \(seed): \(world.counts)")
      }
    }
    #expect(difference == nil)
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
    world.handle(.proposals(3), on: leader)
    for id in members { world.handle(.read, on: id) }
    world.run(for: 100)

    if world.readsAnswered < answered + members.count { return "a read is not served" }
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

@Suite struct `Under more random faults` {
  @Test(arguments: UInt64(100)..<160)
  func `a cluster stays safe and recovers`(seed: UInt64) {
    #expect(RandomFaultTests.live(seed: seed).violations == [])
  }
}
