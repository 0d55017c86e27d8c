internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// What a kubelet may do to pods: show those that it has from files, and tell how those on its node are.
struct NodeRestrictedPods {
  let reader: any ObjectReader
  let node: String

  private var who: String { "node \(goQuoted(node))" }

  /// Why the request is refused; nil where it isn't.
  func obstacle(_ pod: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) -> String? {
    let operation = goQuoted(request.operation.rawValue)
    switch (request.scope.subresource, request.operation) {
    case ("", .create): return try await creationObstacle(pod)
    case ("", .delete):
      return isHere(pod) ? nil : "\(who) can only delete pods with spec.nodeName set to itself"
    case ("", _): return "unexpected operation \(operation), \(who) can only create and delete mirror pods"
    case ("status", .update): return statusObstacle(pod, request.old ?? .null)
    case ("eviction", .create):
      guard
        let there = try await reader.object(
          .pods, namespace: request.scope.namespace, name: request.scope.name, isNewest: false)
      else { throw .notFound(.pods, request.scope.name) }
      return isHere(there) ? nil : "node \(node) can only evict pods with spec.nodeName set to itself"
    case ("status", _), ("eviction", _): return "unexpected operation \(operation)"
    default:
      return
        "unexpected pod subresource \(goQuoted(request.scope.subresource)), only 'status' and 'eviction' are "
        + "allowed"
    }
  }

  private func isHere(_ pod: JSONValue) -> Bool { exactly(pod.string(at: "spec", "nodeName"), node) }

  private func creationObstacle(_ pod: JSONValue) async throws(APIStatus) -> String? {
    guard pod.isMirrorPod else {
      return
        "pod does not have \"\(JSONValue.mirrorAnnotation)\" annotation, \(who) can only create mirror pods"
    }
    guard isHere(pod) else { return "\(who) can only create pods with spec.nodeName set to itself" }
    let owners = pod.array(at: "metadata", "ownerReferences")
    guard owners.count < 2 else {
      return "\(who) can only create pods with a single owner reference set to itself"
    }
    guard let owner = owners.first, owner.apiVersion == "v1", owner.kind == "Node",
      exactly(owner.string(at: "name"), node)
    else { return "\(who) can only create pods with an owner reference set to itself" }
    guard owner["controller"]?.bool == true else {
      return "\(who) can only create pods with a controller owner reference set to itself"
    }
    if owner["blockOwnerDeletion"]?.bool == true {
      return "\(who) must not set blockOwnerDeletion on an owner reference"
    }
    var own = try await reader.object(.nodes, namespace: "", name: node, isNewest: false)
    if own == nil { own = try await reader.object(.nodes, namespace: "", name: node, isNewest: true) }
    guard let own else { throw .notFound(.nodes, node) }
    guard exactly(owner.string(at: "uid"), own.uid) else {
      return "node \(node) UID mismatch: expected \(owner.string(at: "uid")) got \(own.uid)"
    }
    return PodReferences.first(of: pod).map { "\(who) can not create pods that reference \($0)" }
  }

  private func statusObstacle(_ new: JSONValue, _ old: JSONValue) -> String? {
    guard isHere(old) else {
      return "\(who) can only update pod status for pods with spec.nodeName set to itself"
    }
    guard new.labels == old.labels else { return "\(who) cannot update labels through pod status" }
    let fixed = [
      ("resourceClaimStatuses", "resource claim statues"),
      ("extendedResourceClaimStatus", "extended resource claim status"),
    ]
    for (field, name) in fixed
    where !JSONValue.areEquivalent(
      new.optionalValue(at: "status", field), old.optionalValue(at: "status", field))
    {
      return "\(who) cannot update \(name)"
    }
    return nil
  }
}
