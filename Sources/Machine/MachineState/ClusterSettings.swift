internal import ComponentConfig
package import Host
package import HostNetworking
package import KubeClient
package import KubeObject
package import WireGuard

/// What all masters of a cluster share, apart from keys. The store has it as JSON, and each master a copy.
package struct ClusterSettings: Sendable, Equatable {
  /// A machine with a member of the store.
  package struct Master: Sendable, Hashable {
    package var name: String
    package var address: IPAddress
    /// It runs nothing but the member.
    package var isArbiter: Bool

    package init(name: String, address: IPAddress, isArbiter: Bool = false) {
      self.name = name
      self.address = address
      self.isArbiter = isArbiter
    }

    /// Nothing listens there on an arbiter.
    package var apiServer: ServerAddress {
      ServerAddress(host: address.text, port: MachineLayout.apiServerPort)
    }
  }

  package enum PodsOnMasters: String, Sendable, CaseIterable {
    /// Until a machine has joined as a node.
    case auto
    case always
    case never
  }

  /// The `cluster` of the store's configuration.
  package var name: String
  /// In the order in which they have joined, the arbiter among them. Never empty.
  package var masters: [Master] { didSet { limitDrains() } }
  /// By name, the masters that are to stop `DrainState.stoppedRoles`, or have done so.
  ///
  /// Invariant: they are fewer than a quorum. So while a store without an arbiter works, a master that serves the API
  /// is up.
  package private(set) var drains: [String: DrainState] = [:]
  /// The address that moves among the masters.
  package var floatingAddress: IPAddress?
  /// A load balancer that someone else runs in front of the API servers.
  package var externalEndpoint: ServerAddress?
  package var podNetwork = CIDR("10.244.0.0/16")!
  package var serviceNetwork = CIDR("10.96.0.0/12")!
  /// In a dual-stack cluster, the ranges of the other family. The API servers use the family of the first two.
  package var secondaryPodNetwork: CIDR?
  package var secondaryServiceNetwork: CIDR?
  package var networkMode = NetworkMode.auto
  package var podEncryption = PodEncryption.off
  /// The value of `--load-balancer-pool`.
  package var loadBalancerPool: String?
  /// Whether Services get the nodes' own addresses while there is no pool. `tern init` turns it on.
  package var nodeLoadBalancers = false
  package var podsOnMasters = PodsOnMasters.auto
  /// Of all certificates but the CAs'.
  package var certificateLifetime = Duration.seconds(365 * 86400)
  /// While the floating address changes: the addresses that are served, the older one first. See `servedAddresses`.
  package var changingAddresses: [IPAddress] = []
  /// Further host names and addresses in the API's certificate.
  package var apiNames: [String] = []
  package var flags = SharedFlags()
  package var rollout: FlagRollout?
  /// Grows with each recovery or restore, by which the masters of before learn of it. It is 0 before the first.
  package var recovery = 0
  /// The values of `recovery` whose masters `tern recover` has given up. A restore has none, since it may be a trial.
  package var predecessors: [Int] = []
  /// The fields of a later release, which an update by this one must keep.
  private var unknownFields: JSONValue = [:]

  package init(name: String, masters: [Master]) {
    self.name = name
    self.masters = masters
  }

  package var podNetworks: [CIDR] { [podNetwork, secondaryPodNetwork].compactMap(\.self) }
  package var serviceNetworks: [CIDR] { [serviceNetwork, secondaryServiceNetwork].compactMap(\.self) }
  /// Nil for the default, which no flag or file names, so that earlier releases can read them all.
  package var chosenNetworkMode: NetworkMode? { networkMode == .auto ? nil : networkMode }

  /// The one address of the API, if the cluster has one.
  package var endpoint: ServerAddress? {
    externalEndpoint ?? floatingAddress.map { ServerAddress(host: $0.text, port: MachineLayout.floatingPort) }
  }

  /// The floating addresses that the balancers serve: at most two, of which only `floatingAddress` is published.
  package var servedAddresses: [IPAddress] {
    guard !changingAddresses.isEmpty, floatingAddress.map(changingAddresses.contains) ?? true else {
      return [floatingAddress].compactMap(\.self)
    }
    return Array(changingAddresses.prefix(2))
  }

  /// The hosts, apart from the masters, by which clients reach the API.
  package var apiHosts: [String] {
    servedAddresses.map(\.text) + [externalEndpoint?.host].compactMap(\.self) + apiNames
  }

  /// The address of the DNS Service: the tenth of `serviceNetwork`, as with kubeadm.
  package var clusterDNS: IPAddress {
    IPAddress(serviceNetwork.address.family, serviceNetwork.network.number | (10 & serviceNetwork.hostMask))
  }

  /// What a client that takes several servers is given.
  package var apiServers: [ServerAddress] { [endpoint].compactMap(\.self) + masters.apiServers }

  /// The masters that run the control plane.
  package var controlPlane: [Master] { masters.filter { !$0.isArbiter } }
  package var arbiter: Master? { masters.first(where: \.isArbiter) }

  /// Returns all masters, beginning with the one of that name.
  package func masters(preferring name: String) -> [Master] {
    masters.filter { $0.name == name } + masters.filter { $0.name != name }
  }

  /// Returns the settings in which the master of that name, if they list it, has that address.
  package func moving(_ master: Master) -> ClusterSettings {
    var moved = master
    moved.isArbiter = arbiter?.name == master.name
    return correcting(moved)
  }

  /// Returns the settings in which the entry of that name, if they have one, is what the machine says of itself.
  package func correcting(_ own: Master) -> ClusterSettings {
    var settings = self
    settings.masters = masters.map { $0.name == own.name ? own : $0 }
    return settings
  }

  package var quorum: Int { masters.count / 2 + 1 }

  /// Does nothing if too many masters are drained already.
  package mutating func beginDrain(of name: String) {
    guard drains[name] == nil, drains.count + 1 < quorum else { return }
    drains[name] = .draining
    limitDrains()
  }

  package mutating func confirmDrain(of name: String) {
    if drains[name] != nil { drains[name] = .drained }
  }

  package mutating func endDrain(of name: String) { drains[name] = nil }

  private mutating func limitDrains() {
    let names: [String] = masters.map(\.name).filter { drains[$0] != nil }
    let kept = Set(names.prefix(quorum - 1))
    drains = drains.filter { kept.contains($0.key) }
  }

  /// Reads the master's copy.
  package static func load(_ layout: MachineLayout) throws(CommandFailure) -> ClusterSettings {
    do {
      return try parse(SmallFile.read(layout.settingsFile, limit: 1 << 20))
    } catch let error as FileError {
      throw CommandFailure("\(error)", status: .unreadable)
    } catch {
      throw CommandFailure("\(layout.settingsFile): \(error)", status: .configuration)
    }
  }

  package static func parse(_ bytes: [UInt8]) throws -> ClusterSettings {
    let root = try ConfigurationField(file: bytes)
    var settings = ClusterSettings(
      name: try root["name"].required(root["name"].string()),
      masters: try root["masters"].elements().map {
        Master(
          name: try $0["name"].machineName(), address: try $0["address"].required($0["address"].ipAddress()))
      })
    guard !settings.masters.isEmpty else { throw root["masters"].failure("is required") }
    let arbiter = try root["arbiter"].string()
    for index in settings.masters.indices {
      settings.masters[index].isArbiter = settings.masters[index].name == arbiter
    }
    guard !settings.controlPlane.isEmpty else { throw root["arbiter"].failure("cannot be the only master") }
    settings.floatingAddress = try root["floatingAddress"].ipAddress()
    settings.externalEndpoint = try root["externalEndpoint"].parsed("a URL") { ServerAddress(url: $0) }
    settings.podNetwork = try root["podNetwork"].required(root["podNetwork"].cidr())
    settings.serviceNetwork = try root["serviceNetwork"].required(root["serviceNetwork"].cidr())
    settings.secondaryPodNetwork = try root["secondaryPodNetwork"].cidr()
    settings.secondaryServiceNetwork = try root["secondaryServiceNetwork"].cidr()
    settings.networkMode =
      try root["networkMode"].parsed("auto, vxlan or external", NetworkMode.init) ?? .auto
    settings.podEncryption =
      try root["podEncryption"].parsed("off, preparing or on", PodEncryption.init(rawValue:)) ?? .off
    settings.loadBalancerPool = try root["loadBalancerPool"].string()
    settings.nodeLoadBalancers = try root["nodeLoadBalancers"].bool() ?? false
    settings.podsOnMasters =
      try root["podsOnMasters"].parsed("auto, always or never", PodsOnMasters.init) ?? .auto
    settings.certificateLifetime = try root["certificateLifetime"].duration() ?? settings.certificateLifetime
    settings.changingAddresses = try root["changingAddresses"].elements().map {
      try $0.required($0.ipAddress())
    }
    settings.apiNames = try root["apiNames"].strings()
    settings.flags = try SharedFlags(root["flags"])
    settings.rollout = try FlagRollout(root["rollout"])
    settings.recovery = try root["recovery"].integer(in: 0...(1 << 52)) ?? 0
    settings.predecessors = try root["predecessors"].elements().map {
      try $0.required($0.integer(in: 0...(1 << 52)))
    }
    for (name, state) in try root["drains"].members() {
      settings.drains[name] = try state.parsed("draining or drained") { DrainState(rawValue: $0) }
    }
    settings.limitDrains()
    let known = settings.fields
    for (key, field) in try root.members() where !known.contains(where: { $0.key == key }) {
      settings.unknownFields[key] = field.value
    }
    return settings
  }

  package func encoded() -> [UInt8] {
    var root = unknownFields
    for (key, value) in fields { root[key] = value }
    return root.pretty()
  }

  private var fields: [(key: String, value: JSONValue?)] {
    let masters = masters.map {
      ["name": .string($0.name), "address": .string($0.address.text)] as JSONValue
    }
    return [
      ("name", .string(name)), ("masters", .array(masters)),
      // An earlier release keeps a field of this level that it does not know, but would drop one of a master.
      ("arbiter", arbiter.map { .string($0.name) }),
      ("floatingAddress", floatingAddress.map { .string($0.text) }),
      ("externalEndpoint", externalEndpoint.map { .string($0.description) }),
      ("podNetwork", .string(podNetwork.text)), ("serviceNetwork", .string(serviceNetwork.text)),
      ("secondaryPodNetwork", secondaryPodNetwork.map { .string($0.text) }),
      ("secondaryServiceNetwork", secondaryServiceNetwork.map { .string($0.text) }),
      ("networkMode", chosenNetworkMode.map { .string($0.rawValue) }),
      ("podEncryption", podEncryption == .off ? nil : .string(podEncryption.rawValue)),
      ("loadBalancerPool", loadBalancerPool.map(JSONValue.string)),
      ("nodeLoadBalancers", nodeLoadBalancers ? .bool(true) : nil),
      ("recovery", recovery == 0 ? nil : .integer(Int64(recovery))),
      ("predecessors", predecessors.isEmpty ? nil : .array(predecessors.map { .integer(Int64($0)) })),
      ("podsOnMasters", .string(podsOnMasters.rawValue)),
      ("certificateLifetime", .string("\(certificateLifetime.components.seconds)s")),
      ("changingAddresses", Self.list(changingAddresses.map(\.text))), ("apiNames", Self.list(apiNames)),
      ("flags", flags.json), ("rollout", rollout?.json), ("drains", drainsJSON),
    ]
  }

  private var drainsJSON: JSONValue? {
    var json: JSONValue = [:]
    for (name, state) in drains.sorted(by: { $0.key < $1.key }) { json[name] = .string(state.rawValue) }
    return drains.isEmpty ? nil : json
  }

  private static func list(_ texts: [String]) -> JSONValue? {
    texts.isEmpty ? nil : .array(texts.map(JSONValue.string))
  }
}

extension [ClusterSettings.Master] {
  package var apiServers: [ServerAddress] { filter { !$0.isArbiter }.map(\.apiServer) }
}
