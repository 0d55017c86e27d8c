internal import Host
internal import KubeClient
internal import KubeObject
internal import MachineService
internal import MachineState
internal import StoreConfiguration

/// The files with which tern.service does what a machine's separate units do.
struct AdoptionPlan {
  /// With it, API servers store what those without an encryption file do, so each reads what the others write.
  static let noEncryption = """
    apiVersion: apiserver.config.k8s.io/v1
    kind: EncryptionConfiguration
    resources:
    - resources: [secrets]
      providers:
      - identity: {}

    """

  /// The service finds the servers by itself, and has the join's result.
  private static let replaced: Set = ["etcd-servers", "servers", "master", "hostname-override", "floating"]
  /// Certificates, backups and other masters rely on the generated values of these.
  private static let fixed: Set = [
    "config", "name", "cert-dir", "kubeconfig", "state-dir", "advertise-address", "listen", "etcd-cafile",
    "etcd-certfile", "etcd-keyfile", "encryption-provider-config", "service-cluster-ip-range", "cluster-dns",
  ]
  /// And on these defaults.
  private static let defaults: [Role: [String: [String]]] = [
    .master: ["data-dir": ["/var/lib/tern"], "force-new-cluster": []],
    .apiserver: ["secure-port": ["6443"], "etcd-prefix": ["/registry"], "bind-address": ["0.0.0.0", "::"]],
    .node: ["kubeconfig": [], "simulated": [], "cert-dir": []],
  ]
  /// What the owner should know if the service turns it on.
  private static let features: [Role: [String]] = [
    .apiserver: ["kubelet-certificate-authority", "enable-bootstrap-token-auth", "enable-resource-metrics"],
    .controllerManager: ["approve-kubelet-serving-certificates", "enable-local-path-provisioner"],
  ]

  private(set) var configuration: MachineConfiguration
  /// Nil on a node.
  private(set) var settings: ClusterSettings?
  private(set) var storeAdditions = ""
  private(set) var notes: [String] = []
  private var problems: [String] = []
  private var flags: [Role: [Flag]] = [:]
  private let units: SeparateUnits

  /// `stored` are the settings of a master that was adopted earlier. Throws with all that cannot be kept.
  init(_ units: SeparateUnits, stored: ClusterSettings?, floatingAddress: IPAddress?) throws(CommandFailure) {
    self.units = units
    configuration = MachineConfiguration(kind: .node, name: units.name, address: IPAddress(.v4, 0))
    readFlags()
    if let problem = MachineName.problem(of: units.name) { problems.append("the machine's name \(problem)") }
    if let joined = units.joined, joined.name != units.name {
      problems.append("its Node is \(joined.name), but on a master it must have the member's name")
    }
    if units.environments[.master] != nil {
      try planMaster(stored: stored, floatingAddress: floatingAddress)
    } else {
      planNode(floatingAddress: floatingAddress)
    }
    configuration.runtimeEndpoint = flags[.node]?["container-runtime-endpoint"]
    for role in Role.allCases where configuration.kind == .node || settings != nil { keepFlags(of: role) }
    guard problems.isEmpty else { throw Self.refusal(problems) }
  }

  static func refusal(_ problems: [String]) -> CommandFailure {
    CommandFailure(
      "this machine cannot be adopted as it is, and nothing was changed:\n"
        + problems.map { "- " + $0 }.joined(separator: "\n"), status: .configuration)
  }

  private mutating func readFlags() {
    for file in units.overrides {
      problems.append(
        "\(file) changes a unit. Carry over what you need with `systemctl edit tern`, and remove it")
    }
    for role in Role.allCases {
      guard let text = units.environments[role] else { continue }
      let file = role.environmentFile(units.layout)
      let variables = EnvironmentFile(text)?.variables
      let line = variables?[role.flagsVariable] ?? ""
      if variables == nil || line.contains(where: { "\"'\\".contains($0) }) {
        problems.append(
          "\(file) has quotes or backslashes within its flags. Move those flags to machine.yaml later")
      }
      for name in (variables ?? [:]).keys.sorted() where name != role.flagsVariable {
        problems.append("\(file) sets \(name). Set it with `systemctl edit tern`, and remove it there")
      }
      flags[role] = Flag.all(in: line.split(whereSeparator: \.isWhitespace).map(String.init))
    }
  }

  private mutating func planNode(floatingAddress: IPAddress?) {
    for role in Role.allCases where role != .node && flags[role] != nil {
      problems.append("\(role.unit(member: "")) runs without a member, but only a master has that role")
    }
    if floatingAddress != nil { problems.append("--address is for masters") }
    let addresses = flags[.node]?["node-ip"] ?? units.joined?.addresses ?? ""
    guard let address = IPAddress(addresses.prefix { $0 != "," }) else {
      return problems.append(
        "its Node has no address. Put --node-ip into \(Role.node.environmentFile(units.layout))")
    }
    configuration.address = address
    if flags[.node]?["node-ip"] == nil {
      flags[.node, default: []] += Flag.all(in: ["--node-ip=" + addresses])
    }
  }

