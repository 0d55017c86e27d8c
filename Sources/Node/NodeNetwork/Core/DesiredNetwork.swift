internal import HostNetworking
package import KubeObject
internal import WireGuard

/// What the API says that this node's network should be.
package struct DesiredNetwork: Equatable, Sendable {
  package var nodeAddresses: [IPAddress] = []
  package var podRanges: [CIDR] = []
  /// Pod traffic to these ranges keeps its source address. If there are none, those with a route count.
  package var clusterRanges: [CIDR] = []
  /// Those of older nodes come first. Each next hop is the address of a node.
  package var routes: [PodRoute] = []
  package var heldAddresses: [HeldAddress] = []
  /// No two have the same host address and port.
  var portMappings: [PortMapping] = []
  var mode = NetworkMode.auto
  var vxlanPort = Overlay.port
  /// The addresses to which other nodes send the packets for this node's pods.
  var nextHops: [IPAddress] = []
  /// By the destination of a route, what its node has reported.
  var reports: [CIDR: NetworkReport] = [:]
  /// By the destination of a route, the name of its node.
  var nodeNames: [CIDR: String] = [:]
  /// The destinations whose nodes run a release without the overlay.
  var directOnly: Set<CIDR> = []
  /// Nil if the cluster does not say. The node then keeps its state.
  var encryption: PodEncryption?
  /// Whether any node reports that it encrypts. That decides for a new node, if the cluster does not say.
  var hasEncryptingNode = false
  /// Those of the cluster IPs. Empty until they are known.
  var serviceRanges: [CIDR] = []
  /// By their names, the other nodes that run pods.
  var claims: [String: PeerClaim] = [:]
}

/// The route to a pod range of another node.
package struct PodRoute: Hashable, Sendable {
  package var destination: CIDR
  package var nextHop: IPAddress
  var isTunneled = false
}

/// A LoadBalancer address for which this node answers.
package struct HeldAddress: Equatable, Sendable {
  package var address: IPAddress
  package var ports: [TransportPort]
}

package struct TransportPort: Hashable, Sendable {
  /// The raw values are the names in nftables.
  package enum Transport: String, Sendable {
    case tcp, udp, sctp
  }

  package var transport: Transport
  package var number: UInt16
}

extension TransportPort {
  /// Fails unless these are a protocol and a port of the API.
  init?(_ transport: String, _ number: Int) {
    guard let transport = Transport(rawValue: transport.lowercased()), let number = UInt16(exactly: number),
      number > 0
    else { return nil }
    self.init(transport: transport, number: number)
  }
}

extension CIDR {
  var lastAddress: IPAddress { IPAddress(address.family, address.number | hostMask) }

  var canonical: CIDR { CIDR(address: network, prefix: prefix) ?? self }

  func covers(_ other: CIDR) -> Bool { prefix <= other.prefix && contains(other.network) }

  func overlaps(_ other: CIDR) -> Bool { covers(other) || other.covers(self) }
}
