internal import Bytes
internal import Keyspace
internal import Member
internal import NIOCore
internal import Raft
internal import WriteAheadLog

/// What one life of a simulated member runs on.
final class SimulatedPlatform: Platform, @unchecked Sendable {
  // Unchecked: used by the simulation's one thread.
  let eventLoop: any EventLoop
  let network: any PeerNetwork
  let applyDelay: Duration?
  private let process: SimulatedProcess
  private let disk: MemberDisk
  private var random: SplitMix64
  /// When the last checkpoint is reported.
  private var lastReport: UInt64 = 0
  private(set) var checkpointer: SimulatedCheckpointer?
  private(set) var recovered: RecoveredLog?
  /// The log writer's present call ends in the middle when the process dies.
  private var crashLog: () -> Bool = { false }

  init(_ process: SimulatedProcess, disk: MemberDisk, seed: UInt64) {
    self.process = process
    self.disk = disk
    random = SplitMix64(seed: seed)
    applyDelay = process.world.options.faults.contains(.delayedApply) ? .milliseconds(1 + seed % 200) : nil
    eventLoop = SimulatedEventLoop(process)
    network = ProcessNetwork(network: process.world.network, process: process)
  }

  func startWorker<Job: Sendable>(
    _ name: String, handle: @escaping ([Job]) -> WorkerPause?
  ) -> any Worker<Job> {
    let work = Work(worker: name)
    let isLog = work == .logWrite
    let worker = SimulatedWorker<Job>(
      process, work,
      duration: { [unowned self] in
        let duration = draw(work) + (isLog ? disk.takeStall() : 0)
        if isLog { process.world.nemesis.noticed(.write, owner, within: duration) }
        return duration
      }, isHeldUp: work == .apply ? { [unowned self] in checkpointer?.waits ?? false } : nil,
      mayHandle: { [unowned self] job in
        guard let job = job as? Applier.Job, case .entries = job else { return true }
        return checkpointer?.hasCapacity() ?? true
      }, handle: handle)
    if isLog { crashLog = { worker.crash() } }
    return worker
  }

  func openLog(
    directory: String, options: LogOptions
  ) throws(LogError) -> (log: WriteAheadLog, recovered: RecoveredLog) {
    var options = options
    options.seed = random.next()
    options.firstSegmentBytes = max(options.segmentBytes / 2, 32 << 10)
    if process.world.options.drawsTuning { options.shrink(&random) }
    let opened = try disk.log.openLog(options) { [unowned owner] entries, replacesOthers in
      owner.world.coverage.reach(.entriesReplaced, when: replacesOthers)
      if owner.isChecked { owner.world.logRules.saw(entries, at: owner) }
    }
    recovered = opened.recovered
    return opened
  }

  func moveLog(_ directory: String, to target: String) throws {
    process.world.promises.forget(owner)
    disk.erase()
  }

  func makeCheckpointer(_ checkpointing: Checkpointing) -> any Checkpointer {
    var checkpointing = checkpointing
    let sink = checkpointing.sinks.checkpointed
    // Members go on applying while a checkpoint is written: its word comes when they are past it.
    checkpointing.sinks.checkpointed = { [unowned self, process] position, membership in
      process.world.nemesis.noticed(.checkpoint, owner)
      lastReport = max(lastReport, process.world.now + draw(.checkpoint))
      process.world.timeline.plan(at: lastReport, for: process) {
        sink(position, membership)
      }
    }
    let made = SimulatedCheckpointer(process, disk: disk, checkpointing) { [unowned self] in
      draw(.checkpoint)
    }
    checkpointer = made
    return made
  }

  func makeSnapshotSender(_ source: SnapshotSource) -> any SnapshotSender {
    SimulatedSnapshotSender(process, eventLoop: eventLoop, network: network, source: source)
  }

  func applied(_ entries: [Entry], _ batch: AppliedBatch) {
    guard owner.isChecked else { return }
    let world = process.world
    owner.expectedMetrics.count(batch)
    world.invariants.applied(entries, at: owner)
    world.truth.add(entries, batch, from: process.name)
  }

  func sends(_ message: Message, to peer: MemberID) {
    let world = process.world
    if world.isBusy { world.tell(owner.name, "sends to \(peer): \(message.content)") }
    guard owner.isChecked else { return }
    if case .voteResponse(granted: true) = message.content { world.nemesis.noticed(.vote, owner) }
    world.logRules.sent(message, to: peer, by: owner)
    world.promises.sent(message, to: peer, by: owner)
  }

  func receives(_ message: Message, from peer: MemberID) {
    guard owner.isChecked, case .append(let append) = message.content else { return }
    process.world.logRules.saw(append.entries, at: owner)
  }

  func readsBack(through index: LogIndex) {
    if owner.isChecked { process.world.logRules.readsBack(through: index, at: owner) }
  }

  func shutDown() async {}

  private var owner: SimulatedMember { process.world.hosts[process.machine] }

  /// What was under way on the disk happens up to some operation of it.
  func crash() {
    // A batch is a write and a sync; a new segment takes some more. Only a crash between the two tears it.
    disk.log.fuse = random.chance(0.4) ? 1 : random.below(random.chance(0.5) ? 3 : 12)
    if crashLog() { process.world.coverage.reach(.crashInWrite) }
    checkpointer?.crash(completing: random.chance(0.5))
  }

  private func draw(_ work: Work) -> UInt64 {
    process.pace.duration(of: work, &random)
  }
}

/// What a member keeps through its lives.
final class MemberDisk {
  let log = SimulatedDisk()
  /// For what isn't the log: LMDB and small files, in memory.
  let directory: String
  /// No checkpoint finds room.
  var isKeyspaceFull = false
  /// Counts the data directories that have been lost or quarantined.
  private(set) var generation = 0
  /// Every write of the log takes so many nanoseconds longer.
  var slowness: UInt64 = 0
  private var stall: UInt64 = 0

  init(directory: String) {
    self.directory = directory
  }

  /// Ends the present data directory by erasing its log.
  func erase() {
    log.erase()
    generation += 1
  }

  /// Ends the faults that last.
  func repair() {
    log.space = .max
    log.failsNextSync = false
    isKeyspaceFull = false
    slowness = 0
  }

  /// The next write takes so much longer.
  func stallOnce(_ nanoseconds: UInt64) {
    stall = nanoseconds
  }

  /// Flips one bit of the keyspace's file.
  func rotKeyspace(_ extent: KeyspaceRot.Extent, _ random: inout SplitMix64) {
    KeyspaceRot.strike(directory + "/keyspace/data.mdb", extent, &random)
  }

  func takeStall() -> UInt64 {
    defer { stall = 0 }
    return stall + slowness
  }
}
