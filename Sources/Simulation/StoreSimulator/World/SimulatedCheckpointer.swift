internal import Member
internal import NIOCore

/// Drives the real `CheckpointSchedule` in simulated time, in place of a thread. A checkpoint is a single LMDB
/// transaction, so a crash during a round leaves it done or not begun.
final class SimulatedCheckpointer: Checkpointer, @unchecked Sendable {
  // Unchecked: used by the simulation's one thread.
  private let process: SimulatedProcess
  private let life: Int
  private let disk: MemberDisk
  private let checkpointing: Checkpointing
  private let duration: () -> UInt64
  private var schedule: CheckpointSchedule
  /// Counts the events that were planned. Only the last one happens.
  private var plans = 0
  /// When apply began to wait for room; nil: it goes on.
  private(set) var blockedSince: UInt64?

  init(
    _ process: SimulatedProcess, disk: MemberDisk, _ checkpointing: Checkpointing,
    duration: @escaping () -> UInt64
  ) {
    self.process = process
    life = process.life
    self.disk = disk
    self.checkpointing = checkpointing
    self.duration = duration
    schedule = checkpointing.makeSchedule(at: .uptimeNanoseconds(process.world.now))
    sleep()
  }

  func want() {
    schedule.want(checkpointing.appliedIndex)
    sleep()
  }

  /// Whether apply may have to wait.
  var waits: Bool {
    checkpointing.isDeltaFull || disk.isKeyspaceFull || schedule.lacksSpace || blockedSince != nil
  }

  /// Whether the Delta takes more; else the apply worker is to ask again a little later.
  func hasCapacity() -> Bool {
    if checkpointing.isDeltaFull { want() }
    guard checkpointing.isDeltaFull, schedule.lacksSpace else {
      if blockedSince != nil {
        blockedSince = nil
        checkpointing.sinks.blocksApply(false)
      }
      return !checkpointing.isDeltaFull
    }
    if blockedSince == nil {
      blockedSince = process.world.now
      process.world.coverage.reach(.applyBlocked)
      process.world.tell(process.name, "pauses applying until disk space is available")
      checkpointing.sinks.blocksApply(true)
    }
    return false
  }

  /// A call of the simulation's can't wait. The worker has asked `hasCapacity` before, and gets
  /// through with what it was given then.
  func awaitCapacity() -> Bool {
    reserveSpace()
    return true
  }

  /// The apply thread would wait for the checkpoint under way: it is done at once.
  private func reserveSpace() {
    guard checkpointing.isDeltaFull, !schedule.lacksSpace else { return }
    finishRound()
    guard checkpointing.isDeltaFull, !schedule.lacksSpace, schedule.wakeTime != nil else { return }
    schedule.want(checkpointing.appliedIndex)
    beginRound()
    finishRound()
  }

  func endWaiting() {}

  func whilePaused(_ body: () throws -> Void) throws {
    finishRound()
    try body()
  }

  func stop() {
    finishRound()
    guard schedule.wakeTime != nil, !schedule.lacksSpace else { return }
    _ = schedule.begin(at: now, checkpointIndex: checkpointing.checkpointIndex, isLast: true)
    finishRound()
  }

  func crash(completing: Bool) {
    if completing { finishRound() }
  }

  private var now: NIODeadline { .uptimeNanoseconds(process.world.now) }

  private func sleep() {
    guard let wakeTime = schedule.wakeTime else { return }
    plan(at: max(wakeTime, now).uptimeNanoseconds) { $0.beginRound() }
  }

  private func beginRound() {
    let round = schedule.begin(at: now, checkpointIndex: checkpointing.checkpointIndex)
    let duration = duration()
    // Reads and applies then meet a frozen generation. Short rounds are spared the second transaction that it costs.
    if round.checkpoints, duration > 2_000_000 { checkpointing.freeze() }
    plan(at: process.world.now + duration) { $0.finishRound() }
  }

  private func finishRound() {
    guard let round = schedule.round else { return }
    checkpointing.pretendFull(disk.isKeyspaceFull)
    let outcome = checkpointing.perform(round)
    schedule.finish(outcome, at: now)
    if outcome == .idle || outcome == .compacting {
      process.world.coverage.reach(.checkpoint, when: round.checkpoints)
      process.world.coverage.reach(.diskSpaceRecovered, when: round.isRetry)
    }
    sleep()
  }

  private func plan(at time: UInt64, _ action: @escaping (SimulatedCheckpointer) -> Void) {
    plans += 1
    process.finish(.checkpoint, after: time - process.world.now, life: life) { [weak self, plans] in
      if let self, self.plans == plans { action(self) }
    }
  }
}
