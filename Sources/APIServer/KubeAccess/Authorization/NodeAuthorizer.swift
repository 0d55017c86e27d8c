package import KubeObject
package import KubeSchema
internal import Synchronization

/// Allows kubelets what they need for the pods on their node, and no more: of secrets, config maps, claims
/// and volumes those that these pods refer to; their own leases and node objects; the rest by the rules of
/// `system:node`.
package final class NodeAuthorizer: Authorizer {
  package static let resources = [
    GroupResource(group: "", resource: "pods"), GroupResource(group: "", resource: "persistentvolumes"),
    GroupResource(group: "storage.k8s.io", resource: "volumeattachments"),
    GroupResource(group: "resource.k8s.io", resource: "resourceslices"),
  ]

  /// How the reason for a refusal begins if a pod that is not known yet would allow the request.
  package static let unrelated = "no relationship found between node"

  private let graph = Mutex(NodeGraph())
  private let rules: RuleSet

  package init() { rules = RuleSet(BootstrapPolicy.nodeRules) }

  /// Takes in an object as it is now; nil: it is deleted. Other resources than `resources` are passed over.
  package func apply(_ resource: GroupResource, namespace: String, name: String, object: JSONValue?) {
    let node = object?.string(at: "spec", "nodeName")
    switch (resource.group, resource.resource) {
    case ("", "pods"):
      let mark = NodeGraph.mark(.pod, name, in: namespace)
      let needs = node?.isEmpty == false ? object.map(NodeNeeds.needs(ofPod:)) ?? [] : []
      graph.withLock { $0.set(mark, on: node, needs: needs) }
    case ("", "persistentvolumes"):
      let volume = object.flatMap(NodeNeeds.volume)
      graph.withLock { $0.setVolume(NodeGraph.mark(.volume, name), volume) }
    case ("storage.k8s.io", "volumeattachments"):
      graph.withLock { $0.set(NodeGraph.mark(.attachment, name), on: node) }
    case ("resource.k8s.io", "resourceslices"):
      graph.withLock { $0.set(NodeGraph.mark(.slice, name), on: node) }
    default: return
    }
  }

  package func authorize(_ attributes: RequestAttributes) async throws(APIStatus) -> Decision {
    decide(attributes)
  }

  package func decide(_ request: RequestAttributes) -> Decision {
    guard let node = request.user.nodeName else { return .noOpinion("") }
    guard !node.isEmpty else { return .noOpinion("unknown node for user \(goQuoted(request.user.name))") }
    switch request.isResource ? refusal(request, node) : .byRules {
    case nil: return .allow("")
    case .because(let reason)?: return .noOpinion(reason)
    case .byRules?:
      let question = RuleQuestion(request)
      return rules.allows(question) ? .allow("") : .noOpinion("")
    }
  }

  private enum Refusal {
    case because(String)
    /// Not refused yet: the rules of all nodes decide.
    case byRules
  }

  /// nil: allowed.
  private func refusal(_ request: RequestAttributes, _ node: String) -> Refusal? {
    let why: String?
    switch (request.group, request.resource) {
    case ("", "secrets"): why = read(request, node, .secret)
    case ("", "configmaps"): why = read(request, node, .configMap)
    case ("", "persistentvolumeclaims"):
      why = request.subresource == "status" ? updateStatus(request, node) : get(request, node, .claim)
    case ("", "persistentvolumes"): why = get(request, node, .volume)
    case ("resource.k8s.io", "resourceclaims"): why = get(request, node, .resourceClaim)
    case ("storage.k8s.io", "volumeattachments"): why = get(request, node, .attachment)
    case ("", "serviceaccounts"):
      // Image credential providers read the annotations of a pod's service account (KEP-4412).
      let isRead = request.verb == "get" && request.subresource.isEmpty
      why = isRead ? read(request, node, .serviceAccount) : createToken(request, node)
    case ("coordination.k8s.io", "leases"): why = lease(request, node)
    case ("storage.k8s.io", "csinodes"): why = csiNode(request, node)
    case ("resource.k8s.io", "resourceslices"): why = slice(request, node)
    case ("certificates.k8s.io", "clustertrustbundles"): why = trustBundle(request)
    case ("certificates.k8s.io", "podcertificaterequests"): why = podCertificateRequest(request, node)
    case ("", "nodes"): why = ownNode(request, node)
    case ("", "pods"): why = pod(request, node)
    default: return .byRules
    }
    return why.map(Refusal.because)
  }

  func relation(_ request: RequestAttributes, _ node: String, _ kind: NodeGraph.Kind) -> String? {
    guard !request.name.isEmpty else { return "No Object name found" }
    let isRelated = graph.withLock { $0.relates(node, to: kind, request.namespace, request.name) }
    return isRelated ? nil : "\(Self.unrelated) '\(node)' and this object"
  }
}
