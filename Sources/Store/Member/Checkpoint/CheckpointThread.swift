internal import Keyspace
internal import NIOCore

/// The thread that drives a `CheckpointSchedule`. It also returns unused memory to the system.
///
/// `@unchecked Sendable`: `state` is touched under `lock` only.
final class CheckpointThread: Checkpointer, @unchecked Sendable {
  private struct State {
    var schedule: CheckpointSchedule
    /// Makes `awaitCapacity` give up.
    var isClosing = false
    var isStopping = false
    var isPaused = false
  }

  private let checkpointing: Checkpointing
  private let lock = ConditionLock()
  private var state: State
  private let thread = PosixThread(name: "checkpoint")

  init(_ checkpointing: Checkpointing) {
    self.checkpointing = checkpointing
    state = State(schedule: checkpointing.makeSchedule(at: .now()))
    thread.start { self.run() }
  }

  func want() {
    let index = checkpointing.appliedIndex
    update { $0.schedule.want(index) }
  }

  func stop() {
    update { $0.isStopping = true }
    thread.join()
  }

  func endWaiting() {
    update { $0.isClosing = true }
  }

  func awaitCapacity() -> Bool {
    var isBlocked = false
    defer { if isBlocked { checkpointing.sinks.blocksApply(false) } }
    while checkpointing.isDeltaFull {
      let index = checkpointing.appliedIndex
      let now = lock.withLock {
        state.schedule.want(index)
        lock.broadcast()
        if !state.isClosing { lock.wait(milliseconds: 20) }
        return state
      }
      if now.isClosing { return false }
      if now.schedule.lacksSpace, !isBlocked {
        isBlocked = true
        checkpointing.sinks.blocksApply(true)
      }
    }
    return true
  }

  func whilePaused(_ body: () throws -> Void) throws {
    lock.withLock {
      state.isPaused = true
      while state.schedule.round != nil { lock.wait() }
    }
    defer { update { $0.isPaused = false } }
    try body()
  }

  private func update(_ change: (inout State) -> Void) {
    lock.withLock {
      change(&state)
      lock.broadcast()
    }
  }

  private func run() {
    var release = MemoryRelease(at: .now())
    while let round = awaitRound() {
      let outcome = checkpointing.perform(round) { try carryOut(&release) }
      update { $0.schedule.finish(outcome, at: .now()) }
      if !round.compacts { return }
    }
  }

  /// Returns nil if the thread must end without a last checkpoint.
  private func awaitRound() -> CheckpointSchedule.Round? {
    // If a snapshot raises it during the wait, the round merely finds nothing to write.
    let index = checkpointing.checkpointIndex
    return lock.withLock {
      while let wakeTime = state.schedule.wakeTime, !(state.isStopping && state.schedule.lacksSpace) {
        let now = NIODeadline.now()
        if state.isStopping || (now >= wakeTime && !state.isPaused) {
          return state.schedule.begin(at: now, checkpointIndex: index, isLast: state.isStopping)
        } else if state.isPaused {
          lock.wait()
        } else {
          lock.wait(milliseconds: Int(((wakeTime - now).nanoseconds + 999_999) / 1_000_000))
        }
      }
      return nil
    }
  }

  private func carryOut(_ release: inout MemoryRelease) throws {
    let store = checkpointing.keyspace.store
    let step = release.step(
      at: .now(), deltaBytes: store.deltaBytes, checkpointIndex: store.checkpointPosition.appliedIndex,
      maintenanceCount: store.maintenanceCount, residentBytes: ProcessMemory.residentBytes)
    switch step {
    case nil: break
    case .decay: ProcessMemory.decay()
    case .release(let checkpoints):
      if checkpoints { try checkpointing.checkpoint() }
      let isReopened = store.reopenFile()
      ProcessMemory.purge()
      release.released(
        maintenanceCount: store.maintenanceCount,
        residentBytes: isReopened ? ProcessMemory.residentBytes() : nil)
    }
  }
}
