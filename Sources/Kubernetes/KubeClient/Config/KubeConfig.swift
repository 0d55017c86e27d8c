internal import Primitives

/// Why a client can't be made of what it was given.
package struct KubeConfigError: Error, Sendable, CustomStringConvertible {
  package let message: String
  package var description: String { message }

  package init(_ message: String) { self.message = message }
}

/// Which API servers there are, why they are trusted, and as whom they are asked.
package struct KubeConfig: Sendable {
  /// A certificate or key in PEM: as it is, or in a file that is read again when it changes.
  package enum Material: Sendable, Hashable {
    case bytes([UInt8])
    case file(String)
  }

  package enum Trust: Sendable, Hashable {
    case system
    case caBundle(Material)
    /// insecure-skip-tls-verify.
    case anyone
  }

  package enum Token: Sendable, Hashable {
    case text(String)
    /// Read again once a minute: the tokens of service accounts are renewed in place. The fallback holds
    /// until the file could be read.
    case file(String, fallback: String)
  }

  package struct Identity: Sendable, Hashable {
    package var certificate: Material
    package var key: Material

    package init(certificate: Material, key: Material) {
      self.certificate = certificate
      self.key = key
    }

    /// The file that holds both, as a kubelet keeps them. It is missing until the kubelet's first certificate is
    /// issued, and a client may be created before that.
    package var combinedFile: String? {
      if case .file(let path) = certificate, key == certificate { path } else { nil }
    }
  }

  /// Whom the client acts as, where its own user may impersonate.
  package struct Impersonation: Sendable, Hashable {
    package var user: String
    package var uid = ""
    package var groups: [String] = []
    package var extra: [String: [String]] = [:]

    package init(user: String, groups: [String] = []) {
      self.user = user
      self.groups = groups
    }
  }

  /// The one that is preferred comes first. Never empty.
  package var servers: [ServerAddress]
  package var trust: Trust
  /// The name that the servers' certificates are for, where it isn't the host's.
  package var serverName: String?
  package var proxyURL: String?
  /// Whether HTTPS_PROXY and HTTP_PROXY apply.
  package var usesEnvironmentProxy = true
  package var identity: Identity?
  package var token: Token?
  package var basic: (user: String, password: String)?
  package var impersonation: Impersonation?
  /// Of the context; where none is named, "default".
  package var namespace = "default"
  /// The files that it was loaded from. A client follows the servers and the certificates in them.
  package var origin: Origin?

  package init(
    server: ServerAddress, more: [ServerAddress] = [], trust: Trust = .system, identity: Identity? = nil,
    token: Token? = nil
  ) {
    servers = [server] + more
    self.trust = trust
    self.identity = identity
    self.token = token
  }
}

/// Where an API server listens.
package struct ServerAddress: Sendable, Hashable, CustomStringConvertible {
  /// A name or an address, without brackets.
  package let host: String
  package let port: Int
  package let isSecure: Bool
  /// Stands before each path: empty, or with a slash at its start and none at its end.
  package let prefix: String

  package init(host: String, port: Int, isSecure: Bool = true, prefix: String = "") {
    self.host = host
    self.port = port
    self.isSecure = isSecure
    self.prefix = prefix
  }

  /// `https://host:port/prefix`; without a scheme https is meant. nil for what has no host, or a port that is
  /// none.
  package init?(url: String) {
    var rest = Substring(url)
    var isSecure = true
    if rest.hasPrefix("https://") {
      rest = rest.dropFirst(8)
    } else if rest.hasPrefix("http://") {
      rest = rest.dropFirst(7)
      isSecure = false
    } else if rest.contains("://") {
      return nil
    }
    let authority = rest.prefix { $0 != "/" }
    var prefix = rest.dropFirst(authority.count)
    while prefix.last == "/" { prefix.removeLast() }
    var host = authority
    var portText: Substring?
    if authority.first == "[" {
      guard let end = authority.firstIndex(of: "]") else { return nil }
      host = authority[authority.index(after: authority.startIndex)..<end]
      let after = authority[authority.index(after: end)...]
      if !after.isEmpty {
        guard after.first == ":" else { return nil }
        portText = after.dropFirst()
      }
    } else if let colon = authority.lastIndex(of: ":") {
      host = authority[..<colon]
      portText = authority[authority.index(after: colon)...]
    }
    let port = portText.map { Int($0) ?? -1 } ?? (isSecure ? 443 : 80)
    guard !host.isEmpty, !host.contains("@"), (1...65535).contains(port) else { return nil }
    self.init(host: String(host), port: port, isSecure: isSecure, prefix: String(prefix))
  }

  package var description: String {
    let name = HostText.bracketed(host)
    return "\(isSecure ? "https" : "http")://\(name):\(port)\(prefix)"
  }
}
