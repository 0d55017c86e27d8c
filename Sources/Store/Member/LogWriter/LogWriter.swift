internal import DequeModule
internal import Logging
internal import NIOCore
internal import PlantedBugs
internal import Raft
internal import WriteAheadLog

#if canImport(Glibc)
  internal import Glibc
#endif

/// The only thread that writes the log. It takes everything that was submitted during its last sync, writes
/// it as one batch, syncs once, and reports the newest durable ticket.
///
/// When the log has been idle for a while, it writes a mark. From then on, corruption of the last batch
/// cannot be mistaken for a torn write.
///
/// A failed write or sync is fatal (`onFailure`). The disk's contents are then unknown, and a second sync
/// that succeeds would prove nothing.
final class LogWriter: Sendable {
  enum Job: Sendable {
    case persist(Persist)
    case cut(LogPosition)
    /// A snapshot replaces all entries up to the position.
    case reset(LogPosition, completion: @Sendable () -> Void)
  }

  /// Leaves the disk to the log's syncs between two pieces of a removed segment.
  private static let pauseAfterFreeing = WorkerPause(milliseconds: 5)

  private let worker: any Worker<Job>
  private let isStopping: SharedFlag
  /// Frees removed segments and zero-fills spare ones on another thread, because both take long.
  private let spares: any Worker<Void>

  /// The closures are called on the writer's thread. `onSpaceChange` gets true when a write begins to wait for disk
  /// space, and false when it has succeeded.
  init(
    log: WriteAheadLog, hardState: HardState, timing: DiskTiming, logger: Logger, platform: any Platform,
    onSpaceChange: @escaping @Sendable (_ lacksSpace: Bool) -> Void = { _ in },
    onDurable: @escaping @Sendable (PersistTicket) -> Void,
    onFailure: @escaping @Sendable (any Error) -> Void
  ) {
    let spares = Self.startSpares(of: log, logger: logger, platform: platform)
    self.spares = spares
    // The start may have reset the log, and a member without a leader has no job that would free that space.
    if log.holdsRemovedSpace { spares.submit(()) }
    let isStopping = SharedFlag()
    self.isStopping = isStopping
    let writing = Writing(
      isStopping: isStopping, log: log, hardState: hardState, spares: spares, timing: timing,
      logger: logger, clock: platform.eventLoop, onSpaceChange: onSpaceChange, onDurable: onDurable)
    let watch = WorkerWatch()
    worker = platform.startWorker("log-writer") { jobs in
      do throws(LogError) {
        return try watch.run { () throws(LogError) in try writing.write(jobs) }
      } catch {
        onFailure(error)
        return nil
      }
    }
  }

  private static func startSpares(
    of log: WriteAheadLog, logger: Logger, platform: any Platform
  ) -> any Worker<Void> {
    // Filling one spare can take many seconds, so freeing goes on between its pieces and in its pauses.
    var pacer = SparePacer(metrics: { log.metrics }) {
      log.freeRemovedSpace()
      usleep(10_000)
    }
    func nextStep(after pieceBytes: Int) -> SpareStep {
      log.freeRemovedSpace()
      return pacer.next(after: pieceBytes)
    }
    return platform.startWorker("log-spares") { _ in
      log.freeRemovedSpace()
      do throws(LogError) {
        pacer.resume()
        while try log.prepareSpare(next: nextStep) {}
      } catch {
        logger.warning("failed to preallocate a WAL segment", metadata: ["error": "\(error)"])
      }
      return log.holdsRemovedSpace ? pauseAfterFreeing : nil
    }
  }

  func submit(_ job: Job) {
    worker.submit(job)
  }

  /// Waits for the submitted jobs, but not for space on a full disk.
  func stop() {
    isStopping.set()
    worker.stop()
    spares.stop()
  }

