internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import PKI
internal import ValidationCore

/// Keeps each kubelet to its own node and the pods there. The Node authorizer knows which objects a kubelet
/// asks for; here is looked at what they say.
struct NodeRestriction: AdmissionPlugin {
  private static let leases = GroupResource(group: "coordination.k8s.io", resource: "leases")
  private static let csiNodes = GroupResource(group: "storage.k8s.io", resource: "csinodes")
  private static let slices = GroupResource(group: "resource.k8s.io", resource: "resourceslices")

  let reader: any ObjectReader
  let authorizer: any Authorizer
  let nodes: NodeAddresses

  var resources: [GroupResource]? {
    [
      .pods, .nodes, .claims, .serviceAccounts, .signingRequests, Self.leases, Self.csiNodes, Self.slices,
      .podCertificates,
    ]
  }

  func mutate(_ object: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let node = try nodeName(object, request) else { return }
    try await check(object, request, node)
    try await isolation(of: node).withholdDisputedAddresses(&object, request)
    try await isolation(of: node).withholdDisputedPodAddresses(&object, request)
  }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard let node = try nodeName(object ?? request.old, request) else { return }
    // Deletions have no other step.
    if request.operation == .delete { return try await check(request.old ?? .null, request, node) }
    // By now a stale write has failed with a conflict, and is not mistaken for a change.
    if let object, let why = try await isolation(of: node).obstacle(object, request) {
      throw request.forbidden(object, why)
    }
  }

  private func isolation(of node: String) -> NodeIsolation {
    NodeIsolation(reader: reader, nodes: nodes, node: node)
  }

  /// nil for who is no node.
  private func nodeName(_ object: JSONValue?, _ request: AdmissionRequest) throws(APIStatus) -> String? {
    guard let name = request.user.nodeName else { return nil }
    guard name.isEmpty else { return name }
    throw request.forbidden(object, "could not determine node from user \(goQuoted(request.user.name))")
  }

  /// - object: what would be written; what is there, for a deletion.
  private func check(
    _ object: JSONValue, _ request: AdmissionRequest, _ node: String
  ) async throws(APIStatus) {
    var why: String?
    switch request.scope.resource {
    case .pods:
      why = try await NodeRestrictedPods(reader: reader, node: node).obstacle(object, request)
    case .nodes: why = NodeChanges.obstacle(object, request, node)
    case .claims:
      why =
        request.scope.subresource == "status"
        ? claimObstacle(object, request, node) : "may only update PVC status"
    case .serviceAccounts:
      why = try await NodeTokens(reader: reader, authorizer: authorizer, node: node).obstacle(object, request)
    case .signingRequests: why = signingObstacle(object, request, node)
    case Self.leases:
      if request.scope.namespace != "kube-node-lease" {
        why = "can only access leases in the \"kube-node-lease\" system namespace"
      } else if !exactly(request.scope.name, node) {
        why = "can only access node lease with the same name as the requesting node"
      }
    case Self.csiNodes:
      if !exactly(request.scope.name, node) {
        why = "can only access CSINode with the same name as the requesting node"
      }
    case Self.slices: why = sliceObstacle(object, request, node)
    case .podCertificates:
      why = try await NodePodCertificates(reader: reader, node: node).obstacle(object, request)
    default: return
    }
    if let why { throw request.forbidden(object, why) }
  }

  private func claimObstacle(_ new: JSONValue, _ request: AdmissionRequest, _ node: String) -> String? {
    guard request.operation == .update, let old = request.old else {
      return "unexpected operation \(goQuoted(request.operation.rawValue))"
    }
    func fixed(_ claim: JSONValue) -> JSONValue {
      var claim = claim
      for field in ["resourceVersion", "managedFields"] { claim.remove("metadata", field) }
      for field in ["capacity", "conditions", "allocatedResourceStatuses", "allocatedResources"] {
        claim.remove("status", field)
      }
      return claim
    }
    let before = QuantitySpelling.align(old, with: new, as: request.scope.served.storedAs)
    guard fixed(new) != fixed(before) else { return nil }
    return "node \(goQuoted(node)) is not allowed to update fields other than status.quantity and "
      + "status.conditions"
  }

  /// By its certificate a kubelet is known, so it gets none for another name.
  private func signingObstacle(_ object: JSONValue, _ request: AdmissionRequest, _ node: String) -> String? {
    let signers = ["kubernetes.io/kubelet-serving", "kubernetes.io/kube-apiserver-client-kubelet"]
    guard request.isCreation, signers.contains(object.string(at: "spec", "signerName")) else { return nil }
    do {
      let asked = try CertificateSubjectRestriction.parse(object).subject.commonName
      return exactly(asked, "system:node:" + node)
        ? nil : "can only create a node CSR with CN=system:node:\(node)"
    } catch {
      return "unable to parse csr: \(error)"
    }
  }

  private func sliceObstacle(_ object: JSONValue, _ request: AdmissionRequest, _ node: String) -> String? {
    let word: String
    switch request.operation {
    case .create: word = "create"
    case .delete: word = "delete"
    default: return nil
    }
    return exactly(object.string(at: "spec", "nodeName"), node)
      ? nil : "can only \(word) ResourceSlice with the same NodeName as the requesting node"
  }
}
