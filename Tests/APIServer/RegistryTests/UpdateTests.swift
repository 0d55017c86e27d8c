import APIServer
import Admission
import KubeAccess
import KubeDiscovery
import KubeObject
import KubeSchema
import Synchronization
import Testing

@Suite struct Updates {
  /// Does each write, and loses its answer.
  private final class UnansweringKeeper: ObjectKeeper {
    let kept: Mutex<KeptObject>

    init(_ bytes: [UInt8]) { kept = Mutex(KeptObject(bytes: bytes, revision: 1)) }

    func current(_ key: String) -> KeptObject? { kept.withLock { $0 } }
    func guess(_ key: String) -> KeptObject? { current(key) }
    func create(_ key: String, _ bytes: [UInt8], ttl: Int64?) -> KeepOutcome { .raced(current(key)) }
    func remove(_ key: String, at revision: Int64) -> KeepOutcome { .raced(current(key)) }

    func replace(
      _ key: String, _ bytes: [UInt8], over revision: Int64, ttl: Int64?
    ) throws(APIStatus) -> KeepOutcome {
      kept.withLock { $0 = KeptObject(bytes: bytes, revision: revision + 1) }
      var status = APIStatus.internalError("the store did not answer")
      status.isUnknownOutcome = true
      throw status
    }
  }

  private struct AdmitsAll: AdmissionSteps {
    func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {}
    func validate(_ object: JSONValue?, _ request: AdmissionRequest) {}
  }

  @Test("given a write whose answer is lost, when the store answers again, then the patch isn't done twice")
  func unknownOutcome() async throws {
    let served = ServedResource(try #require(Schema.shared.resources.first { $0.resource == "configmaps" }))
    let object: JSONValue = [
      "metadata": ["name": "a", "namespace": "b", "finalizers": ["a.io/a", "a.io/b"]]
    ]
    let keeper = UnansweringKeeper(try ObjectCodec(served).encode(object))
    let environment = RegistryEnvironment(
      now: { Timestamp(seconds: 0) }, makeUID: { "uid" }, random: { _ in 0 }, admission: AdmitsAll())
    let registry = Registry(served, keeper: keeper, environment: environment)
    let call = WriteCall(
      ObjectScope(served, namespace: "b", name: "a"), options: WriteOptions(),
      user: UserInfo(name: "jane", groups: []), manager: "test")
    let patch = PatchBody(form: .json, value: [["op": "remove", "path": "/metadata/finalizers/0"]])

    let failure = await #expect(throws: APIStatus.self) { try await registry.patch(patch, call) }

    #expect(failure?.isUnknownOutcome == true)
    #expect(try registry.codec.decode(keeper.kept.withLock { $0 }).at("metadata", "finalizers") == ["a.io/b"])
  }
}
