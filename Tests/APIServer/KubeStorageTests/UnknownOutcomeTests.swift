import EtcdClient
import NIOCore
import Testing

@testable import KubeStorage

/// Returns the revision of a write that must have succeeded.
func committed(_ outcome: WriteOutcome?) throws -> Int64 {
  var revision: Int64?
  if case .done(let applied)? = outcome { revision = applied }
  return try #require(revision, "the write was not applied: \(String(describing: outcome))")
}

/// Each test makes the request of a first attempt, and decides itself whether and when that reaches the store.
@Suite(
  "Writes whose responses are lost", .serialized,
  .enabled(if: !TestCluster.systems.isEmpty, "no etcd, no tern"))
struct UnknownOutcomeTests {
  private struct Attempt {
    let lost: LostWrite
    let request: ByteBuffer
    let store: EtcdStore

    init(
      _ name: String, _ text: String?, at revision: Int64, if condition: WriteCondition? = nil,
      in store: EtcdStore
    ) async throws {
      let write = StoreWrite(key: key(name), value: text.map { bytes($0) }, modRevision: revision)
      let since = try await store.currentRevision()
      lost = LostWrite(write: write, since: since)
      request = StoreRequests.write(
        write, lease: 0, epoch: write.isCreation ? store.epoch.condition : nil, condition: condition)
      self.store = store
    }

    func arrive() async throws -> WriteOutcome? {
      try await store.transact(request, kind: .write, store.lane).outcome(of: lost.write)
    }

    func resolve() async throws -> WriteOutcome? { try await store.resolveChange(lost, request, store.lane) }
  }

  @Test("A creation is found after its object is gone, or can never apply", arguments: TestCluster.systems)
  func creations(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let (store, other) = (cluster.store(), cluster.store())
    let applied = try await Attempt("a/1", "x", at: 0, in: store)
    let late = try await Attempt("a/2", "x", at: 0, in: store)
    let revision = try committed(await applied.arrive())
    _ = try committed(await other.delete(key("a/1"), at: revision))
    #expect(try await store.page(prefix: key(""), from: nil, limit: 0, revision: 0).objects.isEmpty)

    #expect(try await store.appliedRevision(of: applied.lost) == revision)
    #expect(try await store.appliedRevision(of: late.lost) == nil)

    _ = try await late.arrive()
    #expect(try await store.get(key("a/2")).object == nil)
    // The other server does not know of the new epoch yet.
    _ = try committed(await other.create(key("a/2"), value: bytes("y"), ttl: nil))
    await other.shutdown()
    await store.shutdown()
  }

  @Test("An update is found under later writes, and told from another's", arguments: TestCluster.systems)
  func updates(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let created = try committed(await store.create(key("u"), value: bytes("0"), ttl: nil))
    let winner = try await Attempt("u", "winner", at: created, in: store)
    let loser = try await Attempt("u", "loser", at: created, in: store)
    let deletion = try await Attempt("u", nil, at: created, in: store)
    let revision = try committed(await winner.arrive())
    var last = revision
    for index in 0..<25 {
      last = try committed(await store.update(key("u"), value: bytes("\(index)"), at: last, ttl: nil))
    }
    _ = try committed(await store.delete(key("u"), at: last))

    let found = try committed(await winner.resolve())

    #expect(found == revision)
    for attempt in [loser, deletion] {
      guard case .conflict(nil)? = try await attempt.resolve() else {
        Issue.record("a write that lost the race was not reported as a conflict")
        continue
      }
    }
    await store.shutdown()
  }

  @Test("A deletion of a stale revision does not claim another client's", arguments: TestCluster.systems)
  func staleDeletion(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let stale = try committed(await store.create(key("d"), value: bytes("0"), ttl: nil))
    let current = try committed(await store.update(key("d"), value: bytes("1"), at: stale, ttl: nil))
    let deletion = try await Attempt("d", nil, at: stale, in: store)

    _ = try committed(await store.delete(key("d"), at: current))

    if case .conflict(nil)? = try await deletion.resolve() {} else { Issue.record("it was not a conflict") }
    await store.shutdown()
  }

