internal import Catalog
internal import HostNetworking
internal import KubeAccess
internal import KubeObject
internal import KubeSchema

/// The rules that Tern adds to upstream's NodeRestriction: a node must not shed its taints, attract the traffic of
/// others, or point an API server at the server's own machine.
///
/// Only changes are judged, so what an administrator or an earlier release has stored never blocks a kubelet.
struct NodeIsolation {
  /// Controllers delete a Node by the first, and order the allocation of pod ranges by the second. The third restarts
  /// the machine, and whoever has a node's token can get the credentials of a master's Node. The fourth starts fencing.
  private static let reservedAnnotations = [
    WellKnownKey.machineState, WellKnownKey.podCIDRFence, "tern.dev/restart-request", FencingKey.request,
  ]
  /// A cloud controller manager copies these addresses into the status.
  private static let providedAddresses = "alpha.kubernetes.io/provided-node-ip"
  private static let serviceRanges = GroupResource(group: "networking.k8s.io", resource: "servicecidrs")
  /// There is one for each cluster IP of a Service.
  private static let serviceAddresses = GroupResource(group: "networking.k8s.io", resource: "ipaddresses")
  /// Each is looked up. The largest cloud machines report 750.
  private static let maxNewAddresses = 1024

  let reader: any ObjectReader
  let nodes: NodeAddresses
  let node: String

  /// Leaves out of a Node's status the new addresses that belong to others. A refusal would also hold back its
  /// conditions. Kubelets go on reporting their addresses, so a machine that replaces another gets the old address
  /// as soon as the old Node is not ready.
  func withholdDisputedAddresses(_ new: inout JSONValue, _ request: AdmissionRequest) async throws(APIStatus)
  {
    guard request.scope.resource == .nodes, request.isCreation || request.scope.subresource == "status" else {
      return
    }
    let old = request.old ?? .null
    let added = Self.addresses(of: new).subtracting(Self.addresses(of: old))
    guard added.count <= Self.maxNewAddresses else { return }
    let disputes = try await disputes(over: added, joining: Self.joiningAddresses(new, old))
    guard let first = disputes.min(by: { $0.key < $1.key }) else { return }
    RequestNotes.current?.warn("the Node is stored without the address \(first.key.text), \(first.value)")

    let reported = new.array(at: "status", "addresses")
    var kept = reported.filter { Self.parsed([$0.string(at: "address")]).allSatisfy { disputes[$0] == nil } }
    if kept.count < reported.count {
      // With a cloud provider, a kubelet reports addresses only while the list is empty.
      if Self.parsed(kept.map { $0.string(at: "address") }).isEmpty {
        // Two machines that have swapped their addresses would wait for each other for ever if both kept the old one.
        let awaitsNode = try await nodes.read(orLoadFrom: reader) { [node] index in
          added.contains { index.isHeld($0, besides: node) }
        }
        kept = awaitsNode ? [] : old.array(at: "status", "addresses")
      }
      new.update("status") { $0["addresses"] = kept.isEmpty ? .none : .array(kept) }
    }
    // Upstream's kubelet repeats the annotation with each status. A registration with it is refused and retried.
    guard !old.isNull, Self.provided(by: new).contains(where: { disputes[$0] != nil }) else { return }
    new.update("metadata") { metadata in
      metadata.update("annotations") { $0[Self.providedAddresses] = old.annotations[Self.providedAddresses] }
    }
  }

