internal import Bytes
internal import StoreConfiguration

/// What one run is. All of it follows from the seed, unless it is changed by hand or by the shrinker.
package struct SimulationOptions: Sendable, Hashable {
  package var seed: UInt64
  package var members: Int
  package var clients: Int
  package var watchers: Int
  package var keys: Int
  /// Simulated seconds with faults, before they stop.
  package var seconds: Int
  package var faults: Set<Fault>
  /// Mean milliseconds between two faults.
  package var faultInterval: Int
  /// The share of faults that come with a burst of requests.
  var burstShare: Double
  /// The first faults to happen, for the shrinker; nil: all.
  package var maxFaults: Int?
  /// Mean milliseconds that a client waits between two calls.
  package var thinkTime: Int
  package var heartbeatMilliseconds: Int
  package var electionMilliseconds: Int
  package var latencyMicroseconds: Int
  /// Whether the timeouts are left unset. The two times above are then the defaults.
  package var isAdaptive: Bool
  var limits: Limits
  /// Whether each life of a member draws its `Tuning` and the layout of its log.
  var drawsTuning: Bool
  /// The bytes by which every other key is longer.
  var keyPadding: Int
  var longestValue: Int
  /// The kinds of requests. Each appears as often as its weight says.
  var requests: [Workload.Kind]
  /// The share of values that are up to `longestValue` bytes long.
  package var longValues: Double
  /// Bytes of a stream that may be on their way to a client before the server holds back.
  package var watchBufferBytes: Int
  /// What the fault `slowness` means in this run.
  package var slowness: Slowness
  /// Whether all members but the last have a priority.
  var hasArbiter = false
  /// Whether clients often ask for the very same change: see `Workload`.
  package var seeksEqualWrites: Bool

  /// Each seed has its own mix of faults and sizes: a run without one fault reaches what it would have hidden
  /// (swarm testing, Groce et al., 2012).
  package init(seed: UInt64) {
    var random = SplitMix64(seed: SplitMix64.mixed(seed ^ 0x7465_726E))
    func pick<T>(_ choices: [T]) -> T { random.pick(choices) }
    self.seed = seed
    members = pick([3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 1, 2, 4])
    clients = pick([2, 5, 5, 8])
    watchers = pick([0, 1, 2, 3])
    keys = pick([1, 3, 8, 8, 30, 30, 400])
    // LMDB's keys end at 511 bytes, and values of more than a page or of 32 KiB are stored in chunks.
    keyPadding = pick([0, 0, 0, 0, 470 + random.below(50), 1200])
    longestValue = pick([3000, 3000, 10_000, 40_000])
    requests =
      Workload.Kind.allCases.flatMap { repeatElement($0, count: $0.weight * pick([0, 1, 1, 1, 4])) } + [.put]
    seconds = pick([12, 21, 36])
    let share = pick([0.1, 0.3, 0.6])
    faults = []
    for fault in Fault.allCases where !(Fault.separate + [.terminate]).contains(fault) && random.chance(share)
    {
      faults.insert(fault)
    }
    // These combine the others, so they get a second chance.
    for fault in [Fault.chain, .slowWork] where random.chance(0.3) { faults.insert(fault) }
    faultInterval = pick([300, 300, 1000, 1000, 4000])
    maxFaults = nil
    burstShare = pick([0, 0.5, 1])
    thinkTime = pick([30, 300, 300, 1000, 1000, 2000])
    if thinkTime == 30 { seconds = 6 }
    isAdaptive = random.chance(0.5)
    let timing = isAdaptive ? (20, 100) : pick([(20, 100), (50, 300), (100, 1000), (100, 1000), (500, 3000)])
    // Heartbeats are most of the work of such a run.
    if timing.0 == 20 { seconds = seconds * 2 / 3 }
    heartbeatMilliseconds = timing.0
    electionMilliseconds = timing.1
    latencyMicroseconds = min(pick([50, 200, 1000, 5000]), timing.0 * 1000 / 10)
    limits = Limits(maxRequestBytes: (10 << 10) + 2 * longestValue, drawnBy: &random)
    drawsTuning = random.chance(0.9)
    longValues = longestValue > 3000 ? 0.03 : pick([0.02, 0.3])
    watchBufferBytes = pick([256, 1 << 20, 1 << 20])
    if random.chance(0.25) { faults.insert(.membership) }
    if random.chance(0.25) { faults.insert(.authentication) }
    if random.chance(0.08) { faults.insert(.upgrade) }
    if random.chance(0.1) { faults.insert(.slowness) }
    slowness = pick(Slowness.allCases)
    seeksEqualWrites = random.chance(0.35)
    if random.chance(0.12) { faults.insert(.alarms) }
    if random.chance(0.25) { faults.insert(.defragmentation) }
    if random.chance(0.15) { faults.insert(.locks) }
    // A cluster with users or added members cannot be downgraded.
    if faults.isDisjoint(with: [.membership, .authentication, .upgrade]), random.chance(0.15) {
      faults.insert(.downgrade)
    }
    if hasFixedMembers, random.chance(0.4) { faults.insert(pick(Fault.disasters)) }
    if random.chance(0.25) { faults.insert(.terminate) }
    for fault in [Fault.coldCache, .delayedApply] where random.chance(0.06) { faults.insert(fault) }
    if random.chance(0.2), faults.isDisjoint(with: CrowdedStream.conflicts) { faults.insert(.crowdedStream) }
    if random.chance(0.25), hasFixedMembers, faults.isDisjoint(with: Fault.disasters) {
      faults.insert(.badDirectory)
    }
  }

  var hasFixedMembers: Bool { !faults.contains(.membership) }

  /// The machines that run a member, or stand by for one that is added.
  var hosts: Int { members + (faults.contains(.membership) ? 2 : 0) }

  /// Whether etcd's flags stand in for a file, as in every other cluster whose members change. The previous release
  /// has no such flags.
  var usesEtcdFlags: Bool {
    faults.isDisjoint(with: [.upgrade, .downgrade]) && seed % (faults.contains(.membership) ? 2 : 16) == 0
  }

  /// Draws one of the run's keys. Long ones differ only at their start and their end, and contain a zero byte.
  func key(_ random: inout SplitMix64) -> [UInt8] {
    let number = random.below(keys)
    guard keyPadding > 0, !number.isMultiple(of: 2) else { return Array("k/\(number)".utf8) }
    return Array("k/\(number % 3)\0\(String(repeating: "-", count: keyPadding))\(number)".utf8)
  }

  var timing: Timing {
    if isAdaptive { return Timing() }
    return Timing(
      heartbeatInterval: .milliseconds(heartbeatMilliseconds),
      electionTimeout: .milliseconds(electionMilliseconds))
  }

  /// How many of the founding members first start after the others have had time to bootstrap the cluster.
  var lateFounders: Int { usesEtcdFlags && !faults.contains(.membership) ? (members - 1) / 2 : 0 }

  /// One member's own view of the common file: other limits, and ticks up to twice as long. Each file by itself
  /// is one that members take.
  func mixed(_ common: ClusterConfiguration, _ random: inout SplitMix64) -> ClusterConfiguration {
    var configuration = common
    configuration.limits = Limits(maxRequestBytes: limits.maxRequestBytes, drawnBy: &random)
    let heartbeat = heartbeatMilliseconds + random.below(heartbeatMilliseconds + 1)
    let election = electionMilliseconds + random.below(electionMilliseconds + 1)
    configuration.timing = Timing(
      heartbeatInterval: .milliseconds(heartbeat),
      electionTimeout: .milliseconds(max(election, 5 * heartbeat)))
    if isAdaptive, random.chance(0.5) { configuration.timing = timing }
    return configuration
  }
}
