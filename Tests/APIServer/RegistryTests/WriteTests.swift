import Admission
import Catalog
import KubeAccess
import KubeObject
import KubeSchema
import KubeStorage
import Registry
import ServiceAllocation
import Synchronization
import Testing

/// Records the steps that a write takes, and rejects objects that have the label `reject`.
private final class Steps: AdmissionSteps, ServiceAllocator {
  private let recorded = Mutex<[String]>([])

  /// Returns the steps since the last call.
  func take() -> [String] { recorded.withLock { exchange(&$0, with: []) } }

  private func record(_ step: String) { recorded.withLock { $0.append(step) } }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {
    record("mutate \(request.operation.rawValue) \(request.isNamedByPath ? "named" : "unnamed")")
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) throws(APIStatus) {
    record("admit")
    if object?.labels["expire"] != nil { withUnsafeCurrentTask { $0?.cancel() } }
    if object?.labels["reject"] != nil { throw .badRequest("rejected") }
  }

  func claim(_ service: inout JSONValue, old: JSONValue?, isDryRun: Bool) -> ServiceClaim {
    record("claim")
    return ServiceClaim()
  }

  func keep(_ claim: ServiceClaim) { record("keep") }
  func release(_ claim: ServiceClaim) { record("release") }
  func release(of service: JSONValue) { record("release held") }
}

private struct FixedPlacement: RequestPlacement {
  func move(for reason: RequestWork.Reason) {}
}

@Suite struct WriteTests {
  private let served: ServedResource
  private let storage = MemoryStorage()
  private let steps = Steps()
  private let registry: Registry

