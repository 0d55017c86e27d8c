internal import BootstrapTokens
package import HostNetworking
internal import KubeAccess
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import MasterJoin
internal import PKI

/// Creates, lists and deletes the tokens with which machines join a cluster.
package struct JoinTokens: Sendable {
  /// What a machine needs to join.
  package struct Invitation: Encodable, Sendable {
    /// The value of `--token`, which has all of `tokens`.
    package let token: String
    package let tokens: [String]
    package let caHash: String
    package let servers: [String]
    /// In RFC 3339. Nil if the token never expires.
    package let expires: String?
    /// `tern node --join`, or for a master the same as `joinCommand`.
    package private(set) var command: String
    /// `sudo tern join`.
    package private(set) var joinCommand: String

    init(
      _ tokens: [String], _ cluster: JoinCommand, _ expiration: Timestamp?, command: String,
      joinCommand: String
    ) {
      token = tokens.joined(separator: ",")
      self.tokens = tokens
      caHash = cluster.pins.joined(separator: ",")
      servers = cluster.servers.map(\.description)
      expires = expiration?.text
      self.command = command
      self.joinCommand = joinCommand
    }

    package mutating func append(flag: String) {
      command += " " + flag
      joinCommand += " " + flag
    }
  }

  /// A token without its secret.
  package struct Listing: Encodable, Sendable {
    package enum Kind: String, Encodable, Sendable {
      case node, master, arbiter
    }

    package let id: String
    package let kind: Kind
    package let expires: String?
    package let expired: Bool
    /// The name of the master that has used it.
    package let usedBy: String?
    package let groups: [String]
    package let description: String
  }

  private let client: KubeClient
  private let config: KubeConfig

  /// `client` is of `config`, whose CA the nodes will trust.
  package init(client: KubeClient, config: KubeConfig) {
    self.client = client
    self.config = config
  }

  /// Also creates the roles, the bindings and cluster-info. Without `servers`, it finds them.
  package func create(
    expiration: Timestamp?, description: String, servers: [ServerAddress]?, clusterCIDR: String?,
    networkMode: NetworkMode? = nil
  ) async throws -> Invitation {
    let command = try await prepare(servers: servers, clusterCIDR: clusterCIDR, networkMode: networkMode)
    let token = try await createNodeToken(expiration: expiration, description: description)
    return Invitation(
      [token], command, expiration, command: command.nodeProcess(token: token),
      joinCommand: command.node(token: token))
  }

  func createNodeToken(expiration: Timestamp?, description: String) async throws -> String {
    var secret = BootstrapTokenSecret(token: .random())
    secret.expiration = expiration
    secret.description = description
    secret.extraGroups = [TernPolicy.joiningGroup]
    while try await !create(secret.secret, .secrets) { secret.token = .random() }
    return secret.token.text
  }

  /// Creates what a joining machine of either kind needs besides its token.
  func prepare(servers: [ServerAddress]?, clusterCIDR: String?, networkMode: NetworkMode? = nil) async throws
    -> JoinCommand
  {
    guard case .caBundle(let material) = config.trust else {
      throw KubeConfigError(
        "the kubeconfig names no certificate authority, which the nodes would have to trust")
    }
    let authorities = try Certificate.all(pem: material.read())
    let found = if let servers { servers } else { try await findServers() }
    for (resource, object) in TernPolicy.joining + TernPolicy.nodeComponents {
      try await create(
        object, GroupVersionResource(group: resource.group, version: "v1", resource: resource.resource))
    }
    let network = [
      ClusterInfo.clusterCIDRKey: clusterCIDR, ClusterInfo.networkModeKey: networkMode?.rawValue,
    ]
    try await publish(authorities, servers: found, network: network.compactMapValues(\.self))
    return JoinCommand(servers: found, pins: authorities.map(ClusterInfo.pin))
  }

  /// Returns whether the API server accepts the token. Its cache may need a moment to learn of a new one.
  package func isAccepted(_ token: String) async throws -> Bool {
    let review: JSONValue = [
      "apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": ["token": .string(token)],
    ]
    for _ in 0..<10 {
      let response = try await client.raw(
        "POST", "/apis/authentication.k8s.io/v1/tokenreviews", body: review.encoded())
      if try response.json().bool(at: "status", "authenticated") { return true }
      try await Task.sleep(for: .milliseconds(100))
    }
    return false
  }

  /// The nodes' tokens, and then the masters'.
  package func list() async throws(APIStatus) -> [Listing] {
    let now = Timestamp.now()
    let nodes = try await secrets(ofType: BootstrapToken.secretType).compactMap(
      BootstrapTokenSecret.init(secret:))
    let masters = try await secrets(ofType: MasterTokenSecret.secretType).compactMap(
      MasterTokenSecret.init(secret:))
    return nodes.map {
      Listing(
        id: $0.token.id, kind: .node, expires: $0.expiration?.text, expired: $0.isExpired(at: now),
        usedBy: nil,
        groups: $0.extraGroups, description: $0.description)
    }
      + masters.map {
        Listing(
          id: $0.id, kind: $0.isForArbiter ? .arbiter : .master, expires: $0.expiration.text,
          expired: $0.isExpired(at: now),
          usedBy: $0.usedBy.isEmpty ? nil : $0.usedBy, groups: [], description: $0.description)
      }
  }

  /// Deletes the token of either kind. Throws 404 if there is none.
  package func delete(id: String) async throws(APIStatus) {
    for name in [BootstrapToken.secretName(id: id), MasterTokenSecret.secretName(id: id)] {
      do throws(APIStatus) {
        _ = try await client.raw(
          "DELETE", RequestText.path(.secrets, namespace: BootstrapToken.namespace, name: name))
        return
      } catch  where error.isNotFound {
        continue
      }
    }
    throw APIStatus(code: 404, reason: "NotFound", message: "token \(id) not found; see `tern token list`")
  }

  private func secrets(ofType type: String) async throws(APIStatus) -> [JSONValue] {
    let response = try await client.raw(
      "GET", RequestText.path(.secrets, namespace: BootstrapToken.namespace),
      query: ListOptions(fieldSelector: "type=" + type).query)
    return try response.json().array(at: "items")
  }

  /// The kubeconfig's servers, which may be a load balancer, and then those that are running.
  private func findServers() async throws(APIStatus) -> [ServerAddress] {
    var servers = config.servers.filter { $0.host != "localhost" && IPAddress($0.host)?.isLoopback != true }
    let path = RequestText.path(Endpoints.resource, namespace: "default")
    let list = try await client.raw(
      "GET", path, query: ListOptions(fieldSelector: "metadata.name=kubernetes").query)
    for subset in try list.json().array(at: "items").flatMap({ Endpoints($0).subsets }) {
      guard let port = subset.ports.first?.port else { continue }
      servers += subset.addresses.map { ServerAddress(host: $0.ip, port: port) }.filter {
        !servers.contains($0)
      }
    }
    return servers.isEmpty ? config.servers : servers
  }

  private func publish(_ authorities: [Certificate], servers: [ServerAddress], network: [String: String])
    async throws
  {
    let bundle = Array(authorities.map(\.pem).joined().utf8)
    let cluster = KubeConfig(
      server: servers[0], more: Array(servers.dropFirst()), trust: .caBundle(.bytes(bundle)))
    var info: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap"]
    info["metadata"] = ["namespace": .string(ClusterInfo.namespace), "name": .string(ClusterInfo.name)]
    let kubeconfig = String(decoding: try cluster.fileContents(user: nil), as: UTF8.self)
    info.set("data", ClusterInfo.kubeconfigKey, to: .string(kubeconfig))
    for (key, value) in network { info.set("data", key, to: .string(value)) }
    guard try await !create(info, .configMaps) else { return }
    _ = try await client.raw(
      "PATCH", RequestText.path(.configMaps, namespace: info.namespace, name: info.name),
      body: info.encoded(),
      contentType: PatchType.merge.rawValue)
  }

  /// Returns false if the object exists already.
  @discardableResult
  func create(_ object: JSONValue, _ resource: GroupVersionResource) async throws(APIStatus) -> Bool {
    do {
      _ = try await client.raw(
        "POST", RequestText.path(resource, namespace: object.namespace), body: object.encoded())
      return true
    } catch {
      guard error.isAlreadyExists else { throw error }
      return false
    }
  }
}
