internal import Bytes
internal import Member
internal import Raft
internal import StoreConfiguration

/// Brings about the faults of a run, one after the other, and takes those back that last a while.
final class Nemesis {
  private static let second: UInt64 = 1_000_000_000
  unowned let world: World
  private let options: SimulationOptions
  private let faults: [Fault]
  private var random: SplitMix64
  private var injected = 0
  private(set) var isStopped = false
  private(set) var counts: [Fault: Int] = [:]
  private lazy var ambush = Ambush(world)
  private(set) lazy var moments = Moments(on: world.timeline)

  init(_ world: World, options: SimulationOptions, random: SplitMix64) {
    self.world = world
    self.options = options
    self.random = random
    faults = Fault.allCases.filter { options.faults.contains($0) && !Fault.separate.contains($0) }
  }

  func start() {
    applyStanding()
    planNext()
  }

  func stop() {
    noteReplaced()
    isStopped = true
    ambush.abandon()
    moments.wakeAll()
  }

  /// `duration` is how many nanoseconds the moment is going to last.
  func noticed(_ moment: FaultMoment, _ host: SimulatedMember, within duration: UInt64 = 2_000_000) {
    ambush.noticed(moment, host, within: duration)
    moments.noticed(moment, on: host.process.machine)
  }

  /// Those that last as long as the run.
  private func applyStanding() {
    if options.faults.contains(.lossyNetwork) {
      world.network.options.loss = 0.02
      world.network.options.duplication = 0.02
      world.network.options.reordering = 0.05
      counts[.lossyNetwork] = 1
    }
    if options.faults.contains(.narrowNetwork) {
      world.network.options.bandwidth = 200_000
      counts[.narrowNetwork] = 1
    }
    for fault in [Fault.clockDrift, .slowWork, .mixedConfiguration] + Fault.separate
    where options.faults.contains(fault) {
      counts[fault] = 1
    }
  }

  private func planNext() {
    guard !faults.isEmpty else { return }
    let mean = UInt64(options.faultInterval) * 1_000_000
    world.timeline.plan(after: 1 + random.next() % (2 * mean)) { [self] in
      guard !isStopped, injected < options.maxFaults ?? .max else { return }
      injected += 1
      // Each fault has numbers of its own, so that leaving the last ones out changes nothing of those before.
      var own = random.split()
      let fault = faults[own.below(faults.count)]
      world.timeline.plan(after: burst(at: leaderOrMember(&own), &own)) { [self] in
        if !isStopped, inject(fault, &own) { counts[fault, default: 0] += 1 }
      }
      planNext()
    }
  }

  /// A fault shows most while requests are under way, and constant load would make a run expensive. So some
  /// faults come with a burst of requests. Returns the nanoseconds until the middle of it.
  func burst(at host: SimulatedMember, _ random: inout SplitMix64) -> UInt64 {
    guard !world.clients.isEmpty, host.isServing, random.chance(options.burstShare) else { return 0 }
    let duration: UInt64 = random.magnitude(in: 1_000_000...256_000_000)
    for _ in 0...random.below(12) {
      let client = random.pick(world.clients)
      world.timeline.plan(after: random.next() % duration) { client.interject(at: host) }
    }
    return duration / 2
  }

  private func after(_ mean: UInt64, _ random: inout SplitMix64, _ undo: @escaping () -> Void) {
    world.timeline.plan(after: mean / 4 + random.next() % (mean * 3 / 2)) { [self] in
      if !isStopped { undo() }
    }
  }

  private func member(_ random: inout SplitMix64) -> SimulatedMember {
    world.members[random.below(world.members.count)]
  }

  private func leaderOrMember(_ random: inout SplitMix64) -> SimulatedMember {
    random.chance(0.5) ? world.leader ?? member(&random) : member(&random)
  }