  @Test("Of two equal writes that are lost, one succeeds", arguments: TestCluster.systems)
  func equalWrites(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    for (index, text) in ["same", "same", nil, nil].enumerated() {
      let name = "e/\(index)"
      let created = try committed(await store.create(key(name), value: bytes("0"), ttl: nil))
      let first = try await Attempt(name, text, at: created, in: store)
      let second = try await Attempt(name, text, at: created, in: store)
      // Otherwise neither has arrived, and the first succeeds when it is sent again.
      if index.isMultiple(of: 2) { _ = try await second.arrive() }

      _ = try committed(await first.resolve())

      if case .conflict? = try await second.resolve() {} else { Issue.record("both of \(name) succeeded") }
    }
    await store.shutdown()
  }

  @Test("A stale write leaves a change to the equal write that made it", arguments: TestCluster.systems)
  func staleEqualWrite(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    for (name, text) in [("s/put", "same"), ("s/delete", nil)] {
      let old = try committed(await store.create(key(name), value: bytes("0"), ttl: nil))
      let current = try committed(await store.update(key(name), value: bytes("1"), at: old, ttl: nil))
      let stale = try await Attempt(name, text, at: old, in: store)
      let winner = try await Attempt(name, text, at: current, in: store)
      let revision = try committed(await winner.arrive())

      if case .conflict? = try await stale.resolve() {} else { Issue.record("the stale \(name) succeeded") }

      #expect(try committed(await winner.resolve()) == revision)
    }
    await store.shutdown()
  }

  @Test("A failed condition does not hide a first attempt that won", arguments: TestCluster.systems)
  func conditions(system: TestCluster.System) async throws {
    let cluster = try await TestCluster.start(system)
    let store = cluster.store()
    let held = try committed(await store.create(key("lease"), value: bytes("a"), ttl: nil))
    let condition = WriteCondition(key: key("lease"), modRevision: held)
    let first = try committed(await store.create(key("c/1"), value: bytes("0"), ttl: nil))
    let second = try committed(await store.create(key("c/2"), value: bytes("0"), ttl: nil))
    let applied = try await Attempt("c/1", nil, at: first, if: condition, in: store)
    let late = try await Attempt("c/2", "1", at: second, if: condition, in: store)
    let revision = try committed(await applied.arrive())

    _ = try committed(await store.update(key("lease"), value: bytes("b"), at: held, ttl: nil))

    let found = try committed(await applied.resolve())
    let refused = try await late.resolve()
    let creation = StoreWrite(key: key("c/3"), value: bytes("0"), modRevision: 0)
    let notCreated = try await store.commit(creation, if: condition)
    #expect(found == revision)
    #expect(refused == nil)
    #expect(notCreated == nil)
    #expect(try await store.get(key("c/2")).object?.text == "0")
    await store.shutdown()
  }
}

@Suite struct HistorySearchTests {
  private func change(_ text: String?, at revision: Int64, created: Int64) -> StoredChange {
    let object = StoredObject(
      key: key("k"), value: bytes(text ?? ""), modRevision: revision, createRevision: created)
    return StoredChange(kind: text == nil ? .delete : .put, object: object)
  }

  @Test func `a creation may follow the deletion of another object, but not precede its own request`() {
    let write = StoreWrite(key: key("k"), value: bytes("mine"), modRevision: 0)
    var search = HistorySearch([LostWrite(write: write, since: 5), LostWrite(write: write, since: 9)])

    search.see(change("other", at: 6, created: 6))
    search.see(change("mine", at: 7, created: 6))
    search.see(change(nil, at: 8, created: 0))
    search.see(change("mine", at: 9, created: 9))

    #expect(search.revisions == [9, nil])
  }

  @Test func `one change is the result of one write`() {
    let deletion = LostWrite(write: StoreWrite(key: key("k"), value: nil, modRevision: 3), since: 5)
    var search = HistorySearch([deletion, deletion])

    search.see(change(nil, at: 6, created: 0))

    #expect(search.revisions == [6, nil])
  }

  @Test func `a claim is remembered for as many others as the capacity, and then forgotten`() {
    var claims = ClaimedChanges()
    let capacity = Int64(ClaimedChanges.capacity)

    for revision in 1...2 * capacity { _ = claims.claim(key("k"), at: revision) }

    let granted = [capacity + 1, capacity].map { claims.claim(key("k"), at: $0) }
    #expect(granted == [false, true])
  }
}
