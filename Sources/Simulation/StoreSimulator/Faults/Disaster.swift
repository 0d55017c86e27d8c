internal import Bytes
internal import Checkers
internal import Keyspace
internal import Member
internal import NIOCore
internal import Raft
internal import StoreAuthorization
internal import StoreConfiguration

/// Ends a run with a fault that may lose acknowledged writes, so it comes after the clients' history was checked.
///
/// - RecoveryKeepsData: a forced cluster has every committed write that its survivor's disk had, and a restored one has
///   exactly its snapshot's keys.
/// - OneHistory: afterwards, and after a disk was rolled back, the members that serve have the same data.
///
/// Raft's rules do not span two histories, so the checks of each step end when the disaster strikes.
final class Disaster {
  private static let second: UInt64 = 1_000_000_000

  private let world: World
  private var random: SplitMix64
  private var writes = 0

  init(_ world: World) {
    self.world = world
    random = SplitMix64(seed: SplitMix64.mixed(world.options.seed))
  }

  func strike() {
    let faults = Fault.disasters.filter(world.options.faults.contains)
    // Corruption that nobody has noticed yet would be a second disaster.
    guard !faults.isEmpty, world.options.hasFixedMembers, !world.hosts.contains(where: \.isEndangered) else {
      return
    }
    let (fault, host) = (random.pick(faults), random.pick(world.members))
    world.tell(host.name, "is chosen for \(fault.rawValue)")
    do {
      switch fault {
      case .forcedCluster: try forceCluster(from: host)
      case .restore: try restore(from: host)
      default: try rollBack(host)
      }
    } catch {
      world.violated("RecoveryKeepsData", "\(fault.rawValue) failed: \(error)")
    }
  }

  private func forceCluster(from survivor: SimulatedMember) throws {
    write()
    if random.chance(0.5) { survivor.process.pause() }
    write()
    let kept =
      world.truth.positions.last { survivor.disk.log.durable?.holds($0.position) == true }?.revision ?? 1
    let expected = Self.lasting(world.truth.keys(at: kept))
    stopAll()
    survivor.start(forcingNewCluster: true)
    run(untilLeaderOr: 10)
    for host in world.members where host !== survivor {
      // Members of the old cluster may still run for a while, and must do no harm.
      if random.chance(0.3) { host.start() }
    }
    write()
    for host in world.members where host !== survivor {
      if world.options.usesEtcdFlags { host.retire() } else { empty(host) }
    }
    guard let keys = try recover() else { return }
    world.coverage.reach(.clusterForced)
    if !expected.isSubset(of: keys) {
      world.violated("RecoveryKeepsData", "keys of revision \(kept) are missing")
    }
    survivor.kill()
    let identity = try survivor.disk.identity
    survivor.start(forcingNewCluster: true)
    Simulation.run(world, for: 1)
    if try survivor.disk.identity != identity {
      world.violated("OneHistory", "a flag that was left on forced another cluster")
    }
  }

  private func restore(from source: SimulatedMember) throws {
    let snapshot = world.configuration.dataDirectory + "/snapshot"
    _ = try source.member?.keyspace.store.copySnapshot(to: snapshot, compacting: random.chance(0.5))
    let revision = try SnapshotSummary(verifying: snapshot).revision
    let expected = Self.lasting(world.truth.keys(at: revision))
    write()
    stopAll()
    let bump: Int64 = random.pick([0, 1000])
    let cluster = RestoredData.Cluster(
      configuration: world.configuration, entropy: random.next(), revisionBump: bump)
    for host in world.members { empty(host) }
    // A majority is enough. The others join with empty directories.
    for host in world.members.dropFirst(random.below((world.members.count + 1) / 2)) {
      try host.disk.restore(snapshot, as: host.configuration, of: cluster, incarnation: random.next())
    }
    guard let keys = try recover() else { return }
    world.coverage.reach(.clusterRestored)
    if keys.filter({ $0.mod <= revision + bump }) != expected {
      world.violated("RecoveryKeepsData", "the restored keys are not those of revision \(revision)")
    }
    // A member that is restored once more has forgotten its votes.
    guard let host = world.members.dropFirst().last else { return }
    empty(host)
    try host.disk.restore(snapshot, as: host.configuration, of: cluster, incarnation: random.next())
    host.expectRejection()
  }

  /// The members that missed the writes since the copy start first. With the victim they may be a majority.
  private func rollBack(_ victim: SimulatedMember) throws {
    let others = world.members.filter { $0 !== victim }
    guard others.count >= 2 else { return }
    let lagging = others.prefix(random.below(others.count / 2 + 1))
    for host in lagging + [victim] { host.kill() }
    let image = try victim.disk.image()
    victim.start()
    run(untilLeaderOr: 10)
    write()
    if lagging.isEmpty { victim.kill() } else { stopAll() }
    for host in world.hosts {
      host.isChecked = false
      host.mayFail.insert(.rolledBackDisk)
    }
    try victim.disk.replace(with: image)
    for host in lagging + [victim] { host.start() }
    run(untilLeaderOr: 10)
    write()
    if try recover() != nil { world.coverage.reach(.diskRolledBack) }
  }

  // MARK: Steps

  /// Leases go on expiring, so only the keys without one can be compared with an earlier revision's.
  static func lasting(_ keys: Set<History.KeyValue>) -> Set<History.KeyValue> {
    keys.filter { $0.lease == 0 }
  }

  private func stopAll() {
    for host in world.hosts {
      host.cutPower()
      host.isChecked = false
    }
  }

  private func empty(_ host: SimulatedMember) {
    host.kill()
    host.loseData()
    host.mayFail.insert(.loseData)
  }

  private func run(untilLeaderOr seconds: UInt64) {
    Simulation.run(world, timeout: seconds * Self.second, until: { world.leader != nil })
  }

  /// Has the leader put a few new keys. The last ones may still be under way afterwards.
  private func write() {
    for _ in 0...random.below(8) {
      writes += 1
      let put = Command.put(PutRequest(key: Array("late/\(writes)".utf8), value: []))
      propose(put)
      Simulation.run(world, for: random.magnitude(in: 100_000...100_000_000))
    }
  }

  func propose(_ command: Command) {
    guard let member = world.leader?.member else { return }
    let command = member.keyspace.isAuthEnabled ? .asUser(.system, command) : command
    member.propose(command, timeout: .seconds(1), on: member.eventLoop) { _ in }
  }

  /// Starts all members, and returns their keys once all vote, have the same data, and have applied a new write.
  func recover() throws -> Set<History.KeyValue>? {
    for _ in 0..<60 where world.violations.isEmpty {
      for host in world.members { host.start() }
      let alarms = world.leader?.member?.keyspace.system.alarms ?? []
      for alarm in alarms where alarm.member == AlarmAdministrator.subject {
        propose(.alarm(.deactivate, alarm))
      }
      write()
      Simulation.run(world, for: Self.second)
      guard world.members.allSatisfy(\.isVoter) else { continue }
      let contents = Set(try world.members.compactMap { try $0.member?.keyspace.allKeys().keys })
      let newest = Array("late/\(writes)".utf8)
      if contents.count == 1, let keys = contents.first, keys.contains(where: { $0.key == newest }) {
        return Self.lasting(keys)
      }
    }
    world.violated("OneHistory", "the members did not come to accept writes and to have the same data")
    return nil
  }
}