  /// Does the same for a pod's status. A pod on the host's network has the address that its Node may be waiting for.
  func withholdDisputedPodAddresses(_ new: inout JSONValue, _ request: AdmissionRequest)
    async throws(APIStatus)
  {
    guard request.scope.resource == .pods, request.scope.subresource == "status" else { return }
    let old = request.old ?? .null
    let added = Self.addresses(ofPod: new).subtracting(Self.addresses(ofPod: old))
    // Validation refuses more than one address of each family, and `obstacle` those that nobody can reach.
    guard added.count <= 2, added.allSatisfy(\.isGlobalUnicast) else { return }
    let disputes = try await disputes(overPodAddresses: added)
    guard let first = disputes.min(by: { $0.key < $1.key }) else { return }
    RequestNotes.current?.warn("the Pod is stored without the pod IP \(first.key.text), \(first.value)")

    var kept = new.array(at: "status", "podIPs").filter {
      Self.parsed([$0.string(at: "ip")]).allSatisfy { disputes[$0] == nil }
    }
    if kept.isEmpty { kept = old.array(at: "status", "podIPs") }
    new.update("status") { status in
      status["podIPs"] = kept.isEmpty ? .none : .array(kept)
      status["podIP"] = kept.first?["ip"]
    }
  }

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
    // The first switches the machine off, and the second keeps its pods from being evicted. It removes both itself.
    for key in [PowerKey.request, PowerKey.shutdown] {
      if let value = new.annotations[key], value != old.annotations[key] {
        return "set the annotation \(key)"
      }
    }
    // Upgrades, the doctor and the rotation of the CAs leave out a Node with this label.
    if let value = new.labels[WellKnownKey.simulated], value != old.labels[WellKnownKey.simulated] {
      return "set the label \(WellKnownKey.simulated)"
    }
    if new.labels[NodeSilence.label] != old.labels[NodeSilence.label] {
      return "modify the label \(NodeSilence.label)"
    }
    // Upgrades and rotations wait for every Node, so an administrator must be able to delete it.
    let finalizers = Set(old.strings(at: "metadata", "finalizers"))
    if !new.strings(at: "metadata", "finalizers").allSatisfy(finalizers.contains) { return "add finalizers" }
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
    return try await disputes(over: Set(added), joining: Self.joiningAddresses(new, old))
      .min { $0.key < $1.key }.map { "report the address \($0.key.text), \($0.value)" }
  }

  /// The addresses with which a machine joins: all of a new Node, and later the first internal one of a family of
  /// which the Node has none, since that may have been left out at its registration.
  private static func joiningAddresses(_ new: JSONValue, _ old: JSONValue) -> Set<IPAddress> {
    guard !old.isNull else { return addresses(of: new) }
    func internals(_ node: JSONValue) -> [IPAddress] {
      node.array(at: "status", "addresses").filter { $0.string(at: "type") == "InternalIP" }
        .compactMap { IPAddress($0.string(at: "address"))?.unmapped }
    }
    var families = Set(internals(old).map(\.family))
    return Set(internals(new).filter { families.insert($0.family).inserted })
  }

  /// Returns those of the addresses that the node may not have, each with a clause that says why.
  private func disputes(over addresses: Set<IPAddress>, joining: Set<IPAddress>) async throws(APIStatus)
    -> [IPAddress: String]
  {
    guard !addresses.isEmpty else { return [:] }
    var disputes = try await nodes.read(orLoadFrom: reader) { [node] index in
      var found: [IPAddress: String] = [:]
      for address in addresses {
        found[address] = index.rival(of: node, forOwnAddress: address).map(Self.clause)
      }
      return found
    }
    // The default range of Services is so wide that it covers some sites' machines, which must be able to join.
    for address in addresses.intersection(joining) {
      disputes[address] = try await serviceDispute(over: address) ?? disputes[address]
    }
    let others = addresses.subtracting(joining)
    guard !others.isEmpty else { return disputes }
    let ranges = try await reader.objects(Self.serviceRanges, namespace: "")
      .flatMap { $0.strings(at: "spec", "cidrs") }.compactMap { CIDR($0) }
    for address in others where ranges.contains(where: { $0.contains(address) }) {
      disputes[address] = "which is in the range of Services"
    }
    return disputes
  }

  private func serviceDispute(over address: IPAddress) async throws(APIStatus) -> String? {
    try await reader.object(Self.serviceAddresses, namespace: "", name: address.mixedText, isNewest: false)
      .map { _ in "which belongs to a Service" }
  }

  private static func clause(rival: String) -> String {
    "which belongs to node \(goQuoted(rival)); delete that Node if it is out of date"
  }

  /// Services send their traffic to a pod's address, and API servers dial it for proxy requests and webhooks. CNI
  /// plugins take addresses from anywhere, so only those are refused that are known to lead somewhere else.
  private func forbiddenPodAddress(_ new: JSONValue, _ old: JSONValue) async throws(APIStatus) -> String? {
    let added = Self.addresses(ofPod: new).subtracting(Self.addresses(ofPod: old))
    return try await disputes(overPodAddresses: added).min { $0.key < $1.key }
      .map { "report the pod IP \($0.key.text), \($0.value)" }
  }

  private func disputes(overPodAddresses addresses: Set<IPAddress>) async throws(APIStatus)
    -> [IPAddress: String]
  {
    var found: [IPAddress: String] = [:]
    for address in addresses { found[address] = try await dispute(overPodAddress: address) }
    guard !found.isEmpty else { return found }
    // A pod on the host's network has the address that its Node has.
    let stored = try await reader.object(.nodes, namespace: "", name: node, isNewest: false)
    for address in Self.addresses(of: stored ?? .null) { found[address] = nil }
    return found
  }

  private func dispute(overPodAddress address: IPAddress) async throws(APIStatus) -> String? {
    // Such an address would also make the EndpointSlices of the pod's Services invalid.
    guard address.isGlobalUnicast else { return "which other machines cannot reach" }
    let rival = try await nodes.read(orLoadFrom: reader) { [node] in
      $0.rival(of: node, forPodAddress: address)
    }
    if let rival { return Self.clause(rival: rival) }
    return try await serviceDispute(over: address)
  }

  /// An entry of any type counts if it is an IP address. Names are checked when they are resolved.
  private static func addresses(of node: JSONValue) -> Set<IPAddress> {
    parsed(node.array(at: "status", "addresses").map { $0.string(at: "address") }).union(provided(by: node))
  }

  private static func addresses(ofPod pod: JSONValue) -> Set<IPAddress> {
    parsed(
      pod.array(at: "status", "podIPs").map { $0.string(at: "ip") } + [pod.string(at: "status", "podIP")])
  }

  private static func provided(by node: JSONValue) -> Set<IPAddress> {
    let texts = node.string(at: "metadata", "annotations", providedAddresses).split(separator: ",")
    // In the annotation, the unspecified address only selects an IP family.
    return parsed(texts.map(String.init)).filter { !$0.isUnspecified }
  }

  private static func parsed(_ texts: [String]) -> Set<IPAddress> {
    Set(texts.compactMap { IPAddress($0)?.unmapped })
  }
}
