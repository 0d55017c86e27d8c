package import KubeObject

/// What the API says that this node's network should be.
package struct DesiredNetwork: Equatable, Sendable {
  package var nodeAddresses: [IPAddress] = []
  package var podRanges: [CIDR] = []
  /// Pod traffic to these ranges keeps its source address.
  package var clusterRanges: [CIDR] = []
  package var routes: [PodRoute] = []
  package var heldAddresses: [HeldAddress] = []
}

/// The route to a pod range of another node.
package struct PodRoute: Hashable, Sendable {
  package var destination: CIDR
  package var nextHop: IPAddress
}

/// A LoadBalancer address for which this node answers.
package struct HeldAddress: Equatable, Sendable {
  package var address: IPAddress
  package var ports: [TransportPort]
}

package struct TransportPort: Equatable, Sendable {
  /// The raw values are the names in nftables.
  package enum Transport: String, Sendable {
    case tcp, udp, sctp
  }

  package var transport: Transport
  package var number: UInt16
}

extension CIDR {
  var lastAddress: IPAddress { IPAddress(address.family, address.number | hostMask) }

  var canonical: CIDR { CIDR(address: network, prefix: prefix) ?? self }

  func covers(_ other: CIDR) -> Bool { prefix <= other.prefix && contains(other.network) }
}
