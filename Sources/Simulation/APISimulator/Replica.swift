internal import Admission
internal import Bytes
internal import Catalog
internal import Checkers
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeStorage
internal import Registry
internal import WatchCache

/// One life of an API server: the real registry and watch cache of ConfigMaps, without HTTP and admission.
final class Replica: @unchecked Sendable {
  private static let served: ServedResource = {
    let all = Schema.shared.resources.lazy.map { ServedResource($0) }
    guard let served = all.first(where: { $0.name.resource == "configmaps" }) else {
      preconditionFailure("the schema has no ConfigMaps")
    }
    return served
  }()

  let connection: StoreConnection
  let cache: StoreCache
  private(set) var isStopped = false
  private let registry: Registry

  /// - random: selects the cache's limits, which are often so small that a few changes reach them.
  init(_ connection: StoreConnection, random: inout SplitMix64) {
    var limits = CacheLimits()
    limits.windowEvents = random.pick([12, 100_000])
    limits.queuedEvents = random.pick([2, 1000])
    limits.sliceChanges = random.pick([3, 1000])
    limits.pagedLists = random.pick([1, 16])
    limits.bookmarkSeconds = random.pick([2, 60])
    self.connection = connection
    cache = StoreCache(
      store: connection, prefix: Array("\(Self.served.storagePrefix)/".utf8), limits: limits,
      runtime: connection.runtime, attributes: { _ in nil })
    let uids = UIDs(prefix: String(random.next(), radix: 16))
    let environment = RegistryEnvironment(
      now: { Timestamp(seconds: 1_800_000_000) }, makeUID: { uids.next() }, random: { _ in 0 },
      admission: NoAdmission())
    registry = Registry(
      Self.served, storage: CachedStorage(connection, cache: cache), environment: environment)
    cache.start()
  }

  func stop() {
    isStopped = true
    cache.stop()
  }

  var collection: CacheScope { CacheScope(prefix: Array(Self.scope("").keyPrefix.utf8)) }

  /// Serves a write or a get.
  func serve(_ request: APIHistory.Request) async -> APIHistory.Outcome {
    do throws(APIStatus) {
      switch request {
      case .create(let name, let value):
        return try outcome(await registry.create(Self.body(name, value), Self.call("")))
      case .update(let name, let value, let revision):
        var body = Self.body(name, value)
        body.set("metadata", "resourceVersion", to: .string(String(revision)))
        return try outcome(await registry.update(body, Self.call(name)))
      case .patch(let name, let value):
        let steps: JSONValue = [
          ["op": "copy", "from": "/data/value", "path": "/data/previous"],
          ["op": "replace", "path": "/data/value", "value": .string(value)],
        ]
        return try outcome(await registry.patch(PatchBody(format: .json, value: steps), Self.call(name)))
      case .delete(let name, let revision):
        var options = DeleteOptions()
        options.resourceVersion = revision.map { String($0) }
        let deleted = try await registry.delete(Self.scope(name), options, user: .server)
        return .deleted(uid: deleted.object?.uid ?? "")
      case .get(let name, let isConsistent):
        let key = Array(Self.scope(name).key.utf8)
        guard let found = try? await cache.get(key, version: isConsistent ? .consistent : .any) else {
          return .failed(.other)
        }
        return found.object.map { .object(object($0.stored)) } ?? .failed(.notFound)
      case .list: preconditionFailure("a list is served page by page")
      }
    } catch {
      if error.isUnknownOutcome { return .unknown }
      precondition([404, 409, 503].contains(error.code), "\(request) is invalid: \(error.message)")
      return .failed(APIHistory.Failure(rawValue: error.reason) ?? .other)
    }
  }

  func object(_ stored: StoredObject) -> APIHistory.Object {
    guard let json = try? registry.codec.decode(stored) else {
      preconditionFailure("the registry cannot decode what it has stored")
    }
    return APIHistory.Object(
      name: json.name, uid: json.uid, revision: stored.modRevision, value: json.string(at: "data", "value"),
      previous: json.string(at: "data", "previous"))
  }

  private func outcome(_ written: WrittenObject) -> APIHistory.Outcome {
    guard case .stored(let stored) = written.content else { preconditionFailure("no write is a dry run") }
    return .object(object(stored))
  }

  private static func scope(_ name: String) -> ObjectScope {
    ObjectScope(served, namespace: "default", name: name)
  }

  private static func call(_ name: String) -> WriteCall {
    WriteCall(scope(name), options: WriteOptions(), user: .server, manager: "client")
  }

  private static func body(_ name: String, _ value: String) -> JSONValue {
    [
      "apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": .string(name)],
      "data": ["value": .string(value)],
    ]
  }
}

private final class UIDs: @unchecked Sendable {
  private let prefix: String
  private var count = 0

  init(prefix: String) { self.prefix = prefix }

  func next() -> String {
    count += 1
    return "\(prefix)-\(count)"
  }
}

private struct NoAdmission: AdmissionSteps {
  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) {}
  func validate(_ object: JSONValue?, _ request: AdmissionRequest) {}
}
