import Host
import Keyspace
import Logging
import Member
import MemberHealth
import NIOCore
import StoreAuthorization
import StoreConfiguration

/// Defragments this member's keyspace when `DefragmentationNeed` says so.
///
/// Members take turns, so that a quorum's disks are never busy with it. The turn is a lease with a fixed ID: only one
/// grant succeeds, it changes no revision, every release can apply it, and it expires if its holder dies. Two members
/// overlap only if one cannot renew it, which costs nothing but speed.
struct DefragmentationScheduler {
  /// "terndfrg" in ASCII.
  private static let lease: LeaseID = 0x7465_726E_6466_7267
  private static let leaseSeconds: Int64 = 60
  private static let logReserveBytes = 256 << 20
  private static let timeout = TimeAmount.seconds(leaseSeconds)

  let configuration: DefragmentationConfiguration
  let member: Member
  let eventLoop: any EventLoop
  let logger: Logger

  /// Returns when the task is cancelled, and the store's defragmentation too.
  func run() async {
    guard configuration.isEnabled else { return }
    let (store, started) = (member.keyspace.store, ContinuousClock.now)
    var need = DefragmentationNeed(configuration)
    while (try? await Task.sleep(for: need.sampleInterval)) != nil {
      guard let sizes = try? store.sizes(),
        need.isDue(at: started.duration(to: .now), fileBytes: sizes.file, usedBytes: sizes.inUse),
        await isSafe(usedBytes: sizes.inUse),
        await propose(.leaseGrant(id: Self.lease, ttl: Self.leaseSeconds))
      else { continue }
      need.attempted()
      await defragment(fileBytes: sizes.file)
      if !Task.isCancelled { _ = await propose(.leaseRevoke(id: Self.lease)) }
    }
  }

  /// The copy must neither take the log's room, nor load a disk that every commit needs.
  private func isSafe(usedBytes: Int) async -> Bool {
    let (store, room) = (member.keyspace.store, 2 * usedBytes + Self.logReserveBytes)
    guard (try? await BlockingThread.run({ store.hasFreeSpace(room) })) == true else { return false }
    guard let report = try? await member.diagnostics(on: eventLoop).get() else { return false }
    return report.readiness == .ready && report.peers.allSatisfy { $0.isConnected && !$0.isUnready }
  }

  private func defragment(fileBytes: Int) async {
    let period = TimeAmount.seconds(Self.leaseSeconds / 4)
    let renewal = eventLoop.scheduleRepeatedTask(initialDelay: period, delay: period) { _ in
      member.renewLease(Self.lease, timeout: Self.timeout, on: eventLoop) { _ in }
    }
    defer { renewal.cancel() }
    do {
      let after = try await BlockingThread.run { [store = member.keyspace.store] in
        try store.defragment()
        return try store.sizes().file
      }
      logger.notice("keyspace defragmented", metadata: ["before": "\(fileBytes)", "after": "\(after)"])
    } catch {
      if !Task.isCancelled { logger.warning("\(error)", metadata: ["retry": "in \(configuration.delay)"]) }
    }
  }

  /// Returns whether the command succeeded. A stream ends with its task, so that shutdown waits for no quorum.
  private func propose(_ command: Command) async -> Bool {
    let (results, continuation) = AsyncStream.makeStream(of: Bool.self)
    let command: Command = member.keyspace.store.isAuthEnabled ? .asUser(.system, command) : command
    member.propose(command, timeout: Self.timeout, on: eventLoop) {
      continuation.yield((try? $0.get().result.get()) != nil)
    }
    for await succeeded in results { return succeeded }
    return false
  }
}
