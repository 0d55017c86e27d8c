internal import HostNetworking
internal import KubeObject
internal import WireGuard

/// The links, addresses and pod routes that the kernel has.
struct HostNetwork: Equatable, Sendable {
  struct Link: Equatable, Sendable {
    var name: String
    var index: Int32
    var mtu: Int
    /// Nil unless the link is Ethernet.
    var hardwareAddress: [UInt8]?
    /// The addresses that are not ours, with the lengths of their networks.
    var networks: [CIDR] = []
    /// The destinations of its routes without a gateway. With DHCPv6, only they tell the link's network.
    var routedNetworks: [CIDR] = []
    var heldAddresses: [IPAddress] = []
    /// The held addresses whose lifetime should start again.
    var dueAddresses: Set<IPAddress> = []

    /// What it reaches without a router, the largest network first.
    var attachedNetworks: [CIDR] {
      let all = networks.filter { $0.hostMask != 0 } + routedNetworks
      // A VPN replaces the default route by its two halves.
      return Set(all.filter { $0.prefix >= 8 && $0.network.isRoutable }.map(\.canonical))
        .sorted { ($1.hostMask, $0.network) < ($0.hostMask, $1.network) }
    }
  }

  /// Marks our routes. No routing daemon has this number in rtnetlink.h.
  static let routeProtocol: UInt8 = 116
  /// Marks our addresses. On a route it lets any ordinary route to the same range stay, and take precedence.
  static let metric = 1116
  /// The kernel removes a held address that is not renewed for this long, so a machine whose node was stopped does not
  /// answer beside the next holder for good. That outlasts a restart, and the time until the Node is not ready.
  static let addressLifetimeSeconds = 65

  var links: [Link] = []
  var routes: [PodRoute] = []
  var tunnels: [IPAddress.Family: TunnelDevice] = [:]
  var encryptedLink = EncryptedLink()
  /// The tunnel that the node has last had, from its disk.
  var savedTunnel: EncryptedTunnel?
  /// The disk has such a record, which cannot be read.
  var hasCorruptTunnel = false
  /// The content of our CNI file, if there is one.
  var cniConfiguration: JSONValue?
  /// The addresses that our CNI network has given to pods.
  var reservedAddresses: [IPAddress] = []

  /// The state that the node is in, or nil if it has no trace of one. The kernel counts before the disk, which may
  /// have been full.
  var encryption: PodEncryption? {
    hasCorruptTunnel || !encryptedLink.blackholes.isEmpty ? .on : savedTunnel?.state
  }

  /// False from a boot until the first pod starts. The bridge keeps the MTU that it began with.
  var hasBridge: Bool { links.contains { $0.name == CNIConfiguration.bridgeName } }

  /// The link on whose network the address is, or else the link of the node's own address.
  func link(for address: IPAddress, nodeAddresses: [IPAddress]) -> Link? {
    let attached = links.filter { $0.networks.contains { $0.contains(address) } }
    return attached.first { $0.hardwareAddress != nil } ?? link(withOneOf: nodeAddresses)
  }

  func link(withOneOf addresses: [IPAddress]) -> Link? {
    for address in addresses {
      if let link = links.first(where: { $0.networks.contains { $0.address == address } }) { return link }
    }
    return nil
  }
}

extension HostNetwork {
  /// Reads the output of `ip -json address show` and of `ip -json route show table all protocol 116`.
  init(addresses: JSONValue, routes: JSONValue) {
    links = (addresses.array ?? []).compactMap(Link.init).filter { !Self.isTunnel($0.name) }
    encryptedLink = EncryptedLink(addresses: addresses, routes: routes)
    self.routes = (routes.array ?? []).compactMap { route in
      guard route["table"] == nil, route["metric"]?.int == Self.metric,
        let nextHop = IPAddress(route.string(at: "gateway"))
      else { return nil }
      let isTunneled = route.string(at: "dev").hasPrefix(Overlay.devicePrefix)
      return Self.destination(of: route).map {
        PodRoute(destination: $0, nextHop: nextHop, isTunneled: isTunneled)
      }
    }
  }

  static func isTunnel(_ link: String) -> Bool {
    link.hasPrefix(Overlay.devicePrefix) || link == PodEncryption.device
  }

  static func destination(of route: JSONValue) -> CIDR? {
    // A route to one address is shown without a length.
    let text = route.string(at: "dst")
    return CIDR(text) ?? IPAddress(text).flatMap { CIDR(address: $0, prefix: $0.family.bits) }
  }
}

extension HostNetwork.Link {
  fileprivate init?(_ json: JSONValue) {
    guard let name = json["ifname"]?.string, let index = json["ifindex"]?.int.flatMap(Int32.init(exactly:)),
      // These would have a meaning in a batch of `ip`.
      !name.contains(where: { "#\"'\\".contains($0) })
    else { return nil }
    let octets = json.string(at: "address").split(separator: ":").compactMap { UInt8($0, radix: 16) }
    let isEthernet = json.string(at: "link_type") == "ether" && octets.count == 6
    self.init(
      name: name, index: index, mtu: json["mtu"]?.int ?? 1500, hardwareAddress: isEthernet ? octets : nil)
    for entry in json.array(at: "addr_info") {
      guard let address = IPAddress(entry.string(at: "local")),
        let network = CIDR(address: address, prefix: entry["prefixlen"]?.int ?? -1)
      else { continue }
      if entry["metric"]?.int == HostNetwork.metric, network.prefix == address.family.bits {
        heldAddresses.append(address)
        // A renewal causes a notice and so another pass, which must not renew again.
        let fresh = (HostNetwork.addressLifetimeSeconds - 5)...HostNetwork.addressLifetimeSeconds
        if !fresh.contains(entry["valid_life_time"]?.int ?? 0) { dueAddresses.insert(address) }
      } else {
        networks.append(network)
      }
    }
  }
}
