internal import Bytes

/// Holds, and chains of faults on one member.
///
/// Independent faults seldom meet in the same member within the same election. A chain draws a few steps for one victim,
/// each of which waits for a `FaultMoment` or a time: for example, hold its log writer, make it the leader, and cut its power
/// when it commits.
extension Nemesis {
  private enum Step: CaseIterable {
    case holdLog, holdWork, holdLinks, elect, handOver, isolate, pause, kill, cutPower
  }

  private static let waits: ClosedRange<UInt64> = 1_000_000...4_000_000_000

  func hold(_ victim: SimulatedMember, _ random: inout SplitMix64) {
    take(random.pick([.holdLog, .holdWork, .holdLinks]), on: victim, &random)
  }

  func chain(on victim: SimulatedMember, steps: Int, _ random: inout SplitMix64) {
    guard !isStopped, victim.standing == .member else { return }
    take(random.pick(Step.allCases), on: victim, &random)
    _ = burst(at: victim, &random)
    guard steps > 1 else { return world.coverage.reach(.chainCompleted) }
    var own = random.split()
    let moment = !victim.isRunning ? .start : random.chance(0.5) ? random.pick(FaultMoment.allCases) : nil
    let timeout = victim.isRunning ? random.magnitude(in: Self.waits) : Self.waits.upperBound
    moments.wait(for: moment, at: victim, timeout: timeout) { [unowned self] in
      chain(on: victim, steps: steps - 1, &own)
    }
  }

  private func take(_ step: Step, on victim: SimulatedMember, _ random: inout SplitMix64) {
    switch step {
    case .holdLog: hold(.logWrite, of: victim, &random)
    case .holdWork: hold(random.pick(Work.allCases), of: victim, &random)
    case .holdLinks:
      let (own, isOutbound) = (victim.process.machine, random.chance(0.5))
      let peers = (random.chance(0.5) ? world.hosts : [random.pick(world.hosts)]).map(\.process.machine)
      let paths = peers.map { isOutbound ? Network.Path(from: own, to: $0) : Network.Path(from: $0, to: own) }
      world.coverage.reach(.linkHeld)
      hold(paths.map(world.network.gate), "links \(isOutbound ? "to" : "from") \(peers)", of: victim, &random)
    case .elect: _ = world.transferLeadership(to: victim)
    case .handOver: _ = world.transferLeadership(to: random.pick(world.members))
    case .isolate: partition(.isolateLeader, around: victim, &random)
    case .pause: _ = pause(victim, &random)
    case .kill:
      victim.kill()
      restart(victim, &random)
    case .cutPower: _ = cutPower([victim], &random)
    }
  }

  private func hold(_ work: Work, of victim: SimulatedMember, _ random: inout SplitMix64) {
    world.coverage.reach(.workHeld)
    hold([victim.process.gate(for: work)], "\(work)", of: victim, &random)
  }

  private func hold(_ gates: [Gate], _ name: String, of victim: SimulatedMember, _ random: inout SplitMix64) {
    let moment = random.pick(FaultMoment.allCases)
    world.tell(victim.name, "has its \(name) held until the next \(moment)")
    for gate in gates { gate.hold() }
    let timeout = random.next() % Self.waits.upperBound
    moments.wait(for: moment, at: random.chance(0.5) ? victim : nil, timeout: timeout) { [unowned world] in
      world.tell(victim.name, "has its \(name) released")
      for gate in gates { gate.release() }
    }
  }
}
