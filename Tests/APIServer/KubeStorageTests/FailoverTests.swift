import Foundation
import KubeStorage
import Testing

@Suite(
  "A store whose members die", .serialized,
  .enabled(if: !TestCluster.systems.isEmpty, "no etcd, no tern"))
struct FailoverTests {
  /// A writer has a key to itself, so that a conflict would be its own write, taken for another's.
  private struct Writer {
    let name: String
    var revision: Int64 = 0
    var next = 0
    var written: [Int] = []

    mutating func write(in store: EtcdStore) async throws {
      let value = bytes("\(next)")
      let result: Result<WriteOutcome, StoreFailure>
      do throws(StoreFailure) {
        result =
          revision == 0
          ? .success(try await store.create(key(name), value: value, ttl: nil))
          : .success(try await store.update(key(name), value: value, at: revision, ttl: nil))
      } catch {
        result = .failure(error)
      }
      switch result {
      case .success(.done(let now)):
        revision = now
        written.append(next)
        next += 1
      case .success(.conflict(let found)):
        Issue.record("\(name) met a conflict at \(next), revision \(revision): \(found?.text ?? "nothing")")
        throw CancellationError()
      case .failure(.unavailable):
        let found = try await store.get(key(name)).object
        if let found, found.modRevision > revision {
          written.append(next)
          revision = found.modRevision
          next += 1
        }
      case .failure(let failure): throw failure
      }
    }
  }

  @Test(
    "Members are killed in turn: no write is lost or done twice, no watch misses or repeats one",
    arguments: TestCluster.systems)
  func kills(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system, size: 3)
    let store = cluster.store()
    let start = try await store.currentRevision()
    let watches = try await [
      store.watch(prefix: key("k/"), after: start), store.watch(prefix: key("k/"), after: start),
      store.watch(prefix: key("k/"), after: start),
    ]
    let end = ContinuousClock.now + .seconds(6)
    let names = (0..<8).map { "k/\($0)" }

    let expected = try await withThrowingTaskGroup(of: Writer?.self) { group in
      for name in names {
        group.addTask {
          var writer = Writer(name: name)
          while ContinuousClock.now < end { try await writer.write(in: store) }
          return writer
        }
      }
      group.addTask {
        for member in 0..<3 {
          try await Task.sleep(for: .seconds(1))
          cluster.kill(member)
          try await Task.sleep(for: .milliseconds(700))
          try cluster.start(member)
        }
        return nil
      }
      return try await group.reduce(into: [String: [Int]]()) { all, writer in
        if let writer { all[writer.name] = writer.written }
      }
    }

    let total = expected.values.reduce(0) { $0 + $1.count }
    for watch in watches {
      var seen: [String: [Int]] = [:]
      var count = 0
      while count < total {
        guard case .changes(let changes, _) = try await watch.next() else { continue }
        for change in changes { seen[change.object.name, default: []].append(Int(change.object.text) ?? -1) }
        count += changes.count
      }
      #expect(seen == expected)
    }
    await store.shutdown()
  }

  @Test(
    "A member is killed under creations, updates and deletions: each succeeds, and is applied once",
    arguments: TestCluster.systems)
  func lostResponses(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let start = try await store.currentRevision()
    let (writers, rounds) = (8, 12)

    try await withThrowingTaskGroup(of: Void.self) { group in
      for writer in 0..<writers {
        group.addTask {
          let name = key("l/\(writer)")
          for round in 0..<rounds {
            if writer == 0, round == 3 {
              cluster.kill(0)
              try cluster.start(0)
            }
            let created = try committed(await store.create(name, value: bytes("c\(round)"), ttl: nil))
            let updated = try committed(
              await store.update(name, value: bytes("u\(round)"), at: created, ttl: nil))
            _ = try committed(await store.delete(name, at: updated))
          }
        }
      }
      try await group.waitForAll()
    }

    let watch = try await store.watch(prefix: key("l/"), after: start)
    var seen: [String: [String]] = [:]
    var count = 0
    while count < 3 * writers * rounds {
      guard case .changes(let changes, _) = try await watch.next() else { continue }
      for change in changes { seen[change.object.name, default: []].append(change.object.text) }
      count += changes.count
    }
    let expected: [String] = (0..<rounds).flatMap { round -> [String] in ["c\(round)", "u\(round)", ""] }
    #expect(Array(seen.values) == Array(repeating: expected, count: writers))
    await store.shutdown()
  }

  @Test(
    "The only member is killed and comes back: the watch goes on where it was",
    arguments: TestCluster.systems)
  func restart(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let watch = try await store.watch(prefix: key("r/"), after: try await store.currentRevision())
    for index in 0..<5 {
      _ = try await store.create(key("r/\(index)"), value: bytes("x"), ttl: nil)
      if index == 2 {
        cluster.kill(0)
        try cluster.start(0)
      }
    }

    var names: [String] = []
    while names.count < 5 {
      guard case .changes(let changes, _) = try await watch.next() else { continue }
      names += changes.map(\.object.name)
    }

    #expect(names == (0..<5).map { "r/\($0)" })
    await store.shutdown()
  }
}