  private func inject(_ fault: Fault, _ random: inout SplitMix64) -> Bool {
    switch fault {
    case .kill:
      let victim = leaderOrMember(&random)
      guard victim.isRunning else { return false }
      victim.kill()
      restart(victim, &random)
    case .terminate:
      let victim = leaderOrMember(&random)
      guard victim.isServing else { return false }
      var later = random.split()
      Termination(host: victim).start { [self] in restart(victim, &later) }
    case .powerCut where random.chance(0.5):
      ambush.lay(&random, .powerCut, at: .write)
      _ = burst(at: leaderOrMember(&random), &random)
    case .powerCut: return cutPower([member(&random)], &random)
    case .powerCutAll: return cutPower(world.members, &random)
    case .pause: return pause(leaderOrMember(&random), &random)
    case .hold: hold(leaderOrMember(&random), &random)
    case .chain: chain(on: leaderOrMember(&random), steps: 2 + random.below(5), &random)
    case .partition, .oneWay, .isolateLeader, .partial, .flapping: partition(fault, &random)
    case .reset:
      let (one, other) = (member(&random).process.machine, member(&random).process.machine)
      guard one != other else { return false }
      world.coverage.reach(.connectionReset)
      world.tell("network", "resets \(one)-\(other)")
      world.network.reset(one, other)
    case .slowPath:
      let path = Network.Path(from: random.below(world.machines), to: random.below(world.hosts.count))
      world.network.slow(path, by: UInt64(1 + random.below(300)) * 1_000_000)
      after(3 * Self.second, &random) { [world] in world.network.slow(path, by: 0) }
    case .lossyNetwork, .narrowNetwork, .slowWork, .clockDrift, .mixedConfiguration: return false
    case .membership, .authentication, .upgrade, .downgrade, .alarms, .defragmentation: return false
    case .locks, .slowness, .forcedCluster, .restore, .rolledBackDisk: return false
    case .coldCache, .delayedApply, .crowdedStream, .badDirectory: return false
    case .diskStall where options.isAdaptive && random.chance(0.5): slowDisk(&random)
    case .diskStall: member(&random).disk.stallOnce(UInt64(1 + random.below(4000)) * 1_000_000)
    case .syncFailure, .bitRot, .misdirectedWrite, .loseData: return corrupt(fault, &random)
    case .diskFull: fillDisk(&random)
    case .clockJump:
      world.coverage.reach(.clockJumped)
      member(&random).jumpClock(by: UInt64(1 + random.below(5000)) * 1_000_000)
    case .transfer: return world.transferLeadership(to: member(&random))
    case .ambush: ambush.lay(&random)
    }
    return true
  }

  func pause(_ victim: SimulatedMember, _ random: inout SplitMix64) -> Bool {
    let (process, life) = (victim.process, victim.process.life)
    guard process.isRunning, !process.isPaused else { return false }
    world.coverage.reach(.paused)
    world.tell(victim.name, "is paused")
    process.pause()
    after(2 * Self.second, &random) { if process.life == life { process.resume() } }
    return true
  }

  /// Makes every write of the leader's log slow for a while.
  private func slowDisk(_ random: inout SplitMix64) {
    let victim = world.leader ?? member(&random)
    world.tell(victim.name, "has a slow disk")
    victim.disk.slowness = UInt64(50 + random.below(400)) * 1_000_000
    after(4 * Self.second, &random) { victim.disk.slowness = 0 }
  }

  /// The log's disk, the keyspace's, or one that has both.
  private func fillDisk(_ random: inout SplitMix64) {
    let choice = random.below(3)
    let victim = leaderOrMember(&random)
    if choice != 1 {
      victim.mayFail.insert(.diskFull)
      victim.disk.log.space = random.below(options.limits.logSegmentBytes * 3)
      world.coverage.reach(.diskFull)
    }
    if choice != 0 { victim.disk.isKeyspaceFull = true }
    world.tell(victim.name, "has a full disk (\(["WAL", "keyspace", "both"][choice]))")
    // A leader whose keyspace waits hands over after two seconds; its Delta must have filled before.
    after((choice == 0 ? 4 : 8) * Self.second, &random) {
      victim.disk.log.space = .max
      victim.disk.isKeyspaceFull = false
    }
  }

  func cutPower(_ victims: [SimulatedMember], _ random: inout SplitMix64) -> Bool {
    for victim in victims { victim.cutPower() }
    for victim in victims { restart(victim, &random) }
    return true
  }

  /// Soon enough, now and then, that what it was part of is still going on.
  func restart(_ victim: SimulatedMember, _ random: inout SplitMix64) {
    after(random.chance(0.3) ? Self.second / 50 : 2 * Self.second, &random) { victim.start() }
  }

