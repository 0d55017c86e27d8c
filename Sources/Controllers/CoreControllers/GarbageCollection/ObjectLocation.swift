internal import ControllerRuntime
internal import KubeObject
internal import KubeSchema

/// Where an object of any resource is found.
struct ObjectLocation: Hashable, Sendable {
  let resource: GroupVersionResource
  let key: ObjectKey

  /// The garbage collector's key for the object. Its name is `group/version/resource/name`. It has the
  /// object's namespace, because namespaces take turns.
  var workKey: ObjectKey {
    ObjectKey(
      namespace: key.namespace, name: "\(resource.group)/\(resource.version)/\(resource.resource)/\(key.name)"
    )
  }

  var metadataRequest: APIRequest {
    var request = APIRequest.get(resource, key)
    request.onlyMetadata = true
    return request
  }
}

extension ObjectLocation {
  init?(workKey: ObjectKey) {
    let parts = workKey.name.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
      .map(String.init)
    guard parts.count == 4 else { return nil }
    resource = GroupVersionResource(group: parts[0], version: parts[1], resource: parts[2])
    key = ObjectKey(namespace: workKey.namespace, name: parts[3])
  }
}
