package import KubeObject
package import KubeTypes

/// The condition of a Service that names the node that holds its LoadBalancer addresses.
///
/// It is part of the status, so it changes together with the addresses, and the Service's owner cannot write it.
package enum AddressHolder {
  package static let conditionType = "tern.dev/AddressHeld"

  /// The reasons of a Service that has the nodes' own addresses, which no node holds for it, or waits for them.
  package static let sharedReason = "NodeAddresses"
  package static let unsharedReason = "NodeAddressesUnavailable"
  /// A Node with this label serves no load balancer.
  package static let excludedLabel = "node.kubernetes.io/exclude-from-external-load-balancers"

  fileprivate static let messagePrefix = "Held by node "

  package static func message(for node: String) -> String { messagePrefix + node }
}

extension Service {
  package var addressHolder: String? {
    let condition = status.conditions.first { $0.type == AddressHolder.conditionType && $0.status == .true }
    guard let message = condition?.message, message.hasPrefix(AddressHolder.messagePrefix) else { return nil }
    return String(message.dropFirst(AddressHolder.messagePrefix.count))
  }

  package var addressCondition: Condition? {
    status.conditions.first { $0.type == AddressHolder.conditionType }
  }

  /// The ports that the Service was given on the nodes' own addresses. Its owner can write only those of the spec.
  package var sharedPorts: [PortStatus] {
    guard spec.type == "LoadBalancer", addressCondition?.reason == AddressHolder.sharedReason else {
      return []
    }
    return status.loadBalancer.ingress.first?.ports ?? []
  }

  package var loadBalancerAddresses: [IPAddress] {
    status.loadBalancer.ingress.compactMap { IPAddress($0.ip) }
  }
}
