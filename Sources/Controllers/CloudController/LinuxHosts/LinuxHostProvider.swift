package import ControllerRuntime
internal import HostNetworking
internal import KubeObject
package import KubeTypes

/// The provider for machines without a cloud. It records routes and addresses in the API, where `tern node-network`
/// finds them, and it learns about machines from the annotations of their Nodes.
package struct LinuxHostProvider: CloudProvider {
  /// The kubelet's `--node-ip`.
  static let providedAddresses = "alpha.kubernetes.io/provided-node-ip"
  /// `shut-down` or `removed`, from whoever manages the machines. Silence alone proves neither.
  static let machineState = WellKnownKey.machineState

  private let pool: AddressPool
  private let usesNodeAddresses: Bool

  /// `usesNodeAddresses` counts only if the pool is empty.
  package init(pool: AddressPool, usesNodeAddresses: Bool = false) {
    (self.pool, self.usesNodeAddresses) = (pool, usesNodeAddresses)
  }

  package var loadBalancers: (any LoadBalancerProvider)? {
    guard pool.isEmpty else { return PoolLoadBalancers(pool: pool) }
    return usesNodeAddresses ? NodeLoadBalancers() : nil
  }

  package func machine(of node: Node) -> Machine? {
    let provided = (node.annotations[Self.providedAddresses] ?? "").split(separator: ",", maxSplits: 2)
      .compactMap { IPAddress($0) }.filter { !$0.isUnspecified }
    var addresses = node.status.addresses
    if !provided.isEmpty {
      addresses =
        provided.map { Self.address("InternalIP", $0.text) } + addresses.filter { $0.type != "InternalIP" }
    }
    guard addresses.contains(where: { $0.type == "InternalIP" }) else { return nil }
    if !addresses.contains(where: { $0.type == "Hostname" }) {
      addresses.append(Self.address("Hostname", node.name))
    }
    let providerID = "tern://\(node.name)"
    // A provider ID cannot be changed, and another one belongs to another provider.
    guard node.spec.providerID.isEmpty || node.spec.providerID == providerID else { return nil }
    return Machine(providerID: providerID, addresses: addresses)
  }

  package func powerState(of node: Node) -> PowerState {
    switch node.annotations[Self.machineState] {
    case "shut-down": .shutDown
    case "removed": .removed
    default: .running
    }
  }

  package func ensureRoutes(to node: Node, in plan: inout Plan) -> RouteState {
    guard let configured = node.annotations[NodeNetworkKey.configuredRanges] else { return .unmanaged }
    let ranges = node.podRanges
    guard !ranges.isEmpty else { return .missing(reason: "The node has no pod CIDR") }
    if let range = ranges.first(where: { node.nextHop(for: $0.address.family) == nil }) {
      return .missing(
        reason: "The node has no \(range.address.family.rawValue) address to route \(range.text) to")
    }
    let nextHops = ranges.compactMap { node.nextHop(for: $0.address.family)?.text }.joined(separator: ",")
    guard node.annotations[NodeNetworkKey.nextHops] == nextHops else {
      plan.send(.update(node.with { $0.metadata.annotations[NodeNetworkKey.nextHops] = nextHops }))
      return .changing
    }
    return configured == ranges.commaSeparated
      ? .established : .missing(reason: "tern node-network has not set up \(ranges.commaSeparated)")
  }

  private static func address(_ type: String, _ text: String) -> NodeAddress {
    NodeAddress.with {
      $0.type = type
      $0.address = text
    }
  }
}
