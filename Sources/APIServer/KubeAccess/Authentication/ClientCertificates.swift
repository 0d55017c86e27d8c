internal import KubeObject
internal import PKI
internal import Synchronization

/// Users by the certificates whose keys they hold: the common name is theirs, organizations are their groups.
final class ClientCertificates: Sendable {
  /// A chain is looked at again after that many seconds, for those above the leaf can expire before it.
  private static let trustedSeconds: Int64 = 3600

  private let caBundle: [Certificate]
  private let known = Mutex(ExpiringCache<UserInfo>(capacity: 2048))

  init(caBundle: [Certificate]) { self.caBundle = caBundle }

  /// nil for a certificate without a name, or where no CA is known. Throws for one that isn't to be
  /// trusted.
  ///
  /// - chain: DER, the leaf first.
  func user(of chain: [[UInt8]], now: Int64) throws(CredentialError) -> UserInfo? {
    guard let first = chain.first, !caBundle.isEmpty else { return nil }
    let digest = Digest(of: first)
    if let user = known.withLock({ $0.value(digest, now: now) }) { return user }
    let leaf: Certificate
    var between: [Certificate] = []
    do {
      leaf = try Certificate(der: first)
      for der in chain.dropFirst() { between.append(try Certificate(der: der)) }
    } catch {
      throw .refused(error.description)
    }
    if case .failure(let why) = leaf.verify(against: caBundle, between: between, now: now, usage: .client) {
      throw .refused("verifying certificate failed: \(why)")
    }
    guard !leaf.subject.commonName.isEmpty else { return nil }
    let user = UserInfo(
      name: leaf.subject.commonName, groups: leaf.subject.organizations,
      extra: [KnownExtra.credential: ["X509SHA256=" + Hex.encode(digest.bytes)]])
    let until = min(leaf.notAfter, now + Self.trustedSeconds)
    known.withLock { $0.set(digest, user, now: now, until: until) }
    return user
  }
}

/// Why a credential brings nobody in.
enum CredentialError: Error, Sendable {
  case refused(String)
  /// What it must be held against can't be read at the moment.
  case unreadable(APIStatus)
}
