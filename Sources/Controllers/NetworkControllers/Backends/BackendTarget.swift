internal import KubeTypes

/// The object behind an address, usually a pod. It has no resource version, which would change with every update
/// of that object.
struct BackendTarget: Hashable, Sendable {
  let kind: String
  let namespace: String
  let name: String
  let uid: String
  var apiVersion = ""
  var fieldPath = ""
}

extension BackendTarget {
  init(_ pod: Pod) {
    let metadata = pod.metadata
    self.init(kind: "Pod", namespace: metadata.namespace, name: metadata.name, uid: metadata.uid)
  }

  init(_ reference: ObjectReference) {
    self.init(
      kind: reference.kind, namespace: reference.namespace, name: reference.name, uid: reference.uid,
      apiVersion: reference.apiVersion, fieldPath: reference.fieldPath)
  }

  var reference: ObjectReference {
    .with {
      $0.kind = kind
      $0.namespace = namespace
      $0.name = name
      $0.uid = uid
      $0.apiVersion = apiVersion
      $0.fieldPath = fieldPath
    }
  }
}
