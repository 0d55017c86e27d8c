internal import Host
internal import PKI

/// Those of the `SharedKeys` that change in a cluster's life: the CAs' bundles and keys, and the revocation list.
struct CAFiles: Sendable, Equatable {
  static let revocations = "certs/ca.crl"
  static let crossCertificate = "kubernetes/ca-cross.crt"
  /// Only these are ever written. `contents` may have others, from a later release.
  static let paths =
    ClusterCA.allCases.flatMap { [$0.bundleFile, $0.keyFile] } + [revocations, crossCertificate]

  /// By the path in the state directory.
  var contents: [String: [UInt8]] = [:]

  func bundle(of ca: ClusterCA) -> [Certificate] {
    (try? Certificate.all(pem: contents[ca.bundleFile] ?? [])) ?? []
  }

  mutating func setBundle(of ca: ClusterCA, to bundle: [Certificate]) { contents[ca.bundleFile] = bundle.pem }

  /// The CA of the bundle whose key this is.
  func issuer(of ca: ClusterCA) throws -> CertificateAuthority {
    guard let key = try? PrivateKey(pem: contents[ca.keyFile] ?? []),
      let certificate = bundle(of: ca).last(where: { $0.matches(key: key) })
    else { throw CommandFailure("\(ca.keyFile) is missing, or is not the key of \(ca.bundleFile)") }
    return CertificateAuthority(certificate: certificate, key: key)
  }

  /// Whether a master with these files can issue all its certificates.
  var isComplete: Bool { [ClusterCA.store, .kubernetes].allSatisfy { (try? issuer(of: $0)) != nil } }

  /// Returns a revocation list with the entries of both, or nil if this one has them all.
  func revocations(adding other: CAFiles) -> [UInt8]? {
    let (own, added) = (contents[Self.revocations] ?? [], other.contents[Self.revocations] ?? [])
    // Lists in PEM can be concatenated, so this needs no key.
    guard own != added, let both = try? RevocationList(parsing: own + added),
      both != (try? RevocationList(parsing: own))
    else { return nil }
    return both == (try? RevocationList(parsing: added)) ? added : own + added
  }

  /// Returns these files with bundles that also have the CAs of `old`. A master writes them before the final ones, so
  /// that its key and its certificates have their CA in the bundle at every moment.
  func bridging(from old: CAFiles) -> CAFiles {
    var files = self
    for ca in ClusterCA.allCases {
      let (before, after) = (old.bundle(of: ca), bundle(of: ca))
      guard before.contains(where: { !after.has($0) }) else { continue }
      files.setBundle(of: ca, to: before + after.filter { !before.has($0) })
    }
    return files
  }
}

extension [Certificate] {
  var pem: [UInt8] { [UInt8](map(\.pem).joined().utf8) }

  func has(_ certificate: Certificate) -> Bool { contains { $0.der == certificate.der } }

  /// Whether both have the same certificates, in any order.
  func isEquivalent(to other: [Certificate]) -> Bool { Set(map(\.der)) == Set(other.map(\.der)) }
}
