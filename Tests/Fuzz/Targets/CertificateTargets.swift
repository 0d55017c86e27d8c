import PKI

private let keys = Result { try (0..<2).map { _ in try PrivateKey.generateP256() } }
private let now: Int64 = 100

/// What one byte says of a certificate. With two names and two keys, most have namesakes that did not issue them.
private struct CertificateModel {
  let name, key, issuerName, issuerKey: Int
  let isCA, isExpired, isOnlyForClients: Bool

  init(_ byte: UInt8) {
    let bit = { (position: Int) in Int(byte >> position & 1) }
    (name, key, issuerName, issuerKey) = (bit(0), bit(1), bit(2), bit(3))
    (isCA, isExpired, isOnlyForClients) = (bit(4) == 0, bit(5) == 1, bit(6) == 1)
  }

  var isValidForServers: Bool { !isExpired && !isOnlyForClients }

  func isIssued(by issuer: CertificateModel) -> Bool {
    issuer.isCA && issuer.name == issuerName && issuer.key == issuerKey
  }

  /// Whether any path of valid certificates leads from this one to a root.
  func isTrusted(by roots: [CertificateModel], between: [CertificateModel]) -> Bool {
    guard isValidForServers else { return false }
    if roots.contains(where: { $0.isValidForServers && isIssued(by: $0) }) { return true }
    return between.indices.contains { index in
      var others = between
      let issuer = others.remove(at: index)
      return isIssued(by: issuer) && issuer.isTrusted(by: roots, between: others)
    }
  }

  func make() throws -> Certificate {
    let keys = try keys.get()
    let issuer = try CertificateAuthority.make(
      commonName: "name-\(issuerName)", notBefore: 0, notAfter: now + 1, key: keys[issuerKey])
    let template = CertificateTemplate(
      subject: DistinguishedName(commonName: "name-\(name)"), notBefore: 0,
      notAfter: isExpired ? now - 1 : now + 1, isCA: isCA, forClient: isOnlyForClients)
    return try issuer.issue(template, for: keys[key].publicKey)
  }
}

/// A CA and a certificate that it has issued.
private let sampleChain = Result {
  let ca = try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: now + 1)
  let template = CertificateTemplate(
    subject: DistinguishedName(commonName: "leaf"), notBefore: 0, notAfter: now + 1, forServer: true)
  return (ca: ca.certificate, leaf: try ca.issue(template, for: PrivateKey.generateP256().publicKey))
}

extension FuzzTarget {
  /// A certificate from a peer, in each place of a chain. No key of this process has signed it.
  static let certificate = FuzzTarget(name: "certificate", maxBytes: 2048) { bytes in
    guard let foreign = try? Certificate(der: bytes) else { return }
    let (ca, leaf) = try sampleChain.get()
    _ = (foreign.matches(host: "a.example.com"), foreign.matches(ip: "10.0.0.1"))
    // As its own root it passes without a signature, and so reaches the checks of its extensions.
    _ = foreign.verify(against: [foreign], now: now, usage: .server)
    let isTrusted = { (certificate: Certificate, root: Certificate, between: Certificate) in
      (try? certificate.verify(against: [root], between: [between], now: now, usage: .server).get()) != nil
    }
    try check(!isTrusted(foreign, ca, leaf), "a forged certificate is trusted")
    try check(!isTrusted(leaf, foreign, ca), "a root vouches for what it has not signed")
    try check(isTrusted(leaf, ca, foreign), "a stray intermediate spoils a valid chain")
  } seeds: {
    [
      (
        "namesake",
        try CertificateAuthority.make(commonName: "ca", notBefore: 0, notAfter: now + 1).certificate.der
      )
    ]
  }

  /// A leaf, two roots and up to three intermediates. The search must find a chain exactly if the model does.
  static let certificateChains = FuzzTarget(name: "certificate-chains", maxBytes: 6) { bytes in
    let models = bytes.prefix(6).map(CertificateModel.init)
    guard models.count >= 3 else { return }
    let made = try models.map { try $0.make() }
    let result = made[0].verify(
      against: Array(made[1..<3]), between: Array(made[3...]), now: now, usage: .server)
    try checkEqual(
      (try? result.get()) != nil, models[0].isTrusted(by: Array(models[1..<3]), between: Array(models[3...])),
      "whether \(bytes) is trusted")
  } seeds: {
    [
      ("named-like-its-ca", [0x12, 0x00, 0x0f]), ("second-namesake", [0x11, 0x0a, 0x00]),
      ("expired-namesake", [0x11, 0x20, 0x00]), ("by-an-intermediate", [0x1c, 0x00, 0x00, 0x01, 0x03]),
      ("issued-by-a-leaf", [0x1c, 0x00, 0x00, 0x13]), ("ca-for-clients", [0x11, 0x40, 0x0f]),
    ]
  }
}
