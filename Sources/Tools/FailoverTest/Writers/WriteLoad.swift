import EtcdAPI
package import EtcdClient
import HTTP2
import Host
import NIOCore
import Sockets
import SwiftProtobuf
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// The load of the live view and the dashboard: light, steady puts that make a failover visible. It checks that the
/// store keeps each one that it has acknowledged. At most one run is under way at a time.
///
/// It overwrites a fixed set of keys. Each put still adds a revision, and a compaction would remove the history
/// of other keys too, so a run is limited in time instead.
///
/// The keys have a lease, and are deleted by revoking it. A put that has timed out may still be committed after
/// that, and then fails instead of leaving its key behind.
package final class WriteLoad: Sendable {
  /// The counts are those of all runs, so that a lost write is never forgotten.
  package struct Status: Equatable, Sendable {
    /// In Unix milliseconds, and nil unless it is running.
    package var endsAt: Int64?
    package var acknowledged = 0
    /// The acknowledged writes that it has looked for since, and those of them that were missing.
    package var checked = 0
    package var lost = 0
    package var failed = 0
    /// Why the latest put failed, unless one has succeeded since.
    package var problem: String?

    package init() {}

    package var isRunning: Bool { endsAt != nil }
  }

  package static let prefix = "dashboard-load/"
  /// Puts a second.
  package static let rate = 1000
  private static let writers = 32
  private static let maxSeconds: Int64 = 600

  private struct State {
    var status = Status()
    var task: Task<Void, Never>?
    /// The runs that have not deleted their keys yet.
    var unfinished = 0
  }

  private let store: StoreAccess
  private let state = Mutex(State())

  package init(store: StoreAccess) { self.store = store }

  package var status: Status { state.withLock { $0.status } }
  package var hasFinished: Bool { state.withLock { $0.unfinished == 0 } }

  /// Starting and stopping can be repeated, as happens when two pages are open.
  package func start() {
    state.withLock { state in
      guard !state.status.isRunning else { return }
      state.status.endsAt = Int64(Clocks.realtimeNanoseconds() / 1_000_000) + Self.maxSeconds * 1000
      state.unfinished += 1
      state.task = Task.detached { [self, previous = state.task] in
        await previous?.value
        await run(until: .now + .seconds(Self.maxSeconds))
        self.state.withLock {
          $0.unfinished -= 1
          if $0.unfinished == 0 { ($0.status.endsAt, $0.status.problem) = (nil, nil) }
        }
      }
    }
  }

  package func stop() {
    state.withLock {
      $0.task?.cancel()
      ($0.status.endsAt, $0.status.problem) = (nil, nil)
    }
  }

  /// Stops, and waits until the keys are deleted.
  package func shutdown() async {
    stop()
    await state.withLock { $0.task }?.value
  }

  private func run(until end: ContinuousClock.Instant) async {
    var options = store.options(ofWriter: 0, pings: true)
    options.timeout = .seconds(1)
    guard let client = try? await EtcdClient.make(endpoints: store.endpoints, options: options) else {
      return
    }
    if let lease = await grantLease(client, until: end) {
      let began = ContinuousClock.now
      await withDiscardingTaskGroup { group in
        for writer in 0..<Self.writers {
          let key = Data("\(Self.prefix)\(String(lease, radix: 16))-\(writer)".utf8)
          let first = began + .seconds(writer) / Self.rate
          group.addTask { await self.write(key, lease: lease, client, from: first, until: end) }
        }
      }
      // A task of its own is not cancelled.
      await Task { await Self.revokeLease { _ = try await client.leaseRevoke(lease) } }.value
    }
    await client.shutdown()
  }

  /// Returns nil if the run ends before the store has a quorum.
  private func grantLease(_ client: EtcdClient, until end: ContinuousClock.Instant) async -> Int64? {
    while !Task.isCancelled, ContinuousClock.now < end {
      do {
        return try await client.leaseGrant(timeToLive: Self.maxSeconds + 60).id
      } catch {
        record(error)
        try? await Task.sleep(for: .milliseconds(100))
      }
    }
    return nil
  }

  private func write(
    _ key: Data, lease: Int64, _ client: EtcdClient, from first: ContinuousClock.Instant,
    until end: ContinuousClock.Instant
  ) async {
    let period = Duration.seconds(Self.writers) / Self.rate
    var (check, due, failures) = (WriteCheck(), first, 0)
    while (try? await Task.sleep(until: due, tolerance: .zero)) != nil, ContinuousClock.now < end {
      do {
        let value = Data("\(check.nextNumber)".utf8)
        let response = try await client.put(key, value, lease: lease, previousValue: true)
        let previous = response.hasPrevKv ? WriteCheck.Write(response.prevKv) : nil
        let result = check.acknowledged(at: response.header.revision, replacing: previous)
        state.withLock {
          $0.status.acknowledged += 1
          $0.status.checked += result == .confirmed ? 1 : 0
          $0.status.problem = nil
        }
        if case .doubtful(let write) = result {
          while !(await lookUp(write, replacedBy: previous, of: key, client)), !Task.isCancelled {
            try? await Task.sleep(for: period)
          }
        }
        // Missed turns are left out, so that a pause shows as a dip, and the writers stay spread over the period.
        due = first + period * (Int((ContinuousClock.now - first) / period) + 1)
        failures = 0
      } catch {
        record(error)
        // The lease is gone, perhaps with the writes. No put can succeed again, so the last check must tell.
        if error.status.code == .notFound { break }
        // The first repetition comes at once, since it may be the first write of a new leader.
        due = .now + (failures == 0 ? .zero : period)
        failures += 1
      }
    }
    guard let write = check.unchecked else { return }
    await Task {
      guard let now = try? await client.range(.with { $0.key = key }) else { return }
      _ = await lookUp(write, replacedBy: now.kvs.first.map(WriteCheck.Write.init), of: key, client)
    }.value
  }

  /// Looks for a write in the store's history, and returns whether that has settled it.
  private func lookUp(
    _ write: WriteCheck.Write, replacedBy other: WriteCheck.Write?, of key: Data, _ client: EtcdClient
  ) async -> Bool {
    var isKept = other == write
    do {
      if !isKept { isKept = try await client.get(key, revision: write.revision).map { .init($0) } == write }
    } catch {
      guard error.status.code == .outOfRange else { return false }
      // Unless it was compacted, the store has gone back to before that revision. After a compaction, only an older
      // value of the key proves a loss.
      let isOlder = other.map { $0.revision < write.revision } ?? false
      if error.status.message.hasSuffix("has been compacted"), !isOlder { return true }
    }
    state.withLock {
      $0.status.checked += 1
      $0.status.lost += isKept ? 0 : WriteCheck.lost(write, replacedBy: other)
    }
    return true
  }

  private func record(_ failure: CallFailure) {
    guard !Task.isCancelled else { return }
    // The socket layer describes its error at length.
    let isRefused = failure.status.connectionFailure == .refused
    state.withLock {
      $0.status.failed += 1
      $0.status.problem = isRefused ? "connection refused" : String(failure.status.message.prefix(200))
    }
  }

  /// Repeats a request that meets a failover, which is what the load is for. Without a quorum it gives up, and the
  /// keys stay until the lease expires.
  static func revokeLease(using request: () async throws -> Void) async {
    for _ in 0..<5 {
      do {
        return try await request()
      } catch {
        // An earlier request has taken effect, although its response was lost.
        if (error as? CallFailure)?.status.code == .notFound { return }
      }
    }
  }
}

extension WriteCheck.Write {
  fileprivate init(_ stored: Mvccpb_KeyValue) {
    let number = UInt32(String(decoding: stored.value.prefix(16), as: UTF8.self)) ?? 0
    self.init(number: Int(number), revision: stored.modRevision)
  }
}
