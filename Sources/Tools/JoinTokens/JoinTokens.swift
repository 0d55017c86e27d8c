internal import BootstrapTokens
internal import KubeAccess
package import KubeClient
package import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import PKI

/// Creates, lists and deletes the tokens with which machines join a cluster.
package struct JoinTokens: Sendable {
  /// What a machine needs to join.
  package struct Invitation: Encodable, Sendable {
    package let token: String
    package let caHash: String
    package let servers: [String]
    /// In RFC 3339. Nil if the token never expires.
    package let expires: String?
    package let command: String
  }

  /// A token without its secret.
  package struct Listing: Encodable, Sendable {
    package let id: String
    package let expires: String?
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
    expiration: Timestamp?, description: String, servers: [ServerAddress]?, clusterCIDR: String?
  ) async throws -> Invitation {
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
    try await publish(authorities, servers: found, clusterCIDR: clusterCIDR)
    var secret = BootstrapTokenSecret(token: .random())
    secret.expiration = expiration
    secret.description = description
    secret.extraGroups = [TernPolicy.joiningGroup]
    while try await !create(secret.secret, .secrets) { secret.token = .random() }

    let urls = found.map(\.description)
    let pins = authorities.map(ClusterInfo.pin).joined(separator: ",")
    // A shell would take the brackets of an IPv6 address for a pattern.
    let list = urls.joined(separator: ",")
    let word = list.contains("[") ? "'\(list)'" : list
    return Invitation(
      token: secret.token.text, caHash: pins, servers: urls, expires: expiration?.text,
      command: "tern node --join \(word) --token \(secret.token.text) --ca-hash \(pins)")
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

  package func list() async throws(APIStatus) -> [Listing] {
    let response = try await client.raw(
      "GET", RequestText.path(.secrets, namespace: BootstrapToken.namespace),
      query: ListOptions(fieldSelector: "type=" + BootstrapToken.secretType).query)
    return try response.json().array(at: "items").compactMap(BootstrapTokenSecret.init(secret:)).map {
      Listing(
        id: $0.token.id, expires: $0.expiration?.text, groups: $0.extraGroups, description: $0.description)
    }
  }

  package func delete(id: String) async throws(APIStatus) {
    let name = BootstrapToken.secretName(id: id)
    _ = try await client.raw(
      "DELETE", RequestText.path(.secrets, namespace: BootstrapToken.namespace, name: name))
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

  private func publish(_ authorities: [Certificate], servers: [ServerAddress], clusterCIDR: String?)
    async throws
  {
    let bundle = Array(authorities.map(\.pem).joined().utf8)
    let cluster = KubeConfig(
      server: servers[0], more: Array(servers.dropFirst()), trust: .caBundle(.bytes(bundle)))
    var info: JSONValue = ["apiVersion": "v1", "kind": "ConfigMap"]
    info["metadata"] = ["namespace": .string(ClusterInfo.namespace), "name": .string(ClusterInfo.name)]
    let kubeconfig = String(decoding: try cluster.fileContents(user: nil), as: UTF8.self)
    info.set("data", ClusterInfo.kubeconfigKey, to: .string(kubeconfig))
    if let clusterCIDR { info.set("data", ClusterInfo.clusterCIDRKey, to: .string(clusterCIDR)) }
    guard try await !create(info, .configMaps) else { return }
    _ = try await client.raw(
      "PATCH", RequestText.path(.configMaps, namespace: info.namespace, name: info.name),
      body: info.encoded(),
      contentType: PatchType.merge.rawValue)
  }

  /// Returns false if the object exists already.
  @discardableResult
  private func create(_ object: JSONValue, _ resource: GroupVersionResource) async throws(APIStatus) -> Bool {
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
