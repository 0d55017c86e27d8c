import Catalog
import KubeAccess
import KubeObject
import KubeSchema
import Synchronization
import Testing

@testable import Admission

/// A cluster's objects, as this replica's cache has them and as the store has them.
final class Objects: ObjectReader, QuotaStore {
  private struct State {
    var cached: [String: JSONValue] = [:]
    var stored: [String: JSONValue] = [:]
    var reads = 0
    var quotaWrites = 0
  }

  private let state = Mutex(State())

  var reads: Int { state.withLock { $0.reads } }

  var quotaWrites: Int { state.withLock { $0.quotaWrites } }

  init(_ objects: [(GroupResource, JSONValue)] = []) {
    for (resource, object) in objects { put(resource, object) }
  }

  private static func key(_ resource: GroupResource, _ namespace: String, _ name: String) -> String {
    "\(resource)/\(namespace)/\(name)"
  }

  func put(_ resource: GroupResource, _ object: JSONValue, isCached: Bool = true) {
    let key = Self.key(resource, object.namespace, object.name)
    state.withLock {
      $0.stored[key] = object
      if isCached { $0.cached[key] = object }
    }
  }

  func object(
    _ resource: GroupResource, namespace: String, name: String, isNewest: Bool
  ) async throws(APIStatus) -> JSONValue? {
    state.withLock {
      $0.reads += 1
      return (isNewest ? $0.stored : $0.cached)[Self.key(resource, namespace, name)]
    }
  }

  /// Takes some time, as a real write does, and leaves the cache behind.
  func updateStatus(
    of name: String, namespace: String, _ change: @escaping @Sendable (JSONValue) -> JSONValue
  ) async throws(APIStatus) {
    for _ in 0..<20 { await Task.yield() }
    let key = Self.key(.quotas, namespace, name)
    state.withLock {
      $0.quotaWrites += 1
      $0.stored[key] = $0.stored[key].map(change)
    }
  }

  func objects(_ resource: GroupResource, namespace: String) async throws(APIStatus) -> [JSONValue] {
    state.withLock { state in
      state.reads += 1
      return state.cached.filter { $0.key.hasPrefix("\(resource)/\(namespace)") }.map(\.value)
    }
  }
}

/// A cluster with a namespace "team", and who writes into it.
struct Cluster {
  let objects: Objects
  let authorizer = ClusterAuthorizer()
  let chain: AdmissionChain

  /// With `shared` it is another API server of that cluster.
  init(
    _ more: [(GroupResource, JSONValue)] = [], sharing shared: Objects? = nil,
    enabling: Set<AdmissionPluginName> = [], nodes: NodeAddresses = NodeAddresses()
  ) {
    var extensions = AdmissionChain.Extensions()
    extensions.disabled.subtract(enabling)
    extensions.nodes = nodes
    let team: [(GroupResource, JSONValue)] = [
      (.namespaces, ["metadata": ["name": "team"], "status": ["phase": "Active"]]),
      (.serviceAccounts, ["metadata": ["name": "default", "namespace": "team"]]),
    ]
    objects = shared ?? Objects(team + more)
    chain = AdmissionChain(
      reader: objects, quotas: objects, authorizer: authorizer, random: { _ in 0 },
      accountPause: .milliseconds(1), extensions: extensions)
  }

  /// What becomes of the object.
  func write(
    _ object: JSONValue, _ resource: GroupResource, old: JSONValue? = nil, subresource: String = "",
    by user: UserInfo = UserInfo(name: "ann"), isDryRun: Bool = false
  ) async throws(APIStatus) -> JSONValue {
    var request = try Self.request(
      old == nil ? .create : .update, resource, object, old: old, subresource: subresource, by: user)
    request.isDryRun = isDryRun
    var object = object
    try await chain.mutate(&object, request)
    try await chain.validate(object, request)
    return object
  }

  func delete(
    _ object: JSONValue, _ resource: GroupResource, by user: UserInfo = UserInfo(name: "ann")
  ) async throws(APIStatus) {
    try await chain.validate(nil, try Self.request(.delete, resource, object, old: object, by: user))
  }

  /// The message of the refusal; empty where there is none.
  func refusal(_ body: () async throws(APIStatus) -> Void) async -> String {
    do throws(APIStatus) {
      try await body()
      return ""
    } catch {
      return "\(error.code) \(error.message)"
    }
  }

  func refusal(
    _ object: JSONValue, _ resource: GroupResource, old: JSONValue? = nil, subresource: String = "",
    by user: UserInfo = UserInfo(name: "ann")
  ) async -> String {
    await refusal { () async throws(APIStatus) in
      _ = try await write(object, resource, old: old, subresource: subresource, by: user)
    }
  }

  static func request(
    _ operation: AdmissionRequest.Operation, _ resource: GroupResource, _ object: JSONValue, old: JSONValue?,
    subresource: String = "", by user: UserInfo
  ) throws(APIStatus) -> AdmissionRequest {
    let info = Schema.shared.resources.first {
      $0.group == resource.group && $0.resource == resource.resource
    }
    guard let info else { throw .notFound(resource, "") }
    let scope = ObjectScope(
      ServedResource(info), subresource: subresource, namespace: info.namespaced ? object.namespace : "",
      name: object.name)
    return AdmissionRequest(
      operation: operation, scope: scope, user: user, isDryRun: false, old: old, isNamedByPath: true)
  }
}

func pod(_ name: String = "web", _ spec: JSONValue = [:], _ metadata: JSONValue = [:]) -> JSONValue {
  var pod: JSONValue = [
    "apiVersion": "v1", "kind": "Pod", "metadata": ["name": .string(name), "namespace": "team"],
    "spec": ["containers": [["name": "app"]]],
  ]
  for (key, value) in spec.object ?? JSONObject() { pod.set("spec", key, to: value) }
  for (key, value) in metadata.object ?? JSONObject() { pod.set("metadata", key, to: value) }
  return pod
}

func resource(_ group: String, _ name: String) -> GroupResource {
  GroupResource(group: group, resource: name)
}
