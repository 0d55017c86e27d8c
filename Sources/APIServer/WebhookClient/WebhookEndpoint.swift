internal import Bytes
internal import HTTP
package import KubeClient
package import KubeObject
internal import Primitives

/// Where a webhook is, how it is verified, and which credentials it gets.
package struct WebhookEndpoint: Sendable {
  /// The host, port and TLS settings. The host of a Service is its DNS name, which its certificate must have.
  package var config: KubeConfig
  /// If set, connections go to an endpoint of this Service.
  package private(set) var service: ServiceReference?
  /// The path and the query, percent-encoded.
  package private(set) var path: String
  /// Gives concurrent calls a connection each, so that a load balancer behind the URL can spread them.
  package private(set) var onlyHTTP1 = false

  package init(_ config: KubeConfig) {
    self.config = config
    path = Self.escaped(config.servers[0].prefix)
  }

  /// Reads the cluster and the user of a kubeconfig file's current context.
  package init(kubeconfig path: String) throws(WebhookError) {
    do {
      self.init(try KubeConfig.load(path: path))
    } catch {
      throw WebhookError(error.message)
    }
  }

  /// An empty `caBundle` (PEM) stands for the system's CAs.
  package init(url: String, caBundle: [UInt8] = []) throws(WebhookError) {
    guard let address = ServerAddress(url: url), address.isSecure else {
      throw WebhookError("\(goQuoted(url)) is not a valid https URL")
    }
    self.init(KubeConfig(server: address, trust: Self.trust(caBundle)))
    if url.hasSuffix("/"), path != "/" { path += "/" }
  }

  package init(service: ServiceReference, path: String = "", caBundle: [UInt8] = []) {
    let prefix = path.split(separator: "/").map { "/" + $0 }.joined()
    let address = ServerAddress(host: service.hostName, port: service.port, prefix: prefix)
    self.init(KubeConfig(server: address, trust: Self.trust(caBundle)))
    self.service = service
  }

  /// Reads the `clientConfig` of an admission or conversion webhook.
  package init(clientConfig: JSONValue) throws(WebhookError) {
    let caBundle = Base64.decode(clientConfig.string(at: "caBundle").utf8) ?? []
    if let service = clientConfig.optionalValue(at: "service") {
      self.init(service: ServiceReference(service), path: service.string(at: "path"), caBundle: caBundle)
    } else if let url = clientConfig.optionalString(at: "url") {
      // As kube-apiserver does, it leaves out a trailing slash.
      try self.init(url: url.hasSuffix("/") ? String(url.dropLast()) : url, caBundle: caBundle)
      onlyHTTP1 = !ProxySettings.isLoopback(address.host)
    } else {
      throw WebhookError("webhook configuration must have either service or URL")
    }
  }

  package var address: ServerAddress { config.servers[0] }

  func adding(query: String) -> WebhookEndpoint {
    var endpoint = self
    endpoint.path += (path.contains("?") ? "&" : "?") + query
    return endpoint
  }

  /// Returns where a Location header leads. Unlike in client-go, another server gets no credentials, and must use
  /// HTTPS with a certificate from the same CAs (CVE-2020-8561).
  package func redirected(to location: String) throws(WebhookError) -> WebhookEndpoint {
    var next = self
    var reference = String(location.prefix { $0 != "#" })
    if reference.hasPrefix("//") { reference = (address.isSecure ? "https:" : "http:") + reference }
    let scheme = reference.prefix { $0.isLetter }
    if reference.dropFirst(scheme.count).hasPrefix("://") {
      let rest = reference.dropFirst(scheme.count + 3)
      let authority = rest.prefix { $0 != "/" && $0 != "?" }
      let own = ServerAddress(host: address.host.lowercased(), port: address.port, isSecure: address.isSecure)
      guard let server = ServerAddress(url: "\(scheme)://\(authority)".lowercased()),
        server == own || server.isSecure
      else {
        throw WebhookError(
          "the redirect to \(goQuoted(String(location.prefix(200)))) is not a valid https URL")
      }
      if server != own {
        next = WebhookEndpoint(KubeConfig(server: server, trust: config.trust))
        next.config.proxyURL = config.proxyURL
      }
      next.path = "/"
      reference = String(rest.dropFirst(authority.count))
    }
    next.path = Self.escaped(Self.resolved(reference, against: next.path))
    return next
  }

  /// RFC 3986 §5.2, for a reference without a scheme and an authority.
  private static func resolved(_ reference: String, against base: String) -> String {
    let (path, basePath) = (reference.prefix { $0 != "?" }, base.prefix { $0 != "?" })
    guard !path.isEmpty else { return String(basePath) + reference }
    var segments = path.hasPrefix("/") ? [] : basePath.split(separator: "/")
    if !basePath.hasSuffix("/") { _ = segments.popLast() }
    let added = path.trimmingPrefix("/").split(separator: "/", omittingEmptySubsequences: false)
    for segment in added where segment != "." {
      if segment == ".." { _ = segments.popLast() } else { segments.append(segment) }
    }
    if added.last == "." || added.last == ".." { segments.append("") }
    return "/\(segments.joined(separator: "/"))\(reference.dropFirst(path.count))"
  }

  private static func trust(_ caBundle: [UInt8]) -> KubeConfig.Trust {
    caBundle.isEmpty ? .system : .caBundle(.bytes(caBundle))
  }

  /// Escapes the bytes that would break a request line.
  private static func escaped(_ path: String) -> String {
    path.isEmpty ? "/" : PercentEncoding.encode(path.utf8, keeping: PercentEncoding.isVisible)
  }
}
