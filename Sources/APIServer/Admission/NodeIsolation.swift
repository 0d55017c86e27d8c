internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// The rules that Tern adds to upstream's NodeRestriction: a node must not shed its taints, attract the traffic of
/// others, or point an API server at the server's own machine.
///
/// Only changes are judged, so what an administrator or an earlier release has stored never blocks a kubelet.
struct NodeIsolation {
  /// Controllers delete a Node by the first, and order the allocation of pod ranges by the second.
  private static let reservedAnnotations = ["tern.dev/machine-state", "tern.dev/pod-cidr-fence"]
  /// A cloud controller manager copies these addresses into the status.
  private static let providedAddresses = "alpha.kubernetes.io/provided-node-ip"
  private static let serviceRanges = GroupResource(group: "networking.k8s.io", resource: "servicecidrs")
  /// Each is compared with every node. The largest cloud machines report 750.
  private static let maxNewAddresses = 1024

  let reader: any ObjectReader
  let node: String

  /// Returns why the write is refused, or nil. `object` is what would be stored.
  func obstacle(_ object: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) -> String? {
    let old = request.old ?? .null
    var action: String?
    if request.scope.resource == .nodes {
      action = Self.forbiddenChange(object, old)
      if action == nil { action = try await forbiddenAddress(object, old) }
    } else if request.scope.resource == .pods, request.scope.subresource == "status" {
      action = try await forbiddenPodAddress(object, old)
    }
    return action.map { "node \(goQuoted(node)) is not allowed to \($0)" }
  }

  private static func forbiddenChange(_ new: JSONValue, _ old: JSONValue) -> String? {
    if let key = reservedAnnotations.first(where: { new.annotations[$0] != old.annotations[$0] }) {
      return "modify the annotation \(key)"
    }
    // The garbage collector would delete the Node with its owner, and the node would register without its taints.
    if old.isNull, !new.array(at: "metadata", "ownerReferences").isEmpty { return "set ownerReferences" }
    if old.bool(at: "spec", "unschedulable"), !new.bool(at: "spec", "unschedulable") {
      return "uncordon itself"
    }
    if new.strings(at: "spec", "podCIDRs") != old.strings(at: "spec", "podCIDRs") {
      return "set its podCIDRs"
    }
    return nil
  }

  private func forbiddenAddress(_ new: JSONValue, _ old: JSONValue) async throws(APIStatus) -> String? {
    let added = Self.addresses(of: new).subtracting(Self.addresses(of: old)).sorted(by: <)
    guard !added.isEmpty else { return nil }
    guard added.count <= Self.maxNewAddresses else {
      return "report more than \(Self.maxNewAddresses) new addresses"
    }
    if let address = added.first(where: { !$0.isGlobalUnicast }) {
      return "report the address \(address.text), which other machines cannot reach; set --node-ip to another"
    }
    // The default range of Services is so wide that it covers some sites' machines, which must be able to join.
    for ranges in old.isNull ? [] : try await reader.objects(Self.serviceRanges, namespace: "") {
      if let address = Self.first(of: added, in: ranges.strings(at: "spec", "cidrs")) {
        return "report the address \(address.text), which is in the range of Services"
      }
    }
    for other in try await reader.objects(.nodes, namespace: "") where !exactly(other.name, node) {
      // Nodes behind one NAT share their external address.
      let theirs = other.array(at: "status", "addresses").filter { $0["type"] == "InternalIP" }
      // A new machine often inherits the address of one whose Node still exists.
      let inUse = Self.parsed(
        !old.isNull && other.holds("Ready") ? theirs.map { $0.string(at: "address") } : [])
      if let address = added.first(where: inUse.contains)
        ?? Self.first(of: added, in: other.strings(at: "spec", "podCIDRs"))
      {
        return
          "report the address \(address.text), which belongs to node \(goQuoted(other.name)); delete that Node if it is out of date"
      }
    }
    return nil
  }

  /// Such an address would also make the EndpointSlices of the pod's Services invalid.
  private func forbiddenPodAddress(_ new: JSONValue, _ old: JSONValue) async throws(APIStatus) -> String? {
    func addresses(_ pod: JSONValue) -> Set<IPAddress> {
      Self.parsed(
        pod.array(at: "status", "podIPs").map { $0.string(at: "ip") } + [pod.string(at: "status", "podIP")])
    }
    let unreachable = addresses(new).filter { !$0.isGlobalUnicast }
    guard !unreachable.isEmpty else { return nil }
    // A pod on the host's network has the address that its Node has.
    let own = try await reader.object(.nodes, namespace: "", name: node, isNewest: false)
    return unreachable.subtracting(addresses(old)).subtracting(Self.addresses(of: own ?? .null)).min(by: <)
      .map { "report the pod IP \($0.text), which other machines cannot reach" }
  }

  /// An entry of any type counts if it is an IP address. Names are checked when they are resolved.
  private static func addresses(of node: JSONValue) -> Set<IPAddress> {
    let provided = node.string(at: "metadata", "annotations", providedAddresses).split(separator: ",").map(
      String.init)
    // In the annotation, the unspecified address only selects an IP family.
    return parsed(node.array(at: "status", "addresses").map { $0.string(at: "address") })
      .union(parsed(provided).filter { !$0.isUnspecified })
  }

  private static func parsed(_ texts: [String]) -> Set<IPAddress> {
    Set(texts.compactMap { IPAddress($0)?.unmapped })
  }

  private static func first(of addresses: [IPAddress], in ranges: [String]) -> IPAddress? {
    let ranges = ranges.compactMap { CIDR($0) }
    return addresses.first { address in ranges.contains { $0.contains(address) } }
  }
}