  /// The state that only the writer's thread touches.
  private final class Writing {
    private let isStopping: SharedFlag
    private let log: WriteAheadLog
    private let spares: any Worker<Void>
    private let timing: DiskTiming
    private let logger: Logger
    private let clock: any EventLoop
    private var markDelay = MarkDelay()
    private var trickle = WriteTrickle()
    /// The log's count of batches at its last proof without a mark.
    private var provenBatches: UInt64?
    /// The last hard state that was written, which a reset must not lose.
    private var hardState: HardState
    private let onDurable: @Sendable (PersistTicket) -> Void
    private let onSpaceChange: @Sendable (Bool) -> Void
    private var lacksSpace = false {
      didSet { if lacksSpace != oldValue { onSpaceChange(lacksSpace) } }
    }
    private var isPoisoned = false
    /// The remaining jobs. Between calls it is empty unless the disk is full.
    private var jobs: Deque<Job> = []
    private var newest: PersistTicket?
    private var needsSync = false
    /// Whether the first job is a reset that is already in the log's buffer.
    private var isResetBuffered = false

    init(
      isStopping: SharedFlag, log: WriteAheadLog, hardState: HardState, spares: any Worker<Void>,
      timing: DiskTiming, logger: Logger, clock: any EventLoop,
      onSpaceChange: @escaping @Sendable (Bool) -> Void,
      onDurable: @escaping @Sendable (PersistTicket) -> Void
    ) {
      self.isStopping = isStopping
      self.log = log
      self.hardState = hardState
      self.spares = spares
      self.timing = timing
      self.logger = logger
      self.clock = clock
      self.onSpaceChange = onSpaceChange
      self.onDurable = onDurable
    }

    /// While the disk is full, this keeps its jobs, acknowledges nothing, and asks to be called again. A
    /// leader that waits for its disk steps down meanwhile.
    func write(_ jobs: [Job]) throws(LogError) -> WorkerPause? {
      guard !isPoisoned else { return nil }
      // A write that found no space may still be in the log's buffer, although its job is gone.
      let isIdle = jobs.isEmpty && self.jobs.isEmpty && !needsSync && newest == nil
      self.jobs.append(contentsOf: jobs)
      do throws(LogError) {
        if isIdle { return try mark() }
        try writeAll()
        lacksSpace = false
        return log.needsMark ? WorkerPause(milliseconds: markDelay.milliseconds, endsWithJob: true) : nil
      } catch .outOfSpace(let path, let bytes) where !isStopping.isSet {
        logger.error(
          "no disk space for the WAL; writes are paused until space is freed",
          metadata: ["path": "\(path)", "needed": "\(bytes) bytes"])
        lacksSpace = true
        return WorkerPause(milliseconds: 500)
      } catch {
        isPoisoned = true
        throw error
      }
    }

    private func mark() throws(LogError) -> WorkerPause? {
      if trickle.pause(at: clock.now) {
        let batches = log.metrics.syncs
        if provenBatches != batches { try log.prove() }
        provenBatches = batches
        return WorkerPause(milliseconds: WriteTrickle.endMilliseconds + 100, endsWithJob: true)
      }
      do throws(LogError) {
        try log.mark()
      } catch .outOfSpace {
        return WorkerPause(milliseconds: 500, endsWithJob: true)
      }
      wakeSpares()
      return nil
    }

    private func writeAll() throws(LogError) {
      while let job = jobs.first {
        switch job {
        case .persist(let persist):
          try log.append(hardState: persist.hardState, entries: persist.entries, commit: persist.commit)
          if let changed = persist.hardState { hardState = changed }
          newest = persist.ticket
          needsSync = needsSync || persist.needsSync
          if Planted.has(.reportsBeforeSync) { onDurable(persist.ticket) }
        case .cut(let position):
          try sync()
          try log.cut(through: position)
          wakeSpares()
        case .reset(let position, let completion):
          try sync()
          if isResetBuffered {
            try log.sync()
          } else {
            isResetBuffered = true
            try log.reset(to: position, hardState: hardState)
          }
          isResetBuffered = false
          wakeSpares()
          completion()
        }
        jobs.removeFirst()
      }
      try sync()
      if let newest { onDurable(newest) }
      newest = nil
    }

    private func sync() throws(LogError) {
      guard needsSync else { return }
      let started = clock.now
      try log.sync()
      needsSync = false
      let duration = clock.now - started
      timing.synced(duration)
      markDelay.synced(in: duration)
      wakeSpares()
    }

    private func wakeSpares() {
      if log.needsSpare || log.holdsRemovedSpace { spares.submit(()) }
    }
  }
}
