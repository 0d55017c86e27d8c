package import Certificates
import Host
import PKI
package import StoreConfiguration

/// Brings a directory up to date with the certificates that a cluster needs. Without options it only adds what is
/// missing or corrupt, and renews what lacks a host or is about to expire.
package struct CertificateIssuer {
  /// The steps that replace the CA, in order. The files are distributed after each.
  package enum RotationStep: String, CaseIterable, Sendable {
    /// Adds a new CA to `ca.crt`.
    case trust
    /// Issues all certificates again from the new CA.
    case issue
    /// Removes the old CA.
    case finish
  }

  package struct Options: Sendable {
    /// Host names and addresses to add to the certificates of every member.
    package var extraHosts: [String] = []
    package var users: [String] = []
    package var renewsAll = false
    /// Of new certificates, in seconds.
    package var lifetime = Validity.year
    package var rule = RenewalRule.last30Days
    /// The files of certificates to revoke.
    package var revoking: [(path: String, pem: [UInt8])] = []
    package var rotation: RotationStep?
    /// Allows an empty revocation list in place of one that is missing.
    package var createsRevocationList = false

    package init() {}
  }

  private static let revocationFile = "ca.crl"
  /// The certificates that renewals have replaced. They stay valid, with the same keys, until they expire.
  private static let supersededFile = "superseded.pem"

  private let directory: CertificateDirectory
  private let options: Options
  private let now: Int64
  private var ca: DirectoryCA
  private var revoked = RevocationList()

  package static func update(
    _ path: String, for configuration: ClusterConfiguration, options: Options = Options(),
    now: Int64 = Int64(Clocks.realtimeNanoseconds() / 1_000_000_000)
  ) throws -> CertificateReport {
    // A name that is refused must not leave a new directory behind.
    let requested = try LeafCertificate.all(of: configuration, options)
    let directory = try CertificateDirectory(path)
    let leaves = try LeafCertificate.adding(
      presentUsers: directory.stems(in: LeafCertificate.usersFolder), to: requested)
    var run = CertificateIssuer(
      directory: directory, options: options, now: now,
      ca: try DirectoryCA(in: directory, cluster: configuration.name, now: now))
    return CertificateReport(directory: path, certificates: try run.update(leaves))
  }

  /// For a member that issues its own certificates. Those of other members, and of users who are not in `options`,
  /// are left alone. `cluster` is a part of a new CA's name.
  package static func update(
    _ path: String, ofMember name: String, host: String, cluster: String, options: Options, now: Int64
  ) throws -> CertificateReport {
    let own = LeafCertificate.pair(ofMember: name, served: [host], peered: [host], options)
    let leaves = try LeafCertificate.all(members: own, options)
    let directory = try CertificateDirectory(path)
    var run = CertificateIssuer(
      directory: directory, options: options, now: now,
      ca: try DirectoryCA(in: directory, cluster: cluster, now: now))
    return CertificateReport(directory: path, certificates: try run.update(leaves))
  }

  private mutating func update(_ leaves: [LeafCertificate]) throws -> [CertificateReport.Entry] {
    let list = try directory.read(Self.revocationFile, RevocationList.init(parsing:))
    if list == nil { try checkMayCreateRevocationList() }
    revoked = list ?? RevocationList()
    let newlyRevoked = try options.revoking.map(parseRevocable)
    if let step = options.rotation {
      let live = try leaves.compactMap { try $0.read(in: directory).certificate }
        .filter { !revoked.contains($0) && isOurs($0) }
      try ca.rotate(step) { issuer in live.contains { !$0.isIssued(by: issuer) } }
    }
    for certificate in try sharingKeys(with: newlyRevoked, leaves) { revoked.insert(certificate) }
    if try !newlyRevoked.isEmpty || options.rotation == .issue || (list == nil && ca.issuer() != nil) {
      let issuer = try ca.requireIssuer(for: "write the revocation list")
      try directory.write(revoked.pem(signedBy: issuer, now: now), to: Self.revocationFile)
    }
    return try ca.trusted.map { CertificateReport.Entry(DirectoryCA.file, $0, ca.action) }
      + zip(options.revoking, newlyRevoked).map { CertificateReport.Entry($0.path, $1, .revoked) }
      + leaves.compactMap(update)
  }

  /// The list is the only record of revocations. Without it, revoked keys would be admitted and even renewed.
  private func checkMayCreateRevocationList() throws {
    guard ca.action != .created, !options.createsRevocationList,
      try options.rotation != nil || ca.issuer() != nil
    else { return }
    throw CommandFailure(
      "\(directory.path(Self.revocationFile)) is missing, and a new one would undo every revocation. Copy it "
        + "back from a member, or pass --new-crl to start with an empty list.")
  }

  private func parseRevocable(path: String, pem: [UInt8]) throws -> Certificate {
    guard let certificate = try? Certificate.all(pem: pem).first, !certificate.isCA, isOurs(certificate)
    else {
      throw CommandFailure(
        "\(path) is not a certificate that \(directory.path(DirectoryCA.file)) has issued. To replace the CA "
          + "itself, use `certs rotate`.", status: .usage)
    }
    return certificate
  }

  /// Whoever has stolen a key can use it with every certificate that was issued for it.
  private func sharingKeys(with named: [Certificate], _ leaves: [LeafCertificate]) throws -> [Certificate] {
    guard !named.isEmpty else { return [] }
    let keys = Set(named.map(\.subjectPublicKeyInfo))
    let known = try superseded() + leaves.compactMap { try $0.read(in: directory).certificate }
    return named + known.filter { keys.contains($0.subjectPublicKeyInfo) && isOurs($0) }
  }

  private func superseded() throws -> [Certificate] {
    try directory.certificates(Self.supersededFile) ?? []
  }

  private func isOurs(_ certificate: Certificate) -> Bool { ca.trusted.contains(where: certificate.isIssued) }

  private func update(_ leaf: LeafCertificate) throws -> CertificateReport.Entry? {
    var stored = try leaf.read(in: directory)
    let found = stored
    if !leaf.isRequested {
      if found.certificate.map(revoked.contains) == true { return nil }
      // The user may have been revoked, and only a request brings one back.
      if found.certificate == nil, let problem = found.corruption {
        throw CommandFailure(
          "\(problem). Pass --user to issue it again, or move it away.", status: .unreadable)
      }
    }
    var issuer = LeafIssuer(try ca.issuer(), trusted: ca.trusted)
    issuer.revoked = revoked
    issuer.endsWithCA = true
    let policy = RenewalPolicy(options.rule, lifetime: options.lifetime, renewsAll: options.renewsAll)
    let decision = try stored.ensure(issuer: issuer, policy: policy, now: now) { reason in
      _ = try ca.requireIssuer(for: "issue \(leaf.file)")
      guard let present = found.certificate, reason != .revoked else { return }
      let earlier = try superseded().filter { $0.notAfter > now - Validity.backdating }
      try directory.write((earlier + [present]).map(\.pem).joined(), to: Self.supersededFile)
    }
    let action: CertificateReport.Action
    switch decision {
    case .keep: action = .kept
    case .issue: action = found.hasCertificateFile ? .updated : .created
    case .needsCAKey: throw ca.missingKey(for: "issue \(leaf.file)")
    case .foreign(.corrupt(let problem)):
      throw CommandFailure("\(problem). Restore the file, or move it away.", status: .unreadable)
    case .foreign: action = .foreign
    }
    return stored.certificate.map { CertificateReport.Entry(leaf.file, $0, action) }
  }
}
