import Admission
import Catalog
import Fencing
import KubeAccess
import KubeObject
import KubeSchema
import KubeStorage
import Registry
import Testing

private struct AdmitAll: AdmissionSteps {
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {}
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) {}
}

@Suite struct FenceTests {
  private static let leaseKey = "/registry/leases/kube-system/l"

  private let storage = MemoryStorage()
  private let known = FenceRevisions()
  private let served: ServedResource
  private let registry: Registry
  private let leases: Registry
  private let user = UserInfo(name: "jane", groups: [])

  init() throws {
    let environment = RegistryEnvironment(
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
  private func create(_ name: String, _ fence: WriteFence) async -> Int? {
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
}
