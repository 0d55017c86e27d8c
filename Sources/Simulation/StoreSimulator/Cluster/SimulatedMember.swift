internal import Bytes
internal import EtcdServer
internal import Keyspace
internal import Logging
internal import Member
internal import MemberTable
internal import NIOCore
internal import Raft
internal import StoreConfiguration
internal import WriteAheadLog

/// One master's machine: the real `Member` and its services on a simulated platform, through their lives.
final class SimulatedMember {
  enum Standing {
    /// It has no data, and waits until a member is added at its address.
    case spare
    case member
    /// It is down for good, but still in the member table.
    case broken
    /// It has left the member table, but may still run.
    case removed
  }

  unowned let world: World
  let process: SimulatedProcess
  private(set) var configuration: MemberConfiguration
  let disk: MemberDisk
  private(set) var member: Member?
  private(set) var server: SimulatedServer?
  /// The calls that it has taken and not ended, in the order of their arrival.
  var calls: [SimulatedCall] = []
  var standing: Standing
  /// The ID in the member table of the member that it runs, or 0 for a spare.
  private(set) var slot: UInt64
  /// Whether a removal of its member was requested and not refused.
  var mayBeRemoved = false
  /// The IDs that it had when a fault may have cost it its data. It is out of danger when it votes under another.
  var endangeredIDs: Set<MemberID> = []
  /// Whether it runs as the previous release would.
  private(set) var isOld = false
  private var platform: SimulatedPlatform?
  /// Faults that let it end by itself.
  var mayFail: Set<Fault> = []
  var isPowered = true
  /// While this is set, it takes the error with which the member exits, and no fault needs to explain that.
  var onExit: ((any Error) -> Void)?
  /// Takes effect at the next start.
  var hasSmallWatchLimits = false
  var expectedMetrics = ReportedMetrics()
  /// Whether the rules of each step apply to it, as they do until a `Disaster`.
  var isChecked = true
  /// It has voted or may: all its peers know its data directory.
  private(set) var hasJoined = false
  /// The ID of its present data directory, or of the last one that it had.
  private(set) var lastID = MemberID(0)
  /// Whether any directory on this machine has been admitted.
  private(set) var hasEverJoined = false
  /// The cluster's revision when its present life began.
  private(set) var startRevision: Int64 = 0
  /// What its machine's cluster.conf says.
  private var settings: ClusterConfiguration
  private var random: SplitMix64

  init(
    _ world: World, process: SimulatedProcess, configuration: MemberConfiguration, disk: MemberDisk,
    random: SplitMix64
  ) {
    self.world = world
    self.process = process
    self.configuration = configuration
    self.disk = disk
    self.random = random
    settings = world.configuration
    let isFounder = process.machine < world.options.members
    standing = isFounder ? .member : .spare
    slot = isFounder ? settings.memberID(of: configuration) : 0
    if world.options.faults.contains(.mixedConfiguration) { changeSettings() }
    if isFounder, world.options.faults.contains(.upgrade) { planUpgrade() }
  }

  private func planUpgrade() {
    isOld = true
    world.timeline.plan(after: random.next() % (UInt64(world.options.seconds) * 500_000_000 + 1)) { [self] in
      changeRelease(toOld: false)
    }
  }

  func changeRelease(toOld: Bool) {
    kill()
    world.tell(name, toOld ? "is downgraded" : "is upgraded")
    // The previous release empties this folder, which tells the present one that it has run.
    if isOld { Files.remove(disk.directory + "/snapshots") }
    isOld = toOld
    start()
  }

  /// A file is changed on one machine after the other, and read at the next start.
  private func changeSettings() {
    let members = settings.members
    settings = world.options.mixed(world.configuration, &random)
    settings.members = members
  }

  /// Lists the present members in its file. A founder's file may stay as it was while the founder has its data.
  private func updateMembers() {
    let table = world.truth.system.members
    guard !table.isEmpty, standing == .member, world.memberAdministrator != nil else { return }
    guard configuration.initialClusterState == .existing || isEndangered || random.chance(0.3) else { return }
    if !table.isInitial { configuration.initialClusterState = .existing }
    settings.members = presentMembers
  }

  private var presentMembers: [MemberConfiguration] {
    world.hosts.filter { $0 === self || $0.record != nil }.map(\.configuration)
  }

