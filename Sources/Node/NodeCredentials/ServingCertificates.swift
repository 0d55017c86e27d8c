internal import Certificates
internal import KubeClient
internal import KubeObject
internal import PKI

extension NodeCredentials.Settings {
  var requestedFile: String { certificateDirectory + "/" + NodeCredentials.servingFileName }
  private var selfSignedFile: String { certificateDirectory + "/kubelet-self-signed.pem" }

  var servingOrder: CertificateOrder {
    let names = AlternativeNames(dns: [nodeName], addresses: addresses.map(\.bytes))
    return .serving(nodeName: nodeName, names: AlternativeNames().union(names))
  }

  /// Returns the certificate that was issued for the node's present addresses, while it is valid.
  func requestedPair(now: Int64) -> KeyPair? {
    KeyPair.stored(at: requestedFile).flatMap { servingOrder.isSatisfied(by: $0.leaf, now: now) ? $0 : nil }
  }

  /// Returns what the kubelet should serve now. A self-signed certificate is created or renewed as needed,
  /// also if the clock has been set back to before its start.
  func servingPair(now: Int64) throws -> KeyPair {
    if case .files(let certificate, let key) = serving {
      do {
        return try KeyPair(.init(certificate: .file(certificate), key: .file(key)))
      } catch {
        throw NodeCredentialsError("cannot load the serving certificate \(certificate) with \(key): \(error)")
      }
    }
    if serving == .requested, let pair = requestedPair(now: now) { return pair }
    var spec = servingOrder.spec
    // A common name has at most 64 characters.
    spec.subject = DistinguishedName(commonName: "\(nodeName.prefix(48))@\(now)")
    var leaf = try StoredLeaf(spec, in: LeafFiles(combined: selfSignedFile))
    try leaf.ensure(issuer: .selfSigned, policy: RenewalPolicy(NodeCredentials.rule), now: now)
    guard let key = leaf.key else { preconditionFailure("a self-signed certificate is kept without its key") }
    return try KeyPair(chain: leaf.chain, key: key)
  }
}
