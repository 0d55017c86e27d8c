internal import KubeObject
internal import PKI

#if canImport(Glibc)
  internal import Glibc
#else
  internal import Musl
#endif

/// Users by the certificates whose keys they hold: the common name is theirs, organizations are their groups.
final class ClientCertificates: Sendable {
  /// A chain is verified again after this many seconds, or sooner if a certificate in it expires.
  private static let trustedSeconds: Int64 = 3600

  /// The subject attribute that holds the user's UID.
  private static let uidAttribute = "1.3.6.1.4.1.57683.2"

  /// Comparing a certificate takes less time than its digest.
  private struct Leaf: Hashable {
    let der: [UInt8]

    /// An array's own `==` takes one byte at a time.
    static func == (one: Leaf, other: Leaf) -> Bool {
      one.der.count == other.der.count && memcmp(one.der, other.der, one.der.count) == 0
    }

    /// It ends with its signature, which is random enough. Only verified ones are kept.
    func hash(into hasher: inout Hasher) { der.suffix(16).withUnsafeBytes { hasher.combine(bytes: $0) } }
  }

  private let caBundle: [Certificate]
  private let known = CredentialCache<Leaf, UserInfo>(capacity: 2048)

  init(caBundle: [Certificate]) { self.caBundle = caBundle }

  /// nil for a certificate without a name, or where no CA is known. Throws for one that isn't to be
  /// trusted.
  ///
  /// - chain: DER, the leaf first.
  func user(of chain: [[UInt8]], now: Int64) throws(CredentialError) -> UserInfo? {
    guard let first = chain.first, !caBundle.isEmpty else { return nil }
    if let user = known.value(Leaf(der: first), now: now) { return user }
    let leaf: Certificate
    var between: [Certificate] = []
    do {
      leaf = try Certificate(der: first)
      for der in chain.dropFirst() { between.append(try Certificate(der: der)) }
    } catch {
      throw .refused(error.description)
    }
    if case .failure(let why) = leaf.verify(against: caBundle, between: between, now: now, usage: .client) {
      let name = "client certificate \"\(leaf.subject.commonName.prefix(256))\""
      switch why {
      case .expired(let time):
        let which = time == leaf.notAfter ? "the \(name)" : "the CA of the \(name)"
        throw .outOfDate("\(which) expired at \(Timestamp(seconds: time).text)")
      case .notYetValid(let time):
        throw .outOfDate("the \(name) is not valid before \(Timestamp(seconds: time).text)")
      default: throw .refused("verifying the \(name) failed: \(why)")
      }
    }
    guard !leaf.subject.commonName.isEmpty else { return nil }
    let uids = leaf.subject.values(Self.uidAttribute)
    guard uids.count <= 1, uids.first != "" else {
      throw .refused("the subject of a client certificate may have one UID, which must not be empty")
    }
    let user = UserInfo(
      name: leaf.subject.commonName, uid: uids.first ?? "", groups: leaf.subject.organizations,
      extra: [KnownExtra.credential: ["X509SHA256=" + Hex.encode(SHA256.hash(first))]])
    let expiries = ([leaf] + between + caBundle).map(\.notAfter).filter { $0 >= now }
    let until = expiries.reduce(now + Self.trustedSeconds, min)
    known.set(Leaf(der: first), user, now: now, until: until)
    return user
  }
}
