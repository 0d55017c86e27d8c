package import KubeObject
package import KubeTypes

/// The condition of a Service that names the node that holds its LoadBalancer addresses.
///
/// It is part of the status, so it changes together with the addresses, and the Service's owner cannot write it.
package enum AddressHolder {
  package static let conditionType = "tern.dev/AddressHeld"

  fileprivate static let messagePrefix = "Held by node "

  package static func message(for node: String) -> String { messagePrefix + node }
}

extension Service {
  package var addressHolder: String? {
    let condition = status.conditions.first { $0.type == AddressHolder.conditionType && $0.status == .true }
    guard let message = condition?.message, message.hasPrefix(AddressHolder.messagePrefix) else { return nil }
    return String(message.dropFirst(AddressHolder.messagePrefix.count))
  }

  package var loadBalancerAddresses: [IPAddress] {
    status.loadBalancer.ingress.compactMap { IPAddress($0.ip) }
  }
}
