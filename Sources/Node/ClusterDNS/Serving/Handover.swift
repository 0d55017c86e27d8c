internal import Glibc
internal import Host
internal import Logging

/// How one DNS server follows another without a moment in which the port is closed.
///
/// A server outlives the `tern node` that started it. The next one binds the same port with SO_REUSEPORT, and only
/// then stops the holder of a lock in the run directory and takes that lock. One that has no zone yet holds a
/// second lock instead, which asks the running server to stay.
struct Handover {
  /// In ticks, which are seconds.
  private static let orphanLifetime = 30
  private static let stopTimeout = 4

  private let directory: String?
  private let standbyDirectory: String?
  private let supervisor: Int32?
  private let logger: Logger
  private var lock: DirectoryLock?
  private var standbyLock: DirectoryLock?
  private var orphanTicks = 0
  private var stopping: (process: Int32, ticks: Int)?

  init(directory: String?, supervisor: Int32?, logger: Logger) {
    // The lock's holder gets killed, and the run directory itself may be locked by a node or a master.
    self.directory = directory.map { $0 + "/dns-lock" }
    standbyDirectory = directory.map { $0 + "/standby-lock" }
    (self.supervisor, self.logger) = (supervisor, logger)
  }

  var ownsDirectory: Bool { lock != nil }
  var isExpired: Bool {
    orphanTicks > Self.orphanLifetime
      && (lock == nil || standbyDirectory.flatMap(DirectoryLock.holder(of:)) == nil)
  }
  var predecessor: Int32? { lock == nil ? directory.flatMap(DirectoryLock.holder(of:)) : nil }

  /// Call it each second from the thread that answers queries, which the heartbeat then shows to be at work.
  mutating func tick() {
    stopping?.ticks += 1
    guard let supervisor else { return }
    guard getppid() != supervisor else {
      kill(supervisor, SIGUSR1)
      return
    }
    if orphanTicks == 0 {
      logger.notice("`tern node` has ended; answering until it is back, for up to \(Self.orphanLifetime) s")
    }
    orphanTicks += 1
  }

  /// Keeps the predecessor from expiring, until this server takes over or ends.
  mutating func standBy() {
    guard standbyLock == nil, let standbyDirectory else { return }
    standbyLock = try? DirectoryLock(standbyDirectory)
  }

  /// Call it again and again while this server listens.
  mutating func takeOver() {
    guard lock == nil, let directory else { return }
    // The supervisor's death sends this signal.
    if supervisor != nil { signal(SIGHUP, SIG_IGN) }
    guard let process = predecessor else {
      lock = try? DirectoryLock(directory)
      standbyLock = nil
      return
    }
    // For an orphan, the holder may be the newer server.
    guard process > 1, orphanTicks == 0 else { return }
    if let stopping, stopping.process == process {
      if stopping.ticks >= Self.stopTimeout { kill(process, SIGKILL) }
    } else {
      logger.info("taking over from process \(process)")
      kill(process, SIGTERM)
      stopping = (process, 0)
    }
  }
}
