internal import HostNetworking
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// Which nodes say that they enforce NetworkPolicies.
struct PolicyCoverage: Sendable {
  private var enforcing: Set<String> = []
  private var others: Set<String> = []

  /// Takes in a Node as it is now, or nil if it is deleted.
  mutating func update(_ name: String, _ node: JSONValue?) {
    enforcing.remove(name)
    others.remove(name)
    guard let node else { return }
    // A node that has changed to another network plugin loses only the second annotation.
    if node.annotations[NodeNetworkKey.policies] == "enforced",
      node.annotations[NodeNetworkKey.configuredRanges] != nil
    {
      enforcing.insert(name)
    } else {
      others.insert(name)
    }
  }

  /// Nil if no pod can run without enforcement, which includes a cluster without nodes.
  var warning: String? {
    guard let example = others.min() else { return nil }
    let count = enforcing.count + others.count
    let place = enforcing.isEmpty ? "any node" : "\(others.count) of \(count) nodes, such as \(example)"
    return "Tern does not enforce NetworkPolicies on \(place). This one has no effect there, unless another "
      + "network plugin enforces it"
  }
}

/// Warns whoever creates a NetworkPolicy that some nodes will ignore. It refuses nothing.
struct UnenforcedPolicyWarning: AdmissionPlugin {
  let reader: any ObjectReader
  let nodes: NodeAddresses

  var resources: [GroupResource]? { [GroupResource(group: "networking.k8s.io", resource: "networkpolicies")] }

  func validate(_ object: JSONValue?, _ request: AdmissionRequest) async throws(APIStatus) {
    guard request.isCreation, let notes = RequestNotes.current,
      let warning = try? await nodes.read(orLoadFrom: reader, { $0.policyCoverage.warning })
    else { return }
    notes.warn(warning)
  }
}
