internal import BootstrapTokens
internal import Glibc
package import Host
internal import HostNetworking
package import KubeClient
internal import KubeObject
internal import MachineIdentity
internal import NodeCredentials
internal import PKI

/// The directory in which a node that has joined keeps its credentials and what it has learned of the cluster.
/// The token is not stored.
package struct NodeState: Sendable {
  package let directory: String

  package init(directory: String) { self.directory = directory }

  package var kubeconfigFile: String { directory + "/node.conf" }
  package var caFile: String { directory + "/ca.crt" }
  package var certificateFile: String { directory + "/" + ClientCertificateSource.fileName }
  package var servingFile: String { directory + "/" + NodeCredentials.servingFileName }
  /// It is written last, so it marks a complete join.
  var settingsFile: String { directory + "/node.json" }

  package var hasJoined: Bool { access(settingsFile, F_OK) == 0 }

  var hasValidCertificate: Bool {
    KeyPair.stored(at: certificateFile).map { Timestamp.now().seconds < $0.leaf.notAfter } ?? false
  }

  /// The pins of the CAs that the node trusts.
  var pins: [String] { ((try? Certificate.all(pem: SmallFile.read(caFile))) ?? []).map(ClusterInfo.pin) }

  /// Completes the plan with what was stored. What the plan has already stays.
  package func complete(_ plan: inout NodePlan) throws(CommandFailure) {
    try restoreSettings(to: &plan)
    plan.kubeconfig = kubeconfigFile
    plan.certificateDirectory = plan.certificateDirectory ?? directory
    plan.clientCAFile = plan.clientCAFile ?? caFile
    plan.programPortsFile = directory + "/program-ports"
    plan.wireGuardDirectory = directory + "/wireguard"
    plan.rotatesCertificates = true
    plan.nodeIP = plan.nodeIP ?? addressTowardServers?.text
  }

  /// Throws if the plan has another name than the one under which the machine has joined.
  func restoreSettings(to plan: inout NodePlan) throws(CommandFailure) {
    let settings: JSONValue
    do {
      settings = try JSONValue.parse(SmallFile.read(settingsFile))
    } catch {
      throw CommandFailure("\(settingsFile): \(error). Remove it, and join again.", status: .configuration)
    }
    let joinedName = settings.string(at: "nodeName")
    guard plan.nodeName?.lowercased() ?? joinedName == joinedName else {
      throw CommandFailure(
        "this machine has joined as \(joinedName). For another name, remove \(directory) and join again.",
        status: .configuration)
    }
    plan.nodeName = joinedName
    plan.clusterDNS = plan.clusterDNS ?? settings["clusterDNS"]?.string
    plan.clusterDomain = plan.clusterDomain ?? settings["clusterDomain"]?.string
    plan.clusterCIDR = plan.clusterCIDR ?? settings["clusterCIDR"]?.string
    plan.networkMode = plan.networkMode ?? settings["networkMode"]?.string.flatMap(NetworkMode.init)
    plan.nodeIP = plan.nodeIP ?? settings["nodeIP"]?.string
  }

  /// The API servers can reach the node at the address from which it reaches them.
  private var addressTowardServers: IPAddress? {
    let servers = (try? KubeConfig.load(path: kubeconfigFile))?.servers ?? []
    return servers.lazy.compactMap { MachineIdentity.address(toward: $0.host) }.first { !$0.isLoopback }
  }

  /// Completes the directory of a node whose CA bundle and certificate were put there without a token. What was
  /// stored earlier fills the gaps of the plan. Throws if the machine has joined under another name.
  package func store(_ plan: NodePlan, servers: [ServerAddress]) throws {
    var plan = plan
    if hasJoined { try restoreSettings(to: &plan) }
    try storeKubeconfig(servers: servers)
    try storeSettings(of: plan)
  }

  func storeSettings(of plan: NodePlan) throws {
    var settings: JSONValue = [:]
    let entries = [
      ("nodeName", plan.nodeName), ("nodeIP", plan.nodeIP), ("clusterDNS", plan.clusterDNS),
      ("clusterDomain", plan.clusterDomain), ("clusterCIDR", plan.clusterCIDR),
      ("networkMode", plan.networkMode?.rawValue),
    ]
    for (key, value) in entries { settings[key] = value.map(JSONValue.string) }
    try Self.update(settingsFile, to: settings.pretty(), mode: 0o644)
  }

  func storeKubeconfig(servers: [ServerAddress]) throws {
    let absolute = NodeState(directory: Directories.absolute(directory))
    let config = KubeConfig(
      server: servers[0], more: Array(servers.dropFirst()), trust: .caBundle(.file(absolute.caFile))
    ).authenticating(with: absolute.certificateFile)
    try Self.update(kubeconfigFile, to: config.fileContents(user: "node"), mode: 0o600)
  }

  private static func update(_ file: String, to bytes: [UInt8], mode: UInt32) throws {
    if (try? SmallFile.read(file)) != bytes { try SmallFile.replace(file, with: bytes, mode: mode) }
  }
}
