internal import Bytes
internal import InMemoryCluster

/// One run of one seed.
///
/// First users and faults act at random. Then both stop, what was broken is repaired, and the cluster must reach
/// what its objects ask for and fall silent. The invariants of `Auditor` are checked at every write and runtime call of both phases.
package final class ClusterSimulation {
  /// A cluster is at rest when it has reached its goals and has sent no write but of Leases for this long.
  private static let restPeriod = Duration.seconds(130)
  /// Longer than any back-off and any timer that the workloads lead to.
  private static let progressTimeout = Duration.seconds(400)
  private static let timeLimit = Duration.seconds(1500)

  private let scenario: Scenario
  private let world: World
  private let auditor: Auditor
  private let nemesis: Nemesis
  private let workloads: [any Workload]

  /// - echo: gets each line of the story as it happens.
  package static func run(_ scenario: Scenario, echo: ((String) -> Void)? = nil) throws -> SeedOutcome {
    let silence =
      try scenario.workloads.contains(.silence) ? SilenceSimulation(scenario, echo: echo).run() : nil
    if let silence, silence.violation != nil { return silence }
    var outcome = try ClusterSimulation(scenario, echo: echo).run()
    outcome.fingerprint ^= silence?.fingerprint ?? 0
    return outcome
  }

  private init(_ scenario: Scenario, echo: ((String) -> Void)?) throws {
    self.scenario = scenario
    let world = try World(scenario, echo: echo)
    self.world = world
    auditor = Auditor(world)
    nemesis = Nemesis(world, scenario)
    workloads = WorkloadKind.allCases.filter(scenario.workloads.contains).compactMap { $0.make(in: world) }
    world.cluster.onRequest = { [unowned world, unowned auditor, unowned nemesis] record in
      auditor.observe(record)
      world.machines.observe(record)
      nemesis.observe(record)
    }
    world.machines.onEvent = { [unowned auditor, unowned nemesis] event, machine in
      auditor.observe(event, on: machine)
      nemesis.machines.observe(event, on: machine)
    }
  }

  private func run() -> SeedOutcome {
    if scenario.workloads.contains(.api) { APIHistoryCheck.run(scenario, in: world) }
    do throws(ClusterFailure) {
      try world.cluster.advance(by: .milliseconds(500))
      nemesis.start()
      for workload in workloads {
        workload.start()
        scheduleAction(of: workload)
      }
      try world.cluster.advance(by: .seconds(scenario.seconds))
      world.isCalm = true
      world.story.note("faults and users stop")
      try world.cluster.advance(by: nemesis.stop())
      for workload in workloads { workload.repair() }
      try awaitRest()
    } catch {
      world.violate(.liveness, error.description)
    }
    return SeedOutcome(
      seed: scenario.seed, simulatedSeconds: world.cluster.uptime / .seconds(1), requests: auditor.requests,
      writes: auditor.writes, faults: nemesis.injected, reached: world.reached,
      fingerprint: world.story.fingerprint, violation: world.violation,
      story: world.violation.map { world.story.lines(about: $0.subject) } ?? [])
  }

  private func scheduleAction(of workload: any Workload) {
    world.cluster.schedule(after: world.random.duration(seconds: 0.2...12)) { [unowned self] in
      guard !world.isCalm else { return }
      if world.cluster.isControlPlaneUp { workload.act() }
      scheduleAction(of: workload)
    }
  }

  private func awaitRest() throws(ClusterFailure) {
    let cluster = world.cluster
    let began = cluster.uptime
    var checked = (changes: -1, unmet: [Violation]())
    var unmetAt = began
    while true {
      try cluster.advance(by: .seconds(10))
      let changes = auditor.writes + auditor.runtimeChanges
      if checked.changes != changes { checked = (changes, Goals(cluster, world.machines.all).unmet()) }
      let silence = cluster.uptime - auditor.lastWrite.uptime
      if let unmet = checked.unmet.first {
        unmetAt = cluster.uptime
        if silence >= Self.progressTimeout || cluster.uptime - began >= Self.timeLimit {
          return world.violate(unmet)
        }
      } else if silence >= Self.restPeriod {
        return
      } else if cluster.uptime - unmetAt >= Self.progressTimeout {
        let write = auditor.lastWrite
        return world.violate(
          .rest, "all goals are met, but writes go on, such as `\(write.text)`", about: write.name)
      }
    }
  }
}
