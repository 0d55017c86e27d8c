internal import KubeClient
internal import Primitives
internal import WebhookClient

/// The credentials that the server shows to webhooks: the users of a kubeconfig file, named by host.
package struct WebhookCredentials: Sendable {
  private var users: [String: KubeConfig] = [:]

  package init() {}

  package init(kubeconfig path: String) throws {
    users = try KubeConfig.users(path: path, server: ServerAddress(host: "localhost", port: 443))
  }

  func added(to endpoint: WebhookEndpoint) -> WebhookEndpoint {
    let names = Self.userNames(host: endpoint.address.host, port: endpoint.address.port)
    guard let user = names.compactMap({ users[$0] }).first else { return endpoint }
    var endpoint = endpoint
    endpoint.config.identity = user.identity
    endpoint.config.token = user.token
    endpoint.config.basic = user.basic
    endpoint.config.impersonation = user.impersonation
    return endpoint
  }

  /// The users that stand for a server, the most specific first. The empty name is the current context's user.
  static func userNames(host: String, port: Int) -> [String] {
    let labels = HostText.bracketed(host).split(separator: ".")
    let hosts = labels.indices.map { ($0 == 0 ? "" : "*.") + labels[$0...].joined(separator: ".") }
    return hosts.map { "\($0):\(port)" } + (port == 443 ? hosts : []) + ["*", ""]
  }
}