  init() throws {
    served = ServedResource(try #require(Schema.shared.resources.first { $0.resource == "configmaps" }))
    let environment = RegistryEnvironment(
      now: { Timestamp(seconds: 0) }, makeUID: { "uid" }, random: { _ in 0 }, admission: steps)
    registry = Registry(served, storage: storage, environment: environment, allocator: steps)
  }

  private func call(_ name: String = "", isDryRun: Bool = false) -> WriteCall {
    var options = WriteOptions()
    options.isDryRun = isDryRun
    return WriteCall(
      ObjectScope(served, namespace: "b", name: name), options: options,
      user: UserInfo(name: "jane", groups: []), manager: "test")
  }

  private func configMap(labels: JSONValue = ["x": "1"]) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "ConfigMap",
      "metadata": ["name": "a", "namespace": "b", "labels": labels, "finalizers": ["a.io/a", "a.io/b"]],
    ]
  }

  private func stored() throws -> JSONValue {
    try registry.codec.decode(try #require(storage.get(call("a").scope.key)))
  }

  @Test("given a request that ends during admission, then nothing is stored and its claim is released")
  func endedRequest() async {
    let request = Task {
      try await RequestWork.$placement.withValue(FixedPlacement()) {
        try await registry.create(configMap(labels: ["expire": "1"]), call())
      }
    }

    let error = await #expect(throws: APIStatus.self) { try await request.value }

    #expect(error?.code == 504)
    #expect(storage.get(call("a").scope.key) == nil)
    #expect(steps.take().last == "release")
  }

  @Test("given a creation and an update, then both take the same steps and keep their claim")
  func sameSteps() async throws {
    let created = try await registry.create(configMap(), call())
    #expect(created.isNew)
    #expect(steps.take() == ["mutate CREATE unnamed", "claim", "admit", "keep"])

    let updated = try await registry.update(configMap(labels: ["x": "2"]), call("a"))
    #expect(!updated.isNew)
    #expect(steps.take() == ["mutate UPDATE named", "claim", "admit", "keep"])
    #expect(try stored().labels["x"] == "2")
  }

  @Test("given an apply that creates the object, then admission is told that the path names it")
  func createByApply() async throws {
    let written = try await registry.patch(PatchBody(format: .apply, value: configMap()), call("a"))

    #expect(written.isNew)
    #expect(steps.take().first == "mutate CREATE named")
  }

  @Test(
    "given a name that is taken, when it is created, then the claim is released", arguments: [false, true])
  func nameTaken(isDryRun: Bool) async throws {
    _ = try await registry.create(configMap(), call())
    _ = steps.take()

    let failure = await #expect(throws: APIStatus.self) {
      try await registry.create(configMap(), call(isDryRun: isDryRun))
    }

    #expect(failure?.reason == "AlreadyExists")
    #expect(steps.take() == ["mutate CREATE unnamed", "claim", "admit", "release"])
  }

  @Test("given an update that admission rejects, then the claim is released once and nothing is written")
  func rejected() async throws {
    _ = try await registry.create(configMap(), call())
    _ = steps.take()

    let failure = await #expect(throws: APIStatus.self) {
      try await registry.update(configMap(labels: ["reject": "1"]), call("a"))
    }

    #expect(failure?.code == 400)
    #expect(steps.take() == ["mutate UPDATE named", "claim", "admit", "release"])
    #expect(try stored().resourceVersion == "1")
  }

  @Test("given a patch whose response is lost, then it is not applied twice and its claim is not released")
  func unknownOutcome() async throws {
    _ = try await registry.create(configMap(), call())
    _ = steps.take()
    storage.loseResponses()
    let patch = PatchBody(format: .json, value: [["op": "remove", "path": "/metadata/finalizers/0"]])

    let failure = await #expect(throws: APIStatus.self) { try await registry.patch(patch, call("a")) }

    #expect(failure?.isUnknownOutcome == true)
    #expect(try stored().at("metadata", "finalizers") == ["a.io/b"])
    #expect(steps.take() == ["mutate UPDATE named", "claim", "admit"])
  }

  /// On the cached object, the first patch succeeds, the second changes nothing, and the third fails.
  @Test(
    "given a stale cache, then a patch applies to the stored object",
    arguments: [
      (#"[{"op": "add", "path": "/metadata/labels/x", "value": "3"}]"#, "3"),
      (#"[{"op": "add", "path": "/metadata/labels/x", "value": "1"}]"#, "1"),
      (#"[{"op": "copy", "from": "/metadata/labels/y", "path": "/metadata/labels/x"}]"#, "new"),
    ])
  func staleCache(patch: String, expected: String) async throws {
    _ = try await registry.create(configMap(), call())
    storage.freezeCache()
    _ = try await registry.update(configMap(labels: ["x": "2", "y": "new"]), call("a"))

    _ = try await registry.patch(
      PatchBody(format: .json, value: JSONValue.parse(Array(patch.utf8))), call("a"))

    let labels = try stored().labels
    #expect(labels["x"]?.string == expected)
    #expect(labels["y"] == "new")
  }

  @Test(
    "given an update that is meant for another object or revision, then it is refused",
    arguments: [("name", 400), ("namespace", 400), ("uid", 409), ("resourceVersion", 409)])
  func mismatch(field: String, code: Int) async throws {
    _ = try await registry.create(configMap(), call())
    var object = configMap(labels: ["x": "2"])
    object.set("metadata", field, to: "7")

    let failure = await #expect(throws: APIStatus.self) { try await registry.update(object, call("a")) }

    #expect(failure?.code == code)
    #expect(try stored().resourceVersion == "1")
  }

  @Test("given a dry run or an update that changes nothing, then nothing is written")
  func noWrite() async throws {
    _ = try await registry.create(configMap(), call())

    let tried = try await registry.update(configMap(labels: ["x": "2"]), call("a", isDryRun: true))
    _ = try await registry.update(stored(), call("a"))

    #expect(try tried.object(registry.codec).labels["x"] == "2")
    #expect(try stored().resourceVersion == "1")
  }

  @Test("given that every generated name is taken, then a creation gives up after eight")
  func generatedNames() async throws {
    let object: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["generateName": "a-"]]
    _ = try await registry.create(object, call())
    _ = steps.take()

    let failure = await #expect(throws: APIStatus.self) { try await registry.create(object, call()) }

    let attempts = steps.take().count { $0 == "release" }
    #expect(failure?.code == 409)
    #expect(attempts == 8)
  }

  @Test("given a deleted object with finalizers, then it stays until the last one is removed")
  func finalizers() async throws {
    let call = call("a")
    let removal = PatchBody(format: .json, value: [["op": "remove", "path": "/metadata/finalizers/0"]])
    _ = try await registry.create(configMap(), call)

    _ = try await registry.delete(call.scope, DeleteOptions(), user: call.user)
    _ = try await registry.patch(removal, call)
    #expect(try stored().hasValue(at: "metadata", "deletionTimestamp"))

    _ = try await registry.patch(removal, call)
    #expect(storage.get(call.scope.key) == nil)
  }
}
