internal import PKI

/// What is to become of a leaf certificate. It follows from the arguments alone.
package enum LeafDecision: Equatable, Sendable {
  package enum Reason: Equatable, Sendable {
    case missing
    /// The file of the certificate or of the key is empty, or cannot be parsed.
    case corrupt(problem: String)
    case revoked
    case keyMissing
    case keyMismatch
    case due
    case otherCA
    case otherSubject
    case lacksHosts([String])
  }

  case keep
  case issue(Reason)
  /// It would be issued, if the CA's key were here.
  case needsCAKey(Reason)
  /// It was not made here, so it stays, even if there is a reason to replace it.
  case foreign(Reason?)

  package init(_ leaf: StoredLeaf, issuer: LeafIssuer, policy: RenewalPolicy, now: Int64) {
    let reason = Self.reason(leaf, issuer, policy, now: now)
    if reason != .revoked, Self.isForeign(leaf, issuer) {
      self = .foreign(reason)
    } else if case .external = issuer.signer {
      self = reason.map(Self.needsCAKey) ?? .keep
    } else {
      self = reason.map(Self.issue) ?? .keep
    }
  }

  private static func isForeign(_ leaf: StoredLeaf, _ issuer: LeafIssuer) -> Bool {
    guard leaf.files.custody != .exclusive, let present = leaf.certificate else { return false }
    if leaf.files.custody == .shared, present.subject.commonName != leaf.spec.subject.commonName {
      return true
    }
    if case .ca(let ca) = issuer.signer, present.isIssued(by: ca.certificate) { return false }
    return !issuer.trusted.contains(where: present.isIssued(by:))
  }

  private static func reason(_ leaf: StoredLeaf, _ issuer: LeafIssuer, _ policy: RenewalPolicy, now: Int64)
    -> Reason?
  {
    if leaf.certificate.map(issuer.revoked.contains) == true { return .revoked }
    if let problem = leaf.corruption { return .corrupt(problem: problem) }
    guard let present = leaf.certificate else { return .missing }
    if leaf.key == nil, leaf.files.custody != .distributed { return .keyMissing }
    if leaf.hasMismatchedKey { return .keyMismatch }
    if policy.isDue(present, now: now) { return .due }
    if case .ca(let ca) = issuer.signer {
      let isExclusive = leaf.files.custody == .exclusive
      if !present.isIssued(by: ca.certificate),
        isExclusive || issuer.trusted.contains(where: present.isIssued(by:))
      {
        return .otherCA
      }
      if isExclusive, present.subject.commonName != leaf.spec.subject.commonName { return .otherSubject }
    }
    let hosts = leaf.spec.hosts(missingFrom: present)
    return hosts.isEmpty ? nil : .lacksHosts(hosts)
  }
}
