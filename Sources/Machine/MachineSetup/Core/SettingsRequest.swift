internal import Host
internal import HostNetworking
package import KubeClient
package import KubeObject
package import MachineState
package import WireGuard

/// The flags of `tern settings`, and the settings that they lead to. Nil keeps a setting.
package struct SettingsRequest: Sendable {
  package enum Endpoint: Sendable, Equatable {
    case floating(IPAddress)
    case external(ServerAddress)
    /// Clients use the masters' own addresses.
    case masters
  }

  /// One word of a server's command line or, to remove it, its name.
  package struct Flag: Sendable {
    package var role: MachineConfiguration.Role
    package var word: String

    package var name: String { Self.name(of: word) }

    /// Reads `ROLE:--NAME` or `ROLE:--NAME=VALUE`.
    package init?(_ text: String) {
      let parts = text.split(separator: ":", maxSplits: 1).map(String.init)
      guard parts.count == 2, let role = SharedFlags.roles.first(where: { $0.rawValue == parts[0] }) else {
        return nil
      }
      (self.role, word) = (role, parts[1])
      guard word.hasPrefix("--"), name.count > 2, !name.contains(where: \.isWhitespace),
        word.utf8.count <= 4096,
        !word.utf8.contains(where: { $0 < 0x20 })
      else { return nil }
    }

    static func name(of word: String) -> String { String(word.prefix { $0 != "=" }) }
  }

  package static let maxNames = 64
  static let externalNetwork =
    "--pod-encryption needs Tern's own pod network, and the network mode is external. Encrypt with your plugin instead."
  private static let maxFlags = 256
  /// They wire a master's servers to each other, or must agree with a setting.
  private static let wiring: Set = [
    "--advertise-address", "--bind-address", "--cert-dir", "--certificate-lifetime", "--claim",
    "--cluster-cidr",
    "--cluster-dns", "--control-plane-endpoint", "--election-port", "--etcd-cafile", "--etcd-certfile",
    "--etcd-keyfile", "--etcd-prefix", "--etcd-servers", "--instance-name", "--kubeconfig", "--listen",
    "--load-balancer-pool", "--master", "--master-join-dir", "--secure-port", "--servers", "--servers-file",
    "--service-cluster-ip-range", "--node-load-balancers",
  ]

  package var podsOnMasters: ClusterSettings.PodsOnMasters?
  /// Empty for none.
  package var loadBalancerPool: String?
  package var nodeLoadBalancers: Bool?
  /// On or off.
  package var podEncryption: PodEncryption?
  package var apiNames: [String]?
  package var endpoint: Endpoint?
  package var dropsOldAddress = false
  package var evictionDelay: EvictionDelay?
  package var addedFlags: [Flag] = []
  package var removedFlags: [Flag] = []

  package init() {}

  /// Applies all but the endpoint, the flags and encryption, which need several steps. Throws unless all of the request can work.
  /// `link` is the network of this master's address.
  func begun(on present: ClusterSettings, link: CIDR?) throws(CommandFailure) -> ClusterSettings {
    guard podEncryption != .on || present.networkMode != .external else {
      throw CommandFailure(Self.externalNetwork, status: .usage)
    }
    var settings = present
    settings.podsOnMasters = podsOnMasters ?? settings.podsOnMasters
    if let loadBalancerPool { settings.loadBalancerPool = loadBalancerPool.isEmpty ? nil : loadBalancerPool }
    settings.nodeLoadBalancers = nodeLoadBalancers ?? settings.nodeLoadBalancers
    settings.apiNames = apiNames ?? settings.apiNames
    if dropsOldAddress { settings.changingAddresses = [] }
    let result = switched(prepared(settings, link: link))
    // A cluster that has an overlap from an earlier release can still change its other settings.
    let checksPool = loadBalancerPool != nil || endpoint != nil
    if let problem = endpointProblem(settings, link: link) ?? (checksPool ? result.poolProblem : nil) {
      throw CommandFailure(problem, status: .usage)
    }
    _ = try flags(after: settings.flags)
    return settings
  }

  private func endpointProblem(_ settings: ClusterSettings, link: CIDR?) -> String? {
    guard case .floating(let address) = endpoint, !settings.servedAddresses.contains(address) else {
      return nil
    }
    if let master = settings.masters.first(where: { $0.address == address }) {
      return "--address must be unused, but \(address.text) is the address of \(master.name)"
    }
    if let range = settings.range(containing: address) { return "--address \(address.text) is in \(range)" }
    guard let link, link.contains(address), address != link.network,
      address.isIPv6 || address.number != link.network.number | link.hostMask
    else {
      return
        "--address must be an unused address of the masters' link\(link.map { ", " + $0.text } ?? ""), not "
        + address.text
    }
    let kept = settings.servedAddresses.filter(link.contains)
    guard kept.count > 1 else { return nil }
    return "the masters serve both \(kept[0].text) and \(kept[1].text) already. Add --drop-old-address."
  }

  /// The first step to another endpoint: the masters serve it, and no client is told yet.
  func prepared(_ present: ClusterSettings, link: CIDR?) -> ClusterSettings {
    var settings = present
    switch endpoint {
    case .floating(let address) where !settings.servedAddresses.contains(address):
      // After a move to another subnet, the old address serves nobody.
      let kept = settings.servedAddresses.filter { link?.contains($0) == true }
      if settings.floatingAddress.map(kept.contains) == false { settings.floatingAddress = nil }
      settings.changingAddresses = kept + [address]
    case .external(let server) where !settings.apiHosts.contains(server.host):
      settings.apiNames.append(server.host)
    default: break
    }
    return settings
  }

  /// The second step: clients get the endpoint. An earlier floating address is served until it is dropped.
  func switched(_ prepared: ClusterSettings) -> ClusterSettings {
    var settings = prepared
    let served = settings.servedAddresses
    switch endpoint {
    case nil: return settings
    case .floating(let address): (settings.floatingAddress, settings.externalEndpoint) = (address, nil)
    case .external(let server):
      (settings.floatingAddress, settings.externalEndpoint) = (nil, server)
      settings.apiNames.removeAll { $0 == server.host }
    case .masters: (settings.floatingAddress, settings.externalEndpoint) = (nil, nil)
    }
    settings.changingAddresses = served == [settings.floatingAddress].compactMap(\.self) ? [] : served
    return settings
  }

  /// An added flag takes the place of those of its name.
  func flags(after present: SharedFlags) throws(CommandFailure) -> SharedFlags {
    let setsTolerations = (removedFlags + addedFlags).contains {
      SharedFlags.tolerationNames.contains($0.name)
    }
    var flags = setsTolerations ? present.withoutFormerDefaults : present
    evictionDelay?.apply(to: &flags)
    if let flag = addedFlags.first(where: { Self.wiring.contains($0.name) }) {
      throw CommandFailure(
        "\(flag.name) cannot be shared, because each master derives it from its address or from the settings",
        status: .usage)
    }
    for flag in removedFlags + addedFlags { flags[flag.role].removeAll { Flag.name(of: $0) == flag.name } }
    for flag in addedFlags { flags[flag.role].append(flag.word) }
    if setsTolerations { flags.confirmTolerations() }
    guard SharedFlags.roles.allSatisfy({ flags[$0].count <= Self.maxFlags }) else {
      throw CommandFailure("a role can have at most \(Self.maxFlags) shared flags", status: .usage)
    }
    return flags
  }
}