  private mutating func planMaster(stored: ClusterSettings?, floatingAddress: IPAddress?)
    throws(CommandFailure)
  {
    let file = SeparateUnits.configurationFile(units.layout)
    let old: ClusterConfiguration
    do { old = try .parse(units.storeConfiguration, file: file) } catch { throw Self.refusal(["\(error)"]) }
    let masters = old.members.compactMap { member in
      IPAddress(member.peer.host).map { ClusterSettings.Master(name: member.name, address: $0) }
    }
    guard masters.count == old.members.count, let own = masters.first(where: { $0.name == units.name }) else {
      throw Self.refusal(["\(file): each member's peer must be an IP address"])
    }
    (configuration.kind, configuration.address) = (.master, own.address)
    let found = readSettings(
      ClusterSettings(name: old.name, masters: masters), floatingAddress: floatingAddress)
    if let stored { compare(found, with: stored) }
    settings = stored ?? found
    planStore(old, file: file, settings: found)
    planEncryption()
    for role in [Role.apiserver, .controllerManager] where flags[role] == nil {
      problems.append("\(role.unit(member: "")) does not run, so its flags are unknown. Start it")
    }
    if stored == nil, floatingAddress != nil, flags[.balance] == nil, masters.count > 1 {
      notes.append(
        "admin.conf now names the floating address, which works only when all masters are adopted. Until then, "
          + "give kubectl --server \(own.apiServer).")
    }
    if units.joined == nil { notes.append("The master becomes a node too, so that it reaches pods.") }
  }

  private mutating func readSettings(_ base: ClusterSettings, floatingAddress: IPAddress?) -> ClusterSettings
  {
    var settings = base
    if let balancer = flags[.balance] {
      settings.floatingAddress = balancer["listen"].flatMap { ServerAddress(url: $0) }.flatMap {
        IPAddress($0.host)
      }
      if balancer["floating"] == nil { problems.append("tern-balancer runs without --floating. Stop it") }
    }
    if let floatingAddress, let present = settings.floatingAddress, present != floatingAddress {
      problems.append("the cluster's floating address is \(present.text). Leave --address out")
    }
    settings.floatingAddress = settings.floatingAddress ?? floatingAddress
    let endpoint = flags[.apiserver]?["control-plane-endpoint"].flatMap { ServerAddress(url: $0) }
    if endpoint != settings.endpoint { settings.externalEndpoint = endpoint }
    if let pods = flags[.controllerManager]?["cluster-cidr"].flatMap({ CIDR($0) }),
      flags[.controllerManager]?["allocate-node-cidrs"] == "true"
    {
      settings.podNetwork = pods
    } else {
      problems.append(
        "tern-controller-manager must have --allocate-node-cidrs, and one range as --cluster-cidr")
    }
    // Two ranges are then refused, since the generated flag differs.
    let services = flags[.apiserver]?["service-cluster-ip-range"].flatMap { CIDR($0) }
    settings.serviceNetwork = services ?? settings.serviceNetwork
    settings.loadBalancerPool = flags[.cloudControllerManager]?["load-balancer-pool"]
    settings.podsOnMasters = units.joined == nil ? .never : .always
    return settings
  }

  private mutating func compare(_ found: ClusterSettings, with stored: ClusterSettings) {
    let aspects = [
      ("cluster name", found.name == stored.name), ("members", Set(found.masters) == Set(stored.masters)),
      ("pod network", found.podNetwork == stored.podNetwork),
      ("Service network", found.serviceNetwork == stored.serviceNetwork),
      ("floating address", found.floatingAddress == nil || found.floatingAddress == stored.floatingAddress),
    ]
    for (aspect, isSame) in aspects where !isSame {
      problems.append("the master that was adopted first has set another value for the \(aspect)")
    }
  }

  private mutating func planStore(_ old: ClusterConfiguration, file: String, settings: ClusterSettings) {
    let target = units.layout.storeAdditionsFile
    do {
      let additions = GeneratedConfiguration.additions(in: try .init(parsing: units.storeConfiguration))
      storeAdditions = additions.text
      if let present = units.storeAdditions, (try? ConfigurationTable(parsing: present)) != additions {
        problems.append("\(target) exists, and would be replaced. Remove it")
      }
      let text = GeneratedConfiguration.store(settings, layout: units.layout, additions: additions)
      problems += try StoreAdditions.differences(from: old, to: .parse(text)).map { "\(file): \($0)" }
    } catch {
      problems.append("\(file): its further keys do not fit the generated ones: \(error)")
    }
    if !storeAdditions.isEmpty { notes.append("The further keys of \(file) go into \(target).") }
  }

  private mutating func planEncryption() {
    guard flags[.apiserver]?["encryption-provider-config"] == nil else { return }
    if let present = units.encryption, present != Self.noEncryption {
      problems.append(
        "\(units.layout.encryptionFile) is not in use, but tern.service would use it. Remove it")
    }
    notes.append("Secrets stay unencrypted at rest. docs/secure/encryption.md says how to change that.")
  }

  private mutating func keepFlags(of role: Role) {
    guard let present = flags[role], role == .node || settings != nil else { return }
    let generated = Flag.all(
      in: GeneratedConfiguration.flags(of: role, configuration, settings: settings, layout: units.layout))
    let file = role.environmentFile(units.layout)
    var kept: [String] = []
    for flag in present where !Self.replaced.contains(flag.name) {
      let wanted = generated[flag.name]
      // An earlier, other value of this flag is kept, and so must the one that overrides it.
      guard present.contains(where: { $0.name == flag.name && $0.value != wanted }) else { continue }
      let allowed =
        Self.defaults[role]?[flag.name] ?? (Self.fixed.contains(flag.name) ? wanted.map { [$0] } : nil)
      if let allowed, !allowed.contains(flag.value) {
        problems.append(
          "\(file): --\(flag.name) "
            + (allowed.first.map { "must be \($0), not \(flag.value)" } ?? "cannot be kept"))
      }
      kept += flag.words
    }
    if !kept.isEmpty { configuration.arguments[role] = kept }
    let added = Self.features[role, default: []].filter { present[$0] == nil }.map { "--" + $0 }
    if !added.isEmpty { notes.append("`tern \(role.rawValue)` also gets \(added.joined(separator: ", ")).") }
  }
}
