internal import HTTP
internal import Host
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import PKI
internal import Synchronization

/// Finds a request's user from its client certificate or its bearer token.
final class KubeletAuthenticator: Sendable {
  private static let maxTokenBytes = 16 << 10
  private static let maxChainLength = 8
  private static let maxRefusalLifetime = Duration.seconds(10)
  private static let caLifetime = TimeAmount.seconds(10)
  private static let unauthorized = RequestFailure(401, "Unauthorized")

  private let settings: KubeletServer.Settings
  private let reviews: Reviews
  private let files: NIOThreadPool
  private let logger: Logger
  private let tokens = Mutex(ReviewCache<User?>())
  private let authorities: Mutex<(certificates: [Certificate], expiry: NIODeadline)>

  init(_ settings: KubeletServer.Settings, reviews: Reviews, files: NIOThreadPool, logger: Logger) throws {
    self.settings = settings
    self.reviews = reviews
    self.files = files
    self.logger = logger
    authorities = Mutex((try settings.clientCAFile.map(Self.read) ?? [], .now() + Self.caLifetime))
  }

  /// Throws 401 unless a credential is valid. Only a request without any is anonymous.
  func user(of request: WebRequest) async throws(RequestFailure) -> User {
    let chain = settings.clientCAFile == nil ? [] : request.clientCertificates
    if !chain.isEmpty, let user = Self.user(ofChain: chain, authorities: await currentAuthorities()) {
      return user
    }
    if settings.reviewsTokens, let token = Self.token(of: request) {
      guard token.utf8.count <= Self.maxTokenBytes, let user = try await user(ofToken: token) else {
        throw Self.unauthorized
      }
      return user
    }
    guard settings.allowsAnonymous, chain.isEmpty else { throw Self.unauthorized }
    return .anonymous
  }

  private static func token(of request: WebRequest) -> String? {
    let words = (request.headers["authorization"] ?? "").split(separator: " ", maxSplits: 1)
    return words.count == 2 && words[0].lowercased() == "bearer" ? String(words[1]) : nil
  }

  private func user(ofToken token: String) async throws(RequestFailure) -> User? {
    let key = Array(token.utf8)
    if let known = tokens.withLock({ $0.value(for: key, now: .now()) }) { return known }
    let user = try await reviews.user(ofToken: token)
    let lifetime = user == nil ? min(Self.maxRefusalLifetime, settings.tokenLifetime) : settings.tokenLifetime
    let expiry = NIODeadline.now() + TimeAmount(lifetime)
    tokens.withLock { $0.insert(user, for: key, isRefusal: user == nil, until: expiry) }
    return user
  }

  private static func user(ofChain chain: [[UInt8]], authorities: [Certificate]) -> User? {
    let now = Int64(Clocks.realtimeNanoseconds() / 1_000_000_000)
    guard chain.count <= maxChainLength, let certificates = try? chain.map({ try Certificate(der: $0) }),
      let leaf = certificates.first, !leaf.subject.commonName.isEmpty,
      case .success = leaf.verify(
        against: authorities, between: Array(certificates.dropFirst()), now: now, usage: .client)
    else { return nil }
    return User(name: leaf.subject.commonName, groups: leaf.subject.organizations + ["system:authenticated"])
  }

  /// Reads the file again when a request needs it and the last reading is old, so an idle server does nothing.
  private func currentAuthorities() async -> [Certificate] {
    let isStale = authorities.withLock { state in
      guard state.expiry <= .now() else { return false }
      state.expiry = .now() + Self.caLifetime
      return true
    }
    if isStale, let path = settings.clientCAFile {
      do {
        let certificates = try await files.runIfActive { try Self.read(path) }
        authorities.withLock { $0.certificates = certificates }
      } catch {
        logger.warning("keeping the previous client CAs", metadata: ["error": "\(error)"])
      }
    }
    return authorities.withLock { $0.certificates }
  }

  private static func read(_ path: String) throws -> [Certificate] {
    let pem = try SmallFile.read(path, limit: 1 << 20)
    guard let certificates = try? Certificate.all(pem: pem), !certificates.isEmpty else {
      throw CommandFailure("the client CA file \(path) must hold certificates in PEM format")
    }
    return certificates
  }
}
