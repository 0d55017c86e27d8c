internal import Bytes
internal import Checkers
internal import Host
internal import Keyspace
internal import Member
internal import Raft
internal import StoreConfiguration

#if canImport(Glibc)
  internal import Glibc
#endif

/// Ends a run by starting one member on directories that an operator's mistake or a `FileDamage` has made unusable.
/// It must refuse each (RefusesBadData) or, where it may, recover all keys from its peers (RecoveryKeepsData).
///
/// CheckFindsDamage: the offline check fails exactly if the data is damaged.
final class BadDirectory {
  private static let value = Array("a value that is going to rot".utf8)

  private let world: World
  private let host: SimulatedMember
  private let disaster: Disaster
  private let keys: Set<History.KeyValue>
  private var random: SplitMix64

  init?(_ world: World, random: SplitMix64) {
    // Corruption that nobody has noticed yet would give other errors.
    guard world.options.faults.contains(.badDirectory), world.options.hasFixedMembers,
      world.hosts.allSatisfy({ $0.isChecked && !$0.isEndangered })
    else { return nil }
    var random = random
    self.world = world
    host = random.pick(world.members)
    disaster = Disaster(world)
    keys = Disaster.lasting(world.truth.keys(at: world.truth.lastRevision))
    self.random = random
  }

  private var disk: MemberDisk { host.disk }
  private var canRecover: Bool { world.members.count >= 3 }
  private var advice: String { canRecover ? "repair = \"manual\"" : "too few members" }

  func strike() {
    disaster.propose(.put(PutRequest(key: Array("rotting".utf8), value: Self.value)))
    Simulation.run(world, for: 300_000_000)
    for host in world.hosts { host.isChecked = false }
    stop()
    do {
      let image = try disk.image()
      try checkOffline(isDamaged: false)
      for trial in [makeMistake, makeMistake, refuseDamage, refuseDamage] where world.violations.isEmpty {
        try trial()
        try disk.replace(with: image)
      }
      guard world.violations.isEmpty else { return }
      guard canRecover, random.chance(0.7) else { return try rotInUse() }
      try quarantine()
      if random.chance(0.4) { return try repeatQuarantine() }
      try disk.replace(with: image)
      host.expectRejection()
    } catch {
      world.violated("RefusesBadData", "\(host.name): \(error)")
    }
  }

  // MARK: Mistakes

  private func makeMistake() throws {
    let keyspace = disk.directory + "/keyspace"
    switch random.below(5) {
    case 0:
      // Under etcd's flags, the directory says who the member is.
      guard !world.options.usesEtcdFlags, let other = world.members.first(where: { $0 !== host }) else {
        return
      }
      try disk.replace(with: other.disk.image())
      try host.expectExit(saying: "contains the data of member") { start() }
    case 1:
      Files.remove(keyspace)
      Files.make(keyspace)
      try host.expectExit(saying: keyspace + " is empty") { start() }
    case 2:
      host.loseData()
      try host.expectExit(saying: "contains no data") { host.start(forcingNewCluster: true) }
    case 3 where canRecover:
      let elsewhere = disk.directory + "-keyspace"
      defer { Files.remove(elsewhere) }
      guard rename(keyspace, elsewhere) == 0, symlink(elsewhere, keyspace) == 0,
        try FileDamage.truncatedSegment.inflict(on: disk, &random)
      else { return }
      try host.expectExit(saying: keyspace + " is a symbolic link") { start() }
    default: try interruptRestore()
    }
  }

