import EtcdAPI
import EtcdClient
import NIOCore
import Synchronization
import Testing

@testable import KubeStorage

/// Returns the revision of a write that must have succeeded.
func committed(_ outcome: WriteOutcome?) throws -> Int64 {
  var revision: Int64?
  if case .done(let applied)? = outcome { revision = applied }
  return try #require(revision, "the write was not applied: \(String(describing: outcome))")
}

/// Loses the first transaction on its way to a real store, or its response.
private final class LossyTransport: WriteTransport {
  private let store: EtcdStore
  private let arrives: Bool
  private let meanwhile: @Sendable () async throws -> Void
  private let lost = Mutex<WriteTransaction?>(nil)

  /// - meanwhile: what other clients do before the writer notices the loss.
  init(_ store: EtcdStore, arrives: Bool, meanwhile: @escaping @Sendable () async throws -> Void = {}) {
    (self.store, self.arrives, self.meanwhile) = (store, arrives, meanwhile)
  }

  func commit(
    _ name: String, _ text: String?, at revision: Int64, if condition: WriteCondition? = nil
  ) async throws -> WriteOutcome? {
    _ = try await store.get(key(name))
    let write = StoreWrite(key: key(name), value: text.map { bytes($0) }, modRevision: revision)
    return try await StoreWriter(self, epoch: store.epoch).commit(write, if: condition)
  }

