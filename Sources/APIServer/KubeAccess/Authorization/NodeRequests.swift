internal import KubeObject

/// Why a node may not do what it asks for, in upstream's words; nil where it may. What an object says that a
/// node writes is not known here: admission (NodeRestriction) looks at that.
extension NodeAuthorizer {
  private static let ownWrites = ["get", "create", "update", "patch", "delete"]

  func read(_ request: RequestAttributes, _ node: String, _ kind: NodeGraph.Kind) -> String? {
    guard ["get", "list", "watch"].contains(request.verb) else {
      return "can only read resources of this type"
    }
    guard request.subresource.isEmpty else { return "cannot read subresource" }
    guard !request.namespace.isEmpty else { return "can only read namespaced object of this type" }
    return relation(request, node, kind)
  }

  func get(_ request: RequestAttributes, _ node: String, _ kind: NodeGraph.Kind) -> String? {
    guard request.verb == "get" else { return "can only get individual resources of this type" }
    guard request.subresource.isEmpty else { return "cannot get subresource" }
    return relation(request, node, kind)
  }

  /// Of a claim that is being resized.
  func updateStatus(_ request: RequestAttributes, _ node: String) -> String? {
    guard ["update", "patch"].contains(request.verb) else { return "can only get/update/patch this type" }
    return relation(request, node, .claim)
  }

  func createToken(_ request: RequestAttributes, _ node: String) -> String? {
    guard request.verb == "create", !request.name.isEmpty else {
      return "can only create tokens for individual service accounts"
    }
    guard request.subresource == "token" else {
      return "can only create token subresource of serviceaccount"
    }
    return relation(request, node, .serviceAccount)
  }

  func lease(_ request: RequestAttributes, _ node: String) -> String? {
    guard Self.ownWrites.contains(request.verb) else {
      return "can only get, create, update, patch, or delete a node lease"
    }
    guard request.namespace == "kube-node-lease" else {
      return "can only access leases in the \"kube-node-lease\" system namespace"
    }
    return request.verb == "create" || exactly(request.name, node)
      ? nil : "can only access node lease with the same name as the requesting node"
  }

  func csiNode(_ request: RequestAttributes, _ node: String) -> String? {
    guard Self.ownWrites.contains(request.verb) else {
      return "can only get, create, update, patch, or delete a CSINode"
    }
    guard request.subresource.isEmpty else { return "cannot authorize CSINode subresources" }
    return request.verb == "create" || exactly(request.name, node)
      ? nil : "can only access CSINode with the same name as the requesting node"
  }

  func slice(_ request: RequestAttributes, _ node: String) -> String? {
    guard request.subresource.isEmpty else { return "cannot authorize ResourceSlice subresources" }
    switch request.verb {
    case "create": return nil
    case "get", "update", "patch", "delete": return relation(request, node, .slice)
    case "watch", "list", "deletecollection":
      return selects(request, "spec.nodeName", node)
        ? nil : "can only list/watch/deletecollection resourceslices with nodeName field selector"
    default:
      return "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, "
        + "patch, delete, deletecollection"
    }
  }

  /// Upstream has this as a rule of `system:node`, behind a gate.
  func trustBundle(_ request: RequestAttributes) -> String? {
    ["get", "list", "watch"].contains(request.verb) && request.subresource.isEmpty ? nil : ""
  }

  /// Upstream also lets a node get its own by name. No kubelet does, and it would take a watch of all requests.
  func podCertificateRequest(_ request: RequestAttributes, _ node: String) -> String? {
    guard request.subresource.isEmpty else {
      return "nodes may not access the status subresource of PodCertificateRequests"
    }
    switch request.verb {
    case "create": return nil
    case "list", "watch":
      return selects(request, "spec.nodeName", node)
        ? nil : "can only list/watch podcertificaterequests with nodeName field selector"
    default: return "nodes may not \(request.verb) podcertificaterequests"
    }
  }

  func ownNode(_ request: RequestAttributes, _ node: String) -> String? {
    switch (request.subresource, request.verb) {
    case ("", "create"), ("", "update"), ("", "patch"), ("status", "update"), ("status", "patch"): return nil
    case ("", "get"), ("", "list"), ("", "watch"):
      if exactly(request.name, node) { return nil }
      return request.name.isEmpty
        ? "node '\(node)' cannot read all nodes, only its own Node object"
        : "node '\(node)' cannot read '\(request.name)', only its own Node object"
    default: return ""
    }
  }

  func pod(_ request: RequestAttributes, _ node: String) -> String? {
    switch (request.subresource, request.verb) {
    case ("", "get"): return relation(request, node, .pod)
    case ("", "list"), ("", "watch"):
      if selects(request, "spec.nodeName", node) { return nil }
      return request.name.isEmpty
        ? "can only list/watch pods with spec.nodeName field selector" : relation(request, node, .pod)
    case ("", "create"), ("", "delete"), ("status", "update"), ("status", "patch"), ("eviction", "create"):
      return nil
    default: return ""
    }
  }

  private func selects(_ request: RequestAttributes, _ field: String, _ node: String) -> Bool {
    request.fieldSelector.required(field).map { exactly($0, node) } ?? false
  }
}