  /// `victim` is isolated in place of the leader.
  func partition(_ fault: Fault, around victim: SimulatedMember? = nil, _ random: inout SplitMix64) {
    world.coverage.reach(.partitioned)
    let count = world.hosts.count
    var paths: [Network.Path] = []
    func cut(_ one: Int, _ other: Int, bothWays: Bool = true) {
      paths.append(Network.Path(from: one, to: other))
      if bothWays { paths.append(Network.Path(from: other, to: one)) }
    }
    switch fault {
    case .oneWay: cut(random.below(count), random.below(count), bothWays: false)
    case .isolateLeader:
      let leader = (victim ?? world.leader ?? member(&random)).process.machine
      let withClients = random.chance(0.3)
      // A closed connection tells the others that the leader is dead, while it lives.
      if random.chance(0.5) {
        for other in 0..<count where other != leader { world.network.reset(leader, other) }
      }
      for other in 0..<(withClients ? world.machines : count) where other != leader { cut(leader, other) }
    case .partial: cut(random.below(count), random.below(count))
    default:
      // Two sides, with the clients on any.
      let sides = (0..<world.machines).map { _ in random.chance(0.5) }
      for one in 0..<world.machines {
        for other in 0..<one where sides[one] != sides[other] { cut(one, other) }
      }
    }
    let flaps = fault == .flapping ? 1 + random.below(8) : 1
    flap(paths, flaps, &random)
  }

  private func flap(_ paths: [Network.Path], _ times: Int, _ random: inout SplitMix64) {
    world.tell("network", "partition: \(paths.map { "\($0.from)→\($0.to)" }.joined(separator: " "))")
    for path in paths { world.network.cut(path) }
    var own = random.split()
    after(times > 1 ? Self.second / 5 : 3 * Self.second, &random) { [self] in
      world.tell("network", "healed")
      for path in paths { world.network.heal(path) }
      guard times > 1 else { return }
      after(Self.second / 5, &own) { [self] in
        var next = own
        flap(paths, times - 1, &next)
      }
    }
  }

  private func noteReplaced() {
    for owner in world.members where owner.isEndangered {
      guard let id = owner.member?.identity.memberID, !owner.endangeredIDs.contains(id), owner.isVoter else {
        continue
      }
      world.coverage.reach(.lostMemberReplaced)
      owner.endangeredIDs = []
      owner.mayFail.subtract(Fault.corrupting.union([.loseData]))
    }
  }

  /// What may cost a member its data.
  private func corrupt(_ fault: Fault, _ random: inout SplitMix64) -> Bool {
    noteReplaced()
    let victim = member(&random)
    guard world.canLoseData(of: victim) else { return false }
    // A cluster is founded by all its members together: until then the loss of one is the loss of all.
    guard fault == .syncFailure || world.isFounded else { return false }
    // A directory that came in place of a damaged one may be damaged in its turn, and show it only later.
    if fault != .syncFailure { victim.endangeredIDs.insert(victim.lastID) }
    victim.mayFail.insert(fault)
    switch fault {
    case .syncFailure:
      victim.disk.log.failsNextSync = true
    case .bitRot: rot(victim, &random)
    case .misdirectedWrite:
      world.tell(victim.name, "suffers a misdirected write")
      victim.kill()
      world.promises.forget(victim)
      victim.disk.log.misdirect(&random)
    default:
      world.tell(victim.name, "loses its data")
      victim.kill()
      victim.loseData()
    }
    after(2 * Self.second, &random) { victim.start() }
    return true
  }

  /// The log, or the keyspace between two lives or in use.
  private func rot(_ victim: SimulatedMember, _ random: inout SplitMix64) {
    let isLog = random.chance(0.5)
    let isInUse = !isLog && random.chance(0.3)
    world.tell(victim.name, isLog ? "suffers bit rot in its WAL" : "suffers bit rot in its keyspace")
    if !isInUse { victim.kill() }
    if isLog {
      world.promises.forget(victim)
      victim.disk.log.rot(&random)
    } else {
      // What it has promised is in the log, which is whole.
      victim.disk.rotKeyspace(isInUse && victim.isRunning ? .values : .anything, &random)
    }
  }
}