  func deliverLate() async throws { _ = await store.send(try #require(lost.withLock { $0 }), .patient) }

  func send(_ transaction: WriteTransaction, _ delivery: TransactionDelivery) async -> TransactionResult {
    guard lost.withLock({ $0 == nil }) else { return await store.send(transaction, delivery) }
    lost.withLock { $0 = transaction }
    if arrives { _ = await store.send(transaction, delivery) }
    do { try await meanwhile() } catch { Issue.record(error) }
    return .lost(cause: "the test lost it")
  }

  func findReceipt(_ id: WriteID, since: Int64) async throws(StoreFailure) -> Int64? {
    try await store.findReceipt(id, since: since)
  }
}

extension EtcdStore {
  /// Writes over whatever the key has. Nil deletes it.
  @discardableResult
  fileprivate func set(_ name: String, _ text: String?) async throws -> Int64 {
    let revision = try await get(key(name)).object?.modRevision ?? 0
    guard let text else { return try committed(await delete(key(name), at: revision)) }
    return try committed(await update(key(name), value: bytes(text), at: revision, ttl: nil))
  }
}

@Suite(
  "Writes whose responses are lost", .serialized,
  .enabled(if: !TestCluster.systems.isEmpty, "no etcd, no tern"))
struct UnknownOutcomeTests {
  /// Runs `body` with the stores of two API servers.
  private func withStores(
    _ system: TestCluster.System, _ body: (EtcdStore, EtcdStore) async throws -> Void
  ) async throws {
    let cluster = try await TestCluster.start(system)
    defer { extendLifetime(cluster) }
    let (store, other) = (cluster.store(), cluster.store())
    try await body(store, other)
    await other.shutdown()
    await store.shutdown()
  }

  @Test("A creation is found after its object is gone, or can never apply", arguments: TestCluster.systems)
  func creations(system: TestCluster.System) async throws {
    try await withStores(system) { store, other in
      let before = try await store.currentRevision()
      let applied = LossyTransport(store, arrives: true) { try await other.set("a/1", nil) }
      let late = LossyTransport(store, arrives: false)

      let found = try committed(await applied.commit("a/1", "x", at: 0))
      _ = try committed(await late.commit("a/2", "x", at: 0))
      try await other.set("a/2", nil)
      try await late.deliverLate()

      #expect(found == before + 1)
      #expect(try await store.page(prefix: key("a/"), from: nil, limit: 0, revision: 0).objects.isEmpty)
      // The other server does not know of the new epoch yet.
      try await other.set("a/2", "y")
    }
  }

  @Test("An update or a deletion is found under later writes", arguments: TestCluster.systems)
  func laterWrites(system: TestCluster.System) async throws {
    try await withStores(system) { store, other in
      for text in ["mine", nil] {
        let created = try await store.set("u", "0")
        let transport = LossyTransport(store, arrives: true) {
          for index in 0..<25 { try await other.set("u", "\(index)") }
        }

        let found = try committed(await transport.commit("u", text, at: created))

        #expect(found == created + 1)
      }
    }
  }

  @Test("A lost write does not take an equal write for its own", arguments: TestCluster.systems)
  func equalWrites(system: TestCluster.System) async throws {
    try await withStores(system) { store, other in
      for (index, winner) in [store, other].enumerated() {
        // A creation, an update and a deletion.
        for text in ["0", "1", nil] {
          let name = "e/\(index)"
          let revision = try await store.get(key(name)).object?.modRevision ?? 0
          let transport = LossyTransport(store, arrives: false) { try await winner.set(name, text) }

          let outcome = try await transport.commit(name, text, at: revision)

          guard case .conflict(let current)? = outcome else {
            Issue.record("both writes of \(text ?? "a deletion") succeeded")
            continue
          }
          #expect(current?.text == text)
        }
      }
    }
  }

  @Test("A failed condition does not hide a first attempt that won", arguments: TestCluster.systems)
  func conditions(system: TestCluster.System) async throws {
    try await withStores(system) { store, other in
      let condition = WriteCondition(key: key("lease"), modRevision: try await store.set("lease", "a"))
      let (kept, deleted) = (try await store.set("c/1", "0"), try await store.set("c/2", "0"))
      let applied = LossyTransport(store, arrives: true) { try await other.set("lease", "b") }

      let found = try committed(await applied.commit("c/2", nil, at: deleted, if: condition))
      let refused = try await LossyTransport(store, arrives: true).commit("c/1", "1", at: kept, if: condition)
      let notCreated = try await LossyTransport(store, arrives: true).commit("c/3", "0", at: 0, if: condition)

      #expect(found == deleted + 1)
      #expect(refused == nil && notCreated == nil)
      #expect(try await store.get(key("c/1")).object?.text == "0")
    }
  }

  @Test("The outcome stays unknown if the receipts are compacted", arguments: TestCluster.systems)
  func compaction(system: TestCluster.System) async throws {
    try await withStores(system) { store, other in
      let created = try await store.set("u", "0")
      let transport = LossyTransport(store, arrives: true) {
        var request = Etcdserverpb_CompactionRequest()
        request.revision = try await other.set("u", "2")
        _ = try await other.lane.call(RPC.KV.compact, ProtobufBytes.encode(request), kind: .write).get()
      }

      let failure = await #expect(throws: StoreFailure.self) {
        try await transport.commit("u", "1", at: created)
      }

      let cause = "the history could not be read: it has been compacted"
      #expect(failure == .unavailable("the outcome of the write is unknown: \(cause)"))
    }
  }

  @Test("A store without space for receipts still deletes", arguments: TestCluster.systems)
  func noSpace(system: TestCluster.System) async throws {
    try await withStores(system) { store, _ in
      try await store.set("d", "0")
      try await raiseSpaceAlarm(in: store)

      await #expect(throws: StoreFailure.self) { try await store.set("d", "1") }
      try await store.set("d", nil)

      #expect(try await store.get(key("d")).object == nil)
    }
  }

  /// etcd applies the write that crosses its quota, and still responds that it has no space.
  @Test("A full store's refusal is definite only if the key is unchanged", arguments: TestCluster.systems)
  func refusalsOfFullStore(system: TestCluster.System) async throws {
    try await withStores(system) { store, _ in
      let revisions = [0, try await store.set("f", "0"), try await store.set("f", "1")]
      try await raiseSpaceAlarm(in: store)
      for (name, current) in [("f", revisions[2]), ("absent", 0)] {
        for revision in revisions {
          let write = StoreWrite(key: key(name), value: [1], modRevision: revision)
          switch await store.send(WriteTransaction(write: write), .patient) {
          case .noSpace: #expect(revision == current)
          case .failed(.unavailable), .rejected: #expect(revision != current)
          case let other: Issue.record("\(write) ended as \(other)")
          }
        }
      }
    }
  }

  private func raiseSpaceAlarm(in store: EtcdStore) async throws {
    var alarm = Etcdserverpb_AlarmRequest()
    (alarm.action, alarm.alarm, alarm.memberID) = (.activate, .nospace, 1)
    _ = try await store.lane.call(RPC.Maintenance.alarm, ProtobufBytes.encode(alarm), kind: .write).get()
  }
}
