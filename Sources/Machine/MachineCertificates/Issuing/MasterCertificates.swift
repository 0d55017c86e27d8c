internal import APICredentials
internal import Certificates
internal import Glibc
internal import Host
internal import HostNetworking
internal import KubeClient
internal import KubeObject
internal import MachineState
internal import NodeCredentials
internal import NodeSupervisor
internal import PKI
internal import StoreCertificates

/// Issues a master's own certificates: those of its member, its API server, its components and its node.
struct MasterCertificates {
  let machine: Machine
  let settings: ClusterSettings
  let user: ServiceUser
  /// In seconds since 1970.
  let now: Int64
  /// `renewsAll` applies to the other certificates too.
  var storeOptions = CertificateIssuer.Options()
  private let lifetime: CertificateLifetime

  init(_ machine: Machine, settings: ClusterSettings, user: ServiceUser, now: Int64) throws {
    let lifetime = try Self.lifetime(settings.certificateLifetime)
    self.machine = machine
    self.settings = settings
    self.user = user
    self.now = now
    self.lifetime = lifetime
    storeOptions.lifetime = lifetime.seconds
    storeOptions.rule = .afterTwoThirds
    // The other masters have the list too, and revocations come back from there.
    storeOptions.createsRevocationList = true
  }

  static func lifetime(_ duration: Duration) throws -> CertificateLifetime {
    guard let lifetime = CertificateLifetime(duration) else {
      throw CommandFailure(
        "the certificate lifetime must be \(CertificateLifetime.rangeText), not "
          + "\(duration.components.seconds) seconds", status: .configuration)
    }
    return lifetime
  }

  private var layout: MachineLayout { machine.layout }
  private var own: ClusterSettings.Master { machine.asMaster }

  /// Excludes the service and other commands, which write the same files.
  func locked<Value>(_ body: () throws -> Value) throws -> Value {
    try DurableFile.createDirectory(layout.nodeDirectory)
    let lock = open(layout.nodeDirectory, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard lock >= 0 else { throw FileError(action: "open", path: layout.nodeDirectory, errno: errno) }
    defer { close(lock) }
    while flock(lock, LOCK_EX) != 0, errno == EINTR {}
    return try body()
  }

  /// Returns warnings. Call it within `locked`.
  func ensure() throws -> [String] {
    guard !machine.isArbiter else { return try user.accessingFiles(ensureArbiter) }
    var credentials = ClusterCredentials(directory: layout.credentials, lifetime: lifetime)
    credentials.renewsAll = storeOptions.renewsAll
    let hasJoined = NodeState(directory: layout.nodeDirectory).hasJoined
    let (warnings, ca, bundle) = try user.accessingFiles {
      let founding = ClusterFounding(layout: layout, member: own.name)
      try founding.begin(isAllowed: settings.masters.first?.name == own.name && !hasJoined)
      let warnings = try ensureStore() + ensureControlPlane(credentials)
      try founding.finish()
      return (warnings, try credentials.issuer(now: now), try SmallFile.read(credentials.caFile))
    }
    guard let ca else {
      throw CommandFailure("\(credentials.caKeyFile) is missing. Copy it from another master.")
    }
    try ensureNode(ca, bundle: bundle)
    return Set(warnings).sorted()
  }

  /// Its node's certificate comes from the cluster, as on any node.
  private func ensureArbiter() throws -> [String] {
    let ca = layout.storeCertificates + "/ca.crt"
    guard access(ca, F_OK) == 0 else {
      throw CommandFailure(
        "\(ca) is missing, and a new one would not fit the cluster. Copy it from a master.",
        status: .configuration)
    }
    return try ensureStore()
  }

  /// An adopted master may get the CA's key only later. Until then its certificates stay as they are.
  private func ensureStore() throws -> [String] {
    do {
      _ = try CertificateIssuer.update(
        layout.storeCertificates, ofMember: own.name, host: own.address.text, cluster: settings.name,
        options: storeOptions, now: now)
      let file = layout.storeCertificates + "/ca.crt"
      let newest = try Certificate.all(pem: SmallFile.read(file)).max { $0.notAfter < $1.notAfter }
      return [newest?.validityProblem(in: file, now: now)].compactMap(\.self)
    } catch {
      let isPresent = { access(layout.storeCertificates + "/" + $0, F_OK) == 0 }
      guard !isPresent("ca.key"), storeOptions.revoking.isEmpty,
        (storeOptions.users + storeOptions.extraHosts).isEmpty,
        [own.name, own.name + "-peer", "client"].allSatisfy({ isPresent($0 + ".crt") })
      else { throw error }
      return [
        "the store's certificates cannot be renewed until the key of their CA has arrived from the master that "
          + "has it. Adopt that master too."
      ]
    }
  }

  /// Those that the API server's certificate must have.
  var apiHosts: [String] {
    ClusterCredentials.standardHosts(serviceIPs: [apiService]) + [own.address.text] + settings.apiHosts
  }

  private func ensureControlPlane(_ credentials: ClusterCredentials) throws -> [String] {
    var warnings = try credentials.ensure(
      server: (settings.endpoint ?? own.apiServer).description, hosts: apiHosts, now: now)
    for (name, user) in ClusterCredentials.components {
      warnings += try credentials.ensureClient(name, user: user, server: own.apiServer.description, now: now)
        .warnings
    }
    return warnings
  }

  private func ensureNode(_ ca: CertificateAuthority, bundle: [UInt8]) throws {
    let state = NodeState(directory: layout.nodeDirectory)
    if try SmallFile.readIfPresent(state.caFile) != bundle {
      try SmallFile.replace(state.caFile, with: bundle)
    }
    let names = AlternativeNames(dns: [own.name], addresses: [own.address.bytes])
    let orders: [(String, CertificateOrder)] = [
      (state.certificateFile, .client(nodeName: own.name)),
      (state.servingFile, .serving(nodeName: own.name, names: names)),
    ]
    let policy = RenewalPolicy(.afterTwoThirds, lifetime: lifetime.seconds, renewsAll: storeOptions.renewsAll)
    for (file, order) in orders {
      var leaf = try StoredLeaf(order.spec, in: LeafFiles(combined: file))
      try leaf.ensure(issuer: LeafIssuer(ca), policy: policy, now: now)
    }
    var plan = NodePlan()
    plan.nodeName = own.name
    plan.nodeIP = own.address.text
    plan.clusterDNS = settings.clusterDNS.text
    plan.clusterCIDR = settings.podNetworks.commaSeparated
    // cluster-info has the same masters, except after a recovery or a restore. It then still names the old ones, and
    // would lead the kubelet of a trial restore into the original cluster.
    let others = settings.masters.filter { $0.name != own.name }
    try state.store(plan, servers: ([own] + others).apiServers)
  }

  /// The address of the Service `kubernetes`.
  private var apiService: IPAddress {
    let network = settings.serviceNetwork.network
    return IPAddress(network.family, network.number | 1)
  }
}