  private func interruptRestore() throws {
    let data = RestoredData(directory: disk.directory)
    let isRefused = (try? data.begin()) == nil
    try data.rollBack()
    guard isRefused, let snapshot = try DurableFile.contents(of: disk.keyspaceFile) else {
      return world.violated("RefusesBadData", "a restore overwrote the data of \(host.name)")
    }
    host.loseData()
    Files.make(disk.directory)
    try DurableFile.write(snapshot, to: data.begin())
    if random.chance(0.5) {
      let cluster = RestoredData.Cluster(
        configuration: world.configuration, entropy: random.next(), revisionBump: 0)
      try data.initialize(host.configuration, of: cluster, incarnation: random.next())
    }
    try host.expectExit(saying: "incomplete restore") { start() }
    try data.rollBack()
    let rest = try Directories.names(in: disk.directory).sorted()
    if !rest.isEmpty { world.violated("RefusesBadData", "a restore that was rolled back left \(rest)") }
  }

  // MARK: Damage

  private func refuseDamage() throws {
    let damage = try inflictDamage()
    try host.expectExit(saying: damage.diagnosis, advice) { start(repair: canRecover ? .manual : .automatic) }
    try host.expectExit(saying: "cannot force a new cluster") { host.start(forcingNewCluster: true) }
    if damage.failsDataCheck { try checkOffline(isDamaged: true) }
  }

  private func quarantine() throws {
    let id = host.lastID
    _ = try inflictDamage()
    host.mayFail.insert(.bitRot)
    start()
    guard let recovered = try disaster.recover() else { return host.kill() }
    if host.lastID == id {
      world.violated("RefusesBadData", "\(host.name) votes under the ID of its damaged data")
    }
    if !keys.isSubset(of: recovered) {
      world.violated("RecoveryKeepsData", "keys are missing after a quarantine")
    }
    stop()
  }

  private func repeatQuarantine() throws {
    try quarantine()
    try host.expectExit(saying: inflictDamage().diagnosis, "twice within a day") { start() }
    world.coverage.reach(.quarantineRefused)
  }

  /// Without a quarantine, the member must leave a reason for the next start to check all data.
  private func rotInUse() throws {
    start(repair: .manual)
    // A member that lags could replace the damaged file with a snapshot before its first check.
    let index = world.members.compactMap { $0.member?.keyspace.position.appliedIndex }.max() ?? 0
    Simulation.run(world, for: 1)
    Simulation.run(world, until: { host.member?.keyspace.position.appliedIndex ?? index >= index })
    // An alarm or an election may have kept the value from being written.
    guard KeyspaceRot.strike(disk.keyspaceFile, value: Self.value) else { return }
    try host.expectExit(saying: advice) {}
    world.coverage.reach(.dataSuspected)
    if try Suspicion.read(in: disk.directory)?.isEmpty != false {
      world.violated("RefusesBadData", "\(host.name) did not mark its corrupt data as suspect")
    }
    try checkOffline(isDamaged: true)
  }

  // MARK: Steps

  private func inflictDamage() throws -> FileDamage {
    for _ in 0..<100 {
      let damage = random.pick(FileDamage.allCases)
      guard try damage.inflict(on: disk, &random) else { continue }
      world.tell(host.name, "suffers damage: \(damage)")
      return damage
    }
    throw LostData("the directory has no data to damage")
  }

  private func checkOffline(isDamaged: Bool) throws {
    do {
      _ = try disk.withLogFiles { try DataCheck.run(directory: disk.directory) }
      if isDamaged { world.violated("CheckFindsDamage", "the damaged data of \(host.name) passes its check") }
    } catch  where Quarantine.isCorruption(error) {
      if !isDamaged { world.violated("CheckFindsDamage", "the intact data of \(host.name) fails: \(error)") }
    }
  }

  private func start(repair: Repair = .automatic) {
    host.start(adjust: {
      $0.configuration.repair = repair
      $0.configuration.checkInterval = .seconds(1)
      // The member takes its seed for the time, by which it counts its quarantines.
      $0.seed = 1_800_000_000_000_000_000 + world.now
    })
  }

  /// A clean stop leaves no interrupted write that damage could pass for.
  private func stop() {
    host.member?.stopLoop()
    Simulation.run(world, for: 1)
    host.member?.stopWorkers()
    host.kill()
    Simulation.run(world, for: 1)
  }
}
