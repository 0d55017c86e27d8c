import EtcdClient
import Foundation
import NIOPosix
import Testing

@testable import KubeStorage

@Suite(
  "A store in real processes", .serialized,
  .enabled(if: !TestCluster.systems.isEmpty, "no etcd, no tern"))
struct EtcdStoreTests {
  @Test("A cancelled task writes nothing", arguments: TestCluster.systems)
  func cancelled(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()

    // The first write also waits for a revision, and the last for a lease.
    for ttl in [nil, nil, 60] as [Int64?] {
      let write = Task {
        withUnsafeCurrentTask { $0?.cancel() }
        _ = try await store.create(key("a"), value: bytes("1"), ttl: ttl)
      }
      await #expect(throws: StoreFailure.cancelled) { try await write.value }
    }

    #expect(try await store.get(key("a")).object == nil)
    await store.shutdown()
  }

  @Test(
    "Of many who create a key one succeeds, and each update builds on the one before",
    arguments: TestCluster.systems)
  func races(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()

    let created = try await withThrowingTaskGroup(of: (Int, WriteOutcome).self) { group in
      for index in 0..<40 {
        group.addTask { (index, try await store.create(key("a"), value: bytes("\(index)"), ttl: nil)) }
      }
      return try await group.reduce(into: [(Int, WriteOutcome)]()) { $0.append($1) }
    }
    let winners = created.filter { if case .done = $0.1 { true } else { false } }
    #expect(winners.count == 1)
    for case (_, .conflict(let current)) in created { #expect(current?.text == "\(winners[0].0)") }

    _ = try await store.create(key("count"), value: bytes("0"), ttl: nil)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<10 {
        group.addTask { for _ in 0..<10 { try await Self.increment(key("count"), in: store) } }
      }
      try await group.waitForAll()
    }
    let count = try #require(try await store.get(key("count")).object)
    #expect(count.text == "100")

    guard case .conflict(let current) = try await store.delete(key("count"), at: count.createRevision) else {
      Issue.record("deleted at a revision that it isn't at")
      return
    }
    #expect(current == count)
    guard case .done(let revision) = try await store.delete(key("count"), at: count.modRevision) else {
      Issue.record("not deleted")
      return
    }
    let (gone, now) = try await store.get(key("count"))
    #expect(gone == nil && now == revision)
    await store.shutdown()
  }

  private static func increment(_ key: [UInt8], in store: EtcdStore) async throws {
    var object = try #require(try await store.get(key).object)
    while true {
      let next = (Int(object.text) ?? 0) + 1
      switch try await store.update(key, value: bytes("\(next)"), at: object.modRevision, ttl: nil) {
      case .done: return
      case .conflict(let current): object = try #require(current)
      }
    }
  }

