internal import BootstrapTokens
internal import KubeClient
internal import KubeObject
internal import PKI

/// How the list of API servers gets from the cluster's settings, through cluster-info, to the nodes.
enum ServerLists {
  private static let maxServers = 64

  /// Returns the HTTPS servers that cluster-info names.
  static func servers(in info: JSONValue) -> [ServerAddress] {
    let kubeconfig = try? YAML.parse(Array(info.string(at: "data", ClusterInfo.kubeconfigKey).utf8))
    guard let cluster = kubeconfig?["clusters"]?.array?.first?["cluster"] else { return [] }
    let more = cluster.array(at: "extensions").filter { $0.string(at: "name") == "tern/servers" }
      .flatMap { $0.array(at: "extension", "servers") }.compactMap(\.string)
    return ([cluster.string(at: "server")] + more).prefix(maxServers).compactMap { ServerAddress(url: $0) }
      .filter(\.isSecure)
  }

  /// Returns cluster-info with these servers, or nil if it has them or names no CA.
  static func publishing(_ servers: [ServerAddress], in info: JSONValue) throws -> JSONValue? {
    let authorities = ClusterInfo.certificates(in: info)
    guard let first = servers.first, !authorities.isEmpty, self.servers(in: info) != servers else {
      return nil
    }
    let bundle = Array(authorities.map(\.pem).joined().utf8)
    let cluster = KubeConfig(
      server: first, more: Array(servers.dropFirst()), trust: .caBundle(.bytes(bundle)))
    var info = info
    let text = String(decoding: try cluster.fileContents(user: nil), as: UTF8.self)
    info.set("data", ClusterInfo.kubeconfigKey, to: .string(text))
    return info
  }

  /// What a node's kubeconfig is to list. Host names stay, since only the node's owner knows what they stand for.
  static func following(_ published: [ServerAddress], from present: [ServerAddress]) -> [ServerAddress] {
    guard !published.isEmpty else { return present }
    return present.filter { IPAddress($0.host) == nil && !published.contains($0) } + published
  }
}
