internal import Bytes
internal import Checkers
internal import Synchronization

#if canImport(Glibc)
  internal import Glibc
#endif

/// What one seed came to.
package struct SimulationOutcome: Sendable {
  package var options: SimulationOptions
  package var violations: [String]
  /// The last events before the end; empty when all went well.
  package var story: [String]
  package var simulatedSeconds: Double
  package var events: UInt64
  package var operations: Int
  package var acknowledged: Int
  package var revisions: Int
  package var faults: [Fault: Int]
  package var coverage: Coverage
  /// Tells runs apart that are not the same: equal for equal seeds.
  package var fingerprint: UInt64
}

/// One run: faults for a while (safety), then none for a majority (liveness), then the judgement of what the
/// clients saw.
package enum Simulation {
  private static let second: UInt64 = 1_000_000_000
  private static let numbers = Atomic<UInt64>(0)

  /// `folder` is a directory in memory for LMDB's files. `echo` is given each line of the story.
  package static func run(
    _ options: SimulationOptions, folder: String, storyLines: Int = 0, echo: ((String) -> Void)? = nil
  ) throws -> SimulationOutcome {
    let number = numbers.wrappingAdd(1, ordering: .relaxed).newValue
    let own = "\(folder)/tern-simulation-\(getpid())-\(number)"
    defer { Files.remove(own) }
    let story = Story(limit: storyLines, folder: own)
    story.echo = echo
    let world = try World(options, folder: own, story: story)
    for member in world.members.dropLast(options.lateFounders) { member.start() }
    for member in world.members.suffix(options.lateFounders) {
      world.timeline.plan(after: (3 + options.seed % 5) * second) { member.start() }
    }
    for client in world.clients { client.start() }
    for watcher in world.watchers { watcher.start() }
    world.authAdministrator?.start()
    world.memberAdministrator?.start()
    world.alarmAdministrator?.start()
    var random = SplitMix64(seed: SplitMix64.mixed(~options.seed))
    if options.faults.contains(.downgrade) { DowngradeAdministrator(world, random: random.split()).start() }
    for number in 0..<3 where options.faults.contains(.locks) {
      Contender(world, number: number, random: random.split()).start()
    }
    world.nemesis.start()
    Backups(world, directory: own + "/backup", seed: ~options.seed).start()
    run(world, for: UInt64(options.seconds) * second)
    if world.violations.isEmpty { Liveness.check(world) }
    if world.violations.isEmpty { ReportedElections.check(world) }
    let watches = Liveness.finish(world)
    if world.violations.isEmpty { judge(world, watches) }
    if world.violations.isEmpty { ReportedMetrics.check(world) }
    if world.violations.isEmpty { CrowdedStream(world, random: random.split())?.run() }
    if world.violations.isEmpty { Disaster(world).strike() }
    if world.violations.isEmpty { BadDirectory(world, random: random.split())?.strike() }
    world.dismantle()
    var violations = world.violations.found.map(\.description)
    if violations.isEmpty, options.faults.contains(.slowness) {
      violations = try ProgressCheck(options, folder: own + "/slow", story: story).run()
    }
    return SimulationOutcome(
      options: options, violations: violations,
      story: violations.isEmpty ? [] : story.last,
      simulatedSeconds: Double(world.now) / Double(second), events: world.timeline.eventCount,
      operations: world.recorder.operations.count,
      acknowledged: world.recorder.operations.count { if case .ok = $0.outcome { true } else { false } },
      revisions: world.truth.commits.count, faults: world.nemesis.counts, coverage: world.coverage,
      fingerprint: world.timeline.eventCount &* 0x9E37_79B9_7F4A_7C15
        ^ UInt64(truncatingIfNeeded: world.truth.commits.count) ^ world.recorder.fingerprint)
  }

  static func run(_ world: World, for duration: UInt64) {
    run(world, timeout: duration, until: { false })
  }

  /// Returns whether the condition came to hold within `timeout`.
  @discardableResult
  static func run(_ world: World, timeout: UInt64 = 60 * second, until condition: () -> Bool) -> Bool {
    let end = world.now + timeout
    while world.violations.isEmpty, !condition(), world.step(until: end) {}
    return condition()
  }

  private static func judge(_ world: World, _ watches: [History.Watch]) {
    let history = History(
      operations: world.recorder.operations, commits: world.truth.commits, watches: watches)
    var options = HistoryChecker.Options()
    options.lease = LeaseChecker.Options(
      drift: world.options.faults.contains(.clockDrift) ? 2 * SimulatedClock.maxDrift : 0,
      slack: Int64(world.jumped))
    for violation in HistoryChecker.check(history, options) {
      world.violated(violation.checker, violation.description)
    }
  }
}
