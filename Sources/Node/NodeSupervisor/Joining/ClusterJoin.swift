package import BootstrapTokens
package import Host
internal import HostNetworking
package import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
package import Logging
internal import MachineIdentity
internal import NodeCredentials
internal import Timing

/// Joins a machine to a cluster: finds the CA by its pin, and exchanges the token for a client certificate.
///
/// The token is sent only to a server that has shown a certificate of a pinned CA.
package struct ClusterJoin: Sendable {
  /// Never empty.
  private let servers: [ServerAddress]
  private let pins: [String]
  private let state: NodeState
  private let logger: Logger

  package init(servers: [ServerAddress], pins: [String], state: NodeState, logger: Logger) {
    precondition(!servers.isEmpty && servers.allSatisfy(\.isSecure))
    self.servers = servers
    self.pins = pins
    self.state = state
    self.logger = logger
  }

  /// A node that has joined this cluster before needs neither the token nor a server. It only notes the servers.
  package func run(token: BootstrapToken?, plan: NodePlan, timeout: Duration) async throws(CommandFailure) {
    let plan = try continuing(plan)
    do {
      if state.hasJoined, state.hasValidCertificate { return try state.storeKubeconfig(servers: servers) }
      guard let token else { throw CommandFailure("--token is needed: get one with `tern token create`") }
      let timeoutMessage =
        "joining did not finish within \(timeout). If the node is waiting for its certificate, check that a "
        + "controller manager runs with --cluster-signing-cert-file and --cluster-signing-key-file."
      try await withTimeout(timeout, throwing: CommandFailure(timeoutMessage)) { try await join(token, plan) }
    } catch let failure as CommandFailure {
      throw failure
    } catch let status as APIStatus where status.code == 401 {
      throw CommandFailure(
        "the API server rejected the token. It may have expired (see `tern token list`), or the server lacks "
          + "--enable-bootstrap-token-auth.")
    } catch {
      throw CommandFailure("cannot join: \(error.explanation)")
    }
  }

  /// A machine that joins again keeps its cluster, its name and its settings.
  private func continuing(_ plan: NodePlan) throws(CommandFailure) -> NodePlan {
    guard state.hasJoined else { return plan }
    guard state.pins.contains(where: pins.contains) else {
      throw CommandFailure(
        "this machine has joined a cluster with another CA. To move it, remove \(state.directory).")
    }
    var plan = plan
    try state.restoreSettings(to: &plan)
    return plan
  }

  private func join(_ token: BootstrapToken, _ plan: NodePlan) async throws {
    var plan = plan
    let name = try MachineIdentity.nodeName(override: plan.nodeName)
    let ca = try await ClusterDiscovery.pinnedCA(servers: servers, pins: pins, logger: logger)
    var config = KubeConfig(
      server: servers[0], more: Array(servers.dropFirst()), trust: .caBundle(.bytes(ca)))
    let info = try await ClusterDiscovery.connect(config) { try await $0.get(ConfigMap.self, Self.infoKey) }
    config.token = .text(token.text)
    let pair = try await ClusterDiscovery.connect(config) {
      try await CertificateOrder.client(nodeName: name).place(with: $0, logger: logger)
    }
    (config.token, config.identity) = (nil, pair.identity)
    let dns = try await ClusterDiscovery.connect(config) { client in
      // A node whose certificate has expired takes its own place again.
      if !state.hasJoined { try await Self.checkIsFree(name, client) }
      return try await Self.dnsAddress(client)
    }
    plan.nodeName = name
    plan.clusterDNS = plan.clusterDNS ?? dns
    plan.clusterCIDR = plan.clusterCIDR ?? info?.data[ClusterInfo.clusterCIDRKey]
    plan.networkMode = plan.networkMode ?? info?.data[ClusterInfo.networkModeKey].flatMap(NetworkMode.init)
    try Directories.create(state.directory)
    try SmallFile.replace(state.caFile, with: ca)
    try pair.store(at: state.certificateFile)
    try state.storeKubeconfig(servers: servers)
    try state.storeSettings(of: plan)
    logger.notice("joined the cluster as \(name)")
  }

  private static let infoKey = ObjectKey(namespace: ClusterInfo.namespace, name: ClusterInfo.name)

  private static func checkIsFree(_ name: String, _ client: KubeClient) async throws {
    let node = try await client.get(Node.self, ObjectKey(namespace: "", name: name))
    guard node?.isReady == true else { return }
    throw CommandFailure(
      "the cluster has a ready node named \(name). Choose another name with --hostname-override, or delete that Node."
    )
  }

  /// The address of the Service kube-dns or, until that exists, the customary tenth address of the range.
  private static func dnsAddress(_ client: KubeClient) async throws -> String? {
    let dns = try await client.get(Service.self, ObjectKey(namespace: "kube-system", name: "kube-dns"))
    if let address = dns.flatMap({ IPAddress($0.spec.clusterIP) }) { return address.text }
    let api = try await client.get(Service.self, ObjectKey(namespace: "default", name: "kubernetes"))
    guard let first = api.flatMap({ IPAddress($0.spec.clusterIP) }), first.number & 0xFF < 0xF0 else {
      return nil
    }
    return IPAddress(first.family, first.number + 9).text
  }
}

extension KubeClient {
  fileprivate func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) async throws(APIStatus)
    -> Object?
  {
    do throws(APIStatus) {
      let path = RequestText.path(Object.resource, namespace: key.namespace, name: key.name)
      return Object(try await raw("GET", path).json())
    } catch  where error.isNotFound {
      return nil
    }
  }
}
