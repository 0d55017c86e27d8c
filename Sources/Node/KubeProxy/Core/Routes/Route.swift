internal import KubeObject
internal import NFTables
internal import Primitives

/// The address and port of an endpoint.
struct Destination: Hashable, Comparable, Sendable, CustomStringConvertible {
  var address: IPAddress
  var port: UInt16

  var description: String { HostText.joined(address.text, port: port) }

  static func < (one: Self, other: Self) -> Bool { (one.address, one.port) < (other.address, other.port) }
}

/// Where clients reach a port of a Service.
struct Frontend: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// A node port has the unspecified address of its family.
  var address: IPAddress
  var transport: TransportProtocol
  var port: UInt16

  var isNodePort: Bool { address.isUnspecified }
  var description: String { "\(Destination(address: address, port: port))/\(transport.name)" }

  /// The node port with the same family, protocol and port.
  var asNodePort: Frontend {
    Frontend(address: IPAddress(address.family, 0), transport: transport, port: port)
  }

  static func < (one: Self, other: Self) -> Bool {
    (one.address, one.transport.rawValue, one.port) < (other.address, other.transport.rawValue, other.port)
  }
}

/// What this node does with a new connection to a frontend. All lists are sorted, and have no duplicates.
struct Route: Equatable, Sendable {
  enum Kind: Equatable, Sendable {
    case clusterIP
    /// A node port, an external IP or a load balancer's address, with the traffic policy `Cluster`.
    case external
    /// The same with the policy `Local`. It does not bind pods and the node itself, which get these endpoints.
    case externalLocal(inside: [Destination])
  }

  struct Affinity: Equatable, Sendable {
    /// Names the port of the Service, so that all of its frontends send a client to the same endpoint.
    var servicePort: String
    var timeoutSeconds: Int
  }

  var kind: Kind
  var endpoints: [Destination]
  /// Whether any node has an endpoint. If one has, a connection that cannot be served here is dropped, so that a
  /// load balancer can take the client's next attempt elsewhere. Otherwise it is refused.
  var hasEndpointsAnywhere: Bool
  var affinity: Affinity?
  /// Empty if every client is allowed.
  var sourceRanges: [CIDR] = []
  /// The addresses of the endpoints that may be on this node, and so may be sent their own connections.
  var hairpinAddresses: [IPAddress] = []
  /// The endpoints to which an existing flow may go on. Traffic policies only place new flows.
  var servingEndpoints: [Destination] = []
  /// False if the cluster has not given the frontend to this Service, as with an external IP.
  var isAllocated = true
  /// The address is the node's own, and a program that listens on the port comes first.
  var yieldsToPrograms = false
  /// The Service's namespace, whose share its connections take in user space.
  var namespace = ""
  /// The Service has opted out of the resets for lost nodes.
  var keepsConnections = false
}

struct RouteChange: Equatable, Sendable {
  var frontend: Frontend
  var old: Route?
  var new: Route?
}
