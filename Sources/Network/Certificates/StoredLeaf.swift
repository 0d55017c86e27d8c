package import PKI

/// A certificate that should exist, and what its files hold. Every leaf certificate that Tern keeps in files and signs
/// itself is issued by `ensure`:
///
///     var leaf = try StoredLeaf(spec, in: LeafFiles(certificate: "a.crt", key: "a.key", custody: .shared))
///     try leaf.ensure(issuer: LeafIssuer(ca), policy: RenewalPolicy(.afterTwoThirds), now: now)
///
/// A leaf can be derived from its CA, so one that is empty or corrupt is issued again. A CA never is.
package struct StoredLeaf: Sendable {
  let spec: LeafSpec
  package let files: LeafFiles
  private var storedChain: LeafFiles.Content<[Certificate]>
  private var storedKey: LeafFiles.Content<PrivateKey>

  /// Reads the files, and changes nothing.
  package init(_ spec: LeafSpec, in files: LeafFiles) throws {
    self.init(
      spec, in: files, chain: try files.read(files.certificate) { try Certificate.all(pem: $0) },
      key: try files.read(files.key) { try PrivateKey(pem: $0) })
  }

  init(
    _ spec: LeafSpec, in files: LeafFiles, chain: LeafFiles.Content<[Certificate]>,
    key: LeafFiles.Content<PrivateKey>
  ) {
    self.spec = spec
    self.files = files
    storedChain = chain
    storedKey = key
  }

  /// Empty if the file is missing or corrupt.
  package var chain: [Certificate] { storedChain.value ?? [] }
  package var certificate: Certificate? { chain.first }
  package var key: PrivateKey? { storedKey.value }
  /// Names the file that is corrupt, and says why.
  package var corruption: String? { storedChain.problem ?? storedKey.problem }
  package var hasCertificateFile: Bool { if case .missing = storedChain { false } else { true } }
  package var hasMismatchedKey: Bool { key.flatMap { certificate?.matches(key: $0) } == false }

  /// Issues the certificate if that is the decision. `willIssue` runs before anything is written.
  @discardableResult
  package mutating func ensure(
    issuer: LeafIssuer, policy: RenewalPolicy, now: Int64,
    willIssue: (LeafDecision.Reason) throws -> Void = { _ in }
  ) throws -> LeafDecision {
    let decision = LeafDecision(self, issuer: issuer, policy: policy, now: now)
    guard case .issue(let reason) = decision else { return decision }
    try willIssue(reason)
    let kept = try keptKey(reason)
    let newKey = kept == nil ? try PrivateKey.generateP256() : nil
    let issued: [Certificate]
    switch (issuer.signer, kept ?? newKey?.publicKey, newKey ?? key) {
    case (.ca(let ca), let publicKey?, _):
      let end = min(now + policy.lifetime, issuer.endsWithCA ? ca.certificate.notAfter : .max)
      let keepsCA = certificate?.isIssued(by: ca.certificate) ?? false
      issued =
        [try ca.issue(renewedSpec.template(now: now, notAfter: end), for: publicKey)]
        + (keepsCA ? Array(chain.dropFirst()) : issuer.intermediates)
    case (.leaf, _, let key?):
      issued = [try renewedSpec.selfSigned(with: key, lifetime: policy.lifetime, now: now)]
    default: preconditionFailure("a certificate is to be issued without a key to sign it")
    }
    try write(issued, newKey: newKey)
    return decision
  }

  /// Returns nil if the certificate gets a new key.
  private func keptKey(_ reason: LeafDecision.Reason) throws -> PublicKey? {
    guard reason != .revoked, !files.areCombined else { return nil }
    guard files.custody == .distributed else { return key?.publicKey }
    // Nothing tells whether a corrupt certificate was revoked, and so whether its key was stolen.
    return corruption != nil ? nil : try key?.publicKey ?? certificate?.publicKey()
  }

  private var renewedSpec: LeafSpec {
    guard files.custody != .exclusive, let present = certificate else { return spec }
    var renewed = spec
    renewed.subject = present.subject
    renewed.names = present.alternativeNames.union(spec.names)
    if files.custody == .shared {
      renewed.forServer = spec.forServer || present.allowsServer == true
      renewed.forClient = spec.forClient || present.allowsClient == true
    }
    return renewed
  }

  private mutating func write(_ issued: [Certificate], newKey: PrivateKey?) throws {
    let pem = issued.map(\.pem).joined()
    if files.areCombined, let newKey {
      try files.write(pem + newKey.pem, to: files.key, mode: 0o600, replacing: storedKey)
    } else {
      // A crash between the two writes must leave a reason to issue again. So a lost key is replaced last, because
      // beside the old certificate it would look like an operator's mistake. A revoked key goes first.
      let replacesLostKey =
        certificate != nil && key == nil && (files.custody == .shared || corruption != nil)
      if let newKey, !replacesLostKey {
        try files.write(newKey.pem, to: files.key, mode: 0o600, replacing: storedKey)
      }
      try files.write(pem, to: files.certificate, mode: 0o644, replacing: storedChain)
      if let newKey, replacesLostKey {
        try files.write(newKey.pem, to: files.key, mode: 0o600, replacing: storedKey)
      }
    }
    storedChain = .valid(issued)
    if let newKey { storedKey = .valid(newKey) }
  }
}