  @Test("Pages show one revision, and say what follows", arguments: TestCluster.systems)
  func pages(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    for index in 10..<35 { _ = try await store.create(key("p/\(index)"), value: bytes("x"), ttl: nil) }
    _ = try await store.create(key("q"), value: bytes("x"), ttl: nil)

    let first = try await store.page(prefix: key("p/"), from: nil, limit: 10, revision: 0)
    #expect(first.objects.map(\.name) == (10..<20).map { "p/\($0)" })
    #expect(first.remaining == 15)

    let last = try #require(try await store.get(key("p/34")).object)
    _ = try await store.delete(last.key, at: last.modRevision)
    _ = try await store.create(key("p/99"), value: bytes("x"), ttl: nil)
    let rest = try await store.page(
      prefix: key("p/"), from: first.nextKey, limit: 0, revision: first.revision)
    #expect(rest.objects.map(\.name) == (20..<35).map { "p/\($0)" })
    #expect(rest.revision == first.revision && rest.nextKey == nil && rest.remaining == 0)

    let now = try await store.currentRevision()
    await #expect(throws: StoreFailure.futureRevision) {
      try await store.page(prefix: key("p/"), from: nil, limit: 0, revision: now + 1000)
    }
    let client = try await EtcdClient.make(endpoints: cluster.endpoints)
    _ = try await client.compact(to: now)
    await #expect(throws: StoreFailure.compacted(oldest: 0)) {
      try await store.page(prefix: key("p/"), from: first.nextKey, limit: 0, revision: first.revision)
    }
    let watch = try await store.watch(prefix: key("p/"), after: first.revision)
    await #expect(throws: StoreFailure.compacted(oldest: now)) { try await watch.next() }
    await client.shutdown()
    await store.shutdown()
  }

  @Test("Replicas compact what is older than a while, and nothing newer", arguments: TestCluster.systems)
  func compaction(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let stores = [cluster.store(), cluster.store()]
    let old = try await stores[0].currentRevision()
    let work = stores.map { store in Task { await store.compact(every: .milliseconds(300)) } }
    func isThere(_ revision: Int64) async -> Bool {
      (try? await stores[0].page(prefix: key(""), from: nil, limit: 1, revision: revision)) != nil
    }

    while await isThere(old) {
      let now = try await stores[0].currentRevision()
      #expect(await isThere(now))
      _ = try await stores[1].create(key("\(UUID())"), value: bytes("x"), ttl: nil)
      try await Task.sleep(for: .milliseconds(50))
    }

    for task in work { task.cancel() }
    for store in stores { await store.shutdown() }
  }

  @Test(
    "An object with a time to live is gone after it, and its watch hears of it with the last value",
    arguments: TestCluster.systems)
  func leases(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store { $0.previousValues = true }
    let start = try await store.currentRevision()
    let watch = try await store.watch(prefix: key("e/"), after: start)
    // If these had leases, they would expire before the others.
    let lasting: [Int64?] = [nil, 0, -1]
    for (index, ttl) in lasting.enumerated() {
      _ = try await store.create(key("e/lasting-\(index)"), value: [1], ttl: ttl)
    }
    for name in ["1", "2"] { _ = try await store.create(key("e/\(name)"), value: bytes(name), ttl: 1) }

    var deleted: [StoredObject] = []
    while deleted.count < 2 {
      guard case .changes(let changes, _) = try await watch.next() else { continue }
      deleted += changes.filter { $0.kind == .delete }.map(\.object)
    }

    #expect(deleted.map(\.text).sorted() == ["1", "2"])
    #expect(deleted.allSatisfy { $0.modRevision > $0.createRevision && $0.createRevision > start })
    #expect(
      try await store.page(prefix: key("e/"), from: nil, limit: 0, revision: 0).objects.count == lasting.count
    )
    await store.shutdown()
  }

  @Test(
    "Asked how far it has come, a watch tells a revision up to which it has told all",
    arguments: TestCluster.systems)
  func progress(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system, size: 3)
    let store = cluster.store()
    let watch = try await store.watch(prefix: key("w/"), after: try await store.currentRevision())
    for round in 0..<8 {
      _ = try await store.create(key("w/\(round)"), value: bytes("x"), ttl: nil)
      _ = try await store.create(key("other/\(round)"), value: bytes("x"), ttl: nil)
      let now = try await store.currentRevision()
      var seen = false
      var reached: Int64 = 0
      while reached < now {
        await watch.requestProgress()
        switch try await watch.next() {
        case .changes(let changes, let revision):
          seen = seen || changes.contains { $0.object.name == "w/\(round)" }
          reached = revision
        case .progress(let revision): reached = revision
        }
      }
      #expect(seen, "the change is missing at \(reached)")
    }
    await store.shutdown()
  }

  @Test(
    "A reader who stops for a while gets all changes later, though few are kept for it",
    arguments: TestCluster.systems)
  func slowReader(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store { $0.watchBufferBytes = 20_000 }
    let watch = try await store.watch(prefix: key("s/"), after: try await store.currentRevision())
    // A watch that starts only after the writes gets them all in one response, whatever the buffer.
    _ = try await store.create(key("s/first"), value: [1], ttl: nil)
    while true { if case .changes(let changes, _) = try await watch.next(), !changes.isEmpty { break } }
    let value = [UInt8](repeating: 7, count: 1000)
    try await withThrowingTaskGroup(of: Void.self) { group in
      for part in 0..<10 {
        group.addTask {
          for index in 0..<50 {
            _ = try await store.create(key("s/\(part)/\(index)"), value: value, ttl: nil)
          }
        }
      }
      try await group.waitForAll()
    }

    var revisions: [Int64] = []
    var batches: [Int] = []
    while revisions.count < 500 {
      guard case .changes(let changes, _) = try await watch.next() else { continue }
      revisions += changes.map(\.object.modRevision)
      batches.append(changes.count)
    }

    #expect(Set(revisions).count == 500 && revisions == revisions.sorted())
    #expect(batches[0] < 500, "it kept everything")
    await store.shutdown()
  }
}