  /// A member that has never heard from a leader finds the cluster only through its file, as in etcd.
  func restartIfFileIsStale() {
    guard isRunning, standing == .member, configuration.initialClusterState == .existing,
      member?.status.raft.term ?? 0 == 0, settings.members != presentMembers
    else { return }
    kill()
    start()
  }

  /// Makes a spare the member that was added at its address.
  func provision(as id: UInt64) {
    (standing, slot) = (.member, id)
    configuration.initialClusterState = .existing
    start()
  }

  /// Restarts it with another peer URL.
  func move(to url: MemberURL) {
    kill()
    configuration.listenPeerURLs = [url]
    settings.members = settings.members.map { $0.name == name ? configuration : $0 }
    start()
  }

  /// Makes it a spare.
  func retire() {
    kill()
    world.tell(name, "is retired")
    loseData()
    disk.repair()
    (standing, slot, lastID) = (.spare, 0, MemberID(0))
    (mayBeRemoved, endangeredIDs, mayFail) = (false, [], [])
  }

  func holds(_ id: MemberID) -> Bool { standing != .spare && MemberTable.isSameSlot(slot, id.rawValue) }

  /// Its member in the newest table.
  var record: MemberRecord? { standing == .spare ? nil : world.truth.system.members.member(holding: slot) }
  var isEndangered: Bool { !endangeredIDs.isEmpty }
  var services: Services? { server?.services }

  var electionTimeout: Duration { settings.timing.longestElectionTimeout }

  var name: String { configuration.name }
  var isRunning: Bool { process.isRunning }
  /// It runs, and doesn't wait with damaged data for the others.
  var isServing: Bool { isRunning && member != nil }

  func start(forcingNewCluster: Bool = false, adjust: (inout Member.Options) -> Void = { _ in }) {
    guard !process.isRunning, standing == .member || standing == .removed else { return }
    isPowered = true
    process.begin()
    let life = process.life
    let me = Unchecked(self)
    if world.options.faults.contains(.mixedConfiguration), random.chance(0.3) {
      changeSettings()
      world.coverage.reach(.configurationChanged)
    }
    updateMembers()
    world.tell(name, "starts")
    expectedMetrics = ReportedMetrics()
    startRevision = world.truth.lastRevision
    process.pace = Pace(
      mayBeSlow: world.options.faults.contains(.slowWork) && !world.nemesis.isStopped, &random)
    world.nemesis.noticed(.start, self)
    let platform = SimulatedPlatform(process, disk: disk, seed: random.next())
    self.platform = platform
    // A thread that copied a snapshot may still have the last life's LMDB open, and would, when it closes it,
    // clear this one's readers away: they are of one process.
    Files.remove(disk.directory + "/keyspace/lock.mdb")
    var options = Member.Options(
      configuration: settings, member: configuration, dataDirectory: disk.directory,
      logger: world.logger(of: self), seed: random.next(), forcesNewCluster: forcingNewCluster,
      onFatal: { error in
        let owner = me.value
        owner.world.timeline.plan(at: owner.world.now, for: owner.process, life: life) {
          owner.failed(error)
        }
      })
    if isOld { options.maxLevel = .v1 }
    if world.options.drawsTuning { options.tuning = Tuning(drawnBy: &random) }
    adjust(&options)
    open(options, on: platform)
  }

  /// As `Member.start` does it.
  private func open(
    _ options: Member.Options, on platform: SimulatedPlatform, quarantining found: PendingQuarantine? = nil
  ) {
    do {
      if found == nil { try ForcedCluster.prepare(options, on: platform) }
      let made = try Member(options, on: platform, quarantining: found)
      member = made
      if isChecked { world.invariants.started(self, made) }
      if isChecked, let recovered = platform.recovered { world.promises.restarted(self, made, recovered) }
      _ = made.startPeers()
      server = SimulatedServer(self, made, options, random: random.split())
      if world.options.faults.contains(.defragmentation) {
        FileMaintenance(of: self, made, random: random.split()).start()
      }
    } catch let corruption as PendingQuarantine {
      world.tell(name, "detected corruption, querying peers: \(corruption)")
      world.coverage.reach(.quarantineDeferred)
      if case StoreError.corrupt = corruption.cause { world.coverage.reach(.keyspaceRotAtStart) }
      PeerInquiry(options, corruption, on: platform).start { [unowned self] isEnough in
        if isEnough { open(options, on: platform, quarantining: corruption) }
      }
    } catch {
      failed(error)
    }
  }

