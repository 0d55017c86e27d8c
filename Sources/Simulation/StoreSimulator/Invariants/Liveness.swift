internal import Checkers
internal import Keyspace
internal import Member
internal import MemberTable
internal import Raft

/// Once the faults stop for a majority, it must serve again, and soon; what it was asked must end.
enum Liveness {
  private static let second: UInt64 = 1_000_000_000

  /// The faults stop. Members that lost their data come back too, from the others, which are a majority.
  static func check(_ world: World) {
    world.nemesis.stop()
    world.tell("nemesis", "stops")
    world.network.healAll()
    world.authAdministrator?.stop()
    world.memberAdministrator?.stop()
    for host in world.hosts {
      host.process.resume()
      host.process.pace.recover()
      host.disk.repair()
      host.start()
    }
    // A connection into a cut path gives up after two seconds, and a stalled disk has up to four to go.
    Simulation.run(world, for: 7 * second)
    for host in world.hosts { host.start() }
    let slowest = world.members.map(\.electionTimeout).max() ?? .zero
    let timeout = 5 * UInt64(slowest / .nanoseconds(1)) + 2 * second
    Simulation.run(world, timeout: timeout, until: { world.leader != nil })
    guard world.violations.isEmpty else { return }
    if world.leader == nil {
      return world.violated("Liveness", "no leader within five election timeouts after the faults ended")
    }
    world.coverage.reach(.livenessReached)
    for client in world.clients { client.stop() }
    Simulation.run(world, timeout: 8 * second, until: { world.clients.allSatisfy { $0.underWay == nil } })
    for client in world.clients {
      if let since = client.underWay {
        world.violated("Liveness", "a call started at \(since / 1_000_000) ms has not completed")
      }
    }
    converge(world)
  }

  /// All have applied the same in the end, at the newest level, and Raft's membership is the table's. No proposal
  /// is pending: one whose client has given up could still change a key after the history has been checked.
  private static func converge(_ world: World) {
    let end = world.now + 60 * second
    func applied() -> Set<UInt64> {
      Set(world.members.map { $0.member?.keyspace.position.appliedIndex ?? 0 })
    }
    func pending() -> Int { world.members.compactMap { $0.member?.status.proposalsPending }.reduce(0, +) }
    func areTogether() -> Bool { applied().count == 1 && pending() == 0 && disagreement(world) == nil }
    while world.violations.isEmpty, world.now < end, !areTogether() {
      // Damage may show only when what is damaged is read.
      for host in world.hosts where !host.isRunning { host.start() }
      Simulation.run(world, for: second / 20)
    }
    world.nemesis.stop()
    guard world.violations.isEmpty, !areTogether() else { return }
    world.violated(
      "Liveness",
      "members did not converge: applied indexes \(applied().sorted()); \(pending()) pending proposals; "
        + (disagreement(world) ?? ""))
  }

  /// Says how the leader's membership differs from the table and from the members that run, if it does.
  private static func disagreement(_ world: World) -> String? {
    let (system, members) = (world.truth.system, world.members)
    guard let membership = world.leader?.member?.membership else { return "there is no leader" }
    guard system.level == .latest else { return "the feature level is \(system.level)" }
    guard !membership.isJoint, system.members.leaving.isEmpty, membership.all.count == members.count,
      system.members.isEmpty || system.members.members.count == members.count
    else { return "\(members.map(\.name)) should run, with \(membership) and \(system.members)" }
    return members.first { host in
      let due = host.record?.isLearner == true ? membership.learners : membership.voters
      return host.member.map { !due.contains($0.identity.memberID) } ?? true
    }.map { "\($0.name) does not have its place in \(membership)" }
  }

  static func finish(_ world: World) -> [History.Watch] {
    let last = world.truth.lastRevision
    let end = world.now + 5 * second
    while world.violations.isEmpty, world.now < end, world.watchers.contains(where: { $0.delivered < last }) {
      for watcher in world.watchers { watcher.requestProgress() }
      Simulation.run(world, for: second / 5)
    }
    // Only a watcher that lacks a permission may never get there.
    if world.violations.isEmpty, world.authAdministrator == nil,
      let behind = world.watchers.first(where: { $0.delivered < last })
    {
      world.violated("Liveness", "a watch has stalled at revision \(behind.delivered) of \(last)")
    }
    return world.watchers.flatMap { $0.stop(completeThrough: $0.delivered >= last ? last : nil) }
  }
}
