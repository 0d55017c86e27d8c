package import PKI
package import StoreAuthorization
internal import Synchronization

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// What a call presents to say who makes it.
package enum CallCredentials: Sendable {
  case none
  case token(String)
  /// From a verified client certificate.
  case commonName(String)
  /// The caller of another call, on whose behalf the member makes this one.
  case established(Caller)
}

/// Issues tokens, and turns credentials into callers. Whether a caller's user still exists, and what it may do, is
/// for `AuthState` to say. Any thread may use it.
package final class StoreAuthenticator: Sendable {
  package struct Options: Sendable {
    /// Nil selects simple tokens.
    package var jwt: JWTKey?
    package var tokenTTL = Duration.seconds(300)
    package var passwords: any PasswordHasher = Bcrypt()
    package var maxSuppliedCost = Bcrypt.maxSuppliedCost
    /// Whether the common name of a client certificate names a user.
    package var acceptsCommonNames = false
    /// Seconds since 1970. Members compare these, so it cannot be the event loop's clock.
    package var now: @Sendable () -> Int64 = { Int64(time(nil)) }
    /// Makes token keys and lease IDs.
    package var randomBytes: @Sendable (Int) -> [UInt8] = SecureRandom.bytes

    package init() {}
  }

  package enum Issue: Sendable {
    case token(String)
    /// The cluster has no key that may still sign. This one must be replicated first.
    case needsKey(TokenKey)
    /// The member has only the public key for JSON Web Tokens.
    case verifiesOnly
  }

  /// A caller that every check refuses with `invalidToken`, since no user has the empty name.
  package static let invalidCaller = Caller.user("", revision: 0)
  private static let maxTokenBytes = 8192

  package let options: Options
  private let simple: SimpleToken
  /// Tokens whose signature is known to be good, so that a request costs one lookup.
  private let verified = Mutex(RecentTable<String, TokenClaims>(capacity: 16384))

  package init(_ options: Options = Options()) {
    self.options = options
    simple = SimpleToken(ttl: min(max(1, options.tokenTTL.components.seconds), 1 << 40))
  }

  /// While authentication is disabled everyone is anonymous, whatever they present.
  package func caller(for credentials: CallCredentials, in state: AuthState) -> Caller {
    guard state.isEnabled else { return .anonymous }
    switch credentials {
    case .none:
      return .anonymous
    case .token(let token):
      return claims(of: token, in: state).map { .user($0.user, revision: $0.revision) } ?? Self.invalidCaller
    case .commonName(let name):
      return options.acceptsCommonNames && !name.isEmpty ? .certificate(AuthName(name)) : .anonymous
    case .established(let caller):
      return caller
    }
  }

  /// `revision` is that of the state in which the user's password was checked.
  package func issueToken(for user: AuthName, revision: UInt64, in state: AuthState) -> Issue {
    let now = options.now()
    if let jwt = options.jwt {
      let claims = TokenClaims(user: user, revision: revision, validThrough: now + simple.ttl)
      return jwt.token(for: claims).map(Issue.token) ?? .verifiesOnly
    }
    guard let key = state.tokenKeys.last, simple.canSign(with: key, at: now) else {
      let secret = Secret(options.randomBytes(32))
      return .needsKey(TokenKey(number: state.lastTokenKeyNumber &+ 1, createdAt: now, secret: secret))
    }
    return .token(simple.sign(user: user, revision: revision, key: key, now: now))
  }

  /// As in etcd, each use of a simple token extends its life on the member that it is used with.
  private func claims(of token: String, in state: AuthState) -> TokenClaims? {
    guard token.utf8.count <= Self.maxTokenBytes else { return nil }
    let now = options.now()
    let cached = verified.withLock { $0[token] }
    guard var claims = cached ?? verify(token, in: state, now: now), now <= claims.validThrough,
      claims.belongs(to: state)
    else { return nil }
    if options.jwt == nil { claims.validThrough = max(claims.validThrough, now + simple.ttl) }
    if claims.validThrough != cached?.validThrough { verified.withLock { $0[token] = claims } }
    return claims
  }

  private func verify(_ token: String, in state: AuthState, now: Int64) -> TokenClaims? {
    if let jwt = options.jwt { return jwt.verify(token, now: now) }
    return simple.verify(token, keys: state.tokenKeys)
  }
}
