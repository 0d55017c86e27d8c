internal import BootstrapTokens
package import KubeObject
package import PKI
internal import Synchronization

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

/// Finds out who sends a request: by client certificate, by a token of the file, by a service account's
/// token, by a bootstrap token, and else nobody in particular. A credential that is wrong isn't taken for none.
package final class Authenticator: Sendable {
  /// How long a token that was right is taken for right without a look, in seconds.
  private static let tokenSeconds: Int64 = 10

  /// The static tokens and the cache of verified tokens. A reload replaces the whole object, so that a
  /// verification that is still under way cannot put a revoked token into the new cache.
  private final class Tokens: Sendable {
    let fixed: StaticTokens?
    let known = Mutex(ExpiringCache<TokenIdentity>(capacity: 4096))

    init(_ fixed: StaticTokens?) { self.fixed = fixed }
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

  private let certificates: Mutex<Certificates>
  private let requestHeader: RequestHeaderOptions
  private let tokens: Mutex<Tokens>
  private let serviceAccounts: ServiceAccountTokens
  private let bootstrapTokens: BootstrapTokenAuthenticator?
  private let audiences: [String]
  private let allowsAnonymous: Bool
  private let onRejection: @Sendable (String) -> Void

  /// - clientCAs: who may sign clients' certificates.
  /// - issuers: of service-account tokens; all are taken, the first gives new ones.
  /// - audiences: the server's own names in tokens, by default the issuers.
  /// - onRejection: receives the reason for each 401, which contains no secret.
  package init(
    clientCAs: [Certificate], staticTokens: StaticTokens? = nil, issuers: [String],
    audiences: [String]? = nil, keys: TokenKeys, reader: any ObjectReader, allowsAnonymous: Bool = true,
    acceptsBootstrapTokens: Bool = false, requestHeader: RequestHeaderOptions = RequestHeaderOptions(),
    requestHeaderCAs: [Certificate] = [], onRejection: @escaping @Sendable (String) -> Void = { _ in }
  ) {
    certificates = Mutex(Certificates(clientCAs: clientCAs, proxyCAs: requestHeaderCAs, requestHeader))
    self.requestHeader = requestHeader
    tokens = Mutex(Tokens(staticTokens))
    self.onRejection = onRejection
    self.audiences = audiences ?? issuers
    serviceAccounts = ServiceAccountTokens(
      issuers: issuers, audiences: self.audiences, keys: keys, reader: reader)
    bootstrapTokens = acceptsBootstrapTokens ? BootstrapTokenAuthenticator(reader: reader) : nil
    self.allowsAnonymous = allowsAnonymous
  }

  /// Takes effect with the next request, on open connections too.
  package func reload(clientCAs: [Certificate]) {
    certificates.withLock { $0 = Certificates(clientCAs: clientCAs, proxyCAs: $0.proxyCAs, requestHeader) }
  }

  package func reload(requestHeaderCAs: [Certificate]) {
    certificates.withLock {
      $0 = Certificates(clientCAs: $0.clientCAs, proxyCAs: requestHeaderCAs, requestHeader)
    }
  }

  package func reload(staticTokens: StaticTokens) {
    tokens.withLock { $0 = Tokens(staticTokens) }
  }

  /// Replaces the content of the `TokenKeys` that this authenticator was created with.
  package func reload(keys: [PublicKey]) {
    serviceAccounts.keys.replace(with: keys)
    tokens.withLock { $0 = Tokens($0.fixed) }
  }

  /// Throws 401 for credentials that are wrong, and where there are none but somebody must show some.
  package func user(_ input: AuthenticationInput) async throws(APIStatus) -> UserInfo {
    var failure: CredentialError?
    let certificates = certificates.withLock { $0 }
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
        return try await identity(of: token, for: audiences, input.now).user
      } catch .unreadable(let status) {
        throw status
      } catch {
        failure = failure ?? error
      }
    }
    switch failure {
    case nil:
      guard allowsAnonymous else { throw .unauthorized }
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
    guard let header else { return nil }
    let words = header.utf8.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: true)
    guard words.count >= 2, String(words[0])?.lowercased() == "bearer" else { return nil }
    return String(words[1])
  }

  private func identity(
    of token: String, for requested: [String], _ now: Timestamp
  ) async throws(CredentialError) -> TokenIdentity {
    // Parted by a byte that no text has.
    let digest = Digest(of: Array(([token] + requested).map(\.utf8).joined(separator: [0xFF])))
    let tokens = tokens.withLock { $0 }
    if let identity = tokens.known.withLock({ $0.value(digest, now: now.seconds) }) { return identity }
    let identity: TokenIdentity
    var until = now.adding(seconds: Self.tokenSeconds).seconds
    if let user = tokens.fixed?.user(of: token) {
      identity = try identityForThisServer(user, requested)
    } else if let bootstrapTokens, let token = BootstrapToken(token) {
      // It is not cached, so that deleting its Secret revokes it at once.
      return try identityForThisServer(await bootstrapTokens.user(of: token, now: now), requested)
    } else if let account = try await serviceAccounts.identity(of: token, for: requested, now: now) {
      identity = TokenIdentity(user: account.user.asAuthenticated, audiences: account.audiences)
      if let expires = account.expires { until = min(until, expires) }
    } else {
      throw .refused("invalid bearer token")
    }
    tokens.known.withLock { [until] in $0.set(digest, identity, now: now.seconds, until: until) }
    return identity
  }

  /// A token without audiences of its own is valid only for those of the server.
  private func identityForThisServer(_ user: UserInfo, _ requested: [String]) throws(CredentialError)
    -> TokenIdentity
  {
    let shared = requested.filter { audiences.has($0) }
    guard !shared.isEmpty || audiences.isEmpty else { throw .refused("invalid bearer token") }
    return TokenIdentity(user: user.asAuthenticated, audiences: shared)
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
      if !identity.audiences.isEmpty { response.set("status", "audiences", to: .strings(identity.audiences)) }
    } catch {
      switch error {
      case .unreadable(let status): throw status
      case .refused(let why), .outOfDate(let why): response["status"] = ["user": [:], "error": .string(why)]
      }
    }
    return response
  }
}

/// Whose a token is, and for which of the audiences asked about.
struct TokenIdentity: Sendable {
  let user: UserInfo
  let audiences: [String]
}
