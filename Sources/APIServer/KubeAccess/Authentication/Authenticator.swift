internal import BootstrapTokens
package import KubeObject
package import PKI
internal import Sharding

/// What a request brings to show who sends it.
package struct AuthenticationInput: Sendable {
  /// DER, the leaf first. The connection has proved that the client holds the leaf's key.
  package var certificates: [[UInt8]]
  /// The header of that name.
  package var authorization: String?
  /// All headers, with their names in lower case.
  package var headers: [(name: String, value: String)]
  /// The decoded path, without the query.
  package var path: String
  package var now: Timestamp

  package init(
    certificates: [[UInt8]] = [], authorization: String? = nil, headers: [(name: String, value: String)] = [],
    path: String = "", now: Timestamp
  ) {
    self.headers = headers
    self.path = path
    self.certificates = certificates
    self.authorization = authorization
    self.now = now
  }
}

/// Finds out who sends a request: by a front proxy's headers, a client certificate, a static token, a bootstrap
/// token, a service account token or an external token, in this order. A request with a wrong credential is
/// never treated as anonymous.
package final class Authenticator: Sendable {
  /// How long a token that was right is taken for right without a look, in seconds.
  private static let tokenSeconds: Int64 = 10

  /// The sources of tokens and the cache of verified tokens. A reload replaces the whole object, so that a
  /// verification that is still under way cannot put a revoked token into the new cache.
  private final class Tokens: Sendable {
    let fixed: StaticTokens?
    let external: [any TokenAuthenticator]
    let known = CredentialCache<Digest, TokenIdentity>(capacity: 4096)

    init(_ fixed: StaticTokens?, _ external: [any TokenAuthenticator]) {
      self.fixed = fixed
      self.external = external
    }
  }

  /// The verifiers of users' and of proxies' certificates, and the bundles that they were made from.
  private final class Certificates: Sendable {
    let clientCAs: [Certificate]
    let proxyCAs: [Certificate]
    let clients: ClientCertificates
    let proxies: RequestHeaders?

    init(clientCAs: [Certificate], proxyCAs: [Certificate], _ options: RequestHeaderOptions) {
      self.clientCAs = clientCAs
      self.proxyCAs = proxyCAs
      clients = ClientCertificates(caBundle: clientCAs)
      proxies = RequestHeaders(options, caBundle: proxyCAs, clientCAs: clientCAs)
    }
  }

  private let certificates: Published<Certificates>
  private let requestHeader: RequestHeaderOptions
  private let tokens: Published<Tokens>
  private let serviceAccounts: ServiceAccountTokens
  private let bootstrapTokens: BootstrapTokenAuthenticator?
  private let audiences: [String]
  private let allowsAnonymous: Bool
  private let anonymousPaths: [String]
  private let onRejection: @Sendable (String) -> Void

  /// - clientCAs: who may sign clients' certificates.
  /// - issuers: of service-account tokens; all are taken, the first gives new ones.
  /// - audiences: the server's own names in tokens, by default the issuers.
  /// - anonymousPaths: the only paths that allow anonymous requests. If it is empty, all paths do.
  /// - onRejection: receives the reason for each 401, which contains no secret.
  package init(
    clientCAs: [Certificate], staticTokens: StaticTokens? = nil, issuers: [String],
    audiences: [String]? = nil, keys: TokenKeys, reader: any ObjectReader, allowsAnonymous: Bool = true,
    anonymousPaths: [String] = [],
    acceptsBootstrapTokens: Bool = false, requestHeader: RequestHeaderOptions = RequestHeaderOptions(),
    requestHeaderCAs: [Certificate] = [], onRejection: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    certificates = Published(Certificates(clientCAs: clientCAs, proxyCAs: requestHeaderCAs, requestHeader))
    self.requestHeader = requestHeader
    tokens = Published(Tokens(staticTokens, []))
    self.onRejection = onRejection
    self.audiences = audiences ?? issuers
    serviceAccounts = ServiceAccountTokens(
      issuers: issuers, audiences: self.audiences, keys: keys, reader: reader)
    bootstrapTokens = acceptsBootstrapTokens ? BootstrapTokenAuthenticator(reader: reader) : nil
    self.allowsAnonymous = allowsAnonymous
    self.anonymousPaths = anonymousPaths
  }

  /// The uses that their Secrets do not show yet, for one reader. One that is lost comes again with the token.
  package var secretUses: AsyncStream<TokenSecretUse> { serviceAccounts.secretUses.stream }

  /// Takes effect with the next request, on open connections too.
  package func reload(clientCAs: [Certificate]) {
    certificates.update { $0 = Certificates(clientCAs: clientCAs, proxyCAs: $0.proxyCAs, requestHeader) }
  }

  package func reload(requestHeaderCAs: [Certificate]) {
    certificates.update {
      $0 = Certificates(clientCAs: $0.clientCAs, proxyCAs: requestHeaderCAs, requestHeader)
    }
  }

  package func reload(staticTokens: StaticTokens) {
    tokens.update { $0 = Tokens(staticTokens, $0.external) }
  }

  /// Sets the authenticators that are asked, in order, about tokens that this server does not accept by itself.
  package func reload(external: [any TokenAuthenticator]) {
    tokens.update { $0 = Tokens($0.fixed, external) }
  }

  /// Replaces the content of the `TokenKeys` that this authenticator was created with.
  package func reload(keys: [PublicKey]) {
    serviceAccounts.keys.replace(with: keys)
    forgetVerifiedTokens()
  }

  /// Makes the next request with each token verify it again.
  package func forgetVerifiedTokens() {
    tokens.update { $0 = Tokens($0.fixed, $0.external) }
  }

  /// Throws 401 for credentials that are wrong, and where there are none but somebody must show some.
  package func user(_ input: AuthenticationInput) async throws(APIStatus) -> UserInfo {
    var failure: CredentialError?
    let certificates = certificates.current
    do {
      if let user = try certificates.proxies?.user(of: input) { return user.asAuthenticated }
    } catch {
      failure = error
    }
    do {
      if let user = try certificates.clients.user(of: input.certificates, now: input.now.seconds) {
        return user.asAuthenticated
      }
    } catch {
      failure = failure ?? error
    }
    if let token = Self.bearerToken(input.authorization) {
      do {
        let found = try await identity(of: token, for: audiences, input.now)
        for note in found.annotations { RequestNotes.current?.annotate(note.key, note.value) }
        if let warning = found.warning { RequestNotes.current?.warn(warning) }
        return found.user
      } catch .unreadable(let status) {
        throw status
      } catch {
        failure = failure ?? error
      }
    }
    switch failure {
    case nil:
      guard allowsAnonymous, anonymousPaths.isEmpty || anonymousPaths.has(input.path) else {
        throw .unauthorized
      }
      return .anonymous
    case .unreadable(let status): throw status
    case .refused(let reason):
      onRejection(reason)
      throw .unauthorized
    case .outOfDate(let reason):
      onRejection(reason)
      throw APIStatus(code: 401, reason: "Unauthorized", message: "Unauthorized: \(reason)")
    }
  }

  /// nil for another kind of authorization, which is passed over.
  private static func bearerToken(_ header: String?) -> String? {
    guard var header else { return nil }
    // A token has about a thousand bytes, and a string's view takes several times as long for each.
    return header.withUTF8 { bytes in
      let words = bytes.split(separator: UInt8(ascii: " ")).prefix(2).map {
        String(decoding: UnsafeBufferPointer(rebasing: $0), as: UTF8.self)
      }
      return words.count == 2 && words[0].lowercased() == "bearer" ? words[1] : nil
    }
  }

  private func identity(
    of token: String, for requested: [String], _ now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity {
    let digest = Digest(of: [token] + requested)
    let tokens = tokens.current
    if let identity = tokens.known.value(digest, now: now.seconds) { return identity }
    let identity = try await verify(token, for: requested, tokens, now)
    let until = min(now.adding(seconds: Self.tokenSeconds).seconds, identity.expires)
    if until > now.seconds {
      tokens.known.set(digest, identity, now: now.seconds, until: until)
    }
    return identity
  }

  /// A token that one authenticator refuses is still shown to the next, since formats can overlap.
  private func verify(
    _ token: String, for requested: [String], _ tokens: Tokens, _ now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity {
    var refusals: [String] = []
    for source in [nil] + tokens.external {
      do throws(CredentialError) {
        let found =
          if let source { try await source.identity(of: token, for: requested, now: now) } else {
            try await ownIdentity(of: token, for: requested, tokens.fixed, now)
          }
        guard var found else { continue }
        let shared = requested.filter { (found.audiences ?? audiences).has($0) }
        guard !shared.isEmpty || audiences.isEmpty else { continue }
        found.user = found.user.asAuthenticated
        found.audiences = shared
        return found
      } catch {
        guard case .refused(let reason) = error else { throw error }
        refusals.append(reason)
      }
    }
    throw .refused(refusals.isEmpty ? "invalid bearer token" : aggregated(refusals))
  }

  private func ownIdentity(
    of token: String, for requested: [String], _ fixed: StaticTokens?, _ now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity? {
    if let user = fixed?.user(of: token) { return TokenIdentity(user: user) }
    if let bootstrapTokens, let token = BootstrapToken(token) {
      // It is not cached, so that deleting its Secret revokes it at once.
      return TokenIdentity(user: try await bootstrapTokens.user(of: token, now: now), expires: now.seconds)
    }
    return try await serviceAccounts.identity(of: token, for: requested, now: now)
  }

  /// A TokenReview (authentication.k8s.io/v1) with its status: whose the token is.
  package func review(_ review: JSONValue, now: Timestamp) async throws(APIStatus) -> JSONValue {
    let token = review.string(at: "spec", "token")
    guard !token.isEmpty else { throw .badRequest("token is required for TokenReview in authentication") }
    var requested = review.strings(at: "spec", "audiences")
    if requested.isEmpty { requested = audiences }
    var response = review
    do {
      let identity = try await identity(of: token, for: requested, now)
      response["status"] = ["authenticated": true, "user": identity.user.json]
      if let shared = identity.audiences, !shared.isEmpty {
        response.set("status", "audiences", to: .strings(shared))
      }
    } catch {
      switch error {
      case .unreadable(let status): throw status
      case .refused(let why), .outOfDate(let why): response["status"] = ["user": [:], "error": .string(why)]
      }
    }
    return response
  }
}
