internal import ComponentHost
internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import VolumeManager

/// The requests that volumes need. A node may read most of these objects only one at a time.
struct StorageAPI: Sendable {
  private let client: KubeClient

  init(_ client: KubeClient) {
    self.client = client
  }

  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) async throws(APIStatus) -> Object {
    Object(try await send(.get(Object.resource, key)))
  }

  func save<Object: ResourceView>(_ object: Object) async throws(APIStatus) {
    _ = try await send(object.resourceVersion.isEmpty ? .create(object) : .update(object))
  }

  func patch<Object: ResourceView>(_ object: Object, subresource: String = "", _ patch: JSONValue)
    async throws(APIStatus) -> Object
  {
    Object(
      try await send(.patch(Object.resource, object.key, uid: "", .merge, patch, subresource: subresource)))
  }

  /// Writes the fields that a node may change, unless the claim has changed meanwhile.
  func updateStatus(of old: PersistentVolumeClaim, to new: PersistentVolumeClaim) async throws(APIStatus)
    -> PersistentVolumeClaim
  {
    guard new != old else { return old }
    var change: JSONValue = ["metadata": ["resourceVersion": .string(old.resourceVersion)], "status": [:]]
    for field in ["capacity", "conditions", "allocatedResourceStatuses"] {
      let value = new.json.at("status", field) ?? .null
      change.set("status", field, to: value.object?.isEmpty == true ? .null : value)
    }
    return try await patch(old, subresource: "status", change)
  }

  func secret(_ key: ObjectKey?) async throws -> [String: String] {
    guard let key else { return [:] }
    do {
      return try await get(Secret.self, key).data.dictionary.mapValues {
        String(decoding: $0.bytes, as: UTF8.self)
      }
    } catch {
      throw VolumeCall.Failure("failed to find the secret \(key): \(error.message)", isFinal: true)
    }
  }

  /// The token is bound to the pod, and ends with it.
  func token(for pod: Pod, _ wanted: CSITokenRequest) async throws(APIStatus) -> TokenRequestStatus {
    var request = TokenRequest()
    if !wanted.audience.isEmpty { request.spec.audiences = [wanted.audience] }
    request.spec.expirationSeconds = wanted.expirationSeconds
    request.spec.boundObjectRef = .with {
      ($0.apiVersion, $0.kind, $0.name, $0.uid) = ("v1", "Pod", pod.name, pod.uid)
    }
    let name = pod.spec.serviceAccountName
    let creation = APIRequest(
      resource: ServiceAccount.resource, namespace: pod.namespace, name: name.isEmpty ? "default" : name,
      subresource: "token", verb: .create(request.json))
    return TokenRequest(try await send(creation)).status
  }

  private func send(_ request: APIRequest) async throws(APIStatus) -> JSONValue {
    var client = client
    // A write passes admission, where one webhook can take longer.
    if !request.isWrite { client.avoidsServerAfter = .seconds(10) }
    return try await client.perform(request).get()
  }
}
