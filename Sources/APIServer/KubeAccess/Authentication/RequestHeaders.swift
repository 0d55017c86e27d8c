internal import KubeObject
package import PKI

/// The `--requestheader-*` flags: which proxies may name a request's user, and in which headers.
package struct RequestHeaderOptions: Sendable, Equatable {
  /// The CA bundle that verifies proxies. If it is empty, no proxy is trusted.
  package var clientCAFile = ""
  /// The common names that a proxy's certificate may have. If it is empty, any name is allowed.
  package var allowedNames: [String] = []
  package var usernameHeaders: [String] = []
  package var uidHeaders: [String] = []
  package var groupHeaders: [String] = []
  package var extraHeaderPrefixes: [String] = []

  package init() {}

  /// Returns the CAs of `caBundle` that may verify proxies. Without allowed names a CA that is also in `clientCAs`
  /// is left out, because each of its users could act as any other.
  package func trusted(of caBundle: [Certificate], clientCAs: [Certificate]) -> [Certificate] {
    caBundle.filter { ca in !allowedNames.isEmpty || !clientCAs.contains { $0.der == ca.der } }
  }

  /// Whether a header with this name can carry a user. Such headers must not be forwarded to other servers.
  package func isIdentityHeader(_ name: String) -> Bool {
    let name = name.lowercased()
    let names =
      usernameHeaders + uidHeaders + groupHeaders + ["X-Remote-User", "X-Remote-Uid", "X-Remote-Group"]
    return names.contains { $0.lowercased() == name }
      || (extraHeaderPrefixes + ["X-Remote-Extra-"]).contains { name.utf8.starts(with: $0.lowercased().utf8) }
  }
}

/// Authenticates the user that a front proxy names in request headers.
///
/// Invariant: proxies are verified with their own CAs and have their own cache, so a certificate that was
/// verified as a user's never counts as a proxy's, nor the reverse.
final class RequestHeaders: Sendable {
  typealias Headers = [(name: String, value: String)]

  private let allowedNames: [String]
  private let usernameHeaders: [String]
  private let uidHeaders: [String]
  private let groupHeaders: [String]
  private let extraPrefixes: [String]
  private let proxies: ClientCertificates

  /// Returns nil if no proxy is trusted.
  init?(_ options: RequestHeaderOptions, caBundle: [Certificate], clientCAs: [Certificate]) {
    let trusted = options.trusted(of: caBundle, clientCAs: clientCAs)
    guard !trusted.isEmpty, !options.usernameHeaders.isEmpty else { return nil }
    proxies = ClientCertificates(caBundle: trusted)
    allowedNames = options.allowedNames
    usernameHeaders = options.usernameHeaders.map { $0.lowercased() }
    uidHeaders = options.uidHeaders.map { $0.lowercased() }
    groupHeaders = options.groupHeaders.map { $0.lowercased() }
    extraPrefixes = options.extraHeaderPrefixes.map { $0.lowercased() }
  }

  /// Returns nil if the request names no user or has no certificate. Throws if the certificate is not a proxy's.
  func user(of input: AuthenticationInput) throws(CredentialError) -> UserInfo? {
    guard !input.certificates.isEmpty, let name = Self.first(of: usernameHeaders, in: input.headers) else {
      return nil
    }
    guard let proxy = try proxies.user(of: input.certificates, now: input.now.seconds),
      allowedNames.isEmpty || allowedNames.has(proxy.name)
    else {
      throw .refused("the common name of the proxy's certificate is not in --requestheader-allowed-names")
    }
    var user = UserInfo(name: name, uid: Self.first(of: uidHeaders, in: input.headers) ?? "")
    for header in groupHeaders {
      user.groups += input.headers.filter { $0.name == header && !$0.value.isEmpty }.map(\.value)
    }
    for prefix in extraPrefixes {
      for (name, value) in input.headers where name.utf8.starts(with: prefix.utf8) {
        let key = String(decoding: name.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
        user.extra[Impersonation.unescaped(key), default: []].append(value)
      }
    }
    return user
  }

  private static func first(of names: [String], in headers: Headers) -> String? {
    for name in names {
      if let value = headers.first(where: { $0.name == name })?.value, !value.isEmpty { return value }
    }
    return nil
  }
}
