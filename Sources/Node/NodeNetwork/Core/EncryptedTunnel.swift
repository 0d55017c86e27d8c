internal import HostNetworking
internal import KubeObject
internal import WireGuard

/// What a node's WireGuard tunnel should be. The node keeps it on its disk, so that neither a boot nor the end of
/// wireguard-go needs an API server to be mended. It has no secret.
struct EncryptedTunnel: Equatable, Sendable {
  struct Peer: Equatable, Sendable {
    var name: String
    var key: String
    var ranges: [CIDR]
    /// Where it may be reachable, the likeliest first.
    var endpoints: [TunnelEndpoint]
    /// Where it last had a session. Nothing else leads to a node behind NAT, until that sends again.
    var lastEndpoint: TunnelEndpoint?
  }

  /// False while the cluster prepares: the device has its peers, but no route leads to it.
  var isEnforced: Bool
  var podRanges: [CIDR]
  /// All addresses of pods.
  var guardedRanges: [CIDR]
  /// Nil while no link has an address of the Node.
  var mtu: Int?
  var peers: [Peer] = []
  /// Those of `ServiceGuard`.
  var serviceRanges: [CIDR] = []

  var state: PodEncryption { isEnforced ? .on : .preparing }
  /// As with VXLAN, the node has the first address of each range, which the host-local plugin gives to no pod.
  var addresses: [IPAddress] { isEnforced ? podRanges.map(\.network) : [] }
  var routes: [CIDR] { isEnforced ? peers.flatMap(\.ranges) : [] }

  /// The bytes of the outer IPv4 or IPv6 header, of UDP's, and of WireGuard's header and tag.
  static let overheads = (v4: 60, v6: 80)
}

/// What a Node says about its end of the tunnel.
struct PeerClaim: Equatable, Sendable {
  /// Nil unless it is proven.
  var key: String?
  var externalAddresses: [IPAddress] = []
  /// The value of `EncryptionReport.endpointAnnotation`.
  var endpoint: String?
}

extension EncryptedTunnel {
  /// `routes` are those of `desired` that the host can have. Also returns the names of the nodes that have no key.
  static func make(
    isEnforced: Bool, for routes: [PodRoute], of desired: DesiredNetwork, on host: HostNetwork,
    problems: inout [String]
  ) -> (EncryptedTunnel, keyless: [String]) {
    // To guard a range with the node's own address would cut the machine off.
    let wide = desired.clusterRanges.filter { range in !desired.nodeAddresses.contains(where: range.contains)
    }
    let narrow = (desired.podRanges + routes.map(\.destination)).filter { range in
      !wide.contains { $0.covers(range) }
    }
    let overhead = desired.nodeAddresses.contains(where: \.isIPv6) ? overheads.v6 : overheads.v4
    // Below 1,280 bytes the kernel takes IPv6 from the device. The outer packets are fragmented instead.
    let minimum = desired.podRanges.contains(where: \.address.isIPv6) ? 1280 : 576
    var tunnel = EncryptedTunnel(
      isEnforced: isEnforced, podRanges: desired.podRanges, guardedRanges: wide + narrow,
      mtu: host.link(withOneOf: desired.nodeAddresses).map { max($0.mtu - overhead, minimum) })
    let services =
      desired.serviceRanges.isEmpty ? host.savedTunnel?.serviceRanges ?? [] : desired.serviceRanges
    let machines = desired.nodeAddresses + routes.map(\.nextHop)
    tunnel.serviceRanges = services.filter { range in !machines.contains(where: range.contains) }
    var (keyless, keys) = ([String](), Set<String>())
    let byNode = Dictionary(grouping: routes) { desired.nodeNames[$0.destination] ?? "" }
    for (name, routes) in byNode.sorted(by: { $0.key < $1.key }) {
      guard let claim = desired.claims[name] else { continue }
      // Only a node that has given its private key away can share it.
      guard let key = claim.key, keys.insert(key).inserted else {
        keyless.append(name)
        continue
      }
      let chosen = claim.endpoint.flatMap { TunnelEndpoint($0) }
      if claim.endpoint != nil, chosen == nil {
        problems.append(
          "the annotation \(EncryptionReport.endpointAnnotation) of node \(name) is not ADDRESS:PORT")
      }
      var endpoints: [TunnelEndpoint] = []
      let addresses = routes.map(\.nextHop) + claim.externalAddresses
      for endpoint in [chosen].compactMap(\.self) + addresses.map({ TunnelEndpoint($0) })
      where !endpoints.contains(endpoint) && tunnel.canReach(endpoint.address, from: desired.nodeAddresses) {
        endpoints.append(endpoint)
      }
      tunnel.peers.append(Peer(name: name, key: key, ranges: routes.map(\.destination), endpoints: endpoints))
    }
    return (tunnel, keyless)
  }

  /// Nodes behind one NAT share their external address.
  private func canReach(_ address: IPAddress, from own: [IPAddress]) -> Bool {
    address.isRoutable && !own.contains(address) && own.contains { $0.family == address.family }
      && !guardedRanges.contains { $0.contains(address) }
  }
}

extension EncryptedTunnel {
  init?(_ json: JSONValue) {
    func ranges(_ json: JSONValue, _ key: String) -> [CIDR] { json.strings(at: key).compactMap { CIDR($0) } }
    guard let state = PodEncryption(rawValue: json.string(at: "state")), state != .off else { return nil }
    self.init(
      isEnforced: state == .on, podRanges: ranges(json, "podRanges"),
      guardedRanges: ranges(json, "guardedRanges"), mtu: json["mtu"]?.int)
    serviceRanges = ranges(json, "serviceRanges")
    peers = json.array(at: "peers").map {
      Peer(
        name: $0.string(at: "name"), key: $0.string(at: "key"), ranges: ranges($0, "ranges"),
        endpoints: $0.strings(at: "endpoints").compactMap { TunnelEndpoint($0) },
        lastEndpoint: TunnelEndpoint($0.string(at: "lastEndpoint")))
    }
  }

  var json: JSONValue {
    func list(_ texts: [String]) -> JSONValue { .array(texts.map(JSONValue.string)) }
    let peers = peers.map { peer -> JSONValue in
      [
        "name": .string(peer.name), "key": .string(peer.key), "ranges": list(peer.ranges.map(\.text)),
        "endpoints": list(peer.endpoints.map(\.text)), "lastEndpoint": .string(peer.lastEndpoint?.text ?? ""),
      ]
    }
    return [
      "state": .string(state.rawValue), "podRanges": list(podRanges.map(\.text)),
      "guardedRanges": list(guardedRanges.map(\.text)), "mtu": mtu.map { .integer(Int64($0)) } ?? .null,
      "serviceRanges": list(serviceRanges.map(\.text)), "peers": .array(peers),
    ]
  }
}
