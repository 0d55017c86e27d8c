import Glibc
import Host
import Keyspace
import Logging
import Member
import MetricTypes
import NIOCore
import NIOPosix
import Primitives
import SnapshotFile
import StoreConfiguration
import Synchronization

/// Saves this member's snapshots at the interval in `cluster.conf`, and deletes old ones.
final class SnapshotScheduler: Sendable {
  private static let retryInterval = Duration.seconds(60)
  private static let growthInterval = Duration.seconds(5)
  private static let quorumTimeout = TimeAmount.seconds(10)

  private let configuration: SnapshotConfiguration
  private let retention: SnapshotRetention
  private let member: Member
  /// The ID that follows from the cluster's name.
  private let initialClusterID: UInt64
  private let logger: Logger
  private let failures: Counter
  /// Seconds since 1970, or 0 if there is no snapshot.
  private let lastSuccess = Atomic<Int>(0)
  private let isCancelled = Atomic(false)
  private let growth = Mutex(SnapshotGrowth())
  /// Runs one check after another. Shutdown cancels it.
  private let verification = CheckProcess()

  init(
    _ configuration: SnapshotConfiguration, member: Member, initialClusterID: UInt64,
    registry: MetricsRegistry, logger: Logger
  ) {
    self.configuration = configuration
    self.member = member
    self.initialClusterID = initialClusterID
    self.logger = logger
    retention = SnapshotRetention(member: member.identity.name, keep: configuration.keep)
    failures = registry.counter("tern_snapshot_failures_total", "Scheduled snapshots that failed.")
    registry.register(
      "tern_snapshot_last_success_timestamp_seconds",
      "Time of this member's newest scheduled snapshot, or 0 if there is none.", .gauge
    ) { "\(self.lastSuccess.load(ordering: .relaxed))" }
  }

  /// Returns when the task is cancelled.
  func run() async {
    let pool = NIOThreadPool(numberOfThreads: 1)
    pool.start()
    await withTaskCancellationHandler {
      var delay = (try? await pool.runIfActive { self.resume() }) ?? .zero
      var succeeded = true
      while (try? await wait(for: delay, orGrowth: succeeded)) != nil {
        let started = ContinuousClock.now
        succeeded = await attempt(on: pool)
        let interval = succeeded ? configuration.interval : min(configuration.interval, Self.retryInterval)
        delay = max(.zero, interval - started.duration(to: .now))
      }
    } onCancel: {
      isCancelled.store(true, ordering: .relaxed)
      verification.cancel()
    }
    try? await pool.shutdownGracefully()
  }

  private func wait(for delay: Duration, orGrowth watchesGrowth: Bool) async throws {
    let deadline = ContinuousClock.now + delay
    repeat {
      try await Task.sleep(until: min(deadline, .now + Self.growthInterval))
      let revision = member.keyspace.position.revision
      if watchesGrowth, growth.withLock({ $0.isDue(at: revision) }) { return }
    } while .now < deadline
  }

  /// Returns the time until the next snapshot is due. A restart neither postpones nor repeats one.
  private func resume() -> Duration {
    // If the directory cannot be read, a snapshot is due at once, and reports that.
    let history = SnapshotHistory.read(in: configuration.directory, member: retention.member)
    guard !hasEnded(history) else { return .zero }
    let names = ((try? fileNames()) ?? []).filter { history?.superseded.contains($0) != true }
    let snapshots = names.compactMap(retention.snapshot(named:))
    growth.withLock { $0.revisions = snapshots.map(\.revision) }
    let times = snapshots.compactMap { try? FileStatus(path($0.name)).modified.seconds }
    // A date in the future tells no age. It would postpone the snapshot at every start, and silence the alerts.
    let now = Self.now
    guard let newest = times.filter({ $0 <= now }).max() else { return .zero }
    lastSuccess.store(newest, ordering: .relaxed)
    return max(.zero, configuration.interval - .seconds(now - newest))
  }

  private func hasEnded(_ history: SnapshotHistory?) -> Bool {
    SnapshotHistory.hasEnded(history, clusterID: member.identity.clusterID, initialID: initialClusterID)
  }

  private func recordHistory(at revision: Int64) throws {
    let last = SnapshotHistory.read(in: configuration.directory, member: retention.member)
    guard hasEnded(last) else { return }
    let next = SnapshotHistory.next(
      after: last, clusterID: member.identity.clusterID, revision: revision,
      snapshots: try fileNames().compactMap(retention.snapshot(named:)))
    let file = SnapshotHistory.path(in: configuration.directory, member: retention.member)
    try SmallFile.replace(file, with: next.encoded, mode: 0o600)
  }

  private func attempt(on pool: NIOThreadPool) async -> Bool {
    do {
      try await prepare()
      try await pool.runIfActive { try self.save() }
      return true
    } catch {
      guard !Task.isCancelled else { return false }
      failures.add()
      let cause = error is RequestError ? "no quorum, or no room for a checkpoint" : "\(error)"
      logger.error(
        "scheduled snapshot failed; will retry",
        metadata: ["directory": "\(configuration.directory)", "error": "\(cause)"])
      return false
    }
  }

  /// A stream, unlike a continuation, ends when the task is cancelled, so that shutdown waits for no quorum.
  private func prepare() async throws {
    let (results, continuation) = AsyncStream.makeStream(of: Result<Void, RequestError>.self)
    member.prepareSnapshot(timeout: Self.quorumTimeout, on: MultiThreadedEventLoopGroup.singleton.next()) {
      continuation.yield($0)
    }
    for await result in results { return try result.get() }
    throw CancellationError()
  }

  private func save() throws {
    try Directories.create(configuration.directory)
    for name in try fileNames() where name.hasSuffix(PartialFile.suffix) {
      // A crash left it.
      if retention.snapshot(named: String(name.dropLast(PartialFile.suffix.count))) != nil {
        unlink(path(name))
      }
    }
    let stream = try member.keyspace.store.snapshotStream(compacting: true)
    defer { stream.cancel() }
    let revision = stream.position.revision
    try recordHistory(at: revision)
    let name = retention.name(time: CurrentTime.forFileName(), revision: revision)
    let file = try PartialFile(path: path(name))
    defer { file.close() }
    let checksum = SnapshotChecksum()
    while let chunk = try stream.next() {
      if isCancelled.load(ordering: .relaxed) { throw CancellationError() }
      checksum.update(chunk.bytes[...])
      try file.append(chunk.bytes[...])
    }
    try file.append(checksum.digest[...])
    // A snapshot of a corrupt keyspace must not displace a good one.
    _ = try SnapshotSummary(verifying: file.partialPath, in: verification)
    try file.commit()
    lastSuccess.store(Self.now, ordering: .relaxed)
    growth.withLock { $0.revisions = [revision] }
    logger.info("snapshot saved", metadata: ["file": "\(path(name))", "bytes": "\(file.size)"])
    try deleteExpired(latest: SnapshotRetention.Snapshot(name: name, revision: revision))
  }

  private func deleteExpired(latest: SnapshotRetention.Snapshot) throws {
    for name in retention.expired(among: try fileNames(), latest: latest) where unlink(path(name)) != 0 {
      let cause = errnoText(errno)
      logger.warning(
        "cannot delete an old snapshot", metadata: ["file": "\(path(name))", "error": "\(cause)"])
    }
  }

  private static var now: Int { Int(Clocks.realtimeNanoseconds() / 1_000_000_000) }

  private func path(_ name: String) -> String { "\(configuration.directory)/\(name)" }

  private func fileNames() throws -> [String] { try Directories.names(in: configuration.directory) }
}