  /// It ended by its own decision, or could not start.
  private func failed(_ error: any Error) {
    world.tell(name, "exits: \(error)")
    if let onExit {
      onExit(error)
    } else if let corruption = error as? CorruptionInUse {
      explain("exited: \(error)", by: Fault.corrupting)
      if case StoreError.corrupt = corruption.cause { world.coverage.reach(.keyspaceRotInUse) }
      // Whoever watches over the process starts it again, which nothing else may be about to do.
      world.timeline.plan(after: 2_000_000_000) { [self] in start() }
    } else if error is RemovedMember, record == nil {
      world.coverage.reach(.removedMemberExited)
      standing = .removed
    } else if let log = error as? LogError {
      failed(log)
    } else {
      world.violated("UnexpectedEnd", "\(name) exited unexpectedly: \(error)")
    }
    end(silently: false)
  }

  private func failed(_ error: LogError) {
    switch error {
    case .incompatible: explain("exited: \(error)", by: Fault.corrupting)
    case .io, .outOfSpace:
      world.coverage.reach(.failedSync)
      explain("exited: \(error)", by: [.syncFailure, .diskFull])
    default: world.violated("UnexpectedEnd", "\(name) exited unexpectedly: \(error)")
    }
  }

  /// What must not happen to a member that no fault has cost anything.
  func explain(_ what: String, by faults: Set<Fault>) {
    guard mayFail.isDisjoint(with: faults) else { return }
    world.violated("UnexpectedEnd", "\(name) \(what), but no injected fault explains it")
  }

  /// kill -9: the kernel lives, and closes the connections.
  func kill() {
    guard isRunning else { return }
    world.tell(name, "is killed")
    platform?.crash()
    disk.log.killed()
    end(silently: false)
  }

  /// The machine goes: what was not synced may be gone, and nobody is told.
  func cutPower() {
    isPowered = false
    world.tell(name, "loses power")
    if isRunning { platform?.crash() }
    disk.log.powerCut(keeping: random.pick([0, 0.5, 0.5, 0.7, 0.9]), &random)
    if isRunning { end(silently: true) }
  }

  func loseData() {
    world.promises.forget(self)
    disk.erase()
    Files.remove(disk.directory)
  }

  /// Nanoseconds for which applying has waited for room; nil: it doesn't.
  var applyBlockedFor: UInt64? {
    platform?.checkpointer?.blockedSince.map { world.now - $0 }
  }

  /// Whether the cluster counts on what it has now: the leader has it as a voter, under its present ID.
  var isVoter: Bool {
    guard let member, let leader = world.leader?.member else { return false }
    return leader.status.members.contains { $0.id == member.identity.memberID && !$0.isLearner }
  }

  func noteJoining() {
    guard let member else { return }
    if lastID != member.identity.memberID {
      lastID = member.identity.memberID
      world.responses.runs(lastID, on: process.machine)
    }
    guard !hasJoined, member.mayVote else { return }
    hasEverJoined = true
    // Under etcd's flags, a member without history would bootstrap the cluster again with one that lost its data.
    hasJoined = !settings.isOnlyInitial || !member.keyspace.system.members.isEmpty
  }

  func jumpClock(by nanoseconds: UInt64) {
    world.jumped += nanoseconds
    process.clock.jump(by: nanoseconds)
    (platform?.eventLoop as? SimulatedEventLoop)?.clockChanged()
  }

  func dismantle() {
    if isRunning { end(silently: true) }
  }

  private func end(silently: Bool) {
    disk.log.fuse = nil
    for call in calls { call.serverDied(silently: silently) }
    server?.end()
    server = nil
    world.network.died(process, silently: silently)
    process.die()
    member?.abandon()
    weak let ended = member
    member = nil
    platform = nil
    // The next life could not open LMDB beside this one, and thousands of seeds would use up the descriptors.
    world.timeline.plan(at: world.now) { [self] in
      if ended != nil { world.violated("NoLeak", "something still holds the ended member \(name)") }
    }
  }
}
