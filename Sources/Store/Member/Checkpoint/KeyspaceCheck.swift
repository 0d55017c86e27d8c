internal import Keyspace
internal import Logging
internal import NIOCore

/// Verifies all of the keyspace's data on disk, after each start and periodically. A small store is verified
/// before it is served. The rest of a large one is verified slowly in the background, and meanwhile the file is
/// read into the page cache at a higher rate, so that few requests wait for the disk.
final class KeyspaceCheck: Sendable {
  /// How long a start may wait for it.
  private static let startupTimeout = TimeAmount.milliseconds(200)
  /// The milliseconds between two steps. They limit the check to about 60 MiB/s and a twentieth of a
  /// processor.
  private static let stepPause = 4
  /// A step preloads at most so many pieces, and none after a slow one, behind which a write may be waiting.
  private static let piecesPerStep = 8
  private static let slowPiece = TimeAmount.milliseconds(25)

  private let worker: any Worker<Void>

  /// Verifies for up to `startupTimeout`. Returns whether that covered the whole store.
  static func begin(_ store: VersionStore, on platform: any Platform) throws(StoreError) -> Bool {
    let started = platform.eventLoop.now
    while platform.eventLoop.now - started < startupTimeout {
      if try store.verifyStep() { return true }
    }
    return false
  }

  /// Continues where `begin` stopped. Corruption is reported to the store's `onCorruption`.
  init(
    _ store: VersionStore, isDone: Bool, interval: Duration, platform: any Platform, logger: Logger
  ) {
    let checking = Checking(
      store, isDone: isDone, restMilliseconds: max(1, Int(interval / .milliseconds(1))), logger: logger)
    worker = platform.startWorker("check") { (_: [Void]) in checking.step() }
    worker.submit(())
  }

  func stop() {
    worker.stop()
  }

  /// The state that only the check's thread touches.
  private final class Checking {
    private let store: VersionStore
    private let restMilliseconds: Int
    private let logger: Logger
    private var isResting: Bool
    /// How far the file has been read into the page cache, or nil when that is over.
    private var preloaded: Int?
    private var appliedIndex: UInt64 = 0

    init(_ store: VersionStore, isDone: Bool, restMilliseconds: Int, logger: Logger) {
      self.store = store
      isResting = isDone
      preloaded = isDone ? nil : 0
      self.restMilliseconds = restMilliseconds
      self.logger = logger
    }

    /// Reads pieces until a write is applied. Returns the milliseconds that the last piece took, for which a slow
    /// disk should then be left to the log.
    private func preload() -> Int {
      var took = TimeAmount.zero
      for _ in 0..<KeyspaceCheck.piecesPerStep {
        guard let offset = preloaded else { return 0 }
        let started = NIODeadline.now()
        preloaded = store.preload(from: offset)
        took = NIODeadline.now() - started
        let index = store.position.appliedIndex
        if exchange(&appliedIndex, with: index) != index || took > KeyspaceCheck.slowPiece { break }
      }
      return Int(took.nanoseconds / 1_000_000)
    }

    func step() -> WorkerPause? {
      if isResting {
        isResting = false
        return WorkerPause(milliseconds: restMilliseconds)
      }
      do throws(StoreError) {
        guard try store.verifyStep() else {
          return WorkerPause(milliseconds: max(KeyspaceCheck.stepPause, preload()))
        }
        preloaded = nil
        logger.info("keyspace integrity check passed")
        return WorkerPause(milliseconds: restMilliseconds)
      } catch {
        // The store has already reported the corruption through `onCorruption`.
        return nil
      }
    }
  }
}
