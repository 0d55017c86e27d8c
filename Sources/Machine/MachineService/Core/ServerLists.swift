internal import BootstrapTokens
internal import KubeClient
internal import KubeObject
internal import PKI

/// How the list of API servers gets from the cluster's settings, through cluster-info, to the nodes.
enum ServerLists {
  private static let maxServers = 64
  /// The annotation with the servers of drained masters. They stay in the list, because the cluster may be recovered on
  /// one of them, and masters of 0.3.0 would put them back.
  private static let drainedKey = "tern.dev/drained-servers"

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

  /// Returns cluster-info with these servers marked as drained, or nil if just they are.
  static func marking(drained servers: [ServerAddress], in info: JSONValue) -> JSONValue? {
    let text = servers.map(\.description).joined(separator: ",")
    guard info.string(at: "metadata", "annotations", drainedKey) != text else { return nil }
    var info = info
    info.set("metadata", "annotations", drainedKey, to: .string(text))
    return info
  }

  /// Returns those of the servers that cluster-info does not mark as drained.
  static func serving(_ servers: [ServerAddress], in info: JSONValue) -> [ServerAddress] {
    let drained = info.string(at: "metadata", "annotations", drainedKey).split(separator: ",")
    return servers.filter { server in !drained.contains { $0 == server.description } }
  }

  /// What a node's kubeconfig is to list. Host names stay, since only the node's owner knows what they stand for.
  static func following(_ published: [ServerAddress], from present: [ServerAddress]) -> [ServerAddress] {
    guard !published.isEmpty else { return present }
    return present.filter { IPAddress($0.host) == nil && !published.contains($0) } + published
  }

  /// A node's components read its kubeconfig when they start. They are restarted only if they could otherwise not
  /// outlast the loss of one server.
  static func needsRestart(running: [ServerAddress], current: [ServerAddress]) -> Bool {
    Set(running).intersection(current).count < min(2, Set(current).count)
  }
}
