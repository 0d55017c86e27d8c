import EtcdClient
import Foundation
import KubeStorage
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import WatchCache

/// One etcd in a folder of its own, with its client at a port of the loopback.
final class RealEtcd: @unchecked Sendable {
  static let binary = Checkout.root.appending(path: ".build-tools/usr/bin/etcd")

  private let folder = URL(filePath: NSTemporaryDirectory()).appending(path: "tern-cache-\(UUID())")
  /// Below those of the members that other tests run meanwhile.
  private let port = Int.random(in: 4000..<9999)
  /// Changed only by the one task that starts and kills.
  private var process = Process()

  func start() throws {
    process = Process()
    process.executableURL = Self.binary
    let (client, peer) = ("http://127.0.0.1:\(port)", "http://127.0.0.1:\(port + 1)")
    process.arguments = [
      "--name", "one", "--data-dir", folder.path, "--log-level", "fatal", "--listen-client-urls", client,
      "--advertise-client-urls", client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
      "--initial-cluster", "one=\(peer)",
    ]
    process.standardError = FileHandle.nullDevice
    try process.run()
  }

  func kill() {
    Foundation.kill(process.processIdentifier, SIGKILL)
    process.waitUntilExit()
  }

  deinit {
    kill()
    try? FileManager.default.removeItem(at: folder)
  }

  func store() -> EtcdStore {
    EtcdStore(
      StoreAccess(endpoints: [Endpoint(host: "127.0.0.1", port: port)]),
      on: MultiThreadedEventLoopGroup.singleton)
  }
}

@Suite(
  "A cache over a real etcd", .timeLimit(.minutes(2)),
  .enabled(if: Checkout.shouldTest(with: RealEtcd.binary.path), "no etcd in .build-tools"))
struct RealStoreTests {
  @Test("watchers of two replicas see what the store saw, though it is killed meanwhile")
  func kills() async throws {
    // given
    let etcd = RealEtcd()
    try etcd.start()
    let store = etcd.store()
    let start = try await store.currentRevision()
    var limits = CacheLimits()
    limits.bookmarkSeconds = 1
    let caches = (0..<2).map { _ in
      StoreCache(
        store: store, prefix: Things.prefix, indexedField: "node", limits: limits,
        attributes: Things.attributes)
    }
    let end = End()
    async let histories = histories(after: start, from: caches, until: end)
    // when several write, and lists must have what they wrote
    try await withThrowingTaskGroup(of: Void.self) { group in
      for writer in 0..<3 { group.addTask { try await write(writer, store, caches[writer % 2]) } }
      group.addTask {
        for _ in 0..<2 {
          try await Task.sleep(for: .seconds(1))
          etcd.kill()
          try etcd.start()
        }
      }
      try await group.waitForAll()
    }
    let last = try await store.currentRevision()
    end.revision.withLock { $0 = last }
    // then
    var log: [StoredChange] = []
    let truth = try await store.watch(prefix: Things.prefix, after: start)
    await truth.requestProgress()
    reading: while (log.last?.object.modRevision ?? 0) < last {
      switch try await truth.next() {
      case .changes(let changes, _): log += changes
      case .progress(let revision): if revision >= last { break reading }
      }
    }
    let model = Model(log)
    #expect(log.count > 100)
    for (scope, seen) in await histories { #expect(seen == model.events(scope, after: start)) }
    for cache in caches { cache.stop() }
    await store.shutdown()
  }

  /// The revision at which watchers may stop; unknown while there are writers.
  private final class End: Sendable {
    let revision = Mutex(Int64.max)
  }

  private func histories(
    after start: Int64, from caches: [StoreCache], until end: End
  ) async -> [(CacheScope, [String])] {
    await withTaskGroup(of: (CacheScope, [String]).self) { group in
      for (number, scope) in Things.scopes.enumerated() {
        group.addTask {
          let seen = await history(scope, after: start, from: caches, seed: UInt64(number)) {
            end.revision.withLock { $0 }
          }
          return (scope, seen)
        }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
  }

  /// Creates, updates and deletes keys that are only its own.
  private func write(_ writer: Int, _ store: EtcdStore, _ cache: StoreCache) async throws {
    for round in 0..<400 {
      let key = Array("/things/\(["a", "b"][round % 2])/\(writer)\(round % 5)".utf8)
      let value = Array("\(["x", "y"][round / 3 % 2])|n\(round / 7 % 3)|\(writer) \(round)".utf8)
      do {
        let old = try await store.get(key).object
        let outcome =
          if let old {
            round % 9 == 0
              ? try await store.delete(key, at: old.modRevision)
              : try await store.update(key, value: value, at: old.modRevision, ttl: nil)
          } else {
            try await store.create(key, value: value, ttl: nil)
          }
        guard round % 20 == 0, case .done(let revision) = outcome else { continue }
        let page = try await cache.list(ListRequest(scope: Things.scope(), version: .consistent))
        #expect(page.revision >= revision)
      } catch StoreFailure.unavailable {
        continue
      } catch CacheFailure.store {
        continue
      }
    }
  }
}
