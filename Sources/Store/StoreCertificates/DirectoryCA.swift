import Certificates
import Host
import PKI

/// The CA of a certificate directory.
///
/// Invariants: `ca.crt` holds every CA that is trusted, and `ca.key` is the key of the one that issues. No key is
/// replaced or removed, except by the rotation that the operator asks for. A step that was interrupted can be
/// repeated.
struct DirectoryCA {
  static let file = "ca.crt"
  private static let keyFile = "ca.key"
  private static let nextKeyFile = "ca-next.key"
  private static let previousKeyFile = "ca-previous.key"

  private let directory: CertificateDirectory
  private let cluster: String
  private let now: Int64
  private(set) var trusted: [Certificate]
  private(set) var action = CertificateReport.Action.kept

  /// Creates the CA if the directory has no certificates yet.
  init(in directory: CertificateDirectory, cluster: String, now: Int64) throws {
    self.directory = directory
    self.cluster = cluster
    self.now = now
    trusted = try directory.certificates(Self.file) ?? []
    guard trusted.isEmpty else { return }
    if let orphan = try directory.stems(in: ".").first {
      throw CommandFailure(
        "\(directory.path(Self.file)) is missing, but \(orphan).crt exists. Restore the CA certificate, or "
          + "choose an empty directory for a new CA.")
    }
    try addCA(keyFile: Self.keyFile)
    action = .created
  }

  /// Is nil if the key is kept elsewhere.
  func issuer() throws -> CertificateAuthority? { try ca(keyFile: Self.keyFile) }

  func missingKey(for purpose: String) -> CommandFailure {
    CommandFailure(
      "cannot \(purpose) without \(directory.path(Self.keyFile)). Run this command where the CA's key is.")
  }

  func requireIssuer(for purpose: String) throws -> CertificateAuthority {
    guard let issuer = try issuer() else { throw missingKey(for: purpose) }
    guard now < issuer.certificate.notAfter else {
      throw CommandFailure("cannot \(purpose): the CA has expired. Replace it with `certs rotate trust`.")
    }
    return issuer
  }

  /// `isOutdated` says whether a certificate of the directory still depends on a CA other than the given one.
  mutating func rotate(_ step: CertificateIssuer.RotationStep, isOutdated: (Certificate) throws -> Bool)
    throws
  {
    let hasNext = try directory.key(Self.nextKeyFile) != nil
    let hasPrevious = try directory.key(Self.previousKeyFile) != nil
    switch step {
    case .trust:
      guard !hasPrevious else {
        throw CommandFailure("a rotation is under way. Complete it with `certs rotate issue` and `finish`.")
      }
      guard try issuer() != nil else {
        throw CommandFailure("\(directory.path(Self.keyFile)) is missing. Rotate the CA where its key is.")
      }
      try addCA(keyFile: Self.nextKeyFile)
    case .issue:
      if hasPrevious, !hasNext { return }
      guard try ca(keyFile: Self.nextKeyFile) != nil else {
        throw CommandFailure("there is no new CA. Run `certs rotate trust` first, and distribute ca.crt.")
      }
      if !hasPrevious { try directory.move(Self.keyFile, to: Self.previousKeyFile) }
      try directory.move(Self.nextKeyFile, to: Self.keyFile)
    case .finish:
      guard !hasNext, let previous = try directory.key(Self.previousKeyFile), let issuer = try issuer(),
        try !isOutdated(issuer.certificate)
      else {
        throw CommandFailure(
          "the old CA is still in use. Run `certs rotate trust` and `certs rotate issue` first.")
      }
      trusted.removeAll { $0.matches(key: previous) }
      try directory.write(trusted.map(\.pem).joined(), to: Self.file)
      try directory.remove(Self.previousKeyFile)
    }
    action = .updated
  }

  private func ca(keyFile: String) throws -> CertificateAuthority? {
    guard let key = try directory.key(keyFile) else { return nil }
    guard let certificate = trusted.last(where: { $0.matches(key: key) }) else {
      throw CommandFailure(
        "\(directory.path(keyFile)) is not the key of \(directory.path(Self.file)). Restore the matching file."
      )
    }
    return CertificateAuthority(certificate: certificate, key: key)
  }

  private mutating func addCA(keyFile: String) throws {
    let key = try directory.key(keyFile) ?? directory.createKey(keyFile)
    guard !trusted.contains(where: { $0.matches(key: key) }) else { return }
    // Two CAs of one bundle need different names, because verifiers look issuers up by name.
    let name = "\(cluster) CA \(Hex.encode(SecureRandom.bytes(4)))"
    let made = try CertificateAuthority.make(commonName: name, now: now, key: key)
    trusted.append(made.certificate)
    try directory.write(trusted.map(\.pem).joined(), to: Self.file)
  }
}
