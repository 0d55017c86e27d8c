internal import Keyspace
internal import NIOCore

/// The thread that makes checkpoints: when it is asked to, when a burst of writes has ended, and
/// `Checkpointing.intervalSeconds` after the last one otherwise. It also returns unused memory to the system.
///
/// `@unchecked Sendable`: `state` is touched under `lock` only.
final class CheckpointThread: Checkpointer, @unchecked Sendable {
  private struct State {
    /// The highest applied index for which a checkpoint was requested since the thread last looked.
    var wanted: UInt64?
    /// Makes `awaitCapacity` give up.
    var isClosing = false
    var isStopping = false
    var isPaused = false
    var isWorking = false
    /// The last checkpoint that was tried found no space.
    var lacksSpace = false

    /// Threads read their index before they take the lock, so a lower one can arrive later.
    mutating func want(_ index: UInt64) { wanted = max(wanted ?? 0, index) }
  }

  private static let interval = TimeAmount.seconds(Int64(Checkpointing.intervalSeconds))

  private let checkpointing: Checkpointing
  private let lock = ConditionLock()
  private var state = State()
  private let thread = PosixThread(name: "checkpoint")

  init(_ checkpointing: Checkpointing) {
    self.checkpointing = checkpointing
    thread.start { self.run() }
  }

  func want() {
    let index = checkpointing.keyspace.position.appliedIndex
    update { $0.want(index) }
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
      let index = checkpointing.keyspace.position.appliedIndex
      let now = lock.withLock {
        state.want(index)
        lock.broadcast()
        if !state.isClosing { lock.wait(milliseconds: 20) }
        return state
      }
      if now.isClosing { return false }
      if now.lacksSpace, !isBlocked {
        isBlocked = true
        checkpointing.sinks.blocksApply(true)
      }
    }
    return true
  }

  func whilePaused(_ body: () throws -> Void) throws {
    lock.withLock {
      state.isPaused = true
      while state.isWorking { lock.wait() }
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
    var compacts = true
    var waitsForSpace = false
    let store = checkpointing.keyspace.store
    var due = NIODeadline.now() + Self.interval
    var release = MemoryRelease(at: .now())
    while true {
      if waitsForSpace, !restWithoutSpace() { return }
      let (wanted, isStopping) = lock.withLock {
        if state.wanted == nil && !state.isStopping && !state.isPaused && !waitsForSpace {
          lock.wait(
            milliseconds: compacts
              ? Checkpointing.compactionPauseMilliseconds : MemoryRelease.periodMilliseconds)
        }
        while state.isPaused && !state.isStopping { lock.wait() }
        state.isWorking = true
        return (state.wanted.take(), state.isStopping)
      }
      do {
        // A request that was made just before the last checkpoint froze the Delta is met already.
        let isWanted = wanted ?? 0 > store.checkpointPosition.appliedIndex
        let isDue = isWanted || isStopping || waitsForSpace || NIODeadline.now() >= due
        if isDue {
          try checkpointing.checkpoint()
          due = .now() + Self.interval
        }
        if !isStopping {
          // On a nearly full disk a small step may fit where a large one does not.
          compacts =
            try (isDue || store.isCompactionPending) && checkpointing.compactStep(keepsPace: !waitsForSpace)
          if !compacts { try carryOut(&release) }
        }
        if waitsForSpace { checkpointing.waitsForSpace(nil) }
        waitsForSpace = false
        update { $0.lacksSpace = false }
      } catch StoreError.noSpace(let reason) {
        // The log has what the checkpoint would have; writes wait once the Delta is full.
        if !waitsForSpace { checkpointing.waitsForSpace(reason) }
        waitsForSpace = true
        update { $0.lacksSpace = true }
      } catch {
        update { $0.isWorking = false }
        checkpointing.failed(error)
        return
      }
      update { $0.isWorking = false }
      if isStopping { return }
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

  /// Pauses before a retry on a full disk. Returns false if the thread must stop.
  private func restWithoutSpace() -> Bool {
    let end = NIODeadline.now() + .milliseconds(Int64(Checkpointing.spaceRetryMilliseconds))
    return lock.withLock {
      while !state.isStopping, NIODeadline.now() < end {
        lock.wait(milliseconds: Checkpointing.spaceRetryMilliseconds)
      }
      return !state.isStopping
    }
  }
}
