import Admission
import Catalog
import KubeAccess
import KubeObject
import KubeSchema
import KubeStorage
import LeaseFencing
import Testing

@testable import Registry

private struct AdmitAll: AdmissionSteps {
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {}
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) {}
}

@Suite struct FenceTests {
  private static let leaseKey = "/registry/leases/kube-system/l"

  private let storage = MemoryStorage()
  private let known = FenceRevisions()
  private let environment: RegistryEnvironment
  private let served: ServedResource
  private let registry: Registry
  private let leases: Registry
  private let user = UserInfo(name: "jane", groups: [])

  init() throws {
    environment = RegistryEnvironment(
      now: { Timestamp(seconds: 0) }, makeUID: { "uid" }, random: { _ in 0 }, admission: AdmitAll())
    let leaseInfo = try #require(Schema.shared.resources.first { $0.resource == "leases" })
    served = ServedResource(try #require(Schema.shared.resources.first { $0.resource == "configmaps" }))
    registry = Registry(served, storage: storage, environment: environment)
    leases = Registry(ServedResource(leaseInfo), storage: storage, environment: environment)
  }

  /// Writes the Lease, and returns the fence of its holder.
  @discardableResult
  private func hold(_ holder: String, term: Int64) throws -> WriteFence {
    let metadata: JSONValue = ["namespace": "kube-system", "name": "l", "uid": "u"]
    let spec: JSONValue = ["holderIdentity": .string(holder), "leaseTransitions": .integer(term)]
    let lease: JSONValue = [
      "apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec,
    ]
    let bytes = try leases.codec.encode(lease)
    if let old = storage.get(Self.leaseKey) {
      _ = try storage.update(Self.leaseKey, bytes, at: old.modRevision, ttl: nil)
    } else {
      _ = try storage.create(Self.leaseKey, bytes, ttl: nil)
    }
    return WriteFence(LeaseFence(of: lease), key: Self.leaseKey, leases: leases, known: known)
  }

  private func scope(_ name: String) -> ObjectScope { ObjectScope(served, namespace: "b", name: name) }

  /// Returns the code of the failure, or nil.
  private func create(_ name: String, _ fence: WriteFence, in other: MemoryStorage? = nil) async -> Int? {
    let registry = other.map { Registry(served, storage: $0, environment: environment) } ?? registry
    var options = WriteOptions()
    options.fence = fence
    let object: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)]]
    do throws(APIStatus) {
      _ = try await registry.create(
        object, WriteCall(scope(""), options: options, user: user, manager: "test"))
      return nil
    } catch {
      return error.code
    }
  }

  @Test("given a cache that misses a renewal, then the leader's write is applied")
  func renewal() async throws {
    let fence = try hold("a", term: 0)
    storage.freezeCache()
    try hold("a", term: 0)

    let code = await create("x", fence)

    #expect(code == nil)
    #expect(storage.get(scope("x").key) != nil)
  }

  @Test("given a cache that misses a takeover, then only the new leader writes", arguments: ["a", "b"])
  func takeover(successor: String) async throws {
    let old = try hold("a", term: 0)
    storage.freezeCache()
    let new = try hold(successor, term: 1)
    var options = DeleteOptions()
    options.fence = old

    let refused = await create("x", old)
    let applied = await create("y", new)
    let deletion = await #expect(throws: APIStatus.self) {
      try await registry.delete(scope("y"), options, user: user)
    }

    #expect(refused == 412 && applied == nil)
    #expect(deletion?.reason == "LeaseLost")
    #expect(storage.get(scope("x").key) == nil)
    #expect(storage.get(scope("y").key) != nil)
  }

  @Test("given objects in another store than the Lease, then the leader writes across renewals")
  func otherStore() async throws {
    let other = MemoryStorage(storeIndex: 1)
    let first = await create("x", try hold("a", term: 0), in: other)

    let second = await create("y", try hold("a", term: 0), in: other)

    #expect(first == nil && second == nil)
    #expect(other.get(scope("y").key) != nil && storage.get(scope("y").key) == nil)
  }

  @Test("given objects in another store, when the Lease is deleted, then its holder is refused")
  func deletedLease() async throws {
    let other = MemoryStorage(storeIndex: 1)
    let old = try hold("a", term: 0)
    #expect(await create("x", old, in: other) == nil)

    _ = try storage.delete(Self.leaseKey, at: try #require(storage.get(Self.leaseKey)).modRevision)

    #expect(await create("y", old, in: other) == 412)
  }

  @Test("given objects in another store, when the cache shows a takeover, then the old leader is refused")
  func takeoverInCache() async throws {
    let other = MemoryStorage(storeIndex: 1)
    let old = try hold("a", term: 0)
    #expect(await create("x", old, in: other) == nil)

    try hold("b", term: 1)

    #expect(await create("y", old, in: other) == 412)
    #expect(other.get(scope("y").key) == nil)
  }

  @Test(
    "given objects in another store and a stale cache, when the successor writes, then the old leader is refused"
  )
  func takeoverInRecord() async throws {
    let other = MemoryStorage(storeIndex: 1)
    let old = try hold("a", term: 0)
    #expect(await create("x", old, in: other) == nil)
    storage.freezeCache()

    let new = try hold("b", term: 1)
    #expect(await create("y", new, in: other) == nil)

    #expect(await create("z", old, in: other) == 412)
    #expect(other.get(scope("z").key) == nil)
    #expect(await create("z", new, in: other) == nil)
  }

  @Test(
    "given a leader that stalls after confirming its term, then it does not replace its successor's record")
  func stalledRecord() async throws {
    let other = MemoryStorage(storeIndex: 1)
    let stalled = FenceRecord(
      try hold("a", term: 0).fence, leaseKey: Self.leaseKey, prefix: "/registry/leases")
    let new = try hold("b", term: 1)

    let revision = try await stalled.establish(in: other) { _ = await create("y", new, in: other) }

    #expect(revision == nil)
    #expect(other.get(stalled.key)?.value == Array(new.fence.headerValue.utf8))
  }
}
